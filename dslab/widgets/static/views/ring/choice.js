// The choice behind a hop: which contacts the choosing server had, which it took, and what ruled out the others.

import { contactsOf, distance, explainHop } from "./data.js";
/** @import { Choice, Lookup, RingHistory } from "./types.js" */

const CHOICE_VERDICTS = {
  chosen: "Chosen",
  past: "Past the key",
  exact: "At the key, not before it",
  nearer: "Nearer to the key",
  farther: "Farther from the key",
  silent: "Did not answer",
};

/**
 * Judges the contacts that a server had when it chose a hop. Returns null if no table explains the hop.
 * @param {Lookup} lookup
 * @param {number} index of the hop
 * @param {RingHistory} history
 * @returns {Choice | null}
 */
export function hopChoice(lookup, index, history) {
  const hop = lookup.hops[index];
  const table = hop && explainHop(lookup, hop, history).table;
  if (!table?.known.length) return null;
  const { known, avoided, metric, bits, here, there } = table;
  const clockwise = metric !== "xor";
  // Kademlia asks several servers at once, and may have heard of them from somebody else.
  const taken = clockwise ? [hop] : lookup.hops.filter(({ event }) => event === hop.event);
  if (!clockwise && !known.some(({ name }) => name === hop.name)) return null;
  /** @param {number} position */
  const left = (position) => distance(metric, position, lookup.key, bits);

  /** @param {{name: string, position: number}} contact */
  function verdictOn({ name, position }) {
    if (taken.some((other) => other.name === name)) return "chosen";
    if (avoided.includes(name)) return "silent";
    if (clockwise && left(position) > left(here)) return "past";
    if (clockwise && position === lookup.key) return "exact";
    return left(position) < left(there) ? "nearer" : "farther";
  }

  // A Chord server takes the owner from its successor list, even if a finger leads there too.
  const listed = history.versionAt(hop.parent, hop.told).successors.flatMap((name, place) => {
    const contact = known.find((other) => other.name === name);
    return contact ? [{ ...contact, words: "successor", numbers: [place + 1] }] : [];
  });
  const offered = hop.role === "owner" && listed.some(({ name }) => name === hop.name) ? listed : known;
  // A silent finger that the server has dropped during this lookup keeps its number, as it does in the table.
  const earlier = offered === known ? contactsOf(history.versionAt(hop.parent, lookup.begun), hop.parent) : [];
  const silentFingers = earlier.filter(({ name, words }) => words === "finger" && avoided.includes(name));
  const contacts = offered.map((contact) => {
    const finger = silentFingers.find(({ name }) => name === contact.name);
    return { ...contact, ...finger, verdict: verdictOn(contact) };
  });
  return { by: hop.parent, contacts };
}

/**
 * Describes a choice in words, as in "n7's contacts. Chosen: n9. Past the key: n1, n3."
 * @param {Choice} choice
 */
export function choiceText(choice) {
  const groups = Object.entries(CHOICE_VERDICTS).flatMap(([verdict, words]) => {
    const ids = choice.contacts.filter((contact) => contact.verdict === verdict).map(({ name }) => name);
    return ids.length ? [`${words}: ${ids.join(", ")}.`] : [];
  });
  return `${choice.by}'s contacts. ${groups.join(" ")}`;
}
