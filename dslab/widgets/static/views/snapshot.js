// A snapshot of money: its parts as one bar against the total, and on the space-time diagram the cut that it makes.
// While the reader moves a cut of their own there, the balances and the bar are those of that cut.

import { laneEvents } from "../shared/causality.js";
import { h, setText, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { paintFrontier } from "../spacetime/spacepaint.js";
import { insetTable, insetView, rowHead } from "./insetpieces.js";
import { createCaptions } from "./time/captions.js";
import { balancesAt, crossingMoney, isNoPayment, moneyInCut, moneyInSnapshot, recordedCut } from "./cut/money.js";
import { createBankCutNote } from "./cut/note.js";
import { checkpointsOf } from "./cut/rollback.js";
/** @import { Overlay } from "../spacetime/model.js" */

const LETTER_PERCENT = 2.8;      // of the bar's width, in the smallest lab

parts.snapshot = {
  tabs: (spec) => (spec.words?.snapshot ? [["snapshot", "Snapshot"]] : []),
  views: (ctx) => (ctx.spec.words?.snapshot ? { snapshot: createSnapshotView(ctx) } : {}),
  overlay: (ctx) => (ctx.spec.words?.snapshot ? createSnapshotOverlay(ctx) : null),
};

/** Missing money leaves a gap before the line of the total, and money that is counted twice runs over it. */
function moneyBar(doc, { balances, onWay, sum, total }) {
  const percent = (amount) => (100 * Math.max(0, amount)) / Math.max(1, sum, total);
  const share = (amount) => `${percent(amount)}%`;
  const fitting = (amount, text = String(amount)) => [text, String(amount)].find((one) => one.length * LETTER_PERCENT <= percent(amount));
  const moving = onWay.reduce((all, { amount }) => all + amount, 0);
  const words = [...balances.map(({ id, amount }) => `${id} ${amount}`), `in transit ${moving}`, `total ${sum} of ${total}`];
  return h(doc, "div", { class: "ds-money", role: "img", "aria-label": words.join(", ") },
    balances.map(({ amount }, at) => h(doc, "span", { style: `width:${share(amount)}` }, fitting(amount, words[at]))),
    moving ? h(doc, "span", { class: "is-held", style: `width:${share(moving)}` }, fitting(moving)) : null,
    h(doc, "b", { style: `width:${share(total)}` }, `total ${total}`));
}

const moneyWords = (doc, { headline, reason }) => [h(doc, "b", {}, `${headline} `), reason];

function createSnapshotView(ctx) {
  const { doc, store } = ctx;
  const read = (frame) => ({
    money: moneyInSnapshot(store.trace, frame),
    rows: [...frame.nodes.values()].filter(({ fields }) => "balance" in fields).map(({ id, fields }) => [id, fields.balance, fields.recorded ?? "not yet"]),
  });
  return insetView(ctx, "ds-snapshot-view", read, ({ money, rows }, frame) => {
    const coming = (id) => money.onWay.filter(({ to }) => to === id).map(({ from, amount }) => h(doc, "div", {}, `${amount} from ${from}`));
    const table = insetTable(doc, "Snapshot", ["bank", "has now", "recorded", "recorded in transit"], rows.map(([id, ...amounts]) => h(doc, "tr", { class: frame.nodes.get(id).status === "crashed" ? "is-down" : null },
      rowHead(ctx, frame.nodes.get(id), frame), amounts.map((amount) => h(doc, "td", {}, valueText(amount))), h(doc, "td", {}, coming(id)))));
    return [[table, moneyBar(doc, money)], moneyWords(doc, money)];
  });
}

/** @returns {Overlay} */
function createSnapshotOverlay(ctx) {
  const { doc, store, spec } = ctx;
  const sums = h(doc, "div", {});
  let toggle = null;
  const button = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: () => toggle() });
  function update(frame, counts, toggleCut) {
    const money = counts ? moneyInCut(store.trace, counts) : moneyInSnapshot(store.trace, frame);
    sums.replaceChildren(counts && store.asking ? "" : moneyBar(doc, money), h(doc, "p", {}, !store.asking && moneyWords(doc, money)));
    toggle = toggleCut;
    button.hidden = Boolean(store.compare);
    setText(button, counts ? "Hide the cut" : "Move the cut");
  }
  return {
    el: h(doc, "div", { class: "ds-inset ds-st-money" }, sums, button), update, paint: paintSnapshot,
    cutNote: createBankCutNote(ctx), opensCut: spec.tab === "Space-time", isMinor: isNoPayment,
    key: "Thick line: the cut. Box: money that crosses it. Dashed arrow: a marker.",
  };
}

function paintCheckpoints({ pen, draw, d, colours, point }, captions) {
  const checkpoints = checkpointsOf(d.trace);
  for (const id of d.lanes) {
    for (const count of checkpoints?.get(id) ?? []) {
      const u = d.at(laneEvents(d.trace).events.get(id)[count - 1]);
      draw.strip(u - 6.5, u + 6.5, d.lane(id), 6.5);
      pen.fillStyle = colours.ink;
      pen.fill();
      captions.reserve(point(u, d.lane(id)), 13);
    }
  }
}

/** @type {Overlay["paint"]} */
function paintSnapshot(painting, flights, window) {
  const { pen, draw, d, look: { cut, asking }, colours, point } = painting;
  const { trace } = d;
  const captions = createCaptions(painting, flights, window);
  paintCheckpoints(painting, captions);
  const { counts, marks } = recordedCut(trace);
  const balances = (cut ? [...balancesAt(trace, cut.counts)].map(([id, amount]) => ({ id, amount, u: cut.along(id) }))
    : d.lanes.filter((id) => marks.has(id)).map((id) => ({ id, amount: marks.get(id).amount, u: d.at(marks.get(id).event) })));
  if (!cut) {
    const half = (window.breadth - window.gutter) / d.lanes.length / 2;
    paintFrontier(pen, balances.flatMap(({ id, u }) => [point(u, d.lane(id) - half), point(u, d.lane(id) + half)]), colours, { width: 2.5 });
    draw.discs(balances.map(({ id, u }) => point(u, d.lane(id))), 4.5, colours.ink);
  }
  for (const { id, u } of cut ? balances : []) captions.reserve(point(u, d.lane(id)), 14);
  for (const { id, amount, u } of balances) captions.beside([[{ text: String(amount), bold: true }]], u + (cut && !painting.vertical ? 20 : -13), id);
  const { onWay, twice, lost } = crossingMoney(trace, cut?.counts ?? counts);
  const kinds = asking ? {} : { "in transit": onWay, orphan: twice, lost };
  const words = new Map(Object.entries(kinds).flatMap(([word, items]) => items.map(({ k }) => [k, word])));
  const payments = flights.filter(({ k }) => !isNoPayment(trace, k)).sort((a, b) => Number(words.has(b.k)) - Number(words.has(a.k)));
  for (const f of payments) {
    const word = words.get(f.k);
    const border = word && (word === "in transit" ? colours.ink : colours.danger);
    const amount = { text: String(trace.messages.payload(f.k).amount), bold: true, fill: border };
    const hasRoom = word && captions.onArrow([[amount, { text: ` ${word}`, fill: border }]], f, border);
    if (!hasRoom) captions.onArrow([[amount]], f, border);
  }
}
