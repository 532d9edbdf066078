// Where the tab Code stands, and how it moves. Python replays the run and answers; see widgets/debugging.py.

/** @import { Context } from "../shared/context.js" */
/** @import { Link, Moves } from "./pieces.js" */

/** The statement at which an event opens: where it failed, or else its last change, best of what the stage shows. */
function mainCodeStep({ steps, node }, spec) {
  const lastChange = (counts) => steps.findLast(({ writes }) => writes.some(({ path, before, after }) => before !== after && counts(path[0].slice(1))));
  return steps.findLast(({ raised }) => raised) ?? lastChange((name) => spec.shows?.[node]?.includes(name)) ?? lastChange(() => true) ?? steps[0];
}

/** @param {Context} ctx @param {() => void} draw */
export function createCodeNavigation(ctx, draw) {
  const { store, spec } = ctx;
  const state = { shown: null, step: null, list: null, files: null, note: "Replaying the run line by line…", trail: [] };
  let loaded = { run: null, event: null };
  let queue = Promise.resolve();
  let following = false;

  /** The trace is assembled anew whenever Python adds to a run, such as its digest. That must not close a list. */
  const runKey = () => JSON.stringify([store.round, store.branch.id, store.branch.actions, store.trace.n]);

  /** Moves happen one after the other, so that none is lost or overtaken while Python works. */
  const queued = (move) => (...args) => {
    queue = queue.then(() => move(...args)).then(draw).catch((error) => ctx.notice(error.message));
  };

  // For a Python in the browser, null is not None. So no null is sent, and a None may arrive as undefined.
  function query(question) {
    const given = Object.entries(question).filter(([, value]) => value != null);
    return ctx.query("code", { branch: store.branch.id, question: Object.fromEntries(given) });
  }

  async function ask(question) {
    const reply = await query(question);
    if (!reply.ok) throw new Error(reply.error);
    return reply;
  }

  async function load(event, step = null) {
    const otherRun = loaded.run !== runKey();
    loaded = { run: runKey(), event };
    if (otherRun) Object.assign(state, { list: null, trail: [] });
    const reply = await query({ about: "event", event, step });
    state.shown = reply.ok ? reply : null;
    state.step = reply.ok ? reply.steps.find(({ id }) => step !== null && id >= step) ?? mainCodeStep(state.shown, spec) : null;
    state.note = reply.error;
    if (otherRun && state.files) state.files = (await query({ about: "source" })).blocks ?? null;
  }

  /** @param {Link} link */
  async function go({ event, step }) {
    const known = loaded.run === runKey() && state.shown?.steps.find(({ id }) => id === step);
    if (store.cursor.event !== event || store.playing) ctx.seek({ event });
    if (known) [state.step, loaded.event] = [known, event];
    else await load(event, step);
  }

  async function follow(link) {
    if (state.step && state.step.id !== link.step) state.trail.push({ event: state.shown.event, step: state.step.id });
    await go(link);
  }

  const find = async (question) => follow((await ask(question)).link);

  async function list(question) {
    state.list = { ...await ask(question), question };
    return state.list.moments;
  }

  /** The first click on a line of this event only goes there, because a list would displace its values. */
  async function hits(file, line) {
    const ran = state.shown?.steps.filter((step) => step.file === file && step.line <= line && line <= step.end) ?? [];
    const arrives = ran.length > 0 && !ran.includes(state.step) && !state.files;
    if (ran.length) state.step = ran[(ran.indexOf(state.step) + 1) % ran.length];
    if (arrives) state.list = null;
    else await list({ about: "hits", file, line, event: store.cursor.event });
  }

  async function writes(name, path, step) {
    const [last] = await list({ about: "writes", node: state.shown.node, path, step });
    if (last) await follow(last);
    else ctx.say(`No line has written to ${name} so far.`);
  }

  /** A place that never ran is shown in the whole source. */
  async function showPlace({ file, line, event }) {
    const { link } = await ask({ about: "place", file, line, event });
    state.list = null;
    if (link) return follow(link);
    await load(store.cursor.event);
    state.files = (await ask({ about: "source" })).blocks;
    return hits(file, line);
  }

  /** The statement before (-1) or after (1), which may belong to another event. */
  function neighbour(way) {
    if (!state.shown) return null;
    const { steps, event, previous, next } = state.shown;
    const step = steps[steps.indexOf(state.step) + way];
    if (step) return { event, step: step.id };
    return way < 0 ? previous : next;
  }

  async function stepBy(way) {
    const link = neighbour(way);
    if (link) await go(link);
    if (state.step) ctx.say(state.step.line ? `Line ${state.step.line}: ${state.step.source}` : state.step.function);
  }

  const isCurrent = () => loaded.run === runKey() && loaded.event === store.cursor.event;
  const catchUp = queued(() => {
    following = false;
    return isCurrent() || load(store.cursor.event);
  });

  /** During playback, the events that pass while Python works are left out. */
  function followCursor() {
    if (following || isCurrent()) return;
    following = true;
    catchUp();
  }

  /** @type {Moves} */
  const moves = {
    follow: queued(follow), writes: queued(writes), hits: queued(hits),
    assignment: queued((name) => find({ about: "assignment", name, step: state.step.id })),
    receiver: queued((step, target) => find({ about: "receiver", step, target })),
    turnList: queued((first) => list({ ...state.list.question, first })),
    closeList: queued(() => { state.list = null; }),
  };

  return {
    state, moves, followCursor, neighbour, find: queued(find), showPlace: queued(showPlace), stepBy: queued(stepBy),
    back: queued(() => state.trail.length && go(state.trail.pop())),
    listPrinted: queued(() => list({ about: "printed", event: store.cursor.event })),
    toggleSource: queued(async () => { state.files = state.files ? null : (await ask({ about: "source" })).blocks; }),
  };
}
