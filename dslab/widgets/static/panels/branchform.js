// The panel Branches: the name of the open branch, and whether it stays.

import { h, setAttrs, setText } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */

/**
 * @param {Context} ctx
 * @param {import("../lab/controls.js").Controls} controls
 */
export function createBranchForm(ctx, { go, reason }) {
  const { doc, store } = ctx;
  const about = h(doc, "p", { class: "ds-quiet" });
  const label = h(doc, "input", { type: "text", size: "14", "aria-label": "Name of this branch" });
  const rename = button("rename", "Rename branch", "submit");
  const pin = button("pin", "Pin", "button");
  const remove = button("delete", "Delete", "button");
  const form = h(doc, "form", { class: "ds-until", onsubmit: submit }, label, rename);
  const el = h(doc, "div", { class: "ds-more" }, about, form, h(doc, "div", { class: "ds-until" }, pin, remove));
  let named = "";

  /**
   * @param {string} name
   * @param {string} words
   * @param {string} type
   */
  function button(name, words, type) {
    const onclick = type === "button" ? () => attempt(name, words) : null;
    return h(doc, "button", { type, class: "ds-btn ds-lab ds-out", "data-control": name, onclick }, words);
  }

  /**
   * @param {string} name
   * @param {string} words
   */
  function attempt(name, words) {
    if (reason(name)) ctx.notice(`${words} unavailable: ${reason(name)}.`);
    else go[name](label.value.trim());
  }

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    attempt("rename", "Rename branch");
  }

  function update() {
    const { id, label: name, pinned } = store.branch;
    if (named !== `${id} ${name}`) label.value = name;
    named = `${id} ${name}`;
    setText(about, `Branch ${id} is open. A pinned branch cannot be deleted.`);
    setText(pin, pinned ? "Unpin" : "Pin");
    for (const control of [rename, pin, remove]) {
      const why = reason(control.dataset.control);
      setAttrs(control, { "aria-disabled": why && "true", title: why });
    }
  }

  return { el, update, focus: () => label.focus() };
}
