// The switches and the text of a proof. The run is their neighbour in `root`, and proof.css places all three.
import { h, markup, plainText, setAttrs } from "../shared/format.js";
import { designPixel, OWN_KEYS, watchTheme } from "../shared/host.js";
import { failedBy } from "./moment.js";
import { lineKey, proofLines, proofSwitches } from "./prooftext.js";
import { prose } from "./prose.js";
/** @import { Notes } from "./prooftext.js" */

const BESIDE_FROM_PX = 830;

function switchButton(doc, { label, name, caption, event, words, happens }, onclick) {
  const sentence = words || (happens && `When off: ${happens}`);
  return h(doc, "button", { type: "button", role: "switch", "data-label": label, onclick, ...OWN_KEYS },
    h(doc, "span", { class: "ds-switch-face" }, h(doc, "b", {}, name), " ", prose(doc, caption || sentence)),
    sentence && h(doc, "span", { class: "ds-switch-words" }, h(doc, "i", {}, prose(doc, event)), " ", prose(doc, sentence)));
}

function aboutSwitch(doc, { name, event, words, happens }, keep) {
  return [
    h(doc, "p", {}, h(doc, "b", {}, `${name} (${keep ? "on" : "off"})${words ? " says:" : ""} `), h(doc, "em", {}, prose(doc, event)), " ", prose(doc, words)),
    !keep && happens ? h(doc, "p", {}, h(doc, "b", {}, "In this run: "), prose(doc, happens)) : "",
  ];
}

/** The text, which scrolls by itself below `about`, the words of the chosen switch. */
function createProofText(doc, notes, about) {
  const paragraph = ({ key, text }) => h(doc, "p", { "data-line": key }, prose(doc, text));
  const el = h(doc, "div", { class: "ds-proof-lines", role: "group", "aria-label": "Proof", tabindex: 0, ...OWN_KEYS }, proofLines(notes).map(paragraph));

  /** Of several steps with one number, the one that cites what is off. A line that the notes lack is added. */
  function find(label, words = "") {
    const key = lineKey(label, notes.part);
    const found = [...el.children].filter((line) => line.dataset.line === key);
    return found.find((line) => line.querySelector(".is-off")) ?? found.at(-1)
      ?? el.appendChild(paragraph({ key, text: `**${label[0].toUpperCase()}${label.slice(1)}.** ${words.split("\n\n")[0]}` }));
  }

  function mark(off, failed) {
    for (const cited of el.querySelectorAll("[data-cites]")) cited.classList.toggle("is-off", cited.dataset.cites === off);
    for (const reason of el.querySelectorAll(".ds-proof-reason")) reason.remove();
    for (const line of el.children) line.removeAttribute("class");
    for (const [at, { line, text }] of failed.entries()) {
      find(line).className = at ? "is-false-too" : "is-false";
      find(line).append(h(doc, "span", { class: "ds-proof-reason" }, markup(doc, text)));
    }
  }

  /** The type gets smaller if the line or the switch's words are too long. If that is not enough, the line's reason stays in sight. */
  function reveal(label) {
    const line = find(label);
    el.classList.remove("is-tight");
    el.classList.toggle("is-tight", line.offsetHeight > el.clientHeight || about.scrollHeight > about.clientHeight);
    const spare = el.clientHeight - line.offsetHeight;
    el.scrollTop = line.offsetTop - Math.min(spare, spare / 2);
  }

  for (const [label, words] of Object.entries(notes.lines ?? {})) find(label, words);
  return { el, mark, reveal };
}

/**
 * @param {HTMLElement} root
 * @param {Notes} notes
 * @param {(wish: {label: string, keep: boolean}) => void} ask for another run; one switch is off at a time
 */
export function createProof(root, notes, ask) {
  const doc = root.ownerDocument;
  const switches = proofSwitches(notes);
  const buttons = switches.map((item) => switchButton(doc, item, () => ask({ label: item.label, keep: isOff(item.label) })));
  const bar = h(doc, "div", { class: "ds-switches", role: "group", "aria-label": "Assumptions and rules", style: `--ds-columns: ${Math.ceil(buttons.length / 2)}` }, buttons);
  const about = h(doc, "div", { class: "ds-proof-about", role: "group", "aria-label": "The chosen switch", tabindex: 0, ...OWN_KEYS });
  const status = h(doc, "p", { class: "ds-proof-status", role: "status" });
  const text = createProofText(doc, notes, about);
  let run = null, drawn = "", watched = "";
  const isOff = (label) => label === run.label && !run.keep;

  /** `next` has `label`, `keep` and the `failures` of each branch. Its `remark` replaces the verdict. */
  function update(next, moment) {
    run = next;
    const branches = run.failures ?? {};
    const failures = branches[moment?.branch] ?? Object.values(branches)[0] ?? [];
    const failed = failedBy(failures, moment);
    const look = JSON.stringify([run.label, run.keep, run.remark, failures, failed.length]);
    if (look === drawn) return;
    drawn = look;
    const chosen = switches.find(({ label }) => label === run.label);
    for (const button of buttons) setAttrs(button, { "aria-checked": String(!isOff(button.dataset.label)) });
    about.replaceChildren(...aboutSwitch(doc, chosen, run.keep));
    text.mark(run.keep ? null : chosen.name, failed);
    const ahead = failures[0]?.at == null ? "Play the run to its end." : "No line is false yet. Play the run.";
    const verdict = failures.length ? ahead : "Every line of the proof holds in this run.";
    status.replaceChildren(run.remark || (failed.length ? `First false line: ${failed[0].line}.` : verdict), h(doc, "span", {}, " ", plainText(failed[0]?.text)));
    watched = failures[0]?.line ?? watched;
    if (watched) text.reveal(watched);
  }

  function fit() {
    if (root.clientWidth) root.classList.toggle("is-stacked", root.clientWidth / designPixel(root) < BESIDE_FROM_PX);
    if (watched) text.reveal(watched);
  }

  const sizes = new doc.defaultView.ResizeObserver(() => doc.defaultView.requestAnimationFrame(fit));
  sizes.observe(root);
  fit(); // at once, because a page scrolls to a link's target before the observer reports
  const stopTheme = watchTheme(root, null, () => {});
  return {
    rows: [bar, h(doc, "div", { class: "ds-proof-text" }, about, text.el, status)], update,
    destroy() {
      sizes.disconnect();
      stopTheme();
    },
  };
}
