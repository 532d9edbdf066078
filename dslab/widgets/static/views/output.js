// What programs have written to their standard error up to the cursor, the newest event first.

import { clockText, h } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { insetTable, insetView, mono } from "./insetpieces.js";

const OUTPUT_ROWS = 60;
const HANDLED = new Set(["start", "restart", "join", "deliver", "timer"]);

parts.output = {
  tabs: (spec) => (spec.words?.program ? [["output", "Standard error"]] : []),
  views: (ctx) => (ctx.spec.words?.program ? { output: createOutputView(ctx) } : {}),
};

/** The events at which a program logged, each with its lines. The same lines twice in a row change no state. */
export function loggedEvents(trace) {
  const latest = new Map();
  const found = [];
  for (let event = 0; event < trace.n; event++) {
    const node = trace.node(event);
    const change = trace.patch(event).find(([name]) => name === "logged");
    if (change?.length === 4) latest.set(node, (latest.get(node) ?? []).toSpliced(change[1], change[2], ...change[3]));
    else if (change) latest.set(node, change[1]);
    const lines = latest.get(node);
    if (lines?.length && HANDLED.has(trace.kind(event)) && !trace.detail(event)?.ignored) found.push({ event, node, lines });
  }
  return found;
}

function createOutputView(ctx) {
  const { doc, store } = ctx;
  const ofTrace = new WeakMap();

  function logged() {
    if (!ofTrace.has(store.trace)) ofTrace.set(store.trace, loggedEvents(store.trace));
    return ofTrace.get(store.trace);
  }

  function read(frame) {
    const only = store.selection?.kind === "node" && ctx.spec.shown_as?.[store.selection.id]?.includes("program") ? store.selection.id : null;
    const past = logged().filter(({ event, node }) => event <= frame.event && (!only || node === only));
    return { only, older: past.length > OUTPUT_ROWS, rows: past.slice(-OUTPUT_ROWS).reverse().map((row) => ({ ...row, now: row.event === frame.event })) };
  }

  const rowOf = ({ event, node, lines, now }) => h(doc, "tr", { "aria-current": now ? "true" : null, onclick: () => ctx.seek({ event }) },
    h(doc, "td", {}, clockText(store.trace.time(event))), h(doc, "td", {}, node), h(doc, "td", {}, mono(doc, lines.join("\n"))));

  const view = insetView(ctx, "ds-output", read, ({ only, older, rows }) => [
    [rows.length ? insetTable(doc, "Standard error", ["Time (s)", "Server", "Logged, newest first"], rows.map(rowOf))
      : h(doc, "p", { class: "ds-quiet" }, `${only ?? "A server"}’s lines appear here when it logs them.`)],
    [only && `Only ${only}’s lines are shown. `, older && "For older lines, go back in time."],
  ]);
  view.el.firstChild.tabIndex = 0;      // a long log scrolls
  return { ...view, idle: () => !store.trace || !logged().length };
}
