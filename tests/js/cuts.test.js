import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeEntries } from "../../dslab/widgets/static/lab/serververbs.js";
import { addCut, isCutOff, newlyCutPairs, reconnection } from "../../dslab/widgets/static/shared/cuts.js";
import { cutBetween } from "../../dslab/widgets/static/shared/trace.js";
import { createPartitionTool } from "../../dslab/widgets/static/stage/partition.js";

const spec = { servers: ["n1", "n2", "n3", "n4"] };
const groupsOf = (text) => text.split(" | ").map((group) => group.split(" "));

function wiring(text, ...links) {
  const groups = text && groupsOf(text);
  return { groups, singleCuts: new Set(links), cut: new Set([...links, ...cutBetween(groups ?? [])]) };
}

test("a cut keeps the cuts before it, and a client stays with the servers that were not chosen", () => {
  const frame = wiring("n1 n2 c1 | n3 n4");
  const groups = addCut(frame, groupsOf("n2 n3 n4 | n1"));
  assert.deepEqual(groups, groupsOf("n2 c1 | n1 | n3 n4"));
  assert.deepEqual(newlyCutPairs(frame, groups), groupsOf("n2 n1 | c1 n1"));
});

test("a service that reaches every side goes on doing so until it is chosen", () => {
  const frame = wiring("n1 | n2 n3");
  assert.deepEqual(addCut(frame, groupsOf("n1 n2 n4 | n3")), groupsOf("n1 | n2 | n3"));
  assert.deepEqual(addCut(frame, groupsOf("n1 n2 n3 | n4")), groupsOf("n1 | n2 n3 | n4"));
  assert.ok(isCutOff(frame, { ...spec, services: ["n4"] }, "n1"));
});

test("reconnecting a server heals only if nothing else is cut", () => {
  assert.deepEqual(reconnection(wiring("n1 | n2 n3 n4", "n2>n1"), spec, "n1"), [["heal", {}]]);
  assert.deepEqual(reconnection(wiring("n1 | n2 | n3 n4"), spec, "n1"), [
    ["partition", { groups: groupsOf("n2 | n3 n4 n1") }],
  ]);
  assert.deepEqual(reconnection(wiring("n1 | n2 n3 n4", "n2>n3", "n1>n4"), spec, "n1"), [
    ["partition", { groups: groupsOf("n2 n3 n4 n1") }],
    ["mend", { source: "n1", target: "n4" }],
  ]);
});

test("a chosen client joins the servers of its side, wherever it was", () => {
  const cut = (before, sides) => addCut(wiring(before), groupsOf(sides), ["c1"]);
  assert.deepEqual(cut("n1 | n2 n3 n4", "n1 n2 n3 | n4 c1"), groupsOf("n1 | n2 n3 | n4 c1"));
  assert.deepEqual(cut("n1 c1 | n2 n3 n4", "n2 n3 n4 c1 | n1"), groupsOf("n1 | n2 n3 n4 c1"));
  assert.deepEqual(cut("n1 | n2 n3 n4 | c1", "n2 n3 n4 | n1 c1"), groupsOf("n1 c1 | n2 n3 n4"));
});

test("a reconnected client reaches every side", () => {
  assert.deepEqual(reconnection(wiring("n1 n2 n3 n4 | c1"), spec, "c1"), [["heal", {}]]);
  assert.deepEqual(reconnection(wiring("n1 c1 | n2 n3 n4"), spec, "c1"), [
    ["partition", { groups: groupsOf("n1 | n2 n3 n4") }],
  ]);
});

const WITH_FILE = {
  servers: ["z1", "z2", "file"],
  clients: ["c1"],
  shown_as: { file: ["shared_file"] },
  verbs: ["partition"],
  verb_table: {},
};

test("Cut off leaves a lock's shared file in reach of both sides", () => {
  const frame = { ...wiring(null), nodes: new Map(["z1", "c1"].map((id) => [id, { status: "up", fields: {} }])) };
  const intentsFor = (id) => nodeEntries({ spec: WITH_FILE, reason: () => null }, frame, id)[0].intents;
  assert.deepEqual(intentsFor("z1"), [["partition", { groups: groupsOf("z2 | z1") }]]);
  assert.deepEqual(intentsFor("c1"), [["partition", { groups: groupsOf("z1 z2 | c1") }]]);
});

test("Partition gives a lock's shared file a side only if it is clicked", () => {
  const doc = { createElementNS: () => ({ setAttribute() {}, append() {} }) };
  const store = { cursor: { event: 0 }, trace: { frameAt: () => wiring(null) } };
  const said = [];
  const tool = createPartitionTool(
    { doc, store, spec: WITH_FILE, say: (text) => said.push(text) },
    { drafted() {} },
    () => {},
  );
  tool.start();
  tool.assign("z1");
  tool.assign("c1");
  assert.deepEqual(tool.groups(), groupsOf("z2 | z1 c1"));
  tool.assign("file");
  assert.deepEqual(tool.groups(), groupsOf("z2 | z1 file c1"));
  assert.deepEqual(
    said,
    ["z1", "c1", "file"].map((id) => `${id} is on the chosen side.`),
  );
});
