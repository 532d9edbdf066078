// What a lab adds for an observed run (see widgets/live.py): the name of what ran, and the buttons that steer it.

import { h, setText } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */

/**
 * A button that changes its words keeps the focus.
 * @param {Context} ctx
 */
export function createLiveBar(ctx) {
  const { doc, spec, store } = ctx;
  const source = h(doc, "p", { class: "ds-source" });
  const buttons = h(doc, "div", { class: "ds-live-buttons", role: "group", "aria-label": "Actions" });
  const make = () => h(doc, "button", { type: "button", class: "ds-btn ds-out", onclick: press });

  /** @param {{target: HTMLElement}} click */
  async function press({ target }) {
    if (spec.live.steered && !store.playing) ctx.play(1);
    const reply = await ctx.query("press", { button: target.textContent });
    ctx.notice(reply.error ?? "");
  }

  function update() {
    const labels = ctx.noKernel ? [] : spec.live.buttons;
    const state = spec.live.growing ? "running" : "recorded";
    setText(source, store.branch.until_us ? `${spec.system} (${state}). Network traffic is not drawn.` : "");
    while (buttons.children.length > labels.length) buttons.lastElementChild.remove();
    labels.forEach((label, i) => setText(buttons.children[i] ?? buttons.appendChild(make()), label));
    buttons.hidden = !labels.length;
  }

  return { source, buttons, update };
}
