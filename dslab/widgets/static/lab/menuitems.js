// What the Menu of a lab of servers offers, and the items that a lesson brings forward into the row for time.

import { h, setAttrs } from "../shared/format.js";
import { PLAY_CONTROLS } from "../time/playbuttons.js";
import { createMenu, instructionsItem, windowItems } from "./menu.js";
/** @import { Context } from "../shared/context.js" */
/** @import { MenuGroup, MenuItem } from "./menu.js" */

/**
 * @typedef {object} MenuNeeds
 * @property {import("./controls.js").Controls} controls
 * @property {import("./arrangement.js").Arrangement} arrangement
 * @property {import("./panels.js").Panels} panels
 * @property {Parameters<typeof windowItems>[0]} fill
 * @property {any} stage
 * @property {(() => unknown) | null} save
 */

const VIEW_KEYS = { spacetime: "S", links: "X", events: "L", code: "E", properties: "I" };

/**
 * Adds the Menu to the row for time.
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {MenuNeeds} needs
 */
export function addLabMenu(ctx, root, needs) {
  const { transport } = needs.controls;
  const groups = () => [timeItems(ctx, needs), showItems(ctx, needs), labItems(ctx, root, needs)];
  const menu = createMenu(root, groups, ctx.notice);
  const forward = (ctx.spec.controls ?? []).map((label) => createForwardButton(ctx, label, groups));
  transport.end.prepend(...forward.map(({ el }) => el));
  transport.end.append(needs.fill.button, menu.button);
  transport.el.append(menu.el);
  return { close: menu.close, update: () => forward.forEach(({ update }) => update()) };
}

/**
 * A button that does what the item with this label does. It is hidden while the Menu has no such item.
 * @param {Context} ctx
 * @param {string} label
 * @param {() => MenuGroup[]} groups
 */
function createForwardButton(ctx, label, groups) {
  const el = h(ctx.doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: press }, label);
  const items = () => groups().flatMap((group) => /** @type {MenuItem[]} */ (group.items.filter(Boolean)));
  const find = () => items().find((item) => item.label === label);

  function press() {
    const { disabled, run } = find();
    if (disabled) ctx.notice(`${label} unavailable: ${disabled}.`);
    else run();
    update();
  }

  function update() {
    const item = find();
    el.hidden = !item;
    if (!item) return;
    setAttrs(el, {
      "data-forward": item.name,
      "aria-disabled": String(Boolean(item.disabled)),
      "aria-pressed": item.checked === undefined ? null : String(item.checked),
      title: item.disabled,
    });
  }

  return { el, update };
}

/**
 * @param {Context} ctx
 * @param {MenuNeeds} needs
 * @returns {MenuGroup}
 */
function timeItems({ store }, { controls: { go, reason }, panels }) {
  /** @type {(name: string, label: string, key?: string | null, icon?: string) => MenuItem} */
  const control = (name, label, key, icon = name) => ({
    name,
    label,
    key,
    icon,
    run: go[name],
    disabled: reason(name),
  });
  const moves = ["start", "end", "prev", "reverse"].map((name) =>
    control(name, PLAY_CONTROLS[name][0], PLAY_CONTROLS[name][1]),
  );
  return {
    title: "Time",
    note: `event ${store.cursor.event + 1}${store.asking ? "" : ` of ${store.trace.n}`}`,
    items: [
      ...moves,
      { name: "until", label: "Run until", icon: "hourglass", key: "/", run: () => panels.open("until") },
      control("bookmark", "Bookmark this event"),
      control("redo", "Redo", "Control+Shift+Z"),
      control("fork", "Fork here", "Shift+B"),
      store.branches.length > 1 && control("compare", "Compare", "V", "columns"),
      { name: "branches", label: "Branches", icon: "turn", run: () => panels.open("branches") },
    ],
  };
}

/**
 * @param {Context} ctx
 * @param {MenuNeeds} needs
 * @returns {MenuGroup}
 */
function showItems({ spec, store, showTab }, { arrangement: { tabs, calm, question, shape }, stage }) {
  const views = tabs.offered().map(([id, label]) => ({
    name: `show-${id}`,
    label,
    key: VIEW_KEYS[id],
    icon: id === tabs.shown() ? "check" : undefined,
    run: () => {
      store.viewAsked = store.presenting && id === tabs.home;
      store.lanesAsked = false;
      showTab(id);
    },
  }));
  const otherPictures = stage.pictures.names.filter((name) => name !== stage.pictures.shown());
  const pictures = otherPictures.map((label) => ({ name: "picture", label, run: () => stage.pictures.show(label) }));
  const inRows = shape.get() === "rows";
  const rows = {
    name: "rows",
    label: "Servers in rows",
    checked: inRows,
    run: () => shape.set(inRows ? "ring" : "rows"),
  };
  return {
    title: "Show",
    items: [
      question?.el.hidden && { name: "show-question", label: "Question", run: () => showTab("question") },
      store.presenting &&
        !calm.button.hidden && { name: "all", label: "Details", checked: !store.calm, run: calm.toggle },
      ...views,
      ...pictures,
      !spec.places && stage.pictures.shown() === "Cluster" && rows,
    ],
  };
}

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {MenuNeeds} needs
 * @returns {MenuGroup}
 */
function labItems({ spec }, root, { arrangement, panels, fill, save }) {
  const { toggleTable, showsTable } = arrangement;
  return {
    title: "This lab",
    items: [
      { name: "help", label: "Help and legend", icon: "unknown", key: "?", run: () => panels.toggleHelp(true) },
      { name: "table", label: "Table view", icon: "table", key: "T", checked: showsTable(), run: toggleTable },
      { name: "describe", label: "Describe", icon: "words", run: () => panels.open("description") },
      !spec.live && { name: "script", label: "Script", icon: "code", run: () => panels.open("script") },
      save && { name: "save", label: "Save as a page", icon: "download", run: save },
      ...panels.chips.tools(),
      ...windowItems(fill),
      instructionsItem(root),
    ],
  };
}
