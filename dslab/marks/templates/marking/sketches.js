// Shows an answer's pictures. Each is an <img> with a data URI, in which an SVG can neither run code nor fetch anything.
import { byId, element, focusAnswer } from "./dom.js";
/** @import { Answer } from "./points.js" */

const SAMPLE_PIXELS = 64;

/** Whether a picture has only light strokes, as one that was drawn in a dark theme. @param {HTMLImageElement} image */
function hasLightInk(image) {
  const canvas = element("canvas", { width: SAMPLE_PIXELS, height: SAMPLE_PIXELS }).getContext("2d");
  canvas.imageSmoothingQuality = "high";
  canvas.drawImage(image, 0, 0, SAMPLE_PIXELS, SAMPLE_PIXELS);
  const { data } = canvas.getImageData(0, 0, SAMPLE_PIXELS, SAMPLE_PIXELS);
  let light = 0;
  let dark = 0;
  for (let at = 0; at < data.length; at += 4) {
    const colour = data.subarray(at, at + 3);
    if (Math.min(...colour) > 200) light += data[at + 3];
    if (Math.max(...colour) < 100) dark += data[at + 3];
  }
  return light > 0 && dark === 0;
}

/** @param {HTMLImageElement} image */
function enlargeSketch(image) {
  byId("enlarged").replaceChildren(image.cloneNode());
  focusAnswer(); // The dialog hands the focus back there, so that the next Enter finishes the mark.
  byId("zoom").showModal();
}

/** @param {Answer} answer @param {number} index */
function sketchFigure(answer, index) {
  const { uri, problem } = answer.sketches[index];
  const label = `Sketch ${index + 1}`;
  const advice = `Ask the lecturer for the hand-in; by-hand.csv lists it with version ${answer.version}.`;
  /** @param {string} reason */
  const notShown = (reason) => element("p", { className: "warning" }, `${label} is not shown: ${reason}. ${advice}`);
  if (!uri) return notShown(problem);
  const image = element("img", { className: "sketch", src: uri, alt: label });
  const button = element("button", { type: "button", onclick: () => enlargeSketch(image) }, image);
  const caption = element("figcaption", { className: "quiet" }, `${label}. Click it to enlarge it.`);
  const figure = element("figure", {}, button, caption);
  image.onload = () => image.classList.toggle("light-ink", hasLightInk(image));
  image.onerror = () => figure.replaceWith(notShown("the browser cannot read it"));
  return figure;
}

/** Puts each picture below the paragraph that has its label, or else below the text.
 * @param {Answer} answer @param {HTMLElement} body */
export function placeSketches(answer, body) {
  const blocks = [...body.children];
  for (const index of (answer.sketches ?? []).keys()) {
    const label = `[Sketch ${index + 1}]`;
    const place = blocks.findIndex((block) => block.textContent.includes(label));
    body.insertBefore(sketchFigure(answer, index), place < 0 ? null : (blocks[place + 1] ?? null));
    if (blocks[place]?.textContent === label) blocks[place].toggleAttribute("hidden");
  }
}
