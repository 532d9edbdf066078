// A guided lab: one sentence, one task, and only the controls that the tasks so far have needed.

import { h, icon, setAttrs, setText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { createLoop } from "./loop.js";
import { fittingCase, followingStep, serversByName } from "./steps.js";
/** @import { Context } from "../shared/context.js" */

const HINT_AFTER_MS = 10_000;
const SHORTEST_SPAN_US = 200_000;
const LAST_PLAY_US = 300_000;    // how long the consequence of the last task plays
const READING_KEYS = ["?", "t", "l", "w"];      // legend, table, log and the whole window
const KEYS_LATER = "This key works once all controls are shown.";

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {(() => void) | null} needs.save saves the lab as a page
 * @param {any} needs.model its trait `_guide_place` keeps the reader's place when the page is loaded again
 * @param {import("../lab/controls.js").Controls} needs.controls
 * @param {import("../stage/types.js").Stage} needs.stage
 * @param {() => string} needs.headline the lab's own sentence
 * @param {(word: string | null) => void} needs.light
 */
function createGuide(ctx, root, { model, controls, stage, save, headline, light }) {
  if (!model.get("_guide_place")) return null;
  const { doc, store, spec } = ctx;
  const win = doc.defaultView;
  const { transport, timeline, go } = controls;
  const steps = spec.guide;
  let { step: at, first } = model.get("_guide_place");
  let shown = null;              // the case on show
  let shows = [];
  let waiting = false;           // for the kernel's answer to a verb
  let restAtUs = Infinity;
  const chosen = () => (store.selection?.kind === "node" ? store.selection.id : null);
  const view = createGuideView(doc, steps.length - 1, { leave, save });
  const fitSpan = createSpanFitter(ctx, timeline);
  const loop = createLoop(ctx, root, stage);
  const hint = createHint(win, [light, view.mark]);
  const awaitHint = () => hint.lightLater(store.guided && steps[at].hint);
  const listeners = Object.entries({ keydown: onKey, pointerdown: awaitHint, focusout: () => win.setTimeout(allTabbable) });

  function keep(place) {
    model.set("_guide_place", place);
    model.save_changes();
  }

  function update(frame) {
    const named = serversByName(frame, { chosen: chosen(), first });
    const next = followingStep(steps, at, named);
    if (next !== at) return enter(next);
    const before = shown;
    const fitting = fittingCase(steps[at], named);
    shown = fitting ?? { says: headline(), task: steps[at].cases[0].task };
    shows = [...steps.slice(0, at + 1).flatMap((step) => step.shows), ...(fitting ? [] : ["play", "timeline"]), ...(store.branch.actions?.length && first ? ["play"] : [])];
    setAttrs(root, { "data-guide": shows.join(" "), "data-step": at + 1 });
    root.classList.toggle("has-idle-clients", !store.trace.messageColumns.from.some((id) => spec.clients?.includes(id)));
    view.draw({ ...shown, at, note: steps[at].note });
    loop.repeat(shows.includes("play") ? 0 : steps[at].loop);
    allTabbable();
    fitSpan();
    if (!before) return undefined;
    if (store.playing && (before.task !== shown.task || store.cursor.time_us > restAtUs)) {
      restAtUs = Infinity;
      go.play();
    }
    if (before.says !== shown.says || before.task !== shown.task) setText(view.live, `${shown.says} ${shown.task}`);
    return undefined;
  }

  // A server stays chosen only where choosing it was the task. Selecting draws the lab again, and so the new step.
  function enter(next) {
    const stays = steps[at].until.some((clause) => clause.includes("chosen"));
    const inside = root.contains(doc.activeElement);
    at = next;
    keep({ step: at, first });
    awaitHint();
    ctx.select(stays ? store.selection : null);
    const fresh = steps[at].shows;
    const control = !steps[at].until ? view.grow : fresh.includes("timeline") ? timeline.track : fresh.includes("play") && transport.el.querySelector("[data-control=play]");
    if (!inside || !control) return;
    control.focus({ preventScroll: true });
    if (control === timeline.track) control.scrollIntoView({ block: "nearest" });
  }

  // A beginner does not know yet that the arrow keys move among the servers.
  function allTabbable() {
    if (store.guided) for (const node of stage.el.querySelectorAll(".dslab-node")) setAttrs(node, { tabindex: "0" });
  }

  // The menu offers the verb of the task. After the last task it offers all, and any of them ends the guide.
  function choose(id) {
    if (waiting) return;
    ctx.select({ kind: "node", id });
    const { verb } = shown;
    if (verb && !ctx.reason(verb, id)) {
      ctx.openMenu(id, { reason: (item) => (item === verb ? null : "finish the guide first"), choose: (run) => act(id, run) });
    } else if (!steps[at].until) {
      ctx.openMenu(id, { choose: leaveAnd });
    }
  }

  function leaveAnd(run) {
    leave();
    run();
  }

  async function act(node, run) {
    const [earlier, us] = [first, store.cursor.time_us];
    waiting = true;
    first ??= node;
    keep({ step: at, first });
    const reply = await run();
    waiting = false;
    if (!reply.ok) first = earlier;
    else if (!store.playing && store.cursor.time_us !== Math.floor(us)) ctx.seek({ us: Math.floor(us) });      // back from where the reader went meanwhile
    if (!steps[at].until) restAtUs = us + LAST_PLAY_US;
    ctx.select(store.selection);
  }

  // The keys of controls that have not appeared yet do nothing. Those that help a reader say so.
  function onKey(event) {
    const { key, target } = event;
    awaitHint();
    if (key === " " && target.dataset.node) {
      event.preventDefault();
      event.stopPropagation();
      choose(target.dataset.node);
    } else if (key === " " && !loop.button.hidden && !target.closest("button")) {
      event.preventDefault();
      loop.toggle();
    }
    if (READING_KEYS.includes(key.toLowerCase()) && !event.ctrlKey && !event.metaKey && !event.altKey) view.explainKeys();
    const control = { " ": "play", Home: "timeline", End: "timeline" }[key];
    const shortcut = event.ctrlKey || event.metaKey ? key.toLowerCase() === "z" : key.length === 1;
    if (control ? !shows.includes(control) : shortcut) event.stopPropagation();
  }

  function destroy() {
    hint.cancel();
    loop.destroy();
  }

  function leave() {
    store.guided = false;
    keep(null);
    loop.destroy();
    awaitHint();
    for (const [name, listener] of listeners) root.removeEventListener(name, listener, true);
    for (const el of [view.head, view.foot]) el.remove();
    setAttrs(root, { "data-guide": null, "data-step": null });
    root.classList.remove("has-idle-clients");
    root.classList.add("is-grown");
    timeline.rebuild({ span: null });
    stage.relayout({ guided: false });
    ctx.showTab("cluster");
    ctx.select(null);
    stage.focusNode();
    ctx.say("All controls are now shown.");
  }

  store.guided = true;
  root.setAttribute("data-guide", "");
  stage.relayout({ guided: true });
  root.prepend(view.head);
  transport.el.append(view.foot);
  transport.el.prepend(loop.button);
  for (const [name, listener] of listeners) root.addEventListener(name, listener, true);
  awaitHint();
  return { update, choose, leave, destroy };
}

/** Returns a function that keeps the cursor on the time line. That always begins at 0, so that the way back stays in sight. */
function createSpanFitter({ store, spec }, timeline) {
  let span = 0;
  return () => {
    let wanted = Math.max(1, Math.ceil((2 * spec.start_us) / SHORTEST_SPAN_US)) * SHORTEST_SPAN_US;
    while (wanted < store.cursor.time_us) wanted *= 2;
    if (wanted !== span) timeline.rebuild({ span: wanted });
    span = wanted;
  };
}

/** Lights a word for a reader who does nothing. Each of `lights` takes the word, or null for none. */
function createHint(win, lights) {
  let timer = 0;
  const cancel = () => win.clearTimeout(timer);
  const light = (word) => lights.forEach((each) => each(word));

  function lightLater(word) {
    cancel();
    light(null);
    if (word) timer = win.setTimeout(() => light(word), HINT_AFTER_MS);
  }

  return { lightLater, cancel };
}

/** The elements of a guide with `count` tasks: its words, and its buttons in the row for time. */
function createGuideView(doc, count, { leave, save }) {
  // The second click of a double click would hit what has just appeared.
  const button = (looks, does, ...content) => h(doc, "button", { type: "button", class: `ds-btn ${looks}`, onclick: (event) => event.detail > 1 || does() }, content);
  const sentence = h(doc, "p", { class: "ds-guide-says" });
  const asked = h(doc, "p", { class: "ds-guide-task" });
  const place = h(doc, "span", {});
  const marks = Array.from({ length: count }, () => h(doc, "i", { "aria-hidden": "true" }));
  const progress = h(doc, "p", { class: "ds-guide-steps" }, place, marks);
  const timers = h(doc, "p", { class: "ds-guide-timers" });
  const keys = h(doc, "p", { class: "ds-guide-steps", hidden: true }, KEYS_LATER);
  const live = h(doc, "div", { class: "ds-vh", role: "status" });
  const grow = button("ds-solid", leave, "Show all controls");
  const skip = button("ds-lab ds-out", leave, "All controls");
  const saveButton = save && button("ds-save", save, icon(doc, "download"));
  if (saveButton) setAttrs(saveButton, { "aria-label": "Save as a page", title: "Save as a page" });

  function draw({ says, task, at, note }) {
    setText(timers, note ?? "The arc around a server shows the time left on its timer.");
    setText(sentence, says);
    setText(asked, task);
    setText(place, `Step ${at + 1} of ${count}`);
    marks.forEach((mark, i) => setAttrs(mark, { class: i < at ? "is-done" : i === at ? "is-now" : null }));
    progress.hidden = at === count;
    skip.hidden = at === count;
    grow.hidden = at < count;
  }

  function explainKeys() {
    keys.hidden = false;
    setText(live, KEYS_LATER);
  }

  /** Marks a word of the task, or none. */
  function mark(word) {
    const text = asked.textContent;
    const from = word ? text.indexOf(word) : -1;
    asked.replaceChildren(...(from < 0 ? [text] : [text.slice(0, from), h(doc, "span", { class: "ds-word is-active" }, word), text.slice(from + word.length)]));
  }

  return {
    head: h(doc, "div", { class: "ds-guide" }, sentence, h(doc, "div", { class: "ds-guide-card" }, asked, progress, keys, grow), timers, live),
    foot: h(doc, "div", { class: "ds-guide-foot" }, saveButton, skip), live, grow, draw, mark, explainKeys,
  };
}

parts.guide = { tabs: () => [], views: () => ({}), create: createGuide };
