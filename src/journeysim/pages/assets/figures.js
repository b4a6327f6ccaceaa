// Drawing primitives: colours, shapes, text and crowds. Sprites are drawn once and cached.

const INK = "#18222c";
// The visit outcomes, followed by the people told about a bad visit.
const PILES = ["gave_up", "unhappy", "fine", "told_bad"];
const [GAVE_UP, UNHAPPY, FINE, TOLD_BAD] = [0, 1, 2, 3];
const PILE_LABELS = ["gave up", "dissatisfied", "satisfied", "heard a bad story"];
const FIGURE_PITCH = 0.86; // the distance between neighbours in a crowd, relative to their size
const colours = {};
const spriteCache = new Map();

function readColours() {
  const style = getComputedStyle(document.documentElement);
  const names = "ink soft card line desk off followed waiting lit unlit shut slat street skin hair staff baseline option";
  for (const name of [...names.split(" "), ...PILES]) colours[name] = style.getPropertyValue(`--${name}`).trim();
}

const getPileColour = (pile) => colours[PILES[pile]];

// Return the smallest font size that is legible from the back row: capitals are 1.5% of the page width.
const getMinFontSize = () => 0.215 * parseFloat(getComputedStyle(document.documentElement).fontSize);

// Return a cached canvas, rounded up to whole device pixels. Its `w` and `h` are its size in CSS pixels.
function getCachedCanvas(key, width, height, draw) {
  const scale = devicePixelRatio || 1;
  const name = `${key}/${width.toFixed(2)}/${height.toFixed(2)}/${scale}`;
  let canvas = spriteCache.get(name);
  if (!canvas) {
    canvas = document.createElement("canvas");
    Object.assign(canvas, { width: Math.ceil(width * scale), height: Math.ceil(height * scale) });
    Object.assign(canvas, { w: canvas.width / scale, h: canvas.height / scale });
    const ctx = canvas.getContext("2d");
    ctx.scale(scale, scale);
    draw(ctx, canvas);
    spriteCache.set(name, canvas);
  }
  return canvas;
}

// Return a cached square sprite. `draw` is called with the origin at the centre.
const getSprite = (key, radius, draw) =>
  getCachedCanvas(key, 4 * radius, 4 * radius, (ctx, { w }) => {
    ctx.translate(w / 2, w / 2);
    draw(ctx, radius);
  });

function drawSprite(ctx, sprite, x, y, size = sprite.w) {
  ctx.drawImage(sprite, x - size / 2, y - size / 2, size, size);
}

function drawBox(ctx, colour, x, y, width, height, corner = 0) {
  ctx.fillStyle = colour;
  if (!corner) return ctx.fillRect(x, y, width, height);
  ctx.beginPath();
  ctx.roundRect(x, y, width, height, corner);
  ctx.fill();
}

function drawDisc(ctx, colour, x, y, radius) {
  ctx.beginPath();
  ctx.arc(x, y, radius, 0, 7);
  ctx.fillStyle = colour;
  ctx.fill();
}

// Draw text, shrinking it if it is wider than `room`. `edge` is the colour of an outline around the letters.
function drawText(
  ctx,
  text,
  x,
  y,
  size,
  { colour = colours.ink, align = "left", base = "middle", weight = 700, edge = "", room = Infinity } = {},
) {
  size *= Math.min(1, room / measureText(ctx, text, size, weight));
  Object.assign(ctx, { font: `${weight} ${size}px ${fontFamily}`, textAlign: align, textBaseline: base });
  if (edge) {
    Object.assign(ctx, { lineWidth: 0.17 * size, strokeStyle: edge, lineJoin: "round" });
    ctx.strokeText(text, x, y);
  }
  ctx.fillStyle = colour;
  ctx.fillText(text, x, y);
}

function measureText(ctx, text, size, weight = 700) {
  ctx.font = `${weight} ${size}px ${fontFamily}`;
  return ctx.measureText(text).width;
}

// Draw a caption centred on `y`: black on yellow or, for a lost customer, white on the colour of `lostPile`.
function drawCaption(ctx, text, { x = 0, y, width, size, isCentred = false, lostPile = null }) {
  const room = Math.min(width - 1.1 * size, measureText(ctx, text, size, 800));
  const left = isCentred ? x + (width - room) / 2 : x + 0.55 * size;
  const [fill, colour] = lostPile === null ? [colours.followed, INK] : [getPileColour(lostPile), colours.card];
  drawBox(ctx, fill, left - 0.55 * size, y - 0.72 * size, room + 1.1 * size, 1.44 * size, 0.3 * size);
  drawText(ctx, text, left, y + 0.04 * size, size, { colour, weight: 800, room });
}

// Draw a large count above `y`, with its label below.
function drawCount(ctx, count, text, x, y, font, colour) {
  drawText(ctx, formatNumber(count), x - 0.08 * font, y - 0.45 * font, 3 * font, {
    colour,
    base: "alphabetic",
    weight: 800,
  });
  drawText(ctx, text, x, y + 1.05 * font, font, { colour, base: "alphabetic" });
}

// Return the largest figure size at which `count` people fit in a box, how many fill a row, and a function that gives
// each position.
function layOutCrowd({ left, top, w, h }, count, maxSize) {
  let size = Math.min(maxSize, h);
  while (size > 1 && Math.floor(w / (FIGURE_PITCH * size)) * Math.floor(h / size) < count) size *= 0.98;
  const perRow = Math.max(1, Math.floor(w / (FIGURE_PITCH * size)));
  const getPosition = (number) => [
    left + ((number % perRow) + 0.5) * FIGURE_PITCH * size,
    top + (Math.floor(number / perRow) + 0.5) * size,
  ];
  return { size, perRow, getPosition };
}

// Draw a large number with its baseline at `y` and its label to the right. Both shrink if they exceed `width`.
function drawNumber(ctx, text, words, y, font, colour, width = Infinity) {
  const size = 2.5 * font * Math.min(1, (0.55 * width) / measureText(ctx, text, 2.5 * font, 800));
  drawText(ctx, text, 0.5 * font, y, size, { colour, base: "alphabetic", weight: 800 });
  const w = measureText(ctx, text, size, 800);
  const room = width - w - 1.2 * font;
  drawText(ctx, words, 0.9 * font + w, y, font, { colour, base: "alphabetic", room });
}

// Draw a horizontal dashed reference line across the panel.
function drawDashedLine(ctx, y, width, font, colour) {
  ctx.setLineDash([0.45 * font, 0.35 * font]);
  const ends = [0.4 * font, width - 0.4 * font].map((x) => [x, y]);
  drawLine(ctx, ends, 0.12 * font, colour);
  ctx.setLineDash([]);
}

function drawLine(ctx, points, width, colour) {
  ctx.beginPath();
  for (const [x, y] of points) ctx.lineTo(x, y);
  Object.assign(ctx, { lineWidth: width, strokeStyle: colour, lineCap: "round", lineJoin: "round" });
  ctx.stroke();
}
