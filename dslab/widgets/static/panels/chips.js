// Properties: a red sentence on what went wrong, a view that lists them all, and the bar that explains a chosen one.
import { checkedFailureUs, isAtCheckedFailure, isCheckedRun } from "../shared/checked.js";
import { clockText, h, icon, markup, plainText } from "../shared/format.js";
import { isPresentFailure } from "../time/story.js";
import { chipFace, chipIcon } from "./chipface.js";
import { createMinimiser } from "./minimise.js";
/** @import { Context } from "../shared/context.js" */

/** Before a verb, a word such as "a" is a value and not an article. */
const ORDINARY_FIRST_WORD = /^(?:the|an?|no|one|two|both|page|delivery|your|line) (?!(?:is|was|has|and) )/;

/** A violation's text is written to follow a colon. Its first word may be a name or a value, which keeps its case. */
export const asSentence = (text) => text.replace(ORDINARY_FIRST_WORD, (word) => word[0].toUpperCase() + word.slice(1)).replace(/[.!?]?$/, ".");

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
  if (kind === "after faults" && status === "waiting") return verdict.status === "not yet" ? `This is undecided: ${verdict.text}` : "This is judged at the end of the run";
  return status === "reached" ? `This was reached at ${clockText(verdict.time_us)} s. It need not remain true` : CHIP_SENTENCES[status];
}

/** The reason that follows "This cannot be judged", which a verdict's own text may begin with, too. */
function whyUnjudged({ name }, verdict) {
  return verdict?.text ? `: ${verdict.text.replace(`${name} cannot be judged, because `, "")}` : "";
}

/** A check can fail a run in which none of the lab's properties breaks, as when a request gets no reply. */
function failsOnlyCheck({ spec, store }, items) {
  return isCheckedRun(store, spec) && !items.some(({ verdict }) => verdict?.status === "violated");
}

/** Where a calm lab opens, it tells the failure that the check reports, whatever else goes wrong in the run. */
function tellsOnlyCheck({ spec, store }) {
  return Boolean(store.calm) && isAtCheckedFailure(store, spec) && !spec.failure.is_property;
}

/** The line that the check marks. A click shows it in the tab Code, with its values. */
function ownLine({ doc, spec, noKernel, showCode }) {
  const [{ file, line, event }] = spec.hint.places;
  return h(doc, "button", {
    class: "ds-own-line", type: "button", "data-control": "own-line", disabled: Boolean(noKernel),
    title: "Show this line with its values.", onclick: () => showCode({ about: "place", file, line, event }),
  }, h(doc, "span", {}, `Look at your line ${line}: `), h(doc, "code", { class: "ds-mono" }, spec.own_line));
}

/** Whether the cursor has reached the moment from which the check's failure is true, or the last event, at which play stops. */
function hasCheckFailed({ store, spec }) {
  return Boolean(spec.failure) && store.cursor.time_us >= Math.min(checkedFailureUs(spec), store.trace.endUs);
}

/** A stall is measured when the run ends, so at the last event before that, its sentence bears its time. */
function checkedFailureTime({ store, spec }) {
  const isAhead = Boolean(spec.failure) && store.cursor.time_us < checkedFailureUs(spec);
  return isAhead ? `At ${clockText(checkedFailureUs(spec))} s: ` : "";
}

/** Whether play has gone on from the wrong decision to its harm. */
function isAtHarm({ store, spec }) {
  const harm = spec.failure?.harm;
  return Boolean(harm) && !isAtCheckedFailure(store, spec) && hasCheckFailed({ store, spec }) && store.cursor.event >= harm.event;
}

/** Under a failed check, names the student's line, or connects the harm to the wrong decision. */
function aroundFailure(ctx, failure) {
  const { doc, store, spec } = ctx;
  if (!isCheckedRun(store, spec)) return failure;
  return [
    ...failure,
    isAtHarm(ctx) && h(doc, "p", { class: "ds-harm-link" }, spec.failure.harm.link),
    store.calm && spec.own_line && isAtCheckedFailure(store, spec) && ownLine(ctx),
  ].filter(Boolean);
}

function failureChip(doc, { title, text }, when = "") {
  return h(doc, "span", { class: "ds-chip ds-banner is-violated ds-chip-failure", title: "See the check's feedback for details." }, h(doc, "span", { class: "ds-disc" }, chipIcon(doc, "violated")),
    h(doc, "span", { class: "ds-failure" }, title && `The check “${title}” fails. `, when && h(doc, "time", {}, when), text ? markup(doc, asSentence(text)) : "The check fails."));
}

/** The lab of a stall opens where progress ended, long before the verdict. */
function comingFailureChip(doc, breaksUs, stalledUs, what = "Breaks") {
  const [news, more] = stalledUs < breaksUs
    ? [`Stalls at ${clockText(stalledUs)} s.`, ` The goal is still unmet at ${clockText(breaksUs)} s.`]
    : [`${what} at ${clockText(breaksUs)} s.`, " Press play."];
  return h(doc, "span", { class: "ds-chip ds-chip-ahead" }, icon(doc, "next"), h(doc, "span", {}, h(doc, "b", {}, news), more));
}

/** The failure that only the check finds, or else when it will come. */
function checkChip(ctx) {
  const { doc, spec } = ctx;
  if (hasCheckFailed(ctx)) return failureChip(doc, { ...spec.failure, ...spec.failure.harm }, checkedFailureTime(ctx));
  const { title } = spec.failure;
  return comingFailureChip(doc, checkedFailureUs(spec), undefined, title ? `The check “${title}” fails` : undefined);
}

/** In a calm lab, a violation that the picture does not show must not outshout the sentence about the picture. */
const isQuiet = (store, failure) => Boolean(store.calm && failure) && !isPresentFailure(store, failure.verdict);

function quietLink({ doc, store }, { property, verdict }, activate) {
  const tense = verdict.event < store.cursor.event ? "was" : "will be";
  return h(doc, "button", {
    class: "dslab-chip ds-chip ds-chip-elsewhen", type: "button", "data-property": property.name, "data-status": STATUS_NAMES.violated,
    title: "Go to the violation", onclick: () => activate(property.name),
  }, h(doc, "span", { class: "ds-disc" }, chipIcon(doc, "violated")), `“${property.title}” ${tense} violated at ${clockText(verdict.time_us)} s`);
}

/** @param {Context} ctx */
export function createChips(ctx) {
  const { doc, store, spec } = ctx;
  const el = h(doc, "div", { class: "ds-chips", role: "group", "aria-label": "Property alerts" });
  const list = h(doc, "div", { class: "ds-chip-list", role: "group", "aria-label": "Properties" });
  const bar = h(doc, "div", { class: "ds-bar-violation", role: "group", "aria-label": "About this property", hidden: true });
  const seen = new Map();        // for each branch, the furthest time and event
  const minimiser = createMinimiser(ctx, bar, draw);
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

  function chip({ property, verdict, status }, isBanner = false) {
    const when = status === "violated" || status === "reached" ? ` at ${clockText(verdict.time_us)} s` : "";
    return h(doc, "button", {
      class: `dslab-chip ds-chip is-${status} ${isBanner ? "ds-banner" : ""}`, type: "button", "data-property": property.name, "data-status": STATUS_NAMES[status],
      title: `The property “${property.title}”`,
      "data-mark": markOfStatus(status), "aria-pressed": String(chosen() === property.name), onclick: () => activate(property.name),
    }, isBanner ? failureFace(doc, verdict, failureTime(verdict, store.cursor)) : chipFace(doc, status === "reached" ? "past" : status, property.title, when));
  }

  function banner(first, items) {
    if (tellsOnlyCheck(ctx)) return [failureChip(doc, { ...spec.failure, title: null })];
    if (isQuiet(store, first)) return [quietLink(ctx, first, activate)];
    const breaksUs = comingFailureUs(items);
    const others = items.filter(({ status }) => status === "violated").length - 1;
    return [
      failsOnlyCheck(ctx, items) && checkChip(ctx),
      breaksUs !== null && comingFailureChip(doc, breaksUs, spec.stalled_us),
      first && chip(first, true),
      others > 0 && h(doc, "button", {
        class: "ds-chip ds-banner ds-chip-broken", type: "button", "data-control": "broken", "aria-label": `${others} more violated: show all properties`, onclick: () => ctx.showTab("properties"),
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
    if (spec.predict || store.onSlide || actions !== openingActions || items.some(({ status }) => status === "violated")) return null;
    const times = items.filter(({ verdict }) => verdict?.status === "violated").map(({ verdict }) => verdict.time_us);
    return times.length ? Math.min(...times) : null;
  }

  const chosen = () => (store.selection?.kind === "property" ? store.selection.id : null);

  function activate(name) {
    const { verdict, status, property } = statuses().find((item) => item.property.name === name);
    if (chosen() === name && status !== "violated") return ctx.select(null);
    ctx.select({ kind: "property", id: name });
    if (property.consistency && ctx.hasTab?.("history")) ctx.showTab("history");
    if (status === "violated") {
      seekFailure(ctx, verdict);
      ctx.say(plainText(verdict.text));
    } else ctx.say(`${property.sentence} ${statusSentence(property, status, verdict)}.`);
  }

  function draw() {
    const items = statuses();
    const first = toldFailure(items, store, chosen());
    const subject = items.find((item) => item.property.name === chosen());
    const look = JSON.stringify([failsOnlyCheck(ctx, items), hasCheckFailed(ctx), checkedFailureTime(ctx), isAtHarm(ctx), store.calm, isAtCheckedFailure(store, spec), isCheckedRun(store, spec), ctx.noKernel, first && [first.verdict, isQuiet(store, first), failureTime(first.verdict, store.cursor)], items.map((item) => [item.property, item.status, item.verdict?.time_us]), comingFailureUs(items), chosen(), store.branch.id, store.causalOnly, subject?.verdict, minimiser.job(), store.locked]);
    if (look === shown) return;
    shown = look;
    const focused = /** @type {HTMLElement} */ (doc.activeElement);
    const places = [el, list, bar];
    const { property, control } = places.some((place) => place.contains(focused)) ? focused.dataset : /** @type {DOMStringMap} */ ({});
    el.replaceChildren(...aroundFailure(ctx, banner(first, items)));
    list.replaceChildren(...listing(first, items));
    drawBar(subject, first);
    const buttons = places.flatMap((place) => [...place.querySelectorAll("button")]);
    if (property || control) buttons.find(({ dataset }) => dataset.property === property && dataset.control === control)?.focus();
  }

  /** Only the details of a failed check open the bar by themselves, for its tools. */
  function drawBar(subject, failure) {
    const report = failure ? minimiser.report() : [];
    const isDebugged = spec.failure && !store.calm && failure && (!subject || subject === failure);
    const asked = subject ?? (report.length ? failure : null);
    const { assumption, excused } = (isDebugged ? failure : subject)?.verdict ?? {};
    bar.replaceChildren(...[
      subject && aboutProperty(doc, subject),
      assumption && (isDebugged || subject === failure) && h(doc, "p", { class: "ds-assumption" }, markup(doc, assumption), isDebugged && excused && " The code is therefore not necessarily wrong."),
      ...(isDebugged && !minimiser.job()?.running ? tools().map((tool) => toolButton(ctx, tool)) : []),
      ...report,
      asked && h(doc, "button", { class: "ds-btn ds-put-away", type: "button", "aria-label": "Close the explanation", onclick: () => putAway(asked) }, icon(doc, "cross")),
    ].filter(Boolean));
    bar.hidden = !bar.firstChild;
    bar.classList.toggle("is-chosen", Boolean(asked));
  }

  /**
   * The tools for debugging the failure of the banner; none without one.
   * @returns {import("../lab/menu.js").MenuItem[]}
   */
  function tools() {
    const failure = toldFailure(statuses(), store, chosen());
    if (!failure) return [];
    const { property: { name }, verdict } = failure;
    return [
      { name: "violation", label: "Go to the failure", run: () => seekFailure(ctx, verdict) },
      { name: "causal", label: "Causal past only", checked: Boolean(store.causalOnly), run: () => toggleCausal(name) },
      minimiser.item(name),
    ];
  }

  function putAway(item) {
    minimiser.forget();
    ctx.select(null);
    [...el.children, ...list.children].find((each) => each.getAttribute("data-property") === item.property.name)?.focus();
  }

  /** False if no property is broken. */
  function focusBanner() {
    const button = el.querySelector("button");
    button?.focus();
    return Boolean(button);
  }

  function toggleCausal(name) {
    store.causalOnly = !store.causalOnly;
    ctx.select({ kind: "property", id: name });
    if (store.causalOnly) ctx.showTab("spacetime");
  }

  const view = { el: list, update() {}, idle: () => !listed().length, focus: () => list.querySelector("button")?.focus() };
  return { el, bar, view, update: draw, focusBanner, tools };
}

const STATUS_NAMES = { held: "held", reached: "reached", violated: "violated", unknown: "not evaluable", waiting: "not yet", pending: "not judged yet" };

/** A failure's sentence is in the present tense, so it bears its time unless the picture shows that event. */
function failureTime({ event, time_us }, cursor) {
  if (event === cursor.event) return "";
  if (event < cursor.event && time_us === cursor.time_us) return "Just before: ";
  return `${event > cursor.event ? "Later, at" : "At"} ${clockText(time_us)} s: `;
}

/**
 * The failure that the banner tells: the chosen one, the latest up to the cursor, or the next that the reader has seen.
 * A choice that has become a quiet link must not hide a failure that the picture shows.
 */
function toldFailure(items, store, chosenName) {
  const broken = items.filter(({ status }) => status === "violated").sort((a, b) => a.verdict.event - b.verdict.event);
  const latest = broken.findLast(({ verdict }) => verdict.event <= store.cursor.event) ?? broken[0];
  const chosen = broken.find((item) => item.property.name === chosenName && !isQuiet(store, item));
  return chosen ?? broken.find(({ verdict }) => verdict.event === latest.verdict.event);
}

export function failureFace(doc, { text }, when) {
  return [h(doc, "span", { class: "ds-disc" }, chipIcon(doc, "violated")), h(doc, "span", { class: "ds-vh" }, "Violated: "),
    h(doc, "span", { class: "ds-failure" }, when && h(doc, "time", {}, when), markup(doc, asSentence(text)))];
}

/** What a property asks for. What broke it is in the banner. */
function aboutProperty(doc, { property, verdict, status }) {
  if (status === "violated") return h(doc, "p", {}, h(doc, "b", {}, `This violates “${property.title}”. `), property.sentence && `The property states: “${property.sentence}” `, expectedWords(doc, verdict));
  return h(doc, "p", {}, h(doc, "b", {}, `“${property.sentence}”`), ` ${statusSentence(property, status, verdict)}${status === "unknown" ? whyUnjudged(property, verdict) : ""}.`);
}

/**
 * @param {Context} ctx
 * @param {import("../lab/menu.js").MenuItem} tool
 */
function toolButton({ doc, notice }, { name, label, run, checked, disabled }) {
  const refusal = disabled && `${label} unavailable: ${disabled}`;
  return h(doc, "button", {
    class: "ds-btn ds-lab ds-out", type: "button", "data-control": name, "aria-pressed": checked?.toString(),
    "aria-disabled": refusal && "true", "aria-label": refusal, title: disabled, onclick: () => (refusal ? notice(`${refusal}.`) : run()),
  }, label);
}

function expectedWords(doc, { expected, found }) {
  if (!expected && !found) return [];
  return ["Expected ", ...markup(doc, expected ?? "nothing"), ", found ", ...markup(doc, found ?? "nothing"), "."];
}

/** Goes to the event that broke a property, or to the later moment at which its deadline ran out. */
function seekFailure(ctx, { event, time_us }) {
  ctx.seek(time_us > ctx.store.trace.time(event) ? { us: time_us } : { event });
}
