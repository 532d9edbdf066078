import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { describeFrame } from "../../dslab/widgets/static/panels/describe.js";
import { clockText, durationText, markup, plainText, speedText, termClass, valueText } from "../../dslab/widgets/static/shared/format.js";
import * as glyphs from "../../dslab/widgets/static/stage/glyphs.js";
import { spokenTally, withLackingMajority } from "../../dslab/widgets/static/stage/tally.js";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";
import { electionRun, modelState, partitionRun } from "./fixture.js";

function traceOf(run) {
  const { spec, branches, chunks } = modelState(run);
  return assembleTrace(branches, { A: decodeChunk(chunks.A) }, "A", spec);
}

const at = (trace, us) => trace.frameAt(trace.eventAt(us), us);
const view = (trace, frame, id) => glyphs.nodeView(frame.nodes.get(id), frame, trace, trace.spec);

test("a candidate's name tells its tally, and an election's result stays in the picture until there is news", () => {
  const trace = traceOf(electionRun());
  const { name, ring } = view(trace, at(trace, 1_421_000), "n3");
  assert.equal(ring, "candidate");
  assert.equal(name, "n3, candidate, term 4, for term 4: 2 votes (n3, n2), needs 3");
  const won = trace.events.tallies.findLastIndex((tallies) => tallies?.[0].status === "reached");
  const statusAfter = (us) => view(trace, at(trace, trace.time(won) + us), trace.node(won)).tally?.status;
  assert.deepEqual([statusAfter(0), statusAfter(150_000)], ["reached", "reached"], "heartbeats are no news");
  assert.equal(trace.kind(trace.n - 1), "restart");
  assert.equal(view(trace, trace.frameAt(trace.n - 1), trace.node(won)).tally, null);
});

test("a server with its own words is named and described by its caption alone", () => {
  const { spec, branches, chunks } = modelState(electionRun());
  const caption = ["{role=leader?}[crown] primary, view {term}", "backup, view {term}"];
  const own = { ...spec, own_words: spec.servers, captions: Object.fromEntries(spec.servers.map((id) => [id, caption])) };
  const trace = assembleTrace(branches, { A: decodeChunk(chunks.A) }, "A", own);
  trace.events.tallies = [];      // Python words them
  for (let event = 0; event < trace.n; event++) {
    const frame = trace.frameAt(event);
    const views = spec.servers.map((id) => view(trace, frame, id));
    const words = [describeFrame(frame, { trace }).split("In transit")[0], ...views.flatMap(({ name, captions }) => [name, ...captions])];
    assert.doesNotMatch(words.join("; "), /leader|follower|candidate|term|vote/);
  }
  assert.equal(view(trace, at(trace, 1_412_500), "n2").name, "n2, backup, view 4");
});

test("a tally in a joint configuration says which majority it lacks", () => {
  const tally = { noun: "copies", about: "old + new", counted: ["n3", "n4", "n5"], need: null, status: "waiting", refusals: [], text: "3 copies" };
  const joint = { outgoing: ["n1", "n2", "n3"], voters: ["n1", "n2", "n3", "n4", "n5"] };
  assert.equal(spokenTally(withLackingMajority(tally, joint)), "for old + new: 3 copies, needs 1 more old server");
  assert.deepEqual(withLackingMajority({ ...tally, counted: ["n1", "n3"] }, joint).lacking, { count: 1, among: "new" });
  assert.equal(withLackingMajority(tally, { ...joint, outgoing: [] }), tally);
});

test("a line cannot break between a term and its comma", () => {
  const { document } = new JSDOM("").window;
  const [before, term, after] = markup(document, "n4, the leader in term {term:2}, crashes");
  assert.deepEqual([before, term.className, term.textContent, after], ["n4, the leader in term ", "ds-unbroken", "2,", " crashes"]);
});

test("followers say whom they voted for only while that server stands", () => {
  const trace = traceOf(electionRun());
  assert.equal(view(trace, at(trace, 1_412_500), "n2").line, "voted for n3");
  assert.equal(view(trace, at(trace, 1_412_500), "n5").line, "follower");
  assert.equal(view(trace, at(trace, 1_600_000), "n2").line, "follower");
});

test("a crashed server has no ring, timer or badge, and says since when", () => {
  const trace = traceOf(electionRun());
  const down = view(trace, at(trace, 1_412_500), "n1");
  assert.deepEqual([down.status, down.ring, down.timer, down.badge], ["crashed", null, null, null]);
  assert.equal(down.line, "crashed at 1.180");
  assert.equal(down.name, "n1, crashed, term 3");
});

test("a leader that reaches no quorum is cut off, and sides have numbers", () => {
  const trace = traceOf(partitionRun());
  const frame = at(trace, 500_000);
  assert.equal(view(trace, frame, "n1").line, "leader, cut off");
  assert.equal(view(trace, frame, "n3").line, "leader");
  assert.deepEqual(["n1", "n2", "n3"].map((id) => view(trace, frame, id).group), [1, 1, 2]);
});

test("quorums", () => {
  assert.deepEqual([1, 2, 3, 4, 5, 7].map(glyphs.quorumOf), [1, 2, 2, 3, 3, 4]);
});

test("a timer's arc is what remains of its maximum", () => {
  const timer = { set: 0, due: 200_000, min: 150_000, max: 300_000 };
  assert.equal(glyphs.timerFraction(timer, 50_000), 0.5);
  assert.equal(glyphs.timerFraction(timer, 999_999), 0);
  assert.equal(glyphs.shownTimer({ timers: { heartbeat: { due: 1, min: 5, max: 5 }, election: timer } }).name, "election");
  assert.equal(glyphs.shownTimer({ timers: { "election(3)": timer } }).name, "election(3)");
  assert.equal(glyphs.shownTimer({ plain: true, timers: { "retry(1)": timer } }).means, "waits for its “retry” timer");
});

test("words", () => {
  assert.equal(clockText(1_428_999), "1.428");
  assert.deepEqual([durationText(7000), durationText(250), durationText(1_200_000)], ["7 ms", "250 µs", "1.2 s"]);
  assert.deepEqual([0.001, 0.02, 0.5, 1, 20].map(speedText), ["1/1000×", "1/50×", "1/2×", "1×", "20×"]);
  assert.equal(plainText("n1 leads term {term:4} after `x=8`"), "n1 leads term 4 after x=8");
  assert.deepEqual([1, 6, 7, 0, null].map(termClass), ["ds-term-1", "ds-term-6", "ds-term-1", "ds-term-0", "ds-term-0"]);
  assert.equal(valueText({ "@": "Entry", term: 2, command: "x=1" }), "Entry(term=2, command=x=1)");
});
