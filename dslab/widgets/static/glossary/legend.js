// The legend as a side panel: a row for each kind of mark that is on show.

import { h, roundel, s } from "../shared/format.js";
import { CLASS_WORDS, messageMark, nodeBadge, nodeMarks, nodeView } from "../stage/glyphs.js";
import { smallMark } from "../stage/legend.js";
/** @import { Context } from "../shared/context.js" */

const JUDGING_MARKS = ["quorum", "log", "committed", "above"];        // their rows could answer an open question
const ENTRY_LOOKS = {
  log: "ds-uncommitted", committed: "ds-committed", order: "ds-committed ds-term-1", above: "ds-uncommitted", undecided: "ds-uncommitted",
};
const MARK_ICONS = {
  paused: "pausenode", skew: "clock", disk: "disk", side: "more", picked: "check", held: "pausenode", delayed: "hourglass", duplicate: "copy", cut: "partition",
  "property-held": "check", "property-waiting": "hourglass", "property-violated": "cross", "property-unknown": "unknown",
  "property-pending": "hourglass", watch: "watch", connection: "minus",
};

/** @param {Context} ctx */
export function createLegend({ doc, store, spec, icon }) {
  const el = h(doc, "ul", { class: "ds-help ds-legend-list", "aria-label": "Legend", tabindex: "-1" });
  const rows = new Map();
  let borrowed = [];

  function picture(mark, view, term) {
    if (MARK_ICONS[mark]) return icon(MARK_ICONS[mark]);
    if (mark === "term") return roundel(doc, term);
    if (ENTRY_LOOKS[mark]) return h(doc, "span", { class: `ds-entry ${ENTRY_LOOKS[mark]}` });
    if (CLASS_WORDS[mark]) return s(doc, "svg", { viewBox: "-14 -14 28 28" }, messageMark(doc, mark, term));
    return smallMark(doc, mark) ?? (view && nodeBadge(doc, view));
  }

  // The log stands behind this panel and is not drawn meanwhile, so the frame tells what it holds.
  function marksOnShow(frame) {
    const drawn = [...el.closest(".dslab-lab").querySelectorAll(":is(.ds-stage-area, .ds-remarks) [data-mark]")]
      .filter((mark) => mark.style.display !== "none" && !mark.closest("[hidden]"));
    drawn.push(...el.closest(".dslab-lab").querySelectorAll(":is(.ds-ensemble, .ds-topics) [data-mark]"));
    const flying = drawn.some((mark) => mark.dataset.mark === "lane") ? [] : frame.flying;      // lanes draw all classes alike
    const logs = [...frame.nodes.values()].map(({ fields }) => fields).filter(({ log }) => log?.length);
    return new Set([...[...frame.nodes.values()].map(({ status }) => status), ...drawn.flatMap((mark) => mark.dataset.mark.split(" ")), ...flying.map(store.trace.messages.klass),
      store.branch.leaders?.length && "leaderless", ...(logs.length ? ["log", "committed", "match", "next"] : [])]);
  }

  function draw(frame) {
    const marks = marksOnShow(frame);
    const views = [...frame.nodes.values()].map((node) => nodeView(node, frame, store.trace, spec, store.asking));
    const { era = "term", term = 0 } = views.filter((view) => view.term && view.status === "up").sort((a, b) => b.term - a.term)[0] ?? {};
    const timers = [...new Set(views.flatMap((view) => view.timer?.means ?? []))].join(" or ");
    for (const [mark, { name, shows }] of Object.entries(spec.glossary ?? {})) {
      if (!rows.has(mark)) rows.set(mark, el.appendChild(h(doc, "li", { "data-word": mark, tabindex: "0" })));
      const row = rows.get(mark);
      const view = views.find((one) => nodeMarks(one).split(" ").includes(mark));
      const look = marks.has(mark) && !(store.asking && JUDGING_MARKS.includes(mark)) && [view?.text, term, timers].join();
      if (look === row.look) continue;
      Object.assign(row, { look, hidden: !look });
      row.replaceChildren(...(look ? [h(doc, "i", { "aria-hidden": "true" }, picture(mark, view, term)),
        h(doc, "span", {}, h(doc, "b", {}, name.replace("{era}", era)), " ", shows.replace("{timers}", timers))] : []));
    }
    // The key ring names its own strokes.
    for (const row of borrowed) row.remove();
    borrowed = [...el.closest(".dslab-lab").querySelectorAll(".ds-stage-area .ds-ring-sample")].filter((sample) => !sample.closest("[hidden]"))
      .map((sample) => el.appendChild(h(doc, "li", {}, h(doc, "i", {}, sample.cloneNode(true)), sample.parentNode.textContent)));
  }

  // Side views are updated before the stage, whose marks this one reads: `draw` comes after both.
  return { el, draw, update() {} };
}
