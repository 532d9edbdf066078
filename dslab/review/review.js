// Draws a sitting of Review, one question at a time. widget.py chooses the questions, and judges and records the answers.
import { h } from "../widgets/static/shared/format.js";
import {
  holdControlKeys,
  linkToNotebook,
  scrollIntoSight,
  scrollToTop,
  watchTheme,
} from "../widgets/static/shared/host.js";
import { reachPython } from "../widgets/static/shared/kernel.js";
import { prose } from "../widgets/static/proof/prose.js";
import { FORMS } from "./forms.js";

/**
 * Returns an element for HTML that the course's build has written. Nothing that a student has typed may pass here.
 * @param {Document} doc
 * @param {string} html
 */
function courseText(doc, html) {
  const box = h(doc, "div", { class: "dr-text" });
  box.innerHTML = html;
  for (const formula of box.querySelectorAll("[data-formula]")) {
    formula.append(...prose(doc, formula.getAttribute("data-formula")));
  }
  return box;
}

class Sitting {
  /**
   * @param {any} model
   * @param {HTMLElement} root
   */
  constructor(model, root) {
    this.model = model;
    this.root = root;
    this.doc = root.ownerDocument;
    this.warning = h(this.doc, "p", { role: "alert" });
    this.python = reachPython(model, (sentence) => this.warning.append(`${sentence} Until then, nothing is recorded.`));
    this.drawPage();
  }

  /** @param {object} request */
  send(request) {
    this.python?.send({ index: this.model.get("page").index, ...request });
  }

  /**
   * @param {string} label
   * @param {string} cell
   * @param {string} place
   */
  lessonLink(label, cell, place = this.model.get("page").lesson.place) {
    if (!place) return "";
    const anchor = h(this.doc, "a", {}, label);
    linkToNotebook(this.model, anchor, encodeURI(place), cell && `#cell-id=${cell}`);
    return anchor;
  }

  drawPage() {
    const { doc, root } = this;
    const page = this.model.get("page");
    const hadFocus = root.contains(doc.activeElement);
    const heading = h(doc, "h2", { tabindex: "-1" });
    this.form = undefined;
    if (page.kind === "end") {
      heading.append(page.head);
      root.replaceChildren(heading, h(doc, "p", {}, page.text));
      if (page.unasked) {
        const links = page.unasked.places.map(({ title, cell, place }) => this.lessonLink(title, cell, place));
        root.append(h(doc, "p", {}, page.unasked.text), ...links.map((link) => h(doc, "p", {}, link)));
      }
    } else {
      const kind = page.kind === "fresh" ? ", a new one on a weak topic" : "";
      heading.append(`Question ${page.index + 1} of ${page.total}${kind}`);
      const lesson = h(doc, "p", { class: "dr-lesson" }, this.lessonLink(page.lesson.title, page.lesson.cell));
      this.form = FORMS[page.kind](doc, page, (answer, confidence) => this.send({ do: "answer", answer, confidence }));
      this.reply = h(doc, "div", { class: "dr-reply", role: "status", tabindex: "-1" });
      this.next = h(doc, "button", { type: "button", onclick: () => this.send({ do: "next" }) });
      const statement = courseText(doc, page.html ?? "");
      if (page.cited)
        statement.append(h(doc, "aside", { "aria-label": "From the notes" }, courseText(doc, page.cited)));
      root.replaceChildren(heading, lesson, statement, this.form.el, this.reply, this.warning, this.next);
      this.drawOutcome();
    }
    if (!hadFocus) return;
    heading.focus({ preventScroll: true });
    scrollToTop(root);
  }

  drawOutcome() {
    if (!this.form) return;
    const { doc, reply } = this;
    const page = this.model.get("page");
    const { advice, right, answer, replies, returns, summary } = this.model.get("outcome");
    this.next.textContent = right === undefined ? "Skip" : "Next";
    reply.replaceChildren(...prose(doc, advice ?? ""));
    if (right === undefined) return;
    const hadFocus = this.root.contains(doc.activeElement);
    this.form.lock(answer);
    if (page.cell) {
      reply.append(h(doc, "p", {}, h(doc, "b", {}, right ? "✓ Right." : "✗ Not right."), " ", returns));
      reply.append(...replies.map((text) => h(doc, "p", {}, prose(doc, text))));
      reply.append(h(doc, "p", {}, this.lessonLink("See this question in its lesson", page.cell)));
    } else {
      reply.append(returns);
    }
    if (summary) reply.append(h(doc, "h3", {}, "In short"), courseText(doc, summary));
    // Locking a form disables the control that has the focus.
    if (hadFocus && !this.form.el.querySelector(":focus:enabled")) reply.focus({ preventScroll: true });
    if (hadFocus && page.cell) scrollIntoSight(reply);
    this.root.dispatchEvent(new CustomEvent("dslab-solved", { bubbles: true })); // the side panel counts again
  }
}

/**
 * anywidget's entry.
 * @param {{model: any, el: HTMLElement}} widget
 */
export function renderReview({ model, el }) {
  const attributes = { class: "dslab-exam dslab-review mathjax_ignore", role: "group", "aria-label": "Review" };
  const root = h(el.ownerDocument, "div", attributes);
  el.append(root);
  holdControlKeys(root);
  const stopTheme = watchTheme(root, null, () => {});
  const sitting = new Sitting(model, root);
  model.on("change:page", () => sitting.drawPage());
  model.on("change:outcome", () => sitting.drawOutcome());
  return () => {
    stopTheme();
    sitting.python?.stop();
  };
}
