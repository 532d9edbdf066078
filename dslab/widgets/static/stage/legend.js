// The marks of the cluster diagram and the lanes in small, for the legend in the help.

import { s } from "../shared/format.js";
import { emblemMark } from "./emblems.js";
import { starPath } from "./glyphs.js";

const SMALL_RING = "M0 -9a9 9 0 1 0 .01 0";
const SMALL_ARROW = "M-11 0H10M5 -4l5 4-5 4";
const SMALL_TRIANGLE = "M-5 4l5-8 5 8z";
const SMALL_LANE = "M0 -11V11";
const SMALL_BOX = "M-11 -6H11V6H-11z";
const SMALL_MARKS = {        // the path for each class
  timer: { "ds-timer-arc": "M0 -9A9 9 0 0 1 6.4 6.4" }, faulty: { "ds-nf ds-term-0": starPath(11, 8.5) },
  dropped: { "ds-x-drop": "M-6 -6L6 6M6 -6L-6 6" }, client: { "ds-nf ds-term-0": "M-8 -8H8V8H-8z" }, absent: { "ds-nf is-ghost": SMALL_RING },
  server: { "ds-nf ds-term-0": SMALL_RING }, vote: { "ds-small-seat": SMALL_BOX },
  island: { "ds-small-island ds-tint-0": "M0 -8a11 8 0 1 0 .01 0" },
  link: { "ds-route": "M-12 0H12" }, "one-way": { "ds-route": SMALL_ARROW }, parent: { "ds-ring-leader": SMALL_ARROW }, chain: { "ds-ring-leader": SMALL_ARROW }, leaderless: { "ds-gap": "M-11 0H12" },
  partition: { "ds-small-island ds-tint-1": "M-7 -8a5 8 0 1 0 .01 0", "ds-small-island ds-tint-2": "M7 -8a5 8 0 1 0 .01 0" }, match: { "ds-seg is-on": SMALL_TRIANGLE }, next: { "ds-seg": SMALL_TRIANGLE },
  lane: { "ds-lane-line": SMALL_LANE }, stopped: { "ds-lane-down": SMALL_LANE }, waits: { "ds-lane-waits": SMALL_LANE },
  flying: { "ds-lane-chip": "M-11 -6H6l5 6-5 6H-11z" }, arrived: { "ds-lane-shaft": SMALL_ARROW }, lie: { "ds-lane-shaft is-forged": SMALL_ARROW },
  state: { "ds-small-state": SMALL_BOX }, fault: { "ds-pill": SMALL_BOX }, blamed: { "ds-blame": SMALL_RING },
  apart: { "ds-small-island ds-tint-1": "M-8 -11H8V11H-8z", "ds-lane-line": SMALL_LANE },
};

/** A mark of the glossary at the size of a legend, if it has a fixed shape. */
export function smallMark(doc, mark) {
  if (mark === "lock") return s(doc, "svg", { viewBox: "-12 -21 24 24", "aria-hidden": "true" }, emblemMark(doc, "lock"));
  return SMALL_MARKS[mark] && s(doc, "svg", { viewBox: "-12 -12 24 24", "aria-hidden": "true" },
    Object.entries(SMALL_MARKS[mark]).map(([looks, d]) => s(doc, "path", { class: looks, d })));
}
