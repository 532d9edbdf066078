// What a ring of keys shows, as plain records: marks, arcs, lookups hop by hop with their reasons, keys that moved.
//
// Nothing is known of a protocol but the fields that "hash_ring" declares. A field that is missing, stale or of
// another shape is taken as absent: a student's class is drawn as far as it goes, and nothing here throws.

const FIELDS = new Set(["position", "tokens", "bits", "metric", "predecessor", "successors", "fingers", "buckets", "k", "keys", "lookups", "stored"]);
const UPSETS = new Set(["join", "leave", "crash", "restart", "pause", "resume", "partition", "heal", "cut", "mend"]);
const GONE = new Set(["absent", "left", "gone"]);
const MEMBER_EVENTS = new Set(["join", "leave", "crash", "restart", "start"]);
export const LOSSES = new Set(["crash", "leave"]);
const MOST_BITS = 512;
const SAFE_XOR_BITS = 31;
const NONE = [];

const isRecord = (value) => value !== null && typeof value === "object" && !Array.isArray(value);
const list = (value) => (Array.isArray(value) ? value : NONE);
const names = (value) => list(value).filter((item) => typeof item === "string");
const whole = (value) => (Number.isInteger(value) && value >= 0 ? value : null);
const name = (value) => (typeof value === "string" ? value : null);

/** Whether a system has a ring: some server shows how many bits a key has, and where on the ring it stands. */
export function hasRing(spec) {
  return (spec.servers ?? []).some((id) => {
    const shown = spec.fields?.[id] ?? NONE;
    return shown.includes("bits") && (shown.includes("position") || shown.includes("tokens"));
  });
}

/** How far from `from` to `to`: clockwise, or the exclusive or of both read as a number. */
export function distance(metric, from, to, bits) {
  if (metric === "xor") return bits <= SAFE_XOR_BITS ? (from ^ to) >>> 0 : Number(BigInt(from) ^ BigInt(to));
  const size = 2 ** bits;
  return (((to - from) % size) + size) % size;
}

/** A key as text: as it is while it is short, else its first digits in base 16. */
export function keyText(key, bits) {
  return bits <= 24 ? String(key) : `${BigInt(key).toString(16).padStart(Math.ceil(bits / 4), "0").slice(0, 6)}…`;
}

/** A distance as text: exact while it is short, else the power of two below it. */
export function distanceText(value) {
  return value < 1e6 ? String(value) : `2^${Math.floor(Math.log2(value))}`;
}

/** Length of the bar of a distance, 0 to 1, on a log scale: log2(d + 1) of m bits. */
export function barLength(value, bits) {
  return Math.min(1, Math.log2(value + 1) / bits);
}

// ---- one node -----------------------------------------------------------------------------------------------------

const read = new WeakMap();

/** What a node shows of a ring, from its fields; each part empty where it does not show it. */
export function dhtOf(fields) {
  if (!isRecord(fields)) return dhtOf(NO_FIELDS);
  if (read.has(fields)) return read.get(fields);
  const bits = Number.isInteger(fields.bits) && fields.bits > 0 && fields.bits <= MOST_BITS ? fields.bits : null;
  const size = bits === null ? 0 : 2 ** bits;
  const onRing = (value) => whole(value) !== null && value < size;
  const tokens = list(fields.tokens).filter(onRing);
  const found = {
    bits,
    metric: fields.metric === "xor" ? "xor" : "clockwise",
    positions: tokens.length ? tokens : onRing(fields.position) ? [fields.position] : NONE,
    predecessor: name(fields.predecessor),
    successors: names(fields.successors),
    alone: Array.isArray(fields.successors) && !names(fields.successors).length,
    fingers: list(fields.fingers).map((entry, i) => (Array.isArray(entry)
      ? { number: i, start: whole(entry[0]), node: name(entry[1]) } : { number: i, start: null, node: null })),
    buckets: Object.entries(isRecord(fields.buckets) ? fields.buckets : {}).map(([shared, nodes]) => ({ number: Number(shared), nodes: names(nodes) }))
      .filter(({ number }) => Number.isInteger(number)).sort((a, b) => a.number - b.number),
    k: whole(fields.k),
    keys: list(fields.keys).filter(onRing),
    stored: Object.entries(isRecord(fields.stored) ? fields.stored : {}).filter(([, item]) => onRing(list(item)[0]))
      .map(([key, [position, , value]]) => ({ name: key, position, value: String(value) })),
    lookups: Object.entries(isRecord(fields.lookups) ? fields.lookups : {}).map(([number, item]) => lookupIn(number, item, size)).filter(Boolean),
  };
  read.set(fields, found);
  return found;
}

const NO_FIELDS = {};

// It knows no neighbour, and has last looked up its own position. Any other server without a successor is a ring of its own.
const isJoining = (dht) => dht.alone && dht.fingers.every(({ node }) => node === null) && dht.lookups.length > 0 && dht.lookups.at(-1).key === dht.positions[0];

function lookupIn(number, item, size) {
  if (!isRecord(item) || whole(item.key) === null || item.key >= size) return null;
  return {
    number, key: item.key, path: names(item.path), asking: names(item.asking), owner: name(item.owner), queries: whole(item.queries),
    state: ["found", "failed", "refused"].includes(item.state) ? item.state : "going",
  };
}

/** Every node that a node knows: [{name, words, numbers}], the same node once; fingers first, then buckets, then successors. */
export function contactsOf(dht, self) {
  const known = new Map();
  const add = (node, words, number) => {
    if (node === null || node === self) return;
    if (!known.has(node)) known.set(node, { name: node, words, numbers: [] });
    if (known.get(node).words === words) known.get(node).numbers.push(number);
  };
  for (const { number, node } of dht.fingers) add(node, "finger", number);
  for (const { number, nodes } of dht.buckets) for (const node of nodes) add(node, "bucket", number);
  dht.successors.forEach((node, i) => add(node, "successor", i + 1));
  return [...known.values()];
}

// ---- the ring at one moment ---------------------------------------------------------------------------------------

/**
 * The ring of a frame: `marks` in the order of their positions, [{id, position, state}], a node with several tokens
 * once for each; `live`, those that run; `arcs` one for each of these, [{id, from, position, part}], `part` of the whole
 * ring; `nodes`, what each shows; `rest`, servers without a place. Of `before`, an earlier model, what still holds is kept.
 */
export function ringModel(frame, spec, before = null) {
  if (before !== null && before.servers === spec.servers && refreshed(before, frame)) return before;
  const nodes = new Map();
  const states = new Map();
  const rest = [];
  let bits = null;
  let metric = "clockwise";
  const raw = (spec.servers ?? NONE).map((id) => frame.nodes.get(id));
  for (const node of raw) {
    if (!node) continue;
    const dht = dhtOf(node.fields);
    nodes.set(node.id, dht);
    states.set(node.id, stateOf(node));
    if (bits === null && dht.bits !== null) ({ bits, metric } = dht);
    if (dht.bits === null || dht.bits !== bits || !dht.positions.length) rest.push(node.id);
  }
  for (const [id, dht] of nodes) if (isJoining(dht) && states.get(id) === "up") states.set(id, "joining");
  const apart = new Set(rest);
  const marks = [...nodes].filter(([id]) => !apart.has(id)).flatMap(([id, dht]) => dht.positions.map((position) => ({ id, position, state: states.get(id) })));
  marks.sort((a, b) => a.position - b.position);
  const live = marks.filter(({ state }) => state === "up");
  const size = 2 ** (bits ?? 1);
  const members = new Set(live.map(({ id }) => id)).size;
  return { servers: spec.servers, raw, bits: bits ?? 1, metric, size, nodes, states, rest, marks, live, members, arcs: arcsOf(live, size), version: (before?.version ?? 0) + 1 };
}

// Brings a model up to date where no node has moved, come or gone; false where it must be made anew.
function refreshed(model, frame) {
  const changed = [];
  for (let i = 0; i < model.raw.length; i++) {
    const node = frame.nodes.get(model.servers[i]);
    const old = model.raw[i];
    if (node === old) continue;
    if (!node || !old || stateOf(node) !== stateOf(old)) return false;
    const [dht, was] = [dhtOf(node.fields), dhtOf(old.fields)];
    if (dht.bits !== was.bits || dht.metric !== was.metric || isJoining(dht) !== isJoining(was) || !sameNumbers(dht.positions, was.positions)) return false;
    changed.push([i, node, dht, sameNumbers(dht.keys, was.keys)]);
  }
  for (const [i, node, dht, same] of changed) {
    model.raw[i] = node;
    model.nodes.set(node.id, dht);
    if (!same) model.version += 1;
  }
  return true;
}

const sameNumbers = (a, b) => a === b || (a !== undefined && a.length === b.length && a.every((value, i) => value === b[i]));

/** "up", "down" or "gone": whether a node runs, has failed, or is no member; one that has not found its place yet is "joining". */
export function stateOf(node) {
  if (GONE.has(node.status) || GONE.has(node.fields?.status)) return "gone";
  return node.status === "crashed" ? "down" : "up";
}

function arcsOf(live, size) {
  return live.map(({ id, position }, i) => {
    const before = live[(i + live.length - 1) % live.length].position;
    const length = live.length === 1 ? size : (position - before + size) % size;
    return { id, from: (before + 1) % size, position, part: length / size };
  });
}

/** Index in a list sorted by `position` of the mark that owns a key: the first at or after it, round the ring. */
export function ownerIndex(marks, key) {
  let low = 0;
  let high = marks.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (marks[middle].position < key) low = middle + 1;
    else high = middle;
  }
  return marks.length ? low % marks.length : -1;
}

/** How many keys each running mark holds, in the order of `model.live`; a server's tokens share out what it holds. */
export function loads(model) {
  const counts = new Array(model.live.length).fill(0);
  const alone = new Map(model.live.map(({ id }, i) => [id, i]));
  for (const [id, dht] of model.nodes) {
    if (!alone.has(id)) continue;
    if (dht.positions.length === 1) counts[alone.get(id)] += dht.keys.length;
    else for (const key of dht.keys) {
      const at = ownerIndex(model.live, key);
      counts[model.live[at].id === id ? at : alone.get(id)] += 1;
    }
  }
  return counts;
}

/** Where a node stands for a key: of several tokens the one that is nearest before it, or at it. */
export function positionFor(dht, key, metric) {
  if (dht === undefined || !dht.positions.length) return null;
  if (dht.positions.length === 1 || key === null) return dht.positions[0];
  return dht.positions.reduce((best, at) => (distance(metric, at, key, dht.bits) < distance(metric, best, key, dht.bits) ? at : best));
}

// ---- what happened up to here -------------------------------------------------------------------------------------

const histories = new WeakMap();

/**
 * A run as a ring sees it, read once: `lookups` with their hops, `moves` of keys from node to node, `changes` of who
 * is a member, the `keepers` of any key, whether any node is ever `placed`, and `versionAt(node, event)`, what a node showed after an event.
 * Also all `positions` that servers ever have, when each key was first `named` and any `firstStored`, the `upsets` from outside, and the `relinks` at which a successor changes.
 */
export function ringHistory(trace) {
  if (histories.has(trace)) return histories.get(trace);
  const found = readHistory(trace);
  histories.set(trace, found);
  return found;
}

function readHistory(trace) {
  const state = new Map();
  const versions = new Map();
  const open = new Map();
  const holders = new Map();
  const down = new Set();
  const has = (id, key) => !down.has(id) && dhtOf(state.get(id) ?? NO_FIELDS).keys.includes(key);
  const history = { lookups: [], moves: [], changes: [], keepers: new Set(), placed: false, positions: new Set(), named: new Map(), upsets: [], relinks: [], firstStored: Infinity, versionAt };
  const servers = new Set(trace.spec?.servers ?? NONE);
  for (let i = 0; i < trace.n; i++) {
    const node = trace.node(i);
    if (MEMBER_EVENTS.has(trace.kind(i)) && servers.has(node) && !trace.detail(i)?.ignored) {
      history.changes.push({ event: i, kind: trace.kind(i), node });
      if (LOSSES.has(trace.kind(i))) down.add(node);
      else down.delete(node);
      for (const lookup of open.get(node)?.values() ?? NONE) if (lookup.ended === null) Object.assign(lookup, { ended: i, state: "abandoned" });
    }
    if (UPSETS.has(trace.kind(i))) history.upsets.push(i);
    if (node === null) continue;
    const patch = trace.patch(i).filter(([field]) => FIELDS.has(field));
    if (!patch.length) continue;
    const old = state.get(node) ?? NO_FIELDS;
    const fields = { ...old };
    for (const change of patch) fields[change[0]] = change.length === 4 ? splicedList(fields[change[0]], change) : change[1];
    state.set(node, fields);
    if (!versions.has(node)) versions.set(node, []);
    versions.get(node).push([i, fields]);
    history.placed ||= dhtOf(fields).positions.length > 0;
    notePlaces(history, i, dhtOf(fields), dhtOf(old));
    if (list(fields.keys).length) history.keepers.add(node);
    if (fields.lookups !== old.lookups) followLookups(history, open, trace, node, i, fields);
    if (fields.keys !== old.keys) followKeys(history, holders, node, i, dhtOf(fields).keys, dhtOf(old).keys, has);
  }
  return history;

  function versionAt(node, event) {
    const rows = versions.get(node) ?? NONE;
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (rows[middle][0] <= event) low = middle + 1;
      else high = middle;
    }
    return dhtOf(low ? rows[low - 1][1] : NO_FIELDS);
  }
}

function splicedList(value, [, start, removed, items]) {
  const old = list(value);
  return [...old.slice(0, start), ...list(items), ...old.slice(start + removed)];
}

function notePlaces(history, event, now, old) {
  if (now.positions.length === 1) history.positions.add(now.positions[0]);
  if (now.keys.length) history.firstStored = Math.min(history.firstStored, event);
  if (now.successors[0] !== old.successors[0]) history.relinks.push(event);
  for (const item of now.stored) if (!history.named.has(item.name)) history.named.set(item.name, { event, position: item.position });
}

// A lookup is known by its node and number; one with another key, or that starts over, is a new one.
function followLookups(history, open, trace, node, i, fields) {
  if (!open.has(node)) open.set(node, new Map());
  const going = open.get(node);
  const { lookups, metric } = dhtOf(fields);
  for (const shown of lookups) {
    let lookup = going.get(shown.number);
    if (!lookup || lookup.key !== shown.key || (lookup.ended !== null && shown.state === "going")) {
      lookup = { node, number: shown.number, key: shown.key, begun: i, ended: null, state: "going", owners: [], path: NONE, asking: NONE, hops: [], steps: [], shown: "", joins: isJoining(dhtOf(fields)) };
      going.set(shown.number, lookup);
      history.lookups.push(lookup);
    }
    if (lookup.shown === JSON.stringify(shown)) continue;
    lookup.shown = JSON.stringify(shown);
    lookup.steps.push(i);
    grow(lookup, shown, trace, i, metric);
  }
}

// What an event adds: nodes that are asked, nodes on the path that were not seen being asked, the owner, the end.
function grow(lookup, shown, trace, i, metric) {
  const { hops } = lookup;
  const k = trace.message(i);
  const sender = trace.kind(i) === "deliver" && k !== null ? trace.messages.from(k) : null;
  // A lookup that counts its queries is derived from messages. Its path omits a sender that replies to an older lookup.
  const isDerived = shown.queries !== null;
  const told = hops.some((hop) => hop.name === sender) && (!isDerived || shown.path.includes(sender)) ? sender : null;
  const awaited = hops.findLast((hop) => hop.name === told && hop.answered === null);
  if (awaited) Object.assign(awaited, { answered: i, replied: trace.messages.sentEvent(k) });
  const missed = metric !== "xor" && hops.some((hop) => hop.role === "owner" && hop.answered !== null);      // the owner had no value
  const repeated = isDerived && shown.queries !== lookup.queries ? shown.asking.slice(-1).find((item) => lookup.asking.includes(item)) : undefined;
  let parent = told ?? (isDerived ? shown.path.at(-1) : metric === "xor" || missed ? hops.findLast((hop) => hop.answered !== null)?.name : lookup.path.at(-1)) ?? lookup.node;
  const round = 1 + (hops.findLast((hop) => hop.name === parent)?.round ?? 0);
  const at = told === null ? i : trace.messages.sentEvent(k);
  let added = 0;
  const add = (item, more) => {
    const again = hops.some((hop) => hop.name === item);
    const role = missed ? "replica" : metric !== "xor" && item === shown.owner && !more.walked ? "owner" : again ? "again" : "hop";
    hops.push({ name: item, role, parent: again && told === null ? lookup.node : parent, round: metric === "xor" ? round : round + added, event: i, told: added && metric !== "xor" ? i : at, again, answered: null, replied: null, found: null, lost: null, over: null, walked: false, asked: shown.asking.includes(item), ...more });
    added += 1;
    if (metric !== "xor") parent = item;
  };
  for (const item of appended(lookup.path, shown.path, lookup.node)) {
    const asked = hops.findLast((hop) => hop.name === item && !hop.walked);
    if (asked) asked.walked = true;
    else if (!isDerived) add(item, { walked: true });
  }
  if (repeated) {
    hops.findLast((hop) => hop.name === repeated).over ??= i;
    add(repeated, { repeats: repeated !== told });
  }
  for (const item of shown.asking) if (!lookup.asking.includes(item) && !hops.some((hop) => hop.name === item && hop.event === i)) add(item, {});
  for (const hop of hops) if (!shown.asking.includes(hop.name)) hop.over ??= i;      // the asker no longer waits for it
  Object.assign(lookup, { path: shown.path, asking: shown.asking, queries: shown.queries });
  const before = lookup.owners.at(-1)?.owner ?? null;
  if (shown.owner !== before && !missed) {
    lookup.owners.push({ event: i, owner: shown.owner });
    const lost = before !== null && hops.findLast((hop) => hop.name === before && hop.found !== null);
    if (lost) lost.lost = i;
    const isNamedByOther = metric !== "xor" && told !== null;
    if (shown.owner !== null && (shown.owner !== lookup.node || shown.asking.includes(shown.owner) || isNamedByOther)) {
      // On a ring the owner ends the route, even if the route has passed it before.
      const ends = metric === "xor" ? hops : hops.filter((hop) => hop === hops.at(-1) || hop.event === i);
      if (!ends.some((hop) => hop.name === shown.owner && hop.lost === null)) add(shown.owner, { answered: i });
      hops.findLast((hop) => hop.name === shown.owner).found = i;
    }
  }
  if (lookup.ended === null && shown.state !== "going") Object.assign(lookup, { ended: i, state: shown.state });
  if (lookup.ended === i && told !== null) for (const hop of hops) hop.overtaken = hop.answered === null && hop.over === i && !wasDropped(trace, hop, k);
}

function wasDropped({ messageColumns: { sentEvent, to, fate } }, hop, answer) {
  let k = answer;      // messages are numbered in the order of their sending
  while (sentEvent[k] >= hop.event) k -= 1;
  for (k += 1; sentEvent[k] <= hop.event; k++) if (sentEvent[k] === hop.event && to[k] === hop.name && fate[k] === "dropped") return true;
  return false;
}

// Another answer ended the lookup while this question was still open.
const isSpare = (hop) => hop.overtaken && !hop.awaited && !hop.walked && !hop.found;

// What a path has got since: the rest where the old one is its beginning (a path may come back), else what is new in it.
function appended(old, path, self) {
  const begins = old.every((item, i) => path[i] === item);
  const rest = begins ? path.slice(old.length) : path.filter((item) => !old.includes(item));
  return old.length || rest[0] !== self ? rest : rest.slice(1);
}

// A key that one node gets and another one held has moved; where nobody held it, it is new, and where somebody still has
// it, it is a copy.
function followKeys(history, holders, node, i, keys, old, has) {
  const now = new Set(keys);
  const had = new Set(old);
  const from = new Map();
  for (const key of now) {
    const held = holders.get(key) ?? NONE;
    if (held.includes(node)) continue;
    if (held.length && !had.has(key) && !held.some((id) => has(id, key))) from.set(held.at(-1), [...(from.get(held.at(-1)) ?? NONE), key]);
    holders.set(key, [...held, node]);
  }
  // the last who held a key stays known: what it hands over may be on its way
  for (const key of had) if (!now.has(key) && holders.get(key)?.length > 1) holders.set(key, holders.get(key).filter((item) => item !== node));
  for (const [source, moved] of from) history.moves.push({ event: i, from: source, to: node, keys: moved });
}

/** The lookups that had begun by an event, the one that has changed last at the end: the sentence tells of it. */
export function lookupsAt(history, event) {
  const until = (at) => at !== null && at <= event;
  return history.lookups.filter((lookup) => lookup.begun <= event).map((lookup) => {
    const hops = lookup.hops.filter((hop) => hop.event <= event).map((hop) => ({ ...hop, awaited: !until(hop.over), answered: until(hop.answered) ? hop.answered : null, found: until(hop.found) && !until(hop.lost) }));
    return {
      ...lookup, hops, id: idOf(lookup), state: until(lookup.ended) ? lookup.state : "going",
      owner: lookup.owners.findLast((item) => item.event <= event)?.owner ?? null,
      newest: lookup.steps.findLast(until),
    };
  }).sort((a, b) => a.newest - b.newest);
}

const idOf = (lookup) => `${lookup.node} ${lookup.begun} ${lookup.number}`;

/** The event at which a lookup gets its next hop or ends after `event`, or -1. */
export function nextOf(history, id, event) {
  const lookup = history.lookups.find((item) => idOf(item) === id);
  const events = lookup ? [...lookup.hops.map((hop) => hop.event), ...(lookup.ended === null ? NONE : [lookup.ended])] : NONE;
  return events.filter((at) => at > event).reduce((least, at) => (least < 0 || at < least ? at : least), -1);
}

// ---- why a hop went where it did ----------------------------------------------------------------------------------

/**
 * A hop with its reason: `left` (the distance from there to the key, null if unknown), `why`, and the `table`
 * from which it was chosen, if there was one.
 * @returns {{left: number | null, why: string, table?: Record<string, any>}}
 */
export function explainHop(lookup, hop, history) {
  const teller = history.versionAt(hop.parent, hop.told);
  const { bits, metric } = teller.bits === null ? history.versionAt(lookup.node, hop.event) : teller;
  const where = (id) => positionFor(history.versionAt(id, hop.event), lookup.key, metric);
  const here = where(hop.parent);
  const there = where(hop.name);
  const arrived = metric !== "xor" && (hop.found || hop.role === "owner" || hop.role === "replica");
  const left = there === null || bits === null ? null : arrived ? 0 : distance(metric, there, lookup.key, bits);
  const avoided = lookup.hops.filter((item) => item.event < hop.event && item.over <= hop.event && silent(lookup, item)).map((item) => item.name);
  if (isSpare(hop)) return { left, why: "the lookup ended without its answer" };
  if (hop.role === "replica") return { left, why: "no value so far, so the search for a replica continues" };
  if (hop.repeats) return { left, why: "asked again after no answer" };
  if (hop.role === "again") return { left, why: avoided.length ? `asked again, because ${avoided.at(-1)} did not answer` : "asked again" };
  if (lookup.joins && hop === lookup.hops[0]) return { left, why: `${lookup.node} joins through it` };
  const known = contactsOf(teller, hop.parent).map((item) => ({ ...item, position: where(item.name) })).filter((item) => item.position !== null);
  const contacts = known.filter((item) => !avoided.includes(item.name));
  const detour = metric !== "xor" && lookup.hops.findLast((item) => avoided.includes(item.name) && item.parent === hop.parent)?.name;
  if (here === null || there === null || bits === null) return { left, why: `named by ${hop.parent}` };
  const why = (metric === "xor" ? nearest : furthest)({ lookup, hop, here, there, bits, contacts, detour });
  return { left, why, table: { known, avoided, metric, bits, here, there } };
}

// Clockwise: the furthest contact that does not pass the key.
function furthest({ lookup, hop, here, there, bits, contacts, detour }) {
  const way = (position) => distance("clockwise", here, position, bits);
  const toKey = way(lookup.key);
  const chosen = contacts.find((item) => item.name === hop.name);
  const passes = (position) => way(position) > toKey || toKey === 0;
  const others = contacts.filter((item) => item.name !== hop.name);
  const better = others.filter((item) => !passes(item.position) && way(item.position) > way(there) && way(item.position) < toKey)
    .sort((a, b) => way(b.position) - way(a.position))[0];
  const link = chosen ? linkWords(chosen) : "choice";
  const word = `${hop.parent}'s ${link}`;
  if (detour) return `${detour} did not answer, so ${hop.parent} ${hop.role === "owner" ? "names the next server it knows of" : `tries ${chosen ? `its ${link}` : "another server"}`}`;
  if (hop.role === "owner" && way(there) < toKey) return `${hop.parent} names it as the owner`;
  if ((hop.found || hop.role === "owner") && way(there) >= toKey) return toKey === 0 ? `the key is at ${hop.parent} itself` : chosen ? `the key lies between ${hop.parent} and ${hop.name}` : `named by ${hop.parent} as the owner`;
  if (passes(there)) return `${word} lies past the key`;
  // Chord tries its fingers from the highest down, so a lower one that is out of date can lie nearer.
  const fingersBeforeKey = others.filter((item) => item.words === "finger" && !passes(item.position) && way(item.position) < toKey);
  const isHighest = chosen?.words === "finger" && !fingersBeforeKey.some((item) => item.numbers.at(-1) > chosen.numbers.at(-1));
  if (better?.words === "finger" && isHighest) return `${word} is its highest finger before the key, though ${linkWords(better)} is nearer`;
  if (better) return `${word} was chosen, though ${linkWords(better)} is nearer and not past the key`;
  return `${word} goes furthest without passing the key`;
}

// Exclusive or: the contact that is nearest to the key.
function nearest({ lookup, hop, there, bits, contacts, here }) {
  const far = (position) => distance("xor", position, lookup.key, bits);
  const others = contacts.filter((item) => item.name !== hop.name && item.name !== lookup.node);
  const nearer = others.filter((item) => far(item.position) < far(there)).length;
  const shared = sharedBits(there, lookup.key, bits);
  const rank = nearer ? `${ordinal(nearer + 1)} nearest to the key` : "nearest to the key";
  const of = others.length && contacts.some((item) => item.name === hop.name) ? ` among ${hop.parent}'s ${others.length + 1} contacts` : "";
  const closer = far(there) < far(here) ? "" : ` and is no nearer than ${hop.parent}`;
  return `${rank}${of}; it shares ${shared} of ${bits} leading bits${closer}`;
}

export const linkWords = (item) => (item.words === "successor" && item.numbers[0] === 1 ? "successor" : `${item.words} ${item.numbers.at(-1)}`);
const ordinal = (n) => `${n}${n % 100 > 10 && n % 100 < 14 ? "th" : ["th", "st", "nd", "rd"][n % 10] ?? "th"}`;

/** How many leading bits two keys share. */
export function sharedBits(a, b, bits) {
  const differing = distance("xor", a, b, bits);
  return differing === 0 ? bits : Math.max(0, bits - 1 - Math.floor(Math.log2(differing)));
}

/** A hop in one sentence, for those who hear it: "Hop 2: n606, n7's finger 8 goes furthest without passing the key; 127 left" */
export function hopSentence(lookup, index, history, bits) {
  if (index < 0) return `${lookup.node} asks for key ${keyText(lookup.key, bits)}`;
  const hop = lookup.hops[index];
  const { left, why } = explainHop(lookup, hop, history);
  const end = hop.found ? "found" : left === null ? "" : `${distanceText(left)} left`;
  return `${hopTitle(lookup, index)}: ${hop.name}, ${why}${end && `; ${end}`}${silent(lookup, hop) ? "; no answer" : ""}`;
}

/** A node that was asked and never answered before the lookup ended or went on. */
export function silent(lookup, hop) {
  return hop.answered === null && !hop.found && !hop.walked && !hop.awaited && !hop.overtaken;
}

const HOP_SIGNS = { owner: "=", again: "↺", replica: "?" };
const HOP_TITLES = { "×": "Failed hop", "=": "Owner", "↺": "Back", "?": "Replica", "–": "Not needed" };

/** A hop's number, or a sign for a step that does not count: naming the owner is no hop, nor is a question in vain. */
export function hopSign(lookup, index) {
  if (silent(lookup, lookup.hops[index])) return "×";
  if (isSpare(lookup.hops[index])) return "–";
  return HOP_SIGNS[lookup.hops[index].role] ?? String(countHops(lookup, index + 1));
}

export const countHops = (lookup, end = Infinity) => lookup.hops.slice(0, end).filter((hop) => hop.role === "hop" && !silent(lookup, hop) && !isSpare(hop)).length;
export const hopTitle = (lookup, index) => HOP_TITLES[hopSign(lookup, index)] ?? `Hop ${hopSign(lookup, index)}`;

// ---- the race -----------------------------------------------------------------------------------------------------

/**
 * Three ways to the same key from the same node, followed through the tables of this moment: each {name, basis, hops,
 * end}. `basis` tells whether the tables are those that the nodes show or what the positions would make of them; no
 * message is sent for it. `end` is "found", "stuck" (nothing leads on) or "loop".
 */
export function race(model, from, key) {
  const { live, bits } = model;
  if ([...model.nodes.values()].some((dht) => dht.positions.length > 1)) return NONE;
  const at = new Map(live.map(({ id, position }) => [id, position]));
  if (!at.has(from)) return NONE;
  const order = live.map(({ id }) => id);
  const rank = new Map(order.map((id, i) => [id, i]));
  const shows = (part) => live.some(({ id }) => model.nodes.get(id)[part].length > 0);
  const owner = order[ownerIndex(live, key)];
  const before = (id) => order[(rank.get(id) + order.length - 1) % order.length];
  const next = (id) => (shows("successors") ? model.nodes.get(id).successors.find((item) => at.has(item)) ?? null : order[(rank.get(id) + 1) % order.length]);
  const way = (a, b) => distance("clockwise", a, b, bits);

  function byFinger(id) {
    if (id === before(owner)) return owner;
    const contacts = shows("fingers") ? contactsOf(model.nodes.get(id), id).map((item) => item.name).filter((item) => at.has(item)) : idealFingers(id);
    const inside = contacts.filter((item) => way(at.get(id), at.get(item)) < way(at.get(id), key));
    return inside.length ? inside.reduce((best, item) => (way(at.get(id), at.get(item)) > way(at.get(id), at.get(best)) ? item : best)) : next(id);
  }

  function idealFingers(id) {
    return Array.from({ length: bits }, (_, i) => order[ownerIndex(live, (at.get(id) + 2 ** i) % model.size)]).filter((item) => item !== id);
  }

  const far = (id) => distance("xor", at.get(id), key, bits);
  const closest = order.reduce((best, id) => (far(id) < far(best) ? id : best));
  const byPrefix = (id) => {
    const shown = shows("buckets");
    const contacts = shown ? contactsOf(model.nodes.get(id), id).map((item) => item.name).filter((item) => at.has(item)) : idealBuckets(id);
    const best = contacts.reduce((least, item) => (least === null || far(item) < far(least) ? item : least), null);
    return best !== null && far(best) < far(id) ? best : null;
  };

  // One contact for each prefix length, the one that is nearest to the node itself.
  function idealBuckets(id) {
    const found = new Map();
    for (const other of order) {
      if (other === id) continue;
      const shared = sharedBits(at.get(id), at.get(other), bits);
      const held = found.get(shared);
      if (!held || distance("xor", at.get(id), at.get(other), bits) < distance("xor", at.get(id), at.get(held), bits)) found.set(shared, other);
    }
    return [...found.values()];
  }

  const basis = (part) => (shows(part) ? "from the tables shown" : "derived from positions");
  return [
    { name: "successors only", basis: basis("successors"), ...follow(from, owner, next, order.length) },
    { name: "fingers", basis: basis("fingers"), ...follow(from, owner, byFinger, order.length) },
    { name: "prefixes (xor)", basis: basis("buckets"), ...follow(from, closest, byPrefix, order.length) },
  ];
}

function follow(from, goal, step, most) {
  const hops = [];
  const seen = new Set([from]);
  for (let id = from; id !== goal;) {
    id = step(id);
    if (id === null || id === undefined) return { hops, end: "stuck", goal };
    hops.push(id);
    if (id !== goal && (seen.has(id) || hops.length > most)) return { hops, end: "loop", goal };
    seen.add(id);
  }
  return { hops, end: "found", goal };
}
