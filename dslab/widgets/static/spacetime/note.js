// The words under the space-time diagram: its key, or what the cone, the pair, the cut or the comparison shows.
import { clockText, countText, h, listText, plainText, s } from "../shared/format.js";
import { laneOf } from "../shared/trace.js";
import { relation, vectorTime } from "../shared/causality.js";
import { messageMark, CLASS_WORDS } from "../stage/glyphs.js";
import { eventWords, messageWords } from "../panels/events.js";
import { diffWords, stateDiff } from "./spacecompare.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { SpaceCamera } from "./camera.js" */
/** @import { EventChoice } from "./choice.js" */
/** @import { CutTool } from "./cut.js" */

/**
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {SpaceCamera} camera
 * @param {EventChoice} choice
 * @param {CutTool} cut
 * @param {{clearChoice: () => void, cutMoved: () => void, focusLost: () => void}} on
 */
export function createSpaceNote(ctx, model, camera, choice, cut, on) {
  const { doc, store } = ctx;
  const note = h(doc, "div", { class: "ds-note ds-st-note" });
  const line = h(doc, "div", {});
  let lineElse = () => [];
  let pointed = -1;              // what the pointer or the focus is on
  let pointedIn = null;          // and in which run, where two are compared

  const key = (klass, text) => h(doc, "span", {}, h(doc, "i", { class: `ds-st-key is-${klass}` }), text);
  const noteButton = (text, act, more = {}) => h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: act, ...more }, text);

  function write(frame) {
    show(cut.isOpen ? cutNote() : model.other ? compareNote(frame) : choice.second !== null ? pairNote() : choice.cone ? coneNote() : plainNote());
  }

  function show(parts) {
    const held = [...note.querySelectorAll("button")].indexOf(doc.activeElement);
    note.replaceChildren(...parts.filter(Boolean));
    if (held < 0) return;
    const button = note.querySelectorAll("button")[held] ?? note.querySelector("button");
    if (button) button.focus({ preventScroll: true });
    else on.focusLost();
  }

  /** Say what event `i` is; -1 for none. */
  function tellOf(i, part = model.main) {
    if (i === pointed && part.trace === pointedIn) return;
    pointed = i;
    pointedIn = part.trace;
    fillLine();
  }

  // Only this line changes: whatever is about to be pressed beside it must stay.
  function fillLine() {
    const words = told();
    line.replaceChildren(...words ? [words] : lineElse());
  }

  function lineOr(otherwise) {
    lineElse = otherwise;
    fillLine();
    return line;
  }

  // What is pointed at, in words; null if nothing is, or if it is what the note is about.
  function told() {
    const { trace, other } = model;
    const { cone } = choice;
    const beside = other && pointedIn === other.trace;
    const of = beside ? other.trace : trace;
    if (pointed < 0 || pointed >= of.n || pointed === cone?.event) return null;
    const how = !cone ? "" : cone.past.has(pointed) ? ", before it" : cone.future.has(pointed) ? ", after it" : ", concurrent";
    return h(doc, "p", { class: "ds-st-told" }, `${other ? `${beside ? other.id : store.branch.id}: ` : ""}${clockText(of.time(pointed))} s  ${eventTitle(pointed, of)}${how}`);
  }

  function eventTitle(i, of = model.trace) {
    const words = eventWords(of, i);
    const lane = laneOf(of.events, i);
    return words.includes(lane) ? words : `${lane}: ${words}`;
  }

  function plainNote() {
    const { trace } = model;
    const { kind, id } = store.selection ?? {};
    if (kind === "message" && id < trace.messages.count) {
      return [h(doc, "p", {}, h(doc, "b", {}, `${messageWords(trace, id)}, ${trace.messages.from(id)} to ${trace.messages.to(id)}. `), plainText(trace.messages.gloss(id) ?? "")),
        h(doc, "div", { class: "ds-gos" }, noteButton("Actions…", (event) => ctx.openMessage(id, event)))];
    }
    const ids = camera.inView(model.main.layout.messages);
    const classes = model.overlay ? [] : [...new Set(ids.map((k) => trace.messages.klass(k)))].sort();
    const lost = ids.some((k) => trace.messages.fate(k) === "dropped");
    return [h(doc, "div", { class: "ds-log-key" }, model.overlay?.key, classes.slice(0, 5).map((klass) => h(doc, "span", {},
      s(doc, "svg", { viewBox: "-11 -11 22 22", class: "ds-st-mark", "aria-hidden": "true" }, messageMark(doc, klass, ids.map((k) => (trace.messages.klass(k) === klass ? trace.messages.term(k) : 0)).find(Boolean) ?? "")),
      CLASS_WORDS[klass] ?? klass)), lost ? key("lost", "lost") : null), lineOr(() => [h(doc, "p", { class: "ds-quiet" }, "Choose an event to see what it could have influenced.")])];
  }

  function coneNote() {
    const { cone } = choice;
    const { past, future, concurrent } = cone;
    return [h(doc, "p", {}, h(doc, "b", {}, `${eventTitle(cone.event)}. `), h(doc, "span", { class: "ds-quiet" }, model.overlay?.stampWords?.(model.trace, cone.event) ?? `Event ${cone.event}, logical time ${cone.lamport}.`)),
      lineOr(() => [h(doc, "div", { class: "ds-log-key" }, key("past", `${past.size} before`), key("future", `${future.size} after`), key("other", `${concurrent} concurrent`))]),
      h(doc, "div", { class: "ds-gos" }, cone.event === store.cursor.event ? null : noteButton("Go there", () => ctx.seek({ event: cone.event })),
        noteButton(choice.pairing ? "Choose the other event" : "Relate to…", () => {
          choice.togglePairing();
          show(coneNote());
        }, { "aria-pressed": String(choice.pairing) }), noteButton("Clear", on.clearChoice))];
  }

  function pairNote() {
    const { trace } = model;
    const { cone, second, path } = choice;
    const how = relation(trace, cone.event, second);
    const name = (i) => `${eventTitle(i)}, ${clockText(trace.time(i))} s`;
    const hops = path ? path.filter((i, at) => at && laneOf(trace.events, path[at - 1]) !== laneOf(trace.events, i)).length : 0;
    const said = how === "concurrent" ? "A and B are concurrent: neither could have influenced the other."
      : `${how === "before" ? "A happens before B" : "B happens before A"}: the shortest path has ${countText(hops, "message")}.`;
    return [h(doc, "p", {}, h(doc, "b", {}, said)),
      h(doc, "p", { class: "ds-quiet" }, `A: ${name(cone.event)}. B: ${name(second)}.`,
        model.overlay?.stampWords ? null : h(doc, "span", { class: "ds-vh" }, ` A's vector is ${vectorText(cone.vector)}, and B's is ${vectorText(vectorTime(trace, second))}.`)),
      h(doc, "div", { class: "ds-gos" }, noteButton("Clear", on.clearChoice))];
  }

  const vectorText = (vector) => `[${model.allLanes.map((id) => `${id} ${vector[id] ?? 0}`).join(", ")}]`;

  function cutNote() {
    const own = store.asking ? null : model.overlay?.cutNote?.(cut, noteButton);
    return [...own?.words ?? cutWords(), h(doc, "div", { class: "ds-gos" }, own?.buttons, noteButton("To the cursor", () => {
      cut.openAtCursor();
      camera.revealCursor();
      on.cutMoved();
    }))];
  }

  function cutWords() {
    if (store.asking) return [h(doc, "p", {}, "The cut is judged once the run has shown the answer.")];
    const { consistent, orphans, channels } = cut.judgement();
    const { messages } = model.trace;
    const way = (k) => `${messageWords(model.trace, k)} ${messages.from(k)} → ${messages.to(k)}`;
    const worst = orphans[0];
    return [h(doc, "p", {}, h(doc, "b", { class: consistent ? null : "ds-danger-text" }, consistent ? "A consistent cut. " : "Not consistent. "),
      consistent ? "Every message that was received before the cut was also sent before it."
        : `${messages.to(worst)} has received “${messageWords(model.trace, worst).replace(/^“|”$/g, "")}”, which ${messages.from(worst)} has not sent yet${orphans.length > 1 ? ` (and ${orphans.length - 1} more)` : ""}.`),
    h(doc, "p", { class: "ds-quiet" }, channels.length ? `In the channels: ${listText(channels.slice(0, 3).map(way))}${channels.length > 3 ? ` and ${channels.length - 3} more` : ""}.` : "The channels are empty.")];
  }

  function compareNote(frame) {
    const { trace, other } = model;
    const words = diffWords(trace, other.trace, other.diff, store.branch.id, other.id);
    const differ = stateDiff(frame, other.trace.frameAt(Math.max(0, model.otherCursor().event), model.otherCursor().us), store.branch.id, other.id);
    return [h(doc, "p", {}, h(doc, "b", {}, `${words.title} `), words.text), h(doc, "p", { class: "ds-quiet ds-st-told", title: differ }, differ),
      lineOr(() => [h(doc, "p", { class: "ds-quiet ds-st-told" }, `A diamond marks an event in only one branch. ${other.id} is dashed.`)])];
  }

  return { el: note, write, tellOf };
}
