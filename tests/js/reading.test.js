import assert from "node:assert/strict";
import { test } from "node:test";
import { Run, modelState } from "./fixture.js";
import { openPlayer } from "./player-fixture.js";

const FRAME_MS = 20;
const words = (name, count) => Array(count).fill(name).join(" ");
const neededMs = (text) => Math.max(1500, (1000 * text.trim().split(" ").length) / 3);
const shownMs = (frames, shows) => (shows(frames.at(-1)) ? Infinity : FRAME_MS * frames.filter(shows).length);
const turn = (name, why = 9, major = true) => ({ headline: words(name, 3), reason: words("why", why), major });
const routine = (fromMs, toMs) => Array.from({ length: (toMs - fromMs) / 10 }, (_, i) => ({ ms: fromMs + 10 * i }));

/** The state of a lab with a captioned event for each moment `{ms, turn, situation}`. */
function stateOf(moments, spec = {}) {
  const run = new Run(2);
  const story = { turns: [], situations: [] };
  run.event(0, "start", "n1");
  for (const moment of moments) {
    const event = run.event(1000 * moment.ms, "timer", "n1", { says: ["n1 ticks", ""] });
    if (moment.turn) story.turns.push({ event, ...moment.turn });
    if (moment.situation) story.situations.push([event, moment.situation]);
  }
  return modelState(run, { spec: { speed: "auto", start_us: 0, ...spec }, branch: { story } });
}

function playing(state, options = {}) {
  const player = openPlayer(state, options);
  player.playback.play(1);
  return player;
}

function randomMoments(seed) {
  const run = Object.assign(new Run(), { random: seed });
  const pick = (...choices) => choices[run.dice(choices.length)];
  let ms = 1;
  return Array.from({ length: 16 }, (_, i) => ({
    ms: (ms += pick(0, 1, 10, 40, 900)),
    turn: pick(null, turn(`t${i}`, pick(0, 0, 6, 15), pick(true, false)), turn(`t${i}`, 0, false)),
    situation: pick(null, null, words(`s${i}`, pick(3, 12))),
  }));
}

const THREE_TURNS = [10, 30, 50].map((ms) => ({ ms, turn: turn(`at${ms}`) }));

test("in random stories, each sentence can be read, no turn comes early, and no situation stays late", () => {
  for (let seed = 1; seed <= 25; seed++) {
    const player = playing(stateOf(randomMoments(seed)));
    const { turns, situations } = player.store.branch.story;
    const frames = player.watch();
    for (const each of turns) {
      const inSight = shownMs(frames, ({ heading, list }) => heading === each || list.includes(each));
      const asHeading = shownMs(frames, ({ heading }) => heading === each);
      assert.ok(inSight >= neededMs(each.headline), `seed ${seed}: ${each.headline}`);
      if (each.reason) assert.ok(asHeading >= neededMs(`${each.headline} ${each.reason}`), `seed ${seed}: reason`);
    }
    for (const [, text] of situations) {
      const ms = shownMs(frames, ({ situation }) => situation === text);
      assert.ok(ms === 0 || ms >= neededMs(text), `seed ${seed}: ${text} for ${ms} ms`);
    }
    for (const { heading, list, situation, event } of frames) {
      assert.ok(list.length <= 3 && [heading, ...list].every((each) => !each || each.event <= event));
      assert.ok(list.every((each) => each.event < heading.event));
      if (situation) assert.equal(situation, situations.findLast(([from]) => from <= event)[1]);
    }
  }
});

test("the picture keeps moving, and its speed changes smoothly", () => {
  const frames = playing(stateOf([...THREE_TURNS, ...routine(60, 3000), { ms: 3500, turn: turn("late") }])).watch();
  const steps = frames.slice(1, -1).map(({ us }, i) => us - frames[i].us);
  assert.ok(Math.min(...steps) >= (1000 * FRAME_MS) / 2000);
  assert.ok(steps.slice(1).every((us, i) => us < 2 * steps[i] && steps[i] < 2 * us));
});

test("ten times the routine takes less than twice as long, and the way to a turn is slow", () => {
  const states = [2000, 20_000].map((ms) => stateOf([...routine(10, ms), { ms, turn: turn("a") }]));
  const [short, long] = states.map((state) => playing(state).watch());
  assert.ok(long.length < 2 * short.length);
  assert.ok(FRAME_MS * long.filter(({ us }) => us > 19_990_000).length >= 450);
});

test("a situation that lasts gets its time, and a brief one shows only in a pause", () => {
  const lasting = words("lasting", 9);
  const moments = [{ ms: 5, situation: "brief" }, { ms: 10, situation: lasting }, ...routine(20, 60)];
  const player = playing(stateOf([...moments, { ms: 60, situation: "end" }]));
  assert.equal(player.watch(400).at(-1).situation, "");
  player.playback.pause();
  assert.equal(player.shown().situation, "brief");
  player.playback.play(1);
  assert.ok(shownMs(player.watch(), ({ situation }) => situation === lasting) >= 3000);
});

test("a minor turn just before a heading goes straight into the list, and one long before it is the heading", () => {
  const headings = (ms) => {
    const frames = playing(
      stateOf([
        { ms, turn: turn("minor", 0, false) },
        { ms: 500, turn: turn("major") },
      ]),
    ).watch();
    assert.match(frames.at(-1).list[0].headline, /minor/);
    return new Set(frames.map(({ heading }) => heading).filter(Boolean)).size;
  };
  assert.deepEqual([headings(498), headings(10)], [1, 2]);
});

test("play that stops just before a heading still tells the minor turn", () => {
  const moments = [{ ms: 10, turn: turn("minor", 0, false) }, { ms: 11 }, { ms: 12, turn: turn("major") }];
  const state = stateOf(moments);
  state.branches[0].verdicts = [{ status: "violated", event: 2 }];
  const player = playing(state);
  assert.match(player.watch(5000).at(-1).heading.headline, /minor/);
  assert.equal(player.store.playing, 0);
});

test("a pause keeps the heading, and counts as reading time", () => {
  const state = stateOf([THREE_TURNS[0], { ms: 10, turn: turn("same") }, THREE_TURNS[1]]);
  const [atOnce, later] = [0, 60_000].map((pausedMs) => {
    const player = playing(state);
    player.watch(2000);
    player.playback.pause();
    assert.match(player.shown().heading.headline, /at10/);
    player.idle(pausedMs);
    player.playback.play(1);
    return 2000 + FRAME_MS * player.watch().length;
  });
  assert.ok(Math.abs(atOnce - FRAME_MS * playing(state).watch().length) <= 100);
  assert.ok(later < atOnce - 2000);
});

test("a run that gets longer while it plays keeps its heading for the same time", () => {
  const whole = stateOf(THREE_TURNS);
  const player = playing(stateOf(THREE_TURNS.slice(0, 2)));
  const first = player.watch(2000);
  player.model.s.chunks = whole.chunks;
  player.model.set("branches", whole.branches);
  assert.deepEqual([...first, ...player.watch()], playing(whole).watch());
});

test("a lab that opens later does not wait for earlier turns", () => {
  assert.ok(FRAME_MS * playing(stateOf(THREE_TURNS, { start_us: 40_000 })).watch().length < 1000);
});

test("an act shows its first effect within a second, and its own sentence stays above it", () => {
  for (const ms of [11, 200, 5000]) {
    const player = openPlayer(stateOf([{ ms: 10, turn: turn("act") }, { ms, turn: turn("effect") }, { ms: 6000 }]));
    player.act(1);
    assert.match(player.watch(1000).at(-1).heading.headline, /effect/);
    assert.match(player.watch(3000).at(-1).list[0].headline, /act/);
  }
});

test("while a prediction is open, runs with different futures play alike", () => {
  const futures = [[{ ms: 65, turn: turn("soon"), situation: "over" }, { ms: 900 }], [{ ms: 900 }]];
  const [one, other] = futures.map((future) => {
    const state = stateOf([...THREE_TURNS, ...future], { predict: { reveal_us: 900_000 } });
    return playing({ ...state, prediction: { choice: "yes" }, feedback: {} })
      .watch()
      .filter(({ us }) => us < 65_000);
  });
  assert.deepEqual(one, other);
});

test("reduced motion steps from turn to turn, and waits until each is read", () => {
  const frames = playing(stateOf([{ ms: 5 }, ...THREE_TURNS]), { reducedMotion: true }).watch();
  assert.deepEqual([...new Set(frames.map(({ us }) => us))], [10_000, 30_000, 50_000]);
  assert.equal(
    shownMs(frames, ({ us }) => us === 30_000),
    4000,
  );
});

test("the way to a goal leaves time to read, but takes at most five seconds", () => {
  const player = openPlayer(stateOf(THREE_TURNS));
  player.playback.playTo({ event: 3 });
  assert.equal(Math.round((FRAME_MS * player.watch().length) / 1000), 5);
  assert.match(player.shown().heading.headline, /at50/);
});

test("a fixed speed, a guide and playing backwards do not wait for the story", () => {
  for (const [changes, way] of [
    [{ autoSpeed: false }, 1],
    [{ guided: true }, 1],
    [{}, -1],
  ]) {
    const [told, untold] = [true, false].map((hasStory) => {
      const player = openPlayer(stateOf(THREE_TURNS, { start_us: 20_000 }));
      if (!hasStory) delete player.store.branch.story;
      Object.assign(player.store, changes);
      player.playback.play(way);
      return player.watch().map(({ us }) => us);
    });
    assert.deepEqual(told, untold);
  }
});
