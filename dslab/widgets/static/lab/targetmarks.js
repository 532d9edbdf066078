// Finds the target of a step in the page, and draws its mark: four corners around a thing, or two pointers at a place on a lane.

import { sheetPoint } from "../lanes/points.js";
import { s, setAttrs } from "../shared/format.js";

/** @typedef {Partial<Record<"button" | "node" | "lane" | "from" | "to" | "label" | "side" | "near" | "at", string>>} Target */
/** @typedef {{el: Element, words?: Element}} FoundTarget with `words`, the mark is at a place on the lane of the node `el` */

const CORNER_GAP = 4; // px around the marked shape
const LEAST_REACH = 14; // px from the middle, since smaller corners look like a dashed ring
const PLACE_GAP = 6; // px between some words and the place above or below them
const PLACE_POINTERS = "M-22 -7l17 7l-17 7zM22 -7l-17 7l17 7z";

/** @type {(scope: Element, selector: string, test: (el: any) => boolean) => Element | undefined} */
const firstOnShow = (scope, selector, test) =>
  [...scope.querySelectorAll(selector)].find((el) => test(el) && !el.closest("[hidden]"));

/** @type {(root: Element, name: string) => Element | undefined} */
const nodeOnShow = (root, name) => firstOnShow(root, ".ds-pictures .dslab-node", (el) => el.dataset.node === name);

/** @type {(root: Element, lane: string, target: Target) => FoundTarget | undefined} */
function findLanePlace(root, lane, { near, at }) {
  const layer = root.querySelector(".is-lifted > .ds-lane-lifted") ?? root.querySelector(".ds-lane-sheet");
  const isNamed = (/** @type {SVGElement} */ el) => (!at || el.dataset.of === at) && el.textContent.includes(near);
  const words = layer && firstOnShow(layer, "[data-of], [data-about]", isNamed);
  const el = words && nodeOnShow(root, lane);
  return el && { el, words };
}

/**
 * Without a label, the target is the run's first message between its nodes.
 * @type {(root: Element, target: Target, trace: any) => Element | undefined}
 */
function findArrow(root, { from, to, label }, { messages }) {
  const isOnWay = (/** @type {number} */ k) => messages.from(k) === from && messages.to(k) === to;
  let first = 0;
  while (first < messages.count && !isOnWay(first)) first += 1;
  return firstOnShow(root, ".ds-pictures .dslab-message[aria-label]", (el) => {
    const k = Number(el.dataset.message);
    return label ? isOnWay(k) && el.getAttribute("aria-label").includes(label) : k === first;
  });
}

/** @type {(root: Element, target: Target, store: {trace: any}) => FoundTarget | undefined} */
export function findTarget(root, target, { trace }) {
  const { button, node, lane, to, side } = target;
  if (lane || (side && root.querySelector(".is-lifted"))) return findLanePlace(root, lane ?? to, target);
  const isNamed = (/** @type {Element} */ el) => (el.getAttribute("aria-label") ?? el.textContent.trim()) === button;
  let el;
  if (button) el = firstOnShow(root, "button", isNamed);
  else el = node ? nodeOnShow(root, node) : findArrow(root, target, trace);
  return el && { el };
}

/**
 * Draws corners beside the shape of a node or message. An arrowhead also gets a sign for the way to drag it.
 * @type {(doc: Document, el: Element, target: Target) => SVGElement}
 */
function drawCorners(doc, el, { side }) {
  const shapes = [".ds-lane-grip", ":scope:not(.is-folded) .ds-chip-shape", ".ds-hit", "circle, rect"];
  const shape = /** @type {SVGGraphicsElement} */ (shapes.map((one) => el.querySelector(one)).find(Boolean));
  const { x, y, width, height } = shape.getBBox();
  const [w, h] = [width, height].map((length) => Math.max(LEAST_REACH, length / 2 + CORNER_GAP));
  const arm = 0.5 * Math.min(w, h);
  const corner = (/** @type {number} */ i, /** @type {number} */ j) =>
    `M${i * (w - arm)} ${j * h}H${i * w}V${j * (h - arm)}`;
  const way = side === "above" ? -1 : 1;
  const sign = side ? `M-5 ${way * (h + 6)}l5 ${way * 5}l5 ${-way * 5}` : "";
  const d = corner(-1, -1) + corner(1, -1) + corner(1, 1) + corner(-1, 1) + sign;
  const transform = `translate(${x + width / 2} ${y + height / 2})`;
  const wash = s(doc, "rect", { x: -w, y: -h, width: 2 * w, height: 2 * h });
  const paths = [wash, s(doc, "path", { d, class: "ds-target-halo" }), s(doc, "path", { d })];
  return shape.parentNode.appendChild(s(doc, "g", { class: "ds-target", transform, "aria-hidden": "true" }, paths));
}

/**
 * Draws pointers at a place on a lane. Enter on them acts as a click there.
 * @type {(doc: Document, found: FoundTarget, target: Target) => SVGElement}
 */
function drawPointers(doc, { el, words }, { lane, side }) {
  const sheet = /** @type {SVGSVGElement} */ (words.closest(".ds-lane-sheet"));
  const head = el.getBoundingClientRect();
  const { x } = sheetPoint(sheet, /** @type {MouseEvent} */ ({ clientX: head.x + head.width / 2, clientY: 0 }));
  const { y: top, height } = /** @type {SVGGraphicsElement} */ (words).getBBox();
  const y = top + { above: -PLACE_GAP, beside: height / 2, below: height + PLACE_GAP }[side];
  const pointers = s(doc, "path", { d: PLACE_POINTERS });
  const g = s(doc, "g", { class: "ds-target is-place", transform: `translate(${x} ${y})` }, pointers);
  if (!lane) {
    const onLeft = x > sheet.viewBox.baseVal.width / 2;
    g.append(s(doc, "text", { x: onLeft ? -27 : 27, y: 8, "text-anchor": onLeft ? "end" : "start" }, "let go here"));
    return words.closest(".ds-lane-lifted").appendChild(g);
  }
  setAttrs(g, { role: "button", "aria-haspopup": "menu", "aria-label": `${lane}'s lane`, tabindex: "-1" });
  g.addEventListener("keydown", (event) => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    event.stopPropagation(); // or the lanes would open the menu of the chosen arrow
    const { e: clientX, f: clientY } = /** @type {SVGGraphicsElement} */ (g).getScreenCTM();
    sheet.dispatchEvent(new doc.defaultView.MouseEvent("click", { clientX, clientY, bubbles: true }));
  });
  return sheet.appendChild(g);
}

/**
 * @param {Document} doc
 * @param {string} descriptionId
 */
export function createTargetMark(doc, descriptionId) {
  /** @type {{anchor: Element, owner: any, drawing?: SVGElement} | null} */
  let marked = null;

  /** @type {(target: Target | undefined, found: FoundTarget | undefined) => void} */
  function show(target, found) {
    const anchor = found?.words ?? found?.el;
    if (anchor === marked?.anchor && marked?.drawing?.isConnected !== false) return;
    marked?.drawing?.remove();
    if (marked) setAttrs(marked.owner, { "data-target": null, "aria-describedby": null });
    marked = null;
    if (!found) return;
    let drawing;
    if (found.words) drawing = drawPointers(doc, found, target);
    else if (!target.button) drawing = drawCorners(doc, found.el, target);
    marked = { anchor, drawing, owner: found.words ? drawing : found.el };
    setAttrs(marked.owner, { "data-target": "", "aria-describedby": descriptionId });
  }

  /** Returns whether there is a mark to focus. */
  function focus() {
    if (marked && !marked.owner.matches("button, [tabindex]")) marked.owner.setAttribute("tabindex", "-1");
    marked?.owner.focus();
    return Boolean(marked);
  }

  return { show, focus };
}
