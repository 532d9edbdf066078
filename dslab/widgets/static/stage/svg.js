// The SVG element of a picture: its size, and where a pointer is in it.

import { fix } from "./geometry.js";

/** Give it a size in design pixels; on the page that is em, so it grows with the text. */
export function fitSvg(svg, { width, height }) {
  svg.setAttribute("viewBox", `0 0 ${fix(width)} ${height}`);
  svg.style.width = `${fix(width / 13 * 100) / 100}em`;
}

/** Where a pointer event happened, in design pixels. */
export function pointerPlace(svg, { width, height }, event) {
  const box = svg.getBoundingClientRect();
  return { x: ((event.clientX - box.left) / box.width) * width, y: ((event.clientY - box.top) / box.height) * height };
}

/**
 * The message to which the target of an event belongs, or null.
 * @param {Event} event
 */
export function messageAtTarget({ target }) {
  const part = /** @type {Element} */ (target).closest("[data-message], [data-about]");
  return part && Number(part.getAttribute("data-message") ?? part.getAttribute("data-about"));
}
