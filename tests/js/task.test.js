import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { placeAfterRun } from "../../dslab/widgets/labextensions/dslab/steps.js";
import { stepsOf } from "../../dslab/widgets/labextensions/dslab/task.js";

const { body } = new JSDOM("").window.document;

function steps(html, predicts = false, conditions = 0) {
  body.innerHTML = html;
  return stepsOf(body, predicts, conditions).map((step) => step.innerHTML);
}

test("a numbered list gives the steps only if it tells the reader to do something", () => {
  assert.deepEqual(steps("<ol><li>n1 leads. Click it.</li><li>Who leads now?</li></ol>"), ["n1 leads. Click it.", "Who leads now?"]);
  assert.deepEqual(steps("<ol><li>The primary numbers the requests.</li></ol><p>Nobody lies. Press play, and count.</p>"), ["Press play, and count."]);
});

test("a sentence that points to a tab is a step, with the tab's name before or after the word", () => {
  for (const step of ["The tab <em>Log</em> shows it.", "The <em>Log</em> tab shows it.", "In the <em>Log</em> tab, count."]) {
    assert.deepEqual(steps(`<p>n1 is the leader. ${step}</p>`), [step]);
  }
});

test("a long step is cut before a further order, but not before a closing explanation", () => {
  const long = `Click ${"n1 and ".repeat(25)}n2.`;
  assert.deepEqual(steps(`<p>${long} They are down. Press play.</p>`), [long, "They are down. Press play."]);
  assert.deepEqual(steps(`<p>${long} They are down.</p>`), [`${long} They are down.`]);
});

test("a lab with conditions takes its list in any language, but not a story in place of orders", () => {
  const german = ["Klicken Sie auf n2.", "Starten Sie n2 neu."], list = `<ol><li>${german.join("</li><li>")}</li></ol>`;
  for (const conditions of [1, 2, 3]) assert.deepEqual(steps(list, false, conditions), german);
  assert.deepEqual(steps(list), []);
  assert.deepEqual(steps(`${list}<p>Press play, and count.</p>`, false, 1), ["Press play, and count."]);
});

test("a new run starts at step 1, unless a step has asked for it", () => {
  body.innerHTML = "<p>Watch the run.</p><p>Press <em>Put</em> for <code>song</code>.</p><p>Change <code>seed</code>.</p><p>Crash n1.</p>";
  const after = (at, done, isEdited) => placeAfterRun({ at, done: new Set(done) }, [...body.children], isEdited);
  const first = { at: 0, done: new Set() }, third = { at: 2, done: new Set([0, 1]) };
  assert.deepEqual(after(3, [0, 1, 2, 3], false), first);
  assert.deepEqual(after(2, [0, 1, 2], false), first);
  assert.deepEqual(after(1, [0], false), first);
  assert.deepEqual(after(0, [0], true), first);
  assert.deepEqual(after(1, [0, 1], true), third);
  assert.deepEqual(after(2, [0, 1], true), third);
  assert.deepEqual(after(3, [0, 1, 3], true), third);
});

test("answers and earlier sections give no step", () => {
  assert.deepEqual(steps("<p>Click n1.</p><h3>Next</h3><details><ol><li>Click n2.</li></ol></details><p>Press play.</p>"), []);
  assert.deepEqual(steps("<details><summary>The steps of this lab</summary><ol><li>Click n2.</li></ol></details>"), ["Click n2."]);
  assert.deepEqual(steps("<ol><li>Click n1.<details>It leads.</details></li></ol>"), ["Click n1."]);
});

test("prose is cut before Then, and never inside code", () => {
  assert.deepEqual(steps("<p>n1 leads. Send <code>a. Then b</code> to n1.\nThen choose <em>Heal</em>. Who leads?</p>"),
    ["Send <code>a. Then b</code> to n1.", "Then choose <em>Heal</em>. Who leads?"]);
  assert.deepEqual(steps("<p>n1 leads. <code>x</code> is 1. Increase it.</p>"), ["<code>x</code> is 1. Increase it."]);
});

test("of a prediction's task, only what names a control is left", () => {
  assert.deepEqual(steps("<p>Answer the question and press play. Afterwards, choose <em>Restart</em>.</p>", true), ["Afterwards, choose <em>Restart</em>."]);
});
