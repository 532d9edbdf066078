// Saves a notebook and the open files beside it. Notebook 7 edits each file in a browser tab of its own.

const REPLY_MS = 200, SAVE_MS = 5000;
const tabs = new BroadcastChannel("dslab-hand-in");
const after = (ms) => new Promise((resolve) => { setTimeout(resolve, ms); });

const editedFiles = (app, folder) => [...app.shell.widgets("main")].map(({ context }) => context)
  .filter((context) => context?.model.dirty && context.path.startsWith(folder) && !context.path.endsWith(".ipynb"));

/** Saves this tab's files when another tab of the same server hands in. */
export function saveForOtherTabs(app) {
  tabs.addEventListener("message", ({ data: { server, folder } }) => {
    if (server !== app.serviceManager.serverSettings.baseUrl) return;
    for (const context of new Set(editedFiles(app, folder))) {
      tabs.postMessage({ saving: context.path });
      context.save().then(
        () => tabs.postMessage({ saved: context.path }),
        (error) => error.hasChangedOnDisk && tabs.postMessage({ refused: context.path }));
    }
  });
}

async function save(app, panel, folder) {
  const elsewhere = new Set(), failed = [], changedOnDisk = [], replied = after(REPLY_MS);
  tabs.onmessage = ({ data: { saving, saved, refused } }) => {
    if (saving) elsewhere.add(saving);
    else elsewhere.delete(saved ?? refused);
    if (refused) changedOnDisk.push(refused);
  };
  tabs.postMessage({ server: app.serviceManager.serverSettings.baseUrl, folder });
  for (const context of new Set([...editedFiles(app, folder), panel.context])) {
    await context.save().catch((error) => (error.hasChangedOnDisk ? changedOnDisk : failed).push(context.path));
  }
  await replied;
  for (let waited = 0; elsewhere.size && waited < SAVE_MS; waited += REPLY_MS) await after(REPLY_MS);
  return { unsaved: [...changedOnDisk, ...failed, ...elsewhere], changedOnDisk };
}

let saving;

/**
 * Returns the paths that are still `unsaved`, and those of them that have `changedOnDisk`.
 * Two saves at once would take each other for a change on the disk.
 */
export const saveWork = (app, panel, folder) => saving ??= save(app, panel, folder).finally(() => { saving = undefined; });
