// Properties: a red banner for the first that is broken, a view that lists the others, and the bar that explains one.
import { clockText, h, icon, markup, plainText } from "../shared/format.js";
import { chipFace, chipIcon } from "./chipface.js";
import { createMinimiser } from "./minimise.js";
/** @import { Context } from "../shared/context.js" */

/** A violation's text is written to follow a colon. Its first word may be a name, such as n1, which keeps its case. */
export const asSentence = (text) => text.replace(/^(?:the|an?|no|one|two|both) /, (word) => word[0].toUpperCase() + word.slice(1)).replace(/[.!?]?$/, ".");

const CHIP_SENTENCES = {
  held: "This holds so far", unknown: "This cannot be judged", waiting: "This has not happened yet",
  pending: "This has not been judged yet",
};

/** The glossary explains a goal that was reached together with what holds. */
const markOfStatus = (status) => `property-${status === "reached" ? "held" : status}`;

/** A property's status as the reader may know it: what lies beyond `knownUs` has not happened yet. */
export function chipStatus(property, verdict, knownUs) {
  if (!verdict || verdict.status === "not evaluable") return "unknown";
  const known = verdict.time_us !== null && verdict.time_us !== undefined && verdict.time_us <= knownUs;
  if (property.kind === "eventually") return verdict.status === "reached" && known ? "reached" : "waiting";
  if (property.kind === "after faults") return known ? verdict.status : "waiting";
  return verdict.status === "violated" && known ? "violated" : "held";
}

function statusSentence({ kind }, status, verdict) {
  if (kind === "after faults" && status === "held") return "This holds at the end of this run, after its faults";
  if (kind === "after faults" && status === "waiting") return verdict.status === "not yet" ? `This is not decided: ${verdict.text}` : "This is judged at the end of the run";
  return status === "reached" ? `This was reached at ${clockText(verdict.time_us)} s. It need not be true afterwards` : CHIP_SENTENCES[status];
}

/** The reason that follows "This cannot be judged", which a verdict's own text may begin with, too. */
function whyUnjudged({ name }, verdict) {
  return verdict?.text ? `: ${verdict.text.replace(`${name} cannot be judged, because `, "")}` : "";
}

/** A check can fail a run in which none of the lab's properties breaks, as when a request gets no reply. */
function failsOnlyCheck({ spec, store }, items) {
  return Boolean(spec.failure) && JSON.stringify(store.branch.actions) === JSON.stringify(spec.failure.actions)
    && !items.some(({ verdict }) => verdict?.status === "violated");
}

function failureChip(doc, { title }) {
  return h(doc, "span", { class: "ds-chip ds-banner is-violated ds-chip-failure", title: "The check's message says why." }, h(doc, "span", { class: "ds-disc" }, chipIcon(doc, "violated")),
    h(doc, "span", { class: "ds-chip-words" }, h(doc, "b", {}, "Fails the check"), title && h(doc, "span", { class: "ds-long" }, ` “${title}”`)));
}

/** @param {Context} ctx */
export function createChips(ctx) {
  const { doc, store, spec } = ctx;
  const el = h(doc, "div", { class: "ds-chips", role: "group", "aria-label": "Broken properties" });
  const list = h(doc, "div", { class: "ds-chip-list", role: "group", "aria-label": "Properties" });
  const bar = h(doc, "div", { class: "ds-bar-violation", role: "group", "aria-label": "About this property", hidden: true });
  const seen = new Map();        // for each branch, the furthest time and event
  const minimiser = createMinimiser(ctx, bar, draw);
  let explained = "";            // the violation whose explanation has been closed
  let shown = "";
  let openingActions = null;
  const listed = () => (spec.hide_properties || store.asking ? [] : spec.properties ?? []);

  function statuses() {
    const run = `${store.round} ${store.branch.id}`;
    const before = (!store.presenting && seen.get(run)) || { us: 0, event: 0 };
    const us = Math.max(before.us, store.cursor.time_us), event = Math.max(before.event, store.cursor.event ?? 0);
    seen.set(run, { us, event });
    return listed().map((property) => {
      const verdict = store.branch.verdicts?.find((item) => item.name === property.name);
      if (store.branch.pending) return { property, verdict, status: "pending" };
      // Several events can have the same time, and the verdict may belong to one that is still to come.
      return { property, verdict, status: chipStatus(property, verdict, verdict?.event > event ? us - 1 : us) };
    });
  }

  function chip({ property, verdict, status }, looks = "") {
    return h(doc, "button", {
      class: `dslab-chip ds-chip is-${status} ${looks}`, type: "button", "data-property": property.name, "data-status": STATUS_NAMES[status],
      title: `The property “${property.title}”`,
      "data-mark": markOfStatus(status), "aria-pressed": String(chosen() === property.name), onclick: () => activate(property.name),
    }, chipFace(doc, status === "reached" ? "past" : status, property.title, status === "violated" || status === "reached" ? ` at ${clockText(verdict.time_us)} s` : ""));
  }

  function banner(first, items) {
    const breaksUs = comingFailureUs(items);
    const others = items.filter(({ status }) => status === "violated").length - 1;
    return [
      failsOnlyCheck(ctx, items) && failureChip(doc, spec.failure),
      breaksUs !== null && h(doc, "span", { class: "ds-chip ds-chip-ahead" }, icon(doc, "next"), h(doc, "span", {}, h(doc, "b", {}, `Breaks at ${clockText(breaksUs)} s.`), " Press play.")),
      first && chip(first, "ds-banner"),
      others > 0 && h(doc, "button", {
        class: "ds-chip ds-banner ds-chip-broken", type: "button", "data-control": "broken", "aria-label": `${others} more broken: show all properties`, onclick: () => ctx.showTab("properties"),
      }, `${others} more`),
    ].filter(Boolean);
  }

  /** The broken ones come first. That of the banner is only named here. */
  function listing(first, items) {
    const rest = items.filter((item) => item !== first).sort((a, b) => Number(b.status === "violated") - Number(a.status === "violated"));
    return [...(first ? [h(doc, "span", { class: "ds-chip ds-chip-named" }, chipFace(doc, "violated", first.property.title))] : []), ...rest.map((item) => chip(item))];
  }

  /** When the run with which the lab opened first breaks a property, if that lies ahead. Predictions and the reader's own experiments keep their outcome. */
  function comingFailureUs(items) {
    const actions = JSON.stringify(store.branch.actions ?? []);
    openingActions ??= actions;
    if (spec.predict || actions !== openingActions || items.some(({ status }) => status === "violated")) return null;
    const times = items.filter(({ verdict }) => verdict?.status === "violated").map(({ verdict }) => verdict.time_us);
    return times.length ? Math.min(...times) : null;
  }

  const isAhead = (verdict) => verdict?.time_us > store.cursor.time_us;
  const chosen = () => (store.selection?.kind === "property" ? store.selection.id : null);

  function activate(name) {
    const { verdict, status, property } = statuses().find((item) => item.property.name === name);
    if (chosen() === name && status !== "violated") return ctx.select(null);
    ctx.select({ kind: "property", id: name });
    if (property.consistency && ctx.hasTab?.("history")) ctx.showTab("history");
    if (status === "violated") {
      ctx.seek({ event: verdict.event });
      ctx.say(plainText(verdict.text));
    } else ctx.say(`${property.sentence} ${statusSentence(property, status, verdict)}.`);
  }

  const violationKey = (item) => item && `${store.round} ${store.branch.id} ${item.property.name} ${item.verdict.event}`;

  function draw() {
    const items = statuses();
    const [first] = items.filter((item) => item.status === "violated").sort((a, b) => a.verdict.event - b.verdict.event);
    const subject = items.find((item) => item.property.name === chosen()) ?? (violationKey(first) === explained ? undefined : first);
    const look = JSON.stringify([failsOnlyCheck(ctx, items), isAhead(subject?.verdict), items.map((item) => [item.property, item.status, item.verdict?.time_us]), comingFailureUs(items), chosen(), store.branch.id, store.causalOnly, subject?.verdict, minimiser.job(), store.locked]);
    if (look === shown) return;
    shown = look;
    const focused = /** @type {HTMLElement} */ (doc.activeElement);
    const places = [el, list, bar];
    const { property, control } = places.some((place) => place.contains(focused)) ? focused.dataset : /** @type {DOMStringMap} */ ({});
    el.replaceChildren(...banner(first, items));
    list.replaceChildren(...listing(first, items));
    drawBar(subject, subject === first);
    const buttons = places.flatMap((place) => [...place.querySelectorAll("button")]);
    if (property || control) buttons.find(({ dataset }) => dataset.property === property && dataset.control === control)?.focus();
  }

  function drawBar(item, hasBanner) {
    bar.hidden = !item;
    bar.classList.toggle("is-chosen", Boolean(chosen()));
    if (!item) return;
    const closer = h(doc, "button", { class: "ds-btn ds-put-away", type: "button", "aria-label": "Close the explanation", onclick: () => putAway(item) }, icon(doc, "cross"));
    const { property, verdict, status } = item;
    if (status !== "violated") {
      bar.replaceChildren(h(doc, "p", {}, h(doc, "b", {}, `“${property.sentence}”`), ` ${statusSentence(property, status, verdict)}${status === "unknown" ? whyUnjudged(property, verdict) : ""}.`), closer);
      return;
    }
    bar.replaceChildren(
      h(doc, "p", {}, !hasBanner && `Broken property: “${property.title}”. `, isAhead(verdict) && `Later, at ${clockText(verdict.time_us)} s: `,
        h(doc, "b", {}, markup(doc, asSentence(verdict.text))), " ", expectedWords(doc, verdict)),
      verdict.assumption ? h(doc, "p", { class: "ds-assumption" }, markup(doc, verdict.assumption)) : "",
      h(doc, "button", { class: "ds-btn ds-lab ds-out", type: "button", "data-control": "violation", onclick: () => activate(property.name) }, `Go to ${clockText(verdict.time_us)} s`),
      h(doc, "button", { class: "ds-btn ds-lab ds-out", type: "button", "data-control": "causal", "aria-pressed": String(Boolean(store.causalOnly)), onclick: toggleCausal }, "Causal past only"),
      ...minimiser.controls(property.name), closer);
  }

  function putAway(item) {
    if (item.status === "violated") explained = violationKey(item);
    ctx.select(null);
    [...el.children, ...list.children].find((each) => each.getAttribute("data-property") === item.property.name)?.focus();
  }

  /** False if no property is broken. */
  function focusBanner() {
    const button = el.querySelector("button");
    button?.focus();
    return Boolean(button);
  }

  function toggleCausal() {
    store.causalOnly = !store.causalOnly;
    const name = chosen() ?? statuses().find((item) => item.status === "violated").property.name;
    ctx.select({ kind: "property", id: name });
    draw();
    bar.querySelector("[aria-pressed]").focus();
  }

  const view = { el: list, update() {}, idle: () => !listed().length, focus: () => list.querySelector("button")?.focus() };
  return { el, bar, view, update: draw, focusBanner };
}

const STATUS_NAMES = { held: "held", reached: "reached", violated: "violated", unknown: "not evaluable", waiting: "not yet", pending: "not judged yet" };

function expectedWords(doc, { expected, found }) {
  if (!expected && !found) return [];
  return ["Expected ", ...markup(doc, expected ?? "nothing"), ", found ", ...markup(doc, found ?? "nothing"), "."];
}
