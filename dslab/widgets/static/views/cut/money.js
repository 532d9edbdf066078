// The money in a cut and in a snapshot, and why it differs from the total. It touches no element.

import { judgeCut, laneEvents, sendingOf } from "../../shared/causality.js";
import { listText } from "../../shared/format.js";
import { fieldSteps } from "../time/data.js";

/** A marker, or any other message that carries no money. */
export const isNoPayment = (trace, k) => !Number.isFinite(trace.messages.payload(k)?.amount);
const moneySum = (amounts) => amounts.filter(Number.isFinite).reduce((sum, amount) => sum + amount, 0);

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

const isInCut = (trace, counts, i) => laneEvents(trace).rank[i] < counts.get(trace.node(i));

function paymentsOf({ messages }) {
  const all = Array.from({ length: messages.count }, (_, k) => ({ k, from: messages.from(k), to: messages.to(k), amount: messages.payload(k)?.amount }));
  return all.filter(({ amount }) => Number.isFinite(amount));
}

/**
 * The payments of a cut. Of those `sent` inside, some are `arrived` there, some `onWay`, and some `lost`, sooner or later.
 * `twice` were received inside and sent outside.
 */
export function crossingMoney(trace, counts) {
  const { messages } = trace;
  const orphans = new Set(judgeCut(trace, counts).orphans);
  const payments = paymentsOf(trace).filter(({ to }) => counts.has(to));
  const sent = payments.filter(({ k }) => isInCut(trace, counts, sendingOf(trace, k)));
  const isLost = ({ k }) => messages.fate(k) === "dropped";
  const hasArrived = ({ k }) => messages.fate(k) === "delivered" && isInCut(trace, counts, messages.endEvent(k));
  return {
    sent, arrived: sent.filter(hasArrived), lost: sent.filter(isLost), twice: payments.filter(({ k }) => orphans.has(k)),
    onWay: sent.filter((payment) => !isLost(payment) && !hasArrived(payment)),
  };
}

const amountOf = (items) => moneySum(items.map(({ amount }) => amount));

function moneyCount(trace, balances, onWay) {
  const total = moneySum([...balancesAt(trace, new Map(trace.spec.servers.map((id) => [id, 0]))).values()]);
  return { balances, onWay, total, sum: amountOf([...balances, ...onWay]) };
}

const twiceWords = (twice) => (twice.length ? `${amountOf(twice)} is counted twice, by its sender and by its receiver.` : "");
const lostWords = (lost) => (lost.length ? `${amountOf(lost)} never arrives.` : "");

/** What adds or removes money inside a cut: the events at which a balance does not change by what is received and sent. */
function unbookedWords(trace, counts, { sent, arrived, twice }) {
  const surplus = new Map();
  const add = (sums, key, amount) => sums.set(key, (sums.get(key) ?? 0) + amount);
  const balances = balancesAt(trace, new Map([...counts.keys()].map((id) => [id, 0])));
  for (const [i, { node, after }] of fieldSteps(trace)) {
    if (!isInCut(trace, counts, i) || !Number.isFinite(after.balance)) continue;
    add(surplus, i, after.balance - balances.get(node));
    balances.set(node, after.balance);
  }
  for (const { k, amount } of sent) add(surplus, sendingOf(trace, k), amount);
  for (const { k, amount } of [...arrived, ...twice]) add(surplus, trace.messages.endEvent(k), -amount);
  const causes = new Map();
  for (const [i, amount] of surplus) {
    if (!amount) continue;
    const receivers = sent.filter(({ k }) => sendingOf(trace, k) === i).map(({ to }) => to);
    const own = trace.kind(i) === "restart" ? `Restarting ${trace.node(i)}` : `Without a payment, ${trace.node(i)}`;
    add(causes, new Set(receivers).size < receivers.length ? "Duplication" : own, amount);
  }
  return [...causes].filter(([, amount]) => amount).map(([cause, amount]) => `${cause} ${amount > 0 ? "adds" : "removes"} ${Math.abs(amount)}.`);
}

/** The money in a cut that the reader has drawn. */
export function moneyInCut(trace, counts) {
  const payments = crossingMoney(trace, counts);
  const { onWay, twice, lost } = payments;
  const count = moneyCount(trace, [...balancesAt(trace, counts)].map(([id, amount]) => ({ id, amount })), onWay);
  const reasons = [onWay.length && `Of that, ${amountOf(onWay)} is in transit.`, twiceWords(twice), lostWords(lost), ...unbookedWords(trace, counts, payments)];
  return { ...count, headline: `This cut shows ${count.sum} of ${count.total}.`, reason: reasons.filter(Boolean).join(" ") };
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
  const crossing = crossingMoney(trace, recordedCut(trace, frame.event).counts);
  const isFlying = ({ k }) => frame.flying.includes(k);
  const exists = ({ k }) => trace.messages.sentEvent(k) <= frame.event;
  const onWay = [...crossing.onWay.filter(exists), ...crossing.lost.filter(isFlying)];
  const lost = crossing.lost.filter((payment) => exists(payment) && !isFlying(payment));
  const flying = amountOf(onWay.filter(isFlying));
  const missed = amountOf(onWay) - flying - amountOf(noted);
  const reasons = [
    twiceWords(crossing.twice), lostWords(lost), flying && `${flying} is still in transit.`,
    missed > 0 && `${missed} was in transit, but no bank recorded it.`,
    missed < 0 && `The amount recorded as in transit is ${-missed} too high.`,
  ].filter(Boolean).join(" ");
  const open = nodes.some(({ fields }) => fields.waiting?.length);
  return { ...count, headline: `${open ? "So far the" : "The"} snapshot ${shows}`, reason: reasons || (onWay.length ? `Of that, ${amountOf(noted)} was in transit.` : "") };
}
