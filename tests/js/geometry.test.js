import assert from "node:assert/strict";
import { test } from "node:test";
import * as g from "../../dslab/widgets/static/stage/geometry.js";

const five = ["n1", "n2", "n3", "n4", "n5"];
const near = (a, b, by = 0.06) => assert.ok(Math.abs(a - b) <= by, `${a} is not ${b}`);

test("five nodes stand on the ring of the guide, first at the top, clockwise", () => {
  const { nodes } = g.stageLayout({ servers: five }, { width: 640, mode: "wide" });
  five.forEach((id, i) => {
    near(nodes.get(id).x, 320 + 124 * Math.sin((2 * Math.PI * i) / 5));
    near(nodes.get(id).y, nodes.get("n1").y + 124 - 124 * Math.cos((2 * Math.PI * i) / 5));
  });
});

test("no two nodes overlap, up to 60, and all stay on the stage", () => {
  for (let n = 1; n <= 60; n++) {
    const ids = Array.from({ length: n }, (_, i) => `n${i}`);
    const layout = g.stageLayout({ servers: ids }, { width: 640, mode: "wide" });
    const places = [...layout.nodes.values()];
    places.forEach((a, i) => {
      assert.ok(a.x > 0 && a.x < 640 && a.y > 0 && a.y < layout.height, `${n}: ${i} outside`);
      for (const b of places.slice(i + 1)) assert.ok(Math.hypot(a.x - b.x, a.y - b.y) > 2 * g.NODE.body * layout.scale, `${n} nodes overlap`);
    });
  }
});

test("messages keep right: a request and its reply never share a line", () => {
  const a = { x: 0, y: 0 };
  const b = { x: 200, y: 0 };
  const forth = g.messageRoute(a, b, 1);
  const back = g.messageRoute(b, a, 1);
  assert.equal(forth.y1, 5);
  assert.equal(back.y1, -5);
  assert.deepEqual([forth.x1, forth.x2], [41, 159]);
  assert.deepEqual(g.along(forth, 0.5), { x: 100, y: 5 });
});

test("flight fractions are half-open and linear", () => {
  assert.equal(g.flownFraction(100, 200, 50), 0);
  assert.equal(g.flownFraction(100, 200, 150), 0.5);
  assert.equal(g.flownFraction(100, 200, 250), 1);
  assert.equal(g.quarterOf(0.6), 0.5);
  assert.equal(g.quarterOf(1), 0.75);
});

test("a line through the stage parts the servers; one beside it parts nothing", () => {
  const layout = g.stageLayout({ servers: five }, { width: 640, mode: "wide" });
  assert.deepEqual(g.groupsByLine({ x1: 214, y1: 57, x2: 469, y2: 242 }, layout), [["n1", "n2"], ["n3", "n4", "n5"]]);
  assert.equal(g.groupsByLine({ x1: 600, y1: 0, x2: 600, y2: 300 }, layout), null);
});

test("the band runs through the middles of the outermost cut links, 60 px beyond", () => {
  const layout = g.stageLayout({ servers: five }, { width: 640, mode: "wide" });
  const [band] = g.cutBands([["n1", "n2"], ["n3", "n4", "n5"]], layout);
  const [n1, n5] = [layout.nodes.get("n1"), layout.nodes.get("n5")];
  near(Math.hypot(band.x1 - (n1.x + n5.x) / 2, band.y1 - (n1.y + n5.y) / 2), 60);
  assert.equal(g.cutBands([["n1", "n3"], ["n2", "n4", "n5"]], layout).length, 0);
  assert.equal(g.cutBands([["n1"], ["n2", "n3", "n4", "n5"]], layout).length, 1);
});

test("arrow keys go to the nearest node that way", () => {
  const { nodes } = g.stageLayout({ servers: five }, { width: 640, mode: "wide" });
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
  const { nodes, kind } = g.stageLayout({ servers: five }, { width: 640, mode: "wide", shape: "rows" });
  const places = [...nodes.values()];
  assert.ok(kind === "row" && places.every((place, i) => !i || place.x - places[i - 1].x >= 80));
  const bend = ([a, b, c]) => Math.abs((b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x));
  for (let i = 0; i < 3; i++) assert.ok(bend(places.slice(i, i + 3)) > 1000);
});
