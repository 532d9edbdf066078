// Draws the controls and the figures that playground/controller.py describes.

import { h, setAttrs, setText } from "../../widgets/static/shared/format.js";

const MOST_SLIDER_STEPS = 5000;

/** A slider with a field for the exact number. Loss is shown in per cent. */
function numberControl(control, change) {
  const scale = control.id === "loss" ? 100 : 1;
  const scaled = (value) => Number((value * scale).toFixed(4));
  const range = { min: scaled(control.least), max: scaled(control.most), step: scaled(control.step) };
  const onchange = ({ target }) => target.reportValidity() && change(Number((target.valueAsNumber / scale).toFixed(6)));
  const field = h(document, "input", { type: "number", id: control.id, ...range, step: "any", required: true, onchange });
  const slider = h(document, "input", { type: "range", "aria-label": control.label, ...range, onchange, oninput: () => { field.value = slider.value; } });
  slider.hidden = control.id === "seed" || (range.max - range.min) / range.step > MOST_SLIDER_STEPS;
  const unit = scale === 100 ? "%" : control.unit;
  const label = h(document, "label", { for: control.id }, control.label, unit && h(document, "small", {}, ` ${unit}`));
  return { el: h(document, "div", { class: "number" }, label, field, slider), show: (value) => { field.value = slider.value = scaled(value); } };
}

function createControl(control, act) {
  const { id, kind, label, options } = control;
  const change = (value) => act("set", id, value);
  if (kind === "number") return numberControl(control, change);
  if (kind === "button") return { el: h(document, "button", { id, class: "button", onclick: () => act("press", id) }, label), show() {} };
  if (kind === "switch") {
    const box = h(document, "input", { id, type: "checkbox", onchange: () => change(box.checked) });
    return { el: h(document, "label", { class: "switch" }, box, label), show: (value) => { box.checked = value; } };
  }
  const menu = h(document, "select", { id, onchange: () => change(options[menu.selectedIndex][0]) }, options.map(([value, title]) => h(document, "option", { value }, title)));
  return {
    el: h(document, "div", { class: "choice" }, h(document, "label", { for: id }, label), menu),
    show: (value) => { menu.selectedIndex = options.findIndex(([option]) => option === value); },
  };
}

/** Returns a function that draws a list of controls. One that has not changed keeps its element, and what is typed there. */
export function createControlPanel(act) {
  let drawn = new Map();
  return (controls) => {
    const before = drawn;
    const last = new Map();
    const shapes = controls.map((control) => JSON.stringify({ ...control, value: null }));
    drawn = new Map();
    for (const [shape, { el }] of before) if (!shapes.includes(shape)) el.remove();
    controls.forEach((control, i) => {
      const item = before.get(shapes[i]) ?? createControl(control, (...what) => {
        delete item.value;      // it may be refused
        act(...what);
      });
      const home = control.place;
      if (item.value !== control.value) item.show(control.value);
      item.value = control.value;
      setAttrs(item.el, { title: control.help || null });
      if (!item.el.isConnected) (last.get(home) ?? document.querySelector(`#${home} > legend`)).after(item.el);
      last.set(home, item.el);
      drawn.set(shapes[i], item);
    });
  };
}

/** Fills the table with one row for each lab. */
export function drawFigures(figures) {
  const ms = (value) => (value === null ? "–" : `${Math.round(value)} ms`);
  const rows = figures.map(({ title, note, answered, requests, median_ms, slowest_ms, messages }) => {
    const cells = [requests ? `${answered} of ${requests}` : "–", ms(median_ms), ms(slowest_ms), messages.toLocaleString("en")];
    return h(document, "tr", {}, h(document, "th", { scope: "row" }, title, h(document, "small", {}, note)), cells.map((text) => h(document, "td", {}, text)));
  });
  document.querySelector("#figures tbody").replaceChildren(...rows);
  setText(document.querySelector("#figures th"), `In the first ${Number((figures[0].until_ms / 1000).toFixed(1))} s`);
}
