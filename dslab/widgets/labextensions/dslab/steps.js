// The steps of a task, one at a time at the top of its lab's column, or as a list above its chart. They come from the text cell above; see task.js.
// A widget says "dslab-placed" when it stands in a notebook (static/shared/host.js), and makes room for the row by itself.
// With "dslab-steps" a lab gets the conditions of the steps, and reports those that its run shows done (static/lab/progress.js).
// It also gets their targets, which it marks (static/lab/targets.js).
import { playIfStarted } from "./autoplay.js";
import { element } from "./cells.js";
import { about } from "./exercises.js";
import { asksForRun, stepsOf } from "./task.js";

const STYLE = `
.ds-task {
  display: flex; flex-wrap: wrap; gap: 0 .1em; align-items: center; min-height: 2.7em; padding: .3em .5em .2em 1.23em;
  background: color-mix(in srgb, var(--ds-focus) 8%, var(--ds-bg));
}
.is-asking > .ds-task { display: none; }
/* All steps lie on each other, so that the row keeps its height and the picture its place. */
.ds-task-words { display: grid; flex: 999 1 23em; min-width: 0; margin-right: .4em; padding-block: .35em .15em; line-height: 1.3; }
.ds-task-words > * { grid-area: 1 / 1; min-width: 0; overflow-wrap: anywhere; }
.ds-task-words > :not(:last-child) { visibility: hidden; }
.ds-task code { font-family: var(--jp-code-font-family, monospace); font-size: .93em; line-height: 1; }
.ds-task em > button { padding: 0; border: 0; background: none; cursor: pointer; text-decoration: underline; text-underline-offset: .2em; }
.ds-task-words:only-child { padding-bottom: .45em; }
.ds-task-advice { flex: 1 0 100%; order: 1; margin: 0; padding-block: .15em .3em; font-weight: 650; }
.ds-task-paging { display: flex; flex: 1 0 auto; align-items: center; }
.ds-task-place { display: flex; flex: 1 0 auto; gap: .7em; align-items: center; min-height: 2em; font-size: .923em; color: var(--ds-ink2); white-space: nowrap; }
.ds-task-marks { display: flex; gap: .2em; }
.ds-task-marks i { width: 1.25em; height: 1.25em; border: 1px solid var(--ds-mark); border-radius: 50%; font: 700 .8em/1.05 sans-serif; text-align: center; forced-color-adjust: none; }
.ds-task-marks .is-on { border-color: var(--ds-ink); box-shadow: 0 0 0 1px var(--ds-ink); }
.ds-task-marks .is-done { border-color: var(--ds-ink); background: var(--ds-ink); color: var(--ds-bg); }
.ds-task-marks .is-done::before { content: "✓"; }
/* An empty circle promises a tick, so a step that the lab does not judge has a dash. */
.ds-task-marks i:not(.is-judged) { border-color: transparent; box-shadow: none; }
.ds-task-marks i:not(.is-judged)::before { content: "–" / ""; }
.ds-task-marks .is-on:not(.is-judged) { color: var(--ds-ink); text-shadow: 0 1px, 0 -1px; }
.ds-task ol { margin: 0; padding-left: 1.4em; }
.ds-task-paging > .ds-btn { flex: none; height: 1.9em; padding: 0 .6em; color: color-mix(in srgb, var(--ds-focus) 85%, var(--ds-fg)); font-weight: 650; }
.ds-task-paging > .ds-btn[aria-disabled="true"]:not(:focus) { visibility: hidden; }
.ds-task-paging > .ds-btn[aria-disabled="true"] { color: var(--ds-ink2); }
@media print { .ds-task { display: none; } }`;

const roleOf = (cell) => about(cell).role;

/** @typedef {{at: number, done: Set<number>}} Place the step at which a reader stands, and those that are done */
/** @typedef {{place: Place, source: string, output: object}} Run a run of a cell, known by its first output */

/** The text cell that tells what to do with a cell's lab. Only set-up and other cells of the lesson may stand between them. */
function taskCell(notebook, cell) {
  const cells = [...notebook.model.cells], above = cells.slice(0, cells.indexOf(cell));
  const at = above.findLastIndex(({ type }) => type === "markdown"), code = [...above.slice(at + 1), cell];
  const belongs = (one) => ["demo", "setup"].includes(roleOf(one)) || (!roleOf(one) && (one !== cell || code.length === 1));
  return code.every(belongs) ? above[at] : undefined;
}

/** A text cell as JupyterLab shows a stranger's. The cell itself may be open for editing, or not on the page yet. */
async function rendered(rendermime, cell) {
  const renderer = rendermime.createRenderer("text/markdown");
  await renderer.renderModel(rendermime.createModel({ data: { "text/markdown": cell.sharedModel.getSource() }, trusted: false }));
  const text = renderer.node.cloneNode(true);
  renderer.dispose();
  return text;
}

/** Makes a button of each tab that a step names in italics. */
function linkTabs(root, step) {
  for (const name of step.querySelectorAll("em")) {
    const title = name.textContent.replace(/\s+/g, " ");
    const tab = [...root.querySelectorAll("[data-tab]")].find((one) => one.textContent === title);
    if (tab) name.replaceChildren(element("button", { type: "button", title: "Open this tab", onclick: () => tab.click() }, title));
  }
}

/** A lab opens on a tab that its step needs from the start, unless its cell has chosen one. */
function openTab(root, step) {
  const named = step.querySelector("em > button");
  if (!named || root.matches("[data-first-tab]")) return;
  const before = new Range();
  before.setStart(step, 0);
  before.setEndBefore(named);
  if (!/[.?!]\s|\b(then|and\sopen)\b/.test(before.toString())) named.click();
}

/** Returns a function that tells speech.js what is new in the row. It also runs when the row appears, as after a prediction. */
function createAnnouncer(row, steps, place, targets) {
  const tasks = steps.map((step, i) => (steps.length > 1 ? `Step ${i + 1} of ${steps.length}. ` : "") + step.textContent);
  let spoken = [];
  function announce() {
    if (!row.offsetHeight) return;
    const lines = [...[...place.done].map((step) => `Step ${step + 1} done.`), tasks[place.at]];
    if (targets[place.at]?.length) lines.push("N focuses what is marked.");
    row.dispatchEvent(new CustomEvent("dslab-say", { bubbles: true, detail: lines.filter((line) => !spoken.includes(line)).join(" ") }));
    spoken = lines;
  }
  new ResizeObserver(announce).observe(row);
  return announce;
}

/** A chart judges nothing, so its steps become one plain list, which has no marks and no pages. */
export function asList(steps) {
  if (steps.length < 2) return steps;
  return [element("div", {}, element("ol", {}, ...steps.map((step) => element("li", {}, ...step.childNodes, " "))))];
}

export function createRow(root, steps, place, conditions = [], targets = []) {
  const button = (name, sign, onclick) => element("button", { type: "button", className: "ds-btn", title: name, ariaLabel: name, onclick }, sign);
  const words = element("div", { className: "ds-task-words" }, ...steps);
  const count = element("span"), marks = steps.map((_, i) => element("i", conditions[i] ? { className: "is-judged" } : { title: "This step gets no tick" }));
  const back = button("Previous instruction", "‹", () => show(place.at - 1));
  const next = button("Next instruction", "Next ›", () => show(place.at + 1));
  const position = element("span", { className: "ds-task-place" }, count, element("span", { className: "ds-task-marks" }, ...marks));
  const paging = element("div", { className: "ds-task-paging" }, position, ...(steps.length > 1 ? [back, next] : []));
  const row = element("div", { className: "ds-task", role: "group", ariaLabel: "Your task" }, words, ...(steps.length > 1 || conditions.length ? [paging] : []));
  const advice = element("p", { className: "ds-task-advice" });
  const openingStep = place.at;
  let firstStep = openingStep;      // earlier steps were about the cell before it was changed
  let missedStep;
  const announce = createAnnouncer(row, steps, place, targets);
  const tellLab = () => root.dispatchEvent(new CustomEvent("dslab-step-shown"));
  new ResizeObserver(tellLab).observe(row);      // the reader can hide the row

  function show(wanted) {
    const at = (place.at = Math.max(0, Math.min(steps.length - 1, wanted)));
    words.append(steps[at]);
    count.textContent = place.done.has(at) ? `Step ${at + 1} done` : `Step ${at + 1} of ${steps.length}`;
    marks.forEach((mark, i) => {
      mark.classList.toggle("is-on", i === at);
      mark.classList.toggle("is-done", place.done.has(i));
    });
    back.ariaDisabled = String(at === 0);
    next.ariaDisabled = String(at === steps.length - 1);
    announce();
    tellLab();
  }

  /** The first step from `step` on that is still to do; the last one if all are done. */
  const openFrom = (step) => (place.done.has(step) && step < steps.length - 1 ? openFrom(step + 1) : step);

  // A step with a question stays, so that the reader can answer it.
  // The row skips ahead only after a gesture or an edit of the cell, and goes back to a skipped step only if the one on show is done.
  function done(step, byGesture) {
    const byEdit = asksForRun(steps[step]);
    if (byEdit) firstStep = Math.max(firstStep, step);
    const skipsAhead = (byGesture || byEdit) && step > place.at, returns = step < place.at && place.done.has(place.at);
    const follows = !place.done.has(step) && (step === openFrom(place.at) || skipsAhead || returns);
    place.done.add(step);
    if (!follows) show(place.at);
    else show(steps[step].textContent.includes("?") ? step : openFrom(step));
  }

  // The row follows a reader who goes on without pressing Next.
  function begun(step) {
    if (!place.done.has(step) && place.at < step && step <= openFrom(place.at) + 1) show(step);
  }

  // A reader who did not wait for a step learns how to make up for it.
  function missed(behind, canBeFinished = (_step) => false) {
    const step = behind.find((k) => k >= firstStep && !place.done.has(k));
    if (step === missedStep) return;
    missedStep = step;
    if (step === undefined) return advice.remove();
    advice.textContent = canBeFinished(step)
      ? `Step ${step + 1} is still open. Do what it asks, or press “Start over” if it is too late for that.`
      : `Step ${step + 1} was not finished. Press “Start over”, and wait for each tick.`;
    row.append(advice);
    if (isShown()) row.dispatchEvent(new CustomEvent("dslab-say", { bubbles: true, detail: advice.textContent }));
  }

  const isShown = () => row.isConnected && !row.hidden;

  const task = {
    conditions: conditions.slice(0, steps.length), targets, begun, done, missed, isShown,
    shown: () => place.at, isDone: (step) => place.done.has(step),
  };
  const follow = (hasStartedOver = false) => root.dispatchEvent(new CustomEvent("dslab-steps", { detail: { ...task, hasStartedOver } }));

  // The task goes back to the latest step that begins with a fresh run, or else to the first. It never skips a missed step.
  root.addEventListener("dslab-started-over", () => {
    const reached = missedStep ?? (conditions[place.at] ? openFrom(place.at) : place.at + 1);
    missed([]);
    const fresh = Math.max(0, steps.findLastIndex((step, i) => i <= reached && /Start\sover/.test(step.textContent)));
    for (const step of place.done) if (step >= fresh) place.done.delete(step);
    firstStep = Math.min(firstStep, Math.max(fresh, openingStep));
    show(fresh);
    follow(true);
  });
  show(openFrom(place.at));
  follow();
  return row;
}

/**
 * Where the task stands after its cell has run again: at step 1, unless a step has asked for this run.
 * @param {Place} place
 * @param {Element[]} steps
 * @param {boolean} isEdited whether the cell's code has changed
 * @returns {Place}
 */
export function placeAfterRun({ at, done }, steps, isEdited) {
  const asks = steps.map(asksForRun);
  let fresh = 0;
  if (asks[at] && !done.has(at)) fresh = at;
  // The reader may have turned to the next step without pressing Next.
  else if (isEdited) fresh = Math.max(0, asks.lastIndexOf(true, at + 1));
  return { at: fresh, done: new Set([...done].filter((step) => step < fresh)) };
}

/**
 * Notes the cell's present run, and returns its place. A lab that is only drawn again keeps its place.
 * @param {Map<object, Run>} runs the latest run of each cell in this kernel
 * @param {any} cell
 * @param {Element[]} steps
 */
function enterRun(runs, cell, steps) {
  const last = runs.get(cell), source = cell.sharedModel.getSource(), output = cell.outputs.get(0);
  if (last && last.output === output) return last.place;
  const place = last ? placeAfterRun(last.place, steps, source !== last.source) : { at: 0, done: new Set() };
  runs.set(cell, { place, source, output });
  return place;
}

async function addSteps(notebook, root, runs) {
  const cell = notebook.widgets.find(({ node }) => node.contains(root));
  const isFirst = cell?.node.querySelector(".dslab-lab") === root;
  const task = isFirst && !root.matches("[data-guide]") && taskCell(notebook, cell.model);
  if (!task) return;
  const predicts = Boolean(root.querySelector(".ds-predict:not([hidden])"));
  const written = stepsOf(await rendered(notebook.rendermime, task), predicts, about(cell.model).done?.length);
  const steps = root.matches(".dslab-chart") ? asList(written) : written;
  if (!steps.length) return;
  const place = enterRun(runs, cell.model, steps);
  for (const step of steps) linkTabs(root, step);
  const row = createRow(root, steps, place, about(cell.model).done, about(cell.model).targets);
  root.prepend(row);
  if (row.textContent.includes("$")) notebook.rendermime.latexTypesetter?.typeset(row);
  if (!predicts) openTab(root, steps[place.at]);
}

/** @type {import("./cells.js").Feature} */
export function activate({ onNotebook, addStyle }) {
  addStyle(STYLE);
  onNotebook(({ content, sessionContext }) => {
    const runs = new Map();
    sessionContext.kernelChanged.connect(() => runs.clear());
    sessionContext.statusChanged.connect((_, status) => {
      if (["restarting", "autorestarting"].includes(status)) runs.clear();
    });
    content.node.addEventListener("dslab-placed", async ({ target }) => {
      await addSteps(content, target, runs);
      playIfStarted(target, content);
    });
  });
}
