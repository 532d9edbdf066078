// The figure of a chart: Python's marks, each shown in its time, under playheads, grips and text boxes that outlast a new drawing.
import { freshId } from "../panels/standalone.js";
import { h, plainText, s, setAttrs } from "../shared/format.js";
import { sliderText } from "./chartcontrols.js";
import { clamped, dragInChart, placeOn, valueOn } from "./chartscale.js";

const AXES_SWAPPED = "matrix(0 1 1 0 0 0)";
const GRIP_STEPS = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1, PageUp: 10, PageDown: -10, End: Infinity, Home: -Infinity };

function chartPlayhead(doc, seek) {
  const [hit, veil] = ["ds-hit", "ds-chart-veil"].map((name) => s(doc, "rect", { class: name }));
  const line = s(doc, "path", { class: "ds-ph-line" });
  const el = s(doc, "g", { class: "ds-chart-playhead" }, hit, veil, line);
  let head = null;
  const follow = ({ x, y }) => seek(valueOn(head.scale, head.down ? y : x));
  dragInChart(el, (point) => {
    follow(point);
    return follow;
  });
  return {
    el,
    update(given, now) {
      head = given;
      const { scale, top, bottom, down } = head;
      const x = clamped(placeOn(scale, now), scale.start, scale.end);
      setAttrs(el, { transform: down && AXES_SWAPPED });
      setAttrs(hit, { x: scale.start, width: scale.end - scale.start, y: top, height: bottom - top });
      setAttrs(veil, { x, width: x < scale.end ? scale.end - x + 2 : 0, y: top, height: bottom - top });
      setAttrs(line, { d: `M${x} ${top}V${bottom}` });
    },
  };
}

function chartGrip(doc, wishes) {
  const [hit, ring, handle] = ["ds-hit", "ds-focus-ring", "ds-chart-handle"].map((name) => s(doc, "rect", { class: name }));
  const line = s(doc, "path", { class: "ds-fork-line" });
  const el = s(doc, "g", { class: "ds-chart-grip", role: "slider", tabindex: 0, onkeydown }, hit, line, ring, handle);
  let grip = null;
  let slider = null;
  const value = () => wishes.values()[slider.name];

  function set(wanted) {
    const { name, low, high, step } = slider;
    const snapped = Number(clamped(low + Math.round((wanted - low) / step) * step, low, high).toFixed(9));
    if (snapped !== value()) wishes.set({ [name]: snapped });
  }

  function onkeydown(event) {
    if (!GRIP_STEPS[event.key]) return;
    event.preventDefault();
    const growsDown = grip.axis === "y" && grip.scale.end > grip.scale.start && /Arrow(Up|Down)/.test(event.key);
    set(value() + GRIP_STEPS[event.key] * slider.step * (growsDown ? -1 : 1));
  }

  // Inside an SVG, `touch-action` does not keep a finger from scrolling the page.
  el.addEventListener("touchstart", (event) => event.preventDefault(), { passive: false });
  dragInChart(el, (pressed) => {
    const { scale, axis } = grip;
    const offset = placeOn(scale, value()) - pressed[axis];
    return (point) => set(valueOn(scale, point[axis] + offset));
  });
  return {
    el,
    update(given, chart) {
      grip = given;
      slider = chart.controls.find(({ name }) => name === grip.control);
      const upright = grip.axis === "y";
      const [along, across] = upright ? [grip.y, grip.x] : [grip.x, grip.y];
      const ahead = placeOn(grip.scale, value()) - placeOn(grip.scale, chart.values[slider.name]);
      const [wide, high, rx] = grip.dot ? [14, 14, 7] : [9, 14, 3];
      const box = (air) => ({ x: -wide / 2 - air, y: across - high / 2 - air, width: wide + 2 * air, height: high + 2 * air, rx: rx + air });
      const ends = [across - 12, across + 12, ...(grip.reach ?? [])];
      setAttrs(el, {
        transform: `${upright ? AXES_SWAPPED : ""} translate(${along + ahead} 0)`, "data-grip": slider.name,
        "aria-label": `${slider.label}, in the picture`, "aria-orientation": upright ? "vertical" : "horizontal",
        "aria-valuemin": slider.low, "aria-valuemax": slider.high, "aria-valuenow": value(), "aria-valuetext": sliderText(slider, value()),
      });
      setAttrs(hit, { x: -12, width: 24, y: Math.min(...ends), height: Math.max(...ends) - Math.min(...ends) });
      setAttrs(line, { d: ahead && grip.reach ? `M0 ${grip.reach[0]}V${grip.reach[1]}` : null });
      setAttrs(ring, box(4));
      setAttrs(handle, box(0));
    },
  };
}

function chartTextBox(doc, wishes) {
  const input = h(doc, "input", { type: "text", class: "ds-chart-text", spellcheck: "false", autocapitalize: "off", autocomplete: "off", oninput });
  const el = s(doc, "foreignObject", {}, input);
  let box = null;
  const typed = () => wishes.values()[box.control];

  function oninput() {
    const texts = { ...typed(), [box.key]: input.value };
    if (input.value === box.text) delete texts[box.key];
    wishes.set({ [box.control]: texts });
  }

  return {
    el,
    update(given, chart) {
      box = given;
      const { control, key, label, text, ...place } = box;
      const shown = typed()[key] ?? text;
      if (input.value !== shown) input.value = shown;
      input.classList.toggle("is-changed", shown !== text);
      setAttrs(input, { "aria-label": label, maxlength: chart.controls.find(({ name }) => name === control).longest });
      setAttrs(el, place);
    },
  };
}

/** The present step's text, such as a request. Each line is an element, so that a long one wraps with an indent. */
function chartListing(doc) {
  const lines = h(doc, "div", { class: "ds-chart-listing", role: "group", "aria-label": "Recorded at this step" });
  const el = s(doc, "foreignObject", {}, lines);
  const breakable = (line) => line.split(/(?<==)/).flatMap((piece) => [h(doc, "wbr", {}), piece]).slice(1);
  let shown = "";
  return {
    el,
    update({ texts, ...place }, now) {
      const text = texts[now] ?? "";
      setAttrs(el, place);
      if (text === shown) return;
      shown = text;
      lines.replaceChildren(...(text ? text.split("\n") : []).map((line) => h(doc, "div", {}, breakable(line))));
      lines.scrollTop = 0;
      setAttrs(lines, { tabindex: lines.scrollHeight > lines.clientHeight ? 0 : null });
    },
  };
}

/** Keeps one part in `el` for each item of a list; those that stay keep the focus and the pointer. */
function chartLayer(doc, make) {
  const el = s(doc, "g", {});
  const parts = [];
  return {
    el,
    update(items, ...more) {
      for (const part of parts.splice(items.length)) part.el.remove();
      items.forEach((item, i) => {
        parts[i] ??= make();
        if (!parts[i].el.parentNode) el.append(parts[i].el);
        parts[i].update(item, ...more);
      });
    },
  };
}

export function createChartFigure(doc, wishes, seek) {
  const hatch = freshId("hatch");
  const marks = s(doc, "g", { class: "ds-chart-marks", role: "img", onclick });
  const playheads = chartLayer(doc, () => chartPlayhead(doc, seek));
  const grips = chartLayer(doc, () => chartGrip(doc, wishes));
  const boxes = chartLayer(doc, () => chartTextBox(doc, wishes));
  const listings = chartLayer(doc, () => chartListing(doc));
  const el = s(doc, "svg", { role: "group" }, marks, playheads.el, grips.el, boxes.el, listings.el);
  let chart = null;
  let timed = [];

  function onclick({ target }) {
    const mark = target.closest("[data-seek]");
    if (mark) seek(Number(mark.dataset.seek));
  }

  function draw(given) {
    if (given.svg !== chart?.svg) {
      marks.innerHTML = given.svg.replaceAll("dshatch", hatch);
      timed = [...marks.querySelectorAll("[data-from]")].map((mark) => {
        const { from, until, move } = mark.dataset;
        return { mark, from: Number(from), until: Number(until ?? Infinity), move: move?.split(" "), shown: true };
      });
    }
    chart = given;
    setAttrs(el, { viewBox: `0 0 ${chart.width} ${chart.height}` });
    setAttrs(marks, { "aria-label": plainText(chart.words) });
  }

  /** Returns the marks that have appeared, but for those that move. */
  function showAt(now) {
    const fresh = [];
    for (const each of timed) {
      const { mark, from, until, move } = each;
      const shown = from <= now && now < until;
      if (shown !== each.shown) mark.style.display = shown ? "" : "none";
      if (shown && !each.shown && !move) fresh.push(mark);
      each.shown = shown;
      if (shown && move) mark.setAttribute("transform", `translate(${move.map((whole) => (whole * (now - from)) / (until - from))})`);
    }
    playheads.update(chart.playheads, now);
    listings.update(chart.listings ?? [], now);
    return fresh;
  }

  function showControls(usable) {
    grips.update(usable ? chart.grips.filter(({ control }) => chart.controls.some(({ name }) => name === control)) : [], chart);
    boxes.update(usable ? chart.boxes : [], chart);
  }

  return { el, draw, showAt, showControls };
}
