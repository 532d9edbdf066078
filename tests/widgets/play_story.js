// Plays the lab whose state is on the standard input. Prints the events of the story's lines and of the cursor.
import { readFileSync } from "node:fs";
import { openPlayer } from "../js/player-fixture.js";

const { playback, watch } = openPlayer(JSON.parse(readFileSync(0, "utf8")));
const sights = new Set();
while (!playback.atEnd()) {
  playback.play(1);
  for (const { list, heading, event } of watch()) {
    if (heading) sights.add(JSON.stringify([[...list, heading].map((turn) => turn.event), event]));
  }
}
console.log([...sights].join("\n"));
