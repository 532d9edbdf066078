// The words beside each server of the cluster diagram: its name, a pinned field, its line, its votes, its values.

import { s, valueText } from "../shared/format.js";
import { NODE, fix, freeAngle, hasLink } from "./geometry.js";
import { labelPlace, quorumMeter } from "./glyphs.js";
import { valueLine } from "./values.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Layout, Scene } from "./types.js" */

const LINE_CHAR = 6.2;         // px of a letter at 12 px
const VALUE_CHAR = 7.3;        // the same in a fixed pitch
const VALUE_PITCH = 15;        // px from line to line

/** @param {Context} ctx */
export function createLabelLayer({ doc, store, spec }) {
  const el = s(doc, "g", { class: "ds-labels", "aria-hidden": "true" });
  let drawn = { layout: null, look: "" };

  // The field that is pinned beside a node's name, with its value.
  function watchedWords(id, frame) {
    const field = store.beside ?? store.watch?.get(id);
    return field ? ` ${field.replace(/_/g, " ")} ${valueText(frame.nodes.get(id).state[field])}` : "";
  }

  /**
   * @param {Scene} scene
   * @param {string} focusedId among many servers only this one and the chosen one have a label
   */
  function draw({ frame, layout, views }, focusedId) {
    const servers = [...views.values()].filter((view) => layout.nodes.has(view.id));
    const look = JSON.stringify([focusedId, store.selection?.id,
      servers.map((view) => [view.line, view.text, view.values, view.status, watchedWords(view.id, frame), view.votes && [...view.votes]])]);
    if (layout === drawn.layout && look === drawn.look) return;
    drawn = { layout, look };
    const labelled = servers.filter(({ id }) => layout.labels !== "focus" || id === focusedId || id === store.selection?.id);
    el.replaceChildren(...labelled.flatMap((view) => (spec.places ? graphLabelShapes(layout, view, frame)
      : nodeLabelShapes(doc, layout, view, watchedWords(view.id, frame)))));
  }

  // Links may leave on every side. A name stands inside its circle if it fits, and other words in the widest gap.
  function graphLabelShapes(layout, view, frame) {
    const { id } = view;
    const place = layout.nodes.get(id);
    const inside = !view.text && view.status !== "crashed" && id.length * LINE_CHAR + 4 < 2 * NODE.body * layout.scale;
    const root = view.status === "up" && frame.nodes.get(id).fields.parent === id;
    const words = `${inside ? "" : id} ${root ? view.line : ""}${watchedWords(id, frame)}`.trim();
    const near = layout.order.filter((other) => hasLink(spec, id, other) || hasLink(spec, other, id));
    const half = (words.length * VALUE_CHAR) / 2;
    const reach = (view.votes ? NODE.pipsFocus : NODE.timer) * layout.scale;
    const angle = freeAngle(place, near.map((other) => layout.nodes.get(other)));
    const wanted = place.x + Math.cos(angle) * (reach + half);
    const x = Math.max(half + 8, Math.min(2 * layout.cx - half - 8, wanted));
    const down = x === wanted ? Math.sin(angle) : Math.sign(Math.sin(angle)) || 1;      // at the edge: above or below
    const text = (left, top, klass, said) => s(doc, "text", {
      x: fix(left), y: fix(top + 4.3), "text-anchor": "middle", class: `ds-t12 ds-b ${klass}`, "pointer-events": "none",
    }, said);
    return [inside && text(place.x, place.y, "", id), words && text(x, place.y + down * (reach + 7), "ds-halo", words)].filter(Boolean);
  }

  return { el, draw };
}

/** @param {Layout} layout */
function nodeLabelShapes(doc, layout, view, watched) {
  const at = labelPlace(layout, layout.places.get(view.id), view);
  const most = layout.order.length <= 4 ? 4 : layout.order.length === 5 ? 3 : 2;
  const values = at.line ? view.values.slice(0, view.line ? most - 1 : most) : [];
  if (values.length && !layout.inRow) at.y -= ((values.length - 1) * VALUE_PITCH) / 2;
  if (values.length > 1 && !layout.inRow && view.id === layout.order[0]) at.y -= 9;      // clear of the link to the next one
  const text = (y, klass, words) => s(doc, "text", { x: fix(at.x), y: fix(y), "text-anchor": at.anchor, class: klass }, words);
  const shapes = [text(at.y, "ds-t13 ds-b ds-halo", view.id)];
  shapes[0].append(s(doc, "tspan", { class: "ds-watched" }, watched));
  if (!at.line) return shapes;
  const room = at.anchor === "start" ? layout.width - at.x : at.anchor === "end" ? at.x : layout.width / layout.order.length;
  const line = view.line.length * LINE_CHAR <= room ? view.line : view.line.split(", ").at(-1);
  shapes.push(text(at.y + 16, `ds-t12 ds-halo ${view.status === "crashed" ? "ds-danger" : "ds-s"}`, line));
  shapes.push(...values.map((value, i) => text(at.y + 16 + (line ? i + 1 : i) * VALUE_PITCH, "ds-t12 ds-halo ds-s ds-node-value",
    valueLine(value, Math.floor((room - 4) / VALUE_CHAR)))));
  const more = view.values.length - values.length;
  if (more) shapes[0].append(s(doc, "tspan", { class: "ds-watched" }, ` (+${more} more)`));
  if (view.votes && at.anchor === "start") shapes.push(quorumMeter(doc, view.votes, fix(at.x), fix(at.y + 27)));
  if (view.votes && at.anchor !== "start") {
    const wide = Math.min(19, 150 / view.votes.size) * view.votes.size;
    shapes.push(quorumMeter(doc, view.votes, fix(at.x - (at.anchor === "end" ? wide : wide / 2)), fix(at.y + 27)));
  }
  return shapes;
}
