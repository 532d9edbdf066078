// The events in view as buttons over the canvas, for the keyboard and for screen readers.
import { clockText, h, setAttrs } from "../shared/format.js";
import { laneOf } from "../shared/trace.js";
import { lamportTimes } from "../shared/causality.js";
import { eventWords } from "../panels/events.js";
import { spaceEm } from "./camera.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { SpaceCamera } from "./camera.js" */
/** @import { EventChoice } from "./choice.js" */

const MOST_STOPS = 60;

/** @typedef {Readonly<ReturnType<typeof createEventStops>>} EventStops */

/**
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {SpaceCamera} camera
 * @param {EventChoice} choice
 * @param {{pick: (i: number, more: boolean) => void, clearChoice: () => void, point: (i: number) => void, moved: () => void}} on
 */
export function createEventStops({ doc, store }, model, camera, choice, on) {
  const stops = h(doc, "div", { class: "ds-st-stops", role: "group", "aria-label": "Events in view" });
  let active = -1;
  stops.addEventListener("focusin", (event) => on.point(Number(event.target.dataset.event)));
  stops.addEventListener("focusout", () => on.point(-1));
  stops.addEventListener("keydown", onKey);

  function eventName(i) {
    const { cone } = choice;
    const chosen = cone && i !== cone.event && choice.second === null ? `, ${cone.past.has(i) ? "before" : cone.future.has(i) ? "after" : "concurrent with"} the chosen event` : "";
    return `${clockText(model.trace.time(i))} s, ${laneOf(model.trace.events, i)}: ${eventWords(model.trace, i)}, logical time ${lamportTimes(model.trace)[i]}${chosen}`;
  }

  function draw() {
    const had = stops.contains(doc.activeElement);
    if (store.playing || camera.gliding) {
      if (!had) stops.replaceChildren();
      return;
    }
    let ids = camera.inView(model.main.layout.events).sort((a, b) => a - b);
    if (!ids.includes(active)) active = ids.findLast((i) => i <= store.cursor.event) ?? ids[0] ?? -1;
    const middle = ids.indexOf(active);
    if (ids.length > MOST_STOPS) ids = ids.slice(Math.max(0, middle - MOST_STOPS / 2), middle + MOST_STOPS / 2);
    const known = new Map([...stops.children].map((button) => [Number(button.dataset.event), button]));
    const chosen = choice.selected();
    const buttons = ids.map((i) => {
      const button = known.get(i) ?? h(doc, "button", { type: "button", class: "ds-st-stop", "data-event": i });
      const [x, y] = camera.point(model.main.layout.at[i] - camera.scrollMain(), camera.laneV(model.main, laneOf(model.trace.events, i)));
      button.style.transform = `translate(${spaceEm(x)}, ${spaceEm(y)})`;
      setAttrs(button, { "aria-label": eventName(i), "aria-pressed": String(i === chosen || i === choice.second), tabindex: i === active ? 0 : -1 });
      return button;
    });
    if (buttons.length !== stops.children.length || buttons.some((button, at) => stops.children[at] !== button)) stops.replaceChildren(...buttons);
    if (had && !stops.contains(doc.activeElement)) focusActive();
  }

  function focusActive() {
    stops.querySelector(`[data-event="${active}"]`)?.focus({ preventScroll: true });
  }

  function moveTo(i) {
    active = i;
    camera.revealEvent(i);
    on.moved();
  }

  function onKey(event) {
    if (event.key === "Enter") {
      event.preventDefault();
      event.stopPropagation();
      on.pick(Number(event.target.dataset.event), event.shiftKey);
      return;
    }
    if (event.key === "Escape" && (choice.second !== null || choice.pairing || store.selection?.kind === "event")) {
      event.preventDefault();
      event.stopPropagation();
      on.clearChoice();
      return;
    }
    const [back, forward, left, right] = model.options.down ? ["ArrowUp", "ArrowDown", "ArrowLeft", "ArrowRight"] : ["ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"];
    const next = { [back]: () => alongLane(-1), [forward]: () => alongLane(1), [left]: () => toLane(-1), [right]: () => toLane(1), PageUp: () => alongLane(-10), PageDown: () => alongLane(10) }[event.key]?.();
    if (next === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    if (next < 0) return;
    moveTo(next);
    focusActive();
  }

  function alongLane(step) {
    const ids = model.shownOn(laneOf(model.trace.events, active));
    return ids[Math.max(0, Math.min(ids.length - 1, ids.indexOf(active) + step))] ?? -1;
  }

  function toLane(step) {
    const ids = model.lanes();
    const next = ids[ids.indexOf(laneOf(model.trace.events, active)) + step];
    if (!next) return -1;
    const { at } = model.main.layout;
    return model.shownOn(next).reduce((best, i) => (best < 0 || Math.abs(at[i] - at[active]) < Math.abs(at[best] - at[active]) ? i : best), -1);
  }

  return {
    el: stops, draw, moveTo, nameOf: eventName, focus: focusActive,
    /** The event that takes the focus, or -1. */
    get active() { return active; },
    activate(i) { active = i; },
    /** Ring the event that the pointer is near; -1 for none. */
    markNear(i) {
      for (const button of stops.children) button.classList.toggle("is-near", Number(button.dataset.event) === i);
    },
  };
}
