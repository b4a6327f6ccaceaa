// The film's clock: slow while the customer with a name is there, quick before and after.

const SLOW_MOTION_SHARE = 0.52; // of the film, for the one with a name

// Returns the minutes that pass in a second at a time of day.
function makeSpeedFunction({ show: { from_min: begins, until_min: ends, seconds }, followed }, days) {
  const even = (ends - begins) / seconds;
  if (!followed) return () => even;
  const visits = days.map((day, side) => day.visits[followed.visits[side]]);
  const from = Math.max(begins, Math.min(...visits.map((visit) => visit.came)) - 2);
  const until = Math.min(ends, Math.max(...visits.map((visit) => visit.left)) + 3.5);
  const slow = (until - from) / (SLOW_MOTION_SHARE * seconds);
  const quick = (ends - begins - (until - from)) / ((1 - SLOW_MOTION_SHARE) * seconds);
  return (time) => (slow > even ? even : time >= from && time < until ? slow : quick);
}
