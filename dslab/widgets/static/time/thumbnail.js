// The cluster as it was at some time, small: terms, leaders and the dead. The timeline shows it under the pointer.
import { s, termClass } from "../shared/format.js";
import { eraOf } from "../stage/glyphs.js";
import { fix } from "../stage/geometry.js";
import { stageLayout } from "../stage/layout.js";
/** @import { Context } from "../shared/context.js" */

/**
 * @param {Context} ctx
 * @param {number} us
 */
export function clusterThumbnail({ doc, store, spec }, us) {
  const past = store.trace.frameAt(store.trace.eventAt(us), us);
  const layout = stageLayout({ ...spec, clients: [] }, { width: 318, height: 316, bare: true });
  const dots = [...past.nodes.values()].filter((node) => layout.nodes.has(node.id)).map((node) => {
    const at = layout.nodes.get(node.id);
    const down = node.status === "crashed";
    return s(doc, "g", { transform: `translate(${fix(at.x)} ${fix(at.y)}) scale(${layout.scale * 1.4})` },
      s(doc, "circle", { r: 24, class: `ds-nf ${termClass(eraOf(node.fields)?.[1])} ${down ? "is-down" : ""}` }),
      node.fields.role === "leader" && !down ? s(doc, "circle", { r: 30, class: "ds-ring-leader" }) : null,
      down ? s(doc, "path", { d: "M-10 -10l20 20M10 -10l-20 20", class: "ds-x-down" }) : null);
  });
  return s(doc, "svg", { viewBox: "0 0 318 316" }, dots);
}
