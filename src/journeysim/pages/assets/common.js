// Helpers for all pages. The scripts in this folder use nothing that a page defines.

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

const pageWording = { language: "en", alternatives: {} };

// Choose the page's language, and any English sentences that replace the usual ones before they are translated.
function setWording(language, alternatives = {}) {
  Object.assign(pageWording, { language, alternatives });
  document.documentElement.lang = language === "zh" ? "zh-CN" : language;
}

function translate(text) {
  const message = pageWording.alternatives[text] ?? text;
  return pageData.words[pageWording.language]?.[message] ?? message;
}

const numberFormats = []; // by number of decimals; English and Chinese write numbers alike

function formatNumber(number, decimals = 0) {
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  numberFormats[decimals] ??= new Intl.NumberFormat("en", { ...digits, roundingMode: "halfEven" });
  // Round the exact binary value, as Python does for the answer.
  return numberFormats[decimals].format(Number(number).toFixed(30));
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
