// The line below the lanes, which says what they do not show.

import { countText, h, setAttrs, setText } from "../shared/format.js";
import { LANE_LINE, laneTextWidth } from "./fit.js";
/** @import { Context } from "../shared/context.js" */
/** @import { LaneFit, LaneLayout } from "./types.js" */

/** @type {(layout: LaneLayout, event: number, faults: string[], isCalm: boolean) => string} */
function laneFootText({ omitted, stop, stopped, about }, event, faults, isCalm) {
  if (stop !== null && event >= stop) return stopped;
  if (isCalm) return about; // its faults stand above the window
  const count = omitted[Math.min(event, omitted.length - 1)];
  return [about, ...faults, count && `${countText(count, "message")} omitted`].filter(Boolean).join(" · ");
}

/** @param {Context} ctx */
export function createLaneFoot({ doc, store }) {
  const el = h(doc, "p", { class: "ds-lane-foot" });

  /**
   * The height that its longest text at this event takes, so that scrolling does not change the window.
   * @type {(fit: LaneFit, event: number) => number}
   */
  function height({ layout, width }, event) {
    const faults = layout.recalls.filter(({ node, e }) => !node && e <= event).map(({ lines }) => lines.join(" "));
    const longest = faults.sort((a, b) => b.length - a.length).slice(0, 1);
    return Math.ceil(laneTextWidth(laneFootText(layout, event, longest, store.calm)) / width) * LANE_LINE + 4;
  }

  /** @type {(fit: LaneFit, event: number, faults: string[]) => void} */
  function draw({ layout }, event, faults) {
    setText(el, laneFootText(layout, event, faults, store.calm));
    setAttrs(el, { "data-faults": faults.length ? "" : null });
  }

  return { el, height, draw };
}
