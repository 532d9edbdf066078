// The question on the first false line. The page knows each reply, so it need not wait for Python. See widgets/false_line.py.
import { h } from "../shared/format.js";
import { holdControlKeys } from "../shared/host.js";
import { reachPython } from "../shared/kernel.js";
import { prose } from "./prose.js";

const FATE_TAGS = {
  first: "✓ first false line",
  later: "false, but later",
  unjustified: "unjustified, but true",
  true: "true",
};

/**
 * Returns the card with the lines, and a function that shows the reply to one of them. The lines are buttons, because
 * arrow keys would pick each radio button on their way.
 * @param {Document} doc
 * @param {any[]} lines
 * @param {string} rule says how many tries the student has
 * @param {(index: number) => void} onPick
 */
export function linePicker(doc, lines, rule, onPick) {
  const reply = h(doc, "div", { class: "dc-reply", role: "status" });
  const buttons = lines.map(({ label, claim }, index) => {
    const words = h(doc, "span", {}, h(doc, "strong", {}, `${label}: `), prose(doc, claim));
    const attributes = { type: "button", "aria-pressed": "false", onclick: () => pick(index) };
    return h(doc, "button", attributes, words, h(doc, "small", {}));
  });

  /** @param {number} index */
  function show(index) {
    const { fate, verdict, reason } = lines[index];
    for (const button of buttons) button.setAttribute("aria-pressed", String(button === buttons[index]));
    buttons[index].lastChild.textContent = FATE_TAGS[fate];
    reply.replaceChildren(h(doc, "strong", {}, verdict), " ", ...prose(doc, reason));
  }

  /** @param {number} index */
  function pick(index) {
    show(index);
    onPick(index);
  }

  const name = "Pick the first false line";
  const prompt = h(doc, "div", { class: "dc-reply dc-quiet" }, `${name}. ${rule}`);
  const card = h(doc, "div", { class: "dslab-card dc-lines mathjax_ignore", role: "group", "aria-label": name });
  card.append(prompt, ...buttons, reply);
  return { card, show };
}

/**
 * anywidget's entry.
 * @param {{model: any, el: HTMLElement}} widget
 */
export function renderQuestion({ model, el }) {
  const doc = el.ownerDocument;
  const lines = model.get("lines");
  const remark = h(doc, "div", { class: "dc-reply dc-quiet", role: "status" });
  const python = reachPython(model, (sentence) => remark.append(`${sentence} Until then, nothing is recorded.`));
  const { card, show } = linePicker(doc, lines, "You can try as often as you like.", (index) => {
    if (remark.textContent) return;
    model.set("picked", index);
    model.save_changes();
  });
  card.append(remark);
  el.append(card);
  holdControlKeys(card);
  if (lines[model.get("picked")]) show(model.get("picked"));
  model.on("change:solved", () => el.dispatchEvent(new CustomEvent("dslab-solved", { bubbles: true })));
  return () => python?.stop();
}
