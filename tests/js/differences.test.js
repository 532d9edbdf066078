import assert from "node:assert/strict";
import { test } from "node:test";
import { holdingGroups } from "../../dslab/widgets/static/panels/sofar.js";
import { differingItems } from "../../dslab/widgets/static/shared/differences.js";
import { valueText } from "../../dslab/widgets/static/shared/format.js";
import { failureWindow, fittedWindow } from "../../dslab/widgets/static/time/timescale.js";

const cells = (held) => Object.values(held).map((value) => differingItems(value, Object.entries(held), 16));
const SOLD = { p1: 2, p2: 2, p3: 1, p4: 2, p5: 1 };

test("a long map shows the item that differs, or the key that it lacks", () => {
  assert.deepEqual(cells({ n1: SOLD, n2: { p0: 1, ...SOLD }, n3: { ...SOLD, p0: 2 } }), [
    "… no p0",
    "… p0=1",
    "… p0=2",
  ]);
});

test("a table of peers does not differ by lacking its own server", () => {
  const held = { n1: { n2: "alive", n3: "alive" }, n2: { n1: "dead", n3: "alive" }, n3: { n1: "alive", n2: "alive" } };
  assert.deepEqual(cells(held).slice(1), ["… n1=dead", "… n1=alive"]);
});

test("a set shows the item that another server lacks", () => {
  assert.equal(cells({ n1: ["bread", "eggs", "milk", "tea"], n2: ["bread", "milk", "tea"] })[0], "… eggs");
});

test("the columns are the attributes that differ, durable ones first", () => {
  const state = (id) => ({ same: 0, a: id, b: id, c: id, data: { "@": "Copy", sold: SOLD, owner: id } });
  const names = Object.keys(state("n1"));
  const spec = { servers: ["n1", "n2"], shows: { n1: names, n2: names }, undeclared: { n1: { durable: ["data"] } } };
  assert.deepEqual(holdingGroups(spec, state)[0].fields, ["a", "b", "data.owner"]);
});

test("a number loses its binary noise and nothing else", () => {
  assert.equal(
    valueText([667.9390000000001, 1e-20, 2 ** 53, 1700000000.125]),
    "[667.939, 1e-20, 9007199254740992, 1700000000.125]",
  );
});

test("the timeline fits a short run, and holds the faults before a failure", () => {
  assert.deepEqual(fittedWindow(40_000, 0, 3e6, 1e6), { from: 0, to: 50_000 });
  assert.equal(fittedWindow(40_000, 60_000, 3e6, 1e6), null);
  assert.equal(fittedWindow(0, 0, 3e6, 1e6), null);
  const faults = [
    { from_us: 0, to_us: 1.6e6 },
    { from_us: 25e6, to_us: null },
  ];
  assert.deepEqual(failureWindow(faults, 0.7e6, 21e6, 30e6), { from: 0, to: 2e6 });
});
