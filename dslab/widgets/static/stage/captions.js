// The words under a node and on a message. dslab/view/captions.py describes how classes declare them.

import { entryText, logEntry } from "../shared/entries.js";
import { lineName } from "../shared/format.js";
import { cutToLetters } from "./values.js";
/** @import { FrameNode } from "./types.js" */

const DECLARED_FIELD =
  /\{([#^<~]?)((?:\.-1|\.~|[\p{L}\p{N}_.*$])+)(?:\/([ =:]))?(?: of ([\p{L}\p{N}_]+))?(?::([\p{L}\p{N}_]+))?(?:=([^{}?]*))?(\??)\}/gu;
const DECLARED_EMBLEM = /\[(crown|lock)\] ?/;
const LABEL_LETTERS = 18;

/** @type {WeakMap<object, {texts: string[], subject: number | null, caption: ReturnType<typeof declaredCaption>}>} */
const captionsOfState = new WeakMap();

/** @type {(operations: object) => any} */
const lastOpen = (operations) =>
  Array.isArray(operations) ? null : (Object.values(operations).findLast((item) => item?.state === "going") ?? null);

/**
 * @param {any} value
 * @param {string[]} path
 * @returns {any}
 */
function declaredPart(value, [step, ...rest]) {
  if (step === undefined) return value;
  if (value === null || typeof value !== "object") return null;
  if (step === "-1") return declaredPart(Object.values(value).at(-1) ?? null, rest);
  if (step === "~") return declaredPart(lastOpen(value), rest);
  if (step !== "*") return Object.hasOwn(value, step) ? declaredPart(value[step], rest) : null;
  if (Array.isArray(value)) return value.map((item) => declaredPart(item, rest));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, declaredPart(item, rest)]));
}

/**
 * @param {any} value
 * @returns {string}
 */
export function declaredText(value) {
  if (Array.isArray(value)) return value.map(declaredText).join(", ");
  if (typeof value === "number") return String(Number.isInteger(value) ? value : Number(value.toPrecision(15)));
  if (typeof value === "boolean") return value ? "True" : "False";
  if (value === null || typeof value !== "object") return value ?? "None";
  if ("command" in value) return value.command === null ? "no-op" : declaredText(value.command);
  const items = Object.entries(value).map(([key, item]) => `${key}=${declaredText(item)}`);
  return String(value["@"] || items.join(", "));
}

/** @type {(heard: any, need: any) => string | null} */
function declaredQuorum(heard, need) {
  if (!heard || typeof heard !== "object" || !Number.isInteger(need)) return null;
  const names = Array.isArray(heard) ? heard : Object.keys(heard);
  const counted = names.slice(0, need);
  return names.length ? `${counted.length} of ${need}: ${declaredText(counted)}` : null;
}

/** @param {any} value */
function highestKey(value) {
  const keys = value && typeof value === "object" && !Array.isArray(value) ? Object.keys(value) : [];
  const numbers = keys.filter((key) => /^\d+$/.test(key)).map(Number);
  return numbers.length ? numbers.reduce((a, b) => Math.max(a, b)) : null;
}

/** @param {any} value */
function sortedItems(value) {
  if (!value || typeof value !== "object" || Array.isArray(value)) return null;
  const keys = Object.keys(value).sort();
  return keys.map((key) => `${key}=${declaredText(value[key])}`);
}

/**
 * What one pair of braces stands for; null if the text that holds it cannot be used.
 * @param {string[]} match of DECLARED_FIELD
 * @param {Record<string, any>} values
 */
function declaredField([, measure, path, separator, needed, held, wanted, silent], values) {
  const steps = path.split(".").map((step, i) => (i && step === "$" ? String(values.$) : step));
  let value = declaredPart(values, steps);
  if (needed) value = declaredQuorum(value, declaredPart(values, [...steps.slice(0, -1), needed]));
  if (separator) value = typeof value === "string" ? value.split(separator).slice(1).join(separator) : null;
  if (held)
    value =
      value && typeof value === "object" && !Array.isArray(value)
        ? Object.keys(value).filter((key) => declaredText(value[key]) === held)
        : null;
  if (measure === "^") value = highestKey(value);
  if (measure === "<") value = sortedItems(value);
  if (measure === "~") value = Number.isFinite(value) ? Math.round(value) : null;
  const counted = measure === "#";
  const size = value !== null && typeof value === "object" ? Object.keys(value).length : null;
  if (counted) value = size;
  if (wanted !== undefined) return value !== null && declaredText(value) === wanted ? "" : null;
  if (value === null || value === false || value === "" || (size === 0 && !counted)) return null;
  if (silent) return "";
  return /(ballot|promised)$/.test(path) && Array.isArray(value)
    ? value.map(declaredText).join(".")
    : declaredText(value);
}

/**
 * The first of the texts whose fields all have a value.
 * @param {string[]} texts
 * @param {Record<string, any>} values
 */
function usableText(texts, values) {
  return texts.find((text) =>
    [...text.matchAll(DECLARED_FIELD)].every((match) => declaredField(match, values) !== null),
  );
}

/**
 * The first usable text, filled in; null if there is none.
 * @param {string[]} texts
 * @param {Record<string, any>} values
 */
export function fillDeclared(texts, values) {
  return usableText(texts, values)?.replace(DECLARED_FIELD, (...match) => declaredField(match, values)) ?? null;
}

/**
 * The number about which a property has broken by this event; null if there is none, or a question is open.
 * @param {any} store
 * @param {number} event
 */
export function brokenSubject({ branch, asking }, event) {
  const broken = (branch?.verdicts ?? []).filter(
    (verdict) => verdict.status === "violated" && verdict.event <= event && Number.isInteger(verdict.index),
  );
  return asking || !broken.length ? null : broken.reduce((a, b) => (b.event > a.event ? b : a)).index;
}

/**
 * The state of a node, with "$" if its class has a subject: the given one, or else its own.
 * @param {FrameNode} node
 * @param {Record<string, any>} spec
 * @param {number | null} subject
 */
export function withSubject({ id, state }, spec, subject) {
  const texts = spec.subjects?.[id];
  return Array.isArray(texts) ? { ...state, $: subject ?? fillDeclared(texts, state) } : state;
}

/**
 * The word that the class of a node puts with its name, such as "coordinator"; null if none.
 * @type {(spec: Record<string, any>, id: string) => string | null}
 */
export const declaredRole = (spec, id) => (typeof spec.node_roles?.[id] === "string" ? spec.node_roles[id] : null);

/**
 * What the class of a node says about it now, in the parts between the declaration's commas; null if nothing.
 * @param {FrameNode} node
 * @param {Record<string, any>} spec
 * @param {number | null} [subject]
 * @returns {{parts: string[], emblem: "crown" | "lock" | null} | null}
 */
export function declaredCaption(node, spec, subject = null) {
  const { id, state } = node;
  const texts = spec.captions?.[id];
  if (!Array.isArray(texts)) return null;
  const known = captionsOfState.get(state);
  if (known?.texts !== texts || known.subject !== subject) {
    const values = withSubject(node, spec, subject);
    const text = usableText(texts, values);
    const parts = text
      ?.replace(DECLARED_EMBLEM, "")
      .split(", ")
      .map((part) => fillDeclared([part], values))
      .filter(Boolean);
    const emblem = /** @type {"crown" | "lock" | null} */ (text?.match(DECLARED_EMBLEM)?.[1] ?? null);
    captionsOfState.set(state, { texts, subject, caption: parts ? { parts, emblem } : null });
  }
  return captionsOfState.get(state).caption;
}

/**
 * Whether the class of a node declares words, and not only an emblem.
 * @param {Record<string, any>} spec
 * @param {string} id
 */
export function declaresWords(spec, id) {
  const texts = spec.captions?.[id];
  return Array.isArray(texts) && texts.some((text) => text.replace(DECLARED_EMBLEM, "").replace(/\{[^{}]*\?\}/g, ""));
}

/**
 * The words on message `k`. Routine has none: a heartbeat, the yes to one, and what its class labels with "".
 * @param {any} trace
 * @param {number} k
 */
export function messageLabel(trace, k) {
  const { messages, spec } = trace;
  const [klass, type, fields] = [messages.klass(k), messages.type(k), messages.payload(k) ?? {}];
  const answered = trace.message(messages.sentEvent(k)) ?? null;
  if (klass === "heartbeat" || (klass === "yes" && answered !== null && messages.klass(answered) === "heartbeat"))
    return "";
  let label = Array.isArray(spec.labels?.[type]) ? fillDeclared(spec.labels[type], fields) : null;
  if (klass === "entry") {
    label ??= fields.entries
      .map((entry) => entryText(Array.isArray(entry) && !Number.isInteger(entry[0]) ? entry[0] : logEntry(entry)))
      .join(", ");
    if (fields.entries.length > 1 && label.length > 10) label = `${fields.entries.length} entries`;
  }
  label = cutToLetters(label ?? lineName(fields) ?? type, LABEL_LETTERS);
  return klass === "yes" && label ? `✓ ${label}` : label;
}
