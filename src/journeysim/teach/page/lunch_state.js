// The state of a lunch game, which lasts until the trainer confirms a new game:
//   tables, people   the size of the audience
//   round            counts the days played, to choose the next one
//   step             the screen shown last
//   plans            lunch hours by turn, table and row
//   at, decided      the [table, row] being asked, and the rows already asked
//   won              yearly change in customers (negative for a loss), once it has been shown

// Make the current lesson's game the one that is played.
function resumeGame() {
  state.lunch = state.games[lesson.game.id] ??= { tables: 3, people: 21, round: 0, step: "room" };
  if (!state.lunch.plans) clearPlans();
}

function clearPlans() {
  const plans = listTurnDays().map(makeEmptyPlans);
  Object.assign(state.lunch, { plans, at: [0, 0], decided: [], isTold: false, isWarned: false, won: undefined });
}

const hasPlans = () => state.lunch.plans.flat(2).some((hour) => hour !== null);

// Erase the plans, and begin again on another day.
function startNewGame(tables = state.lunch.tables) {
  Object.assign(state.lunch, { tables, round: state.lunch.round + 1 });
  clearPlans();
  enterStep("room");
  return openLesson(lesson.key);
}

// Ask before the plans are erased. The buttons of a clicker can only keep them.
function confirmNewGame(tables = state.lunch.tables) {
  const keep = createElement("button", "", translate("Keep the plans"));
  const erase = createElement("button", "", translate("Erase the plans and start again"));
  keep.onclick = () => $("#menu").close();
  erase.onclick = () => {
    $("#menu").close();
    startNewGame(tables);
  };
  const choices = createElement("div", "choices");
  choices.append(erase, keep);
  const reason = tables === state.lunch.tables ? "" : translate("A different number of tables needs a new game.");
  const question = createElement("h2", "", translate("Start a new game?"));
  $("#menu").replaceChildren(question, createElement("p", "reason", reason), choices);
  if (!$("#menu").open) $("#menu").showModal();
  keep.focus();
}

function setTables(tables) {
  if (!hasPlans()) {
    state.lunch.tables = tables;
    clearPlans();
  }
  enterStep("room", false);
  if (tables !== state.lunch.tables) confirmNewGame(tables);
}

function setPeople(people) {
  Object.assign(state.lunch, { people, isWarned: false });
  enterStep("room", false);
}
