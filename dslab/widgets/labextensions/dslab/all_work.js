// Downloads all of a student's work as one zip file, and brings it back. Python does both: dslab/lite/all_work.py.
import { askKernel } from "./ask.js";
import { element } from "./cells.js";

const LARGEST_ZIP = 70e6; // bytes: `LIMIT_MB` of work, and the names of up to 20,000 files
const NO_SERVER = "The server is not responding, or cannot write files. “Download this notebook” still works";

const failWith = (/** @type {string} */ message) => () => Promise.reject(new Error(message));
/** @type {(app: any) => any[]} */
const openFiles = (app) => [...new Set([...app.shell.widgets("main")].map(({ context }) => context))].filter(Boolean);

/**
 * Do some work behind a dialog, so that nobody types into a file that is being replaced. Then show its lines or its error.
 * @type {(lab: import("./cells.js").Lab, panel: any, title: string, work: () => Promise<string[]>) => Promise<void>}
 */
export async function report({ load }, panel, title, work) {
  const [{ Dialog, showDialog }, { Widget }] = await Promise.all(["@jupyterlab/apputils", "@lumino/widgets"].map(load));
  let lines = ["A cell is still running. Wait for it to finish or press the stop button, then try again."];
  if (![...panel.content.model.cells].some(({ executionState }) => executionState === "running")) {
    const waiting = new Dialog({ title, body: "This will take a moment.", buttons: [], hasClose: false });
    waiting.launch().catch(() => {});
    lines = await work().catch((error) => [`${error.message}.`]);
    waiting.dispose();
  }
  const node = element("div", { tabIndex: 0 }, ...lines.map((line) => element("p", {}, line)));
  await showDialog({ title, body: new Widget({ node }), buttons: [Dialog.okButton()] });
}

/** @type {(app: any, change: () => Promise<string[]>) => Promise<string[]>} Save, change and reload the open files. */
export async function changeFiles(app, change) {
  for (const context of openFiles(app).filter(({ model }) => model.dirty))
    await context.save().catch(failWith(`Nothing was changed, because ${context.path} cannot be saved`));
  const lines = await change();
  for (const context of openFiles(app)) {
    const found = await app.serviceManager.contents.get(context.path, { content: false }).catch(() => {});
    await (found ? context.revert() : context.dispose());
  }
  await app.commands.execute("dslab:refresh-cards");
  return lines;
}

/** @type {(app: any, panel: any, action: string, file: Blob) => Promise<any>} */
async function askWith({ serviceManager: { contents } }, panel, action, file) {
  const path = panel.context.path.replace(/[^/]*$/, "upload.dslab-draft"); // too large for a kernel's message
  const letters = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
  const content = btoa(letters.join(""));
  await contents.save(path, { type: "file", format: "base64", content }).catch(failWith(NO_SERVER));
  return askKernel(panel, "dslab.lite.all_work", "serve", action, path);
}

/** @type {(app: any, panel: any) => Promise<string[]>} */
async function download(app, panel) {
  const unsaved = openFiles(app).filter(({ model }) => model.dirty);
  const texts = Object.fromEntries(unsaved.map(({ path, model }) => [path, model.toString()]));
  const { zip, lines } = await askWith(app, panel, "download", new Blob([JSON.stringify(texts)]));
  const blob = new Blob([Uint8Array.from(atob(zip), (letter) => letter.charCodeAt(0))], { type: "application/zip" });
  element("a", { href: URL.createObjectURL(blob), download: "my-work-not-a-hand-in.zip" }).click();
  return ["Your browser is saving the zip, which is not a hand-in.", ...lines];
}

/** @type {(lab: import("./cells.js").Lab, panel: any, title: string) => void} */
function bringBack(lab, panel, title) {
  const input = element("input", { type: "file", accept: ".zip" });
  const change = async () => (await askWith(lab.app, panel, "bring back", input.files[0])).lines;
  const refuse = failWith("Nothing was changed, because this file is too large to be a download of your work");
  const work = () => (input.files[0].size > LARGEST_ZIP ? refuse() : changeFiles(lab.app, change));
  input.onchange = () => report(lab, panel, title, work);
  input.click();
}

/** @type {import("./cells.js").Feature} */
export async function activate(lab) {
  const { app, load, panels } = lab;
  const menus = await app.resolveOptionalService((await load("@jupyterlab/mainmenu")).IMainMenu);
  const isEnabled = () => panels.has(app.shell.currentWidget);
  /** @type {(command: string, label: string, run: typeof bringBack) => void} */
  const add = (command, label, run) => {
    app.commands.addCommand(command, { label, isEnabled, execute: () => run(lab, app.shell.currentWidget, label) });
    menus?.fileMenu.addItem({ command, rank: 7 });
  };
  add("dslab:download-work", "Download all my work", (_, panel, title) =>
    report(lab, panel, title, () => download(app, panel)),
  );
  add("dslab:bring-back-work", "Bring back my work", bringBack);
}
