// What the list beside the clients says about their requests.
import assert from "node:assert/strict";
import { test } from "node:test";
import { operationsAt } from "../../dslab/widgets/static/shared/operations.js";
import { clientListRow, requestRows } from "../../dslab/widgets/static/stage/clients.js";
import { buildTrace } from "./panels-fixture.js";

test("a request that has failed stays failed when its client crashes", () => {
  const trace = buildTrace([
    { kind: "invoke", detail: { number: 1, command: "x=1" } }, { kind: "timer", patch: [["command", null]] },
    { kind: "invoke", detail: { number: 2, command: "x=2" } }, { kind: "request", detail: { command: "x=3" } }, { kind: "crash" },
  ].map((event, at) => ({ ...event, at, node: "c1" })));
  const statuses = (event) => operationsAt(trace, event).map(({ status }) => status);
  assert.deepEqual([statuses(3), statuses(4)], [["failed", "waiting", "queued"], ["failed", "lost", "lost"]]);
});

test("in little room an error still shows, and no number is cut in two", () => {
  const outcome = (result, width) => clientListRow({ client: "c1", command: "print A within 250", status: "done", result }, width).outcome;
  assert.equal(outcome("DEADLINE_EXCEEDED", 303), "→ DEADLINE_EXCEEDED");
  assert.match(outcome("DEADLINE_EXCEEDED", 170), /^→ DEAD\w*…$/);
  for (let width = 0; width < 280; width += 7) assert.match(outcome(123456789, width), /^→ (123456789|…)$/);
});

test("an earlier request is left out rather than shown with a cut result", () => {
  const done = (command, result) => ({ client: "c1", command, status: "done", result });
  const operations = [done("album=private", "committed at 1130"), done("photo=party", "committed at 351")];
  const rows = requestRows(operations, 190, 3).map(({ text, outcome }) => text + outcome.text);
  assert.deepEqual(rows, ["photo=party", "→ committed at 351"]);
});

test("a result that needs its whole row leaves the arrow behind the command", () => {
  const operations = [{ client: "c3", command: "cart", status: "done", result: "bread milk" }];
  const rows = (width) => requestRows(operations, width, 2).map(({ text, outcome }) => text + outcome.text);
  assert.deepEqual([rows(82), rows(110)], [["cart →", "bread milk"], ["cart", "→ bread milk"]]);
});
