// The customers of one option: where each is, and how they feel, at any moment. Everything is a function of the time,
// so that playing, scrubbing and printing show the same. Times are simulated seconds, and lengths are inches.

const [GOOD_FACE, FAIR_FACE, BAD_FACE, GAVE_UP_FACE] = [0, 1, 2, 3]; // the order of the faces
const BEST_SCORE = 100;
const FACE_SIZES = { largest: 0.4, legible: 0.19, smallest: 0.04 };

const clampShare = (share) => Math.max(0, Math.min(1, share));
const blendSpots = (from, to, share) => from.map((value, axis) => value + share * (to[axis] - value));
const splitIntoRows = (numbers, width) =>
  Array.from({ length: numbers.length / width }, (_, i) => numbers.slice(i * width, (i + 1) * width));

class Crowd {
  constructor(animation, band) {
    Object.assign(this, { animation, band, columns: animation.columns });
    this.staff = new Staff(animation, band);
    this.people = band.people.map((packed) => this.unpack(packed));
    this.others = band.others.map(([column, start, end]) => ({ column, start, end, isWait: true }));
    const own = this.people.flatMap(({ stays, enquiries }) => [...stays, ...enquiries]);
    const stays = [...own, ...this.others].filter(({ start, end }) => start < end).sort((a, b) => a.start - b.start);
    this.staysByColumn = this.columns.map((_, column) => stays.filter((stay) => stay.column === column));
  }

  // See `pack_people` for the format.
  unpack([id, isWhole, ending, end, score, packedStays, enquiries]) {
    let feeling = BEST_SCORE;
    const parts = splitIntoRows(packedStays, 4).map(([column, start, duration, rating]) => {
      const [before, isWait] = [feeling, this.columns[column].is_wait];
      feeling = isWait ? Math.min(feeling, rating ?? feeling) : (rating ?? feeling);
      return { column, start, end: start + (duration ?? Infinity), rating, before, after: feeling, isWait };
    });
    // The consecutive parts of a column make one stay.
    const stays = [];
    for (const part of parts) {
      if (part.column !== stays.at(-1)?.column) stays.push({ ...part, parts: [] });
      Object.assign(stays.at(-1), { end: part.end, after: part.after }).parts.push(part);
    }
    const person = { id, isWhole, ending: this.animation.endings[ending], end: end ?? Infinity, score, stays };
    // Customers who ask about their case keep their place in the wait, and appear at the enquiry too.
    person.enquiries = splitIntoRows(enquiries, 3).map(([column, start, duration]) => {
      const during = stays.findLast((stay) => stay.start <= start) ?? stays[0];
      return { column, start, end: start + duration, during };
    });
    for (const stay of [...stays, ...person.enquiries]) stay.person = person;
    return person;
  }

  // Return the largest number of faces that a column holds at once.
  countPeak(column) {
    const changes = this.staysByColumn[column].flatMap(({ start, end }) => [
      [start, 1],
      [end, -1],
    ]);
    let [present, peak] = [0, 1];
    for (const [, change] of changes.sort((a, b) => a[0] - b[0] || a[1] - b[1]))
      peak = Math.max(peak, (present += change));
    return peak;
  }

  // Give everybody a row in each column. Newcomers join the shortest row and keep it, so a crowd only moves forwards.
  takeSeats(pens) {
    this.pens = pens;
    this.rows = this.staysByColumn.flatMap((stays, column) => {
      const { size, rows: count } = pens[column];
      const [block, { lane }] = [this.band.blocks[column], this.band];
      const centred = block.y + (block.height - count * size) / 2;
      const top = Math.max(lane.y, Math.min(centred, lane.y + lane.height - count * size));
      const rows = Array.from({ length: count }, (_, i) => ({ y: top + (i + 0.5) * size, stays: [], present: [] }));
      const getOffset = ({ y }) => Math.abs(y - block.y - block.height / 2);
      rows.sort((a, b) => getOffset(a) - getOffset(b));
      const inside = rows.filter((row) => getOffset(row) < block.height / 2);
      stays.forEach((stay, number) => {
        for (const row of rows) row.present = row.present.filter(({ end }) => end > stay.start);
        // Of equally short rows, those within the block take turns.
        const preferred = inside[(number * 7) % inside.length] ?? rows[0];
        const row = rows.reduce((best, each) => (each.present.length < best.present.length ? each : best), preferred);
        stay.y = row.y;
        row.present.push(stay);
        row.stays.push(stay);
      });
      return rows.map(({ stays }) => stays);
    });
  }

  // Return the x, y and size of a face. A wait fills from its exit.
  getSeat({ column, isWait, y, desk }, rank) {
    if (desk) return desk;
    const [{ x, width }, { size, across }] = [this.band.blocks[column], this.pens[column]];
    const front = isWait ? x + width : x + (width + Math.min(width, across * size)) / 2;
    return [Math.max(x + Math.min(size, width) / 2, front - (rank + 0.5) * size), y, size];
  }

  classifyScore(score) {
    const [fair, good] = this.animation.thresholds;
    return score >= good ? GOOD_FACE : score >= fair ? FAIR_FACE : BAD_FACE;
  }

  // A step is felt when it ends. A wait sours gradually, from no wait at all to its recorded score.
  getMood({ parts }, time) {
    const stay = parts.findLast(({ start }) => start <= time) ?? parts[0];
    if (time >= stay.end || stay.rating === null) return this.classifyScore(stay.after);
    if (!stay.isWait) return this.classifyScore(stay.before);
    const waited = clampShare((time - stay.start) / (Math.min(stay.end, this.animation.record_end) - stay.start));
    return this.classifyScore(Math.min(stay.before, BEST_SCORE + waited * (stay.rating - BEST_SCORE)));
  }

  getFinalMood({ ending, score, stays }) {
    return ending.kind === "gave_up" ? GAVE_UP_FACE : this.classifyScore(score ?? stays.at(-1).after);
  }

  // Return everybody who is in a wait or at a step, each with a `mood` and a `spot` (x, y and size). Customers with
  // another need have no `person`. The `key` identifies a face from one frame to the next.
  listFaces(time) {
    return this.rows.flatMap((row) =>
      row
        .filter(({ start, end }) => start <= time && time < end)
        .map((stay, rank) => {
          const { person, during } = stay;
          const mood = person && this.getMood(during ?? stay, time);
          return { key: during || !person ? stay : person, person, mood, spot: this.getSeat(stay, rank), opacity: 1 };
        }),
    );
  }

  // Return those who have left in the last `span`. They fade at the end of the band, or below it if they were lost.
  listLeavers(time, span) {
    const [{ lane, blocks }, { size }] = [this.band, this.pens.at(-1)];
    return this.people
      .filter(({ end }) => end <= time && time < end + span)
      .map((person) => {
        const [isFinished, share] = [person.ending.kind === "finished", (time - person.end) / span];
        const { x, y, width, height } = blocks.at(isFinished ? -1 : person.stays.at(-1).column);
        const scatter = 0.2 + 0.6 * ((person.id * 0.618) % 1);
        const below = [x + scatter * width, lane.y + lane.height];
        const spot = isFinished ? [x + share * width, y + scatter * height] : below;
        const opacity = clampShare(3 * (1 - share));
        return { key: person, person, mood: this.getFinalMood(person), spot: [...spot, size], opacity };
      });
  }

  // Return the counts at a time.
  count(time) {
    const columns = this.columns.map(() => ({ present: 0, enquiries: 0, gave_up: 0, lost: 0, finished: 0 }));
    const totals = { ended: 0, finished: 0, gave_up: 0, lost: 0, good: 0, bad: 0 };
    for (const { stays, enquiries, ending, end, score } of this.people) {
      if (time < stays[0].start) continue;
      for (const { column, start } of enquiries) columns[column].enquiries += start >= 0 && start <= time;
      if (time <= end) {
        const stay = stays.find((each) => time < each.end);
        if (stay?.start <= time) columns[stay.column].present++;
        continue;
      }
      totals.ended++;
      totals[ending.kind]++;
      columns[stays.at(-1).column][ending.kind]++;
      totals[score !== null && this.classifyScore(score) === BAD_FACE ? "bad" : "good"]++;
    }
    for (const { column, start, end } of this.others) columns[column].present += start <= time && time < end;
    return { columns, totals };
  }
}

// Return a crowd for each option. Both have the same size of face in a column: the largest at which its peak fits.
function createCrowds(animation) {
  const crowds = animation.bands.map((band) => new Crowd(animation, band));
  const { lane, blocks } = animation.bands[0];
  const countPeak = (column) => Math.max(...crowds.map((crowd) => crowd.countPeak(column)));
  const fitPen = (column, largest) => {
    const peak = countPeak(column);
    for (let size = largest; ; size *= 0.96) {
      const rows = Math.ceil(peak / Math.max(1, Math.floor(blocks[column].width / size)));
      if (rows * size <= lane.height || size < FACE_SIZES.smallest)
        return { size, across: Math.ceil(peak / rows), rows: Math.min(rows, Math.floor(lane.height / size)) };
    }
  };
  // Faces are hardly larger anywhere than in the most crowded wait.
  const sizes = animation.columns.flatMap(({ is_wait: isWait }, column) =>
    isWait ? 1.2 * fitPen(column, FACE_SIZES.largest).size : [],
  );
  const size = Math.max(FACE_SIZES.legible, Math.min(FACE_SIZES.largest, lane.height / 4.01, ...sizes));
  const pens = animation.columns.map((_, column) => fitPen(column, size));
  for (const crowd of crowds) {
    crowd.takeSeats(pens);
    crowd.staff.seatCustomers(crowd.people, size);
  }
  return crowds;
}
