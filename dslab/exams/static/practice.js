// The views of practice: the given questions, an extra question, the topics, and a timed exam. ../practice.py draws new questions.
import { reachPython } from "../../widgets/static/shared/kernel.js";
import { holdControlKeys, linkToNotebook, scrollToTop, watchTheme } from "../../widgets/static/shared/host.js";
import { all } from "./exam.js";
import { Questions } from "./questions.js";
import { attachListings } from "./quiz.js";
import { remembered, Scores, WEAK_BELOW } from "./scores.js";

/** @typedef {{send: (message: object) => void, link: (anchor: HTMLAnchorElement, path: string, fragment: string) => void}} Host */

const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const newSeed = () => Math.random().toString(36).slice(2);

export class Practice {
  /** @param {Host} [host] The notebook. A page without one has only its own questions. */
  constructor(root, host) {
    this.root = root;
    this.host = host;
    this.topics = JSON.parse(root.dataset.topics);
    this.isQuiz = root.dataset.kind === "quiz"; // on the student's own code, so it has no topics, lessons or scores
    this.scores = new Scores();
    this.blank = this.box("set").innerHTML;
    const { code } = root.querySelector("form").dataset;
    this.place = remembered(code);
    this.requests = remembered(host ? root.dataset.kind : `page-${code}`); // by view: what gives its questions again
    /** @type {Record<string, Questions>} */
    this.questions = {};
    this.view = "set";
    this.awaited = null;
    this.ended = "";
    root.classList.toggle("standalone", !host);
    root.addEventListener("click", ({ target }) => this.act(target));
    attachListings(root);
    this.timer = setInterval(() => this.questions.timed?.tick(), 1000);
    const { view } = this.place.get();
    this.fill("set", this.blank);
    this.show("set", false);
    this.save();
    if (this.box(view)) this.open(view, false);
  }

  box(view) {
    return all(this.root, "[data-view]").find((box) => box.dataset.view === view);
  }

  act(button) {
    const questions = this.questions[this.view], { topic, template } = button.closest("section")?.dataset ?? {};
    const actions = {
      view: () => this.open(button.value, true),
      topic: () => this.practise(button.value),
      another: () => this.practise(topic, template),
      weakest: () => (this.host ? this.practise(this.scores.weakFirst(Object.keys(this.topics))[0]) : this.show("topics", true)),
      start: () => this.request({ view: "timed", seed: newSeed() }, true),
      go: () => {
        questions.show(Number(button.value));
        this.show(this.view, true);
      },
      finish: () => {
        questions.finish();
        this.show(this.view, true);
        if (questions.running) questions.form.querySelector('[data-do="finish"]').focus();
      },
    };
    actions[button.dataset.do]?.();
  }

  /** Shows a view, with the questions that it had at the last visit. */
  open(view, focus) {
    const request = this.requests.get()[view];
    if (request && !this.questions[view]) this.request(request, focus);
    else this.show(view, focus);
    if (view === "topics") this.save(); // another notebook may have added to the scores
  }

  show(view, focus) {
    this.view = view;
    this.awaited = null;
    this.place.update({ view });
    this.say("");
    for (const button of all(this.root, ".views button")) {
      button.hidden = button.value === "single" && !this.requests.get().single;
      button.setAttribute("aria-current", String(button.value === view));
      this.box(button.value).hidden = button.value !== view;
    }
    this.drawScores();
    if (!focus) return;
    this.box(view).querySelector(":scope > h2, section:not(.other) h2")?.focus({ preventScroll: true });
    scrollToTop(this.root);
  }

  say(text) {
    this.root.querySelector(".notice").textContent = text;
  }

  practise(topic, template) {
    if (this.host) return this.request({ view: "single", seed: newSeed(), topic, template, turn: this.scores.of(topic).count }, true);
    this.questions.set.show(this.questions.set.sections.findIndex((section) => section.dataset.topic === topic));
    return this.show("set", true);
  }

  /** Asks for the questions of a view. A page without Python times its own, and keeps their answers apart. */
  request(request, focus) {
    this.awaited = request;
    this.say(this.ended || "Waiting for Python to generate questions. Any running cell must finish first.");
    if (focus) this.root.querySelector(".notice").scrollIntoView({ block: "nearest" });
    if (this.host) this.host.send({ do: "draw", ...request });
    else this.receive({ seed: request.seed, html: this.blank.replace(/data-code="\w+/, `$&/${encodeURIComponent(request.seed)}`) });
  }

  /** Takes a message of Python: the saved tries, or the answer to a request. */
  receive(message) {
    if (message.tries) {
      this.scores.confirm(message.tries);
      this.root.querySelector(".warning").textContent = message.error;
      this.drawScores();
    } else if (message.seed === this.awaited?.seed) {
      const { view } = this.awaited;
      if (message.error) {
        this.say(message.error);
        return;
      }
      this.requests.update({ [view]: this.awaited });
      const hasFocus = this.root.contains(document.activeElement);
      this.fill(view, message.html);
      this.show(view, hasFocus);
    }
  }

  fill(view, html) {
    const box = this.box(view);
    box.innerHTML = html;
    this.questions[view] = new Questions(box.querySelector("form"), view === "timed", (question, topic, percent) => {
      if (this.isQuiz) return;
      this.scores.add(question, topic, percent);
      this.save();
      this.drawScores();
    });
    if (this.isQuiz) return;
    for (const section of all(box, "section")) section.querySelector(".lesson a").replaceWith(this.link(section.dataset.topic, "lesson"));
  }

  save() {
    this.host?.send({ do: "save", tries: this.scores.unsaved.get() });
  }

  /** Makes the link to a topic's lesson, or only its text if the student lacks that notebook. @param {"lesson" | "part"} label */
  link(name, label) {
    const topic = this.topics[name], anchor = create("a", { textContent: topic[label], title: topic.lesson });
    if (topic.path) this.host?.link(anchor, topic.path, topic.cell && `#cell-id=${topic.cell}`);
    return anchor;
  }

  drawScores() {
    const words = ({ count, percent }) => (count ? `${percent}% after ${count} ${count === 1 ? "question" : "questions"}` : "not tried yet");
    for (const section of all(this.root, "section")) section.querySelector(".score").textContent = words(this.scores.of(section.dataset.topic));
    const table = this.root.querySelector(".topics tbody");
    if (this.view !== "topics" || table.contains(document.activeElement)) return;
    table.replaceChildren();
    for (const name of this.scores.weakFirst(Object.keys(this.topics))) {
      const row = table.insertRow(), score = this.scores.of(name);
      const button = create("button", { type: "button", value: name, textContent: this.topics[name].title });
      const meter = create("meter", { max: 100, low: 40, high: WEAK_BELOW, optimum: 100, value: score.percent, ariaHidden: "true" });
      button.dataset.do = "topic";
      row.insertCell().append(button);
      row.insertCell().append(score.count ? meter : "", words(score));
      row.insertCell().append(this.link(name, "part"));
    }
  }
}

/** Draws practice below a cell. */
export function render({ model, el }) {
  el.innerHTML = model.get("body");
  holdControlKeys(el);
  const stopTheme = watchTheme(el.firstElementChild, null, () => {});
  const isQuiz = el.firstElementChild.dataset.kind === "quiz"; // its cell has drawn all its questions
  const python = isQuiz ? undefined : reachPython(model, (sentence) => queueMicrotask(() => {
    practice.ended = `${sentence} Until then, no new questions can be generated.`;
    practice.say(practice.ended);
  }), () => {
    practice.save();
    if (practice.awaited) practice.request(practice.awaited, false);
  });
  const link = (anchor, path, fragment) => linkToNotebook(model, anchor, path, fragment);
  const practice = new Practice(el.firstElementChild, python && { send: python.send, link });
  model.on("msg:custom", (message) => practice.receive(message));
  return () => {
    clearInterval(practice.timer);
    stopTheme();
    python?.stop();
  };
}
