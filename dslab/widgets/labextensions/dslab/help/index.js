// Lists the course's pages in the Help menu, and leads the links to the manual to the tabs of manual.js.
import { findCourse, folderOf, join } from "../course/files.js";
import { preparePreview } from "./headings.js";
import { Manual, STYLE } from "./manual.js";

const OPEN_MANUAL = "dslab:manual";
const OPEN_HELP = "dslab:help";
const PREVIEW = "Markdown Preview";
const MIDDLE_BUTTON = 1;
// By their paths from the folder of the notebooks.
const PAGES = [
  { label: "Studying", path: "studying.md" },
  { label: "Glossary", path: "glossary.md" },
  { label: "Revision Sheet", path: "revision.md" },
  { label: "Using a Lab", path: "../dslab/docs/labs.md" },
  { label: "dslab Reference", path: "../dslab/docs/reference.md" },
];

/**
 * Returns the server's path of the notebooks of the course in use, or undefined if no course can be found.
 * @param {import("../cells.js").Lab} lab
 */
async function findNotebooks({ app, panels }) {
  const { contents } = app.serviceManager;
  const documents = [app.shell.currentWidget, ...panels].filter((widget) => widget?.context);
  const folders = documents.map(({ context }) => folderOf(context.path));
  const { content: topLevel } = await contents.get("", { content: true });
  const usual = topLevel.some(({ name }) => name === "notebooks") ? "notebooks" : "";
  const course = await findCourse(contents, [...folders.flatMap((folder) => [folder, folderOf(folder)]), usual, ""]);
  return course?.folder;
}

/**
 * Does some work, and shows a notice if that fails, because a click that does nothing is confusing.
 * @param {import("../cells.js").Lab} lab
 * @param {() => Promise<unknown>} open
 */
async function openOrExplain({ load }, open) {
  try {
    await open();
  } catch (error) {
    const { Notification } = await load("@jupyterlab/apputils");
    Notification.error(`The page could not be opened: ${error.message}.`, { autoClose: 10_000 });
  }
}

/**
 * Adds the command that opens a file of the manual, and reopens those files after a reload.
 * @param {import("../cells.js").Lab} lab
 * @param {Manual} manual
 */
async function addManualCommand(lab, manual) {
  const { app, load } = lab;
  const { WidgetTracker } = await load("@jupyterlab/apputils");
  const { ILayoutRestorer } = await load("@jupyterlab/application");
  const tracker = new WidgetTracker({ namespace: "dslab-manual" });
  /** @param {{name: string, fragment?: string}} link */
  const open = async ({ name, fragment = "" }) => {
    const tab = await manual.open(name, fragment, await findNotebooks(lab));
    if (!tracker.has(tab)) await tracker.add(tab);
  };
  app.commands.addCommand(OPEN_MANUAL, { execute: (link) => openOrExplain(lab, () => open(link)) });
  const restorer = await app.resolveOptionalService(ILayoutRestorer);
  restorer?.restore(tracker, {
    command: OPEN_MANUAL,
    args: ({ title }) => ({ name: title.caption }),
    name: ({ title }) => title.caption,
  });
}

/**
 * @param {import("../cells.js").Lab} lab
 * @param {Manual} manual
 */
function redirectLinks({ app }, manual) {
  const { linkHandler } = manual.rendermime;
  const handleLink = linkHandler.handleLink.bind(linkHandler);
  /**
   * @param {HTMLElement} link
   * @param {string} path
   * @param {string} [fragment]
   */
  linkHandler.handleLink = (link, path, fragment) => {
    const name = manual.nameAt(path);
    if (!name) return handleLink(link, path, fragment);
    /** @param {MouseEvent} event */
    const follow = (event) => {
      if (event.button > MIDDLE_BUTTON) return;
      event.preventDefault(); // the link's own address may lead to nothing
      app.commands.execute(OPEN_MANUAL, { name, fragment });
    };
    link.addEventListener("click", follow);
    link.addEventListener("auxclick", follow);
  };
}

/**
 * @param {import("../cells.js").Lab} lab
 * @param {Manual} manual
 */
async function addToHelpMenu(lab, manual) {
  const { app, load } = lab;
  const { PathExt } = await load("@jupyterlab/coreutils");
  const { IMainMenu } = await load("@jupyterlab/mainmenu");
  /** @param {string} path */
  const open = async (path) => {
    const name = manual.nameAt(path);
    if (name) return app.commands.execute(OPEN_MANUAL, { name });
    const folder = await findNotebooks(lab);
    if (folder === undefined) throw new Error("open one of the course's notebooks first");
    return app.commands.execute("docmanager:open", { path: PathExt.normalize(join(folder, path)), factory: PREVIEW });
  };
  app.commands.addCommand(OPEN_HELP, {
    label: ({ label }) => label,
    execute: ({ path }) => openOrExplain(lab, () => open(path)),
  });
  const menus = await app.resolveOptionalService(IMainMenu);
  const items = PAGES.map((page) => ({ command: OPEN_HELP, args: page }));
  menus?.helpMenu.addGroup(items, -1); // above JupyterLab's own entries
}

/**
 * Makes a double click show the course's pages rendered. JupyterLab's setting `defaultViewers` would do that to every
 * Markdown file, including those that a student wants to edit.
 * @param {import("../cells.js").Lab} lab
 */
function renderPagesByDefault({ app: { docRegistry } }) {
  const markdown = docRegistry.getFileType("markdown");
  const pattern = "^(glossary|revision|studying)\\.md$";
  docRegistry.addFileType({ ...markdown, name: "dslab-page", extensions: [], pattern }, [PREVIEW]);
}

/** @type {import("../cells.js").Feature} */
export async function activate(lab) {
  const { app, load, addStyle } = lab;
  const { PageConfig } = await load("@jupyterlab/coreutils");
  const { IRenderMimeRegistry } = await load("@jupyterlab/rendermime");
  const rendermime = await app.resolveRequiredService(IRenderMimeRegistry);
  // Notebook 7 has no tabs. There, and on a server without our extension, the pages open like any other file.
  const hasTabs = !app.shell.leftHandler;
  const names = hasTabs ? JSON.parse(PageConfig.getOption("dslabManual") || "[]") : [];
  const manual = new Manual(lab, rendermime, names);
  app.docRegistry.addWidgetExtension(PREVIEW, { createNew: preparePreview });
  renderPagesByDefault(lab);
  if (names.length) {
    addStyle(STYLE);
    await addManualCommand(lab, manual);
    redirectLinks(lab, manual);
  }
  await addToHelpMenu(lab, manual);
}
