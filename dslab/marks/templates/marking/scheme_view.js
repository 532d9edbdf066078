// Shows the scheme with the marker's ticks, and reads typed points.
import { adopt, giveZero, score, toggleRow } from "./actions.js";
import { byId, choice, counted, element, say, setText } from "./dom.js";
import { fitsScheme, givesPoints, isCode, parsePoints, rounded } from "./points.js";
/** @import { Mark, Question } from "./points.js" */
/** @import { Sitting } from "./sitting.js" */

/** Returns how many digits are typed for a row. @param {Question} question */
export const rowDigits = (question) => String(question.rows.length).length;

/** Takes a field's points when it is left. Wrong ones are refused, and Enter then stays in the field. */
function onPoints(sitting, field, range, take) {
  const read = (event) => {
    const [least, most] = range();
    const points = parsePoints(field.value || "0");
    if (points >= least && points <= most) {
      say("");
      take(points);
    } else {
      say(`"${field.value}" is not valid. Enter points from ${least} to ${most}, with at most two decimals.`,
        { problem: true });
      event.preventDefault();
      dispatchEvent(new Event("points-refused"));
      if (event.key) field.select();
    }
  };
  field.onchange = read;
  field.onblur = sitting.redraw;
  field.onkeydown = (event) => {
    if (event.key === "Enter") read(event);
  };
}

/** @param {Sitting} sitting @param {number} row */
function schemeRow(sitting, row) {
  const { question, ledger } = sitting;
  const weight = () => ledger.weights(question)[row];
  const box = element("input", { type: "checkbox", onchange: () => toggleRow(sitting, row) });
  const key = element("kbd", {}, String(row + 1).padStart(rowDigits(question), "0"));
  const statement = element("span", { className: "statement task", innerHTML: question.rows[row].html });
  const field = element("input", { className: "points", inputMode: "decimal", ariaLabel: `Points for row ${row + 1}` });
  onPoints(sitting, field, () => [0, weight()], (points) => {
    const { rows } = sitting.mark;
    if (points !== rounded(rows[row] * weight())) score(sitting, { rows: rows.with(row, points / weight()) });
  });
  const item = element("li", {}, element("label", {}, key, box, statement), field, element("span", { className: "weight" }));
  item.addEventListener("focusin", () => {
    sitting.row = row;
    sitting.redraw();
  });
  return item;
}

/** @param {Sitting} sitting */
export function buildScheme(sitting) {
  const { rows, max_points: most, optional } = sitting.question;
  byId("rows").replaceChildren(...rows.map((_, row) => schemeRow(sitting, row)));
  setText("other-label", optional ? "Points" : "Other points, + or −");
  onPoints(sitting, byId("other"), () => [optional ? 0 : -most, most], (other) => {
    if (optional && !other && byId("other").value) giveZero(sitting); // Only an empty field keeps the automatic points.
    else score(sitting, { other });
  });
}

/** @param {Mark} mark */
function ticksText({ rows, other }) {
  if (!rows.length) return "the code";
  const ticks = rows.flatMap((share, row) => {
    if (!share) return [];
    return share === 1 ? `${row + 1}` : `${row + 1} (${Math.round(100 * share)}%)`;
  });
  const text = ticks.length ? `${ticks.length > 1 ? "rows" : "row"} ${ticks.join(", ")}` : "no row";
  return other ? `${text}, and ${other} other points` : text;
}

function fillUnlessTyping(field, value) {
  if (field !== document.activeElement || !document.hasFocus()) field.value = value;
}

/** @param {Sitting} sitting */
function drawOpinions(sitting) {
  const opinions = sitting.settling ? sitting.ledger.opinions(sitting.answer) : [];
  byId("opinions").replaceChildren(...opinions.map(({ marker, mark, points }) => {
    const words = [element("b", {}, `${marker}: ${points}`), ` for ${ticksText(mark)}. ${mark.remark} `];
    if (mark.first) words.push(`First mark: ${sitting.ledger.points(sitting.question, mark.first)}. `);
    if (!sitting.isMe(marker)) words.push(element("span", { className: "quiet" }, "Take it ", element("kbd", {}, "T")));
    return choice(() => adopt(sitting, mark), ...words);
  }));
}

/** Says what failed code is worth without the marker, and which marks have lapsed.
 * @param {Sitting} sitting @param {number | null} given */
function drawAutomatic(sitting, given) {
  const { answer, ledger } = sitting;
  byId("automatic").hidden = !isCode(answer);
  const automatic = rounded(answer.automatic);
  const isLower = given !== null && given < automatic;
  setText("automatic", `The checks gave ${counted(automatic, "point")}. `
    + (isLower ? "Your mark is lower." : "Reviewing is optional: without a mark, the student keeps that result."));
  byId("automatic").className = isLower ? "warning" : "quiet";
  const lapsed = ledger.lapsed(answer).filter(({ marker }) => !sitting.isBlind || sitting.isMe(marker));
  byId("lapsed").replaceChildren(...lapsed.map(({ marker, mark, points }) => element("p", { className: "warning" },
    `The code or its automatic points have changed, so ${marker}'s mark of ${counted(points, "point")} no longer counts.`,
    mark.remark && ` The remark was: ${mark.remark}`)));
}

/** @param {Sitting} sitting */
export function drawMark(sitting) {
  const { answer, question, mark, ledger } = sitting;
  ledger.weights(question).forEach((weight, row) => {
    const item = byId("rows").children[row];
    const [box, field] = item.querySelectorAll("input");
    const share = mark.rows[row];
    box.checked = share === 1;
    box.indeterminate = share > 0 && share < 1;
    fillUnlessTyping(field, share ? rounded(share * weight) : "");
    item.lastChild.textContent = `of ${rounded(weight)}`;
    item.classList.toggle("earned", share > 0);
    item.classList.toggle("current", row === sitting.row);
  });
  fillUnlessTyping(byId("other"), mark.other || (isCode(answer) && mark.done ? 0 : ""));
  if (byId("remark").value !== mark.remark) byId("remark").value = mark.remark;
  const given = mark.done || givesPoints(mark) ? ledger.points(question, mark) : null;
  setText("total", `${given ?? answer.automatic ?? "–"} of ${question.max_points} points`);
  drawAutomatic(sitting, given);
  setText("state", sitting.stateOf(answer) + (ledger.flaggedBy(answer).length ? ", flagged" : ""));
  byId("state").classList.toggle("done", mark.done);
  const stored = sitting.store.get(sitting.marker, "marks", answer.id);
  byId("outdated").hidden = !stored?.done || stored === mark;
  if (stored) {
    const offer = stored.rows.length === mark.rows.length ? " Press T to tick the same rows." : "";
    const changed = fitsScheme(stored, question) ? "A sketch" : "The scheme";
    setText("outdated", `${changed} has changed, so mark this answer again. You had ticked ${ticksText(stored)}.${offer}`);
  }
  drawOpinions(sitting);
}
