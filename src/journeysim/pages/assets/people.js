// Drawing of staff and customers, scaled to any box. Attentive staff show their faces, indifferent staff hide them, and
// customers have a face only if given a mood. A member of staff is in one of these states:
//   attentive     looks at the customer; a greeter waves
//   indifferent   hides behind papers; a greeter only points the way
//   missing       a black shutter; for a greeter, a confused customer at the door
//   lunch         a bowl on a black background
//   off           not rostered: an empty outline
//   broken        a machine with a red screen

// Draw a staffed window or a machine. `box` has x, y, w and h in CSS pixels.
function drawWindow(ctx, box, state, { isMachine = false, isPhone = false, mood = 1 } = {}) {
  const { x, y, w, h } = box;
  const middle = x + w / 2;
  const corner = 0.05 * Math.min(w, h);
  if (state === "missing") return drawShutter(ctx, box, isPhone);
  if (state === "off") return drawOutline(ctx, box, corner);
  if (state === "lunch") {
    drawBox(ctx, colours.shut, x, y, w, h, corner);
    return drawBowl(ctx, middle, y + 0.56 * h, Math.min(0.33 * w, 0.34 * h));
  }
  drawBox(ctx, state === "indifferent" ? colours.unlit : colours.lit, x, y, w, h, corner);
  if (isMachine) return drawMachine(ctx, box, state === "broken");
  const r = Math.min(0.34 * w, 0.27 * h);
  const desk = y + 0.8 * h;
  if (state === "indifferent") {
    drawHiddenHead(ctx, middle, desk - 1.85 * r, 0.85 * r, isPhone);
    drawPapers(ctx, middle, desk - 0.84 * r, r);
  } else {
    drawShoulders(ctx, middle, desk, r);
    drawFace(ctx, middle, desk - 1.56 * r, 0.92 * r, mood);
    if (isPhone) drawHeadset(ctx, middle, desk - 1.56 * r, 0.92 * r);
  }
  drawBox(ctx, colours.desk, x, desk, w, 0.2 * h, corner);
}

// Draw a small scene at the door or after a visit, as large as the box allows. `name` is a key of VIGNETTES:
//   greeter: "attentive", "indifferent" or "missing"
//   customer: "complains" (and is ignored), "is answered", "leaves in silence" or "tells friends"
// `listeners` is the number of friends in the last of these scenes.
function drawVignette(ctx, { x, y, w, h }, name, listeners = 3) {
  const scale = Math.min(w / 400, h / 300);
  ctx.save();
  ctx.translate(x + w / 2 - 200 * scale, y + h / 2 - 150 * scale);
  ctx.scale(scale, scale);
  VIGNETTES[name](ctx, listeners);
  ctx.restore();
}

// Each vignette is drawn on an area of 400 × 300 units.
const VIGNETTES = {
  attentive(ctx) {
    drawDoor(ctx, colours.lit);
    drawStandingFigure(ctx, 256, 258, colours.staff, { mood: 1, isWaving: true, isPointing: true });
  },
  indifferent(ctx) {
    drawDoor(ctx, colours.unlit);
    drawStandingFigure(ctx, 256, 258, colours.staff, { isHidden: true, isPointing: true });
    drawPapers(ctx, 256, 106, 46);
  },
  missing(ctx) {
    drawDoor(ctx, colours.unlit);
    drawStandingFigure(ctx, 208, 216, colours.waiting);
    drawText(ctx, "?", 320, 116, 190, { align: "center", weight: 900 });
  },
  complains(ctx) {
    drawWindow(ctx, { x: 240, y: 102, w: 152, h: 192 }, "attentive", { mood: -1 });
    drawStandingFigure(ctx, 80, 234, colours.unhappy);
    drawSpeechBubble(ctx, { x: 128, y: 8, w: 120, h: 100 }, colours.gave_up, [246, 150]);
    drawText(ctx, "!", 188, 62, 88, { colour: "#fff", align: "center", weight: 900 });
  },
  "is answered"(ctx) {
    drawWindow(ctx, { x: 240, y: 102, w: 152, h: 192 }, "attentive");
    drawStandingFigure(ctx, 80, 234, colours.waiting, { mood: 1 });
    drawSpeechBubble(ctx, { x: 150, y: 4, w: 130, h: 88 }, colours.staff, [290, 122]);
    const tick = [
      [186, 48],
      [206, 70],
      [246, 24],
    ];
    drawLine(ctx, tick, 15, "#fff");
  },
  "leaves in silence"(ctx) {
    drawWindow(ctx, { x: 240, y: 102, w: 152, h: 192 }, "attentive");
    drawDoor(ctx, null, 16, 12, 160);
    drawStandingFigure(ctx, 96, 234, colours.unhappy, { isHidden: true });
  },
  "tells friends"(ctx, listeners) {
    drawStandingFigure(ctx, 68, 234, colours.unhappy, { isWaving: true });
    const { size, getPosition } = layOutCrowd({ left: 150, top: 128, w: 250, h: 168 }, listeners, 168);
    for (let i = 0; i < listeners; i++) {
      const [x, y] = getPosition(i);
      drawBox(ctx, colours.unhappy, x - 0.34 * size, y, 0.68 * size, 0.46 * size, [0.3 * size, 0.3 * size, 0, 0]);
      drawFace(ctx, x, y - 0.18 * size, 0.27 * size, -1);
    }
    drawSpeechBubble(ctx, { x: 168, y: 12, w: 220, h: 90 }, colours.gave_up, [140, 126]);
    for (const x of [220, 278, 336]) drawDisc(ctx, "#fff", x, 57, 16);
  },
};

// Return the sprite of a customer. `impatience` (0 to 1) is the share of patience used up, which fills the figure like
// a thermometer. `number` is printed on the chest, and the `edge` colour separates neighbouring figures.
// A `mood` of 1 or -1 adds a smile or a frown.
function getPersonSprite(colour, radius, edge = colours.card, { impatience = 0, number = "", mood = 0 } = {}) {
  const level = Math.round(20 * Math.min(1, impatience)) / 20;
  return getSprite(`person ${colour} ${edge} ${level} ${number} ${mood}`, radius, (ctx, r) => {
    ctx.beginPath();
    ctx.arc(0, -0.56 * r, 0.47 * r, 0, 7);
    ctx.moveTo(-0.82 * r, 1.05 * r);
    ctx.lineTo(-0.82 * r, 0.72 * r);
    ctx.bezierCurveTo(-0.82 * r, -0.14 * r, 0.82 * r, -0.14 * r, 0.82 * r, 0.72 * r);
    ctx.lineTo(0.82 * r, 1.05 * r);
    ctx.closePath();
    ctx.lineWidth = (edge === colours.card ? 0.26 : 0.42) * r;
    ctx.strokeStyle = edge;
    ctx.stroke();
    ctx.fillStyle = colour;
    ctx.fill();
    ctx.save();
    ctx.clip();
    drawBox(ctx, colours.gave_up, -r, (1.05 - 2.1 * level) * r, 2 * r, 2.1 * level * r);
    ctx.restore();
    if (mood) {
      drawDisc(ctx, edge, 0, -0.38 * r, 0.76 * r);
      drawDisc(ctx, colour, 0, -0.38 * r, 0.7 * r);
      drawFeatures(ctx, 0, -0.58 * r, 0.74 * r, mood, mood < 0 ? "#fff" : INK);
    }
    if (!number) return;
    drawText(ctx, number, 0, 0.54 * r, 0.92 * r, { colour: "#fff", align: "center", weight: 900, edge: INK });
  });
}

// Return the sprite of a caller: a phone's answer button or hang-up button.
const getCallerSprite = (colour, radius, edge, isHungUp) =>
  getSprite(`caller ${colour} ${edge} ${isHungUp}`, radius, (ctx, r) => {
    drawDisc(ctx, edge, 0, 0, 1.15 * r);
    drawDisc(ctx, colour, 0, 0, r);
    if (!isHungUp) ctx.rotate(-0.7 * Math.PI);
    const ink = colour === colours.followed ? INK : colours.card;
    ctx.beginPath();
    ctx.moveTo(-0.5 * r, 0.1 * r);
    ctx.quadraticCurveTo(0, -0.36 * r, 0.5 * r, 0.1 * r);
    Object.assign(ctx, { lineCap: "round", lineWidth: 0.24 * r, strokeStyle: ink });
    ctx.stroke();
    for (const x of [-0.66 * r, 0.3 * r]) drawBox(ctx, ink, x, 0.02 * r, 0.36 * r, 0.28 * r, 0.1 * r);
  });

// Return the sprite of a visitor or a caller, depending on the map. `isOut` marks a customer who has left.
const getCustomerSprite = (map, colour, radius, edge = colours.card, isOut = false) =>
  map?.is_phone ? getCallerSprite(colour, 0.9 * radius, edge, isOut) : getPersonSprite(colour, radius, edge);

// Draw a face. `mood` ranges from -1 (frown) to 1 (smile).
function drawFace(ctx, x, y, r, mood, colour = colours.skin, ink = INK) {
  drawDisc(ctx, colour, x, y, r);
  ctx.beginPath();
  ctx.arc(x, y, r, Math.PI, 0);
  ctx.quadraticCurveTo(x, y - 0.55 * r, x - r, y);
  ctx.fillStyle = colours.hair;
  ctx.fill();
  drawFeatures(ctx, x, y, r, mood, ink);
}

// ---- parts of the figures

// Draw the eyes and mouth of a face.
function drawFeatures(ctx, x, y, r, mood, ink) {
  for (const side of [-1, 1]) drawDisc(ctx, ink, x + 0.38 * side * r, y + 0.08 * r, 0.14 * r);
  const corners = y + (0.55 - 0.11 * mood) * r;
  ctx.beginPath();
  ctx.moveTo(x - 0.4 * r, corners);
  ctx.quadraticCurveTo(x, y + (0.55 + 0.35 * mood) * r, x + 0.4 * r, corners);
  Object.assign(ctx, { lineCap: "round", lineWidth: 0.18 * r, strokeStyle: ink });
  ctx.stroke();
}

function drawShoulders(ctx, x, y, r) {
  ctx.beginPath();
  ctx.moveTo(x - 0.95 * r, y);
  ctx.bezierCurveTo(x - 0.95 * r, y - 0.9 * r, x + 0.95 * r, y - 0.9 * r, x + 0.95 * r, y);
  ctx.fillStyle = colours.staff;
  ctx.fill();
}

// Draw the back of a head, or the top of a head behind papers.
function drawHiddenHead(ctx, x, y, r, isPhone) {
  drawDisc(ctx, colours.hair, x, y, r);
  if (isPhone) drawHeadset(ctx, x, y, r);
}

function drawPapers(ctx, x, y, r) {
  drawBox(ctx, INK, x - 1.34 * r, y - 0.88 * r, 2.68 * r, 1.76 * r, 0.08 * r);
  for (const left of [-1.26, 0.04]) {
    drawBox(ctx, "#fff", x + left * r, y - 0.8 * r, 1.22 * r, 1.6 * r);
    for (const line of [-0.45, -0.05, 0.35])
      drawBox(ctx, "#8a8f94", x + (left + 0.2) * r, y + line * r, 0.82 * r, 0.1 * r);
  }
}

function drawHeadset(ctx, x, y, r) {
  ctx.beginPath();
  ctx.arc(x, y, 1.12 * r, Math.PI, 0);
  Object.assign(ctx, { lineWidth: 0.16 * r, strokeStyle: colours.desk });
  ctx.stroke();
  for (const side of [-1, 1])
    drawBox(ctx, colours.desk, x + 1.1 * side * r - 0.17 * r, y - 0.25 * r, 0.34 * r, 0.6 * r, 0.12 * r);
  const microphone = [
    [x + 1.1 * r, y + 0.3 * r],
    [x + 0.6 * r, y + 0.8 * r],
  ];
  drawLine(ctx, microphone, 0.14 * r, colours.desk);
}

function drawShutter(ctx, { x, y, w, h }, isPhone) {
  drawBox(ctx, colours.shut, x, y, w, h, 0.05 * h);
  for (let line = 0.14; line < 0.95; line += 0.145)
    drawBox(ctx, colours.slat, x + 0.05 * w, y + line * h, 0.9 * w, Math.max(1, 0.02 * h));
  const text = translate(isPhone ? "Absent" : "Closed");
  const maxSize = 1.25 * getMinFontSize();
  const size = maxSize * Math.min(1, (0.9 * w) / measureText(ctx, text, maxSize, 800));
  if (size < 0.36 * maxSize) return;
  drawBox(ctx, colours.shut, x, y + h / 2 - 0.72 * size, w, 1.4 * size);
  drawText(ctx, text, x + w / 2, y + 0.51 * h, size, { colour: colours.card, align: "center", weight: 800 });
}

function drawOutline(ctx, { x, y, w, h }, corner) {
  ctx.beginPath();
  ctx.roundRect(x, y, w, h, corner);
  Object.assign(ctx, { lineWidth: 0.5 * corner, strokeStyle: colours.off });
  ctx.stroke();
}

// Draw a plus sign on a window that the other side does not have.
function drawPlus(ctx, { x, y, w, h }) {
  const r = Math.min(0.24 * w, 0.15 * h);
  drawDisc(ctx, colours.staff, x + w - r, y + r, r);
  drawBox(ctx, "#fff", x + w - 1.6 * r, y + 0.85 * r, 1.2 * r, 0.3 * r);
  drawBox(ctx, "#fff", x + w - 1.15 * r, y + 0.4 * r, 0.3 * r, 1.2 * r);
}

function drawMachine(ctx, { x, y, w, h }, isBroken) {
  const r = Math.min(0.3 * h, 0.3 * w);
  const middle = x + w / 2;
  drawBox(ctx, colours.desk, middle - 0.8 * r, y + 0.12 * h, 1.6 * r, 0.88 * h, 0.2 * r);
  drawBox(ctx, isBroken ? colours.gave_up : colours.card, middle - 0.5 * r, y + 0.25 * h, r, 0.3 * h, 0.1 * r);
}

// Draw a steaming bowl of soup with chopsticks.
function drawBowl(ctx, x, y, r) {
  const [china, wood, soup, steam] = ["#e9533f", "#e5b25a", "#ffe9b0", "#b9b2a3"];
  for (const [from, to] of [
    [0.2, 1],
    [0.4, 1.25],
  ])
    drawLine(
      ctx,
      [
        [x + from * r, y],
        [x + to * r, y - 0.95 * r],
      ],
      0.11 * r,
      wood,
    );
  ctx.beginPath();
  ctx.arc(x, y, r, 0, Math.PI);
  ctx.fillStyle = china;
  ctx.fill();
  drawBox(ctx, china, x - 0.4 * r, y + 0.85 * r, 0.8 * r, 0.25 * r);
  ctx.beginPath();
  ctx.ellipse(x, y, r, 0.28 * r, 0, 0, 7);
  Object.assign(ctx, { fillStyle: soup, lineWidth: 0.1 * r, strokeStyle: "#fff" });
  ctx.fill();
  ctx.stroke();
  for (const side of [x - 0.5 * r, x - 0.05 * r]) {
    ctx.beginPath();
    ctx.moveTo(side, y - 0.4 * r);
    ctx.bezierCurveTo(side - 0.35 * r, y - 0.65 * r, side + 0.35 * r, y - 0.8 * r, side, y - 1.1 * r);
    Object.assign(ctx, { lineWidth: 0.12 * r, strokeStyle: steam });
    ctx.stroke();
  }
}

// Draw a standing person, with the feet at the bottom of a vignette.
function drawStandingFigure(ctx, x, h, colour, { mood = -1, isWaving, isPointing, isHidden } = {}) {
  const at = (dx, up) => [x + dx * h, 291 - up * h];
  for (const side of [-1, 1]) drawLine(ctx, [at(0.09 * side, 0.03), at(0.07 * side, 0.35)], 0.1 * h, colours.ink);
  drawBox(ctx, colour, ...at(-0.17, 0.66), 0.34 * h, 0.38 * h, 0.1 * h);
  const drawArm = (shoulder, hand) => {
    drawLine(ctx, [at(...shoulder), at(...hand)], 0.09 * h, colour);
    drawDisc(ctx, colours.skin, ...at(1.1 * hand[0], 1.03 * hand[1]), 0.06 * h);
  };
  if (isWaving) drawArm([0.13, 0.58], [0.31, 0.88]);
  if (isPointing) drawArm([-0.13, 0.58], [-0.35, 0.5]);
  if (isHidden) drawHiddenHead(ctx, ...at(0, 0.8), 0.17 * h);
  else drawFace(ctx, ...at(0, 0.82), 0.18 * h, mood);
}

function drawDoor(ctx, wall, x = 24, y = 36, w = 120) {
  if (wall) drawBox(ctx, wall, 0, 0, 400, 300, 10);
  drawBox(ctx, colours.desk, x, y, w, 294 - y, 5);
  drawBox(ctx, "#ffe9b0", x + 0.12 * w, y + 20, 0.76 * w, 274 - y);
}

// Draw a speech bubble whose tail points to `tip`.
function drawSpeechBubble(ctx, { x, y, w, h }, colour, tip) {
  drawBox(ctx, colour, x, y, w, h, 0.3 * h);
  const root = x + (tip[0] > x + w / 2 ? 0.7 : 0.3) * w;
  ctx.beginPath();
  for (const point of [[root - 24, y + 0.9 * h], tip, [root + 24, y + 0.9 * h]]) ctx.lineTo(...point);
  ctx.fill();
}
