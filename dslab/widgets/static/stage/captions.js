// The words under a node and on a message. dslab/view/captions.py describes how classes declare them.

import { entryText, logEntry } from "../shared/entries.js";
import { lineName } from "../shared/format.js";
import { cutToLetters } from "./values.js";
/** @import { FrameNode } from "./types.js" */

const DECLARED_FIELD = /\{(#?)([\p{L}\p{N}_.*]+)(?::([\p{L}\p{N}_]+))?(?:=([^{}?]*))?(\??)\}/gu;
const DECLARED_EMBLEM = /\[(crown|lock)\] ?/;
const LABEL_LETTERS = 18;

/** @type {WeakMap<object, {texts: string[], caption: ReturnType<typeof declaredCaption>}>} */
const captionsOfState = new WeakMap();

/**
 * @param {any} value
 * @param {string[]} path
 * @returns {any}
 */
function declaredPart(value, [step, ...rest]) {
  if (step === undefined) return value;
  if (value === null || typeof value !== "object") return null;
  if (step !== "*") return Object.hasOwn(value, step) ? declaredPart(value[step], rest) : null;
  if (Array.isArray(value)) return value.map((item) => declaredPart(item, rest));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, declaredPart(item, rest)]));
}

/**
 * @param {any} value
 * @returns {string}
 */
function declaredText(value) {
  if (Array.isArray(value)) return value.map(declaredText).join(", ");
  if (typeof value === "number") return String(Number.isInteger(value) ? value : Number(value.toPrecision(15)));
  if (typeof value === "boolean") return value ? "True" : "False";
  if (value === null || typeof value !== "object") return value ?? "None";
  if ("command" in value) return value.command === null ? "no-op" : declaredText(value.command);
  const items = Object.entries(value).map(([key, item]) => `${key}=${declaredText(item)}`);
  return String(value["@"] || items.join(", "));
}

/**
 * What one pair of braces stands for; null if the text that holds it cannot be used.
 * @param {string[]} match of DECLARED_FIELD
 * @param {Record<string, any>} values
 */
function declaredField([, counted, path, held, wanted, silent], values) {
  let value = declaredPart(values, path.split("."));
  if (held)
    value =
      value && typeof value === "object" && !Array.isArray(value)
        ? Object.keys(value).filter((key) => declaredText(value[key]) === held)
        : null;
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
 * What the class of a node says about it now, in the parts between the declaration's commas; null if nothing.
 * @param {FrameNode} node
 * @param {Record<string, any>} spec
 * @returns {{parts: string[], emblem: "crown" | "lock" | null} | null}
 */
export function declaredCaption({ id, state }, spec) {
  const texts = spec.captions?.[id];
  if (!Array.isArray(texts)) return null;
  if (captionsOfState.get(state)?.texts !== texts) {
    const text = usableText(texts, state);
    const parts = text
      ?.replace(DECLARED_EMBLEM, "")
      .split(", ")
      .map((part) => fillDeclared([part], state))
      .filter(Boolean);
    const emblem = /** @type {"crown" | "lock" | null} */ (text?.match(DECLARED_EMBLEM)?.[1] ?? null);
    captionsOfState.set(state, { texts, caption: parts ? { parts, emblem } : null });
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
