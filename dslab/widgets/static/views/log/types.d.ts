// What the pieces of the log view are given. Indexes count from 1, rows from 0; lengths are px at 13 px text.

import type { Frame, FrameNode } from "../../stage/types.js";

/** One cell: a server and an index of its log. */
export interface LogPlace {
  id: string;
  index: number;
}

/** One frame with what is chosen in it. */
export interface LogScene {
  readonly frame: Frame;
  /** The servers, by row. */
  readonly nodes: FrameNode[];
  /** The chosen entry, or the place where the chosen property broke. */
  readonly mark: LogPlace | null;
  /** The chosen server, or those that broke the chosen property. */
  readonly chosen: string[];
  /** The frame that was shown a moment ago, while time runs or steps forward: what differs from it is animated. */
  readonly before: Frame | null;
}

export interface LogColumns {
  /** Height of a row. */
  readonly row: number;
  /** Width of a row's head. */
  readonly head: number;
  /** Width of a column. */
  readonly column: number;
  /** How many there is room for. */
  readonly fit: number;
  /** How many there are. */
  readonly columns: number;
  /** Entries show their commands, and not only their terms. */
  readonly worded: boolean;
}

/** The indexes and rows in view, both ends included. */
export interface LogWindow extends LogColumns {
  readonly first: number;
  readonly last: number;
  readonly firstRow: number;
  readonly lastRow: number;
  /** The highest index of any log. */
  readonly used: number;
}
