// The space-time diagram: one lane per node, time along it, an arrow per message.
// This file joins the parts: model.js knows what is shown, camera.js where it is in the window, scene.js paints it;
// choice.js, cut.js and filter.js are the reader's tools. Each part owns its state and tells of changes by callbacks.
//
// Rules of the picture:
// - Time runs down (or to the right) and is virtual time or logical time. In logical time an event stands at its Lamport
//   time, so every arrow goes one step or more; steps at which nothing is shown take no room.
// - A lane is a thin line. It carries a band in the term's fill while its node leads, the same band dashed while it stands
//   for election, each beginning with the term's roundel: the timeline's line map, once per node. A follower's lane stays
//   bare: colour means term, and a term matters where somebody claims it. Down = cross and dotted, paused = hatched.
// - An arrow is thin ink, a heartbeat's thinner and grey. It carries the class mark of the stage, small, where it stands
//   alone: near the sender of a single message, near each receiver of many. A lost one ends in a cross, dotted beyond.
// - An arrival is a dot, a fired timer a clock, a durable write a short bar, a commit a thick bar across the lane.
// - What is still to come lies under a veil. In logical time the cursor is a line from lane to lane: a consistent cut.
// - A chosen event parts all others in three, by pattern and by tone: past solid ink, future double, neither hatched or
//   dotted grey. Its vector stands under the heads of the lanes. A second event (B beside A) adds the path between them.
// - A cut is a staircase with a grip on each lane; what it encloses is washed, what crosses it is bold, and a receive
//   without its send is danger.
// - A protocol's view may write its own stamps or amounts over all this: see Overlay in model.js.
// - Folded steps are a bead with their number; a dashed line leads through hidden lanes.
// - Two branches share one lane up to the fork, then part like a siding: this branch solid, the other dashed; what only one
//   of them has is a rhombus, filled here, hollow there. Side by side, each branch has its own lanes.
import { h, plainText, setAttrs } from "../shared/format.js";
import { createSpaceCamera } from "./camera.js";
import { createEventChoice } from "./choice.js";
import { createCutTool } from "./cut.js";
import { createSpaceFilter } from "./filter.js";
import { createLaneHeads } from "./heads.js";
import { createSpaceModel } from "./model.js";
import { createSpaceNote } from "./note.js";
import { createEventPicker } from "./picking.js";
import { createSpacePlayhead } from "./playhead.js";
import { createSpaceScene } from "./scene.js";
import { createEventStops } from "./stops.js";
import { writeSpaceTable } from "./table.js";
import { createSpaceToolbar } from "./toolbar.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { Found } from "./filter.js" */

const SETTLED_MS = 120;        // what can be focused is placed once scrolling has come to rest

/** @param {Context} ctx */
export function createSpacetimeView(ctx) {
  const { doc, store } = ctx;
  const el = h(doc, "div", { class: "ds-st" });
  const table = h(doc, "div", { class: "ds-st-table", tabindex: "0", role: "region", "aria-label": "Space-time diagram as a table", hidden: true });
  const model = createSpaceModel(ctx);
  el.classList.toggle("has-overlay", Boolean(model.overlay));
  const diagram = createSpaceDiagram(ctx, model, el, { refresh, zoom, frame: () => frame, found: () => filter.found });
  const { camera, choice, cut, stops, note } = diagram;
  const filter = createSpaceFilter(ctx, model, stops, { relayout, searched: refresh });
  const toolbar = createSpaceToolbar(ctx, model, { relayout, zoom, compare, toggleCut, toggleTable, toggleFilter });
  el.append(toolbar.el, filter.el, diagram.el, table, model.overlay?.el ?? "", note.el);
  let frame = null;
  let arranged = false;
  let asking = store.asking;     // when the note was written

  function modelChanged() {
    cut.sync();
    filter.search();
    refresh();
    camera.follow();
  }

  /** Change the arrangement; what is in view glides to its new place, but jumps where motion is reduced. */
  function relayout(change) {
    const old = model.main && { ...model.main.layout, scroll: camera.scrollMain() };
    arranged = true;
    model.configure(change);
    modelChanged();
    camera.stretch();
    camera.revealCursor(true);
    const glides = !("down" in change) && !ctx.settings.reducedMotion && doc.defaultView.requestAnimationFrame;
    if (glides && model.trace.n === old?.at.length) camera.glide(old, diagram.draw);
    refresh();
  }

  function zoom(step) {
    if (model.canZoom(step)) relayout({ zoom: model.options.zoom + step });
  }

  function compare(id) {
    store.compare = id;
    choice.dropSecond();
    cut.close();
    ctx.showTab("spacetime");      // two diagrams get more room than one
    relayout({});
    if (model.other) ctx.say(plainText(note.el.textContent));
  }

  // Under a protocol's own sums the diagram is low. So its first cut turns it, and all grips are in view.
  function openCut() {
    cut.openAtCursor();
    if (!model.overlay?.cutNote || arranged || store.layout === "small") return;
    arranged = true;
    model.configure({ down: false });
    camera.stretch();
    model.configure({ zoom: model.zoomFor(camera.extent()) });
    camera.stretch();
    camera.revealCursor();
  }

  function toggleCut() {
    if (cut.isOpen) cut.close();
    else openCut();
    refresh();
    if (cut.isOpen) cut.focus();
  }

  function toggleFilter() {
    const open = filter.el.hidden;
    filter.el.hidden = !open;
    diagram.resize();
    if (open) filter.focus();
    return open;
  }

  function toggleTable() {
    table.hidden = !table.hidden;
    diagram.el.hidden = !table.hidden;
    refresh();
    if (!table.hidden) table.focus();
  }

  function refresh() {
    if (!frame) return;
    asking = store.asking;
    choice.update(cut.isOpen);
    toolbar.update({ cutting: cut.isOpen, asTable: !table.hidden });
    setAttrs(el, {
      "data-cone": choice.cone?.event, "data-compare": model.other?.id,
      "data-message": store.selection?.kind === "message" ? store.selection.id : null,
      "data-cut": cut.judgement()?.consistent.toString(),
    });
    note.write(frame);
    model.overlay?.update?.(frame, cut.counts, toggleCut);
    if (!table.hidden) writeSpaceTable(ctx, table, model, choice.cone);
    diagram.resize();
  }

  function update(next, why) {
    frame = next;
    if (model.isStale()) {
      const isFirst = !model.main;
      model.rebuild();
      if (isFirst && model.overlay?.opensCut && !model.other) openCut();
      modelChanged();
    }
    if (why === "seek" || why === "branch" || why === "open") camera.follow();
    if (why === "play" && asking === store.asking) {
      if (store.playing) camera.follow();
      model.overlay?.update?.(frame, cut.counts, toggleCut);
      camera.revealCursor();
      diagram.draw();
      return;
    }
    camera.stretch();
    if (camera.following) camera.revealCursor(why === "layout" || why === "branch");
    refresh();
  }

  return { el, update, compare, tick: diagram.tick, retheme: diagram.retheme, focus: diagram.focus, destroy: diagram.destroy };
}

/**
 * The scrolled area with its layers, and the note on what they show.
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {HTMLElement} el the whole view
 * @param {{refresh: () => void, zoom: (step: number) => void, frame: () => object, found: () => Found | null}} view
 */
function createSpaceDiagram(ctx, model, el, { refresh, zoom, frame, found }) {
  const { doc, store } = ctx;
  const win = doc.defaultView;
  const sizer = h(doc, "div", { class: "ds-st-sizer" });
  const scroller = h(doc, "div", { class: "ds-st-scroll", role: "application", tabindex: "0", "aria-label": "Space-time diagram" }, sizer);
  const choice = createEventChoice(ctx, model);
  /** @type {() => boolean} */
  const stamped = () => choice.subjectEvent() >= 0 && !cut.isOpen && !model.overlay?.stampWords;
  const camera = createSpaceCamera(ctx, model, { el, scroller, sizer }, stamped);
  const cut = createCutTool(ctx, model, camera, { moved: refresh, announce: () => ctx.say(note.el.firstChild?.textContent) });
  const { pick, clearChoice } = createEventPicker(ctx, model, camera, choice, scroller, {
    refresh, activate: (i) => stops.activate(i), noteText: () => note.el.textContent,
    hover(i, part) {
      stops.markNear(part === model.main ? i : -1);
      note.tellOf(i, part);
    },
  });
  const note = createSpaceNote(ctx, model, camera, choice, cut, { clearChoice, cutMoved: refresh, focusLost: () => scroller.focus({ preventScroll: true }) });
  const stops = createEventStops(ctx, model, camera, choice, { pick, clearChoice, point: note.tellOf, moved: draw });
  const scene = createSpaceScene(ctx, model, camera, choice, cut, el);
  const heads = createLaneHeads(ctx, model, camera, choice);
  const playhead = createSpacePlayhead(ctx, model, camera, () => Boolean(cut.isOpen || choice.cone || found()));
  sizer.append(h(doc, "div", { class: "ds-st-fixed" }, scene.el, playhead.veil, playhead.line, cut.el, stops.el, heads.el));

  const observer = win.ResizeObserver ? new win.ResizeObserver(() => model.main && resize()) : null;
  observer?.observe(scroller);
  let settling = 0;
  scroller.addEventListener("scroll", () => {
    draw(false);
    win.clearTimeout(settling);
    settling = win.setTimeout(stops.draw, SETTLED_MS);
  });
  scroller.addEventListener("keydown", (event) => {
    const step = { "+": 1, "=": 1, "-": -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    event.stopPropagation();
    zoom(step);
  });

  function resize() {
    camera.stretch();
    draw();
  }

  function draw(settled = true) {
    if (!frame() || scroller.hidden || el.hidden) return;
    camera.measure();
    heads.draw(frame(), stamped());
    cut.draw();
    scene.draw(found());
    playhead.draw();
    if (settled) stops.draw();
  }

  /** Every frame while it plays: only the cursor moves. */
  function tick() {
    if (!model.main || !store.playing || model.options.axis !== "time") return;
    const at = model.cursorU() - camera.scrollMain();
    if (at < 0 || at > camera.extent() - 14) {
      camera.revealCursor();
      draw();
    } else playhead.draw();
  }

  return {
    el: scroller, camera, choice, cut, stops, note, resize, draw, tick,
    retheme() {
      scene.retheme();
      draw();
    },
    focus() {
      draw();
      stops.focus();
    },
    destroy() {
      observer?.disconnect();
      win.clearTimeout(settling);
    },
  };
}
