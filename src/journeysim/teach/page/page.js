// The page's main script: navigation between lessons and screens, saved state, and the drawing loop.

const touchScreenQuery = matchMedia("(pointer: coarse)"); // a phone or tablet without a keyboard

// The state that survives a reload:
//   hands   votes by question
//   shown   lessons whose answer has been revealed
//   known   the latest time of day that the time bar can seek to
//   row     number of lessons shown on the summary screen
//   games   the lunch games by id; see `resumeGame`
//   lunch   the one of them that was opened last
const state = {
  lesson: pageData.lessons[0].key,
  language: pageData.lessons[0].language,
  step: "ask",
  hands: {},
  shown: [],
  time: 0,
  known: 0,
  month: 0,
  seen: 0,
  row: 1,
  call: 1,
  isJudged: true,
  games: {},
  lunch: null,
};
let lesson, map, days, cause, getSpeed;
let panels, scenes;
let isPlaying = false;
let isPaused = false; // whether the user paused a playback before its end
let requestedLesson; // the most recently requested lesson, which may still be loading

// Alternative wording for maps in which customers phone rather than visit.
const PHONE_WORDING = {
  "gave up": "hung up",
  "{n} came": "{n} called",
  "{name} arrives at {time}": "{name} calls at {time}",
  "{name} gave up after {n} min": "{name} hung up after {n} min",
  "{name} gave up at once": "{name} hung up at once",
  "{name} went home satisfied": "{name} was satisfied",
  "{name} went home dissatisfied": "{name} was dissatisfied",
  "{time}: the same customer, *{name}*, visits both.": "{time}: the same customer, *{name}*, calls both.",
  "{changed}: how many customers give up on a typical day?": "{changed}: how many callers hang up on a typical day?",
};
// Alternative wording for maps of anything but a bank's branch.
const GENERAL_WORDING = {
  "Pension day": "Most came after 13:00",
  "Pension day: most come after 13:00. Who eats when?": "Another day: most come after 13:00. Who eats when?",
};
const formatName = (name) => name.replaceAll("_", " ");
const getLessonPile = () => Math.max(0, PILES.indexOf(lesson.show?.pile));
// Return the colour of one side's count. Once it is known to be good news, it is not red.
const getCountColour = (pile, side) =>
  getPileColour(side && state.step !== "watch" && lesson.news === "good" ? FINE : pile);
// Return how a case lesson or a journey lesson changes the current screen of a day lesson, if it does.
const getOwnScreen = () => ({ case: CASE_SCREENS, journey: JOURNEY_SCREENS })[lesson.page]?.[state.step];
const getScreen = () => ({ ...(lesson.game ? LUNCH_SCREENS : SCREENS)[state.step], ...getOwnScreen() });

// Show a headline, emphasising any text between asterisks.
function showHeadline(text) {
  const parts = text.split(/\*([^*]+)\*/);
  if ($("#message").textContent === parts.join("")) return;
  $("#message").replaceChildren(...parts.map((part, i) => (i % 2 ? createElement("em", "", part) : part)));
  fitHeadline();
}

// Shrink a long headline to fit. At the smallest size that is legible from the back row, it takes more space instead.
function fitHeadline() {
  const message = $("#message");
  const room = parseFloat(getComputedStyle(message.parentElement).minHeight);
  for (let size = lesson.game || ["ask", "later"].includes(state.step) ? 0.39 : 0.29; size >= 0.215; size -= 0.005) {
    message.style.fontSize = `${size}rem`;
    if (message.scrollHeight <= room + 2) break;
  }
}

// If either title needs two lines, give both titles two lines, so that the panels stay the same size.
function fitTitles() {
  $("main").className = "";
  if (panels.some(({ title }) => title.scrollHeight > 1.4 * title.clientHeight)) $("main").className = "long";
}

// -- lessons and screens -------------------------------------------------------------------------------------

// Return the lessons in one language. The page can hold several translations of each lesson.
const listLessons = (language) => pageData.lessons.filter((each) => each.language === language);

// Load the playback day of the left and the right side.
const loadLessonDays = (lessonData) =>
  Promise.all(lessonData.map ? [0, 1].map((side) => loadDay([lessonData.pack, side])) : []);

const buildCause = (lessonData, days) =>
  new Cause(
    lessonData.map,
    days,
    lessonData.sides.map(({ helps }) => helps),
  );

// Open a lesson at a given screen. A game always opens at the screen where it was left.
async function openLesson(key, step = "ask", language = state.language, isNew = true) {
  const target = (requestedLesson = listLessons(language).find((each) => each.key === key) ?? pageData.lessons[0]);
  const loaded = await (target.game ? loadLunchDays(target) : loadLessonDays(target));
  if (requestedLesson !== target) return;
  [lesson, map, days] = [target, target.map, loaded];
  setWording(lesson.language, { ...(!map?.is_bank && GENERAL_WORDING), ...(map?.is_phone && PHONE_WORDING) });
  Object.assign(state, { lesson: lesson.key, language: lesson.language });
  if (lesson.game) resumeGame();
  if (lesson.show) {
    getSpeed = makeSpeedFunction(lesson, days);
    cause = buildCause(lesson, days);
  }
  document.title = lesson.lesson;
  renderControls();
  const wanted = lesson.game ? state.lunch.step : step;
  enterStep(listSteps(lesson).includes(wanted) ? wanted : listSteps(lesson)[0], isNew);
}

function enterStep(step, isNew = true) {
  state.step = step;
  if (lesson.game) state.lunch.step = step;
  if (step === "reveal" && !state.shown.includes(lesson.key)) state.shown.push(lesson.key);
  // The year and quiz screens have the same layout in all kinds of lesson.
  Object.assign(document.body.dataset, {
    step,
    page: getOwnScreen() ? lesson.page : "day",
    news: lesson.news,
    pictures: getScreen().isWide ? 1 : 2,
  });
  const emphasis = getScreen().pile?.() ?? { good: "fine", bad: PILES[getLessonPile()] }[lesson.news] ?? "ink";
  document.body.style.setProperty("--asked", `var(--${emphasis})`);
  setText($("#change"), step === "ask" ? lesson.change : "");
  $("header").classList.toggle("with-change", Boolean($("#change").textContent));
  const titles = getScreen().titles?.() ?? lesson.sides.map(({ name }) => name);
  panels.forEach(({ title }, side) => (title.textContent = titles[side]));
  for (const selector of ["#clock", "#legend"]) $(selector).textContent = "";
  getScreen().begin?.(isNew);
  // `begin` may have moved on to another screen.
  if (state.step !== step) return;
  isPlaying = Boolean(getScreen().isMoving?.());
  isPaused = false;
  if (getScreen().headline) showHeadline(getScreen().headline());
  setText($("#aside"), getScreen().footnote?.() ?? "");
  renderGuesses();
  renderSliders();
  renderNotes();
  renderPlayButton();
  fitLayout();
  saveState();
}

function goForward() {
  if (getScreen().next?.()) return;
  const steps = listSteps(lesson);
  const following = steps[steps.indexOf(state.step) + 1];
  if (following) return enterStep(following);
  const all = listLessons(lesson.language);
  const after = all.find((each) => each.key === lesson.then) ?? all[all.indexOf(lesson) + 1];
  if (after) openLesson(after.key);
}

function goBack() {
  if (getScreen().back?.()) return;
  const steps = listSteps(lesson);
  const at = steps.indexOf(state.step);
  const all = listLessons(lesson.language);
  if (at) {
    enterStep(steps[at - 1]);
    getScreen().revisit?.();
  } else if (all.indexOf(lesson)) openLesson(all[all.indexOf(lesson) - 1].key);
}

// Switch to the other language, staying at the same point in the lesson.
function switchLanguage() {
  const other = pageData.lessons.find((each) => each.key === lesson.key && each !== lesson);
  const wasPlaying = isPlaying;
  if (other) openLesson(other.key, state.step, other.language, false).then(() => setPlaying(wasPlaying));
}

// -- audience votes ------------------------------------------------------------------------------------------

function handleGuess(number) {
  if (getScreen().guess) return getScreen().guess(number);
  if (number <= getScreen().guesses?.().length) updateVotes(addVote, number);
}

function updateVotes(change, number) {
  if (getScreen().asks !== "yes") return;
  change(state.step === "year" ? getYearQuestionId() : getDayQuestionId(), number);
  renderGuesses();
  saveState();
}

function renderGuesses() {
  const buttons = getScreen().guesses?.() ?? [];
  $("#guesses").replaceChildren(...buttons);
  document.body.dataset.asks = buttons.length ? (getScreen().asks ?? "no") : "";
}

// -- drawing -------------------------------------------------------------------------------------------------

// One of the two sides of the page, with a title and a canvas.
class Panel {
  constructor(section) {
    [this.title, this.box] = [createElement("h2"), createElement("div", "scene")];
    this.canvas = createElement("canvas");
    this.box.append(this.canvas);
    section.append(this.title, this.box);
    this.ctx = this.canvas.getContext("2d");
  }

  fit() {
    Object.assign(this, fitCanvas(this.canvas, this.box));
  }
}

function fitLayout() {
  fitHeadline();
  if (getScreen().draw === drawScenes) showArrivalCounts(Infinity); // measure the titles at their longest
  fitTitles();
  for (const panel of panels) panel.fit();
  if (getScreen().draw === drawScenes && panels[0].width > 50 && panels[0].height > 50) layOutScenes();
  requestRedraw();
}

let [isFramePending, lastFrameTime, idleMs] = [false, 0, 0]; // `idleMs`: time since anything last moved

function requestRedraw() {
  idleMs = 0;
  if (isFramePending) return;
  isFramePending = true;
  lastFrameTime = 0;
  requestAnimationFrame(renderFrame);
}

function renderFrame(now) {
  isFramePending = false;
  // On a slow computer, drop frames rather than slow down the playback.
  const elapsed = lastFrameTime ? now - lastFrameTime : 0;
  lastFrameTime = now;
  if (isPlaying && !isBlank() && !$("#menu").open) getScreen().advance?.(elapsed / 1000);
  if (panels[0].width > 50 && panels[0].height > 50) getScreen().draw?.(elapsed);
  idleMs = isPlaying ? 0 : idleMs + elapsed;
  // Keep drawing briefly after the playback stops, so that animations can finish.
  if (!isFramePending && (isPlaying || idleMs < 1500)) {
    isFramePending = true;
    requestAnimationFrame(renderFrame);
  }
}

const canPlay = () => Boolean(getScreen().advance) && !getScreen().isStill?.();

function setPlaying(shouldPlay = !isPlaying) {
  isPlaying = shouldPlay && canPlay();
  renderPlayButton();
  requestRedraw();
}

function togglePause() {
  isPaused = isPlaying;
  setPlaying();
}

function seek(time) {
  const [begins, ends] = getScreen().getSpan?.() ?? [map.opens_min, getDayEnd()];
  state.time = Math.max(begins, Math.min(state.known, ends, time));
  saveState();
  requestRedraw();
}

// -- saved state ---------------------------------------------------------------------------------------------

const STORAGE_KEY = `journeysim tables ${location.pathname}`;

function saveState() {
  try {
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ ...state, known: Math.min(state.known, 1e9) }));
  } catch {
    // If storage is unavailable, a reload starts from the beginning.
  }
}

function loadState() {
  try {
    return JSON.parse(sessionStorage.getItem(STORAGE_KEY)) ?? {};
  } catch {
    return {};
  }
}

function startPage() {
  panels = [...document.querySelectorAll("main section")].map((section) => new Panel(section));
  scenes = panels.map((panel) => new Scene(panel));
  addListeners();
  const stored = loadState();
  const browserLesson = pageData.lessons.find(({ language }) => navigator.language.startsWith(language));
  if (pageData.is_for_anybody && browserLesson) state.language = browserLesson.language;
  Object.assign(state, stored);
  readColours();
  if (pageData.is_begun) fetchRemainingLessons();
  return openLesson(state.lesson, state.step, state.language, !stored.step);
}

// Fetch the remaining lessons in the background if the page was opened with only the first lesson.
async function fetchRemainingLessons() {
  const response = await fetch("complete").catch(() => null);
  if (!response) return; // the server has been stopped
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  Object.assign(pageData, JSON.parse(page.querySelector("#document").textContent));
  await window.journeysim.ready; // after a reload, the server can be faster than the first lesson
  const { game } = lesson;
  lesson = listLessons(lesson.language).find(({ key }) => key === lesson.key);
  lesson.game = game;
}

// Hooks for tests and benchmarks.
window.journeysim = {
  state,
  open: openLesson,
  newGame: startNewGame,
  cause: () => scenes[0].cause,
  player: () => journeyPlayer,
  town: () => townPlayer,
  columns: () => scenes[0].columns,
  quiz: selectQuizQuestions,
  room: (plan, kind = 0) => getRoomCustomers(plan, kind),
  pace: (time) => getSpeed(time),
  lessons: () => listLessons(state.language),
  counts: () => days.map((day) => day.piles.slice(0, TOLD_BAD).map((pile) => countDeparted(pile, state.time))),
  heard: () => days.map((day) => countDeparted(day.piles[TOLD_BAD], state.time)),
  desks: (time) =>
    days.map((day) => locateCustomers(day, time, map).served.map(({ at }) => `${at.group}/${at.server}`)),
};
window.journeysim.ready = startPage();
