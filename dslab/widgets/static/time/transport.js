// Moving through time: the play loop, the row of buttons, and the speed.

import { h, icon, setAttrs, speedText } from "../shared/format.js";
import { PLAY_CONTROLS, controlButton, showPlaying, startOverButton, withKey } from "./playbuttons.js";

/** The speeds of the menu and of the keys [ and ]: virtual seconds per real second. */
export const SPEEDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100];
const LONGEST_FRAME_MS = 100;
const REDUCED_STEP_MS = 1000;
const ROW_MOVES = ["stepback", "play", "step", "next"];
const DRAG_ENDS = ["pointerup", "pointercancel"];
const CLIENT_KINDS = new Set(["invoke", "complete"]);

/** Position of a speed on the log scale: the nearest stop. */
export function speedIndex(speed) {
  let best = 0;
  SPEEDS.forEach((stop, i) => {
    if (Math.abs(Math.log(stop / speed)) < Math.abs(Math.log(SPEEDS[best] / speed))) best = i;
  });
  return best;
}

/** The next faster (+1) or slower (-1) stop. */
export function nextSpeed(speed, direction) {
  return SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, speedIndex(speed) + direction))];
}

/**
 * The frame loop. It asks `advance(virtualUs, realMs)` for every frame and stops when that returns false. In reduced
 * motion it calls `stepOnce(direction)` instead, and then waits a second, or `stepMs()` if that is longer.
 * `paced(ms)`, if given, hears how long each frame took.
 */
export function createPlayer(win, needs) {
  const { advance, stepOnce, speed, reduced, visible, paced, stepMs = () => 0, leastFrameMs = () => 0 } = needs;
  let direction = 0;
  let handle = 0;
  let last = null;
  let untilStepMs = 0;

  function frame(now) {
    handle = 0;
    if (!direction || !visible()) return;
    if (last !== null && now - last < leastFrameMs()) return schedule();
    const before = last;
    const elapsed = last === null ? 0 : Math.min(LONGEST_FRAME_MS, now - last);
    last = now;
    if (reduced()) {
      untilStepMs -= elapsed;
      if (untilStepMs <= 0) {
        if (!stepOnce(direction)) return;
        untilStepMs = Math.max(REDUCED_STEP_MS, stepMs());
      }
    } else if (advance(elapsed * 1000 * speed(elapsed) * direction, elapsed) === false) {
      return;
    }
    paced?.(now - (before ?? now));
    schedule();
  }

  function schedule() {
    if (direction && !handle && visible()) handle = win.requestAnimationFrame(frame);
  }

  return {
    play(way) {
      direction = way;
      last = null;
      untilStepMs = 0;
      schedule();
    },
    stop() {
      direction = 0;
      if (handle) win.cancelAnimationFrame(handle);
      handle = 0;
    },
    /** After the widget came back on screen. */
    wake() {
      last = null;
      schedule();
    },
    direction: () => direction,
    scheduled: () => handle !== 0,
  };
}

/** What "interesting" can mean; anything that is none of the others is a fault. */
export const INTERESTING = {
  leaders: "changes of leader", commits: "commits", decisions: "decisions", violations: "broken properties", requests: "client requests", faults: "faults",
};

/** Events of a branch at which "next interesting" stops; `kindAt` gives the kind of an event. */
export function interestingEvents(branch, kinds, kindAt = (_event) => null) {
  const sets = Object.fromEntries([["leaders", branch.stations], ["commits", branch.commits], ["decisions", branch.decisions],
    ["violations", (branch.verdicts ?? []).filter(({ status }) => status === "violated")]]
    .map(([kind, list]) => [kind, new Set((list ?? []).map(({ event }) => event))]));
  const kindsOf = (event) => {
    const found = Object.keys(sets).filter((kind) => sets[kind].has(event));
    if (!found.length) found.push(CLIENT_KINDS.has(kindAt(event)) ? "requests" : "faults");
    return found;
  };
  return (branch.interesting ?? []).filter((event) => kindsOf(event).some((kind) => kinds.has(kind)));
}

/**
 * The row for time. The lab adds its Menu to `end`.
 * @param {import("../shared/context.js").Context} ctx
 * @param {object} needs
 * @param {Record<string, Function>} needs.go one function for each control
 * @param {(name: string) => string | null} needs.reason why a control is locked
 * @param {HTMLElement} needs.timeline
 * @param {() => boolean} needs.atEnd whether nothing more happens in this run
 */
export function createTransport(ctx, { go, reason, timeline, atEnd }) {
  const { doc, store } = ctx;
  const words = { ...PLAY_CONTROLS, undo: ["Undo", "Control+Z"], over: ["Start over", null] };
  const moves = ROW_MOVES.map((name) => controlButton(doc, name, words[name], () => press(name)));
  const changes = [controlButton(doc, "undo", words.undo, () => press("undo")), startOverButton(doc, () => press("over"))];
  const play = moves[ROW_MOVES.indexOf("play")];
  const replay = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-replay", "data-control": "replay", hidden: true, onclick: playAgain }, icon(doc, "start"), "Replay");
  const speed = createSpeedControl(ctx, go.speed);
  const extra = ctx.spec.button && extraButton(ctx);
  const bar = h(doc, "div", { class: "ds-bar", role: "toolbar", "aria-label": "Time controls" }, moves);
  const end = h(doc, "div", { class: "ds-bar ds-bar-end" }, extra, speed.el, changes);
  const el = h(doc, "div", { class: "ds-transport" }, bar, timeline, replay, end);
  let isDragging = false;
  rovingToolbar(bar);
  timeline.addEventListener("pointerdown", startDrag, { capture: true });

  /** Replay takes its room from the timeline. If it came or went during a drag, time would jump under the pointer. */
  function startDrag(event) {
    if (event.button !== 0) return;
    isDragging = true;
    for (const type of DRAG_ENDS) doc.defaultView.addEventListener(type, endDrag, { capture: true });
  }

  function endDrag() {
    isDragging = false;
    for (const type of DRAG_ENDS) doc.defaultView.removeEventListener(type, endDrag, { capture: true });
    update();
  }

  function press(name) {
    const why = reason(name);
    if (why) ctx.notice(`${words[name][0]} unavailable: ${why}.`);
    else go[name]();
  }

  function playAgain() {
    play.focus();
    go.replay();
  }

  /** Names and pressed states; called for events and state changes. */
  function update() {
    words.play = [showPlaying(play, store.playing !== 0), PLAY_CONTROLS.play[1]];
    for (const button of [...moves, ...changes]) {
      const [label, key] = words[button.dataset.control];
      const why = reason(button.dataset.control);
      setAttrs(button, {
        "aria-disabled": String(Boolean(why)), "aria-label": why ? `${label} unavailable: ${why}` : label,
        title: why ? `${label}: ${why}` : withKey(label, key),
      });
    }
    if (extra) extra.hidden = Boolean(ctx.noKernel);
    if (!isDragging) replay.hidden = Boolean(store.guided) || !atEnd();
    speed.update();
  }

  return { el, end, update };
}

/** The speed as a menu. One that the lesson has set is among its choices. */
function createSpeedControl({ doc, store, spec }, choose) {
  const speeds = [...new Set([...SPEEDS, spec.speed])].filter(Number.isFinite).sort((a, b) => a - b);
  const menu = h(doc, "select", {
    "aria-label": "Speed", "data-control": "speed", onchange: () => choose(menu.value === "auto" ? "auto" : Number(menu.value)),
  }, h(doc, "option", { value: "auto" }, "Auto"), speeds.map((value) => h(doc, "option", { value: String(value) }, speedText(value))));

  function update() {
    const value = store.autoSpeed ? "auto" : String(store.speed);
    if (menu.value !== value) menu.value = value;
  }

  const title = "Speed, as a fraction of real time. Auto slows down at turning points and speeds through routine events.";
  return { el: h(doc, "span", { class: "ds-speed", title }, icon(doc, "speed"), menu), update };
}

/** One tab stop for a toolbar; arrows, Home and End move inside it. */
export function rovingToolbar(bar) {
  const visible = () => [...bar.querySelectorAll("button, input")].filter((item) => !item.hidden && item.offsetParent !== null);
  const all = [...bar.querySelectorAll("button, input")];
  const first = bar.querySelector("[data-control=play]") ?? all[0];
  for (const item of all) item.tabIndex = item === first || item.tagName === "INPUT" ? 0 : -1;
  bar.addEventListener("focusin", (event) => {
    for (const item of all) if (item.tagName !== "INPUT") item.tabIndex = item === event.target ? 0 : -1;
    if (event.target.tagName === "INPUT") first.tabIndex = 0;
  });
  bar.addEventListener("keydown", (event) => {
    if (event.target.tagName === "INPUT") return;
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    event.stopPropagation();
    const items = visible();
    items[(items.indexOf(event.target) + step + items.length) % items.length]?.focus();
  });
}

/** The button that Python has added to this lab. */
function extraButton(ctx) {
  const el = h(ctx.doc, "button", { type: "button", class: "ds-btn ds-solid", "data-control": "extra", onclick: press }, ctx.spec.button);

  async function press() {
    if (el.hasAttribute("aria-busy")) return;
    setAttrs(el, { "aria-busy": "true" });
    const reply = await ctx.query("button");
    setAttrs(el, { "aria-busy": null });
    if (reply.ok) ctx.backToPage();      // the result is below the lab
    ctx.notice(reply.error ?? reply.text ?? "");
  }

  return el;
}
