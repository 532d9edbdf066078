// Properties of layouts from 1 to 25 servers, whole and cut. Shores are walked corner by corner here.
import assert from "node:assert/strict";
import { test } from "node:test";
import { captionTop } from "../../dslab/widgets/static/stage/footprints.js";
import { messageWay } from "../../dslab/widgets/static/stage/flights.js";
import { NODE, along } from "../../dslab/widgets/static/stage/geometry.js";
import { stageLayout } from "../../dslab/widgets/static/stage/layout.js";
import { shoreCorners } from "../../dslab/widgets/static/stage/shores.js";
import { sidesAt, sidesOfGroups } from "../../dslab/widgets/static/stage/sides.js";
import { layoutBetween } from "../../dslab/widgets/static/stage/slide.js";

const SIZES = [{ width: 560, height: 445 }, { width: 820, height: 435 }, { width: 388, height: 390 }, { width: 300, height: 380 }];
const names = (letter, count) => Array.from({ length: count }, (_, i) => `${letter}${i + 1}`);
const system = (servers, clients) => ({ servers: names("n", servers), clients: names("c", clients), quorums: { n1: 2 } });
const pairs = (items) => items.flatMap((a, i) => items.slice(i + 1).map((b) => [a, b]));
const apart = (a, b) => Math.hypot(a.x - b.x, a.y - b.y);
const away = (box, { x, y }) => apart({ x, y }, { x: Math.min(Math.max(x, box.x), box.x + box.w), y: Math.min(Math.max(y, box.y), box.y + box.h) });
const overlap = (a, b) => Math.max(a.x, b.x) < Math.min(a.x + a.w, b.x + b.w) && Math.max(a.y, b.y) < Math.min(a.y + a.h, b.y + b.h);
const isOn = (corners, { x, y }) => corners.every((a, i) => {
  const b = corners[(i + 1) % corners.length];
  return (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x) >= -1e-6;
});

// Whole, the first alone, every second, every third, and all alone.
const CUTS = [() => 0, (i) => Number(i > 0), (i) => i % 2, (i) => i % 3, (i) => i];
const STAGES = SIZES.flatMap((size) => [1, 2, 3, 4, 5, 6, 7, 8, 9, 13, 25].flatMap((count) => CUTS.map((sideOf, cut) => {
  const spec = system(count, (count + cut) % 4);
  const groups = spec.servers.map((_, side) => spec.servers.filter((__, i) => sideOf(i) === side)).filter((ids) => ids.length);
  const layout = stageLayout(spec, size, sidesOfGroups(groups, spec));
  const bodies = [...layout.places.values()].map((at) => ({ ...at, r: NODE.body * at.scale }));
  const boxes = [...layout.nodes.values()].filter(({ room }) => room.w > 30 && layout.footprint.rows)
    .map(({ x, y, scale, room }) => ({ x: x - room.w / 2, y: y + captionTop(scale), w: room.w, h: 16 * room.rows }));
  const shores = layout.lands.map(({ shore }) => shoreCorners(shore));
  return { size, layout, groups, bodies, boxes, shores, name: `${count} in ${groups.length} at ${size.width}` };
})));

function everyStage(title, holds) {
  test(title, () => assert.equal(STAGES.filter((stage) => !holds(stage)).map(({ name }) => name).join(", "), ""));
}

everyStage("no two nodes touch", ({ bodies }) => pairs(bodies).every(([a, b]) => apart(a, b) > a.r + b.r));
everyStage("up to nine servers bear their names", ({ layout }) => layout.order.length > 9 || layout.footprint.named);
everyStage("up to seven servers on up to three sides have captions", ({ layout, groups, boxes }) => layout.order.length > 7 || groups.length > 3
  || boxes.length === layout.order.length);
everyStage("captions lie on no caption and no node", ({ bodies, boxes }) => !pairs(boxes).some(([a, b]) => overlap(a, b))
  && boxes.every((box) => bodies.every((body) => away(box, body) > body.r)));
everyStage("islands stay on the stage", ({ size, shores }) => shores.flat().every(({ x, y }) => x >= 0 && y >= 0 && x <= size.width && y <= size.height));
everyStage("no two islands touch", ({ shores }) => pairs(shores).every(([a, b]) => !a.some((at) => isOn(b, at)) && !b.some((at) => isOn(a, at))));
everyStage("an island holds its side and nobody else", ({ layout, groups, shores }) => shores.every((shore, i) => (
  [...layout.places].filter(([, at]) => isOn(shore, at)).map(([id]) => id).join() === groups[i].join())));

everyStage("a message for another island meets its own shore", ({ layout, groups, shores }) => groups.slice(1).every(([id]) => {
  const way = messageWay(layout, "n1", id, 0);
  const step = 0.5 / way.length;
  return way.shore === 1 || (isOn(shores[0], along(way, way.shore - step)) && !isOn(shores[0], along(way, way.shore + step)));
}));

/** Points on the ways between each client and each server, both ways, for a dot and for a chip. */
function clientWayPoints(layout) {
  const clients = [...layout.places.keys()].filter((id) => !layout.nodes.has(id));
  const ends = clients.flatMap((client) => layout.order.flatMap((server) => [[client, server], [server, client]]));
  const ways = ends.flatMap(([source, target]) => [0, 44].map((width) => messageWay(layout, source, target, width)));
  return ways.flatMap((way) => Array.from({ length: 20 }, (_, i) => along(way, i / 19)));
}

everyStage("a client's message passes over no server", ({ layout, groups }) => groups.length > 1
  || clientWayPoints(layout).every((at) => [...layout.nodes.values()].every((server) => apart(at, server) > NODE.body * server.scale)));

test("the messages of two clients pass between the captions of five servers", () => {
  const layout = stageLayout(system(5, 2), SIZES[0]);
  const captions = [...layout.nodes.values()].map(({ x, y, scale }) => ({ x: x - 48, y: y + captionTop(scale), w: 96, h: 16 }));
  assert.deepEqual(clientWayPoints(layout).filter((at) => captions.some((box) => away(box, at) === 0)), []);
});

test("a slide begins and ends at the two layouts", () => {
  const spec = system(5, 1);
  const [whole, cut] = [undefined, sidesOfGroups([["n1", "n3"]], spec)].map((sides) => stageLayout(spec, SIZES[0], sides));
  for (const [part, end] of [[0, whole], [1, cut]]) {
    for (const [id, at] of layoutBetween(whole, cut, part).places) assert.ok(apart(at, end.places.get(id)) < 1e-6);
  }
});

test("servers with fixed links stay where they are", () => {
  const spec = { ...system(3, 0), topology: { n1: ["n2"], n2: ["n1", "n3"], n3: ["n2"] }, places: { n1: [0, 0], n2: [0.5, 1], n3: [1, 0] } };
  const sides = sidesAt({ cut: new Set(["n2>n3", "n3>n2"]), groups: null }, spec);
  assert.deepEqual(sides, [{ ids: ["n1", "n2"], tint: 1 }, { ids: ["n3"], tint: 2 }]);
  assert.deepEqual(stageLayout(spec, SIZES[0], sides).places, stageLayout(spec, SIZES[0]).places);
});

test("one-way and non-transitive cuts make no islands, and only a named client goes ashore", () => {
  const spec = system(3, 2);
  for (const cut of [["n1>n2", "n1>n3"], ["n1>n2", "n2>n1"]]) {
    assert.deepEqual(sidesAt({ cut: new Set(cut), groups: null }, spec), [{ ids: spec.servers, tint: 0 }]);
  }
  assert.deepEqual(sidesOfGroups([["n2", "c2"]], spec).map(({ ids }) => ids), [["n1", "n3"], ["n2", "c2"]]);
});

test("a client faces its only server from the left", () => {
  const [server, client] = stageLayout(system(1, 1), SIZES[0]).places.values();
  assert.ok(server.x - client.x > 250 && server.y === client.y);
});

test("a message to oneself passes beside its server", () => {
  const layout = stageLayout(system(3, 0), SIZES[0]);
  const distance = apart(along(messageWay(layout, "n1", "n1", 40), 0.5), layout.nodes.get("n1"));
  assert.ok(distance > NODE.ring * layout.scale + 20 && distance < 80);
});
