// What the page around the widget decides: theme, room, keys, links, whether anybody can see it.
// Only this script tells JupyterLab, VS Code and Colab apart. Their colours are in host.css.

export const PLAY_EVENT = "dslab-play";
const DESIGN_FONT_PX = 13;
const AIR_PX = 12;               // a lab is so much lower than what scrolls around it
const SWITCHES_PX = 54;          // above the run of a proof; see proof.css
const TITLE_PX = 26;             // above a lab that has a neighbour; see row.css
const PRINTED_PX = 96;           // five printed lines, or a note and four
const VS_CODE_BARS_PX = 140;     // its title, tabs, path, toolbar and status bar
const OUR_OUTPUTS = ".dslab-lab, .dslab-proof, .dslab-playground, .dslab-practice, .dslab-card";
const DOWNLOAD_KEPT_MS = 60_000;

/** JupyterLab takes every key, unless the focused element itself has this attribute. */
export const OWN_KEYS = { "data-lm-suppress-shortcuts": "true" };

const isJupyterLab = (doc) => Boolean(doc.getElementById("jupyter-config-data"));
const isVsCode = (doc) => "vscodeThemeKind" in doc.body.dataset;

/** VS Code hides its frame by making it its own parent. */
const isInFrame = (doc) => doc.defaultView.parent !== doc.defaultView || isVsCode(doc);

/** False in a frame that grows with what it holds, as in VS Code, Colab and the notes: nobody sees that as a window. */
export function canFillWindow(doc) {
  return !["output", "embedded"].includes(doc.documentElement.dataset.framed);
}

/** "wide", "one" (column) or "small" by the width in em; the same limits as the container queries of lab.css. */
export function layoutMode(widthEm) {
  return widthEm >= 74 ? "wide" : widthEm >= 46 ? "one" : "small";
}

/** How many pixels of the page one pixel of the design takes: all lengths grow with the text. */
export function designPixel(root) {
  return parseFloat(root.ownerDocument.defaultView.getComputedStyle(root).fontSize) / DESIGN_FONT_PX || 1;
}

/** Luminance of a resolved colour, 0 to 1; reads rgb() and color(srgb ...). */
export function luminanceOf(colour) {
  const numbers = (colour.match(/[\d.]+(e-?\d+)?/g) ?? []).map(Number);
  const parts = (colour.startsWith("color(") ? numbers : numbers.map((value) => value / 255)).slice(0, 3);
  const [r, g, b] = parts.map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

const LAYOUT_KEY = "dslab-layout:";

/** The layout chosen for this notebook: "ring" unless told otherwise. Where storage is forbidden, for this widget only. */
export function rememberedLayout(win) {
  const name = LAYOUT_KEY + win.location.pathname;
  const stored = (use) => {
    try {
      return use(win.localStorage);
    } catch {
      return null;
    }
  };
  let chosen = stored((storage) => storage.getItem(name)) ?? "ring";
  return {
    get: () => chosen,
    set(shape) {
      chosen = shape;
      stored((storage) => (shape === "ring" ? storage.removeItem(name) : storage.setItem(name, shape)));
    },
  };
}

/** Keep class light or dark on `root` by what its background really is. Returns a function that stops it. */
export function watchTheme(root, given, changed) {
  const doc = root.ownerDocument;
  const win = doc.defaultView;
  function apply() {
    root.classList.remove("light", "dark");
    const background = win.getComputedStyle(root).backgroundColor;
    const unknown = !background || background === "transparent" || background === "rgba(0, 0, 0, 0)";
    const theme = given ?? (unknown ? null : luminanceOf(background) < 0.25 ? "dark" : "light");
    if (theme) root.classList.add(theme);
    changed();
  }
  apply();
  const observer = new win.MutationObserver(apply);
  for (const element of [doc.documentElement, doc.body]) {
    observer.observe(element, { attributes: true, attributeFilter: ["class", "style", "theme", "data-jp-theme-light", "data-jp-theme-name"] });
  }
  const query = win.matchMedia?.("(prefers-color-scheme: dark)");
  query?.addEventListener?.("change", apply);
  // before the root stands in the page, and until the style sheet has come, it has no background to judge by
  const shown = win.ResizeObserver && new win.ResizeObserver(apply);
  shown?.observe(root);
  return () => {
    observer.disconnect();
    shown?.disconnect();
    query?.removeEventListener?.("change", apply);
  };
}

/** What a cell has put out before its widget, the nearest first. */
function outputsAbove(root) {
  const above = [];
  for (let at = root.closest(".jp-OutputArea-child")?.previousElementSibling; at; at = at.previousElementSibling) above.push(at);
  return above;
}

/** The height of the nearest outputs, as long as they are only a few lines. They stay in sight with the widget. */
function printedHeight(above) {
  let height = 0;
  for (const { offsetHeight } of above) {
    if (height + offsetHeight > PRINTED_PX) break;
    height += offsetHeight;
  }
  return height;
}

/** The height that is seen outside JupyterLab. In VS Code it is an estimate, less what the widget's controls have `taken`. */
function windowRoom(doc, taken) {
  const { innerHeight, outerHeight } = doc.defaultView;
  if (isVsCode(doc) && outerHeight) return outerHeight - VS_CODE_BARS_PX - taken;
  return isInFrame(doc) ? Infinity : innerHeight;
}

/**
 * Report {mode, width, height, task} in design pixels whenever the room changes. `task` is the height of the row with
 * the steps, which labextensions/dslab/steps.js puts into the root when it hears "dslab-placed".
 */
export function watchRoom(root, changed) {
  const win = root.ownerDocument.defaultView;
  const observer = win.ResizeObserver && new win.ResizeObserver(measure);
  let notebook = null, steps = null, watched = null, above = [];
  function measure() {
    const inProof = root.closest(".dslab-proof");
    const controls = root.closest(".dslab-playground")?.querySelector(".dp-above");
    if (controls && controls !== watched) observer?.observe(watched = controls);
    if (!notebook) {
      notebook = root.closest(".jp-WindowedPanel-outer, .jp-Notebook");
      above = outputsAbove(root);
      if (notebook) for (const each of [notebook, ...above]) observer?.observe(each);
      if (notebook && !inProof && !root.closest(".dslab-playground")) root.dispatchEvent(new win.CustomEvent("dslab-placed", { bubbles: true }));
    }
    if (!steps) {
      steps = root.querySelector(":scope > .ds-task");
      if (steps) observer?.observe(steps);
    }
    const taken = (controls?.offsetHeight ?? 0) + (inProof ? SWITCHES_PX * designPixel(root) : 0);
    const inNotebook = notebook?.clientHeight && notebook.clientHeight - printedHeight(above) - taken;
    // A frame may grow with what it holds, so only its page can say how much room there is; see exported.js.
    const seen = root.classList.contains("is-filling") ? win.innerHeight + AIR_PX : inNotebook || Number(root.ownerDocument.body.dataset.room) || windowRoom(root.ownerDocument, taken);
    const title = root.matches(".dslab-row > :not(:only-child) > :not(.is-filling)") ? TITLE_PX : 0;
    const pixel = designPixel(root);
    const width = (root.clientWidth || 1198) / pixel;
    changed({ mode: root.classList.contains("is-presenting") ? "one" : layoutMode(width / DESIGN_FONT_PX), width, height: (seen - AIR_PX - title) / pixel, task: (steps?.offsetHeight ?? 0) / pixel });
  }
  measure();
  observer?.observe(root);
  win.addEventListener("resize", measure);
  root.addEventListener("dslab-presenting", measure);
  return () => {
    observer?.disconnect();
    win.removeEventListener("resize", measure);
    root.removeEventListener("dslab-presenting", measure);
  };
}

/** Whether the widget can be seen: on screen, in a visible tab. `woke` is called when it comes back. */
export function watchVisible(root, woke) {
  const doc = root.ownerDocument;
  const win = doc.defaultView;
  let onScreen = true;
  const seen = () => onScreen && doc.visibilityState !== "hidden";
  const wake = () => seen() && woke();
  doc.addEventListener("visibilitychange", wake);
  const observer = win.IntersectionObserver && new win.IntersectionObserver((entries) => {
    onScreen = entries.at(-1).isIntersecting;      // a busy page is told of several changes at once
    wake();
  });
  observer?.observe(root);
  return {
    seen,
    destroy() {
      doc.removeEventListener("visibilitychange", wake);
      observer?.disconnect();
    },
  };
}

/** One lab plays at a time in a document. Each widget has a module of its own, so they talk through the document. */
export function onePlays(root, pause) {
  const doc = root.ownerDocument;
  const heard = (event) => event.target !== root && pause();
  doc.addEventListener(PLAY_EVENT, heard);
  return {
    announce: () => root.dispatchEvent(new doc.defaultView.CustomEvent(PLAY_EVENT, { bubbles: true })),
    destroy: () => doc.removeEventListener(PLAY_EVENT, heard),
  };
}

/** Prepares the element that a notebook has given to a lab, chart or proof. */
export function joinNotebook(el) {
  prepareOtherHost(el.ownerDocument);
  holdKeys(el);
  if (globalThis.ResizeObserver) markHolders(el);
}

/** Keeps plain keys from the notebook, where "d d" on one of these controls would delete the cell. Saving and running still work. */
export function holdControlKeys(controls) {
  function mark(event) {
    const isForNotebook = event.ctrlKey || event.metaKey || (event.shiftKey && ["Shift", "Enter"].includes(event.key));
    event.target.toggleAttribute("data-lm-suppress-shortcuts", !isForNotebook);
  }
  prepareOtherHost(controls.ownerDocument);
  for (const kind of ["focusin", "keydown", "keyup"]) controls.addEventListener(kind, mark, true);
}

/** Prepares, once, the document in which any host but JupyterLab shows outputs. */
function prepareOtherHost(doc) {
  if (isJupyterLab(doc) || doc.dslabPrepared) return;
  doc.dslabPrepared = true;
  if (isInFrame(doc)) doc.documentElement.dataset.framed = "output";
  stopKeysAtBody(doc);
}

/**
 * VS Code takes each key that reaches the window for a command. The output that was used last keeps the keys even
 * without the focus, which a click on its text does not give it, and which it loses when a button goes.
 * An Escape for which it has no use ends that.
 */
function stopKeysAtBody(doc) {
  let held = [];      // what was used last, and all around it
  function follow(event) {
    const { type, target } = event;
    if (target.closest?.(OUR_OUTPUTS)) held = event.composedPath();
    else if (type === "pointerdown" || !held.includes(target)) held = [];
  }
  for (const kind of ["pointerdown", "focusin", "keydown"]) doc.addEventListener(kind, follow, true);
  doc.body.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && !event.defaultPrevented) held = [];
    if (held.length && !isHostCommand(event)) event.stopPropagation();
  });
}

/** Whether a key is for the host even in a widget, such as those that save and run. On a Mac, ⌘⌫ would delete the cell. */
function isHostCommand({ key, ctrlKey, metaKey, altKey, shiftKey, defaultPrevented }) {
  if (defaultPrevented || key === "Delete" || key === "Backspace") return false;
  return ctrlKey || metaKey || altKey || (shiftKey && key === "Enter") || /^F\d+$/.test(key);
}

/**
 * Keeps the keys that are pressed in a lab or chart from the notebook. JupyterLab ignores a key only if the focused
 * element itself says so, so each one is told to, and the focus stays inside when its element is gone.
 */
function holdKeys(el) {
  const doc = el.ownerDocument;
  let held = null;
  const rootOf = (inner) => inner.closest(".dslab-lab");
  function catchFocus() {
    if (!held || held.inner === doc.activeElement) return;
    const { inner, root } = held;
    held = null;
    if (doc.activeElement === doc.body && (!inner.getClientRects().length || inner.disabled)) root.focus({ preventScroll: true });
  }
  function makeFocusable({ target }) {
    const root = rootOf(target);
    if (root && !root.hasAttribute("tabindex")) root.tabIndex = -1;
    return root;
  }
  el.addEventListener("pointerdown", makeFocusable, true);
  el.addEventListener("focusin", (event) => {
    const root = makeFocusable(event);
    held = root && { inner: event.target, root };
    held?.inner.setAttribute("data-lm-suppress-shortcuts", "true");
  }, true);
  el.addEventListener("focusout", () => setTimeout(catchFocus));
  new MutationObserver(catchFocus).observe(el, { childList: true, subtree: true });
  el.addEventListener("keydown", passHostKey, true);
}

/** Saving and running stay the notebook's keys: they are repeated outside the widget. */
function passHostKey(event) {
  const { target, currentTarget: el, shiftKey } = event;
  if (!isJupyterLab(el.ownerDocument)) return;      // any other host hears the key itself
  if (target === el || !target.closest("[data-lm-suppress-shortcuts]")) return;
  const command = event.ctrlKey || event.metaKey;
  const cell = event.key === "Enter" && (command || shiftKey) && !target.matches(".ds-st-stop") && el.closest(".jp-Cell");
  if (!cell && !(command && event.keyCode === 83)) return;
  if (cell) {
    event.stopPropagation();
    cell.focus({ preventScroll: true });
  }
  if (!(cell || el).dispatchEvent(new KeyboardEvent("keydown", event))) event.preventDefault();
}

/** Marks the widgets around a lab for lab.css, once it is on the page. Finding them by `:has()` slows the whole notebook. */
function markHolders(el) {
  el.classList.add("dslab-holder");
  const observer = new ResizeObserver(() => {
    if (!el.isConnected) return;
    observer.disconnect();
    for (let holder = el; holder; holder = holder.parentElement?.closest(".jupyter-widgets")) holder.classList.add("dslab-holder");
  });
  observer.observe(el);
}

/**
 * Returns a function that runs the cell around `root`. Only JupyterLab offers that; elsewhere the result is null.
 * It presses Ctrl+Enter, because JupyterLab meets a link to a command in a widget with a warning, even in a trusted notebook.
 */
export function cellRunner(root) {
  const cell = root.closest(".jp-Notebook .jp-Cell");
  return cell && (() => {
    cell.focus({ preventScroll: true });
    cell.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", keyCode: 13, ctrlKey: true, bubbles: true, cancelable: true }));
  });
}

/** Lets `anchor` open a notebook. Only JupyterLab gets the fragment, with which VS Code would show empty cells. */
export async function linkToNotebook(model, anchor, path, fragment) {
  const { resolver, linkHandler } = model.widget_manager?.rendermime ?? {};
  anchor.href = path;
  if (resolver) linkHandler?.handleLink(anchor, decodeURIComponent(await resolver.resolveUrl(path)), fragment);
}

/** Scrolls `el` to the top of the window, except in VS Code, where the outputs would slide away from their code cells. */
export function scrollToTop(el) {
  if (!isVsCode(el.ownerDocument)) el.scrollIntoView({ block: "start" });
}

/** Scrolls just far enough to show `el`. Like `scrollToTop`, it does nothing in VS Code. */
export function scrollIntoSight(el) {
  if (!isVsCode(el.ownerDocument)) el.scrollIntoView?.({ block: "nearest" });
}

/** Gives the reader a file. VS Code saves it only if it hears the click, so the link stands in the page. */
export function downloadBlob(doc, name, blob) {
  const href = URL.createObjectURL(blob);
  const anchor = Object.assign(doc.createElement("a"), { href, download: name });
  doc.body.append(anchor);
  anchor.click();
  anchor.remove();
  doc.defaultView.setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_KEPT_MS);
}
