// The what-if page's main script: its state, the layout of the cards and the town's animation.

const STORY_MS = 3600; // how long the town follows one story
const FRAME_MS = 40; // a low frame rate leaves the processor to the simulation
const MIN_TEXT_SCALE = 0.5;
const ROW_NAMES = { today: "Today", what_if: "What if" };

// Return the scenario's own name for a row, if it has one.
function getRowName(row) {
  const { baseline, options } = getLocalText();
  return (row === "today" ? baseline : options[header.options.indexOf(state.option)]) || translate(ROW_NAMES[row]);
}

const state = {
  language: null,
  values: {}, // the sliders that differ from today, by name
  option: null, // the scenario's own option that is shown instead
  model: header.model,
  snapshot: null, // the latest results, which can belong to earlier slider positions
  problem: null, // a function that returns why the simulation stopped
  enlarged: null, // the stage that fills the page, if any
  sign: -1, // whether the town shows bad stories (-1) or good ones (1)
  story: 0, // the number of the story that the town follows; the fraction is the progress of its animation
  isPlaying: !reducedMotionQuery.matches,
};
setLanguage(chooseLanguage());
const results = pageData.pack ? new StoredResults() : new LiveResults();

function chooseLanguage() {
  const preferred = [location.hash.slice(1), pageData.language ?? navigator.language.slice(0, 2)];
  return preferred.find((language) => Object.hasOwn(pageData.words, language)) ?? "en";
}

// Return Chinese text as nodes between which a line may break. Other text, or an older browser, needs no such help.
function splitWords(text) {
  if (state.language !== "zh" || !Intl.Segmenter) return [text];
  const words = [...new Intl.Segmenter("zh", { granularity: "word" }).segment(text)].map(({ segment }) => segment);
  // A numeral stays with its measure word, and 内 with the period before it.
  const canBreak = (left, right) =>
    /[^一两每]$/.test(left) && /\p{sc=Han}$/u.test(left) && /^(?!内)\p{sc=Han}/u.test(right);
  return words.flatMap((word, i) => (i && canBreak(words[i - 1], word) ? [createElement("wbr"), word] : [word]));
}

// Show a sentence, emphasising any text between asterisks.
function setSentence(node, text = "") {
  const parts = text.split(/\*([^*]+)\*/);
  if (node.textContent === parts.join("")) return;
  node.replaceChildren(...parts.flatMap((part, i) => (i % 2 ? createElement("em", "", part) : splitWords(part))));
}

// Reduce an element's font size until its content fits into a box.
function shrinkToFit(node, box = node) {
  node.style.fontSize = "";
  const size = parseFloat(getComputedStyle(node).fontSize);
  // Glyphs can reach slightly beyond their line, which is not an overflow.
  const getHeight = () => Math.max(node.clientHeight, node.scrollHeight - 0.2 * size);
  const overflows = () => node.scrollWidth > box.clientWidth + 1 || getHeight() > box.clientHeight;
  for (let scale = 0.96; scale >= MIN_TEXT_SCALE && overflows(); scale -= 0.04)
    node.style.fontSize = `${(scale * size) / getRem()}rem`; // so that it also fits in print
}

// -- cards ---------------------------------------------------------------------------------------------------

// One stage of one row: a large figure, a picture and a caption.
class Card {
  constructor(stage, row) {
    Object.assign(this, { stage, row, isToday: row === "today", isTown: !stage.caption });
    this.node = createElement("article");
    for (const name of ["figure", "story", "caption", "waiting"]) this[name] = createElement("p", name);
    this.steps = createElement("ol", "steps");
    [this.picture, this.canvas] = [createElement("div", "picture"), createElement("canvas")];
    this.ctx = this.canvas.getContext("2d");
    this.canvas.ariaHidden = true;
    this.figure.append(createElement("b"), createElement("span"));
    this.waiting.append(createElement("span"), createElement("progress"));
    this.picture.append(this.canvas);
    this.caption.append(createElement("span"));
    if (this.isTown) this.canvas.onclick = () => (state.enlarged ? $("#next").click() : enlarge(stage));
    if (this.isTown && !this.isToday) {
      this.playButton = Object.assign(createElement("button"), { id: "play", onclick: togglePlaying });
      this.caption.append(this.playButton);
    }
    this.node.append(this.figure, this.steps, this.picture, this.story, this.caption, this.waiting);
  }

  render() {
    const { snapshot } = state;
    const parts = Object.keys(ROW_NAMES).map((row) => snapshot?.[row][this.stage.source]);
    const part = parts[this.isToday ? 0 : 1];
    // The previous picture stays, faded, until the next one has been simulated.
    if (part) this.shown = { part, parts };
    const isOutdated = !part || (!this.isToday && !isSnapshotCurrent());
    const classes = [this.row, isOutdated && (this.shown ? "outdated" : "empty")];
    if (this.shown) classes.push(...this.renderFigure());
    this.node.className = classes.filter(Boolean).join(" ");
    this.node.dataset.row = getRowName(this.row);
    this.node.ariaLabel = `${translate(this.stage.title)}: ${this.node.dataset.row}`;
    this.node.ariaBusy = isOutdated;

    const [label, bar] = this.waiting.children;
    const isWarmingUp = snapshot?.warm_up < 1;
    this.waiting.hidden = Boolean(part || state.problem);
    setText(label, translate(isWarmingUp ? "Warming up the market…" : "Simulating…"));
    Object.assign(bar, { hidden: !isWarmingUp, value: snapshot?.warm_up ?? 0, ariaLabel: label.textContent });
    this.draw();
    for (const line of [this.figure, this.caption]) shrinkToFit(line);
  }

  // Fill in the figure and the caption, and return the classes that compare the figure with today's.
  renderFigure() {
    const { part, parts } = this.shown;
    const [own, today] = [part, parts[0]].map((each) => this.stage.measure(each, parts[0]));
    setText(this.figure.firstChild, own.text);
    setSentence(this.figure.lastChild, own.label);
    if (this.stage.list) this.picture.hidden = !this.stage.list(this, part, parts);
    if (this.isTown) {
      this.town = describeTowns(parts.filter(Boolean));
      const keys = listTownKeys(this).map(([name, text]) => createElement("span", `key ${name}`, text));
      this.caption.firstChild.replaceChildren(...keys);
    } else setSentence(this.caption.firstChild, this.stage.caption(part, parts[0]));
    if (this.playButton) {
      setText(this.playButton, state.isPlaying ? "❚❚" : "▶");
      this.playButton.title = this.playButton.ariaLabel = translate(state.isPlaying ? "Pause" : "Play");
    }
    const { judgement } = state.snapshot;
    this.caption.firstChild.className = this.isToday ? "" : getTone(judgement, this.stage.captioned);
    if (own.text === today.text || judgement?.effects[own.metric] === "same") return [];
    return [own.value > today.value ? "higher" : "lower", getTone(judgement, own.metric)];
  }

  draw() {
    if (!this.shown || !this.width) return;
    this.ctx.clearRect(0, 0, this.width, this.height);
    this.stage.draw(this, this.shown.part, this.shown.parts);
  }
}

const stages = STAGES.filter(({ source }) => header.has_market || source === "branch").map((stage) => ({
  stage,
  section: createElement("section"),
  heading: createElement("h2"),
  zoom: Object.assign(createElement("button", "zoom"), { onclick: () => enlarge(state.enlarged ? null : stage) }),
  pair: Object.keys(ROW_NAMES).map((row) => new Card(stage, row)),
}));
const cards = stages.flatMap(({ pair }) => pair);
const tiles = createSliderTiles();

// -- results -------------------------------------------------------------------------------------------------

// Return whether the latest results belong to the sliders and the model as they are now.
const isSnapshotCurrent = () =>
  Boolean(state.snapshot) &&
  isSameWhatIf(state.snapshot, state) &&
  state.snapshot.model === state.model;

// Show new slider positions or an option. Without arguments, ask for the current what-if again.
function requestResults(values = state.values, option = values === state.values ? state.option : null) {
  Object.assign(state, { values, option, problem: null });
  results.request({ values, option, model: state.model });
  render();
}

function showSnapshot(snapshot) {
  state.snapshot = alignJourneys(snapshot);
  render();
}

function showProblem(problem) {
  state.problem = problem;
  render();
}

function renderAnswer() {
  const { snapshot, problem } = state;
  const headline = problem
    ? { text: problem() }
    : snapshot
      ? writeHeadline(snapshot)
      : { text: translate("Simulating…") };
  const details = snapshot && !problem ? writeDetails(snapshot) : [];
  [$("h1"), ...$("#details").children].forEach((node, i) => {
    const { text, tone } = [headline, ...details][i] ?? {};
    setSentence(node, text);
    node.className = tone ?? "";
  });
  const isFinal = isSnapshotCurrent() && snapshot.final;
  const isYearFinal = isSnapshotCurrent() && snapshot.replications_done === snapshot.replications;
  $("h1").ariaBusy = !isYearFinal && !problem; // screen readers skip the preliminary answers
  shrinkToFit($("h1"), $("#headline"));
  shrinkToFit($("#details"));

  const status = writeStatus(isSnapshotCurrent() ? snapshot : null);
  const [bar, label] = $("#status").children;
  setText(label, problem ? translate("Not finished") : status.text);
  Object.assign(bar, { hidden: status.progress === null, value: status.progress ?? 1, ariaLabel: label.textContent });
  document.body.classList.toggle("preliminary", !isFinal);
  document.body.classList.toggle("approximate", !isYearFinal);

  const { text, share } = writeCauses(snapshot ?? { model: state.model });
  setSentence($("#explanation"), text);
  $("#bar").hidden = share === null;
  $("#bar").firstChild.style.width = formatPercent(share ?? 0);
  shrinkToFit($("#causes"));
}

function renderLabels() {
  document.title = getLocalText().title;
  const customers = header.customers_assumed
    ? formatMessage("{n} customers (assumed)", { n: formatNumber(header.customers) })
    : "";
  setText($("#title"), getLocalText().title);
  setText($("#assumed"), customers);
  setText($("#language"), state.language === "zh" ? "English" : "中文");
  $("#language").lang = state.language === "zh" ? "en" : "zh-CN";
  for (const row in ROW_NAMES) {
    setText($(`#rows>.${row}`), getRowName(row));
    shrinkToFit($(`#rows>.${row}`));
  }
  for (const { stage, section, heading, zoom } of stages) {
    setText(heading, translate(stage.title));
    section.classList.toggle("enlarged", stage === state.enlarged);
    zoom.title = translate(state.enlarged ? "Close" : "Enlarge");
    zoom.ariaLabel = `${zoom.title}: ${heading.textContent}`;
    setText(zoom, state.enlarged ? zoom.title : "⤢");
  }
  $("main").classList.toggle("good", state.sign > 0);
  setText($("#previous"), translate("Previous story"));
  setText($("#next"), translate("Next story"));
  setText($("#sign"), translate(state.sign < 0 ? "Show good stories" : "Show bad stories"));
  const [label, menu] = $("#model").children;
  setText(label, (menu.ariaLabel = translate("Word of mouth")));
  for (const option of menu.options) setText(option, getLocalText().models[option.value]);
  const options = [($("#option").ariaLabel = translate("Choose an option")), ...getLocalText().options];
  options.forEach((name, i) => setText($("#option").options[i], name));
  if ($("#option").value !== (state.option ?? "")) $("#option").value = state.option ?? "";
  setText($("#reset"), translate("Back to today"));
  setText($("#copy"), translate(state.isCopied ? "Copied" : "Copy as scenario"));
}

function render() {
  renderLabels();
  renderAnswer();
  for (const part of [...cards, ...tiles]) part.render();
}

// -- the town's animation ------------------------------------------------------------------------------------

function advanceTown() {
  if (!state.isPlaying || document.hidden || !state.snapshot?.today.market) return;
  state.story += FRAME_MS / STORY_MS;
  for (const card of cards) if (card.isTown) card.draw();
}

function togglePlaying() {
  state.isPlaying = !state.isPlaying;
  render();
}

// -- controls ------------------------------------------------------------------------------------------------

// Let one stage fill the page, or none. An enlarged town waits for the viewer to choose the next story.
function enlarge(stage) {
  Object.assign(state, { enlarged: stage, sign: -1, isPlaying: !stage && !reducedMotionQuery.matches });
  render();
}

async function copyScenario() {
  // The scenario arrives with the first results for the sliders' positions.
  while (!isSnapshotCurrent() && !state.problem) await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
  if (!isSnapshotCurrent()) return;
  const text = state.snapshot.scenario_yaml;
  const setCopied = (isCopied) => {
    state.isCopied = isCopied;
    renderLabels();
  };
  try {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    setTimeout(setCopied, 2000, false);
  } catch {
    // The browser does not allow access to the clipboard.
    setText(
      $("dialog").querySelector("span"),
      translate("Copy this text into a .yaml file, and run the file with journeysim run."),
    );
    setText($("dialog").querySelector("button"), translate("Close"));
    $("textarea").value = text;
    $("dialog").showModal();
    $("textarea").select();
  }
}

function setLanguage(language) {
  state.language = language;
  setWording(language, pageData.is_phone ? CALL_WORDING : {});
}

function switchLanguage() {
  setLanguage(state.language === "zh" ? "en" : "zh");
  history.replaceState(null, "", `#${state.language}`);
  render();
}

function handleKey({ key, ctrlKey, metaKey, altKey, target }) {
  if (ctrlKey || metaKey || altKey || $("dialog").open || target.tagName === "SELECT") return;
  const actions = {
    f: () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()),
    l: switchLanguage,
    escape: () => state.enlarged && enlarge(null),
  };
  actions[key.toLowerCase()]?.();
  if (key === "Enter" && state.problem) requestResults();
}

function fitCards() {
  for (const card of cards) Object.assign(card, fitCanvas(card.canvas, card.picture));
  spriteCache.clear();
  render();
}

function startPage() {
  readColours();
  for (const name in TONES) colours[name] = getComputedStyle(document.body).getPropertyValue(`--${name}`).trim();
  const storyControls = $("#stories");
  for (const { section, heading, zoom, pair } of stages) {
    const bar = createElement("div", "heading");
    bar.append(
      heading,
      ...(pair[0].isTown ? [storyControls] : []),
      ...(pair[0].isTown || pair[0].stage.list ? [zoom] : []),
    );
    section.append(bar, ...pair.map(({ node }) => node));
    $("#causes").before(section);
  }
  $("main").style.setProperty("--others", stages.length - 1);
  $("#previous").onclick = () => followStory(Math.floor(state.story) - 1);
  $("#next").onclick = () => followStory(Math.floor(state.story) + 1);
  $("#sign").onclick = () => {
    state.sign *= -1;
    followStory(0);
  };
  const menu = $("#model").lastChild;
  menu.append(...header.models.map((model) => new Option(model, model, false, model === state.model)));
  menu.disabled = header.models.length < 2;
  $("#model").hidden = !header.models.length;
  menu.onchange = () => {
    state.model = menu.value;
    requestResults();
  };
  $("#option").append(...["", ...header.options].map((name) => new Option(name, name)));
  $("#option").hidden = !header.options.length;
  $("#option").onchange = () => requestResults({}, $("#option").value || null);
  $("#reset").onclick = () => requestResults({});
  $("#copy").onclick = copyScenario;
  $("#language").onclick = switchLanguage;
  $("#headline").onclick = () => state.problem && requestResults();
  addEventListener("keydown", handleKey);
  const observer = new ResizeObserver(fitCards);
  for (const { picture } of cards) observer.observe(picture);
  setInterval(advanceTown, FRAME_MS);
  requestResults();
}

// Hooks for tests and benchmarks.
window.journeysim = {
  state,
  cards,
  request: requestResults,
  isFinal: () => isSnapshotCurrent() && state.snapshot.final,
};
startPage();
