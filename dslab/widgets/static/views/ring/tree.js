// Kademlia's tree: the bits on the way from the root to a server spell its position.

import { s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { keyText, sharedBits } from "./data.js";
import { bitsText, leafLabelPlace, placeOf, trieOf } from "./layout.js";
import { ringText } from "./shapes.js";
/** @import { RingScene } from "./types.js" */

const TREE_LEVELS = 8;           // more only where servers share more bits
const DIGIT = { wide: 12, high: 14 };

/**
 * The branches with their bits. Those that the wanted key would take are thick.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function treeShapes(doc, { room, model: { marks, bits, size }, key, asking }) {
  const positions = [...new Set(marks.map(({ position }) => position))];
  const levels = Math.min(bits, Math.max(TREE_LEVELS, ...positions.slice(1).map((position, i) => sharedBits(positions[i], position, bits) + 1)));
  const spans = trieOf(positions, bits, levels);
  const step = (room.leaves - (room.disc ? room.disc + 7 : 6) - room.top) / levels;
  const x = (prefix) => spans.get(prefix).reduce((all, position) => all + placeOf(room, position / size).x / 2, 0);
  const branch = (prefix) => `M${fix(x(prefix.slice(0, -1)))} ${fix(room.top + (prefix.length - 1) * step)}H${fix(x(prefix))}v${fix(step)}`;
  const digits = key === null || asking ? "" : bitsText(key, bits);
  const prefixes = [...spans.keys()].filter(Boolean);
  const numbered = step >= DIGIT.high && room.pitch >= DIGIT.wide ? prefixes : [];
  const spelled = digits && ` is ${digits.slice(0, TREE_LEVELS)}${bits > TREE_LEVELS ? "…" : ""}`;
  return [
    s(doc, "path", { class: "ds-ring-trie", d: prefixes.map(branch).join("") }),
    s(doc, "path", { class: "ds-ring-trie is-key", d: prefixes.filter((prefix) => digits.startsWith(prefix)).map(branch).join("") }),
    ...numbered.map((prefix) => ringText(doc, { x: x(prefix) + 3, y: room.top + (prefix.length - 0.5) * step + 4.5, anchor: "start" }, prefix.at(-1), digits.startsWith(prefix) ? "ds-b" : "ds-s")),
    ...(key === null ? [] : [ringText(doc, { x: room.width / 2, y: room.top - 10 }, `key ${keyText(key, bits)}${spelled}`, "ds-b")]),
  ];
}

/**
 * Under each leaf its name, unless it stands inside, and its position where that has room.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function leafLabels(doc, { room, model, path, focus }) {
  const numbered = keyText(model.size - 1, model.bits).length * 8 <= room.pitch * room.tiers;
  return model.marks.filter(({ position }, i) => position !== model.marks[i - 1]?.position).flatMap(({ id, position }) => {
    const { x, y } = leafLabelPlace(room, position / model.size);
    const name = ringText(doc, { x, y }, id, path.includes(id) || id === focus ? "ds-b" : "");
    const number = ringText(doc, { x, y: y + 14.5 }, keyText(position, model.bits), "ds-s");
    return [!room.disc && name, numbered && number].filter(Boolean);
  });
}
