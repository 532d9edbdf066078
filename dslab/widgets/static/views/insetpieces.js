// What the insets are made of: tables whose rows are nodes, meters, and a view that draws anew only when it must.

import { clockText, h, markBelow } from "../shared/format.js";
import { markedSelection } from "../shared/marked.js";
import { markMore } from "../shared/sideways.js";
import { emblemIcon } from "../stage/emblems.js";
import { nodeView } from "../stage/glyphs.js";
import { sidesAt, tintOfNode } from "../stage/sides.js";

const LONGEST_ARRIVAL_MS = 900;

export const unseen = (doc, text) => h(doc, "span", { class: "ds-vh" }, text);
export const mono = (doc, text) => h(doc, "code", { class: "ds-mono" }, text);

const statusWord = (status) => (status === "crashed" ? "down" : status);

/** What stops messages from passing along these servers in turn, such as "n2 is down"; null if nothing does. */
export function obstacleAlong(frame, ids) {
  const stopped = ids.map((id) => frame.nodes.get(id)).find(({ status }) => status !== "up");
  if (stopped) return `${stopped.id} is ${statusWord(stopped.status)}`;
  const at = ids.findIndex((id, i) => frame.cut?.has(`${id}>${ids[i + 1]}`));
  return at < 0 ? null : `${ids[at]} cannot reach ${ids[at + 1]}`;
}

/** A role that a crashed or absent server had is told in the past. */
export const roleWords = ({ status }, role) => (["crashed", "absent"].includes(status) && role ? `was ${role}` : role);

// A row's name: it chooses the node everywhere, and is where the arrow keys move.
export function rowHead(ctx, node, frame, extra) {
  const { doc, store } = ctx;
  const view = nodeView(node, frame, store.trace, ctx.spec, store.asking);
  const chosen = markedSelection(store)?.kind === "node" && store.selection.id === node.id;
  const fault = node.status !== "up" && statusWord(node.status);
  return h(doc, "th", { scope: "row" }, h(doc, "button", {
    class: "ds-inset-node", type: "button", "data-row": node.id, "aria-pressed": String(chosen),
    onclick: () => ctx.select({ kind: "node", id: node.id }),
  }, h(doc, "b", {}, node.id), view.emblem && emblemIcon(doc, view.emblem), unseen(doc, view.name.slice(node.id.length)),
  fault && h(doc, "small", { class: "ds-out-of-reach", "aria-hidden": "true" }, fault), extra && h(doc, "small", { "aria-hidden": "true" }, extra)));
}

// One segment per voter, at the voter's own place; `look` tells digests apart by pattern. Without a `need` it only counts.
export function meter(doc, { pips, count, need, of, word = null, look = 0 }) {
  const reached = need !== null && count >= need;
  return h(doc, "span", { class: "ds-count" },
    h(doc, "span", { class: "ds-segs", "aria-hidden": "true" }, pips.map((state) => h(doc, "i", { class: `ds-sg is-${state} is-look${look}` }))),
    h(doc, reached ? "b" : "span", {}, reached && word ? word : `${count} of ${of}`), reached && word && unseen(doc, `, ${count} of ${of}`));
}

export function insetTable(doc, title, head, rows, foot, klass = "") {
  return h(doc, "table", { class: `ds-inset-table ${klass}` }, h(doc, "caption", { class: /[,.]/.test(title) ? null : "ds-vh" }, title),
    h(doc, "thead", {}, h(doc, "tr", {}, head.map((cell) => (cell.tagName === "TH" ? cell : h(doc, "th", { scope: "col" }, cell))))),
    h(doc, "tbody", {}, rows), foot && h(doc, "tfoot", {}, foot));
}

/** A row of items after a title. Of a `total` of more, it counts the earlier ones that are left out. */
export function titledList(doc, title, items, total = items.length) {
  const earlier = total > items.length && h(doc, "li", { class: "ds-quiet" }, `+${total - items.length}`, unseen(doc, " more"));
  return h(doc, "div", { class: "ds-newest" }, h(doc, "b", {}, title), h(doc, "ol", { "aria-label": title }, earlier, items));
}

/** A server's row has the ground of its island. */
function tintRow(row, tint) {
  if (tint) row?.classList.add("is-ashore", `ds-tint-${tint}`);
}

/** One tab stop for the names of all rows; up and down move among them. */
function rove(el) {
  const buttons = () => [...el.querySelectorAll("[data-row]")];
  el.addEventListener("keydown", (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const all = buttons();
    const at = all.indexOf(event.target);
    if (!step || at < 0) return;
    event.preventDefault();
    event.stopPropagation();
    all[Math.max(0, Math.min(all.length - 1, at + step))].focus();
  });
  el.addEventListener("focusin", (event) => {
    if (buttons().includes(event.target)) for (const item of buttons()) item.tabIndex = item === event.target ? 0 : -1;
  });
}

/** Animates each element whose `data-news` is new. One that is drawn anew meanwhile goes on where it was. */
function createArrivals({ store, settings }, content) {
  let arrived = new Map();
  return () => {
    const now = performance.now();
    const items = [...content.querySelectorAll("[data-news]")];
    const start = store.playing > 0 && !settings?.reducedMotion ? now : -Infinity;
    arrived = new Map(items.map(({ dataset: { news } }) => [news, arrived.get(news) ?? start]));
    for (const item of items) {
      const age = now - arrived.get(item.dataset.news);
      if (age > LONGEST_ARRIVAL_MS) continue;
      item.classList.add("is-arriving");
      item.style.animationDelay = `${-age}ms`;
    }
  };
}

// A view that draws anew only when what it shows has changed, and then keeps the focus where it was.
// `draw` gives the facts and a note on what follows from them; the note waits while a question is open.
export function insetView(ctx, klass, read, draw) {
  const { doc, store } = ctx;
  const content = h(doc, "div", {});
  const note = h(doc, "p", { class: "ds-inset-note" });
  const scroller = h(doc, "div", { class: "ds-inset-scroll" }, content);
  const el = h(doc, "div", { class: `ds-inset ${klass}` }, scroller, note);
  const more = markMore(scroller);
  const animateArrivals = createArrivals(ctx, content);
  markBelow(scroller, content);
  let shown = "";
  let frame = null;
  rove(el);

  function update(next) {
    frame = next;
    const model = read(frame);
    const states = [...frame.nodes.values()].map((node) => nodeView(node, frame, store.trace, ctx.spec, store.asking).name);
    const sides = frame.cut ? sidesAt(frame, ctx.spec) : [];
    const look = JSON.stringify([model, states, sides, store.asking, store.selection, markedSelection(store), store.layout, store.branch.id, scroller.clientWidth]);
    if (look === shown) return;
    shown = look;
    const active = el.contains(el.getRootNode().activeElement) ? el.getRootNode().activeElement : null;
    const kept = active && [active.dataset.row && `[data-row="${active.dataset.row}"]`, active.dataset.slot && `[data-slot="${active.dataset.slot}"]`].find(Boolean);
    const [parts, said] = draw(model, frame);
    const atEnd = scroller.scrollLeft + scroller.clientWidth >= scroller.scrollWidth - 4;
    content.replaceChildren(...parts.filter(Boolean));
    // Old ballots give way before the chosen or the newest one is out of sight.
    for (let fewer = 1; fewer <= 3 && content.querySelector(".ds-acceptors")?.offsetWidth > scroller.clientWidth; fewer++) {
      content.replaceChildren(...draw(model, frame, fewer)[0].filter(Boolean));
    }
    el.style.setProperty("--ds-rows", String(content.querySelectorAll("tr").length || 1));
    if (atEnd && content.querySelector(".ds-slots")) scroller.scrollLeft = scroller.scrollWidth;      // a log follows its newest slot
    more();
    animateArrivals();
    note.replaceChildren(...store.asking ? [] : said.filter(Boolean));
    note.hidden = !note.childNodes.length;
    const stops = [...el.querySelectorAll("[data-row]")];
    stops.forEach((item, i) => { item.tabIndex = i ? -1 : 0; });
    for (const item of stops) tintRow(item.closest("tr"), tintOfNode(sides, item.dataset.row));
    if (kept) (el.querySelector(kept) ?? stops[0])?.focus({ preventScroll: true });
  }

  return { el, update, redraw: () => { shown = ""; update(frame); }, focus: () => el.querySelector("[data-row]")?.focus() };
}

export function goTo(ctx, event) {
  const at = clockText(ctx.store.trace.time(event));
  return h(ctx.doc, "button", { class: "ds-go", type: "button", onclick: () => ctx.seek({ event }) }, `Go to ${at} s`);
}
