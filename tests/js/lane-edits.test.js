// Which moment a height on the lanes means, and when an act has to be an edit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actLosesLater } from "../../dslab/widgets/static/lab/edits.js";
import { serverVerbs } from "../../dslab/widgets/static/lab/serververbs.js";
import { liftedArrival, postponedArrivalUs } from "../../dslab/widgets/static/lanes/lifted.js";
import { laneMoment } from "../../dslab/widgets/static/lanes/points.js";
import { verbTable } from "./verbs-fixture.js";

const ROWS = [
  [0, "a", 6],
  [10_000, "a", 30],
  [10_000, "b", 50],
  [10_000, "b", 70],
  [10_400, "a", 90],
  [30_000, "b", 120],
].map(([us, node, y], e) => ({ e, us, node, y }));

test("a point lies halfway between two instants, in microseconds if necessary", () => {
  const times = [20, 80, 100, 200].map((y) => laneMoment(ROWS, "a", y).us);
  assert.deepEqual(times, [5000, 10_200, 20_000, 40_000]);
});

test("a point comes before its lane's events of an instant, or after all of them", () => {
  assert.deepEqual(laneMoment(ROWS, "b", 40), { from: 0, to: 10_000, us: 5000, y: 40 });
  const inTie = laneMoment(ROWS, "b", 60);
  assert.equal(inTie.us, 10_200);
  assert.ok(inTie.y > 70);
});

test("every point keeps its place among the events of its lane", () => {
  for (const node of ["a", "b"]) {
    for (let height = 7; height < 140; height++) {
      const { us, y } = laneMoment(ROWS, node, height);
      for (const row of ROWS.filter((each) => each.node === node)) assert.equal(row.us < us, row.y <= y);
    }
  }
});

test("a point below the present does not pass an event that is still hidden", () => {
  assert.equal(laneMoment(ROWS, "a", 200, 0).us, 5000);
});

test("a lifted arrow keeps its own time in its own gap, and never arrives before it leaves", () => {
  const lift = { flight: { y1: 90 }, target: "b", sentUs: 10_400, dueUs: 15_000 };
  const times = [0, 110, 130].map((y) => liftedArrival(ROWS, lift, y).us);
  assert.deepEqual(times, [15_000, 15_000, 40_000]);
  assert.equal(liftedArrival(ROWS, { ...lift, dueUs: 30_000 }, 110).us, 20_000);
});

test("only an arrow that already arrives last is postponed by the distance it is pulled", () => {
  const times = [100, 130, 160, 180].map((y) => postponedArrivalUs(ROWS, 40_000, 140, y));
  assert.deepEqual(times, [null, null, 50_000, 60_000]);
  for (const dueUs of [null, 15_000]) assert.equal(postponedArrivalUs(ROWS, dueUs, 100, 180), null);
});

test("an act would lose the reader's later actions and those on messages, but not the lesson's others", () => {
  const [request, crash, drop] = [{ do: "request" }, { do: "crash" }, { do: "drop", message: 3 }].map((action) => ({
    ...action,
    at: 50,
  }));
  const loses = (main, open, us) => actLosesLater({ branches: [{ actions: main }], branch: { actions: open } }, us);
  assert.equal(loses([request], [request], 0), false);
  assert.equal(loses([request], [request, crash], 49_999), true);
  assert.equal(loses([request], [request, crash], 50_000), false);
  assert.equal(loses([drop], [drop], 0), true);
});

test("Crash and restart is offered only where the protocol survives a restart", () => {
  const frame = { nodes: new Map([["n1", { status: "up", fields: {} }]]) };
  const spec = { servers: ["n1"], verbs: ["crash", "restart"], verb_table: verbTable };
  const offered = (more) => serverVerbs({ ...spec, ...more }, frame, "n1").map(({ id }) => id);
  assert.deepEqual(offered({ reboots: true }), ["crash", "reboot"]);
  assert.deepEqual(offered({}), ["crash"]);
  assert.deepEqual(offered({ reboots: true, verbs: ["crash"] }), ["crash"]);
});
