// The stage with its tools, and the partition that is drafted on it with the mouse or the keyboard.

import { changesNetwork } from "../shared/cuts.js";
import { createFrameGuard } from "../stage/guard.js";
import { createTools } from "../stage/tools.js";
import { createPictures } from "./pictures.js";
/** @import { Context } from "../shared/context.js" */

/** @typedef {Readonly<ReturnType<typeof createCluster>>} Cluster */

/**
 * @param {Context} ctx
 * @param {object} needs
 * @param {() => any} needs.shownFrame
 * @param {() => void} needs.pause
 * @param {(change: () => void) => void} needs.keepingFocus
 */
export function createCluster(ctx, { shownFrame, pause, keepingFocus }) {
  const { send, reason, notice, openNode, openMessage } = ctx;
  const onStage = { openNode, openMessage, partition: cutGroups, focused: () => {}, drafted: () => tools.update(shownFrame()) };
  const stage = createPictures(ctx, onStage);
  const tools = createTools(ctx, {
    request: (args) => send("request", args), cutDraft: () => cutGroups(stage.draftGroups()), heal: () => send("heal", {}),
    focusNode: () => stage.focusNode(), startDraft, stopDraft, draftGroups: stage.draftGroups, drafting: stage.drafting, frame: shownFrame,
    pictures: stage.pictures,
  });
  const guard = createFrameGuard((level) => stage.economize(level));
  let grouping = false;          // the next digit names the group of the focused node

  function startDraft() {
    pause();
    ctx.close();
    tools.closeForm();
    if (stage.el.closest("[hidden]")) ctx.showTab("cluster");
    stage.startDraft();
    stage.focusNode();
    tools.update(shownFrame());
    ctx.say("Choose the servers and clients for one side with the arrow keys and Enter. Then go back to Cut with Shift-Tab.");
  }

  function stopDraft() {
    grouping = false;
    keepingFocus(() => {
      stage.stopDraft();
      tools.update(shownFrame());
    });
  }

  function cutGroups(groups) {
    if (!groups) return notice("A partition needs two sides. Choose the servers for one side first.");
    if (!changesNetwork(shownFrame(), groups)) return notice("These are already cut off.");
    stopDraft();
    send("partition", { groups });
  }

  function group(id) {
    if (reason("partition")) return notice(`Partition unavailable: ${reason("partition")}.`);
    if (!stage.drafting()) startDraft();
    ctx.close();
    stage.focusNode(id);
    grouping = true;
    return ctx.say(`Type a side for ${id}: 1, 2 or 3.`);
  }

  function assignGroup(digit) {
    const id = stage.focusedNode();
    grouping = false;
    if (stage.nameGroup(id, digit)) return cutGroups(stage.draftGroups());
    return ctx.say(`${id} is on side ${digit}. To cut, put a server on another side or press Enter.`);
  }

  return { stage, tools, guard, stopDraft, cutGroups, group, assignGroup, grouping: () => grouping };
}
