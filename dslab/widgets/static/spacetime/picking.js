// What pointing at the space-time diagram and clicking on it do.
import { plainText } from "../shared/format.js";
import { arrowNear, eventNear } from "./projection.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel, SpacePart } from "./model.js" */
/** @import { SpaceCamera } from "./camera.js" */
/** @import { EventChoice } from "./choice.js" */

/**
 * Listens to the pointer. Returns `pick` and `clearChoice`, which keys and buttons use too.
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {SpaceCamera} camera
 * @param {EventChoice} choice
 * @param {HTMLElement} scroller
 * @param {object} view
 * @param {(i: number, part: SpacePart) => void} view.hover the pointer is near event `i`, or near none (-1)
 * @param {(i: number) => void} view.activate
 * @param {() => string} view.noteText
 * @param {() => void} view.refresh
 */
export function createEventPicker(ctx, model, camera, choice, scroller, view) {
  const { store } = ctx;
  scroller.addEventListener("click", pickPointer);
  scroller.addEventListener("pointermove", hover);
  scroller.addEventListener("pointerleave", () => model.main && view.hover(-1, model.main));

  /** Choose event `i`, or go there if it is chosen already; with `more`, relate it to the chosen one. */
  function pick(i, more = false) {
    if (model.other) return ctx.seek({ event: i });
    const chosen = choice.selected();
    if (chosen === i) return ctx.seek({ event: i });
    view.activate(i);
    if ((more || choice.pairing) && chosen >= 0) {
      choice.pairWith(i);
      view.refresh();
      return ctx.say(plainText(view.noteText()));
    }
    choice.dropSecond();
    ctx.select({ kind: "event", id: i });
    return ctx.say(view.noteText());
  }

  function clearChoice() {
    choice.pairWith(null);
    if (store.selection?.kind === "event") ctx.select(null);
    else view.refresh();
  }

  function pickPointer(event) {
    if (event.target.closest?.("[role=slider], .ds-st-heads") || !model.main || store.playing) return;
    const [u, v] = camera.pointerAt(event);
    if (u < 0) return;
    if (v < camera.gutter() && model.options.axis === "time") {
      ctx.seek({ us: (u + camera.scrollMain()) / model.main.layout.scale });
      return;
    }
    const { part, i: near } = eventNear(model, camera, u, v);
    if (near >= 0) {
      if (part === model.other) ctx.seek(model.beside(near));
      else pick(near, event.shiftKey);
      return;
    }
    const message = arrowNear(model, camera, u, v);
    if (message !== null) ctx.openMessage(message, event);
    else if (choice.second !== null || store.selection?.kind === "event") clearChoice();
  }

  // What the pointer is on says what it is, as what has the focus does.
  function hover(event) {
    if (!model.main || store.playing || event.buttons) return;
    const [u, v] = camera.pointerAt(event);
    const { part, i: near } = u < 0 ? { part: model.main, i: -1 } : eventNear(model, camera, u, v);
    scroller.classList.toggle("is-on-event", near >= 0);
    view.hover(near, part);
  }

  return { pick, clearChoice };
}
