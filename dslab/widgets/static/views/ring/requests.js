// The tab "Put and get": requests to the table, a new server, what the client got, and where each key is.

import { h, setAttrs, setText, valueText } from "../../shared/format.js";
import { freeClient, fromClient, operationOutcome, operationsAt } from "../../shared/operations.js";
import { listedOperations } from "../../stage/clients.js";
import { keyText, ringHistory, ringModel } from "./data.js";
import { hasUnservedKeys, ringHealth, storedKeys } from "./health.js";
import { serverHue } from "./shapes.js";
/** @import { Context } from "../../shared/context.js" */

const SHOWN_REQUESTS = 2;

export const takesLookups = (spec) => spec.clients?.length > 0 && spec.servers.some((id) => spec.fields?.[id]?.includes("lookups"));

/** A ring whose lookups an observer derives only finds owners: it stores nothing, and no server can join it. */
export const storesKeys = (spec) => !spec.servers.some((id) => spec.shown_as?.[id]?.includes("routes"));

/** The server to which requests go: the chosen one while it runs, else the first that does. */
const entryServer = ({ store, spec }, { members }) => [store.entry, ...spec.servers].find((id) => members.has(id));

/**
 * Sends a command, and plays until its reply.
 * @param {Context} ctx
 */
export async function askRing(ctx, frame, health, command) {
  const [to, client] = [entryServer(ctx, health), freeClient(ctx.spec, frame)];
  if (!to) return ctx.notice("No server on the ring is running.");
  const reply = await ctx.send("request", { command, to, exact: true, ...fromClient(client) });
  if (!reply.ok) return undefined;
  ctx.store.lookup = null;
  ctx.select(null);
  const { trace } = ctx.store;
  const next = (after, kind, fits) => trace.events.kind.findIndex((other, i) => i > after && other === kind && trace.node(i) === client && fits(trace.detail(i)));
  const sent = next(frame.event, "invoke", (detail) => detail.command === command);
  const answered = sent < 0 ? -1 : next(sent, "complete", () => true);
  return answered < 0 ? ctx.play(1) : ctx.playTo({ event: answered });
}

/** @param {Context} ctx */
export function createRequestsView(ctx) {
  const { doc, store, spec } = ctx;
  const input = (value, more) => h(doc, "input", { class: "ds-input", type: "text", value, spellcheck: "false", ...more });
  const [key, value, position] = [input("song"), input("1"), input("54", { type: "number", min: 0 })];
  const entry = h(doc, "select", { class: "ds-input", onchange: () => { store.entry = entry.value; } });
  const button = (text, onclick) => h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick }, text);
  const [put, get] = [button("Put", () => withKey(`=${value.value.trim()}`)), button("Get", () => withKey(""))];
  const [find, add] = [button("Look up", lookUp), button("Add a server", addServer)];
  const row = (...items) => h(doc, "div", { class: "ds-dht-row" }, items);
  const label = (text, control) => h(doc, "label", {}, `${text} `, control);
  const lookUpRow = h(doc, "div", { class: "ds-dht-row ds-dht-lookup" }, label("position", position), find, label("ask", entry));
  const status = h(doc, "b", { class: "ds-dht-status" });
  const replies = h(doc, "div", { class: "ds-dht-replies" });
  const table = h(doc, "table", { class: "ds-dht-keys", "aria-label": "Keys" });
  const el = h(doc, "div", { class: "ds-inset ds-dht" }, storesKeys(spec) && row(label("key", key), label("value", value), put, get),
    lookUpRow, storesKeys(spec) && row(add, status), replies, h(doc, "div", { class: "ds-inset-scroll" }, table));
  let [frame, model, health] = [null, null, null];
  let drawn = "";
  let listed = null;
  const spare = () => spec.servers.find((id) => model.rest.includes(id) && model.states.get(id) === "gone") ?? spec.servers.find((id) => model.states.get(id) === "gone");
  const whyNoServer = () => ctx.reason("join") ?? (spare() ? null : "no spare server is left");

  function withKey(rest) {
    const name = key.value.trim();
    if (/^$|^#|=/.test(name)) ctx.notice("A key must not be empty, contain = or begin with #.");
    else askRing(ctx, frame, health, name + rest);
  }

  function lookUp() {
    if (/^\d+$/.test(position.value) && Number(position.value) < model.size) askRing(ctx, frame, health, `#${position.value}`);
    else ctx.notice(`A position must be a whole number from 0 to ${model.size - 1}.`);
  }

  function addServer() {
    if (whyNoServer()) ctx.notice(`You cannot do that now: ${whyNoServer()}.`);
    else ctx.send("join", { node: spare(), to: entryServer(ctx, health) });
  }

  function update(next) {
    frame = next;
    model = ringModel(frame, spec, model);
    health = ringHealth(model, frame);
    for (const control of [put, get, find]) setAttrs(control, { "aria-disabled": String(Boolean(ctx.reason("request"))) });
    setAttrs(add, { "aria-disabled": String(Boolean(whyNoServer())) });
    setText(status, store.asking || !health.linked ? "" : ringStatus(model, health));
    const keys = storedKeys(model, health, ringHistory(store.trace), frame.event);
    const operations = operationsAt(store.trace, frame.event).slice(-SHOWN_REQUESTS);
    const wanted = requestedKey(store, operations);
    if (wanted && !keys.some(({ name }) => name === wanted)) keys.push({ name: wanted, position: null, replicas: [] });
    keys.sort((a, b) => Number(b.name === wanted) - Number(a.name === wanted));
    const look = JSON.stringify([keys, wanted, operations, [...health.members]]);
    if (look === drawn) return;
    drawn = look;
    entry.replaceChildren(...spec.servers.filter((id) => health.members.has(id)).map((id) => h(doc, "option", { selected: id === entryServer(ctx, health) }, id)));
    replies.replaceChildren(...(operations.length ? operations.map((operation) => requestWords(operation, spec)) : [model.metric === "xor" ? "" : "Click the ring to look up a position."]).map((text) => h(doc, "span", {}, text)));
    table.hidden = !keys.length;
    table.replaceChildren(h(doc, "tr", {}, ["key", "position", "value", "held by"].map((text) => h(doc, "th", { scope: "col" }, text))), ...keys.map((item) => keyRow(item, item.name === wanted)));
    if (listed) showMoved(keys, listed);
    listed = new Map(keys.map(({ name, replicas }) => [name, replicas]));
  }

  /** Scrolls the table, but not the page, to the keys that have changed. A new owner matters most, so it comes last. */
  function showMoved(keys, before) {
    const changed = (part) => keys.filter(({ name, replicas }) => part(replicas) !== part(before.get(name) ?? []));
    const scroller = table.parentElement;
    for (const moved of [...changed(JSON.stringify), ...changed(([owner]) => owner?.id)]) {
      const [box, room] = [table.children[keys.indexOf(moved) + 1], scroller].map((item) => item.getBoundingClientRect());
      scroller.scrollTop += Math.min(box.top - box.height - room.top, Math.max(0, box.bottom + box.height - room.bottom));
    }
  }

  function keyRow({ name, position: at, replicas }, isWanted) {
    const values = [...new Set(replicas.map((replica) => replica.value))];
    const holders = replicas.map((replica) => h(doc, "span", { class: `ds-holder ${serverHue(model, replica.id)}` }, replica.id, values.length > 1 && `: ${replica.value}`, replica.paused && " (paused)"));
    const cells = at === null ? ["", "", "not stored"] : [keyText(at, model.bits), values.join(" or "), holders.length ? holders : h(doc, "span", { class: "ds-wrong" }, "no running server")];
    return h(doc, "tr", { "data-key": name, "aria-current": isWanted ? "true" : null }, h(doc, "th", { scope: "row" }, name), cells.map((cell) => h(doc, "td", {}, cell)));
  }

  setAttrs(table.parentElement, { tabindex: "0", role: "region", "aria-label": "Where the keys are" });
  return { el, update, acts: true, idle: () => !takesLookups(spec), focus: () => (storesKeys(spec) ? key : position).focus() };
}

/** Returns the key of the latest request, or of the first one while that is still to come. "#54" names no key. */
function requestedKey({ trace, asking }, operations) {
  const request = operations.at(-1) ?? (asking ? null : operationsAt(trace, trace.n - 1)[0]);
  return request && /^[^#=][^=]*/.exec(valueText(request.command))?.[0];
}

/** Adds to a view what the clients have asked and got, since the ring has no room for it. */
export function withClientList({ doc, store, spec }, made) {
  const replies = h(doc, "div", { class: "ds-ring-clients" });
  made.el.append(replies);
  return { ...made, update: (frame, why) => {
    const texts = store.presenting ? [] : shownRequests(store.trace, frame).map((operation) => requestWords(operation, spec));
    replies.hidden = !texts.length;
    if (replies.textContent !== texts.join("")) replies.replaceChildren(...texts.map((text) => h(doc, "span", {}, text)));
    made.update(frame, why);
  } };
}

function shownRequests(trace, frame) {
  const operations = operationsAt(trace, frame.event);
  return listedOperations(operations, Math.max(SHOWN_REQUESTS, operations.filter(({ status }) => status === "waiting").length));
}

function requestWords(operation, spec) {
  const { client, status, result } = operation;
  const command = valueText(operation.command);
  if (command.includes("=")) return `${client}: put ${command} ${status}`;
  const asked = command.startsWith("#") && takesLookups(spec) ? `look up ${command.slice(1)}` : `get ${command}`;
  return `${client}: ${asked} ${status === "done" && result === null ? "→ no value" : operationOutcome(operation)}`;
}

function ringStatus(model, health) {
  const { rings, links, members } = health;
  const wrong = links.filter(({ fault }) => fault);
  const joining = [...model.states].find(([, state]) => state === "joining");
  if (!members.size) return "No server on the ring is running.";
  const deadEnd = links.find(({ to, fault }) => !fault && model.nodes.get(to).alone);
  if (rings.length > 1 && deadEnd) return `${deadEnd.to} has no known successor.`;
  if (rings.length > 1) return `There are ${rings.length} separate rings.`;
  if (wrong.length) return wrong.length > 1 ? `${wrong.length} successors are wrong.` : `${wrong[0].from}'s successor is wrong.`;
  if (joining) return `${joining[0]} is not in the ring yet.`;
  const agreed = links.every(({ from, to }) => model.nodes.get(to).predecessor === from);
  return agreed && !hasUnservedKeys(model, health) ? "The ring is intact." : "A predecessor is wrong.";
}
