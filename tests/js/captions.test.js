// The browser fills in declarations as Python does; tests/view/test_captions.py has the same examples.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { brokenSubject, declaredCaption, fillDeclared } from "../../dslab/widgets/static/stage/captions.js";
import { pileUpWaiting, stackCompanions } from "../../dslab/widgets/static/stage/flights.js";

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

test("a caption follows the broken number, but not before it breaks or while a question is open", () => {
  const node = { id: "n1", state: { slots: { 1: "x", 2: "y" } } };
  const spec = { captions: { n1: ["{$}: {slots.$}"] }, subjects: { n1: ["{^slots}"] } };
  const branch = { verdicts: [{ status: "violated", event: 5, index: 1 }] };
  const at = (event, asking) => declaredCaption(node, spec, brokenSubject({ branch, asking }, event)).parts[0];
  assert.deepEqual([at(4, false), at(5, false), at(5, true)], ["2: y", "1: x", "2: y"]);
});

test("messages that travel together on one link stand above each other", () => {
  const flights = [100, 100, 110, 300].map((x, k) => ({
    k,
    x,
    y: 100,
    label: "x?",
    width: 40,
    way: { ux: 1, shore: null },
  }));
  stackCompanions(flights, { messages: { from: () => "n1", to: () => "n2" } }, { height: 400 });
  assert.deepEqual(
    flights.map(({ y }) => y),
    [100, 121, 142, 100],
  );
});

test("in a crowd, messages stay on their links", () => {
  const way = { ux: 1, shore: null };
  const flights = Array.from({ length: 20 }, (_, k) => ({ k, x: 100, y: 100, label: "x?", width: 40, way }));
  stackCompanions(flights, { messages: { from: () => "n1", to: () => "n2" } }, { height: 400 });
  assert.ok(flights.every(({ y }) => y === 100));
});

test("what waits at a paused client lies in one pile, whose first chip counts the others", () => {
  const place = (x, y) => ({ x, y, scale: 1, room: { w: 100, rows: 1, side: 0 } });
  const places = new Map(Object.entries({ n1: place(300, 50), c1: place(200, 300) }));
  const layout = { places, nodes: new Map(), lands: [], footprint: { rows: 1 } };
  const messages = { from: () => "n1", to: () => "c1" };
  const pile = (status) => {
    const flights = ["", "wake up", "closed", "late"].map((label, k) => ({ k, label, fraction: k < 3 ? 1 : 0.5 }));
    const flying = pileUpWaiting(flights, { messages }, { frame: { nodes: new Map([["c1", { status }]]) }, layout });
    return { flights, flying: flying.map(({ k }) => k) };
  };
  const { flights, flying } = pile("paused");
  assert.deepEqual([flying, flights[1].label], [[3], "wake up and 1 more"]);
  assert.ok(flights.slice(0, 3).every(({ x, y }) => x === 200 && y === flights[1].y && y < 300));
  assert.deepEqual(pile("up").flying, [0, 1, 2, 3]);
});
