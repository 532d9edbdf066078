// The cuts of a stream: a line to drag for each, and a slider that does the same for keys and narrow pages.

import { h } from "../shared/format.js";

/** `model` has the trait `cuts`; the stream has `size` bytes. */
export function createStreamCuts(doc, model, size) {
  const lines = h(doc, "div", { class: "ds-stream-lines", "aria-hidden": "true" });
  const foot = h(doc, "div", { class: "ds-stream-foot" });
  const random = h(doc, "button", { type: "button", class: "ds-btn ds-lab ds-out", onclick: shuffle }, "Cut at random");
  let made = [];

  function write(cuts) {
    model.set("cuts", cuts);
    model.save_changes();
  }

  function shuffle() {
    write(model.get("cuts").map(() => 1 + Math.floor(Math.random() * (size - 1))).toSorted((a, b) => a - b));
  }

  function move(i, place) {
    const inside = Math.max(1, Math.min(size - 1, Math.round(place)));
    if (inside !== model.get("cuts")[i]) write(model.get("cuts").with(i, inside));
  }

  function make(_, i, all) {
    const slider = h(doc, "input", { type: "range", min: 1, max: size - 1, oninput: () => move(i, Number(slider.value)) });
    const value = h(doc, "b", { "aria-hidden": "true" });
    const line = h(doc, "div", {
      class: "ds-stream-cut",
      onpointerdown(event) {
        event.preventDefault();
        line.setPointerCapture(event.pointerId);
        slider.focus({ preventScroll: true });
      },
      onpointermove(event) {
        const { left, width } = lines.getBoundingClientRect();
        if (line.hasPointerCapture(event.pointerId)) move(i, ((event.clientX - left) / width) * size);
      },
    });
    return { line, slider, value, label: h(doc, "label", {}, all.length > 1 ? `Cut ${i + 1} after byte` : "Cut after byte", slider, value) };
  }

  function update(shown) {
    const cuts = shown ? model.get("cuts") : [];
    if (cuts.length !== made.length) {
      made = cuts.map(make);
      lines.replaceChildren(...made.map(({ line }) => line));
      foot.replaceChildren(...made.map(({ label }) => label), random);
    }
    lines.inert = Boolean(model.get("recorded"));
    foot.hidden = !cuts.length || lines.inert;
    for (const [i, { line, slider, value }] of made.entries()) {
      line.style.left = `${(100 * cuts[i]) / size}%`;
      slider.value = value.textContent = String(cuts[i]);
    }
  }

  return { lines, foot, update };
}
