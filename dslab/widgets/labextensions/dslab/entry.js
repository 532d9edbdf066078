// The course's extension of JupyterLab. Each feature is a module beside this file that exports `activate`; see cells.js.
//
// JupyterLab loads this file as it is: the last lines are what its module loader asks for.
{
  const FEATURES = ["announce", "fresh", "check_button", "saved", "cards", "steps", "reveal", "terms", "speech",
    "parts/index", "course/index", "hand_in/index", "restore", "editing", "lost_runs", "narrow", "saving", "first_answers",
    "model_answer", "kept_answer", "help/index", "new_protocol", "all_work"];
  // The site that `publishing/lab/` writes says so in its settings, and has more. Binder's image and `dslab lab` say so too.
  const { dslabSite: site, dslabBinder: isOnBinder, dslabSavesOften: savesOften } =
    JSON.parse(document.getElementById("jupyter-config-data")?.textContent ?? "{}");
  if (site) FEATURES.push("site/kernel", "site/line", "site/recordings", "site/opening", "site/tabs", "site/first_lab");
  else FEATURES.push("server_line");
  const here = /** @type {HTMLScriptElement} */ (document.currentScript).src;
  let shared;
  const load = async (name) => (await Object.values(shared[name])[0].get())();

  /** Do a feature's work so that its failure does not stop the other features. */
  const guarded = async (description, work) => {
    try {
      return await work();
    } catch (error) {
      console.error(`dslab: could not ${description}. Reload the page to try again.`, error);
    }
  };

  // JupyterLab shortens a notice that has more than 140 characters.
  const TOO_OLD = "The course's buttons need JupyterLab 4.2 or newer. " +
    "To learn how to work without them, run: import dslab; dslab.ready()";
  const BLOCKED = "This server's Content-Security-Policy blocks the course's labs. Ask its administrator to allow blob: in script-src.";

  const warn = async (app, message) => {
    await app.restored; // an earlier notice would only be counted beside the bell
    const { Notification } = await load("@jupyterlab/apputils");
    const isShown = Notification.manager.notifications.some((notice) => notice.message === message);
    if (!isShown) Notification.warning(message, { autoClose: false });
  };

  /** Widgets import their programs from blob: addresses. If a policy forbids that, they stay empty without an error. */
  const warnWhenBlocked = (app) =>
    document.addEventListener("securitypolicyviolation", ({ blockedURI, disposition, effectiveDirective }) => {
      if (disposition === "enforce" && blockedURI.startsWith("blob") && effectiveDirective.startsWith("script-src"))
        guarded("say that the labs are blocked", () => warn(app, BLOCKED));
    });

  const activate = async (app) => {
    warnWhenBlocked(app);
    const panels = new Set(), preparers = [];
    const [{ NotebookActions }, ...features] = await Promise.all([
      load("@jupyterlab/notebook"), ...FEATURES.map((name) => guarded(`load ${name}.js`, () => import(new URL(`${name}.js`, here).href)))]);
    // JupyterLab 4.0 lacks this function. announce.js stays off too, so the kernel knows that there are no buttons.
    if (!NotebookActions.runCells) {
      guarded("say that this JupyterLab is too old", () => warn(app, TOO_OLD)); // awaiting it would block `restored`
      return;
    }
    const lab = {
      app, NotebookActions, load, panels, site, isOnBinder, savesOften,
      panelOf: (notebook) => [...panels].find(({ content }) => content === notebook),
      onNotebook: (prepare) => preparers.push(prepare),
      addStyle: (css) => document.head.append(Object.assign(document.createElement("style"), { textContent: css })),
    };
    for (const [i, feature] of features.entries()) await guarded(`start ${FEATURES[i]}.js`, () => feature?.activate(lab));
    app.docRegistry.addWidgetExtension("Notebook", {
      createNew: (panel) => {
        panels.add(panel);
        panel.disposed.connect(() => panels.delete(panel));
        for (const prepare of preparers) guarded(`prepare ${panel.context.path}`, () => prepare(panel));
      },
    });
  };

  /** @type {Window & {_JUPYTERLAB?: Record<string, object>}} */
  const page = window;
  (page._JUPYTERLAB ??= {}).dslab = {
    init: (scope) => { shared = scope; },
    get: async () => () => ({ id: "dslab:saved", autoStart: true, activate }),
  };
}
