// Where a server's state has too little room, chooses the attributes and items in which it differs from the others.

import { valueText } from "./format.js";

/** @typedef {[string, any][]} Holdings what each server has in one place; undefined if it has nothing there */

export const MOST_COMPARED = 7; // servers
const SHORT_VALUE = 16; // letters of a value that is never taken apart

/** @type {WeakMap<object, string>} */
const fingerprints = new WeakMap();

/**
 * A text that is equal for equal values, whatever the order of their keys.
 * @param {any} value
 * @returns {string}
 */
function fingerprint(value) {
  if (!(value instanceof Object)) return JSON.stringify(value);
  if (!fingerprints.has(value)) {
    const items = Object.entries(value).map(([key, item]) => `${key}:${fingerprint(item)}`);
    fingerprints.set(value, `{${items.sort()}}`);
  }
  return fingerprints.get(value);
}

/**
 * One item of each holding. A table of peers need not have an item for its own server.
 * @type {(holdings: Holdings, key: string) => Holdings}
 */
function holdingsAt(holdings, key) {
  /** @type {Holdings} */
  const items = holdings.map(([id, value]) => [id, value?.[key]]);
  return items.filter(([id, item]) => id !== key || item !== undefined);
}

/** @type {(holdings: Holdings) => boolean} */
function holdingsDiffer(holdings) {
  const values = holdings.map(([, value]) => value);
  if (new Set(values.map(fingerprint)).size < 2) return false;
  if (!values.every((value) => value instanceof Object)) return true;
  return values.flatMap(Object.keys).some((key) => holdingsDiffer(holdingsAt(holdings, key)));
}

/**
 * The value of an attribute, or of a record's field such as "data.sold".
 * @param {Record<string, any>} state
 * @param {string} name
 */
export function attributeValue(state, name) {
  const [attribute, field] = name.split(".");
  return Object.hasOwn(state, name) ? state[name] : state[attribute]?.[field];
}

/**
 * The names, with each long record replaced by its fields.
 * @param {string[]} names
 * @param {Record<string, any>} state
 */
export function withRecordFields(names, state) {
  return names.flatMap((name) => {
    const fields = state[name]?.["@"] ? Object.keys(state[name]).filter((field) => field !== "@") : [];
    const isLong = fields.length && valueText(state[name]).length > 2 * SHORT_VALUE;
    return isLong ? fields.map((field) => `${name}.${field}`) : [name];
  });
}

/**
 * What the servers that have this attribute hold in it.
 * @type {(ids: string[], stateOf: (id: string) => Record<string, any>, name: string) => Holdings}
 */
export function attributeHoldings(ids, stateOf, name) {
  /** @type {Holdings} */
  const all = ids.map((id) => [id, attributeValue(stateOf(id), name)]);
  return all.filter(([, value]) => value !== undefined);
}

/**
 * Lower for an attribute that deserves room sooner: those that differ, and then the others, each with the durable first.
 * @param {string} name
 * @param {Holdings} holdings
 * @param {string[]} [durable]
 */
export function attributeRank(name, holdings, durable = []) {
  return (holdingsDiffer(holdings) ? 0 : 2) + (durable.includes(name.split(".")[0]) ? 0 : 1);
}

/**
 * The keys of a list or map at which the servers differ: those with conflicting items, or else those that one lacks.
 * @param {any} value
 * @param {Holdings} holdings
 */
function differingKeys(value, holdings) {
  const keys = Object.keys(value).filter((key) => key !== "@" && holdingsDiffer(holdingsAt(holdings, key)));
  /** @param {string} key */
  const conflicts = (key) => holdingsDiffer(holdingsAt(holdings, key).filter(([, item]) => item !== undefined));
  let telling = keys.filter(conflicts);
  if (Array.isArray(value)) {
    // It may be a set, in which one missing item shifts all that follow it.
    const sets = holdings.map(([, list]) => new Set(Object.values(list ?? []).map(fingerprint)));
    telling = keys.filter((key) => sets.some((set) => !set.has(fingerprint(value[Number(key)]))));
  }
  return telling.length ? telling : keys;
}

/**
 * The last items of a list or map that differ between the servers, in about so many letters; "…" stands for the rest.
 * If none differs, it names a key that the map lacks, or else the last items.
 * It is null for any other value, and for a short one.
 * @param {any} value
 * @param {Holdings} holdings
 * @param {number} letters
 * @returns {string | null}
 */
export function differingItems(value, holdings, letters) {
  if (!(value instanceof Object) || valueText(value).length <= Math.max(letters, SHORT_VALUE)) return null;
  const all = Object.keys(value).filter((key) => key !== "@");
  const differing = differingKeys(value, holdings);
  if (!differing.length && !Array.isArray(value)) {
    const keys = holdings.flatMap(([, other]) => (other instanceof Object ? Object.keys(other) : []));
    const lacking = keys.findLast((key) => !(key in value) && !holdings.some(([id]) => id === key));
    if (lacking) return `… no ${lacking}`;
  }
  const items = [];
  for (const key of (differing.length ? differing : all).toReversed()) {
    const inner = differingItems(value[key], holdingsAt(holdings, key), letters);
    const [left, right] = Array.isArray(value[key]) ? "[]" : "{}";
    const text = inner ? left + inner + right : valueText(value[key]);
    const item = Array.isArray(value) ? text : `${key}=${text}`;
    if (items.length && [item, ...items].join(", ").length + 2 > letters) break;
    items.unshift(item);
  }
  return `${items.length < all.length ? "… " : ""}${items.join(", ")}` || null;
}
