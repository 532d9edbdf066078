// Shows a team's figures, failing runs and files beside its text. Everything from the team is set as text.
import { byId, element } from "./dom.js";

/**
 * @typedef {{title: string, text: string, diff?: string, page?: string}} Replay `page` is a key in #runs.
 * @typedef {{notes: string[], figures: string[][], files: string[][], runs: Replay[]}} Dossier
 */

/** @param {string} code */
export const withLineNumbers = (code) =>
  code
    .split("\n")
    .map((line, index) => `${String(index + 1).padStart(4)}  ${line}`)
    .join("\n");

/** @param {string} title @param {string} text */
const foldedText = (title, text) =>
  element("details", {}, element("summary", {}, title), element("pre", { className: "plain" }, text));

/** Plays a run in a sandboxed frame, which cannot reach the marks. @param {{title: string, page?: string}} run */
export function foldedPlayer({ title, page }) {
  const box = element("details", {}, element("summary", {}, "Play this run"));
  box.ontoggle = () => {
    box.querySelector("iframe")?.remove();
    if (!box.open) return;
    const { mark, players, uses, pages } = JSON.parse(byId("runs").textContent);
    const srcdoc = pages[page].replace(mark, () => players[uses[page]]);
    box.append(element("iframe", { sandbox: "allow-scripts allow-forms", title, srcdoc }));
    box.scrollIntoView();
  };
  return box;
}

/** @param {Replay} run */
function runSummary(run) {
  const summary = element("div", {}, element("h3", {}, run.title));
  if (run.page) summary.append(foldedPlayer(run));
  summary.append(element("p", {}, run.text));
  if (run.diff) summary.append(foldedText("What the team changed afterwards", run.diff));
  return summary;
}

/** @param {{dossier?: Dossier, version: string}} answer */
export function drawDossier({ dossier, version }) {
  byId("replays").replaceChildren(); // This stops a run that is still playing.
  byId("dossier").hidden = !dossier;
  if (!dossier) return;
  const advice = `If you need the hand-in itself, ask the lecturer; by-hand.csv lists it with version ${version}.`;
  if (dossier.notes.length)
    byId("text").prepend(element("p", { className: "warning" }, [...dossier.notes, advice].join(" ")));
  byId("figures").replaceChildren(
    ...dossier.figures.map(([title, value]) =>
      element("tr", {}, element("th", { scope: "row" }, title), element("td", {}, value)),
    ),
  );
  byId("team-files").replaceChildren(...dossier.files.map(([name, text]) => foldedText(name, withLineNumbers(text))));
  byId("replays").append(
    ...(dossier.runs.length ? dossier.runs.map(runSummary) : ["No failing run was found in the hand-in."]),
  );
  byId("dossier").scrollTop = 0;
}

/** Gives the code the room of the task, or takes it back. */
export function toggleCode() {
  if (byId("dossier").hidden) byId("program").toggleAttribute("open");
  else if (byId("dossier").classList.toggle("widened")) byId("dossier").focus();
}
