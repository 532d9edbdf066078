// The button *Hand in*: it saves, checks, and offers the one file to upload, for a lesson, a build, the project or an exam.
import { python } from "../cells.js";
import { answerOf, isCheck, sourceOf } from "../exercises.js";
import { CHOOSE } from "../saving.js";
import { checkNotebook, runFresh } from "./check.js";
import { ONLY_NOTEBOOK, STYLE, describeZip, notChecked, openDialog, sum, zipName } from "./dialog.js";
import { encode, findProjects, projectFiles, readFiles } from "./files.js";
import { saveForOtherTabs, saveWork } from "./save.js";
import { zip } from "./zip.js";

const COMMAND = "dslab:hand-in";
// As exams/notebook.py writes them.
const EMPTY_ANSWER = /^answer_(\w+) *= *(?:" *"|' *')? *(?:#.*)?$/gm, EMPTY_TEXT = /^\s*(\*Double-click this cell[^*]*\*)?\s*$/;

async function handInAnswers({ lab, panel, view, folder, name, cells, notebook, goTo, note, requireSaved }) {
  let packed, score = {}, isDownloaded = false;
  const onDownload = () => { isDownloaded = true; note(score); };
  const alone = [[name, new Blob([notebook])]];
  const pack = async (names) => {
    if (!names.length) return view.offer(alone, "", onDownload);
    const files = await readFiles(lab.app.serviceManager.contents, folder, names);
    const text = describeZip(names, isDownloaded);
    isDownloaded = false;
    return view.offer([[zipName(name), zip([[name, notebook], ...files])]], text, onDownload);
  };
  view.offer(alone, ONLY_NOTEBOOK, onDownload);
  requireSaved();
  const { rows, summary, remark, partial } = await checkNotebook(lab, panel, view, (names) => { packed ??= pack(names); });
  await packed;
  if (!partial) score = { points: sum(rows, "points"), of: sum(rows, "of") };
  if (isDownloaded) note(score);
  const cellOf = (exercise) => answerOf(cells, exercise)
    ?? cells.find((cell) => cell.id === exercise || cell.getMetadata("dslab")?.exercise === exercise);
  view.finish(summary, rows.map((row) => ({ ...row, go: row.exercise && goTo(cellOf(row.exercise)) })), remark);
}

function handInExam({ view, name, cells, notebook, goTo, note }) {
  const rows = cells.flatMap((cell) => {
    const empty = [...sourceOf(cell).matchAll(EMPTY_ANSWER)].map((found) => found[1]);
    if (/^written-\d+$/.test(cell.id) && EMPTY_TEXT.test(sourceOf(cell))) empty.push(cell.id.split("-")[1]);
    return empty.length ? [{ part: "Empty answers", title: `Question ${empty.join(", ")}`, text: "not answered yet", go: goTo(cell) }] : [];
  });
  view.offer([[name, new Blob([notebook])]], "", note);
  view.finish(`${rows.length ? "Some answers are" : "No answers are"} empty. No points are shown for an exam, because only your lecturer has the solutions.`, rows);
}

async function handInProject({ lab, panel, view, folder, cells, note, unsaved, requireSaved }) {
  const { contents } = lab.app.serviceManager, downloads = [], rows = [];
  view.progress("Reading your project…");
  const projects = await findProjects(contents, folder, cells);
  if (!projects.length) return view.finish("No folder beside this notebook contains claims.toml. Move your project here, or start one with new_project.");
  for (const part of projects) {
    const names = await projectFiles(contents, `${folder}${part}/`);
    downloads.push([`${part.split("/").at(-1)}.zip`, zip(await readFiles(contents, `${folder}${part}/`, names))]);
    rows.push({ part, title: "In the zip file", text: names.join(", ") });
    for (const title of ["tests.toml", "design.md"]) if (!names.includes(title)) rows.push({ part, title, text: "this file is missing" });
  }
  const warnings = unsaved.filter((path) => projects.some((part) => path.startsWith(`${folder}${part}/`)))
    .map((path) => `The zip file does not include your latest changes to ${path}.`);
  if (projects.length > 1) warnings.push("You have several projects. Hand in only one.");
  view.offer(downloads, warnings.join(" "), note);
  requireSaved();
  for (const part of projects) {
    const code = `from dslab.project.team import read_team\nread_team(${python("pathlib", "Path", part)});`;
    await runFresh(lab, panel, code, view.signal).catch(({ message }) => rows.push({ part, title: "Your project could not be read", text: message }));
    rows.push({ part, status: "not run", title: "To see its points, run this in a terminal", text: `python -m dslab project ${part}` });
  }
  return view.finish("Hand in your project folder, not this notebook.", rows);
}

/** Returns the function that hands in this notebook, if it is the course's and has something to hand in. */
function wayOf(panel) {
  const model = panel?.content?.model, about = model?.getMetadata?.("dslab");
  if (about?.exam) return handInExam;
  if (about?.kind !== "student") return undefined;
  if (about.checks?.length || [...model.cells].some(isCheck)) return handInAnswers;
  return /design-project$/.test(about.name) ? handInProject : undefined;
}

async function handIn(lab, panel) {
  await panel.context.ready;
  const { commands } = lab.app, { path, localPath, model } = panel.context, way = wayOf(panel);
  const name = localPath.split("/").at(-1), folder = path.slice(0, -name.length);
  if (!way) return openDialog("Hand in").finish(`${name} has nothing to hand in.`);
  const { unsaved, changedOnDisk } = await saveWork(lab.app, panel, folder); // first, since this may have a question of its own
  const notebook = model.toJSON();
  if (document.querySelector("dialog.dslab-hand-in")) return undefined; // a double click
  const view = openDialog(way === handInProject ? "Hand in your project" : `Hand in ${name}`);
  const work = {
    lab, panel, view, folder, name, unsaved, cells: [...model.cells], notebook: encode(JSON.stringify(notebook, null, 1)),
    goTo: (cell) => cell && (() => commands.execute("dslab:go-to", { path, cell: cell.id })),
    note: (score) => commands.execute("dslab:note-hand-in", { path, ...score }),
    requireSaved() {
      if (unsaved.length) throw new Error(`${unsaved.join(" and ")} could not be saved`);
    },
  };
  try {
    return await way(work);
  } catch (error) {
    if (!changedOnDisk.length) return view.finish(notChecked(error));
    return view.finish(
      `Your work was not checked, because ${changedOnDisk.join(" and ")} changed on disk while you had another version open.`,
      [], `Close this dialog, press “${CHOOSE}” in the notice, and then hand in again.`);
  }
}

/** @type {import("../cells.js").Feature} */
export async function activate(lab) {
  const { app } = lab, { ToolbarButton } = await lab.load("@jupyterlab/ui-components");
  const start = (panel) => { if (panel?.context) handIn(lab, panel); };
  saveForOtherTabs(app);
  lab.addStyle(STYLE);
  app.commands.addCommand(COMMAND, {
    label: "Hand In…",
    isEnabled: ({ path }) => Boolean(path || wayOf(app.shell.currentWidget)),
    execute: async ({ path }) => start(path ? await app.commands.execute("dslab:go-to", { path }) : app.shell.currentWidget),
  });
  const { ICommandPalette } = await lab.load("@jupyterlab/apputils");
  app.resolveOptionalService(ICommandPalette).then((palette) => palette?.addItem({ command: COMMAND, category: "Course" }));
  lab.onNotebook((panel) => panel.context.ready.then(() => {
    if (!wayOf(panel)) return;
    const button = new ToolbarButton({ label: "Hand in", tooltip: "Hand in: save, check and download your work", onClick: () => start(panel) });
    // What stands after the spacer moves when the kernel starts, so a click could miss it.
    if (!panel.toolbar.insertBefore("spacer", "dslab-hand-in", button)) panel.toolbar.addItem("dslab-hand-in", button);
  }));
}
