// The colour of each contested value, by the rule of dslab/view/tints.py: 0 for none, else that of a term, 1 to 6.

import { brokenSubject, fillDeclared, withSubject } from "./captions.js";
/** @import { Frame, FrameNode } from "./types.js" */

const TINT_COUNT = 6;
const RECENT_SUBJECTS = 8;

/** @type {WeakMap<object, {numbers: Map<string, number>, unread: Iterator<string | null>}>} */
const tintsOfTrace = new WeakMap();

/** @type {(trace: any, k: number) => string | null} */
function tintValueOfMessage({ spec, messages }, k) {
  const texts = spec.message_tints?.[messages.type(k)];
  return Array.isArray(texts) ? fillDeclared(texts, messages.payload(k) ?? {}) : null;
}

/**
 * Whether the class of a node says what colours it.
 * @type {(spec: Record<string, any>, id: string) => boolean}
 */
export const declaresTint = (spec, id) => Array.isArray(spec.tints?.[id]);

/** @type {(spec: Record<string, any>, node: FrameNode, subject?: number | null) => string | null} */
function tintValueOfNode(spec, node, subject = null) {
  return declaresTint(spec, node.id) ? fillDeclared(spec.tints[node.id], withSubject(node, spec, subject)) : null;
}

/** @param {any} trace */
function* tintAppearances(trace) {
  const { spec, messages } = trace;
  yield* spec.first_values ?? [];
  let k = 0;
  for (let event = 0; event < trace.n; event++) {
    const id = trace.node(event);
    if (declaresTint(spec, id) && trace.statePatch(event).length) {
      yield tintValueOfNode(spec, trace.frameAt(event).nodes.get(id));
    }
    while (k < messages.count && messages.sentEvent(k) <= event) yield tintValueOfMessage(trace, k++);
  }
}

/**
 * The colour of a value, as a `tint` writes it. The trace is read only up to its first appearance.
 * @param {any} trace
 * @param {string | null} value
 */
export function valueTint(trace, value) {
  if (!value || !(trace.spec.tints || trace.spec.message_tints)) return 0;
  if (!tintsOfTrace.has(trace)) tintsOfTrace.set(trace, { numbers: new Map(), unread: tintAppearances(trace) });
  const { numbers, unread } = tintsOfTrace.get(trace);
  while (!numbers.has(value)) {
    const { value: seen, done } = unread.next();
    if (done) return 0;
    if (seen && !numbers.has(seen)) numbers.set(seen, (numbers.size % TINT_COUNT) + 1);
  }
  return numbers.get(value);
}

/** @type {(trace: any, k: number) => number} */
export const messageTint = (trace, k) => valueTint(trace, tintValueOfMessage(trace, k));

/** @type {(trace: any, node: FrameNode, subject?: number | null) => number} */
export const nodeTint = (trace, node, subject = null) => valueTint(trace, tintValueOfNode(trace.spec, node, subject));

/**
 * The number that captions and tables follow: that of a broken property, or else the first recent one for which
 * nodes have different values. Null if there is neither.
 * @param {any} store
 * @param {Frame} frame
 */
export function contestedSubject(store, frame) {
  const { spec } = store.trace;
  const broken = brokenSubject(store, frame.event);
  if (broken !== null || !spec.subjects) return broken;
  const nodes = [...frame.nodes.values()].filter(({ id, status }) => status === "up" && id in spec.subjects);
  const newest = Math.max(0, ...nodes.map((node) => Number(withSubject(node, spec, null).$) || 0));
  for (let age = Math.min(RECENT_SUBJECTS, newest); age >= 0; age--) {
    const values = nodes.map((node) => tintValueOfNode(spec, node, newest - age)).filter(Boolean);
    if (new Set(values).size > 1) return newest - age;
  }
  return null;
}

/**
 * The classes that give an element this colour, as `--ds-tf`.
 * @param {number} tint
 */
export const tintClasses = (tint) => (tint ? `is-tinted ds-term-${tint}` : "");
