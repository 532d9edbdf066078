// Where things lie on the timeline: what it gives up to fit, labels beside the playhead, and the window that grows.
import assert from "node:assert/strict";
import test from "node:test";
import { growingWindow, LABEL_CHAR, placeLabels, timelineScale } from "../../dslab/widgets/static/time/timescale.js";

const down = { label: "n1 down", from_us: 100, to_us: null };
const branches = [..."ABCDE"].map((id, i) => ({ id, label: "crash n1", faults: i ? [down] : [] }));
const scaleOf = (height, all = branches, open = all.at(-1)) => timelineScale({ branches: all, branch: open }, { width: 830, height, mode: "one" }, { from: 0, to: 1000 }, 9000);

test("it gives up the overview, the pitch, the names and then lanes, each only when it must", () => {
  const looks = [];
  for (let height = Infinity; looks.length < 5;) {
    const scale = scaleOf(height);
    assert.ok(scale.height <= height);
    looks.push([scale.overview, scale.lanes[1].y - scale.lanes[0].y, scale.named, scale.lanes.length]);
    height = scale.height - 1;
  }
  assert.deepEqual(looks, [[true, 36, true, 5], [false, 36, true, 5], [false, 24, true, 5], [false, 24, false, 5], [false, 24, false, 3]]);
  assert.ok(scaleOf(0).height <= 117);
  for (const open of branches) assert.ok(scaleOf(0, branches, open).lanes.some(({ branch }) => branch === open));
});

test("the tags grow for a long name", () => {
  assert.equal(scaleOf(Infinity).tag, 102);
  assert.equal(scaleOf(Infinity, [{ id: "A", label: "crash n1 earlier" }]).tag, 102 + 7 * LABEL_CHAR);
});

test("wherever the playhead is, no label touches it, another label or another bar", () => {
  const bars = [[20, 60, "n1 down"], [200, 420, "n1 → n2: 20 % lost"], [430, 440, "n2 paused"], [600, 800, "n3 down"]].map(([a, b, text]) => ({ a, b, text, row: 0 }));
  for (let head = 0; head <= 800; head++) {
    const spans = placeLabels(bars, 0, 800, head).map((label) => {
      const width = label?.text.length * LABEL_CHAR;
      const a = label?.x - width * { start: 0, middle: 0.5, end: 1 }[label?.anchor];
      return label && { a, b: a + width };
    });
    assert.ok(spans.filter(Boolean).length >= 3);
    for (const [i, span] of spans.entries()) {
      const others = [{ a: head, b: head }, ...bars.toSpliced(i, 1), ...spans.toSpliced(i, 1)].filter(Boolean);
      assert.ok(!span || others.every(({ a, b }) => b + 6 <= span.a || a - 6 >= span.b), `label ${i}, playhead at ${head}`);
    }
  }
});

test("a question stands at 70 % of the width, and the axis doubles as the run goes on", () => {
  assert.deepEqual([70, 100, 101, 500].map((us) => growingWindow(70, us).to), [100, 100, 200, 800]);
  assert.ok(growingWindow(0, 0).to > 0);
});
