// What the page of a real exam adds to exam.js: the clock, and saving and loading the notebook.
// `answersIn`, `textsIn` and `codeIn` follow ../notebook.py. Time that is up locks nothing: the platform's time counts.

import { all, answerOf, attempt, onAnswer, readAnswer, storeOf, timeIn, writtenIn } from "./exam.js";

const WARN_MS = 5 * 60_000;
const ROOM = 12_000; // characters taken in the browser's storage at once, so that it can't run out during the exam
const TEXT_ROOM = 6000; // the same for each written answer
const LONGEST = 60; // characters of an answer
const ANSWER = /^[ \t]*answer_?(\d{1,2}[a-z])[ \t]*[=:]([^#]*)/i;

const twoDigits = (number) => String(number).padStart(2, "0");
const counted = (number, thing) => `${number} ${thing}${number === 1 ? "" : "s"}`;
const sourceOf = (cell) => [cell?.source].flat().filter((one) => typeof one === "string").join("");
/** The number of the written problem that a cell is for, if any. */
const problemOf = (cell) => /^written-(\d+)$/.exec(cell?.metadata?.dslab?.exercise ?? cell?.id)?.[1];

function timeOf(ms, between = ":") {
  const date = new Date(ms);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(between);
}

/** With its day, unless that is today. */
function when(ms) {
  const date = new Date(ms), day = date.toLocaleDateString("en-GB", { dateStyle: "long" });
  return `at ${timeOf(ms)}${date.toDateString() === new Date().toDateString() ? "" : ` on ${day}`}`;
}

/** What stands in the notebook for this text. */
function inNotebook(part, text) {
  return readAnswer(part.dataset.form, Number(part.dataset.options), text) ?? text.replace(/["#\\]/g, "?");
}

function download(root, file, answers, times) {
  const notebook = JSON.parse(root.dataset.notebook);
  Object.assign(notebook.metadata.dslab, times);
  for (const cell of notebook.cells) {
    if (problemOf(cell)) cell.source = answers.get(problemOf(cell)) || cell.source;
    else cell.source = cell.source.replace(/^answer_(\w+) = ""/gm, (_, name) => `answer_${name} = "${answers.get(name)}"`);
  }
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([JSON.stringify(notebook, null, 1)], { type: "application/octet-stream" }));
  link.download = file;
  link.click();
}

function codeIn(notebook) {
  return notebook.metadata?.dslab?.exam ?? /exam code is `?([0-9a-f]{12})\b/.exec(notebook.cells.map(sourceOf).join("\n"))?.[1];
}

/** By part, the last answer that is written for it. */
function answersIn(notebook) {
  const found = new Map();
  for (const line of notebook.cells.filter((cell) => !problemOf(cell)).flatMap((cell) => sourceOf(cell).split(/\r\n?|\n/))) {
    const [, name, written = ""] = ANSWER.exec(line) ?? [];
    const text = written.replace(/["'“”„‘’]/g, "").trim().slice(0, LONGEST + 1).replace(/^[\s;]+|[\s;]+$/g, "");
    if (text) found.set(name.toLowerCase(), text);
  }
  return found;
}

/** By written problem, the text of its cell and of those that the student has added around it. */
function textsIn(notebook, blank) {
  const found = new Map(), stub = blank.cells.find(problemOf)?.source;
  let number;
  for (const cell of notebook.cells) {
    const source = sourceOf(cell), own = blank.cells.findIndex((one) => one.id === cell?.id || one.source === source);
    if (problemOf(cell)) number = problemOf(cell);
    else if (own >= 0 && source !== stub) {
      number = problemOf(blank.cells[own + 1]);
      continue;
    }
    const text = source.replace(stub, "").replace(/\r\n?/g, "\n").trim();
    if (number && text) found.set(number, [found.get(number), text].filter(Boolean).join("\n\n"));
  }
  return found;
}

/** The answers and times in a file, or in `refused` why it is of no use. */
async function opened(root, file) {
  if (file.size > Number(root.dataset.largest)) return { refused: "is too large to be an exam notebook" };
  const notebook = await file.text().then(JSON.parse).catch(() => null);
  if (!Array.isArray(notebook?.cells)) return { refused: "is damaged or is not a notebook" };
  if (codeIn(notebook) !== root.dataset.code) return { refused: "does not belong to your exam" };
  const about = notebook.metadata?.dslab, answers = new Map(), unread = [];
  const written = new Map([...answersIn(notebook), ...textsIn(notebook, JSON.parse(root.dataset.notebook))]);
  for (const part of all(root, "fieldset").filter((one) => written.has(one.dataset.part))) {
    const { part: name, form, options } = part.dataset, text = written.get(name);
    const fits = part.querySelector('[type="text"]') || readAnswer(form, Number(options), text) !== null;
    if (form === "text" || (fits && text.length <= LONGEST)) answers.set(name, inNotebook(part, text));
    else unread.push(name);
  }
  const started = Math.min(timeIn(about?.started), Date.now());
  if (!answers.size && !started) return { refused: "contains no readable answers" };
  return { answers, unread, started, at: timeIn(about?.saved) };
}

/** Shows the parts in which the file and the page differ. Resolves to "page", "file", or "" for neither. */
function ask(dialog, times, rows) {
  dialog.querySelector("span").textContent = counted(rows.length, "part");
  dialog.querySelector(".times").textContent = times;
  const body = dialog.querySelector("tbody");
  body.replaceChildren();
  for (const cells of rows) {
    const row = body.insertRow();
    for (const text of cells) row.insertCell().textContent = text || "no answer";
  }
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => dialog.addEventListener("close", () => resolve(dialog.returnValue), { once: true }));
}

/** Brings the page of a real exam to life. */
export function sit(root) {
  const parts = all(root, "fieldset"), chooser = root.querySelector('[type="file"]');
  const store = storeOf(root, ROOM + TEXT_ROOM * all(root, "textarea").length);
  const answers = () => new Map(parts.map((part) => [part.dataset.part, inNotebook(part, writtenIn(part))]));
  const listed = (some) => JSON.stringify(parts.map((part) => some.get(part.dataset.part) ?? ""));
  const isSaved = () => listed(answers()) === (store.kept.saved?.answers ?? listed(new Map()));
  let channel = null, shared = "", mayBeOld = false;

  function say(selector, ...sentences) {
    const line = root.querySelector(selector), text = sentences.filter(Boolean).join(" ");
    if (line.textContent !== text) line.textContent = text; // or a screen reader says it each second
  }

  function news(left) {
    const { saved } = store.kept;
    const time = left <= 0 ? "Your time is up." : left <= WARN_MS ? "The exam ends soon." : "";
    if (saved && isSaved()) return [time, `Your answers are in the file ${saved.file}.`, `Hand in that file ${left <= 0 ? "now" : "when you have finished"}.`];
    if (saved) return [time, "Your answers have changed since you saved. Save the notebook again and hand in the new file."];
    return [time, left <= 0 ? "Save the notebook and hand it in now." : time && "Leave enough time to save the notebook and hand it in."];
  }

  function show() {
    const { started, saved } = store.kept, left = started + Number(root.dataset.minutes) * 60_000 - Date.now();
    const seconds = Math.max(0, Math.ceil(left / 1000));
    for (const one of all(root, ".before")) one.hidden = Boolean(started);
    for (const one of all(root, ".during")) one.hidden = !started;
    root.querySelector(".keeps").hidden = !store.works;
    say(".warning", ...store.works ? [] : ["This browser cannot store your answers. Work only in this tab, keep it open, and save the notebook often.",
      mayBeOld && "Check your answers, because the latest ones may be missing."]);
    if (!started) return;
    root.querySelector(".questions").classList.remove("waiting");
    root.classList.toggle("late", left <= WARN_MS);
    root.classList.toggle("unsaved", !isSaved() && (Boolean(saved) || left <= 0));
    say(".clock", `${Math.floor(seconds / 60)}:${twoDigits(seconds % 60)} left`);
    say(".count", `${parts.filter(answerOf).length} of ${parts.length} parts answered`);
    say(".news", ...news(left));
  }

  /** Where the browser stores nothing, the tab's history still outlasts a reload, and other tabs still hear of it. */
  function refresh() {
    store.sync();
    if (shared !== JSON.stringify(store.kept)) {
      shared = JSON.stringify(store.kept);
      attempt(() => history.replaceState({ [store.name]: store.kept }, ""));
      channel?.postMessage(shared);
    }
    show();
  }

  function start() {
    store.merge({ started: Date.now() });
    say(".done");
    refresh();
    root.querySelector("h2").focus();
  }

  /** The time gives each file a name of its own, or the browser would leave the name to the oldest. */
  function save() {
    store.sync();
    const at = Math.max(Date.now(), (store.kept.saved?.at ?? 0) + 1000);
    const file = root.dataset.file.replace(/(\.ipynb)?$/, `-at-${timeOf(at, "-")}.ipynb`);
    download(root, file, answers(), { started: store.kept.started, saved: at });
    store.merge({ saved: { at, file, answers: listed(answers()) } });
    say(".done", "If that file is not among your downloads, save again.");
    refresh();
  }

  /** Fills the parts that the student has not touched here. Any other answer changes only if the student says so. */
  async function load(file) {
    const found = await opened(root, file), name = file.name.slice(0, 100);
    if (found.refused) return say(".done", `Nothing was loaded, because ${name} ${found.refused}. Choose the notebook that you saved last.`);
    store.sync();
    const before = answers(), last = Math.max(...Object.values(store.kept.changed));
    const isTouched = (part) => part in store.kept.answers;
    const differing = [...found.answers].filter(([part, text]) => isTouched(part) && text !== before.get(part));
    const times = [found.at ? `${name} was saved ${when(found.at)}.` : `${name} does not say when it was saved.`,
      last > 1 ? `The answers on this page last changed ${when(last)}.` : ""].join(" ");
    const choice = differing.length ? await ask(root.querySelector("dialog"), times, differing.map(([part, text]) => [part, before.get(part), text])) : "page";
    if (!choice) return say(".done", "Nothing was loaded.");
    store.sync(); // another tab may have gone on, and its answers were not in the question
    const now = answers(), isAgreed = (part) => choice === "file" && now.get(part) === before.get(part);
    const taken = [...found.answers].filter(([part, text]) => text !== now.get(part) && (!isTouched(part) || isAgreed(part)));
    for (const [part, text] of taken) store.set(part, text, isTouched(part) ? Date.now() : found.at);
    store.merge({ started: found.started || Date.now(), saved: { at: found.at || 1, file: name, answers: found.unread.length ? "" : listed(found.answers) } });
    refresh();
    return say(".done", `Loaded ${counted(taken.length, "answer")} from ${name}.`,
      found.at && found.at >= store.kept.saved.at && "If you have a more recent file, load that one too.",
      found.unread.length && `The page could not read the answer to ${found.unread.join(", ")}.`);
  }

  const actions = { start, save, load: () => chooser.click(), choose: (button) => button.closest("dialog").close(button.value) };
  root.addEventListener("submit", (event) => event.preventDefault());
  root.addEventListener("click", (event) => actions[event.target.dataset?.do]?.(event.target));
  onAnswer(root, store, () => { say(".done"); refresh(); });
  chooser.addEventListener("change", () => {
    if (chooser.files.length) load(chooser.files[0]);
    chooser.value = ""; // so that the same file can be chosen again
  });
  addEventListener("storage", refresh);
  addEventListener("beforeunload", (event) => {
    store.sync();
    if (isSaved()) return;
    event.preventDefault();
    event.returnValue = true; // for older browsers
  });
  attempt(() => {
    channel = new BroadcastChannel(store.name);
    channel.onmessage = ({ data }) => {
      attempt(() => store.merge(JSON.parse(data)));
      if (data === "null") shared = ""; // a new tab asks
      refresh();
    };
    channel.postMessage("null");
  });
  store.merge(history.state?.[store.name]);
  store.sync();
  mayBeOld = !store.works && parts.some(writtenIn);
  refresh();
  setInterval(refresh, 1000);
}
