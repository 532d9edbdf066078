// The dialog of *Hand in*: progress, the points by part, and the download. All that it is given stays text.
import { element } from "../cells.js";

/** @typedef {{part: string, title: string, status: string, text: string, report?: string, points?: number, of?: number, go?: () => void}} Row */

export const STYLE = `
dialog.dslab-hand-in {
  display: flex; flex-direction: column; gap: 10px; box-sizing: border-box; width: 720px; padding: 18px 22px;
  border: 1px solid var(--jp-border-color1); border-radius: 8px; background: var(--jp-layout-color1); color: var(--jp-ui-font-color1);
  font: 400 var(--jp-content-font-size1)/1.45 var(--jp-ui-font-family); overflow-wrap: anywhere;
}
.dslab-hand-in::backdrop { background: var(--jp-dialog-background, #0006); }
.dslab-hand-in :is(h2, h3, p, ul) { margin: 0; }
.dslab-hand-in :is(p, section):empty { display: none; }
.dslab-hand-in h2 { font-size: 1.25em; }
.dslab-hand-in h3 { display: flex; justify-content: space-between; gap: 16px; padding: 4px 0; border-top: 1px solid var(--jp-border-color2); font-size: 1em; }
.dslab-hand-in h3 span { flex: none; }
.dslab-hand-in section { min-height: 30px; overflow-y: auto; }
.dslab-hand-in ul { padding-left: 22px; }
.dslab-hand-in li { padding-bottom: 4px; white-space: pre-line; }
.dslab-hand-in a { color: var(--jp-content-link-color); text-decoration: underline; }
.dslab-hand-in progress { flex: none; width: 100%; }
.dslab-hand-in footer { display: flex; flex-wrap: wrap; justify-content: end; gap: 10px; }
.dslab-hand-in button {
  min-height: 32px; padding: 0 14px; border: 1px solid var(--jp-border-color1); border-radius: 6px; background: none; color: inherit;
  font: inherit; cursor: pointer;
}
.dslab-hand-in button[name] { border: 0; font-weight: 600; background: var(--jp-ui-font-color0); color: var(--jp-layout-color0); }
.dslab-hand-in :is(a, button):focus-visible { outline: 2px solid var(--jp-brand-color1); outline-offset: 2px; }`;

export const ONLY_NOTEBOOK = "So far, the download contains only the notebook. If an answer uses files of your own, hand those in too.";
export const zipName = (name) => name.replace(/(\.ipynb)?$/, ".zip");
export const describeZip = (names, isDownloaded) =>
  `The zip file contains this notebook and ${names.join(", ")}.${isDownloaded ? " Your first download did not include these files." : ""}`;
export const notChecked = (error) =>
  `Your work was not checked: ${String(error.message).replace(/\.$/, "")}. You can still download it, or close this dialog and try again.`;

export const sum = (rows, key) => Number(rows.reduce((total, row) => total + (row[key] ?? 0), 0).toFixed(6));

/** Lays out a check's message: it keeps its lines, and code is shown as code. */
function layOut(message) {
  const pieces = message.split(/`([^`]+)`/);
  return pieces.map((piece, i) => (i % 2 ? element("code", {}, piece) : piece));
}

/** A part's heading with its points, and its rows that have not passed. */
function partOf(part, rows, close) {
  const open = rows.filter(({ status }) => status !== "passed");
  const points = sum(rows, "of") ? `${sum(rows, "points")} of ${sum(rows, "of")}` : "";
  const unchecked = rows.some(({ status }) => status === "not run") ? "not checked here" : "";
  const items = open.map(({ title, status, text, report = text, go }) => {
    const onclick = (event) => { event.preventDefault(); close(); go(); };
    const words = report.replace(/^[a-z]+; (?:[a-z\d]+(?:-[a-z\d]+)+: )?/, ""); // without the status and the exercise's id
    return element("li", {}, go ? element("a", { href: "#", onclick }, title) : title, status === "wrong" ? ": not passed. " : ": ", ...layOut(words));
  });
  const score = element("span", {}, open.length ? "" : "✓ ", [points, unchecked].filter(Boolean).join(", the rest "));
  return [element("h3", {}, part || "This notebook", score), element("ul", {}, ...items)];
}

/** Downloads a blob, and returns its name. A function in its place gives the blob, or the path at which it has saved it. */
async function saveFile(name, content) {
  const made = content instanceof Blob ? content : await content();
  if (typeof made === "string") return made;
  element("a", { href: URL.createObjectURL(made), download: name }).click();
  return name;
}

/** Opens the dialog, above the page or inside `parent`. Its `signal` is aborted when it closes. */
export function openDialog(title, parent = null) {
  const closed = new AbortController(), status = element("p", { role: "status" }), bar = element("progress", { ariaLabel: "Checks" });
  const parts = element("section", { tabIndex: 0, ariaLabel: "Results" }), contents = element("p");
  const upload = element("p", { ariaLive: "polite" }, "Nothing is uploaded from here. Download your work and upload it as your lecturer has instructed.");
  const cancel = element("button", { autofocus: true, onclick: () => dialog.close() }, "Cancel");
  const skip = element("button", { hidden: true }), footer = element("footer", {}, skip, cancel);
  const dialog = element("dialog", { className: "dslab-hand-in", ariaLabel: title, tabIndex: -1 },
    element("h2", {}, title), status, bar, parts, contents, upload, footer);
  dialog.onclose = () => { closed.abort(); dialog.remove(); };
  (parent ?? document.body).append(dialog);
  if (parent) {
    dialog.show();
  } else {
    dialog.dataset.lmSuppressShortcuts = "true";
    dialog.showModal();
  }
  return {
    signal: closed.signal,
    progress(text, fraction = 0) {
      status.textContent = text;
      bar.value = fraction;
      if (document.activeElement === skip) dialog.focus();
      skip.hidden = true;
    },
    offerSkip: (onclick, textContent = "Skip this exercise") => Object.assign(skip, { hidden: false, onclick, textContent }),
    /** Offers these downloads in the place of the earlier ones. Each is a file's name and its content, as for `saveFile`. */
    offer(downloads, text, onDownload) {
      contents.textContent = text;
      const earlier = [...footer.querySelectorAll("[name]")], hadFocus = earlier.includes(document.activeElement);
      for (const button of earlier) button.remove();
      for (const [name, content] of downloads) {
        const onclick = () => saveFile(name, content).then((place) => {
          upload.replaceChildren(element("strong", {}, `You have not handed in yet. Now upload ${place}, unchanged, as your lecturer has instructed.`));
          onDownload();
        }, ({ message }) => upload.replaceChildren(element("strong", {}, `Nothing was downloaded: ${message}.`)));
        footer.append(element("button", { name, onclick }, `Download ${name}`));
      }
      if (hadFocus) footer.lastChild.focus();
    },
    /** @param {string} summary @param {Row[]} rows */
    finish(summary, rows = [], remark = "") {
      status.replaceChildren(element("strong", {}, summary), remark && ` ${remark}`);
      bar.remove();
      skip.remove();
      cancel.textContent = "Close";
      for (const part of new Set(rows.map((row) => row.part))) {
        parts.append(...partOf(part, rows.filter((row) => row.part === part), () => dialog.close()));
      }
      if (!parent) footer.lastChild.focus(); // beside a card, the student may be typing
    },
  };
}
