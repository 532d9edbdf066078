// The cursor in virtual time: a line across the lanes, and a veil over what is still to come.
import { clockText, h, setText } from "../shared/format.js";
import { spaceEm } from "./camera.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel } from "./model.js" */
/** @import { SpaceCamera } from "./camera.js" */

/**
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {SpaceCamera} camera
 * @param {() => boolean} unveiled whether the reader asks about something that may lie ahead
 */
export function createSpacePlayhead({ doc, store }, model, camera, unveiled) {
  const veil = h(doc, "div", { class: "ds-st-veil" });
  const now = h(doc, "div", { class: "ds-st-now" }, h(doc, "b", {}));

  function draw() {
    const ranked = model.options.axis === "rank";
    const u = model.cursorU() - camera.scrollMain();
    const late = ranked || u > camera.extent();
    now.hidden = ranked || u < 0 || u > camera.extent();
    veil.hidden = late || unveiled();
    const at = Math.max(0, u) + camera.headRoom();
    now.style.transform = model.options.down ? `translate(0, ${spaceEm(at)})` : `translate(${spaceEm(at)}, 0)`;
    now.style.setProperty("--ds-before", spaceEm(-Math.max(0, u)));      // the time stays clear of the heads
    setText(now.firstChild, clockText(store.cursor.time_us));
    const { width, height } = camera.room;
    const side = Math.max(0, camera.gutter() - (model.options.down ? 4 : 6));
    Object.assign(veil.style, model.options.down
      ? { left: spaceEm(side), top: spaceEm(at), width: spaceEm(width - side), height: spaceEm(Math.max(0, height - at)) }
      : { top: spaceEm(side), left: spaceEm(at), height: spaceEm(height - side), width: spaceEm(Math.max(0, width - at)) });
    Object.assign(now.style, model.options.down ? { width: spaceEm(width), height: "" } : { height: spaceEm(height), width: "" });
  }

  return { veil, line: now, draw };
}
