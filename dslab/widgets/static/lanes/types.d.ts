// The layout of lanes as view/lanes/ sends it. `e` is the event from which a thing shows, and `m` is a message.

export interface LaneLayout {
  width: number;
  /** The times stand left of it. */
  gutter: number;
  /** The distance between two lanes. */
  pitch: number;
  lanes: { node: string; name: string; x: number; client: boolean; role: string }[];
  /** For each event, how many messages have been left out. */
  omitted: number[];
  /** The event at which the layout of a very long run ends, and the sentence that says so. */
  stop: number | null;
  stopped?: string;
  /** What a filtered layout keeps. */
  about?: string;
  marks: LaneMark[];
  rows: LaneRow[];
  spans: LaneSpan[];
  flights: LaneFlight[];
  /** What stands under a head, or without a node in the foot, once `y` has scrolled away. */
  recalls: { e: number; node: string | null; y: number; lines: string[]; tint: number; fault: boolean }[];
}

/** An arrow has two ends. A label or a note has `x` at its middle and `y` at its top. */
export interface LaneMark {
  kind: "arrow" | "cross" | "label" | "note" | "rule" | "time";
  e: number;
  m?: number;
  node?: string | null;
  x?: number;
  y?: number;
  w?: number;
  h?: number;
  x1?: number;
  y1?: number;
  x2?: number;
  y2?: number;
  tint?: number;
  style?: string;
  lines?: string[];
  text?: string;
  /** The whole of words that were shortened. */
  title?: string;
  /** A state that a later one does not tone down. */
  stays_bold?: boolean;
}

/** The height at which an event is drawn. A change of the network has no node. */
export interface LaneRow {
  e: number;
  us: number;
  node: string | null;
  y: number;
}

/** A time between the instants `from` and `to`, and the height that shows it. */
export interface LaneMoment {
  from: number;
  to: number;
  us: number;
  y: number;
}

/** A stretch of a lane. Until the event `end`, it reaches to the present. */
export interface LaneSpan {
  kind: "down" | "paused" | "waits" | "apart" | "absent";
  node: string;
  e: number;
  end: number | null;
  y1: number;
  y2: number | null;
  side?: number;
}

export interface LaneFlight {
  m: number;
  e: number;
  x1: number;
  /** Routine leaves no arrow, and so has none. */
  y1?: number;
  x2: number;
  tint: number;
  style: string;
  text: string;
  w: number;
  /** It is forged, held, delayed or a copy. */
  fault?: boolean;
  changes?: { e: number; text: string; w: number; fault: boolean }[];
}

/** A layout in a stage of some size. Every x is multiplied by `stretch`, and then all is drawn at `zoom`. */
export interface LaneFit {
  /** The layout as Python sent it. */
  source: LaneLayout;
  layout: LaneLayout;
  stretch: number;
  /** The factor by which the heights in `layout` have been multiplied, so that a short run fills the stage. */
  spread: number;
  zoom: number;
  /** Of the stage, before the zoom. */
  width: number;
  height: number;
  /** Of each node's lane, stretched. */
  xOf: Map<string, number>;
}

/** The heights of the sheet between which it is in sight. */
export interface LaneSight {
  top: number;
  bottom: number;
}
