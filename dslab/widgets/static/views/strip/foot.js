// The controls under the strip, and their keys.

import { countText, h, icon, setAttrs, setText } from "../../shared/format.js";
import { keyAction, keyIsTaken } from "../../shared/keys.js";
/** @import { Shown } from "./types.js" */

const STRIP_ARROWS = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };

/** `go` has one function for each control. */
export function createThreadFoot(doc, go) {
  const button = (name, label, keys, klass = "", content = [icon(doc, name)]) => h(doc, "button", {
    type: "button", class: `ds-btn ${klass}`, "data-control": name, "aria-label": label, "aria-keyshortcuts": keys, title: `${label} (${keys})`, onclick: go[name],
  }, content);
  const play = button("play", "Play", "Space", "ds-play");
  const time = [button("start", "To start", "Home"), button("stepback", "Step back", ","), play, button("step", "Step", "."), button("end", "To end", "End")];
  const moves = [["earlier", "Left", "stepback"], ["later", "Right", "step"]].map(([name, key, look]) =>
    button(name, `Move ${name}`, `Shift+Arrow${key}`, "ds-lab ds-out", [icon(doc, look), `Move ${name}`]));
  const [now, total] = [h(doc, "b", {}), h(doc, "span", {})];
  const el = h(doc, "div", { class: "ds-transport ds-bar", role: "group", "aria-label": "Controls" },
    time, h(doc, "div", { class: "ds-clock" }, now, total), h(doc, "div", { class: "ds-th-moves" }, moves));

  /** @param {Shown} shown */
  function update({ strip, step, secret }, { playing, locked }, changeable) {
    setText(now, String(step));
    setText(total, secret ? ` ${step === 1 ? "step" : "steps"} so far` : ` of ${strip.over ? "" : "the first "}${countText(strip.moments.length - 1, "step")}`);
    const label = playing ? "Pause" : "Play";
    if (play.getAttribute("aria-label") !== label) play.replaceChildren(icon(doc, label.toLowerCase()));
    setAttrs(play, { "aria-label": label, title: `${label} (Space)` });
    for (const each of time.slice(2)) setAttrs(each, { "aria-disabled": String(locked && (each.dataset.control !== "step" || step === strip.moments.length - 1)) });
    for (const each of moves) setAttrs(each, { "aria-disabled": String(!changeable || step === 0) });
  }

  return { el, update, focus: () => play.focus() };
}

/** The name of the control that a key stands for, or null. */
export function threadKey(event, shortcuts) {
  const { target, key } = event;
  if (keyIsTaken(target, key) || (target.tagName === "OL" && key !== "Escape")) return null;
  const way = !(event.altKey || event.ctrlKey || event.metaKey) && STRIP_ARROWS[key];
  if (!way) return keyAction(event, { shortcuts, grouping: false });
  return (event.shiftKey ? ["earlier", "later"] : ["stepback", "step"])[Number(way > 0)];
}
