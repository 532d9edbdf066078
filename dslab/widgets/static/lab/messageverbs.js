// Lists what the menu of a message offers at a moment.

import { pastMessageEntries } from "./pastverbs.js";
/** @import { Context } from "../shared/context.js" */
/** @import { MenuEntry } from "./servermenu.js" */

/**
 * The verbs that the lab allows for a message in flight. Any other message is edited where it stands.
 * @param {Context} ctx
 * @param {any} frame
 * @param {number} k
 * @returns {MenuEntry[]}
 */
export function messageEntries(ctx, frame, k) {
  const { trace } = ctx.store;
  const { held, due } = trace.motionAt(k, frame.event);
  const waitsAtReceiver = !held && due !== null && due < frame.time_us;
  if (!frame.flying.includes(k) || waitsAtReceiver) return pastMessageEntries(ctx, k);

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
  // On lanes, a drag can take its arrival into the past, which Deliver cannot.
  const edits = ctx.store.picture === "Lanes" && !held ? pastMessageEntries(ctx, k) : [];
  return [...entries.filter(({ id }) => ctx.spec.verbs.includes(id)), ...edits.filter(({ id }) => id === "earlier")];
}
