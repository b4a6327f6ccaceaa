// Drawing for the lunch game: tables, lunch plans, the queue and lost customers, the audience, and yearly losses.

const GAP = 3; // pixels between the windows of a plan
const BOLD = { align: "center", weight: 800 };

// Divide a panel into `count` equal boxes that are as large as possible.
function layOutBoxes({ width, height }, count) {
  const gap = 0.5 * getMinFontSize();
  const perRow = width > 1.4 * height ? Math.ceil(count / (count < 4 ? 1 : 2)) : count < 4 ? 1 : 2;
  const [w, h] = [(width + gap) / perRow, (height + gap) / Math.ceil(count / perRow)];
  return Array.from({ length: count }, (_, i) => ({
    x: (i % perRow) * w,
    y: Math.floor(i / perRow) * h,
    width: w - gap,
    height: h - gap,
  }));
}

// Return the area of a box below its title, or the whole box if it has no title.
function getInnerBox({ x, y, width, height }, name) {
  if (!name) return { x, y, width, height };
  const font = getMinFontSize();
  return { x: x + 0.2 * font, y: y + 1.5 * font, width: width - 0.4 * font, height: height - 1.7 * font };
}

// Draw a box with a title and return the area inside it.
function drawTitledBox(ctx, box, name, isHighlighted = false) {
  const { x, y, width, height } = box;
  if (!name) return box;
  const font = getMinFontSize();
  const edge = (isHighlighted ? 0.25 : 0.06) * font;
  drawBox(ctx, isHighlighted ? colours.ink : colours.line, x, y, width, height, 0.3 * font);
  drawBox(ctx, colours.card, x + edge, y + edge, width - 2 * edge, height - 2 * edge, 0.3 * font);
  drawText(ctx, name, x + 0.5 * font, y + 0.9 * font, 1.1 * font, { weight: 800, room: width - font });
  return getInnerBox(box, name);
}

// Return the grid geometry of a plan in a box, with one row per member of staff and one column per hour.
function layOutPlanGrid({ x, y, width, height }, rows) {
  const font = Math.min(1.3 * getMinFontSize(), 0.16 * height);
  const [left, top] = [x + 2.1 * font, y + 1.3 * font];
  return { x, width, font, left, top, w: (x + width - left) / LUNCH_HOURS.length, h: (y + height - top) / rows };
}

const getLossColour = (count) => (count ? colours.gave_up : colours.ink);
const getRowLetter = (row) => String.fromCharCode(65 + row);

function drawLetter(ctx, row, x, y, size) {
  drawDisc(ctx, colours.ink, x, y, 0.75 * size);
  drawText(ctx, getRowLetter(row), x, y + 0.05 * size, size, { ...BOLD, colour: colours.card });
}

// Draw a lunch plan as a grid, highlighting the `chosen` row.
function drawPlan(ctx, plan, box, chosen = -1) {
  const { x, width, font, left, top, w, h } = layOutPlanGrid(box, plan.length);
  const isNarrow = measureText(ctx, formatLunchHour(0), font, 800) > 0.8 * w;
  const style = { ...BOLD, room: 0.8 * w };
  LUNCH_HOURS.forEach((begins, hour) =>
    drawText(ctx, isNarrow ? begins : formatLunchHour(hour), left + (hour + 0.5) * w, top - 0.6 * font, font, style),
  );
  plan.forEach((lunchHour, row) => {
    const y = top + row * h;
    if (row === chosen) drawBox(ctx, colours.followed, x, y, width, h, 0.3 * font);
    drawLetter(ctx, row, x + 1.05 * font, y + h / 2, Math.min(font, 0.6 * h));
    LUNCH_HOURS.forEach((_, hour) => {
      const cell = { x: left + hour * w + GAP, y: y + GAP, w: w - 2 * GAP, h: h - 2 * GAP };
      drawWindow(ctx, cell, hour === lunchHour ? "lunch" : "attentive");
    });
  });
}

// ---- planning

// Lay out the plans, leaving space below them for the arrivals per hour.
const layOutPlanBoxes = ({ width, height }, count) =>
  layOutBoxes({ width, height: height - 1.9 * getMinFontSize() }, count);

const getTableTitle = (table, count) => (count > 1 ? formatTableName(table) : "");
const getTableGrid = (panel, count, table) =>
  layOutPlanGrid(getInnerBox(layOutPlanBoxes(panel, count)[table], getTableTitle(table, count)), lesson.game.eaters);

// Return the [table, row] at a point, or null if the point is outside all plans.
function findRowAt(panel, x, y) {
  const count = state.lunch.tables;
  const containsPoint = (box) => x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + box.height;
  const table = layOutPlanBoxes(panel, count).findIndex(containsPoint);
  if (table < 0) return null;
  const { top, h } = getTableGrid(panel, count, table);
  const row = Math.floor((y - top) / h);
  return row >= 0 && row < lesson.game.eaters ? [table, row] : null;
}

// Return the index of the hour closest to `x` in a table's plan.
function findHourAt(panel, table, x) {
  const { left, w } = getTableGrid(panel, state.lunch.tables, table);
  return Math.max(0, Math.min(LUNCH_HOURS.length - 1, Math.floor((x - left) / w)));
}

// Draw all plans and the arrivals per hour. `asked` is the [table, row] to highlight, or null.
function drawPlanning(panel, plans, day, asked) {
  const { ctx, width, height } = panel;
  const font = getMinFontSize();
  ctx.clearRect(0, 0, width, height);
  layOutPlanBoxes(panel, plans.length).forEach((box, table) => {
    const inside = drawTitledBox(ctx, box, getTableTitle(table, plans.length));
    drawPlan(ctx, plans[table], inside, asked?.[0] === table ? asked[1] : -1);
  });
  // With a single table, align each arrival count with its hour's column.
  const { left, w } = plans.length > 1 ? { left: 0, w: width / LUNCH_HOURS.length } : getTableGrid(panel, 1, 0);
  const isNarrow = w < 9.5 * font;
  const size = Math.min(font, w / (plans.length > 1 ? 6.2 : 4.5));
  lesson.game.days[day].coming.forEach((count, hour) => {
    const [middle, y] = [left + (hour + 0.5) * w, height - 0.95 * font];
    const begins = isNarrow ? LUNCH_HOURS[hour] : formatLunchHour(hour);
    if (plans.length > 1) drawText(ctx, begins, middle - 1.5 * size, y, size, { align: "right" });
    drawSprite(ctx, getPersonSprite(colours.waiting, 0.7 * size), middle - 0.6 * size, y);
    drawText(ctx, count, middle + 0.2 * size, y, 1.3 * size, { weight: 800 });
  });
}

// ---- the audience

// Draw each table with its share of the participants.
function drawTables({ ctx, width, height }) {
  const { tables, people } = state.lunch;
  const font = getMinFontSize();
  ctx.clearRect(0, 0, width, height);
  layOutBoxes({ width, height }, tables).forEach((box, table) => {
    const count = Math.floor((people + tables - 1 - table) / tables);
    const inside = drawTitledBox(ctx, box, getTableTitle(table, tables));
    const area = { left: inside.x, top: inside.y, w: inside.width, h: inside.height };
    const { size, getPosition } = layOutCrowd(area, count, 3.4 * font);
    for (let i = 0; i < count; i++) drawSprite(ctx, getPersonSprite(colours.waiting, 0.43 * size), ...getPosition(i));
  });
}

// Draw all participants with their numbers, in counting order. `getStyle` returns the style for a number.
function drawRoom({ ctx, width, height }, getStyle = () => ({})) {
  const font = getMinFontSize();
  const box = { left: font, top: 0.5 * font, w: width - 2 * font, h: height - font };
  const { customers } = playback.sides[0];
  const { size, getPosition } = layOutCrowd(box, customers.length, height);
  ctx.clearRect(0, 0, width, height);
  const all = customers.map(({ number }) => {
    const [x, y] = getPosition(number - 1);
    return { number, x, y, ...getStyle(number) };
  });
  // Link each customer who tells a story to the neighbours who hear it, within the same row only.
  for (const one of all)
    for (const other of all)
      if (one.isTelling && other.isSitting && Math.abs(one.number - other.number) === 1 && one.y === other.y)
        drawLine(
          ctx,
          [
            [one.x, one.y - 0.2 * size],
            [other.x, other.y - 0.2 * size],
          ],
          0.1 * size,
          colours.gave_up,
        );
  for (const { number, x, y, colour = colours.waiting, isSitting } of all)
    drawSprite(
      ctx,
      getPersonSprite(colour, (isSitting ? 0.34 : 0.43) * size, colours.card, { number }),
      x,
      isSitting ? y + 0.08 * size : y,
    );
}

// ---- playback

function drawSides({ ctx, width, height }, elapsed) {
  ctx.clearRect(0, 0, width, height);
  layOutBoxes({ width, height }, playback.sides.length).forEach((box, i) => {
    const side = playback.sides[i];
    drawSide(ctx, drawTitledBox(ctx, box, side.name), side, elapsed);
  });
}

// Draw one plan's playback: the staff and the queue, with the customers who gave up outside below them. When the
// playback ends, the plan replaces the branch, unless the lost customers need the space.
function drawSide(ctx, { x, y, width, height }, side, elapsed) {
  const font = getMinFontSize();
  const isFull = isPlaybackOver() && playback.sides.length > 3;
  const wall = y + (isFull ? 0 : 0.55 * height);
  const lost = side.lost.filter(({ started }) => started <= state.time);
  const spots = new Map();
  drawBox(ctx, colours.street, x, wall, width, y + height - wall);
  drawBox(ctx, colours.desk, x, wall, width, 0.15 * font);
  if (isPlaybackOver() && !isFull) drawPlan(ctx, side.plan, { x, y, width, height: wall - y - 0.2 * font });
  if (!isPlaybackOver()) drawBranch(ctx, side, spots, { x, y, width, height: wall - y });
  const style = { weight: 800, colour: getLossColour(lost.length) };
  drawText(ctx, lost.length, x + 0.3 * font, (wall + y + height) / 2, Math.min(2.6 * font, y + height - wall), style);
  const [left, top] = [x + 4.1 * font, wall + 0.6 * font];
  const area = { left, top, w: x + width - left - 0.2 * font, h: y + height - top - 0.1 * font };
  const { size, getPosition } = layOutCrowd(area, playback.maxLost, 0.6 * area.h);
  lost.forEach((customer, i) =>
    spots.set(customer.number, { customer, to: [...getPosition(i), 0.46 * size], isOut: true }),
  );
  drawMovingCustomers(ctx, side, spots, elapsed, [x + width, (y + wall) / 2]);
}

function drawBranch(ctx, side, spots, { x, y, width, height }) {
  const [w, h] = [width / side.plan.length, 0.5 * height];
  side.plan.forEach((_, row) => {
    const window = { x: x + row * w + GAP, y: y + GAP, w: w - 2 * GAP, h };
    drawWindow(ctx, window, isAtLunch(side.plan, row, state.time) ? "lunch" : "attentive");
    drawLetter(ctx, row, window.x + 0.17 * h, window.y + 0.17 * h, 0.17 * h);
  });
  const floor = { left: x, top: y + h + 2 * GAP, w: width, h: height - h - 3 * GAP };
  const { size, getPosition } = layOutCrowd(floor, playback.longestLine, floor.h);
  findWaiting(side, state.time).forEach((customer, i) =>
    spots.set(customer.number, { customer, to: [...getPosition(i), 0.46 * size] }),
  );
}

// Draw the customers moving towards their positions. New customers enter at `door`.
function drawMovingCustomers(ctx, side, spots, elapsed, door) {
  const part = elapsed && !reducedMotionQuery.matches ? 1 - Math.exp(-elapsed / 150) : 1;
  for (const [number, { customer, to, isOut }] of spots) {
    const from = side.spots.get(number) ?? [...door, to[2]];
    const at = to.map((value, i) => from[i] + part * (value - from[i]));
    const impatience = isOut ? 0 : (state.time - customer.joined) / customer.patience;
    const [colour, edge] = isOut ? [colours.gave_up, colours.street] : [colours.waiting, colours.card];
    drawSprite(ctx, getPersonSprite(colour, to[2], edge, { impatience, number }), at[0], at[1]);
    if (!isOut && isInExtraWait(customer, state.time)) drawExtraWaitMark(ctx, [at[0], at[1] - 1.1 * at[2], at[2]]);
    spots.set(number, at);
  }
  side.spots = spots;
}

// ---- results

// Draw the customers that each table lost over all days, highlighting the best table.
function drawScores({ ctx, width, height }) {
  const font = getMinFontSize();
  const countLost = (_, table) => getTableResults(table).map(({ lost }) => lost.length);
  const results = Array.from({ length: state.lunch.tables }, countLost);
  const fewest = Math.min(...results.map(sum));
  const maxLost = Math.max(1, ...results.map(sum));
  const formatParts = (counts) => (counts.length > 1 ? ` = ${counts.join(" + ")}` : "");
  const [longestParts] = results.map(formatParts).toSorted((a, b) => b.length - a.length);
  ctx.clearRect(0, 0, width, height);
  layOutBoxes({ width, height }, results.length).forEach((box, table) => {
    const count = sum(results[table]);
    const inside = drawTitledBox(ctx, box, formatTableName(table), results.length > 1 && count === fewest);
    // The total and its parts share a line, and shrink together if the line is too long.
    const parts = formatParts(results[table]);
    const fullHeight = Math.min(5 * font, 0.5 * inside.height);
    const partsSize = Math.min(1.3 * font, 0.6 * fullHeight);
    const totalWidth = measureText(ctx, maxLost, 0.95 * fullHeight, 800);
    const fit = Math.min(1, (inside.width - 0.6 * font) / (totalWidth + measureText(ctx, longestParts, partsSize)));
    const [h, left] = [fit * fullHeight, inside.x + 0.3 * font];
    drawText(ctx, count, left, inside.y + h / 2, 0.95 * h, { weight: 800, colour: getLossColour(count) });
    drawText(ctx, parts, left + measureText(ctx, count, 0.95 * h, 800), inside.y + h / 2, fit * partsSize);
    const area = { left: inside.x, top: inside.y + h, w: inside.width, h: inside.height - h };
    const { size, getPosition } = layOutCrowd(area, maxLost, 3 * font);
    for (let i = 0; i < count; i++) drawSprite(ctx, getPersonSprite(colours.gave_up, 0.43 * size), ...getPosition(i));
  });
}

// Draw the yearly customer loss of each plan, adding the best plan if the audience did not find it.
function drawYearCosts({ ctx, width, height }) {
  const font = getMinFontSize();
  const names = [translate("First plan"), translate("Second plan")];
  const rows = getYearPlans().map((plan, i) => ({
    plan,
    name: getYearLoss(plan) === 0 ? `${names[i]}: ${translate("no plan is better")}` : names[i],
    won: -getYearLoss(plan),
  }));
  if (rows.every(({ won }) => won))
    rows.push({ plan: parsePlan(findYearWinner()), name: translate("Best plan"), won: 0 });
  const table = Math.min(14.5 * font, 0.42 * width);
  const [from, until, h] = [table + Math.min(7 * font, 0.24 * width), width - 0.4 * font, height / rows.length];
  const largest = Math.max(...rows.map(({ won }) => Math.abs(won) || 0));
  const figures = layOutFigures([largest], from, until, h - 1.6 * font);
  ctx.clearRect(0, 0, width, height);
  rows.forEach(({ plan, name, won: gain }, i) => {
    const top = i * h;
    const middle = top + 0.5 * (h + font);
    drawText(ctx, name, 0.4 * font, top + 0.8 * font, font, { weight: 800, room: width - 0.8 * font });
    drawPlan(ctx, plan, { x: 0.2 * font, y: top + 1.4 * font, width: table, height: h - 1.7 * font });
    const style = { colour: getGainColour(gain), align: "right", weight: 800, room: from - table - font };
    drawText(ctx, Number.isNaN(gain) ? "?" : formatGain(gain), from - 0.6 * font, middle, 2.4 * font, style);
    const rowsOfFigures = Math.ceil(countFigures(gain) / figures.perRow);
    drawGainFigures(ctx, gain, figures, middle - rowsOfFigures * 1.1 * figures.size);
  });
}
