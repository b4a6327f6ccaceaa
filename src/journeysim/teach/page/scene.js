// The animated view of one branch: windows, queues, a door, and the lost customers outside. Waiting customers are blue,
// lost customers are red or orange, and the followed customer is yellow.

const STEP_MS = 90; // time constant of a move inside the branch
const WALK_MS = 450; // time constant of the walk out to the street

// Return the caption template for a visit's outcome, worded to match the lesson's question.
function getOutcomeTemplate({ pile, waited, told, isAnswered }, questionPile) {
  if (questionPile === TOLD_BAD && told) return told > 1 ? "{name} told {told} people" : "{name} told one person";
  if (questionPile === UNHAPPY && isAnswered) return "{name}: complaint solved";
  if (pile === GAVE_UP) return Math.round(waited) ? "{name} gave up after {n} min" : "{name} gave up at once";
  if (pile === UNHAPPY) return "{name} went home dissatisfied";
  if (questionPile !== GAVE_UP) return "{name} went home satisfied";
  return Math.round(waited) ? "{name}: served after {n} min" : "{name}: served at once";
}

const formatVisitCaption = (text, name, visit, waited = visit.waited) =>
  formatMessage(text, { name, told: visit.told, n: Math.round(waited), time: formatClock(visit.came) });

class Scene {
  constructor(panel) {
    Object.assign(this, { panel, spots: new Map() });
  }

  // Lay out the scene for a `phase` of the playback: "before" shows only the cause, "during" shows the queues, and
  // "after" shows the cause and the lost customers.
  show(cause, side, { phase, pile, followed }) {
    const { ctx, width, height } = this.panel;
    const day = cause.days[side];
    if (this.day !== day) this.spots.clear();
    const followedVisit = followed ? day.visits[followed.visits[side]] : null;
    Object.assign(this, { cause, side, phase, pile, day, followedVisit, name: followed?.name });
    const font = getMinFontSize();
    const radius = Math.min(width / 32, height / 20);
    const wall = height - Math.max(4.3 * font, 0.34 * height);
    const inside = wall - (followedVisit ? 1.9 : 0.3) * font;
    const line = inside - (followedVisit ? 1.5 : 1.2) * radius;
    Object.assign(this, { font, radius, wall, inside, line, door: width - 4.5 * radius });
    // Show the groups that differ, the group with the longest waits, and the groups that serve the followed customer.
    const lastSteps = followed?.visits.map((visit, i) => cause.days[i].visits[visit].steps.at(-1)) ?? [];
    const followedGroups = lastSteps.map(({ queue, group }) => (queue < 0 ? group : findServingGroup(map, queue)));
    const groups = [...new Set([...cause.groups, cause.busiest, ...followedGroups])].filter((group) => group >= 0);
    const box = { x: 0.3 * font, y: 0, w: width - 0.6 * font, h: line - 2.8 * radius };
    this.columns = cause.layOutColumns(
      ctx,
      box,
      groups.sort((a, b) => a - b),
    );
    // Use the same figure size on both sides.
    const maxCount = Math.max(8, ...cause.days.map(({ piles }) => piles[pile].length));
    const words = measureText(ctx, translate(PILE_LABELS[pile]), font);
    const left = 1.1 * font + Math.max(words, measureText(ctx, formatNumber(maxCount), 3 * font, 800));
    const top = wall + 0.45 * radius;
    const street = { left, top, w: width - left - 0.3 * font, h: height - top - 0.35 * radius };
    this.street = layOutCrowd(street, maxCount, 4 * radius);
  }

  // Draw the scene at a time of day. `elapsed` is 0 after a jump in time, which places everyone without animation.
  draw(time, elapsed) {
    const { panel, cause, side, phase, font, followedVisit } = this;
    const { ctx, width, height } = panel;
    ctx.clearRect(0, 0, width, height);
    const foot = phase === "before" ? height - 0.4 * font : this.inside;
    if (phase !== "during") cause.draw(ctx, { x: 0.3 * font, y: 0, w: width - 0.6 * font, h: foot }, side);
    if (phase === "before") return;
    this.drawStreet(time);
    const places = new Map();
    if (phase === "during") {
      const crowd = locateCustomers(this.day, time, map);
      const at = crowd.served.find(({ visit }) => visit === followedVisit)?.at;
      const met = at && { [`${at.group}/${at.server}`]: cause.getEncounterState(at.group, at.indifferent) };
      cause.drawWindows(ctx, this.columns, side, time, met);
      this.placeInside(places, crowd, time);
    }
    this.placeOutside(places, time);
    this.drawPeople(places, reducedMotionQuery.matches ? 0 : elapsed);
    if (followedVisit?.came <= time) this.drawSubtitle(time);
  }

  drawStreet(time) {
    const { wall, radius, font, pile, door } = this;
    const { ctx, width, height } = this.panel;
    // Callers have no street, so a dashed line separates those waiting from those who have hung up.
    if (map.is_phone) drawDashedLine(ctx, wall, width, font, colours.off);
    else {
      drawBox(ctx, colours.street, 0, wall, width, height - wall);
      for (const [from, until] of [
        [0, door - 1.5 * radius],
        [door + 1.5 * radius, width],
      ])
        drawBox(ctx, colours.desk, from, wall - 0.16 * radius, until - from, 0.32 * radius);
    }
    const [count, middle] = [countDeparted(this.day.piles[pile], time), (wall + height) / 2 + 0.9 * font];
    drawCount(ctx, count, translate(PILE_LABELS[pile]), 0.45 * font, middle, font, getCountColour(pile, this.side));
  }

  // Assign each customer in the branch a position at a window or in its queue.
  placeInside(places, { served, inLine }, time) {
    const { panel, font, columns, radius, line, followedVisit, door } = this;
    const addPlace = (visit, x, y, hasClock = false) => {
      const size = (visit === followedVisit ? 1.3 : 1) * radius;
      places.set(visit.number, { visit, to: [x, y, size], colour: colours.waiting, hasClock });
    };
    for (const { visit, at } of served) {
      const desk = columns.find(({ group }) => group === at.group)?.windows[at.server - 1];
      if (desk) addPlace(visit, desk.x + desk.w / 2, desk.y + desk.h + 0.5 * radius);
    }
    const isCalledFirst = ({ visit }) => map.first_served[visit.kind];
    const isDelayed = ({ step }) => isInExtraWait(step, time);
    inLine.sort(
      (a, b) => isDelayed(a) - isDelayed(b) || isCalledFirst(b) - isCalledFirst(a) || a.step.joined - b.step.joined,
    );
    for (const column of columns) {
      const waiting = inLine.filter(({ step }) => findServingGroup(map, step.queue) === column.group);
      // Those who sit out an extra wait stand last, and its label follows them.
      const label = waiting.some(isDelayed) ? translate("Extra wait") : "";
      const room = Math.min(0.5 * column.w, measureText(panel.ctx, label, font));
      const length = column.w - 2.4 * radius - (label ? room + radius : 0);
      const pitch = Math.min(1.9 * radius, Math.max(0, length) / Math.max(1, waiting.length - 1));
      const getX = (i) => column.left + 1.2 * radius + i * pitch;
      waiting.forEach((each, i) => addPlace(each.visit, getX(i), line, isDelayed(each)));
      if (label) drawText(panel.ctx, label, getX(waiting.length - 1) + 1.6 * radius, line, font, { room });
    }
    // If the current touchpoint is not drawn (a machine, for example), place the followed customer by the door.
    if (followedVisit?.came <= time && time < followedVisit.left && !places.has(followedVisit.number))
      addPlace(followedVisit, door, line);
  }

  placeOutside(places, time) {
    const { street, pile, day } = this;
    const all = day.piles[pile].slice(0, countDeparted(day.piles[pile], time));
    all.forEach((visit, i) => {
      // A visit appears once for each person told about it, so the repeats need their own keys.
      const key = visit === all[i - 1] ? `${visit.number}/${i}` : visit.number;
      const radius = (visit === this.followedVisit ? 0.49 : 0.46) * street.size;
      places.set(key, { visit, to: [...street.getPosition(i), radius], colour: getPileColour(pile), isOut: true });
    });
  }

  drawPeople(places, elapsed) {
    const { spots, followedVisit, door, line, radius } = this;
    const isFirst = !spots.size;
    for (const key of spots.keys()) if (!places.has(key)) spots.delete(key);
    // Draw the followed customer, or the people whom that customer told, last so that they are on top.
    const inOrder = [...places].sort(([, a], [, b]) => (a.visit === followedVisit) - (b.visit === followedVisit));
    for (const [key, { visit, to, colour, isOut, hasClock }] of inOrder) {
      // A new figure appears directly in the queue or, if it belongs outside, walks out of the door.
      const from = spots.get(key) ?? spots.get(visit.number) ?? (isFirst || !isOut ? to : [door, line, radius]);
      const part = elapsed ? 1 - Math.exp(-elapsed / (isOut ? WALK_MS : STEP_MS)) : 1;
      const spot = from.map((value, i) => value + (to[i] - value) * part);
      spots.set(key, spot);
      const isFollowed = visit === followedVisit;
      const edge = isFollowed ? (isOut ? colour : colours.ink) : isOut && !map.is_phone ? colours.street : colours.card;
      const sprite = getCustomerSprite(map, isFollowed ? colours.followed : colour, to[2], edge, isOut);
      drawSprite(this.panel.ctx, sprite, spot[0], spot[1], (sprite.w * spot[2]) / to[2]);
      if (hasClock) drawExtraWaitMark(this.panel.ctx, spot);
    }
  }

  // Draw a subtitle that says what is happening to the followed customer.
  drawSubtitle(time) {
    const { followedVisit, name, pile, font, wall } = this;
    const step = followedVisit.steps.findLast((one) => one.joined <= time) ?? followedVisit.steps[0];
    const isServed = time >= step.started && (followedVisit.pile !== GAVE_UP || time >= followedVisit.left);
    const isOver = pile === GAVE_UP ? isServed && step === followedVisit.steps.at(-1) : time >= followedVisit.left;
    const waited = step.waitedBefore + Math.max(0, Math.min(time, step.started) - step.joined);
    const now = isServed
      ? "{name} is being served"
      : Math.round(waited)
        ? "{name} has waited {n} min"
        : "{name} arrives at {time}";
    const text = isOver
      ? formatVisitCaption(getOutcomeTemplate(followedVisit, pile), name, followedVisit)
      : formatVisitCaption(now, name, followedVisit, waited);
    const lostPile = isOver && followedVisit.pile !== FINE ? followedVisit.pile : null;
    const width = this.panel.width - font;
    drawCaption(this.panel.ctx, text, { x: 0.3 * font, y: wall - font, width, size: 1.12 * font, lostPile });
  }
}
