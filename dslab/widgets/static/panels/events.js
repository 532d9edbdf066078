// Events in words, the full event log as a table, and the table that stands in for the cluster diagram.
import { countUpTo } from "../shared/causality.js";
import { clockText, countText, durationText, h, menuOf, plainText, setAttrs, valueText } from "../shared/format.js";
import { downloadBlob } from "../shared/host.js";
import { listedNames } from "../shared/trace.js";
import { clusterName, nodeView, ownMessageName } from "../stage/glyphs.js";
/** @import { Context } from "../shared/context.js" */

const ROW_EM = 2;

/** "Append entries" from "AppendEntries". */
export function typeWords(type) {
  const words = String(type).replace(/_/g, " ").replace(/([a-z\d])([A-Z])/g, "$1 $2").toLowerCase();
  return words[0].toUpperCase() + words.slice(1);
}

/** What a message is called: as in the picture, or else by its class. */
export const messageWords = (trace, k) => ownMessageName(trace, k) ?? typeWords(trace.messages.type(k));

/** A field's name as words. In a run with leases, the field `ticket` holds the fencing token. */
export function fieldName(name, spec) {
  if (name.startsWith("self.")) return name;
  return name === "ticket" && spec?.words?.lease ? "token" : name.replace(/_/g, " ");
}

const EVENT_WORDS = {
  start: (node) => `${node} starts`,
  timer: (node, name) => `${node}’s ${name} timer expires`,
  timeout: (node, detail) => `${node}’s ${detail?.timer ? `${detail.timer} ` : ""}timer is forced to expire`,
  write: (node) => `${node}’s disk write completes`,
  crash: (node) => `${node} crashes`,
  restart: (node, detail) => `${node} restarts${detail?.disk === false ? " without its disk" : ""}`,
  absent: (node) => `${node} is absent`,
  join: (node, detail) => `${node} joins${detail?.to ? ` through ${detail.to}` : ""}`,
  leave: (node) => `${node} leaves`,
  pause: (node) => `${node} is paused`,
  resume: (node) => `${node} resumes`,
  skew: (node, detail) => `${node}’s clock is off by ${valueText(detail?.offset ?? 0)} ms, rate ${valueText(detail?.rate ?? 1)}`,
  load_dice: (node, detail) => `${node}’s next random draws are fixed at ${(detail?.outcomes ?? []).join(", ")}`,
  turn_traitor: (node) => `${node} becomes faulty`,
  turn_loyal: (node) => `${node} is correct again`,
  lose_disk: (node) => `${node} loses its disk`,
  invoke: (node, detail) => `${node} requests ${valueText(detail?.command)}`,
  complete: (node, detail) => `${node} receives the result ${valueText(detail?.result)}`,
  request: (node, detail) => `a request for ${valueText(detail?.command)}`,
  partition: (node, detail) => `partition ${(detail?.groups ?? []).map((group) => group.join(" ")).join(" | ")}`,
  heal: () => "all cut links are restored",
  cut: (node, detail) => `the link from ${detail.source} to ${detail.target} is cut`,
  mend: (node, detail) => `the link from ${detail.source} to ${detail.target} is restored`,
  link: (node, detail) => `link quality from ${detail.source} to ${detail.target} changes`.replaceAll("*", "all"),
};
const MESSAGE_WORDS = {
  deliver: "arrives", drop: "is lost", hold: "is held", release: "is released", delay: "is delayed", duplicate: "is duplicated",
};

const kindWords = (kind) => ({ turn_traitor: "faulty", turn_loyal: "correct" })[kind] ?? kind.replace("_", " ");

/** One event as a plain sentence without a stop; the narration where there is one. */
export function eventWords(trace, i) {
  const says = trace.says(i);
  if (says?.[0]) return plainText(says[0]);
  const kind = trace.kind(i);
  const k = trace.message(i);
  const detail = trace.detail(i);
  if (MESSAGE_WORDS[kind] && k !== null) {
    const reason = kind === "drop" && typeof detail === "string" ? ` (${detail})` : "";
    return `${messageWords(trace, k)} from ${trace.messages.from(k)} to ${trace.messages.to(k)} ${MESSAGE_WORDS[kind]}${reason}`;
  }
  const node = trace.node(i);
  return EVENT_WORDS[kind]?.(node, detail) ?? tableWords(trace.spec, kind, { node, ...detail }) ?? [node, kind].filter(Boolean).join(" ");
}

/** The sentence that `VERB_TABLE` in sim/verbs.py has for a fault of a node, filled in. */
function tableWords(spec, kind, given) {
  return spec?.verb_table?.[kind]?.happens?.replace(/\{(\w+)[^}]*\}/g, (_, name) => String(given[name]));
}

/** Ids of the events that pass a filter {node, kind, text, among}; `among` is a Set of ids or null. */
export function filterEvents(trace, { node = "", kind = "", text = "", among = null }) {
  const wanted = text.trim().toLowerCase();
  const found = [];
  for (let i = 0; i < trace.n; i++) {
    if (node && trace.node(i) !== node) continue;
    if (kind && trace.kind(i) !== kind) continue;
    if (among && !among.has(i)) continue;
    if (wanted && !eventWords(trace, i).toLowerCase().includes(wanted)) continue;
    found.push(i);
  }
  return found;
}

/** The events as text to keep: "csv" or "json". */
export function eventsFile(trace, ids, form) {
  const rows = ids.map((i) => ({
    event: i, time_us: trace.time(i), node: trace.node(i), kind: trace.kind(i), cause: trace.cause(i), text: eventWords(trace, i),
  }));
  if (form === "json") return `${JSON.stringify(rows, null, 1)}\n`;
  const quoted = (value) => (/[",\n]/.test(value) ? `"${value.replace(/"/g, "\"\"")}"` : value);
  const lines = rows.map((row) => Object.values(row).map((value) => quoted(String(value ?? ""))).join(","));
  return `${["event,time_us,node,kind,cause,text", ...lines].join("\n")}\n`;
}

// The event whose causal past is asked for, or -1.
function causalSubject(store, current) {
  if (!store.causalOnly) return -1;
  const { kind, id } = store.selection ?? {};
  if (kind === "property") return store.branch.verdicts?.find((verdict) => verdict.name === id)?.event ?? -1;
  if (kind === "message") return store.trace.messages.sentEvent(id);
  return kind === "event" ? Number(id) : current;
}

// Row of the newest listed event at or before `event`.
function eventRow(ids, event) {
  return Math.max(0, countUpTo(ids, event) - 1);
}

/** @param {Context} ctx */
export function createEventsView(ctx) {
  const { doc, store, spec } = ctx;
  const choices = (label, values) => menuOf(doc, { class: "ds-input", "aria-label": label, onchange: refilter }, values);
  const byNode = choices("Node", [["", "any node"], ...[...spec.servers, ...spec.clients ?? []].map((id) => [id, id])]);
  const byKind = choices("Kind", [["", "any kind"]]);
  const byText = h(doc, "input", { class: "ds-input", type: "search", placeholder: "Find", "aria-label": "Text", oninput: refilter });
  const save = (form) => h(doc, "button", { class: "ds-btn ds-lab", type: "button", "aria-label": `Download ${form}`, onclick: () => download(form.toLowerCase()) },
    ctx.icon("download"), form);
  const caption = h(doc, "caption", {});
  const above = h(doc, "tr", { "aria-hidden": "true" });
  const below = h(doc, "tr", { "aria-hidden": "true" });
  const body = h(doc, "tbody", {}, above, below);
  const rows = new Map();
  const table = h(doc, "table", { class: "ds-table" }, caption,
    h(doc, "thead", {}, h(doc, "tr", {}, ["Time (s)", "Node", "Kind", "What happens"].map((name) => h(doc, "th", { scope: "col" }, name)))), body);
  const scroller = h(doc, "div", { class: "ds-events-scroll", onscroll: () => draw() }, table);
  const el = h(doc, "div", { class: "ds-events" },
    h(doc, "div", { class: "ds-filters", role: "group", "aria-label": "Filter the events" }, byNode, byKind, byText, save("CSV"), save("JSON")), scroller);
  let trace = null;
  let ids = [];
  let shown = "";
  let current = -1;
  let subject = -1;
  body.addEventListener("keydown", onKey);

  function refilter() {
    const among = subject >= 0 ? trace.past(subject).add(subject) : null;
    ids = filterEvents(trace, { node: byNode.value, kind: byKind.value, text: byText.value, among });
    caption.textContent = `Branch ${store.branch.id}, ${ids.length === trace.n ? "" : `${ids.length} of `}${countText(trace.n, "event")}`
      + (among ? `, only the causal past of event ${subject + 1}` : "");
    shown = "";
    draw();
    reveal(eventRow(ids, current));
    draw();
  }

  function newTrace() {
    trace = store.trace;
    const had = body.contains(el.getRootNode().activeElement);
    rows.clear();
    body.replaceChildren(above, below);
    const kinds = [...new Set(trace.events?.kind ?? Array.from({ length: trace.n }, (_, i) => trace.kind(i)))].sort();
    const kept = byKind.value;
    byKind.replaceChildren(...["", ...kinds].map((kind) => h(doc, "option", { value: kind }, kind ? kindWords(kind) : "any kind")));
    byKind.value = kinds.includes(kept) ? kept : "";
    refilter();
    if (had) body.querySelector("[tabindex='0']")?.focus({ preventScroll: true });
  }

  const rowPx = () => ROW_EM * (parseFloat(doc.defaultView?.getComputedStyle(el).fontSize) || 13);

  function reveal(row) {
    const top = row * rowPx();
    const room = (scroller.clientHeight || 260) - 2.4 * rowPx();
    if (top < scroller.scrollTop || top > scroller.scrollTop + room - rowPx()) scroller.scrollTop = Math.max(0, top - room / 2);
  }

  function draw() {
    if (!trace) return;
    const count = Math.ceil((scroller.clientHeight || 300) / rowPx()) + 4;
    const first = Math.max(0, Math.min(ids.length - count, Math.floor(scroller.scrollTop / rowPx()) - 2));
    const last = Math.min(ids.length, first + count);
    const look = `${first} ${last} ${current} ${JSON.stringify(store.selection)}`;
    if (look === shown) return;
    shown = look;
    const had = body.contains(el.getRootNode().activeElement);
    above.style.height = `${first * ROW_EM}em`;
    below.style.height = `${(ids.length - last) * ROW_EM}em`;
    const now = ids[eventRow(ids, current)];
    const stop = now >= ids[first] && now <= ids[last - 1] ? now : ids[first];
    placeRows(ids.slice(first, last), now, stop);
    table.setAttribute("aria-rowcount", ids.length + 1);
    if (had && !body.contains(el.getRootNode().activeElement)) rows.get(stop)?.querySelector("button").focus({ preventScroll: true });
  }

  // Rows that stay are left where they are, so that the one with the focus keeps it.
  function placeRows(shownIds, now, stop) {
    const wanted = new Set(shownIds);
    for (const [i, row] of rows) {
      if (wanted.has(i)) continue;
      row.remove();
      rows.delete(i);
    }
    let next = above.nextSibling;
    for (const i of shownIds) {
      if (!rows.has(i)) rows.set(i, makeRow(i));
      const row = rows.get(i);
      if (row === next) next = row.nextSibling;
      else body.insertBefore(row, next);
      const time = i === now ? "ds-now" : i > current ? "ds-later" : null;
      setAttrs(row, { class: time, "aria-current": i === now ? "true" : null, "data-chosen": isChosen(i) ? "true" : null });
      setAttrs(row.querySelector("button"), { tabindex: i === stop ? 0 : -1 });
    }
  }

  // The chosen event, or both ends of the chosen message.
  function isChosen(i) {
    const { kind, id } = store.selection ?? {};
    if (kind === "message") return trace.message(i) === id || (trace.messages.sentEvent(id) === i);
    return kind === "event" && Number(id) === i;
  }

  function makeRow(i) {
    const go = h(doc, "button", { class: "ds-event-go", type: "button", "data-event": i, "aria-label": `${clockText(trace.time(i))}, event ${i + 1}` },
      clockText(trace.time(i)));
    return h(doc, "tr", { onclick: () => ctx.seek({ event: i }) }, h(doc, "td", {}, go), h(doc, "td", {}, trace.node(i) ?? ""),
      h(doc, "td", {}, kindWords(trace.kind(i))), h(doc, "td", {}, eventWords(trace, i)));
  }

  function onKey(event) {
    const step = { ArrowUp: -1, ArrowDown: 1, PageUp: -10, PageDown: 10 }[event.key];
    const here = Number(event.target.dataset?.event ?? -1);
    if (!step || here < 0) return;
    event.preventDefault();
    event.stopPropagation();
    const target = Math.min(ids.length - 1, Math.max(0, eventRow(ids, here) + step));
    reveal(target);
    draw();
    rows.get(ids[target])?.querySelector("button").focus({ preventScroll: true });
  }

  function download(form) {
    const type = form === "csv" ? "text/csv" : "application/json";
    downloadBlob(doc, `${spec.system}-${store.branch.id}-events.${form}`, new Blob([eventsFile(trace, ids, form)], { type }));
  }

  function update(frame) {
    const moved = frame.event !== current;
    current = frame.event;
    const last = subject;
    subject = causalSubject(store, current);
    if (trace === store.trace && subject !== last) refilter();
    if (trace !== store.trace) newTrace();
    else if (moved) reveal(eventRow(ids, current));
    draw();
  }

  return { el, update, focus: () => body.querySelector("[tabindex='0']")?.focus() };
}

const PRINTED_EVENTS = 120;

/**
 * What happened up to the cursor, in words, for paper: filled when the page is printed.
 * @param {Context} ctx
 */
export function createPrintTable(ctx) {
  const { doc, store } = ctx;
  const el = h(doc, "div", { class: "ds-print" });

  function fill() {
    const { trace, cursor } = store;
    const told = [];
    for (let i = cursor.event; i >= 0 && told.length < PRINTED_EVENTS; i--) if (trace.says(i)) told.unshift(i);
    const cells = (i) => [clockText(trace.time(i)), trace.node(i) ?? "", eventWords(trace, i)].map((text) => h(doc, "td", {}, text));
    el.replaceChildren(h(doc, "table", { class: "ds-table" }, h(doc, "caption", {}, `Branch ${store.branch.id} up to ${clockText(cursor.time_us)} s`),
      h(doc, "thead", {}, h(doc, "tr", {}, ["Time (s)", "Node", "What happens"].map((name) => h(doc, "th", { scope: "col" }, name)))),
      h(doc, "tbody", {}, told.map((i) => h(doc, "tr", {}, cells(i))))));
  }

  return { el, fill, clear: () => el.replaceChildren() };
}

/**
 * The text of the table view: node states and messages in flight.
 * @param {Context} ctx
 */
export function frameTables({ store, spec }, frame, withDraft) {
  const { messages } = store.trace;
  const tableOf = (nodes) => nodeTable(nodes.map((node) => [node, nodeView(node, frame, store.trace, spec, store.asking)]), spec, withDraft);
  const nodes = [...frame.nodes.values()];
  const flying = new Map(frame.flying.map((k) => [String(k), [messageWords(store.trace, k), messages.from(k), messages.to(k),
    messages.dueUs(k) === null ? "" : durationText(Math.max(0, messages.dueUs(k) - frame.time_us)), plainText(messages.gloss(k))]]));
  // Servers and clients have different fields, and a single table with all of them would be too wide for a laptop.
  return {
    servers: { title: clusterName(frame), ...tableOf(nodes.filter((node) => node.kind === "server")) },
    clients: { title: "Clients", ...tableOf(nodes.filter((node) => node.kind !== "server")) },
    flying: { title: "In transit", names: ["Message", "From", "To", "Arrives in", "Says"], rows: flying },
  };
}

/** The headings and rows for pairs of a node and its view. A field gets a column only if some node has a value for it. */
function nodeTable(views, spec, withDraft) {
  const nodes = views.map(([node]) => node);
  const inFirstColumns = (node, name) => (name === "role" || name === "term") && name in node.fields;
  const cell = (node, name) => (node.isObserved && !listedNames(node).includes(name) ? "" : tableValue(node.state[name]));
  const present = (name) => nodes.some((node) => !inFirstColumns(node, name) && cell(node, name) !== "");
  const fields = [...new Set(nodes.flatMap(listedNames))].filter(present);
  const eras = new Set(views.filter(([, view]) => view.term !== null).map(([, view]) => view.era));
  const hasEras = eras.size || nodes.some((node) => node.kind === "server" && !node.plain);
  const eraColumn = (text) => (hasEras ? [text] : []);
  const rows = new Map(views.map(([node, view]) => [node.id, [node.id, withDraft({ id: node.id, name: view.line }).name,
    ...eraColumn(valueText(view.term ?? "")), ...fields.map((name) => cell(node, name))]]));
  const names = ["Node", "State", ...eraColumn([...eras].join(", ") || "term"), ...fields.map((name) => fieldName(name, spec))];
  return { names, rows };
}

function tableValue(value) {
  if (value === undefined) return "";
  if (Array.isArray(value)) return countText(value.length, "item");
  const plain = value && typeof value === "object" && !value["@"];
  return plain ? Object.entries(value).map(([name, item]) => `${name} ${valueText(item)}`).join("  ") : valueText(value ?? "");
}
