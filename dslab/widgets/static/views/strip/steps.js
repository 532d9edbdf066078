// The steps in their order: a strip with one lane for each thread, or a table in which they run down.

import { h, markup, plainText, setAttrs } from "../../shared/format.js";
/** @import { Shown, Strip } from "./types.js" */

const STEP_DRAG_PX = 5;

/** @param {Strip} strip */
function stepButton(doc, strip, step, words, content) {
  return h(doc, "button", {
    type: "button", class: "ds-th-step", "data-at": step, "aria-label": `Step ${step}: ${words}`, title: plainText(strip.moments[step].action),
    "aria-keyshortcuts": "Shift+ArrowLeft Shift+ArrowRight",
  }, content);
}

/** @param {Strip} strip */
function stepLanes(doc, strip, count) {
  const { moments, threads, rows } = strip;
  const lane = (thread) => threads.findIndex(({ name }) => name === thread);
  const whole = count === moments.length - 1;
  const stretch = (klass, thread, [start, end], text = null) => h(doc, "div", {
    class: klass, style: `--lane:${lane(thread)};--from:${start};--to:${end}`, "aria-hidden": "true",
  }, text && h(doc, "span", {}, text));
  const bars = strip.bars.filter(({ end }) => whole || end <= count).flatMap(({ kind, thread, start, end, text, overlaps }) => [
    stretch(`ds-th-bar is-${kind}`, thread, [start, end], text), ...overlaps.map((both) => stretch("ds-th-bar is-overlap", thread, both))]);
  const columns = moments.slice(1, count + 1).map(({ thread, box, memory }, i) => h(doc, "div", { class: `ds-th-column ds-ink-${(lane(thread) % 6) + 1}`, style: `--lane:${lane(thread)}` },
    h(doc, "span", { class: "ds-th-number", "aria-hidden": "true" }, String(i + 1)),
    stepButton(doc, strip, i + 1, `${thread}, ${box.join(" ")}`, [`${box[0]} `, h(doc, "b", { class: "ds-mono" }, box[1])]),
    memory.map((value, row) => h(doc, "span", { class: `ds-th-value${value === moments[i].memory[row] ? "" : " is-changed"}`, title: value, "aria-hidden": "true" }, value))));
  const after = h(doc, "div", { class: "ds-th-column" }, rows.map(({ should }) => h(doc, "span", { class: "ds-th-should" }, whole && should && `should be ${should}`)));
  const chars = Math.max(6, ...moments.slice(0, count + 1).flatMap(({ box }) => box.map(({ length }) => length)));
  return h(doc, "div", { class: "ds-th-lanes", style: `--chars:${chars}` }, h(doc, "div", { class: "ds-th-past" }),
    threads.map(({ name }) => stretch("ds-th-line", name, [0, count + 1])), bars, columns, after);
}

/** @param {Strip} strip */
function stepTable(doc, strip, count) {
  const { moments, rows, bars } = strip;
  const changes = (step) => [
    ...rows.flatMap(({ name }, i) => (moments[step].memory[i] === moments[step - 1].memory[i] ? [] : [`${name}: ${moments[step].memory[i]}`])),
    ...bars.filter(({ kind, start }) => kind !== "update" && start === step).map(({ thread, text }) => `${thread} ${text}`),
  ];
  return h(doc, "table", { class: "ds-table", hidden: count === 0 },
    h(doc, "thead", {}, h(doc, "tr", {}, ["Step", "What happens", "Changes"].map((name) => h(doc, "th", { scope: "col" }, name)))),
    h(doc, "tbody", {}, moments.slice(1, count + 1).map(({ action }, i) => h(doc, "tr", {}, h(doc, "th", { scope: "row" }, String(i + 1)),
      h(doc, "td", {}, stepButton(doc, strip, i + 1, plainText(action), markup(doc, action))), h(doc, "td", {}, changes(i + 1).join("; "))))));
}

/** A click goes to a step; in the strip, dragging moves it. */
function listenToSteps(el, { seek, move, pause }) {
  let drag = null;
  let dropped = false;
  const distance = (event) => event.clientX + el.scrollLeft - drag.x;
  function release() {
    drag?.button.style.removeProperty("translate");
    drag = null;
  }
  el.addEventListener("pointerdown", (event) => {
    const button = event.target.closest(".ds-th-column > button");
    dropped = false;
    if (!button || event.button) return;
    pause();
    drag = { button, x: event.clientX + el.scrollLeft };
    button.setPointerCapture(event.pointerId);
  });
  el.addEventListener("pointermove", (event) => {
    if (drag && Math.abs(distance(event)) > STEP_DRAG_PX) drag.button.style.translate = `${distance(event)}px`;
  });
  el.addEventListener("pointerup", (event) => {
    const by = drag && Math.round(distance(event) / drag.button.parentNode.offsetWidth);
    dropped = Boolean(by);
    if (by) move(by, Number(drag.button.dataset.at));
    release();
  });
  el.addEventListener("pointercancel", release);
  el.addEventListener("click", (event) => {
    const button = event.target.closest(".ds-th-step");
    if (button && !(dropped && event.detail)) seek(Number(button.dataset.at));
  });
}

/** Scrolls `area`, and not the page, until the button and its neighbours can be seen. */
function scrollToStep(area, button) {
  const [outer, inner] = [area, button].map((each) => each.getBoundingClientRect());
  const beyond = (low, high, room) => Math.min(0, inner[low] - room - outer[low]) + Math.max(0, inner[high] + room - outer[high]);
  area.scrollLeft += beyond("left", "right", 1.6 * inner.width);
  area.scrollTop += beyond("top", "bottom", 1.6 * inner.height);
}

export function createThreadSteps(doc, actions) {
  const el = h(doc, "div", { class: "ds-th-steps", role: "group", "aria-label": "Order of steps" });
  let drawn = "";
  listenToSteps(el, actions);

  /** @param {Shown} shown */
  function update({ strip, step, secret, unfolds }, asTable) {
    const focused = el.contains(doc.activeElement);
    const count = secret || unfolds ? step : strip.moments.length - 1;
    const look = JSON.stringify([asTable, count, strip.moments.map(({ thread }) => thread)]);
    if (look !== drawn) el.replaceChildren((asTable ? stepTable : stepLanes)(doc, strip, count));
    drawn = look;
    el.style.setProperty("--step", String(step));
    const buttons = el.querySelectorAll(".ds-th-step");
    const current = buttons[Math.max(0, step - 1)];
    buttons.forEach((button, i) => {
      setAttrs(button, { tabindex: button === current ? "0" : "-1", "aria-current": i + 1 === step && "step" });
      button.parentNode.classList.toggle("is-ahead", i >= step);
    });
    if (!current) return;
    if (focused) current.focus({ preventScroll: true });
    scrollToStep(el, current);
  }

  return { el, update };
}
