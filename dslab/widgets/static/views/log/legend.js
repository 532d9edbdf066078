// The legend under the logs: only the marks that are in view.
import { h } from "../../shared/format.js";
import { keyItems } from "./cells.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { LogScene } from "./types.js" */

/**
 * @param {Context} ctx
 * @param {HTMLElement} root where the marks are looked for
 */
export function createLogLegend(ctx, root) {
  const el = h(ctx.doc, "div", { class: "ds-log-key", "aria-hidden": "true" });

  /** @param {LogScene} scene */
  function draw({ nodes }) {
    const has = (name) => Boolean(root.querySelector(name));
    const names = Object.entries({
      bar: nodes.some((node) => node.fields.commit_index > 0), match: has(".ds-cell .ds-match"),
      next: has(".ds-cell .ds-next"), hatch: has(".ds-conflicting"), ghost: has(".ds-ghost"), applied: has(".ds-cell .ds-applied"),
    }).filter(([, shown]) => shown).map(([name]) => name);
    if (el.dataset.look === names.join()) return;
    el.dataset.look = names.join();
    el.replaceChildren(...keyItems(ctx, names));
  }

  return { el, draw };
}
