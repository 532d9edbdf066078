// What the lab says: the sentence at the cursor, the situation, a notice, and all of them again for a screen reader.

import { clockText, h, markup, plainText, setAttrs } from "../shared/format.js";
import { scrollIntoSight } from "../shared/host.js";
import { runButton } from "../shared/kernel.js";
import { violationsOf } from "../time/moments.js";
import { createSpeaker } from "./shortcuts.js";
import { wordsAt } from "./telling.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Words } from "./telling.js" */

/** @typedef {Readonly<ReturnType<typeof createNarration>>} Narration */

const LASTING_MS = 1500;         // a situation is spoken once it has stood for this long

/**
 * An element for a narrated text. Its `show` returns whether the text is new.
 * @param {HTMLElement} el
 */
function createNarratedLine(el) {
  let drawn = "";

  /** @param {string} text */
  function show(text) {
    if (text === drawn) return false;
    drawn = text;
    el.replaceChildren(...markup(el.ownerDocument, text));
    return true;
  }

  return { el, show };
}

/**
 * @param {Pick<Context, "doc" | "store" | "spec">} ctx
 * @param {() => Words} words what there is to say at the cursor
 */
export function createNarration({ doc, store, spec }, words = () => wordsAt(store, spec)) {
  const win = doc.defaultView;
  const headline = createNarratedLine(h(doc, "div", { class: "ds-headline" }));
  const because = createNarratedLine(h(doc, "p", {}));
  const aside = createNarratedLine(h(doc, "div", { class: "ds-aside" }));
  const situation = createNarratedLine(h(doc, "div", { class: "ds-situation" }));
  const el = h(doc, "div", { class: "ds-say" }, headline.el, because.el, aside.el, situation.el);
  const run = h(doc, "span", {});
  const noticeBar = h(doc, "p", { class: "ds-notice", hidden: true });
  const live = h(doc, "div", { class: "ds-vh", role: "status", "aria-live": "polite" });
  const speaker = createSpeaker(live, win);
  /** @type {Words | null} */
  let shown = null;
  let wasPlaying = false;
  let lastingTimer = 0;
  let remark = "";
  let waiting = "";
  let over = "";                 // why Python answers no more, once that is so

  const plainHeadline = () => plainText(words().sentence[0]);
  const plainSentence = () => [plainText(shown.sentence[0]), plainText(reasonOf(shown.sentence))].filter(Boolean).join(". ");
  const reasonOf = (sentence) => over || (store.asking ? "" : sentence[1] ?? "");

  /** Draws the words at the cursor, and returns them. */
  function update() {
    const before = shown;
    shown = words();
    const time = shown.turn && `${clockText(store.trace.time(shown.turn.event))} s`;
    setAttrs(headline.el, { "data-letter": store.branch.id, "data-time": time });
    const sentence = shown.lead ?? shown.sentence;
    headline.show(sentence[0]);
    because.show(reasonOf(sentence));
    aside.show((!over && shown.lead?.[2]) || "");
    el.classList.toggle("is-cause", !sentence[0]);
    if (situation.show(over ? "" : shown.situation ?? "") && before) sayIfLasting();
    if (before && (store.playing || wasPlaying) && store.telling) sayNewTurns(before);
    wasPlaying = Boolean(store.playing);
    return shown;
  }

  function sayIfLasting() {
    win.clearTimeout(lastingTimer);
    if (!store.guided) lastingTimer = win.setTimeout(() => speaker.say(situation.el.textContent), LASTING_MS);
  }

  /** @param {Words} before */
  function sayNewTurns(before) {
    const heard = new Set([before.turn, ...(before.listed ?? [])].map((turn) => turn?.event));
    const fresh = [...(shown.listed ?? []), shown.turn].filter((turn) => turn && !heard.has(turn.event));
    for (const turn of fresh) {
      speaker.tell(turn === shown.turn ? plainSentence() : plainText(turn.headline));
      const failure = !store.asking && violationsOf(store.branch).find(({ event }) => event === turn.event);
      if (failure) speaker.tell(`Violated: ${plainText(failure.text)}`);
    }
  }

  /** Whether the story has moved on since it was drawn, as it can between two events. */
  function isBehind() {
    if (!store.branch.story) return false;
    const now = words();
    return now.turn?.event !== shown.turn?.event || now.situation !== shown.situation;
  }

  /** Says the headline, unless it is a turning point, which was told as it came. */
  function sayHeadline() {
    if (!shown?.turn) speaker.say(plainHeadline());
  }

  /** Says what happened between two events that play has passed, if the run has no story to tell. */
  function narrate(from, to) {
    if (store.branch.story) return;
    if (store.speed > 1) return speaker.hush();
    const [low, high] = from < to ? [from, to] : [to, from];
    for (let i = low + 1; i <= high; i++) {
      const k = store.trace.message(i);
      if (store.trace.kind(i) === "deliver" && k !== null && store.trace.messages.klass(k) === "heartbeat") speaker.heartbeat();
      const says = store.trace.says(i);
      if (says) speaker.say(plainText(says[0]));
    }
  }

  function notice(text) {
    remark = text;
    noticeBar.replaceChildren(...markup(doc, text || waiting));
    noticeBar.hidden = !text && !waiting;
    // The page must not move during a drag, or once the student has gone elsewhere.
    const lab = text && noticeBar.closest(".dslab-lab");
    if (lab && lab.contains(doc.activeElement) && !lab.matches(":active")) scrollIntoSight(noticeBar);
    if (text) speaker.say(plainText(text));
  }

  /** Says that the lab waits for the kernel, as long as it does. */
  function busy(now) {
    waiting = now ? "The lab is waiting for the kernel and will continue as soon as it responds." : "";
    notice(now ? "" : remark);
    speaker.say(waiting);
  }

  /** Python answers no more: from now on the head says why and what to do. */
  function end(why, root) {
    over = `${why} The lab will start afresh, without your actions and ticks.`;
    run.append(runButton(root) ?? "");
    speaker.say(over);
  }

  /** Says the sentence on show with its reason, in place of all that waits to be said. */
  function saySentence() {
    speaker.hush();
    speaker.say(plainSentence());
  }

  function destroy() {
    win.clearTimeout(lastingTimer);
    speaker.destroy();
  }

  return {
    el, run, noticeBar, live,
    update, isBehind, narrate, notice, busy, end, ended: () => Boolean(over), headline: plainHeadline,
    say: speaker.say, sayHeadline, saySentence, destroy,
  };
}
