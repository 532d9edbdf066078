// Lists answers: by a paper's code, by their words, or by their state, such as the disagreements.
import { byId, choice, counted, element, focusAnswer, linkByArrows, setText } from "./dom.js";
import { isCode, labelOf } from "./points.js";
/** @import { Answer } from "./points.js" */
/** @import { Sitting } from "./sitting.js" */

const MOST_LISTED = 200;

/** @type {Record<string, (sitting: Sitting, answer: Answer) => boolean>} */
const FILTERS = {
  "all": () => true,
  "unmarked in your share": (sitting, answer) => sitting.open.has(answer),
  "begun, not done": (sitting, answer) => sitting.isBegun(answer),
  "marked by you": (sitting, answer) => sitting.markOf(answer).done,
  "marked by nobody": (sitting, answer) => !isCode(answer) && !sitting.ledger.opinions(answer).length,
  "code not reviewed in your share": (sitting, answer) => sitting.unreviewed.has(answer),
  "code whose mark has lapsed": (sitting, answer) => sitting.ledger.lapsed(answer).length > 0,
  "flagged": (sitting, answer) => sitting.ledger.flaggedBy(answer).length > 0,
  "disagreements": (sitting, answer) => sitting.disputed.has(answer),
};

const bareCode = (code) => code.toLowerCase().replace(/[\s-]/g, "");

/** A whole code finds only its own answers. @param {Sitting} sitting @param {string} query */
function matching(sitting, query) {
  const answers = sitting.ledger.data.answers.filter((answer) => FILTERS[byId("filter").value](sitting, answer));
  const code = bareCode(query);
  if (!code) return answers;
  const exact = answers.filter((answer) => bareCode(answer.code) === code);
  const hasWords = (answer) => `${isCode(answer) ? answer.source : answer.text}\n${sitting.markOf(answer).remark}`.toLowerCase().includes(query);
  return exact.length ? exact
    : answers.filter((answer) => bareCode(answer.code).includes(code) || bareCode(labelOf(answer)).startsWith(code) || hasWords(answer));
}

/** @param {Sitting} sitting @param {Answer} answer @param {boolean} settling */
function outcomeText(sitting, answer, settling) {
  const { ledger } = sitting;
  if (settling) return ledger.opinions(answer).map(({ marker, points }) => `${marker}: ${points}`).join(", ");
  const mark = sitting.markOf(answer);
  const points = mark.done ? `, you gave ${ledger.points(ledger.questionOf(answer), mark)}` : "";
  const flags = ledger.flaggedBy(answer).join(", ");
  return sitting.stateOf(answer) + points + (flags && `, flagged by ${flags}`);
}

/** Lists the widest disagreement first, or else the answers to the present question. @param {Sitting} sitting */
function listAnswers(sitting) {
  const { ledger } = sitting;
  const settling = byId("filter").value === "disagreements";
  const rank = (answer) => (settling ? ledger.disagreement(answer) : Number(answer.question === sitting.answer.question));
  const found = matching(sitting, byId("query").value.trim().toLowerCase()).sort((first, second) => rank(second) - rank(first));
  const sentences = [`${counted(found.length, settling ? "disagreement" : "answer")}.`];
  if (found.length > MOST_LISTED) sentences.push(`The first ${MOST_LISTED} are listed.`);
  if (found.length) sentences.push("Enter opens the first, and ↓ moves to the others.");
  else if (settling) sentences.push("Only the files that you have loaded with L are compared.");
  setText("found-count", sentences.join(" "));
  const open = (answer) => {
    byId("find").close();
    sitting.show(answer, settling);
    sitting.codeInHand = byId("query").value && !settling ? answer.code : "";
    focusAnswer();
  };
  byId("found").replaceChildren(...found.slice(0, MOST_LISTED).map((answer) => choice(
    () => open(answer),
    element("code", {}, answer.code || labelOf(answer)),
    ` · ${ledger.questionOf(answer).title} · `,
    element("b", {}, outcomeText(sitting, answer, settling)),
    element("div", { className: "quiet" }, answer.group ?? answer.text.slice(0, 80)),
  )));
}

/** @param {Sitting} sitting */
export function connectFind(sitting) {
  byId("filter").append(...Object.keys(FILTERS).map((name) => element("option", {}, name)));
  byId("find").oninput = () => listAnswers(sitting);
  byId("query").onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    byId("found").querySelector("button")?.click();
  };
  linkByArrows(byId("query"), byId("found"));
}

/** @param {Sitting} sitting */
export function openFind(sitting, filter = "all") {
  byId("query").value = "";
  byId("filter").value = filter;
  listAnswers(sitting);
  byId("find").showModal();
}
