// What the views of time read from a run: stamps, lines that are held back, and the money in a cut. It touches no element.

import { judgeCut, laneEvents } from "../../shared/causality.js";
import { listText, valueText } from "../../shared/format.js";

const knownFieldSteps = new WeakMap();

export const quotedLine = (text) => `“${valueText(text)}”`;
export const chatLines = (value) => (Array.isArray(value) ? value.filter((line) => line?.text !== undefined) : []);
export const isVectorStamp = (stamp) => typeof stamp === "object" && stamp !== null;
const moneySum = (amounts) => amounts.filter(Number.isFinite).reduce((sum, amount) => sum + amount, 0);

/**
 * The events that change a declared attribute, each with its node's attributes before and after it.
 * @returns {Map<number, {node: string, before: Record<string, any>, after: Record<string, any>}>}
 */
export function fieldSteps(trace) {
  if (knownFieldSteps.has(trace)) return knownFieldSteps.get(trace);
  const [history, latest] = [new Map(), new Map()];
  for (let i = 0; i < trace.n; i++) {
    if (trace.patch(i).every(([name]) => name[0] === "@")) continue;
    const node = trace.node(i);
    const after = trace.frameAt(i).nodes.get(node).fields;
    history.set(i, { node, before: latest.get(node) ?? {}, after });
    latest.set(node, after);
  }
  knownFieldSteps.set(trace, history);
  return history;
}

/** A vector's entries in the order of the servers; a number or a time is one entry, and no stamp has none. */
export function stampEntries(stamp, servers) {
  if (isVectorStamp(stamp)) return servers.map((id, at) => stamp[Array.isArray(stamp) ? at : id] ?? 0);
  return stamp === null || stamp === undefined ? [] : [stamp];
}

/** A stamp as Python writes it, with a vector as a list. */
export function stampText(stamp, servers) {
  const text = stampEntries(stamp, servers).map(valueText).join(", ");
  return isVectorStamp(stamp) ? `[${text}]` : text;
}

/** The first entry in which a clock is behind what the author of a line had seen, or null. */
export function lackFor(line, clock, servers) {
  if (!isVectorStamp(line.stamp) || !isVectorStamp(clock)) return null;
  const has = stampEntries(clock, servers);
  const needs = stampEntries(line.stamp, servers).map((count, at) => (servers[at] === line.author ? count - 1 : count));
  const at = needs.findIndex((count, place) => count > has[place]);
  return at < 0 ? null : { author: servers[at], needs: needs[at], has: has[at] };
}

export const lackWords = (lacks, reader) => (lacks ? `: needs ${lacks.needs} from ${lacks.author}, ${reader} has ${lacks.has}` : "");

/** Each stay of a line in `held`, from event to event; `to` is null if it lasts. `shown` says how it ended. */
export function heldSpans(trace) {
  const spans = [];
  const among = (lines, { text }) => chatLines(lines).some((line) => line.text === text);
  for (const [i, { node, before, after }] of fieldSteps(trace)) {
    for (const span of spans) {
      if (span.node === node && span.to === null && !among(after.held, span)) Object.assign(span, { to: i, shown: among(after.window, span) });
    }
    for (const line of chatLines(after.held).filter((one) => !among(before.held, one))) {
      spans.push({ node, text: line.text, from: i, to: null, shown: false, lacks: lackFor(line, after.clock, trace.spec.servers) });
    }
  }
  return spans;
}

/**
 * Where the nodes have recorded their balances. `counts` is that cut; an event that moves money after it has
 * recorded the balance lies outside.
 */
export function recordedCut(trace, until = trace.n) {
  const [counts, marks] = [new Map(), new Map()];
  for (const [i, { node, before, after }] of fieldSteps(trace)) {
    if (i > until || !Number.isFinite(after.recorded) || after.recorded === before.recorded) continue;
    const outside = after.recorded !== after.balance && after.recorded === before.balance;
    counts.set(node, laneEvents(trace).rank[i] + (outside ? 0 : 1));
    marks.set(node, { event: i, amount: after.recorded });
  }
  return { counts, marks };
}

/** The balance of each node of a cut; before its first event, the one that it starts with. */
export function balancesAt(trace, counts) {
  const balances = new Map();
  for (const [i, { node, after }] of fieldSteps(trace)) {
    if (!counts.has(node) || !Number.isFinite(after.balance)) continue;
    if (!balances.has(node) || laneEvents(trace).rank[i] < counts.get(node)) balances.set(node, after.balance);
  }
  return balances;
}

/** The payments that cross a cut: `onWay` were sent inside and not received there, `twice` the other way round. */
export function crossingMoney(trace, counts) {
  const { messages } = trace;
  const { channels, orphans } = judgeCut(trace, counts);
  const payments = (ids) => ids.map((k) => ({ k, from: messages.from(k), to: messages.to(k), amount: messages.payload(k)?.amount }))
    .filter(({ amount }) => Number.isFinite(amount));
  return { onWay: payments(channels), twice: payments(orphans) };
}

const amountOf = (items) => moneySum(items.map(({ amount }) => amount));

function moneyCount(trace, balances, onWay) {
  const total = moneySum([...balancesAt(trace, new Map(trace.spec.servers.map((id) => [id, 0]))).values()]);
  return { balances, onWay, total, sum: amountOf([...balances, ...onWay]) };
}

const twiceWords = (twice) => (twice.length ? `${amountOf(twice)} is counted twice, by its sender and by its receiver.` : "");

/** The money in a cut that the reader has drawn. */
export function moneyInCut(trace, counts) {
  const { onWay, twice } = crossingMoney(trace, counts);
  const count = moneyCount(trace, [...balancesAt(trace, counts)].map(([id, amount]) => ({ id, amount })), onWay);
  return { ...count, headline: `This cut shows ${count.sum} of ${count.total}.`, reason: twiceWords(twice) || (onWay.length ? `Of that, ${amountOf(onWay)} is on its way.` : "") };
}

/** The money that the nodes have recorded at a frame, and why that differs from the total. */
export function moneyInSnapshot(trace, frame) {
  const nodes = [...frame.nodes.values()].filter(({ fields }) => "recorded" in fields);
  const late = nodes.filter(({ fields }) => !Number.isFinite(fields.recorded)).map(({ id }) => id);
  const balances = nodes.filter(({ id }) => !late.includes(id)).map(({ id, fields }) => ({ id, amount: fields.recorded }));
  const noted = nodes.flatMap(({ id, fields }) => Object.entries(fields.channels ?? {}).map(([from, amounts]) => ({ from, to: id, amount: moneySum([amounts].flat()) })));
  const count = moneyCount(trace, balances, noted.filter(({ amount }) => amount));
  const shows = `shows ${count.sum} of ${count.total}.`;
  if (!balances.length) return { ...count, headline: "No bank has recorded a balance yet.", reason: "" };
  if (late.length) return { ...count, headline: `So far the snapshot ${shows}`, reason: `It has no balance from ${listText(late)} yet.` };
  const { onWay, twice } = crossingMoney(trace, recordedCut(trace, frame.event).counts);
  const flying = amountOf(onWay.filter(({ k }) => frame.flying.includes(k)));
  const missed = amountOf(onWay) - flying - amountOf(noted);
  const reasons = [
    twiceWords(twice), flying && `${flying} is still on its way.`,
    missed > 0 && `${missed} was on its way, and nobody recorded it.`,
    missed < 0 && `${-missed} too much is recorded as on its way.`,
  ].filter(Boolean).join(" ");
  const open = nodes.some(({ fields }) => fields.waiting?.length);
  return { ...count, headline: `${open ? "So far the" : "The"} snapshot ${shows}`, reason: reasons || (onWay.length ? `Of that, ${amountOf(noted)} was on its way.` : "") };
}
