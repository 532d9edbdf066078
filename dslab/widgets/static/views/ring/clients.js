// The clients in the picture of the key ring: buttons on the colour of their side of the network.

import { s, setAttrs } from "../../shared/format.js";
import { operationsAt } from "../../shared/operations.js";
import { fix } from "../../stage/geometry.js";
import { tintOfNode } from "../../stage/sides.js";
import { takesLookups } from "./requests.js";
import { ringText } from "./shapes.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { Point } from "../../stage/types.js" */
/** @import { RingScene } from "./types.js" */

const MOST_RING_CLIENTS = 4; // in the middle
const RING_CLIENT_PITCH = 32;
const RING_CLIENT_EDGE = { right: 18, top: 64 }; // below the tools

/**
 * Where no lookups cross the ring, the clients that wait stand in its middle, or above the islands.
 * A client also shows while it has a side or can be given one: on its island, or else at the right edge.
 * @param {Context} ctx
 * @param {RingScene} scene
 * @returns {Map<string, Point>}
 */
function ringClientPlaces({ store, spec }, { frame, room, many, sides, drafting }) {
  const ids = spec.clients ?? [];
  const hasMiddle = room.shape === "ring" && !many && !takesLookups(spec) && !(drafting && room.rings);
  const central = hasMiddle ? Math.min(ids.length, MOST_RING_CLIENTS) : 0;
  const waiting = central ? operationsAt(store.trace, frame.event).filter(({ status }) => status === "waiting") : [];
  const middle = room.rings ? { x: Math.max(room.cx, 0.62 * room.width), y: 24 } : { x: room.cx, y: room.cy };
  const places = new Map();
  for (const [i, id] of ids.entries()) {
    const waits = i < central && waiting.some(({ client }) => client === id);
    if (!waits && !drafting && !tintOfNode(sides, id)) continue;
    const inRow = { x: middle.x + RING_CLIENT_PITCH * (i - (central - 1) / 2), y: middle.y };
    const atEdge = {
      x: room.width - RING_CLIENT_EDGE.right,
      y: RING_CLIENT_EDGE.top + RING_CLIENT_PITCH * (i - central),
    };
    places.set(id, i < central ? inRow : atEdge);
  }
  for (const ring of room.rings ?? []) {
    const side = ring.tint ? sides.find(({ tint }) => tint === ring.tint) : null;
    const ashore = ids.filter((id) => side?.ids.includes(id) && side.ids.some((other) => ring.ids.includes(other)));
    for (const [i, id] of ashore.entries()) {
      places.set(id, { x: ring.cx + RING_CLIENT_PITCH * (i - (ashore.length - 1) / 2), y: ring.cy });
    }
  }
  return places;
}

/**
 * @param {Context} ctx
 * @param {{choose(id: string): void, enterIsTaken(): boolean}} handlers
 */
export function createRingClients(ctx, { choose, enterIsTaken }) {
  const { doc } = ctx;
  const el = s(doc, "g", {});
  const buttons = new Map();
  /** @type {Map<string, Point>} */
  let places = new Map();

  /** @param {string} id */
  function add(id) {
    const g = s(
      doc,
      "g",
      { role: "button", "aria-haspopup": "menu", tabindex: "0", "data-node": id, onclick: () => choose(id) },
      [s(doc, "rect", { x: -13, y: -12, width: 26, height: 24, rx: 4 }), ringText(doc, { x: 0, y: 4 }, id, "ds-b")],
    );
    g.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || enterIsTaken()) return;
      event.preventDefault();
      choose(id);
    });
    buttons.set(id, el.appendChild(g));
  }

  /** @param {RingScene} scene */
  function draw(scene) {
    places = ringClientPlaces(ctx, scene);
    for (const [id, g] of buttons) {
      if (places.has(id)) continue;
      buttons.delete(id);
      g.remove();
    }
    for (const [id, { x, y }] of places) {
      if (!buttons.has(id)) add(id);
      const side = (scene.planned ?? scene.sides).find(({ ids }) => ids.includes(id));
      setAttrs(buttons.get(id), {
        class: `dslab-node ds-ring-client ds-tint-${side?.tint ?? 0}`,
        transform: `translate(${fix(x)} ${fix(y)})`,
        "aria-label": side?.tint ? `${id}, client, on the side containing ${side.ids.join(" ")}` : `${id}, client`,
      });
    }
  }

  const focused = () => [...buttons.keys()].find((id) => buttons.get(id) === doc.activeElement);
  return { el, draw, focused, places: () => places, focus: (id) => buttons.get(id).focus() };
}
