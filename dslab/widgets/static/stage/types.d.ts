// What the lab asks of a stage, and what the layers of the cluster diagram are given.

import type { route } from "./geometry.js";
import type { nodeView } from "./glyphs.js";

/** The main picture of a lab: the cluster diagram, the key ring, or lanes. Messages go by their number in the trace. */
export interface Stage {
  el: HTMLElement;
  /** The name of its tab, where that is not "Cluster". */
  title?: string;
  relayout(size: Partial<StageSize>): void;
  /** Tint the ground as a cut into these groups would; null takes that away. */
  preview?(groups: string[][] | null): void;
  /** The pictures between which the reader can choose, if there are several. */
  pictures?: { names: string[]; shown(): string; show(name: string): void };
  /** Draw everything that changes with events. */
  update(frame: Frame): void;
  /** Draw an instant of the present frame: timers and messages. */
  tick(us: number): void;
  retheme(): void;
  /** Draw messages anew: their look depends on a setting. */
  repaintMessages(): void;
  /** Mark the node of an action that Python has not answered yet. */
  setPending(action: { node?: string } | null): void;
  focusNode(id?: string): void;
  focusedNode(): string;
  focusMessage(k: number): void;
  /** Where the cursor goes after an edit, if this picture shows a whole run at once. */
  restingUs?(leastUs: number): number | undefined;
  /** Whether messages are on the canvas. */
  crowded(): boolean;
  /** Give up so much (0 to 3) of the canvas for speed. */
  economize(level: number): void;
  /** A draft is a partition that is still being chosen. */
  startDraft(): void;
  stopDraft(): void;
  drafting(): boolean;
  /** Give a server to a group by key; true once two groups have been named. */
  nameGroup(id: string, digit: number): boolean;
  draftGroups(): string[][] | null;
}

/** How a stage tells its lab what the user did. */
export interface StageHandlers {
  openNode(id: string): void;
  openMessage(k: number, click?: MouseEvent): void;
  focused(id: string): void;
  partition(groups: string[][]): void;
  drafted(groups: string[][] | null): void;
}

export interface StageSize {
  width: number;
  /** wide, one or small */
  mode: string;
  /** The stage fills this height. */
  height?: number | null;
  /** In a guide, which has no tools. */
  guided?: boolean;
  /** With small tools, as in presenter mode, or none. */
  bare?: boolean;
  /** Lanes that could not be read at this width give way to the lab's own picture. */
  legible?: boolean;
  /** Beside a proof, lanes never shrink their type. */
  inProof?: boolean;
  /** Lanes give way to the lab's own picture, because a view has their room. */
  lacksLaneRoom?: boolean;
  /** ring or rows */
  shape?: string;
}

/** The part of `trace.frameAt()` that pictures read. */
export interface Frame {
  event: number;
  time_us: number;
  nodes: Map<string, FrameNode>;
  /** Directions of links, as "n1>n2". */
  cut: Set<string>;
  groups: string[][] | null;
  flying: number[];
  ops: { client: string }[];
}

export interface FrameNode {
  id: string;
  /** server or client */
  kind: string;
  status: string;
  statusSince: number;
  timers: Record<string, { set: number; due: number }>;
  /** Every attribute that it shows. */
  state: Record<string, any>;
  /** The attributes to which the `shown_as` of its class gives a meaning. */
  fields: Record<string, any>;
  /** Its class declares nothing. */
  plain: boolean;
  /** A user has written its caption, which takes the place of words such as "leader" and "term". */
  hasOwnWords?: boolean;
}

export interface Point {
  x: number;
  y: number;
}

export interface Box extends Point {
  w: number;
  h: number;
}

/** The room that a node takes: so wide, and from `head` above its middle to `foot` below it. */
export interface Footprint {
  scale: number;
  /** Of its caption. In a crowd there are none. */
  rows: number;
  w: number;
  head: number;
  foot: number;
  /** There is room for its name. */
  named: boolean;
  /** Its rows hold values that the lesson is about. */
  hasValues: boolean;
  /** A server's log lies under its caption. */
  hasLog?: boolean;
}

/** The room for a node's words: below it (`side` 0), or `gap` to its right (1) or left (-1). */
export interface Room {
  w: number;
  rows: number;
  side: number;
  gap?: number;
  /** The width of two rows, for a caption that would be cut in its only one. */
  spare?: number;
}

export interface Place extends Point {
  scale: number;
  room: Room;
  /** During a slide, how much larger than at its end the node is. */
  zoom?: number;
}

/** One row of a caption. A solid one stands on a dark pill; a client's has the `outcome` of a request behind its text. */
export interface CaptionRow {
  text: string;
  klass: string;
  width: number;
  isSolid?: boolean;
  outcome?: { text: string; klass: string };
}

/** An island. During a slide its `strength` is below 1, and it `isLeft` if it is on its way out. */
export interface Land extends Side {
  shore: number[];
  footprint: Footprint;
  strength: number;
  isLeft?: boolean;
}

/** Where things stand. It is the same object until the size or the sides change. */
export interface Layout {
  /** During a slide, the layout at its end. */
  goal?: Layout;
  width: number;
  height: number;
  footprint: Footprint;
  /** Where the key to the servers' logs stands; null if it has no room. */
  keyTop?: number | null;
  scale: number;
  /** The servers have links of their own, so a cut does not move them. */
  fixed: boolean;
  /** So many servers that only the messages of which the sentence speaks have words. */
  many: boolean;
  /** The first server stands in the row of the tools. */
  isBetweenTools?: boolean;
  order: string[];
  nodes: Map<string, Place>;
  /** Servers and clients. */
  places: Map<string, Place>;
  sides: Side[];
  lands: Land[];
}

/** In a draft a node may be `picked`, and `group` is the digit typed for it. In a crowd, `isSet` stands for the chosen field. */
export type NodeView = ReturnType<typeof nodeView> & { picked?: boolean; isSet?: boolean };

/** One frame, ready to be drawn. Each update makes a new one, and no layer changes it. */
export interface Scene {
  readonly frame: Frame;
  readonly layout: Layout;
  readonly views: ReadonlyMap<string, NodeView>;
  /** The nodes that the sentence speaks of; known only among many. */
  readonly named: ReadonlySet<string>;
  /** Where the cluster diagram has names, captions and labels. Messages keep their words clear of them. */
  words?: Box[];
}

/** The logs under the servers, which the part "log" supplies. */
export interface LogLayer {
  el: Element;
  /** Draws the logs if the layout has room for them. If it has none although they are wanted, the Log view opens. */
  draw(scene: Scene, isWanted: boolean): void;
  /** What a screen reader hears about a server's log, after its name. */
  describe(frame: Frame, id: string): string;
  /** Where a server's slots are, seen from its middle. */
  boxesOf(id: string): Box[];
}

/** The point towards which a way curves: `at` this fraction of the straight line, and `aside` px to its right. */
export interface Bend {
  at: number;
  aside: number;
}

/** The way of a message. If it leads to another island, the `shore` is at this fraction of it. A `bend` gives it a `pull`. */
export type Way = ReturnType<typeof route> & { shore: number | null; bend?: Bend; pull?: Point };

/** A message at one instant of its way; `twin` says that a copy flies with it. */
export interface Flight extends Point {
  k: number;
  klass: string;
  term: number;
  tint: number;
  /** Its words, and the width of their chip. Routine has none. */
  label: string;
  width: number;
  way: Way;
  fraction: number;
  mark: { held: boolean; delayUs: number; twinOf: number | null };
  twin: boolean;
  /** Somebody has chosen, held, delayed or copied it, or the sentence speaks of it. */
  standsOut: boolean;
  /** It has reached a paused node, and lies in a pile there. */
  waits?: boolean;
}

/** Nodes that can reach each other. */
export interface Side {
  ids: string[];
  /** 0 while the network is whole, else 1 to 4. */
  tint: number;
}
