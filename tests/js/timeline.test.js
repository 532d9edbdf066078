// Where things lie on the timeline: its lanes, their names, and the window that grows.
import assert from "node:assert/strict";
import test from "node:test";
import { growingWindow, timelineScale } from "../../dslab/widgets/static/time/timescale.js";

const down = { label: "n1 down", from_us: 100, to_us: null };
const branches = [..."ABCDE"].map((id, i) => ({ id, label: "crash n1", faults: i ? [down] : [] }));
const scaleOf = (all, open = all.at(-1), width = 830) => timelineScale({ branches: all, branch: open }, { width, lanes: 3 }, { from: 0, to: 1000 }, 9000);

test("a first branch leaves the height as it is, and of many the open one is among those on show", () => {
  assert.deepEqual([1, 2, 3, 5].map((count) => scaleOf(branches.slice(0, count)).height), [75, 75, 99, 99]);
  for (const open of branches) assert.ok(scaleOf(branches, open).lanes.some(({ branch }) => branch === open));
});

test("branches have names from two on, which grow with their words and shrink to letters where there is no room", () => {
  const long = { id: "B", label: "crash n1 earlier" };
  assert.equal(scaleOf([long]).tag, 0);
  assert.ok(scaleOf([branches[0], long]).tag > scaleOf(branches).tag);
  assert.equal(scaleOf([branches[0], long], long, 200).tag, 26);
});

test("a question stands at 70 % of the width, and the axis doubles as the run goes on", () => {
  assert.deepEqual([70, 100, 101, 500].map((us) => growingWindow(70, us).to), [100, 100, 200, 800]);
  assert.ok(growingWindow(0, 0).to > 0);
});
