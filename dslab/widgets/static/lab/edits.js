// Sends edits of the past. Unlike an act, an edit keeps all later actions; see widgets/edits.py.

/** @import { Context, Refresh, Reply, Store } from "../shared/context.js" */
/** @import { Intent } from "../shared/cuts.js" */
/** @import { Session } from "../shared/session.js" */
/** @import { Commands } from "./commands.js" */
/** @import { Playback } from "./playback.js" */

/** Why a change has to wait: its numbers and its moment would be those of the run before. */
export const STILL_CHANGING = "the last change is still being applied";

/**
 * @typedef {object} Edit
 * @property {number} us the moment that it is about
 * @property {Intent[]} [add] actions to do at that moment
 * @property {number[]} [remove] positions among the branch's actions
 * @property {number} [arrive] a message that is to arrive at that moment
 * @property {number} [on_time] a message that is to be left alone
 */

/**
 * Changes whenever the numbers of events, messages and actions may come to mean others.
 * @param {Store} store
 */
export const scheduleKey = ({ branch }) => JSON.stringify([branch.id, branch.actions]);

/**
 * Whether an act at `us` would lose a later action. Its branch keeps only the lesson's, and of those none on a message.
 * @param {Store} store
 * @param {number} us
 */
export function actLosesLater({ branch, branches: [main] }, us) {
  const inMain = new Set(main.actions.map((action) => JSON.stringify(action)));
  const later = branch.actions.filter(({ at }) => Math.round(1000 * at) > us);
  return later.some((action) => "message" in action || !inMain.has(JSON.stringify(action)));
}

/**
 * @param {Session} session
 * @param {object} needs
 * @param {Commands} needs.commands
 * @param {Playback} needs.playback
 * @param {Refresh} needs.refresh
 * @param {Context["notice"]} needs.notice
 * @param {() => void} needs.closePopover
 * @param {(pending: {verb: string} | null) => void} needs.showPending
 * @param {(leastUs: number, editedUs: number) => number | undefined} needs.restingUs where lanes stop after an edit
 * @returns {Pick<Context, "edit" | "editReason">}
 */
export function createEdits(
  { store, spec },
  { commands, playback, refresh, notice, closePopover, showPending, restingUs },
) {
  /** @param {string} verb */
  const editReason = (verb) => (spec.live ? "the past of a real system cannot be changed" : commands.reason(verb));

  /** @param {Edit} change */
  async function edit(change) {
    if (store.editing || commands.isWaiting()) return notice(`You cannot do that now: ${STILL_CHANGING}.`);
    store.editing = true;
    store.editedUs = change.us;
    closePopover();
    showPending({ verb: "edit" });
    try {
      const reply = await commands.ask("edit", { branch: store.branch.id, ...change });
      showPending(null);
      if (reply.ok && reply.branch === store.branch.id) showEdited(reply, change); // unless the reader has left
    } finally {
      store.editing = false;
    }
  }

  /**
   * Lanes show the new run at once and stand still. Any other picture has to play it from the change.
   * @param {Reply} reply
   * @param {Edit} change
   */
  function showEdited(reply, change) {
    const us = restingUs("arrive" in change ? change.us : 0, reply.us);
    playback.seek({ us: us ?? reply.us });
    if (us === undefined) playback.expectConsequence()();
    else refresh("pause"); // so that the heading tells the story, as it does after play
    notice(reply.text);
  }

  return { edit, editReason };
}
