// Shows a team's figures, failing runs and files beside its text. Everything from the team is set as text.
import { byId, element, focusAnswer, setText } from "./dom.js";

/**
 * @typedef {{title: string, text: string, diff?: string, page?: string}} Replay `page` is a key in #runs.
 * @typedef {{notes: string[], figures: string[][], files: string[][], runs: Replay[]}} Dossier
 */

/** @param {string} code */
export const withLineNumbers = (code) => code.split("\n").map((line, index) => `${String(index + 1).padStart(4)}  ${line}`).join("\n");

/** @param {string} title @param {string} text */
const foldedText = (title, text) => element("details", {}, element("summary", {}, title), element("pre", { className: "plain" }, text));

/** Plays a run in a sandboxed frame, which cannot reach the marks. @param {Replay} run */
function playRun({ title, page }) {
  const { mark, players, uses, pages } = JSON.parse(byId("runs").textContent);
  const srcdoc = pages[page].replace(mark, () => players[uses[page]]);
  setText("replay-title", title);
  byId("player").replaceChildren(element("iframe", { sandbox: "allow-scripts allow-forms", title, srcdoc }));
  byId("replay").onclose = () => byId("player").replaceChildren();
  focusAnswer();
  byId("replay").showModal();
}

/** @param {Replay} run */
function runSummary(run) {
  const summary = element("div", {}, element("h3", {}, run.title));
  if (run.page) summary.append(element("button", { type: "button", onclick: () => playRun(run) }, "Play this run"));
  summary.append(element("p", {}, run.text));
  if (run.diff) summary.append(foldedText("What the team changed afterwards", run.diff));
  return summary;
}

/** @param {Dossier} [dossier] */
export function drawDossier(dossier) {
  byId("dossier").hidden = !dossier;
  if (!dossier) return;
  byId("text").prepend(...dossier.notes.map((note) => element("p", { className: "warning" }, note)));
  byId("figures").replaceChildren(...dossier.figures.map(([title, value]) =>
    element("tr", {}, element("th", { scope: "row" }, title), element("td", {}, value))));
  byId("team-files").replaceChildren(...dossier.files.map(([name, text]) => foldedText(name, withLineNumbers(text))));
  byId("replays").replaceChildren(...(dossier.runs.length ? dossier.runs.map(runSummary) : ["No failing run was found in the hand-in."]));
  byId("dossier").scrollTop = 0;
}

/** Gives the code the room of the task, or takes it back. */
export function toggleCode() {
  if (byId("dossier").hidden) byId("program").toggleAttribute("open");
  else if (byId("dossier").classList.toggle("widened")) byId("dossier").focus();
}
