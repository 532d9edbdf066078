// Chooses the one sentence of a calm lab, and its line of reason, from what the story has told up to the cursor.

import { violationsOf } from "../time/moments.js";
import { situationIndex } from "../time/story.js";
/** @import { Store } from "../shared/context.js" */
/** @import { Turn } from "../time/story.js" */

/** @param {...(string | undefined)} texts */
const asLine = (...texts) => texts.filter(Boolean).map((text) => text.replace(/(?<![.!?]”?)$/, ".")).join(" ");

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
 */
function standingFailure({ branch, cursor, telling, playing }) {
  const past = violationsOf(branch).filter(({ event, time_us }) => event <= cursor.event && time_us <= cursor.time_us);
  const failure = past.sort((a, b) => a.event - b.event).at(-1);
  if (!failure || failure.event === cursor.event) return failure;
  const isSince = ({ at }) => failure.time_us < 1000 * at && 1000 * at <= cursor.time_us;
  const hasMovedOn = branch.actions?.some((action) => action.do !== "request" && isSince(action));
  return telling && !playing && !hasMovedOn ? failure : undefined;
}

/**
 * What led to a failure: the event with its reason, or else the situation that it brought about.
 * @param {Store} store
 * @param {number} event
 */
function causeOf({ branch: { story } }, event) {
  const turn = story.turns.find((each) => each.event === event);
  const [, situation] = story.situations[situationIndex(story, event)] ?? [];
  return turn?.reason || !situation ? asLine(turn?.headline, turn?.reason) : situation;
}

/**
 * Returns the heading and the line below it, or null if the sentence of the event itself is to be shown.
 * The heading is the newer of the situation and the last turn that is not bookkeeping. After a failure it is empty,
 * because the red sentence of panels/chips.js takes its place.
 * @param {Store} store
 * @param {Turn[]} turns the latest, oldest first
 * @param {string} situation
 * @param {boolean} isDeadEnd whether the situation says that nothing more will happen
 * @returns {string[] | null}
 */
export function leadAt(store, turns, situation, isDeadEnd) {
  const failure = standingFailure(store);
  if (failure) return ["", causeOf(store, failure.event)];
  const last = turns.at(-1);
  if (!store.telling || store.telling.turn || !last) return null;
  if (store.presenting && !store.playing && store.trace.saidAt(store.cursor.event) > last.event) return null;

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
