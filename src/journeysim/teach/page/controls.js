// Keyboard, clicker, buttons and sliders, the lesson menu, and the window with the trainer's notes.

const KEY_HELP =
  "1–4 count a hand · ⌫ undo a hand · Space continue or pause · PageDown next · PageUp back · F full screen · N notes · B blank screen · L 中文";
let notesWindow; // undefined until the trainer opens the notes

const isBlank = () => document.body.classList.contains("blank");

const KEY_ACTIONS = {
  PageDown: () => goForward(),
  PageUp: () => goBack(),
  ArrowRight: () => goForward(),
  ArrowLeft: () => goBack(),
  // Space pauses or resumes a playback. If nothing is playing, it goes to the next screen.
  " ": () => (isPlaying || isPaused ? togglePause() : goForward()),
  Backspace: () => updateVotes(undoVote),
  f: () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()),
  l: () => switchLanguage(),
  n: () => openNotes(),
  b: () => document.body.classList.toggle("blank"),
  ".": () => document.body.classList.toggle("blank"),
};

function handleKey(event) {
  const { key, target } = event;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if ($("#menu").open) return ["PageDown", "PageUp"].includes(key) && $("#menu").close();
  if (isBlank()) {
    event.preventDefault();
    return document.body.classList.remove("blank");
  }
  if (key >= "1" && key <= "9") return handleGuess(+key);
  if ((target.type === "range" && key.startsWith("Arrow")) || (key === " " && target.tagName === "BUTTON")) return;
  const name = key.length === 1 ? key.toLowerCase() : key;
  const action = getScreen().keys?.[name] ?? KEY_ACTIONS[name];
  if (!action) return;
  event.preventDefault();
  action();
}

// Remove the focus from a clicked button, so that Space controls the playback instead of clicking the button again.
function blurButton() {
  if (document.activeElement.tagName === "BUTTON") document.activeElement.blur();
}

function addListeners() {
  addEventListener("keydown", handleKey);
  $("#play").onclick = togglePause;
  $("#next").onclick = goForward;
  $("main").onclick = () => getScreen().onPointer || goForward();
  $("main").onpointerdown = $("main").onpointermove = (event) => event.buttons && getScreen().onPointer?.(event);
  $("#back").onclick = goBack;
  $("#more").onclick = openMenu;
  // The event is delivered later, when the next key may have opened the dialog again.
  $("#menu").onclose = () => $("#menu").open || blurButton();
  addEventListener("click", ({ detail }) => {
    document.body.classList.remove("blank");
    if (detail) blurButton();
  });
  $("#time").oninput = ({ target }) => {
    setPlaying(false);
    seek(+target.value);
  };
  addEventListener("pagehide", saveState);
  // Do not count the time during which the page was hidden.
  addEventListener("visibilitychange", () => (lastFrameTime = 0));
  addEventListener("resize", updateOrientation);
  updateOrientation();
  const observer = new ResizeObserver(() => lesson && fitLayout());
  for (const { box } of panels) observer.observe(box);
}

// Track the window's orientation, and give printed pages the window's shape so that pictures are not distorted.
function updateOrientation() {
  document.documentElement.classList.toggle("upright", innerHeight > innerWidth);
  $("#paper").textContent = `@page { size: ${innerWidth}px ${innerHeight}px; margin: 0; }`;
}

function renderPlayButton() {
  const button = $("#play");
  button.textContent = isPlaying ? "❚❚" : "▶";
  button.title = button.ariaLabel = translate(isPlaying ? "Pause" : "Play");
  button.hidden = !canPlay() || getScreen().asks === "yes";
}

function renderControls() {
  $("#time").ariaLabel = translate("time of day");
  const signs = { back: ["‹", "Back"], next: ["›", "Next"], more: ["☰", "Lessons"] };
  for (const [id, [sign, text]] of Object.entries(signs)) {
    $(`#${id}`).textContent = sign;
    $(`#${id}`).title = $(`#${id}`).ariaLabel = translate(text);
  }
}

function renderSliders() {
  const sliders = getScreen().sliders?.() ?? [];
  const inputs = [...$("#sliders").querySelectorAll("input")];
  // Update existing sliders in place, so that dragging is not interrupted.
  if (inputs.map(({ ariaLabel }) => ariaLabel).join() === sliders.map(({ label }) => label).join())
    return inputs.forEach((input, i) => {
      const { values, at } = sliders[i];
      input.value = at;
      input.previousElementSibling.textContent = values[at];
    });
  const labels = sliders.map(({ label: text, values, at, onMove }) => {
    const [label, input] = [createElement("label"), createElement("input")];
    Object.assign(input, { type: "range", min: 0, max: values.length - 1, value: at });
    input.ariaLabel = text;
    input.oninput = () => onMove(+input.value);
    label.append(createElement("span", "", text), createElement("output", "", values[at]), input);
    return label;
  });
  $("#sliders").replaceChildren(...labels);
}

function openMenu() {
  const list = createElement("ol");
  const addItem = (text, isCurrent, action) => {
    const [item, button] = [createElement("li"), createElement("button", isCurrent ? "now" : "", text)];
    button.autofocus = isCurrent;
    button.onclick = () => ($("#menu").close(), action());
    item.append(button);
    list.append(item);
  };
  const closing = {
    street: "What each lesson costs in customers",
    chain: "From waits to retention",
    later: "A week later",
  };
  for (const other of listLessons(lesson.language))
    addItem(other.lesson, other === lesson && !(state.step in closing), () => openLesson(other.key));
  const last = listLessons(lesson.language).at(-1);
  for (const step of listSteps(last).filter((each) => each in closing))
    addItem(translate(closing[step]), state.step === step, () => openLesson(last.key, step));
  const keys = createElement("p", "keys", translate(KEY_HELP).replaceAll(" · ", "\n"));
  $("#menu").replaceChildren(createElement("h2", "", translate("Lessons")), list, keys);
  if (lesson.game) {
    const newGame = createElement("button", "new-game", translate("New game…"));
    newGame.onclick = () => confirmNewGame();
    $("#menu").prepend(newGame);
  }
  // Only journeysim's own server has the what-if page.
  if (["127.0.0.1", "localhost"].includes(location.hostname) && location.pathname === "/") {
    const link = createElement("a", "", translate("What if…? Try it with sliders"));
    list.after(Object.assign(link, { href: `/explore#${lesson.language}`, target: "what-if" }));
  }
  $("#menu").showModal();
}

// Open the trainer's notes in a separate window that can be kept off the projector. The same keys work there.
function openNotes() {
  notesWindow = open("", "notes", "width=700,height=300");
  notesWindow?.addEventListener("keydown", handleKey);
  renderNotes();
}

function renderNotes() {
  if (!notesWindow || notesWindow.closed) return;
  notesWindow.document.title = lesson.lesson;
  notesWindow.document.body.style.font = `24px ${fontFamily}`;
  notesWindow.document.body.replaceChildren(...lesson.say.map((text) => createElement("p", "", text)));
}
