// A lab's branches are joined from their pieces, and never from pieces that do not belong together.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withBranches } from "../../dslab/widgets/static/shared/bybranch.js";

const FIRST = {
  "branches/A": [1, { id: "A" }],
  "chunks/A": [2, "a"],
  _versions: [
    ["branches/A", 1],
    ["chunks/A", 2],
  ],
};
const PIECES_OF_B = { "branches/B": [3, { id: "B" }], "chunks/B": [4, "b"] };
const withB = () => ({ _versions: [...FIRST._versions, ["branches/B", 3], ["chunks/B", 4]] });

function modelWith(traits) {
  const state = { ...traits };
  const listeners = [];
  const sent = [];
  return {
    sent,
    get: (name) => state[name],
    send: (command) => sent.push(command.do),
    on: (name, listener) => name === "change" && listeners.push(listener),
    update(more) {
      Object.assign(state, more);
      for (const listener of listeners) listener();
    },
  };
}

test("after a lost update it keeps what it had, asks once, and tells when the rest has come", async () => {
  const model = modelWith(FIRST);
  const joined = await withBranches(model);
  const heard = [];
  joined.on("change:branches", () => heard.push(joined.get("chunks")));
  model.update(withB());
  model.update({ cursor: {} });
  assert.deepEqual([joined.get("branches"), model.sent, heard], [[{ id: "A" }], ["missed"], []]);
  model.update(PIECES_OF_B);
  model.update({ cursor: {} });
  assert.deepEqual(heard, [{ A: "a", B: "b" }]);
});

test("a new view waits for a piece that is older than its listed version", async () => {
  const model = modelWith({ ...FIRST, ...PIECES_OF_B, "chunks/B": [0, "undone"], ...withB() });
  const waiting = withBranches(model);
  assert.deepEqual(model.sent, ["missed"]);
  model.update(PIECES_OF_B);
  assert.equal((await waiting).get("chunks").B, "b");
});

test("the chunks stay the same object when only a description changes", async () => {
  const model = modelWith(FIRST);
  const joined = await withBranches(model);
  const chunks = joined.get("chunks");
  model.update({
    "branches/A": [5, { id: "A", digest: "d" }],
    _versions: [
      ["branches/A", 5],
      ["chunks/A", 2],
    ],
  });
  assert.equal(joined.get("branches")[0].digest, "d");
  assert.equal(joined.get("chunks"), chunks);
});
