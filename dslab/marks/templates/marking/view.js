// Draws the task, the answer and the progress. Only HTML that the grader has made safe is set as HTML.
import { byId, counted, element, setText } from "./dom.js";
import { drawDossier, withLineNumbers } from "./dossier.js";
import { drawFailure, listing } from "./failure.js";
import { isCode, labelOf } from "./points.js";
import { buildScheme, drawMark } from "./scheme_view.js";
import { placeSketches } from "./sketches.js";
/** @import { Answer } from "./points.js" */
/** @import { Sitting } from "./sitting.js" */

const WHY_BLANK = {
  "empty": "There is no answer to this question in the hand-in. Press Z to give no points.",
  "notebook": "This student handed in a notebook, but this answer is empty. "
    + "Press Z to give no points, unless the answer is on paper.",
  "paper": "There is a paper with this code: its short answers were typed in. Mark this answer from the paper.",
  "no notebook": "There is no notebook from this student. If a paper has this code, mark it. "
    + "Otherwise, the student was absent.",
  "oral": "There is no text, because this is the oral defence. Mark it from your notes, or skip it until it has been held.",
};

/** @param {Sitting} sitting */
function drawQuestion(sitting) {
  const { title, task, solution, optional } = sitting.question;
  document.body.classList.toggle("reviewing", Boolean(optional));
  setText("question", title);
  byId("task").innerHTML = task;
  byId("solution").innerHTML = solution;
  byId("model").hidden = !solution;
  byId("reference").scrollTop = 0;
  buildScheme(sitting);
}

/** @param {Answer} answer */
function answerBody(answer) {
  const { html, text, code } = answer;
  if (isCode(answer)) return listing(answer);
  if (html) return element("div", { className: "written", innerHTML: html });
  if (text.trim()) return element("div", { className: "typed" }, text);
  const lines = [WHY_BLANK[answer.blank] ?? WHY_BLANK.empty];
  if (code === labelOf(answer)) {
    lines.push("For a pile of papers, press G and type the first characters of a code. "
      + "After ticking the rows, press Enter for the next paper or E to continue with the same one.");
  }
  return element("div", { className: "quiet" }, ...lines.map((line) => element("p", {}, line)));
}

/** @param {Sitting} sitting */
function drawAnswer({ answer, ledger }) {
  setText("place", answer.code ? "Answer from" : `Answer ${labelOf(answer)}`);
  setText("about", answer.words ? counted(answer.words, "word") : "");
  setText("code", answer.code);
  const body = answerBody(answer);
  placeSketches(answer, body);
  byId("text").replaceChildren(body);
  drawDossier(answer);
  drawFailure(ledger, answer);
  byId("absent").hidden = answer.blank !== "no notebook";
  byId("program").hidden = !answer.source || isCode(answer);
  setText("source", withLineNumbers(answer.source));
  byId("remarks").replaceChildren();
  byId("answer").scrollTop = 0;
  byId("scheme").scrollTop = 0;
}

/** @param {Sitting} sitting */
function drawWeightConflicts({ ledger }) {
  const conflicts = ledger.data.questions.flatMap((question) => {
    const changes = ledger.reweightings(question);
    if (new Set(changes.map(({ points }) => String(points))).size < 2) return [];
    const each = changes.map(({ marker, points }) => `${marker} has ${points.join(", ")}`).join("; ");
    return `The weights of "${question.title}" differ: ${each}. `
      + "Make them equal with W, or the gradebook will reject the files.";
  });
  byId("weights-warning").hidden = !conflicts.length;
  setText("weights-warning", conflicts.join(" "));
}

/** Names the finished marks that have changed. No sentence can dismiss this. @param {Sitting} sitting */
function drawRevisions(sitting) {
  const { ledger, revised } = sitting;
  const changes = [...revised].flatMap(([answer, before]) => {
    const [was, now] = [before, sitting.markOf(answer)]
      .map((mark) => (mark.done ? ledger.points(ledger.questionOf(answer), mark) : "unmarked"));
    return was === now ? [] : `${answer.code || labelOf(answer)} from ${was} to ${now}`;
  });
  byId("revisions").hidden = !changes.length;
  const latest = changes.toReversed().slice(0, 3).join("; ") + (changes.length > 3 ? "; and more" : "");
  setText("revised", changes.length ? `You changed ${counted(changes.length, "finished mark")}: ${latest}. U undoes your last step.` : "");
  byId("revisions-seen").onclick = () => {
    revised.clear();
    sitting.redraw();
  };
}

/** @param {Sitting} sitting */
function drawProgress({ share, open, unreviewed, disputed, marker, store, ledger, settling, isBlind }) {
  const code = [...share].filter(isCode).length;
  const written = share.size - code;
  Object.assign(byId("bar"), { max: written, value: written - open.size, hidden: !written });
  const hasAbsent = store.names.some((name) => [...store.recordsOf(name).absent.values()].some(({ on }) => on));
  setText("progress", written ? `${written - open.size} of ${written} marked${hasAbsent ? " or absent" : ""}` : "No written answers");
  const lapsed = [...unreviewed].filter((answer) => ledger.lapsed(answer).length).length;
  byId("review").hidden = !code;
  setText("reviewed", `${code - unreviewed.size} of ${code}${lapsed ? `, ${lapsed} lapsed` : ""}`);
  setText("marker-shown", marker);
  setText("disputes", isBlind ? "?" : String(disputed.size));
  setText("finish-label", settling ? "Settle, next" : "Done, next");
  byId("unsaved").hidden = !store.isUnsaved(marker);
}

/** @type {Answer} */
let drawnAnswer = null;

/** @param {Sitting} sitting */
export function draw(sitting) {
  const { answer } = sitting;
  byId("storage-warning").hidden = !sitting.store.failed;
  if (!answer) return;
  if (answer.question !== drawnAnswer?.question) drawQuestion(sitting);
  if (answer !== drawnAnswer) drawAnswer(sitting);
  drawnAnswer = answer;
  drawMark(sitting);
  setText("absent-label", sitting.isAbsent(answer) ? "Not absent after all" : "Absent: leave out all questions");
  drawProgress(sitting);
  drawRevisions(sitting);
  drawWeightConflicts(sitting);
}
