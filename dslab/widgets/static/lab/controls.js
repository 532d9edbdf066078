// The row for time: what each control does, and why it may be unavailable. Keys use the same controls.

import { speedState } from "../time/pace.js";
import { createTimeline } from "../time/timeline.js";
import { createTransport, nextSpeed } from "../time/transport.js";
import { lockReason } from "./playback.js";
import { relatedBranch } from "./twin.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Commands } from "./commands.js" */
/** @import { Playback } from "./playback.js" */

const RUNS_ON = new Set(["play", "next", "until"]);
const STEPS_ON = new Set(["step", "end"]);
const CHANGES = new Set(["fork", "bookmark", "undo", "redo", "heal", "rename", "pin", "delete"]);

/** @typedef {Readonly<ReturnType<typeof createControls>>} Controls */

/**
 * @param {Context} ctx
 * @param {object} needs
 * @param {Playback} needs.playback
 * @param {Commands} needs.commands
 * @param {() => string} needs.headline
 * @param {(branch: string | null) => void} needs.compare
 */
export function createControls(ctx, { playback, commands, headline, compare }) {
  const { store } = ctx;
  const { seek, play, pause, interesting, runUntil, forwards } = playback;
  const { ask, send, openBranch, acted } = commands;
  const go = {
    play: () => (store.playing ? pause() : forwards(() => play(1))), reverse: () => play(-1), replay: playback.replay,
    step: () => forwards(playback.step), stepback: () => seek({ event: store.cursor.event - 1 }),
    start: () => seek({ us: 0 }), end: () => forwards(playback.toEnd),
    next: () => forwards(() => interesting(1)), prev: () => interesting(-1),
    speed: setSpeed, faster: () => setSpeed(nextSpeed(store.speed, 1)), slower: () => setSpeed(nextSpeed(store.speed, -1)),
    over: startOver, undo: () => ask("undo"), redo: () => ask("redo"), heal: () => send("heal", {}),
    fork: () => ask("fork", { branch: store.branch.id, at_us: Math.floor(store.cursor.time_us) }),
    compare: () => compareBranch(),
    bookmark: () => ask("bookmark", { branch: store.branch.id, event: store.cursor.event, label: headline().slice(0, 24) }),
    until: runUntil, rename: (label) => ask("rename", { branch: store.branch.id, label }),
    pin: () => ask("pin", { branch: store.branch.id, pinned: !store.branch.pinned }), delete: () => ask("delete", { branch: store.branch.id }),
  };
  const timeline = createTimeline(ctx, {
    seek, branch: openBranch,
    move: (times) => ask("move", { branch: store.branch.id, times_us: times }),
  });
  const transport = createTransport(ctx, { go, reason: controlReason, timeline: timeline.el, atEnd: playback.atEnd });

  function controlReason(control) {
    if (store.locked && (RUNS_ON.has(control) || (STEPS_ON.has(control) && store.cursor.event === store.trace.n - 1))) return lockReason(store);
    if (ctx.noKernel && CHANGES.has(control)) return ctx.noKernel;
    if (ctx.spec.live && CHANGES.has(control)) return control === "heal" ? commands.reason(control) : ctx.spec.recorded;
    if (store.asking && (CHANGES.has(control) || control === "over")) return lockReason(store);
    if (control === "undo" && !acted() && !store.branches.some((branch) => branch.actions?.length)) return "nothing to undo yet";
    if (control === "redo" && !acted()) return "nothing to redo yet";
    return null;
  }

  async function startOver() {
    if (!(await commands.startOver())) return;
    ctx.select(null);
    transport.el.dispatchEvent(new ctx.doc.defaultView.CustomEvent("dslab-started-over", { bubbles: true }));
  }

  function setSpeed(speed) {
    Object.assign(store, speedState(speed));
    transport.update();
  }

  // Once more ends it.
  function compareBranch() {
    const other = relatedBranch(store);
    if (!other) return ctx.say("There is no other branch to compare with.");
    ctx.showTab("spacetime");
    return compare(store.compare ? null : other.id);
  }

  function nextBranch() {
    openBranch(store.branches[(store.branches.indexOf(store.branch) + 1) % store.branches.length].id);
  }

  return { go, reason: controlReason, nextBranch, transport, timeline };
}
