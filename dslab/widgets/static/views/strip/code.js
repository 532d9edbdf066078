// Each thread with its code, its next line and the button that lets it take a step; below, the names of the memory's rows.

import { h, plainText, setAttrs, setText } from "../../shared/format.js";
/** @import { Shown, Strip } from "./types.js" */

/** How many lines of code each thread has room for. */
export function codeRows(threads) {
  return Math.min(Math.max(3, ...threads.map(({ code }) => code.length)), Math.max(3, Math.floor(16 / threads.length)));
}

/**
 * @param {Document} doc
 * @param {Strip["threads"]} threads
 * @param {(index: number) => void} choose
 */
export function createThreadCode(doc, threads, choose) {
  const cards = threads.map(({ name, code }, index) => {
    const button = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: () => choose(index) }, "Step ", h(doc, "b", {}, name));
    const note = h(doc, "span", { class: "ds-quiet" });
    const lines = code.map((text) => h(doc, "li", { style: `--indent:${text.length - text.trimStart().length}ch` }, text.trim()));
    const list = h(doc, "ol", { class: "ds-mono", tabindex: "0", "aria-label": `Code of ${name}` }, lines);
    return { button, note, lines, list, el: h(doc, "div", { class: "ds-th-card" }, h(doc, "p", {}, button, note), list) };
  });
  const rows = h(doc, "div", { class: "ds-th-names" });
  const brief = h(doc, "p", { class: "ds-th-memory" });      // in place of the rows, where there is no room for them

  /** @param {Shown} shown */
  function update({ strip, step }, locked) {
    const now = strip.moments[step];
    cards.forEach(({ button, note, lines }, index) => {
      const state = now.threads[index];
      setAttrs(button, { "aria-disabled": String(locked || Boolean(state.hindrance)) });
      setText(note, [plainText(state.hindrance), state.note].filter(Boolean).join("; "));
      note.title = note.textContent;
      lines.forEach((line, i) => setAttrs(line, { "aria-current": i === state.line && "step" }));
    });
    brief.replaceChildren(h(doc, "span", { class: "ds-quiet" }, "Memory"), ...strip.rows.map(({ name }, i) => h(doc, "code", {
      class: `ds-mono ${step && strip.moments[step - 1].memory[i] !== now.memory[i] ? "ds-changed" : ""}`,
    }, `${name}: ${now.memory[i]}`)));
    rows.replaceChildren(...strip.rows.map(({ name }, i) => h(doc, "p", {},
      h(doc, "span", { class: "ds-quiet" }, i ? "" : "Memory "), h(doc, "code", { class: "ds-mono" }, h(doc, "b", {}, name), `: ${now.memory[i]}`))));
  }

  /** Brings each thread's next line into the middle of the lines on show. */
  function scroll() {
    for (const { list } of cards) {
      const next = list.querySelector("[aria-current]");
      if (next) list.scrollTop = next.offsetTop - Math.max(0, Math.floor((list.clientHeight / next.offsetHeight - 0.9) / 2)) * next.offsetHeight;
    }
  }

  return { el: h(doc, "div", { class: "ds-th-code" }, cards.map(({ el }) => el), rows), brief, update, scroll };
}
