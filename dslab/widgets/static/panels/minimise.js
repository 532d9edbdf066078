// Making a failing run smaller.
import { countText, h } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */

/**
 * @param {Context} ctx
 * @param {HTMLElement} bar where its controls stand
 * @param {() => void} draw draws the bar again
 */
export function createMinimiser(ctx, bar, draw) {
  const { doc, store } = ctx;
  let job = null;                // minimising: {running, id, runs, left}, then {text, branch}

  function focusButton() {
    /** @type {HTMLElement} */
    const button = bar.querySelector("[data-control=minimise]") ?? bar.parentElement.querySelector("button");
    button?.focus();
  }

  /** @returns {import("../lab/menu.js").MenuItem} */
  function item(name) {
    const disabled = ctx.noKernel ?? ctx.spec.recorded ?? (job?.running ? "it is already running" : null);
    return { name: "minimise", label: "Minimise", disabled, run: () => minimise(name) };
  }

  // How far it is and a way to stop it, or what came of it.
  function report() {
    if (!job?.running) return job?.text && job.branch === store.branch.id ? outcome(job) : [];
    return [h(doc, "span", { class: "ds-quiet", "data-progress": job.left ?? "" }, jobWords()),
      h(doc, "button", { class: "ds-btn ds-lab ds-out", type: "button", "data-control": "minimise", onclick: stopJob }, "Stop")];
  }

  // The sizes; and a smaller system as a cell of its own, because a branch cannot have other nodes.
  function outcome({ text, code }) {
    const shown = h(doc, "textarea", { class: "ds-code-copy", readonly: true, rows: 6, hidden: true, "aria-label": "Code to copy" });
    const copy = async () => {
      try {
        await doc.defaultView.navigator.clipboard.writeText(code);
        ctx.say("The smaller system was copied as code.");
      } catch {
        shown.hidden = false;                  // no clipboard here: offer the text, selected
        shown.value = code;
        shown.focus();
        shown.select();
      }
    };
    return [h(doc, "span", { class: "ds-quiet" }, text),
      code && h(doc, "button", { class: "ds-btn ds-lab ds-out", type: "button", "data-control": "copySmaller", onclick: copy }, ctx.icon("copy"), "Copy as code"), shown].filter(Boolean);
  }

  function jobWords() {
    return job.runs ? `Minimising: ${countText(job.left, "action")} left, ${countText(job.runs, "run")} tried` : "Minimising";
  }

  async function minimise(name) {
    const mine = job = { running: true, id: null };
    draw();
    focusButton();
    const reply = await ctx.work("minimise", { branch: store.branch.id, property: name }, ({ runs, left }, id) => {
      Object.assign(mine, { runs, left, id });
      if (job === mine) draw();
    });
    if (job === mine) job = { text: reply.text, code: reply.code, branch: store.branch.id };
    draw();
    if (reply.text) ctx.say(reply.text);
    focusButton();
  }

  function stopJob() {
    if (job.id !== null) ctx.command("stop", { job: job.id });
    job = null;
    draw();
    focusButton();
  }

  return { item, report, job: () => job, forget: () => { if (!job?.running) job = null; } };
}
