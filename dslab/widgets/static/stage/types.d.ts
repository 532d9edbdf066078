// What the lab asks of a stage, and what the layers of the cluster diagram are given.

import type { route, stageLayout } from "./geometry.js";
import type { nodeView } from "./glyphs.js";

/** The main picture of a lab: the cluster diagram, or the key ring. Messages go by their number in the trace. */
export interface Stage {
  el: HTMLElement;
  /** The name of its tab, where that is not "Cluster". */
  title?: string;
  relayout(size: Partial<StageSize>): void;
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
  popover?: boolean;
  /** At most so high, with its legend; null for no limit. */
  height?: number | null;
  /** The small stage of a guide. */
  guided?: boolean;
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

/** Where things stand; `places` has clients too. Each relayout makes a new one. */
export type Layout = ReturnType<typeof stageLayout> & { mode: string; places: Map<string, Point> };

/** One frame, ready to be drawn. Each update makes a new one, and no layer changes it. */
export interface Scene {
  readonly frame: Frame;
  readonly layout: Layout;
  readonly views: ReadonlyMap<string, ReturnType<typeof nodeView>>;
  /** All servers, and the clients that have an operation or a message under way. */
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
}

/** The messages that were drawn, how many heartbeats were left out, and in words what was given up for speed. */
export interface Traffic {
  flying: number[];
  dropped: number;
  hiddenCount: number;
  givenUp: string;
}
