// The sliders of the what-if page. The main staff group has its own slider, all other groups share one, and so do
// the delays.

const SHARED_TILES = {
  staff: { title: "Staff group", one: "1 other group changed", several: "{n} other groups changed" },
  delay: { title: "Delay between steps", one: "1 other delay changed", several: "{n} other delays changed" },
};

// Return the sliders that differ from today, by name. An option's value is null if it is not the same everywhere.
const getPositions = () => (state.option ? header.option_positions[state.option] : state.values);

const findNearestStop = ({ values }, value) =>
  values.reduce((best, each) => (Math.abs(each - value) < Math.abs(best - value) ? each : best));

class SliderTile {
  // `choices` lists the sliders that the tile can show. With several, its title is a menu.
  constructor(choices, number) {
    [this.choices, this.slider] = [choices, choices[0]];
    this.node = createElement("div", `slider ${this.slider.kind}`);
    this.title = createElement(choices.length > 1 ? "select" : "label");
    this.input = Object.assign(createElement("input"), { type: "range", id: `slider${number}` });
    [this.line, this.value, this.note] = ["p", "b", "small"].map((name) => createElement(name));
    this.line.append(this.value, this.note);
    this.line.ariaHidden = true; // the input announces its own value
    this.node.append(this.title, this.line, this.input);
    if (choices.length > 1) this.title.append(...choices.map(() => createElement("option")));
    else this.title.htmlFor = this.input.id;
    this.title.onchange = () => {
      this.slider = choices[this.title.selectedIndex];
      this.render();
    };
    this.input.oninput = () => moveSlider(this.slider, this.slider.values[this.input.value]);
  }

  render() {
    const { slider, choices, title, input } = this;
    const positions = getPositions();
    const isMoved = ({ name }) => name in positions;
    const value = positions[slider.name] ?? slider.today;
    if (choices.length > 1) {
      title.ariaLabel = translate(SHARED_TILES[slider.kind].title);
      choices.forEach((each, i) =>
        setText(title.options[i], (isMoved(each) && each !== slider ? "● " : "") + getSliderName(each)),
      );
    } else setText(title, getSliderName(slider));
    title.title = input.ariaLabel = getSliderName(slider);
    input.max = slider.values.length - 1;
    input.value = slider.values.indexOf(findNearestStop(slider, value));
    input.ariaValueText = positions[slider.name] === null ? translate("partly changed") : formatSliderValue(slider, value);
    input.style.setProperty("--today", slider.values.indexOf(slider.today) / Math.max(1, input.max));
    const hiddenChanges = choices.filter((each) => each !== slider && isMoved(each)).length;
    const today = isMoved(slider) && slider.today ? formatSliderValue(slider, slider.today) : "";
    const isAdded = state.option && slider.kind === "extra_wait" && value > 0; // an option's name may give the total
    const hidden = SHARED_TILES[slider.kind]?.[hiddenChanges > 1 ? "several" : "one"];
    setText(this.value, input.ariaValueText);
    setText(
      this.note,
      hiddenChanges
        ? formatMessage(hidden, { n: hiddenChanges })
        : isAdded
          ? translate("more than today")
          : today && formatMessage("today {value}", { value: slider.kind === "delay" ? slider.today : today }),
    );
    this.note.className = hiddenChanges ? "others" : "";
    this.node.classList.toggle("moved", isMoved(slider));
    shrinkToFit(this.line);
  }
}

function createSliderTiles() {
  const [staff, delays] = Object.keys(SHARED_TILES).map((kind) => header.sliders.filter((each) => each.kind === kind));
  const others = header.sliders.filter(({ kind }) => !SHARED_TILES[kind]).map((slider) => [slider]);
  const groups = [staff.slice(0, 1), staff.slice(1), delays, ...others].filter(({ length }) => length);
  const tiles = groups.map((each, i) => new SliderTile(each, i));
  $("#sliders").append(...tiles.map(({ node }) => node));
  return tiles;
}

function moveSlider(slider, value) {
  const main = header.sliders[0];
  // An offline page combines the first slider with only one other slider.
  const isKept = (name) => name !== slider.name && (!pageData.pack || slider === main || name === main.name);
  // Moving a slider leaves a chosen option, and the other sliders stay where the option put them.
  const stops = header.sliders.map((each) => [each, findNearestStop(each, getPositions()[each.name] ?? each.today)]);
  const kept = stops.filter(([{ name, today }, stop]) => isKept(name) && stop !== today);
  const values = Object.fromEntries(kept.map(([{ name }, stop]) => [name, stop]));
  requestResults(value === slider.today ? values : { ...values, [slider.name]: value });
}
