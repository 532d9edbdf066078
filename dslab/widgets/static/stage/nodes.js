// The nodes of the cluster diagram as buttons: their elements, which one has the keyboard, and the arrow keys.

import { s } from "../shared/format.js";
import { fix, neighbour } from "./geometry.js";
import { buildNode, paintNode, paintTimer } from "./glyphs.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Layout, Scene } from "./types.js" */

/**
 * @param {Context} ctx
 * @param {{choose(id: string): void, focused(id: string): void, enterIsTaken(): boolean}} handlers
 */
export function createNodeLayer(ctx, handlers) {
  const { doc, store, spec } = ctx;
  const el = s(doc, "g", { class: "ds-nodes" });
  const nodes = new Map();
  let roving = spec.servers[0];
  /** @type {Scene | null} */
  let drawn = null;

  /** @param {Layout} layout */
  function relayout(layout) {
    const active = doc.activeElement?.getAttribute?.("data-node");
    const hadFocus = el.contains(doc.activeElement);
    nodes.clear();
    el.replaceChildren();
    for (const [id, place] of layout.places) {
      const kind = spec.servers.includes(id) ? "server" : "client";
      const built = buildNode(doc, { id, kind }, kind === "client" ? layout.clientScale : layout.scale);
      for (const part of [built.g, built.caption]) part.setAttribute("transform", `translate(${fix(place.x)} ${fix(place.y)})`);
      built.g.setAttribute("tabindex", id === roving ? "0" : "-1");
      built.g.addEventListener("click", () => handlers.choose(id));
      built.g.addEventListener("focus", () => setRoving(id));
      built.g.addEventListener("keydown", (event) => nodeKey(event, id));
      nodes.set(id, built);
      el.append(built.g, built.caption);
    }
    if (hadFocus && active) nodes.get(active)?.g.focus();
  }

  function nodeKey(event, id) {
    const around = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const across = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (around || across) {
      event.preventDefault();
      focus(around ? nextAround(id, around) : neighbour(visiblePlaces(), id, 0, across));
    } else if (event.key === "Enter" && !handlers.enterIsTaken()) {
      event.preventDefault();
      handlers.choose(id);
    }
  }

  // Left and right go round the ring, so that they reach every node; up and down go to the nearest one there.
  function nextAround(id, way) {
    const ids = [...visiblePlaces().keys()];
    return ids[(ids.indexOf(id) + way + ids.length) % ids.length];
  }

  function visiblePlaces() {
    return new Map([...drawn.layout.places].filter(([id]) => drawn.visible.has(id)));
  }

  function setRoving(id) {
    if (roving !== id) nodes.get(roving)?.g.setAttribute("tabindex", "-1");
    nodes.get(id)?.g.setAttribute("tabindex", "0");
    roving = id;
    handlers.focused(id);
  }

  function focus(id = roving) {
    setRoving(id);
    nodes.get(id)?.g.focus();
  }

  // The chosen node, or the nodes that broke the chosen property.
  function isChosen(id, frame) {
    const { kind, id: chosen } = store.selection ?? {};
    if (kind !== "property") return kind === "node" && chosen === id;
    const verdict = store.branch.verdicts?.find((item) => item.name === chosen && item.status === "violated");
    return Boolean(verdict && verdict.event <= frame.event && verdict.nodes.includes(id));
  }

  /**
   * Paint the nodes that differ from the last scene.
   * @param {Scene} scene
   * @param {string} [pendingId] the node of an action that is not answered yet
   */
  function draw(scene, pendingId) {
    drawn = scene;
    if (!scene.visible.has(roving)) (el.contains(doc.activeElement) ? focus : setRoving)(spec.servers[0]);
    for (const [id, view] of scene.views) {
      const built = nodes.get(id);
      const selected = isChosen(id, scene.frame);
      const visible = scene.visible.has(id);
      const named = scene.layout.many && scene.named.has(id);
      const look = JSON.stringify([view, view.votes && [...view.votes], selected, visible, named, pendingId === id]);
      if (!built || built.look === look) continue;
      built.look = look;
      paintNode(doc, built, view, scene.layout, selected, store.playing !== 0);
      built.g.classList.toggle("is-named", named);
      built.g.classList.toggle("is-pending", pendingId === id);
      for (const part of [built.g, built.caption]) part.style.display = visible ? "" : "none";
    }
  }

  function drawTimers(timers) {
    for (const { view, at } of timers) paintTimer(nodes.get(view.id), view.timer, at);
  }

  return { el, relayout, draw, drawTimers, hideTimers: (on) => el.classList.toggle("is-bulk", on), focus, focused: () => roving };
}
