import assert from "node:assert/strict";
import { test } from "node:test";
import { messageWay } from "../../dslab/widgets/static/stage/flights.js";
import * as g from "../../dslab/widgets/static/stage/geometry.js";
import { stageLayout } from "../../dslab/widgets/static/stage/layout.js";

const five = ["n1", "n2", "n3", "n4", "n5"];
const near = (a, b, by = 0.06) => assert.ok(Math.abs(a - b) <= by, `${a} is not ${b}`);

test("five nodes stand on a ring, first at the top, clockwise", () => {
  const [n1, n2, n3, n4, n5] = stageLayout({ servers: five }, { width: 640, height: 435 }).nodes.values();
  near(n1.x, 320);
  for (const [right, left] of [[n2, n5], [n3, n4]]) near(right.x - 320, 320 - left.x);
  assert.ok(n1.y < n2.y && n2.y < n3.y && n2.x > n3.x && n3.x > n1.x);
});

test("no two nodes overlap, up to 60, and all stay on the stage", () => {
  for (let n = 1; n <= 60; n++) {
    const ids = Array.from({ length: n }, (_, i) => `n${i}`);
    const layout = stageLayout({ servers: ids }, { width: 640, height: 435 });
    const places = [...layout.nodes.values()];
    places.forEach((a, i) => {
      assert.ok(a.x > 0 && a.x < 640 && a.y > 0 && a.y < layout.height, `${n}: ${i} outside`);
      for (const b of places.slice(i + 1)) assert.ok(Math.hypot(a.x - b.x, a.y - b.y) > 2 * g.NODE.body * layout.scale, `${n} nodes overlap`);
    });
  }
});

test("messages keep right: a request and its reply never share a line", () => {
  const layout = stageLayout({ servers: ["n1", "n2"] }, { width: 640, height: 435 });
  const [forth, back] = [messageWay(layout, "n1", "n2", 50), messageWay(layout, "n2", "n1", 50)];
  const { y } = layout.nodes.get("n1");
  near(forth.y1, y + 11);
  near(back.y1, y - 11);
  near(g.along(forth, 0.5).x, 320);
});

test("flight fractions are half-open and linear", () => {
  assert.equal(g.flownFraction(100, 200, 50), 0);
  assert.equal(g.flownFraction(100, 200, 150), 0.5);
  assert.equal(g.flownFraction(100, 200, 250), 1);
  assert.equal(g.quarterOf(0.6), 0.5);
  assert.equal(g.quarterOf(1), 0.75);
});

test("a line through the stage parts the servers; one beside it parts nothing", () => {
  const layout = stageLayout({ servers: five }, { width: 640, height: 435 });
  assert.deepEqual(g.groupsByLine({ x1: 180, y1: 60, x2: 560, y2: 300 }, layout), [["n1", "n2"], ["n3", "n4", "n5"]]);
  assert.equal(g.groupsByLine({ x1: 620, y1: 0, x2: 620, y2: 300 }, layout), null);
});

test("arrow keys go to the nearest node that way", () => {
  const { nodes } = stageLayout({ servers: five }, { width: 640, height: 435 });
  assert.equal(g.neighbour(nodes, "n1", 1, 0), "n2");
  assert.equal(g.neighbour(nodes, "n1", -1, 0), "n5");
  assert.equal(g.neighbour(nodes, "n1", 0, -1), "n1");
  assert.equal(g.neighbour(nodes, "n4", 1, 0), "n3");
});

test("arcs start at 12 o'clock and run clockwise", () => {
  assert.equal(g.arcPath(36, 0.25), "M0 -36A36 36 0 0 1 36 0");
  assert.equal(g.arcPath(36, 0), "");
  assert.match(g.arcPath(36, 0.75), /A36 36 0 1 1 -36 0$/);
});

test("in rows servers stand side by side on a bow, so that no link lies on another", () => {
  const { nodes } = stageLayout({ servers: five }, { width: 640, height: 435, shape: "rows" });
  const places = [...nodes.values()];
  assert.ok(places.every((place, i) => !i || place.x - places[i - 1].x >= 80));
  const bend = ([a, b, c]) => Math.abs((b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x));
  for (let i = 0; i < 3; i++) assert.ok(bend(places.slice(i, i + 3)) > 1000);
});
