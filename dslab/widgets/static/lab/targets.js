// Follows which target of the step on show comes next, and keeps it marked. authoring/targets.py reads the targets from a lesson.

import { h } from "../shared/format.js";
import { createTargetMark, findTarget } from "./targetmarks.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Stage } from "../stage/types.js" */
/** @import { Target } from "./targetmarks.js" */

/** @param {Target} target */
function describeTarget({ button, node, lane, from, to, side, near, at }) {
  const place = side ? `${side} “${near}”${at ? ` at ${at}` : ""}` : "";
  if (button || node) return `Marked for this step: ${button ?? node}.`;
  if (lane) return `Marked for this step: ${lane}'s lane, ${place}.`;
  return `Marked for this step: the message from ${from} to ${to}.${place && ` It should arrive ${place}.`}`;
}

/**
 * Whether an action is done to a target.
 * @param {Record<string, any>} action
 * @param {Target} target
 * @param {any} trace
 */
function actsOn(action, { node, lane, from, to }, { messages }) {
  if (action.message !== undefined) return messages.from(action.message) === from && messages.to(action.message) === to;
  return (
    action.do !== "request" &&
    Object.values(action)
      .flat(2)
      .includes(node ?? lane)
  );
}

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {Stage} stage
 */
export function createTargets(ctx, root, stage) {
  const { doc, store } = ctx;
  const description = h(doc, "span", { id: ctx.uid("target"), hidden: true });
  const mark = createTargetMark(doc, description.id);
  // A mark lies inside its target and moves with it, so only a picture that replaces elements has to be marked again.
  const redrawn = new doc.defaultView.MutationObserver(draw);
  let task = null;
  /** @type {(string | null)[][]} for each step and each target that has been used, the action that it led to, if any */
  let used = [];
  let actions = [];
  let wasAsking = false;
  /** @type {Target | undefined} */
  let shown;

  /** @param {number} step */
  const nextOf = (step) => (task.isDone(step) ? undefined : task.targets[step]?.[used[step].length]);

  /**
   * Notes a gesture. It counts for the first step that has targets left, since a brisk reader is ahead of the row.
   * @param {(target: Target) => boolean} hits
   * @param {string | null} action
   */
  function note(hits, action = null) {
    const step = used.findIndex((_, k) => k >= task.shown() && nextOf(k));
    while (nextOf(step) && hits(nextOf(step))) used[step].push(action);
  }

  function followActions() {
    const before = new Set(actions.map((action) => JSON.stringify(action)));
    actions = store.branch.actions;
    const keys = actions.map((action) => JSON.stringify(action));
    for (const gestures of used) {
      const undone = gestures.findIndex((key) => key && !keys.includes(key));
      if (undone >= 0) gestures.length = undone;
    }
    const added = actions.findIndex((_, i) => !before.has(keys[i]));
    if (added >= 0) note((target) => actsOn(actions[added], target, store.trace), keys[added]);
  }

  function update() {
    if (!task || !store.branch) return;
    // A prediction hides the lesson's later actions, which are not the reader's when they appear.
    if (store.asking || wasAsking) actions = store.branch.actions;
    else if (actions !== store.branch.actions) followActions();
    wasAsking = store.asking;
    const step = task.shown();
    const isOpen = !store.asking && task.isShown();
    // Play also starts by key and after an action. Its button then has another name.
    if (isOpen && nextOf(step)?.button === "Play" && !findTarget(root, nextOf(step), store)) used[step].push(null);
    const next = isOpen ? nextOf(step) : undefined;
    if (next !== shown) {
      shown = next;
      description.textContent = shown ? describeTarget(shown) : "";
      redrawn.disconnect();
      if (shown && !shown.button) redrawn.observe(stage.el, { childList: true, subtree: true });
    }
    draw();
  }

  function draw() {
    mark.show(shown, shown && findTarget(root, shown, store));
    redrawn.takeRecords();
  }

  /**
   * The mark's description hides the one that its target has, so it repeats that.
   * @param {Event} event
   */
  function describeFocused({ target }) {
    const focused = /** @type {Element} */ (target);
    if (!shown || !focused.matches("[data-target]")) return;
    const own = focused.getAttribute("aria-description")?.replace(/\.$/, "");
    description.textContent = [own, describeTarget(shown)].filter(Boolean).join(". ");
  }

  /**
   * Buttons and the servers of a partition are used by a click, which is not yet an action.
   * @param {Event & {key?: string}} event
   */
  function hearPress({ type, key, target }) {
    const pressed = /** @type {Element} */ (target);
    const node = stage.drafting() && (type === "click" || key === "Enter") && pressed.closest(".dslab-node");
    if (!task || !(node || type === "click")) return;
    note((next) => (node || next.button) && findTarget(root, next, store)?.el.contains(pressed));
    doc.defaultView.setTimeout(update); // once the click has shown the next button
  }

  root.addEventListener("click", hearPress, true);
  root.addEventListener("keydown", hearPress, true);
  root.addEventListener("focusin", describeFocused);
  root.addEventListener("dslab-step-shown", update);
  root.addEventListener("dslab-steps", (event) => {
    const { detail } = /** @type {CustomEvent} */ (event);
    if (!detail.targets) return; // the server's extension may be older than the kernel's dslab
    task = detail;
    actions = store.branch?.actions ?? [];
    used = task.targets.map(() => []);
    if (task.hasStartedOver && nextOf(task.shown())?.button === "Start over") used[task.shown()].push(null);
    if (used.length) root.append(description);
    update();
  });

  function focus() {
    if (!shown) return ctx.say("Nothing is marked now.");
    if (!mark.focus()) ctx.notice(`${describeTarget(shown)} It is not in the picture at this moment.`);
    return undefined;
  }

  return { update, focus, destroy: () => redrawn.disconnect() };
}
