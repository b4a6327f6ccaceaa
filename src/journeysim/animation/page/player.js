// The moving picture of a journey, for the animation's own page and for lessons. The picture and its geometry come
// with the data. This script adds the faces, the running totals and the trail of one customer.

const STILL_FRAME_MS = 1000;
const [GLIDE_S, LEAVING_S] = [0.07, 1]; // on screen: the time constant of a move, and how long a leaver stays visible
const CANVAS_MARGIN = 0.2; // in inches, for the faces at the edge of a band
const [HOUR_S, DAY_S] = [3600, 86400];
const TOTALS = { finished: "", gave_up: "give up", good: "satisfied", bad: "dissatisfied" };
const TOTAL_FACES = { gave_up: GAVE_UP_FACE, good: GOOD_FACE, bad: BAD_FACE };

function formatSpan(seconds) {
  const [text, unit] =
    seconds >= 1.5 * DAY_S ? ["{n} days", DAY_S] : seconds >= 1.5 * HOUR_S ? ["{n} h", HOUR_S] : ["{n} min", 60];
  return formatMessage(text, { n: Number((seconds / unit).toFixed(seconds < 9.5 * unit ? 1 : 0)) });
}

// Append an element. Its `box` has lengths in inches, which the style sheet scales with the picture.
function appendBox(parent, className, box = {}, name = "div") {
  const node = parent.appendChild(createElement(name, className));
  for (const [key, inches] of Object.entries(box)) node.style.setProperty(`--${key}`, inches);
  return node;
}

class JourneyPlayer {
  time = 0;
  followed = null; // the number of the customer whose trail is shown
  #drawnAt = 0;
  #isScrolled = false;
  #faces = [];
  #sprites = new Map();
  #formats = {};

  // `onFollow` is called when the viewer picks a customer.
  constructor(root, animation, onFollow) {
    Object.assign(this, { root, animation, onFollow });
    const { width, height, picture } = animation;
    root.classList.add("player");
    root.replaceChildren();
    this.stage = appendBox(root, "stage", { width, height });
    this.scroller = appendBox(this.stage, "scroller");
    this.sheet = appendBox(this.scroller, "sheet");
    this.sheet.innerHTML = picture;
    // The canvas is copied for every frame, so it covers only the bands.
    const [first, last] = [animation.bands[0].lane, animation.bands.at(-1).lane];
    this.area = { y: first.y - CANVAS_MARGIN, height: last.y + last.height - first.y + 2 * CANVAS_MARGIN };
    this.canvas = appendBox(this.sheet, "", this.area, "canvas");
    Object.assign(this.canvas, { role: "img", ariaLabel: animation.headline });
    this.heading = appendBox(this.stage, "totals-heading", { height: animation.bands[0].top });
    this.heading.textContent = translate("Of those who have left");
    this.panels = animation.bands.map((band) => this.buildPanel(band));
    this.buildResult();
    this.canvas.onclick = (event) => this.pick(event);
    this.canvas.onpointermove = (event) => (this.canvas.style.cursor = this.findFace(event) ? "pointer" : "");
    const style = getComputedStyle(root);
    this.staffColours = { ink: style.getPropertyValue("--desk"), grey: style.getPropertyValue("--soft") };
    this.crowds = createCrowds(animation);
    new ResizeObserver(() => this.fit()).observe(this.sheet);
  }

  fit() {
    const { width } = fitCanvas(this.canvas, this.canvas);
    this.pixelsPerInch = (devicePixelRatio * width) / this.animation.width;
    this.#sprites.clear();
    // A picture that scrolls starts at its main wait.
    if (width && !this.#isScrolled)
      this.scroller.scrollLeft = this.scroller.querySelector(".waiting")?.offsetLeft - this.scroller.clientWidth / 2;
    this.#isScrolled ||= width > 0;
    this.draw();
  }

  // -- numbers -----------------------------------------------------------------------------------------------

  buildPanel(band) {
    const { columns } = this.animation;
    const exits = this.animation.exits.map(({ column, kind, x, label, title }) => {
      const node = appendBox(this.sheet, `exit ${kind}`, { x, y: band.lane.y + band.lane.height });
      Object.assign(node, { title }).dataset.label = label;
      return { column, kind, node };
    });
    const focus = columns.find(({ is_focus: isFocus }) => isFocus);
    const present = createElement("b");
    if (focus) {
      const x = Math.max(focus.x + focus.width / 2, band.title_width + 0.8);
      appendBox(this.sheet, "waiting", { x, y: band.top }).append(present, translate("waiting now"));
    }
    const side = appendBox(this.stage, "totals", { y: band.top, height: band.height });
    Object.assign(side, { role: "group", ariaLabel: band.title });
    appendBox(side, "option").textContent = band.title;
    const totals = Object.keys(TOTALS).map((key) => {
      const { value, text, tone } = band.averages[key];
      const row = appendBox(side, `total ${key}`, { average: value });
      const [count, percent, bar] = [createElement("b"), createElement("strong"), createElement("i")];
      const average = createElement("small", `average ${tone}`, formatMessage("average {value}", { value: text }));
      row.append(
        this.createIcon(key),
        count,
        createElement("span", "label", this.nameTotal(key)),
        percent,
        bar,
        average,
      );
      return { key, count, percent, bar };
    });
    return {
      exits,
      staffing: columns.map(({ x, width }) => appendBox(this.sheet, "staffing", { x: x + width / 2, y: band.lane.y })),
      present,
      totals,
      summary: appendBox(side, "summary"),
      trail: appendBox(this.sheet, "trail", {}, "ol"),
    };
  }

  nameTotal = (key) => translate(TOTALS[key]) || this.animation.columns.at(-1).title.toLowerCase();
  createIcon = (key) => (key in TOTAL_FACES ? this.createFace(TOTAL_FACES[key]) : createElement("span", "tick"));

  // The averages of the whole run, which cover the picture when the playback has ended.
  buildResult() {
    const card = appendBox(this.root, "result");
    card.append(createElement("p", "", translate("The result for 100 customers, averaged over all simulations")));
    const wait = this.animation.columns.find(({ is_focus: isFocus }) => isFocus);
    for (const { title, averages } of this.animation.bands) {
      const row = appendBox(card, "row");
      row.append(createElement("h3", "", title));
      for (const key of ["wait", "finished", "gave_up", "bad"].filter((each) => each in averages)) {
        const { value, text, tone } = averages[key];
        const [label, length] = key === "wait" ? [wait.title, 0] : [this.nameTotal(key), Math.round(100 * value)];
        const figure = appendBox(row, tone);
        figure.append(createElement("b", key, text.replace("%", "")), label);
        appendBox(figure, "pile").append(...Array.from({ length }, () => this.createIcon(key)));
      }
    }
  }

  showCounts({ exits, present, totals }, counts) {
    const focus = this.animation.columns.findIndex(({ is_focus: isFocus }) => isFocus);
    setText(present, formatNumber(counts.columns[focus]?.present ?? 0));
    for (const { column, kind, node } of exits) {
      const count = counts.columns[column][kind];
      setText(node, count ? formatNumber(count) : "");
    }
    for (const { key, count, percent, bar } of totals) {
      const share = counts.totals[key] / counts.totals.ended;
      setText(count, formatNumber(counts.totals[key]));
      setText(percent, share >= 0 ? `${Math.round(100 * share)}%` : "");
      bar.style.setProperty("--share", (share || 0).toFixed(2));
    }
  }

  showStaffing({ staffing }, servers) {
    staffing.forEach((node, column) => {
      const here = servers.filter((server) => server.column === column);
      const busy = here.filter(({ service }) => service).length;
      setText(node, here.length ? formatMessage("{busy} of {n} busy", { busy, n: here.length }) : "");
      node.title = [...new Set(here.map(({ group }) => group.name))].join(" + ");
    });
  }

  // Return the time on the clock, and its date.
  readClock() {
    const isLong = this.animation.is_long; // then midnight belongs to the day that it ends
    const moment = new Date(Date.parse(`${this.animation.start}Z`) + 1000 * this.time - (isLong && this.time > 0));
    const locale = document.documentElement.lang.replace(/^en$/, "en-GB");
    // Creating a format takes too long to do for every frame.
    const format = (options) =>
      (this.#formats[locale + Object.keys(options)] ??= new Intl.DateTimeFormat(locale, {
        timeZone: "UTC",
        ...options,
      })).format(moment);
    const date = format({ weekday: "short", day: "numeric", month: "short" });
    if (!isLong) return [format({ timeStyle: "short", hourCycle: "h23" }), date];
    return [formatMessage("Day {n}", { n: Math.ceil(this.time / DAY_S) || 1 }), date];
  }

  // -- faces -------------------------------------------------------------------------------------------------

  createFace(mood) {
    const face = createElement("span", "face");
    const paths = this.animation.faces[mood].map(
      (path) =>
        `<path ${Object.entries(path)
          .map(([name, value]) => `${name}="${value}"`)
          .join(" ")}/>`,
    );
    face.innerHTML = `<svg viewBox="-15 -15 30 30" stroke-linecap="round" aria-hidden="true">${paths.join("")}</svg>`;
    return face;
  }

  // Each face is painted once per size, and then copied to whole pixels.
  getFaceSprite(mood, side) {
    const key = 4 * side + mood;
    if (!this.#sprites.has(key)) {
      const sprite = Object.assign(createElement("canvas"), { width: side, height: side });
      const ctx = Object.assign(sprite.getContext("2d"), { lineCap: "round", lineJoin: "round" });
      ctx.setTransform(side / 28, 0, 0, side / 28, side / 2, side / 2);
      for (const { d, fill, stroke, "stroke-width": width } of this.animation.faces[mood]) {
        Object.assign(ctx, { fillStyle: fill, strokeStyle: stroke, lineWidth: width });
        if (fill !== "none") ctx.fill(new Path2D(d));
        if (stroke !== "none") ctx.stroke(new Path2D(d));
      }
      this.#sprites.set(key, sprite);
    }
    return this.#sprites.get(key);
  }

  // Move to a time. With reduced motion, a playback is a series of still pictures.
  show(time, isPlaying = false) {
    const seconds = ((time - this.time) * this.animation.seconds) / this.animation.length;
    this.time = time;
    this.root.classList.toggle("ended", time >= this.animation.length);
    if (isPlaying && reducedMotionQuery.matches && performance.now() < this.#drawnAt + STILL_FRAME_MS) return;
    this.#drawnAt = performance.now();
    this.draw(isPlaying && !reducedMotionQuery.matches && seconds > 0 ? seconds : 0);
  }

  // A still picture is exactly the simulation's. After some seconds of playback, faces glide towards those places.
  placeFaces(seconds) {
    const faces = this.crowds.flatMap((crowd) => crowd.listFaces(this.time));
    if (!seconds) return faces;
    const span = (LEAVING_S * this.animation.length) / this.animation.seconds;
    const before = new Map(this.#faces.map(({ key, spot }) => [key, spot]));
    const share = 1 - Math.exp(-seconds / GLIDE_S);
    faces.push(...this.crowds.flatMap((crowd) => crowd.listLeavers(this.time, span)));
    for (const face of faces) face.spot = blendSpots(before.get(face.key) ?? face.spot, face.spot, share);
    return faces;
  }

  draw(seconds = 0) {
    this.panels.forEach((panel, i) => this.showCounts(panel, this.crowds[i].count(this.time)));
    this.panels.forEach((panel, i) => this.showStaffing(panel, this.crowds[i].staff.listPresent(this.time)));
    this.#faces = this.placeFaces(seconds);
    if (!this.pixelsPerInch) return;
    const [ctx, scale] = [this.canvas.getContext("2d"), this.pixelsPerInch];
    ctx.resetTransform();
    ctx.clearRect(0, 0, this.canvas.width, this.canvas.height);
    ctx.setTransform(scale, 0, 0, scale, 0, -this.area.y * scale);
    ctx.globalAlpha = this.followed === null ? 1 : 0.1;
    for (const { staff } of this.crowds) staff.draw(ctx, this.time, this.staffColours);
    ctx.resetTransform();
    for (const { person, mood, spot, opacity } of this.#faces) {
      const [x, y, side] = [spot[0] * scale, (spot[1] - this.area.y) * scale, Math.ceil(spot[2] * scale)];
      ctx.globalAlpha = this.followed === null ? opacity : 0.1 * opacity;
      if (!person) {
        ctx.fillStyle = this.staffColours.grey;
        ctx.beginPath();
        ctx.arc(x, y, 0.28 * side, 0, 7);
        ctx.fill();
        continue;
      }
      if (person.id === this.followed) {
        Object.assign(ctx, {
          globalAlpha: opacity,
          fillStyle: getComputedStyle(this.root).getPropertyValue("--followed"),
        });
        ctx.beginPath();
        ctx.arc(x, y, 0.5 * side + 0.07 * scale, 0, 7);
        ctx.fill();
      }
      ctx.drawImage(this.getFaceSprite(mood, side), Math.round(x - side / 2), Math.round(y - side / 2));
    }
  }

  // Return the faces of the last frame, each with its position in the window.
  locateFaces() {
    const { left, top, width } = this.canvas.getBoundingClientRect();
    const scale = width / this.animation.width;
    const own = this.#faces.filter(({ person }) => person);
    return own.map(({ person: { id }, mood, spot: [x, y, size] }) => ({
      id,
      mood,
      x: left + x * scale,
      y: top + (y - this.area.y) * scale,
      reach: Math.max(0.25, size) * scale,
    }));
  }

  findFace({ clientX, clientY }) {
    const measure = ({ x, y }) => Math.hypot(x - clientX, y - clientY);
    const near = this.locateFaces().filter((face) => measure(face) < face.reach);
    return near.sort((a, b) => measure(a) - measure(b))[0];
  }

  // -- one customer's journey --------------------------------------------------------------------------------

  pick(event) {
    const id = this.findFace(event)?.id ?? null;
    if (id === null && this.followed === null) return;
    event.stopPropagation();
    this.follow(id);
    if (id !== null) this.onFollow();
  }

  // Show a customer's whole journey under each option, or nobody's.
  follow(id) {
    this.followed = id;
    this.root.classList.toggle("following", id !== null);
    setText(
      this.heading,
      id === null ? translate("Of those who have left") : formatMessage("Customer {n}", { n: id + 1 }),
    );
    this.panels.forEach(({ trail, summary }, i) => {
      const [crowd, person] = [this.crowds[i], this.crowds[i].people.find((each) => each.id === id)];
      trail.replaceChildren();
      summary.replaceChildren(
        ...(person ? this.summarise(crowd, person) : [translate("Does not come in this period.")]),
      );
      if (person) this.drawTrail(trail, crowd, person);
    });
    this.draw();
  }

  drawTrail(trail, crowd, person) {
    const [{ columns }, { stays, enquiries, ending }] = [this.animation, person];
    const getMiddle = (column) => columns[column].x + columns[column].width / 2;
    const used = [...new Set([...stays, ...enquiries].map(({ column }) => column))];
    const [left, right] = [Math.min(...used), Math.max(...used)].map(getMiddle);
    const y = crowd.band.lane.y + crowd.band.lane.height / 2;
    for (const [key, inches] of Object.entries({ x: left, width: right - left, y }))
      trail.style.setProperty(`--${key}`, inches);
    for (const column of used) {
      const here = stays.filter((stay) => stay.column === column);
      const times = here.length || enquiries.filter((each) => each.column === column).length;
      const seconds = here.reduce((total, { start, end }) => total + end - start, 0);
      const item = appendBox(trail, columns[column].is_wait ? "wait" : "", { x: getMiddle(column) - left }, "li");
      const givesUp = ending?.kind === "gave_up" && column === stays.at(-1).column;
      const parts = [
        (times > 1 || !here.length) && `${times}×`,
        seconds > 0 && seconds < Infinity && formatSpan(seconds),
      ];
      item.append(
        createElement("span", "name", `${columns[column].title}: `),
        this.createFace(givesUp ? GAVE_UP_FACE : crowd.classifyScore((here.at(-1) ?? stays.at(-1)).after)),
        createElement("b", "", seconds < Infinity ? parts.filter(Boolean).join(" ") : "…"),
      );
    }
  }

  summarise(crowd, person) {
    const { ending, end, score, stays, isWhole } = person;
    if (!ending) return [translate("Still on the way when the simulation ends.")];
    const feeling = crowd.classifyScore(score) === BAD_FACE ? "Leaves dissatisfied." : "Leaves satisfied.";
    const lines = [
      isWhole
        ? formatMessage("after {time}", { time: formatSpan(end - stays[0].start) })
        : translate("Began before the simulation."),
      score === null ? "" : translate(feeling),
    ];
    const face = this.createFace(crowd.getFinalMood(person));
    return [face, createElement("b", "", ending.title), ...lines.map((line) => createElement("span", "", line))];
  }
}
