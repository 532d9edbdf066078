// Which sentences of a run's story are in sight at the cursor.

/** @typedef {{event: number, headline: string, reason: string, major: boolean}} Turn */

/** How many turning points stay in sight beside the heading. */
export const LISTED = 3;

/**
 * The story at the cursor, or null if the run has none. The list is oldest first, and without the heading.
 * @returns {{heading: Turn | null, list: Turn[], situation: string} | null}
 */
export function storyAt({ branch, cursor }) {
  if (!branch.story) return null;
  const passed = branch.story.turns.filter(({ event }) => event <= cursor.event);
  const situation = branch.story.situations.findLast(([event]) => event <= cursor.event)?.[1] ?? "";
  return { heading: passed.at(-1) ?? null, list: passed.slice(-1 - LISTED, -1), situation };
}
