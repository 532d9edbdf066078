// Changes what the rows of a question are worth, for all its answers at once.
import { byId, counted, element, focusAnswer, say, setText } from "./dom.js";
import { parsePoints, sumOf } from "./points.js";
/** @import { Sitting } from "./sitting.js" */

/** @param {number[]} weights @param {number} most */
function sumText(weights, most) {
  const sum = sumOf(weights);
  if (Number.isNaN(sum)) return "";
  if (sum === most) return `The rows add up to the question's ${most} points.`;
  return `The rows add up to ${sum}, but the question is still worth ${most} points. `
    + `Nobody ${sum > most ? "gets more" : "can reach that from the rows alone"}.`;
}

/** @param {Sitting} sitting @param {number[]} points */
function reweight(sitting, points) {
  const { question, ledger } = sitting;
  const { id, scheme, rows } = question;
  const answers = ledger.data.answers.filter((answer) => answer.question === id);
  const totals = () => answers.flatMap((answer) => ledger.opinions(answer)).map((opinion) => opinion.points);
  const before = totals();
  sitting.change("weights", id, { scheme, points }, { scheme, points: rows.map((row) => row.points) });
  if (String(ledger.weights(question)) !== String(points)) {
    const { marker } = ledger.reweightings(question)[0];
    return say(`${marker}'s weights still apply. Only ${marker} can withdraw them.`, { problem: true });
  }
  const changed = totals().filter((total, index) => total !== before[index]).length;
  say(`The new weights changed ${counted(changed, "mark")}. ${sumText(points, question.max_points)}`);
}

/** @param {Sitting} sitting */
export function openWeights(sitting) {
  const { rows, max_points: most, optional } = sitting.question;
  if (optional) return say("An exercise has no rows to weight: its checks decide what it is worth.", { problem: true });
  const form = byId("weights-form");
  const problem = form.querySelector(".problem");
  const fields = sitting.ledger.weights(sitting.question).map((value, row) =>
    element("input", { className: "points", inputMode: "decimal", defaultValue: rows[row].points, value }));
  const typed = () => fields.map((field) => parsePoints(field.value));
  byId("weight-rows").replaceChildren(...rows.map(({ html }, row) =>
    element("label", {}, element("span", { className: "statement task", innerHTML: html }), fields[row])));
  problem.textContent = "";
  form.oninput = () => setText("weight-sum", sumText(typed(), most));
  form.onreset = () => setText("weight-sum", sumText(rows.map((row) => row.points), most));
  form.onsubmit = (event) => {
    event.preventDefault();
    const wrong = typed().findIndex((points) => !(points >= 0 && points <= most));
    if (wrong >= 0) {
      problem.textContent = `Row ${wrong + 1}: enter points from 0 to ${most}, with at most two decimals.`;
      return;
    }
    reweight(sitting, typed());
    byId("weights").close();
    focusAnswer();
  };
  form.oninput();
  byId("weights").showModal();
  fields[sitting.row].focus();
  fields[sitting.row].select();
}
