// Shows a form of practice questions one at a time, with or without a clock. exam.js keeps and checks the answers.
import { all, attach, markQuestion, writtenIn } from "./exam.js";
import { remembered } from "./scores.js";

const answeredParts = (section) => all(section, "fieldset").map((part) => writtenIn(part) !== "");

/** The sign on a question's button, and the same in words. */
function standing(section) {
  const { first, points } = section.dataset;
  if (first === undefined) return answeredParts(section).every(Boolean) ? ["•", "answered"] : ["", "open"];
  if (Number(first) > Number(points) - 0.001) return ["✓", "right"];
  return Number(first) ? ["◐", "partly right"] : ["✗", "wrong"];
}

export class Questions {
  /** @param {(question: string, topic: string, percent: number) => void} onFirstTry */
  constructor(form, timed, onFirstTry) {
    this.form = form;
    this.timed = timed;
    this.onFirstTry = onFirstTry;
    this.code = form.dataset.code.split("/")[0];
    this.sections = all(form, "section");
    this.state = remembered(form.dataset.code);
    this.index = 0;
    this.warned = false;
    attach(form);
    const { index, started, finished } = this.state.get();
    if (timed && !started) this.state.update({ started: Date.now() });
    this.running = timed && !finished;
    this.restoreMarks();
    form.addEventListener("input", () => this.draw());
    form.addEventListener("click", () => this.readFirstTries(), { capture: true });
    form.addEventListener("click", ({ target }) => {
      if (["check", "reveal"].includes(target.dataset.do)) this.checked(target.closest("section"));
    });
    this.show(this.sections[index] ? index : 0);
  }

  /** Takes over the stored first tries, which another tab may have made. */
  readFirstTries() {
    const { firstByPart } = this.state.get();
    for (const { dataset } of all(this.form, "fieldset")) {
      if (firstByPart?.[dataset.part] !== undefined) dataset.first = firstByPart[dataset.part];
    }
  }

  /** Marks what was marked at the last visit. Earlier editions stored only `first`, the points of whole questions. */
  restoreMarks() {
    const { first } = this.state.get();
    this.readFirstTries();
    for (const [i, section] of this.sections.entries()) {
      const isFinished = first?.[i] !== undefined;
      if (isFinished) section.dataset.first = first[i];
      if (isFinished || section.querySelector("[data-first]")) markQuestion(section, () => isFinished);
    }
  }

  show(index) {
    this.index = index;
    this.warned = false;
    this.state.update({ index });
    this.draw();
  }

  /** Notes the first try at each part, and at a finished question. One that a timed exam left empty says nothing about its topic. */
  checked(section) {
    const index = this.sections.indexOf(section), { first, points, topic } = section.dataset;
    const earlier = this.state.get();
    const tries = all(section, "[data-first]").map(({ dataset }) => [dataset.part, dataset.first]);
    this.state.update({ firstByPart: { ...Object.fromEntries(tries), ...earlier.firstByPart } });
    if (first !== undefined && earlier.first?.[index] === undefined) {
      this.state.update({ first: { ...earlier.first, [index]: first } });
      if (!this.timed || answeredParts(section).some(Boolean)) {
        this.onFirstTry(`${this.code}-${index}`, topic, Math.round(100 * first / points));
      }
    }
    this.draw();
  }

  /** Ends a timed exam and checks it. If answers are missing, the first call only says so. */
  finish() {
    if (!this.warned && !this.sections.flatMap(answeredParts).every(Boolean)) {
      this.warned = true;
      this.draw();
      return;
    }
    this.running = false;
    this.state.update({ finished: Date.now() });
    for (const section of this.sections) {
      markQuestion(section, () => true);
      this.checked(section);
    }
    this.show(0);
  }

  draw() {
    this.form.classList.toggle("running", this.running);
    this.form.querySelector('[data-do="start"]').hidden = !this.timed || this.running;
    for (const [i, button] of all(this.form, ".numbers button").entries()) {
      const [sign, words] = standing(this.sections[i]);
      this.sections[i].classList.toggle("other", i !== this.index);
      button.textContent = `${i + 1}${sign}`;
      button.title = `Question ${i + 1}: ${words}`;
      button.setAttribute("aria-label", button.title);
      button.setAttribute("aria-current", String(i === this.index));
    }
    this.tick();
  }

  /** Draws the clock, and what a running exam has to say. */
  tick() {
    if (!this.timed) return;
    const { started, finished } = this.state.get();
    const used = Math.floor(((finished ?? Date.now()) - started) / 1000), left = Math.max(0, 60 * this.form.dataset.minutes - used);
    const clock = (seconds) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
    this.form.querySelector(".clock").textContent = this.running ? `${clock(left)} left` : `${clock(used)} used`;
    this.form.classList.toggle("late", !left);
    if (!this.running) return;
    let news = left ? "" : "Your time is up. Press “Finish the exam” to see your points.";
    if (this.warned) news = "Some answers are missing. To finish without them, press “Finish the exam” again.";
    const line = this.form.querySelector(".total");
    if (line.textContent !== news) line.textContent = news;
  }
}
