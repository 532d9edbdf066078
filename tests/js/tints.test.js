import assert from "node:assert/strict";
import { test } from "node:test";
import { contestedSubject } from "../../dslab/widgets/static/stage/tints.js";

function contested(...slotsOfNodes) {
  const nodes = new Map(slotsOfNodes.map((slots, i) => [`n${i}`, { id: `n${i}`, status: "up", state: { slots } }]));
  const forAll = (text) => Object.fromEntries([...nodes.keys()].map((id) => [id, [text]]));
  const spec = { subjects: forAll("{^slots}"), tints: forAll("{slots.$}") };
  return contestedSubject({ trace: { spec } }, { nodes, event: 0 });
}

test("a number is contested if nodes differ about it, but not if one is merely behind", () => {
  assert.equal(contested({ 1: "x", 2: "y" }, { 1: "y" }), 1);
  assert.equal(contested({ 1: "x", 2: "y" }, { 1: "x" }), null);
});
