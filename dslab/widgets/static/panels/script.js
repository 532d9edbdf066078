// The script drawer: the actions of a branch as the Python that makes it again.
import { countText, h } from "../shared/format.js";
import { createPartForm } from "./newpart.js";
/** @import { Context } from "../shared/context.js" */

const USUAL_UNTIL_US = 10_000_000;

/** A Python literal of plain data, text in double quotes. */
export function pythonLiteral(value) {
  if (value === null || value === undefined) return "None";
  if (typeof value === "boolean") return value ? "True" : "False";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number") return pythonNumber(value);
  if (Array.isArray(value)) return `[${value.map(pythonLiteral).join(", ")}]`;
  return `{${Object.entries(value).map(([name, item]) => `${JSON.stringify(name)}: ${pythonLiteral(item)}`).join(", ")}}`;
}

function pythonNumber(value) {
  const small = value !== 0 && Math.abs(value) < 1e-4;
  return small ? value.toExponential().replace(/e-(\d)$/, "e-0$1") : String(value);
}

/** One action as a call: crash("n1", at=1200). The table is that of sim/verbs.py. */
export function actionCall(action, verbTable) {
  const { arguments: names, unnamed } = verbTable[action.do] ?? { arguments: Object.keys(action).filter((name) => name !== "at" && name !== "do"), unnamed: [] };
  const words = names.filter((name) => name in action)
    .map((name) => (unnamed.includes(name) ? "" : `${name}=`) + pythonLiteral(action[name]));
  return `${action.do}(${[...words, `at=${pythonLiteral(action.at)}`].join(", ")})`;
}

// The end of the run is part of what its digest stands for; the usual one is left out.
function untilText({ until_us: us }) {
  return us == null || us === USUAL_UNTIL_US ? "" : `, until=${pythonLiteral(us / 1000)}`;
}

/** The cell that makes this branch: what Lab.code() returns. */
export function scriptText(spec, branch) {
  const own = (spec.properties ?? []).filter(({ code }) => code);
  const judged = own.length ? `, properties=[${own.map(({ code }) => code).join(", ")}]` : "";
  const beside = spec.beside ? `, beside=${pythonLiteral(spec.beside)}` : "";
  const imports = [...(spec.imports ?? "").split("\n"), ...own.map((property) => property.imports)];
  return [
    ...(spec.recorded ? ["# the recorded actions, in the simulator"] : []), "from dslab import Lab", ...new Set(imports.filter(Boolean)), "",
    ...(spec.definitions ? [spec.definitions, ""] : []),
    `lab = Lab(${spec.code}, seed=${pythonLiteral(spec.seed)}${untilText(branch)}${judged}${beside})`,
    ...branch.actions.map((action) => `lab.${actionCall(action, spec.verb_table)}`),
    "lab",
  ].join("\n");
}

const LITERAL = /\b(?:True|False|None|\d+(?:\.\d+)?(?:e-\d+)?)\b|"(?:[^"\\]|\\.)*"/g;

function boldLiterals(doc, text) {
  const parts = [];
  let last = 0;
  for (const match of text.matchAll(LITERAL)) {
    const bold = match[0][0] === "\"" ? match[0] : h(doc, "b", {}, match[0]);
    parts.push(text.slice(last, match.index), bold);
    last = match.index + match[0].length;
  }
  return [...parts, text.slice(last)];
}

/** @param {Context} ctx */
export function createScriptDrawer(ctx) {
  const { doc, store, spec } = ctx;
  const about = h(doc, "span", { class: "ds-quiet" });
  const copy = h(doc, "button", { class: "ds-btn ds-lab", type: "button", onclick: copyCode }, ctx.icon("copy"), "Copy as code");
  const list = h(doc, "ol", { class: "ds-code", tabindex: "0", "aria-label": "Script of this branch" });
  const fallback = h(doc, "textarea", { class: "ds-code-copy", readonly: true, rows: 6, hidden: true, "aria-label": "Code to copy" });
  const advice = h(doc, "p", { class: "ds-quiet ds-code-advice", hidden: true },
    "Message numbers apply only to this run. To test other code with these actions, use ", h(doc, "code", {}, 'lab.case("name")'), ".");
  const part = createPartForm(ctx);
  const offer = h(doc, "button", { class: "ds-btn ds-lab", type: "button", onclick: togglePart }, "As an exercise");
  const el = h(doc, "section", { class: "ds-drawer", "aria-label": "Script drawer" },
    h(doc, "div", { class: "ds-drawer-head" }, about, copy, offer), list, advice, fallback, part.el);
  let shown = "";
  let known = new Set();

  function togglePart() {
    part.el.hidden = !part.el.hidden;
    if (!part.el.hidden) part.draft();
    update();
  }

  async function copyCode() {
    const text = scriptText(spec, store.branch);
    try {
      await doc.defaultView.navigator.clipboard.writeText(text);
      fallback.hidden = true;
      ctx.say("This branch's code was copied.");
    } catch {
      // No clipboard here (an insecure page, a frame without the permission): offer the text, selected.
      fallback.hidden = false;
      fallback.value = text;
      fallback.focus();
      fallback.select();
      ctx.say("The code is selected; copy it with your keyboard.");
    }
  }

  function update() {
    const { branch } = store;
    const text = scriptText(spec, branch);
    const look = `${branch.id} ${text}`;
    offer.hidden = Boolean(store.asking || ctx.noKernel);
    if (offer.hidden || look !== shown) part.el.hidden = true;      // the draft belongs to another run
    offer.setAttribute("aria-pressed", String(!part.el.hidden));
    copy.hidden = Boolean(store.asking);      // an action such as `crash_after` says what is going to happen
    list.hidden = copy.hidden || !part.el.hidden;
    advice.hidden = list.hidden || !branch.actions.some((action) => "message" in action);
    if (store.asking) {
      about.textContent = "The script appears once you have seen the outcome of your prediction.";
      return;
    }
    if (look === shown) return;
    const lines = text.split("\n");
    const calls = branch.actions.length ? lines.slice(-1 - branch.actions.length, -1) : [];
    const fresh = calls.filter((line) => !known.has(line));
    const newest = lines.lastIndexOf(known.size && fresh.length ? fresh.at(-1) : calls.at(-1));
    known = new Set(lines);
    shown = look;
    about.textContent = `branch ${branch.id}, ${countText(branch.actions.length, "action")}`;
    fallback.hidden = true;
    list.replaceChildren(...lines.map((line, i) => h(doc, "li", {
      class: i === newest ? "ds-newest" : null, "aria-current": i === newest ? "true" : null,
    }, h(doc, "code", {}, boldLiterals(doc, line)))));
    list.scrollTop = newest < 0 ? 0 : /** @type {HTMLElement} */ (list.children[newest]).offsetTop - list.clientHeight / 2;
  }

  return { el, update, focus: () => copy.focus() };
}
