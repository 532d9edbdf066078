// What the lab asks of a stage, and what the layers of the cluster diagram are given.

import type { cutBands, route } from "./geometry.js";
import type { nodeView } from "./glyphs.js";

/** The main picture of a lab: the cluster diagram, or the key ring. Messages go by their number in the trace. */
export interface Stage {
  el: HTMLElement;
  /** The name of its tab, where that is not "Cluster". */
  title?: string;
  relayout(size: Partial<StageSize>): void;
  /** The least width in which the picture is the same as in this size. */
  leastWidth(size: StageSize): number;
  /** Its picture is hard to read unless it gets all the height there is. */
  tall?: boolean;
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
  openMessage(k: number): void;
  focused(id: string): void;
  partition(groups: string[][]): void;
  drafted(groups: string[][] | null): void;
}

export interface StageSize {
  width: number;
  /** wide, one or small */
  mode: string;
  /** At most so high, with its legend; null for no limit. */
  height?: number | null;
  /** The small stage of a guide. */
  guided?: boolean;
  /** Without tools and legend, as in presenter mode. */
  bare?: boolean;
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
  status: string;
  statusSince: number;
  timers: Record<string, { set: number; due: number }>;
  /** Every attribute that it shows. */
  state: Record<string, any>;
  /** The attributes to which the `shown_as` of its class gives a meaning. */
  fields: Record<string, any>;
  /** Its class declares nothing. */
  plain: boolean;
}

export interface Point {
  x: number;
  y: number;
}

export interface Place extends Point {
  /** The direction in which it lies from the middle. */
  angle?: number;
  /** The direction in which its label should stand, and how far away if not at the layout's `reach`. */
  facing?: number;
  reach?: number;
  /** The room for its label, where the layout has set some aside. */
  label?: LabelBox;
  /** How far from a client its links end. */
  gap?: number;
  /** The two servers before which a client stands, and where its way to the others bends. */
  gate?: Place[];
  via?: Place;
}

export interface Box extends Point {
  w: number;
  h: number;
}

/** The room for a server's words: to its right (`side` 1), left (-1), or above or below (0), on `crossed` routes. */
export interface LabelBox extends Box {
  side: number;
  crossed: number;
}

/** Where things stand. Each relayout makes a new one. */
export interface Layout {
  /** A line for 1 or 2 servers, a ring or row up to 12, an ellipse up to 28, then a grid. A guide has a triangle, a topology a graph. */
  kind: "line" | "ring" | "row" | "ellipse" | "grid" | "triangle" | "graph" | "groups";
  /** The boxes of Paxos groups. */
  groups?: (Box & { name: string })[];
  width: number;
  height: number;
  /** The legend begins here. */
  floor: number;
  tools: Box | null;
  mode: string;
  guided: boolean;
  /** So many servers that only what the sentence names is drawn in full. */
  many: boolean;
  /** Candidates have a pip for each voter, and a meter. */
  pips: boolean;
  scale: number;
  clientScale: number;
  reach: number;
  order: string[];
  nodes: Map<string, Place>;
  /** Servers and clients. */
  places: Map<string, Place>;
}

/** One frame, ready to be drawn. Each update makes a new one, and no layer changes it. */
export interface Scene {
  readonly frame: Frame;
  readonly layout: Layout;
  readonly views: ReadonlyMap<string, ReturnType<typeof nodeView> & { picked?: boolean }>;
  readonly boxes: ReadonlyMap<string, LabelBox>;
  readonly walls: ReturnType<typeof cutBands>;
  /** The nodes that the sentence speaks of. */
  readonly named: ReadonlySet<string>;
  /** All servers, and the clients that are named or have an operation or a message under way. */
  readonly visible: ReadonlySet<string>;
}

/** A message at one instant of its way; `twin` says that a copy flies with it. */
export interface Flight extends Point {
  k: number;
  klass: string;
  term: number;
  way: ReturnType<typeof route>;
  fraction: number;
  mark: { held: boolean; delayUs: number; twinOf: number | null };
  twin: boolean;
  /** Among many servers, it is not what the sentence speaks of. */
  dot: boolean;
}

/** The messages that were drawn, how many heartbeats were left out or drawn as dots, how many crosses there are, and in words what was given up for speed. */
export interface Traffic {
  flying: number[];
  dropped: number;
  hiddenCount: number;
  givenUp: string;
}

/** Nodes that can reach each other. */
export interface Side {
  ids: string[];
  /** 0 while the network is whole, else 1 to 4. */
  tint: number;
}
