// The captions of the cluster diagram: what each node is now, the chosen field, its values, a client's requests.

import { s, setAttrs } from "../shared/format.js";
import { requestRows } from "./clients.js";
import { captionTop } from "./footprints.js";
import { fix } from "./geometry.js";
import { nodeMarks } from "./glyphs.js";
import { standsInGroups } from "./groups.js";
import { LABEL_ROW, boldCaptionWidth, cutToWidth, captionWidth } from "./labelboxes.js";
import { VALUE_CHAR, besideValue, contrastedValues, inPlainWords, valueLine, wholeValueLines } from "./values.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Operation } from "../shared/operations.js" */
/** @import { Box, CaptionRow, Layout, NodeView, Place, Room, Scene } from "./types.js" */

const PILL_PADDING = 6;
const LEAST_CAPTION_WIDTH = 34;

/** @param {Context} ctx */
export function createLabelLayer({ doc, store, spec }) {
  const servers = s(doc, "g", {});
  const clients = s(doc, "g", { class: "ds-client-list" });
  const el = s(doc, "g", { class: "ds-labels", "aria-hidden": "true" }, servers, clients);
  const labels = new Map();
  /** @type {Layout | null} */
  let placed = null;

  /**
   * @param {Scene} scene
   * @param {Operation[]} operations
   */
  function draw({ frame, layout, views }, operations) {
    const beside = store.beside || (standsInGroups(spec) && !store.calm && "has");
    const worded = (value) => (store.calm ? inPlainWords(value) : value);
    for (const [id, place] of layout.places) {
      const view = views.get(id);
      if (!labels.has(id)) {
        const g = s(doc, "g", { class: view.kind === "client" ? "ds-client-label" : "ds-label", "data-of": id });
        labels.set(id, { g: (view.kind === "client" ? clients : servers).appendChild(g), look: "", boxes: [] });
      }
      const label = labels.get(id);
      if (layout !== placed) label.g.setAttribute("transform", `translate(${fix(place.x)} ${fix(place.y)})`);
      const isClient = view.kind === "client";
      const field = isClient || !beside ? null : besideValue(frame.nodes.get(id), beside);
      const chosen = field && worded(field);
      const own = isClient ? operations.filter(({ client }) => client === id).slice(-8) : [];
      const listed = isClient ? [] : contrastedValues(view, frame, spec, place.room.rows, Math.floor(place.room.w / VALUE_CHAR)).map(worded);
      const look = JSON.stringify([view.captions, view.status, view.emblem, view.ring, listed, chosen, own, place.room, place.scale]);
      if (look === label.look) continue;
      const isCrowd = !layout.footprint.rows && !place.room.side;
      const rows = isClient ? clientRows(view, own, place.room) : serverRows({ ...view, listed }, chosen, place.room, isCrowd);
      label.look = look;
      label.boxes = rowBoxes(rows, place);
      setAttrs(label.g, { "data-mark": nodeMarks(view) });
      label.g.replaceChildren(...rows.flatMap((row, i) => rowShapes(doc, row, label.boxes[i])));
    }
    placed = layout;
  }

  /**
   * Where the words of a node stand, seen from its middle.
   * @param {string} id
   * @returns {Box[]}
   */
  const boxesOf = (id) => labels.get(id)?.boxes ?? [];

  return { el, draw, boxesOf };
}

/**
 * The caption proper: its longest wording that fits into one row, unless the whole of it fits into `most` rows.
 * @param {NodeView} view
 * @param {number} width
 * @param {number} most
 * @returns {CaptionRow[]}
 */
function captionRows({ captions, status, emblem, ring, title }, width, most) {
  if (!captions.length) return [];
  const isSolid = Boolean(emblem) && status === "up";
  const klass = isSolid ? "ds-b ds-on-ink" : { crashed: "ds-b ds-danger", paused: "ds-b" }[status] ?? (ring ? "" : "ds-s");
  const widthOf = klass.includes("ds-b") ? boldCaptionWidth : captionWidth;
  const padding = isSolid ? 2 * PILL_PADDING : 0;
  const fits = (text) => widthOf(text) + padding <= width;
  const halves = most > 1 && (!isSolid || title) && !fits(captions[0]) && twoRows(captions[0], fits);
  const texts = halves || [captions.find(fits) ?? cutToWidth(captions.at(-1), width - padding, widthOf)];
  return texts.map((text) => ({ text, klass, isSolid, width: widthOf(text) + padding }));
}

/** A text broken at a semicolon or a comma, or else at a space, so that both rows fit; null if there is no such place. */
function twoRows(text, fits) {
  const breaks = [...text.matchAll(/; /g), ...text.matchAll(/, /g), ...[...text.matchAll(/ /g)].reverse()].map((match) => match.index + match[0].length);
  return breaks.map((at) => [text.slice(0, at - 1), text.slice(at)]).find((rows) => rows.every(fits)) ?? null;
}

/** @returns {CaptionRow} */
const valueRow = (text, klass) => ({ text, klass: `ds-node-value ${klass}`, width: text.length * VALUE_CHAR });

/**
 * The rows that fit under a server. The chosen field comes before its caption, unless it does not run.
 * @param {NodeView} view
 * @param {[string, string] | null} chosen
 * @param {Room} room
 * @param {boolean} isCrowd only what stands out has words
 * @returns {CaptionRow[]}
 */
function serverRows(view, chosen, { w, rows: most, spare }, isCrowd) {
  const standsOut = Boolean(view.emblem || view.ring) || view.status !== "up";
  if (w < LEAST_CAPTION_WIDTH || (isCrowd && !standsOut)) return [];
  const letters = Math.floor(w / VALUE_CHAR);
  const values = view.listed.filter(([name]) => name !== chosen?.[0]);
  const givesWay = chosen && !isCrowd && view.status === "up" && (most === 1 || [chosen[1], chosen.join(" ")].includes(view.captions[0]));
  const rows = givesWay ? [] : captionRows(view, w, most - (chosen ? 2 : 0) - values.length);
  if (isCrowd) return rows.filter(({ text }) => !text.endsWith("…"));
  const wrapped = spare && rows[0]?.text.endsWith("…") ? captionRows(view, spare, 2) : [];
  if (wrapped.length === 2) return wrapped;
  if (chosen && rows.length < most) {
    const lines = wholeValueLines(chosen, letters, most - rows.length) ?? [valueLine(chosen, letters)];
    rows.push(...lines.map((text) => valueRow(text, ["True", "yes"].includes(chosen[1]) ? "ds-beside ds-b" : "ds-beside")));
  }
  const free = most - rows.length;
  const shown = values.length > free && free > 1 ? values.slice(0, free - 1) : values.slice(0, free);
  shown.forEach((value, i) => {
    const short = valueLine(value, letters);
    const spare = most - rows.length - (values.length - i);
    const lines = (short.endsWith("…") && spare > 0 && wholeValueLines(value, letters, spare + 1)) || [short];
    rows.push(...lines.map((text) => valueRow(text, "ds-s")));
  });
  const more = `+${values.length - shown.length} more`;
  return shown.length < values.length && rows.length < most ? [...rows, { text: more, klass: "ds-s", width: captionWidth(more) }] : rows;
}

/** @returns {CaptionRow[]} */
function clientRows(view, operations, { w, rows: most }) {
  if (w < LEAST_CAPTION_WIDTH) return [];
  const givesWay = most === 1 && operations.length && view.captions[0] === view.title;
  const rows = givesWay ? [] : captionRows(view, w, 1);
  return [...rows, ...requestRows(operations, w, most - rows.length)];
}

/**
 * Rows stand below their node, or beside it in the dock.
 * @param {CaptionRow[]} rows
 * @param {Place} place
 * @returns {Box[]}
 */
function rowBoxes(rows, { scale, room: { side, gap } }) {
  let y = side ? (-rows.length * LABEL_ROW) / 2 : captionTop(scale);
  return rows.map(({ width, isSolid }) => {
    const box = { x: side * (gap ?? 0) + ((side - 1) * width) / 2, y, w: width, h: LABEL_ROW + (isSolid ? 2 : 0) };
    y += box.h;
    return box;
  });
}

/** @type {(doc: Document, row: CaptionRow, box: Box) => Element[]} */
function rowShapes(doc, { text, klass, isSolid, outcome }, { x, y, w, h }) {
  const isCentred = isSolid || Math.abs(x + w / 2) < 0.01;
  const place = isCentred ? { x: fix(x + w / 2), "text-anchor": "middle" } : x < 0 ? { x: fix(x + w), "text-anchor": "end" } : { x: fix(x) };
  const words = s(doc, "text", { ...place, y: fix(y + h / 2 + 4.4), class: `ds-t12 ${klass}` },
    text, outcome && s(doc, "tspan", { class: outcome.klass }, outcome.text));
  return isSolid ? [s(doc, "rect", { x: fix(x), y: fix(y), width: fix(w), height: h, rx: h / 2, class: "ds-pill" }), words] : [words];
}
