// The way to Python: opened where anywidget has given it up, and known to be closed once nobody answers any more.

import { renewSubshell, watchConnection } from "./connection.js";
import { h, icon } from "./format.js";
import { cellRunner } from "./host.js";

const RESTARTED = "The kernel was restarted";
const SAID = { restarting: RESTARTED, autorestarting: RESTARTED, dead: "The kernel has stopped" };

function nothing() {}

/** @this {{on_msg: (handler: () => void) => void, on_close: (handler: () => void) => void}} a comm */
function forget() {
  this.on_msg(nothing);
  this.on_close(nothing);
}

/**
 * Lets `model` hear Python, however long this page took to draw it. `ended` is called once, with a sentence, when nobody
 * answers the model any more. After a break of the connection, the traits of both sides are made equal, and then
 * `resumed` is called to repeat what is still unanswered. Returns null in a page that never had a kernel.
 */
export function reachPython(model, ended, resumed = nothing) {
  const own = model.set({});                 // the model behind anywidget's: Backbone's `set` returns it
  const kernel = own?.widget_manager?.kernel;
  const comm = own?.comm;
  if (!model.send || (own?.comm_live === false && kernel === undefined)) return null;
  let over = false;
  let breaks = 0;
  let isBehind = false;                      // from a break until the traits are equal again

  function end(what) {
    if (!over) {
      over = true;
      ended(`${what}: run this cell again.`);
    }
  }
  const status = (_, now) => SAID[now] && end(SAID[now]);
  const gone = () => end(SAID.dead);
  const lost = () => own.comm_live || end(RESTARTED);
  const elsewhere = (_, { header, content }) => header.msg_type === "shutdown_reply" && disown(content.restart ? RESTARTED : SAID.dead);

  /** Ends it for a reason that JupyterLab has not noticed. */
  function disown(what) {
    if (!over) renewSubshell(kernel);
    end(what);
  }

  function broke() {
    breaks += 1;
    isBehind = true;
  }

  function catchUp() {
    if (over) return;
    send({ do: "missed" }, () => {
      isBehind = false;
      resumed();
    });
  }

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
  kernel?.iopubMessage?.connect(elsewhere);
  const stopWatching = watchConnection(own, broke, catchUp);
  model.on("comm_live_update", lost);
  if (own?.comm_live === false) Promise.resolve().then(gone);

  /**
   * Sends a message; `done` is called when the kernel has dealt with it, whether it answered or not.
   * Colab makes up an "idle" without a header when it has sent a message, and the answer may still come.
   * An "idle" from before a break says nothing either, since the answer may have been lost.
   */
  function send(content, done = () => {}) {
    const before = breaks;
    const isDone = (said) => said.header && said.content.execution_state === "idle" && breaks === before;
    try {
      model.send(content, { iopub: { status: (said) => isDone(said) && done() } });
    } catch {
      gone();
    }
  }

  return {
    send, unknown: () => disown("Python has closed this lab"), isBehind: () => isBehind,
    stop() {
      stopWatching();
      kernel?.iopubMessage?.disconnect(elsewhere);
      kernel?.statusChanged.disconnect(status);
      kernel?.disposed.disconnect(gone);
      model.off?.("comm_live_update", lost);
    },
  };
}

/** A button that runs the cell around `root`, where the host is JupyterLab. */
export function runButton(root) {
  const doc = root.ownerDocument;
  const run = cellRunner(root);
  if (!run) return null;
  const button = h(doc, "button", { type: "button", class: "ds-btn ds-solid" }, icon(doc, "play"), "Run");
  button.addEventListener("click", run);
  return button;
}

/** Returns what a chart shows once Python no longer answers it: the reason, what a new run loses, and the button. */
export function endOfChart(root, sentence) {
  return [h(root.ownerDocument, "b", {}, `${sentence} The chart will start afresh.`), runButton(root) ?? ""];
}
