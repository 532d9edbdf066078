// The note under the logs: why the chosen entry is committed or not, with buttons to its moments.
import { entryText } from "../../shared/entries.js";
import { h } from "../../shared/format.js";
import { noteParts } from "./cells.js";
import { authorityAt, commitNote, entryAt, logMoments } from "./entries.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { LogPlace, LogScene } from "./types.js" */

/** @param {Context} ctx */
export function createCommitNote(ctx) {
  const { doc, store } = ctx;
  const note = h(doc, "div", { class: "ds-note" });
  const moments = new WeakMap();

  function momentsOf(id, index, term) {
    const known = moments.get(store.trace) ?? new Map();
    moments.set(store.trace, known);
    const name = `${id}:${index}:${term}`;
    if (!known.has(name)) known.set(name, logMoments(store.trace, id, index, term));
    return known.get(name);
  }

  /**
   * @param {LogScene} scene
   * @param {LogPlace} place
   */
  function wordsFor({ frame, nodes }, { id, index }) {
    const entry = entryAt(frame.nodes.get(id), index) ?? authorityAt(nodes, index)?.entry;
    const found = entry ? momentsOf(id, index, entry.term) : null;
    const knowsRules = ![ctx.spec.users_nodes, ctx.spec.own_words].some((ids) => ids?.includes(id));
    const words = commitNote(nodes, id, index, { stations: store.branch?.stations, commitTerm: found?.commitTerm ?? null, asking: store.asking, quorums: ctx.spec.quorums, knowsRules });
    const node = frame.nodes.get(id);
    const applied = !store.asking && entryAt(node, index) && node.fields.last_applied >= index;
    return { ...words, command: entry ? entryText(entry) : null, text: applied ? `${words.text} ${id} has applied it.` : words.text };
  }

  /** @param {LogScene} scene */
  function draw(scene) {
    const { frame, mark } = scene;
    note.hidden = !mark;
    if (!mark) return;
    const entry = entryAt(frame.nodes.get(mark.id), mark.index);
    const words = wordsFor(scene, mark);
    const look = JSON.stringify([mark, words, store.branch?.id, store.asking]);
    if (note.dataset.look === look) return;
    note.dataset.look = look;
    note.replaceChildren(noteParts(ctx, mark.index, words, entry && !store.asking ? momentsOf(mark.id, mark.index, entry.term) : {}));
  }

  return { el: note, draw, wordsFor };
}
