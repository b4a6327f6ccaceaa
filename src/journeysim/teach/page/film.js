// Playback speed: slow while the followed customer is in the branch, and fast before and after.

const SLOW_MOTION_SHARE = 0.52; // share of the playback time spent on the followed customer

// Return a function that maps a time of day to the playback speed, in simulated minutes per second.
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
