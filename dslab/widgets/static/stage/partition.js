// The partition tool: press and drag a line, or give nodes to groups one by one. What is cut already stays cut.

import { addCut, sidedNodes } from "../shared/cuts.js";
import { s, setAttrs } from "../shared/format.js";
import { fix, groupsByLine } from "./geometry.js";
import { pointerPlace } from "./svg.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Layout, Point, StageHandlers } from "./types.js" */

/** Names a node. A chosen side is announced, so the focused node keeps its name until it is left, or that would be heard twice. */
export function labelNode(g, name) {
  g.onblur = () => setAttrs(g, { "aria-label": name });
  if (g !== g.ownerDocument.activeElement || !g.closest(".is-drafting")) g.onblur();
}

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "partition" | "drafted">} handlers
 * @param {() => void} changed called when the draft begins, changes or ends
 */
export function createPartitionTool(ctx, handlers, changed) {
  const { doc, store, spec } = ctx;
  const clients = spec.clients ?? [];
  const el = s(doc, "g", { class: "ds-draft", "aria-hidden": "true" });
  const withPresentCuts = (sides) => addCut(store.trace.frameAt(store.cursor.event), sides, clients);
  const members = () => [...spec.servers, ...clients].filter((id) => draft.has(id) || sidedNodes(spec).includes(id));
  /** @type {Map<string, number> | null} each node's group; without one, a server is in 1, and a client stays as it is */
  let draft = null;
  let named = false;             // its groups are named by key: Enter then cuts, it does not choose

  function start() {
    draft = new Map();
    changed();
  }

  /** Clicks take a node to the chosen side, and then to the other. A third click takes a client off both. */
  function assign(id, digit = draft.get(id) === 2 ? 1 : 2, byKey = false) {
    if (!byKey && clients.includes(id) && draft.get(id) === 1) draft.delete(id);
    else draft.set(id, digit);
    named = byKey;
    changed();
    handlers.drafted(draftGroups());
    if (!byKey) ctx.say(draft.has(id) ? `${id} is on the ${digit === 2 ? "chosen" : "other"} side.` : `${id} is on neither side.`);
  }

  /** The same by key; true once two groups have been named. */
  function nameGroup(id, digit) {
    assign(id, digit, true);
    return new Set(draft.values()).size > 1;
  }

  function draftGroups() {
    const digits = [...new Set(members().map((id) => draft.get(id) ?? 1))].sort();
    return digits.length < 2 ? null : withPresentCuts(digits.map((digit) => members().filter((id) => (draft.get(id) ?? 1) === digit)));
  }

  function stop() {
    draft = null;
    named = false;
    el.replaceChildren();
    changed();
  }

  /** A node's view in the draft: with a tick if it is chosen, or with the die of the digit that was typed. */
  function withDraft(view) {
    if (!draft || !members().includes(view.id)) return view;
    const digit = draft.get(view.id) ?? 1;
    const dice = named || Math.max(...draft.values()) > 2;
    const picked = !dice && digit === 2;
    return { ...view, picked, group: dice ? digit : null, name: [view.name, dice ? `chosen for side ${digit}` : picked && "chosen"].filter(Boolean).join(", ") };
  }

  /** A line divides the servers and the clicked clients. One that leaves those together may still cut clients off. */
  function sidesOfLine(line, layout, divide) {
    const nodes = new Map([...layout.places, ...layout.nodes]);
    const among = (ids) => divide(line, { ...layout, nodes, order: ids.filter((id) => nodes.has(id)) });
    return among(members()) ?? among(sidedNodes(spec, [...spec.servers, ...clients]));
  }

  /**
   * Follow the pointer from this press on, and cut along its line when it is let go.
   * @param {PointerEvent} event
   * @param {SVGElement} svg
   * @param {() => Pick<Layout, "width" | "height" | "order"> & Record<"nodes" | "places", Map<string, Point>>} layout it may change during the drag
   * @param {typeof groupsByLine} divide finds the sides of the line
   */
  function dragLine(event, svg, layout, divide = groupsByLine) {
    if (!draft || event.button !== 0) return;
    const from = pointerPlace(svg, layout(), event);
    const line = s(doc, "path", { class: "ds-draft-line" });
    const view = doc.defaultView;
    const onMove = (next) => {
      const to = pointerPlace(svg, layout(), next);
      line.setAttribute("d", `M${fix(from.x)} ${fix(from.y)}L${fix(to.x)} ${fix(to.y)}`);
      el.replaceChildren(line);
    };
    const onUp = (next) => {
      view.removeEventListener("pointermove", onMove);
      const to = pointerPlace(svg, layout(), next);
      el.replaceChildren();
      if (!draft || Math.hypot(to.x - from.x, to.y - from.y) < 24) return;
      const groups = sidesOfLine({ x1: from.x, y1: from.y, x2: to.x, y2: to.y }, layout(), divide);
      if (groups) handlers.partition(withPresentCuts(groups));
      else ctx.notice("That line does not cross a link. Draw it between two servers.");
    };
    view.addEventListener("pointermove", onMove);
    view.addEventListener("pointerup", onUp, { once: true });
  }

  return { el, start, stop, assign, nameGroup, withDraft, dragLine, groups: draftGroups, active: () => draft !== null, byKey: () => named };
}
