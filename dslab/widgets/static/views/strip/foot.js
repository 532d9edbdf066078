// The row for time under the strip, and its keys.

import { playKeyRows } from "../../panels/keytable.js";
import { h, setAttrs } from "../../shared/format.js";
import { instructionsItem, windowItems } from "../../lab/menu.js";
import { keyAction, keyIsTaken } from "../../lab/shortcuts.js";
import { violationsOf } from "../../time/moments.js";
import { BASIC_PLAY_CONTROLS, controlButton, showPlaying, startOverButton } from "../../time/playbuttons.js";
import { createScrubber, scrubberButtons, scrubberItems } from "../../time/scrubber.js";
/** @import { Shown } from "./types.js" */

const STRIP_ARROWS = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };

export const threadKeyRows = () => [
  ...playKeyRows(BASIC_PLAY_CONTROLS), ["Arrows", "step back, step"], ["Shift and an arrow", "move this step earlier, later"], ["T", "table view", "table"],
];

/** The groups of the Menu. `asTable` is null where only the table has room. */
export function threadMenu(root, { go, save, fill }, asTable) {
  const table = asTable !== null && { name: "table", label: "Table view", icon: "table", key: "T", checked: asTable, run: go.table };
  const page = save && { name: "save", label: "Save as a page", icon: "download", run: save };
  return [
    { title: "Time", items: scrubberItems(go) },
    { title: "Show", items: [table, { name: "help", label: "Help", key: "?", run: go.help }] },
    { title: "This lab", items: [instructionsItem(root), page, ...windowItems(fill)] },
  ];
}

/** `go` has one function for each control. */
export function createThreadFoot(doc, go, menu, fill, details) {
  const time = scrubberButtons(doc, go);
  const scrubber = createScrubber(doc, go.seek);
  const moves = [["earlier", "Left", "stepback"], ["later", "Right", "step"]].map(([name, key, look]) => {
    const button = controlButton(doc, name, [`Move ${name}`, `Shift+Arrow${key}`], go[name], look);
    button.classList.add("ds-lab", "ds-out");
    button.append(`Move ${name}`);
    return button;
  });
  const over = startOverButton(doc, go.over);
  const el = h(doc, "div", { class: "ds-transport", role: "group", "aria-label": "Time controls" },
    h(doc, "div", { class: "ds-bar" }, Object.values(time)), scrubber.el, h(doc, "div", { class: "ds-th-moves" }, moves),
    h(doc, "div", { class: "ds-bar ds-bar-end" }, over, details, menu.button, fill.button), menu.el);
  let furthest = 0;

  /** While a question is open, the timeline ends at the furthest step that has been seen. @param {Shown} shown */
  function update({ strip, step, secret, unfolds }, { playing, locked, branch }, changeable) {
    const last = strip.moments.length - 1;
    furthest = secret ? Math.max(furthest, step) : 0;
    const broken = secret || unfolds ? [] : violationsOf(branch).map(({ time_us }) => strip.moments.findIndex(({ us }) => us >= time_us));
    scrubber.update({
      now: step, until: secret && !locked ? furthest : last, inSteps: true, ends: ["", ""], marks: broken.filter((at) => at >= 0).map((at) => ({ at, broken: true })),
      clock: [String(step), secret ? " so far" : ` of ${strip.over ? "" : "the first "}${last}`],
    });
    setAttrs(over, { "aria-disabled": String(secret) });
    showPlaying(time.play, playing, !secret && step > 0 && step === last);
    for (const each of [time.play, time.step]) setAttrs(each, { "aria-disabled": String(locked && (each !== time.step || step === last)) });
    for (const each of moves) setAttrs(each, { "aria-disabled": String(!changeable || step === 0) });
  }

  return { el, update, focus: () => time.play.focus() };
}

/** The name of the control that a key stands for, or null. */
export function threadKey(event, shortcuts) {
  const { target, key } = event;
  if ((keyIsTaken(target, key) && target.type !== "range") || (target.tagName === "OL" && key !== "Escape")) return null;
  const way = !(event.altKey || event.ctrlKey || event.metaKey) && STRIP_ARROWS[key];
  if (!way) return keyAction(event, { shortcuts, grouping: false });
  return (event.shiftKey ? ["earlier", "later"] : ["stepback", "step"])[Number(way > 0)];
}
