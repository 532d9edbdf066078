// Gives the frame its sizes, and has the stage and the time line drawn for the boxes that the style sheet then gives them.

import { fullLaneWidth, legibleLaneWidth } from "../lanes/fit.js";
import { designPixel, rememberedLayout } from "../shared/host.js";
import { frameSizes } from "./fitting.js";
import { wantedLanes } from "./pictures.js";
/** @import { Context, View } from "../shared/context.js" */

const UNDER_STAGE_FROM_PX = 540; // from this height on, a view has room under the stage
const MORE_LANES_FROM_PX = 600; // the height of a lab whose time line shows the most branches
const BRANCH_LANES = { presented: 2, usual: 3, most: 5 };
const SLIM_COLUMN = 130; // px that presented lanes leave to the sentence
const BESIDE_CODE = { lanes: 402, leastCode: 440 }; // px; at this width, up to seven lanes are legible
const PROOF_COLUMN = 300; // px that lanes beside a proof leave to the sentence and the view
const BROAD_TABLES = ["ballots", "phases", "quorum"]; // beside a proof, they need the wider column; see proof.css
const UNMEASURED_ROW = { width: 430, height: 76 }; // what the row for time takes, where the page has no layout
const EVIDENCE = ".is-at-outcome:not([hidden]) ~ .ds-side, .is-at-outcome:not([hidden]) ~ .ds-side .ds-inset-scroll";

/** @param {Element} el */
const needsScrolling = (el) => el.scrollHeight > el.clientHeight + 2;

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {HTMLElement} needs.stageArea
 * @param {() => import("./cluster.js").Cluster["stage"][]} needs.stages the lab's own, and that of a branch beside it
 * @param {import("./controls.js").Controls["timeline"]} needs.timeline
 * @param {ReturnType<typeof import("./tabs.js").createTabs>} needs.tabs
 * @param {{tab: string, view: View}} [needs.under] a view that stands under a high stage
 * @param {HTMLElement[]} needs.words what should be read without scrolling
 * @param {() => boolean} needs.inspects whether a node or a message is inspected
 * @param {() => void} needs.redrawView
 */
export function createBoxes(
  { doc, store },
  root,
  { stageArea, stages, timeline, tabs, under, words, inspects, redrawView },
) {
  const win = doc.defaultView;
  const shapeMemory = rememberedLayout(win);
  const observer = win.ResizeObserver && new win.ResizeObserver(measure);
  const known = new Map();
  let room = null;
  let crowded = false; // the words, or an outcome's evidence, did not fit the usual column
  for (const el of [stageArea, timeline.el, tabs.side]) observer?.observe(el);

  /**
   * @param {unknown} what
   * @param {object} size
   */
  function isNew(what, size) {
    const before = known.get(what);
    known.set(what, JSON.stringify(size));
    return known.get(what) !== before;
  }

  /**
   * Returns whether this is another room.
   * @param {Parameters<typeof frameSizes>[0]} next
   */
  function setRoom(next) {
    room = { ...next, presenting: store.presenting };
    if (!isNew("room", room)) return false;
    crowded = false;
    return true;
  }

  // Half a stage, or one beside an inspected message, keeps its lanes even if they get small.
  const isForBackRow = () => Boolean(room.presenting) && stages().length === 1 && !inspects();

  /** The width that presented lanes take while the column holds only the sentence; otherwise 0. */
  function widthForLanes() {
    const lanes = isForBackRow() && wantedLanes(store);
    if (!lanes || store.viewAsked || tabs.shown() !== tabs.home || words.some((el) => el.offsetWidth)) return 0;
    const width = legibleLaneWidth(lanes, true) + 2; // boxes are rounded
    return width + SLIM_COLUMN <= room.width ? width : 0;
  }

  /** A failed check opens on its code, and its lanes must not give way to that. Otherwise 0. */
  function widthBesideCode() {
    if (room.presenting || store.picture !== "Lanes" || tabs.shown() !== "code") return 0;
    return room.width >= BESIDE_CODE.lanes + BESIDE_CODE.leastCode ? BESIDE_CODE.lanes : 0;
  }

  const isInProof = () => !room.presenting && room.mode !== "small" && root.matches(".dslab-proof :not(.is-filling)");

  /**
   * The width that lanes take beside a proof, or 0 if they get none. On a laptop, there is room for the lanes or for
   * the column. The column keeps it if it has a table, until the reader asks for the lanes.
   */
  function widthInProof() {
    const lanes = isInProof() && wantedLanes(store);
    if (!lanes || tabs.shown() !== tabs.home) return 0;
    const width = fullLaneWidth(lanes) + 2; // boxes are rounded
    if (width + PROOF_COLUMN <= room.width) return width;
    return tabs.home === "sofar" || store.lanesAsked ? room.width : 0;
  }

  function relayout() {
    if (!room) return;
    const need = tabs.need();
    const hasBroadTable = root.classList.toggle("has-broad-table", isInProof() && BROAD_TABLES.includes(tabs.home));
    const widens = (crowded || hasBroadTable) && ["sentence", "picture", "table"].includes(need);
    const { labHeight, stacked, left: usual } = frameSizes(room, widens ? "words" : need);
    const presented = widthForLanes();
    const left = Math.max(usual, presented, widthBesideCode(), widthInProof());
    root.classList.toggle("has-lanes-alone", widthInProof() === room.width);
    root.classList.toggle("is-crowded", crowded);
    root.classList.toggle("has-slim-column", presented > usual);
    for (const [name, px] of Object.entries({ left, height: labHeight, picture: stacked })) {
      root.style.setProperty(`--ds-${name}`, `${px / 13}em`);
    }
    stageArea.hidden = !left;
    const pixel = designPixel(root);
    const lanes = labHeight < MORE_LANES_FROM_PX ? BRANCH_LANES.usual : BRANCH_LANES.most;
    const time = {
      width: Math.floor(timeline.el.clientWidth / pixel) || Math.max(1, room.width - UNMEASURED_ROW.width),
      lanes: room.presenting ? BRANCH_LANES.presented : lanes,
      mode: room.mode,
      presenting: room.presenting,
    };
    if (isNew("time", time)) timeline.rebuild(time);
    const height = stageArea.clientHeight / pixel || labHeight - UNMEASURED_ROW.height;
    if (left) fitStages(stageArea.offsetWidth / pixel || left, height);
  }

  /**
   * @param {number} width
   * @param {number} height
   */
  function fitStages(width, height) {
    if (under) under.view.el.hidden = height < UNDER_STAGE_FROM_PX || tabs.shown() === under.tab;
    const taken = (under?.view.el.offsetHeight ?? 0) / designPixel(root);
    const box = { width: Math.floor(width), height: Math.floor(height - taken) };
    const legible = isForBackRow() || (room.mode !== "small" && ["broad", "whole"].includes(tabs.need()));
    const [inProof, lanes] = [isInProof(), wantedLanes(store)];
    const proof = { inProof, lacksLaneRoom: inProof && Boolean(lanes) && !widthInProof() };
    const size = { ...box, ...proof, mode: room.mode, shape: shapeMemory.get(), bare: room.presenting, legible };
    for (const stage of stages()) if (isNew(stage, size)) stage.relayout(size);
  }

  // Words that do not fit get a wider column, and keep it while they are shown, or the picture would move to and fro.
  function measure() {
    if (!room || !root.offsetWidth) return;
    const evidence = root.querySelectorAll(EVIDENCE);
    crowded = words.some((el) => !el.hidden && (crowded || needsScrolling(el))) || [...evidence].some(needsScrolling);
    relayout();
    if (isNew("side", [tabs.side.clientWidth, room.mode === "small" || tabs.side.clientHeight])) redrawView();
  }

  /** How the nodes stand on the stage. */
  const shape = {
    get: shapeMemory.get,
    set: (next) => {
      shapeMemory.set(next);
      relayout();
    },
  };

  return { setRoom, relayout, measure, shape, destroy: () => observer?.disconnect() };
}
