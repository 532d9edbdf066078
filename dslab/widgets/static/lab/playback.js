// Everything that moves the cursor: play, pause, seek, "run until", and Python.

import { decisiveUs } from "../shared/asking.js";
import { isCheckedRun, lastCheckedEvent } from "../shared/checked.js";
import { findUntil, notFoundText, readCondition } from "../shared/conditions.js";
import { onePlays, watchVisible } from "../shared/host.js";
import { cursorMoment } from "../shared/marked.js";
import { autoSpeed, isAtRest, plainMsAt } from "../time/pace.js";
import { createStoryPace, nextStoryEvent, readingMsUntil, stepReadingMs } from "../time/storypace.js";
import { showsStory } from "../time/story.js";
import { createPlayer, interestingEvents, INTERESTING } from "../time/transport.js";
import { createConsequence } from "./consequence.js";
/** @import { Refresh, Settings } from "../shared/context.js" */
/** @import { Session } from "../shared/session.js" */
/** @import { Narration } from "./narration.js" */
/** @import { Progress } from "./progress.js" */

const LONGEST_WAY_MS = 5000;     // from one main moment to the next
const CATCH_UP_US = 300_000;     // how far a lab that follows the present stays behind it
const REPLAYED_US = 300_000;     // how much of the way to a check's failure is replayed
const GUIDED_HASTE = 0.5;        // a beginner also has a sentence to read

/** @typedef {Readonly<ReturnType<typeof createPlayback>>} Playback */

/** Why a prediction keeps the run as it is, or null. */
export const lockReason = (store) => (store.locked ? "answer first" : store.asking ? "keep playing until you see the outcome" : null);

/**
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {Session} needs.session
 * @param {Narration} needs.narration
 * @param {Settings} needs.settings
 * @param {Refresh} needs.refresh
 * @param {() => void} needs.drawInstant draws only what moves between two events
 * @param {() => void} needs.closePopover
 * @param {(ms: number) => void} needs.paced hears how long each animation frame took
 * @param {Progress} [needs.progress] knows where the steps of the task are done
 */
export function createPlayback(root, { session, narration, settings, refresh, drawInstant, closePopover, paced, progress }) {
  const { store, spec } = session;
  const { say, notice, narrate } = narration;
  const win = root.ownerDocument.defaultView;
  const storyPace = createStoryPace(store);
  const waitsForStory = () => storyPace.applies() && !goal && !settings.reducedMotion;
  const consequence = createConsequence(store, settings, (eventBefore) => isRunOver(session) || play(1, eventBefore));
  const { step, toEnd, interesting, replay } = createJumps(session, { seek, play, say, stepped: () => consequence.note("step") });
  const player = createPlayer(win, {
    advance, stepOnce: stepPlaying, reduced: () => settings.reducedMotion,
    stepMs: () => (showsStory(store) ? stepReadingMs(store) : 0),
    speed: (ms) => frameSpeed(session, consequence.speedFor(ms, waitsForStory() ? storyPace.speedFor(ms) : plainSpeed(session, goal, ms))),
    visible: () => visible?.seen() ?? true, paced, leastFrameMs: () => settings.leastFrameMs ?? 0,
  });
  const only = onePlays(root, pause);
  const search = createUntilSearch(session, { seek, pause, notice });
  let visible = null;
  let goal = null;               // where play stops by itself
  let hasArrived = false;        // play has come to a stop, and ends when the story has caught up
  let haltedAt = 0;
  store.interesting = new Set(Object.keys(INTERESTING));

  function seek(target) {
    consequence.note(target.event === undefined ? "seek" : "step");
    halt();
    search.cancel();
    notice("");
    store.sight = null;
    session.placeCursor(target);
    session.shareCursor();
    refresh("seek");
    narration.sayHeadline();
  }

  function play(way, eventBeforeAct = undefined) {
    const why = way > 0 && store.locked && lockReason(store);
    if (why) return say(`Play unavailable: ${why}.`);
    closePopover();
    notice("");
    if (way > 0 && isAtEndOfFailure(store, spec)) seek({ us: replayStartUs(store, spec) });
    if (way > 0 && isRunOver(session) && isCheckedRun(store, spec)) seek({ us: 0 });
    if (way > 0 && isRunOver(session)) return notice("Nothing more happens in this run.");
    if (way > 0 && isAtLastEvent(session)) session.extend();
    consequence.note("play");
    only.announce();
    search.cancel();
    const pausedMs = store.playing ? 0 : win.performance.now() - haltedAt;
    [goal, hasArrived, store.playing] = [null, false, way];
    storyPace.resume(pausedMs, eventBeforeAct);
    player.play(way);
    refresh("play");
  }

  /** Plays on to a place that lies ahead, faster if the way is long. */
  function playTo(place) {
    const us = place.us ?? store.trace.time(place.event);
    if (settings.reducedMotion || us <= store.cursor.time_us || store.cursor.event >= store.trace.n - 1) return seek(place);
    play(1);
    goal = { place, us, haste: hasteUntil(store, us) };
  }

  function halt() {
    if (store.playing) haltedAt = win.performance.now();
    store.playing = 0;
    player.stop();
  }

  function pause() {
    consequence.note("pause");
    if (!store.playing) return;
    halt();
    session.shareCursor();
    session.flush();
    refresh("pause");
    narration.sayHeadline();
  }

  // One animation frame: only what moves is drawn, unless an event was passed or the story has gone on.
  function advance(us, ms) {
    const from = store.cursor;
    if (!hasArrived) {
      session.placeCursor({ us: Math.min(from.time_us + us, goal?.us ?? Infinity) });
      const isHeld = waitsForStory() && !spec.live?.steered && holdBefore(session, storyPace.earlyEvent(), from);
      hasArrived = stopOnTheWay(from) || (!isHeld && runsOut(session, from, us));
    }
    const hasTold = waitsForStory() && storyPace.tell(ms);
    if (hasArrived && !(waitsForStory() && storyPace.isBehind())) return end();
    if (store.cursor.event !== from.event) narrate(from.event, store.cursor.event);
    if (store.cursor.event !== from.event || hasTold) refresh("play");
    else drawInstant();
    return true;
  }

  function end() {
    pause();
    return false;
  }

  function stepPlaying(way) {
    const from = store.cursor;
    const next = showsStory(store) ? nextStoryEvent(store, way) : from.event + way;
    if (next >= store.trace.n && session.extending()) return true;
    if (next < 0 || next >= store.trace.n) {
      if (way > 0 && store.asking) toEnd();      // the outcome may lie after the last event
      else pause();
      return false;
    }
    session.placeCursor({ event: next });
    if (stopOnTheWay(from)) return end();
    refresh("play");
    session.lookAhead();
    return true;
  }

  function stopOnTheWay(from) {
    const stop = goal ? store.cursor.time_us >= goal.us && goal.place : store.playing > 0 && stopSince(from, store, spec, progress);
    if (!stop) return false;
    session.forgetMove();      // what lies beyond the stop was never drawn, so an action here must not fork
    session.placeCursor(stop);
    store.stoppedAt = cursorMoment(store);
    return true;
  }

  function followCursor(cursor) {
    const id = session.ready(cursor.branch) ? cursor.branch : store.branch.id;
    const other = id !== store.branch.id || session.hasNews();
    if (other) session.openBranch(id);
    session.placeCursor(cursor.time_us !== undefined ? { us: cursor.time_us } : { event: cursor.event });
    halt();
    notice("");
    refresh(other ? "branch" : "seek");
  }

  return {
    takeOver: (earlier) => takeOver(spec, earlier, { seek, play }),
    seek, step, toEnd, forwards: session.forwards, play, playTo, pause, interesting, followCursor, runUntil: search.runUntil,
    replay, expectConsequence: consequence.expect, atEnd: () => !store.playing && isRunOver(session),
    start() {
      visible = watchVisible(root, () => player.wake());
    },
    destroy() {
      player.stop();
      visible?.destroy();
      only.destroy();
    },
  };
}

/** An observed run plays by itself while it grows. A lab that is drawn anew for it goes on where the `earlier` stood. */
function takeOver(spec, earlier, { seek, play }) {
  if (!spec.live) return;
  const goesOn = earlier?.store.branch.until_us > 0 && earlier.spec.live.round === spec.live.round && earlier.spec.start_us === spec.start_us;
  if (goesOn) seek({ us: earlier.store.cursor.time_us });
  if (goesOn ? earlier.store.playing > 0 : spec.live.growing && !spec.predict) play(1, -1);
}

/** Play keeps up with a system that the reader steers, and its story follows at reading pace. */
function frameSpeed({ store, spec }, usual) {
  return spec.live?.steered && store.playing > 0 ? (store.branch.until_us - store.cursor.time_us) / CATCH_UP_US : usual;
}

/** The speed of a frame that does not wait for a story. */
function plainSpeed({ store, spec }, goal, ms) {
  const haste = goal?.haste ?? (store.guided && spec.guide && store.autoSpeed ? GUIDED_HASTE : 1);
  if (!store.autoSpeed) return haste * store.speed;
  return haste * autoSpeed(store.trace, store.cursor.time_us, store.playing, haste * ms);
}

/** How much faster than usual the way to a goal plays. It leaves time to read its turns, but is never long. */
function hasteUntil(store, us) {
  const { trace, cursor: { time_us: from } } = store;
  const usualMs = store.autoSpeed ? plainMsAt(trace, us) - plainMsAt(trace, from) : (us - from) / store.speed / 1000;
  const readMs = store.autoSpeed && showsStory(store) && !store.asking ? readingMsUntil(store, us) : 0;
  return usualMs / Math.min(LONGEST_WAY_MS, Math.max(usualMs, readMs));
}

/** Takes a frame's move back to just before an event, if it has passed that. Returns whether it has. */
function holdBefore({ store: { trace }, forgetMove, placeCursor }, event, from) {
  if (event === undefined || event <= from.event) return false;
  forgetMove();
  placeCursor(trace.time(event - 1) < trace.time(event) ? { us: Math.max(from.time_us, trace.time(event) - 1) } : { event: event - 1 });
  return true;
}

/** Asks for more of the run if it is time to. Returns whether a move by `us` has met an end that stays. */
function runsOut({ store, lookAhead, extending }, from, us) {
  lookAhead();
  if (us === 0 || (us > 0 && extending())) return false;
  return store.cursor.time_us === from.time_us || store.cursor.time_us <= 0;
}

/**
 * The moves to a place that the run decides.
 * @param {Session} session
 */
function createJumps({ store, spec }, { seek, play, say, stepped }) {
  function toEnd() {
    seek({ us: Math.max(store.cursor.time_us, store.asking ? decisiveUs(spec, store.feedback) : store.trace.endUs) });
  }

  function step() {
    if (store.cursor.event < store.trace.n - 1) seek({ event: store.cursor.event + 1 });
    else toEnd();
    stepped();
  }

  function interesting(way) {
    const list = interestingEvents(store.branch, store.interesting, store.trace.kind);
    const here = store.cursor.event;
    const next = way > 0 ? list.find((event) => event > here) : list.findLast((event) => event < here);
    if (next === undefined) say(way > 0 ? "There are no more interesting events." : "There are no earlier interesting events.");
    else seek({ event: next });
  }

  function replay() {
    seek({ us: 0 });
    play(1);
  }

  return { toEnd, step, interesting, replay };
}

/** Where play had to stop between `from` and the cursor: a prediction is decided, a property breaks, a step is done, or all has come to rest. */
function stopSince(from, store, spec, progress) {
  const { cursor, trace, feedback, autoSpeed: auto } = store;
  if (spec.live?.steered) return null;
  const reveal = spec.predict && decisiveUs(spec, feedback);
  if (from.time_us < reveal) return progress?.stop() ?? (cursor.time_us >= reveal && { us: reveal });
  const stops = [...failureStops(from, store, progress), checkedStop(from, store, spec), progress?.stop()].filter(Boolean);
  if (stops.length) return stops.sort((a, b) => a.us - b.us)[0];
  if (!auto || cursor.event < trace.n - 1 || spec.live?.growing) return null;
  const { flying, nodes } = trace.frameAt(cursor.event);
  const due = flying.some((k) => trace.messages.dueUs(k) > cursor.time_us) || [...nodes.values()].some(({ timers }) => Object.keys(timers).length);
  return !due && { us: Math.max(from.time_us, trace.endUs) };
}

/** Whether a failed check has been shown in full. What comes later may look like a recovery, so Play goes back. */
function isAtEndOfFailure(store, spec) {
  const event = lastCheckedEvent(store, spec);
  return event !== null && store.cursor.event >= event && store.cursor.time_us === store.trace.time(event);
}

/** Where the replay of a failure begins, which is before the wrong decision. */
const replayStartUs = (store, spec) => Math.max(0, store.trace.time(spec.failure.event) - REPLAYED_US);

/** The stop at the end of a check's failure, if that lies between `from` and the cursor. */
function checkedStop(from, store, spec) {
  const event = lastCheckedEvent(store, spec);
  const isPassed = event !== null && from.event < event && event <= store.cursor.event;
  return isPassed && { event, us: store.trace.time(event) };
}

/** The stops for broken properties between `from` and the cursor. Each waits for a step that needs only more time. */
function failureStops(from, { branch, cursor, trace }, progress) {
  const broken = (branch.verdicts ?? []).filter(({ status, event }) => status === "violated" && event <= cursor.event);
  return broken.sort((a, b) => a.event - b.event).flatMap(({ event }) => {
    const failure = { event, us: trace.time(event) };
    const done = progress?.doneAfter(failure);
    if (done) return done.event <= cursor.event && done.us <= cursor.time_us ? [{ us: done.us }] : [];
    return from.event < event ? [failure] : [];
  });
}

/** @param {Session} session */
function createUntilSearch(session, { seek, pause, notice }) {
  const { store, spec } = session;
  let searches = 0;              // a newer one, or any move, ends a search that is under way

  /** Goes to where a condition becomes true, computing more of the run where it must; returns what is wrong with its text. */
  function runUntil(text) {
    const why = store.locked && lockReason(store);
    if (why) return `Run until unavailable: ${why}.`;
    try {
      const condition = readCondition(text, spec);
      session.forwards(() => lookFor(text, condition));
      return null;
    } catch (error) {
      return error.message;
    }
  }

  async function lookFor(text, condition) {
    const search = ++searches;
    pause();
    for (let from = store.cursor.event; ;) {
      const event = findUntil(store.trace, store.branch, from, condition);
      if (event >= 0) return seek({ event });
      if (store.branch.pending) return notice("Nothing was found, but this run's properties have not been checked yet.");
      from = store.trace.n - 1;
      notice(`${notFoundText(text, store.branch.until_us ?? store.trace.endUs)}. Extending the run.`);
      const longer = await session.extend();
      if (search !== searches) return null;                  // something else was asked for meanwhile
      if (!longer) return notice(`${notFoundText(text, store.branch.until_us ?? store.trace.endUs)}.`);
      session.openBranch(store.branch.id);
    }
  }

  return { runUntil, cancel: () => { searches += 1; } };
}

/** Whether no event lies ahead, and none is on its way from Python. */
function isAtLastEvent({ store, extending }) {
  return !store.asking && !extending() && store.cursor.event >= store.trace.n - 1;
}

/** At its last event, a run with work under way can get longer. Any other is over. */
function isRunOver(session) {
  return isAtLastEvent(session) && (!session.mayExtend() || isAtRest(session.store.trace));
}
