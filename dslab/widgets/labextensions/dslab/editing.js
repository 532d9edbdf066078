// Opens a lesson's source as a notebook, through jupytext, and keeps its names, secrets and pictures.
import { folderOf, join, nameOf } from "./course/files.js";
import { sourceOf } from "./exercises.js";

const FACTORY = "Jupytext Notebook";
// By itself, jupytext saves only the keys that the file had: it would drop a first tag "solution".
const KEYS =
  "name,tags,points,property,catalogue,title,service,learned,number,program,done,targets,needs,needs_any,code,moved_to,fold,recalls";
// jupytext copies the value of this key into the header as it is.
const VERBATIM = "incorrectly_encoded_metadata";
const SECRET_TAGS = ["solution", "mutant", "hidden", "off"];
const STYLE = `.jp-Cell[data-dslab-header] > .jp-Cell-header { display: none; }
.jp-Notebook .jp-Cell[data-dslab-header]::before { content: attr(data-dslab-header); display: block; position: static;
  margin-left: 76px; font: var(--jp-ui-font-size1) var(--jp-ui-font-family); color: var(--jp-ui-font-color2); }`;

/** @param {any} cell */
const tagsOf = (cell) => [cell.getMetadata("tags") ?? []].flat();
/** @param {any} cell */
const isSecret = (cell) => tagsOf(cell).some((tag) => SECRET_TAGS.includes(tag));
/** @param {any} cell */
const firstLine = (cell) => sourceOf(cell).trim().split("\n")[0];

/**
 * Whether marks or answers go by this cell's name, so that only its author may choose it.
 * @param {any} cell
 */
function isGraded(cell) {
  const graded = cell.type === "code" ? ["exercise", "check", "hidden"] : ["written", "hints"];
  return tagsOf(cell).some((tag) => graded.includes(tag));
}

/**
 * Name new cells and copies. A name stays with the original of a copy, and with the upper half of a split cell.
 * @param {any[]} cells
 * @param {Map<string, string>} saved the first line of each cell when the file was last read or saved, by the cell's id
 */
export function nameCells(cells, saved) {
  const unchanged = cells.filter((cell) => saved.get(cell.id) === firstLine(cell));
  const taken = new Set();
  for (const cell of new Set([...cells.filter(isGraded), ...unchanged, ...cells.filter(firstLine), ...cells])) {
    const name = cell.getMetadata("name");
    if (!isGraded(cell) && (name ? taken.has(name) : firstLine(cell))) {
      const stem = String(name || (cell.type === "code" ? "code" : "text"))
        .slice(0, 55)
        .replace(/-([0-9a-f]{8})?$/, "");
      const [random] = crypto.getRandomValues(new Uint32Array(1));
      cell.setMetadata("name", `${stem}-${random.toString(16).padStart(8, "0")}`);
    }
    taken.add(name);
  }
}

/**
 * Move a cell's pasted pictures into its text, because jupytext saves no attachments.
 * @param {any} cell
 */
export function embedPictures(cell) {
  let text = sourceOf(cell);
  for (const [name, formats] of Object.entries(cell.sharedModel.getAttachments?.() ?? {})) {
    const type = Object.keys(formats).find((format) => format.startsWith("image/"));
    if (!type) continue;
    const data = [formats[type]].flat().join("").replaceAll("\n", "");
    for (const address of [name, encodeURI(name)]) {
      text = text.replaceAll(`attachment:${address}`, `data:${type};base64,${data}`);
    }
  }
  if (text !== sourceOf(cell)) cell.sharedModel.setSource(text);
}

/**
 * Return a notebook in which jupytext leaves each `title="…"` in its place. It would move the words to the front.
 * @param {{cells: {metadata: Record<string, unknown>}[]}} notebook
 */
export function withTitlesInPlace(notebook) {
  const cells = notebook.cells.map((cell) => {
    if (VERBATIM in cell.metadata) return cell;
    const entries = Object.entries(cell.metadata).map(([key, value]) =>
      key === "title" ? [VERBATIM, `title=${JSON.stringify(value)}`] : [key, value],
    );
    return { ...cell, metadata: Object.fromEntries(entries) };
  });
  return { ...notebook, cells };
}

/** @param {Iterable<any>} cells */
export function snapshotOf(cells) {
  return new Map([...cells].map((cell) => [cell.id, { text: sourceOf(cell).trim(), secret: isSecret(cell) }]));
}

/**
 * Whether a change has merged secret and public cells. JupyterLab puts a new cell in their place, with the tags of one.
 * @param {ReturnType<typeof snapshotOf>} before
 * @param {ReturnType<typeof snapshotOf>} after
 */
export function mergesSecret(before, after) {
  const removed = [...before].filter(([id]) => !after.has(id)).map(([, cell]) => cell);
  const added = [...after].filter(([id]) => !before.has(id)).map(([, cell]) => cell);
  if (added.length !== 1 || removed.length < 2) return false;
  const [merged] = added;
  return removed.some(({ text, secret }) => text && secret !== merged.secret && merged.text.includes(text));
}

/**
 * @param {any} panel
 * @param {(message: string) => void} warn
 */
function undoSecretMerges({ content, model }, warn) {
  let latest = snapshotOf(model.cells);
  const inspect = () => {
    const before = latest;
    latest = snapshotOf(model.cells);
    if (!mergesSecret(before, latest)) return;
    requestAnimationFrame(() => model.sharedModel.undo()); // JupyterLab is still setting up the merged cell.
    warn(
      "These cells were not merged, because students do not receive all of them. To merge them, give them the same tags.",
    );
  };
  content.modelContentChanged.connect(() => queueMicrotask(inspect));
}

/**
 * Show each cell's name and tags, and keep them complete in the file.
 * @param {any} panel
 * @param {(message: string) => void} warn
 */
async function prepareSource(panel, warn) {
  const { context, content, model } = panel;
  if (!/(^|\/)source\/(\d\d_|workshops\/).*\.py$/.test(context.path)) return;
  await context.ready;
  undoSecretMerges(panel, warn);
  const toJSON = model.toJSON.bind(model);
  model.toJSON = () => (context.path.endsWith(".py") ? withTitlesInPlace(toJSON()) : toJSON());
  const firstLines = () => new Map([...model.cells].map((cell) => [cell.id, firstLine(cell)]));
  let saved = firstLines();
  context.saveState.connect((_, state) => {
    if (state !== "started") return;
    nameCells([...model.cells], saved);
    for (const cell of model.cells) embedPictures(cell);
    saved = firstLines();
    const jupytext = model.getMetadata("jupytext");
    const keys = new Set(`${KEYS},${VERBATIM},${jupytext?.cell_metadata_filter ?? "-all"}`.split(","));
    model.setMetadata("jupytext", { ...jupytext, cell_metadata_filter: [...keys].join(",") });
  });
  const showHeaders = () => {
    for (const { node, model: cell } of content.widgets.filter((widget) => widget.model)) {
      const words = [cell.getMetadata("name") ?? "new cell", ...tagsOf(cell)];
      if (isSecret(cell)) words.push("students do not get this cell");
      node.dataset.dslabHeader = words.join(" · ");
    }
  };
  content.modelContentChanged.connect(() => queueMicrotask(showHeaders));
  showHeaders();
}

/**
 * Return the file or folder from which an open notebook was built, if it is on this server.
 * @param {any} contents
 * @param {any} panel
 */
async function findSource(contents, panel) {
  const [, course, workshops] = /^(.*?)(?:(?:^|\/)(workshops))?$/.exec(folderOf(panel.context.path));
  const { dslabHidesSources } = JSON.parse(document.getElementById("jupyter-config-data")?.textContent ?? "{}");
  const isUnlisted = dslabHidesSources && !course;
  if (!isUnlisted) {
    const { content: entries } = await contents.get(course, { content: true });
    if (!entries.some(({ name }) => name === "source")) return undefined;
  }
  const { content } = await contents.get(join(course, "source", workshops), { content: true });
  const stem = nameOf(panel).replaceAll("-", "_");
  return content.find(({ name }) => name === `${stem}.py`) ?? content.find(({ name }) => name === stem);
}

/**
 * Return the paths and texts of a source's files.
 * @param {any} contents
 * @param {{path: string, type: string}} source
 */
async function readSource(contents, { path, type }) {
  if (type !== "directory") return [await contents.get(path, { type: "file", format: "text", content: true })];
  const { content } = await contents.get(path, { content: true });
  const entries = content.filter((entry) => entry.type === "directory" || /^(lesson|opening)\.py$/.test(entry.name));
  return (await Promise.all(entries.map((entry) => readSource(contents, entry)))).flat();
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, load, onNotebook, addStyle, site }) {
  if (site) return;
  const { ICommandPalette, Notification } = await load("@jupyterlab/apputils");
  const { contents } = app.serviceManager;
  const sources = new WeakMap();
  /** @param {string} message */
  const warn = (message) => Notification.warning(message, { autoClose: 8000 });
  addStyle(STYLE);
  app.docRegistry.addWidgetExtension(FACTORY, { createNew: (panel) => void prepareSource(panel, warn) });
  onNotebook(async (panel) => {
    await panel.context.ready;
    if (!nameOf(panel) || !app.docRegistry.getWidgetFactory(FACTORY)) return;
    sources.set(panel, await findSource(contents, panel).catch(() => undefined));
  });

  async function editPart() {
    const panel = app.shell.currentWidget;
    const files = await readSource(contents, sources.get(panel));
    // The build makes some cells itself; the nearest cell above stands for those.
    for (const { model } of panel.content.widgets.slice(0, panel.content.activeCellIndex + 1).toReversed()) {
      const file = files.find(({ content }) => content.includes(` name="${model.id}"`));
      if (!file) continue;
      const editor = await app.commands.execute("docmanager:open", {
        path: file.path,
        factory: FACTORY,
        kernel: { name: "python3" },
      });
      if (!editor) return; // Notebook 7 opens another browser tab
      await editor.revealed;
      const notebook = editor.content;
      notebook.activeCellIndex = notebook.widgets.findIndex((cell) => cell.model.getMetadata("name") === model.id);
      await notebook.scrollToItem(notebook.activeCellIndex, "start").catch(() => {});
      return;
    }
    warn("No source file contains this cell. Select another cell or rebuild the notebook.");
  }
  const command = "dslab:edit-part";
  const hasSource = () => Boolean(sources.get(app.shell.currentWidget));
  app.commands.addCommand(command, {
    label: "Edit this part",
    isVisible: hasSource,
    isEnabled: hasSource,
    execute: editPart,
  });
  app.contextMenu.addItem({ command, selector: ".jp-Notebook .jp-Cell", rank: 0 });
  app.resolveOptionalService(ICommandPalette).then((palette) => palette?.addItem({ command, category: "Course" }));
}
