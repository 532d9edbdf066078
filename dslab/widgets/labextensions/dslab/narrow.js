// Gives the notebook the whole width on a phone or at high zoom: side panels close, also whenever they open a file.

const NARROW = "(max-width: 760px)";
const STYLE = `
@media ${NARROW} {
  .jp-SideBar.jp-SideBar.lm-TabBar.jp-mod-right { min-width: 1px; max-width: 1px; border: 0; visibility: hidden; } /* 0 means no limit */
  #jp-main-dock-panel#jp-main-dock-panel { padding: 0; }
  .jp-Notebook { --jp-notebook-padding: 0px; --jp-cell-prompt-width: 0px; }
  .jp-Notebook .jp-OutputPrompt { display: none; }
  .jp-Notebook .jp-InputPrompt { width: auto; }
  .jp-NotebookPanel > .jp-Toolbar { overflow: hidden; }
  .dslab-line { flex-wrap: wrap; }
  .dslab-site.dslab-site { min-height: 60px; font-size: 12px; line-height: 1.2; }
  .dslab-site.dslab-site p { white-space: normal; }
  .dslab-site.dslab-site button { max-width: 90px; }
  .dslab-site .dslab-all { display: none; } /* the File menu has these too */
}`;

/** @type {import("./cells.js").Feature} */
export function activate({ app, panels, addStyle }) {
  addStyle(STYLE);
  const narrow = matchMedia(NARROW);
  const makeRoom = () => {
    if (!narrow.matches) return;
    app.shell.collapseLeft();
    app.shell.collapseRight();
  };
  app.restored.then(makeRoom);
  let wasOpen = false; // zooming out again brings the panel back
  narrow.addEventListener("change", () => {
    if (narrow.matches) wasOpen = !app.shell.leftCollapsed;
    else if (wasOpen) app.shell.expandLeft();
    makeRoom();
    for (const panel of panels) for (let box = panel.contentHeader; box; box = box.parent) box.fit();
  });
  app.shell.currentChanged.connect(makeRoom);
  app.commands.commandExecuted.connect((_, { id }) => ["docmanager:open", "dslab:go-to"].includes(id) && makeRoom());

  // After a link with `?path=`, JupyterLite opens the file browser twice while the current tab next changes. That may be
  // much later, if the notebook was already open. At any other moment, it is the student who asks for the file browser.
  let isTabChanging = false;
  app.shell.currentChanged.connect(() => {
    isTabChanging = true;
    queueMicrotask(() => (isTabChanging = false));
  });
  app.commands.commandExecuted.connect((_, { id, result }) => {
    if (!isTabChanging || id !== "docmanager:show-in-file-browser") return;
    makeRoom();
    result.then(makeRoom);
  });
}
