// Where hops come too close to be told apart, the stretch before the key once more, straightened.

import { s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { inLens, lensOf } from "./layout.js";
/** @import { RingScene } from "./types.js" */

const LENS = { height: 46, marks: 60 };

/** @param {RingScene} scene */
export function lensShapes(doc, scene) {
  const { model, room, many, lookup, at, race, path } = scene;
  const known = lookup && many && !race && model.metric !== "xor" ? path.map((id) => at(id)).map((part) => (part === null ? null : part * model.size)) : [];
  const lens = known.length > 1 ? lensOf(known, lookup.key, model.size) : null;
  if (!lens) return [];
  const y = room.height - 30;
  const [left, right] = [40, room.width - 40];
  const x = (position) => left + ((((position - lens.from) % model.size) + model.size) % model.size) / lens.length * (right - left);
  const inside = (position) => position !== null && x(position) <= right;
  const ticks = inLens(model.marks, lens, model.size, LENS.marks).map(({ part }) => `M${fix(left + part * (right - left))} ${y - 4}v8`).join("");
  const strokes = known.flatMap((position, i) => {
    if (!i || !inside(position)) return [];
    const from = inside(known[i - 1]) ? x(known[i - 1]) : left;
    return [s(doc, "path", { class: "ds-hop", d: `M${fix(from)} ${y - 5}Q${fix((from + x(position)) / 2)} ${y - 24} ${fix(x(position))} ${y - 6}` }), s(doc, "text", { x: fix((from + x(position)) / 2), y: y - 17, "text-anchor": "middle", class: "ds-t12 ds-b ds-halo" }, String(i))];
  });
  return [s(doc, "rect", { x: left - 8, y: y - LENS.height + 16, width: fix(right - left + 16), height: LENS.height, rx: 5, class: "ds-lens" }),
    s(doc, "path", { class: "ds-ring-line", d: `M${left} ${y}H${right}` }), s(doc, "path", { class: "ds-lens-ticks", d: ticks }), ...strokes,
    s(doc, "path", { class: "ds-hop-head", d: `M${fix(x(lookup.key))} ${y + 3}l4.5 9h-9z` }),
    s(doc, "text", { x: right, y: y + 13, "text-anchor": "end", class: "ds-t12 ds-s" }, `1/${Math.round(model.size / lens.length).toLocaleString("en")} of the ring`)];
}
