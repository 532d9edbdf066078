// The values of servers whose class declares nothing, and the chosen field: the lines under each server.

import { MOST_COMPARED, attributeHoldings, attributeRank, attributeValue, differingItems, withRecordFields } from "../shared/differences.js";
import { valueText } from "../shared/format.js";
import { valueNames } from "../shared/trace.js";
/** @import { FrameNode } from "./types.js" */

export const VALUE_CHAR = 7.85; // px of a letter in a fixed pitch
const VALUE_LETTERS = 40;      // of a line, at most
const LISTED_VALUES = 4;       // of one server
const PLAIN_WORDS = { None: "none", True: "yes", False: "no" };

/**
 * [name, text] of what a running server shows, if its class declares nothing.
 * @param {FrameNode} node
 */
export function plainValues(node) {
  const values = node.plain ? valueNames(node).map((name) => besideValue(node, name)).filter(Boolean) : [];
  const interval = Array.isArray(node.state.display) && "drift" in node.state && values.find(([name]) => name === "display");
  if (!interval) return values;
  // The interval of a time server's client holds only for the moment at which its timer last ran out.
  /** @type {[string, string][]} */
  const computed = node.timers.display ? [["as of", `${Math.round(node.timers.display.set / 1000)} ms`], interval] : [];
  return [...computed, ...values.filter((value) => value !== interval)];
}

/**
 * The listed values of a server, for a room of so many rows and letters. What does not fit gives way to what differs
 * from the other servers.
 * @param {{id: string, listed: [string, string][]}} view
 * @returns {[string, string][]}
 */
export function contrastedValues({ id, listed }, frame, spec, rows, letters) {
  if (!listed.length || spec.servers.length > MOST_COMPARED || !spec.undeclared?.[id]) return listed;
  const stateOf = (server) => frame.nodes.get(server)?.state ?? {};
  const texts = new Map(listed);
  const names = withRecordFields([...texts.keys()], stateOf(id));
  let spare = rows - names.length;
  const values = names.map((name) => {
    const [value, holdings] = [attributeValue(stateOf(id), name), attributeHoldings(spec.servers, stateOf, name)];
    const whole = texts.get(name) ?? writtenValue(value);
    const lines = wholeValueLines([name, whole], letters, Math.max(0, spare) + 1);
    spare -= lines ? lines.length - 1 : 0;
    const fits = lines && (lines.length > 1 || !valueLine([name, whole], letters).endsWith("…"));
    const text = fits ? whole : differingItems(value, holdings, Math.min(letters, VALUE_LETTERS) - name.length - 2) ?? whole;
    return { name, text, rank: attributeRank(name, holdings, spec.undeclared[id].durable) };
  });
  if (names.length > rows) values.sort((a, b) => a.rank - b.rank);
  return values.map(({ name, text }) => [name, text]);
}

/**
 * The newest version of each key at a replica of Spanner.
 * @returns {[string, string]}
 */
function newestVersions(versions) {
  const newest = Object.entries(versions).map(([key, list]) => [key, `${valueText(list.at(-1)[1])} at ${Math.round(list.at(-1)[0])}`]);
  return newest.length === 1 ? [newest[0][0], newest[0][1]] : ["has", newest.map((pair) => pair.join("=")).join(", ")];
}

/**
 * [name, text] of one field of a running server; null if it has none of this name.
 * @returns {[string, string] | null}
 */
export function besideValue({ state, fields, status }, name) {
  if (!Object.hasOwn(state, name) || status === "crashed" || status === "absent") return null;
  if (name === "has" && fields.ledger && state.versions) return newestVersions(state.versions);
  const isToken = name === "ticket" && name in fields;      // only the word "lease" declares it
  return [isToken ? "token" : name, state[name] === null ? "not set" : writtenValue(state[name])];
}

/** A value as in Python. */
export function writtenValue(value) {
  return value === true ? "True" : value === false ? "False" : value === null ? "None" : valueText(value) || "''";
}

/**
 * A name and its value without the notation of Python: "holds: m3, m1", "job lines: none".
 * @param {[string, string]} value
 * @returns {[string, string]}
 */
export function inPlainWords([name, text]) {
  const items = text.replace(/^\[([^[\]]*)\]$|^\{([^{}]*)\}$|^''$/, "$1$2");
  const words = items.replace(/\b(None|True|False)\b/g, (word) => PLAIN_WORDS[word]);
  return [name.replaceAll("_", " ").trim(), words || "none"];
}

/** "ready: True" in so many letters; a long name leaves the value some room, and in very few the value stands alone. */
export function valueLine([name, text], room = VALUE_LETTERS) {
  const letters = Math.min(room, VALUE_LETTERS);
  const items = `${name}: ${text.slice(1, -1)}`;      // a list gives up its brackets before its name
  if (/^\[.+\]$/.test(text) && items.length <= letters && items.length + 2 > letters) return items;
  const isWord = letters < 20 && text.length >= 7 && text.length <= letters;      // "prepared" says more than "sta…: prepar…"
  if ((letters < 12 || isWord) && name.length + text.length + 2 > letters) return cutToLetters(text, letters);
  return cutToLetters(`${cutToLetters(name, letters - 2 - Math.min(text.length, 7))}: ${text}`, letters);
}

/** A whole value in at most `rows` lines of so many letters, with its name if that fits too; null if it has no room. */
export function wholeValueLines([name, text], letters, rows) {
  const bare = text.replace(/^\[(.+)\]$/, "$1");
  const choices = [[`${name}: ${text}`], [`${name}: ${bare}`], [`${name}:`, text], brokenIntoLines(`${name}: ${text}`, letters), brokenIntoLines(text, letters), brokenIntoLines(bare, letters)];
  return choices.find((lines) => lines.length <= rows && lines.every((line) => line.length <= letters)) ?? null;
}

function brokenIntoLines(text, letters) {
  const lines = [];
  for (const word of text.split(" ")) {
    if (lines.length && lines.at(-1).length + word.length < letters) lines.push(`${lines.pop()} ${word}`);
    else lines.push(word);
  }
  return lines;
}

/** A text of at most so many letters. */
export function cutToLetters(text, most) {
  return text.length <= most ? text : `${[...text.slice(0, 2 * most)].slice(0, Math.max(1, most - 1)).join("")}…`;
}

/** A name and its value for a screen reader, which would spell out brackets and underscores. */
export const spokenValue = (value) => valueLine(inPlainWords(value));

/** The first values as one text, and how many more there are. */
export function valueSummary(values, written = valueLine) {
  const more = values.length > LISTED_VALUES ? [`+${values.length - LISTED_VALUES} more`] : [];
  return [...values.slice(0, LISTED_VALUES).map((value) => written(value)), ...more].join(", ");
}
