// Commands to Python, each matched with its reply. One that a broken connection left unanswered is repeated, and Python does it once.

import { reachPython } from "./kernel.js";

const BUSY_AFTER_MS = 300;

/** Why nothing can be changed in a recording, which may stand in a notebook or in a page of its own. */
export const NO_KERNEL = "this is a recording: run its cell in the notebook to try it";

/** `on.cursor()` goes with every command; `on.busy(true)` hears that one has to wait and `on.busy(false)` that none does, `on.ended(sentence)` that nobody answers. */
export function createRequests(model, win, on) {
  const waiting = new Map();
  const overdue = new Set();
  const posted = new Set();
  let nextId = Math.floor(Math.random() * 2 ** 48);      // other views and tabs talk to the same lab

  /** Send one command; resolves with Python's reply, also when that is a refusal. `tell` hears of progress until then. */
  function command(what, args = {}, tell = null) {
    if (!live) return Promise.resolve({ ok: false, error: `Unavailable: ${NO_KERNEL}.` });
    const id = nextId++;
    return new Promise((resolve) => {
      let heard = false;
      let busy = 0;
      const late = () => {
        overdue.add(id);
        on.busy(true);
      };
      const answer = (reply) => {
        heard = true;
        win.clearTimeout(busy);
        if (overdue.delete(id)) on.busy(overdue.size > 0);
        if (reply?.progress) return tell?.(reply.progress, id);
        waiting.delete(id);
        const wanted = [args.verb ?? what.replace("_", " "), args.args?.node].filter(Boolean).join(" ");
        return resolve(reply ?? { ok: false, error: ["extend", "predict", "look"].includes(what) ? "" : `This action was not carried out: ${wanted}.` });
      };
      const request = { id, do: what, cursor: on.cursor(), ...args };
      const send = (more = {}) => python.send({ ...request, ...more }, () => heard || python.unknown());
      waiting.set(id, { answer, send });
      if (what !== "foresee") busy = win.setTimeout(late, BUSY_AFTER_MS);
      tell?.({}, id);
      if (!python.isBehind()) send();
    });
  }

  // Once nobody answers any more, what still waits for an answer is taken back.
  const python = reachPython(model, (sentence) => {
    live = false;
    on.ended(sentence);
    for (const { answer } of [...waiting.values()]) answer(null);
  }, () => {
    for (const { send } of [...waiting.values()]) send({ again: true });
    posted.forEach(post);
  });
  let live = python !== null;

  /** Sends a command that has no reply, and may be done twice. */
  function post(what) {
    posted.add(what);
    if (live) python.send({ do: what }, () => posted.delete(what));
  }

  function onMessage(reply) {
    if (!python?.isBehind()) waiting.get(reply?.id)?.answer(reply);      // the traits that it speaks of may be missing
  }

  return { command, post, onMessage, live: () => live, stop: () => python?.stop() };
}
