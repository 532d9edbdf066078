// Versions, quorums and repairs as plain records: whatever shows `versions`, `siblings`, `reads` or `writes`. No drawing here.

import { isMap } from "../panels/causes.js";
import { clockText, listText, valueText } from "../shared/format.js";

const STORES = ["versions", "siblings", "hints"];
const REQUESTS = ["reads", "writes"];
const MOST_CALLS = 24;

const showsAny = (spec, id, names) => names.some((name) => (spec.fields?.[id] ?? []).includes(name));
const listed = (value) => (Array.isArray(value) ? value : isMap(value) ? Object.keys(value) : []).map(String);

/** The nodes that keep versions. */
export function storesOf(spec) {
  return (spec.servers ?? []).filter((id) => showsAny(spec, id, STORES));
}

/** A version as a record: [counter, writer], a number, a vector {node: counter}, or {time: µs, writer: any}; null for none. */
export function versionOf(value) {
  if (Number.isInteger(value)) return { vector: null, counter: value, by: "", text: String(value) };
  if (Array.isArray(value) && Number.isInteger(value[0])) {
    const by = value[1] === undefined || value[1] === null ? "" : valueText(value[1]);
    return { vector: null, counter: value[0], by, text: by ? `[${value[0]}, '${by}']` : String(value[0]) };
  }
  if (!isMap(value)) return null;
  if (Number.isInteger(value.time)) return { vector: null, timed: true, counter: value.time, by: Object.keys(value).sort()[0], text: `${clockText(value.time)} s` };
  const parts = Object.entries(value).filter(([name, count]) => name !== "@" && Number.isInteger(count) && count > 0).sort(([a], [b]) => (a < b ? -1 : 1));
  return { vector: Object.fromEntries(parts), counter: 0, by: "", text: parts.length ? valueText(Object.fromEntries(parts)) : "none" };
}

/** -1, 0 or 1 as one version is before, equal to or after the other; null where neither knows of the other. */
export function versionOrder(a, b) {
  if (!a || !b) return a ? 1 : b ? -1 : 0;
  if (a.vector || b.vector) {
    if (!a.vector || !b.vector) return null;
    const names = [...new Set([...Object.keys(a.vector), ...Object.keys(b.vector)])];
    const more = names.some((name) => (a.vector[name] ?? 0) > (b.vector[name] ?? 0));
    const less = names.some((name) => (a.vector[name] ?? 0) < (b.vector[name] ?? 0));
    return more && less ? null : more ? 1 : less ? -1 : 0;
  }
  return Math.sign(a.counter - b.counter) || (a.by < b.by ? -1 : Number(a.by > b.by));
}

const pairOf = (item) => (Array.isArray(item) ? { version: versionOf(item[0]), value: item[1] ?? null } : null);

function heldBy({ versions, siblings }, key) {
  const several = isMap(siblings) && Array.isArray(siblings[key]) ? siblings[key] : null;
  const found = several ?? (isMap(versions) && versions[key] !== undefined ? [versions[key]] : []);
  return found.map(pairOf).filter((item) => item && item.version);
}

function hintsAt({ hints }, key) {
  if (!isMap(hints)) return [];
  return Object.entries(hints).flatMap(([home, kept]) => {
    const item = isMap(kept) ? kept[key] : undefined;
    const pairs = Array.isArray(item) && Array.isArray(item[0]) && Array.isArray(item[0][0]) ? item : [item];
    return pairs.map(pairOf).filter(Boolean).map((pair) => ({ home, ...pair }));
  });
}

/** All keys that anybody keeps or asks for, in order. */
export function keysOf(frame) {
  const found = new Set();
  for (const { fields } of frame.nodes.values()) {
    for (const name of ["versions", "siblings"]) if (isMap(fields[name])) for (const key of Object.keys(fields[name])) found.add(key);
    if (isMap(fields.hints)) for (const kept of Object.values(fields.hints)) for (const key of listed(isMap(kept) ? kept : [])) found.add(key);
    for (const name of REQUESTS) if (isMap(fields[name])) for (const call of Object.values(fields[name])) if (isMap(call) && typeof call.key === "string") found.add(call.key);
  }
  return [...found].sort();
}

const knownStarts = new WeakMap();

const knownChanges = new WeakMap();

/** Each event at which a replica's siblings or the network's cuts change: its time, and the values that each replica then holds. */
export function holdingsOverTime(trace, spec) {
  if (!knownChanges.has(trace)) {
    const matters = (i) => ["partition", "heal", "cut"].includes(trace.kind(i)) || trace.patch(i).some(([field]) => field === "siblings");
    knownChanges.set(trace, Array.from({ length: trace.n }, (_, i) => i).filter(matters).map((event) => {
      const { nodes, cut } = trace.frameAt(event);
      const valuesIn = (fields) => Object.keys(fields.siblings ?? {}).flatMap((key) => heldBy(fields, key)).map(({ value }) => value).sort();
      return { event, ms: trace.time(event) / 1000, isCut: cut.size > 0, held: storesOf(spec).map((id) => valuesIn(nodes.get(id)?.fields ?? {})) };
    }));
  }
  return knownChanges.get(trace);
}

const heardBy = (call, kind) => (kind === "reads" ? Object.keys(isMap(call.answers) ? call.answers : {}) : listed(call.acks));

// Where each read and write was first shown, and whom it had heard when it was done: {"node name kind": {start, end, quorum}}.
function startsOf(trace) {
  if (knownStarts.has(trace)) return knownStarts.get(trace);
  const found = new Map();
  for (let i = 0; i < trace.n; i++) {
    for (const change of trace.patch(i)) {
      if (!REQUESTS.includes(change[0]) || change.length !== 2 || !isMap(change[1])) continue;
      for (const [name, call] of Object.entries(change[1])) {
        const id = `${trace.node(i)} ${name} ${change[0]}`;
        if (!found.has(id)) found.set(id, { start: i, quorum: null });
        if (call?.state === "done") found.get(id).end ??= i;
        const writesBack = change[0] === "reads" && listed(call?.repairs).length > 0;      // it has chosen, but is not done
        if (call?.state === "done" || writesBack) found.get(id).quorum ??= heardBy(call, change[0]);
      }
    }
  }
  knownStarts.set(trace, found);
  return found;
}

function callOf({ node, name, kind, call, start, end, quorum }, replicas) {
  const asked = listed(call.asked);
  const answers = isMap(call.answers) ? call.answers : {};
  const heard = heardBy(call, kind);
  const counted = call.state === "done" && quorum ? heard.filter((id) => quorum.includes(id)) : heard;
  const repairs = listed(call.repairs);
  const version = versionOf(call.version);
  const cells = replicas.map((id) => {
    const told = pairOf(answers[id]);
    const state = heard.includes(id) ? "accepted" : asked.includes(id) ? "promised" : "open";
    return { id, state, told: kind === "reads" ? told : null, repaired: repairs.includes(id), late: heard.includes(id) && !counted.includes(id) };
  });
  const newest = cells.reduce((best, { told }) => (told && versionOrder(told.version, best) === 1 ? told.version : best), null);
  for (const cell of cells) cell.behind = Boolean(cell.told) && versionOrder(cell.told.version, newest) === -1;
  const need = Number.isInteger(call.need) ? call.need : null;
  return {
    at: node.id, status: node.status, name, kind, start, end, asked, heard, counted, repairs, cells, need, version, value: call.value ?? null, key: String(call.key ?? ""),
    state: typeof call.state === "string" ? call.state : "going", n: asked.length || replicas.length,
  };
}

/** What the replicas hold of one key, the newest reads and writes of it, and what their quorums share. */
export function quorumModel(trace, frame, spec, wanted = null, most = 3) {
  const keys = keysOf(frame);
  const starts = startsOf(trace);
  const all = [...frame.nodes.values()].flatMap((node) => REQUESTS.flatMap((kind) => Object.entries(isMap(node.fields[kind]) ? node.fields[kind] : {})
    .filter(([, call]) => isMap(call)).slice(-MOST_CALLS).map(([name, call]) => ({ node, kind, name, call, start: -1, ...starts.get(`${node.id} ${name} ${kind}`) }))));
  const newest = all.reduce((best, item) => (item.start > (best?.start ?? -1) ? item : best), null);
  const key = keys.includes(wanted) ? wanted : typeof newest?.call.key === "string" ? newest.call.key : keys[0] ?? null;
  const mine = all.filter(({ call }) => String(call.key ?? "") === key).sort((a, b) => a.start - b.start);
  const homes = new Set(mine.flatMap(({ call }) => listed(call.asked)));
  const replicas = storesOf(spec).map((id) => frame.nodes.get(id)).filter(Boolean)
    .map(({ id, status, fields }) => ({ id, status, held: heldBy(fields, key), hints: hintsAt(fields, key) }))
    .filter(({ id, held, hints }, _, rows) => rows.length <= 7 || homes.has(id) || held.length || hints.length);
  const versions = replicas.flatMap(({ held }) => held.map(({ version }) => version));
  for (const { held } of replicas) for (const item of held) item.newest = !versions.some((other) => versionOrder(other, item.version) === 1);
  const ids = replicas.map(({ id }) => id);
  const calls = mine.slice(-most).map((item) => callOf(item, ids));
  const read = calls.findLast(({ kind }) => kind === "reads") ?? null;
  const write = calls.findLast((call) => call.kind === "writes" && (!read || call.start < read.start)) ?? null;
  const shared = read?.state === "done" && write?.state === "done" && !(write.end > read.start) ? read.counted.filter((id) => write.counted.includes(id)) : [];
  return { keys, key, replicas, calls, hidden: mine.length - calls.length, read, write, shared, split: replicas.some(({ held }) => held.length > 1) };
}

/** What the quorums, or the versions, come to: a sentence. */
export function quorumSentence({ key, replicas, read, write, shared, split }) {
  if (key === null) return "No client has written or read a key yet.";
  if (read?.state === "failed" || write?.state === "failed") {
    const call = read?.state === "failed" ? read : write;
    return `The ${call.kind === "reads" ? "read" : "write"} failed: ${call.heard.length} of ${call.need ?? call.n} ${call.kind === "reads" ? "replied" : "confirmed it"} in time.${call.kind === "writes" && call.heard.length ? " The replicas that stored the value still hold it." : ""}`;
  }
  const hasOlder = ({ held }) => held.some((one) => held.some((other) => one.version?.vector && versionOrder(one.version, other.version) === -1));
  if (split && replicas.some(hasOlder)) return `${replicas.find(hasOlder).id} keeps an old version even though it has a newer one.`;
  if (split) return "These versions are siblings: neither is newer than the other. Both are kept until a client merges them.";
  if (read && write && read.state === "done" && write.state === "done") {
    if (write.end > read.start) return "The read began before the write was complete, so their quorums alone guarantee nothing.";
    const late = [read, write].some(({ heard, counted }) => heard.length > counted.length);
    if (shared.length && late) return `${listText(shared)} ${shared.length === 1 ? "is" : "are"} in both quorums. Late replies do not count.`;
    if (shared.length) return `${listText(shared)} stored the write of \`${valueText(write.value).slice(0, 40)}\` and replied to the read.`;
    const sum = read.need !== null && write.need !== null && read.need + write.need <= read.n ? ` ${read.need} + ${write.need} does not exceed ${read.n}.` : "";
    if (late) return `No replica is in both quorums.${sum} Late replies do not count.`;
    return `No replica that replied to the read has confirmed the write.${sum}`;
  }
  const going = [write, read].filter((call) => call?.state === "going").sort((a, b) => b.start - a.start)[0];
  if (going && going.status !== "up") return `The ${going.kind === "reads" ? "read" : "write"} has stopped, because ${going.at} is ${going.status === "crashed" ? "down" : going.status}.`;
  if (going) return `The ${going.kind === "reads" ? "read" : "write"} is waiting: ${going.heard.length} of ${going.need ?? going.n} ${going.heard.length === 1 ? "has" : "have"} ${going.kind === "reads" ? "replied" : "stored it"}.`;
  const stale = replicas.filter(({ held }) => held.length > 0 && !held.some((item) => item.newest)).map(({ id }) => id);
  const someDown = replicas.some(({ id, status }) => status === "crashed" && stale.includes(id));
  if (stale.length) return `${listText(stale)} ${someDown ? "last held" : stale.length === 1 ? "holds" : "hold"} an older version.`;
  return replicas.some(({ held }) => held.length) ? "Every replica that has this key holds its newest version." : "No replica holds this key.";
}
