// Operations as intervals, one lane per client: the order that explains them, or the one that fits nowhere; or points to place.

import { h, markup, setAttrs } from "../shared/format.js";
import { markMore } from "../shared/sideways.js";
import { factsOf, judgePoints, orderList, rangeOf, verdictText } from "./historydata.js";
import { listenToHistory } from "./historyinput.js";
import { historyPicture } from "./historypicture.js";

/**
 * @typedef {object} HistoryChart A history as Python sends it. Places along time are in the chart's own units.
 * @property {string[]} lanes the clients
 * @property {{lane: number, label: string, does: string, says: string, status: string, from: number, to: number | null}[]} operations
 * @property {number} width
 * @property {boolean} clock whether times are shown
 * @property {[moment: number, units: number, us: number][]} marks
 * @property {string} verdict
 * @property {number[]} order the operations in an order that explains them
 * @property {number[] | null} points where each of that order takes effect
 * @property {string[]} values the value after each
 * @property {number | null} stuck the operation that fits nowhere
 * @property {number[]} smallest the operations of the smallest contradiction
 * @property {number} [known] in a lab: the last moment that has happened
 * @property {Set<number>} [hidden] and the operations that begin after it
 */

/**
 * @typedef {object} HistoryLook
 * @property {number} [width] px
 * @property {boolean} [small]
 * @property {boolean} [banded] keep room for values that are not shown yet
 * @property {boolean} [quiet] no verdict stands above the picture
 * @property {number | null} [selected] an operation
 * @property {number | null} [cursor] in the chart's units
 * @property {boolean} [follow] keep the cursor in view
 * @property {Parameters<typeof factsOf>[2]} [clock]
 * @property {Record<number, number>} [placed] operation to units, only where points are placed
 */

/**
 * The picture, its sentence, and what is told about one operation.
 *
 * `on` has select(i or null), and, where points are placed, place(i, units or null).
 */
export function createHistoryChart(ctx, on) {
  const { doc } = ctx;
  const status = h(doc, "p", { class: "ds-hist-status" });
  const scroller = h(doc, "div", { class: "ds-hist-scroll" });
  const more = markMore(scroller);
  const facts = h(doc, "p", { class: "ds-hist-facts" });
  const spoken = h(doc, "ol", { class: "ds-vh" });
  const el = h(doc, "div", { class: "ds-hist" }, status, scroller, facts, spoken);
  let chart = null;
  /** @type {HistoryLook} */
  let view = {};
  let at = 0;                  // the operation that takes the focus
  /** @type {Readonly<ReturnType<typeof historyPicture>>} */
  let picture = null;
  let seen = { px: 0, width: 0 };      // px of one unit of the drawing, and of the window
  let followed = null;

  const placing = () => view.placed !== undefined;
  listenToHistory(scroller, { chart: () => chart, placed: () => view.placed, unitsOf, put, commit, toggle, clicked, focusOn });

  /** @param {HistoryLook} look */
  function update(next, look) {
    chart = next;
    view = look;
    at = Math.min(at, Math.max(0, chart.operations.length - 1));
    if (chart.hidden?.has(at)) at = Math.max(0, chart.operations.findIndex((_, i) => !chart.hidden.has(i)));
    draw();
  }

  function draw() {
    const root = el.getRootNode();
    const focused = el.contains(root.activeElement) && root.activeElement.dataset?.op !== undefined;
    const left = scroller.scrollLeft;
    const judged = placing() ? judgePoints(chart, view.placed) : null;
    const shown = judged ? { ...chart, order: judged.order, points: judged.order.map((i) => view.placed[i]), values: judged.values, stuck: judged.wrong, smallest: [], verdict: judged.wrong === null ? "ok" : "violation" } : chart;
    picture = historyPicture(doc, shown, view, at);
    placeCursor(view.cursor ?? null);
    scroller.replaceChildren(picture.heads, picture.svg);
    scroller.scrollLeft = left;
    seen = { px: picture.svg.getBoundingClientRect().width / picture.scale.width, width: scroller.clientWidth };
    keepInView(view.cursor ?? null);
    more();
    tell(shown, judged);
    if (focused) focus();
  }

  function tell(shown, judged) {
    const wrong = shown.verdict === "violation";
    status.className = `ds-hist-status${wrong ? " ds-wrong" : ""}${judged?.done ? " is-done" : ""}`;
    status.replaceChildren(...[wrong && ctx.icon("cross"), judged?.done && ctx.icon("check"), h(doc, "span", {}, markup(doc, view.quiet ? "" : judged ? judged.text : verdictText(shown)))].filter(Boolean));
    status.hidden = Boolean(view.quiet);
    const { selected } = view;
    const told = selected !== null && selected !== undefined && shown.operations[selected] && !shown.hidden?.has(selected);
    facts.replaceChildren(...(told ? [factsOf(shown, selected, view.clock), ...(on.links?.(selected) ?? []).flatMap((link) => [" ", link])] : []));
    facts.hidden = !told;
    spoken.replaceChildren(...orderList(shown).map((text) => h(doc, "li", {}, text)));
  }

  /** Moves the line of the cursor alone. */
  function tick(units) {
    if (!picture) return;
    placeCursor(units);
    keepInView(units);
  }

  function placeCursor(units) {
    picture.cursor.toggleAttribute("hidden", units === null);
    if (units !== null) setAttrs(picture.cursor, { x1: picture.x(units), x2: picture.x(units) });
  }

  // Where the cursor leaves the window, the window goes after it; whoever scrolls by hand is left alone.
  function keepInView(units) {
    if (!view.follow || units === null || units === followed) return;
    followed = units;
    const room = seen.width - picture.scale.head * seen.px;
    const place = picture.x(units) * seen.px - scroller.scrollLeft;
    if (room > 0 && (place < 0 || place > room - 24)) scroller.scrollLeft += place - (place < 0 ? 0.3 : 0.7) * room;
  }

  function unitsOf(event) {
    const box = picture.svg.getBoundingClientRect();
    return (((event.clientX - box.left) / box.width) * picture.scale.width - picture.scale.left) / picture.scale.unit;
  }

  function put(i, units) {
    const [low, high] = rangeOf(chart, i);
    const margin = Math.min(0.02, (high - low) / 4);
    view.placed = { ...view.placed };
    if (units === null) delete view.placed[i];
    else view.placed[i] = Math.round(Math.max(low + margin, Math.min(high - margin, units)) * 1000) / 1000;
    draw();
  }

  function commit(i) {
    on.place(i, view.placed[i] ?? null);
    ctx.say(judgePoints(chart, view.placed).text);
  }

  function toggle(i) {
    on.select(view.selected === i ? null : i);
  }

  function clicked(i) {
    at = i;
    if (!placing()) toggle(i);
  }

  function focusOn(i) {
    at = i;
    for (const item of scroller.querySelectorAll("[data-op]")) item.setAttribute("tabindex", Number(item.dataset.op) === at ? 0 : -1);
    focus();
  }

  function focus() {
    const item = scroller.querySelector(`[data-op="${at}"]`);
    item?.focus({ preventScroll: true });
    const box = item?.querySelector(".ds-hist-hit")?.getBoundingClientRect?.();
    const room = scroller.getBoundingClientRect();
    if (box && box.width && (box.left < room.left + picture.scale.head || box.right > room.right)) scroller.scrollLeft += box.left - room.left - picture.scale.head - 8;
  }

  return { el, update, tick, focus };
}
