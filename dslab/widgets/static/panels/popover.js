// What a node or a message is and why, and what can be done to a node besides the verbs of its menu.
import { intending } from "../shared/foresight.js";
import { clockText, countText, durationText, h, lineName, markup, s } from "../shared/format.js";
import { commandsHint, freeClient, fromClient, operationText, operationsAt } from "../shared/operations.js";
import { listedNames } from "../shared/trace.js";
import { nodeView, ownMessageName } from "../stage/glyphs.js";
import { eventWords, fieldName, messageWords } from "./events.js";
import { causeChain, effectChain, effectWords, fieldHistory, fieldText, isMap, itemText, messageDiff, sparkPath } from "./causes.js";
/** @import { Context } from "../shared/context.js" */

const FIRST_VERBS = 3;
const LISTED_REQUESTS = 20;

// A map changes key by key: only what is new stands out.
function mapNode(doc, value, old) {
  return h(doc, "span", { class: "ds-map" }, Object.entries(value).map(([name, item]) => h(doc, "span",
    { class: old && JSON.stringify(old[name]) !== JSON.stringify(item) ? "ds-changed" : null }, `${name} ${itemText(item)}`)));
}

// The value and, where it differs, what it was.
function fieldNode(doc, value, old, differs) {
  if (isMap(value) && Object.keys(value).length > 0 && Object.keys(value).length <= 8) return [mapNode(doc, value, differs && isMap(old) ? old : null)];
  const cells = plainFieldNode(doc, value);
  if (differs) {
    cells[0].classList.add("ds-changed");
    if (old !== undefined && !(Array.isArray(value) && value.length > 3)) cells.push(h(doc, "span", { class: "ds-was" }, "was ", h(doc, "s", {}, fieldText(old))));
  }
  return cells;
}

function plainFieldNode(doc, value) {
  const long = Array.isArray(value) ? value.length > 3 : value && typeof value === "object" && Object.keys(value).length > 8;
  if (!long) return [h(doc, "span", { class: "ds-value" }, fieldText(value))];
  const items = Array.isArray(value) ? value.map((item, i) => [i + 1, item]) : Object.entries(value);
  return [h(doc, "details", {}, h(doc, "summary", {}, countText(items.length, "item")),
    h(doc, "ol", { class: "ds-items" }, items.map(([name, item]) => h(doc, "li", {}, `${name}  ${itemText(item)}`))))];
}

/** A function that sends the [verb, arguments] which `intent` makes of a form's answer, if there is a form. */
const sending = (ctx, intent) => Object.assign((answer = {}) => ctx.send(...intent(answer)), { intent });

/** A link to the tab Code, for as long as that can answer. */
function codeLink(ctx, text, question) {
  const el = h(ctx.doc, "button", { type: "button", class: "ds-step ds-to-code", onclick: () => ctx.showCode(question()) }, text);
  return { el, update: () => { el.hidden = !ctx.spec.debugger || ctx.store.asking || Boolean(ctx.noKernel); } };
}

// The frame both share: title, verbs, Escape, focus that returns to where it came from.
function popoverShell(ctx, name, toCode) {
  const { doc } = ctx;
  const id = ctx.uid(name);
  const title = h(doc, "b", { id });
  const line = h(doc, "span", {});
  const body = h(doc, "div", { class: "ds-pop-body", role: "group", "aria-label": "Details" });
  const verbs = h(doc, "div", { class: "ds-pop-verbs" });
  const el = h(doc, "div", { class: `ds-pop ds-pop-${name}`, role: "group", tabindex: "-1", "aria-labelledby": id, hidden: true, onkeydown: onKey },
    h(doc, "p", { class: "ds-pop-title" }, title, " ", line), verbs, body, toCode);
  let allVerbs = false;
  let opener = null;
  let closeForm = null;

  function onKey(event) {
    if (event.key !== "Escape") return;
    event.preventDefault();
    event.stopPropagation();
    if (closeForm) closeForm();
    else close();
  }

  function close() {
    ctx.close();
    if (opener?.isConnected) opener.focus();
    opener = null;
  }

  function focus() {
    const { activeElement } = el.getRootNode();
    if (activeElement && !el.contains(activeElement)) opener = activeElement;
    (verbs.querySelector("button:not([aria-disabled])") ?? el).focus();
  }

  /** A small form in place of the verbs: fields [[name, label, attributes]], then apply({name: text}). */
  function form(heading, fields, apply) {
    const done = () => { closeForm = null; grid.hidden = false; asked.remove(); grid.querySelector("button")?.focus(); };
    const grid = verbs.firstChild;
    const inputs = fields.map(([field, label, attrs]) => [field, label, attrs.choices
      ? h(doc, "select", { class: "ds-input" }, attrs.choices.map((choice) => h(doc, "option", { value: choice }, fieldName(choice))))
      : h(doc, "input", { class: "ds-input", required: true, ...attrs })]);
    const answer = () => Object.fromEntries(inputs.map(([field, , input]) => [field, input.value]));
    const asked = h(doc, "form", { class: "ds-form", onsubmit: (event) => {
      event.preventDefault();
      done();
      apply(answer());
    } }, h(doc, "b", {}, heading), inputs.map(([, label, input]) => h(doc, "label", {}, h(doc, "span", {}, label), input)),
    h(doc, "div", { class: "ds-row" }, h(doc, "button", { class: "ds-btn ds-solid" }, "Apply"),
      h(doc, "button", { class: "ds-btn ds-lab", type: "button", onclick: done }, "Cancel")));
    closeForm = done;
    grid.hidden = true;
    verbs.append(intending(asked, () => apply.intent?.(answer())));
    inputs[0][2].focus();
  }

  /** The first verbs that are possible for `subject`; the others stand behind "More". */
  function drawVerbs(subject, list) {
    const look = JSON.stringify([subject, list.map(({ id: verb, name: words, why }) => [verb, words, why])]);
    if (verbs.dataset.look === look) return;
    const had = verbs.contains(el.getRootNode().activeElement);
    closeForm = null;
    verbs.dataset.look = look;
    const [{ why = null } = {}] = list;
    if (why && list.length > 1 && list.every((verb) => verb.why === why || (verb.why && verb.id === "step"))) {
      verbs.replaceChildren(h(doc, "p", { class: "ds-gloss ds-quiet" }, `Nothing can be done to it now: ${why}.`));
      return;
    }
    const able = list.filter((verb) => !verb.why);
    const unable = list.filter((verb) => verb.why);
    const buttons = [...able, ...unable].map(verbButton);
    const rare = buttons.length > FIRST_VERBS + 1 ? buttons.splice(FIRST_VERBS) : [];
    for (const button of rare) button.classList.add("is-rare");
    const more = h(doc, "button", { class: "ds-verb", type: "button", onclick: () => unfold(!allVerbs) }, ctx.icon("more"), "More");
    const grid = h(doc, "div", { class: "ds-verbs" }, buttons, rare.length > 0 && more, rare,
      unable.length > 0 && h(doc, "p", { class: `ds-quiet ${able.length < buttons.length ? "" : "is-rare"}`, "aria-hidden": "true" }, `${unable[0].name} is unavailable: ${unable[0].why}.`));
    function unfold(open) {
      allVerbs = grid.classList.toggle("is-open", open);
      more.setAttribute("aria-expanded", String(open));
    }
    unfold(allVerbs);
    verbs.replaceChildren(grid);
    if (had) verbs.querySelector("button")?.focus();
  }

  function verbButton(verb) {
    const button = h(doc, "button", {
      class: "ds-verb", type: "button", "data-verb": verb.id, "aria-disabled": verb.why ? "true" : null,
      "aria-keyshortcuts": verb.why ? null : verb.key, title: ctx.spec.verb_table[verb.id]?.does.replaceAll("`", ""),
      onclick: () => (verb.why ? ctx.notice(`${verb.name} unavailable: ${verb.why}.`) : verb.run()),
    }, verb.icon && ctx.icon(verb.icon), h(doc, "span", {}, verb.name),
    verb.why ? h(doc, "span", { class: "ds-vh" }, ` unavailable: ${verb.why}`) : verb.key && h(doc, "kbd", { "aria-hidden": "true" }, verb.key));
    return intending(button, () => !verb.why && verb.run.intent?.());
  }

  return { el, title, line, body, focus, form, drawVerbs };
}

/** @typedef {[verb: string, icon: string, name: string, key: string | null, run: () => void]} NodeVerbRow */

const rowOf = (doc, name, ...value) => h(doc, "tr", {}, h(doc, "th", { scope: "row" }, name), h(doc, "td", {}, ...value));

/** Fields of a message as text: term=3; granted=true. Lists and maps are left out. */
export function lieText(payload) {
  const plain = Object.entries(payload ?? {}).filter(([name, value]) => name !== "@" && (value === null || typeof value !== "object"));
  return plain.map(([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`).join("; ");
}

/** The arguments of turn_traitor from a form's text; a value that is no JSON is text. */
export function treasonOf({ fields, to, by }) {
  const made = {};
  if (fields !== undefined) {
    made.fields = {};
    for (const lie of fields.split(";").filter((part) => part.trim())) {
      const [name, ...rest] = lie.split("=");
      made.fields[name.trim()] = jsonOrText(rest.join("=").trim());
    }
  }
  if (to?.trim()) made.to = to.trim().split(/[\s,]+/);
  if (by !== undefined) made.by = Number(by);
  return made;
}

function jsonOrText(text) {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** @param {Context} ctx */
export function createNodePopover(ctx) {
  const { doc, store, spec } = ctx;
  const toCode = codeLink(ctx, "Show its code and all attributes", () => ({ about: "node", node: store.selection.id, event: store.cursor.event }));
  const shell = popoverShell(ctx, "node", toCode.el);
  const { el, form } = shell;
  let shown = "";
  let shownTrace = null;
  let frame = null;

  function update(next) {
    frame = next;
    const node = store.selection?.kind === "node" ? frame.nodes.get(store.selection.id) : null;
    el.hidden = !node;
    if (!node) return;
    shell.title.textContent = node.id;
    shell.line.textContent = nodeLineWords(node);
    const look = `${store.branch.id} ${node.id} ${frame.event}`;
    if (look !== shown || store.trace !== shownTrace) shell.body.replaceChildren(stateTable(node));
    [shown, shownTrace] = [look, store.trace];
    for (const field of el.querySelectorAll(".ds-field")) field.setAttribute("aria-pressed", String(field.dataset.field === store.beside));
    toCode.update();
    shell.drawVerbs(node.id, nodeVerbs(node));
  }

  function showBeside(name) {
    store.beside = store.beside === name ? null : name;
    ctx.select(store.selection);
  }

  function nodeLineWords(node) {
    const view = nodeView(node, frame, store.trace, spec, store.asking);
    const side = frame.groups?.find((group) => group.includes(node.id));
    const role = view.term !== null && !node.hasOwnWords && node.status === "up" ? `${view.lineKind === "stranded" ? view.role : view.line} ${node.fields.role === "leader" ? "of" : "in"} ${view.era} ${view.term}` : view.line;
    return [role, side && `on the side containing ${side.join(" ")}`].filter(Boolean).join(", ");
  }

  function stateTable(node) {
    const names = listedNames(node).filter((name) => name !== "role" || !(name in node.fields));
    return h(doc, "table", { class: `ds-state ${node.status === "crashed" ? "is-stale" : ""}`, "aria-label": `State of ${node.id}` }, h(doc, "tbody", {},
      names.map((name) => stateRow(node, name)),
      operationsAt(store.trace, frame.event).filter(({ client }) => client === node.id).slice(-LISTED_REQUESTS)
        .map((operation) => rowOf(doc, "request", operationText(operation)))));
  }

  function stateRow(node, name) {
    const value = node.state[name];
    const changed = node.changed.includes(name) && JSON.stringify(node.before[name]) !== JSON.stringify(value);
    const cells = fieldNode(doc, value, node.before[name], changed);
    const row = rowOf(doc, name, cells);
    row.firstChild.replaceChildren(h(doc, "button", {
      type: "button", class: "ds-field", "data-field": name, title: `Show ${fieldName(name, spec)} beside every node`, onclick: () => showBeside(name),
    }, fieldName(name, spec)));
    const history = typeof value === "number" ? fieldHistory(store.trace, node.id, name, frame.event) : [];
    row.append(h(doc, "td", { class: "ds-spark" }, history.length > 1 && s(doc, "svg", { viewBox: "0 0 70 16", "aria-hidden": "true" },
      s(doc, "path", { d: sparkPath(history, frame.time_us) }))));
    return row;
  }

  function nodeVerbs(node) {
    const allowed = (verb) => spec.verbs.includes(verb);
    const down = node.status === "crashed";
    const actOn = (verb, argsOf) => sending(ctx, (answer) => [verb, { node: node.id, ...argsOf(answer) }]);
    const act = (verb, args = {}) => actOn(verb, () => args);
    const timers = Object.keys(node.timers);
    const timeout = timers.length < 2 ? act("timeout")
      : () => form("Make a timer expire", [["timer", "Timer", { choices: timers }]], actOn("timeout", (answer) => answer));
    /** @type {NodeVerbRow[]} */
    const loyal = node.treason ? [["turn_loyal", "heal", "Make correct", null, act("turn_loyal")]] : [];
    /** @type {NodeVerbRow[]} */
    const rows = node.kind === "client" ? [["request", "request", "Request…", "C", askRequest]] : [
      ["request", "request", "Request…", "C", askRequest],
      ["timeout", "timeout", "Time out now", null, timeout],
      ["step", "step", "Step this node", null, stepNode],
      ["skew", "clock", "Skew clock…", null, askSkew],
      ["lose_disk", "disk", "Lose disk", null, act("lose_disk")],
      ["turn_traitor", "traitor", "Make faulty…", null, askTreason],
      ...loyal,
    ];
    if (down) rows.unshift(["restart", "restart", "Restart without disk", null, act("restart", { disk: false })]);
    return rows.filter(([verb]) => verb === "step" || allowed(verb)).map(([verb, icon, name, key, run]) => ({
      id: verb === "restart" ? "restart-without-disk" : verb, icon, name, key, run,
      why: verb === "step" ? (nextAt(node.id) < 0 ? "nothing more happens here" : null) : ctx.reason(verb, node.id),
    }));

    function askRequest() {
      const to = node.kind === "client" ? {} : { to: node.id };
      const intent = ({ command }) => ["request", { command, ...to, ...fromClient(node.kind === "client" ? node.id : freeClient(spec, frame)) }];
      const value = spec.request ?? `x=${frame.event % 90 + 10}`;
      form(`Ask ${node.kind === "client" ? "the cluster" : node.id}`, [["command", "Command", { value, title: commandsHint(spec) }]], Object.assign(request, { intent }));

      // Sending closes this popover, so a refused command goes to the form on the stage.
      async function request({ command }) {
        const reply = await sending(ctx, intent)({ command });
        if (!reply.ok && !ctx.reason("request")) ctx.openRequest({ command, ...(node.kind === "client" ? { from: node.id } : to) });
      }
    }

    function askSkew() {
      form("Skew the clock", [["offset", "Ahead by, ms", { type: "number", value: node.skew?.offset ?? 100, step: "any" }],
        ["rate", "Rate (1 = right)", { type: "number", value: node.skew?.rate ?? 1, min: 0.01, max: 100, step: "any" }]], actOn("skew", ({ offset, rate }) => {
        const args = {};
        if (Number(offset)) args.offset = Number(offset);
        if (Number(rate) !== 1) args.rate = Number(rate);
        return args;
      }));
    }

    function askTreason() {
      form("Make it faulty", [["behaviour", "Behaviour", { choices: ["silent", "equivocate", "corrupt", "delay"] }]], ({ behaviour }) => {
        const lies = ["fields", "It says", { class: "ds-input ds-wide", value: lastWords(), placeholder: "term=9; granted=true" }];
        const others = [...spec.servers, ...spec.clients ?? []].filter((id) => id !== node.id);
        const to = (required) => ["to", "Only to", { required, placeholder: others.slice(-2).join(" "), value: required ? others.at(-1 - (spec.clients ?? []).length) : "" }];
        const asked = {
          silent: [to(false)], equivocate: [lies, to(true)], corrupt: [lies], delay: [["by", "Late by, ms", { type: "number", min: 0, value: 100, step: "any" }], to(false)],
        }[behaviour];
        form(`${node.id}: ${behaviour}`, asked, actOn("turn_traitor", (answer) => ({ behaviour, ...treasonOf(answer) })));
      });
    }

    // What the node said last, as a lie to begin with.
    function lastWords() {
      const { messages } = store.trace;
      for (let k = messages.count - 1; k >= 0; k--) {
        if (messages.from(k) === node.id && messages.sentEvent(k) <= frame.event) return lieText(messages.payload(k));
      }
      return "";
    }

    function stepNode() {
      ctx.seek({ event: nextAt(node.id) });
    }
  }

  function nextAt(id) {
    for (let i = frame.event + 1; i < store.trace.n; i++) if (store.trace.node(i) === id) return i;
    return -1;
  }

  return { el, update, focus: shell.focus };
}

/** @param {Context} ctx */
export function createMessageInspector(ctx) {
  const { doc, store } = ctx;
  const toCode = codeLink(ctx, "Show the line that sent it", () => ({ about: "sender", message: Number(store.selection.id) }));
  const shell = popoverShell(ctx, "message", toCode.el);
  const { el } = shell;
  let shown = -1;
  let shownTrace = null;

  function update(frame) {
    const k = store.selection?.kind === "message" ? Number(store.selection.id) : -1;
    el.hidden = !(k >= 0 && k < store.trace.messages.count);
    if (el.hidden) return;
    const { messages } = store.trace;
    shell.title.textContent = messageWords(store.trace, k);
    shell.line.textContent = `${messages.from(k)} → ${messages.to(k)}, ${fateWords(frame, k)}`;
    if (k !== shown || store.trace !== shownTrace) shell.body.replaceChildren(...inspection(k));
    [shown, shownTrace] = [k, store.trace];
    toCode.update();
  }

  function fateWords(frame, k) {
    const { trace } = store;
    const { messages } = trace;
    const end = messages.endEvent(k);
    if (frame.event < messages.sentEvent(k)) return `sent at ${clockText(messages.sentUs(k))} s`;
    if (end !== null && end <= frame.event) return `${messages.fate(k) === "dropped" ? "lost" : "arrived"} at ${clockText(trace.time(end))} s`;
    const { held, due } = trace.motionAt(k, frame.event);
    if (held || due === null) return "held";
    return `arrives in ${durationText(Math.max(0, due - frame.time_us))}`;
  }

  function inspection(k) {
    const { trace } = store;
    const { messages } = trace;
    const end = messages.endEvent(k);
    const diff = messageDiff(trace, k);
    if (ownMessageName(trace, k) && !lineName(messages.payload(k))) diff.push(["class", messages.type(k), undefined]);
    return [
      messages.gloss(k) && h(doc, "p", { class: "ds-gloss" }, markup(doc, messages.gloss(k))),
      diff.length > 0 && h(doc, "table", { class: "ds-state", "aria-label": "Fields" }, h(doc, "tbody", {}, diff.map(([name, value, old]) => rowOf(doc, fieldName(name, trace.spec), fieldNode(doc, value, old, old !== undefined))))),
      h(doc, "table", { class: "ds-state ds-chains" }, h(doc, "tbody", {},
        rowOf(doc, "Why?", chainNode(causeChain(trace, messages.sentEvent(k)).reverse(), eventWords)),
        rowOf(doc, "What then?", end === null ? "not decided yet" : chainNode(effectChain(trace, end), effectWords)))),
    ].filter(Boolean);
  }

  // The end of the chain at once; the steps between on demand.
  function chainNode(chain, words) {
    const link = (i) => h(doc, "button", { class: "ds-step", type: "button", onclick: () => ctx.seek({ event: i }) },
      words(store.trace, i), h(doc, "span", { class: "ds-quiet" }, ` (event ${i + 1})`));
    return [link(chain[0]), chain.length > 1 && h(doc, "details", {}, h(doc, "summary", {}, `+${chain.length - 1}`, h(doc, "span", { class: "ds-vh" }, " more steps")),
      h(doc, "ol", { class: "ds-items" }, chain.slice(1).map((i) => h(doc, "li", {}, link(i)))))];
  }

  return { el, update, focus: shell.focus };
}
