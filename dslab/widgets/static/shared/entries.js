// An entry of a log as text, and whose word counts. No drawing here.
import { valueText } from "./format.js";

/** An item of a log as a record. A pair that begins with a whole number is (term, command); any other plain value is a command. */
export function logEntry(item) {
  if (Number.isInteger(item?.epoch) && item.term === undefined) return { ...item, term: item.epoch };
  if (item !== null && typeof item === "object" && !Array.isArray(item)) return item;
  if (Array.isArray(item) && item.length === 2 && Number.isInteger(item[0])) return { term: item[0], command: item[1] };
  return { command: item };
}

/** What an entry's protocol calls a term. */
export const entryEra = (entry) => (entry.epoch === undefined ? "term" : "epoch");

/** An entry's term in words, such as "term 2". A node with its own words may call that number anything. */
export const entryEraText = (node, entry) => `${node.hasOwnWords ? "marked" : entryEra(entry)} ${entry.term}`;

/**
 * A command in a few characters, as `payload` in view/words.py writes it.
 * @param {any} command
 * @returns {string}
 */
function commandText(command) {
  if (command === null) return "no-op";
  // A membership change in Raft has two entries, and only the first names the outgoing servers.
  if (command["@"] === "Configuration" && command.outgoing) return command.outgoing.length ? "old + new" : "new";
  return command["@"] ?? valueText(command);
}

/** What a cell says: the command, or the entry itself where it has none. */
export function entryText(entry) {
  if (entry === null || typeof entry !== "object" || Array.isArray(entry)) return valueText(entry);
  if ("command" in entry) return commandText(entry.command);
  const { term, "@": type, ...rest } = entry;
  return valueText(rest);
}

/** Whether a node runs. */
export const isUp = (node) => node.status !== "crashed";
/** The order of nodes with the highest term first. */
export const byTerm = (a, b) => (b.fields.term ?? b.fields.epoch ?? 0) - (a.fields.term ?? a.fields.epoch ?? 0);

/** The leader whose word counts: the one of the highest term that is not down. */
export function currentLeader(nodes) {
  return nodes.filter((node) => isUp(node) && node.fields.role === "leader").sort(byTerm)[0] ?? null;
}
