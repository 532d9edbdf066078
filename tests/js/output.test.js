// The tab "Standard error": which lines belong to which event, and that they stay text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { parts } from "../../dslab/widgets/static/shared/parts.js";
import { loggedEvents } from "../../dslab/widgets/static/views/output.js";
import { buildTrace, fakeContext } from "./panels-fixture.js";

const { document } = new JSDOM("<!doctype html><body></body>").window;
const MARKUP = "<img src=x><b>bold</b>";
const spec = {
  servers: ["n0", "n1"], clients: [], properties: [], verbs: [], words: { program: ["logged"] },
  shown_as: { n0: ["program"], n1: ["program"] }, fields: { n0: ["logged"], n1: ["logged"] },
};
const trace = buildTrace([
  ["start", "n0", [["logged", ["ready"]]]],
  ["start", "n1", [["logged", [MARKUP]]]],
  ["timer", "n0", []],
  ["timer", "n0", [["logged", 1, 0, ["more"]]]],
  ["timer", "n0", [["logged", []]]],
  ["crash", "n1", []],
].map(([kind, node, patch], at) => ({ at, kind, node, patch })), spec);

function shownLines(event, selection = null) {
  const ctx = Object.assign(fakeContext(document), { spec });
  Object.assign(ctx.store, { trace, selection, layout: "wide", branch: { id: "A", verdicts: [] } });
  const { output } = parts.output.views(ctx);
  output.update(trace.frameAt(event));
  return [...output.el.querySelectorAll("code")].map((line) => line.textContent);
}

test("the same lines count again at the next event, but not at a crash", () => {
  assert.deepEqual(loggedEvents(trace).map(({ event, lines }) => [event, lines]),
    [[0, ["ready"]], [1, [MARKUP]], [2, ["ready"]], [3, ["ready", "more"]]]);
});

test("lines up to the cursor are shown as text, the newest first", () => {
  assert.deepEqual(shownLines(1), [MARKUP, "ready"]);
});

test("a chosen server shows only its own lines", () => {
  assert.deepEqual(shownLines(5, { kind: "node", id: "n1" }), [MARKUP]);
});

test("a program that runs again has not exited", () => {
  const again = buildTrace([["start", [["logged", []], ["exited", "status 1"]]], ["crash", []], ["restart", []]]
    .map(([kind, patch], at) => ({ at, kind, node: "n0", patch })), spec);
  assert.deepEqual([1, 2].map((event) => again.frameAt(event).nodes.get("n0").state.exited), ["status 1", undefined]);
});
