// The lanes themselves, down to the present: where a node was down, paused, waiting or cut off.

import { s, setAttrs } from "../shared/format.js";
import { fix } from "../stage/geometry.js";
/** @import { LaneFit, LaneSpan } from "./types.js" */

const SPAN_WORDS = { down: "stopped", paused: "stopped", waits: "waits", apart: "apart" }; // of the glossary
const BREAKS_A_LANE = ["down", "paused", "absent"];

/**
 * Path data for the stretches of a lane in which its node runs.
 * @param {number} x
 * @param {LaneSpan[]} spans of that node
 * @param {number} present
 */
function runningLanePath(x, spans, present) {
  let d = `M${x} 0`;
  for (const { kind, y1, y2 } of spans) if (BREAKS_A_LANE.includes(kind)) d += `V${y1}M${x} ${y2}`;
  return `${d}V${present}`;
}

/** @param {Document} doc */
export function createLaneGround(doc) {
  const el = s(doc, "g", { class: "ds-lane-ground" });

  /** @type {(fit: LaneFit, event: number, present: number, bottom: number) => void} */
  function draw({ layout, xOf, stretch }, event, present, bottom) {
    const spans = layout.spans
      .filter(({ e }) => e <= event)
      .map((span) => (span.end !== null && span.end <= event ? span : { ...span, y2: present }));
    const lanes = [...xOf].map(([id, x]) =>
      runningLanePath(
        fix(x),
        spans.filter(({ node }) => node === id),
        present,
      ),
    );
    const ahead = [...xOf.values()].map((x) => `M${fix(x)} ${present}V${fix(Math.max(present, bottom))}`);
    const paths = [
      { d: ahead.join(""), class: "ds-lane-line is-ahead" },
      { d: lanes.join(""), class: "ds-lane-line", "data-mark": "lane" },
      ...spans.map(({ kind, node, y1, y2, side }) => ({
        d: `M${fix(xOf.get(node))} ${y1}V${y2}`,
        class: `ds-lane-${kind} ds-tint-${side ?? 0}`,
        "data-mark": SPAN_WORDS[kind],
      })),
    ];
    setAttrs(el, { "stroke-width": fix(layout.pitch * stretch) });
    while (el.children.length > paths.length) el.lastChild.remove();
    paths.forEach((path, i) => setAttrs(el.children[i] ?? el.appendChild(s(doc, "path", {})), path));
  }

  return { el, draw };
}
