// The follow-up quiz for a week later: five questions from the lessons shown, with the audience's original votes. It is
// a single file for phones and for printing, with the answers overleaf. The file is created and saved locally; nothing
// is uploaded.

const QUIZ_QUESTIONS = 5;
const TYPICAL_DAY_QUESTIONS = [
  "{changed}: how many customers give up on a typical day?",
  "{changed}: how many customers go home dissatisfied on a typical day?",
  "{changed}: how many customers go home satisfied on a typical day?",
  "{changed}: how many people hear a bad story on a typical day?",
];

const sumVotes = (room) => room.reduce((all, hands) => all + hands, 0);
const formatApproximate = (number) => formatMessage("about {n}", { n: formatNumber(number) });

// Add the lesson's title, because a week later the audience will not remember which lesson a question belongs to.
const prefixLessonTitle = (lessonData, text) =>
  `${lessonData.lesson}${lessonData.language === "zh" ? "。" : ". "}${text}`;

// Return a lesson's quiz questions, most important first. `room` holds the number of votes for each guess.
function buildLessonQuestions(lessonData) {
  const questions = [
    {
      ask: lessonData.ask,
      guesses: lessonData.guesses,
      right: lessonData.right,
      answer: lessonData.reveal,
      room: tallyVotes(`${lessonData.key}/day`, lessonData.guesses),
    },
  ];
  if (lessonData.year?.right) {
    const { ask, guesses, right, text } = lessonData.year;
    const room = tallyVotes(`${lessonData.key}/year`, guesses);
    questions.push({
      ask: prefixLessonTitle(lessonData, ask),
      guesses: guesses.map(formatApproximate),
      right,
      answer: text,
      room,
    });
  }
  if (lessonData.page === "case") {
    const faults = FAULT_KEYS.map((key) => translate(FAULT_LABELS[key]));
    const { contacts } = lessonData.sides[0].cases[0];
    const asked = contacts.map(({ fault }, i) => ({
      ask: prefixLessonTitle(lessonData, describeContact(contacts, i + 1, false)),
      guesses: faults,
      right: FAULT_KEYS.indexOf(fault) + 1,
      room: tallyVotes(`${lessonData.key}/fault ${i + 1}`, faults),
    }));
    // Ask last about contacts that were nobody's fault.
    return [...questions, ...asked.sort((a, b) => (a.right === 3) - (b.right === 3))];
  }
  const typicalCount = lessonData.usual_day?.[1];
  if (typicalCount > 2) {
    const ask = formatMessage(TYPICAL_DAY_QUESTIONS[PILES.indexOf(lessonData.show.pile)], {
      changed: lessonData.sides[1].name,
    });
    questions.push({
      ask,
      guesses: [0.3, 1, 2, 4].map((factor) => formatApproximate(Number((factor * typicalCount).toPrecision(1)))),
      right: 2,
      room: [],
    });
  }
  return questions;
}

// Select one question from every lesson before a second from any, preferring questions that the audience got wrong.
function selectQuizQuestions() {
  const shown = listLessons(state.language).filter(({ key }) => state.shown.includes(key));
  const all = (shown.length ? shown : [lesson]).flatMap((lessonData) =>
    buildLessonQuestions(lessonData).map((question, rank) => ({ ...question, rank })),
  );
  const getShareCorrect = ({ room, right }) => (room[right - 1] ?? 0) / Math.max(1, sumVotes(room));
  return all.sort((a, b) => a.rank - b.rank || getShareCorrect(a) - getShareCorrect(b)).slice(0, QUIZ_QUESTIONS);
}

const escapeHtml = (text) => text.replaceAll("*", "").replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

// Wrap each phrase in a span, so that Chinese text breaks at punctuation where possible.
const wrapPhrases = (text) => escapeHtml(text).replace(/[^，。？！；：]+[，。？！；：]*/g, "<span>$&</span>");

// Return a sentence about the audience's most popular guess, or an empty string if no votes were counted.
function describeVotes({ room, guesses }) {
  const [all, topGuess] = [sumVotes(room), room.indexOf(Math.max(...room))];
  const values = { guess: guesses[topGuess], n: room[topGuess], all };
  return all ? formatMessage("Most popular guess: {guess} ({n} of {all})", values) : "";
}

function renderQuizPage(questions) {
  const title = escapeHtml(translate("A week later: what do you remember?"));
  const sections = questions.map((question, number) => {
    const { ask, guesses, right, answer = "" } = question;
    const buttons = guesses.map(
      (guess, i) => `<button${i + 1 === right ? " data-right" : ""}>${escapeHtml(guess)}</button>`,
    );
    const explanation = [answer, describeVotes(question)].filter(Boolean).map(escapeHtml).join("<br>");
    return `<section><small>${number + 1}/${questions.length}</small><h2>${wrapPhrases(ask)}</h2>${buttons.join("")}<p>${explanation}</p></section>`;
  });
  return `<!doctype html>
<html lang="${document.documentElement.lang}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>
body { max-width: 30em; margin: auto; padding: 1em; font: 16px/1.35 system-ui, "PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", sans-serif; color: #18222c; }
h2 { font-size: 1.3em; text-wrap: balance; } h2 span { display: inline-block; } section { margin-bottom: 3em; break-inside: avoid; }
button { display: block; width: 100%; margin: .5em 0; padding: .8em; border: 2px solid #18222c; border-radius: .6em; background: #fff; color: inherit; font: inherit; text-align: left; }
section:not(.told) p, aside { display: none; }
.told [data-right] { background: #18222c; color: #fff; } .told [data-right]::before { content: "✓ "; } .told .mine { outline: 4px solid #ffc81e; }
@media print {
  * { print-color-adjust: exact; } body { max-width: none; font-size: 13px; } section { margin-bottom: 1.4em; } output { display: none; }
  button { display: inline-block; width: auto; margin: 0 .4em 0 0; padding: .3em .8em; } aside { display: block; break-before: page; }
}
</style>
<h1>${title}</h1>${sections.join("")}<h1><output></output></h1>
<aside><h1>${escapeHtml(translate("Answers"))}</h1>${sections.join("").replaceAll("<section>", '<section class="told">')}</aside>
<script>let right = 0, done = 0;
for (const section of document.querySelectorAll("section")) section.onclick = ({ target }) => {
  if (target.tagName !== "BUTTON" || section.className) return;
  section.className = "told"; target.className = "mine";
  right += "right" in target.dataset; done += 1;
  document.querySelector("output").textContent = done === ${questions.length} ? right + " / " + done : "";
};<\/script>`;
}

function saveQuiz() {
  const link = createElement("a");
  link.href = URL.createObjectURL(new Blob([renderQuizPage(selectQuizQuestions())], { type: "text/html" }));
  link.download = "quiz.html";
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1e4);
}
