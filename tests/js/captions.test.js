// The browser fills in declarations as Python does; tests/view/test_captions.py has the same examples.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { declaredCaption, fillDeclared } from "../../dslab/widgets/static/stage/captions.js";

const EXAMPLES = JSON.parse(readFileSync(new URL("../view/captions.json", import.meta.url), "utf8"));

test("the first text whose fields have values is filled in", () => {
  for (const [texts, values, filled] of EXAMPLES) assert.equal(fillDeclared(texts, values), filled);
});

test("only the declaration can give an emblem or part a caption, and no value can", () => {
  const caption = (text, state) => declaredCaption({ id: "n1", state }, { captions: { n1: [text] } });
  assert.deepEqual(caption("[lock] holds {a}, turn 2", { a: ["A", "B"] }), {
    parts: ["holds A, B", "turn 2"],
    emblem: "lock",
  });
  assert.deepEqual(caption("{a}", { a: "[crown] me" }), { parts: ["[crown] me"], emblem: null });
});
