// The buttons above the space-time diagram.
import { h, icon, setAttrs } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */
/** @import { SpaceModel, SpaceOptions } from "./model.js" */

export function spaceToolButton(doc, name, iconName, act, more = {}) {
  return h(doc, "button", { type: "button", class: "ds-btn", "aria-label": name, title: name, onclick: act, ...more }, icon(doc, iconName));
}

/**
 * @param {Context} ctx
 * @param {SpaceModel} model
 * @param {object} on
 * @param {(change: Partial<SpaceOptions>) => void} on.relayout
 * @param {(step: number) => void} on.zoom
 * @param {(branch: string | null) => void} on.compare
 * @param {() => void} on.toggleCut
 * @param {() => void} on.toggleTable
 * @param {() => boolean} on.toggleFilter returns whether the panel is open now
 */
export function createSpaceToolbar(ctx, model, on) {
  const { doc, store } = ctx;
  const tool = (id, name, iconName, act) => spaceToolButton(doc, name, iconName, act, { "data-tool": id });
  const segment = (axis, text) => h(doc, "button", { type: "button", class: "ds-btn ds-st-seg", "data-axis": axis, onclick: () => on.relayout({ axis }) }, text);
  const axes = [segment("time", "Time"), segment("rank", "Logical")];
  const turnButton = tool("turn", "Time to the right", "turn", () => on.relayout({ down: !model.options.down }));
  const cutButton = tool("cut", "Cut", "partition", () => model.other || on.toggleCut());
  const filterButton = tool("filter", "Show", "watch", () => filterButton.setAttribute("aria-expanded", String(on.toggleFilter())));
  filterButton.setAttribute("aria-expanded", "false");
  const tableButton = tool("table", "As a table", "table", on.toggleTable);
  const compareBy = h(doc, "select", { class: "ds-input", "aria-label": "Compare with branch", onchange: () => on.compare(compareBy.value || null) });
  const sideButton = tool("side", "Side by side", "columns", () => on.relayout({ side: !model.options.side }));
  const linkButton = tool("link", "Link the cursors by event, not by time", "heal", () => on.relayout({ link: model.options.link === "time" ? "event" : "time" }));
  const compareTools = h(doc, "span", { class: "ds-st-compare" },
    tool("divergence", "First divergence", "fork", () => ctx.seek({ us: model.forkUs() })), sideButton, linkButton);
  const bar = h(doc, "div", { class: "ds-st-bar", role: "group", "aria-label": "Space-time tools" },
    h(doc, "div", { class: "ds-st-segs", role: "group", "aria-label": "Time axis" }, axes), turnButton,
    tool("out", "Zoom out", "minus", () => on.zoom(-1)), tool("in", "Zoom in", "request", () => on.zoom(1)),
    cutButton, filterButton, tableButton, h(doc, "span", { class: "ds-grow" }), compareBy, compareTools);

  /** @param {{cutting: boolean, asTable: boolean}} state */
  function update({ cutting, asTable }) {
    for (const button of axes) setAttrs(button, { "aria-pressed": String(button.dataset.axis === model.options.axis) });
    const turn = model.options.down ? "Time to the right" : "Time downwards";
    setAttrs(turnButton, { "aria-label": turn, title: turn });
    setAttrs(cutButton, { "aria-pressed": String(cutting), "aria-disabled": model.other ? "true" : null });
    setAttrs(tableButton, { "aria-pressed": String(asTable) });
    compareBy.hidden = store.branches.length < 2;
    compareTools.hidden = !model.other;
    setAttrs(sideButton, { "aria-pressed": String(model.options.side) });
    setAttrs(linkButton, { "aria-pressed": String(model.options.link === "event") });
    const options = ["", ...store.branches.map(({ id }) => id).filter((id) => id !== store.branch.id)];
    if (!compareBy.hidden && options.join() !== [...compareBy.options].map(({ value }) => value).join()) {
      compareBy.replaceChildren(...options.map((id) => h(doc, "option", { value: id }, id ? `with ${id}` : "compare…")));
    }
    compareBy.value = model.other?.id ?? "";
  }

  return { el: bar, update };
}
