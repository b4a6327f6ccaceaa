// The staff of one option. Everybody stays at their desk, and customers come to them. A group that runs several steps
// is drawn at each, and is pale where it is not working just then. See `iter_staff` for the data.

const DESK_SHAPES = { narrowest: 0.85, widest: 1.6 }; // a desk's width relative to its height
const BUSY_ELSEWHERE_OPACITY = 0.3;

class Staff {
  labels = []; // the name of each group at each of its stops, with a box

  constructor(animation, band) {
    Object.assign(this, { animation, band });
    this.groups = band.staff.map((group) => ({ ...group, servers: Staff.assignServers(group) }));
    const hasWrapUp = ({ services }) => services.some(([, end, , , leaves]) => leaves < end - 1);
    this.hasOtherWork = !animation.is_long && this.groups.some((group) => group.stops.length > 1 || hasWrapUp(group));
  }

  // Give each service to the server who has just had the same customer, or else to the first who is free.
  static assignServers({ roster, services }) {
    const createServer = () => ({ services: [], desks: new Map() });
    const servers = Array.from({ length: Math.max(0, ...roster.map(([, , count]) => count)) }, createServer);
    for (const [start, end, stop, id, leaves] of services) {
      const free = servers.filter((each) => !(each.services.at(-1)?.end > start));
      const server = free.find((each) => id !== null && each.services.at(-1)?.id === id) ?? free[0] ?? createServer();
      if (!free.length) servers.push(server);
      server.services.push({ start, end, stop, id, leaves });
    }
    return servers;
  }

  // Lay out the desks, given how many each group has in any option. Those that this option lacks stay empty.
  layOutDesks(counts) {
    this.band.places.forEach((place, stop) => {
      const here = [...this.groups.keys()].filter((number) => this.groups[number].stops.includes(stop));
      const each = place.desks.w / here.reduce((total, number) => total + counts[number] + 1, 0);
      let { x } = place.desks;
      for (const number of here) {
        const [group, w] = [this.groups[number], each * (counts[number] + 1)];
        while (group.servers.length < counts[number]) group.servers.push({ services: [], desks: new Map() });
        const desks = this.fillRows({ ...place.desks, x, w }, place.floor.h, counts[number]);
        group.servers.forEach((server, i) => server.desks.set(stop, desks[i]));
        this.labels.push({ name: group.name, box: { ...place.names, x, w } });
        x += w;
      }
    });
  }

  // Return the largest desks that fit in a box and the depth before it, each with the `spot` of its customer.
  fillRows({ x, y, w, h }, depth, count) {
    const measure = (rows) => Math.min(h / rows, w / Math.ceil(count / rows) / DESK_SHAPES.narrowest);
    let rows = 1;
    for (let more = 2; more <= count; more++) if (measure(more) > measure(rows)) rows = more;
    const [across, height] = [Math.ceil(count / rows), measure(rows)];
    const width = Math.min(DESK_SHAPES.widest * height, w / across);
    const size = Math.min(this.animation.figure_size / rows, width);
    return Array.from({ length: count }, (_, i) => {
      const left = x + (w - across * width) / 2 + (i % across) * width;
      const bottom = y + h / rows + (Math.floor(i / across) * (h + depth)) / rows;
      const box = { x: left + 0.02 * width, y: bottom - height, w: 0.96 * width, h: height };
      return { box, spot: [left + width / 2, bottom + 0.36 * size, size] };
    });
  }

  // Send each customer to the desk of their server, and return the stays of those whom the picture does not follow.
  seatCustomers(people) {
    const stays = new Map(people.map((person) => [person.id, [...person.stays, ...person.enquiries]]));
    const others = [];
    for (const { services, desks } of this.groups.flatMap(({ servers }) => servers))
      for (const service of services) {
        const { start, stop, id, leaves } = service;
        service.desk = desks.get(stop) ?? desks.values().next().value;
        const stay = stays.get(id)?.findLast((each) => each.stop === stop && !each.isWait && each.start <= start);
        if (stay) stay.desk = service.desk;
        else if (start < leaves) others.push({ start, end: leaves, desk: service.desk });
      }
    return others;
  }

  // Return every desk with its state (see people.js). Those who are busy when their shift ends finish first.
  listDesks(time) {
    return this.groups.flatMap((group) => {
      const isNow = ({ start, end }) => start <= time && time < end;
      const current = group.servers.map(({ services }) => services.find(isNow));
      const onDuty = group.roster.find(([start, end]) => start <= time && time < end)?.[2] ?? 0;
      let free = onDuty - current.filter(Boolean).length;
      return group.servers.flatMap(({ desks }, i) => {
        const [service, state] = [current[i], current[i] || free-- > 0 ? "attentive" : "off"];
        const isElsewhere = (desk) => Boolean(service) && (service.desk !== desk || time >= service.leaves);
        return [...desks].map(([stop, desk]) => ({ ...desk, group, stop, state, isElsewhere: isElsewhere(desk) }));
      });
    });
  }

  draw(ctx, time, scale, opacity) {
    for (const { box, group, stop, state, isElsewhere } of this.listDesks(time)) {
      const pixels = { x: box.x * scale, y: box.y * scale, w: box.w * scale, h: box.h * scale };
      ctx.globalAlpha = isElsewhere ? BUSY_ELSEWHERE_OPACITY * opacity : opacity;
      drawWindow(ctx, pixels, state, { isMachine: group.is_machine, isPhone: this.animation.stops[stop].is_phone });
    }
  }
}
