// What the page says about the kernel is true: a cell that has not run in this kernel has no number, a check first runs the
// code that it judges, and a verdict or lab about code that has changed since says so.
import { element, outputsOf } from "./cells.js";
import { about, above, answerOf, answersUsedBy, basesOf, checksOf, hasImports, helpersOf, isCheck, isStub, plain, sourceOf } from "./exercises.js";

const STYLE = `
.dslab-not-run :is(.jp-InputPrompt, .jp-OutputPrompt) { font-size: 0; }
.dslab-not-run .jp-InputPrompt::after { content: "[ ]:"; font-size: var(--jp-code-font-size); }
.dslab-watched .dslab-card .dc-judged { display: none; }
.dslab-watched.dslab-not-run .jp-OutputArea-child:has([data-mime-type$=".stdout"]) { display: none; } /* what the build saved */
.dslab-outdated-notice {
  margin: 5px 0 0 calc(var(--jp-cell-prompt-width) + var(--jp-cell-collapser-width));
  font: 600 var(--jp-ui-font-size1)/2 var(--jp-ui-font-family); color: var(--jp-ui-font-color0);
}
.dslab-outdated .dslab-card.dslab-card { border-style: dashed; }
.dslab-outdated .dslab-card:has(.dc-tick) { display: none; }
/* Trying again has used the edited code, so its result is current although the check's is not. */
.dslab-outdated.dslab-retried .dslab-card:has(.dc-mended) { display: block; border-style: solid; }
.dslab-retried:has(.dc-mended) .dslab-outdated-notice { display: none; }`;

/** The cells that were sent to a notebook's kernel, and their text then. It outlasts a reload of the page, as a kernel does. */
class Runs {
  constructor(sessionContext) {
    this.session = sessionContext;
    /** @type {Record<string, {source: string, sentAt: number, failed?: boolean}>} */
    this.cells = {};
    this.last = null;
  }

  get key() { return `dslab-runs-${this.session.session?.kernel?.id}`; }

  load() {
    try { this.cells = JSON.parse(sessionStorage.getItem(this.key)) ?? {}; } catch { this.cells = {}; }
    this.last = null;
  }

  store(cells = this.cells) {
    this.cells = cells;
    try { sessionStorage.setItem(this.key, JSON.stringify(cells)); } catch { /* the browser keeps nothing, or is full */ }
  }

  note(cell) {
    this.cells[cell.id] = { source: sourceOf(cell), sentAt: Date.now() };
    this.last = cell;
    this.store();
  }

  fail(cell) {
    if (this.cells[cell.id]) this.cells[cell.id].failed = true;
    this.store();
  }

  has = (cell) => cell.id in this.cells;

  isCurrent = (cell) => this.cells[cell.id]?.source === sourceOf(cell) && !this.cells[cell.id].failed;

  hasFailed = (cell) => Boolean(this.cells[cell.id]?.failed);

  ranAfter = (cell, other) => this.cells[cell.id]?.sentAt > this.cells[other.id]?.sentAt;
}

/** All that an answer builds on, if any of it must run again. A class keeps its old base class until its own cell runs again. */
function staleBasesOf(answer, cells, runs) {
  const bases = basesOf(cells, answer, runs.has);
  const answers = [...bases.filter((base) => about(base).role === "answer"), answer];
  const isInOrder = answers.slice(1).every((later, i) => !runs.ranAfter(answers[i], later));
  return isInOrder && bases.every(runs.isCurrent) ? [] : bases;
}

/** Whether the kernel lacks the present code of an answer, of one of its helpers, or of what it builds on. */
function mustRunAgain(answer, cells, runs) {
  const own = [answer, ...helpersOf(cells, answer, runs.has)];
  return !own.every(runs.isCurrent) || staleBasesOf(answer, cells, runs).length > 0;
}

/** The student's cells on which a cell's output depends, each with its present code. */
function codeUsedBy(cell, cells, runs) {
  const answers = isCheck(cell) ? [answerOf(cells, about(cell).exercise)].filter(Boolean) : answersUsedBy(cells, cell);
  const used = answers.flatMap((answer) => [answer, ...helpersOf(cells, answer, runs.has), ...basesOf(cells, answer, runs.has)]);
  return used.map((source) => [source, sourceOf(source)]);
}

const isEdited = ([cell, code]) => cell.isDisposed || plain(sourceOf(cell)) !== plain(code);

/** What must run before a cell, in this order. Any other cell may have changed an answer's names, so that runs again. */
function neededBy(cell, cells, runs) {
  const takenAway = /^%%take_away +(\S+)/.exec(sourceOf(cell))?.[1]; // such a cell needs what its exercise's checks need
  const part = above(cells, cell), { role, exercise = takenAway } = about(cell);
  if (role !== "check" && !takenAway) {
    const setups = part.filter((one) => hasImports(one) && !runs.isCurrent(one));
    return setups.flatMap((setup) => [...answersNeededBy(setup, cells, runs), setup]); // it may ask `yours_or` for them
  }
  const answer = answerOf(cells, exercise), helpers = answer ? helpersOf(cells, answer, runs.has) : [];
  const given = part.filter((one) => ["setup", "answer"].includes(about(one).role) && one.id !== answer?.id
    && (about(one).role === "setup" || about(one).exercise !== exercise));
  const bases = answer ? staleBasesOf(answer, cells, runs) : [];
  const stale = [...given, ...helpers].filter((needed) => !runs.isCurrent(needed));
  const others = cells.filter((candidate) => bases.includes(candidate) || stale.includes(candidate));
  const justRan = runs.last && about(runs.last).exercise === exercise && (runs.last === answer || isCheck(runs.last));
  if (!answer || (justRan && runs.isCurrent(answer) && !others.length)) return others;
  const later = others.filter((one) => !helpers.includes(one) && cells.indexOf(one) > cells.indexOf(answer));
  return [...others.filter((one) => !later.includes(one)), answer, ...later];
}

/** What must run before a lesson's cell can use the written answers that it names, as on the day after they were checked. */
function answersNeededBy(cell, cells, runs) {
  return answersUsedBy(cells, cell)
    // Without `yours_or`, an answer that has never run is a missing name, which saved.js supplies if the cell is trusted.
    .filter((answer) => runs.has(answer) || sourceOf(cell).includes("yours_or("))
    .filter((answer) => !isStub(answer))
    .filter((answer) => mustRunAgain(answer, cells, runs))
    .flatMap((answer) => checksOf(cells, about(answer).exercise).slice(0, 1))
    .flatMap((check) => neededBy(check, cells, runs))
    .filter((needed) => needed !== cell)
    // A set-up cell may in turn build on an earlier part. Looking only upwards makes the search end.
    .flatMap((needed) => [...(cells.indexOf(needed) < cells.indexOf(cell) ? answersNeededBy(needed, cells, runs) : []), needed]);
}

/** Adds or removes the notice above an outdated output. It is not announced, because the student is typing then. */
async function markOutdated(widget, isOutdated, text) {
  widget.toggleClass("dslab-outdated", Boolean(isOutdated));
  await widget.ready;
  const notice = widget.node.querySelector(".dslab-outdated-notice");
  if (!isOutdated) notice?.remove();
  else if (notice) notice.textContent = text;
  else widget.node.querySelector(".jp-Cell-outputWrapper")?.before(element("p", { className: "dslab-outdated-notice" }, text));
}

/**
 * Sets the classes of a notebook's cells. `judged` has, for each cell that was run here, the answers and helpers that it used,
 * and `retried` has those that "Try again with my code" last used.
 */
function mark(panel, runs, judged, retried) {
  if (panel.isDisposed || !panel.content.model?.getMetadata("dslab")) return;
  const cells = [...panel.content.model.cells];
  for (const widget of panel.content.widgets.filter(({ model }) => model?.type === "code")) {
    const cell = widget.model;
    widget.toggleClass("dslab-not-run", !runs.has(cell));
    const hasChanged = () => judged.get(cell)?.some(isEdited) || retried.get(cell)?.some(isEdited);
    if (!isCheck(cell)) {
      markOutdated(widget, cell.outputs.length && hasChanged(), "Your answer has changed. Run this cell again to use the new version.");
      continue;
    }
    widget.addClass("dslab-watched");
    const outputs = outputsOf(cell), answer = answerOf(cells, about(cell).exercise);
    const isVerdict = outputs.some(({ type, metadata }) => type === "error" || metadata.dslab?.verdict || metadata.dslab?.right);
    if (!judged.has(cell) && answer) {
      judged.set(cell, [[answer, outputs.find(({ metadata }) => metadata.dslab?.judged)?.metadata.dslab.judged ?? sourceOf(answer)]]);
    }
    widget.toggleClass("dslab-retried", retried.has(cell) && !retried.get(cell).some(isEdited));
    const isBrokenBase = ([used]) => !used.isDisposed && about(used).role === "answer"
      && about(used).exercise !== about(cell).exercise && runs.hasFailed(used);
    if (isVerdict && !hasChanged() && judged.get(cell)?.some(isBrokenBase)) {
      markOutdated(widget, true, "An earlier answer stopped with an error, so this check could not use it. Fix that cell and check again.");
    } else {
      markOutdated(widget, isVerdict && hasChanged(), "Your code has changed since the last check. Check your answer again.");
    }
  }
}

/** @type {import("./cells.js").Feature} */
export async function activate({ NotebookActions, load, panels, panelOf, onNotebook, addStyle }) {
  addStyle(STYLE);
  const { CodeCell } = await load("@jupyterlab/cells");
  const runsOf = new WeakMap(), judged = new WeakMap(); // two views of a notebook share a session
  const retried = new WeakMap();
  let frame = 0;
  const markAll = () => {
    frame ||= requestAnimationFrame(() => {
      frame = 0;
      for (const panel of panels) if (panel.context.isReady) mark(panel, runsOf.get(panel.sessionContext), judged, retried);
    });
  };

  /** Runs what a cell needs. */
  const prepare = (notebook, session, model) => {
    const runs = runsOf.get(session), cells = [...notebook.model.cells];
    const earlier = new Set([...answersNeededBy(model, cells, runs), ...neededBy(model, cells, runs)]);
    return Promise.all([...earlier].map((needed) => {
      runs.note(needed);
      // This tag lets the kernel go on after an error, so that the check can say why it judges nothing.
      return CodeCell.execute(notebook.widgets[cells.indexOf(needed)], session, { tags: ["raises-exception"] })
        .then((reply) => reply?.content.status === "ok" || runs.fail(needed), () => runs.fail(needed));
    }));
  };

  /** Holds a click on "Try again with my code" back until the code on the screen has run. */
  let prepared = null;
  const beforeRetry = async ({ content, sessionContext }, event) => {
    const button = event.target.closest?.('[data-control="extra"]');
    const check = button && content.widgets.find(({ node }) => node.contains(button))?.model;
    if (!check || !isCheck(check) || button === prepared) return;
    event.stopPropagation();
    const used = codeUsedBy(check, [...content.model.cells], runsOf.get(sessionContext));
    await prepare(content, sessionContext, check);
    retried.set(check, used);
    markAll();
    prepared = button;
    button.click();
    prepared = null;
  };

  NotebookActions.executionScheduled.connect((_, { notebook, cell: { model } }) => {
    const session = panelOf(notebook)?.sessionContext, runs = runsOf.get(session), cells = [...notebook.model.cells];
    if (!runs || model.type !== "code" || !notebook.model.getMetadata("dslab")) return;
    prepare(notebook, session, model);
    runs.note(model);
    judged.set(model, codeUsedBy(model, cells, runs));
    retried.delete(model);
    markAll();
  });
  NotebookActions.executed.connect((_, { notebook, cell, success }) => {
    if (!success) runsOf.get(panelOf(notebook)?.sessionContext)?.fail(cell.model);
  });

  onNotebook((panel) => {
    const session = panel.sessionContext;
    panel.content.modelContentChanged.connect(markAll);
    panel.context.ready.then(markAll);
    panel.node.addEventListener("click", (event) => beforeRetry(panel, event), true);
    if (runsOf.has(session)) return;
    const runs = new Runs(session);
    runsOf.set(session, runs);
    session.kernelChanged.connect(() => { runs.load(); markAll(); });
    session.statusChanged.connect((_, status) => {
      if (["restarting", "autorestarting", "dead"].includes(status)) { runs.store({}); markAll(); }
    });
    session.iopubMessage.connect((_, { header }) => { // the only sign of a restart in another tab
      if (header.msg_type === "shutdown_reply") { runs.store({}); markAll(); }
    });
  });
}
