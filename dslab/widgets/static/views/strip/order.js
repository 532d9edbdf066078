// Choosing the thread of the next step, and moving a step. Python runs the new order; see widgets/orders.py.

import { lockReason } from "../../lab/playback.js";
import { plainText } from "../../shared/format.js";
/** @import { Session } from "../../shared/session.js" */
/** @import { Shown } from "./types.js" */

const placesOf = (order, thread) => order.flatMap((name, i) => (name === thread ? [i] : []));
const threadOrder = (strip) => strip.moments.slice(1).map(({ thread }) => thread);

/** The order with the step at index `from` as near to `to` as it can be. It pushes the steps of its own thread along. */
export function movedOrder(order, from, to) {
  const own = placesOf(order, order[from]);
  const rank = own.indexOf(from);
  const at = Math.max(rank, Math.min(order.length - own.length + rank, to));
  const places = own.map((place, k) => (k === rank ? at : (k < rank ? Math.min : Math.max)(place, at + k - rank)));
  const others = order.filter((name) => name !== order[from]);
  return { at, rank, order: order.map((_, i) => (places.includes(i) ? order[from] : others.shift())) };
}

/**
 * @param {Session} session
 * @param {object} needs
 * @param {() => Shown} needs.shown
 * @param {(step: number) => void} needs.seek
 * @param {() => void} needs.pause
 * @param {(text: string) => void} needs.notice
 * @param {() => string | null} needs.fixed why the order cannot be changed
 */
export function createOrdering(session, { shown, seek, pause, notice, fixed }) {
  const { store } = session;
  let draft = null;              // the order that is being chosen step by step, and the last step that was chosen
  let queue = Promise.resolve();

  // A quick second click means the order that the first one makes.
  const inTurn = (work) => (...args) => {
    pause();
    queue = queue.then(() => work(...args));
    return queue;
  };

  async function open(order, discard) {
    const reply = fixed() ? { ok: false, error: `The order cannot be changed: ${fixed()}.` }
      : await session.command("order", { branch: store.branch.id, order, discard });
    if (reply.ok) session.openBranch(reply.branch);
    else notice(reply.error);
    return reply.ok;
  }

  async function choose(index) {
    const { strip, step } = shown();
    const { hindrance } = strip.moments[step].threads[index];
    if (hindrance) return notice(`${plainText(hindrance)}.`);
    const { name } = strip.threads[index];
    let drafting = draft?.branch === store.branch.id && draft.step === step;
    if (strip.moments[step + 1]?.thread !== name) {
      const kept = store.branches.map(({ id }) => id).filter((id) => !drafting || id !== draft.branch);
      if (!(await open([...threadOrder(strip).slice(0, step), name], drafting))) return;
      drafting = !kept.includes(store.branch.id);
    }
    draft = drafting ? { branch: store.branch.id, step: step + 1 } : null;
    seek(step + 1);
  }

  async function move(by, step = shown().step) {
    if (step === 0) return notice("First click the step that you want to move.");
    const before = threadOrder(shown().strip);
    const { order, at, rank } = movedOrder(before, step - 1, step - 1 + by);
    if (at === step - 1 && !fixed()) return notice(`No step of another thread comes ${by < 0 ? "before" : "after"} step ${step}.`);
    if (await open(order, false)) seek((placesOf(threadOrder(shown().strip), before[step - 1])[rank] ?? at) + 1);
  }

  async function startOver() {
    if (lockReason(store)) return notice(`Start over unavailable: ${lockReason(store)}.`);
    draft = null;
    notice((await session.startOver()).error ?? "");
  }

  return { choose: inTurn(choose), move: inTurn(move), startOver: inTurn(startOver) };
}
