// Links between servers: the matrix, ready-made cuts, and the quality of one link.
import { addCut } from "../shared/cuts.js";
import { intending } from "../shared/foresight.js";
import { h, setAttrs } from "../shared/format.js";
import { currentLeader } from "../shared/entries.js";
import { linkQuality } from "../shared/trace.js";
import { hasLink } from "../stage/geometry.js";
import { createLinkForm } from "./linkform.js";
/** @import { Context } from "../shared/context.js" */

const PRESETS = [["leader", "Isolate leader"], ["minority", "Majority, minority"], ["bridge", "Bridge node"], ["oneway", "One way"], ["ring", "Ring"]];
const MATRIX_UP_TO = 40;        // above, its cells are thousands and too small to hit
const FLAKY = { loss: 0.2, latency: [5, 60], duplicate: 0.05 };

/** Actions [[verb, args], ...] of a ready-made cut among `servers`, in ring order; `leader` may be null. It adds to the cuts of `frame`. */
export function presetActions(name, servers, leader, inFlight = "lost", frame = null) {
  const n = servers.length;
  const at = Math.max(0, servers.indexOf(leader));
  const around = [...servers.slice(at), ...servers.slice(0, at)];
  const split = ([few, rest]) => {
    const groups = frame?.groups ? addCut(frame, [rest, few]) : [few, rest];
    return [["partition", inFlight === "lost" ? { groups } : { groups, in_flight: inFlight }]];
  };
  const inOrder = (ids) => servers.filter((id) => ids.includes(id));
  const cuts = (pairs) => pairs.map(([source, target]) => ["cut", { source, target }]);
  if (name === "leader") return split([[around[0]], inOrder(around.slice(1))]);
  if (name === "minority") {
    const few = Math.floor((n - 1) / 2);
    return split([inOrder(around.slice(0, few)), inOrder(around.slice(few))]);
  }
  if (name === "oneway") return cuts(around.slice(1).map((source) => [source, around[0]]));
  const side = (id) => (id === servers[Math.floor(n / 2)] ? 0 : servers.indexOf(id) < n / 2 ? 1 : 2);
  const near = (a, b) => [1, n - 1].includes(Math.abs(servers.indexOf(a) - servers.indexOf(b)));
  const apart = name === "ring" ? (a, b) => !near(a, b) : (a, b) => side(a) * side(b) === 2;
  return cuts(servers.flatMap((a) => servers.filter((b) => b !== a && apart(a, b)).map((b) => [a, b])));
}

/** State of one direction: {cut, loss, words}. */
export function linkState(frame, source, target) {
  const name = `${source}>${target}`;
  const cut = frame.cut.has(name);
  const link = linkQuality(frame.links, source, target);
  const loss = Math.round(100 * (link.loss ?? 0));
  const flaws = [loss && `loses ${loss}%`, link.latency && `takes ${[].concat(link.latency).join("–")} ms`,
    link.duplicate && `duplicates ${Math.round(100 * link.duplicate)}%`, link.fifo && "in order"].filter(Boolean);
  return { cut, loss, changed: flaws.length > 0, words: cut ? "cut" : flaws.length ? flaws.join(", ") : "open" };
}

/** @param {Context} ctx */
export function createLinksView(ctx) {
  const { doc, store, spec } = ctx;
  const { servers } = spec;
  const cells = new Map();
  const may = (verb) => spec.verbs.includes(verb);
  let frame = null;
  const first = servers.findIndex((id) => spec.topology?.[id].length);
  let active = first < 0 ? [0, Math.min(1, servers.length - 1)] : [first, servers.indexOf(spec.topology[servers[first]][0])];
  let inFlight = "lost";
  let selected = null;
  const flakyWords = h(doc, "span", { class: "ds-quiet" });

  const head = h(doc, "tr", { role: "row" }, h(doc, "th", { role: "columnheader" }, "from ↓ to →"), servers.map((id) => h(doc, "th", { role: "columnheader" }, id)));
  const matrix = servers.length <= MATRIX_UP_TO;
  const rows = (matrix ? servers : []).map((from, r) => h(doc, "tr", { role: "row" }, h(doc, "th", { role: "rowheader" }, from),
    servers.map((to, c) => h(doc, "td", { role: "gridcell" }, hasLink(spec, from, to) ? linkCell(from, to, r, c)
      : h(doc, "span", { class: "ds-lk ds-lk-self" }, h(doc, "span", { class: "ds-vh" }, from === to ? "itself" : "no link"))))));
  const table = h(doc, "table", { role: "grid", "aria-label": "Links, from row to column", onkeydown: onKey }, h(doc, "thead", { role: "rowgroup" }, head), h(doc, "tbody", { role: "rowgroup" }, rows));

  const preset = (name, onclick, intent, ...words) => intending(h(doc, "button", { class: "ds-btn", type: "button", "data-preset": name, onclick }, words), intent);
  const actionsOf = (name) => presetActions(name, servers, currentLeader(servers.map((id) => frame.nodes.get(id)))?.id ?? null, inFlight, frame);
  const toggleVerb = (source, target) => (frame.cut.has(`${source}>${target}`) ? "mend" : "cut");
  // the ready-made cuts have their shapes only where all links exist
  const presets = (spec.topology ? [] : PRESETS).filter(([name]) => may(["leader", "minority"].includes(name) ? "partition" : "cut"))
    .map(([name, text]) => [name, name === "leader" && spec.own_words ? "Isolate crowned server" : text])
    .map(([name, text]) => preset(name, () => apply(name, text), () => actionsOf(name)[0], text));
  if (may("link")) presets.push(preset("flaky", () => form.apply(FLAKY), () => ["link", form.onLink(FLAKY)], "Flaky link", flakyWords));
  const heal = h(doc, "button", { class: "ds-btn ds-lab ds-out", type: "button", "data-verb": "heal", onclick: () => ctx.send("heal", {}) }, ctx.icon("heal"), "Heal");
  intending(heal, () => ["heal", {}]);
  const rule = ctx.uid("rule");
  const rules = ["lost", "held"].map((value) => h(doc, "label", {}, h(doc, "input", { type: "radio", name: rule, value, checked: value === inFlight, onchange: () => { inFlight = value; } }), h(doc, "span", {}, value)));
  const form = createLinkForm(ctx, (source, target) => {
    flakyWords.textContent = ` ${source} → ${target}`.replaceAll("*", "all");
    if (![source, target].includes("*") && hasLink(spec, source, target)) active = [source, target].map((id) => servers.indexOf(id));
    drawStops();
  });
  const el = h(doc, "div", { class: "ds-links" }, may("link") && !ctx.noKernel && form.el,
    matrix ? h(doc, "div", { class: "ds-matrix" }, table)
      : h(doc, "p", { class: "ds-quiet" }, `${servers.length} servers have too many links for a table. Use a preset, or name one link above.`),
    ctx.noKernel ? h(doc, "p", { class: "ds-quiet" }, `Links cannot be changed: ${ctx.noKernel}.`) : h(doc, "div", { class: "ds-presets" },
      presets.length > 0 && h(doc, "h4", {}, "Presets"), presets, heal,
      may("partition") && h(doc, "fieldset", {}, h(doc, "legend", {}, "Messages on a cut link are"), h(doc, "span", { class: "ds-seg2" }, rules))));

  function linkCell(from, to, r, c) {
    const cell = h(doc, "button", { class: "ds-lk", type: "button", role: "checkbox", "data-link": `${from}>${to}`, "aria-disabled": ctx.noKernel ? "true" : null,
      onclick: () => toggle(from, to), onfocus: () => form.choose(from, to) });
    cells.set(`${r},${c}`, { cell, from, to });
    return intending(cell, () => [toggleVerb(from, to), { source: from, target: to }]);
  }

  async function toggle(source, target) {
    const verb = toggleVerb(source, target);
    const why = may(verb) ? ctx.reason(verb, `${source}>${target}`) : "not part of this exercise";
    if (why) return ctx.notice(`${verb === "cut" ? "Cut" : "Mend"} unavailable: ${why}.`);
    return ctx.send(verb, { source, target });
  }

  async function apply(name, text) {
    const atUs = store.cursor.time_us;
    // one after the other: the first may fork, the others then join it
    const actions = actionsOf(name);
    for (const [i, [verb, args]] of actions.entries()) {
      const reply = await ctx.send(verb, args, i < actions.length - 1 ? atUs : undefined);      // the last one plays the consequence
      if (reply?.ok === false) return;
    }
    ctx.say(`${text} applied.`);
  }

  function onKey(event) {
    const move = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!move) return;
    event.preventDefault();
    event.stopPropagation();
    let [r, c] = active;
    do { r += move[0]; c += move[1]; } while (servers[r] && servers[c] && !cells.has(`${r},${c}`));
    cells.get(`${r},${c}`)?.cell.focus();
  }

  function drawStops() {
    for (const [place, { cell }] of cells) cell.tabIndex = place === active.join() ? 0 : -1;
  }

  function update(next) {
    frame = next;
    for (const { cell, from, to } of cells.values()) {
      const state = linkState(frame, from, to);
      const words = `${from} to ${to}, ${state.words}`;
      if (cell.getAttribute("aria-label") === words) continue;
      setAttrs(cell, { "aria-checked": String(!state.cut), "aria-label": words, class: `ds-lk ${state.cut ? "ds-lk-cut" : state.changed ? "ds-lk-flaky" : "ds-lk-open"}` });
      cell.replaceChildren(...(state.cut ? [ctx.icon("cross")] : state.changed ? [h(doc, "span", { "aria-hidden": "true" }, state.loss ? `${state.loss}%` : "~")] : []));
    }
    heal.hidden = !frame.cut.size || !may("heal");
    form.update(frame);
    if (store.selection !== selected && store.selection?.kind === "link") {
      const [source, target] = store.selection.id.split(">");
      form.choose(source, target);
    }
    selected = store.selection;
  }

  form.choose(servers[active[0]], servers[active[1]]);
  return { el, update, focus: () => cells.get(active.join())?.cell.focus() };
}
