// Changes the network by no more than a gesture shows. The verb "partition" replaces the partition before it, so a
// gesture sends the whole new one.

import { cutBetween } from "./trace.js";

/** @typedef {{groups: string[][] | null, cut: Set<string>, singleCuts: Set<string>}} Wiring the network in a frame */
/** @typedef {[verb: string, args: Record<string, any>]} Intent */

/**
 * Those of `ids` that a gesture puts on a side even if they are not chosen. A lock's shared file stays in reach of all.
 * @param {Record<string, any>} spec
 * @param {string[]} [ids]
 */
export function sidedNodes(spec, ids = spec.servers) {
  return ids.filter((id) => !spec.shown_as?.[id]?.includes("shared_file"));
}

/**
 * The partition that keeps the frame's own, and also separates `sides`.
 * Nodes that no side names, such as clients, stay with the first part of their group.
 * @param {Wiring} frame
 * @param {string[][]} sides the first holds the servers that were not chosen
 * @param {string[]} [clients] those that a side names leave their groups, and join its servers
 * @returns {string[][]}
 */
export function addCut({ groups }, sides, clients = []) {
  if (!groups) return sides;
  const moved = sides.flat().filter((id) => clients.includes(id));
  const staying = groups.map((group) => group.filter((id) => !moved.includes(id))).filter((group) => group.length);
  const split = staying.flatMap((group) => {
    const parts = sides.map((side) => group.filter((id) => side.includes(id))).filter((part) => part.length);
    const unnamed = group.filter((id) => !sides.flat().includes(id));
    return [[...(parts[0] ?? []), ...unnamed], ...parts.slice(1)];
  });
  for (const [i, side] of sides.entries()) {
    // A service that is in no group reaches everybody, until it is chosen.
    const newcomers = side.filter((id) => moved.includes(id) || (i > 0 && !groups.flat().includes(id)));
    const [largest] = split.filter((part) => side.includes(part[0])).sort((a, b) => b.length - a.length);
    if (largest) largest.push(...newcomers);
    else if (newcomers.length) split.push(newcomers);
  }
  return split;
}

/**
 * Whether a partition into `groups` would cut a link, or bring a client back to a side.
 * @param {Wiring} frame
 * @param {string[][]} groups
 */
export function changesNetwork(frame, groups) {
  return newlyCutPairs(frame, groups).length > 0 || cutBetween(groups).size < cutBetween(frame.groups ?? []).size;
}

/**
 * The pairs of nodes that can still talk in the frame, at least one way, and that `groups` would separate.
 * @param {Wiring} frame
 * @param {string[][]} groups
 * @returns {string[][]}
 */
export function newlyCutPairs({ cut }, groups) {
  const pairs = groups.flatMap((group, i) => {
    const others = groups.slice(i + 1).flat();
    return group.flatMap((id) => others.map((other) => [id, other]));
  });
  return pairs.filter(([a, b]) => !cut.has(`${a}>${b}`) || !cut.has(`${b}>${a}`));
}

/**
 * Whether nothing passes between a node and the other servers. A service that every side reaches does not count.
 * @param {Wiring} frame
 * @param {Record<string, any>} spec
 * @param {string} id
 */
export function isCutOff({ cut, groups }, { servers, services = [] }, id) {
  /** @param {string} other */
  const reachesAll = (other) => groups && services.includes(other) && !groups.flat().includes(other);
  const others = servers.filter((other) => other !== id && !reachesAll(other));
  return others.length > 0 && others.every((other) => cut.has(`${id}>${other}`) && cut.has(`${other}>${id}`));
}

/**
 * The actions that bring a server back to the largest side, or a client to all sides. Other cuts stay.
 * @param {Wiring} frame
 * @param {Record<string, any>} spec
 * @param {string} id
 * @returns {Intent[]}
 */
export function reconnection({ groups, singleCuts }, { servers }, id) {
  const merged = groups && (servers.includes(id) ? withLargestSide(groups, servers, id) : withoutClient(groups, id));
  const ownCuts = [...singleCuts].map((link) => link.split(">")).filter((ends) => ends.includes(id));
  if (ownCuts.length === singleCuts.size && cutBetween(merged ?? []).size === 0) return [["heal", {}]];
  /** @type {Intent[]} */
  const mends = ownCuts.map(([source, target]) => ["mend", { source, target }]);
  return merged === groups ? mends : [["partition", { groups: merged }], ...mends];
}

/**
 * @param {string[][]} groups
 * @param {string} id
 */
function withoutClient(groups, id) {
  if (!groups.flat().includes(id)) return groups;
  return groups.map((group) => group.filter((member) => member !== id)).filter((group) => group.length);
}

/**
 * Joins the group in which `id` is the only server to the largest other one.
 * @param {string[][]} groups
 * @param {string[]} servers
 * @param {string} id
 */
function withLargestSide(groups, servers, id) {
  /** @param {string[]} group */
  const size = (group) => group.filter((member) => servers.includes(member)).length;
  const own = groups.find((group) => group.includes(id));
  const others = groups.filter((group) => group !== own);
  if (!own || size(own) > 1 || !others.length) return groups;
  const [largest] = [...others].sort((a, b) => size(b) - size(a));
  return others.map((group) => (group === largest ? [...group, ...own] : group));
}
