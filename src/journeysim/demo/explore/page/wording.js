// The what-if page's sentences and number formats. Text between two asterisks is emphasised.

const { header } = pageData;

// Alternative wording for maps in which customers phone rather than visit.
const CALL_WORDING = {
  "give up each day": "hang up each day",
  "Visit volume": "Call volume",
  "{n} more visits": "{n} more calls",
  "{n} fewer visits": "{n} fewer calls",
};
const MODEL_NAMES = {
  cascade: "between friends",
  threshold: "heard from several",
  well_mixed: "anyone to anyone",
  none: "switched off",
};
const SLIDER_NAMES = {
  visits: "Visit volume",
  service_time: "Service time",
  attentive: "Attentive staff",
  extra_wait: "Extra wait",
};
// The description of a moved slider, below and above today's value.
const CHANGE_PHRASES = {
  staff: ["{group} cut from {today} to {value}", "{group} raised from {today} to {value}"],
  visits: ["{n} fewer visits", "{n} more visits"],
  service_time: ["{n} shorter service", "{n} longer service"],
  attentive: ["attentiveness down to {value}", "attentiveness up to {value}"],
  extra_wait: ["{value} of extra waiting", "{value} of extra waiting"],
};
const MAX_NAMED_CHANGES = 2;
const MIN_CLEAR_CUSTOMERS = 1.5; // a smaller effect rounds to one customer or none

function translate(text) {
  const message = (pageData.is_phone && CALL_WORDING[text]) || text;
  return pageData.words[state.language][message] ?? message;
}

const getLocalText = () => pageData.texts[state.language];
const getGroupName = (slider) => getLocalText().groups[slider.group].replaceAll("_", " ");
const capitalise = (text) => text.charAt(0).toUpperCase() + text.slice(1);
const getSliderName = (slider) =>
  slider.kind === "staff" ? capitalise(getGroupName(slider)) : translate(SLIDER_NAMES[slider.kind]);

// -- numbers -------------------------------------------------------------------------------------------------

const formatNumber = (number, decimals = 0) =>
  number.toLocaleString("en", { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
const formatAverage = (number) => formatNumber(number, number >= 0.05 && number < 9.95 ? 1 : 0);
const formatPercent = (share) => (share === null ? "–" : `${formatNumber(100 * share)}%`);
const formatMinutes = (minutes) => formatMessage("{n} min", { n: formatAverage(minutes).replace(/\.0$/, "") });
const addSign = (number, text) => (/[1-9]/.test(text) ? (number < 0 ? "−" : "+") + text : text);
// Round a what-if's count so that it differs from today's rounded count by exactly the rounded effect.
const roundLikeToday = (count, today) => Math.round(today) + Math.round(count - today);
const formatSigned = (number) => addSign(number, formatNumber(Math.abs(number)));

// Format an amount with its sign, in the units of the command line (see `choose_money_unit`).
function formatMoney(amount) {
  const chinese = [
    [1e8, 1e8, 2, "亿"],
    [1e4, 1e4, 1, "万"],
  ];
  const english = [
    [999500, 1e6, 1, "M"],
    [1e4, 1e3, 0, "k"],
  ];
  const size = Math.abs(amount);
  const units = state.language === "zh" ? chinese : english;
  const [, factor, decimals, unit] = units.find(([minimum]) => size >= minimum) ?? [0, 1, 0, ""];
  return addSign(amount, formatNumber(size / factor, decimals) + unit);
}

const formatAmount = (amount) => (formatMoney(amount) + getLocalText().currency).trim();

function formatPeriod() {
  if (header.months === 12) return translate("a year");
  return header.months === 1 ? translate("a month") : formatMessage("{n} months", { n: header.months });
}

function formatSliderValue({ kind }, value) {
  if (kind === "staff") return String(value);
  if (kind === "attentive") return `${value}%`;
  if (kind === "extra_wait") return value ? formatMinutes(value) : translate("none");
  return value ? `${formatSigned(value)}%` : translate("as today");
}

// -- sentences -----------------------------------------------------------------------------------------------

// Describe the moved sliders in a phrase that can follow "With". The phrase is empty if no slider is moved.
function describeChanges(values) {
  const moved = header.sliders.filter(({ name }) => name in values);
  if (moved.length > MAX_NAMED_CHANGES) return formatMessage("these {n} changes", { n: moved.length });
  const [first = "", second] = moved.map((slider) =>
    formatMessage(CHANGE_PHRASES[slider.kind][Number(values[slider.name] > slider.today)], {
      group: slider.group && getGroupName(slider).replaceAll("*", "∗"),
      today: slider.today,
      value: formatSliderValue(slider, values[slider.name]),
      n: `${Math.abs(values[slider.name])}%`,
    }),
  );
  return second ? formatMessage("{change} and {other_change}", { change: first, other_change: second }) : first;
}

// Return "better" or "worse" if the whole 80% range of a gain has one sign, and otherwise an empty string.
const judgeRange = ({ low, high }) => (low > 0 ? "better" : high < 0 ? "worse" : "");
const judgeCustomers = ({ customers }) => (Math.abs(customers.mean) < MIN_CLEAR_CUSTOMERS ? "" : judgeRange(customers));

// Return the answer as { text, tone }. Until the customers have been simulated, the answer is about the wait.
function writeHeadline({ values, today, what_if, effect, final, warm_up }) {
  const parts = {
    changes: describeChanges(values),
    period: formatPeriod(),
    target: formatMinutes(header.target_wait_min),
    share: formatPercent(what_if.branch.service_level),
    today: formatPercent(today.branch.service_level),
  };
  const write = (sentence, tone = "", more = {}) => ({ text: formatMessage(sentence, { ...parts, ...more }), tone });
  if (!parts.changes && !today.market) return write("Today, *{share}* are served within {target}.");
  if (!parts.changes)
    return write("Today, *{share}* are served within {target}, and *{n}* customers leave in {period}.", "", {
      n: formatNumber(today.market.lost),
    });
  if (effect) {
    const [tone, count] = [judgeCustomers(effect), Math.abs(effect.customers.mean)];
    const n = final
      ? formatNumber(count)
      : formatMessage("roughly {n}", { n: formatNumber(Number(count.toPrecision(2))) });
    if (!tone) return write("With {changes}, the number of customers shows *no clear change*.");
    if (tone === "worse") return write("With {changes}, you have *{n} fewer* customers after {period}.", tone, { n });
    return write("With {changes}, you have *{n} more* customers after {period}.", tone, { n });
  }
  if (header.has_market && warm_up >= 1) return write("With {changes}, …");
  if (parts.share === parts.today) return write("With {changes}, *{share}* are served within {target}, as today.");
  const tone = what_if.branch.service_level > today.branch.service_level ? "better" : "worse";
  return write("With {changes}, *{share}* are served within {target} instead of {today}.", tone);
}

// Return up to two { text, tone } entries for the line below the answer: the range of the effect, and the money.
function writeDetails({ values, effect }) {
  if (!Object.keys(values).length) {
    const hint = pageData.pack
      ? formatMessage("Move the first slider, and one other slider at a time.")
      : formatMessage("Move a slider to see what changes.");
    return [{ text: hint }];
  }
  if (!effect) return [];
  const { customers, npv, annual_cost } = effect;
  const range = formatMessage("80% range: *{low} to {high}* customers", {
    low: formatSigned(customers.low),
    high: formatSigned(customers.high),
  });
  const amounts = { npv: formatAmount(npv.mean), low: formatMoney(npv.low), high: formatMoney(npv.high) };
  if (header.has_margins)
    return [
      { text: range },
      { text: formatMessage("3-year NPV: *{npv}* ({low} to {high})", amounts), tone: judgeRange(npv) },
    ];
  const cost = formatMessage("Annual cost: *{cost}* (income from customers is unknown)", {
    cost: formatAmount(annual_cost),
  });
  return [{ text: range }, { text: annual_cost ? cost : "" }];
}

// Explain how much of the change in customers is due to stories. Return { text, share }; `share` can be null.
function writeCauses({ values, effect, model }) {
  if (!header.has_market)
    return {
      text: translate("This journey map cannot have a market, so word of mouth and churn are not shown."),
      share: null,
    };
  if (model === "none")
    return { text: translate("Word of mouth is off, so only customers' own visits count."), share: null };
  const tone = Object.keys(values).length && effect ? judgeCustomers(effect) : "";
  const general = {
    text: translate("Stories are only one cause: customers also leave over their own visits."),
    share: null,
  };
  if (!tone) return general;
  // The parts are rounded first, so that they add up to the total in the headline.
  const sign = Math.sign(effect.customers.mean);
  const [total, stories, leavers] = [effect.customers.mean, effect.word_of_mouth.mean, -effect.lost.mean].map((count) =>
    Math.round(sign * count),
  );
  if (stories <= 0 || stories >= total) return general;
  const counts = { total, stories, leavers, newcomers: total - leavers };
  for (const name in counts) counts[name] = formatNumber(counts[name]);
  const split =
    tone === "worse"
      ? "{leavers} more leave and {newcomers} fewer join."
      : "{leavers} fewer leave and {newcomers} more join.";
  const cause = "*Stories explain only {stories} of the {total}*; the rest is due to people's own visits.";
  const shown = leavers > 0 && leavers < total ? [split, cause] : [cause];
  const text = shown.map((sentence) => formatMessage(sentence, counts)).join(state.language === "zh" ? "" : " ");
  return { text, share: stories / total };
}

// Return how far the simulation has got, as { text, progress }. `progress` is null when the figures are final.
function writeStatus(snapshot) {
  if (!snapshot) return { text: translate("Simulating…"), progress: 0 };
  const { final, warm_up, replications_done: done, replications: total } = snapshot;
  if (final) return { text: formatMessage("Final: {total} simulations", { total }), progress: null };
  if (warm_up < 1)
    return {
      text: formatMessage("Preliminary: warm-up {share}", { share: formatPercent(warm_up) }),
      progress: warm_up,
    };
  return { text: formatMessage("Preliminary: {done} of {total} simulations", { done, total }), progress: done / total };
}
