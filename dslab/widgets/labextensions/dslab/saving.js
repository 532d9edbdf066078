// A tab is closed without a thought, so a notebook is saved after each check. Under `dslab lab` and on the browser site, it is
// also saved a few seconds after typing.
//
// If the file has changed on disk, JupyterLab's save opens a dialog, in which the next Enter of somebody who is typing chooses
// "Overwrite". Every save therefore shows a notice instead, and only the notice's button opens that dialog.
import { isCheck, sourceOf } from "./exercises.js";

export const CHOOSE = "Choose which version to keep";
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

/**
 * Saves one file on a server. Its saves take turns, since each would look like a change on disk to another.
 *
 * It remembers for itself which version this tab last loaded or saved. JupyterLab's record, `contentsModel`, is no
 * guide, because renaming or moving the file replaces that record with a description of whatever is on disk.
 */
class Saver {
  /**
   * @param {any} context
   * @param {any} app
   * @param {any} apputils
   */
  constructor(context, app, apputils) {
    this.context = context;
    this.app = app;
    this.apputils = apputils;
    /** @type {Promise<unknown>} */
    this.turn = Promise.resolve();
    this.version = context.contentsModel;
    this.saveNow = this.notingVersion(context.save.bind(context));
    context.save = () => this.inTurn(() => this.saveUnlessChanged());
    context.revert = this.notingVersion(context.revert.bind(context)); // takes no turn, since a save's dialog calls it
    const restore = context.restoreCheckpoint.bind(context);
    context.restoreCheckpoint = (/** @type {string} */ id) => this.inTurn(() => this.restoreUnlessChanged(restore, id));
    context.pathChanged.connect(() => this.notice && this.showNotice());
    context.disposed.connect(() => this.dismissNotice());
  }

  /** @param {() => Promise<unknown>} action */
  inTurn(action) {
    this.turn = this.turn.catch(() => {}).then(action);
    return this.turn;
  }

  /**
   * Wraps an action after which the tab and the file agree, so that the file's version becomes the tab's.
   * @param {() => Promise<void>} action
   */
  notingVersion(action) {
    return async () => {
      await action();
      this.version = this.context.contentsModel;
      this.dismissNotice();
    };
  }

  async hasChangedOnDisk() {
    const { context, version } = this;
    const { contents } = this.app.serviceManager;
    const found = await contents.get(context.path, { content: false, hash: true }).catch((error) => {
      if (error.response?.status !== 404) throw error;
      return version;
    });
    return found.hash && version.hash ? found.hash !== version.hash : found.last_modified !== version.last_modified;
  }

  /** Rejects unless the file is known to be this tab's version. A collaborative document has only one version. */
  async requireUnchanged() {
    const { context } = this;
    if (context.model.collaborative) return;
    const hasChanged = await this.hasChangedOnDisk().catch((error) => {
      this.apputils.showErrorMessage(`File Save Error for ${context.contentsModel.name}`, error);
      throw error;
    });
    if (!hasChanged) return;
    this.showNotice();
    // JupyterLab opens no dialog for an error of this name.
    throw Object.assign(new Error(`${context.path} has changed on disk`), {
      name: "ModalCancelError",
      hasChangedOnDisk: true,
    });
  }

  /** Serves every caller of the context's `save`, including JupyterLab's own autosave. */
  async saveUnlessChanged() {
    await this.requireUnchanged();
    await this.saveNow();
  }

  /**
   * Serves *Revert to Checkpoint*, which overwrites the file although its question does not mention a newer version.
   * @param {(id: string) => Promise<void>} restore
   * @param {string} id
   */
  async restoreUnlessChanged(restore, id) {
    await this.requireUnchanged().catch((error) => {
      const advice = `${error.message}, and reverting would overwrite that version. First press “${CHOOSE}” in the notice.`;
      if (error.hasChangedOnDisk) this.apputils.showErrorMessage("Nothing was reverted", advice);
      throw error;
    });
    await restore(id);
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

  /** Opens JupyterLab's dialog. Once it has lost the file's hash, it asks only if the times differ by its margin. */
  async askWhichToKeep() {
    const { context } = this;
    const margin = context.lastModifiedCheckMargin;
    context.lastModifiedCheckMargin = -Infinity;
    try {
      await this.saveNow();
    } catch {
      if (!context.isDisposed) this.showNotice(); // after "Cancel", the file is still unsaved
    } finally {
      context.lastModifiedCheckMargin = margin;
    }
  }

  showNotice() {
    const { Notification } = this.apputils;
    const message = `Your changes are not being saved, because ${this.context.path} has changed on disk.`;
    // An update brings back a notice that the student has hidden.
    if (this.notice && Notification.update({ id: this.notice, message })) return;
    const choose = () => {
      this.dismissNotice();
      this.inTurn(() => this.askWhichToKeep());
    };
    this.notice = Notification.warning(message, { autoClose: false, actions: [{ label: CHOOSE, callback: choose }] });
  }

  dismissNotice() {
    if (this.notice) this.apputils.Notification.dismiss(this.notice);
    this.notice = undefined;
  }
}

/**
 * Calls `save` at a fixed interval, whereas JupyterLab's autosave waits ten times as long as its last save took.
 * A failed save opens a dialog, so these saves pause until another has succeeded or the file is reloaded.
 * @param {any} context
 * @param {number} intervalMs
 * @param {() => void} save
 */
function saveRegularly(context, intervalMs, save) {
  let isPaused = false;
  context.saveState.connect((_, state) => {
    isPaused = state !== "completed";
  });
  context.fileChanged.connect(() => {
    isPaused = false;
  });
  const timer = setInterval(() => isPaused || save(), intervalMs);
  context.disposed.connect(() => clearInterval(timer));
}

/**
 * Keeps to the interval of the site's autosave. There, a save may wait for another tab before it starts.
 * @param {any} context
 * @param {any} settings
 */
function saveRegularlyOnSite(context, settings) {
  let isSaving = false;
  saveRegularly(context, 1000 * settings.get("autosaveInterval").composite, async () => {
    if (isSaving || !context.model.dirty || !settings.get("autosave").composite) return;
    isSaving = true;
    await context.save().catch(() => {}); // JupyterLab reports the failure
    isSaving = false;
  });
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
  const [apputils, { ISettingRegistry }] = await Promise.all(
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
    // The site has no server, and site/tabs.js guards its saves.
    if (!site) savers.set(context, new Saver(context, app, apputils));
    if (!site && !savesOften) return;
    const settings = await (await app.resolveRequiredService(ISettingRegistry)).load(SETTINGS);
    if (context.isDisposed) return;
    if (site) saveRegularlyOnSite(context, settings);
    else saveRegularly(context, SAVE_EVERY_MS, () => isUsual(settings) && savers.get(context).saveUnasked());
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
