// A hash table: its buckets with their entries, and the keys that changed their bucket when it last grew.

import { countText, h, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { insetView, mono } from "./insetpieces.js";

parts.buckets = {
  tabs: (spec) => (spec.words?.buckets ? [["buckets", "Buckets"]] : []),
  views: (ctx) => (ctx.spec.words?.buckets ? { buckets: createBucketsView(ctx) } : {}),
};

const listsIn = (value) => (Array.isArray(value) ? value.filter(Array.isArray) : []);
const bucketsIn = (node) => listsIn(node?.fields.buckets).map((bucket) => listsIn(bucket).map((entry) => entry.map(valueText)));
const bucketOfKeys = (buckets) => new Map(buckets.flatMap((bucket, number) => bucket.map(([key]) => [key, number])));
const knownResizes = new WeakMap();

/** The events at which a table gets another number of buckets; `moved` has [key, its old bucket]. */
function resizesOf(trace) {
  if (knownResizes.has(trace)) return knownResizes.get(trace);
  const tables = new Map();
  const found = [];
  for (let event = 0; event < trace.n; event++) {
    if (!trace.patch(event).some(([field]) => field === "buckets")) continue;
    const id = trace.node(event);
    const [before, after] = [tables.get(id), bucketsIn(trace.frameAt(event).nodes.get(id))];
    tables.set(id, after);
    if (!before?.length || before.length === after.length) continue;
    const [old, now] = [before, after].map(bucketOfKeys);
    found.push({ event, id, from: before.length, to: after.length, keys: old.size, moved: [...old].filter(([key, number]) => now.has(key) && now.get(key) !== number) });
  }
  knownResizes.set(trace, found);
  return found;
}

function createBucketsView(ctx) {
  const { doc, store, spec } = ctx;

  const read = (frame) => spec.servers.map((id) => {
    const resize = resizesOf(store.trace).findLast((item) => item.id === id && item.event <= frame.event);
    return { id, buckets: bucketsIn(frame.nodes.get(id)), growth: resize && resize.to > resize.from ? resize : null };
  });

  function table({ id, buckets, growth }) {
    const moved = new Map(growth?.moved);
    const entry = ([key, value]) => h(doc, "span", { class: `ds-version${moved.has(key) ? " is-moved" : ""}` },
      mono(doc, `${key}=${value}`), moved.has(key) && h(doc, "small", {}, `was in ${moved.get(key)}`));
    return [h(doc, "p", {}, `${id} has ${countText(buckets.flat().length, "key")} in ${countText(buckets.length, "bucket")}.`),
      h(doc, "ol", { class: "ds-buckets" }, buckets.map((bucket, number) => h(doc, "li", {}, h(doc, "span", { class: "ds-quiet" }, `bucket ${number}`), bucket.map(entry))))];
  }

  const grown = ({ id, growth }) => growth && `When ${id}'s table grew from ${growth.from} to ${growth.to} buckets, ${growth.moved.length} of ${growth.keys} keys moved to another bucket. `;
  const view = insetView(ctx, "ds-buckets-view", read, (tables) => [tables.flatMap(table), tables.map(grown)]);
  view.el.firstChild.tabIndex = 0;      // a large table scrolls
  return view;
}
