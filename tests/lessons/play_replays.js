// Plays labs on a simulated clock. The input has, for each, the states that Python sends a second apart.
// Prints how long each turning point was the heading, and how long it was in sight.
import { readFileSync } from "node:fs";
import { openPlayer } from "../js/player-fixture.js";

const FRAME_MS = 20;
const STOP_MS = 60_000; // a lab that has stopped waits for its reader

function play([first, ...later]) {
  const { model, playback, watch, idle, shown } = openPlayer(first, { frameMs: FRAME_MS });
  const times = { heading: {}, sight: {} };
  function count({ heading, list }, ms = FRAME_MS) {
    if (!heading) return;
    times.heading[heading.event] = (times.heading[heading.event] ?? 0) + ms;
    for (const { event } of [...list, heading]) times.sight[event] = (times.sight[event] ?? 0) + ms;
  }

  playback.takeOver(null);
  for (const state of later) {
    for (const frame of watch(1000)) count(frame);
    for (const name of ["chunks", "branches", "spec"]) model.set(name, state[name]);
  }
  for (;;) {
    for (const frame of watch()) count(frame);
    count(shown(), STOP_MS);
    idle(STOP_MS);
    if (playback.atEnd()) return times;
    playback.play(1);
  }
}

console.log(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(play)));
