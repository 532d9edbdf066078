// Script's other page: the branch as the source of a graded part. Python drafts it only when asked.
import { h } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */

/** @param {Context} ctx */
export function createPartForm(ctx) {
  const { doc, store, spec } = ctx;
  const place = h(doc, "input", { class: "ds-input", type: "text", value: "11-repairs/what-if", spellcheck: "false" });
  const node = h(
    doc,
    "select",
    { class: "ds-input", onchange: () => ask() },
    spec.servers.map((id) => h(doc, "option", { value: id }, id)),
  );
  const status = h(doc, "p", { class: "ds-code-advice", role: "status" });
  const source = h(doc, "textarea", {
    class: "ds-code-copy",
    readonly: true,
    rows: 8,
    wrap: "off",
    "aria-label": "Source of the part",
  });
  const form = h(
    doc,
    "form",
    { onsubmit: write },
    h(doc, "label", {}, "Repair the class of ", node),
    h(doc, "label", {}, "Section/name ", place),
    h(doc, "button", { class: "ds-btn ds-lab", type: "submit" }, "Write the files"),
  );
  const el = h(doc, "div", { class: "ds-new-part", hidden: true }, form, status, source);
  let latest = 0;

  /** @param {Event} event */
  function write(event) {
    event.preventDefault();
    ask({ place: place.value.trim() });
  }

  async function ask(more = {}) {
    const request = ++latest;
    status.textContent = "Testing the check…";
    source.hidden = true;
    const reply = await ctx.query("part", { branch: store.branch.id, node: node.value || null, ...more });
    if (request !== latest) return;
    status.textContent = reply.error ?? reply.text ?? "";
    source.hidden = !reply.source;
    source.value = reply.source ?? "";
    node.value = reply.node ?? node.value;
  }

  return { el, draft: () => ask({ node: null }) };
}
