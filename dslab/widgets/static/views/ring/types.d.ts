// What the layers of the key ring are given. A `part` is a place on the ring, from 0 to 1; a `position` is a key.

import type { Frame, Side, StageSize } from "../../stage/types.js";
import type { ringRoom } from "./layout.js";

/** One place of a node on the ring; `state` is up, down, joining or gone. */
export interface Mark {
  id: string;
  position: number;
  state: string;
}

/** Who stands where, as `ringModel()` reads it from a frame. */
export interface RingModel {
  servers: string[];
  bits: number;
  size: number;
  /** clockwise or xor */
  metric: string;
  nodes: Map<string, { positions: number[]; keys: number[]; successors: string[]; alone: boolean }>;
  states: Map<string, string>;
  marks: Mark[];
  /** The marks that are up; `arcs` has the keys that each of them owns. */
  live: Mark[];
  arcs: { id: string; from: number; position: number; part: number }[];
  /** Servers without a place. */
  rest: string[];
  members: number;
  /** Rises whenever a node or a key has moved. */
  version: number;
}

/** What the servers believe, beside what is true; see health.js. */
export interface RingHealth {
  /** The marks and the names of the members that are neither down nor paused. */
  serving: Mark[];
  members: Set<string>;
  /** The servers show successors. */
  linked: boolean;
  rings: string[][];
  ringOf: Map<string, number>;
  /** A `fault` is "silent" if the successor cannot answer, and "skips" if a nearer server could. */
  links: { from: string; to: string; fault: string | null }[];
  claims: { id: string; from: number; position: number; part: number; served: boolean }[];
}

export interface Lookup {
  owner: string | null;
  /** Its server looks for its own place. */
  joins: boolean;
  id: string;
  node: string;
  key: number;
  state: string;
  begun: number;
  ended: number | null;
  /** Whom it has taken for the owner, from which event on. */
  owners: { event: number; owner: string | null }[];
  hops: Hop[];
}

/** One step of a lookup. Its `parent` chose it at the event `told`. The answer left at `replied` and came at `answered`. */
export interface Hop {
  name: string;
  role: "hop" | "again" | "owner" | "replica";
  parent: string;
  event: number;
  told: number;
  replied: number | null;
  answered: number | null;
  awaited: boolean;
  found: boolean;
  asked: boolean;
  walked: boolean;
  /** The same server was asked last, and has not answered. */
  repeats?: boolean;
}

export type RingHistory = ReturnType<typeof import("./data.js").ringHistory>;

/** A row of the table behind a hop; table.js lists the verdicts. */
export interface ChoiceRow {
  node: string | null;
  /** It stands below the key's line. */
  isPast: boolean;
  verdict: string;
  cells: string[];
}

export interface ChoiceTable {
  title: string;
  heads: string[];
  key: string;
  rows: ChoiceRow[];
  /** How many rows were left out because they are far from the key. */
  omitted: number;
}

/** The contacts of the server that chose a hop; choice.js lists the verdicts. */
export interface Choice {
  by: string;
  contacts: { name: string; words: string; numbers: number[]; verdict: string }[];
}

export interface Race {
  from: string;
  key: number;
  step: number;
  racers: { name: string; hops: string[]; goal: string; end: string }[];
}

/** What is on show on the ring: a lookup, a race, or what one node knows. */
export interface Subject {
  readonly lookup: Lookup | null;
  /** The hop on show; -1 for the lookup's beginning. */
  readonly hop: number;
  /** That hop was chosen by hand. */
  readonly examined: boolean;
  readonly choice: Choice | null;
  readonly path: string[];
  readonly owner: string | null;
  readonly race: Race | null;
  /** The key of the lookup or race. */
  readonly key: number | null;
  /** A question is open, so nothing may explain or judge. */
  readonly asking: boolean;
  /** The node whose contacts are drawn. */
  readonly focus: string | null;
  /** The part at which a node stands; of several, the one that counts for the lookup's key. */
  at(id: string): number | null;
}

/** One ring, with the servers that stand on it where there are several; `strength` (0 to 1) is that of its island. */
export type OneRing = ReturnType<typeof ringRoom> & { ids?: string[]; strength?: number };

/** The whole picture. It has `rings` while it is in several parts, or `sliding` from or to them. */
export type RingRoom = OneRing & { rings?: OneRing[]; ringOfPart?: Map<number, OneRing>; sliding?: boolean };

/** A name that wants a place. A server's label says what it `does`; any other has a `text`, on the ring of `beside`. */
export interface RingLabel {
  id: string;
  part: number | null;
  strong: boolean;
  does?: string;
  shorter?: string[];
  oneLine?: string;
  solid?: boolean;
  text?: string;
  beside?: string;
}

/** One frame, ready to be drawn. Each update makes a new one, and no layer changes it. */
export interface RingScene extends Subject {
  readonly frame: Frame;
  readonly model: RingModel;
  readonly size: StageSize;
  readonly room: Readonly<RingRoom>;
  readonly trace: object;
  /** So many marks that they are ticks on a canvas. */
  readonly many: boolean;
  readonly health: RingHealth;
  /** The keys that each server has got since the last join, leave or crash. */
  readonly moved: Map<string, Set<number>>;
  readonly keys: { name: string; position: number; replicas: { id: string; value: string }[] }[];
  readonly sides: Side[];
  /** The sides of a partition that is being drafted or previewed. */
  readonly planned: Side[] | null;
  /** The servers without a place that are drawn beside the ring. */
  readonly tray: string[];
  /** Each server's arcs have a circle of their own. */
  readonly laned: boolean;
  readonly sliding: boolean;
  readonly drafting: boolean;
  /** Differs whenever servers, arcs, keys or sides must be drawn anew. */
  readonly look: string;
}

/** Shapes by layer, and the names that want a place; of two labels with one `id` the first counts. */
export interface Drawing {
  own?: Element[];
  lines?: Element[];
  numbers?: Element[];
  labels: RingLabel[];
}
