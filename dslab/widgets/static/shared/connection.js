// Repairs what JupyterLab leaves behind when its connection breaks, or when another tab restarts the kernel.

// After a break, JupyterLab fetches the state of all widgets, or gives that up after four seconds.
const RESTORE_MS = 5000;

/**
 * Sends the traits that Python has not confirmed. ipywidgets would hold back all later ones, waiting for the lost one.
 * @param {any} model of ipywidgets
 */
function resendTraits(model) {
  const names = [...(model._expectedEchoMsgIds?.keys() ?? []), ...Object.keys(model._msg_buffer ?? {})];
  model._pending_msgs = 0;
  model._msg_buffer = null;
  if (names.length) model.save(Object.fromEntries(names.map((name) => [name, model.get(name)])), { patch: true });
}

/**
 * Calls `broke` when messages may be lost, and `mended` when they pass again. Returns a function that stops it.
 * @param {any} model of ipywidgets
 * @param {() => void} broke
 * @param {() => void} mended
 */
export function watchConnection(model, broke, mended) {
  const { kernel, restored } = model?.widget_manager ?? {};
  let timer;
  let isRestoring = false;

  // Any sooner, the state that JupyterLab fetches could overwrite a newer one.
  function goOn() {
    if (!isRestoring) return;
    isRestoring = false;
    mended();
  }

  function changed() {
    clearTimeout(timer);
    isRestoring = kernel.connectionStatus === "connected";
    if (isRestoring) resendTraits(model);
    else broke();
    timer = setTimeout(isRestoring ? goOn : retry, RESTORE_MS);
  }

  // JupyterLab stops trying after about a minute, and a train's tunnel may be longer.
  function retry() {
    if (kernel.connectionStatus === "disconnected" && !kernel.isDisposed) kernel.reconnect().catch(() => {});
  }

  kernel?.connectionStatusChanged?.connect(changed);
  restored?.connect(goOn);
  return () => {
    clearTimeout(timer);
    kernel?.connectionStatusChanged?.disconnect(changed);
    restored?.disconnect(goOn);
  };
}

/**
 * Lets the next widget reach a kernel that another tab has restarted.
 * JupyterLab would go on sending to a subshell (a thread) of the old kernel, until the setting is switched off and on.
 * @param {any} kernel
 */
export function renewSubshell(kernel) {
  const setting = kernel?.commsOverSubshells;
  if (!setting || setting === "disabled") return;
  kernel.commsOverSubshells = "disabled";
  kernel.iopubMessage.connect(switchOn);

  /** @param {unknown} _kernel @param {any} message */
  function switchOn(_kernel, message) {
    if (message.header.msg_type !== "comm_open") return;
    kernel.iopubMessage.disconnect(switchOn);
    kernel.commsOverSubshells = setting;
  }
}
