// A tab is closed without a thought, so a notebook is saved after each check, and under `dslab lab` a few seconds after typing.
//
// If the file has changed on disk, JupyterLab's save opens a dialog, in which the next Enter of somebody who is typing chooses
// "Overwrite". Every save therefore shows a notice instead, and only the notice's button opens that dialog.
import { isCheck, sourceOf } from "./exercises.js";

const SAVE_EVERY_MS = 5000;
const SETTINGS = "@jupyterlab/docmanager-extension:plugin",
  USUAL_INTERVAL_S = 120;

let isBookkeeping = false;

/**
 * Makes a change that is nobody's work, and so does not make the notebook show as unsaved.
 * @param {any} model
 * @param {() => void} change
 */
export function withoutEditing(model, change) {
  const { dirty } = model;
  isBookkeeping = true;
  try {
    change();
  } finally {
    isBookkeeping = false;
    model.dirty = dirty;
  }
}

/**
 * A kernel writes its version and its label into the notebook when it starts. Only the choice of another kernel is an edit.
 * @param {any} model
 */
function ignoreKernelDetails(model) {
  model.metadataChanged?.connect((_, { key, oldValue, newValue }) => {
    const isDetail = ["language_info", "kernelspec"].includes(key) && oldValue?.name === newValue?.name;
    if (isDetail && !model.dirty)
      queueMicrotask(() => {
        model.dirty = false;
      });
  });
}

/**
 * Leaves a file unsaved exactly if it was edited while its save was under way. Before version 4.7, JupyterLab overlooks such an
 * edit. Later versions count every change as one, even the refresh of a progress card that follows a check.
 * @param {any} context
 */
function keepLateEdits(context) {
  const { model, saveState } = context;
  let isEdited = false;
  let modifiedBefore = "";
  model.contentChanged.connect(() => {
    isEdited ||= !isBookkeeping;
  });
  saveState.connect((_, state) => {
    if (state === "started") {
      modifiedBefore = context.contentsModel.last_modified;
      queueMicrotask(() => {
        isEdited = false;
      }); // by then the content has been taken
    }
    if (state !== "completed") return;
    const isWritten = context.contentsModel.last_modified !== modifiedBefore; // "Save As" writes another file
    if (isEdited) model.dirty = true;
    else if (isWritten) model.dirty = false;
  });
}

/** Saves one file on a server. Its saves take turns, since each would look like a change on disk to another. */
class Saver {
  /**
   * @param {any} context
   * @param {any} app
   * @param {any} Notification
   */
  constructor(context, app, Notification) {
    this.context = context;
    this.app = app;
    this.Notification = Notification;
    /** @type {Promise<unknown>} */
    this.turn = Promise.resolve();
    this.saveNow = context.save.bind(context);
    context.save = () => this.inTurn(() => this.saveUnlessChanged());
    for (const signal of [context.fileChanged, context.disposed]) signal.connect(() => this.dismissNotice());
  }

  /** @param {() => Promise<unknown>} action */
  inTurn(action) {
    this.turn = this.turn.catch(() => {}).then(action);
    return this.turn;
  }

  async hasChangedOnDisk() {
    const { path, contentsModel: seen } = this.context;
    const found = await this.app.serviceManager.contents.get(path, { content: false, hash: true }).catch((error) => {
      if (error.response?.status !== 404) throw error;
      return seen;
    });
    return found.hash && seen.hash ? found.hash !== seen.hash : found.last_modified !== seen.last_modified;
  }

  /** Serves every caller of the context's `save`, including JupyterLab's own autosave. */
  async saveUnlessChanged() {
    const isShared = this.context.model.collaborative;
    // If the server does not answer, the save itself reports that.
    const hasChanged = !isShared && (await this.hasChangedOnDisk().catch(() => false));
    if (!hasChanged) return this.saveNow();
    this.showNotice();
    const refusal = new Error(`${this.context.path} has changed on disk`);
    refusal.name = "ModalCancelError"; // JupyterLab opens no dialog for an error of this name
    throw refusal;
  }

  /** Saves without a question. JupyterLab reports a save that fails, and server_line.js a server that does not answer. */
  saveUnasked() {
    const { context } = this;
    return this.inTurn(async () => {
      if (context.isDisposed || !context.model.dirty || context.model.collaborative || !context.contentsModel.writable)
        return;
      if (await this.hasChangedOnDisk()) this.showNotice();
      else await this.saveNow();
    }).catch(() => {});
  }

  showNotice() {
    // An update brings back a notice that the student has hidden.
    if (this.notice && this.Notification.update({ id: this.notice })) return;
    const choose = () => {
      this.dismissNotice();
      this.inTurn(this.saveNow).catch(() => this.showNotice()); // after "Cancel", the file is still unsaved
    };
    this.notice = this.Notification.warning(
      `Your changes are not being saved, because ${this.context.path} has changed on disk.`,
      { autoClose: false, actions: [{ label: "Choose which version to keep", callback: choose }] },
    );
  }

  dismissNotice() {
    if (this.notice) this.Notification.dismiss(this.notice);
    this.notice = undefined;
  }

  /**
   * A failed save opens a dialog, so these saves pause until another has succeeded or the file is reloaded.
   * @param {() => boolean} isWanted
   */
  saveRegularly(isWanted) {
    let isPaused = false;
    this.context.saveState.connect((_, state) => {
      isPaused = state !== "completed";
    });
    this.context.fileChanged.connect(() => {
      isPaused = false;
    });
    const timer = setInterval(() => isWanted() && !isPaused && this.saveUnasked(), SAVE_EVERY_MS);
    this.context.disposed.connect(() => clearInterval(timer));
  }
}

/**
 * Whether the user has left JupyterLab's autosave as it comes.
 * @param {any} settings
 */
function isUsual(settings) {
  const { user, composite } = settings.get("autosaveInterval");
  return settings.get("autosave").composite && user === undefined && composite === USUAL_INTERVAL_S;
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, NotebookActions, load, site, savesOften, panelOf }) {
  const [{ Notification }, { ISettingRegistry }] = await Promise.all(
    ["@jupyterlab/apputils", "@jupyterlab/settingregistry"].map(load),
  );
  const watched = new WeakSet(),
    savers = new WeakMap();
  /** @param {any} context */
  const watch = async (context) => {
    if (watched.has(context)) return; // two views of a file share it
    watched.add(context);
    await context.ready;
    ignoreKernelDetails(context.model);
    keepLateEdits(context);
    if (site) return; // it has no server, and site/tabs.js guards its saves
    savers.set(context, new Saver(context, app, Notification));
    if (!savesOften) return;
    const settings = await (await app.resolveRequiredService(ISettingRegistry)).load(SETTINGS);
    if (!context.isDisposed) savers.get(context).saveRegularly(() => isUsual(settings));
  };
  for (const factory of ["Notebook", "Editor"]) {
    app.docRegistry.addWidgetExtension(factory, {
      createNew: (_, context) => {
        watch(context);
      },
    });
  }
  /** @param {any} panel */
  const save = (panel) => (site ? panel?.context.save() : savers.get(panel?.context)?.saveUnasked());
  NotebookActions.executed.connect((_, { notebook, cell: { model } }) => {
    if (model?.type === "code" && (isCheck(model) || sourceOf(model).includes("problems.check(")))
      save(panelOf(notebook));
  });
}
