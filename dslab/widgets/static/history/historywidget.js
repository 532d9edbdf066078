// A history by itself: to be looked at, or a puzzle in which each operation is given its moment.

import { createReveal } from "../chart/chartreveal.js";
import { h, icon, setAttrs } from "../shared/format.js";
import { layoutMode, OWN_KEYS, watchRoom, watchTheme } from "../shared/host.js";
import { endOfChart, reachPython } from "../shared/kernel.js";
import { createSpeaker } from "../lab/shortcuts.js";
import { isPresenting } from "../shared/presenter.js";
import { createHistoryChart } from "./historychart.js";
import { judgePoints, placeWord } from "./historydata.js";

/** For presenter mode: the question, or the first `count` operations of the order. */
function historyUpTo(whole, count) {
  const [order, points, values] = [whole.order, whole.points, whole.values].map((list) => list && list.slice(0, count));
  const why = count ? `The ${placeWord(count)} operation in the order: ${whole.operations[order.at(-1)].says}.` : `Is this history ${whole.consistency}?`;
  return { ...whole, order, points, values, why, verdict: "unknown", stuck: null, smallest: [] };
}

/** anywidget's entry; the returned function stops and removes what was drawn. */
export function renderHistory({ model, el, presenting = false }) {
  const doc = el.ownerDocument;
  const win = doc.defaultView;
  const live = h(doc, "div", { class: "ds-vh", role: "status", "aria-live": "polite" });
  const speaker = createSpeaker(live, win);
  const puzzle = () => Boolean(model.get("chart").table);
  const title = model.get("title");
  const root = h(doc, "div", { class: `ds dslab-lab dslab-history${puzzle() ? " ds-puzzle" : ""}`, role: "group", tabindex: -1, "aria-label": title || "Operations", ...OWN_KEYS });
  const ctx = { doc, icon: (name) => icon(doc, name), say: (text) => speaker.say(text) };
  const chart = createHistoryChart(ctx, { select, place });
  const none = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: claim }, "No order fits");
  const clear = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: () => write("placed", {}) }, icon(doc, "undo"), "Clear");
  const hint = h(doc, "span", { class: "ds-quiet" }, "Drag along a bar, or use the keyboard: Up and Down choose a bar, Left and Right move its point, Delete removes it.");
  const tools = h(doc, "div", { class: "ds-hist-tools", hidden: !puzzle() }, none, clear, hint);
  const over = h(doc, "p", { class: "ds-notice", hidden: true });
  const answer = h(doc, "p", { class: "ds-hist-answer", hidden: true });
  const steps = () => (puzzle() ? 0 : model.get("chart").order.length + 1);      // a puzzle keeps its answer
  const reveal = createReveal(root, presenting, steps, draw);
  root.append(...[title && h(doc, "div", { class: "ds-headline ds-hist-head" }, title)].filter(Boolean), over, chart.el, answer, tools, reveal.row, live);
  el.append(root);
  let width = 640;
  let mode = "wide";
  let claimed = false;

  function write(name, value) {
    model.set(name, value);
    model.save_changes();
    draw();
  }

  function select(i) {
    write("selected", i);
  }

  function place(i, units) {
    const { [i]: gone, ...rest } = model.get("placed") ?? {};
    claimed = false;
    write("placed", units === null ? rest : { ...rest, [i]: units });
  }

  // A claim is told right or wrong and no more: the proof is still the reader's to find.
  function claim() {
    claimed = true;
    if (model.get("chart").verdict === "violation") write("placed", {});
    draw();
    speaker.say(answer.textContent);
  }

  function draw() {
    const whole = model.get("chart");
    setAttrs(root, { "data-layout": isPresenting(root) ? null : mode });      // by which a lab's presenter.css would take it for a lab
    const right = claimed && whole.verdict === "violation";
    answer.hidden = !claimed;
    answer.replaceChildren(...right ? [icon(doc, "check"), h(doc, "span", {}, h(doc, "b", {}, "Right: no order fits."), " To prove it, find the operations that cannot all have happened.")]
      : ["There is an order that fits. Keep looking."]);
    const look = { width: width - 30, small: mode === "small", selected: model.get("selected") ?? null };
    if (puzzle()) Object.assign(look, { placed: right ? {} : { ...model.get("placed") }, quiet: right });
    const partly = reveal.now() < steps() && historyUpTo(whole, reveal.now());
    if (partly) Object.assign(look, { follow: true, banded: Boolean(whole.points && whole.values.length), cursor: partly.points?.at(-1) });
    chart.update(partly || whole, look);
    root.setAttribute("data-done", String(right || (puzzle() && judgePoints(whole, model.get("placed") ?? {}).done)));
  }

  const stops = [
    reveal.destroy,
    watchTheme(root, null, () => {}),
    watchRoom(root, (room) => {
      width = room.width;
      mode = room.mode ?? layoutMode(room.width / 13);
      draw();
    }),
  ];
  const changes = ["change:chart", "change:placed", "change:selected"];
  for (const change of changes) model.on(change, reveal.update);
  reveal.update();
  const python = reachPython(model, (sentence) => {
    over.replaceChildren(...endOfChart(root, sentence));
    over.hidden = false;
    speaker.say(sentence);
  });
  return () => {
    python?.stop();
    for (const stop of stops) stop();
    for (const change of changes) model.off?.(change, reveal.update);
    speaker.destroy();
    root.remove();
  };
}
