// Predict first: the question that keeps the run locked until an answer is recorded, then the answer beside the outcome.
import { h, icon, markup, setText } from "../shared/format.js";
import { OWN_KEYS } from "../shared/host.js";
/** @import { Context } from "../shared/context.js" */

// For confidence 1 to 3: on its button, after the answer, and before the count.
const CONFIDENCE = [["A guess", "It was a guess.", "When you guessed"], ["Fairly sure", "You were fairly sure.", "When fairly sure"], ["Certain", "You were certain.", "When certain"]];
const CODE_OR_STRESS = /(`[^`]*`|\B\*\b[^*`]+\b\*\B)/;

/** An author's text, which may also stress *words*. */
function authorsText(doc, text) {
  return text.split(CODE_OR_STRESS).flatMap((piece, i) => (i % 2 && piece[0] === "*" ? h(doc, "em", {}, piece.slice(1, -1)) : markup(doc, piece)));
}

export function questionButton(doc, text, onclick, attrs = {}) {
  return h(doc, "button", { ...OWN_KEYS, type: "button", class: "ds-btn ds-lab ds-out", onclick, ...attrs }, text);
}

/** The reply to the student's own choice, then the right answer, then how often such confidence was right. */
function outcomeRows(doc, said, feedback, confidence) {
  const row = (right, head, ...rest) => h(doc, "div", { class: "ds-reply" }, icon(doc, right ? "check" : "cross"), h(doc, "div", {}, h(doc, "b", {}, head), " ", rest));
  const reason = (text) => h(doc, "p", {}, authorsText(doc, text ?? ""), " ");
  const [right, of] = feedback.count ?? [];
  return [
    row(feedback.right, feedback.right ? "As you predicted." : "Not as you predicted.", said, reason(feedback.text)),
    !feedback.right && row(true, [h(doc, "span", { class: "ds-vh" }, "The right answer: "), ...authorsText(doc, feedback.answer_text)], reason(feedback.answer_reason)),
    of && h(doc, "p", { class: "ds-how-often" }, h(doc, "span", {}, Array.from({ length: of }, (_, i) => h(doc, "i", { class: i < right ? "is-on" : null }))),
      `${CONFIDENCE[confidence - 1][2]}, you were right ${right} out of ${of} times.`),
  ].filter(Boolean);
}

/**
 * @param {Pick<Context, "doc" | "store" | "spec" | "uid" | "say" | "noKernel" | "command">} ctx
 * @param {object} [host]
 * @param {() => void} [host.focusPlay] a widget without it has no time, and shows the outcome as soon as Python has the answer
 * @param {HTMLElement} [host.link] follows the right answer's reason, in its line
 * @param {HTMLElement} [host.afterwards] stands under the outcome
 */
export function createPredict(ctx, { focusPlay, link, afterwards } = {}) {
  const { doc, spec } = ctx;
  const { predict } = spec;
  const el = h(doc, "section", { class: "ds-predict", "aria-label": "Prediction", hidden: !predict });
  if (!predict) return { el, update() {} };
  const id = ctx.uid("predict");
  const disabled = Boolean(ctx.noKernel);
  const options = predict.options.map(({ id: value, text }) => h(doc, "label", { class: "ds-check" },
    h(doc, "input", { ...OWN_KEYS, type: "radio", name: id, value, disabled }), h(doc, "span", {}, authorsText(doc, text))));
  const sure = CONFIDENCE.map(([text], i) => questionButton(doc, text, () => record(i + 1), { disabled }));
  const hint = h(doc, "b", { role: "alert" });
  const form = h(doc, "form", { onchange: () => setText(hint, ""), onsubmit: (event) => event.preventDefault() },
    h(doc, "div", { role: "radiogroup", "aria-labelledby": id, onkeydown: onEnter }, options),
    h(doc, "p", { id: `${id}-sure` }, disabled ? `You cannot answer here: ${ctx.noKernel}.` : `How sure are you? Choosing ${focusPlay ? "unlocks Play" : "shows what happens"}.`),
    h(doc, "div", { class: "ds-answers", role: "group", "aria-labelledby": `${id}-sure` }, sure, hint));
  const outcome = h(doc, "div", { class: "ds-outcome", hidden: true });
  el.append(h(doc, "p", { class: "ds-question", id }, authorsText(doc, predict.question)), form, outcome);
  let shown = "";
  let changing = false;
  let told = false;

  function onEnter(event) {
    if (event.key !== "Enter") return;
    event.preventDefault();
    sure[0].focus();
  }

  async function record(confidence) {
    const choice = form.querySelector(":checked")?.value;
    if (choice === undefined) {
      setText(hint, "Choose an answer first.");
      form.querySelector("input").focus();
    } else if (await ctx.command("answer", { choice, confidence, ...(changing && { change: true }) })) {
      changing = false;
      update();
      focusPlay?.();
      ctx.say("Your answer has been recorded.");
    }
  }

  function change() {
    changing = true;
    update();
    const given = [...form.querySelectorAll("input")].find(({ value }) => value === ctx.store.answer.choice);
    given.checked = true;
    given.focus();
  }

  function update() {
    const { answer, feedback, asking, knownUs, playing } = ctx.store;
    const option = predict.options.find((each) => each.id === answer?.choice);
    const changeable = Boolean(focusPlay) && asking && !(ctx.noKernel || feedback?.played || playing > 0 || knownUs > spec.start_us);
    const result = !asking && !answer?.change && feedback;      // after a change, the reply to the old choice may still be here
    changing &&= changeable;
    const look = JSON.stringify([option, answer?.confidence, result && [result.text, result.count], changeable, changing]);
    if (look === shown) return;
    shown = look;
    form.hidden = Boolean(option) && !changing;
    outcome.hidden = !form.hidden;
    if (!option) return;
    const said = h(doc, "p", { class: result ? "ds-quiet" : null }, "You said: ", authorsText(doc, option.text.replace(/([^.!?”])$/, "$1.")), ` ${CONFIDENCE[answer.confidence - 1]?.[1] ?? ""} `);
    if (!result) {
      const next = h(doc, "p", { class: "ds-quiet" }, asking ? "Keep playing to see what happens." : "The kernel has not responded yet.");
      outcome.replaceChildren(said, next, changeable ? questionButton(doc, "Change", change) : "");
      return;
    }
    const rows = outcomeRows(doc, said, result, answer.confidence);
    const spoken = rows.map((row) => row.textContent).join("");
    outcome.replaceChildren(...rows, afterwards ?? "");
    if (link) [...outcome.querySelectorAll(".ds-reply p")].at(-1).append(link);
    // After the caption of the same moment, which would take its place.
    if (!told) doc.defaultView.queueMicrotask(() => ctx.say(spoken));
    told = true;
  }

  return { el, update };
}
