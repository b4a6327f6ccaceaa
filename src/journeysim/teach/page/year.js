// The one-year projection and the final summary of all lessons. In all these pictures, a figure represents the same
// number of customers: red for customers lost, and blue with a plus sign for customers gained.

const YEAR_SECONDS = 6;
const MAX_FIGURES = 100; // per side
const FIGURE_RADIUS_REM = 0.13; // half the width of a figure; the window is 10 rem wide
const causeCache = new Map(); // the Cause of each lesson, by lesson key

const countMonths = ({ year }) => year.customers.length;

// Round to two significant digits, to avoid false precision.
const roundToTwoDigits = (number) => Number(number.toPrecision(2));

// Return the number of customers per figure, which is the same in all lessons: 20 for a bank with 12,000 customers.
function getCustomersPerFigure() {
  const years = pageData.lessons.flatMap(
    ({ year, game }) => year ?? (game ? { before: game.customers, gains: [] } : []),
  );
  const bank = Math.max(...years.map(({ before }) => before));
  const ends = years.flatMap(({ gains }) => gains.map(Math.abs));
  const steps = Array.from({ length: 20 }, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));
  return steps.find((each) => each * 1000 >= bank && each * MAX_FIGURES >= Math.max(...ends));
}

// Lay out the figures for several gains or losses, one below the other, between `left` and `right`. Each takes at least
// one row, and the figures shrink if that is necessary to fit them all into `height`.
function layOutFigures(gains, left, right, height) {
  const countPerRow = (size) => Math.max(1, Math.floor((right - left) / (1.75 * size)));
  const measure = (size) => gains.map((gain) => (Math.ceil(countFigures(gain) / countPerRow(size)) || 1) * 2.2 * size);
  let size = FIGURE_RADIUS_REM * parseFloat(getComputedStyle(document.documentElement).fontSize);
  while (size > 1 && sum(measure(size)) > height) size *= 0.98;
  return { left, size, perRow: countPerRow(size), heights: measure(size) };
}

// Draw the customers gained or lost, in a layout from `layOutFigures`.
function drawGainFigures(ctx, gain, { left, size, perRow }, top) {
  const sprite =
    gain < 0
      ? getPersonSprite(colours.gave_up, size)
      : getPersonSprite(colours.fine, size, colours.card, { number: "+" });
  for (let i = 0; i < countFigures(gain); i++) {
    const [column, row] = [i % perRow, Math.floor(i / perRow)];
    drawSprite(ctx, sprite, left + (column + 0.5) * 1.75 * size, top + (row + 0.5) * 2.2 * size);
  }
}

const countFigures = (gain) => Math.round(Math.abs(gain) / getCustomersPerFigure());
const formatGain = (gain) => (gain > 0 ? "+" : "") + formatNumber(Math.abs(gain));
const getGainLabel = (gain) => translate(gain > 0 ? "more customers" : "fewer customers");
const getGainPile = (gain) => (gain > 0 ? "fine" : "gave_up");
const getGainColour = (gain) => (gain ? colours[getGainPile(gain)] : colours.ink);

async function loadCause(lessonData) {
  if (lessonData.show && !causeCache.has(lessonData.key))
    causeCache.set(lessonData.key, buildCause(lessonData, await loadLessonDays(lessonData)));
  requestRedraw();
}

// Draw the cause of a lesson's effect for one side.
function drawLessonCause(ctx, lessonData, side, box) {
  if (lessonData.page === "lunch") return drawWindow(ctx, box, "lunch");
  if (lessonData.page === "day" && lessonData.show.pile === "told_bad")
    return drawVignette(ctx, box, side ? "tells friends" : "leaves in silence");
  if (lessonData.page === "day") return causeCache.get(lessonData.key)?.draw(ctx, box, side);
  if (lessonData.page === "journey") {
    const text = `${lessonData.animation.bands[side].averages.bad.text} ${translate("end dissatisfied")}`;
    const style = { align: "center", room: box.w };
    return drawText(ctx, text, box.x + box.w / 2, box.y + box.h / 2, 1.3 * getMinFontSize(), style);
  }
  const calls = lessonData.sides.map(({ cases }) => cases[0].contacts.length);
  const { size, getPosition } = layOutCrowd({ left: box.x, top: box.y, ...box }, Math.max(...calls), box.h);
  for (let i = 0; i < calls[side]; i++)
    drawSprite(ctx, getCallerSprite(colours.waiting, 0.4 * size, colours.card), ...getPosition(i));
}

// Draw a lesson's icon: one changed window, large enough for the back row, or otherwise the whole cause.
function drawLessonIcon(ctx, lessonData, box) {
  const middle = [box.x + box.w / 2, box.y + box.h / 2];
  if (lessonData.page === "case")
    return drawSprite(ctx, getCallerSprite(colours.waiting, 0.4 * box.h, colours.card), ...middle);
  const cause = causeCache.get(lessonData.key);
  const isWindow = cause && lessonData.show.pile !== "told_bad" && !cause.vignettes && !cause.customers;
  for (const group of isWindow ? cause.groups : []) {
    const before = cause.getWindowStates(group, 0);
    const state = cause.getWindowStates(group, 1).find((now, i) => now !== before[i] && now !== "off");
    if (state) return cause.drawStaff(ctx, box, group, state);
  }
  drawLessonCause(ctx, lessonData, 1, box);
}

// Return whether the change applies in a month. A change can end before the year does.
const isChangeActive = ({ changed_in: months }, month) =>
  !month || !months.length || months.includes(Math.max(1, Math.floor(month)));

// Draw both sides after some months: the number of customers on the left, and the difference from that number on the
// right. `month` is 0 before the year starts.
function drawYear(panels, lesson, month) {
  const { before, customers, gains, gain: finalGain } = lesson.year;
  const at = Math.max(1, Math.floor(month)) - 1;
  const isOver = month === customers.length;
  const gain = isOver ? finalGain : gains[at];
  const [largest] = [finalGain, ...gains].toSorted((a, b) => Math.abs(b) - Math.abs(a));
  panels.forEach(({ ctx, width, height }, side) => {
    const font = getMinFontSize();
    const wall = Math.max(0.25 * height, Math.min(0.46 * height, height - 4.4 * font));
    ctx.clearRect(0, 0, width, height);
    const box = { x: font, y: 0, w: width - 2 * font, h: wall - 0.4 * font };
    drawLessonCause(ctx, lesson, isChangeActive(lesson.year, month) ? side : 0, box);
    drawBox(ctx, colours.street, 0, wall, width, height);
    drawBox(ctx, colours.desk, 0, wall, width, 0.2 * font);
    const drawLabel = (number, label, colour) => drawNumber(ctx, number, label, wall + 2.5 * font, font, colour, width);
    if (!side)
      return drawLabel(formatNumber(month ? customers[at] : before), translate("customers in total"), colours.ink);
    if (!month) return drawLabel("?", "", colours.ink);
    if (isOver && !gain) return drawLabel("≈", translate("no clear difference"), colours.ink);
    drawLabel(formatGain(gain), getGainLabel(gain), getGainColour(gain));
    const room = width - measureText(ctx, formatGain(largest), 2.5 * font, 800) - 1.4 * font;
    const style = { colour: colours.soft, weight: 500, align: "right", room };
    drawText(ctx, formatFigureLegend(), width - 0.5 * font, wall + 0.85 * font, font, style);
    const top = wall + 2.9 * font;
    const figures = layOutFigures([largest], 0.4 * font, width - 0.4 * font, height - top - 0.2 * font);
    drawGainFigures(ctx, gain, figures, top);
  });
}

// Draw the percentage of churn due to one reason, as taught and as simulated. The simulated value is hidden until the
// answer is revealed.
function drawChurnReason(panels, counts, isRevealed) {
  panels.forEach(({ ctx, width, height }, side) => {
    const font = getMinFontSize();
    const count = side && !isRevealed ? 0 : counts[side];
    const box = [0.5 * font, 3.6 * font, width - font, height - 4.2 * font];
    ctx.clearRect(0, 0, width, height);
    drawNumber(
      ctx,
      side && !isRevealed ? "?" : `${count}`,
      translate("of 100 who left"),
      2.5 * font,
      font,
      colours.unhappy,
    );
    drawBox(ctx, colours.off, ...box);
    drawBox(ctx, colours.unhappy, box[0], box[1], (box[2] * count) / 100, box[3]);
  });
}

// Return the lessons shown and games played so far, each with its yearly gain in customers.
function listSummaryRows() {
  return listLessons(state.language).flatMap((lessonData) => {
    const isShown = state.shown.includes(lessonData.key) && lessonData.year && !lessonData.year.leavers.length;
    const won = isShown ? lessonData.year.gain : state.games[lessonData.game?.id]?.won;
    return won === undefined ? [] : [{ of: lessonData, won }];
  });
}

// Draw the summary with one row per lesson. The headline describes the last row.
function drawSummary([{ ctx, width, height }], rows) {
  const font = getMinFontSize();
  const gap = 0.2 * font;
  // The options of one scenario may all have the same picture, so their names stand in its place.
  const hasNames = rows.some(({ of }) => of.is_generated);
  const longest = Math.max(0, ...rows.map(({ of }) => measureText(ctx, of.lesson, font)));
  const from = hasNames ? Math.min(0.6 * width, longest + 7 * font) : 11.6 * font;
  const until = width - 0.4 * font;
  const gains = rows.map(({ won }) => won);
  const figures = layOutFigures(gains, from, until, height - rows.length * gap);
  const { heights } = figures;
  ctx.clearRect(0, 0, width, height);
  const free = Math.min(3.4 * font, (height - sum(heights)) / rows.length);
  let top = 0;
  rows.forEach(({ of: lessonData, won: gain }, i) => {
    const h = Math.max(heights[i] + gap, Math.min(3.4 * font, heights[i] + free));
    drawBox(ctx, i === rows.length - 1 ? colours.card : colours.street, 0, top, width, h - gap);
    const middle = top + (h - gap) / 2;
    if (hasNames) drawText(ctx, lessonData.lesson, 2 * gap, middle, font, { room: from - 7 * font });
    else drawLessonIcon(ctx, lessonData, { x: gap, y: top + gap, w: 4.2 * font, h: h - 3 * gap });
    drawText(ctx, gain ? formatGain(gain) : "≈", from - 0.5 * font, middle, Math.min(2 * font, 0.8 * h), {
      room: 6.2 * font,
      colour: getGainColour(gain),
      align: "right",
      weight: 800,
    });
    drawGainFigures(ctx, gain, figures, top + (h - gap - heights[i]) / 2);
    top += h;
  });
}
