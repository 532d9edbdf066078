// The Menu at the end of the row for time, in labs and in charts.

import { h, icon, setAttrs } from "../shared/format.js";
import { OWN_KEYS, scrollIntoSight } from "../shared/host.js";

/**
 * @typedef {object} MenuItem
 * @property {string} name its `data-control`
 * @property {string} label
 * @property {() => unknown} run
 * @property {string} [icon]
 * @property {string | null} [key] as `aria-keyshortcuts` writes it
 * @property {string | null} [disabled] why it cannot be used now
 * @property {boolean} [checked] given for a switch
 */

/** @typedef {{title: string, note?: string, items: (MenuItem | false | null | undefined)[]}} MenuGroup */

const MENU_MARGIN_PX = 8;

/**
 * The caller puts `button` and `el` into its `.ds-transport`.
 * @param {HTMLElement} root
 * @param {() => MenuGroup[]} groups is asked whenever the menu opens
 * @param {(text: string) => void} [refused] hears why a chosen item cannot be used
 */
export function createMenu(root, groups, refused = () => {}) {
  const doc = root.ownerDocument;
  const el = h(doc, "div", { class: "ds-menu", role: "menu", "aria-label": "Menu", hidden: true, onkeydown: onKey });
  const button = h(
    doc,
    "button",
    { type: "button", class: "ds-btn ds-lab ds-out ds-menu-button", "data-control": "menu", onclick: toggle },
    icon(doc, "more"),
    h(doc, "span", {}, "Menu"),
  );
  setAttrs(button, { "aria-label": "Menu", "aria-haspopup": "menu", "aria-expanded": "false" });

  function toggle() {
    if (close()) return;
    const filled = groups().filter(({ items }) => items.some(Boolean));
    el.replaceChildren(...filled.map((group) => menuGroup(doc, group, choose)));
    el.classList.toggle("is-beside-ring", Boolean(root.querySelector(".ds-ring-picture")?.clientWidth));
    el.hidden = false;
    button.setAttribute("aria-expanded", "true");
    doc.addEventListener("pointerdown", closeFromOutside, true);
    const above = el.getBoundingClientRect().bottom - root.getBoundingClientRect().top;
    el.style.maxHeight = above > 0 ? `${above - MENU_MARGIN_PX}px` : "";
    const first = el.querySelector("button");
    first.focus({ preventScroll: true });
    // The menu opens upwards, so at high zoom all of it can lie above the window.
    scrollIntoSight(first);
  }

  /** Returns whether it was open. */
  function close() {
    if (el.hidden) return false;
    if (el.contains(doc.activeElement)) button.focus({ preventScroll: true });
    el.hidden = true;
    el.replaceChildren();
    button.setAttribute("aria-expanded", "false");
    doc.removeEventListener("pointerdown", closeFromOutside, true);
    return true;
  }

  /** @param {MenuItem} item */
  function choose(item) {
    close();
    if (item.disabled) refused(`${item.label} unavailable: ${item.disabled}.`);
    else item.run();
  }

  /** @param {KeyboardEvent} event */
  function onKey(event) {
    const next = menuItemAfterKey(el, /** @type {HTMLElement} */ (event.target), event.key);
    if (next || event.key === "Escape") {
      event.preventDefault();
      event.stopPropagation();
    }
    if (next) next.focus();
    else if (!["Enter", " ", "Shift", "Control", "Alt", "Meta"].includes(event.key)) close();
    if (event.key === "Escape") scrollIntoSight(button);
  }

  /** @param {EventTarget | null} target */
  const isOutside = (target) => ![el, button].some((part) => part.contains(/** @type {Node} */ (target)));
  /** @param {PointerEvent} event */
  function closeFromOutside(event) {
    if (isOutside(event.composedPath()[0])) close();
  }

  el.addEventListener("focusout", ({ relatedTarget }) => relatedTarget && isOutside(relatedTarget) && close());
  return { button, el, close };
}

/**
 * @param {Document} doc
 * @param {MenuGroup} group
 * @param {(item: MenuItem) => void} choose
 */
function menuGroup(doc, { title, note, items }, choose) {
  const heading = h(doc, "p", { "aria-hidden": "true" }, h(doc, "b", {}, title), note);
  const buttons = items.flatMap((item) => (item ? [menuItemButton(doc, item, () => choose(item))] : []));
  return h(doc, "div", { role: "group", "aria-label": title }, heading, buttons);
}

/**
 * @param {Document} doc
 * @param {MenuItem} item
 * @param {() => void} onclick
 */
function menuItemButton(doc, { name, label, key, icon: look, disabled, checked }, onclick) {
  const isSwitch = checked !== undefined;
  const attrs = {
    type: "button",
    role: isSwitch ? "menuitemcheckbox" : "menuitem",
    tabindex: "-1",
    title: disabled,
    "data-control": name,
    ...OWN_KEYS,
    "aria-checked": isSwitch && String(checked),
    "aria-disabled": disabled && "true",
    "aria-label": disabled && `${label} unavailable: ${disabled}`,
    "aria-keyshortcuts": key,
    onclick,
  };
  const sign = checked ? "check" : look;
  const keyText = key?.replace("Control", "Ctrl").replace("Shift+", "⇧");
  return h(
    doc,
    "button",
    attrs,
    sign ? icon(doc, sign) : h(doc, "i", { class: "ds-ic" }),
    h(doc, "span", {}, label),
    key && !disabled && h(doc, "kbd", { "aria-hidden": "true" }, keyText),
  );
}

/**
 * Up and down walk through all items, left and right from group to group.
 * @param {HTMLElement} menu
 * @param {HTMLElement} item the one that has the focus
 * @param {string} key
 */
function menuItemAfterKey(menu, item, key) {
  const items = [...menu.querySelectorAll("button")];
  const at = items.findIndex((button) => button === item);
  const place = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[key];
  if (place !== undefined) return items.at(place % items.length);
  const step = { ArrowRight: 1, ArrowLeft: -1 }[key];
  if (!step) return null;
  const groups = [...menu.children];
  const group = groups.at((groups.indexOf(item.parentElement) + step) % groups.length);
  const row = [...item.parentElement.querySelectorAll("button")].findIndex((button) => button === item);
  const others = [...group.querySelectorAll("button")];
  return others[row] ?? others.at(-1);
}

/**
 * Hides or shows the steps of the lesson's task; null if the widget has none.
 * @param {HTMLElement} root
 * @returns {MenuItem | null}
 */
export function instructionsItem(root) {
  const steps = /** @type {HTMLElement} */ (root.querySelector(":scope > .ds-task"));
  if (!steps) return null;
  const label = `${steps.hidden ? "Show" : "Hide"} the instructions`;
  return { name: "instructions", label, run: () => steps.toggleAttribute("hidden") };
}

/**
 * The items that give a widget the whole window. A slide has it for good, and some hosts have none to give.
 * @param {ReturnType<typeof import("../shared/presenter.js").createPresenter>} fill
 * @returns {MenuItem[]}
 */
export function windowItems(fill) {
  if (fill.button.hidden) return [];
  const presents = { name: "present", label: "Presenter mode", icon: "present", key: "W", run: fill.present };
  const fills = { name: "fill", label: "Fill the window", icon: "fill", run: () => fill.toggle(true) };
  const leaves = { name: "unfill", label: "Back to the page", icon: "unfill", run: () => fill.toggle(false) };
  if (fill.isPresenting()) return [leaves];
  return [presents, fill.isOn() ? leaves : fills];
}
