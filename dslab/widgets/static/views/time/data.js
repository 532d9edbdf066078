// What the views of time read from a run: stamps, and lines that are held back. It touches no element.

import { valueText } from "../../shared/format.js";

const knownFieldSteps = new WeakMap();

export const quotedLine = (text) => `“${valueText(text)}”`;
export const chatLines = (value) => (Array.isArray(value) ? value.filter((line) => line?.text !== undefined) : []);
export const isVectorStamp = (stamp) => typeof stamp === "object" && stamp !== null;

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

/** The entries in which a clock is behind what the author of a line had seen; null without vectors. */
export function lacksFor(line, clock, servers) {
  if (!isVectorStamp(line.stamp) || !isVectorStamp(clock)) return null;
  const has = stampEntries(clock, servers);
  const needs = stampEntries(line.stamp, servers).map((count, at) => (servers[at] === line.author ? count - 1 : count));
  return servers.map((author, at) => ({ author, needs: needs[at], has: has[at] })).filter((entry) => entry.needs > entry.has);
}

export const lackWords = (lacks, reader) => (lacks ? `: needs ${lacks.needs} from ${lacks.author}, but ${reader} has ${lacks.has}` : "");

/** Each stay of a line in `held`, from event to event; `to` is null if it lasts. `shown` says how it ended. */
export function heldSpans(trace) {
  const spans = [];
  const among = (lines, { text }) => chatLines(lines).some((line) => line.text === text);
  for (const [i, { node, before, after }] of fieldSteps(trace)) {
    for (const span of spans) {
      if (span.node === node && span.to === null && !among(after.held, span)) Object.assign(span, { to: i, shown: among(after.window, span) });
    }
    for (const line of chatLines(after.held).filter((one) => !among(before.held, one))) {
      spans.push({ node, text: line.text, from: i, to: null, shown: false, lacks: lacksFor(line, after.clock, trace.spec.servers)?.[0] });
    }
  }
  return spans;
}
