// In presenter mode: a second branch beside the open one, with a sentence and a stage of its own, at the same time.

import { createChips } from "../panels/chips.js";
import { h, setAttrs } from "../shared/format.js";
import { keepHeadFitted } from "./fitting.js";
import { createNarration } from "./narration.js";
import { createPictures } from "./pictures.js";
/** @import { Context } from "../shared/context.js" */

/** The branch that the open one came from, or the first that came from it. */
export const relatedBranch = ({ branch, branches }) => branches.find(({ id }) => id === branch.parent) ?? branches.find(({ parent }) => parent === branch.id);

/**
 * It is only looked at: whatever is done, is done to the open branch.
 * @param {Context} lab
 * @param {string} id of its branch
 */
function createTwin(lab, id) {
  const { doc } = lab;
  const store = { ...lab.store };
  const ctx = { ...lab, store };
  const deaf = { openNode() {}, openMessage() {}, partition() {}, focused() {}, drafted() {} };
  const stage = createPictures(ctx, deaf);
  const narration = createNarration(ctx);
  const chips = createChips(ctx);
  const head = h(doc, "div", { class: "ds-head" }, narration.el);
  const el = h(doc, "div", { class: "ds-twin", role: "group", "aria-label": `Branch ${id}` },
    h(doc, "div", { class: "ds-column" }, head, h(doc, "div", { class: "ds-remarks", inert: true }, chips.el)), stage.el);
  const stopFitting = keepHeadFitted(head);
  const branch = () => lab.store.branches.find((each) => each.id === id);
  setAttrs(stage.el, { inert: "" });

  function update() {
    const trace = lab.traceOf(id);
    const us = lab.store.cursor.time_us;
    Object.assign(store, lab.store, { trace, branch: branch(), selection: null, cursor: { branch: id, time_us: us, event: trace.eventAt(us) } });
    store.telling &&= { cursor: store.cursor };
    stage.update(trace.frameAt(store.cursor.event, us));
    narration.update();
    chips.update();
  }

  const tick = (us) => (store.trace.eventAt(us) === store.cursor.event ? stage.tick(us) : update());

  function remove() {
    stopFitting();
    narration.destroy();
    el.remove();
  }

  return { el, stage, branch, update, tick, remove };
}

/**
 * The half of a lab in which a second branch may stand.
 * @param {Context} ctx
 * @param {HTMLElement} root
 */
export function createTwinPlace(ctx, root) {
  const { store } = ctx;
  let twin = null;

  function show(id) {
    twin?.remove();
    twin = id && createTwin(ctx, id);
    if (twin) root.append(twin.el);
  }

  // It gives way to a panel, and ends when its branch is opened or deleted.
  function arrange(hasRoom) {
    const [at, open] = [twin?.branch()?.id, store.cursor.branch].map((id) => store.branches.findIndex((branch) => branch.id === id));
    if (!store.presenting || !hasRoom || at < 0 || at === open) show(null);
    setAttrs(root, { "data-twin": twin && (at < open ? "left" : "right") });
  }

  return { show, arrange, shown: () => twin };
}
