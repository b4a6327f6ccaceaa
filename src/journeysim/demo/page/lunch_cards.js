// Printable cards, one per table, with the lunch plan that the table will try on Monday.

// names for the lost customer on each table's card
const CUSTOMER_NAMES = ["Mei", "Mr Chen", "Mrs Zhao", "Mr Li", "Mrs Wang", "Mr Zhang"];

// Return the customers that a table lost on each day, under its latest plan for that day.
function getTableResults(table) {
  const turns = listTurnDays();
  const names = hasTwoDays() ? ["Most came before 13:00", "Pension day"] : ["That day"];
  return names.map((name, day) => ({ name: translate(name), lost: findLostCustomers(table, turns.lastIndexOf(day)) }));
}

function buildCard(table) {
  const results = getTableResults(table);
  const card = createElement("article");
  const addLine = (kind, text) => card.append(createElement(kind, "", text));
  const getWait = ({ joined, started }) => started - joined;
  const [lost] = results.flatMap((result) => result.lost).toSorted((a, b) => getWait(b) - getWait(a));
  addLine("h2", `${lesson.lesson} · ${formatTableName(table)}`);
  const formatCount = ({ length }) => formatMessage("{n} of {all} gave up", { n: length, all: state.room.people });
  addLine("p", results.map((result) => `${result.name}: ${formatCount(result.lost)}`).join(" · "));
  addLine("h3", translate("The lunch plan we will try from Monday"));
  const hours = createElement("div");
  LUNCH_HOURS.forEach((_, hour) => hours.append(createElement("span", "", formatLunchHour(hour))));
  card.append(hours);
  addLine("h3", translate("On Friday, who will count how many gave up?"));
  addLine("hr");
  addLine("h3", translate("A customer we lost"));
  if (!lost) addLine("hr");
  else {
    const [time, n] = [formatClock(lost.joined), Math.max(1, Math.round(getWait(lost)))];
    const values = { name: translate(CUSTOMER_NAMES[table]), number: lost.number, time, n };
    addLine("p", formatMessage("{name}, number {number}, came at {time} and gave up after {n} min.", values));
  }
  return card;
}

function printCards() {
  const cards = $("#cards");
  cards.replaceChildren(...Array.from({ length: state.room.tables }, (_, table) => buildCard(table)));
  document.documentElement.classList.add("with-cards");
  $("#paper").textContent = "@page { size: A4; margin: 14mm; }";
  print();
}

addEventListener("afterprint", () => {
  document.documentElement.classList.remove("with-cards");
  updateOrientation();
});
