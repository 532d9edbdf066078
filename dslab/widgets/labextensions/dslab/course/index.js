// Puts the course into the side panel wherever there is one, and keeps the panel and the student's place up to date.
import { questionOf } from "../exercises.js";
import { findCourse, folderOf, nameOf } from "./files.js";
import { followReader, rememberPlace } from "./place.js";
import { countDue } from "./review.js";
import { checksumOfCells, keepTicks, readProgress } from "./ticks.js";
import { CourseView, STYLE } from "./view.js";

const PAUSE_MS = 300;
const NARROW_PX = 760; // below this, the notebook needs the whole window
const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24"><path class="jp-icon3" fill="#616161"
  d="M12 3 1 9l11 6 9-4.9V17h2V9zM5 13.2v4L12 21l7-3.8v-4L12 17z"/></svg>`;

/** Return a function that does the work once its calls have paused. */
function debounced(work) {
  let timer;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(work, PAUSE_MS);
  };
}

/** Add the panel, and show it unless it `wasClosed`. `toggled` hears whether the student has closed or opened it. */
async function addPanel({ app, load, addStyle }, view, wasClosed, toggled) {
  const [{ Widget }, { LabIcon }] = await Promise.all([load("@lumino/widgets"), load("@jupyterlab/ui-components")]);
  const { shell } = app, widget = new Widget({ node: view.node });
  addStyle(STYLE);
  widget.id = "dslab-course";
  Object.assign(widget.title, { caption: "Course", icon: new LabIcon({ name: "dslab:course", svgstr: ICON }) });
  shell.add(widget, "left", { rank: 50 });
  if (!wasClosed && innerWidth >= NARROW_PX) {
    if (shell.leftHandler) shell.expandLeft(widget.id); // Notebook 7
    else shell.activateById(widget.id);
  }
  const note = debounced(() => innerWidth >= NARROW_PX && toggled(!widget.isVisible));
  widget.onAfterHide = note;
  widget.onAfterShow = () => {
    requestAnimationFrame(() => view.revealPlace());
    note();
  };
}

/** Shows the course of the notebook that was used last. */
class CoursePanel {
  /** @type {import("./files.js").Course | undefined} */
  course;
  #search = Promise.resolve();

  /** @param {import("../cells.js").Lab} lab */
  constructor(lab) {
    this.lab = lab;
    this.view = new CourseView(lab.app);
  }

  /** Take the course in one of these folders; without any, keep the present one. */
  lookIn(folders) {
    this.#search = this.#search.then(async () => {
      const isFirst = !this.course;
      const found = this.course?.folder !== folders[0] && await findCourse(this.lab.app.serviceManager.contents, folders);
      if (!found || found.folder === this.course?.folder) return;
      this.course = found;
      await this.lab.app.restored;
      const toggled = (closed) => this.course.remember((state) => { state.closed = closed; });
      if (isFirst) await addPanel(this.lab, this.view, found.state.closed, toggled);
      await this.draw();
    }).catch((error) => console.error("dslab: could not show the course. Reload the page to try again.", error));
    return this.#search;
  }

  lookAround({ context }) {
    const folder = folderOf(context.path).replace(/(^|\/)workshops$/, "");
    return this.lookIn([folder, folderOf(folder)]);
  }

  async draw() {
    const { course, lab: { panels } } = this;
    if (!course) return;
    const progress = await readProgress(course, panels);
    this.view.draw(course, progress, await countDue(course));
    for (const panel of panels) {
      if (!course.notebookOf(panel)) continue;
      for (const cell of panel.content.widgets) {
        const question = questionOf(cell.model);
        cell.toggleClass("dslab-solved", Boolean(question && progress.isSolved(question)));
      }
    }
  }

  redraw = debounced(() => this.draw());

  reload = debounced(() => this.course?.load().then(() => this.draw()));

  /** Follow one of the course's notebooks. */
  follow(panel, isReloading) {
    let cell;
    const store = async () => {
      await this.lookAround(panel);
      if (this.course && !panel.isDisposed) await rememberPlace(this.course, panel, cell);
      await this.draw();
    };
    const storeSoon = debounced(store);
    followReader(this.lab.app, panel, isReloading, (id) => {
      if (id !== cell || this.course?.state.last !== nameOf(panel)) storeSoon();
      cell = id;
    });
    panel.content.modelContentChanged.connect(this.redraw);
    panel.disposed.connect(this.reload);
    // The kernel exports its ticks with each verdict, and when it is asked for a card.
    panel.sessionContext.iopubMessage.connect((_, { content, parent_header: request }) => {
      if (content.execution_state === "idle" && request.msg_type === "execute_request") this.reload();
    });
    this.lookAround(panel).then(() => this.course?.notebookOf(panel) && this.takeTicks(panel.context.model.toJSON())).then(this.reload);
  }

  async takeTicks(notebook) {
    if (await keepTicks(this.course, notebook)) await this.lab.app.commands.execute("dslab:refresh-cards");
  }

  /** Take the ticks of an uploaded notebook. If it was open, show the new file, which the next save would overwrite. */
  async uploaded(path) {
    const { app: { commands }, panels } = this.lab, { course } = this;
    if ([...panels].some(({ context }) => context.path === path)) {
      await commands.execute("docmanager:open", { path });
      await commands.execute("docmanager:reload"); // which asks first if there are unsaved changes
    }
    if (!course?.within(path)) return;
    const { content } = await course.contents.get(path, { type: "notebook", content: true });
    if (content.metadata.dslab?.kind === "student") await this.takeTicks(content);
    this.reload();
  }

  async fileChanged({ type, oldValue, newValue }) {
    const { course } = this, { path } = newValue ?? oldValue;
    if (course && path?.endsWith(".py")) this.lab.app.commands.execute("dslab:refresh-cards"); // an answer may import it
    if (!course || !path?.endsWith(".ipynb")) return;
    const renamed = type === "rename" && course.notebooks.find((notebook) => course.pathOf(notebook) === oldValue.path);
    if (renamed) await course.remember(({ places }) => { places[renamed.name] = { ...places[renamed.name], path: course.within(path) }; });
    this.reload();
  }

  async noteHandIn({ path, points, of }) {
    const panel = [...this.lab.panels].find(({ context }) => context.path === path), name = panel && nameOf(panel);
    if (!name) return;
    const handIn = { at: Date.now(), points, of, checksum: checksumOfCells(panel.context.model.cells) };
    await this.lookAround(panel);
    if (this.course?.notebookOf(panel)) await this.course.remember(({ prepared }) => { prepared[name] = handIn; });
    this.redraw();
  }
}

/** Call `uploaded` with the path of each notebook that has arrived through the file browser. */
async function followUploads({ app, load }, uploaded) {
  const { IDefaultFileBrowser } = await load("@jupyterlab/filebrowser");
  const model = (await app.resolveOptionalService(IDefaultFileBrowser))?.model, upload = model?.upload.bind(model);
  if (!model) return;
  // The signal `uploadChanged` tells only of large files.
  model.upload = async (...given) => {
    const file = await upload(...given);
    if (file.path.endsWith(".ipynb")) uploaded(file.path).catch((error) => console.error(`dslab: could not read ${file.path}.`, error));
    return file;
  };
}

/** @type {import("../cells.js").Feature} */
export function activate(lab) {
  const { app, onNotebook } = lab, { contents } = app.serviceManager, side = new CoursePanel(lab);
  const navigation = /** @type {PerformanceNavigationTiming} */ (performance.getEntriesByType("navigation")[0]);
  let isReloading = navigation?.type === "reload"; // until the student does something
  for (const kind of ["pointerdown", "keydown"]) addEventListener(kind, () => { isReloading = false; }, { capture: true, once: true });
  addEventListener("focus", side.reload); // another tab may have worked on
  document.addEventListener("dslab-solved", side.reload);
  contents.fileChanged.connect((_, change) => side.fileChanged(change));
  followUploads(lab, (path) => side.uploaded(path));
  app.commands.addCommand("dslab:note-hand-in", { execute: (handIn) => side.noteHandIn(handIn) });
  onNotebook(async (panel) => {
    await Promise.all([panel.context.ready, panel.revealed, app.restored]);
    if (!panel.isDisposed && nameOf(panel)) side.follow(panel, isReloading);
  });
  if (app.shell.leftHandler) return; // Notebook 7 has a page for each file, and only the course's notebooks get the panel
  app.started.then(() => contents.get("", { content: true })).then(({ content }) => (
    side.course || side.lookIn(content.some(({ name }) => name === "notebooks") ? ["", "notebooks"] : [""])), () => {});
}
