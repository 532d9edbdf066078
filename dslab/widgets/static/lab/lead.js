// Chooses the one sentence of a calm lab, and its line of reason, from what the story has told up to the cursor.

import { violationsOf } from "../time/moments.js";
import { situationIndex } from "../time/story.js";
/** @import { Store } from "../shared/context.js" */
/** @import { Turn } from "../time/story.js" */

/** @param {...(string | undefined)} texts */
const asLine = (...texts) =>
  texts
    .filter(Boolean)
    .map((text) => text.replace(/(?<![.!?]”?)$/, "."))
    .join(" ");

/**
 * Whether a turn is bookkeeping: a minor one that explains nothing, or a client's request or result.
 * @param {Store} store
 * @param {Turn} turn
 */
function isBookkeeping({ trace }, { event, major, reason }) {
  return !major && (!reason || ["invoke", "complete"].includes(trace.kind(event)));
}

/**
 * The latest violation, unless the reader is stepping past it or has gone on to another fault or repair.
 * @param {Store} store
 * @param {boolean} sumsUp
 */
function standingFailure({ branch, cursor, playing }, sumsUp) {
  const past = violationsOf(branch).filter(({ event, time_us }) => event <= cursor.event && time_us <= cursor.time_us);
  const failure = past.sort((a, b) => a.event - b.event).at(-1);
  if (!failure || failure.event === cursor.event) return failure;
  const isSince = (/** @type {number} */ us) => failure.time_us < us && us <= cursor.time_us;
  const hasMovedOn = branch.actions?.some((action) => action.do !== "request" && isSince(1000 * action.at));
  return sumsUp && !playing && !hasMovedOn ? failure : undefined;
}

/**
 * What led to a failure: the event with its reason, or else the situation that it brought about.
 * Where timers expire together, the last only completes what the major turn before it has begun.
 * @param {Store} store
 * @param {number} event
 */
function causeOf({ branch: { story }, trace }, event) {
  const together = story.turns.filter((each) => each.event <= event && trace.time(each.event) === trace.time(event));
  const begun = trace.kind(event) === "timer" && together.find((each) => each.major && each.event < event);
  const turn = begun || together.at(-1);
  const [, situation] = story.situations[situationIndex(story, event)] ?? [];
  return begun || turn?.reason || !situation ? asLine(turn?.headline, turn?.reason) : situation;
}

/**
 * Returns the heading and the line below it, or null if the sentence of the event itself is to be shown.
 * The heading is the newer of the situation and the last turn that is not bookkeeping. After a failure it is empty,
 * because the red sentence of panels/chips.js takes its place.
 * @param {Store} store
 * @param {object} story
 * @param {string[]} story.sentence that of the event or the turn at the cursor
 * @param {Turn[]} story.turns the latest, oldest first
 * @param {string} story.situation
 * @param {boolean} story.isDeadEnd whether the situation says that nothing more will happen
 * @param {boolean} story.isAtOpening whether the cursor stands where the lab opens
 * @returns {string[] | null}
 */
export function leadAt(store, { sentence, turns, situation, isDeadEnd, isAtOpening }) {
  const { trace, cursor, telling } = store;
  const last = turns.at(-1);
  // A step stops at an event, and a jump between two. A lab may open after a result of its set-up, which is no news.
  const isPastNews = isAtOpening
    ? last && trace.kind(last.event) === "complete"
    : cursor.time_us > trace.time(cursor.event);
  const sumsUp = Boolean(telling ? !telling.turn : isPastNews);
  const failure = standingFailure(store, sumsUp);
  if (failure) return ["", causeOf(store, failure.event)];
  if (!sumsUp || !last) return isDeadEnd ? [sentence[0], situation] : null;
  if (store.presenting && !store.playing && trace.saidAt(cursor.event) > last.event) return null;

  const { story } = store.branch;
  const [since] = story.situations[situationIndex(story, store.cursor.event)] ?? [];
  const main = turns.findLast((turn) => !isBookkeeping(store, turn));
  const isNewer = !main || since > main.event || (since === main.event && !main.major);
  if (situation && (isDeadEnd || isNewer)) {
    const [heading, ...rest] = situation.split(/(?<=\.) /);
    const line = isDeadEnd ? asLine(...rest) : asLine(last.headline, rest.join(" ") || last.reason);
    return [heading.replace(/\.$/, ""), line];
  }
  if (!main) return [last.headline, last.reason];
  // While the run plays, the line follows what moves in the picture.
  const latest = last === main ? "" : asLine(last.headline);
  return [main.headline, (store.playing && latest) || main.reason || latest || situation];
}
