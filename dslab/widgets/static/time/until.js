// The form of "run until": menus that write a condition, and the condition itself, to be changed at will.

import { h, menuOf, setText } from "../shared/format.js";
import { conditionText } from "../shared/conditions.js";
import { INTERESTING } from "./transport.js";

const COMPARE = ["==", "!=", ">=", "<=", ">", "<"];
const HINT = 'Examples: any(role == "leader") and n2.term > 3, count(log[0].term == 1) >= 3, delivered("Vote", "n1").';

/** The panel with this form, and with the kinds of event at which "next interesting" stops. */
export function createUntilPanel(ctx, go) {
  const { doc, store } = ctx;
  const form = createUntilForm(ctx, go);
  const stops = h(doc, "div", { class: "ds-until", role: "group", "aria-label": "Next interesting stops at" }, h(doc, "b", {}, "Next interesting event stops at"),
    Object.entries(INTERESTING).map(([kind, text]) => h(doc, "label", { class: "ds-switch" }, h(doc, "input", {
      type: "checkbox", checked: true, onchange: (event) => (event.target.checked ? store.interesting.add(kind) : store.interesting.delete(kind)),
    }), text)));
  return { el: h(doc, "div", { class: "ds-more" }, form.el, stops), update: form.sync, focus: form.focus };
}

/** `go.until(text)` looks for it and returns what is wrong with the text, or nothing. */
export function createUntilForm(ctx, go) {
  const { doc, spec, store } = ctx;
  const fields = [...new Set(Object.entries(spec.shows ?? {}).filter(([id]) => spec.servers.includes(id)).flatMap(([, names]) => names))];
  const select = (label, options) => menuOf(doc, { "aria-label": label, onchange: write }, options);
  const nodes = (any) => [["any", any], ...spec.servers.map((id) => [id])];
  const menus = {
    what: select("Kind of condition", [["field", "a field"], ["message", "a message"], ["property", "a property"]]),
    node: select("Node", nodes("any server")), field: select("Field", [...fields, "status"].map((name) => [name])), op: select("Comparison", COMPARE.map((op) => [op])),
    value: h(doc, "input", { type: "text", "aria-label": "Value", value: fields.includes("role") ? "leader" : "", size: "7", oninput: write }),
    type: select("Message", [["any", "any message"]]), when: select("What happens to it", [["sent"], ["delivered"], ["dropped"]]),
    from: select("Sender", nodes("from any")), to: select("Receiver", nodes("to any")), property: select("Property", []),
  };
  const PARTS = { field: ["node", "field", "op", "value"], message: ["type", "when", "from", "to"], property: ["property"] };
  if (fields.includes("role")) menus.field.value = "role";
  const problem = h(doc, "p", { id: ctx.uid("until"), class: "ds-until-problem ds-quiet" }, HINT);
  const text = h(doc, "input", { type: "text", class: "ds-mono ds-condition", "aria-label": "Condition", "aria-describedby": problem.id, spellcheck: "false", autocomplete: "off", oninput: () => say("") });
  const el = h(doc, "form", { class: "ds-until ds-until-form", onsubmit: (event) => {
    event.preventDefault();
    say(go.until(text.value) ?? "");
  } }, h(doc, "label", { class: "ds-until" }, "Run until", menus.what), Object.entries(menus).filter(([name]) => name !== "what").map(([, menu]) => menu),
  h(doc, "div", { class: "ds-until ds-until-line" }, text, h(doc, "button", { class: "ds-btn ds-solid", type: "submit" }, "Run until")), problem);
  let known = null;

  function say(wrong) {
    setText(problem, wrong || HINT);
    problem.classList.toggle("ds-wrong", Boolean(wrong));
    text.setAttribute("aria-invalid", String(Boolean(wrong)));
    if (wrong) ctx.say(wrong);
  }

  function write() {
    const shown = PARTS[menus.what.value];
    for (const [name, menu] of Object.entries(menus)) menu.hidden = name !== "what" && !shown.includes(name);
    text.value = conditionText(Object.fromEntries(Object.entries(menus).map(([name, menu]) => [name, menu.value])));
    say("");
  }

  /** The message types and properties of the run on show. */
  function sync() {
    const properties = (spec.properties ?? []).filter(({ kind }) => kind === "always");
    const look = JSON.stringify([store.branch?.id, properties.map(({ name }) => name), store.trace?.n]);
    if (look === known) return;
    known = look;
    const refill = (menu, options) => {
      const kept = menu.value;
      menu.replaceChildren(...options.map(([value, words]) => h(doc, "option", { value }, words)));
      if (options.some(([value]) => value === kept)) menu.value = kept;
    };
    const types = [...new Set(store.trace?.messageColumns.type ?? [])].sort();
    refill(menus.type, [["any", "any message"], ...types.map((type) => [type, type])]);
    refill(menus.property, [["", "any property is broken"], ...properties.map(({ name, title }) => [name, `“${title}” is broken`])]);
  }

  write();
  return { el, sync, focus: () => { text.focus(); text.select(); } };
}
