// The screens of a lesson, one per step. All properties of a screen are optional:
//   headline     returns the headline
//   footnote     returns the line of text in the footer
//   pile         returns the outcome whose colour the headline uses, if different from the lesson's
//   titles       returns the titles of both sides, if different from the lesson's
//   begin        called when the screen opens; the argument is false after a reload or a change of language
//   isMoving     returns whether the screen plays automatically
//   isStill      returns whether there is nothing to play, although the screen has `advance`
//   advance      advances the playback by a number of seconds
//   draw         draws a frame, given the milliseconds since the previous frame
//   getSpan      returns the first and last time of the time bar, if different from the lesson's day
//   next, back   step within the screen and return whether there was a step to take
//   asks         "yes": number keys count votes; "fault" or "save": a number key presses its button
//   sliders      returns the sliders, each with `label`, `values`, position `at` and `onMove`
//   isWide       whether the screen has one panel instead of two
//   keys         handlers for additional keys
//   onPointer    handles touch and mouse input on the panel; without it, a click goes to the next screen
//   guesses      returns the numbered buttons
//   guess        handles a number key that is not a vote

const getDayQuestionId = () => `${lesson.key}/day`;
const getYearQuestionId = () => `${lesson.key}/year`;
const buildDayGuesses = (right) => buildGuessButtons(getDayQuestionId(), lesson.guesses, right, handleGuess);
const isYearQuestionOpen = () => state.month === 0 && lesson.year.guesses.length > 0;
const getVotingHint = () =>
  touchScreenQuery.matches
    ? translate("tap a guess for each hand · then tap the picture")
    : formatMessage("count hands with 1–{n}, then Space", { n: getScreen().guesses().length });

let townPlayer;

function getTownPlayer() {
  if (townPlayer?.town !== lesson.town) townPlayer = new TownPlayer($("#town"), lesson.town);
  return townPlayer;
}

// Return the playback of a screen that unfolds once in `getSeconds()`, as `state.seen` runs from 0 to 1.
const makeUnfolding = (getSeconds) => ({
  begin: (isNew) => isNew && (state.seen = reducedMotionQuery.matches ? 1 : 0),
  isMoving: () => state.seen < 1,
  advance: (seconds) => {
    if (state.seen >= 1) state.seen = 0;
    state.seen = Math.min(1, state.seen + seconds / getSeconds());
    if (state.seen === 1) setPlaying(false);
  },
  // The first press skips to the end of the animation.
  next: () => {
    if (state.seen === 1) return false;
    state.seen = 1;
    setPlaying(false);
    return true;
  },
});

const SCREENS = {
  ask: {
    headline: () => lesson.ask,
    footnote: getVotingHint,
    begin: () => Object.assign(state, { time: lesson.show.from_min, known: lesson.show.from_min }),
    draw: drawScenes,
    asks: "yes",
    guesses: () => buildDayGuesses(null),
  },
  watch: {
    headline: () => lesson.ask,
    footnote: () => describeExtraWait(days),
    begin: (isNew) => isNew && Object.assign(state, { time: lesson.show.from_min, known: lesson.show.from_min }),
    isMoving: () => true,
    advance: (seconds) => {
      advanceClock(seconds, getSpeed(state.time));
      if (state.time >= lesson.show.until_min) enterStep("reveal");
    },
    draw: drawScenes,
    guesses: () => buildDayGuesses(null),
  },
  reveal: {
    headline: () => lesson.reveal,
    footnote: describeBehaviour,
    begin: (isNew) => {
      state.known = Infinity;
      if (isNew) state.time = lesson.show.until_min;
    },
    advance: (seconds) => advanceClock(seconds, getSpeed(state.time)),
    draw: drawScenes,
    guesses: () => buildDayGuesses(lesson.right),
  },
  person: {
    ...makeUnfolding(() => PERSON_SECONDS),
    headline: () =>
      formatVisitCaption(
        "{time}: the same customer, *{name}*, visits both.",
        lesson.followed.name,
        days[0].visits[lesson.followed.visits[0]],
      ),
    footnote: describeBehaviour,
    // Two visits that end alike can still differ in length.
    titles: () => {
      const visits = days.map((day, side) => day.visits[lesson.followed.visits[side]]);
      const describe = ({ came, left }) =>
        visits[0].pile === visits[1].pile && formatMessage("{n} min in all", { n: Math.round(left - came) });
      return lesson.sides.map(({ name }, side) => joinNotes(name, describe(visits[side])));
    },
    draw: () => drawFollowedCustomer(panels, lesson.followed, days, getLessonPile(), state.seen),
  },
  typical: {
    headline: () => lesson.typical,
    footnote: () => joinNotes(describeTypicalDays(), describeBehaviour()),
    draw: () => drawDays(panels, lesson.each_day, lesson.usual_day, getLessonPile()),
  },
  year: {
    titles: () => {
      if (lesson.year.leavers.length) return ["Rule of thumb, as taught", "This branch"].map(translate);
      if (getLessonPile() === TOLD_BAD) return ["Without bad stories", "With bad stories"].map(translate);
      return lesson.sides.map(({ name }) => name);
    },
    pile: () => (lesson.year.leavers.length ? "unhappy" : getGainPile(lesson.year.gain)),
    headline: () => (state.month < countMonths(lesson) ? lesson.year.ask : lesson.year.text),
    footnote: () => (isYearQuestionOpen() ? getVotingHint() : describeYearBasis()),
    begin: (isNew) => {
      if (isNew) state.month = lesson.year.guesses.length ? 0 : getYearStartMonth();
      loadCause(lesson);
    },
    isMoving: () => state.month > 0 && state.month < countMonths(lesson),
    advance: (seconds) => {
      if (state.month >= countMonths(lesson)) state.month = 0;
      state.month = Math.min(countMonths(lesson), state.month + (seconds * countMonths(lesson)) / YEAR_SECONDS);
      if (state.month === countMonths(lesson)) enterStep("year", false);
    },
    draw: () => {
      setText($("#clock"), state.month ? formatMessage("month {n}", { n: Math.max(1, Math.floor(state.month)) }) : "");
      const { leavers } = lesson.year;
      if (leavers.length) return drawChurnReason(panels, leavers, state.month === countMonths(lesson));
      drawYear(panels, lesson, state.month);
    },
    // The first press starts the year after the audience has guessed. The next press skips to the result.
    next: () => {
      if (state.month === countMonths(lesson)) return false;
      state.month = isYearQuestionOpen() ? getYearStartMonth() : countMonths(lesson);
      enterStep("year", false);
      return true;
    },
    get asks() {
      return isYearQuestionOpen() ? "yes" : "no";
    },
    guesses: () => {
      const { guesses, right } = lesson.year;
      return buildGuessButtons(
        getYearQuestionId(),
        guesses.map(formatApproximate),
        state.month < countMonths(lesson) ? null : right,
        handleGuess,
      );
    },
  },
  town: {
    ...makeUnfolding(() => getTownPlayer().seconds),
    isWide: true,
    isStill: () => reducedMotionQuery.matches,
    headline: () => lesson.town.title,
    draw: () => getTownPlayer().show(state.seen),
  },
  // The summary of each lesson's yearly effect, revealed one lesson at a time.
  street: {
    isWide: true,
    pile: () => getGainPile(listSummaryRows()[state.row - 1].won),
    headline: () => {
      const { of: lessonData, won: gain } = listSummaryRows()[state.row - 1];
      const what = lessonData.show?.pile === "told_bad" ? lessonData.lesson : lessonData.sides[1].name;
      if (!gain) return formatMessage("{what}: no clear difference", { what });
      return formatMessage("{what}: *{n}* {customers}", { what, n: formatGain(gain), customers: getGainLabel(gain) });
    },
    footnote: () => describeExactBehaviour(listSummaryRows()[state.row - 1].of),
    begin: (isNew) => {
      if (isNew) state.row = 1;
      for (const { of: lessonData } of listSummaryRows()) loadCause(lessonData);
    },
    next: () => stepSummary(1),
    back: () => stepSummary(-1),
    draw: () => {
      drawSummary(panels, listSummaryRows().slice(0, state.row));
      setText($("#legend"), formatFigureLegend());
    },
  },
  // The summary of a scenario's lessons, for the option that its verdict names.
  chain: {
    isWide: true,
    headline: () => lesson.chain.title,
    footnote: () => lesson.chain.footer,
    begin: () => {
      const { alt, picture, narrow_picture } = lesson.chain;
      Object.assign($("#chain"), { alt, src: picture });
      Object.assign($("#narrow-chain"), { alt, src: narrow_picture });
    },
  },
  later: {
    headline: () => translate("Ask them again in a week: that is what makes people remember."),
    footnote: () => translate("saved on this computer; nothing is sent"),
    guesses: () => {
      const button = createElement("button");
      button.append(
        createElement("b", "", 1),
        createElement("span", "", translate("save five questions, to answer on a phone or on paper")),
      );
      button.onclick = saveQuiz;
      return [button];
    },
    asks: "save",
    guess: (number) => number === 1 && saveQuiz(),
  },
};

const joinNotes = (...notes) => notes.filter(Boolean).join(" · ");

// Return a footnote that names the behaviour parameters, such as the rules of thumb, if a day's counts depend on them.
function describeBehaviour() {
  return lesson.behaviour ? formatMessage("Basis of feelings and stories: {behaviour}", lesson) : "";
}

// Return a footnote if a lesson's year takes the behaviour parameters as exact, unlike the default of `journeysim run`.
const describeExactBehaviour = ({ exact: behaviour }) =>
  behaviour && formatMessage("{behaviour}, taken as exact", { behaviour });

function describeTypicalDays() {
  const [left, right] = days.map(({ visits }) => visits.length);
  if (left === right) return translate("20 days, the same customers on both sides");
  return translate(
    left < right ? "20 days, with more customers on the right" : "20 days, with fewer customers on the right",
  );
}

// Return a footnote on how the year was simulated and, once the year is over, on how far the simulations differ.
function describeYearBasis() {
  const { replications: n, range, gain, leavers } = lesson.year;
  const average = formatMessage("Average of {n} simulations with different assumptions", { n });
  const basis = describeExactBehaviour(lesson) || average;
  if (leavers.length || !range.length || !gain || state.month < countMonths(lesson)) return basis;
  // The range counts in the direction of the headline, so that "fewer" has positive numbers.
  const [low, high] = range.map((end) => Math.sign(gain) * end + 0).toSorted((a, b) => a - b);
  const ends = { low: formatNumber(low), high: formatNumber(high) };
  return joinNotes(formatMessage("80% range: {low} to {high}", ends), basis);
}

const formatFigureLegend = () =>
  formatMessage("one figure = {n} customers", { n: formatNumber(getCustomersPerFigure()) });

function stepSummary(by) {
  if (!listSummaryRows()[state.row + by - 1]) return false;
  state.row += by;
  enterStep("street", false);
  return true;
}

function listSteps(lessonData) {
  if (lessonData.game) return listLunchSteps(lessonData);
  const isLast = lessonData === listLessons(lessonData.language).at(-1);
  const steps = {
    ask: true,
    watch: true,
    reveal: true,
    person: lessonData.followed,
    typical: lessonData.typical,
    year: lessonData.year,
    town: lessonData.town,
    // Beside the chain, the list is worth a screen only if it compares lessons.
    street: isLast && listSummaryRows().length > (lessonData.chain ? 1 : 0),
    chain: lessonData.chain,
    later: isLast,
  };
  return Object.keys(steps).filter((step) => steps[step]);
}

const getDayEnd = () => Math.max(map.closes_min, lesson.show.until_min, ...days.map(({ ends }) => ends));

function advanceClock(seconds, minutesInSecond) {
  const ends = getDayEnd();
  if (state.time >= ends) state.time = map.opens_min;
  state.time = Math.min(ends, state.time + seconds * minutesInSecond);
  state.known = Math.max(state.known, state.time);
  if (state.time === ends) setPlaying(false);
}

const getYearStartMonth = () => (reducedMotionQuery.matches ? countMonths(lesson) : 0.01);

// Return the phase of the playback. The scenes are laid out again whenever the phase changes.
const getPhase = () =>
  state.step === "ask" ? "before" : state.step !== "watch" && state.time >= lesson.show.until_min ? "after" : "during";

function layOutScenes() {
  const { followed } = lesson;
  scenes.forEach((scene, side) => scene.show(cause, side, { phase: getPhase(), pile: getLessonPile(), followed }));
}

function drawScenes(elapsed) {
  if (scenes[0].phase !== getPhase()) layOutScenes();
  for (const scene of scenes) scene.draw(state.time, elapsed);
  showArrivalCounts(state.step === "ask" ? Infinity : state.time);
  setText($("#clock"), state.step === "ask" ? "" : formatClock(state.time));
  const [begins, ends] = [map.opens_min, map.opens_min + 5 * Math.ceil((getDayEnd() - map.opens_min) / 5)];
  Object.assign($("#time"), { min: begins, max: ends, step: 5, value: state.time });
  $("#time").style.setProperty("--passed", `${(100 * (state.time - begins)) / (ends - begins)}%`);
}

// If the sides differ in their number of arrivals, that is the cause, so show a running count in both titles.
function showArrivalCounts(until) {
  if (days[0].visits.length === days[1].visits.length) return;
  panels.forEach(({ title }, side) => {
    const came = days[side].visits.filter((visit) => visit.came <= until).length;
    setText(title, `${lesson.sides[side].name} · ${formatMessage("{n} came", { n: came })}`);
  });
}
