import assert from "node:assert/strict";
import { test } from "node:test";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";
import { autoSpeed } from "../../dslab/widgets/static/time/pace.js";
import { electionRun, modelState } from "./fixture.js";

const { spec, branches, chunks } = modelState(electionRun());
const trace = assembleTrace(branches, { A: decodeChunk(chunks.A) }, "A", spec);
const ELECTION_US = 1_390_000;           // nothing has happened since the crash at 1.18 s

function played(from, realMs, { way = 1, frameMs = 10 } = {}) {
  let us = from;
  for (let ms = 0; ms < realMs; ms += frameMs) us += way * frameMs * 1000 * autoSpeed(trace, us, way, frameMs);
  return Math.round(us);
}

test("quiet time takes 0.8 s; its last 5 ms and the messages after it play at 1/50", () => {
  const quiet = 1_180_000;
  assert.deepEqual([550, 800, 1300].map((ms) => played(quiet, ms) - ELECTION_US), [-5000, 0, 10_000]);
});

test("steady heartbeats play ten times as fast as other messages", () => {
  assert.equal(played(900_000, 500), 1_000_000);
});

test("the pace is the same for long frames, and backwards", () => {
  const end = played(900_000, 4000);
  assert.equal(played(900_000, 4000, { frameMs: 100 }), end);
  assert.ok(Math.abs(played(end, 4000, { way: -1 }) - 900_000) < 20);
});
