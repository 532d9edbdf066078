// What the servers of a ring believe, beside what is true: the rings that they form, their arcs and their successors.

import { distance, ownerIndex } from "./data.js";
/** @import { Frame } from "../../stage/types.js" */
/** @import { RingHealth, RingModel } from "./types.js" */

/**
 * @param {RingModel} model
 * @param {Frame} frame
 * @returns {RingHealth}
 */
export function ringHealth(model, frame) {
  const serving = model.live.filter(({ id }) => frame.nodes.get(id).status !== "paused");
  const members = new Set(serving.map(({ id }) => id));
  const linked = [...model.nodes.values()].some((dht) => dht.alone || dht.successors.length);
  const { rings, ringOf } = successorCycles(model, linked ? members : new Set());
  const reaches = (a, b) => members.has(b) && !frame.cut.has(`${a}>${b}`) && !frame.cut.has(`${b}>${a}`);
  const links = serving.flatMap(({ id }, i) => {
    const [to] = model.nodes.get(id).successors;
    if (!model.nodes.get(to)?.positions.length) return [];
    let step = 1;
    while (step < serving.length && !reaches(id, serving[(i + step) % serving.length].id)) step += 1;
    const fault = !reaches(id, to) ? "silent" : serving[(i + step) % serving.length].id === to ? null : "skips";
    return [{ from: id, to, fault }];
  });
  const claims = linked ? claimedArcs(model, members, ringOf) : assignedArcs(model, frame, members);
  return { serving, members, linked, rings, ringOf, links, claims };
}

/** The cycles of successors, the largest first, and the index of the cycle to which each member's successors lead. */
function successorCycles(model, members) {
  const next = (id) => (model.nodes.get(id).alone ? id : model.nodes.get(id).successors.find((other) => members.has(other)));
  const rings = [];
  const reached = new Map();
  for (const start of members) {
    const walk = new Set();
    let id = start;
    for (; id !== undefined && !walk.has(id) && !reached.has(id); id = next(id)) walk.add(id);
    if (walk.has(id)) rings.push([...walk].slice([...walk].indexOf(id)));
    const ring = walk.has(id) ? rings.at(-1) : reached.get(id);
    for (const walked of walk) reached.set(walked, ring);
  }
  rings.sort((a, b) => b.length - a.length);
  return { rings, ringOf: new Map([...reached].map(([id, ring]) => [id, Math.max(0, rings.indexOf(ring))])) };
}

function arcAfter(model, before, { id, position }, served) {
  const length = distance("clockwise", before, position, model.bits) || model.size;
  return { id, position, served, from: (before + 1) % model.size, part: length / model.size };
}

// A Chord server claims the keys after its predecessor, whether that runs or not.
// Without one, its arc begins at the last server that is in its ring, or is still a successor there.
function claimedArcs(model, members, ringOf) {
  function previous(mark) {
    const known = new Set([...members].filter((id) => ringOf.get(id) === ringOf.get(mark.id)).flatMap((id) => [id, model.nodes.get(id).successors[0]]));
    const marks = model.marks.filter(({ id }) => known.has(id) || model.nodes.get(mark.id).successors.includes(id));
    return marks.at(marks.indexOf(mark) - 1);
  }
  return model.marks.flatMap((mark) => {
    if (!members.has(mark.id)) return [];
    const { predecessor, alone } = model.nodes.get(mark.id);
    const before = model.nodes.get(predecessor)?.positions[0] ?? (alone ? mark : previous(mark)).position;
    return [arcAfter(model, before, mark, true)];
  });
}

const memberLists = (frame, members) => [...members].map((id) => frame.nodes.get(id).fields.members).filter((list) => Array.isArray(list) && list.length > 1);

/** The servers that some running members list and others do not. */
export function disputedMembers(frame, { members }) {
  const lists = memberLists(frame, members).map((list) => new Set(list));
  return [...frame.nodes.keys()].filter((id) => lists.some((list) => list.has(id)) && !lists.every((list) => list.has(id)));
}

// Where all servers know the whole ring, a server keeps its arcs for as long as another one lists it.
function assignedArcs(model, frame, members) {
  const lists = memberLists(frame, members);
  const marks = model.marks.filter(({ id, state }) => (lists.length ? lists.some((list) => list.includes(id)) : state !== "gone" || !frame.nodes.get(id).fields.members));
  return marks.map((mark, i) => arcAfter(model, marks.at(i - 1).position, mark, members.has(mark.id)));
}

/** The running member that should own a key. */
function trueOwner(model, serving, key) {
  if (model.metric !== "xor") return serving[ownerIndex(serving, key)]?.id ?? null;
  const far = ({ position }) => distance("xor", position, key, model.bits);
  return serving.toSorted((a, b) => far(a) - far(b))[0]?.id ?? null;
}

/** What was wrong in this frame with the owner that a lookup named, as in "n10 was down"; or null. */
export function ownerDoubt(model, health, frame, { node, owner, key, joins }) {
  if (!model.nodes.has(owner)) return null;
  if (!health.members.has(owner)) return `${owner} was ${{ crashed: "down", paused: "paused" }[frame.nodes.get(owner).status] ?? "not in the ring"}`;
  if (frame.cut.has(`${node}>${owner}`)) return `${owner} was cut off`;
  if (model.metric === "xor" && model.nodes.get(owner).keys.includes(key)) return null;
  // A server that joins looks for its neighbour, and not for itself.
  const isJoin = owner !== node && (joins || (model.metric === "xor" && model.nodes.get(node).positions[0] === key));
  const right = trueOwner(model, health.serving.filter(({ id }) => !isJoin || id !== node), key);
  return right === owner ? null : `${right} ${model.metric === "xor" ? "was nearer" : "came first"}`;
}

/** The named keys in the order of their positions, each with its `replicas` on running servers, the owner's first. */
export function storedKeys(model, health, history, event) {
  const known = [...history.named].filter(([, first]) => first.event <= event);
  const copies = new Map(known.map(([name]) => [name, []]));
  for (const id of new Set(model.live.map((mark) => mark.id))) {
    for (const { name, value } of model.nodes.get(id).stored) copies.get(name)?.push({ id, value, paused: !health.members.has(id) });
  }
  return known.map(([name, { position }]) => {
    const way = ({ id }) => Math.min(...model.nodes.get(id).positions.map((point) => distance(model.metric, position, point, model.bits)));
    const replicas = copies.get(name).sort((a, b) => way(a) - way(b));
    return { name, position, replicas };
  }).sort((a, b) => a.position - b.position);
}

/** Whether some keys have no running server that claims them. */
export function hasUnservedKeys(model, { claims, ringOf }) {
  const served = claims.filter((arc) => arc.served);
  const covers = (arc, key) => distance("clockwise", arc.from, key, model.bits) < arc.part * model.size;
  const continues = ({ id, position }, arc) => ringOf.get(arc.id) === ringOf.get(id) && covers(arc, position + 1);
  return !served.length || served.some((arc, i) => !continues(arc, served[(i + 1) % served.length]) && !served.some((other) => continues(arc, other)));
}
