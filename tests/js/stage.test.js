import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { assembleTrace, cutBetween, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";
import { createStage } from "../../dslab/widgets/static/stage/stage.js";
import { valueLine } from "../../dslab/widgets/static/stage/values.js";
import { electionRun, modelState } from "./fixture.js";

// n3 stands for election; two of its requests are dropped.
function election({ quorums = {}, asking = false, groups = null, cut = cutBetween(groups ?? []), labels = {}, us = 1_421_000 }) {
  const state = modelState(electionRun());
  const spec = { ...state.spec, quorums, labels, fields: { n1: ["votes"] } };
  const trace = assembleTrace(state.branches, { A: decodeChunk(state.chunks.A) }, "A", spec);
  const ctx = { doc: new JSDOM().window.document, spec, store: { trace, asking, branch: state.branches[0], cursor: { event: trace.eventAt(us), time_us: us } }, settings: {}, uid: (name) => name };
  const stage = createStage(ctx, { drafted() {}, focused() {} });
  stage.relayout({ width: 640, height: 435 });
  stage.update({ ...trace.frameAt(trace.eventAt(us), us), groups, cut });
  return { stage, all: (selector) => [...stage.el.querySelectorAll(selector)] };
}

const MAJORITIES = { n1: 3, n2: 3, n3: 3, n4: 3, n5: 3 };
const texts = (elements) => elements.map(({ textContent }) => textContent);

test("islands count the servers that run, but only where majorities count and no question is open", () => {
  const verdicts = (options) => {
    const { all } = election({ groups: [["n1", "n3", "n5"], ["n2", "n4"]], ...options });
    return [all(".ds-land").length, all(".is-few").length, ...texts(all(".ds-land text"))];
  };
  assert.deepEqual(verdicts({ quorums: MAJORITIES }), [2, 2, "2 of 5 up: too few", "2 of 5: too few"]);
  for (const options of [{}, { quorums: { ...MAJORITIES, n3: 4 } }, { quorums: MAJORITIES, asking: true }]) assert.deepEqual(verdicts(options), [2, 0]);
});

test("cuts that make no islands are an arrow or scissors", () => {
  const { all } = election({ cut: new Set(["n1>n2", "n3>n4", "n4>n3"]) });
  assert.deepEqual([".ds-land", ".ds-one-way", ".ds-link.is-cut"].map((selector) => all(selector).length), [1, 1, 1]);
});

test("discs bear names, votes collect above a candidate, and a timer says what it waits for", () => {
  const { all } = election({});
  assert.deepEqual(texts(all(".ds-nt")).slice(0, 5), Object.keys(MAJORITIES));
  assert.deepEqual(texts(all(".ds-tally[data-of=n3] > g")), ["needs 3 votes", "n3", "n2", ""]);
  assert.deepEqual(texts(all(".ds-label[data-of=n1], .ds-label[data-of=n3]")), ["crashed", "candidate, term 4"]);
  assert.match(all("[data-node=n5] title")[0].textContent, /^n5 has an election timer running/);
});

test("a message shows its type, unless its class has a label", () => {
  const words = (labels) => texts(election({ labels, us: 1_412_500 }).all(".dslab-message[data-class=yes]"))[0];
  const type = words({}).replace("✓ ", "");
  assert.match(type, /Vote/);
  assert.deepEqual([words({ [type]: ["for {term}"] }), words({ [type]: [""] })], ["✓ for 4", ""]);
});

test("a draft has ticks and the tints to come, and moves nobody", () => {
  const { stage, all } = election({});
  const places = () => all(".dslab-node").map((node) => node.getAttribute("transform"));
  const marks = () => [all("[data-mark=picked]").length, ...all(".ds-preview > g").map((patch) => patch.getAttribute("data-side"))];
  const before = places();
  stage.startDraft();
  for (const node of all("[data-node=n3], [data-node=n4]")) node.dispatchEvent(new node.ownerDocument.defaultView.Event("click"));
  assert.deepEqual([marks(), places()], [[2, "n1 n2 n5", "n3 n4"], before]);
  stage.stopDraft();
  assert.deepEqual(marks(), [0]);
});

test("in little room a word stands alone and whole, but a number keeps its name", () => {
  assert.equal(valueLine(["state", "committed"], 13), "committed");
  assert.equal(valueLine(["state", "committed"], 16), "state: committed");
  assert.equal(valueLine(["commit_index", "100"], 13), "commit_…: 100");
  assert.equal(valueLine(["heard", "[n1, n2]"], 13), "heard: n1, n2");
  assert.equal(valueLine(["heard", "[n1, n2]"], 15), "heard: [n1, n2]");
});
