// Helpers for the trainer's page and the what-if page. Each page defines its own `translate` and `formatNumber`.

const $ = (selector) => document.querySelector(selector);
const pageData = JSON.parse($("#document").textContent);
const fontFamily = getComputedStyle(document.body).fontFamily;
const reducedMotionQuery = matchMedia("(prefers-reduced-motion: reduce)");

function createElement(name, className = "", text = "") {
  const node = document.createElement(name);
  if (className) node.className = className;
  node.textContent = text;
  return node;
}

function setText(node, text) {
  if (node.textContent !== String(text)) node.textContent = text;
}

// A Chinese character and a name in Latin letters that meet at a null character; see `LabelledTemplate`.
const SCRIPT_CHANGE = /\p{sc=Han}\**\0[\d *]*\p{sc=Latin}|\p{sc=Latin}[\d )*]*\0\**\p{sc=Han}/u;

// Translate a sentence and fill in its placeholders in one pass, so that braces in a name stay text.
const formatMessage = (text, values) =>
  translate(text)
    .split(/\{(\w+)\}/)
    .map((part, i) => (i % 2 ? String(values[part] ?? `{${part}}`) : part))
    .reduce((left, right) => left + (SCRIPT_CHANGE.test(`${left}\0${right}`) ? " " : "") + right);

// Resize a canvas to fill a box at the screen's resolution, and return its size in CSS pixels.
function fitCanvas(canvas, box) {
  const scale = devicePixelRatio || 1;
  const { width, height } = box.getBoundingClientRect();
  Object.assign(canvas, { width: Math.round(width * scale), height: Math.round(height * scale) });
  canvas.getContext("2d").setTransform(scale, 0, 0, scale, 0, 0);
  return { width, height };
}
