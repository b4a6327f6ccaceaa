// A year's bad stories on both sides: each teller passes theirs to the listeners around them.

const MAX_TELLERS = 12; // per side
const MAX_LISTENERS = 240;
const TELLING_SHARE = 0.3; // the part of the playback in which one story spreads

// Return the number of stories, told or heard, for which one figure stands.
function getStoriesPerFigure({ told, heard }) {
  const least = Math.max(1, Math.max(...told) / MAX_TELLERS, Math.max(...heard) / MAX_LISTENERS);
  const power = 10 ** Math.floor(Math.log10(least));
  return Math.ceil(least / power) * power;
}

function drawStory(ctx, centre, radius, listeners, progress) {
  const size = radius * Math.min(0.17, 2.2 / listeners);
  for (let i = 0; i < listeners; i++) {
    const [angle, travelled] = [(2 * Math.PI * i) / listeners, clampShare(2 * progress - i / listeners)];
    const getPoint = (share) => [Math.sin, Math.cos].map((along, axis) => centre[axis] + share * radius * along(angle));
    drawLine(ctx, [centre, getPoint(0.6 * travelled)], 0.025 * radius, colours.told_bad);
    drawSprite(ctx, getPersonSprite(travelled < 1 ? colours.off : colours.told_bad, size), ...getPoint(0.76));
  }
  drawFace(ctx, ...centre, 0.27 * radius, -1);
}

// Draw both sides after a share of the year.
function drawStories(panels, stories, progress) {
  const unit = getStoriesPerFigure(stories);
  const tellers = stories.told.map((count) => count && Math.max(1, Math.round(count / unit)));
  panels.forEach(({ ctx, width, height }, side) => {
    const font = getMinFontSize();
    const [told, heard] = [stories.told, stories.heard].map((counts) => formatNumber(progress * counts[side]));
    ctx.clearRect(0, 0, width, height);
    drawNumber(ctx, heard, translate("bad stories heard"), 2.3 * font, font, getCountColour(TOLD_BAD, side), width);
    const source = formatMessage("from {n} bad stories told", { n: told });
    drawText(ctx, source, 0.5 * font, 3.4 * font, font, { colour: colours.soft, room: width - font });
    const box = { left: 0.5 * font, top: 4.2 * font, w: width - font, h: height - 4.4 * font };
    const { size, getPosition } = layOutCrowd(box, Math.max(...tellers), 8 * font);
    const countListeners = (number) => Math.round(((stories.heard[side] / unit) * number) / tellers[side]);
    for (let i = 0; i < tellers[side]; i++) {
      const elapsed = (progress - ((1 - TELLING_SHARE) * i) / tellers[side]) / TELLING_SHARE;
      if (elapsed > 0) drawStory(ctx, getPosition(i), 0.44 * size, countListeners(i + 1) - countListeners(i), elapsed);
    }
  });
}
