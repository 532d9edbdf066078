// The log grid: what a cell is, why an entry is committed, where its moments are.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { currentLeader, entryText } from "../../dslab/widgets/static/shared/entries.js";
import { authorityAt, classifyCell, commitNote, logMoments, logServers, termRuns, truncatedEntries } from "../../dslab/widgets/static/views/log/entries.js";
import { createLogView } from "../../dslab/widgets/static/views/log.js";
import { logColumns } from "../../dslab/widgets/static/views/log/viewport.js";
import { SERVERS, branch, entry, fakeContext, frameAt, spec } from "./panels-fixture.js";

const { document } = new JSDOM("<!doctype html><body></body>").window;
const at = (event) => {
  const ctx = fakeContext(document);
  const frame = frameAt(ctx, event);
  return { ctx, frame, nodes: SERVERS.map((id) => frame.nodes.get(id)) };
};
const cell = (nodes, id, index) => classifyCell(nodes.find((node) => node.id === id), index, authorityAt(nodes, index));

test("only servers that show a log have rows", () => {
  assert.deepEqual(logServers(spec), SERVERS);
  assert.deepEqual(logServers({ servers: ["a"], fields: { a: ["role"] } }), []);
});

test("a cell is committed by its own server's commit index", () => {
  const { nodes } = at(25);
  assert.equal(cell(nodes, "n3", 7).kind, "committed");
  assert.equal(cell(nodes, "n5", 7).kind, "uncommitted");
  assert.equal(cell(nodes, "n2", 7).kind, "empty");
  assert.equal(cell(nodes, "n3", 5).applied, true);
  assert.equal(cell(nodes, "n3", 6).applied, false);
});

test("an entry conflicts when its term differs from the committed entry, or from the leader's", () => {
  const { nodes } = at(25);
  assert.equal(cell(nodes, "n1", 6).conflicting, true);
  assert.equal(cell(nodes, "n4", 6).conflicting, false);
  assert.equal(currentLeader(nodes).id, "n3", "the leader of the highest term counts");
});

test("indexes inside a snapshot are one block", () => {
  const node = { id: "n1", status: "up", fields: { log: [entry(2, "a")], snapshot_index: 120, commit_index: 121 } };
  assert.equal(classifyCell(node, 120, null).kind, "snapshot");
  assert.equal(classifyCell(node, 121, null).entry.command, "a");
});

test("only the voters of a configuration count, and a snapshot holds what it stands for", () => {
  const fields = { term: 1, commit_index: 1, configuration: { voters: ["n1", "n2", "n3"], outgoing: [] } };
  const server = (id, role, log, more = {}) => ({ id, status: "up", fields: { ...fields, role, log, ...more } });
  const nodes = [server("n1", "leader", [entry(1, "a"), entry(1, "b")]), server("n2", "follower", [], { snapshot_index: 1 }),
    server("n3", "follower", []), server("n4", "follower", [entry(1, "a"), entry(1, "b")])];
  assert.deepEqual([commitNote(nodes, "n1", 1).k, commitNote(nodes, "n1", 1).n], [2, 3]);
  assert.equal(commitNote(nodes, "n1", 2).text, "n1 may commit it when 1 more server holds it.");
  nodes[0].fields.configuration = { voters: ["n2", "n3", "n4"], outgoing: ["n1", "n2", "n3"] };
  assert.match(commitNote(nodes, "n1", 2).text, /majorities of both the old and the new servers/);
});

test("truncated entries are ghosts only on the event that removed them", () => {
  assert.deepEqual(truncatedEntries(at(9).frame.nodes.get("n2")).map(([index, item]) => [index, item.command]), [[4, "w=6"], [5, "w=3"]]);
  assert.deepEqual(truncatedEntries(at(10).frame.nodes.get("n2")), []);
});

test("a committed entry of the leader's own term says so", () => {
  const { nodes } = at(25);
  const note = commitNote(nodes, "n3", 7, { stations: branch.stations, commitTerm: 4 });
  assert.equal(note.title, "Entry 7 is committed.");
  assert.equal(note.text, "It is on 3 of 5 servers, and it is from the leader’s own term. n1’s entry 7 conflicts with it and will be removed.");
  assert.deepEqual(note.holders, ["n3", "n4", "n5"]);
});

test("an entry of an old term on a majority is not committed (§5.4.2)", () => {
  const make = (id, term, role, log, status = "up") => ({ id, status, fields: { term, role, log, commit_index: 1 } });
  const old = [entry(1, "a"), entry(2, "b")];
  const nodes = [make("n1", 2, "leader", old, "crashed"), make("n2", 4, "follower", old), make("n3", 4, "candidate", old), make("n4", 4, "follower", old), make("n5", 3, "follower", [old[0]])];
  const note = commitNote(nodes, "n3", 2, { stations: [{ term: 2, leader: "n1" }] });
  assert.equal(note.title, "Entry 2 is on 4 of 5 servers but not committed.");
  assert.equal(note.text, "Its leader n1 crashed first. n3 may commit it only together with a later entry from term {term:4}.");
});

test("an entry short of a majority says how many more it needs", () => {
  const note = commitNote(at(25).nodes, "n3", 8, {});
  assert.equal(note.title, "Entry 8 is on 2 of 5 servers.");
  assert.equal(note.text, "n3 may commit it when 1 more server holds it.");
});

test("a doomed entry names the entry that wins", () => {
  const note = commitNote(at(25).nodes, "n1", 6, {});
  assert.equal(note.title, "n1’s entry 6 conflicts.");
  assert.match(note.text, /committed entry there is `y=2` from term \{term:4\}/);
});

test("moments of an entry are the events that appended, committed and truncated it", () => {
  const { ctx } = at(25);
  assert.deepEqual(logMoments(ctx.store.trace, "n3", 7, 4), { append: 17, commit: 21, commitTerm: 4, truncate: null });
  assert.equal(logMoments(ctx.store.trace, "n2", 4, 2).truncate, 9);
});

test("commands are shown as a student writes them", () => {
  assert.equal(entryText(entry(1, "x=1")), "x=1");
  assert.equal(entryText(entry(1, null)), "no-op");
  assert.equal(entryText(entry(1, { "@": "Configuration", voters: ["n1", "n2"], outgoing: ["n1"] })), "old + new");
  assert.equal(entryText(entry(1, { "@": "Configuration", voters: ["n1", "n2"], outgoing: [] })), "new");
  assert.equal(entryText({ "@": "Op", term: 2, key: "x", value: 1 }), "{key=x, value=1}");
});

test("a pair is a term and a command, and a log without a commit index is not judged", () => {
  const node = { id: "n1", status: "up", fields: { log: [[2, "x=1"], 0] } };
  assert.deepEqual([1, 2].map((index) => classifyCell(node, index, null)).map(({ kind, entry: item }) => [kind, item.term, entryText(item)]),
    [["stored", 2, "x=1"], ["stored", undefined, "0"]]);
  assert.deepEqual(termRuns(node.fields), [[0, 1, 2], [1, 2, undefined]]);
});

test("a column of 370 px has six entries with their commands, or twelve with their terms", () => {
  for (const letters of [3, 30]) {
    const [few, more] = [6, 7].map((used) => logColumns(370, { letters, terms: true }, used, 2));
    assert.deepEqual([few.worded, few.fit, more.worded, more.fit], [true, 6, false, 12]);
  }
  const behindSnapshot = logColumns(370, { letters: 3, terms: true }, 9, 2, 4);
  assert.deepEqual([behindSnapshot.worded, behindSnapshot.fit], [true, 6]);
});

test("an open question hides what is committed, and the leader's indexes come only with a chosen entry", () => {
  const { ctx, frame } = at(25);
  const view = createLogView(ctx);
  const count = (selector) => view.el.querySelectorAll(selector).length;
  view.update(frame, "seek");
  assert.ok(count(".ds-committed") > 0 && count(".ds-uncommitted") > 0);
  assert.equal(count(".ds-marker"), 0);
  const entries = count(".ds-committed, .ds-uncommitted");
  ctx.store.asking = true;
  view.update(frame, "seek");
  assert.equal(count(".ds-stored"), entries);
  assert.doesNotMatch(view.el.querySelector("[role=grid]").innerHTML, /commit|applied|conflict/);
  Object.assign(ctx.store, { asking: false, selection: { kind: "entry", id: "n3:1" } });
  view.update(frame, "seek");
  assert.ok(count(".ds-cell .ds-marker") > 0);
});

test("an entry lands and is committed in view while time steps forward, but not after a jump", () => {
  const { ctx } = at(25);
  const moving = (...events) => {
    const view = createLogView(ctx);
    for (const event of events) view.update(frameAt(ctx, event), "seek");
    return view.el.querySelector("[data-cell='n3:7'] .ds-entry").className.match(/is-\w+/)?.[0];
  };
  assert.deepEqual([moving(16, 17), moving(20, 21), moving(10, 21)], ["is-landing", "is-committing", undefined]);
});

test("the minimap draws runs of one term", () => {
  assert.deepEqual(termRuns({ log: [entry(1, "a"), entry(1, "b"), entry(3, "c")] }), [[0, 2, 1], [2, 3, 3]]);
});

test("the grid has rows, header cells and one tab stop; Enter selects and arrows move", () => {
  const { ctx, frame } = at(25);
  const view = createLogView(ctx);
  document.body.append(view.el);
  view.update(frame, "seek");
  const grid = view.el.querySelector("[role=grid]");
  assert.equal(grid.querySelectorAll("[role=row]").length, 6);
  assert.equal(grid.querySelectorAll("[role=rowheader]").length, 5);
  assert.equal(grid.querySelectorAll("[role=gridcell][tabindex='0']").length, 1);
  view.focus();
  const key = (name) => document.activeElement.dispatchEvent(new document.defaultView.KeyboardEvent("keydown", { key: name, bubbles: true }));
  key("ArrowRight");
  key("ArrowDown");
  assert.equal(document.activeElement.dataset.cell, "n2:2");
  key("Enter");
  assert.deepEqual(ctx.store.selection, { kind: "entry", id: "n2:2" });
  assert.match(view.el.querySelector(".ds-note").textContent, /Entry 2 is committed/);
  view.el.querySelector(".ds-note button").click();
  assert.deepEqual(ctx.calls.at(-1), ["seek", { event: 1 }]);
  view.el.remove();
});

test("only the columns in view are drawn", () => {
  const { ctx } = at(25);
  const long = Array.from({ length: 5000 }, (_, i) => entry(1 + Math.floor(i / 1000), `x=${i}`));
  const frame = frameAt(ctx, 25);
  for (const id of SERVERS) frame.nodes.set(id, { ...frame.nodes.get(id), fields: { ...frame.nodes.get(id).fields, log: long } });
  const view = createLogView(ctx);
  document.body.append(view.el);
  view.update(frame, "seek");
  assert.ok(view.el.querySelectorAll("[role=gridcell]").length < 80);
  assert.equal(view.el.querySelector(".ds-minimap").hidden, false);
  assert.equal(view.el.querySelector("[role=grid]").getAttribute("aria-colcount"), "5001");
  view.el.remove();
});

test("a leader without the entry will replace it", () => {
  const make = (id, term, role, log) => ({ id, status: "up", fields: { term, role, log, commit_index: 0 } });
  const nodes = [make("n1", 1, "leader", [entry(1, "a")]), make("n2", 2, "leader", []), make("n3", 2, "follower", [])];
  const note = commitNote(nodes, "n1", 1, { stations: [{ term: 1, leader: "n1" }] });
  assert.equal(note.text, "Its leader n1 has an old term. n2 is leader in term {term:2} but lacks this entry, so it will replace it.");
});
