// What a marker can do with the answer on the screen.
import { counted, say } from "./dom.js";
import { blankMark, givesPoints, groupOf, isCode, labelOf } from "./points.js";
/** @import { Mark } from "./points.js" */
/** @import { Sitting } from "./sitting.js" */

export const REVIEW_ADVICE = "Type the points and press Enter. R adds a remark, and another Enter confirms. B repeats your last mark.";

/** Changes the points. A mark that loses its last tick is open again, because 0 is only given on purpose.
 * @param {Sitting} sitting @param {Partial<Mark>} changes */
export function score(sitting, changes) {
  const isEmptied = givesPoints(sitting.mark) && !givesPoints({ ...sitting.mark, ...changes });
  sitting.edit(isEmptied ? { ...changes, done: false, settles: undefined } : changes);
}

/** Gives a row this share, or nothing if it has that share. @param {Sitting} sitting @param {number} row */
export function toggleRow(sitting, row, share = 1) {
  const { rows } = sitting.mark;
  if (!(row in rows)) return say(`This scheme has no row ${row + 1}.`, { problem: true });
  sitting.row = row;
  score(sitting, { rows: rows.with(row, rows[row] === share ? 0 : share) });
}

/** @param {Sitting} sitting */
const othersOpinions = (sitting) => sitting.ledger.opinions(sitting.answer).filter(({ marker }) => !sitting.isMe(marker));

/** @param {Sitting} sitting */
function whatIsLeft({ answer, open, unreviewed }) {
  if (open.size) return `The code is reviewed. Press N for ${counted(open.size, "unmarked answer")}.`;
  if (isCode(answer) || !unreviewed.size) return "Your share is fully marked.";
  return "Your share is fully marked. If you wish, press K to review failed code.";
}

/** Makes the mark count, and goes on. Code that was given no points keeps its automatic ones.
 * @param {Sitting} sitting */
export function finish(sitting, { overrule = sitting.settling, samePaper = false } = {}) {
  const { answer: finished, question, settling } = sitting;
  const isBlank = !sitting.mark.done && !givesPoints(sitting.mark);
  if (isBlank && !isCode(finished)) {
    return say("No row is ticked. Press Z to give no points, or → to leave the answer unmarked.", { problem: true });
  }
  const done = isBlank ? { done: true, other: finished.automatic } : { done: true };
  const seen = Object.fromEntries(othersOpinions(sitting).map(({ marker, mark }) => [marker, mark.at]));
  sitting.edit(overrule ? { ...done, settles: { ...sitting.mark.settles, ...seen } } : done);
  sitting.locked = true;
  const given = `${overrule ? "Settled at" : "You gave"} ${sitting.ledger.points(question, sitting.mark)} of ${question.max_points}.`;
  const left = settling ? sitting.disputed : sitting.leftLike(finished);
  const inPaper = samePaper ? [...left].filter((answer) => labelOf(answer) === labelOf(sitting.answer)) : [];
  const next = sitting.nextIn(inPaper.length ? new Set(inPaper) : left);
  if (!next) return say(`${given} ${settling ? "No disagreements remain." : whatIsLeft(sitting)} Save your file with S.`);
  sitting.show(next, settling);
  if (sitting.question !== question) say(`${given} Next question: ${sitting.question.title}`);
  else say(groupOf(next) === groupOf(finished) ? given : `${given} This answer fails in a different way.`);
}

/** Copies the points and the remark of the marker's latest mark for this question, and returns true if it did.
 * It never takes automatic points away, because its key is pressed quickly. @param {Sitting} sitting */
export function adoptLast(sitting) {
  const { answer, question, ledger } = sitting;
  const others = ledger.data.answers.filter((other) => other.question === question.id && other !== answer);
  const marks = others.map((other) => sitting.markOf(other)).filter((mark) => mark.done);
  const last = marks.sort((first, second) => first.at - second.at).at(-1);
  if (!last) return say("You have not marked another answer to this question yet.", { problem: true });
  const points = ledger.points(question, last);
  if (points < answer.automatic) {
    return say(`Your last mark, ${points}, is below this answer's automatic points, so it was not repeated. Type the points if you mean to lower them.`,
      { problem: true });
  }
  adopt(sitting, last);
  return true;
}

/** @param {Sitting} sitting */
export function giveZero(sitting) {
  sitting.edit({ ...blankMark(sitting.question), remark: sitting.mark.remark, done: true });
  say("You gave no points. Press Enter to continue.");
}

/** @param {Sitting} sitting */
export function unmark(sitting) {
  sitting.edit({ ...blankMark(sitting.question), settles: undefined });
}

/** @param {Sitting} sitting @param {Mark} mark */
export function adopt(sitting, mark) {
  const { rows, other, remark } = mark;
  sitting.edit({ rows, other, remark, done: sitting.mark.done || !givesPoints(mark) });
}

/** Copies the other markers' marks in turn, or the marker's own ticks from before the scheme changed. @param {Sitting} sitting */
export function adoptNext(sitting) {
  const marks = sitting.settling ? othersOpinions(sitting).map(({ mark }) => mark) : [];
  if (sitting.settling && sitting.mark.first) marks.push(sitting.mark.first);
  const stored = sitting.store.get(sitting.marker, "marks", sitting.answer.id);
  if (stored !== sitting.mark && stored?.rows.length === sitting.mark.rows.length) marks.push(stored);
  if (!marks.length) return say("Open a disagreement with D to see another marker's mark.");
  const content = ({ rows, other, remark }) => JSON.stringify([rows, other, remark]);
  const taken = marks.findLastIndex((mark) => content(mark) === content(sitting.mark));
  adopt(sitting, marks[(taken + 1) % marks.length]);
}

/** @param {Sitting} sitting */
export function toggleFlag(sitting) {
  const { id } = sitting.answer;
  const on = !sitting.store.get(sitting.marker, "flags", id)?.on;
  sitting.change("flags", id, { on }, { on: false });
  say(on ? "Flagged. V lists the flagged answers." : "Your flag was removed.");
}

/** Leaves out all questions of a student who handed in nothing, or takes them in again. @param {Sitting} sitting */
export function toggleAbsent(sitting) {
  const { answer } = sitting;
  if (answer.blank !== "no notebook") return say("This applies only to an exam with no hand-in.", { problem: true });
  const on = !sitting.isAbsent(answer);
  sitting.change("absent", labelOf(answer), { on }, { on: !on });
  if (!on) return say(`The questions for ${answer.code} are open again.`);
  sitting.show(sitting.nextIn(sitting.open) ?? answer);
  say(`${answer.code} is recorded as absent, and is skipped in all questions. Press U to undo.`);
}

/** Goes on without a decision. @param {Sitting} sitting */
export function skip(sitting) {
  if (sitting.isBegun(sitting.answer)) say("Your ticks are kept, but count only once you press Enter.");
  const settling = sitting.settling && sitting.disputed.size > 0;
  const present = new Set([...sitting.share].filter((answer) => !sitting.isAbsent(answer)));
  sitting.show(sitting.nextIn(settling ? sitting.disputed : present) ?? sitting.answer, settling);
}

/** @param {Sitting} sitting */
export function showUnmarked(sitting) {
  sitting.show(sitting.nextIn(sitting.open) ?? sitting.answer);
  say(`Your share has ${counted(sitting.open.size, "unmarked answer")}.`);
}

/** @param {Sitting} sitting */
export function showUnreviewed(sitting) {
  const next = sitting.nextIn(sitting.unreviewed);
  if (!next) return say("Your share has no failed code left to review.");
  sitting.show(next);
  say(REVIEW_ADVICE);
}

/** @param {Sitting} sitting */
export function showNextQuestion(sitting) {
  const elsewhere = (answers) => new Set([...answers].filter((answer) => answer.question !== sitting.answer.question));
  sitting.show(sitting.nextIn(elsewhere(sitting.open)) ?? sitting.nextIn(elsewhere(sitting.share)) ?? sitting.answer);
}
