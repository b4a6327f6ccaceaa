// A bar chart of 20 simulated days, which shows that the difference is not just random variation.

// Draw one bar per day for each side, with a dashed line at that side's median.
function drawDays(panels, counts, medians, pile) {
  const maxCount = Math.max(...counts.flat(), 1);
  panels.forEach(({ ctx, width, height }, side) => {
    const font = getMinFontSize();
    const left =
      0.9 * font +
      Math.max(
        measureText(ctx, formatNumber(maxCount), 3 * font, 800),
        measureText(ctx, translate(PILE_LABELS[pile]), font),
      );
    const each = (width - left - 0.5 * font) / counts[side].length;
    const y = (count) => height - 0.4 * font - (count / maxCount) * (height - 1.2 * font);
    ctx.clearRect(0, 0, width, height);
    counts[side].forEach((count, day) =>
      drawBox(ctx, getCountColour(pile, side), left + (day + 0.1) * each, y(count), 0.8 * each, y(0) - y(count)),
    );
    const level = y(medians[side]);
    drawDashedLine(ctx, level, width, font, colours.ink);
    const labelY = Math.min(height - 1.4 * font, Math.max(2.8 * font, level));
    drawCount(ctx, medians[side], translate(PILE_LABELS[pile]), 0.4 * font, labelY, font, getCountColour(pile, side));
  });
}
