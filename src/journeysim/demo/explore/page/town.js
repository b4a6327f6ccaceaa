// The town: a neighbourhood of the simulated market, in which good and bad stories pass from person to person.
// A story is [sender, recipient, sign, depth]. The sender is -1 if the story comes from outside the neighbourhood.

const BLOCK_SIDE = 8;
const HOP_MONTHS = 0.35; // the part of a month that a story takes to travel
const TRAIL_MONTHS = 3; // how long the path of a story stays visible

// Return a person's [column, row]. People with adjacent numbers know each other, and a Hilbert curve keeps them close.
function findHome(person) {
  let [x, y] = [0, 0];
  for (let side = 1, rest = person % BLOCK_SIDE ** 2; side < BLOCK_SIDE; side *= 2, rest >>= 2) {
    const right = 1 & (rest >> 1);
    const down = 1 & (rest ^ right);
    if (!down) [x, y] = right ? [side - 1 - y, side - 1 - x] : [y, x];
    [x, y] = [x + side * right, y + side * down];
  }
  return [x + BLOCK_SIDE * Math.floor(person / BLOCK_SIDE ** 2), y];
}

// Return the position of each person in a picture, and the radius of a person.
function layOutTown(people, width, height) {
  const homes = Array.from({ length: people }, (_, person) => findHome(person));
  const [columns, rows] = [0, 1].map((axis) => 1 + Math.max(...homes.map((home) => home[axis])));
  const [across, down] = [width / (columns + 0.8), height / (rows + 0.3)];
  const positions = homes.map(([column, row]) => [(column + 0.65 + 0.5 * (row % 2)) * across, (row + 0.65) * down]);
  return { positions, radius: 0.42 * Math.min(across, down) };
}

function drawDiamond(ctx, colour, x, y, radius) {
  ctx.beginPath();
  for (const [dx, dy] of [
    [0, -1],
    [1, 0],
    [0, 1],
    [-1, 0],
  ])
    ctx.lineTo(x + dx * radius, y + dy * radius);
  ctx.fillStyle = colour;
  ctx.fill();
}

// Draw a story as a diamond if it is bad, and as a disc of the same area if it is good.
function drawStoryMark(ctx, sign, x, y, radius) {
  if (sign < 0) drawDiamond(ctx, colours.unhappy, x, y, 1.25 * radius);
  else drawDisc(ctx, colours.waiting, x, y, radius);
}

// Replay the stories up to a time in months. Return the sign of the last story that each person heard, and the stories
// whose paths are still visible, with the bad ones last.
function replayStories({ people, stories }, time) {
  const lastHeard = new Array(people).fill(0);
  const recent = [];
  stories.slice(0, Math.ceil(time)).forEach((ofMonth, month) => {
    const opacity = Math.min(1, 2 * (month + TRAIL_MONTHS + 0.5 - time));
    for (const [sender, recipient, sign, depth] of ofMonth) {
      const travelled = Math.min(1, (time - month) / HOP_MONTHS - Number(depth > 1));
      if (travelled === 1) lastHeard[recipient] = sign;
      if (travelled > 0 && opacity > 0) recent.push({ sender, recipient, sign, depth, travelled, opacity });
    }
  });
  return { lastHeard, recent: recent.sort((a, b) => b.sign - a.sign) };
}

function drawTown({ ctx, width, height }, town, time) {
  const { positions, radius } = layOutTown(town.people, width, height);
  const { lastHeard, recent } = replayStories(town, time);
  ctx.globalAlpha = 0.75;
  positions.forEach((position, person) => {
    if (lastHeard[person]) drawStoryMark(ctx, lastHeard[person], ...position, 0.62 * radius);
    else drawDisc(ctx, colours.off, ...position, 0.35 * radius);
  });
  for (const { sender, recipient, sign, travelled, opacity } of recent) {
    const to = positions[recipient];
    // A story from outside the neighbourhood drops in from above and leaves no path.
    const from = positions[sender] ?? [to[0], to[1] - 4 * radius];
    const at = from.map((start, axis) => start + travelled * (to[axis] - start));
    ctx.globalAlpha = opacity;
    if (sender >= 0)
      drawLine(ctx, [from, at], (sign < 0 ? 0.34 : 0.2) * radius, sign < 0 ? colours.unhappy : colours.waiting);
    drawStoryMark(ctx, sign, ...at, (travelled < 1 ? 0.9 : 0.62) * radius);
  }
  // The customers who tell others about their own visit have faces.
  const firstHand = recent.filter(({ sender, depth }) => sender >= 0 && depth === 1);
  for (const [sender, { sign, opacity }] of new Map(firstHand.map((story) => [story.sender, story]))) {
    ctx.globalAlpha = opacity;
    drawSprite(ctx, getFaceSprite(sign, (sign < 0 ? 1.5 : 1.35) * radius), ...positions[sender]);
  }
  ctx.globalAlpha = 1;
}
