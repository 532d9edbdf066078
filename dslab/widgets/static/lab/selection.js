// What is selected, and the panel of a selected node or message.

import { createMessageInspector, createNodePopover } from "../panels/popover.js";
/** @import { Context, Refresh, View } from "../shared/context.js" */
/** @import { Arrangement } from "./arrangement.js" */
/** @import { Cluster } from "./cluster.js" */

/**
 * @param {Context} ctx
 * @param {object} needs
 * @param {Cluster["stage"]} needs.stage
 * @param {Arrangement} needs.arrangement
 * @param {Refresh} needs.refresh
 * @param {(name: string, value: any) => void} needs.share tells Python
 * @param {() => void} needs.pause
 */
export function createSelection(ctx, { stage, arrangement, refresh, share, pause }) {
  const { doc, store } = ctx;
  /** @type {Record<string, View>} */
  const popovers = { node: createNodePopover(ctx), message: createMessageInspector(ctx) };
  let popover = null;            // the kind that is open
  let closing = false;
  const panelView = (view) => ({ ...view, update: (frame, why) => closing || view.update(frame, why) });

  function select(selection) {
    applySelection(selection);
    if (selection?.kind === "link") ctx.showTab("links");
    share("selection", selection);
  }

  function applySelection(selection) {
    store.selection = selection ?? null;
    if (popover && store.selection?.kind !== popover) closePopover();
    if (popover) ctx.addPanel(popover, { title: popover === "node" ? selection.id : "Message", view: panelView(popovers[popover]), close: closePopover });
    refresh("selection");
  }

  function openPopover(kind, id) {
    pause();
    if (popover !== kind) closePopover();
    popover = kind;
    select({ kind, id });
    popovers[kind].focus();
  }

  function closePopover() {
    if (!popover) return;
    const view = popovers[popover];
    const hadFocus = [view.el, arrangement.tabs.row].some((el) => el.contains(doc.activeElement));
    const kind = popover;
    popover = null;
    ctx.removePanel(kind);
    if (!hadFocus) return;
    if (kind === "node") stage.focusNode(store.selection?.id);
    else stage.focusMessage(store.selection?.id);
    arrangement.holdFocus();
  }

  /** Closes the panel after `change`, which need not draw it any more. The view behind it is then drawn only once. */
  function closeAfter(change) {
    closing = true;
    const result = change();
    closing = false;
    closePopover();
    return result;
  }

  return {
    closeAfter, select, apply: applySelection, openPopover, closePopover, popover: () => popover,
    destroy: () => Object.values(popovers).forEach((view) => view.destroy?.()),
  };
}
