// The nodes on the key ring as buttons: their marks and names, which one has the keyboard, and the arrow keys.

import { listText, s, setAttrs } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { labelNode } from "../../stage/partition.js";
import { blamedNodes } from "../../stage/nodes.js";
import { tintOfNode } from "../../stage/sides.js";
import { keyText, ownerIndex } from "./data.js";
import { placeOf, ringAt, serverPlace, trayPlace } from "./layout.js";
import { FEW_MARKS, MOST_TRAY, discShapes, nodeRadius, nodeShapes, pausedBadge, serverHue, severalTokens } from "./shapes.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { Point, StageHandlers } from "../../stage/types.js" */
/** @import { RingModel, RingScene } from "./types.js" */

const HIT_PX = 14;
const MOST_NAMED_PEERS = 5;

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "openNode" | "focused"> & {enterIsTaken: () => boolean}} handlers
 * @param {() => void} redraw called when the keyboard comes, moves or leaves: the ring shows what its node knows
 */
export function createRingNodes(ctx, handlers, redraw) {
  const { doc, store, spec } = ctx;
  const el = s(doc, "g", { class: "ds-ring-nodes" });
  const drawnNodes = new Map();
  let roving = spec.servers[0];
  /** @type {RingModel | null} */
  let model = null;
  let tray = [];

  /**
   * @param {RingScene} scene
   * @param {string} [pendingId]
   */
  function draw(scene, pendingId) {
    const { room, many } = scene;
    ({ model, tray } = scene);
    if (!many && model.rest.includes(roving) && !tray.includes(roving)) roving = ringOrder()[0] ?? roving;
    const blamed = blamedNodes(store, scene.frame.event);
    const wanted = wantedRingMarks(scene, roving, blamed);
    const path = new Set(scene.path);
    const several = severalTokens(model);
    for (const [key, item] of drawnNodes) {
      if (wanted.has(key)) continue;
      item.g.remove();
      drawnNodes.delete(key);
    }
    for (const [key, { id, part, state, where }] of wanted) {
      const first = key.endsWith(" 0");
      const look = id === scene.owner && isOwnerMark(scene, part) ? "owner" : path.has(id) && (!several || part === scene.at(id)) ? "path" : "";
      const chosen = store.selection?.kind === "node" && store.selection.id === id;
      const point = where ?? serverPlace(room, part);
      const disc = where && room.shape !== "rows" ? 0 : ringAt(room, part).disc;
      const r = disc || (many || where || (room.shape === "trie" && model.marks.length <= FEW_MARKS) ? 4.5 : nodeRadius(model.marks.length));
      const tint = state === "gone" ? 0 : tintOfNode(scene.planned ?? (many ? scene.sides : []), id);
      const paused = first && scene.frame.nodes.get(id).status === "paused";
      const drawn = drawnNodes.get(key) ?? makeNode(key, id, first);
      const text = `${look} ${state} ${chosen} ${point.x} ${point.y} ${r} ${tint} ${paused} ${pendingId === id} ${blamed.includes(id)}`;
      if (drawn.look !== text) {
        drawn.look = text;
        drawn.g.setAttribute("transform", `translate(${fix(point.x)} ${fix(point.y)})`);
        drawn.g.replaceChildren(...[
          tint > 0 && s(doc, "circle", { r: fix(disc ? r + 6 : 2 * r + 1), class: `ds-ring-patch ds-tint-${tint}` }),
          blamed.includes(id) && s(doc, "circle", { r: fix(r + 5), class: "ds-blame", "data-mark": "blamed" }),
          s(doc, "circle", { r: fix(Math.max(12, r + 2)), class: "ds-hit" }), s(doc, "circle", { r: fix(Math.max(12, r + 6)), class: `ds-ring-halo${chosen ? " is-chosen" : ""}` }),
          ...(disc ? discShapes(doc, id, state, look, r) : nodeShapes(doc, state, look, r)), paused && pausedBadge(doc, r),
        ].filter(Boolean));
        if (first) setAttrs(drawn.g, { "aria-current": chosen });
        drawn.g.classList.toggle("is-pending", pendingId === id);
      }
      const isDescribed = id === roving || !(many || store.playing); // a description that comes with the focus is read twice
      // The focus must not replace the shapes: a browser drops a click whose element has gone since the button went down.
      if (first) setAttrs(drawn.g, { tabindex: id === roving ? "0" : "-1", "aria-description": isDescribed && routingTableText(model, id) });
      if (first) labelNode(drawn.g, ringNodeName(scene, id));
    }
  }

  function makeNode(key, id, first) {
    const g = s(doc, "g", first ? { class: "dslab-node ds-ring-node", role: "button", "aria-haspopup": "menu", "data-node": id, "data-mark": "server" } : { class: "ds-ring-node", "aria-hidden": "true" });
    g.classList.add(serverHue(model, id));
    g.addEventListener("click", () => handlers.openNode(id));
    if (first) {
      g.addEventListener("focus", () => focused(id));
      g.addEventListener("keydown", (event) => nodeKey(event, id));
    }
    el.append(g);
    drawnNodes.set(key, { g, look: "" });
    return drawnNodes.get(key);
  }

  function focused(id) {
    if (roving !== id) {
      roving = id;
      handlers.focused(id);
    }
    redraw();
  }

  el.setAttribute("tabindex", "-1"); // Chromium makes a Tab stop of an SVG element that listens for the focus
  el.addEventListener("focusout", () => doc.defaultView.queueMicrotask(() => !el.contains(doc.activeElement) && redraw()));

  function nodeKey(event, id) {
    const ids = ringOrder();
    const step = { ArrowRight: 1, ArrowLeft: -1, ArrowDown: Math.max(1, Math.round(ids.length / 8)), ArrowUp: -Math.max(1, Math.round(ids.length / 8)) }[event.key];
    if (step) {
      event.preventDefault();
      event.stopPropagation();
      focus(ids[(ids.indexOf(id) + step + ids.length) % ids.length]);
    } else if ((event.key === "Enter" && !handlers.enterIsTaken()) || event.key === " ") {
      event.preventDefault();
      event.stopPropagation();
      handlers.openNode(id);
    }
  }

  // Round the ring; then those that have no place on it.
  const ringOrder = () => [...new Set([...model.marks.map(({ id }) => id), ...tray])];

  function focus(id = roving) {
    if (id !== roving) focused(id);
    drawnNodes.get(`${id} 0`)?.g.focus();
  }

  function forget() {
    drawnNodes.clear();
    el.replaceChildren();
  }

  return { el, draw, forget, focus, focused: () => roving };
}

/**
 * Each mark is an element; where they are many, only those of the path, the blamed and the one that has the keyboard.
 * @param {RingScene} scene
 */
function wantedRingMarks(scene, roving, blamed) {
  const { model, room, many } = scene;
  const wanted = new Map();
  const add = (id, i, part, state, where) => wanted.set(`${id} ${i}`, { id, part, state, where });
  const path = new Set(scene.path);
  const focus = scene.focus ?? roving;
  const seen = new Map();
  for (const { id, position, state } of model.marks) {
    if (many && !path.has(id) && !blamed.includes(id) && id !== focus && id !== roving) continue;
    const i = seen.get(id) ?? 0;
    seen.set(id, i + 1);
    add(id, i, position / model.size, state, null);
  }
  scene.tray.forEach((id, i, all) => add(id, 0, null, model.states.get(id), trayPlace(room, i, all.length)));
  if (many && model.rest.indexOf(roving) >= MOST_TRAY) add(roving, 0, null, model.states.get(roving), { x: 22, y: room.height - 46 });
  return wanted;
}

/** @param {RingScene} scene */
function isOwnerMark({ model, lookup }, part) {
  if (part === null) return false;
  if (lookup === null || model.metric === "xor" || !severalTokens(model)) return true;
  return Math.abs(part * model.size - (model.live[ownerIndex(model.live, lookup.key)]?.position ?? -1)) < 0.5;
}

/** @param {RingScene} scene */
function ringNodeName({ model, health, sides, planned, frame }, id) {
  const dht = model.nodes.get(id);
  const state = model.states.get(id);
  const words = [id];
  if (!dht || !dht.positions.length) words.push(state === "gone" ? "not a member" : "no position on the ring");
  else words.push(dht.positions.length > 1 ? `${dht.positions.length} positions` : `at ${keyText(dht.positions[0], model.bits)}`);
  if (state === "down" || state === "joining") words.push(state);
  const arc = dht?.positions.length === 1 && model.metric !== "xor" ? health.claims.find((claim) => claim.id === id) : null;
  if (arc && state === "up") words.push(`owns ${keyText(arc.from, model.bits)} to ${keyText(arc.position, model.bits)}`);
  if (frame.nodes.get(id).status === "paused") words.push("paused");
  if (state === "up" && dht.successors.length) words.push(`successor ${dht.successors[0]}`);
  if (state !== "gone" && (planned ?? sides).length > 1) words.push(`${planned ? "will be " : ""}${sideWords(model, planned ?? sides, id)}`);
  if (state === "up" && dht.keys.length) words.push(dht.keys.length === 1 ? "1 key" : `${dht.keys.length} keys`);
  return words.join(", ");
}

function sideWords(model, sides, id) {
  const peers = (sides.find(({ ids }) => ids.includes(id))?.ids ?? []).filter((other) => other !== id && model.nodes.has(other) && model.states.get(other) !== "gone");
  if (!peers.length) return "alone on its side";
  return `on the same side as ${peers.length > MOST_NAMED_PEERS ? `${peers.length} others` : listText(peers)}`;
}

/**
 * The node whose mark is nearest to a point, or null where none is within reach.
 * @param {RingScene} scene
 * @param {Point} point
 */
export function nearestRingNode({ model, room }, { x, y }) {
  let best = null;
  for (const { id, position } of model.marks) {
    const at = placeOf(room, position / model.size);
    const far = Math.hypot(at.x - x, at.y - y);
    if (far < HIT_PX && (best === null || far < best.far)) best = { id, far };
  }
  return best?.id ?? null;
}

/** A running server's fingers or buckets in words, or null if it has none. */
function routingTableText({ nodes, states, bits }, id) {
  if (states.get(id) !== "up") return null;
  const { fingers, buckets } = nodes.get(id);
  return [
    ...fingers.filter(({ node, start }) => node && start !== null).map(({ number, start, node }) => `finger ${number}, start ${keyText(start, bits)}: ${node}`),
    ...buckets.map((bucket) => `bucket ${bucket.number}: ${bucket.nodes.join(", ") || "empty"}`),
  ].join("; ") || null;
}
