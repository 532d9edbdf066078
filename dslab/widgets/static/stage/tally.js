// The tally of a server that waits for a quorum: a seat for each server that it needs, and beside it who has refused.
// dslab/view/tallies/ does the counting.

import { countText, s, setAttrs } from "../shared/format.js";
import { latestNewsUs } from "../time/pace.js";
import { NODE, fix } from "./geometry.js";
import { boldCaptionWidth, captionWidth } from "./labelboxes.js";
/** @import { Box, Place, Scene } from "./types.js" */

/**
 * @typedef {object} Tally as in tallies/tally.py
 * @property {string} noun
 * @property {string} about
 * @property {string[]} counted
 * @property {number | null} need
 * @property {"waiting" | "reached" | "lost"} status
 * @property {[server: string, reason: string][]} refusals
 * @property {string} text
 * @property {{count: number, among: "old" | "new"}} [lacking] the servers that a joint configuration still needs
 */
/** @typedef {Box & {kind: string, text: string}} TallyPiece */
/** @typedef {Pick<Scene, "layout" | "views">} TallyScene */
/** @typedef {{width: number, obstacles: Box[]}} Surroundings */

const TALLY_LINGER_US = 100_000; // how long a decision stays in the picture, at least
const SEAT = { height: 17, gap: 2, padding: 5, most: 7 };
const LANE_SEAT_HEIGHT = 14;
const TOOLS = { left: 216, right: 112, bottom: 39 }; // the buttons in the upper corners
const CROWN_HALF = 17;
const REFUSAL_ROW = 16;
const NUMBERED_NOUNS = ["prepares", "commits"];

/** @type {WeakMap<object, Map<string, number[]>>} for each trace and server, the events that change its tally */
const tallyEvents = new WeakMap();

/**
 * The tally that a server has after an event, if any.
 * @param {any} trace
 * @param {string} id
 * @param {number} event
 * @param {number | null} subject the sequence number that the captions are about, which PBFT's tally must match
 * @returns {Tally | null}
 */
export function tallyAt(trace, id, event, subject) {
  const column = trace.events.tallies ?? [];
  if (!tallyEvents.has(trace)) {
    const byServer = new Map([...trace.spec.servers, ...(trace.spec.clients ?? [])].map((node) => [node, []]));
    column.forEach((tallies, i) => tallies && byServer.get(trace.node(i))?.push(i));
    tallyEvents.set(trace, byServer);
  }
  const changes = tallyEvents.get(trace).get(id) ?? [];
  /** @param {Tally} tally */
  const isWanted = ({ noun, about }) => subject === null || !NUMBERED_NOUNS.includes(noun) || about === `#${subject}`;
  const latest = changes.findLast((i) => i <= event && (!column[i].length || column[i].some(isWanted)));
  if (latest === undefined) return null;
  // Play hurries through the heartbeats after an election, so its result ages only when there is news. Other counts
  // age with the clock, because three "copies" would soon contradict the five logs that hold the entry.
  const isElection = column[latest].every(({ noun }) => noun === "votes");
  const nowUs = isElection ? latestNewsUs(trace, trace.time(event)) : trace.time(event);
  const isRecent = nowUs - trace.time(latest) <= TALLY_LINGER_US;
  /** @type {Tally[]} */
  const shown = column[latest].filter((tally) => isWanted(tally) && (isRecent || tally.status === "waiting"));
  // A phase that has just ended says more than the next one, as long as that has counted nobody.
  return shown.findLast(({ counted }) => counted.length) ?? shown.at(-1) ?? null;
}

/**
 * Adds which majority is still missing while Raft changes its members. No single number says that, so the seats alone
 * would look full.
 * @param {Tally | null} tally
 * @param {{voters?: string[], outgoing?: string[]}} [configuration] that of the tally's server
 * @returns {Tally | null}
 */
export function withLackingMajority(tally, configuration) {
  if (tally?.status !== "waiting" || !configuration?.outgoing?.length) return tally;
  /** @param {string[]} members */
  const lackOf = (members) =>
    Math.floor(members.length / 2) + 1 - members.filter((id) => tally.counted.includes(id)).length;
  const [ofOld, ofNew] = [lackOf(configuration.outgoing), lackOf(configuration.voters ?? [])];
  const count = Math.max(ofOld, ofNew);
  return count > 0 ? { ...tally, lacking: { count, among: ofOld >= ofNew ? "old" : "new" } } : tally;
}

/** @param {Tally["lacking"]} lacking */
const lackingWords = ({ count, among }) => `needs ${countText(count, `more ${among} server`)}`;

/**
 * A tally as a screen reader hears it.
 * @param {Tally} tally
 */
export function spokenTally({ text, about, status, refusals, lacking }) {
  const count = status === "lost" ? `lost ${about} with ${text}` : `for ${about}: ${text}`;
  const standing = lacking ? `${count}, ${lackingWords(lacking)}` : count;
  return [standing, ...refusals.map(([server, reason]) => `no: ${server} ${reason}`)].join("; ");
}

/**
 * The words that may stand before the seats, from long to short.
 * @param {Tally} tally
 */
function tallyTitles({ noun, about, need, status, lacking }) {
  if (lacking) return [lackingWords(lacking), `needs ${lacking.count} ${lacking.among}`, noun];
  if (status === "lost") return [`lost ${about}`, "lost"];
  const what = noun === "copies" ? `copies of ${about}` : noun;
  return status === "waiting" && need > 1 ? [`needs ${need} ${what}`, `needs ${need} ${noun}`, noun] : [what, noun];
}

/**
 * How far words may reach to the left and to the right of a server, between the heights `top` and `bottom`.
 * @param {Place} place
 * @param {Surroundings} around
 * @param {number} top
 * @param {number} bottom
 */
function roomBeside({ x, y }, { width, obstacles }, top, bottom) {
  const edges = y + top < TOOLS.bottom ? TOOLS : { left: 3, right: 3 };
  let left = x - edges.left;
  let right = width - edges.right - x;
  for (const box of obstacles.filter((other) => other.y < y + bottom && other.y + other.h > y + top)) {
    if (box.x + box.w <= x) left = Math.min(left, x - box.x - box.w - 3);
    else if (box.x >= x) right = Math.min(right, box.x - x - 3);
  }
  return { left, right };
}

/**
 * What a server's tally must keep clear of: the other nodes with their words, and the tallies drawn so far. A server
 * whose tally is still to come claims the space up to the middle between the two.
 * @param {string} id
 * @param {TallyScene} scene
 * @param {(id: string) => Box[]} wordsOf seen from the middle of their node
 * @param {Map<string, Box[]>} drawn
 * @returns {Surroundings}
 */
function tallySurroundings(id, { layout, views }, wordsOf, drawn) {
  const own = layout.places.get(id);
  const others = [...layout.places].filter(([other]) => other !== id);
  const obstacles = others.flatMap(([other, { x, y, scale }]) => {
    const { tally, emblem } = views.get(other);
    const r = NODE.ring * scale;
    const head = tally || emblem ? r + SEAT.height + 3 : r;
    const isRival = tally && !drawn.has(other) && Math.abs(y - own.y) < r;
    const half = isRival ? Math.abs(x - own.x) / 2 : r;
    const boxes = [{ x: -half, y: -head, w: 2 * half, h: head + r }, ...wordsOf(other), ...(drawn.get(other) ?? [])];
    return boxes.map((box) => ({ ...box, x: x + box.x, y: y + box.y }));
  });
  return { width: layout.width, obstacles };
}

/**
 * The row of seats above a server, with its title. A crown keeps its place, and the seats then follow it.
 * @param {Tally} tally
 * @param {Place} place
 * @param {Surroundings} around
 * @param {boolean} hasEmblem
 * @param {boolean} isOnLanes the row must then fit under the buttons, and has no title
 * @returns {TallyPiece[]}
 */
function seatPieces(tally, place, around, hasEmblem, isOnLanes) {
  const { counted, lacking } = tally;
  const need = lacking ? counted.length + lacking.count : tally.need;
  const h = isOnLanes ? LANE_SEAT_HEIGHT : SEAT.height;
  const y = -NODE.ring * place.scale - h - (isOnLanes ? 0 : 3);
  const { left, right } = roomBeside(place, around, isOnLanes ? y + h - 1 : y, y + h);
  const gap = hasEmblem ? CROWN_HALF * place.scale + 2 : 0;
  const seatWidth = Math.max(...["n0", ...counted].map(boldCaptionWidth)) + SEAT.padding;
  const count = Math.max(need ?? 0, counted.length);
  const seatsRoom = hasEmblem ? right - gap : left + right;
  const fitsNames = count <= SEAT.most && count * (seatWidth + SEAT.gap) <= seatsRoom;
  const number = need ? `${counted.length}/${need}` : String(counted.length);
  const texts = fitsNames ? Array.from({ length: count }, (_, i) => counted[i] ?? "") : [number];
  const w = fitsNames ? seatWidth : boldCaptionWidth(number) + SEAT.padding;
  const seatsWidth = texts.length * (w + SEAT.gap);
  const titleRoom = hasEmblem ? Math.max(left, right - seatsWidth) - gap : left + right - seatsWidth;
  const titles = isOnLanes ? [] : tallyTitles(tally);
  const title = titles.find((words) => tallyTextWidth(words) <= titleRoom) ?? "";
  const titleWidth = title ? tallyTextWidth(title) : 0;
  const rowWidth = titleWidth + seatsWidth;
  // The row is centred on its server, but moves aside if it then fits between the obstacles.
  const rowX = rowWidth <= left + right ? Math.max(-left, Math.min(-rowWidth / 2, right - rowWidth)) : -rowWidth / 2;
  const besideCrown = titleWidth <= left - gap ? -gap - titleWidth : gap + seatsWidth;
  const firstSeatX = hasEmblem ? gap : rowX + titleWidth;
  const seats = texts.map((text, i) => ({
    x: firstSeatX + i * (w + SEAT.gap),
    y,
    w,
    h,
    text,
    kind: text ? "taken" : "free",
  }));
  const heading = { x: hasEmblem ? besideCrown : rowX, y, w: titleWidth, h, text: title, kind: "title" };
  return title ? [heading, ...seats] : seats;
}

/**
 * The refusals, one below the other, on the side of the server that has more room. They take the longest form that
 * fits. Before the reasons are left out, servers with the same reason share it, and it is wrapped.
 * @param {Tally} tally
 * @param {Place} place
 * @param {Surroundings} around
 * @returns {TallyPiece[]}
 */
function refusalPieces({ refusals }, place, around) {
  if (!refusals.length) return [];
  const radius = NODE.ring * place.scale;
  const reasons = [...new Set(refusals.map(([, reason]) => reason))];
  /** @param {string} wanted */
  const serversWith = (wanted) => refusals.filter(([, reason]) => reason === wanted).map(([server]) => server);
  const shared = reasons.map((reason) => `${serversWith(reason).join(" ")} ${reason}`);
  const mostRows = Math.floor((2 * radius + 8) / REFUSAL_ROW);
  const beside = roomBeside(place, around, (-mostRows * REFUSAL_ROW) / 2, (mostRows * REFUSAL_ROW) / 2);
  const room = Math.max(beside.left, beside.right) - radius - 3;
  const forms = [
    refusals.map(([server, reason]) => `no: ${server} ${reason}`),
    refusals.map(([server, reason]) => `${server} ${reason}`),
    shared.flatMap((text) => refusalRows(`no: ${text}`, room)),
    shared.flatMap((text) => refusalRows(text, room)),
    refusals.map(([server]) => `no: ${server}`),
    [`${refusals.length} refusals`],
  ];
  for (const lines of forms.filter(({ length }) => length <= mostRows)) {
    const top = (-lines.length * REFUSAL_ROW) / 2;
    const { left, right } = roomBeside(place, around, top, -top);
    if (Math.max(...lines.map(tallyTextWidth)) > Math.max(left, right) - radius - 3) continue;
    return lines.map((text, i) => {
      const w = tallyTextWidth(text);
      const x = right >= left ? radius + 3 : -radius - 3 - w;
      return { x, y: top + i * REFUSAL_ROW, w, h: REFUSAL_ROW, text, kind: "refusal" };
    });
  }
  return [];
}

/**
 * Breaks a text between its words into rows of at most this width.
 * @param {string} text
 * @param {number} width
 */
function refusalRows(text, width) {
  const [first, ...words] = text.split(" ");
  const rows = [first];
  for (const word of words) {
    const longer = `${rows.at(-1)} ${word}`;
    if (tallyTextWidth(longer) <= width) rows[rows.length - 1] = longer;
    else rows.push(word);
  }
  return rows;
}

/** @type {(text: string) => number} */
const tallyTextWidth = (text) => captionWidth(text) + 4;

/** @type {(doc: Document, piece: TallyPiece) => Element} */
function tallyShape(doc, { x, y, w, h, text, kind }) {
  const middle = { x: fix(x + w / 2), y: fix(y + h / 2 + 4.4), "text-anchor": "middle" };
  return s(
    doc,
    "g",
    { class: `ds-tally-${kind}` },
    s(doc, "rect", { x: fix(x), y: fix(y), width: fix(w), height: h, rx: 5 }),
    text && s(doc, "text", { ...middle, class: "ds-t12" }, text),
  );
}

/**
 * Draws the tallies of all servers. Their names tell a screen reader the same.
 * @param {Document} doc
 * @param {boolean} isOnLanes the lanes have notes for decisions and refusals, so their heads show only who waits
 */
export function createTallyLayer(doc, isOnLanes) {
  const el = s(doc, "g", { class: "ds-tallies", "aria-hidden": "true" });
  /** @type {Map<string, TallyPiece[]>} */
  let drawn = new Map();
  let look = "";

  /**
   * @param {TallyScene} scene
   * @param {(id: string) => Box[]} [wordsOf] the captions and logs of a node
   */
  function draw(scene, wordsOf = () => []) {
    const { layout, views } = scene;
    drawn = new Map();
    for (const [id, { tally, emblem }] of views) {
      const place = layout.places.get(id);
      if (!tally || !place || layout.many || (isOnLanes && tally.status !== "waiting")) continue;
      const around = tallySurroundings(id, scene, wordsOf, drawn);
      const isOutvoted = tally.status === "reached" && NUMBERED_NOUNS.includes(tally.noun); // the seats say enough
      const refusals = isOnLanes || isOutvoted ? [] : refusalPieces(tally, place, around);
      drawn.set(id, [...seatPieces(tally, place, around, Boolean(emblem), isOnLanes), ...refusals]);
    }
    const next = JSON.stringify([...drawn].map(([id, pieces]) => [layout.places.get(id), pieces, views.get(id).tally]));
    if (next === look) return;
    look = next;
    el.replaceChildren();
    for (const [id, pieces] of drawn) {
      const { x, y } = layout.places.get(id);
      const g = s(doc, "g", { "data-of": id, "data-mark": "vote" }, ...pieces.map((piece) => tallyShape(doc, piece)));
      setAttrs(g, { class: `ds-tally is-${views.get(id).tally.status}`, transform: `translate(${fix(x)} ${fix(y)})` });
      el.append(g);
    }
  }

  /** @type {(id: string) => Box[]} */
  const boxesOf = (id) => drawn.get(id) ?? [];

  return { el, draw, boxesOf };
}
