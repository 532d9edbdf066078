// A browser tab never saves over newer work in a notebook or a text file. It loads the newer copy, and if it has changes of
// its own, it first keeps them in another file. Work is the text of the cells: outputs can be made again.
import { textOf } from "../cells.js";
import { goToCell } from "../parts/view.js";

const NOTICE_MS = 8000;

const isNotebook = ({ model }) => "cells" in model;
const formOf = (context) => (isNotebook(context) ? { type: "notebook", format: "json" } : { type: "file", format: "text" });
const contentOf = (context) => (isNotebook(context) ? context.model.toJSON() : context.model.toString());

function workIn(content) {
  if (typeof content === "string") return content.replace(/\r\n?/g, "\n");
  return JSON.stringify(content.cells.map((cell) => [cell.cell_type, textOf(cell.source)]).filter(([, text]) => text));
}

/** One open file, and what this tab last saw of its stored copy. */
class OpenFile {
  /** @param {(path: string, copy?: string) => void} tell is called when the newer copy was loaded */
  constructor(context, contents, tell) {
    this.context = context;
    this.contents = contents;
    this.tell = tell;
    /** @type {Promise<unknown>} */
    this.turn = Promise.resolve();
    this.views = new Set();
    this.seen = { work: this.work, time: context.contentsModel.last_modified };
  }

  get work() { return workIn(contentOf(this.context)); }

  /** Runs an action while no other tab uses the file. Without HTTPS there are no locks, and only this tab takes turns. */
  exclusively(action) {
    const name = `dslab file ${this.context.path}`, ifOpen = () => this.context.isDisposed || action();
    this.turn = this.turn.catch(() => {}).then(() => (navigator.locks ? navigator.locks.request(name, ifOpen) : ifOpen()));
    return this.turn;
  }

  find(path) {
    return this.contents.get(path, { content: false }).catch((error) => {
      if (error.response?.status !== 404) throw error;
    });
  }

  /** Saves what is on the screen under a new name, and returns that. */
  async keepCopy() {
    let path, number = 1, saved;
    do path = this.context.path.replace(/(\.[^./]*)?$/, `_kept_${number++}$1`); while (await this.find(path));
    while (saved !== this.work) { // the student may still be typing
      saved = this.work;
      await this.contents.save(path, { ...formOf(this.context), content: contentOf(this.context) });
    }
    return path;
  }

  load(content) {
    const { model } = this.context, places = [...this.views].map((view) => [view, view.activeCell?.model.id]);
    if (isNotebook(this.context)) model.fromJSON(content);
    else model.fromString(workIn(content));
    model.sharedModel.clearUndoHistory(); // or else Undo would take the newer work away
    for (const [view, id] of places.filter(([, cell]) => cell)) {
      goToCell(view, view.widgets.find((cell) => cell.model.id === id) ?? view.activeCell, { focus: false });
      view.node.querySelector(":focus")?.blur(); // or else the next letters of somebody who is typing would be commands
    }
  }

  /** Loads the stored copy if it has work that this tab has not seen. */
  async catchUp() {
    const { context, seen } = this, found = await this.find(context.path);
    if (!found || found.last_modified === seen.time) return;
    const { content, last_modified: time } = await this.contents.get(context.path, { ...formOf(context), content: true });
    const work = workIn(content);
    if (work !== seen.work && work !== this.work) {
      // An earlier time means that the saved file was removed, and that this is the site's own copy.
      const hasOwnWork = this.work !== seen.work || new Date(time) < new Date(seen.time);
      const copy = hasOwnWork ? await this.keepCopy() : undefined;
      this.load(content);
      this.tell(context.path, copy);
    }
    this.seen = { work, time };
  }

  /** Takes the place of JupyterLab's question, which offers to overwrite. */
  guard(onSaved) {
    const { context } = this, save = context.save.bind(context), revert = context.revert.bind(context);
    context.save = () => this.exclusively(async () => {
      await this.catchUp();
      context.lastModifiedCheckMargin = Infinity;
      const { work } = this;
      await save();
      this.seen = { work, time: context.contentsModel.last_modified };
      onSaved();
    });
    context.revert = () => this.exclusively(async () => {
      await revert();
      this.seen = { work: this.work, time: context.contentsModel.last_modified };
    });
    context.pathChanged.connect(() => this.exclusively(() => this.catchUp()));
  }
}

/** @type {import("../cells.js").Feature} */
export async function activate({ app, load }) {
  const { Notification } = await load("@jupyterlab/apputils");
  const files = new Map(), channel = new BroadcastChannel("dslab saved");
  // No dialog: the next key of somebody who is typing would close it unread.
  const tell = (path, copy) => {
    if (!copy) return Notification.info(`${path} was changed outside this tab. You are now viewing the newer version.`, { autoClose: NOTICE_MS });
    return Notification.warning(`You are now viewing newer work from outside this tab. This tab's version was saved as ${copy}.`,
      { autoClose: false, actions: [{ label: "Open the kept version", callback: () => app.commands.execute("docmanager:open", { path: copy }) }] });
  };
  const watch = async (widget, context) => {
    await context.ready;
    if (!files.has(context)) {
      files.set(context, new OpenFile(context, app.serviceManager.contents, tell));
      files.get(context).guard(() => channel.postMessage(null));
      context.disposed.connect(() => files.delete(context));
    }
    const { views } = files.get(context), view = widget.content;
    views.add(view);
    widget.disposed.connect(() => views.delete(view));
  };
  for (const factory of ["Notebook", "Editor"]) {
    app.docRegistry.addWidgetExtension(factory, { createNew: (widget, context) => { watch(widget, context); } });
  }
  // The tab that is left saves at once, and the tab in use catches up, so the two seldom differ.
  const catchUp = () => files.forEach((file) => file.exclusively(() => file.catchUp()));
  addEventListener("blur", () => files.forEach(({ context }) => context.model.dirty && context.save()));
  addEventListener("focus", catchUp);
  channel.onmessage = () => document.hasFocus() && catchUp();
}
