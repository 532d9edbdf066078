// Words of the glossary, in a notebook's text and in a lab's sentence: each shows its definition and lights up its marks.

import { h, setAttrs } from "../shared/format.js";

const GLOSSARY_WORD = "a[href^='#lab-'], [data-word]";

/**
 * Lets a lab answer to the words on its page. Cells are drawn anew at any time, so all labs share listeners on the document.
 * @param {any} doc
 * @param {{root: HTMLElement, define(word: string): string | undefined, light(word: string | null): void}} lab
 */
export function answerWords(doc, lab) {
  const { labs, endIfGone } = (doc.dslabWords ??= listenToWords(doc));
  labs.add(lab);
  return { endIfGone, stop: () => labs.delete(lab) && endIfGone() };
}

function listenToWords(doc) {
  const win = doc.defaultView;
  const labs = new Set();
  const tip = h(doc, "div", { class: "ds-definition", role: "tooltip", id: "dslab-definition" });
  let active = null;
  let tappedAgain = false;
  const wordAt = (event) => event.target.closest?.(GLOSSARY_WORD);

  function nearestLab(el, word) {
    const { top } = el.getBoundingClientRect();
    const seen = [...labs].map((lab) => ({ lab, box: lab.root.getBoundingClientRect() }))
      .filter(({ lab, box }) => box.bottom > 0 && box.top < win.innerHeight && lab.define(word));
    const far = ({ box }) => Math.max(box.top - top, top - box.bottom);
    return [...labs].find((lab) => lab.root.contains(el)) ?? seen.sort((a, b) => far(a) - far(b))[0]?.lab;
  }

  function begin(el) {
    if (el === active?.el) return;
    end();
    if (!el) return;
    const word = el.dataset.word ?? el.hash.slice(5);
    const lab = nearestLab(el, word);
    active = { el, lab, title: el.title };
    el.classList.add("is-active");
    lab?.light(word);
    tip.textContent = lab?.define(word) ?? el.title;
    if (!tip.textContent || el.closest(".ds-help")) return;
    setAttrs(el, { title: null, "aria-describedby": tip.id });
    doc.body.append(tip);
    place();
  }

  function place() {
    if (!tip.isConnected) return;
    const { left, top, bottom } = active.el.getBoundingClientRect();
    tip.style.left = `${Math.max(4, Math.min(left, win.innerWidth - tip.offsetWidth - 4))}px`;
    tip.style.top = `${bottom + tip.offsetHeight + 6 < win.innerHeight ? bottom + 6 : top - tip.offsetHeight - 6}px`;
  }

  function end() {
    if (!active) return;
    setAttrs(active.el, { title: active.title || null, "aria-describedby": null });
    active.el.classList.remove("is-active");
    active.lab?.light(null);
    active = null;
    tip.remove();
  }

  const listeners = {
    pointerover: (event) => event.pointerType !== "touch" && wordAt(event) && begin(wordAt(event)),
    pointerout({ pointerType, target, relatedTarget }) {
      const within = (el) => el === tip || active.el.contains(el);
      if (active && pointerType !== "touch" && within(target) && !within(relatedTarget) && !active.el.matches(":focus-visible")) end();
    },
    pointerdown(event) {
      tappedAgain = event.pointerType === "touch" && wordAt(event) === active?.el;
    },
    click(event) {
      const el = event.composedPath()[0].closest?.(GLOSSARY_WORD);      // a text cell may be a shadow tree
      if (event.target !== tip) begin(tappedAgain ? null : el);
      if (!el) return;
      event.preventDefault();                    // the link leads nowhere
      event.stopPropagation();
    },
    keydown(event) {
      if (event.key !== "Escape" || !tip.isConnected) return;
      event.stopPropagation();
      end();
    },
    focusin: (event) => wordAt(event) && begin(wordAt(event)),
    focusout: (event) => event.target === active?.el && end(),
    scroll: place,
  };
  for (const [name, listener] of Object.entries(listeners)) doc.addEventListener(name, listener, true);
  return { labs, endIfGone: () => active && (!active.el.isConnected || (active.lab && !labs.has(active.lab))) && end() };
}

/** Marks the first use of each of these words in the lines of a sentence. */
export function markWords(sentence, words) {
  for (const word of words) {
    const pattern = new RegExp(`\\b${word}s?\\b`, "i");
    const text = [...sentence.children].flatMap((line) => [...line.childNodes]).find((node) => pattern.test(node.data ?? ""));
    if (!text || sentence.querySelector(`[data-word=${word}]`)) continue;
    const { 0: found, index } = pattern.exec(text.data);
    text.replaceWith(text.data.slice(0, index), h(text.ownerDocument, "span", { class: "ds-word", "data-word": word, tabindex: "0" }, found),
      text.data.slice(index + found.length));
  }
}
