// Where every node stands, for one size of the stage and one state of the network. Pure numbers in design pixels.

import { dockPlaces, dockTiers } from "./dock.js";
import { LOG_ROW, captionRoom, elbowRoom, footprintsFor, footprintsWithLogs, spareRowWidth } from "./footprints.js";
import { gridFormation, ringFormation, rowFormation, tierFormation } from "./formations.js";
import { SVG_NODES, passesRound } from "./geometry.js";
import { isChainMaster, isConsumer } from "./glyphs.js";
import { PAXOS_GROUPS, replicasOf, standsInGroups } from "./groups.js";
import { ISLAND_TITLE, islandPlaces, mayStandInGrid } from "./islands.js";
import { shoreAround, shoreMargins } from "./shores.js";
import { sidesAt } from "./sides.js";
/** @import { Box, Footprint, Layout, Place, Point, Side, StageSize } from "./types.js" */

const STAGE_EDGE = 5;
const STAGE_SIDE = 8;
const TOOL_ROW = 44; // Request, Partition and Heal float over the top
const SMALL_TOOL_ROW = 28; // in presenter mode they are icons in the corners
const TOOLS_LEAVE_MIDDLE_FROM = 510; // px of width
const USUAL_STAGE_HEIGHT = 316;
const MOST_CAPTIONED = 150; // finding the room for captions takes the square of this
const FEW_SERVERS = 12;
const LOG_KEY_FROM = 400; // px of height; a lower stage needs all of it for the logs themselves

/**
 * The layout of a system whose network has these sides; by default it is whole.
 * Servers with fixed links stay where they are, and all others move to an island for each side.
 * @param {Record<string, any>} spec
 * @param {Partial<StageSize> & {beside?: boolean, logs?: boolean}} size with `beside`, a chosen field needs room under
 *   every server; with `logs`, so does its log, and `footprint.hasLog` tells whether there was enough
 * @param {Side[]} [sides]
 * @returns {Layout}
 */
export function stageLayout(spec, size, sides) {
  const wholeSides = sidesAt({ cut: new Set(), groups: null }, spec);
  const fixed = Boolean(spec.places) || passesRound(spec);
  const whole = layoutWith(spec, size, wholeSides, null);
  if (!sides || sides.length < 2) return { ...whole, fixed };
  if (fixed) return { ...whole, fixed, sides };
  return { ...layoutWith(spec, size, sides, whole.places), fixed };
}

/**
 * @param {Record<string, any>} spec
 * @param {Partial<StageSize> & {beside?: boolean, logs?: boolean}} size
 * @param {Side[]} sides
 * @param {Map<string, Point> | null} home the places in the whole network, if this one is cut
 */
function layoutWith(spec, size, sides, home) {
  const stage = { width: size.width, height: size.height ?? USUAL_STAGE_HEIGHT };
  const ashore = new Set(sides.flatMap(({ ids }) => ids));
  const everyone = [...spec.servers, ...(spec.clients ?? [])];
  const offshore = [...(spec.clients ?? []), ...spec.servers].filter((id) => !ashore.has(id));
  const isTopFree = size.guided || (!home && (size.bare || leavesCornersFree(spec, size)));
  const top = isTopFree ? STAGE_EDGE : size.bare ? SMALL_TOOL_ROW : TOOL_ROW;
  const keyTop = size.logs && stage.height >= LOG_KEY_FROM ? stage.height - STAGE_EDGE - LOG_ROW : null;
  const area = {
    x: STAGE_SIDE,
    y: top,
    w: stage.width - 2 * STAGE_SIDE,
    h: (keyTop ?? stage.height) - top - STAGE_EDGE,
  };
  const clients = offshore.filter((id) => spec.shown_as?.[id]?.includes("session"));
  const others = offshore.filter((id) => !clients.includes(id));
  const tiers = home ? null : dockTiers(clients, others, area);
  const dock = tiers ?? dockPlaces(offshore, spec.servers.length - (spec.services?.length ?? 0), area);
  const beside = Boolean(size.beside);
  const footprints = [...(size.logs ? footprintsWithLogs(spec, beside) : []), ...footprintsFor(spec, beside)];
  const { footprint, points } = largestFit(footprints, [...ashore], (tried) => {
    if (!home) return wholePlaces(spec, [...ashore], dock, tried, size.shape);
    const title = tried.rows && (Object.keys(spec.quorums ?? {}).length || standsInGroups(spec)) ? ISLAND_TITLE : 0;
    return islandPlaces(
      sides.map(({ ids }) => ids),
      dock.sea,
      tried,
      { home, title },
    );
  });
  const all = [...points.values()];
  const widest = home || standsInGroups(spec) ? footprint.w + 12 : Infinity;
  if (dock.isColumn && dock.places.size === 1 && all.length === 1) dock.places.get(offshore[0]).y = all[0].y;
  const coast = { ...stage, height: dock.sea.y + dock.sea.h + STAGE_EDGE };
  /** @type {Map<string, Place>} */
  const places = new Map();
  for (const id of everyone) {
    const point = points.get(id);
    const hasRoom = point && footprint.named && all.length <= MOST_CAPTIONED;
    const room = hasRoom ? captionRoom(point, all, footprint, stage) : { w: 0, rows: 0, side: 0 };
    const spare = hasRoom && !home && all.length <= FEW_SERVERS ? spareRowWidth(point, all, footprint, coast) : 0;
    const own = { ...room, w: Math.min(room.w, widest), spare: Math.min(spare, widest) };
    places.set(id, dock.places.get(id) ?? { ...point, scale: footprint.scale, room: own });
  }
  return {
    ...stage,
    footprint,
    keyTop,
    scale: footprint.scale,
    isBetweenTools: !home && leavesCornersFree(spec, size),
    many: spec.servers.length > FEW_SERVERS,
    order: spec.servers,
    places,
    nodes: new Map(spec.servers.map((id) => [id, places.get(id)])),
    sides,
    lands: sides.map((side) => ({
      ...side,
      strength: 1,
      footprint,
      shore: shoreAround(
        side.ids.map((id) => points.get(id)),
        footprint,
      ),
    })),
  };
}

/**
 * Whether only the first server stands at the top, between the tools.
 * @param {Record<string, any>} spec
 * @param {Partial<StageSize>} size
 */
function leavesCornersFree(spec, { width, shape }) {
  const count = spec.servers.length - (spec.services?.length ?? 0);
  const isRing = !spec.places && !standsInGroups(spec) && shape !== "rows" && !spec.words?.consumer;
  return isRing && width >= TOOLS_LEAVE_MIDDLE_FROM && count > 2 && count <= 6;
}

/**
 * The first footprint with which `place` finds places. If there is none, the nodes stand in the corner.
 * @param {Footprint[]} footprints
 * @param {string[]} ids
 * @param {(footprint: Footprint) => Map<string, Point> | null} place
 */
function largestFit(footprints, ids, place) {
  for (const footprint of footprints) {
    const points = place(footprint);
    if (points) return { footprint, points };
  }
  return { footprint: footprints.at(-1), points: new Map(ids.map((id) => [id, { x: 0, y: 0 }])) };
}

/**
 * The places of the servers of a whole network; null if they do not fit.
 * @param {Record<string, any>} spec
 * @param {string[]} ids
 * @param {{sea: Box, isColumn: boolean}} dock
 * @param {Footprint} footprint
 * @param {string} [shape]
 */
function wholePlaces(spec, ids, { sea, isColumn }, footprint, shape) {
  if (standsInGroups(spec)) {
    const groups = PAXOS_GROUPS.map((name) => replicasOf(spec, name));
    const home = new Map(groups.flatMap((group, i) => group.map((id, j) => [id, { x: i * sea.w, y: j * sea.h }])));
    const inland = { x: sea.x + 4, y: sea.y, w: sea.w - 8, h: sea.h - 4 };
    return islandPlaces(groups, inland, footprint, { home, title: ISLAND_TITLE });
  }
  const { side, above: swollen, below, bulge } = shoreMargins(footprint);
  const hasPeak =
    !spec.words?.consumer &&
    !spec.places &&
    shape !== "rows" &&
    ids.length > 2 &&
    ids.length < 7 &&
    !mayStandInGrid(ids.length, footprint);
  const above = hasPeak ? swollen - bulge + 1 : swollen;
  const box = { x: sea.x + side, y: sea.y + above, w: sea.w - 2 * side, h: sea.h - above - below };
  if (box.w < 0 || box.h < 0) return null;
  let points = null;
  const consumers = ids.filter((id) => isConsumer(spec, id));
  const masters = ids.filter((id) => isChainMaster(spec, id));
  if (consumers.length) {
    ids = [...consumers, ...ids.filter((id) => !consumers.includes(id))];
    points = tierFormation(consumers.length, ids.length - consumers.length, box, footprint);
  } else if (masters.length === 1 && !spec.places && ids.length <= FEW_SERVERS) {
    ids = [...masters, ...ids.filter((id) => id !== masters[0])];
    points = tierFormation(1, ids.length - 1, box, footprint);
  } else if (spec.places) {
    points = ids.map((id) => ({ x: box.x + spec.places[id][0] * box.w, y: box.y + spec.places[id][1] * box.h }));
    if (footprint.scale > 0.25 && elbowRoom(points, footprint) < 1) return null;
  } else if ((shape === "rows" || spec.words?.session) && ids.length > 2 && ids.length <= FEW_SERVERS) {
    points = rowFormation(ids.length, box, footprint);
  } else if (ids.length === 2 && !isColumn && sea.w > sea.h) {
    points = ringFormation(2, box, footprint, 0.5)?.reverse();
  } else if (ids.length <= SVG_NODES) {
    points = ringFormation(ids.length, box, footprint, 0);
  }
  if (!points && mayStandInGrid(ids.length, footprint)) points = gridFormation(ids.length, box, footprint);
  return points && new Map(ids.map((id, i) => [id, points[i]]));
}
