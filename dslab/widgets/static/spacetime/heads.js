// The heads of the lanes: each node's badge and name, and its entry in the vector of the chosen event.
import { h } from "../shared/format.js";
import { vectorTime } from "../shared/causality.js";
import { nodeBadge, nodeView } from "../stage/glyphs.js";
import { spaceEm } from "./camera.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { SpaceCamera } from "./camera.js" */
/** @import { EventChoice } from "./choice.js" */

/**
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {SpaceCamera} camera
 * @param {EventChoice} choice
 */
export function createLaneHeads({ doc, store, spec }, model, camera, choice) {
  const heads = h(doc, "div", { class: "ds-st-heads" });
  let shownKey = "";

  /** @param {boolean} stamped whether vectors are shown */
  function draw(frame, stamped) {
    const { main, other, trace, options } = model;
    const { cone, second } = choice;
    const { width, height } = camera.room;
    const key = JSON.stringify([
      model.lanes(), camera.columns(), options.down, width, height, camera.scrollCross(), store.branch.id, other?.id,
      frame.event, stamped && [cone?.event, second], store.selection?.kind === "node" && store.selection.id,
    ]);
    if (key === shownKey) return;
    shownKey = key;
    const parts = other && options.side ? [main, other] : [main];
    const theirs = other && options.side ? other.trace.frameAt(model.otherCursor().event) : null;
    const stamps = stamped && cone ? [cone.vector, ...(second === null ? [] : [vectorTime(trace, second)])] : [];
    Object.assign(heads.style, { width: spaceEm(options.down ? width : camera.headRoom()), height: spaceEm(options.down ? camera.headRoom() : height) });
    const corner = stamps.length && options.down ? [h(doc, "small", { class: "ds-st-corner" }, stamps.length > 1 ? "A | B" : "vector")] : [];
    heads.replaceChildren(...corner, ...parts.flatMap((part) => model.lanes().map((id) => {
      const of = part === other ? theirs : frame;
      const view = nodeView(of.nodes.get(id), of, part.trace, spec, store.asking);
      const v = camera.laneV(part, id);
      const wide = camera.pitch();
      return h(doc, "div", {
        class: `ds-st-head ${options.down && wide < 66 ? "is-tight" : ""} ${store.selection?.kind === "node" && store.selection.id === id ? "ds-chosen" : ""}`, "data-lane": id,
        style: options.down ? `left:${spaceEm(v - wide / 2)};width:${spaceEm(wide)}` : `top:${spaceEm(v - 15)};height:${spaceEm(30)}`,
      }, view.kind === "client" ? h(doc, "span", { class: "ds-st-client" }, id) : nodeBadge(doc, view),
      view.kind === "client" ? null : h(doc, "b", {}, part === other ? `${id} ${other.id}` : parts.length > 1 ? `${id} ${store.branch.id}` : id),
      stamps.length ? h(doc, "small", { class: "ds-st-stamp" }, stamps.map((vector) => String(vector[id] ?? 0)).join(" | ")) : null);
    })));
  }

  return { el: heads, draw };
}
