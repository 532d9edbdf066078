// What the clients have asked for, and what they got.

import { valueText } from "./format.js";

/** @typedef {{client: string, command: any, status: "queued" | "waiting" | "done" | "failed" | "lost", result?: any}} Operation */

const recordsOfTrace = new WeakMap();

const turnsAway = (patch, { number }) => patch.some(([name, value]) => (name === "command" && value === null) || (name === "number" && value > number));

/** Every operation of a run, with the events at which it was asked for, sent, answered, or lost with its client. */
function operationRecords(trace) {
  const records = [];
  const clients = new Map();
  for (let event = 0; event < trace.n; event++) {
    const [kind, client, detail] = [trace.kind(event), trace.node(event), trace.detail(event) ?? {}];
    if (detail.ignored) continue;
    if (!clients.has(client)) clients.set(client, { queued: [], waiting: new Set(), byNumber: new Map() });
    const { queued, waiting, byNumber } = clients.get(client);
    const end = (record, outcome) => waiting.delete(Object.assign(record, { ended: event, outcome, result: detail.result }));
    // An operation that fails stays open in the history. Its client only stops working on it.
    for (const record of waiting) if (turnsAway(trace.patch(event), record)) end(record, "failed");
    if (kind === "request" || (kind === "invoke" && !queued.length)) {
      records.push({ client, command: detail.command, asked: event });
      queued.push(records.at(-1));
    }
    if (kind === "invoke") {
      const record = Object.assign(queued.shift(), { sent: event, number: detail.number });
      waiting.add(record);
      byNumber.set(detail.number, record);
    }
    if (kind === "complete" && byNumber.has(detail.number)) end(byNumber.get(detail.number), "done");
    if (kind === "crash") for (const record of [...waiting, ...queued.splice(0)]) end(record, "lost");
  }
  // A client of one's own may keep no history. Then nothing is known about its requests.
  const recording = new Set(records.filter((record) => record.sent !== undefined).map((record) => record.client));
  return records.filter((record) => recording.has(record.client));
}

/**
 * The operations as they stand after an event, the oldest first.
 * @returns {Operation[]}
 */
export function operationsAt(trace, event) {
  if (!recordsOfTrace.has(trace)) recordsOfTrace.set(trace, operationRecords(trace));
  return recordsOfTrace.get(trace).filter(({ asked }) => asked <= event).map(({ client, command, sent, ended, outcome, result }) => {
    if (ended <= event) return { client, command, status: outcome, result };
    return { client, command, status: sent <= event + 1 ? "waiting" : "queued" };      // a free client sends in the next event
  });
}

/** "waiting", "done", or the reply, such as "→ 5". A write whose reply only repeats its value is "done". */
export function operationOutcome({ command, status, result = null }) {
  if (status === "done" && result === null && /^\w+$/.test(valueText(command))) return "→ nothing";      // a read of a missing key
  const repeats = valueText(command).endsWith(`=${valueText(result)}`);
  const isTransaction = Number.isFinite(result?.timestamp) && (result.read || result.wrote);       // as in Spanner
  if (isTransaction) return `→ ${result.read ? Object.values(result.read).map((value) => valueText(value ?? "nothing")).join(", ") : "committed"} at ${Math.round(result.timestamp)}`;
  return status === "done" && result !== null && !repeats ? `→ ${valueText(result)}` : status;
}

/** @param {Operation} operation */
export const operationText = (operation) => `${valueText(operation.command)} ${operationOutcome(operation)}`;

/** The operation for whose reply a client waits, if any. */
export function awaitedOperation(frame, id) {
  return frame.nodes.get(id).fields.command === null ? undefined : frame.ops.findLast(({ client }) => client === id);
}

/** The first client that would send a request at once; the first of all if none would. */
export function freeClient({ clients = [] }, frame) {
  return clients.find((id) => frame.nodes.get(id).status === "up" && !awaitedOperation(frame, id)) ?? clients[0];
}

/** The argument of a request that names its client; the default is left out. */
export const fromClient = (client) => (client && client !== "c1" ? { client } : {});

/** The tooltip of a field for commands, if the protocol declares them. */
export const commandsHint = (spec) => (spec.commands ? `For example:\n${spec.commands.join("\n")}` : null);
