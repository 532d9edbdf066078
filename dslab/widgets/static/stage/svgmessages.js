// Few messages: each is an SVG button of its own, with tail, badges and route; a dropped one is a cross.

import { s, setAttrs, durationText } from "../shared/format.js";
import { carriedText, deathOf, flightOf } from "./flights.js";
import { NODE, along, fix, passesRound } from "./geometry.js";
import { messageMark, arrowPath, tailPath, messageName, badgeMark } from "./glyphs.js";
import { LABEL_ROW, boxDistance, boxesMeet } from "./labelboxes.js";
import { VALUE_CHAR } from "./values.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Flight, Scene, StageHandlers } from "./types.js" */

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "openMessage">} handlers
 */
export function createSvgMessages(ctx, handlers) {
  const { doc, store } = ctx;
  const el = s(doc, "g", { class: "ds-messages" });
  const drawn = new Map();

  /**
   * @param {Scene} scene
   * @param {number[]} all the messages in flight
   * @param {number[]} dropped
   * @param {number} us
   */
  function draw(scene, all, dropped, us) {
    const { frame, layout } = scene;
    // A copy made by hand flies with its original, drawn once as a pair.
    const flying = all.filter((k) => !frame.flying.includes(store.trace.motionAt(k, frame.event).twinOf));
    const wanted = new Set(flying);
    const lost = new Set(dropped);
    for (const [k, item] of drawn) {
      if (item.lost ? !lost.has(k) : !wanted.has(k)) {
        item.g.remove();
        drawn.delete(k);
      }
    }
    const flights = flying.map((k) => flightOf(ctx, scene, k, us));
    for (const flight of flights) move(flight, scene, us);
    const roomy = layout.kind === "line" || passesRound(ctx.spec);
    writeCarried(flights.filter(({ klass, term }) => roomy || (klass === "entry" && !term)), scene);
    for (const k of dropped) {
      if (drawn.has(k)) continue;
      const g = lostMessage(doc, k, deathOf(store.trace, layout, k), handlers);
      drawn.set(k, { g, lost: true });
      el.append(g);
    }
  }

  // Each of these messages has its text on its right, unless something stands there.
  function writeCarried(flights, { layout, boxes }) {
    const taken = [...boxes.values()];
    for (const { k, x, y, way, dot } of flights) {
      const item = drawn.get(k);
      item.text ??= item.g.appendChild(s(doc, "text", { class: "ds-t12 ds-halo ds-carried ds-mono", "aria-hidden": "true" }, carriedText(store.trace, k)));
      const w = item.text.textContent.length * VALUE_CHAR;
      const box = { x: x - way.uy * (17 + w / 2) - w / 2, y: y + way.ux * 20 - LABEL_ROW / 2, w, h: LABEL_ROW };
      if (Math.abs(way.x2 - way.x1) > 2 * Math.abs(way.y2 - way.y1) && way.length > w) {
        box.x = Math.max(Math.min(way.x1, way.x2), Math.min(box.x, Math.max(way.x1, way.x2) - w));
      }
      const free = !dot && !taken.some((other) => boxesMeet(box, other))
        && [...layout.places.values()].every((place) => boxDistance(box, place) > NODE.ring * layout.scale);
      setAttrs(item.text, { x: fix(box.x), y: fix(box.y + 12), display: free ? null : "none" });
      if (free) taken.push(box);
    }
  }

  function clear() {
    for (const item of drawn.values()) item.g.remove();
    drawn.clear();
  }

  /** @param {Flight} flight */
  function move(flight, { frame: { event }, layout }, us) {
    const { k } = flight;
    const key = `${flight.mark.held} ${flight.mark.delayUs} ${flight.twin} ${flight.dot} ${flight.way.degrees}`;
    let item = drawn.get(k);
    if (!item || item.key !== key) {
      const focused = item?.g === doc.activeElement;
      item?.g.remove();
      item = buildMessage(ctx, flight, handlers);
      item.key = key;
      drawn.set(k, item);
      el.append(item.g);
      if (focused) item.g.focus();
    }
    const selected = store.selection?.kind === "message" && store.selection.id === k;
    item.g.classList.toggle("is-selected", selected);
    item.g.setAttribute("tabindex", selected ? "0" : "-1");
    if (item.event !== event) {
      item.g.setAttribute("aria-label", messageName(store.trace, k, us, flight.mark, flight.twin));
      item.event = event;
    }
    item.body.setAttribute("transform", `translate(${fix(flight.x)} ${fix(flight.y)})`);
    if (item.tail) item.tail.setAttribute("d", tailPath(flight.klass, flight.fraction * flight.way.length));
    if (item.route) item.route.style.display = !flight.dot && (selected || layout.many || ctx.settings.reducedMotion) ? "" : "none";
  }

  return { el, draw, clear, focus: (k) => drawn.get(k)?.g.focus() };
}

/** @param {Flight} flight */
function buildMessage(ctx, flight, handlers) {
  const { doc, settings: { reducedMotion } } = ctx;
  const { k, klass, way, mark } = flight;
  const moving = !mark.held && !reducedMotion && !flight.dot;
  const tail = moving ? s(doc, "path", { class: "ds-tail" }) : null;
  const turned = s(doc, "g", { transform: `rotate(${fix(way.degrees)})` }, tail,
    moving ? s(doc, "path", { d: arrowPath(klass), class: "ds-chev" }) : null);
  const body = s(doc, "g", {},
    s(doc, "circle", { r: flight.dot ? 6 : 12.5, class: "ds-hit" }), s(doc, "circle", { r: 16, class: "ds-focus-ring" }),
    turned, flight.dot ? s(doc, "circle", { r: 2.5, class: "ds-m-dot" }) : messageMark(doc, klass, flight.term),
    flight.twin ? twinMark(doc, flight) : null, messageBadge(doc, mark));
  const line = routeLine(doc, way, klass, reducedMotion);
  const g = s(doc, "g", {
    class: `dslab-message is-${klass}`, role: "button", tabindex: "-1", "data-message": k, "data-class": klass,
    "data-mark": [klass, klass === "entry" && flight.term && "term", mark.held ? "held" : mark.delayUs && "delayed", flight.twin && "duplicate"].filter(Boolean).join(" "),
    onclick: () => handlers.openMessage(k),
    onkeydown: (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      handlers.openMessage(k);
    },
  }, line, body);
  return { g, body, tail, route: line };
}

// The selected message shows its way; in reduced motion every message does, with a tick at each quarter.
function routeLine(doc, way, klass, reducedMotion) {
  const line = (d) => s(doc, "path", { d, class: "ds-route" });
  const whole = line(`M${fix(way.x1)} ${fix(way.y1)}L${fix(way.x2)} ${fix(way.y2)}`);
  if (!reducedMotion) return s(doc, "g", {}, whole);
  const ticks = [0, 0.25, 0.5, 0.75].map((quarter) => {
    const at = along(way, quarter);
    return `M${fix(at.x - way.uy * 4)} ${fix(at.y + way.ux * 4)}L${fix(at.x + way.uy * 4)} ${fix(at.y - way.ux * 4)}`;
  });
  return s(doc, "g", {}, whole, line(ticks.join("")), s(doc, "path", {
    d: arrowPath(klass, -6), class: "ds-chev", transform: `translate(${fix(way.x2)} ${fix(way.y2)}) rotate(${fix(way.degrees)})`,
  }));
}

function messageBadge(doc, mark) {
  if (mark.held) return s(doc, "g", { transform: "translate(11 -11)" }, badgeMark(doc, "lock", 8.5, 12));
  if (!mark.delayUs) return null;
  return [
    s(doc, "g", { transform: "translate(11 -11)" }, badgeMark(doc, "clock", 8.5, 12)),
    s(doc, "text", { x: -20, y: -10, "text-anchor": "end", class: "ds-t12 ds-halo ds-s" }, `+${durationText(mark.delayUs)}`),
  ];
}

function twinMark(doc, { klass, term }) {
  return [
    s(doc, "g", { transform: "translate(0 10)" }, messageMark(doc, klass, term)),
    s(doc, "text", { x: 22, y: 9, class: "ds-t12 ds-b ds-halo" }, "×2"),
  ];
}

function lostMessage(doc, k, { way, x, y }, handlers) {
  const cross = `M${x - 5} ${y - 5}l10 10m0-10l-10 10`;
  return s(doc, "g", { class: "dslab-message is-lost", "data-message": k, "data-fate": "dropped", "data-mark": "dropped", onclick: () => handlers.openMessage(k) },
    s(doc, "path", { d: `M${fix(way.x1)} ${fix(way.y1)}L${x} ${y}`, class: "ds-route-flown" }),
    s(doc, "path", { d: `M${x} ${y}L${fix(way.x2)} ${fix(way.y2)}`, class: "ds-route-lost" }),
    s(doc, "path", { d: cross, class: "ds-x-halo" }), s(doc, "path", { d: cross, class: "ds-x-drop" }));
}
