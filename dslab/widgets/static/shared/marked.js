// Which selection the pictures mark. Left standing, the ring of an earlier click would read as a part of the story.

/** @import { Store } from "./context.js" */

/**
 * Changes whenever the cursor reaches another event.
 * @param {Store} store
 */
export const cursorMoment = ({ cursor }) => `${cursor.branch} ${cursor.event}`;

/**
 * The selection, unless a calm lab has moved on since it was made. A message can still be followed during play.
 * @param {Store} store
 */
export function markedSelection(store) {
  const { calm, playing, selection, selectedAt } = store;
  const ages = selection?.kind === "node" || (selection?.kind === "message" && !playing);
  return calm && ages && selectedAt && selectedAt !== cursorMoment(store) ? null : selection;
}
