// Kafka at one frame, as plain data: each partition's replicas and readers, and the work that consumers have done.

import { valueText } from "../../shared/format.js";
import { fieldCount, fieldItems, fieldNames, nodesShownAs, fieldPairs, fieldRows } from "../fields.js";
/** @import { Frame, FrameNode } from "../../stage/types.js" */

/**
 * @typedef {{epoch: number, key: string, value: string, state: string}} KafkaEntry
 * @typedef {Record<"brokers" | "producers" | "consumers", FrameNode[]>} KafkaNodes
 * @typedef {ReturnType<typeof kafkaPartition>} KafkaPartition
 * @typedef {KafkaPartition["replicas"][number]} KafkaReplica
 * @typedef {KafkaPartition["groups"][number]} KafkaGroup
 */

export const TRANSACTION_MARKERS = ["commit", "abort"];
const ENTRY_STATES = ["open", "aborted", ...TRANSACTION_MARKERS];

/** @type {(row: any[]) => KafkaEntry} */
const kafkaEntry = ([epoch, key, value, state]) => ({
  epoch,
  key: valueText(key ?? ""),
  value: valueText(value ?? ""),
  state: ENTRY_STATES.includes(state) ? state : "",
});

/** @type {(a: KafkaEntry, b?: KafkaEntry) => boolean} */
export const isSameOrder = (a, b) => a.key === b?.key && a.value === b.value;

/**
 * @param {Frame} frame
 * @param {Record<string, any>} spec
 * @param {Map<string, number[]>} [events] see `workEvents`
 */
export function topicsAt(frame, spec, events = new Map()) {
  const [brokers, producers, consumers] = ["broker", "producer", "consumer"].map((word) =>
    nodesShownAs(frame, spec, word),
  );
  const names = [...new Set(brokers.flatMap(({ fields }) => fieldNames(fields.logs)))];
  names.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const partitions = names.map((name) => kafkaPartition(name, { brokers, producers, consumers }));
  const database = Object.fromEntries(consumers.flatMap(({ fields }) => fieldPairs(fields.database)));
  return { partitions, work: consumersWork(consumers, partitions, events), database: Object.entries(database) };
}

/**
 * Brokers may disagree. The word of the highest epoch counts, and within it the leader's own.
 * @param {string} name
 * @param {KafkaNodes} nodes
 */
function kafkaPartition(name, nodes) {
  const { brokers, producers } = nodes;
  /** @type {(node: FrameNode) => boolean} */
  const leads = ({ id, status, fields }) => status !== "crashed" && fields.leaders?.[name] === id;
  /** @type {(node: FrameNode) => number} */
  const epochAt = ({ fields }) => fieldCount(fields.epochs?.[name]) ?? -1;
  /** @type {(node: FrameNode) => number} */
  const standing = (node) => Number(leads(node)) + Number(node.status === "up");
  const [witness] = [...brokers].sort((a, b) => epochAt(b) - epochAt(a) || standing(b) - standing(a));
  const { leaders, in_sync: inSync, min_in_sync: needs } = witness.fields;
  const replicas = brokers
    .filter(({ fields }) => fields.logs?.[name])
    .map((broker) => ({
      id: broker.id,
      status: broker.status,
      leads: leads(broker),
      isInSync: fieldNames(inSync?.[name]).includes(broker.id),
      highWater: fieldCount(broker.fields.high_water?.[name]),
      log: fieldRows(broker.fields.logs[name]).map(kafkaEntry),
    }));
  const leader = replicas.find(({ id }) => id === leaders?.[name]);
  const acked = producers
    .flatMap(({ fields }) => fieldRows(fields.acked))
    .filter(([partition]) => String(partition) === name)
    .map((row) => placedOrder(row.slice(1)));
  // A real run says what is lost, because its logs are read later than its acknowledgements.
  const judges = brokers.filter(({ fields }) => "lost" in fields);
  const lost = judges.length
    ? fieldRows(judges.find(({ fields }) => fieldItems(fields.lost?.[name]).length)?.fields.lost[name]).map(placedOrder)
    : acked.filter((order) => !replicas.some(({ log }) => log.some((entry) => isSameOrder(order, entry))));
  const main = leader ?? replicas.toSorted((a, b) => b.log.length - a.log.length)[0];
  return {
    name,
    epoch: epochAt(witness),
    leader: leader?.id ?? null,
    needs: fieldCount(needs) ?? fieldCount(needs?.[name]) ?? 1,
    replicas,
    main,
    acked,
    lost,
    groups: readingGroups(name, nodes),
  };
}

/** @type {(row: any[]) => KafkaEntry & {offset: number}} */
const placedOrder = ([offset, key, value]) => ({ ...kafkaEntry([0, key, value]), offset: fieldCount(offset) ?? 0 });

/**
 * The groups that read a partition or have an offset in it. Two members may both believe that it is theirs.
 * @param {string} name
 * @param {KafkaNodes} nodes
 */
function readingGroups(name, { brokers, consumers }) {
  const members = consumers.filter(
    ({ status, fields }) => status !== "crashed" && fieldNames(fields.assigned).includes(name),
  );
  /** @type {Map<string, number | null>} */
  const offsets = new Map(members.map(({ fields }) => [fields.group ?? "", null]));
  for (const { fields } of brokers) {
    const isOfOneGroup = fieldCount(fields.committed?.[name]) !== null;
    const groups = isOfOneGroup ? { [consumers[0]?.fields.group ?? ""]: fields.committed } : fields.committed;
    for (const [group, own] of fieldPairs(groups)) {
      if (fieldCount(own?.[name]) !== null) offsets.set(group, Math.max(own[name], offsets.get(group) ?? 0));
    }
  }
  return [...offsets].sort().map(([group, committed]) => ({
    group,
    committed,
    readers: members
      .filter(({ fields }) => (fields.group ?? "") === group)
      .map(({ id, fields }) => ({ id, position: fieldCount(fields.positions?.[name]) ?? committed ?? 0 })),
  }));
}

/**
 * The events at which each consumer did its pieces of work. Their own lists do not say who came first.
 * @param {any} trace
 */
export function workEvents(trace) {
  /** @type {Map<string, number[]>} */
  const events = new Map();
  for (let event = 0; event < trace.n; event++) {
    const change = trace.statePatch(event).find(([name]) => name === "done");
    if (!change) continue;
    const length = (change.length > 2 ? change[1] : 0) + fieldItems(change.at(-1)).length;
    const own = events.get(trace.node(event)) ?? [];
    while (own.length < length) own.push(event);
    events.set(trace.node(event), own);
  }
  return events;
}

/**
 * All work in the order in which it was done. It `isRepeated` if the same group has done it before.
 * @param {FrameNode[]} consumers
 * @param {KafkaPartition[]} partitions
 * @param {Map<string, number[]>} events
 */
function consumersWork(consumers, partitions, events) {
  const work = consumers.flatMap(({ id, fields }) =>
    fieldRows(fields.done).map(([partition, offset, ...order], i) => {
      const stored = partitions.find(({ name }) => name === String(partition))?.main?.log[fieldCount(offset)];
      const entry = order.length > 1 ? kafkaEntry([0, ...order]) : (stored ?? kafkaEntry([0, "", "?"]));
      const place = JSON.stringify([fields.group, partition, offset, entry.value]);
      return { by: id, entry, place, event: events.get(id)?.[i] ?? 0, isRepeated: false };
    }),
  );
  const seen = new Set();
  for (const job of work.sort((a, b) => a.event - b.event)) {
    job.isRepeated = seen.has(job.place);
    seen.add(job.place);
  }
  return work;
}

/**
 * Whether a replica's entry is from an earlier epoch, and the leader lacks it.
 * @type {(partition: KafkaPartition, entry: KafkaEntry, offset: number) => boolean}
 */
export function divergesFromLeader({ leader, main, epoch }, entry, offset) {
  return leader !== null && entry.epoch < epoch && entry.epoch !== main.log[offset]?.epoch;
}

/**
 * The offsets in view: the newest, unless a loss or a reader is further back. The reader may have turned `pages`.
 * @param {KafkaPartition} partition
 * @param {number} room how many fit
 * @param {number} pages
 */
export function offsetWindow({ replicas, lost, groups }, room, pages) {
  const end = Math.max(0, ...replicas.map(({ log }) => log.length), ...lost.map(({ offset }) => offset + 1));
  const marks = [
    ...lost.map(({ offset }) => offset),
    ...groups.flatMap(({ committed, readers }) =>
      readers.map(({ position }) => Math.max(committed ?? 0, position - room + 2)),
    ),
  ];
  const pointers = groups.flatMap(({ committed, readers }) => [committed, ...readers.map(({ position }) => position)]);
  const last = Math.max(0, (pointers.includes(end) ? end + 1 : end) - room);
  const followed = Math.max(0, Math.min(last, ...marks.map((offset) => offset - 1)));
  const first = Math.max(0, Math.min(last, followed + pages * room));
  return {
    offsets: Array.from({ length: room }, (_, i) => first + i),
    end,
    hasEarlier: first > 0,
    hasLater: first < last,
  };
}
