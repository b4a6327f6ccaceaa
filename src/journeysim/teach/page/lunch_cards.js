// Printable cards, one per table, with the lunch plan that the table will try on Monday.

// names for the lost customers on the cards, at most one per table
const CUSTOMER_NAMES = ["Mei", "Mr Chen", "Mrs Zhao", "Mr Li", "Mrs Wang", "Mr Zhang"];

// Return the customers that a table lost on each day, under its latest plan for that day.
function getTableResults(table) {
  const turns = listTurnDays();
  const names = hasTwoDays() ? ["Most came before 13:00", "Pension day"] : ["That day"];
  return names.map((name, day) => ({ name: translate(name), lost: findLostCustomers(table, turns.lastIndexOf(day)) }));
}

const getWait = ({ joined, started }) => started - joined;

// Return the customer who waited longest before giving up at a table, with the day's number; undefined if none did.
const findCardCustomer = (table) =>
  getTableResults(table)
    .flatMap(({ lost }, day) => lost.map((customer) => ({ ...customer, day: day + 1 })))
    .toSorted((a, b) => getWait(b) - getWait(a))[0];

// Build a table's card. `numbers` lists the participants on all cards, so that each of them has the same name on all.
function buildCard(table, lost, numbers) {
  const results = getTableResults(table);
  const card = createElement("article");
  const addLine = (kind, text) => card.append(createElement(kind, "", text));
  addLine("h2", `${lesson.lesson} · ${formatTableName(table)}`);
  const formatCount = ({ length }) => formatMessage("{n} of {all} gave up", { n: length, all: state.lunch.people });
  addLine("p", results.map((result) => `${result.name}: ${formatCount(result.lost)}`).join(" · "));
  addLine("h3", translate("The lunch plan we will try from Monday"));
  const hours = createElement("div");
  LUNCH_HOURS.forEach((_, hour) => hours.append(createElement("span", "", formatLunchHour(hour))));
  card.append(hours);
  addLine("h3", translate("On Friday, who will count how many gave up?"));
  addLine("hr");
  addLine("h3", formatMessage(lost && hasTwoDays() ? "A customer we lost on day {day}" : "A customer we lost", lost));
  if (!lost) addLine("hr");
  else {
    const [time, n] = [formatClock(lost.joined), Math.max(1, Math.round(getWait(lost)))];
    const name = translate(CUSTOMER_NAMES[numbers.indexOf(lost.number)]);
    const values = { name, number: lost.number, time, n };
    addLine("p", formatMessage("{name}, number {number}, came at {time} and gave up after {n} min.", values));
  }
  return card;
}

function printCards() {
  const customers = Array.from({ length: state.lunch.tables }, (_, table) => findCardCustomer(table));
  const numbers = [...new Set(customers.flatMap((customer) => customer?.number ?? []))];
  $("#cards").replaceChildren(...customers.map((customer, table) => buildCard(table, customer, numbers)));
  document.documentElement.classList.add("with-cards");
  $("#paper").textContent = "@page { size: A4; margin: 14mm; }";
  print();
}

addEventListener("afterprint", () => {
  document.documentElement.classList.remove("with-cards");
  updateOrientation();
});
