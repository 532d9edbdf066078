// The last turning points, which lead up to the heading. A click, or the arrow keys and Enter, go back to one.

import { clockText, h, markup, plainText, setAttrs } from "../shared/format.js";
/** @import { Context, Refresh, Why } from "../shared/context.js" */
/** @import { Turn } from "../time/story.js" */

/**
 * The list stands still while the reader aims at it, with the pointer or with keys, as long as its rows are past.
 * @param {Context} ctx
 * @param {import("./narration.js").Narration} narration
 * @param {Refresh} refresh
 */
export function createTurnList({ doc, store, uid, seek }, narration, refresh) {
  const id = uid("turn");
  const list = h(doc, "div", {
    onkeydown: onKey,
    onpointerover: () => aims.add("pointer"),
    onpointerleave: () => release("pointer"),
    onfocus: () => {
      if (!aims.has("pointer")) aims.add("keys");
      activate(active);
    },
    onblur: () => release("keys"),
  });
  const el = h(doc, "div", { class: "ds-turns", hidden: true }, list);
  const aims = new Set();
  /** @type {Turn[]} */
  let shown = [];
  let latest = shown;
  let drawn = "";
  let active = 0;
  let wasPlaying = false;

  /** @param {"pointer" | "keys"} aim */
  function release(aim) {
    aims.delete(aim);
    draw();
  }

  /** @param {number} place */
  function activate(place) {
    active = place;
    // A screen reader follows a new selection even in a list without the focus.
    if (doc.activeElement !== list) return list.removeAttribute("aria-activedescendant");
    [...list.children].forEach((row, at) => setAttrs(row, { "aria-selected": String(at === place) }));
    setAttrs(list, { "aria-activedescendant": list.children[place]?.id });
  }

  /** @param {number} place */
  function choose(place) {
    const turn = shown[place];
    seek({ event: turn.event });
    store.telling = { cursor: store.cursor, turn };
    refresh("selection");
    narration.saySentence();
  }

  /** @param {KeyboardEvent} event */
  function onKey(event) {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
    if (step === undefined || !shown.length || event.shiftKey || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    event.stopPropagation();
    aims.add("keys");
    const next = list.children[active + step];
    if (!step) choose(active);
    else if (next && doc.defaultView.getComputedStyle(next).display !== "none") activate(active + step);
  }

  /**
   * @param {Turn} turn
   * @param {number} place
   */
  function turnRow({ event, headline }, place) {
    const title = `Go back to: ${plainText(headline)}`;
    // The second half of a double click would meet another row.
    const attrs = { role: "option", id: `${id}-${event}`, title, onclick: ({ detail }) => detail > 1 || choose(place) };
    const time = h(doc, "time", {}, clockText(store.trace.time(event)));
    return h(doc, "div", attrs, time, " ", markup(doc, headline));
  }

  function draw() {
    const wanted = JSON.stringify(latest.map((turn) => [turn, store.trace.time(turn.event)]));
    if ((aims.size && shown.at(-1)?.event < store.cursor.event) || wanted === drawn) return;
    drawn = wanted;
    shown = latest;
    list.replaceChildren(...shown.map(turnRow));
    const any = shown.length > 0;
    setAttrs(list, {
      role: any && "listbox",
      "aria-label": any && "Go back to a turning point",
      tabindex: any ? 0 : -1,
    });
    activate(shown.length - 1);
  }

  /**
   * @param {Turn[] | undefined} turns oldest first
   * @param {Why} why
   */
  function update(turns, why) {
    const startsPlaying = store.playing && !wasPlaying;
    const movedElsewhere = !store.telling && (why === "seek" || why === "branch");
    if (startsPlaying || movedElsewhere) aims.clear();
    wasPlaying = Boolean(store.playing);
    latest = turns ?? [];
    // A run that grows long is without its story for a moment, and keeps the room for it.
    if (!store.branch.pending) el.toggleAttribute("hidden", !turns || store.locked);
    draw();
  }

  return { el, update };
}
