// Makes JupyterLite's kernel answer as ipykernel does, where the course depends on that. Python's side is dslab/lite/kernel.py.
import { opening } from "./opening.js";

const PLUGIN = "@jupyterlite/pyodide-kernel-extension:kernel", RELOADED = "dslab-reloaded", WORKER_MS = 5000, INSTALL_MS = 30_000;

/** @type {Map<string, {ready: Promise<void>, stop: () => void}>} By the kernel's id. */
export const kernels = new Map();
/** Says "start" whenever a kernel is made, also at a restart. */
export const events = new EventTarget();

const NEEDS_HTTPS = "Python does not start without HTTPS: your files would be lost.\nAsk your lecturer for an https:// address.";
const NEEDS_WORKER = "Python does not start: this window would lose your files.\nReload the page, or leave private browsing.";

/** Python reaches the page's files through a service worker. A first visit must wait for it. Says why there is none, or "". */
async function waitForWorker() {
  const workers = navigator.serviceWorker;
  if (!workers) return isSecureContext ? NEEDS_WORKER : NEEDS_HTTPS;
  await Promise.race([workers.ready, new Promise((resolve) => { setTimeout(resolve, INSTALL_MS); })]);
  await new Promise((resolve) => {
    workers.addEventListener("controllerchange", resolve);
    setTimeout(resolve, workers.controller ? 0 : WORKER_MS);
  });
  // After Shift and reload, a browser leaves the worker out until the next plain reload.
  if (!workers.controller && (await workers.getRegistration())?.active && !sessionStorage.getItem(RELOADED)) {
    sessionStorage.setItem(RELOADED, "once");
    location.reload();
  } else sessionStorage.removeItem(RELOADED);
  return workers.controller ? "" : NEEDS_WORKER;
}

/** @type {Promise<string>} Why Python must not start, or "". The notebooks still open, so that stored work can be downloaded. */
export let refusal;

async function adapted(create, options) {
  let goesOn = false, alive = "";
  const sendMessage = (message) => {
    // After an error, JupyterLite drops all that waits, even if the request asks it not to. With this cause it does not.
    if (message.header.msg_type === "execute_reply" && goesOn) message.metadata.cause = "interrupt";
    options.sendMessage(message);
  };
  const kernel = await create({ ...options, sendMessage }), handle = kernel.handleMessage.bind(kernel);
  // A busy worker hears no message, but Python can ask whether an address of this page still exists.
  const stop = () => URL.revokeObjectURL(alive);
  kernel.handleMessage = async (message) => {
    const { header, content } = message;
    if (header.msg_type === "execute_request") {
      content.store_history &&= !content.silent; // or else it would take a cell's number
      goesOn = content.stop_on_error === false;
      message.metadata.dslab_alive = alive = URL.createObjectURL(new Blob(["alive"]));
    } else if (header.msg_type === "comm_info_request") { // it would get no answer
      sendMessage({ channel: "shell", parent_header: header, metadata: {}, content: await kernel.commInfoRequest(content),
        header: { ...header, msg_id: `${header.msg_id}-reply`, msg_type: "comm_info_reply" } });
    }
    await handle(message).finally(stop);
  };
  kernels.set(options.id, { ready: kernel.ready, stop });
  events.dispatchEvent(new Event("start"));
  return kernel;
}

const seen = new WeakMap(); // by the session, which two views of a notebook share

/** Each Python takes seconds and much memory. So the tabs of an earlier visit get theirs only when they are looked at. */
async function startWhenSeen({ sessionContext: session, content }) {
  if (!seen.has(session)) {
    const initialize = session.initialize.bind(session), once = new Promise((resolve) => { seen.set(session, resolve); });
    // True asks the student to choose a kernel, which is no help after a refusal.
    session.initialize = async () => (await once.then(initialize)) && !(await refusal);
  }
  await opening; // until then, each of them is in front for a moment
  // The panel of a hidden tab still intersects the window, whereas its content does not.
  new IntersectionObserver((entries) => entries.some(({ isIntersecting }) => isIntersecting) && seen.get(session)()).observe(content.node);
}

/** @type {import("../cells.js").Feature} */
export async function activate({ app, load, onNotebook }) {
  refusal = waitForWorker();
  await app.activatePlugin(PLUGIN);
  const { factories } = await app.resolveRequiredService((await load("@jupyterlite/services")).IKernelSpecs);
  const create = factories.get("python");
  factories.set("python", async (options) => {
    if (await refusal) throw new Error(await refusal);
    return adapted(create, options);
  });
  onNotebook(startWhenSeen);
  onNotebook(({ sessionContext }) => sessionContext.kernelChanged.connect((_, { newValue: connection }) => {
    const interrupt = connection?.interrupt.bind(connection);
    if (connection) connection.interrupt = () => { kernels.get(connection.id)?.stop(); return interrupt(); };
  }));
}
