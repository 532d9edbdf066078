// The events around the cursor as a table: what the diagram says by place and pattern, in words.
import { clockText, countText, h } from "../shared/format.js";
import { laneOf } from "../shared/trace.js";
import { lamportTimes, vectorTime } from "../shared/causality.js";
import { eventWords } from "../panels/events.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { Cone } from "./choice.js" */

const TABLE_ROWS = 24;

/**
 * @param {Context} ctx
 * @param {HTMLElement} table
 * @param {SpaceModel} model
 * @param {Cone | null} cone
 */
export function writeSpaceTable({ doc, store }, table, { main, trace, allLanes, overlay }, cone) {
  const at = Math.max(0, main.shown.findLastIndex((i) => i <= store.cursor.event));
  const ids = main.shown.slice(Math.max(0, at - TABLE_ROWS), at + TABLE_ROWS);
  const how = (i) => (i === cone.event ? "chosen" : cone.past.has(i) ? "before" : cone.future.has(i) ? "after" : "concurrent");
  const own = overlay?.stampWords;
  const names = ["Time (s)", "Node", "What happens", ...(own ? ["Stamps"] : ["Logical time", `Vector of ${allLanes.join(" ")}`]), ...(cone ? ["Relative to selection"] : [])];
  table.replaceChildren(h(doc, "table", { class: "ds-table" }, h(doc, "caption", {}, `Branch ${store.branch.id}, ${countText(ids.length, "event")} around the cursor`),
    h(doc, "thead", {}, h(doc, "tr", {}, names.map((name) => h(doc, "th", { scope: "col" }, name)))),
    h(doc, "tbody", {}, ids.map((i) => {
      const vector = vectorTime(trace, i);
      const stamps = own ? [own(trace, i)] : [lamportTimes(trace)[i], allLanes.map((id) => vector[id] ?? 0).join(" ")];
      const cells = [clockText(trace.time(i)), laneOf(trace.events, i), eventWords(trace, i), ...stamps, ...(cone ? [how(i)] : [])];
      return h(doc, "tr", { class: i === store.cursor.event ? "ds-now" : i > store.cursor.event ? "ds-later" : null }, cells.map((text) => h(doc, "td", {}, String(text))));
    }))));
  table.querySelector(".ds-now")?.scrollIntoView?.({ block: "nearest" });
}
