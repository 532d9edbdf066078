// The main moments of a run: the few at which a presenter's remote stops.

import { RANK } from "../shared/trace.js";
import { changesState, newsEvents } from "./pace.js";

const MOST_MOMENTS = 8, ENOUGH_MOMENTS = 6, FEWEST_MOMENTS = 3, MOST_OF_A_KIND = 3;

/** At most `count` of a list, evenly apart; the last one is among them. */
export function evenlyApart(list, count) {
  return list.filter((_, i) => Math.floor(((i + 1) * count) / list.length) > Math.floor((i * count) / list.length));
}

export const violationsOf = (branch) => (branch.verdicts ?? []).filter(({ status, event }) => status === "violated" && event !== null);

/**
 * Events after `from` and up to `to`, in order. Every violation is one. Then come bookmarks, the last news, new leaders,
 * faults and results, as far as there is room; where these are few, other events that have a sentence.
 */
export function mainEvents(branch, trace, from, to = Infinity) {
  const within = (event) => from < event && event <= to;
  const eventsOf = (list) => (list ?? []).map(({ event }) => event);
  const chosen = [...new Set(eventsOf(violationsOf(branch)))].filter(within);
  const isRoutine = (event) => trace.rank(event) === RANK.routine;
  // Headlines that differ only in their numbers would read as repetitions.
  const patternOf = (event) => trace.says(event)?.[0].replace(/\d+/g, "") ?? "";
  const said = newsEvents(trace).flatMap((is, event) => (is && within(event) ? [event] : []));
  const news = said.filter((event) => !isRoutine(event) || changesState(trace, event));
  const told = (branch.interesting ?? []).filter((event) => trace.says(event) && trace.kind(event) !== "invoke");
  const faults = told.filter((event) => !["deliver", "timer", "complete"].includes(trace.kind(event)));

  // Of events that are alike, such as those of one instant, the last shows what all of them did.
  function add(events, most, likeness = trace.time) {
    const fresh = new Map(events.filter(within).map((event) => [likeness(event), event]));
    for (const event of chosen) fresh.delete(likeness(event));
    chosen.push(...evenlyApart([...fresh.values()], most - chosen.length));
  }

  const results = eventsOf([...branch.commits ?? [], ...branch.decisions ?? []]);
  for (const events of [eventsOf(branch.bookmarks), news.slice(-1), faults.filter(within).slice(0, 1)]) add(events, MOST_MOMENTS);
  const telling = news.filter((event) => trace.rank(event) === RANK.key);
  for (const events of [eventsOf(branch.stations), telling, results, faults, told]) add(events, Math.min(MOST_MOMENTS, chosen.length + MOST_OF_A_KIND));
  add(news.filter((event) => !isRoutine(event)), ENOUGH_MOMENTS, patternOf);
  add(news, ENOUGH_MOMENTS - 1);
  add(said, FEWEST_MOMENTS, Number);
  add([trace.n - 1], 1);
  return chosen.sort((a, b) => a - b);
}

/** The main events of a counterexample after `from`. Most lead up to its first failure, and its `cause` is among them. */
export function unfoldingEvents(branch, trace, from, cause) {
  const failure = Math.min(trace.n - 1, ...violationsOf(branch).map(({ event }) => event));      // a goal is missed at the end
  const after = mainEvents(branch, trace, from).filter((event) => event > failure);
  return [...mainEvents(branch, trace, from, failure), cause, failure, ...after].filter((event) => event > from);
}
