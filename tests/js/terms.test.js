import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isKnown, readGlossary, termsIn } from "../../dslab/widgets/labextensions/dslab/terms.js";

const entry = (names, part = "1.1") => `- ${names} ([${part}](01-a.ipynb#cell-id=notes)): It is **so** (really).\n`;
const found = (terms, text) => termsIn(terms, text).map(({ term }) => term.name);

test("a term is found in its plural, across lines and in any case, but not inside a word", () => {
  const terms = readGlossary(["**quorum**", "**read quorum**", "**retry**, **ACID**", "**Little's law**", "**at-most-once**"].map((one) => entry(one)).join(""));
  assert.deepEqual(found(terms, "Read\nquorums are quorums. Retries are at most once, by Little's law."),
    ["read quorum", "quorum", "retry", "at-most-once", "Little's law"]);
  assert.deepEqual(found(terms, "acid, subquorum, quorum_size, retrying"), []);
});

test("a term keeps the definitions of all its parts", () => {
  const [{ definitions }] = readGlossary(entry("**conflict**", "2.4") + entry("**Conflict**", "3.3"));
  assert.deepEqual(definitions.map(({ part, means }) => [part, means]), [["2.4", "It is **so** (really)."], ["3.3", "It is **so** (really)."]]);
});

test("each term of the course's glossary is read, and is found in its own definition", () => {
  const text = readFileSync(new URL("../../notebooks/glossary.md", import.meta.url), "utf8"), terms = readGlossary(text);
  assert.equal(terms.flatMap(({ definitions }) => definitions).length, text.match(/(?<=^- |, )\*\*.+?\*\*(?=, | \(\[)/gm).length);
  for (const term of terms) assert.ok(term.definitions.every(({ means }) => termsIn([term], means).length), term.name);
});

test("an everyday word is underlined only in the part that defines it", () => {
  const uses = termsIn(readGlossary(entry("**cut**, **replica**")), "one replica is cut off");
  const underlined = (order) => uses.filter(({ term }) => isKnown(term, () => order)).map(({ term }) => term.name);
  assert.deepEqual(underlined(-1), ["replica"]);
  assert.deepEqual(underlined(0), ["replica", "cut"]);
});
