// The screens of a lesson about a journey of several visits, which play its animation.

const LESSON_SPEED = 2; // relative to the animation's own page
let journeyPlayer;

// Show the animation at the current time. Its averages stay hidden until the answer is revealed.
function beginJourneyScreen(time, followed = null) {
  if (journeyPlayer?.animation !== lesson.animation) {
    $("#journey").replaceChildren(createElement("div"));
    journeyPlayer = new JourneyPlayer($("#journey").firstChild, lesson.animation, () => isPlaying && togglePause());
  }
  Object.assign(state, { time, known: state.step === "watch" ? time : Infinity });
  journeyPlayer.root.classList.toggle("without-averages", ["ask", "watch"].includes(state.step));
  journeyPlayer.follow(followed);
}

function advanceJourney(seconds) {
  const { length } = lesson.animation;
  if (state.time >= length) state.time = 0;
  state.time = Math.min(length, state.time + (LESSON_SPEED * seconds * length) / lesson.animation.seconds);
  state.known = Math.max(state.known, state.time);
  if (state.time < length) return;
  if (state.step === "watch") enterStep("reveal");
  else setPlaying(false);
}

function drawJourney() {
  const { length } = lesson.animation;
  journeyPlayer.show(state.time, isPlaying);
  setText($("#clock"), ["watch", "reveal"].includes(state.step) ? journeyPlayer.readClock()[0] : "");
  Object.assign($("#time"), { min: 0, max: length, step: length / 200, value: state.time });
  $("#time").style.setProperty("--passed", `${(100 * state.time) / length}%`);
}

// Overrides for the screens that differ between a journey lesson and a day lesson.
const JOURNEY_SCREEN_BASE = { draw: drawJourney, getSpan: () => [0, lesson.animation.length] };
const JOURNEY_SCREENS = {
  ask: { ...JOURNEY_SCREEN_BASE, begin: () => beginJourneyScreen(0) },
  watch: {
    ...JOURNEY_SCREEN_BASE,
    footnote: () => lesson.animation.shown,
    begin: (isNew) => beginJourneyScreen(isNew ? 0 : state.time),
    advance: advanceJourney,
  },
  reveal: {
    ...JOURNEY_SCREEN_BASE,
    begin: (isNew) => beginJourneyScreen(isNew ? lesson.animation.length : state.time),
    advance: advanceJourney,
  },
  person: {
    ...JOURNEY_SCREEN_BASE,
    headline: () => translate("The same customer, with and without the change."),
    begin: () => beginJourneyScreen(lesson.animation.length, lesson.animation.featured[0]),
    titles: null,
    isMoving: null,
    advance: null,
    next: null,
  },
  typical: {
    ...JOURNEY_SCREEN_BASE,
    footnote: () => lesson.animation.shown,
    begin: () => beginJourneyScreen(lesson.animation.length - 1), // just before the result covers the picture
  },
};
