// The small menu at a server or a client: its items, its keys, and where it stands.

import { intending, intentAround } from "../shared/foresight.js";
import { h, setAttrs, setText } from "../shared/format.js";
import { placeServerMenu } from "./menuplace.js";
import { sendTogether, serverVerbs } from "./serververbs.js";
/** @import { Context } from "../shared/context.js" */
/** @import { MenuVerb } from "./serververbs.js" */
/** @import { Cluster } from "./cluster.js" */

const MODIFIER_KEYS = new Set(["Shift", "Control", "Alt", "Meta"]);

/**
 * @typedef {object} MenuRules how a guide narrows the menu
 * @property {(id: string) => string | null} [reason] why the item with this id is unavailable
 * @property {(run: () => any, id: string) => void} [choose] carries out an item by calling `run`
 * @property {boolean} [verbsOnly] there is no room for panels and forms
 */
/** @typedef {Omit<MenuVerb, "intents"> & {intents?: MenuVerb["intents"], why: string | null, run: () => any}} MenuEntry */

/**
 * @param {Context} ctx
 * @param {object} needs
 * @param {Cluster["stage"]} needs.stage
 * @param {() => void} needs.pause
 * @param {(id: string) => void} needs.inspect
 */
export function createServerMenu(ctx, { stage, pause, inspect }) {
  const { doc, store } = ctx;
  // A press on the note leaves the focus in the list, which hears Escape.
  const note = h(doc, "p", { id: ctx.uid("why"), onmousedown: (event) => event.preventDefault() });
  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => onServerMenuKey(event, { close, dismiss });
  const list = h(doc, "div", { role: "menu", "aria-describedby": note.id, onkeydown, onfocusin: previewCut });
  const el = h(doc, "div", { class: "ds-server-menu", oncontextmenu: keepHostMenuShut }, list, note);
  /** @type {{id: string, wasPlaying: number, stopWatching: () => void} | null} */
  let shown = null;

  /** @type {(id: string, rules?: MenuRules) => void} */
  function open(id, rules = {}) {
    const wasPlaying = store.playing || (shown?.wasPlaying ?? 0);
    let drawn = "";
    pause();
    ctx.close();
    ctx.select({ kind: "node", id });
    stage.el.closest(".dslab-lab").append(el);
    setAttrs(list, { "aria-label": id });
    setAttrs(nodeElement(stage.el, id), { "aria-expanded": "true" });
    shown = { id, wasPlaying, stopWatching: watchAroundMenu(el, stage.el, { update, close, dismiss }) };
    update();

    function update() {
      const entries = menuEntries(ctx, id, rules, inspect);
      if (!entries.length) return close();
      if (drawn !== JSON.stringify(entries)) drawMenuEntries(ctx, list, note, entries, (entry) => choose(entry, rules));
      drawn = JSON.stringify(entries);
      placeServerMenu(el, stage.el, nodeElement(stage.el, id) ?? stage.el, nodesOnShow(stage.el));
    }
  }

  /** @param {FocusEvent} event */
  function previewCut({ target }) {
    const [verb, args] = intentAround(target) || [];
    stage.preview?.(verb === "partition" ? args.groups : null);
  }

  /**
   * @param {MenuEntry} entry
   * @param {MenuRules} rules
   */
  function choose(entry, rules) {
    if (entry.why) return;
    close();
    if (rules.choose) rules.choose(entry.run, entry.id);
    else entry.run();
  }

  function close() {
    if (!shown) return;
    const { id, stopWatching } = shown;
    shown = null;
    stopWatching();
    stage.preview?.(null);
    const node = nodeElement(stage.el, id);
    node?.removeAttribute("aria-expanded");
    if (el.contains(doc.activeElement)) node?.focus({ preventScroll: true });
    el.remove();
  }

  /** Closes it without a choice, so a run that it has paused goes on. */
  function dismiss() {
    const { wasPlaying } = shown;
    close();
    if (wasPlaying) ctx.play(wasPlaying);
  }

  return { open, close };
}

/**
 * Opens the menu of a node at a right click, a long press or the menu key.
 * @param {Context} ctx
 * @param {Cluster["stage"]} stage
 */
export function listenToRightClicks(ctx, stage) {
  stage.el.addEventListener("contextmenu", (event) => {
    const id = /** @type {Element} */ (event.target).closest(".dslab-node")?.getAttribute("data-node");
    if (!id) return;
    keepHostMenuShut(event);
    if (!stage.drafting()) ctx.openNode(id);
  });
}

/** @param {Event} event */
function keepHostMenuShut(event) {
  event.preventDefault();
  event.stopPropagation();
}

/**
 * @param {Context} ctx
 * @param {string} id
 * @param {MenuRules} rules
 * @param {(id: string) => void} inspect
 * @returns {MenuEntry[]}
 */
function menuEntries(ctx, id, rules, inspect) {
  const { store, spec } = ctx;
  const frame = store.trace.frameAt(store.cursor.event, store.cursor.time_us);
  const isServer = spec.servers.includes(id);
  /** @type {MenuEntry[]} */
  const entries = (isServer ? serverVerbs(spec, frame, id) : []).map((verb) => ({
    ...verb,
    why: ctx.reason(verb.intents[0][0], id),
    run: () => sendTogether(ctx, verb.intents),
  }));
  if (!rules.verbsOnly && !isServer && spec.verbs.includes("request")) {
    const run = () => ctx.openRequest({ from: id });
    entries.push({ id: "request", name: "Request…", icon: "request", why: ctx.reason("request"), run });
  }
  if (!rules.verbsOnly) {
    entries.push({ id: "inspect", name: "Inspect", icon: "inspect", why: null, run: () => inspect(id) });
  }
  return entries.map((entry) => ({ ...entry, why: entry.why ?? rules.reason?.(entry.id) ?? null }));
}

/**
 * @param {Context} ctx
 * @param {MenuEntry} entry
 * @param {() => void} choose
 */
function menuButton({ doc, store, spec, settings, icon }, entry, choose) {
  const attributes = {
    type: "button",
    role: "menuitem",
    tabindex: "-1",
    "data-verb": entry.id,
    "aria-disabled": entry.why ? "true" : null,
    "aria-keyshortcuts": settings.shortcuts && !store.guided && !entry.why ? entry.key : null,
    title: entry.does ?? spec.verb_table[entry.id]?.does.replaceAll("`", ""),
    onclick: choose,
    onpointermove: () => button.focus({ preventScroll: true }),
  };
  const button = h(doc, "button", attributes, icon(entry.icon), entry.name);
  return intending(button, () => !entry.why && entry.intents?.[0]);
}

/**
 * Draws the items, focuses the first that is available, and says below them why some are dimmed.
 * @param {Context} ctx
 * @param {HTMLElement} list
 * @param {HTMLElement} note
 * @param {MenuEntry[]} entries
 * @param {(entry: MenuEntry) => void} choose
 */
function drawMenuEntries(ctx, list, note, entries, choose) {
  const buttons = entries.map((entry) => menuButton(ctx, entry, () => choose(entry)));
  const why = entries.find((entry) => entry.why)?.why;
  list.replaceChildren(...buttons);
  note.hidden = !why;
  setText(note, why ? `${why[0].toUpperCase()}${why.slice(1)}.` : "");
  (buttons.find((_, i) => !entries[i].why) ?? buttons[0]).focus({ preventScroll: true });
}

/**
 * The arrows move in the menu. Any key of the lab closes it, and then does what it does at the node.
 * @param {KeyboardEvent} event
 * @param {{close: () => void, dismiss: () => void}} menu
 */
function onServerMenuKey(event, { close, dismiss }) {
  const items = [.../** @type {HTMLElement} */ (event.currentTarget).querySelectorAll("button")];
  const at = items.findIndex((item) => item === event.target);
  const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1, ArrowLeft: at, ArrowRight: at }[event.key];
  if (next !== undefined || event.key === "Escape") {
    event.preventDefault();
    event.stopPropagation();
    if (next === undefined) dismiss();
    else items.at(next % items.length).focus({ preventScroll: true });
  } else if (event.key !== "Enter" && event.key !== " " && !MODIFIER_KEYS.has(event.key)) {
    close();
  }
}

/**
 * @param {HTMLElement} stageEl
 * @param {string} id
 * @returns {SVGElement | undefined}
 */
function nodeElement(stageEl, id) {
  return nodesOnShow(stageEl).find((node) => node.getAttribute("data-node") === id);
}

/**
 * @param {HTMLElement} stageEl
 * @returns {SVGElement[]}
 */
function nodesOnShow(stageEl) {
  const nodes = /** @type {NodeListOf<SVGElement>} */ (stageEl.querySelectorAll(".dslab-node"));
  return [...nodes].filter((node) => !node.closest("[hidden]"));
}

/**
 * Updates an open menu when the run or the stage changes, and closes it at a press elsewhere.
 * Returns a function that stops this.
 * @param {HTMLElement} menu
 * @param {HTMLElement} stageEl
 * @param {{update: () => void, close: () => void, dismiss: () => void}} on
 */
function watchAroundMenu(menu, stageEl, { update, close, dismiss }) {
  const doc = menu.ownerDocument;
  const { MutationObserver, ResizeObserver } = doc.defaultView;
  const changes = new MutationObserver(update);
  const sizes = ResizeObserver && new ResizeObserver(update);

  /** @param {PointerEvent} event */
  function onPress(event) {
    const target = /** @type {Element} */ (event.target);
    const onStage = stageEl.contains(target);
    if (menu.contains(target) || (onStage && target.closest(".dslab-node"))) return;
    if (onStage && !target.closest(".dslab-message, button")) dismiss();
    else close();
  }

  changes.observe(menu.parentElement, { attributeFilter: ["data-pending", "data-branch", "data-event"] });
  sizes?.observe(stageEl);
  doc.addEventListener("pointerdown", onPress, true);
  return () => {
    changes.disconnect();
    sizes?.disconnect();
    doc.removeEventListener("pointerdown", onPress, true);
  };
}
