// Which actions are likely to come next: that of the control under the pointer or with the focus, and those that are one key away.

import { intentAround } from "../shared/foresight.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Session } from "../shared/session.js" */
/** @import { Cluster } from "./cluster.js" */

/**
 * Has them foreseen. Returns a function to call when the lab has changed.
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {Cluster["stage"]} needs.stage
 * @param {() => any} needs.shownFrame
 * @param {Session["foresee"]} needs.foresee
 */
export function watchLikely({ doc, store, reason }, root, { stage, shownFrame, foresee }) {
  let pointed = null;

  function byKey(focused) {
    if (stage.drafting()) return [stage.draftGroups() && ["partition", { groups: stage.draftGroups() }]];
    const { nodes, flying } = shownFrame();
    const { kind, id } = store.selection ?? {};
    if (kind === "message" && flying.includes(id)) {
      return ["drop", store.trace.motionAt(id, store.cursor.event).held ? "release" : "hold", "duplicate"].map((verb) => [verb, { message: id }]);
    }
    const node = nodes.get(focused?.closest(".dslab-node")?.dataset.node ?? (kind === "node" && id));
    if (node?.kind !== "server") return [];
    const verbs = { crashed: ["restart"], paused: ["resume", "crash"], absent: ["join"] }[node.status] ?? ["crash", "pause", ...("bits" in node.fields ? ["leave"] : [])];
    return verbs.map((verb) => [verb, { node: node.id }]);
  }

  function likely() {
    if (store.playing || store.branch.long || root.dataset.pending) return [];
    const focused = root.contains(doc.activeElement) ? doc.activeElement : null;
    return [intentAround(pointed), intentAround(focused), ...byKey(focused)].filter((intent) => intent && !reason(intent[0], intent[1].node));
  }

  const changed = () => store.playing || foresee(likely);
  root.addEventListener("pointerover", (event) => {
    pointed = event.target;
    if (intentAround(pointed)) changed();
  });
  for (const type of ["focusin", "input", "click", "keyup"]) root.addEventListener(type, changed, true);
  return changed;
}
