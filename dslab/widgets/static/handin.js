// *Hand in* below the progress card, with the extension's dialog and checks. The Python side is progress/hand_in.py.
import { element } from "../labextensions/dslab/cells.js";
import { followChecks } from "../labextensions/dslab/hand_in/check.js";
import {
  ONLY_NOTEBOOK,
  STYLE,
  describeZip,
  notChecked,
  openDialog,
  zipName,
} from "../labextensions/dslab/hand_in/dialog.js";
import { holdControlKeys } from "./shared/host.js";
import { reachPython } from "./shared/kernel.js";

/** @typedef {(name: string, ...values: unknown[]) => Promise<any>} Ask Calls one of the widget's `do_` methods. */
/** @typedef {ReturnType<typeof openDialog>} View */

const POLL_MS = 400;
const pause = () =>
  new Promise((resolve) => {
    setTimeout(resolve, POLL_MS);
  });

// The dialog takes the card's colours. It stands in the card, because a frame's middle may be far from the screen.
const IN_CARD = `
.dslab-card dialog.dslab-hand-in {
  --jp-layout-color0: var(--ds-bg); --jp-ui-font-color0: var(--ds-ink); --jp-brand-color1: Highlight;
  --jp-border-color1: var(--ds-line2); --jp-border-color2: var(--ds-line);
  position: static; width: auto; padding: 12px 16px; border: 0; background: none; color: inherit; font: inherit;
}
.dslab-card .dslab-hand-in section { max-height: 300px; }
.dslab-card button.dc-hand-in {
  padding: 0 12px; border: 1px solid; border-radius: 6px; background: none; color: inherit;
  font: inherit; font-weight: 600; line-height: 2.2; cursor: pointer;
}`;

/** After a broken connection it asks again, which does no harm to any `do_` method. @param {any} model */
function connect(model) {
  const waiting = new Map();
  let ended = null;
  const python = reachPython(
    model,
    (sentence) => {
      ended = new Error(sentence[0].toLowerCase() + sentence.slice(1, -1)); // it goes into a longer sentence
      for (const { reject } of waiting.values()) reject(ended);
    },
    () => waiting.forEach(({ request }) => python.send(request)),
  );
  model.on("msg:custom", ({ id, value, error }) => {
    if (error) waiting.get(id)?.reject(new Error(error));
    else waiting.get(id)?.resolve(value);
    waiting.delete(id);
  });
  /** @type {Ask} */
  const ask = (name, ...values) =>
    new Promise((resolve, reject) => {
      if (ended) throw ended;
      const request = { id: String(Math.random()), do: name, values }; // all views of the widget hear each reply
      waiting.set(request.id, { resolve, reject, request });
      python?.send(request);
    });
  return { ask, stop: () => python?.stop() };
}

/**
 * Waits for a save, since a kernel can't see unsaved edits. Returns a warning if the student goes on without one.
 * @param {Ask} ask @param {View} view @param {{name: string, saved: number}} file
 */
async function awaitSave(ask, view, { name, saved }) {
  const choice = { warning: "" };
  const time = new Date(saved * 1000).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
  view.progress(
    `Save ${name} with Ctrl+S or ⌘S to start the checks. If your answers use files of your own, save those first.`,
  );
  view.offerSkip(() => {
    choice.warning = `This is ${name} as saved on ${time}, without any later changes.`;
  }, `Use the file saved on ${time}`);
  let latest = saved;
  while (!choice.warning && !view.signal.aborted) {
    const before = latest;
    await pause();
    latest = await ask("find").then(
      (file) => file.saved,
      () => saved,
    ); // a save may remove the file for a moment
    if (latest !== saved && latest === before) break;
  }
  return choice.warning;
}

/** @param {Ask} ask @param {string[]} endless @param {AbortSignal} signal @param {(news: object) => void} tell */
async function runProcess(ask, endless, signal, tell) {
  signal.addEventListener("abort", () => ask("stop"));
  await ask("start", ...endless);
  for (let known = 0; !signal.aborted; await pause()) {
    const { news, ended } = await ask("poll", known);
    if (signal.aborted) return; // late news would have the wrong cell skipped
    known += news.length;
    for (const report of news) {
      if (report.error) throw new Error(report.error);
      tell(report);
    }
    if (ended) return;
  }
}

/** @param {Ask} ask @param {View} view */
async function handIn(ask, view) {
  view.progress("Waiting for the kernel. If no cell is running, run this cell again.");
  const file = await ask("find");
  const warning = file.saved ? await awaitSave(ask, view, file) : "";
  if (view.signal.aborted) return;
  await ask("snapshot");
  let isDownloaded = false;
  /** @param {string} name */
  const download = async (name) => {
    const { path, content } = await ask("download", name);
    return path ?? new Blob([Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0))]);
  };
  const age =
    warning ||
    `It contains your work as of ${new Date().toLocaleTimeString([], { timeStyle: "short" })}. After any change, hand in again.`;
  /** @param {string} name @param {string} text */
  const offer = (name, text) =>
    view.offer([[name, () => download(name)]], `${text} ${age}`, () => {
      isDownloaded = true;
    });
  /** @param {string[]} names */
  const onFiles = (names) =>
    names.length
      ? offer(zipName(file.name), describeZip(names, isDownloaded))
      : offer(file.name, "The download contains this notebook.");
  offer(file.name, ONLY_NOTEBOOK);
  await followChecks((endless, signal, tell) => runProcess(ask, endless, signal, tell), view, onFiles).then(
    ({ summary, rows, remark }) => view.finish(summary, rows, remark),
    (error) => view.finish(notChecked(error)),
  );
}

/** @param {{model: any, el: HTMLElement}} widget */
export function render({ model, el }) {
  const { ask, stop } = connect(model);
  const button = element("button", { className: "dc-hand-in" }, "Hand in");
  const line = element(
    "div",
    { className: "dc-line" },
    element("div", { className: "dc-words dc-quiet" }, "See this notebook's points and get the file to upload."),
    button,
  );
  el.innerHTML = model.get("frame");
  el.append(element("style", {}, STYLE, IN_CARD));
  const card = el.querySelector(".dslab-card");
  card.append(line);
  holdControlKeys(card);
  button.onclick = () => {
    const view = openDialog("Hand in", card);
    line.remove();
    view.signal.addEventListener("abort", () => {
      card.append(line);
      button.focus();
    });
    handIn(ask, view).catch(({ message }) => view.finish(`Your notebook could not be read: ${message}.`));
  };
  return () => {
    card.querySelector("dialog")?.close();
    stop();
  };
}
