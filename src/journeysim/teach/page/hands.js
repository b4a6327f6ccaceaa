// Audience votes. Each press of a number key counts one raised hand. Votes are stored by question and reused in the
// quiz.

const getVotes = (question) => state.hands[question] ?? [];
const tallyVotes = (question, guesses) =>
  guesses.map((_, i) => getVotes(question).filter((number) => number === i + 1).length);

function addVote(question, number) {
  state.hands[question] = [...getVotes(question), number];
}

function undoVote(question) {
  state.hands[question] = getVotes(question).slice(0, -1);
}

// Return one button per guess, showing its votes. `right` is the number of the right guess, or null until it is
// revealed.
function buildGuessButtons(question, guesses, right, choose) {
  return tallyVotes(question, guesses).map((count, i) => {
    const isRight = i + 1 === right;
    const button = createElement("button", right === null ? "" : isRight ? "right" : "other");
    button.append(
      createElement("b", "", i + 1),
      createElement("span", "", isRight ? `✓ ${guesses[i]}` : guesses[i]),
      createElement("em", "", count || ""),
    );
    button.onclick = () => choose(i + 1);
    return button;
  });
}
