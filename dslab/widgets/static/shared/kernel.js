// The way to Python: opened where anywidget has given it up, and known to be closed once nobody answers any more.

import { h, icon } from "./format.js";
import { runsCell } from "./host.js";

const RESTARTED = "The kernel was restarted";
const SAID = { restarting: RESTARTED, autorestarting: RESTARTED, dead: "The kernel has ended" };

function nothing() {}

/** @this {{on_msg: (handler: () => void) => void, on_close: (handler: () => void) => void}} a comm */
function forget() {
  this.on_msg(nothing);
  this.on_close(nothing);
}

/**
 * Lets `model` hear Python, however long this page took to draw it. `ended` is called once, with a sentence, when nobody
 * answers the model any more. Returns null in a page that never had a kernel.
 */
export function reachPython(model, ended) {
  const own = model.set({});                 // the model behind anywidget's: Backbone's `set` returns it
  const kernel = own?.widget_manager?.kernel;
  const comm = own?.comm;
  if (!model.send || (own?.comm_live === false && kernel === undefined)) return null;
  let over = false;

  function end(what) {
    if (!over) {
      over = true;
      ended(`${what}: run this cell again.`);
    }
  }
  const status = (_, now) => SAID[now] && end(SAID[now]);
  const gone = () => end(SAID.dead);
  const lost = () => own.comm_live || end(RESTARTED);

  // anywidget holds messages back until a widget is ready, and if that takes two seconds it refuses them for ever.
  own?._handle_comm_msg?.({ content: { data: {} } }).catch(() => {
    own._handle_comm_msg = Object.getPrototypeOf(own.constructor).prototype._handle_comm_msg;
    comm?.on_msg((message) => own._handle_comm_msg(message));
    send({ do: "missed" });
  });
  // JupyterLab keeps each comm as long as the kernel runs; one that is closed need not keep its model.
  if (comm) for (const each of [own, own.get("layout")]) each.once("comm:close", forget, each.comm);
  kernel?.statusChanged.connect(status);
  kernel?.disposed.connect(gone);
  model.on("comm_live_update", lost);
  if (own?.comm_live === false) Promise.resolve().then(gone);

  /**
   * Sends a message; `done` is called when the kernel has dealt with it, whether it answered or not.
   * Colab makes up an "idle" without a header when it has sent a message, and the answer may still come.
   */
  function send(content, done = () => {}) {
    try {
      model.send(content, { iopub: { status: (said) => said.header && said.content.execution_state === "idle" && done() } });
    } catch {
      gone();
    }
  }

  return {
    send, unknown: () => end("Python has closed this lab"),
    stop() {
      kernel?.statusChanged.disconnect(status);
      kernel?.disposed.disconnect(gone);
      model.off?.("comm_live_update", lost);
    },
  };
}

/** A button that runs the cell around `root`, where the host is JupyterLab. */
export function runButton(root) {
  const doc = root.ownerDocument;
  const runs = runsCell(root);
  return runs && h(doc, "button", { type: "button", class: "ds-btn ds-solid", ...runs }, icon(doc, "play"), "Run");
}
