// What the key ? opens: the side panels Legend and Keys.
import { createLegend } from "../glossary/legend.js";
import { h } from "../shared/format.js";
import { canFillWindow } from "../shared/host.js";
import { parts } from "../shared/parts.js";
import { PRESENTER_KEY_ROWS } from "../shared/presenter.js";
import { keyTable, playKeyRows } from "./keytable.js";
/** @import { Context } from "../shared/context.js" */

const KEYS = [
  ["Tab, Shift-Tab", "next, previous region"], ["Arrows", "move among servers, cells, events"], ["Enter", "open the menu of a server, a message or a fault"],
  ["N", "go to what the step marks"],
  ["/", "run until a condition"], ["[ ]", "slower, faster"],
  ["K R P", "crash, restart, pause the server"], ["C", "client request"], ["M, Shift-M", "next, previous message in transit"],
  ["← →", "in Lanes: previous, next message, including past ones"],
  ["Enter on an arrow", "instead of dragging it, choose Delay… or Earlier…"], [", . then Enter", "instead of clicking a lane, step to that moment and open the server's menu"],
  ["Arrows on a handle", "move a space-time cut"],
  ["D U H", "drop, duplicate, hold the message"], ["G and a digit", "choose the server's side of a partition"], ["X", "links"], ["B, Shift-B", "next branch, fork here"],
  ["I", "properties"], ["Y", "causal past of the selection"], ["L", "event log"], ["E", "code; there, ← and → step by line, and ↑, ↓ and Enter choose one"], ["S", "space-time diagram"], ["Enter, Shift-Enter", "in that diagram: choose an event, compare another with it"],
  ["V", "compare with the other branch"], ["T", "table view"],
  ["?", "legend and keys"], ["Esc", "put a dragged arrow back; close, then leave the lab"],
];
const PRESENTING_KEYS = [...PRESENTER_KEY_ROWS, ["1 to 9", "in presenter mode: open, close a panel"], ["V", "in presenter mode: two branches side by side"]];

/**
 * @param {Context} ctx
 * @param {() => void} dismiss what the cross beside the tabs does
 */
export function createHelp(ctx, dismiss) {
  const { doc, settings } = ctx;
  const legend = createLegend(ctx);
  const rows = [...playKeyRows(), ...KEYS, ...(canFillWindow(doc) ? PRESENTING_KEYS : []), ...Object.values(parts).flatMap((part) => part.keys?.(ctx.spec) ?? [])];
  const keys = h(doc, "div", { class: "ds-help" },
    toggle("Single-letter keys", "shortcuts", settings.shortcuts), toggle("Reduced motion", "reduced_motion", settings.reducedMotion),
    keyTable(doc, rows));
  let opener = null;

  function toggle(text, name, initial) {
    const box = h(doc, "input", { type: "checkbox", role: "switch", checked: initial, onchange: () => ctx.setting(name, box.checked) });
    return h(doc, "label", { class: "ds-check" }, box, h(doc, "span", {}, text));
  }

  function open() {
    opener = doc.activeElement;
    ctx.addPanel("legend", { title: "Legend", view: legend, close: dismiss });
    ctx.addPanel("keys", { title: "Keys", view: { el: keys, update() {} }, close: dismiss });
    ctx.showTab("legend");
    legend.el.focus();
  }

  // A server that had the focus has been drawn anew meanwhile.
  function close() {
    const root = keys.closest(".dslab-lab");
    ctx.removePanel("keys");
    ctx.removePanel("legend");
    (opener.isConnected ? opener : [...root.querySelectorAll(".dslab-node")].find((node) => node.dataset.node === opener.dataset.node) ?? root).focus();
  }

  return { open, close, isOpen: () => ctx.hasTab("legend"), update: legend.draw };
}
