// Chooses the words of a lab at the cursor: its story after play, and single events after a step or a seek.

import { clockText, countText } from "../shared/format.js";
import { violationsOf } from "../time/moments.js";
import { isAtCheckedFailure, isCheckedRun } from "../shared/checked.js";
import { RANK } from "../shared/trace.js";
import { LISTED, isFailure, storyAt } from "../time/story.js";
import { asLine, leadAt } from "./lead.js";
/** @import { Store, Why } from "../shared/context.js" */
/** @import { Turn } from "../time/story.js" */

// The titles of a proof's lines; see view/story/verdicts.py.
const OF_A_PROOF = /^(Step|Lemma) [\d.]+$/;
/** @type {import("./lead.js").Lead} */
const ONLY_THE_FAILURE = ["", ""]; // the red sentence of panels/chips.js stands alone
// The place of an error, as sim/diagnosis.py gives it. In a check it may be a line of the course's own code.
const ERROR_PLACE = / \(line \d+:.* in \S+\)/;

/**
 * @typedef {object} Words
 * @property {string[]} sentence the headline and the reason
 * @property {import("./lead.js").Lead | null} [lead] what a calm lab shows in place of the sentence, which is still spoken
 * @property {string} [situation]
 * @property {Turn | null} [turn] the turning point that the sentence tells
 * @property {Turn[]} [listed] the turning points to list, oldest first; missing if the run has no story
 */

/**
 * Sets `store.telling` before a lab is drawn. Play begins it, and any other move of the cursor ends it.
 * @param {Store} store
 * @param {Why} why
 */
export function followTelling(store, why) {
  const { cursor, telling } = store;
  const stays = telling?.cursor.branch === cursor.branch && telling.cursor.event === cursor.event;
  if (store.playing || why === "play" || why === "pause") store.telling = { cursor };
  else if (why === "seek" || !stays) store.telling = null;
}

/**
 * @param {Store} store
 * @param {Record<string, any>} spec
 * @returns {Words}
 */
export function wordsAt(store, spec) {
  const story = storyAt(store);
  const limit = limitSentence(store, spec);
  const saidAt = store.trace.saidAt(store.cursor.event);
  const deadEnd = !store.asking && store.cursor.event === store.trace.n - 1 && store.branch.dead_end;
  const needsOneSentence = !story || (deadEnd && store.guided);
  if (needsOneSentence && store.calm && isAtCheckedFailure(store, spec)) return { sentence: ONLY_THE_FAILURE };
  if (needsOneSentence) return { sentence: limit ?? sentenceWithoutStory(store, spec, saidAt, deadEnd) };

  const passed = story.heading ? [...story.list, story.heading] : story.list;
  const retold = (/** @type {Turn} */ turn) => withoutPraise(store, namingViolation(store, spec, turn));
  const turns = store.asking ? bareTurns(store, passed) : passed.map(retold);
  const newest = turns.at(-1)?.event;
  const outranksCaption = newest > saidAt || (newest === saidAt && isFailure(store.branch, newest));
  const tellsStory = outranksCaption || (store.telling && !standsAtMainMoment(store, story.heading));
  const turn = store.telling?.turn ?? (tellsStory ? turns.at(-1) : null);
  const event = turn?.event ?? (tellsStory ? -1 : saidAt);
  const [headline, reason] = turn ? [turn.headline, reasonOfTurn(store, turn)] : eventSentence(store, spec, event);
  const others = turns.filter((other) => limit || other.event < event);
  const situation = deadEnd ? deadEnd.join(". ") : story.situation;
  const sentence = limit ?? [headline, reason === situation ? "" : reason];
  const isAtOpening = store.cursor.time_us === spec.start_us;
  const told = { sentence, turns, situation, isDeadEnd: Boolean(deadEnd), isAtOpening };
  const lead = () => (isAtCheckedFailure(store, spec) ? ONLY_THE_FAILURE : leadAt(store, told));
  return {
    sentence,
    lead: store.calm && !store.asking && !limit ? lead() : null,
    situation: store.asking ? "" : situation,
    turn,
    listed: others.slice(-LISTED),
  };
}

/**
 * The story leaves the result of a violation to the red sentence, but a headline must still say what matters:
 * what the node does, or else which property breaks.
 * @param {Store} store
 * @param {Record<string, any>} spec
 * @param {Turn} turn
 */
function namingViolation({ branch, trace }, spec, turn) {
  const verdict = violationsOf(branch).find(({ event }) => event === turn.event);
  if (!verdict || (turn.rank ?? RANK.ordinary) > RANK.bare) return turn;
  const [deed] = trace.says(turn.event) ?? [];
  if (deed && trace.rank(turn.event) > RANK.bare) return { ...turn, headline: deed };
  const title = spec.properties?.find(({ name }) => name === verdict.name)?.title;
  const property = title ? `“${title}”` : "A property";
  const headline = OF_A_PROOF.test(title) ? `${title} of the proof fails` : `${property} is violated`;
  return { ...turn, headline, reason: asLine(turn.headline, turn.reason), isVerdict: true };
}

/**
 * A task may be to break the very goal that the run has reached, so only its steps say what is achieved.
 * @param {Store} store
 * @param {Turn} turn
 */
function withoutPraise({ hasTask, calm }, turn) {
  return turn.goal && (hasTask || calm) ? { ...turn, reason: "" } : turn;
}

/**
 * A turn without a reason takes that of its event if the reader went back to it, or if that announces a branch.
 * @param {Store} store
 * @param {Turn} turn
 */
function reasonOfTurn({ trace, branch, telling }, { event, reason }) {
  const opensBranch = branch.parent && event >= branch.fork_event && trace.saidAt(event - 1) < branch.fork_event;
  if (reason || isFailure(branch, event) || !(telling?.turn || opensBranch)) return reason;
  return trace.says(event)?.[1] ?? "";
}

/**
 * The turning points without what the story concludes, for an open question: each says only what its event says.
 * @param {Store} store
 * @param {Turn[]} turns
 */
function bareTurns({ trace, branch, locked }, turns) {
  if (locked) return [];
  const facts = turns.filter(({ event }) => trace.says(event) && !isFailure(branch, event));
  return facts.map((turn) => ({ ...turn, headline: trace.says(turn.event)[0], reason: "" }));
}

/**
 * Whether a presenter's remote has stopped at an event that the story passes over.
 * @param {Store} store
 * @param {Turn | null} heading
 */
function standsAtMainMoment({ presenting, playing, trace, cursor: { event, time_us } }, heading) {
  return presenting && !playing && heading?.event !== event && trace.says(event) && trace.time(event) === time_us;
}

/**
 * What is said of a run that is cut short or not described yet, or null.
 * @param {Store} store
 * @param {Record<string, any>} spec
 */
function limitSentence(store, spec) {
  const { asking, cursor, trace, branch } = store;
  const why = !asking && (spec.failure ? branch.truncated?.replace(ERROR_PLACE, "") : branch.truncated);
  if (why && cursor.event === trace.n - 1 && spec.failure?.stops && isCheckedRun(store, spec)) {
    return store.calm ? ONLY_THE_FAILURE : ["The run stops here", ""]; // the check's card has the error
  }
  if (why && cursor.event === trace.n - 1) return ["The run stops here", `${why}.`];
  if (why && spec.words?.program && !cursor.time_us) {
    return [`This run stops after ${clockText(trace.endUs)} s`, `${why}.`];
  }
  if (!branch.pending) return null;
  return ["This long run has no captions yet", "The kernel will send its captions and verdicts in a moment."];
}

/**
 * @param {Store} store
 * @param {Record<string, any>} spec
 * @param {number} event one with a caption, or -1 before the first
 */
function eventSentence(store, spec, event) {
  if (event >= 0) return store.trace.says(event);
  const hint = store.playing ? "" : "Press play, or step through the events.";
  return [`The run begins with ${countText(spec.servers.length, "server")}`, hint];
}

/**
 * Without a line for the situation, a dead end shares the head with the last event, at which play stops.
 * @param {Store} store
 * @param {Record<string, any>} spec
 * @param {number} event
 * @param {string[] | false} deadEnd
 */
function sentenceWithoutStory(store, spec, event, deadEnd) {
  const [headline, reason] = eventSentence(store, spec, event);
  if (!deadEnd) return [headline, reason];
  const isFresh = event === store.cursor.event && store.cursor.time_us <= store.trace.endUs;
  return isFresh ? [headline, deadEnd.join(". ")] : deadEnd;
}
