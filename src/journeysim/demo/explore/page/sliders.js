// The sliders of the what-if page. The main staff group has its own slider, and all other groups share one.

class SliderTile {
  // `choices` lists the sliders that the tile can show. With several, its title is a menu.
  constructor(choices, number) {
    [this.choices, this.slider] = [choices, choices[0]];
    this.node = createElement("div", "slider");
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
    const isMoved = ({ name }) => name in state.values;
    const value = state.values[slider.name] ?? slider.today;
    if (choices.length > 1) {
      title.ariaLabel = translate("Staff group");
      choices.forEach((each, i) =>
        setText(title.options[i], (isMoved(each) && each !== slider ? "● " : "") + getSliderName(each)),
      );
    } else setText(title, getSliderName(slider));
    title.title = input.ariaLabel = getSliderName(slider);
    input.max = slider.values.length - 1;
    input.value = slider.values.indexOf(value);
    input.ariaValueText = formatSliderValue(slider, value);
    input.style.setProperty("--today", slider.values.indexOf(slider.today) / Math.max(1, input.max));
    const hiddenChanges = choices.filter((each) => each !== slider && isMoved(each)).length;
    const today = isMoved(slider) && slider.today ? formatSliderValue(slider, slider.today) : "";
    setText(this.value, input.ariaValueText);
    setText(
      this.note,
      hiddenChanges
        ? formatMessage("● {n} more", { n: hiddenChanges })
        : today && formatMessage("today {value}", { value: today }),
    );
    this.node.classList.toggle("moved", choices.some(isMoved));
    shrinkToFit(this.line);
  }
}

function createSliderTiles() {
  const [main, ...otherStaff] = header.sliders.filter(({ kind }) => kind === "staff");
  const others = header.sliders.filter(({ kind }) => kind !== "staff").map((slider) => [slider]);
  const tiles = [[main], otherStaff, ...others].filter(([first]) => first).map((each, i) => new SliderTile(each, i));
  $("#sliders").append(...tiles.map(({ node }) => node));
  return tiles;
}

function moveSlider(slider, value) {
  const main = header.sliders[0];
  // An offline page combines the first slider with only one other slider.
  const isKept = (name) => name !== slider.name && (!pageData.pack || slider === main || name === main.name);
  const values = Object.fromEntries(Object.entries(state.values).filter(([name]) => isKept(name)));
  requestResults(value === slider.today ? values : { ...values, [slider.name]: value });
}
