// What the screens are drawn with: colours, shapes, texts and crowds. Pictures are drawn once and copied.

const INK = "#18222c";
// Visitors by how their visit ended, and the people who are told of a bad one.
const PILES = ["gave_up", "unhappy", "fine", "told_bad"];
const [GAVE_UP, UNHAPPY, FINE, TOLD_BAD] = [0, 1, 2, 3];
const PILE_LABELS = ["gave up", "unhappy", "fine", "heard a bad story"];
const colours = {};
const spriteCache = new Map();

function readColours() {
  const style = getComputedStyle(document.documentElement);
  const names = "ink soft card line desk off followed waiting lit unlit shut slat street skin hair staff";
  for (const name of [...names.split(" "), ...PILES]) colours[name] = style.getPropertyValue(`--${name}`).trim();
}

const getPileColour = (pile) => colours[PILES[pile]];

// The smallest text that is read from the back row: its capitals have 1.5% of the picture's width.
const getMinFontSize = () => 0.215 * parseFloat(getComputedStyle(document.documentElement).fontSize);

// At least as large as asked for, in whole pixels of the screen; `wide` and `tall` are its size on the page.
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

// `draw` has the middle at 0, 0.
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

// Smaller than `size` where it has no `room`; `edge` is a colour around the letters.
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

// A subtitle: black on yellow or, where somebody was lost, white on the colour of their pile. `y` is its middle.
function drawCaption(ctx, text, { x = 0, y, width, size, isCentred = false, lostPile = null }) {
  const room = Math.min(width - 1.1 * size, measureText(ctx, text, size, 800));
  const left = isCentred ? x + (width - room) / 2 : x + 0.55 * size;
  const [fill, colour] = lostPile === null ? [colours.followed, INK] : [getPileColour(lostPile), colours.card];
  drawBox(ctx, fill, left - 0.55 * size, y - 0.72 * size, room + 1.1 * size, 1.44 * size, 0.3 * size);
  drawText(ctx, text, left, y + 0.04 * size, size, { colour, weight: 800, room });
}

// A number that is read from the back row, above `y`, and below it what it counts.
function drawCount(ctx, count, text, x, y, font, colour) {
  drawText(ctx, formatNumber(count), x - 0.08 * font, y - 0.45 * font, 3 * font, {
    colour,
    base: "alphabetic",
    weight: 800,
  });
  drawText(ctx, text, x, y + 1.05 * font, font, { colour, base: "alphabetic" });
}

// As many people as there is room for: the largest size at which `count` of them stand in a box.
function layOutCrowd({ left, top, w, h }, count, maxSize) {
  let size = Math.min(maxSize, h);
  while (size > 1 && Math.floor(w / (0.86 * size)) * Math.floor(h / size) < count) size *= 0.98;
  const perRow = Math.max(1, Math.floor(w / (0.86 * size)));
  const getPosition = (number) => [
    left + ((number % perRow) + 0.5) * 0.86 * size,
    top + (Math.floor(number / perRow) + 0.5) * size,
  ];
  return { size, getPosition };
}

// A large number that stands on `y`, and beside it what it counts.
function drawNumber(ctx, text, words, y, font, colour, width = Infinity) {
  drawText(ctx, text, 0.5 * font, y, 2.5 * font, { colour, base: "alphabetic", weight: 800 });
  const w = measureText(ctx, text, 2.5 * font, 800);
  const room = width - w - 1.2 * font;
  drawText(ctx, words, 0.9 * font + w, y, font, { colour, base: "alphabetic", room });
}

// A dashed line from side to side, to compare heights with.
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
