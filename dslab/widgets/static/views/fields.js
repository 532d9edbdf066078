// Reads lists and tables from nodes' fields. A half-written class or a foreign file may hold anything there.

/** @import { Frame, FrameNode } from "../stage/types.js" */

/**
 * The keys and values of a dict or a record.
 * @type {(value: any) => [string, any][]}
 */
export const fieldPairs = (value) =>
  value && typeof value === "object" ? Object.entries(value).filter(([key]) => key !== "@") : [];

/**
 * The items of a list, or a record's values in order.
 * @type {(value: any) => any[]}
 */
export const fieldItems = (value) => (Array.isArray(value) ? value : fieldPairs(value).map(([, item]) => item));

/** @type {(value: any) => any[][]} */
export const fieldRows = (value) => fieldItems(value).map(fieldItems);

/**
 * The items of a list, or the keys of a dict.
 * @type {(value: any) => string[]}
 */
export const fieldNames = (value) => (Array.isArray(value) ? value.map(String) : fieldPairs(value).map(([key]) => key));

/** @type {(value: any) => number | null} */
export const fieldCount = (value) => (Number.isInteger(value) && value >= 0 ? value : null);

/**
 * The nodes whose classes have this word in `shown_as`.
 * @type {(frame: Frame, spec: Record<string, any>, word: string) => FrameNode[]}
 */
export const nodesShownAs = (frame, spec, word) =>
  [...frame.nodes.values()].filter(({ id }) => spec.shown_as?.[id]?.includes(word));
