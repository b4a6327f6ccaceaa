// The followed customer's visit to both branches, step by step, and its outcome.

const PERSON_SECONDS = 6;
const MIN_SHOWN_WAIT_MIN = 2.5; // shorter waits are not shown

// Return the pictures of a visit, each as a function that draws into a box.
function buildStoryboard(visit) {
  const story = visit.steps.flatMap(({ touchpoint, queue, group, joined, started, extra, indifferent }) => {
    const wait = Math.round(started - joined);
    const isVisible = group >= 0 && queue >= 0 && !map.back[touchpoint]; // one picture for a whole conversation
    return [
      wait >= MIN_SHOWN_WAIT_MIN && ((ctx, box) => drawWait(ctx, box, wait, extra > 0)),
      isVisible && ((ctx, box) => cause.drawStaff(ctx, box, group, cause.getEncounterState(group, indifferent))),
    ].filter(Boolean);
  });
  return [...story, (ctx, box) => drawOutcome(ctx, box, visit)];
}

function drawWait(ctx, { x, y, w, h }, minutes, hasExtraWait) {
  const font = getMinFontSize();
  const r = Math.min(0.22 * w, 0.36 * (h - font));
  drawSprite(ctx, getCustomerSprite(map, colours.followed, r, colours.ink), x + w / 2, y + (h - font) / 2);
  const text = formatMessage("{n} min", { n: minutes });
  drawText(ctx, text, x + w / 2, y + (h + 0.7 * font) / 2 + 1.2 * r, font, { align: "center", weight: 800 });
  if (!hasExtraWait) return;
  drawExtraWaitMark(ctx, [x + w / 2, y + (h - font) / 2, r]);
  drawText(ctx, translate("Extra wait"), x + w / 2, y + (h - 2 * font) / 2 - 1.2 * r, font, { align: "center", room: w });
}

function drawOutcome(ctx, box, { pile, told, isAnswered }) {
  if (told || isAnswered) return drawVignette(ctx, box, told ? "tells friends" : "is answered", told);
  const { x, y, w, h } = box;
  const mood = pile === FINE ? 1 : -1;
  drawFace(ctx, x + w / 2, y + h / 2, 0.45 * Math.min(w, h), mood, colours.followed);
}

// Draw both visits as picture stories. `progress` is the share of the longer story revealed so far.
function drawFollowedCustomer(panels, followed, days, pile, progress) {
  const visits = days.map((day, side) => day.visits[followed.visits[side]]);
  const stories = visits.map(buildStoryboard);
  const longest = Math.max(...stories.map((story) => story.length));
  const rows = longest > 3 ? 2 : 1; // keeps the pictures as large as possible
  const perRow = Math.ceil(longest / rows);
  panels.forEach(({ ctx, width, height }, side) => {
    const font = getMinFontSize();
    const [w, h] = [width / perRow, (height - 2.5 * font) / rows]; // leaves space for the caption
    const pictureHeight = Math.min(0.94 * h, 1.2 * w);
    ctx.clearRect(0, 0, width, height);
    stories[side].slice(0, Math.round(progress * longest)).forEach((draw, i) => {
      const y = Math.floor(i / perRow) * h + (h - pictureHeight) / 2;
      draw(ctx, { x: ((i % perRow) + 0.04) * w, y, w: 0.92 * w, h: pictureHeight });
    });
    if (stories[side].length > Math.round(progress * longest)) return;
    const visit = visits[side];
    const lostPile = visit.pile === FINE ? null : visit.pile;
    const text = formatVisitCaption(getOutcomeTemplate(visit, pile), followed.name, visit);
    drawCaption(ctx, text, { y: height - 1.3 * font, width, size: 1.35 * font, isCentred: true, lostPile });
  });
}
