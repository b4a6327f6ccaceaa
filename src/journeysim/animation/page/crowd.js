// The customers of one option: where each is, and how they feel, at any moment. Everything is a function of the time,
// so that playing, scrubbing and printing show the same. Times are simulated seconds, and lengths are inches.

const [GOOD_FACE, FAIR_FACE, BAD_FACE, GAVE_UP_FACE] = [0, 1, 2, 3]; // the order of the faces
const HOP_S = 0.4; // the time on screen that a face takes to walk to the next column
const BEST_SCORE = 100;
const FACE_SIZES = { largest: 0.4, walking: 0.19, smallest: 0.04 };

const clampShare = (share) => Math.max(0, Math.min(1, share));
// Return how much of a movement is done, with a gentle start and stop. Without a duration, it is a jump.
function easeMovement(elapsed, duration) {
  const share = duration ? clampShare(elapsed / duration) : Number(elapsed >= 0);
  return share * share * (3 - 2 * share);
}
const blendSpots = (from, to, share) => from.map((value, axis) => value + share * (to[axis] - value));
const splitIntoRows = (numbers, width) =>
  Array.from({ length: numbers.length / width }, (_, i) => numbers.slice(i * width, (i + 1) * width));

class Crowd {
  // `hop` is the time that a face takes to walk to the next column.
  constructor(animation, band, hop) {
    Object.assign(this, { animation, band, hop, columns: animation.columns });
    this.staff = new Staff(animation, band);
    this.people = band.people.map((packed) => this.unpack(packed));
    const stays = this.people.flatMap((person) => person.stays).sort((a, b) => a.setsOff - b.setsOff);
    this.staysByColumn = this.columns.map((_, column) => stays.filter((stay) => stay.column === column));
  }

  // See `pack_people` for the format.
  unpack([id, isWhole, ending, end, score, packedStays, enquiries]) {
    let feeling = BEST_SCORE;
    const stays = splitIntoRows(packedStays, 4).map(([column, start, duration, rating]) => {
      const [before, isWait] = [feeling, this.columns[column].is_wait];
      feeling = isWait ? Math.min(feeling, rating ?? feeling) : (rating ?? feeling);
      return { column, start, end: start + (duration ?? Infinity), rating, before, after: feeling, isWait };
    });
    const person = { id, isWhole, ending: this.animation.endings[ending], end: end ?? Infinity, score, stays };
    person.enquiries = splitIntoRows(enquiries, 2);
    this.scheduleWalks(person);
    return person;
  }

  // A step can be too short to see, so a face sets off early for its first long stay, and catches up in later waits.
  scheduleWalks(person) {
    const { stays } = person;
    const anchor = stays.findIndex(({ isWait, start, end }) => isWait || end - start >= this.hop);
    stays.forEach((stay, i) => {
      stay.walk = this.hop * Math.sqrt(Math.abs(stay.column - (stays[i - 1]?.column ?? -1)) || 1);
      stay.arrives = i && i > anchor ? Math.max(stay.start, stays[i - 1].arrives + stay.walk) : stay.start;
    });
    let leaves = Math.max(person.end, stays.at(-1).arrives);
    for (const stay of stays.toReversed()) {
      stay.arrives = Math.min(stay.arrives, leaves);
      stay.leaves = leaves;
      leaves = stay.setsOff = stay.arrives - stay.walk;
    }
    const last = stays.at(-1);
    const hops = person.ending?.kind === "finished" ? 1 + Math.sqrt(this.columns.length - last.column) : 3;
    person.vanishes = last.leaves + hops * this.hop;
  }

  // Return the largest number of faces that a column holds at once.
  countPeak(column) {
    const changes = this.staysByColumn[column].flatMap(({ arrives, leaves }) => [
      [arrives, 1],
      [leaves + this.hop / 2, -1],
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
      const { size, rows: needed } = pens[column];
      const [block, { lane }] = [this.band.blocks[column], this.band];
      const count = this.columns[column].is_wait ? needed : Math.max(needed, Math.floor(block.height / size));
      const centred = block.y + (block.height - count * size) / 2;
      const top = Math.max(lane.y, Math.min(centred, lane.y + lane.height - count * size));
      const rows = Array.from({ length: count }, (_, i) => ({ y: top + (i + 0.5) * size, stays: [], present: [] }));
      const getOffset = ({ y }) => Math.abs(y - block.y - block.height / 2);
      rows.sort((a, b) => getOffset(a) - getOffset(b));
      const inside = rows.filter((row) => getOffset(row) < block.height / 2);
      stays.forEach((stay, number) => {
        for (const row of rows) row.present = row.present.filter(({ leaves }) => leaves > stay.setsOff);
        // Of equally short rows, those within the block take turns.
        const preferred = inside[(number * 7) % inside.length] ?? rows[0];
        const row = rows.reduce((best, each) => (each.present.length < best.present.length ? each : best), preferred);
        stay.y = row.y;
        stay.lastRank = row.present.reduce((rank, ahead) => rank + this.getPresence(ahead, stay.leaves), 0);
        row.present.push(stay);
        row.stays.push(stay);
      });
      return rows.map(({ stays }) => stays);
    });
  }

  getPresence(stay, time) {
    return time < stay.leaves ? 1 : 1 - easeMovement(time - stay.leaves, this.hop);
  }

  // Return the x, y and size of a face. A wait fills from its exit.
  getSeat({ column, isWait, y, desk }, rank) {
    if (desk) return desk;
    const [{ x, width }, { size }] = [this.band.blocks[column], this.pens[column]];
    const front = isWait ? x + width - size / 2 : x + width / 2;
    return [Math.max(x + Math.min(size, width) / 2, front - rank * size), y, size];
  }

  classifyScore(score) {
    const [fair, good] = this.animation.thresholds;
    return score >= good ? GOOD_FACE : score >= fair ? FAIR_FACE : BAD_FACE;
  }

  // A step is felt when it ends. A wait sours gradually, from no wait at all to its recorded score.
  getMood(stay, time) {
    if (time >= stay.end || stay.rating === null) return this.classifyScore(stay.after);
    if (!stay.isWait) return this.classifyScore(stay.before);
    const waited = clampShare((time - stay.start) / (Math.min(stay.end, this.animation.record_end) - stay.start));
    return this.classifyScore(Math.min(stay.before, BEST_SCORE + waited * (stay.rating - BEST_SCORE)));
  }

  getFinalMood({ ending, score, stays }) {
    return ending.kind === "gave_up" ? GAVE_UP_FACE : this.classifyScore(score ?? stays.at(-1).after);
  }

  // Return the faces to draw, each with its `person`, `mood`, `spot` (x, y and size) and `opacity`.
  listFaces(time) {
    for (const row of this.rows) {
      let rank = 0;
      for (const stay of row) {
        if (stay.setsOff > time) break;
        stay.rank = rank;
        rank += this.getPresence(stay, time);
      }
    }
    const faces = [];
    for (const person of this.people) {
      if (time < person.stays[0].setsOff || time >= person.vanishes) continue;
      const at = person.stays.findIndex(({ leaves }) => time < leaves);
      const face = at < 0 ? this.placeLeaver(person, time) : this.placeVisitor(person, at, time);
      faces.push(face);
      for (const [column, start] of at < 0 ? [] : person.enquiries)
        if (time >= start && time < start + 2 * this.hop) faces.push(this.placeCaller(face, column, time - start));
    }
    return faces;
  }

  placeVisitor(person, at, time) {
    const [previous, stay] = [person.stays[at - 1], person.stays[at]];
    const seat = this.getSeat(stay, stay.rank);
    if (time >= stay.arrives) return { person, mood: this.getMood(stay, time), spot: seat, opacity: 1 };
    const from = previous ? this.getSeat(previous, previous.lastRank) : [this.columns[0].x - 0.2, seat[1], seat[2]];
    const share = (time - stay.setsOff) / stay.walk;
    const spot = blendSpots(from, seat, share);
    return { person, mood: this.classifyScore(stay.before), spot, opacity: previous ? 1 : clampShare(3 * share) };
  }

  // Those who finish walk off to the right, and the others drop out of the band.
  placeLeaver(person, time) {
    const stay = person.stays.at(-1);
    const isFinished = person.ending.kind === "finished";
    const walk = person.vanishes - stay.leaves;
    const [share, { lane, blocks }, { x, width }] = [(time - stay.leaves) / walk, this.band, this.columns[stay.column]];
    const size = this.pens.at(-1).size;
    const exit = blocks.at(-1).y + blocks.at(-1).height * (0.2 + 0.6 * ((person.id * 0.618) % 1));
    const to = isFinished
      ? [this.animation.width, exit, size]
      : [x + width / 2, lane.y + lane.height - 0.4 * size, 1.3 * size];
    const spot = blendSpots(this.getSeat(stay, stay.lastRank), to, isFinished ? share : easeMovement(share, 0.7));
    return { person, mood: this.getFinalMood(person), spot, opacity: clampShare(5 * (1 - share)) };
  }

  // Customers who ask about their case keep their place, and appear briefly at the enquiry too.
  placeCaller({ person, mood }, column, elapsed) {
    const { x, y, width, height } = this.band.blocks[column];
    const [across, down] = [0.618, 0.382 ** 2].map((factor) => 0.15 + 0.7 * ((person.id * factor) % 1));
    const spot = [x + across * width, y + down * height, this.pens[column].size];
    return { person, mood, spot, opacity: clampShare(3 * (1 - elapsed / (2 * this.hop))) };
  }

  // Return the exact counts at a time, which do not wait for the faces to walk.
  count(time) {
    const columns = this.columns.map(() => ({ present: 0, enquiries: 0, gave_up: 0, lost: 0, finished: 0 }));
    const totals = { ended: 0, finished: 0, gave_up: 0, lost: 0, good: 0, bad: 0 };
    for (const { stays, enquiries, ending, end, score } of this.people) {
      if (time < stays[0].start) continue;
      for (const [column, start] of enquiries) columns[column].enquiries += start >= 0 && start <= time;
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
    return { columns, totals };
  }
}

// Return a crowd for each option. Both have the same size of face in a column: the largest at which its peak fits.
function createCrowds(animation) {
  const hop = reducedMotionQuery.matches ? 0 : (HOP_S * animation.length) / animation.seconds;
  const crowds = animation.bands.map((band) => new Crowd(animation, band, hop));
  const { lane, blocks } = animation.bands[0];
  const countPeak = (column) => Math.max(...crowds.map((crowd) => crowd.countPeak(column)));
  const fitPen = (column, largest) => {
    const peak = countPeak(column);
    for (let size = largest; ; size *= 0.96) {
      const rows = Math.ceil(peak / Math.max(1, Math.floor(blocks[column].width / size)));
      if (rows * size <= lane.height || size < FACE_SIZES.smallest)
        return { size, rows: Math.min(rows, Math.floor(lane.height / size)) };
    }
  };
  const waits = animation.columns.map(({ is_wait: isWait }, column) => isWait && fitPen(column, FACE_SIZES.largest));
  // Faces shrink where many walk at once, and are hardly larger at the steps than in the most crowded wait.
  const walks = crowds[0].staysByColumn.flat().length;
  const crowded = Math.min(
    FACE_SIZES.largest,
    lane.height / 4.01,
    1.2 / Math.sqrt((walks * HOP_S) / animation.seconds),
    ...waits.filter(Boolean).map(({ size }) => 1.2 * size),
  );
  const size = Math.max(FACE_SIZES.walking, crowded);
  const fitStep = (column) => ({ size, rows: Math.min(countPeak(column), Math.floor(lane.height / size)) });
  const pens = waits.map((pen, column) => (pen ? fitPen(column, size) : fitStep(column)));
  for (const crowd of crowds) {
    crowd.takeSeats(pens);
    crowd.staff.seatCustomers(crowd.people, size);
  }
  return crowds;
}
