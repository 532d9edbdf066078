// Where the nodes wait that are on no island: clients, and the services of programs. They reach every side.

import { captionTop } from "./footprints.js";
import { NODE } from "./geometry.js";
import { LABEL_ROW, boldCaptionWidth, shownName } from "./labelboxes.js";
/** @import { Box, Place } from "./types.js" */

const DOCK = {
  line: 46,
  scale: 0.72,
  leastPitch: 38,
  mostLines: 3,
  widestColumn: 210,
  columnFrom: 380,
  tiersFrom: 300,
};
const MOST_REQUEST_ROWS = 5;

/**
 * Places for these nodes, and the sea that they leave of an area. Few clients face one or two servers from the left;
 * otherwise they stand along the bottom.
 * @param {string[]} ids
 * @param {number} servers how many there are
 * @param {Box} area
 * @returns {{places: Map<string, Place>, sea: Box, isColumn: boolean}}
 */
export function dockPlaces(ids, servers, area) {
  if (!ids.length) return { places: new Map(), sea: area, isColumn: false };
  const isColumn = servers <= 2 && ids.length <= 3 && area.w >= DOCK.columnFrom;
  return { ...(isColumn ? dockColumn(ids, area) : dockLines(ids, area)), isColumn };
}

/**
 * For clients that the lesson is about: a row with their words below them, and under it the services that they share.
 * Null if there is no room for that.
 * @param {string[]} clients
 * @param {string[]} services
 * @param {Box} area
 */
export function dockTiers(clients, services, area) {
  const pitch = Math.min(170, area.w / clients.length);
  if (!clients.length || pitch < DOCK.leastPitch || area.h < DOCK.tiersFrom) return null;
  const { places, sea } = dockPlaces(services, Infinity, area);
  const scale = pitch > 80 ? 0.85 : DOCK.scale;
  const room = { w: pitch > 60 ? pitch - 4 : 0, rows: 1, side: 0 };
  const y = sea.y + sea.h - captionTop(scale) - LABEL_ROW - 0.03 * area.h;
  clients.forEach((id, i) => {
    places.set(id, { x: area.x + area.w / 2 + (i - (clients.length - 1) / 2) * pitch, y, scale, room });
  });
  return { places, sea: { ...sea, h: y - sea.y - (NODE.ring + 24) * scale }, isColumn: false };
}

/**
 * @param {string[]} ids
 * @param {Box} area
 */
function dockColumn(ids, area) {
  const w = Math.min(DOCK.widestColumn, 0.4 * area.w);
  const pitch = Math.min(190, area.h / ids.length);
  const scale = pitch > 130 ? 1 : 0.8;
  const head = (NODE.ring + 20) * scale;
  const rows = Math.max(1, Math.min(MOST_REQUEST_ROWS, Math.floor((pitch - head - captionTop(scale)) / LABEL_ROW)));
  const top = area.y + (area.h - ids.length * pitch) / 2;
  const room = { w, rows, side: 0 };
  const places = ids.map((id, i) => ({ x: area.x + w / 2, y: top + i * pitch + head, scale, room }));
  const strait = 0.08 * area.w;
  return {
    places: new Map(ids.map((id, i) => [id, places[i]])),
    sea: { ...area, x: area.x + w + strait, w: area.w - w - strait },
  };
}

/**
 * Two clients stand in the middle, with their words outside. Any others have theirs on the right.
 * @param {string[]} ids
 * @param {Box} area
 */
function dockLines(ids, area) {
  const widest = ids.reduce((most, id) => Math.max(most, boldCaptionWidth(shownName(id)) + 12), DOCK.leastPitch);
  const lines = Math.min(DOCK.mostLines, Math.ceil((ids.length * widest) / area.w));
  const columns = Math.ceil(ids.length / lines);
  const pitch = Math.min(ids.length > 1 ? 220 : 300, area.w / columns);
  const scale = DOCK.scale * Math.min(1, pitch / DOCK.leastPitch);
  const middle = area.x + area.w / 2;
  const places = ids.map((id, i) => {
    const y = area.y + area.h - (lines - Math.floor(i / columns) - 0.5) * DOCK.line + 4;
    const half = Math.max(NODE.body * scale, boldCaptionWidth(shownName(id)) / 2 + 4);
    if (ids.length <= 2) {
      const side = ids.length === 2 && i === 0 ? -1 : 1;
      const aside = ids.length === 2 ? half + 6 : -Math.max(0, 170 - area.w / 2);
      return {
        x: middle + side * aside,
        y,
        scale,
        room: { w: area.w / 2 - aside - half - 6, rows: 2, side, gap: half + 6 },
      };
    }
    const left = middle + ((i % columns) - columns / 2) * pitch;
    const w = pitch - 2 * half - 12;
    return {
      x: left + (w < 40 ? pitch / 2 : half),
      y,
      scale,
      room: { w: w < 40 ? 0 : w, rows: 2, side: 1, gap: half + 6 },
    };
  });
  return { places: new Map(ids.map((id, i) => [id, places[i]])), sea: { ...area, h: area.h - lines * DOCK.line + 6 } };
}
