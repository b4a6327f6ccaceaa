// The screens for one customer's case. The audience says whose fault each contact was before the page reveals it.

const MS_PER_DAY = 864e5;
const FAULT_LABELS = { bank: "the bank", customer: "the customer", nobody: "nobody" };
const FAULT_KEYS = Object.keys(FAULT_LABELS);

const parseDate = (text) => Date.parse(`${text}T00:00Z`);
const countCaseDays = ({ contacts }) => (parseDate(contacts.at(-1).day) - parseDate(contacts[0].day)) / MS_PER_DAY;
const getWeekNumber = ({ contacts }, contact) => {
  const first = parseDate(contacts[0].day);
  const monday = first - ((new Date(first).getUTCDay() + 6) % 7) * MS_PER_DAY;
  return Math.floor((parseDate(contact.day) - monday) / (7 * MS_PER_DAY)) + 1;
};

const getCaseContacts = () => lesson.sides[0].cases[0].contacts;
const getFaultQuestionId = () => `${lesson.key}/fault ${state.call}`;

function describeContact(contacts, number, isJudged) {
  const text = isJudged ? "Contact {n} of {all}: {what}." : "Contact {n} of {all}: {what}. Whose fault?";
  const what = formatName(contacts[number - 1].touchpoints.at(-1));
  return formatMessage(text, { n: number, all: contacts.length, what: `*${what}*` });
}

// Overrides for the screens that differ between a case lesson and a day lesson.
const CASE_SCREEN_BASE = {
  isWide: true,
  begin: null,
  isMoving: null,
  advance: null,
  draw: drawCase,
};
const CASE_SCREENS = {
  ask: CASE_SCREEN_BASE,
  watch: {
    ...CASE_SCREEN_BASE,
    headline: () => describeContact(getCaseContacts(), state.call, state.isJudged),
    // The first contact starts the case, so the audience is not asked about it.
    begin: (isNew) => isNew && Object.assign(state, { call: 1, isJudged: true }),
    next: () => stepCase(1),
    back: () => stepCase(-1),
    asks: "fault",
    guesses: () => {
      const right = FAULT_KEYS.indexOf(getCaseContacts()[state.call - 1].fault) + 1;
      const faults = FAULT_KEYS.map((key) => translate(FAULT_LABELS[key]));
      return buildGuessButtons(getFaultQuestionId(), faults, state.isJudged ? right : null, CASE_SCREENS.watch.guess);
    },
    // Record the audience's vote on a contact, then reveal the answer.
    guess: (number) => {
      if (number > FAULT_KEYS.length || state.isJudged) return;
      state.hands[getFaultQuestionId()] = [number];
      stepCase(1);
    },
  },
  reveal: CASE_SCREEN_BASE,
  typical: { ...CASE_SCREEN_BASE, footnote: null },
};

// Step forwards or backwards through the contacts' questions and answers. Return false at either end.
function stepCase(by) {
  const place = 2 * (state.call - 1) + Number(state.isJudged) + by;
  if (place < 1 || place >= 2 * getCaseContacts().length) return false;
  Object.assign(state, { call: Math.floor(place / 2) + 1, isJudged: place % 2 === 1 });
  enterStep("watch", false);
  return true;
}

// Draw today's contacts in a row and, once the answer is revealed, the changed case below. Contacts that occur in both
// cases are necessary and drawn dark. The others are struck out, regardless of whose fault they were.
function drawCase() {
  const [{ ctx, width, height }] = panels;
  const font = getMinFontSize();
  const isRevealed = state.step !== "ask" && state.step !== "watch";
  const revealedCount = isRevealed ? Infinity : state.step === "ask" ? 0 : state.call;
  const judgedCount = isRevealed || state.isJudged ? revealedCount : revealedCount - 1;
  const cases = lesson.sides.map((side) => side.cases[0]);
  const needed = new Set(cases[1].contacts.map(({ touchpoints }) => touchpoints.at(-1)));
  const shown = isRevealed ? cases : cases.slice(0, 1);
  // Use two rows on a phone.
  const maxContacts = Math.max(...shown.map(({ contacts }) => contacts.length));
  const perRow = width < 30 * font ? Math.ceil(maxContacts / 2) : maxContacts;
  const headerHeight = 1.7 * font;
  const [w, h] = [(width - 0.6 * font) / perRow, height / shown.length];
  const rowHeight = (h - headerHeight) / Math.ceil(maxContacts / perRow);
  ctx.clearRect(0, 0, width, height);
  shown.forEach((shownCase, side) => {
    const { contacts } = shownCase;
    const counted = formatMessage("{n} contacts in {days} days", {
      n: contacts.length,
      days: countCaseDays(shownCase),
    });
    const title = isRevealed ? `${lesson.sides[side].name}: ${counted}` : lesson.follow;
    drawText(ctx, title, 0.5 * font, side * h + 0.85 * font, font, { weight: 800, room: width - font });
    contacts.forEach((contact, i) => {
      const [x, y] = [0.4 * font + (i % perRow) * w, side * h + headerHeight + Math.floor(i / perRow) * rowHeight];
      const box = { x, y, w: w - 0.3 * font, h: rowHeight - 0.3 * font };
      const isNeeded = needed.has(contact.touchpoints.at(-1));
      const style = i < judgedCount ? (isNeeded ? "needed" : contact.fault) : i < revealedCount ? "asked" : "unknown";
      drawContact(ctx, box, i + 1, style, formatMessage("week {n}", { n: getWeekNumber(shownCase, contact) }), contact);
    });
  });
}

function drawContact(ctx, { x, y, w, h }, number, style, week, { touchpoints, fault }) {
  const font = getMinFontSize();
  const { ink, gave_up: red, unhappy: orange, line: grey, followed: yellow, card, soft } = colours;
  const fill = { needed: ink, bank: red, customer: orange, nobody: grey, asked: yellow, unknown: card }[style];
  const colour = { nobody: ink, asked: INK, unknown: soft }[style] ?? card;
  drawBox(ctx, fill, x, y, w, h, 0.3 * font);
  const drawLabel = (message, left, down, size = font) =>
    drawText(ctx, message, x + left, y + down, size, { colour, weight: 800, room: w - left - 0.2 * font });
  drawLabel(number, 0.4 * font, 1.3 * font, 2.2 * font);
  if (style === "unknown") return drawOutline(ctx, { x, y, w, h }, 0.3 * font);
  drawLabel(week, 2.1 * font, 1.5 * font);
  const words = formatName(touchpoints.at(-1)).split(" ");
  const half = Math.ceil(words.length / 2);
  drawLabel(words.slice(0, half).join(" "), 0.4 * font, 3.1 * font);
  drawLabel(words.slice(half).join(" "), 0.4 * font, 4.2 * font);
  if (!(style in FAULT_LABELS)) return;
  if (style !== "nobody") drawLabel(translate(FAULT_LABELS[fault]), 0.4 * font, h - 0.7 * font);
  ctx.globalAlpha = 0.5;
  const [start, end] = [0.2 * font, -0.2 * font];
  drawLine(
    ctx,
    [
      [x + start, y + h + end],
      [x + w + end, y + start],
    ],
    0.22 * font,
    colour,
  );
  ctx.globalAlpha = 1;
}
