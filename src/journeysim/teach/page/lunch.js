// The game "Who eats at noon?". Each table of participants plans the lunch breaks, and the whole audience plays the
// customers. Every possible plan has been simulated in advance. lunch_state.js keeps the plans.

const LUNCH_HOURS = [11, 12, 13, 14];
const NOON = 1; // index in LUNCH_HOURS; the default for staff with no chosen hour
const MAX_TABLES = 6;
const [MIN_PEOPLE, MAX_PEOPLE] = [4, 60];
const PLAYBACK_SECONDS = 20;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
let draggedRow = null; // [table, row] of the bowl being dragged
let playback; // the plans being played back, set by preparePlayback

const isSingleTable = () => state.lunch.tables === 1;
const hasTwoDays = () => lesson.game.days.length > 1;
// Return the day (0 or 1) of each turn. A single table plans the first day twice.
const listTurnDays = () => [0, ...(isSingleTable() ? [0] : []), ...(hasTwoDays() ? [1] : [])];
const makeEmptyPlans = () => Array.from({ length: state.lunch.tables }, () => Array(lesson.game.eaters).fill(null));
const countAtLunch = (plan, hour) => plan.filter((each) => each === hour).length;
// The simulation depends only on how many staff eat at each hour, not on which of them do.
const getPlanKey = (plan) => LUNCH_HOURS.map((_, hour) => countAtLunch(plan, hour)).join("");
const parsePlan = (key) => [...key].flatMap((count, hour) => Array(+count).fill(hour));
const isAtLunch = (plan, row, time) => plan[row] === Math.floor(time / 60) - LUNCH_HOURS[0];
const formatLunchHour = (hour) => formatClock(60 * LUNCH_HOURS[hour]);
const formatTableName = (table) => formatMessage("Table {n}", { n: table + 1 });

// Return a warning if the game is less instructive with this branch, or an empty string.
function getGameWarning() {
  const [best, worst] = lesson.game.usual;
  if (hasTwoDays()) return describeSharedWinner();
  if (worst < 2 * best)
    return formatMessage("Lunch times hardly matter here: {best} to {worst} give up on a typical day.", {
      best,
      worst,
    });
  return translate("No other day needs a different plan here, so we play just one.");
}

const isWarningDue = () => !state.lunch.isWarned && getGameWarning();

// Return the keys of the plans that lose the fewest of this audience on a day.
function findWinningPlans(day) {
  const scores = lesson.game.plans.map((key) => getRoomCustomers(parsePlan(key), day).filter(({ gaveUp }) => gaveUp));
  const fewest = Math.min(...scores.map(({ length }) => length));
  return lesson.game.plans.filter((_, i) => scores[i].length === fewest);
}

// Return a note if this audience can get the best score on both days with a single plan, or an empty string.
function describeSharedWinner() {
  const [first, second] = hasTwoDays() ? [0, 1].map(findWinningPlans) : [[], []];
  if (!first.some((key) => second.includes(key))) return "";
  return formatMessage("With {n} people, one plan is best on both days.", { n: state.lunch.people });
}

// Each round uses a different simulated day for each demand profile, with all plans on that day.
const getRoundIndex = ({ packs }, round = state.lunch.round) => round % packs.length;
const loadLunchDays = ({ game: { id, days: gameDays, plans } }) => {
  const round = state.games[id]?.round ?? 0;
  const loadPlanDays = (kind) => plans.map((_, place) => loadDay([kind.packs[getRoundIndex(kind, round)], place]));
  return Promise.all(gameDays.map((kind) => Promise.all(loadPlanDays(kind))));
};

// Return the participants' numbers in order of arrival. Customers who arrive together tend to give up together, so
// steps of the golden ratio spread any such group evenly over the room.
function spreadNumbers(count) {
  const positions = Array.from({ length: count }, (_, place) => (place * GOLDEN_RATIO) % 1);
  return positions.map((position) => 1 + positions.filter((other) => other < position).length);
}

// Return the customers whom the audience plays, in order of arrival, with their queueing times and outcomes under a
// plan. They are the least patient lunchtime customers and are the same for every plan.
function getRoomCustomers(plan, day) {
  const { days: gameDays, group, plans } = lesson.game;
  const lines = new Set(map.groups[group].serves);
  const { visits } = days[day][plans.indexOf(getPlanKey(plan))];
  const people = gameDays[day].crowds[getRoundIndex(gameDays[day])].slice(0, state.lunch.people);
  const numbers = spreadNumbers(people.length);
  return people
    .toSorted(([one], [other]) => one - other)
    .map(([visit, patience], place) => {
      const inLine = visits[visit].steps.filter(({ queue }) => lines.has(queue));
      const { joined, started, server, extra } = inLine.find((step) => !step.server) ?? inLine[0];
      return { number: numbers[place], joined, started, extra, patience: patience || Infinity, gaveUp: !server };
    });
}

// Return the customers who gave up under a table's plan in a given turn.
const findLostCustomers = (table, turn) =>
  getRoomCustomers(state.lunch.plans[turn][table], listTurnDays()[turn]).filter(({ gaveUp }) => gaveUp);

// Prepare the playback of a turn: the plans of all tables or, with a single table, its previous and current plans.
function preparePlayback(turn, isNew) {
  const { plans } = state.lunch;
  const day = listTurnDays()[turn];
  for (const plan of plans[turn]) plan.forEach((hour, row) => (plan[row] = hour ?? NOON));
  const names = day ? ["Yesterday's plan", "Today's plan"] : ["First plan", "Second plan"];
  const shown = isSingleTable()
    ? plans.slice(Math.max(0, turn - 1), turn + 1).map(([plan], i) => ({ name: turn ? translate(names[i]) : "", plan }))
    : plans[turn].map((plan, table) => ({ name: formatTableName(table), plan }));
  const sides = shown.map((side) => {
    const customers = getRoomCustomers(side.plan, day);
    return { ...side, customers, lost: customers.filter(({ gaveUp }) => gaveUp), spots: new Map() };
  });
  const all = sides.flatMap(({ customers }) => customers);
  const [from, until] = [60 * LUNCH_HOURS[0], 1 + Math.max(...all.map(({ started }) => started))];
  const inLine = sides.flatMap((side) => side.customers.map(({ joined }) => findWaiting(side, joined).length));
  const counts = sides.map(({ lost }) => lost.length);
  playback = { sides, from, until, longestLine: Math.max(1, ...inLine), maxLost: Math.max(1, ...counts) };
  if (isNew) state.time = reducedMotionQuery.matches ? until : from;
}

const findWaiting = ({ customers }, time) =>
  customers.filter(({ joined, started }) => joined <= time && started > time);
const isPlaybackOver = () => state.time >= playback.until;
const hasGivenUp = (number) => playback.sides[0].lost.some((customer) => customer.number === number);
const hasHeardStory = (number) => [number - 1, number, number + 1].some(hasGivenUp);
const formatHeadcount = (text, n, who) => formatMessage(text, { n, who, all: playback.sides[0].customers.length });

// Return a headline that names the tables that lost the fewest customers.
function describeWinner() {
  const counts = playback.sides.map(({ lost }) => lost.length);
  const fewest = Math.min(...counts);
  if (counts.every((count) => count === fewest)) return formatHeadcount("Every table lost *{n} of {all}*", fewest);
  const names = playback.sides.filter(({ lost }) => lost.length === fewest).map(({ name }) => name);
  return formatHeadcount("{who} lost the fewest: *{n} of {all}*", fewest, names.join(" + "));
}

// Return the key of the simulated plan that keeps the most customers in a year.
function findYearWinner() {
  const { best, lost } = lesson.game;
  return Object.keys(lost).reduce((winner, key) => (lost[key] < (lost[winner] ?? 0) ? key : winner), best);
}

// Return how many more customers a plan loses in a year than the best plan, or NaN if that is not simulated yet.
function getYearLoss(plan) {
  const { best, lost } = lesson.game;
  const getLoss = (key) => (key === best ? 0 : lost[key]);
  return roundToTwoDigits(Math.round(getLoss(getPlanKey(plan)) - getLoss(findYearWinner())));
}

// Return a headline that compares a single table's two plans over a year. If the day that the audience played favoured
// the other plan, the headline says so.
function describeYear() {
  const [first, second] = getYearPlans().map(getYearLoss);
  const n = formatNumber(Math.abs(first - second) || first);
  const { period } = lesson;
  if (!first && !second) return formatMessage("{period}: no plan keeps more customers", { period });
  if (first === second) return formatMessage("{period}: the best plan keeps *{n}* more customers", { period, n });
  const dayGain = findLostCustomers(0, 0).length - findLostCustomers(0, 1).length;
  const plan = translate(second < first ? "the second plan" : "the first plan");
  return formatMessage(
    dayGain * (first - second) < 0
      ? "One day can mislead. {period}: {plan} keeps *{n}* more customers"
      : "{period}: {plan} keeps *{n}* more customers",
    { period, plan, n },
  );
}

// Poll the server, if it is still running, for a plan's yearly loss while the game continues.
async function fetchYearLoss(plan) {
  const { game, key } = lesson;
  const name = getPlanKey(plan);
  if (name === game.best || game.asked?.includes(name)) return;
  game.asked = [...(game.asked ?? []), name];
  while (game.lost && !(name in game.lost)) {
    const answer = await fetch(`year?game=${encodeURIComponent(key)}&plan=${name}`).catch(() => null);
    game.isServerStopped = !answer?.ok;
    const { lost, done = 0 } = game.isServerStopped ? {} : await answer.json();
    game.done = done;
    if (lost !== undefined) game.lost[name] = lost;
    if (state.step === "price" && lesson.game === game) enterStep("price", false);
    if (game.isServerStopped) return;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

// ---- planning input

const PENSION_DAY_STEPS = ["pension", "behind", "outcome"];
const getCurrentTurn = () =>
  PENSION_DAY_STEPS.includes(state.step) ? listTurnDays().length - 1 : +["replan", "compare"].includes(state.step);
const getCurrentPlans = () => state.lunch.plans[getCurrentTurn()];

function chooseHour([table, row], hour, isNext = true) {
  getCurrentPlans()[table][row] = hour;
  if (isNext) confirmRow([table, row]);
  return refreshScreen();
}

// Confirm a row's lunch hour and move to the next undecided row, or to null if all rows are decided.
function confirmRow([table, row]) {
  const { lunch } = state;
  getCurrentPlans()[table][row] ??= NOON;
  lunch.decided.push(`${table}/${row}`);
  const all = getCurrentPlans().flatMap((plan, tableIndex) => plan.map((_, i) => [tableIndex, i]));
  const after = all.findIndex(([tableIndex, i]) => tableIndex === table && i === row) + 1;
  lunch.at = [...all.slice(after), ...all].find((at) => !lunch.decided.includes(at.join("/"))) ?? null;
}

// Redraw the current screen after a change of state.
function refreshScreen() {
  state.lunch.isWarned = true;
  enterStep(state.step, false);
  return true;
}

function stepRow(by) {
  const [table, row] = state.lunch.at ?? [0, 0];
  const { eaters } = lesson.game;
  const place = (table * eaters + row + by + eaters * state.lunch.tables) % (eaters * state.lunch.tables);
  state.lunch.at = [Math.floor(place / eaters), place % eaters];
  refreshScreen();
}

const LUNCH_KEYS = {
  // Let the other half of the audience make a plan without having seen the result of the first.
  h: () => {
    const steps = listSteps(lesson);
    if (!isSingleTable() || steps.indexOf(state.step) > steps.indexOf("replan")) return;
    enterStep("replan");
    state.lunch.plans[1] = makeEmptyPlans();
    refreshScreen();
  },
  // Replay the same plans on another day.
  r: () => {
    state.lunch.round++;
    const playbackSteps = ["stand", "compare", "outcome"].filter((step) => listSteps(lesson).includes(step));
    const step = playbackSteps.includes(state.step) ? state.step : playbackSteps.at(-1);
    openLesson(lesson.key, step, state.language, false).then(() => enterStep(step));
  },
};

const PLANNING_SCREEN = {
  isWide: true,
  footnote: () =>
    formatMessage("show fingers: 1 for {first}, 4 for {last}", { first: formatLunchHour(0), last: formatLunchHour(3) }),
  begin: (isNew) => isNew && Object.assign(state.lunch, { at: [0, 0], decided: [] }),
  // The plan is finished, so that a further press of the clicker goes on back instead of moving a bowl.
  revisit: () => {
    state.lunch.at = null;
    refreshScreen();
  },
  draw: () => drawPlanning(panels[0], getCurrentPlans(), listTurnDays()[getCurrentTurn()], state.lunch.at),
  asks: "plan",
  guess: (number) => number <= LUNCH_HOURS.length && chooseHour(state.lunch.at ?? [0, 0], number - 1),
  // Go to the next undecided row, and then to the next screen.
  next: () => {
    if (isWarningDue()) return refreshScreen();
    if (!state.lunch.at) return false;
    confirmRow(state.lunch.at);
    return state.lunch.at !== null && refreshScreen();
  },
  // Drag a bowl to another hour.
  onPointer: ({ type, offsetX, offsetY }) => {
    if (type === "pointerdown") draggedRow = findRowAt(panels[0], offsetX, offsetY);
    if (!draggedRow) return;
    const hour = findHourAt(panels[0], draggedRow[0], offsetX);
    if (type === "pointerdown" || getCurrentPlans()[draggedRow[0]][draggedRow[1]] !== hour)
      chooseHour(draggedRow, hour);
  },
  keys: {
    ...LUNCH_KEYS,
    ArrowUp: () => stepRow(-1),
    ArrowDown: () => stepRow(1),
    // On a two-button clicker, one button moves the bowl and the other confirms it. A finished plan stays as it is.
    PageUp: () => {
      if (!state.lunch.at) return goBack();
      const [table, row] = state.lunch.at;
      chooseHour([table, row], ((getCurrentPlans()[table][row] ?? -1) + 1) % LUNCH_HOURS.length, false);
    },
  },
};

const PLAYBACK_SCREEN = {
  isWide: true,
  headline: () => (isPlaybackOver() ? describeWinner() : translate("If your number turns red, go to the door!")),
  footnote: () => (isPlaybackOver() ? "" : describeExtraWait(days.flat())),
  begin: (isNew) => preparePlayback(getCurrentTurn(), isNew),
  keys: LUNCH_KEYS,
  isMoving: () => !isPlaybackOver(),
  advance: (seconds) => {
    if (isPlaybackOver()) state.time = playback.from;
    state.time = Math.min(playback.until, state.time + (seconds / PLAYBACK_SECONDS) * (playback.until - playback.from));
    if (isPlaybackOver()) refreshScreen();
  },
  // The first press skips to the end of the playback.
  next: () => {
    if (isPlaybackOver()) return false;
    state.time = playback.until;
    return refreshScreen();
  },
  draw: (elapsed) => {
    setText($("#clock"), isPlaybackOver() ? "" : formatClock(state.time));
    drawSides(panels[0], elapsed);
  },
};

// The screen that shows all plans before the playback, so that the audience can pick a table.
const PICK_TABLE_SCREEN = {
  isWide: true,
  headline: () => translate("Stand behind the table that will lose the fewest"),
  footnote: () => translate("you are that table's customer: remember your number"),
  begin: (isNew) => preparePlayback(getCurrentTurn(), isNew),
  draw: () => drawPlanning(panels[0], getCurrentPlans(), listTurnDays()[getCurrentTurn()], null),
  keys: LUNCH_KEYS,
};

const LUNCH_SCREENS = {
  room: {
    isWide: true,
    headline: () => translate("How many tables, and how many people?"),
    footnote: () => translate("tables: 1–6 · people: ↑ ↓"),
    draw: () => drawTables(panels[0]),
    asks: "room",
    guess: (number) => number <= MAX_TABLES && setTables(number),
    sliders: () => [
      {
        label: translate("tables"),
        values: makeRangeLabels(1, MAX_TABLES),
        at: state.lunch.tables - 1,
        onMove: (at) => setTables(at + 1),
      },
      {
        label: translate("people in the room"),
        values: makeRangeLabels(MIN_PEOPLE, MAX_PEOPLE),
        at: state.lunch.people - MIN_PEOPLE,
        onMove: (at) => setPeople(at + MIN_PEOPLE),
      },
    ],
    keys: {
      ArrowUp: () => setPeople(Math.min(MAX_PEOPLE, state.lunch.people + 1)),
      ArrowDown: () => setPeople(Math.max(MIN_PEOPLE, state.lunch.people - 1)),
    },
  },
  plan: {
    ...PLANNING_SCREEN,
    headline: () => {
      const { eaters: n, group } = lesson.game;
      if (isWarningDue()) return getGameWarning();
      if (!hasTwoDays())
        return formatMessage("{n} {who}: when does each one eat?", { n, who: formatName(map.groups[group].name) });
      return translate("Most customers come before 13:00. Who eats when?");
    },
  },
  count: {
    ...PICK_TABLE_SCREEN,
    headline: () =>
      translate(
        isSingleTable()
          ? "You are the customers: count off"
          : "Count off, then stand behind the table that will lose the fewest",
      ),
    footnote: () => (isSingleTable() ? "" : PICK_TABLE_SCREEN.footnote()),
    begin: (isNew) => {
      preparePlayback(0, isNew);
      if (isSingleTable()) fetchYearLoss(state.lunch.plans[0][0]);
    },
    draw: () => (isSingleTable() ? drawRoom(panels[0]) : PICK_TABLE_SCREEN.draw()),
  },
  stand: {
    ...PLAYBACK_SCREEN,
    headline: () => {
      if (!isSingleTable()) return PLAYBACK_SCREEN.headline();
      if (!isPlaybackOver()) return translate("Is your turn coming?");
      const count = playback.sides[0].lost.length;
      return formatHeadcount(count ? "*{n} of {all}* gave up. Stand up!" : "All {all} were served", count);
    },
    // If nobody gave up, skip the word-of-mouth screen.
    next: () =>
      PLAYBACK_SCREEN.next() || (isSingleTable() && !playback.sides[0].lost.length && (enterStep("replan"), true)),
  },
  tell: {
    isWide: true,
    headline: () => {
      if (!state.lunch.isTold) return translate("Tell your neighbours what happened");
      const informed = playback.sides[0].customers.filter(({ number }) => hasHeardStory(number));
      return formatHeadcount("Now *{n} of {all}* know about it", informed.length);
    },
    begin: (isNew) => {
      preparePlayback(0, isNew);
      if (isNew) state.lunch.isTold = false;
    },
    next: () => {
      if (state.lunch.isTold) return false;
      state.lunch.isTold = true;
      return refreshScreen();
    },
    draw: () =>
      drawRoom(panels[0], (number) => {
        const isStanding = hasGivenUp(number);
        const hasHeard = state.lunch.isTold && hasHeardStory(number);
        const colour = isStanding ? colours.gave_up : hasHeard ? colours.told_bad : colours.off;
        return { isSitting: !isStanding, isTelling: isStanding && hasHeard, colour };
      }),
    keys: LUNCH_KEYS,
  },
  replan: {
    ...PLANNING_SCREEN,
    // If the first plan is already the best, ask for a selfish second plan as a contrast.
    headline: () =>
      translate(isFirstPlanBest() ? "Now everybody eats when they like" : "Talk it over. Who eats at another time?"),
    begin: (isNew) => {
      const [[first], [second]] = state.lunch.plans;
      if (isNew && second.every((hour) => hour === null) && !isFirstPlanBest()) state.lunch.plans[1] = [[...first]];
      PLANNING_SCREEN.begin(isNew);
    },
  },
  compare: {
    ...PLAYBACK_SCREEN,
    headline: () => (isPlaybackOver() ? describeBothPlans() : translate("Same customers, two plans")),
    begin: (isNew) => {
      preparePlayback(1, isNew);
      fetchYearLoss(state.lunch.plans[1][0]);
    },
  },
  price: {
    isWide: true,
    headline: () => {
      const { done, isServerStopped } = lesson.game;
      const maximum = Math.max(...getYearPlans().map(getYearLoss));
      if (!Number.isNaN(maximum)) {
        state.lunch.won = -maximum;
        return describeYear();
      }
      if (isServerStopped) return translate("The program has stopped, so the year cannot be simulated.");
      return formatMessage("{period}: {n}% simulated", { period: lesson.period, n: Math.round(100 * (done ?? 0)) });
    },
    pile: () => "fine",
    footnote: () => joinNotes(translate("Customers lost, compared with the best plan"), describeExactBehaviour(lesson)),
    begin: () => getYearPlans().forEach(fetchYearLoss),
    draw: () => {
      drawYearCosts(panels[0]);
      setText($("#legend"), formatFigureLegend());
    },
    keys: LUNCH_KEYS,
  },
  pension: { ...PLANNING_SCREEN, headline: () => translate("Pension day: most come after 13:00. Who eats when?") },
  behind: PICK_TABLE_SCREEN,
  outcome: {
    ...PLAYBACK_SCREEN,
    headline: () => (isSingleTable() ? LUNCH_SCREENS.compare.headline() : PLAYBACK_SCREEN.headline()),
  },
  monday: {
    isWide: true,
    headline: () => translate("What will we change on Monday?"),
    footnote: describeSharedWinner,
    draw: () => drawScores(panels[0]),
    asks: "save",
    guesses: () => {
      const button = createElement("button");
      button.append(createElement("b", "", 1), createElement("span", "", translate("print a card for each table")));
      button.onclick = printCards;
      return [button];
    },
    guess: (number) => number === 1 && printCards(),
  },
};

const isFirstPlanBest = () => [lesson.game.best, ...findWinningPlans(0)].includes(getPlanKey(state.lunch.plans[0][0]));

function describeBothPlans() {
  const [first, second] = playback.sides.map(({ lost }) => lost.length);
  return formatMessage("Gave up and left: *{first}* and *{second}*", { first, second });
}

// Return a single table's two plans for the first day, whose yearly losses are compared.
const getYearPlans = () => state.lunch.plans.slice(0, 2).map(([plan]) => plan);

const makeRangeLabels = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => `${first + i}`);
function listLunchSteps({ game }) {
  const hasSecondDay = game.days.length > 1;
  const isIncluded = {
    tell: isSingleTable(),
    replan: isSingleTable(),
    compare: isSingleTable(),
    price: isSingleTable() && game.lost,
    pension: hasSecondDay,
    behind: hasSecondDay && !isSingleTable(),
    outcome: hasSecondDay,
  };
  return Object.keys(LUNCH_SCREENS).filter((step) => isIncluded[step] ?? true);
}
