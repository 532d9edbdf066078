// The key ring in the place of the cluster: nodes where their keys are, a lookup hop by hop, messages on their way.
//
// It does what the stage does for its lab, and can show the cluster diagram instead.

import { h } from "../shared/format.js";
import { createStage } from "../stage/stage.js";
import { parts } from "../shared/parts.js";
import { hasRing } from "./ring/data.js";
import { createRingPicture } from "./ring/picture.js";
import { hopLead, resultLead } from "./ring/leads.js";
import { createRouteCard } from "./ring/route.js";
import { ringTabs, ringViews } from "./ring/tabs.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame, Stage, StageHandlers } from "../stage/types.js" */

const CLUSTER_UP_TO = 60;

parts.ring = {
  tabs: (spec) => (hasRing(spec) ? ringTabs(spec) : []),
  views: (ctx) => (hasRing(ctx.spec) ? ringViews(ctx) : {}),
  stage: (ctx, handlers) => (hasRing(ctx.spec) ? createRing(ctx, handlers) : null),
  lead: (store, usual) => hopLead(store) ?? resultLead(store, usual),
  route: (ctx) => (hasRing(ctx.spec) ? createRouteCard(ctx) : null),
  keys: (spec) => (hasRing(spec) ? [["F", "follow the lookup: arrows step through its hops"], ["J O", "make the node join, leave"]] : []),
};

/**
 * The stage of a system with a ring of keys.
 * @param {Context} ctx
 * @param {StageHandlers} handlers
 * @returns {Stage}
 */
export function createRing(ctx, handlers) {
  const { doc, store, spec } = ctx;
  const picture = createRingPicture(ctx, handlers, drawRing);
  const cluster = spec.servers.length <= CLUSTER_UP_TO ? createStage(ctx, handlers) : null;
  const el = h(doc, "div", { class: "ds-stage" }, picture.el, cluster?.el);
  let clustered = false;
  if (cluster) cluster.el.hidden = true;
  /** @type {Frame | null} */
  let frame = null;
  let pending = null;

  function drawRing() {
    if (frame && !clustered) picture.draw(frame, pending?.node);
  }

  function relayout(next) {
    const hadFocus = picture.el.contains(doc.activeElement);
    cluster?.relayout(next);
    picture.relayout(next);
    if (frame) update(frame);
    if (hadFocus) picture.focusNode(picture.focusedNode());
  }

  function update(next) {
    frame = next;
    if (clustered) cluster.update(next);
    else drawRing();
  }

  function showCluster(on) {
    if (!cluster || clustered === on) return;
    const drafting = onShow().drafting();
    if (drafting) onShow().stopDraft();
    clustered = on;
    if (drafting) onShow().startDraft();
    picture.show(!on);
    cluster.el.hidden = !on;
    if (frame) update(frame);
  }

  function startDraft() {
    if (!cluster) return ctx.notice(`Partition unavailable: this tool supports at most ${CLUSTER_UP_TO} nodes; cut individual links in the table of links.`);
    return onShow().startDraft();
  }

  const onShow = () => (clustered ? cluster : picture);

  return {
    el, update, relayout, startDraft,
    title: "Ring",
    pictures: cluster && { names: ["Ring", "Cluster"], shown: () => (clustered ? "Cluster" : "Ring"), show: (name) => showCluster(name === "Cluster") },
    preview: (groups) => onShow().preview(groups),
    retheme: () => {
      cluster?.retheme();
      if (picture.retheme()) drawRing();
    },
    tick: (us) => onShow().tick(us),
    focusNode: (id = picture.focusedNode()) => onShow().focusNode(id),
    focusedNode: () => onShow().focusedNode(),
    focusMessage: (k) => onShow().focusMessage(k),
    crowded: () => clustered && cluster.crowded(),
    economize: (level) => cluster?.economize(level),
    repaintMessages: () => (clustered ? cluster.repaintMessages() : picture.tick(store.cursor.time_us)),
    setPending: (next) => {
      pending = next;
      cluster?.setPending(next);
      drawRing();
    },
    stopDraft: () => onShow().stopDraft(),
    nameGroup: (id, digit) => onShow().drafting() && onShow().nameGroup(id, digit),
    draftGroups: () => (onShow().drafting() ? onShow().draftGroups() : null),
    drafting: () => onShow().drafting(),
  };
}
