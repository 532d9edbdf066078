import assert from "node:assert/strict";
import { test } from "node:test";
import { groupsOf } from "../../dslab/widgets/labextensions/dslab/course/view.js";

const notebooks = ["acorn", "drill", "elm"].map((name) => ({ name, place: `workshops/${name}.ipynb`, parts: [] }));
const workshops = { Builds: ["elm"], Guides: ["drill"], Optional: ["acorn"] };
const work = [{ kind: "builds", name: "A hut", notebooks: ["elm"] }];

function listed(schedule) {
  const groups = groupsOf({ notebooks, schedule: { weeks: [], work, ...schedule } });
  return groups.map(({ title, rows, due }) => `${title}: ${rows.map(({ key }) => key)}${due.length ? " due" : ""}`);
}

test("workshops have one order, in their week and under the headings", () => {
  const weeks = [{ parts: [], notebooks: ["acorn", "drill"] }];
  const expected = ["Week 1: drill,acorn", "Builds: elm due", "Guides: drill", "Optional: acorn"];
  assert.deepEqual(listed({ weeks, workshops }), expected);
});

test("a workshop whose lessons are all parts is not listed", () => {
  const headings = { Builds: ["elm"], Guides: ["drill"] };
  assert.deepEqual(listed({ workshops: headings, signposts: ["acorn"] }), ["Builds: elm due", "Guides: drill"]);
});

test("a course without headings lists its workshops together", () => {
  assert.deepEqual(listed({}), ["Workshops: acorn,drill,elm due"]);
});
