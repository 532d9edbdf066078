import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test from "node:test";
import { answerOf, hasImports, helpersOf, onlyImports, plain } from "../../dslab/widgets/labextensions/dslab/exercises.js";

const cell = (id, source, dslab) => ({ id, type: "code", sharedModel: { getSource: () => source }, getMetadata: () => dslab });

test("only a cell of the course with nothing but imports is folded", () => {
  const setup = (source) => onlyImports(cell("a", source, { role: "setup" }));
  assert.ok(setup("import a.b as c  # why\n\nfrom d import (e,\n    f)"));
  for (const source of ["", "import a; a.b()", "import a\nb = 1", "from a import (b)\nb()", "%pip install a"]) assert.ok(!setup(source), source);
  assert.ok(!onlyImports(cell("a", "import a")));
});

test("the answer is found by its id, then by its metadata, then by its first line", () => {
  const given = { role: "answer", exercise: "vote" };
  const cells = [cell("1", "# ---- exercise: vote (write here) ----"), cell("2", "", given), cell("vote-exercise", "", given)];
  assert.deepEqual([3, 2, 1, 0].map((n) => answerOf(cells.slice(0, n), "vote")?.id), ["vote-exercise", "2", "1", undefined]);
});

test("a student's cells count as the answer if it uses them, also through each other", () => {
  const answer = cell("answer", "def vote(x):\n    return best(x) + limit + x.other", { role: "answer" });
  const cells = [cell("size", "SIZE = 3"), cell("old", "def best(x): pass"), cell("best", "def best(x):\n    return SIZE"),
    cell("limit", "limit = 2"), cell("other", "def other(): pass"), answer, cell("again", "def vote(x): pass")];
  assert.deepEqual(helpersOf(cells, answer, () => false).map(({ id }) => id), ["size", "best"]);
  assert.deepEqual(helpersOf(cells, answer, () => true).map(({ id }) => id), ["size", "best", "limit"]);
});

test("the other half of a split answer is a helper, but another exercise's answer is not", () => {
  const [vote, other] = ["vote", "other"].map((exercise) => ({ role: "answer", exercise }));
  const cells = [cell("upper", "def best(x): pass", vote), cell("lower", "def vote(x): return best(worst(x))", vote),
    cell("other", "def worst(x): pass", other)];
  assert.deepEqual(helpersOf(cells, cells[1], () => false).map(({ id }) => id), ["upper"]);
});

test("blanks at the ends of lines change no answer, but indentation does", () => {
  assert.equal(plain("if a:  \r\n\r\n    b\n"), plain("if a:\n    b"));
  assert.notEqual(plain("if a:\n    b\n    c"), plain("if a:\n    b\nc"));
});

test("each set-up cell of the course that imports something is run after a restart, and no other cell", () => {
  const folder = new URL("../../notebooks/", import.meta.url);
  const names = readdirSync(folder, { recursive: true }).filter((name) => /^(workshops.)?[\w-]+\.ipynb$/.test(name));
  assert.ok(names.includes("07-lab-kafka.ipynb"));
  for (const name of names) {
    for (const { id, source, metadata } of JSON.parse(readFileSync(new URL(name, folder))).cells) {
      const code = [source].flat().join(""), imports = metadata.dslab?.role === "setup" && /\bimport\b/.test(code);
      assert.equal(hasImports(cell(id, code, metadata.dslab)), imports, id);
    }
  }
});
