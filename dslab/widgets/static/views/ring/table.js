// The table from which a hop was chosen. The key is a line through it, so that the rule can be read off.
//
// In Chord, the choice is the last server above the line that has not proved silent, and the owner is the first such
// successor below it. In Kademlia, the line is at the top, and the choice is the nearest server not yet asked.

import { h } from "../../shared/format.js";
import { contactsOf, distance, distanceText, explainHop, keyText, positionFor } from "./data.js";
/** @import { ChoiceRow, ChoiceTable, Hop, Lookup, RingHistory } from "./types.js" */

const MOST_TABLE_ROWS = 6; // as many as the lesson's fingers, and as fit under the controls of Put and get
const ROWS_PAST_THE_KEY = 2; // in a table that is too long
const MOST_SUMMED_BITS = 8; // a sum of longer positions is wider than the column
const VERDICT_WORDS = { chosen: "✓", silent: "silent", answered: "answered", awaited: "asked", asker: "itself" };

/**
 * Returns the table that explains a hop, or null if there is none.
 * @param {Lookup} lookup
 * @param {number} index of the hop
 * @param {RingHistory} history
 * @returns {ChoiceTable | null}
 */
export function choiceTable(lookup, index, history) {
  const hop = lookup.hops[index];
  if (!hop) return null;
  const { metric, bits } = history.versionAt(lookup.node, hop.event);
  if (metric === "xor") return bits === null ? null : distanceTable(lookup, hop, history);
  const { table } = explainHop(lookup, hop, history);
  return table && hop.parent !== hop.name ? clockwiseTable(lookup, hop, history, table) : null;
}

/**
 * @param {Lookup} lookup
 * @param {Hop} hop
 * @param {RingHistory} history
 * @param {Record<string, any>} facts as `explainHop` gives them
 * @returns {ChoiceTable | null}
 */
function clockwiseTable(lookup, hop, history, { avoided, bits, here }) {
  const namesOwner = hop.role === "owner";
  const { successors } = history.versionAt(hop.parent, hop.told);
  // Only successors can name an owner, because fingers skip servers.
  const fingers = namesOwner ? [] : fingerEntries(lookup, hop, history, avoided);
  const listed = successors.map((node, place) => ({ node, start: null, label: "", source: `successor ${place + 1}` }));
  const entries = [...fingers, ...listed.filter(({ node }) => !fingers.some((finger) => finger.node === node))];
  /** @param {number} position */
  const way = (position) => distance("clockwise", here, position, bits) || 2 ** bits;

  const placed = entries.flatMap(({ node, start, label, source }) => {
    const position = node === null ? start : positionFor(history.versionAt(node, hop.event), lookup.key, "clockwise");
    if (position === null) return [];
    const isPast = way(position) >= way(lookup.key);
    if (isPast && !label && !namesOwner) return []; // the rest of the successor list has no bearing on a hop
    const found = node === null ? "no entry" : `${node} at ${keyText(position, bits)}`;
    const verdict = avoided.includes(node) ? "silent" : "";
    return [{ node, far: way(position), isPast, verdict, cells: [label, source, found] }];
  });
  placed.sort((a, b) => a.far - b.far);
  const rows = placed.length > MOST_TABLE_ROWS ? withEqualFingersMerged(placed) : placed;
  const chosen = rows.findLast(({ node }) => node === hop.name);
  if (!chosen) return null;
  chosen.verdict = "chosen";
  return {
    title: `${hop.parent}'s ${namesOwner ? "successor list" : "finger table"}`,
    heads: namesOwner ? ["", `${hop.parent}'s list`, "server"] : ["finger", `${hop.parent} looks at`, "and finds"],
    key: keyText(lookup.key, bits),
    ...rowsAroundKey(rows),
  };
}

/**
 * The fingers of the server that chose a hop. One that it has dropped during this lookup is kept, as silent.
 * @param {Lookup} lookup
 * @param {Hop} hop
 * @param {RingHistory} history
 * @param {string[]} avoided
 */
function fingerEntries(lookup, hop, history, avoided) {
  const { fingers, bits, positions } = history.versionAt(hop.parent, hop.told);
  const before = history.versionAt(hop.parent, lookup.begun).fingers;
  return fingers.map(({ number, start, node }) => {
    const dropped = avoided.find((name) => name === before[number]?.node) ?? null;
    const sum = positions[0] + 2 ** number;
    const isSum = bits <= MOST_SUMMED_BITS && sum % 2 ** bits === start;
    const wrap = sum === start ? "" : ` → ${start}`;
    const position = start === null ? "" : keyText(start, bits);
    const source = isSum ? `${positions[0]} + ${2 ** number} = ${sum}${wrap}` : position;
    return { node: node ?? dropped, start, label: String(number), source };
  });
}

/**
 * Joins neighbouring fingers that find the same server. The joined row shows where the last of them looks.
 * @param {ChoiceRow[]} rows
 * @returns {ChoiceRow[]}
 */
function withEqualFingersMerged(rows) {
  const merged = [];
  let firstLabel = "";
  for (const [index, row] of rows.entries()) {
    const [label, ...rest] = row.cells;
    const previous = rows[index - 1];
    const isNextFinger = previous !== undefined && label === String(Number(previous.cells[0]) + 1);
    if (isNextFinger && previous.node === row.node && previous.isPast === row.isPast) {
      merged[merged.length - 1] = { ...row, cells: [`${firstLabel}–${label}`, ...rest] };
    } else {
      firstLabel = label;
      merged.push(row);
    }
  }
  return merged;
}

/**
 * Shortens a long table at both ends, but never between the chosen rows and the key.
 * @param {ChoiceRow[]} rows
 */
function rowsAroundKey(rows) {
  const line = rows.filter(({ isPast }) => !isPast).length;
  const chosen = rows.flatMap(({ verdict }, index) => (verdict === "chosen" ? [index] : []));
  const wantedEnd = Math.max(line + ROWS_PAST_THE_KEY, MOST_TABLE_ROWS, chosen.at(-1) + 1);
  const end = Math.min(rows.length, wantedEnd);
  const start = Math.max(0, Math.min(end - MOST_TABLE_ROWS, chosen[0], line));
  return { rows: rows.slice(start, end), omitted: rows.length - (end - start) };
}

/**
 * The servers that a Kademlia lookup had heard of when it took a hop, each with the server that first named it.
 * @param {Lookup} lookup
 * @param {Hop} hop
 * @param {RingHistory} history
 * @returns {Map<string, {position: number, far: number, namer: string}>}
 */
function serversHeardOf(lookup, hop, history) {
  const { bits } = history.versionAt(lookup.node, hop.event);
  /** @param {string} name */
  const locate = (name) => {
    const position = positionFor(history.versionAt(name, hop.event), lookup.key, "xor");
    return position === null ? [] : [{ name, position, far: distance("xor", position, lookup.key, bits) }];
  };
  const answers = lookup.hops.filter(
    ({ replied, answered }) => replied !== null && (answered ?? Infinity) <= hop.event,
  );
  answers.sort((a, b) => a.answered - b.answered);
  // A server replies before it adds the asker to its buckets.
  const tellers = answers.map(({ name, replied }) => ({ namer: name, event: replied - 1 }));
  const heard = new Map();
  for (const { namer, event } of [{ namer: lookup.node, event: lookup.begun }, ...tellers]) {
    const teller = history.versionAt(namer, event);
    const known = [namer, ...contactsOf(teller, namer).map(({ name }) => name)].flatMap(locate);
    const nearest = known.sort((a, b) => a.far - b.far).slice(0, teller.k ?? Infinity);
    for (const { name, position, far } of nearest) if (!heard.has(name)) heard.set(name, { position, far, namer });
  }
  return heard;
}

/**
 * @param {Lookup} lookup
 * @param {Hop} hop
 * @param {RingHistory} history
 * @returns {ChoiceTable | null}
 */
function distanceTable(lookup, hop, history) {
  const { bits } = history.versionAt(lookup.node, hop.event);
  const heard = serversHeardOf(lookup, hop, history);
  if (!heard.has(hop.name)) return null;
  const key = keyText(lookup.key, bits);

  /** @param {string} name */
  function verdictOn(name) {
    const query = lookup.hops.findLast((other) => other.name === name && other.event <= hop.event);
    if (!query) return name === lookup.node ? "asker" : "";
    if (query.event === hop.event) return "chosen";
    return (query.answered ?? Infinity) <= hop.event ? "answered" : "awaited";
  }

  const nearestFirst = [...heard].sort(([, a], [, b]) => a.far - b.far);
  const rows = nearestFirst.map(([node, { position, far, namer }]) => {
    const working = bits <= MOST_SUMMED_BITS ? `${position} ⊕ ${key} = ` : "";
    return { node, isPast: true, verdict: verdictOn(node), cells: [node, working + distanceText(far), namer] };
  });
  const title = `The servers that ${lookup.node} has heard of, nearest first`;
  return { title, heads: ["server", "distance", "from"], key, ...rowsAroundKey(rows) };
}

/**
 * Draws a table as an HTML table, which is its own text equivalent.
 * @param {Document} doc
 * @param {ChoiceTable} table
 */
export function choiceTableElement(doc, { title, heads, key, rows, omitted }) {
  /** @param {string} text */
  const spoken = (text) => h(doc, "span", { class: "ds-vh" }, text);
  /** @param {ChoiceRow} row */
  function drawRow({ cells, verdict }) {
    const sign = h(doc, "span", { "aria-hidden": verdict === "chosen" ? "true" : null }, VERDICT_WORDS[verdict] ?? "");
    const last = h(doc, "td", {}, sign, verdict === "chosen" && spoken("chosen"));
    const others = cells.map((text) => h(doc, "td", {}, text));
    return h(doc, "tr", { class: verdict ? `is-${verdict}` : null }, others, last);
  }
  /** @param {Node | string} content */
  const wideCell = (content) => h(doc, "td", { colspan: heads.length + 1 }, content);

  const titles = [...heads.map((text) => text || spoken("finger")), spoken("outcome")];
  const headings = titles.map((text) => h(doc, "th", { scope: "col" }, text));
  const before = rows.filter(({ isPast }) => !isPast).map(drawRow);
  const line = h(doc, "tr", { class: "ds-key-line" }, wideCell(h(doc, "span", {}, `key ${key}`)));
  const past = rows.filter(({ isPast }) => isPast).map(drawRow);
  const rest = omitted > 0 && h(doc, "tr", {}, wideCell(`and ${omitted} more, further from the key`));
  const head = h(doc, "thead", {}, h(doc, "tr", {}, headings));
  const body = h(doc, "tbody", {}, before, line, past, rest);
  return h(doc, "table", { class: "ds-choice-table", "aria-label": title }, head, body);
}
