// Finds and draws the difference between the two branches. It is shown before and after the playback and with the year.

const MAX_WINDOWS_PER_ROW = 14; // further windows go in a second or third row
const MAX_WINDOWS = 3 * MAX_WINDOWS_PER_ROW;
const CUSTOMERS_PER_CROWD_FIGURE = 10; // used when the sides differ in their number of customers

const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);
const countOpenWindows = ({ count, broken }) => count + broken.size;
const findVisitsServedBy = (day, group) => day.visits.filter(({ steps }) => steps.some((step) => step.group === group));

// Return the index of the first staff group that serves a queue.
const findServingGroup = (map, queue) => map.groups.findIndex(({ serves }) => serves.includes(queue));

// Return whether a customer is still sitting out a step's extra wait, during which no employee can call them.
const isInExtraWait = ({ joined, extra }, time) => extra > 0 && time < joined + extra / 60;

// Mark a customer who sits out an extra wait with the animation's clock.
const drawExtraWaitMark = (ctx, [x, y, radius]) =>
  drawSprite(ctx, getExtraWaitSprite(0.55 * radius), x + 0.45 * radius, y + 0.55 * radius);

// Return a footnote that explains that clock, if any customer of these days has an extra wait.
function describeExtraWait(days) {
  const hasExtraWait = days.some(({ visits }) => visits.some(({ steps }) => steps.some(({ extra }) => extra)));
  return hasExtraWait ? translate("A clock marks an extra wait, even if staff are free") : "";
}

// Return the staff group indices, sorted by their customers' total wait, longest first.
function sortGroupsByWait(map, days) {
  const waited = map.groups.map(() => 0);
  for (const { steps } of days.flatMap(({ visits }) => visits))
    for (const { queue, joined, started } of steps)
      if (queue >= 0 && !map.back_queues[queue]) waited[findServingGroup(map, queue)] += started - joined;
  return [...waited.keys()].sort((a, b) => waited[b] - waited[a]);
}

class Cause {
  // `helps` lists, for each side, the [group, queue] pairs that are served only on that side.
  constructor(map, days, helps = [[], []]) {
    Object.assign(this, { map, days, helps });
    // A greeter group is one that only ever serves the first step of a longer visit.
    this.greeters = map.groups.map((_, group) => {
      const served = map.is_phone ? [] : findVisitsServedBy(days[0], group);
      const carriesOn = (step) => step.group === group && step.queue < 0;
      const isGreeted = ({ steps }) => steps[0].group === group && steps.length > 1 && !steps.some(carriesOn);
      return served.length > 0 && served.every(isGreeted);
    });
    // Attentiveness is drawn only if it differs between the sides.
    this.attentionDiffers = map.groups.map((_, group) => {
      const [left, right] = days.map((day) => day.onDuty[group]?.[0]?.attentive);
      return left !== right;
    });
    this.selectTime();
    const answered = days.map(({ visits }) => visits.some(({ isAnswered }) => isAnswered));
    if (answered[0] !== answered[1]) this.vignettes = answered.map((is) => (is ? "is answered" : "complains"));
    const byWait = sortGroupsByWait(map, days);
    const isDrawnDifferently = (group) => `${this.getWindowStates(group, 0)}` !== `${this.getWindowStates(group, 1)}`;
    const helping = helps.flat().flatMap(([group, queue]) => [findServingGroup(map, queue), group]);
    const differing = [
      [...map.groups.keys()].filter((group) => this.more[group]).slice(0, 3),
      byWait.filter(isDrawnDifferently).slice(0, 1),
      [...new Set(helping)].slice(0, 3),
    ];
    this.busiest = byWait[0];
    const came = days.map(({ visits }) => visits.length);
    this.customers = Math.abs(came[1] - came[0]) > 0.02 * came[0] ? [came] : null;
    this.groups = differing.find((groups) => groups.length) ?? this.selectGroupsByCustomers(byWait);
  }

  // Select the time of day at which staffing differs most or, if it never differs, at which most staff are present. An
  // absence counts for more than an extra person at another time.
  selectTime() {
    const { map, days } = this;
    const times = [];
    for (let time = map.opens_min; time < map.closes_min; time += 15) {
      const counts = map.groups.map((_, group) => days.map((day) => getStaffing(day, group, time).count));
      const more = counts.map(([left, right]) => right - left);
      const isSameStaffing = !more.some(Boolean);
      const present = sum(counts.filter((_, group) => isSameStaffing || more[group]).flat());
      const width = sum(more.map((number) => Math.max(number, -1.5 * number))) + 1e-3 * present;
      times.push({ time, more, isSameStaffing, width });
    }
    const widest = times.toSorted((a, b) => b.width - a.width)[0];
    const alike = times.filter(({ isSameStaffing }) => isSameStaffing).length;
    Object.assign(this, widest, { isBrief: !widest.isSameStaffing && alike > times.length / 2 });
  }

  // With equal staffing, select the groups between which customers have shifted, if any.
  selectGroupsByCustomers(groups) {
    const countServed = (group) => this.days.map((day) => findVisitsServedBy(day, group).length);
    const getShift = (group) => Math.abs(countServed(group)[0] - countServed(group)[1]);
    const moved = groups.toSorted((a, b) => getShift(b) - getShift(a)).slice(0, 2);
    const isNoise = getShift(moved[0]) < Math.max(10, 0.1 * Math.max(...countServed(moved[0])));
    if (this.customers || isNoise) return groups.slice(0, 1);
    this.customers = moved.map(countServed);
    return moved;
  }

  // Return the state (see people.js) of each window of a group, for as many windows as are ever open on either side.
  getWindowStates(group, side, time = this.time) {
    const now = this.days.map((day) => getStaffing(day, group, time));
    const { broken, atLunch, attentive } = now[side];
    const [own, other] = [side, 1 - side].map((which) =>
      Math.max(0, ...(this.days[which].onDuty[group] ?? []).map(countOpenWindows)),
    );
    const all = Math.min(MAX_WINDOWS, Math.max(own, other));
    const open = countOpenWindows(now[side]);
    // Keep the same staff indifferent, regardless of who is absent.
    const indifferent = this.attentionDiffers[group] ? Math.round((1 - attentive) * all) : 0;
    // If another group has gained staff, the change is a reallocation, so nobody is drawn as missing.
    const expected = side && Math.max(...this.more) <= 0 ? countOpenWindows(now[0]) : 0;
    return Array.from({ length: all }, (_, i) => {
      if (broken.has(i + 1)) return "broken";
      if (i < open) return i < indifferent ? "indifferent" : "attentive";
      if (i < Math.min(own, open + atLunch)) return "lunch";
      return i < expected ? "missing" : "off";
    });
  }

  // Return the window state (see people.js) for one encounter between a customer and a staff group.
  getEncounterState(group, isIndifferent) {
    return isIndifferent && this.attentionDiffers[group] ? "indifferent" : "attentive";
  }

  draw(ctx, { x, y, w, h }, side) {
    const { customers, groups } = this;
    if (this.vignettes) return drawVignette(ctx, { x, y, w, h }, this.vignettes[side]);
    const rowHeight = (customers ? 0.55 : 1) * h;
    const texts = customers?.length > 1 ? customers.map((counts) => formatNumber(counts[side])) : [];
    if (this.isBrief) texts.push(...groups.map(() => formatClock(this.time)));
    const columns = this.layOutColumns(ctx, { x, y, w, h: rowHeight }, groups, texts);
    this.drawWindows(ctx, columns, side);
    customers?.forEach((counts, i) => {
      const column = customers.length > 1 ? columns[i] : { left: x, w };
      const box = { left: column.left, top: y + rowHeight, w: column.w, h: h - rowHeight };
      const crowd = layOutCrowd(box, Math.max(...counts) / CUSTOMERS_PER_CROWD_FIGURE, 0.5 * box.h);
      for (let place = 0; place < counts[side] / CUSTOMERS_PER_CROWD_FIGURE; place++)
        drawSprite(ctx, getCustomerSprite(map, colours.waiting, 0.46 * crowd.size), ...crowd.getPosition(place));
    });
  }

  // Lay out the windows of some groups side by side in a box, each below its name and text. The name is omitted if the
  // busiest group is the only one shown.
  layOutColumns(ctx, { x, y, w, h }, groups, texts = []) {
    const font = getMinFontSize();
    const showsNames = groups.length > 1 || texts.length > 0 || groups[0] !== this.busiest;
    const names = groups.map((group, i) => [formatName(this.map.groups[group].name), texts[i]].join(" ").trim());
    const nameWidths = names.map((name) => (showsNames ? measureText(ctx, name, font) + 0.8 * font : 1));
    const counts = groups.map((group) => this.getWindowStates(group, 0).length);
    const rows = Math.ceil(sum(counts) / MAX_WINDOWS_PER_ROW) || 1;
    // A greeter is drawn next to a door and needs twice the width.
    const parts = groups.map((group) => (this.greeters[group] ? 2 : 1));
    const perRow = counts.map((count, i) => parts[i] * Math.ceil(count / rows) || 1);
    // Make each column as wide as its windows, or as wide as its name if there is enough space.
    const even = w / groups.length;
    const shares = nameWidths.map((nameWidth, i) => Math.max((w * perRow[i]) / sum(perRow), Math.min(nameWidth, even)));
    const columnWidths = shares.map((share) => (w * share) / sum(shares));
    const widest = Math.min(...columnWidths.map((room, i) => (room - 0.3 * font) / perRow[i]));
    const headerHeight = (showsNames ? 1.3 : 0.2) * font;
    const rowHeight = Math.min((h - headerHeight) / rows, 1.8 * widest);
    const each = Math.min(1.6 * rowHeight, widest);
    const top = y + (h - headerHeight - rows * rowHeight) / 2;
    return groups.map((group, i) => {
      const left = x + sum(columnWidths.slice(0, i));
      const start = left + (columnWidths[i] - perRow[i] * each) / 2;
      const windows = Array.from({ length: counts[i] }, (_, place) => ({
        x: start + ((place * parts[i]) % perRow[i]) * each,
        y: top + headerHeight + Math.floor((place * parts[i]) / perRow[i]) * rowHeight,
        w: 0.97 * each * parts[i],
        h: 0.97 * rowHeight,
      }));
      return { group, left, w: columnWidths[i], windows, name: showsNames ? names[i] : "", nameY: top + 0.65 * font };
    });
  }

  // Draw the staff windows. `encounters` overrides the state of the window that is serving the followed customer.
  drawWindows(ctx, columns, side, time = this.time, encounters = {}) {
    for (const { group, left, w, windows, name, nameY } of columns) {
      drawText(ctx, name, left + w / 2, nameY, getMinFontSize(), { align: "center", room: 0.97 * w });
      const otherStates = this.getWindowStates(group, 1 - side, time);
      const isHelping = this.helps[side].some(([helper]) => helper === group);
      this.getWindowStates(group, side, time).forEach((defaultState, i) => {
        const state = encounters[`${group}/${i + 1}`] ?? defaultState;
        const isWorking = state === "attentive" || state === "indifferent";
        this.drawStaff(ctx, windows[i], group, state, isWorking && (isHelping || otherStates[i] === "off"));
      });
    }
  }

  // Draw one member of staff in a state from people.js. `isNew` marks staff who are not present on the other side.
  drawStaff(ctx, box, group, state, isNew = false) {
    const { map, greeters } = this;
    if (greeters[group] && state in VIGNETTES) drawVignette(ctx, box, state);
    else drawWindow(ctx, box, state, { isMachine: map.groups[group].is_machine, isPhone: map.is_phone });
    if (isNew) drawPlus(ctx, box);
  }
}
