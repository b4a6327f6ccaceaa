// The stories, at two scales that share no mark. A row of diamonds counts the stories in the whole market. Below it,
// the town is one neighbourhood, with a dot for each person, in which a single story passes from person to person.
// A hearing's sender is -1 if the story comes from outside the neighbourhood.

const BLOCK_SIDE = 8;
const MAX_MARKS_TODAY = 16;
const MARKS_SHARE = 0.35; // the part of the picture's height that the diamonds take
const HOP_SHARE = 0.25; // the part of a story's turn that it takes to reach a listener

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

// Return the position of each person in a box, and the radius of a person.
function layOutTown(people, { top, w, h }) {
  const homes = Array.from({ length: people }, (_, person) => findHome(person));
  const [columns, rows] = [0, 1].map((axis) => 1 + Math.max(...homes.map((home) => home[axis])));
  const [across, down] = [w / (columns + 0.8), h / (rows + 0.3)];
  const positions = homes.map(([x, y]) => [(x + 0.65 + 0.5 * (y % 2)) * across, top + (y + 0.65) * down]);
  return { positions, radius: 0.42 * Math.min(across, down) };
}

const getStoryColour = () => (state.sign < 0 ? colours.unhappy : colours.fine);

// Draw a diamond, which is ringed if only the what-if has it, and hollow if only today has it.
function drawStoryMark(ctx, [x, y], radius, { isHollow, isRinged }) {
  ctx.beginPath();
  for (const turn of [0, 1, 2, 3]) ctx.lineTo(x + radius * [0, 1, 0, -1][turn], y + radius * [-1, 0, 1, 0][turn]);
  ctx.closePath();
  const strokeStyle = isRinged ? colours.ink : getStoryColour();
  Object.assign(ctx, { fillStyle: getStoryColour(), strokeStyle, lineWidth: 0.25 * radius });
  if (!isHollow) ctx.fill();
  ctx.stroke();
}

const countTold = (market) => (state.sign < 0 ? market.told_bad : market.told_good);

// Return a town's hearings of the sign on show, story by story. Stories that begin in the neighbourhood come first.
function listHearings({ stories, story_ids: ids }) {
  const hearings = stories
    .flatMap((rows, month) =>
      rows.map(([sender, recipient, sign, depth], i) => ({
        sender,
        recipient,
        sign,
        depth,
        month,
        story: ids[month][i],
      })),
    )
    .filter(({ sign }) => sign === state.sign);
  const local = new Set(hearings.filter(({ sender, depth }) => sender >= 0 && depth === 1).map(({ story }) => story));
  return hearings.sort((a, b) => local.has(b.story) - local.has(a.story) || a.story - b.story || a.depth - b.depth);
}

// Return the number of diamonds and the town's hearings, for today's market and, if it is known, the what-if's.
// Each diamond stands for `unit` hearings in the market.
function describeTowns(markets) {
  const today = countTold(markets[0]);
  const unit = chooseRoundUnit((each) => today / each <= MAX_MARKS_TODAY);
  const marks = markets.map((each) => roundLikeToday(countTold(each) / unit, today / unit));
  const all = markets.map(({ town }) => listHearings(town));
  const told = all.map((hearings) => new Set(hearings.map(({ story }) => story)));
  // The stories that make the difference come first.
  const isCommon = (story) => told.every((each) => each.has(story));
  const stories = [...new Set(told.toReversed().flatMap((each) => [...each]))];
  return { all, unit, marks, stories: stories.sort((a, b) => isCommon(a) - isCommon(b)) };
}

// Return the hearings of the story that is being followed, in one row.
function listFollowed({ town: { all, stories }, row }) {
  const story = stories.at(Math.floor(state.story) % stories.length);
  return (all[Number(row !== "today")] ?? []).filter((each) => each.story === story);
}

function drawTown(card, { town: { people } }) {
  const { ctx, width, height, isToday } = card;
  const { marks } = card.town;
  const [own, top] = [marks[Number(!isToday)], MARKS_SHARE * height];
  const box = { left: 0, top: 0, w: width, h: 0.9 * top };
  const { size, getPosition } = layOutCrowd(box, Math.max(...marks), 4 * getRem());
  for (let i = 0; i < Math.max(own, marks[0]); i++)
    drawStoryMark(ctx, getPosition(i), 0.34 * size, { isHollow: i >= own, isRinged: i >= marks[0] });

  drawBox(ctx, colours.street, 0, top, width, height - top, 0.6 * getRem());
  const { positions, radius } = layOutTown(people, { top, w: width, h: height - top });
  for (const position of positions) drawDisc(ctx, colours.off, ...position, 0.45 * radius);
  const followed = listFollowed(card);
  const elapsed = state.isPlaying ? (state.story - Math.floor(state.story)) / HOP_SHARE : Infinity;
  for (const { sender, recipient, depth } of followed) {
    const travelled = Math.min(1, elapsed - Number(depth > 1));
    if (travelled <= 0) continue;
    const to = positions[recipient];
    const from = positions[sender] ?? [to[0], top]; // a story from outside the neighbourhood drops in from above
    const at = from.map((start, axis) => start + travelled * (to[axis] - start));
    ctx.setLineDash(depth > 1 ? [0.1 * radius, 0.4 * radius] : []);
    drawLine(ctx, [from, at], 0.14 * radius, colours.desk);
    if (travelled === 1) drawDisc(ctx, colours.desk, ...to, 0.65 * radius);
  }
  ctx.setLineDash([]);
  const teller = followed.find(({ sender, depth }) => sender >= 0 && depth === 1);
  if (teller) drawSprite(ctx, getFaceSprite(state.sign, 1.5 * radius), ...positions[teller.sender]);
  setText(card.story, describeStory(followed));
}

function describeStory(hearings) {
  if (!hearings.length) return translate("Nobody here hears this story.");
  const first = hearings.filter(({ depth }) => depth === 1).length;
  const counts = { month: hearings[0].month + 1, first, later: hearings.length - first };
  const sentence = counts.later
    ? "Month {month}: heard here by {first} at first hand, and by {later} from others (dotted)."
    : "Month {month}: heard here by {first}, at first hand.";
  return formatMessage(sentence, counts);
}

// Return the legend of a card as [class, text] pairs. Today's card explains the marks, and the other the difference.
function listTownKeys({ isToday, town: { unit, marks } }) {
  if (isToday)
    return [
      ["mark", `= ${formatNumber(unit)}`],
      ["person", translate("= 1 listener")],
    ];
  if (marks[1] === marks[0]) return [];
  return [marks[1] > marks[0] ? ["ringed", translate("more than today")] : ["hollow", translate("fewer than today")]];
}

function followStory(number) {
  Object.assign(state, { story: number, isPlaying: false });
  render();
}
