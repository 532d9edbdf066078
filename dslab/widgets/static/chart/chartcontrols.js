// The controls of widgets/charts/controls.py, above a chart's row for time.
import { h, setAttrs, setText } from "../shared/format.js";
import { controlButton } from "../time/playbuttons.js";

export function sliderText({ unit }, value) {
  if (unit === "ms" && value >= 1000) return `${Number((value / 1000).toFixed(3))} s`;
  return `${value.toLocaleString("en")}${["", "×", "%"].includes(unit) ? "" : " "}${unit}`;
}

const CHART_CONTROLS = {
  Slider(doc, control, set) {
    const { label, low, high, step } = control;
    const input = h(doc, "input", { type: "range", min: low, max: high, step, "aria-label": label, oninput: () => set(Number(input.value)) });
    const samples = [low, low + step, high - step, high, Math.min(high, 999)];
    const shown = h(doc, "b", { "aria-hidden": "true", style: `width: ${Math.max(...samples.map((value) => sliderText(control, value).length))}ch` });
    return [h(doc, "label", { class: "ds-chart-slider" }, h(doc, "span", {}, label), input, shown), (value) => {
      if (input.value !== String(value)) input.value = value;
      setAttrs(input, { "aria-valuetext": sliderText(control, value) });
      setText(shown, sliderText(control, value));
    }];
  },
  Switch(doc, { label }, set) {
    const input = h(doc, "input", { type: "checkbox", role: "switch", onchange: () => set(input.checked) });
    return [h(doc, "label", {}, input, label), (value) => { input.checked = value; }];
  },
  Choice(doc, { label, options }, set) {
    const menu = h(doc, "select", { "aria-label": label, onchange: () => set(menu.value) }, options.map((value) => h(doc, "option", { value }, value)));
    let shown = null;
    return [h(doc, "label", {}, h(doc, "span", {}, label), menu), (value) => {
      if (value !== shown) menu.value = value;
      shown = value;
    }];
  },
  Texts: () => ["", () => {}],      // its boxes are in the figure
};

export function controlsUntouched(controls, values) {
  return controls.every(({ name, value }) => JSON.stringify(values[name]) === JSON.stringify(value));
}

export function createChartControls(doc, controls, wishes) {
  const made = controls.map((control) => CHART_CONTROLS[control.kind](doc, control, (value) => wishes.set({ [control.name]: value })));
  const reset = controlButton(doc, "undo", ["Reset"], () => wishes.set(Object.fromEntries(controls.map(({ name, value }) => [name, value]))));
  const el = h(doc, "fieldset", { class: "ds-chart-controls", "aria-label": "Settings", hidden: !controls.length }, made.map(([each]) => each));
  reset.classList.add("ds-lab");
  reset.append(h(doc, "span", {}, "Reset"));
  reset.hidden = el.hidden;
  return {
    el, buttons: [reset],
    update() {
      const values = wishes.values();
      made.forEach(([, show], i) => show(values[controls[i].name]));
      setAttrs(reset, { "aria-disabled": String(controlsUntouched(controls, values)) });
    },
  };
}

/** In place of the controls, where no Python could follow them: what they are set to. */
export function chartSettings(doc, { controls, values }) {
  const words = { Slider: sliderText, Switch: (_, on) => (on ? "on" : "off"), Choice: (_, option) => option };
  const shown = controls.filter(({ kind }) => words[kind]).map((control) =>
    h(doc, "p", {}, `${control.label}: `, h(doc, "b", {}, words[control.kind](control, values[control.name]))));
  return { el: h(doc, "div", { class: "ds-chart-controls ds-chart-settings", hidden: !shown.length }, shown), buttons: [], update() {} };
}
