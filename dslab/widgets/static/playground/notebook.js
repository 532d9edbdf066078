// A line of text in a notebook's playground. It also does what ipywidgets cannot: links, the clipboard, keys and labels.

import { keepOneClock } from "./clock.js";
import { holdControlKeys, linkToNotebook } from "../shared/host.js";

/** Also locks the readouts, which would take a typed "10%" for 1000%. @param {HTMLElement} panel */
function labelSliders(panel) {
  for (const handle of panel.querySelectorAll('[role="slider"]')) {
    const slider = handle.closest(".widget-slider");
    handle.setAttribute("aria-label", slider.querySelector("label").textContent);
    slider.querySelector(".widget-readout").removeAttribute("contenteditable");
  }
}

/** In the field for a run, what is pasted replaces the old text, and Enter presses the button after it. */
function assistRunField(event) {
  const { type, key, target } = event;
  if (target.type !== "text") return;
  if (type === "click") target.select();
  if (key === "Enter") target.parentElement.nextElementSibling.click();
}

/** Lets the button "Settings" unfold them. @param {HTMLElement} panel the controls above the labs */
function foldSettings(panel) {
  panel.querySelector(".dp-fold").setAttribute("aria-expanded", "false");
  panel.addEventListener("click", ({ target }) => {
    const button = /** @type {Element} */ (target).closest(".dp-fold");
    button?.setAttribute("aria-expanded", String(panel.classList.toggle("shows-settings")));
  });
}

/** @param {HTMLElement} panel the controls above or below the labs */
function preparePanel(panel) {
  holdControlKeys(panel);
  for (const kind of ["click", "keyup"]) panel.addEventListener(kind, assistRunField, true);
  new MutationObserver(() => labelSliders(panel)).observe(panel, { childList: true, subtree: true });
  labelSliders(panel);
  if (!panel.matches(".dp-above")) return;
  foldSettings(panel);
  keepOneClock(panel.parentElement);
}

/** Makes a link that the host opens in its own window. */
function lessonLink(model, { title, path, cell }) {
  const anchor = Object.assign(document.createElement("a"), { textContent: title });
  linkToNotebook(model, anchor, path, cell && `#cell-id=${cell}`);
  return anchor;
}

/** Copies a run's text, and returns the sentence to show. @param {string} text @param {HTMLInputElement} field */
async function copyRun(text, field) {
  try {
    await navigator.clipboard.writeText(text);
    return "The run was copied. To open it, paste it into this field in any playground.";
  } catch {
    field.select();
    return "The run is selected in the field. To copy it, press Ctrl+C, or ⌘C on a Mac.";
  }
}

/** Makes a table with a row for each lab. */
function figuresTable(figures) {
  const table = document.createElement("table");
  const cell = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });
  const latency = (ms) => (ms === null ? "–" : `${Math.round(ms)} ms`);
  const headings = [`In the first ${figures[0].until_ms / 1000} s`, "Answered requests", "Median latency", "Slowest", "Messages"];
  table.insertRow().append(...headings.map((text) => cell("th", text)));
  for (const run of figures) {
    const title = cell("th", run.title);
    if (run.note) title.append(cell("small", run.note));
    const values = [run.requests ? `${run.answered} of ${run.requests}` : "–", latency(run.median_ms), latency(run.slowest_ms), run.messages];
    table.insertRow().append(title, ...values.map((text) => cell("td", text)));
  }
  return table;
}

export function renderLine({ model, el }) {
  el.innerHTML = '<div class="dp-line"><span role="status"></span> <span></span></div>';
  const line = el.firstChild, [status, more] = line.children;
  function draw() {
    const { text = "", problem = false, lesson, figures } = model.get("content");
    status.textContent = text;
    line.classList.toggle("is-problem", problem);
    more.replaceChildren(lesson ? lessonLink(model, lesson) : "", figures ? figuresTable(figures) : "");
  }
  draw();
  model.on("change:content", async () => {
    draw();
    const { copy } = model.get("content");
    if (copy) status.textContent = await copyRun(copy, el.closest(".dp-panel").querySelector('input[type="text"]'));
  });
  const placed = new ResizeObserver(() => {
    if (!el.isConnected) return;
    placed.disconnect();
    preparePanel(el.closest(".dp-panel"));
  });
  placed.observe(el);
  return () => placed.disconnect();
}
