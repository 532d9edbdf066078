// Beside the ring: a lookup hop by hop with the distance that is left, the table of nodes, who came and went and which
// keys moved, and the race of three ways to the same key.

import { intending } from "../../shared/foresight.js";
import { h, icon, clockText, countText, durationText, listText, setText } from "../../shared/format.js";
import { barLength, contactsOf, distance, distanceText, explainHop, hopSentence, hopSign, hopTitle, keyText, nextOf, positionFor, race, ringHistory, ringModel, silent } from "./data.js";
import { choiceText, hopChoice } from "./choice.js";
import { churnAt } from "./churn.js";
import { ownerDoubt, ringHealth } from "./health.js";
import { createRequestsView, storesKeys, withClientList } from "./requests.js";
import { isHopExamined, shownLookup } from "./selection.js";
import { serverHue, severalTokens } from "./shapes.js";
import { choiceTable, choiceTableElement } from "./table.js";

const MOST_ROWS = 60;
const MOST_CHANGES = 60;
const MOST_KEYS = 12;
const MOST_CHOICES = 300;
const MOST_LOOKUPS = 40;
const STATE_WORDS = { up: "", down: "down", gone: "not a member", joining: "joining" };
const CHANGE_NOUNS = { join: ["join"], leave: ["leave"], crash: ["crash", "crashes"], restart: ["return"] };
const CHANGE_WORDS = { join: "joins", leave: "leaves", crash: "crashes", restart: "is back" };

/** The tabs of a system with a ring. */
export function ringTabs(spec) {
  return [["lookup", "Lookup"], ["ringtable", "Ring table"], ["churn", "Churn"], ["race", "Race"], ["dht", storesKeys(spec) ? "Put and get" : "Find a key"]];
}

/** The views behind them, by id. */
export function ringViews(ctx) {
  const idle = () => !ctx.spec.servers.some((id) => ctx.spec.fields?.[id]?.includes("lookups"));
  const [lookup, ringtable, churn] = [createLookupView, createRingTable, createChurnView].map((create) => view(ctx, withClientList(ctx, create(ctx))));
  return { lookup: { ...lookup, idle }, ringtable, churn, race: { ...createRaceView(ctx), idle }, dht: view(ctx, createRequestsView(ctx)) };
}

// Only the race is drawn as one.
function view(ctx, made) {
  return { ...made, update: (frame, why) => {
    ctx.store.race = null;
    made.update(frame, why);
  } };
}

const hidden = (doc, text) => h(doc, "span", { class: "ds-vh" }, text);

/** Exponents of two under the bars: at most six, evenly spread. */
export function gridOf(bits) {
  const step = Math.max(1, Math.ceil(bits / 6 / 2) * 2);
  return Array.from({ length: Math.floor(bits / step) + 1 }, (_, i) => i * step);
}

// Keeps what is drawn until it differs, and the focus where it was.
export function redrawn(el, draw) {
  let shown = null;
  return (look, ...args) => {
    if (look === shown) return;
    shown = look;
    const { activeElement } = el.getRootNode();
    const kept = el.contains(activeElement) ? activeElement.getAttribute("data-row") : null;
    draw(...args);
    if (kept !== null && !el.contains(el.getRootNode().activeElement)) (el.querySelector(`[data-row="${kept}"]`) ?? el.querySelector("[data-row][tabindex='0']"))?.focus({ preventScroll: true });
  };
}

// ---- a lookup -----------------------------------------------------------------------------------------------------

const isUnanswered = (lookup) => lookup.hops.length > 0 && lookup.hops.every((hop) => silent(lookup, hop));

/** How and when a lookup ended. Kademlia calls every end "found". */
function lookupOutcome(lookup, trace) {
  if (lookup.state === "going") return `under way since ${clockText(trace.time(lookup.begun))} s`;
  return `${lookup.state === "found" && isUnanswered(lookup) ? "ended unanswered" : lookup.state} at ${clockText(trace.time(lookup.ended))} s`;
}

/** Hop by hop: a bar of the distance that is left, the node, and why it was chosen. Arrows walk, and go on in time. */
export function createLookupView(ctx) {
  const { doc, store } = ctx;
  const choice = h(doc, "select", { class: "ds-input", "aria-label": "Lookup", onchange: () => choose(choice.value) });
  const head = h(doc, "div", { class: "ds-hops-head" });
  const rows = h(doc, "ol", { class: "ds-hops", "aria-label": "Hops", onkeydown: walk });
  const scale = h(doc, "div", { class: "ds-hops-scale", "aria-hidden": "true" });
  const el = h(doc, "div", { class: "ds-inset ds-lookup" }, head, h(doc, "div", { class: "ds-inset-scroll" }, rows), scale);
  let frame = null;
  let now = { lookups: [], lookup: null, hop: -1 };
  const redraw = redrawn(el, draw);

  function update(next) {
    frame = next;
    now = shownLookup(store, frame);
    const { lookup, hop, lookups } = now;
    redraw(JSON.stringify([store.branch.id, lookup && [lookup.id, lookup.state, lookup.owner, lookup.hops.map((item) => [item.name, item.answered, item.awaited, item.found])], hop, isHopExamined(store), lookups.length, store.layout, store.asking]));
  }

  function draw() {
    const { lookup, lookups, hop } = now;
    const history = ringHistory(store.trace);
    const { bits } = lookup ? history.versionAt(lookup.node, frame.event) : { bits: 1 };
    if (!lookup) {
      head.replaceChildren(h(doc, "span", { class: "ds-quiet" }, "No server has looked up a key yet."));
      rows.replaceChildren();
      scale.replaceChildren();
      return;
    }
    const text = (item) => `key ${keyText(item.key, bits)} by ${item.node}, ${lookupOutcome(item, store.trace)}`;
    choice.replaceChildren(...lookups.slice(-MOST_LOOKUPS).map((item) => h(doc, "option", { value: item.id, selected: item.id === lookup.id }, text(item))));
    head.replaceChildren(...(lookups.length > 1 ? [choice] : [h(doc, "span", {}, text(lookup))]), h(doc, "span", { class: "ds-quiet" }, store.asking ? "" : "Bars show the distance to the key (log scale)."));
    scale.hidden = Boolean(store.asking);
    if (store.asking) {
      rows.replaceChildren(...lookup.hops.map((item) => h(doc, "li", { class: "ds-hop-end" }, `${lookup.node} has asked ${item.name}.`)));
      return;
    }
    const first = history.versionAt(lookup.node, frame.event);
    const start = positionFor(first, lookup.key, first.metric);
    const begin = { left: start === null ? null : distance(first.metric, start, lookup.key, bits), why: `${lookup.node} asks for key ${keyText(lookup.key, bits)}${lookup.joins ? ", its own position, to join" : ""}` };
    rows.replaceChildren(row(-1, begin, hop, bits, null), ...lookup.hops.map((item, i) => {
      const told = explainHop(lookup, item, history);
      return row(i, { ...told, why: `${item.name}: ${told.why}${item.awaited && lookup.state === "going" && !item.found ? "; waiting for its answer" : ""}` }, hop, bits, item);
    }));
    const table = isHopExamined(store) && choiceTable(lookup, hop, history);
    if (table) {
      rows.querySelector("[aria-current]").after(choiceTableElement(doc, table));
      // Under a table, the scale of the bars would read as one more row, and the table needs its room.
      scale.hidden = true;
    }
    const doubt = doubtWhenNamed(lookup);
    if (lookup.state === "found" && isUnanswered(lookup)) rows.append(h(doc, "li", { class: "ds-hop-end ds-wrong" }, `No server has answered ${lookup.node}.`));
    else if (doubt) rows.append(h(doc, "li", { class: "ds-hop-end ds-wrong" }, `${lookup.owner} was named as the owner, but ${doubt} at the time.`));
    else if (lookup.owner === lookup.node) rows.append(h(doc, "li", { class: "ds-hop-end" }, `${lookup.node} owns the key itself.`));
    if (lookup.state === "failed") rows.append(h(doc, "li", { class: "ds-hop-end ds-wrong" }, "The lookup failed."));
    scale.replaceChildren(...gridOf(bits).map((power) => h(doc, "span", { style: `left:${(85 * power) / bits}%` }, power <= 19 ? String(2 ** power) : h(doc, "span", {}, "2", h(doc, "sup", {}, String(power))))));
    reveal(hop === lookup.hops.length - 1 ? rows.lastChild : rows.querySelector("[aria-current]"));
    reveal(rows.querySelector(".ds-choice-table"));
  }

  function doubtWhenNamed(lookup) {
    if (lookup.owner === null) return null;
    const then = store.trace.frameAt(lookup.owners.findLast(({ event }) => event <= frame.event).event);
    const model = ringModel(then, ctx.spec);
    return ownerDoubt(model, ringHealth(model, then), then, lookup);
  }

  // Only the list scrolls, and the notebook around it stays.
  function reveal(item) {
    if (!item) return;
    const [box, room] = [item, rows.parentElement].map((one) => one.getBoundingClientRect());
    rows.parentElement.scrollTop += Math.max(0, box.bottom - room.bottom) + Math.min(0, box.top - room.top);
  }

  function row(i, { left, why }, chosen, bits, hop) {
    const failed = hop !== null && silent(now.lookup, hop);
    const end = failed ? "no answer" : hop?.found ? "found" : hop?.role === "replica" ? "" : left === null ? "unknown" : distanceText(left);
    const length = left === null || failed ? 0 : barLength(left, bits);
    return h(doc, "li", {}, h(doc, "button", {
      type: "button", class: `ds-hop-row${hop?.found ? " is-found" : failed ? " is-silent" : ""}`, "data-row": i, "aria-current": i === chosen ? "step" : null, tabindex: i === chosen ? "0" : "-1",
      onclick: () => pick(i, true),
    },
    h(doc, "span", { class: i < 0 ? "ds-hopn-dot is-open" : "ds-hopn-dot", "aria-hidden": "true" }, i < 0 ? "" : hopSign(now.lookup, i)), hidden(doc, i < 0 ? "Start: " : `${hopTitle(now.lookup, i)}: `),
    h(doc, "span", { class: "ds-hop-track", "aria-hidden": "true" }, gridOf(bits).map((power) => h(doc, "i", { style: `left:${(85 * power) / bits}%` })), h(doc, "span", { class: "ds-hop-bar", style: `width:${Math.round(850 * length) / 10}%` }), h(doc, "b", {}, end)),
    h(doc, "span", { class: "ds-hop-why" }, why), hidden(doc, hop?.found || failed ? `, ${end}` : left === null || !end ? "" : `, ${end} left`)));
  }

  function pick(i, focus) {
    const { lookup } = now;
    store.lookup = lookup.id;
    ctx.select({ kind: "hop", id: `${lookup.id}#${i}` });
    if (focus) rows.querySelector(`[data-row="${i}"]`)?.focus();
    const history = ringHistory(store.trace);
    const made = hopChoice(now.lookup, i, history);
    const sentence = hopSentence(now.lookup, i, history, history.versionAt(lookup.node, frame.event).bits ?? 1);
    ctx.say(made && !now.lookup.hops[i].found ? `${sentence}. ${choiceText(made)}` : sentence);
  }

  // Past the last hop that is known here, time goes on to the next one.
  function walk(event) {
    const { lookup, hop } = now;
    const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
    if (!lookup || (!step && event.key !== "Home" && event.key !== "End")) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.key === "Home") return pick(-1, true);
    if (event.key === "End" || hop + step < lookup.hops.length) return pick(event.key === "End" ? lookup.hops.length - 1 : Math.max(-1, hop + step), true);
    const next = nextOf(ringHistory(store.trace), lookup.id, frame.event);
    if (next < 0) return ctx.say(lookup.state === "going" ? "The recording ends before the next hop." : `The lookup is over: ${lookupOutcome(lookup, store.trace)}.`);
    store.lookup = lookup.id;
    ctx.seek({ event: next });
    return pick(Math.min(hop + step, now.lookup.hops.length - 1), true);
  }

  function choose(id) {
    store.lookup = id;
    ctx.select({ kind: "hop", id: `${id}#${now.lookups.find((item) => item.id === id).hops.length - 1}` });
  }

  return { el, update, focus: () => (rows.querySelector("[aria-current]") ?? rows.querySelector("[data-row]"))?.focus() };
}

// ---- nodes --------------------------------------------------------------------------------------------------------

/** The nodes in the order of their places: range, keys, contacts; where there are many, those around the chosen one. */
export function createRingTable(ctx) {
  const { doc, store, spec } = ctx;
  const body = h(doc, "tbody", {});
  const caption = h(doc, "caption", {});
  const headings = h(doc, "tr", {});
  const el = h(doc, "div", { class: "ds-inset ds-ring-table", onkeydown: move }, h(doc, "div", { class: "ds-inset-scroll" },
    h(doc, "table", { class: "ds-inset-table" }, caption, h(doc, "thead", {}, headings), body)));
  const redraw = redrawn(el, draw);
  let model = null;

  function update(frame) {
    model = ringModel(frame, spec, model);
    const chosen = store.selection?.kind === "node" ? store.selection.id : null;
    redraw(JSON.stringify([store.branch.id, frame.event, chosen, store.layout, store.asking]), chosen, frame);
  }

  function draw(chosen, frame) {
    const ids = severalTokens(model) ? [...model.nodes.keys()] : [...new Set([...model.marks.map(({ id }) => id), ...model.rest])];
    const at = Math.max(0, ids.indexOf(chosen));
    const first = Math.max(0, Math.min(ids.length - MOST_ROWS, at - Math.floor(MOST_ROWS / 2)));
    const shown = ids.slice(first, first + MOST_ROWS);
    const isPaused = (id) => frame.nodes.get(id).status === "paused";
    const held = [...model.nodes].flatMap(([id, dht]) => (model.states.get(id) === "up" && !isPaused(id) ? distinctKeys(dht.keys) : []));
    const keys = new Set(held).size;
    const columns = ringColumns(model, ringHealth(model, frame), held.length > keys, store.asking);
    const none = ringHistory(store.trace).firstStored <= frame.event ? "No running server holds a key." : "No key is stored yet.";
    const holding = keys ? `The running servers hold ${held.length > keys ? `${held.length} replicas of ` : ""}${countText(keys, "key")}.` : none;
    setText(caption, ids.length > shown.length ? `Showing ${shown.length} of ${ids.length.toLocaleString("en")} servers, around ${chosen ?? shown[0]}. ${holding}` : holding);
    headings.replaceChildren(...["server", ...columns.map(({ title }) => title)].map((text) => h(doc, "th", { scope: "col" }, text)));
    body.replaceChildren(...shown.map((id) => {
      const state = model.states.get(id);
      return h(doc, "tr", { class: state === "up" ? null : "is-down" },
        h(doc, "th", { scope: "row" }, h(doc, "button", { class: "ds-inset-node", type: "button", "data-row": id, tabindex: id === (chosen ?? shown[0]) ? "0" : "-1", "aria-pressed": String(id === chosen), onclick: () => ctx.select({ kind: "node", id }) },
          h(doc, "b", { class: state === "up" ? `ds-holder ${serverHue(model, id)}` : null }, id), (state !== "up" || isPaused(id)) && h(doc, "small", {}, isPaused(id) ? "paused" : STATE_WORDS[state]))),
        columns.map(({ cell }) => h(doc, "td", {}, String(cell(model.nodes.get(id), id) ?? "–"))));
    }));
    if (!body.querySelector("[tabindex='0']")) body.querySelector("[data-row]")?.setAttribute("tabindex", "0");
  }

  function move(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const all = [...body.querySelectorAll("[data-row]")];
    const at = all.indexOf(event.target);
    if (!step || at < 0) return;
    event.preventDefault();
    event.stopPropagation();
    const next = all[Math.max(0, Math.min(all.length - 1, at + step))];
    event.target.tabIndex = -1;
    next.tabIndex = 0;
    next.focus();
  }

  return { el, update, focus: () => body.querySelector("[tabindex='0']")?.focus() };
}

// Two keys of one server may hash to the same position.
function distinctKeys(keys) {
  const seen = new Map();
  return keys.map((key) => `${key} ${seen.set(key, (seen.get(key) ?? 0) + 1).get(key)}`);
}

/** The columns in which some server has something to show. */
function ringColumns(model, health, copies, asking) {
  const several = severalTokens(model);
  const placed = model.marks.length > 0;
  const owning = placed && model.metric !== "xor" && !asking;
  const text = (key) => keyText(key, model.bits);
  const arcs = (id) => health.claims.filter((arc) => arc.id === id);
  return [
    several && { title: "points", cell: (dht) => dht.positions.length },
    placed && !several && { title: "position", cell: (dht) => dht.positions.map(text)[0] },
    owning && !several && { title: health.linked ? "claims" : "owns", cell: (_, id) => arcs(id).map((arc) => `${text(arc.from)} to ${text(arc.position)}`)[0] },
    owning && { title: "of the ring", cell: (_, id) => percent(arcs(id).reduce((all, { part }) => all + part, 0)) },
    { title: copies ? "replicas" : "keys", cell: (dht, id) => (model.states.get(id) === "up" ? dht.keys.length : null) },
    [...model.nodes].some(([id, dht]) => contactsOf(dht, id).length) && { title: "contacts", cell: (dht, id) => contactsOf(dht, id).length },
  ].filter(Boolean);
}

/** "2 joins and 1 crash in 4 s, one change every 1.3 s"; nothing before the second change. */
export function rateText(changes, us) {
  if (changes.length < 2) return "";
  const counted = Object.entries(CHANGE_NOUNS).flatMap(([kind, [one, many]]) => {
    const n = changes.filter((change) => change.kind === kind).length;
    return n ? [countText(n, one, many)] : [];
  });
  return `${listText(counted)} in ${durationText(us)}: one change every ${durationText(us / changes.length)}.`;
}

const percent = (part) => `${(100 * part).toFixed(part < 0.1 ? 1 : 0)} %`;

// ---- who came and went --------------------------------------------------------------------------------------------

/** Joins, leaves and crashes, newest first, with the keys that moved and the part they are of all, beside 1/n. */
export function createChurnView(ctx) {
  const { doc, store, spec } = ctx;
  const waiting = h(doc, "div", { class: "ds-churn-absent", role: "group", "aria-label": "Nodes that can join" });
  const list = h(doc, "ol", { class: "ds-churn" });
  const rate = h(doc, "p", { class: "ds-quiet ds-churn-rate" });
  const el = h(doc, "div", { class: "ds-inset" }, waiting, rate, h(doc, "div", { class: "ds-inset-scroll", tabindex: "0", role: "region", "aria-label": "Membership changes" }, list));
  const redraw = redrawn(el, draw);
  let model = null;

  function update(frame) {
    model = ringModel(frame, spec, model);
    const changes = churnAt(ringHistory(store.trace), frame.event);
    const absent = [...model.states].filter(([, state]) => state === "gone").map(([id]) => id);
    setText(rate, rateText(changes, frame.time_us));
    redraw(JSON.stringify([store.branch.id, changes, absent, store.asking, ctx.reason("join", absent[0])]), changes, absent);
  }

  function draw(changes, absent) {
    waiting.hidden = !absent.length || !spec.verbs?.includes("join");
    waiting.replaceChildren("Not a member: ", ...absent.slice(0, MOST_ROWS).map((id) => {
      const why = ctx.reason("join", id);
      const button = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", "data-row": `join ${id}`, "aria-disabled": why ? "true" : null, "aria-label": why ? `Join ${id} unavailable: ${why}` : `Join ${id}`,
        onclick: () => (why ? ctx.notice(`Join unavailable: ${why}.`) : ctx.send("join", { node: id })) }, icon(doc, "request"), id);
      return intending(button, () => ["join", { node: id }]);
    }));
    list.replaceChildren(...changes.slice(0, MOST_CHANGES).map(change));
    if (!changes.length) list.replaceChildren(h(doc, "li", { class: "ds-quiet" }, "No server has joined, left or crashed yet."));
  }

  function change({ event, kind, node, moves, moved, total, keys, fair }) {
    const part = moved / total;
    const unit = total > keys ? "replica" : "key";
    const what = total > keys ? `replicas (of ${countText(keys, "key")})` : "keys";
    const title = `${node} ${CHANGE_WORDS[kind] ?? kind}`;
    return h(doc, "li", {}, h(doc, "div", { class: "ds-churn-head" }, h(doc, "b", {}, title), h(doc, "button", { class: "ds-go", type: "button", "data-row": `go ${event}`, onclick: () => ctx.seek({ event }) }, `Go to ${clockText(store.trace.time(event))} s`)),
      total > 0 && !store.asking && h(doc, "div", { class: "ds-churn-part" },
        h(doc, "span", { class: "ds-churn-track", "aria-hidden": "true" }, h(doc, "span", { class: "ds-hop-bar", style: `width:${(100 * Math.min(1, part)).toFixed(1)}%` }), h(doc, "i", { style: `left:${(100 * fair).toFixed(1)}%` })),
        h(doc, "span", {}, moved ? `${moved} of ${total} ${what} moved, which is ${percent(part)}.` : "No key has moved yet.", ` The mark is one server's fair share, ${percent(fair)}.`)),
      moves.length > 0 && h(doc, "ul", { class: "ds-churn-moves" }, moves.slice(0, MOST_ROWS).map((move) => h(doc, "li", {},
        h(doc, "b", {}, `${countText(move.keys.length, unit)} ${move.copied ? "copied" : "moved"} from ${move.from} to ${move.to}`), `: ${keyWords(move.keys)}`)),
      moves.length > MOST_ROWS && h(doc, "li", {}, `and ${moves.length - MOST_ROWS} more`)));
  }

  function keyWords(keys) {
    const shown = keys.slice(0, MOST_KEYS).map((key) => keyText(key, model.bits)).join(", ");
    return `${shown}${keys.length > MOST_KEYS ? ` and ${keys.length - MOST_KEYS} more` : ""}`;
  }

  return { el, update, focus: () => (waiting.querySelector("button") ?? el.querySelector("[tabindex='0']"))?.focus() };
}

// ---- the race -----------------------------------------------------------------------------------------------------

/** Successors, fingers and prefixes to the same key, step by step, against log2 n; followed on tables, not run. */
export function createRaceView(ctx) {
  const { doc, store, spec } = ctx;
  const from = h(doc, "select", { class: "ds-input", "aria-label": "From", onchange: () => start({ from: from.value }) });
  const key = h(doc, "input", { class: "ds-input", type: "number", min: 0, step: 1, "aria-label": "Key", onchange: () => start({ key: Number(key.value) }) });
  const button = (text, go) => h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: go }, text);
  const steps = h(doc, "div", { class: "ds-race-steps", role: "group", "aria-label": "Steps" }, button("Back", () => to(state.step - 1)), button("Step", () => to(state.step + 1)), button("To the end", () => to(Infinity)));
  const rows = h(doc, "ol", { class: "ds-race", tabindex: "0", "aria-label": "Race", onkeydown: (event) => {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    event.stopPropagation();
    to(state.step + step);
  } });
  const note = h(doc, "p", { class: "ds-inset-note" }, "The race follows the servers' tables without sending messages. The mark on each bar is log2 n.");
  const el = h(doc, "div", { class: "ds-inset" }, h(doc, "form", { class: "ds-race-ask", onsubmit: (event) => event.preventDefault() }, h(doc, "label", {}, "from ", from), h(doc, "label", {}, "key ", key), steps), rows, note);
  let model = null;
  let state = { from: null, key: null, step: 0 };
  let chosen = false;

  function update(frame) {
    model = ringModel(frame, spec, model);
    const { lookup } = shownLookup(store, frame);
    if (!chosen) state = { ...state, from: lookup?.node ?? model.live[0]?.id ?? null, key: lookup?.key ?? Math.floor(model.size / 2) };
    if (!model.live.some(({ id }) => id === state.from)) state = { ...state, from: model.live[0]?.id ?? null };
    run();
  }

  function run() {
    const racers = state.from === null || store.asking ? [] : race(model, state.from, state.key);
    const most = Math.max(0, ...racers.map(({ hops }) => hops.length));
    state = { ...state, step: Math.max(0, Math.min(most, state.step)) };
    store.race = racers.length ? { ...state, racers } : null;
    const ids = model.live.slice(0, MOST_CHOICES).map(({ id }) => id);
    from.replaceChildren(...(ids.includes(state.from) || state.from === null ? ids : [state.from, ...ids]).map((id) => h(doc, "option", { value: id, selected: id === state.from }, id)));
    key.max = model.size - 1;
    if (key.value !== String(state.key)) key.value = String(state.key);
    rows.replaceChildren(...racers.map((racer, n) => racerRow(racer, n, most)));
    if (!racers.length) rows.replaceChildren(h(doc, "li", { class: "ds-quiet" }, store.asking ? "The race opens once you have seen the outcome." : "A race is possible only if each server has one position."));
  }

  function start(change) {
    chosen = true;
    const wanted = { ...state, ...change, step: 0 };
    if (!Number.isInteger(wanted.key) || wanted.key < 0 || wanted.key >= model.size) return ctx.notice(`The key must be a whole number from 0 to ${model.size - 1}.`);
    state = wanted;
    return ctx.select(store.selection);
  }

  function to(step) {
    chosen = true;
    state = { ...state, step: Math.max(0, step) };
    ctx.select(store.selection);
    ctx.say(`Step ${state.step}: ${(store.race?.racers ?? []).map((racer) => `${racer.name} ${standing(racer)}`).join(", ")}`);
  }

  function standing({ hops, end }) {
    if (state.step < hops.length) return `at ${state.step ? hops[state.step - 1] : state.from}`;
    return end === "found" ? `found in ${countText(hops.length, "hop")}` : end === "loop" ? `loops after ${countText(hops.length, "hop")}` : `stuck after ${countText(hops.length, "hop")}`;
  }

  function racerRow(racer, n, most) {
    const members = model.live.length;
    const goal = Math.log2(Math.max(2, members));
    const whole = Math.log2(Math.max(most, goal) + 1) || 1;
    const done = Math.min(state.step, racer.hops.length);
    return h(doc, "li", {}, h(doc, "div", { class: "ds-race-head" }, h(doc, "i", { class: `ds-race-key is-racer${n + 1}`, "aria-hidden": "true" }), h(doc, "b", {}, racer.name), h(doc, "span", { class: "ds-quiet" }, racer.basis)),
      h(doc, "div", { class: "ds-churn-part" }, h(doc, "span", { class: "ds-churn-track", "aria-hidden": "true" }, h(doc, "span", { class: "ds-hop-bar", style: `width:${(100 * Math.log2(done + 1)) / whole}%` }), h(doc, "i", { style: `left:${(100 * Math.log2(goal + 1)) / whole}%` })),
        h(doc, "span", {}, `${standing(racer)}; log2 n is ${goal.toFixed(1)}`)));
  }

  return { el, update, focus: () => rows.focus() };
}
