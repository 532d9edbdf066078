// The tab Code: the lines that ran in the event at the cursor, with all variables, forwards and backwards.

import { keptBy } from "../lab/saving.js";
import { h, markup } from "../shared/format.js";
import { codeListing } from "./listing.js";
import { createCodeNavigation } from "./navigation.js";
import { codeElements, codePlaceText, revealInBox } from "./pieces.js";
import { codeMoments, codeVariables } from "./variables.js";
/** @import { Context } from "../shared/context.js" */

const CODE_NEEDS_PYTHON = "To show the lines that ran, Python must replay this run. Open the notebook and run this lab's cell.";

/** @param {Context} ctx */
export function createDebuggerView(ctx) {
  const { doc, store, spec } = ctx;
  const { div, button, iconButton } = codeElements(doc);
  const navigation = createCodeNavigation(ctx, draw);
  const { state, moves } = navigation;
  const region = (name, label) => h(doc, "div", { class: `ds-dbg-${name}`, role: name === "source" ? "application" : "group", "aria-label": label, tabindex: 0 });
  const [hint, head] = [div("hint"), div("head")];
  const source = region("source", "Source code. Left and right step through the run, up and down choose a line.");
  const [list, values] = [region("list", "Moments"), region("state", "Variables and attributes")];
  const el = h(doc, "div", { class: "ds-dbg", onkeydown: onKey }, hint, head, source, div("column", list, values));
  const kept = keptBy("code", spec);
  let drawn = null;
  let explaining = false;

  function update(_frame, why) {
    if (ctx.noKernel) {
      Object.assign(state, { shown: null, step: null, list: null, files: null, note: CODE_NEEDS_PYTHON });
      if (kept?.branch === store.branch.id && kept.event === store.cursor.event) Object.assign(state, { shown: kept.shown, step: kept.shown.steps[kept.step] });
      return draw();
    }
    if (!drawn) {
      draw();
      if (spec.hint?.places.length && store.branch.id === spec.hint.branch && store.cursor.time_us === spec.start_us) navigation.showPlace(spec.hint.places[0]);
    }
    if (why === "pause") draw();
    return navigation.followCursor();
  }

  function draw() {
    const { shown, step, files } = state;
    const look = { ...state, explaining, earlier: shown?.event !== store.cursor.event && !store.playing };
    if (drawn && Object.keys(look).every((name) => look[name] === drawn[name])) return;
    const focused = /** @type {HTMLElement} */ (el.contains(doc.activeElement) ? doc.activeElement : null);
    const blocks = files ?? shown?.blocks;
    hint.replaceChildren(...hintRow());
    head.replaceChildren(...(shown ? headRow(look.earlier) : []));
    source.replaceChildren(...(blocks ? codeListing(doc, blocks, { steps: shown?.steps ?? [], step, listed: state.list?.question }, moves) : [div("remark", state.note)]));
    values.replaceChildren(...(shown ? codeVariables(doc, shown, step, moves) : []));
    list.replaceChildren(...(state.list ? codeMoments(doc, state.list, step, store.trace, moves) : []));
    el.dataset.list = state.list?.question.about ?? "";
    el.classList.toggle("is-whole", Boolean(files));
    if (step !== drawn?.step || files !== drawn?.files) revealCurrent();
    if (state.list && state.list !== drawn?.list) {
      list.scrollTop = 0;
      revealInBox(list, list.querySelectorAll(".ds-dbg-moment")[state.list.nearest]);
      revealInBox(source, source.querySelector(".is-listed"));
    }
    drawn = look;
    if (focused && !focused.isConnected) ([...el.querySelectorAll("button")].find(({ dataset }) => dataset.key === focused.dataset.key) ?? source).focus({ preventScroll: true });
  }

  /** A saved page has the lines of its moment, unless they may be the solution of an exercise. */
  function keep() {
    const { shown, step } = state;
    return shown && !spec.debugger.own && !spec.definitions && !spec.failure ? { ...store.cursor, shown, step: shown.steps.indexOf(step) } : null;
  }

  function revealCurrent() {
    revealInBox(source, [...source.querySelectorAll("[aria-current]")].at(-1));
  }

  function hintRow() {
    if (spec.hint?.branch !== store.branch.id) return [];
    const { sentence, places } = spec.hint;
    const placeButton = (place, i) => button("link", { key: `place ${i}`, disabled: Boolean(ctx.noKernel), onclick: () => navigation.showPlace(place) }, codePlaceText(place));
    const why = button("link", { key: "why", "aria-expanded": String(explaining), onclick: () => { explaining = !explaining; draw(); } }, "What the run shows");
    // The places belong to the step at which the lab opened, so they say so once the reader has moved elsewhere.
    const isHere = !state.shown || places.some(({ event }) => event === null || event === state.shown.event);
    return [h(doc, "b", {}, `Your code in ${isHere ? "this step" : `event ${places[0].event + 1}`}:`), ...places.map(placeButton),
      sentence && why, explaining && h(doc, "span", { tabindex: 0 }, markup(doc, sentence))].filter(Boolean);
  }

  function headRow(earlier) {
    const { event, node, does, cause, message, printed, remark } = state.shown;
    const printing = state.list?.question.about === "printed";
    const stepper = (title, sign, way) => iconButton(title, ctx.icon(sign), navigation.neighbour(way) && (() => navigation.stepBy(way)));
    const toggle = (text, title, on, onclick) => button("tool", { key: title, title, "aria-pressed": String(on), onclick }, text);
    return [
      stepper("Previous line (←)", "stepback", -1), stepper("Next line (→)", "step", 1),
      iconButton("Back to where you came from (Backspace)", ctx.icon("undo"), state.trail.length > 0 && (() => navigation.back())),
      div("title", earlier && `Earlier, in event ${event + 1}: `, h(doc, "b", {}, `${node} ${does}`), " ", cause && button("link", {
        key: "cause", title: `Go to ${codePlaceText(cause)}`, onclick: () => moves.follow(cause),
      }, message ? `from ${cause.node}` : `set in event ${cause.event + 1}`)),
      printed > 0 && toggle(`Printed (${printed})`, "Everything printed in this run", printing, () => (printing ? moves.closeList() : navigation.listPrinted())),
      toggle("Whole source", "Also show the code that did not run in this event", Boolean(state.files), () => navigation.toggleSource()),
      remark && div("remark", remark),
    ].filter(Boolean);
  }

  function moveFocus(from, way) {
    const box = [list, values].find((column) => column.contains(from));
    const rows = [...(box ? box.querySelectorAll("button") : source.querySelectorAll(".ds-dbg-text"))];
    const first = box ? rows[0] : source.querySelector("[aria-current] .ds-dbg-text") ?? rows[0];
    (rows.includes(from) ? rows[rows.indexOf(from) + way] : first)?.focus();
  }

  function onKey(event) {
    const action = {
      ArrowLeft: () => navigation.stepBy(-1), ArrowRight: () => navigation.stepBy(1), Backspace: navigation.back,
      ArrowUp: () => moveFocus(event.target, -1), ArrowDown: () => moveFocus(event.target, 1), Escape: state.list && moves.closeList,
    }[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    event.stopPropagation();
    action();
  }

  const focus = () => source.focus({ preventScroll: true });
  const { ResizeObserver } = doc.defaultView;
  const resizing = ResizeObserver && new ResizeObserver(revealCurrent);
  resizing?.observe(source);

  /** @type {Context["showCode"]} */
  function show(question) {
    ctx.close();
    ctx.showTab("code");
    navigation.find(question);
    focus();
  }

  return { el, update, keep, focus, show, idle: () => !spec.debugger || store.asking, destroy: () => resizing?.disconnect() };
}
