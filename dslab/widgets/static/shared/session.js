// The browser's side of the conversation with Python: traits in, commands out, one cursor.

import { speedState } from "../time/pace.js";
import { branchUntil, followQuestion } from "./asking.js";
import { createForesight } from "./foresight.js";
import { createRequests } from "./requests.js";
import { decodeChunk, assembleTrace, traceUntil, withWords } from "./trace.js";
/** @import { Store } from "./context.js" */

const CURSOR_EVERY_MS = 250;
const SIGN_AFTER_MS = 100;
const MAX_RUN_US = 120_000_000;
const LOOK_AHEAD = 0.25;

// The same chunk may arrive again: after it was foreseen, or when a page catches up.
function sameBytes(one, other) {
  if (one === other) return true;
  if (!one?.buffer || one.byteLength !== other?.byteLength) return false;
  const [a, b] = [one, other].map((view) => new Uint8Array(view.buffer, view.byteOffset, view.byteLength));
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** The chunks of a branch and its ancestors, each decoded once. */
function chunkReader(model) {
  const decoded = new Map();

  function chunkOf(id) {
    const bytes = model.get("chunks")[id];
    const known = decoded.get(id);
    const words = model.get("_words")?.[id];
    const bare = known && sameBytes(known.bytes, bytes) ? known.bare : decodeChunk(bytes);
    const chunk = bare === known?.bare && sameBytes(known.words, words) ? known.chunk : withWords(bare, words);
    decoded.set(id, { bytes, words, bare, chunk });
    return chunk;
  }

  return (branches, id) => {
    const chunks = {};
    const named = (name) => branches.find((branch) => branch.id === name);
    for (let item = named(id); item; item = named(item.parent)) chunks[item.id] = chunkOf(item.id);
    return chunks;
  };
}

/** Listens to events of the model; returns a function that stops it. */
function listenTo(model, handlers) {
  for (const [event, handler] of Object.entries(handlers)) model.on(event, handler);
  return () => Object.entries(handlers).forEach(([event, handler]) => model.off?.(event, handler));
}

/** Whether the model has anything to draw that it did not have at the last `read()`. Digests are not drawn, and lanes follow from the rest. */
function newsOf(model) {
  const look = () => [model.get("spec"), JSON.stringify([
    model.get("prediction"), model.get("feedback"), model.get("branches").map((branch) => ({ ...branch, digest: null, lanes: Boolean(branch.lanes) })),
  ]), ...Object.values(model.get("chunks"))];
  let known = [];
  return { read: () => { known = look(); }, any: () => look().some((value, i) => !sameBytes(value, known[i])) };
}

/** A long run comes without words and verdicts. Python is asked for them once it is drawn; `done` hears that it has answered. */
function createLook(model, win, requests, on, done) {
  let timer = 0;
  let stopped = false;

  async function ask() {
    const reply = await requests.command("look");
    timer = 0;
    if (stopped) return;
    if (reply.ok) soon();        // a cell may have changed the run meanwhile
    else on.refused(reply.error);
    done();
  }

  function soon() {
    if (!timer && requests.live() && model.get("branches")?.some((branch) => branch.pending)) timer = win.setTimeout(ask, SIGN_AFTER_MS);
  }

  function stop() {
    stopped = true;
    win.clearTimeout(timer);
  }

  soon();
  return { soon, waits: () => timer !== 0, stop };
}

/**
 * Python sends the rest of the run when it has the prediction. Until then, the latest move forwards waits here.
 * It also waits while the run is `unjudged()`, or it might pass a violation.
 */
function createWaitingMove(model, command, on, unjudged) {
  const late = () => model.get("prediction")?.choice && !model.get("feedback");
  let waiting = null;
  let asked = false;

  // A trait can get lost on its way, and nobody is told. A command is answered, or known to have failed.
  async function ask() {
    asked = true;
    const reply = await command("predict", { prediction: model.get("prediction") });
    asked = false;
    if (!late()) return;
    waiting = null;
    on.refused(reply.error ?? "The rest of the run did not arrive. Run this cell again.");
  }

  function forwards(move) {
    waiting = late() || unjudged() ? move : null;
    if (!waiting) move();
    else if (late() && !asked) ask();
  }

  return { forwards, resume: () => waiting && forwards(waiting), cancel: () => { waiting = null; } };
}

/** A run goes on as one watches it. */
function createExtension(model, store, requests, on) {
  const asked = new Map();
  let extending = 0;

  /** Ask for more of the run when the playhead nears its computed end; once per end, and never without bound. */
  function lookAhead() {
    const until = store.branch.until_us ?? store.trace.endUs;
    if (asked.get(store.branch.id) === until || store.cursor.time_us < until * (1 - LOOK_AHEAD) || !mayExtend()) return;
    asked.set(store.branch.id, until);
    extend();
  }

  const mayExtend = () => requests.live() && !model.get("spec").recorded && !store.branch.truncated && (store.branch.until_us ?? store.trace.endUs) < MAX_RUN_US;

  /** Ask for more of the run; resolves with whether there will be any. */
  async function extend() {
    if (!mayExtend()) return false;
    const { id } = store.branch;
    const until = store.branch.until_us ?? store.trace.endUs;
    extending += 1;
    const reply = await requests.command("extend", { branch: id, until_us: Math.min(MAX_RUN_US, until + Math.max(2_000_000, Math.round(until / 2))) });
    extending -= 1;
    if (!reply.ok) on.refused(reply.error);
    const longer = reply.ok && (model.get("branches") ?? []).some((branch) => branch.id === id && branch.until_us > until);
    if (longer) asked.delete(id);      // after an undo, a branch of this name may end there again
    return longer;
  }

  return { lookAhead, extend, mayExtend, extending: () => extending > 0 || Boolean(model.get("spec").live?.growing) };
}

/** Digests take as long as a run, so Python is asked for them once the rest is drawn; never for those of long runs. */
function createDigests(model, win, store, requests, on) {
  let timer = 0;
  const stop = () => win.clearTimeout(timer);

  function read() {
    const digests = new Map(model.get("branches").map(({ id, digest }) => [id, digest]));
    for (const branch of store.branches) branch.digest = digests.get(branch.id);
    on.signed?.();
    stop();
    if (model.get("branches").some(({ digest, long }) => digest === null && !long)) timer = win.setTimeout(() => requests.post("sign"), SIGN_AFTER_MS);
  }

  return { read, stop };
}

/** What a lab of an observed run is drawn for. */
const castOf = ({ system, shown_as, start_us, live }) => JSON.stringify([system, shown_as, start_us, live.round]);

/** Whether a run has come that uses a service which is not drawn, or an observed one with another cast. */
function isOutgrown(spec, model) {
  const next = model.get("spec");
  return spec.live ? castOf(next) !== castOf(spec) : next.servers.length > spec.servers.length;
}

/** @returns {Store} */
function firstStore(model, spec) {
  const cursor = model.get("cursor") ?? {};
  return {
    branches: model.get("branches") ?? [], branch: null, trace: null, selection: model.get("selection") ?? null,
    cursor: { branch: cursor.branch ?? "A", time_us: cursor.time_us ?? spec.start_us ?? 0, event: cursor.event ?? null },
    round: 0, playing: 0, ...speedState(spec.speed), layout: "wide", causalOnly: false, locked: false, asking: false, feedback: null,
  };
}

/** Up to when each branch has been on show. */
export function createSeen() {
  const times = new Map();
  const until = (branch) => times.get(branch) ?? 0;
  let before = null;
  return {
    until, clear: () => times.clear(),
    /** After an undo, the next branch gets the name of one that is gone. */
    keepOnly(branches) {
      for (const id of times.keys()) if (!branches.some((branch) => branch.id === id)) times.delete(id);
    },
    note({ branch, time_us }) {
      before = { branch, us: until(branch) };
      times.set(branch, Math.max(before.us, Math.floor(time_us)));
    },
    takeBack: () => before && times.set(before.branch, before.us),
  };
}

/** @typedef {Readonly<ReturnType<typeof createSession>>} Session */

/** Reads the model's traits into `store`, remembers what was seen, and sends commands. */
export function createSession(model, win, on) {
  const spec = model.get("spec");
  const store = firstStore(model, spec);
  const firstCursor = store.cursor;
  const foresight = createForesight(model, win, (what, args) => command(what, args));
  const chunksOf = chunkReader(foresight);
  const assembled = new Map();
  const seen = createSeen();
  const news = newsOf(foresight);
  let flushTimer = 0;
  let unsent = {};
  let destroyed = false;
  let stamp = model.get("cursor")?.stamp ?? 0;        // a Lamport clock: of all who move the cursor, Python and each view, the last one wins

  /** Show branch `id`, with its trace put together from its ancestors. */
  function openBranch(id) {
    const start = spec.start_us ?? 0;
    news.read();
    for (const name of ["properties", "live"]) spec[name] = model.get("spec")[name];      // all else is known from the beginning
    store.locked = Boolean(spec.predict) && !model.get("prediction")?.choice;
    store.branches = (foresight.get("branches") ?? []).map((item) => (store.locked ? branchUntil(item, start) : item));
    const branch = store.branches.find((item) => item.id === id) ?? store.branches[0];
    store.branch = branch;
    seen.keepOnly(store.branches);
    const trace = assembleTrace(store.branches, chunksOf(store.branches, branch.id), branch.id, spec);
    store.trace = store.locked ? traceUntil(trace, start) : trace;
    store.cursor = { ...store.cursor, branch: branch.id };
    placeCursor({ us: store.cursor.time_us });
  }

  const ready = (id) => Boolean(foresight.get("chunks")?.[id]) && (foresight.get("branches") ?? []).some((branch) => branch.id === id);

  /** The trace of another branch, or null where it may not be known yet. */
  function traceOf(id) {
    if (id === store.branch.id) return store.trace;
    if (store.asking || !ready(id)) return null;
    const chunks = chunksOf(store.branches, id);
    const known = assembled.get(id);
    if (known && Object.entries(chunks).every(([name, chunk]) => known.chunks[name] === chunk)) return known.trace;
    assembled.set(id, { chunks, trace: assembleTrace(store.branches, chunks, id, spec) });
    return assembled.get(id).trace;
  }

  /** Move the cursor; an event stands at its own time, a time at the last event before it. */
  function placeCursor({ us = undefined, event = undefined }) {
    const { trace } = store;
    const last = Math.max(store.branch.until_us ?? 0, trace.endUs);
    if (event !== undefined && event !== null) {
      const at = Math.max(0, Math.min(trace.n - 1, event));
      store.cursor = { branch: store.branch.id, event: at, time_us: trace.time(at) };
    } else {
      const time = Math.max(0, Math.min(last, us));
      store.cursor = { branch: store.branch.id, event: trace.eventAt(time), time_us: time };
    }
    followQuestion(store, spec, model.get("feedback"));
    seen.note(store.cursor);
  }

  /** Tell Python where the cursor or what the selection is: not while playing, and at most four times a second. */
  function share(name, value) {
    unsent[name] = value;
    if (store.playing || flushTimer) return;
    flushTimer = win.setTimeout(flush, CURSOR_EVERY_MS);
  }

  function flush(evenPlaying = false) {
    flushTimer = 0;
    if ((store.playing && !evenPlaying) || !Object.keys(unsent).length) return;
    for (const [name, value] of Object.entries(unsent)) model.set(name, value);
    unsent = {};
    model.save_changes();
  }

  const whereItStands = () => ({ ...store.cursor, time_us: Math.floor(store.cursor.time_us), stamp });

  function shareCursor() {
    stamp += 1;
    waitingMove.cancel();
    share("cursor", whereItStands());
  }

  const requests = createRequests(model, win, { cursor: whereItStands, busy: on.busy, ended: on.ended });
  const { command } = requests;
  const look = createLook(model, win, requests, on, () => waitingMove.resume());
  const waitingMove = createWaitingMove(model, command, on, () => store.branch.pending && look.waits());
  const digests = createDigests(model, win, store, requests, on);

  /** A verb at `atUs`: Python forks when that time, or later, was already on show. */
  function actionAt(verb, args, atUs = store.cursor.time_us) {
    const at = Math.floor(atUs);
    return { branch: store.branch.id, at_us: at, seen_us: Math.max(at, seen.until(store.branch.id)), verb, args };
  }

  async function act(verb, args, atUs) {
    const action = actionAt(verb, args, atUs);
    const sent = command("act", action);
    const branch = foresight.show(action);
    if (branch) on.cursor({ branch, time_us: store.cursor.time_us });
    const reply = await sent;
    foresight.forget();
    if (branch) onData();
    return reply;
  }

  function onCursor() {
    const next = model.get("cursor") ?? {};
    if (!(next.stamp > stamp) || isOutgrown(spec, model)) return;      // an echo, or what Python knew before it heard of the latest move
    if (!ready(next.branch)) return;      // its branch was lost on the way, and comes again
    stamp = next.stamp;
    delete unsent.cursor;
    if (next.branch !== store.cursor.branch || next.time_us !== Math.floor(store.cursor.time_us)) on.cursor(next);
  }

  // One message of Python changes several traits, and the first that is heard of draws them all.
  function onData() {
    if (destroyed) return;
    if (isOutgrown(spec, model)) return on.outgrown();
    onCursor();
    if (news.any()) on.data();
    look.soon();
    waitingMove.resume();
    digests.read();
  }

  const soon = () => win.queueMicrotask(onData);           // the same message may move the cursor to another branch
  const stopListening = listenTo(model, {
    "msg:custom": requests.onMessage, "change:cursor": onCursor,
    "change:selection": () => JSON.stringify(model.get("selection")) !== JSON.stringify(store.selection) && on.selection(model.get("selection")),
    "change:branches": soon, "change:chunks": soon, "change:spec": soon, "change:prediction": onData, "change:feedback": onData,
  });

  return {
    store, spec, live: requests.live(), isLive: requests.live, command, act, openBranch, placeCursor, forgetMove: seen.takeBack, shareCursor, share, flush, whereItStands,
    foresee: (intents) => destroyed || spec.live || foresight.prepare(() => intents().map(([verb, args]) => actionAt(verb, args))),
    startOver: () => startSessionOver(model, requests, firstCursor, { store, seen, openBranch, placeCursor, shareCursor }),
    readDigests: digests.read, traceOf, ready, hasNews: news.any, forwards: waitingMove.forwards, ...createExtension(model, store, requests, on),
    answer: () => model.get("prediction") ?? {},
    feedback: () => model.get("feedback") ?? null,
    setAnswer: (answer) => sendAnswer(model, waitingMove, answer),
    destroy() {
      destroyed = true;
      win.clearTimeout(flushTimer);
      for (const part of [digests, look, requests]) part.stop();
      foresight.forget();
      stopListening();
    },
  };
}

/** Gives Python the reader's prediction. A move that waited for an earlier one is dropped. */
function sendAnswer(model, waitingMove, answer) {
  waitingMove.cancel();
  model.set("prediction", answer);
  model.save_changes();
}

/** Goes back to the lab as its cell made it, and forgets what was seen. Without Python, only the cursor goes back. */
async function startSessionOver(model, requests, firstCursor, { store, seen, openBranch, placeCursor, shareCursor }) {
  const asks = requests.live() && !model.get("spec").recorded;
  const reply = asks ? await requests.command("start_over") : { ok: true };
  if (!reply.ok) return reply;
  const { branch, time_us } = asks ? model.get("cursor") : firstCursor;
  openBranch(branch);
  seen.clear();
  placeCursor({ us: time_us });
  shareCursor();
  store.round += 1;
  return reply;
}
