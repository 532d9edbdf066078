// Shows an exercise that failed its checks. The code and the checks' messages come from a student, so they are set as text.
import { byId, element, setText } from "./dom.js";
import { foldedPlayer } from "./dossier.js";
import { groupOf, isCode } from "./points.js";
/** @import { Answer } from "./points.js" */
/** @import { Ledger } from "./ledger.js" */

/** @typedef {{title: string, words: string, message: string, call: string, got: string, wanted: string,
 *   line: number}} Failure One failed check. `line` is the line of the answer at which it failed, or 0. */

/** Numbers the lines, and highlights those at which a check failed. @param {Answer} answer */
export function listing({ source, failures }) {
  const rows = source.split("\n").map((text, index) => {
    const className = failures.some(({ line }) => line === index + 1) ? "row marked" : "row";
    const number = element("span", { className: "n" }, String(index + 1));
    return element("span", { className }, number, element("span", {}, text));
  });
  return element("pre", { className: "listing" }, ...rows);
}

/** @param {Failure} failure */
function failedCheck({ title, words, message, call, got, wanted }) {
  const values = Object.entries({ Call: call, Result: got, Expected: wanted }).filter(([, value]) => value);
  const lines = [message, ...values.map(([name, value]) => `${name}: ${value}`)].filter(Boolean);
  const details = element("pre", { className: "plain", hidden: !lines.length }, lines.join("\n"));
  return element("div", {}, element("h3", {}, `${title}: ${words}`), details);
}

/** @param {Ledger} ledger @param {Answer} answer */
export function drawFailure(ledger, answer) {
  byId("failure").replaceChildren(); // This stops a run that is still playing.
  if (!isCode(answer)) return;
  const { group, run, failures } = answer;
  const alike = ledger.data.answers.filter((other) => groupOf(other) === groupOf(answer));
  setText("about", `${alike.indexOf(answer) + 1} of ${alike.length} with this failure`);
  byId("failure").append(element("p", { className: "problem" }, group));
  if (run) byId("failure").append(run.page ? foldedPlayer(run) : element("p", {}, run.text));
  byId("failure").append(...failures.map(failedCheck));
  byId("reference").scrollTop = 0;
}
