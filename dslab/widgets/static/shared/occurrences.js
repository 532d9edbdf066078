// Finds the actions and replies that a condition names, as records whose fields its `where` can test.

/** @typedef {{trace: any, branch: any, frame: any, event: number}} Place an event of a run */
/** @typedef {Record<string, any>} Occurrence */

/**
 * Splits a write such as "x=1". A read has a key, and its value is null.
 * @param {unknown} command
 */
function splitCommand(command) {
  if (typeof command !== "string") return {};
  const [key, ...rest] = command.split("=");
  return { key: key.trim(), value: rest.length ? rest.join("=").trim() : null };
}

/**
 * Adds to an action's arguments what it acts on: a message, or the state of a node.
 * @param {Place} place
 * @param {Record<string, any>} action
 * @returns {Occurrence}
 */
function describeAction({ trace: { messages }, frame }, action) {
  const { message, node, command, client = "c1" } = action;
  if (message !== undefined) {
    return { ...action, type: messages.type(message), source: messages.from(message), target: messages.to(message) };
  }
  if (action.do !== "request") return { ...action, state: frame.nodes.get(node)?.state };
  const to = action.to ?? frame.nodes.get(client)?.state.contact;
  return { ...action, ...splitCommand(command), client, to, state: frame.nodes.get(to)?.state };
}

/**
 * The actions from `sinceUs` up to the event's instant that have this verb and these arguments.
 * @param {Place} place
 * @param {unknown[]} wanted the verb, and then any of its arguments
 * @param {number} sinceUs
 * @returns {Occurrence[]}
 */
export function findActions(place, [verb, ...values], sinceUs) {
  /** @param {number} us */
  const isInTime = (us) => sinceUs <= us && us <= place.trace.time(place.event);
  return (place.branch?.actions ?? [])
    .filter((action) => action.do === verb && isInTime(Math.round(action.at * 1000)))
    .filter((action) => values.every((value) => Object.values(action).includes(value)))
    .map((action) => describeAction(place, action));
}

/**
 * The reply that a client gets at the event, if it answers one of the commands, or if none is named.
 * @param {Place} place
 * @param {unknown[]} commands
 * @returns {Occurrence[]}
 */
export function findReplies({ trace, event }, commands) {
  if (trace.kind(event) !== "complete") return [];
  const client = trace.node(event);
  const { number, result } = trace.detail(event);
  const { command, to } = trace.frameAt(event - 1).ops.find((op) => op.client === client && op.number === number) ?? {};
  if (commands.length && !commands.includes(command)) return [];
  return [{ client, to, command, result, ...splitCommand(command) }];
}
