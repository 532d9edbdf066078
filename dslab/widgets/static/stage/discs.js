// One node of the cluster diagram: a disc that bears its name, with its emblem, timer and badges.

import { s, setAttrs, setText, termClass } from "../shared/format.js";
import { emblemMark } from "./emblems.js";
import { NODE, arcPath, fix } from "./geometry.js";
import { badgeMark, nodeMarks, starPath, timerFraction } from "./glyphs.js";
import { boldCaptionWidth, boldWidth, shownName } from "./labelboxes.js";
import { labelNode } from "./partition.js";
/** @import { NodeView } from "./types.js" */

/** @typedef {{scale: number, hasName: boolean, hasTally: boolean, isSelected: boolean, isNamed: boolean, isPending: boolean}} NodeLook */
/** @typedef {ReturnType<typeof buildNode>} BuiltNode */

const BADGE_ICONS = { skew: "clock", disk: "disk" };
const NAME_PX = { least: 13, most: 17.5 };
const SLIM_PLATE_HALF = 9;
const TIMER_STEPS = 180; // an arc is drawn anew only when it has moved by one of these
const CLIENT_HALF = 22;
const CLIENT_BOX = { x: -CLIENT_HALF, y: -CLIENT_HALF, width: 2 * CLIENT_HALF, height: 2 * CLIENT_HALF, rx: 7 };

/**
 * The elements of one node, around the origin.
 * @param {Document} doc
 * @param {string} id
 * @param {string} kind "server" or "client"
 */
export function buildNode(doc, id, kind) {
  const parts = {
    hit: s(doc, "circle", { class: "ds-hit" }),
    focus: s(doc, "circle", { r: NODE.focus, class: "ds-focus-ring" }),
    arc: s(doc, "path", { class: "ds-timer-arc" }),
    body: s(doc, kind === "client" ? "rect" : "circle", kind === "client" ? CLIENT_BOX : { r: NODE.body }),
    star: s(doc, "path", { d: starPath(28, 22), display: "none" }),
    emblem: s(doc, "g", {}),
    marks: s(doc, "g", {}),
  };
  const tip = s(doc, "title", {});
  const sized = s(doc, "g", {}, Object.values(parts));
  const attributes = {
    class: "dslab-node",
    role: "button",
    "aria-haspopup": "menu",
    "data-node": id,
    "data-kind": kind,
  };
  // The name stands beside the button, not in it: the button's own name says the same and more.
  const caption = s(doc, "g", { class: "ds-caption", "data-of": id, "aria-hidden": "true" });
  return { g: s(doc, "g", attributes, sized), sized, tip, caption, parts, key: "", emblem: null, step: -1 };
}

/**
 * Brings a node's elements to its view.
 * @param {Document} doc
 * @param {BuiltNode} built
 * @param {NodeView} view
 * @param {NodeLook} look
 * @param {boolean} isLive whether a new emblem is animated
 */
export function paintNode(doc, built, view, look, isLive) {
  const { g, parts } = built;
  const { scale } = look;
  const absence = { crashed: " is-down", absent: " is-ghost", restarting: " is-ghost" }[view.status] ?? "";
  const fill = view.isSet ? "ds-term-2" : termClass(view.kind === "client" || absence ? 0 : view.colour);
  const marks = nodeMarks(view);
  labelNode(g, view.name);
  setAttrs(g, {
    "aria-current": look.isSelected, // aria-pressed would make it a toggle button, where Orca keeps the keys
    "data-status": view.status,
    "data-role": view.role ?? "",
    "data-term": view.term ?? "",
    "data-traitor": view.traitor,
    "data-mark": marks,
  });
  g.classList.toggle("is-named", look.isNamed);
  g.classList.toggle("is-pending", look.isPending);
  setAttrs(built.caption, { "data-mark": marks, "data-status": view.status });
  setAttrs(built.sized, { transform: `scale(${scale.toFixed(3)})` });
  setAttrs(parts.hit, { r: scale < 0.9 || view.kind === "client" ? NODE.ring : NODE.focus });
  setAttrs(parts.body, { class: `ds-nf ${fill}${absence}`, display: view.traitor ? "none" : null });
  const half = view.kind === "client" ? clientHalfWidth(view.id, look) : CLIENT_HALF;
  if (view.kind === "client") setAttrs(parts.body, { x: fix(-half), width: fix(2 * half) });
  setAttrs(parts.star, { class: view.traitor ? `ds-nf ${fill}` : null, display: view.traitor ? null : "none" });
  setAttrs(parts.arc, { display: view.timer ? null : "none", "data-mark": view.timer ? "timer" : null });
  if (view.timer) {
    setText(built.tip, `${view.id} ${view.timer.means}. The arc shows the time remaining.`);
    if (built.tip.parentNode !== g) g.prepend(built.tip);
  } else built.tip.remove();
  if (built.emblem !== view.emblem) {
    parts.emblem.replaceChildren(...(view.emblem ? emblemShapes(doc, view, half - CLIENT_HALF) : []));
    parts.emblem.classList.toggle("is-won", isLive);
    built.emblem = view.emblem;
  }
  const showsTally = view.tally && look.hasTally; // which already marks a candidate
  const needsRing = view.ring === "candidate" && !view.emblem && !showsTally;
  parts.marks.replaceChildren();
  if (needsRing) parts.marks.append(s(doc, "circle", { r: NODE.ring + 4, class: "ds-ring-cand" }));
  built.caption.replaceChildren(
    ...(look.hasName ? nameShapes(doc, view, scale, fill, absence) : []),
    ...cornerMarks(doc, view, look),
  );
}

/**
 * The arc of a timer at `us`; darker in its last sixth.
 * @param {BuiltNode} built
 * @param {NodeView["timer"]} timer
 * @param {number} us
 */
export function paintTimer(built, timer, us) {
  const step = Math.ceil(timerFraction(timer, us) * TIMER_STEPS);
  if (step === built.step) return;
  built.step = step;
  built.parts.arc.setAttribute("d", arcPath(NODE.ring, step / TIMER_STEPS));
  built.parts.arc.classList.toggle("is-low", step <= TIMER_STEPS / 6);
}

/**
 * A client's box grows to hold its name.
 * @type {(id: string, look: NodeLook) => number}
 */
const clientHalfWidth = (id, { scale, hasName }) =>
  Math.max(CLIENT_HALF, hasName ? (boldCaptionWidth(shownName(id)) / 2 + 4) / scale : 0);

/**
 * @param {Document} doc
 * @param {NodeView} view
 * @param {number} growth of a client's box, on each side
 */
function emblemShapes(doc, { kind, emblem }, growth) {
  const r = NODE.ring - 0.5;
  const half = r - 2 + growth;
  const ring =
    kind === "client"
      ? s(doc, "rect", { x: -half, y: 2 - r, width: 2 * half, height: 2 * r - 4, rx: 11, class: "ds-ring-leader" })
      : s(doc, "circle", { r, class: "ds-ring-leader" });
  return [ring, s(doc, "g", { class: "ds-emblem-place" }, emblemMark(doc, emblem, `translate(0 ${-r - 2.5})`))];
}

/**
 * The name, as large as the disc allows. If it is too long for the disc, a plate widens the disc to a pill.
 * @param {Document} doc
 * @param {NodeView} view
 * @param {number} scale
 * @param {string} fill
 * @param {string} absence
 */
function nameShapes(doc, { id, kind, traitor }, scale, fill, absence) {
  const name = shownName(id);
  const fitting = (12 * (2 * NODE.body * scale - 5)) / boldWidth(name);
  const size = Math.max(NAME_PX.least, Math.min(NAME_PX.most * scale, 0.92 * fitting));
  const style = `font-size: ${fix(size)}px`;
  const text = s(
    doc,
    "text",
    { y: fix(0.35 * size), "text-anchor": "middle", class: `ds-nt ds-on ${fill}`, style },
    name,
  );
  if (kind === "client" || fitting >= NAME_PX.least - 2) return [text];
  const r = NODE.body * scale;
  const w = Math.max(2 * r, boldCaptionWidth(name) + 10);
  const half = traitor ? SLIM_PLATE_HALF : Math.max(SLIM_PLATE_HALF, r); // a traitor's spikes must stay in sight
  const box = { x: fix(-w / 2), y: fix(-half), width: fix(w), height: fix(2 * half), rx: fix(half) };
  return [s(doc, "rect", { ...box, class: `ds-plate ${fill}${absence}` }), text];
}

/**
 * What has happened to a node, at its upper right; its part in a draft, at its upper left.
 * @param {Document} doc
 * @param {NodeView} view
 * @param {NodeLook} look
 */
function cornerMarks(doc, { status, badge, picked, group }, { scale, hasName }) {
  const far = hasName ? fix(19 * scale) : 0;
  const size = (hasName ? Math.max(0.7, Math.min(1, scale)) : 2 * scale).toFixed(2);
  const [left, right] = [-far, far].map((x) => `translate(${x} ${-far}) scale(${size})`);
  const marks = [];
  if (status === "crashed") {
    const d = "M-7-7L7 7M7-7L-7 7";
    marks.push(
      s(
        doc,
        "g",
        { transform: right },
        s(doc, "path", { d, class: "ds-x-halo" }),
        s(doc, "path", { d, class: "ds-x-down" }),
      ),
    );
  } else if (badge) {
    const pause = [
      s(doc, "circle", { r: 11, class: "ds-pill" }),
      s(doc, "path", { d: "M-3.2-4.5v9M3.2-4.5v9", class: "ds-pause-bars" }),
    ];
    marks.push(
      s(
        doc,
        "g",
        { transform: right, "data-mark": badge },
        badge === "paused" ? pause : badgeMark(doc, BADGE_ICONS[badge], 10, 13),
      ),
    );
  }
  if (picked) marks.push(s(doc, "g", { transform: left, "data-mark": "picked" }, badgeMark(doc, "check", 10, 13)));
  if (group) {
    const digit = s(doc, "text", { y: 4.3, "text-anchor": "middle", class: "ds-t12 ds-b" }, String(group));
    marks.push(
      s(doc, "g", { transform: left, "data-mark": "side" }, s(doc, "circle", { r: 10, class: "ds-badge" }), digit),
    );
  }
  return marks;
}
