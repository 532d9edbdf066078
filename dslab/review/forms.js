// The controls with which a student answers each kind of question in Review. questions.py describes the answers.
import { Questions } from "../exams/static/questions.js";
import { prose } from "../widgets/static/proof/prose.js";
import { linePicker } from "../widgets/static/proof/question.js";
import { h } from "../widgets/static/shared/format.js";

/**
 * @callback Form Returns the controls, and a function that shows the judged answer in them, even after a reload.
 * @param {Document} doc
 * @param {any} page
 * @param {(answer: any, confidence?: number) => void} submit
 * @returns {{el: HTMLElement, lock: (answer: any) => void}}
 */

const HOW_SURE = ["A guess", "Fairly sure", "Certain"];

/** @param {HTMLElement} form */
function lockControls(form) {
  for (const input of form.querySelectorAll("input")) input.disabled = true;
  form.querySelector(".buttons")?.remove();
}

/**
 * Gives Enter in a form's fields its meaning. In JupyterLab, it does not submit the form.
 * @param {HTMLElement[]} inputs
 * @param {() => void} act
 */
function onEnterIn(inputs, act) {
  for (const input of inputs) {
    input.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || event.shiftKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      act();
    });
  }
}

/** @type {Record<string, Form>} */
export const FORMS = {
  prediction: (doc, { question, options }, submit) => {
    const inputs = options.map(({ id }) =>
      h(doc, "input", { type: "radio", name: "choice", value: id, required: true }),
    );
    const labels = options.map(({ text }, index) =>
      h(doc, "label", { class: "option" }, inputs[index], h(doc, "span", {}, prose(doc, text))),
    );
    const buttons = HOW_SURE.map((label, index) => h(doc, "button", { value: String(index + 1) }, label));
    const choices = h(doc, "fieldset", {}, h(doc, "legend", {}, prose(doc, question)), labels);
    const el = h(doc, "form", {}, choices, h(doc, "p", { class: "buttons" }, "How sure are you?", buttons));
    onEnterIn(inputs, () => buttons[0].focus());
    el.addEventListener("submit", (event) => {
      event.preventDefault();
      const confidence = Number(event.submitter.getAttribute("value"));
      submit(inputs.find((input) => input.checked).value, confidence);
    });
    /** @param {string} answer */
    const lock = (answer) => {
      for (const input of inputs) input.checked = input.value === answer;
      lockControls(el);
    };
    return { el, lock };
  },

  line: (doc, { lines }, submit) => {
    const { card, show } = linePicker(doc, lines, "Your first pick counts.", submit);
    return { el: card, lock: show };
  },

  problem: (doc, { prompts }, submit) => {
    const inputs = prompts.map(() => h(doc, "input", { type: "text", autocomplete: "off", spellcheck: "false" }));
    const labels = prompts.map((prompt, index) =>
      h(doc, "label", { class: "typed" }, h(doc, "b", {}, `${index + 1}. `), prose(doc, prompt), inputs[index]),
    );
    const giveUp = h(doc, "button", { type: "button", onclick: () => submit(null) }, "I don't know");
    const checkFields = () => submit(inputs.map((input) => input.value));
    const checkButton = h(doc, "button", { type: "button", onclick: checkFields }, "Check");
    const el = h(doc, "div", {}, labels, h(doc, "p", { class: "buttons" }, checkButton, giveUp));
    onEnterIn(inputs, checkFields);
    /** @param {string[] | null} answer */
    const lock = (answer) => {
      for (const [index, text] of (answer ?? []).entries()) inputs[index].value = text;
      lockControls(el);
    };
    return { el, lock };
  },

  fresh: (doc, { form }, submit) => {
    const el = h(doc, "div", { class: "dr-fresh" });
    el.innerHTML = form;
    const questions = el.querySelector("form");
    questions.classList.remove("dslab-exam"); // or it would not inherit the colours of a dark theme
    new Questions(questions, false, (question, _topic, percent) => submit({ question, percent }));
    return { el, lock: () => {} }; // the form keeps its own answers
  },
};
