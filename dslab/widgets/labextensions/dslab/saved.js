// JupyterLab's side of a saved widget. Where no kernel has it any more, its output shows the picture that was saved with it
// in place of an error, and a click on the picture or its button runs the cell. Before such a cell runs, the kernel gets
// the names that it needs.
import { playWhenLive } from "./autoplay.js";
import { element, outputsOf, python, selectAndRun, textOf } from "./cells.js";
import { about, isCheck } from "./exercises.js";

const VIEW = "application/vnd.jupyter.widget-view+json", SVG = "image/svg+xml", PNG = "image/png";
// While the kernel has not said whether it has a widget: when its picture appears, and when the button does unless the kernel is busy.
const PICTURE_MS = 500, BUTTON_MS = 8000;
const STYLE = `
.jp-RenderedSVG:not(.jp-mod-unconfined) > img { max-width: 100%; height: auto; }
.dslab-readers-note { display: none; } /* here, each picture says how to start its lab */
.dslab-saved {
  box-sizing: border-box; max-width: 962px; overflow: hidden; border: 1px solid var(--jp-border-color1, #c8c8c9); border-radius: 8px;
  background: #fff; font: 400 13px/1.45 var(--jp-ui-font-family, system-ui, sans-serif); font-size: var(--jp-ui-font-size1, 13px);
}
.dslab-saved header {
  display: flex; align-items: center; justify-content: space-between; gap: 12px; padding: 8px 12px;
  background: var(--jp-layout-color2, #f3f3f4); color: var(--jp-ui-font-color0, #0b0e14);
}
/* A recording on the browser site needs no kernel. The hidden button keeps the bar's height. */
.dslab-saved:is(:not(.is-waiting), :has(iframe)) .dslab-wait, .dslab-saved.is-waiting:not(:has(iframe)) p:has(kbd) { display: none; }
.dslab-saved.is-waiting:not(:has(iframe)) button { visibility: hidden; }
.dslab-saved.is-waiting > img { pointer-events: none; }
.dslab-saved p { margin: 0; font-weight: 600; }
.dslab-saved kbd {
  margin-left: 4px; padding: 1px 6px; border: 1px solid currentColor; border-radius: 4px; font: inherit; font-weight: 400;
  background: none; color: inherit;
}
.dslab-saved button {
  flex: none; min-height: 30px; padding: 0 14px; border: 0; border-radius: 6px; font: inherit; font-weight: 600; cursor: pointer;
  background: var(--jp-ui-font-color0, #0b0e14); color: var(--jp-layout-color0, #fff);
}
.dslab-saved button:focus-visible { outline: 2px solid var(--jp-brand-color1, #1769c2); outline-offset: 2px; }
.dslab-saved img { display: block; max-width: 100%; height: auto; color-scheme: light; }
.dslab-as-text { padding: 0 12px; color: var(--jp-ui-font-color1, #23262b); overflow-wrap: anywhere; }
.dslab-as-text summary { line-height: 24px; cursor: pointer; }
.dslab-saved:has(iframe[style]) .dslab-as-text { display: none; }
.dslab-saved.is-playable > img { cursor: pointer; }
.dslab-saved.is-playable:has(> img:hover) { border-color: var(--jp-brand-color1, #1769c2); }
.dslab-saved.is-playable:has(> img:hover) button { background: var(--jp-brand-color1, #1769c2); color: #fff; }
.dslab-saved.is-asked :is(img, button) { opacity: .6; cursor: progress; }
body[data-jp-theme-light="false"] .dslab-saved { background: #111317; }
body[data-jp-theme-light="false"] .dslab-saved img { color-scheme: dark; }`;
// The picture's neutral colours (see dslab/view/svg.py) in a dark theme; those of the terms stay.
const NEUTRAL = { "#ffffff": "#111317", "#23262b": "#dcdee2", "#5e6064": "#a6a8ac", "#7b7d80": "#85878b", "#e2e2e3": "#2d2f34",
  "#ebecec": "#23252a", "#b3261e": "#ff8f80" };
// The line of a lane, and the ink and ground of each contested value; see `Theme.tint` in dslab/view/colours.py.
const LANE_COLOURS = { "#c9cacb": "#434549", "#0063a0": "#62aef5", "#d6e8f3": "#0e2230", "#935600": "#f0b43c", "#fbf0d6": "#332913",
  "#00704f": "#3fcfa0", "#d6efe9": "#0e2926", "#9a3a78": "#e8a0c8", "#f7eaf1": "#2f232e", "#256a86": "#9fdcf5",
  "#e4f3fb": "#1c2d39", "#a83f00": "#ff9557", "#f8e5d6": "#301f13" };
const DARK = Object.entries({ ...NEUTRAL, ...LANE_COLOURS }).map(([light, dark]) =>
  `[fill="${light}"]:not(text[fill="#ffffff"]) { fill: ${dark} } [stroke="${light}"] { stroke: ${dark} }`).join("\n");
const THEMES = `<style>@media (prefers-color-scheme: dark) {
${DARK}
:is(circle, rect):is([fill="#23262b"], [fill="#5e6064"]) + text[fill="#ffffff"] { fill: #111317 }
}</style>`;

const plays = (data, metadata) => VIEW in data || metadata?.[SVG]?.plays === true;

/** The saved picture, as an image: whatever stands in an SVG, it cannot do anything there. */
function picture({ data }, style = "") {
  const source = textOf(data[SVG]).replace(/(?=<\/svg>\s*$)/, style);
  return element("img", { src: `data:${SVG},${encodeURIComponent(source)}`, alt: textOf(data["text/plain"]) });
}

/** Returns a folded list, which a screen reader can take line by line, unlike an image's name. */
function foldedText(lines) {
  if (!lines.length) return "";
  const list = element("ul", {}, ...lines.map((line) => element("li", {}, line)));
  return element("details", { className: "dslab-as-text" }, element("summary", {}, "The picture as text"), list);
}

/** Returns the lines that `dslab/view/description.py` wrote. Parsing an SVG runs nothing in it. */
function descriptionOf({ data }) {
  const svg = new DOMParser().parseFromString(textOf(data[SVG]), SVG);
  return [...svg.querySelectorAll("desc")].flatMap((desc) => desc.textContent.split("\n"));
}

/** Makes a renderer of PNGs use their alternative text, which JupyterLab ignores. */
function describePlot(renderer) {
  const render = renderer.renderModel.bind(renderer);
  renderer.renderModel = async (model) => {
    await render(model);
    const [name, ...lines] = String(model.metadata[PNG]?.alt ?? "").split("\n");
    if (name) renderer.node.querySelector("img").alt = name;
    renderer.node.append(foldedText(lines));
  };
}

/** @type {((root: HTMLElement, output: any, panel: any) => void)[]} Each may change a new frame. */
export const finishers = [];

/** Returns the Markdown that a widget has saved in place of a picture, rendered as a stranger's. */
function savedText(text, { content: { rendermime } }) {
  const renderer = rendermime.createRenderer("text/markdown");
  renderer.renderModel(rendermime.createModel({ data: { "text/markdown": text }, trusted: false }));
  return element("div", { className: "dslab-as-text" }, renderer.node);
}

/** The picture in a frame that says how to get the widget back. */
function frame(model, run, panel) {
  const words = element("p", {}, SVG in model.data ? "Click the picture to play, or run this cell: " : "Run this cell to see this again: ");
  words.append(element("kbd", {}, "Shift"), element("kbd", {}, "Enter"));
  const button = element("button", { type: "button", onclick: start }, "\u25b6 Run");
  const wait = element("p", { className: "dslab-wait" }, "Waiting for the kernel, which may be running another cell.");
  if (SVG in model.data) wait.append(" Until it responds, you see a saved picture.");
  const root = element("div", { className: "dslab-saved" }, element("header", {}, words, wait, button));
  if (SVG in model.data) root.append(picture(model, THEMES), foldedText(descriptionOf(model)));
  else if (typeof model.metadata.dslab?.saved_text === "string") root.append(savedText(model.metadata.dslab.saved_text, panel));
  for (const finish of finishers) finish(root, model, panel);
  // The button is the keyboard's way. A frame from which it was taken shows what cannot run here.
  if (root.contains(button)) {
    root.classList.add("is-playable");
    root.querySelector("img")?.addEventListener("click", start);
  }

  /** Further clicks do nothing while the kernel starts, so that the cell runs once. */
  async function start() {
    if (root.classList.contains("is-asked")) return;
    root.classList.add("is-asked");
    playWhenLive(root);
    try {
      await run();
    } finally {
      root.classList.remove("is-asked");
    }
  }
  return root;
}

/** Lets a renderer of pictures show one that can be played in its frame, and any without the notebook being trusted. */
function framePicture(renderer, run, panel) {
  const render = renderer.renderModel.bind(renderer);
  renderer.renderModel = async (model) => {
    if (plays(model.data, model.metadata)) renderer.node.replaceChildren(frame(model, run, panel));
    else if (model.trusted) await render(model);
    else renderer.node.replaceChildren(picture(model));
  };
}

/** Whether the kernel has a widget. */
async function lives(model, { sessionContext }) {
  try {
    const { content } = await sessionContext.session.kernel.requestCommInfo({ target_name: "jupyter.widget" });
    return model.data[VIEW].model_id in content.comms;
  } catch {
    return false; // there is no kernel, or it was ended
  }
}

/** Whether the kernel is running a cell. If that cell began before the page was loaded, the page has heard no status yet. */
function isBusy({ sessionContext }) {
  const kernel = sessionContext.session?.kernel;
  return kernel?.connectionStatus === "connected" && ["busy", "unknown"].includes(kernel.status);
}

/** Lets a renderer of widgets show the picture where it would say that it finds no widget. */
function frameWidget(renderer, run, panel) {
  const { node } = renderer, render = renderer.renderModel.bind(renderer);
  let saved = null, timers = [];
  const place = (model, waiting) => {
    if (renderer.isDisposed || renderer.widgets.length) return;
    saved ??= model.metadata.dslab?.transient ? element("div", {}) : frame(model, run, panel);
    saved.classList.toggle("is-waiting", waiting);
    if (!node.contains(saved)) node.replaceChildren(saved);
  };
  // A busy kernel may still have the lab, and running its cell would lose what the student did there.
  const offerRun = (model) => {
    if (renderer.isDisposed || renderer.widgets.length) return;
    if (isBusy(panel)) timers.push(setTimeout(offerRun, BUTTON_MS, model));
    else place(model, false);
  };
  renderer.renderModel = async (model, again = false) => {
    timers.forEach(clearTimeout);
    // A widget's state in the file of a stranger may hold a program; what a kernel has, somebody ran here.
    if (!model.trusted && panel.content.model?.getMetadata("widgets")) return place(model, false);
    const rendered = render(model);
    node.replaceChildren(...(saved ? [saved] : [])); // in place of "Loading widget..."
    timers = [setTimeout(place, PICTURE_MS, model, true), setTimeout(offerRun, BUTTON_MS, model)];
    await rendered;
    if (renderer.isDisposed || renderer.widgets.length) return; // it is there
    if (node.contains(saved) || !node.textContent) return; // not known yet: it renders again when the kernel has answered
    place(model, true);
    // ipywidgets looks for two seconds, which may pass before a busy page has opened the widgets that the kernel has.
    if (!again && (await lives(model, panel))) return renderer.renderModel(model, true);
    timers.forEach(clearTimeout);
    place(model, false);
  };
}

/** Makes one notebook show its saved widgets so, whoever registers their renderer, and when. */
function prepare(panel, runCell) {
  const { rendermime } = panel.content, create = rendermime.createRenderer, prefer = rendermime.preferredMimeType;
  rendermime.preferredMimeType = function (data, safe) {
    const chosen = prefer.call(this, data, safe);
    if (safe === "any" || !(VIEW in data || (SVG in data && ["text/plain", PNG].includes(chosen)))) return chosen;
    return VIEW in data ? VIEW : SVG;
  };
  rendermime.createRenderer = function (type) {
    const renderer = create.call(this, type), run = () => runCell(renderer.node);
    if (type === VIEW) frameWidget(renderer, run, panel);
    if (type === SVG) framePicture(renderer, run, panel);
    if (type === PNG) describePlot(renderer);
    return renderer;
  };
}

/** Gives the kernel the names that a check, a folded cell or a saved widget's cell needs; see `dslab/widgets/notebook/needed.py`. */
function supply(notebook, cell, kernel) {
  const shown = outputsOf(cell.model), cells = notebook.model.cells, code = [];
  const isPython = (notebook.model.defaultKernelLanguage || "python") === "python";
  const checks = isCheck(cell.model) && notebook.model.getMetadata("dslab"); // in early notebooks, a check has no imports
  if (!kernel || !isPython || !(checks || about(cell.model).fold || shown.some((output) => plays(output.data, output.metadata)))) return;
  for (const model of cells) {
    if (model.type === "code") code.push([model.sharedModel.getSource(), model.trusted || model === cell.model]);
    if (model === cell.model) break;
  }
  const ask = python("dslab.widgets.notebook.needed", "before", JSON.stringify(code));
  kernel.requestExecute({ code: ask, silent: true, stop_on_error: false }).done.catch(() => {}); // the kernel was ended
}

/** Shift+Enter on a picture's cell does what a click on the picture does. */
function playOnShiftEnter({ key, shiftKey, target }) {
  const saved = key === "Enter" && shiftKey && target.closest?.(".jp-Cell")?.querySelector(".dslab-saved.is-playable");
  if (saved) playWhenLive(saved);
}

/** @type {import("./cells.js").Feature} */
export function activate({ NotebookActions, panels, panelOf, onNotebook, addStyle }) {
  addStyle(STYLE);
  window.addEventListener("keydown", playOnShiftEnter, true);
  const prepared = new WeakSet();
  const runCell = async (node) => {
    const panel = [...panels].find((one) => one.node.contains(node));
    if (!panel) return; // a copy of the output outside its notebook
    await selectAndRun(NotebookActions, panel, panel.content.widgets.find((one) => one.node.contains(node)));
  };
  NotebookActions.executionScheduled.connect((_, { notebook, cell }) => {
    if (cell.model.type === "code") supply(notebook, cell, panelOf(notebook)?.sessionContext.session?.kernel);
  });
  onNotebook((panel) => {
    if (prepared.has(panel.content.rendermime)) return; // two views of a notebook share it
    prepared.add(panel.content.rendermime);
    prepare(panel, runCell);
  });
}
