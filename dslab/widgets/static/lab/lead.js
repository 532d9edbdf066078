// Chooses the one sentence of a calm lab, and its line of reason, from what the story has told up to the cursor.
// A reader takes the line for the reason, so both come from one event or one situation. Anything else stands apart.

import { violationsOf } from "../time/moments.js";
import { isPresentFailure, situationIndex } from "../time/story.js";
/** @import { Store } from "../shared/context.js" */
/** @import { Turn } from "../time/story.js" */

const RECENT_US = 100_000; // about one exchange of messages

/** @typedef {[heading: string, line: string, aside?: string]} Lead */

/** @param {...(string | undefined)} texts */
export const asLine = (...texts) =>
  texts
    .filter(Boolean)
    .map((text) => text.replace(/(?<![.!?]”?)$/, "."))
    .join(" ");

/** @param {string} text */
const sentencesOf = (text) => text.split(/(?<=\.) /).map((sentence) => sentence.replace(/\.$/, ""));

/**
 * Whether a turn is bookkeeping: a minor one that explains nothing, or a client's request or result.
 * @param {Store} store
 * @param {Turn} turn
 */
function isBookkeeping({ trace }, { event, major, reason }) {
  return !major && (!reason || ["invoke", "complete"].includes(trace.kind(event)));
}

/**
 * The last turn that is not bookkeeping, while it is news. A minor one goes stale when the story has moved on.
 * So does a violation that has no words of its own.
 * @param {Store} store
 * @param {Turn[]} turns
 */
function mainTurn(store, turns) {
  const turn = turns.findLast((each) => !isBookkeeping(store, each));
  if (!turn || turn.isVerdict) return undefined;
  const isRecent = store.trace.time(turns.at(-1).event) - store.trace.time(turn.event) <= RECENT_US;
  return turn.major || isRecent ? turn : undefined;
}

/**
 * The latest violation, unless the reader is stepping past it or the picture has moved on.
 * @param {Store} store
 * @param {boolean} sumsUp
 */
function standingFailure(store, sumsUp) {
  const { branch, cursor } = store;
  const past = violationsOf(branch).filter(({ event, time_us }) => event <= cursor.event && time_us <= cursor.time_us);
  const failure = past.sort((a, b) => a.event - b.event).at(-1);
  return failure && isPresentFailure(store, failure) && (sumsUp || failure.event === cursor.event) ? failure : null;
}

/**
 * What led to a failure: the event with its reason, or else the situation that it brought about.
 * Where timers expire together, the last only completes what the major turn before it has begun.
 * An older situation may explain the failure too, but it stands apart.
 * The cursor may have moved on since, so a situation keeps only the sentences that are still true there.
 * @param {Store} store
 * @param {number} event
 * @returns {Lead}
 */
function causeOf({ branch: { story }, trace, cursor }, event) {
  const together = story.turns.filter((each) => each.event <= event && trace.time(each.event) === trace.time(event));
  const begun =
    trace.kind(event) === "timer" && together.find((each) => each.major && trace.kind(each.event) === "timer");
  const turn = begun || together.at(-1);
  const [since, atFailure = ""] = story.situations[situationIndex(story, event)] ?? [];
  const [, atCursor = ""] = story.situations[situationIndex(story, cursor.event)] ?? [];
  const stillTrue = sentencesOf(atFailure).filter((sentence) => sentencesOf(atCursor).includes(sentence));
  const situation = asLine(...stillTrue);
  if (turn?.reason || turn?.event < event || !situation) return ["", asLine(turn?.headline, turn?.reason)];
  return since === event ? ["", situation] : ["", "", situation];
}

/**
 * The newer of the situation and the main turn, with the event from which it stems.
 * If a minor turn has brought the situation about, the situation is the news and the turn is its reason.
 * @param {Store} store
 * @param {Turn[]} turns
 * @param {string} situation
 * @returns {{event: number, heading: string, line: string, turn?: Turn}}
 */
function newsAt(store, turns, situation) {
  const { story } = store.branch;
  const index = situationIndex(story, store.cursor.event);
  const since = situation ? story.situations[index][0] : -Infinity;
  const [heading, ...rest] = sentencesOf(situation);
  const main = mainTurn(store, turns);
  if (situation && (!main || since > main.event)) return { event: since, heading, line: asLine(...rest) };

  const turn = main ?? turns.at(-1);
  const told = { event: turn.event, heading: turn.headline, line: turn.reason, turn };
  if (since !== turn.event) return told;
  // What was so before the turn, such as a client's long wait, is neither its effect nor its reason.
  const known = [turn.headline, ...sentencesOf(story.situations[index - 1]?.[1] ?? "")];
  const effects = [heading, ...rest].filter((sentence) => !known.includes(sentence));
  if (turn.major) return { ...told, line: turn.reason || asLine(...effects) };
  if (effects[0] !== heading) return told;
  return { ...told, heading, line: asLine(turn.headline, asLine(...effects.slice(1)) || turn.reason) };
}

/**
 * Returns what a calm lab says, or null if the sentence of the event itself is to be shown.
 * At a failure the heading is empty, because the red sentence of panels/chips.js takes its place.
 * @param {Store} store
 * @param {object} story
 * @param {string[]} story.sentence that of the event or the turn at the cursor
 * @param {Turn[]} story.turns the latest, oldest first
 * @param {string} story.situation
 * @param {boolean} story.isDeadEnd whether the situation says that nothing more will happen
 * @param {boolean} story.isAtOpening whether the cursor stands where the lab opens
 * @returns {Lead | null}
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
  if (failure) return causeOf(store, failure.event);
  if (!sumsUp || !last) return isDeadEnd ? [sentence[0], "", situation] : null;
  if (store.presenting && !store.playing && trace.saidAt(cursor.event) > last.event) return null;

  if (isDeadEnd) {
    const [heading, ...rest] = sentencesOf(situation);
    return [heading, asLine(...rest)];
  }
  const { event, heading, line, turn } = newsAt(store, turns, situation);
  // During play, the aside follows what moves in the picture. At rest, a heading with a line says enough.
  if (line && !(store.playing && last.event >= event)) return [heading, line];
  const when = last.event < event ? "Earlier" : "Latest";
  if (last !== turn && last.headline !== heading) return [heading, line, `${when}: ${asLine(last.headline)}`];
  return [heading, line, line ? "" : asLine(...sentencesOf(situation).filter((sentence) => sentence !== heading))];
}
