// The staff of one option on a single day. Each server has a desk at every step at which their group works, and stands
// at the one in use. See `iter_staff` for the data.

const STAFF_LABEL_HEIGHT = 0.15; // in inches

class Staff {
  constructor(animation, band) {
    Object.assign(this, { band, columns: animation.columns });
    this.groups = band.staff.map((group) => ({ ...group, servers: Staff.assignServers(group) }));
  }

  // Give each service to the server who has just had the same customer, or else to the first who is free.
  static assignServers({ roster, services }) {
    const createServer = () => ({ services: [], desks: {} });
    const servers = Array.from({ length: Math.max(...roster.map(([, , count]) => count)) }, createServer);
    for (const [start, end, column, id, leaves] of services) {
      const free = servers.filter((each) => !(each.services.at(-1)?.end > start));
      const server = free.find((each) => id !== null && each.services.at(-1)?.id === id) ?? free[0] ?? createServer();
      if (!free.length) servers.push(server);
      server.services.push({ start, end, column, id, leaves });
    }
    return servers;
  }

  // Lay out the desks, with faces of at most a given size, and seat the customers in front of their servers.
  seatCustomers(people, largest) {
    this.columns.forEach((_, column) => this.layOutDesks(column, largest));
    const stays = new Map(people.map((person) => [person.id, person.stays]));
    for (const { services, desks } of this.groups.flatMap(({ servers }) => servers))
      for (const { start, column, id } of services) {
        const stay = stays.get(id)?.findLast((each) => each.column === column && each.start <= start);
        if (stay) stay.desk = desks[column];
      }
  }

  layOutDesks(column, largest) {
    const [{ x, width }, { lane }] = [this.columns[column], this.band];
    const servers = this.groups
      .filter(({ home, services }) => home === column || services.some(([, , at]) => at === column))
      .flatMap((group) => group.servers);
    const height = lane.height - STAFF_LABEL_HEIGHT;
    let size = Math.min(largest, Math.max(FACE_SIZES.legible, (0.99 * height) / servers.length));
    while (Math.floor(width / (2 * size)) * Math.floor(height / size) < servers.length) size *= 0.96;
    const across = Math.ceil(servers.length / Math.floor(height / size));
    const rows = Math.ceil(servers.length / across);
    const [left, top] = [x + width / 2 - across * size, lane.y + STAFF_LABEL_HEIGHT + (height - rows * size) / 2];
    servers.forEach(({ desks }, i) => {
      desks[column] = [left + (2 * Math.floor(i / rows) + 0.5) * size, top + ((i % rows) + 0.5) * size, size];
    });
  }

  // Return the servers who are present. Those who are busy when their shift ends finish first.
  listPresent(time) {
    return this.groups.flatMap((group) => {
      const current = group.servers.map(({ services }) => services.find(({ start, end }) => start <= time && time < end));
      const onDuty = group.roster.find(([start, end]) => start <= time && time < end)?.[2] ?? 0;
      let free = onDuty - current.filter(Boolean).length;
      return group.servers.flatMap(({ desks }, i) => {
        const column = current[i]?.column ?? group.home;
        return current[i] || free-- > 0 ? [{ group, column, service: current[i], desk: desks[column] }] : [];
      });
    });
  }

  // Draw the servers, solid if busy and hollow if free. A grey dot is a customer whom the picture does not follow.
  draw(ctx, time, { ink, grey }) {
    for (const { group, service, desk } of this.listPresent(time)) {
      const [x, y, size] = desk;
      const [middle, figure] = [x + size, new Path2D()];
      if (group.is_machine) figure.roundRect(middle - 0.27 * size, y - 0.38 * size, 0.54 * size, 0.76 * size, 0.08 * size);
      else {
        figure.arc(middle, y - 0.2 * size, 0.19 * size, 0, 7);
        figure.roundRect(middle - 0.32 * size, y + 0.05 * size, 0.64 * size, 0.33 * size, [size, size, 0, 0]);
      }
      Object.assign(ctx, { fillStyle: service ? ink : "#fff", strokeStyle: ink, lineWidth: 0.06 * size });
      ctx.fill(figure);
      ctx.stroke(figure);
      ctx.fillStyle = grey;
      ctx.fillRect(x + 0.5 * size, y - 0.4 * size, 0.08 * size, 0.8 * size);
      if (!(time < service?.leaves) || (service.id !== null && service.column !== null)) continue;
      ctx.beginPath();
      ctx.arc(x, y, 0.28 * size, 0, 7);
      ctx.fill();
    }
  }
}
