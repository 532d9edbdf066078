// Links on the lanes: the note of a link that was cut, mended or changed opens that link, as its line does on islands.

import { setAttrs } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */
/** @import { LaneMark } from "./types.js" */

/**
 * The link between two servers of which a mark tells, such as "n1>n2"; otherwise null.
 * @param {Context} ctx
 * @param {LaneMark} mark
 */
export function linkOfLaneMark({ store, spec }, { kind, node, e }) {
  if (kind !== "note" || node) return null;
  const { source, target } = store.trace.detail(e) ?? {};
  return spec.servers.includes(source) && spec.servers.includes(target) ? `${source}>${target}` : null;
}

/**
 * Makes a button of a note.
 * @param {Context} ctx
 * @param {SVGElement} note
 * @param {LaneMark} mark
 * @param {string} id of its link
 */
export function makeLinkButton({ select }, note, { title, lines }, id) {
  const name = `${title ?? lines.join(" ")}: show this link`;
  setAttrs(note, { role: "button", tabindex: "0", "aria-label": name, "data-way": id });
  note.addEventListener("click", () => select({ kind: "link", id }));
  note.addEventListener("keydown", (event) => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    select({ kind: "link", id });
  });
}
