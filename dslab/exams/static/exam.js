// What the page of an exam does: it keeps answers, checks practice, and replays. sitting.js has the rest of a real exam.
// `readAnswer` and `share` follow ../scoring.py.

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
const NUMBER = /^([-+]?\d{1,3}(?:[ ,']\d{3})+|[-+]?\d+)(?:[.,]0{1,2})?[a-z%\s]*\.?$/;
const NOT_THE_SHORTEST = 0.7;

/** What a student wrote, in the form of the key; null if it can't be understood. */
export function readAnswer(form, options, written) {
  if (form === "text") return written.trim();
  const text = written.normalize("NFKC").replaceAll("\u2212", "-").trim();
  if (form === "number") {
    const found = NUMBER.exec(text.toLowerCase());
    if (found) return String(BigInt(found[1].replace(/[ ,']/g, "")));
    return text ? null : "";
  }
  const typed = [...text.toUpperCase().replace(/\b(?:AND|THEN)\b|[-=`\s,;.+&>→()[\]{}"']/g, "")];
  if (!typed.every((letter) => LETTERS.slice(0, options).includes(letter))) return null;
  const letters = form === "order" ? typed : [...new Set(typed)].toSorted();
  return form === "one" && letters.length > 1 ? null : letters.join(" ");
}

/** How much of a part's points an answer gets. */
export function share(form, key, answer) {
  const words = (text) => (text ? text.split(" ") : []);
  if (form === "several") {
    const right = words(key[0]);
    return Math.max(0, words(answer).reduce((sum, one) => sum + (right.includes(one) ? 1 : -1), 0)) / right.length;
  }
  if (!key.includes(answer)) return 0;
  return words(answer).length === Math.min(...key.map((one) => words(one).length)) ? 1 : NOT_THE_SHORTEST;
}

export const all = (within, selector) => [...within.querySelectorAll(selector)];
const rounded = (points) => Math.round(points * 100) / 100;
export const timeIn = (value) => (Number.isFinite(value) && value > 0 && value < 1e14 ? value : 0);
export const answerOf = (part) => readAnswer(part.dataset.form, Number(part.dataset.options), writtenIn(part));

export function writtenIn(part) {
  return all(part, "input, textarea").filter((one) => one.type.startsWith("text") || one.checked).map((one) => one.value).join(" ");
}

function write(part, text) {
  for (const input of all(part, "input, textarea")) {
    if (input.type.startsWith("text")) input.value = text;
    else input.checked = text.split(" ").includes(input.value);
  }
}

function complain(part) {
  const last = LETTERS[Number(part.dataset.options) - 1];
  const advice = last ? `Write only letters from A to ${last}.` : "Write a whole number in digits.";
  const line = part.querySelector(".unreadable"), text = answerOf(part) === null ? advice : "";
  if (line && line.textContent !== text) line.textContent = text;
}

/** Whether this went without an error. */
export function attempt(action) {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}

/**
 * What this browser keeps of an exam. Tabs merge what they know: the later change of a part, the later save and the
 * earlier start win. Where the browser keeps nothing, `works` is false and the page itself remembers.
 */
export function storeOf(root, room = 0) {
  const parts = all(root, "fieldset"), name = `dslab-exam-${root.dataset.code}`;
  const store = {
    name, works: true, kept: { started: 0, answers: {}, changed: {}, saved: null },
    merge(other) {
      const own = store.kept, starts = [own.started, timeIn(other?.started)].filter(Boolean);
      const kept = { started: starts.length ? Math.min(...starts) : 0, answers: {}, changed: {}, saved: own.saved };
      for (const { dataset: { part } } of parts) {
        const text = other?.answers?.[part], ahead = timeIn(other?.changed?.[part]) - timeIn(own.changed[part]);
        const from = typeof text === "string" && (ahead > 0 || (ahead === 0 && text >= (own.answers[part] ?? ""))) ? other : own;
        if (part in from.answers) [kept.answers[part], kept.changed[part]] = [from.answers[part], timeIn(from.changed?.[part])];
      }
      if (timeIn(other?.saved?.at) > timeIn(own.saved?.at)) kept.saved = other.saved;
      store.kept = kept;
    },
    /** Later than the change before it, even if the computer's clock was set back. */
    set(part, text, at = Date.now()) {
      store.read();
      store.merge({ answers: { [part]: text }, changed: { [part]: Math.max(at, timeIn(store.kept.changed[part]) + 1) } });
    },
    read: () => attempt(() => store.merge(JSON.parse(localStorage.getItem(name)))),
    show() {
      for (const part of parts) {
        const text = store.kept.answers[part.dataset.part] ?? "";
        if (text !== writtenIn(part)) write(part, text);
        complain(part);
      }
    },
    sync() {
      store.read();
      store.works = attempt(() => localStorage.setItem(name, JSON.stringify(store.kept).padEnd(room)));
      store.show();
    },
  };
  return store;
}

export function onAnswer(root, store, then) {
  root.addEventListener("input", (event) => {
    const part = event.target.closest("fieldset");
    if (!part) return;
    store.set(part.dataset.part, writtenIn(part));
    then();
  });
}

/**
 * Shows a part's verdict and solution, and returns its points. `data-first` keeps those of the first try.
 * @param {HTMLElement} part
 * @param {number} most
 */
function markPart(part, most) {
  const answer = answerOf(part), got = share(part.dataset.form, JSON.parse(part.dataset.key), answer);
  const sign = got === 1 ? "✓" : got ? "◐" : "✗";
  const said = answer ? `You answered ${answer}.` : "Your answer is missing or could not be read.";
  part.querySelector(".verdict").textContent = `${sign} ${said} Points: ${rounded(got * most)} of ${rounded(most)}.`;
  for (const mistake of all(part, ".mistake")) mistake.hidden = mistake.dataset.answer !== answer;
  part.querySelector(".solution").removeAttribute("hidden");
  part.classList.toggle("lost-points", got < 1);
  part.dataset.first ??= String(got * most);
  return got * most;
}

/** @param {HTMLElement[]} marked parts or questions */
const firstPoints = (marked) => marked.reduce((total, { dataset }) => total + Number(dataset.first), 0);

/**
 * Marks the chosen parts and those that were marked before. The replay tells every answer, so it waits for the last part.
 * @param {HTMLElement} question
 * @param {(part: HTMLElement) => unknown} isChosen
 */
export function markQuestion(question, isChosen) {
  const parts = all(question, "fieldset"), most = Number(question.dataset.points), open = [];
  let points = 0;
  for (const part of parts) {
    if ("first" in part.dataset || isChosen(part)) points += markPart(part, most / parts.length);
    else open.push(part.dataset.part);
  }
  question.querySelector('[data-do="reveal"]').toggleAttribute("hidden", !open.length);
  question.querySelector(".result").textContent =
    open.length ? `Still to answer and check: ${open.join(", ")}` : `${rounded(points)} of ${most} points`;
  if (open.length) return;
  question.querySelector(".replay").removeAttribute("hidden");
  question.dataset.first ??= String(firstPoints(parts));
  const form = question.closest("form"), finished = all(form, "section[data-first]");
  form.querySelector(".total").textContent =
    `On your first attempt, you scored ${rounded(firstPoints(finished))} of ${most * finished.length} points on the questions you finished.`;
}

/** @param {HTMLElement} button */
function check(button) {
  markQuestion(button.closest("section"), answerOf);
}

/** @param {HTMLElement} button It disappears, so it hands the focus to its neighbour. */
function reveal(button) {
  button.parentElement.querySelector("button").focus({ preventScroll: true });
  markQuestion(button.closest("section"), () => true);
}

function replay(button) {
  const box = button.closest(".replay"), steps = all(box, "[data-until]");
  const step = button.dataset.do === "first" ? 0 : (Number(box.dataset.step ?? -1) + 1) % steps.length;
  const until = step === steps.length - 1 ? Infinity : Number(steps[step].dataset.until);
  box.dataset.step = String(step);
  for (const mark of all(box, "[data-at]")) mark.classList.toggle("later", Number(mark.dataset.at) > until);
  box.querySelector("ol").hidden = until !== Infinity;
  box.querySelector(".now").textContent = `Step ${step + 1} of ${steps.length}: ${steps[step].textContent}`;
}

/** Brings the element of a practice exam or of a marked one to life. */
export function attach(root) {
  const actions = { check, reveal, first: replay, next: replay };
  root.addEventListener("submit", (event) => event.preventDefault());
  root.addEventListener("click", (event) => actions[event.target.dataset?.do]?.(event.target));
  if (root.dataset.mode !== "practice") return;
  const store = storeOf(root);
  onAnswer(root, store, store.sync);
  store.read();
  store.show();
}
