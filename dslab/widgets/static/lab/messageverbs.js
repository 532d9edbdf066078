// Lists what the menu of a message offers at a moment.

/** @import { Context } from "../shared/context.js" */
/** @import { MenuEntry } from "./servermenu.js" */

/**
 * The verbs that the lab allows for a message in flight. Any other message offers the way to its flight.
 * @param {Context} ctx
 * @param {any} frame
 * @param {number} k
 * @param {() => void} reopen opens the menu again
 * @returns {MenuEntry[]}
 */
export function messageEntries(ctx, frame, k, reopen) {
  const { trace } = ctx.store;
  const { held, due } = trace.motionAt(k, frame.event);
  const waitsAtReceiver = !held && due !== null && due < frame.time_us;
  if (!frame.flying.includes(k) || waitsAtReceiver) return flightEntries(ctx, k, reopen);

  /** @type {(verb: string, name: string, icon: string, key?: string) => MenuEntry} */
  const entry = (verb, name, icon, key) => ({
    id: verb,
    name,
    icon,
    key,
    why: ctx.reason(verb),
    intents: [[verb, { message: k }]],
    run: (answer) => ctx.send(verb, { message: k, ...answer }),
  });
  const entries = [
    entry("deliver", "Deliver", "check"),
    entry("drop", "Drop", "cross", "D"),
    held ? entry("release", "Release", "play", "H") : entry("hold", "Hold", "pausenode", "H"),
    { ...entry("delay", "Delay…", "hourglass"), asks: { argument: "by", label: "By, ms", value: 100 } },
    entry("duplicate", "Twice", "copy", "U"),
  ];
  return entries.filter(({ id }) => ctx.spec.verbs.includes(id));
}

/**
 * The item that moves the lab to the middle of a message's flight; none if that took no time.
 * @param {Context} ctx
 * @param {number} k
 * @param {() => void} reopen
 * @returns {MenuEntry[]}
 */
function flightEntries(ctx, k, reopen) {
  const { trace } = ctx.store;
  const sentUs = trace.messages.sentUs(k);
  const { due } = trace.motionAt(k, trace.messages.sentEvent(k));
  const endUs = Math.min(due ?? Infinity, trace.time(trace.messages.endEvent(k) ?? trace.n - 1));
  if (endUs <= sentUs) return [];

  function run() {
    ctx.seek({ us: Math.floor((sentUs + endUs) / 2) });
    reopen();
  }

  const does = "Goes to a moment when this message is on its way.";
  return [{ id: "flight", name: "Go to its flight", icon: "clock", does, why: null, run }];
}
