// The tab Rules: the protocol's box, with the rules lit that fire at the cursor. Python replays a run once; see debug/rules.py.

import { keptBy } from "../lab/saving.js";
import { revealInBox } from "./pieces.js";
import { prose } from "../proof/prose.js";
import { h, setAttrs, setText } from "../shared/format.js";
import { drawBoxes } from "./rulebox.js";
/** @import { Context } from "../shared/context.js" */

/** @param {Context} ctx */
export function createRulesView(ctx) {
  const { doc, store, spec } = ctx;
  const status = h(doc, "p", { class: "ds-rules-status" });
  const box = h(doc, "div", { class: "ds-rules-box", role: "group", "aria-label": "Rules of the protocol", tabindex: 0 });
  const el = h(doc, "div", { class: "ds-rules" }, status, box);
  const rows = [];
  let known = keptBy("rules", spec);       // Python's reply, with the run that it is about
  let waiting = false;
  let lit = null;

  /** Python refuses until a prediction's outcome is shown, so that counts as another run. */
  const runKey = (round = store.round) => JSON.stringify([round, store.branch.id, store.branch.actions, store.trace.n, store.feedback?.shown]);
  const keep = () => (known?.run === runKey() ? { ...known, run: runKey(0) } : null);      // a saved page has not started over
  const covers = (event) => known?.run === runKey() && (!known.ok || event === known.asked || (known.first <= event && event < known.end));

  async function load(event) {
    const run = runKey();
    waiting = true;
    light(null, "Replaying the run…");
    const reply = await ctx.query("code", { branch: store.branch.id, question: { about: "rules", event } });
    known = { ...reply, run, asked: event };
    waiting = false;
    if (!el.hidden) update();
  }

  function drawRule({ label, words, ids }) {
    const nodes = Object.keys(known.replaced).filter((node) => ids.some((id) => known.replaced[node].includes(id)));
    const who = nodes.length > 5 ? `${nodes.length} nodes` : nodes.join(", ");
    const row = h(doc, "div", { class: "ds-rule", "data-rule": label },
      h(doc, "button", { type: "button", title: `Go to the next event with ${label}`, onclick: () => seekNext(label, ids) }, label),
      h(doc, "span", {}, prose(doc, words), nodes.length ? h(doc, "small", {}, `The modified code on ${who} might violate this rule.`) : ""));
    rows.push({ row, label, ids });
    return row;
  }

  function seekNext(label, ids) {
    if (waiting || !known.ok) return;
    const firings = known.events.filter(({ fired }) => ids.some((id) => id in fired));
    const next = firings.find(({ event }) => event > store.cursor.event) ?? firings[0];
    const { scrollTop } = box;
    if (next) ctx.seek({ event: next.event });
    else setText(status, `The course's code for ${label} does not run in events ${known.first + 1} to ${known.end}.`);
    box.scrollTop = scrollTop;       // the label stays under the pointer
    ctx.say(status.textContent);
  }

  /** The rows whose lines ran in a handler, either as the box has them or with changed code. */
  const rowsOf = (handler, kept) => rows.filter(({ ids }) => ids.some((id) => handler?.fired[id] === kept));

  function light(handler, sentence) {
    setText(status, sentence);
    if (handler === lit) return;
    lit = handler;
    const [kept, changed] = [rowsOf(handler, true), rowsOf(handler, false)];
    for (const rule of rows) setAttrs(rule.row, { "data-fired": changed.includes(rule) ? "changed" : kept.includes(rule) ? "kept" : null });
    // Of the rules of this event, one that the node has replaced matters most, even if its line did not run.
    const replaced = rows.findLast(({ row, ids }) => row.parentElement.querySelector("[data-fired]") && ids.some((id) => known.replaced[handler.node]?.includes(id)));
    const last = (replaced ?? rows.findLast(({ row }) => row.dataset.fired))?.row;
    revealInBox(box, last?.parentElement.offsetHeight < box.clientHeight * 0.8 ? last.parentElement : last);
  }

  function describe(handler) {
    const [kept, changed] = [true, false].map((how) => rowsOf(handler, how).map(({ label }) => label).join(", "));
    const does = [kept && `follows ${kept}`, changed && `runs ${changed} with modified code`].filter(Boolean).join(", and ");
    const earlier = handler.event === store.cursor.event ? "" : `Earlier, in event ${handler.event + 1}: `;
    const none = known.replaced[handler.node]?.length ? "runs none of the unchanged rules" : "runs none of these rules";
    return `${earlier}${handler.node} ${does || none}.`;
  }

  function update() {
    const event = store.cursor.event ?? 0;
    if (known?.ok && !rows.length) box.append(...drawBoxes(doc, known.boxes, drawRule));
    if (ctx.noKernel && !(spec.saved && covers(event))) return light(null, "To highlight the rules, run this lab's cell again.");
    if (waiting) return undefined;
    if (!covers(event)) return load(event);
    if (!known.ok) return light(null, spec.predict && !store.feedback?.shown ? "To see the rules, first play the run until it shows the outcome of your prediction." : known.error);
    const handler = known.events.findLast((other) => other.event <= event);
    const hasBegun = known.events.find(({ fired }) => Object.keys(fired).length)?.event <= event;
    return light(handler, hasBegun ? describe(handler) : "Play the run, or click a label to see its rule fire.");
  }

  return { el, update, keep, focus: () => box.focus({ preventScroll: true }), idle: () => !spec.rules || store.asking || store.guided || Boolean(ctx.noKernel && !known) };
}
