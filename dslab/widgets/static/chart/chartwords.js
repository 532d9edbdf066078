// A chart in words: the caption in its head, the table that can stand in for its figure, and that Python is late.
import { chipFace } from "../panels/chipface.js";
import { h, markup, plainText } from "../shared/format.js";

const CHART_BUSY_AFTER_MS = 1000;
const LONG_HEADLINE = 54, LONG_REASON = 200;      // letters, from which presenter mode takes smaller type

function chartChip(doc, { words, holds }) {
  return h(doc, "span", { class: `ds-chip ${holds ? "" : "is-violated ds-banner"}` }, chipFace(doc, holds ? "kept" : "violated", words));
}

/** The head names `root`, and says each caption but the first. */
export function createChartHead(root, say) {
  const doc = root.ownerDocument;
  const [words, chips] = ["ds-say", "ds-chart-chips"].map((name) => h(doc, "div", { class: name }));
  const el = h(doc, "div", { class: "ds-head" }, words);
  let shown = "";
  return {
    el, chips,
    shrink: () => el.style.removeProperty("min-height"),
    /** Returns whether it says something new. */
    update(caption) {
      const look = JSON.stringify({ ...caption, at: 0 });
      if (look === shown) return false;
      if (shown) say(plainText(`${caption.headline.replace(/\.$/, "")}. ${caption.reason}`).trim());
      if (shown) el.style.minHeight = `${el.getBoundingClientRect().height}px`;      // so that the controls below do not jump up and down
      shown = look;
      root.setAttribute("aria-label", plainText(caption.headline));
      words.classList.toggle("is-long", caption.headline.length > LONG_HEADLINE || caption.reason.length > LONG_REASON);
      words.replaceChildren(h(doc, "div", { class: "ds-headline" }, markup(doc, caption.headline)), h(doc, "p", {}, markup(doc, caption.reason)));
      chips.replaceChildren(...caption.chips.map((chip) => chartChip(doc, chip)));
      return true;
    },
  };
}

export function chartTable(doc, chart) {
  const [names, ...rows] = chart.table;
  const cell = (text, scope) => (scope && text ? h(doc, "th", { scope }, markup(doc, text)) : h(doc, "td", {}, markup(doc, text)));
  return h(doc, "div", { class: "ds-chart-table" }, h(doc, "p", {}, markup(doc, chart.words)), names && h(doc, "table", {},
    h(doc, "thead", {}, h(doc, "tr", {}, names.map((name) => cell(name, "col")))),
    h(doc, "tbody", {}, rows.map((row) => h(doc, "tr", {}, row.map((text, i) => cell(text, !i && "row")))))));
}

export function createChartBusy(doc, say) {
  const el = h(doc, "p", { class: "ds-chart-busy", hidden: true }, "Waiting for the kernel, which is busy.");
  let timer = 0;
  function show() {
    el.hidden = false;
    say(el.textContent);
  }
  return {
    el,
    update(waiting) {
      if (waiting) {
        timer ||= doc.defaultView.setTimeout(show, CHART_BUSY_AFTER_MS);
      } else {
        doc.defaultView.clearTimeout(timer);
        [timer, el.hidden] = [0, true];
      }
    },
  };
}
