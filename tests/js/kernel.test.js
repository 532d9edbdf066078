import assert from "node:assert/strict";
import { test } from "node:test";
import { JSDOM } from "jsdom";
import { reachPython } from "../../dslab/widgets/static/shared/kernel.js";
import { render } from "../../dslab/widgets/static/lab.js";
import { FakeModel, electionRun, modelState } from "./fixture.js";

const MISSED = { do: "missed" };
const settle = async () => { for (let i = 0; i < 5; i++) await new Promise((done) => setTimeout(done)); };

class Signal {
  slots = new Set();
  connect(slot) { this.slots.add(slot); }
  disconnect(slot) { this.slots.delete(slot); }
  emit(...args) { for (const slot of [...this.slots]) slot({}, ...args); }
}

/** What ipywidgets gives: a model that hears its comm by itself. */
class WidgetModel extends FakeModel {
  constructor(state) {
    super(state);
    this.comm_live = true;
    this.comm = { on_msg: (heard) => { this.comm.heard = heard; }, on_close: (closed) => { this.comm.closed = closed; } };
    this.comm.on_msg((message) => this._handle_comm_msg(message));
    this.widget_manager = { kernel: { status: "idle", statusChanged: new Signal(), disposed: new Signal() }, restored: new Signal() };
    this.widget_manager.kernel.connectionStatusChanged = new Signal();
    this.once = (event, handler, self) => this.on(event, handler.bind(self));
    this.s.layout ??= { comm: this.comm, once: this.once };
  }
  set(name, value) {
    if (typeof name === "string") super.set(name, value);
    return this;
  }
  async _handle_comm_msg({ content: { data } }) {
    if (data.method === "custom") this.reply(data.content);
  }
  send(message, callbacks) {
    super.send(message);
    this.idle = (from = { header: { msg_type: "status" } }) => callbacks?.iopub.status({ ...from, content: { execution_state: "idle" } });
  }
}

/** What anywidget makes of it: nothing comes through before the widget is ready, or ever if that takes too long. */
const anywidget = (ready) => class AnyModel extends WidgetModel {
  async _handle_comm_msg(message) {
    await ready;
    return super._handle_comm_msg(message);
  }
};
const late = () => Promise.reject(new Error("[anywidget] Failed to initialize model."));

/** What anywidget hands to a widget: a few methods of the model, bound to it. */
const proxy = (model) => Object.fromEntries(["get", "set", "on", "off", "send", "save_changes"].map((name) => [name, model[name].bind(model)]));

async function hears(Model) {
  const model = new Model(modelState(electionRun()));
  const heard = [];
  model.on("msg:custom", (content) => heard.push(content));
  for (let view = 0; view < 2; view++) reachPython(proxy(model), assert.fail);
  await settle();
  await model.comm.heard({ content: { data: { method: "custom", content: "hello" } } });
  return { heard, sent: model.sent };
}

test("a widget that anywidget has given up hears Python, and each view asks for what it missed", async () => {
  assert.deepEqual(await hears(anywidget(late())), { heard: ["hello"], sent: [MISSED, MISSED] });
});

test("where messages come through, nothing is changed or asked for", async () => {
  assert.deepEqual(await hears(anywidget(Promise.resolve())), { heard: ["hello"], sent: [] });
  assert.deepEqual(await hears(WidgetModel), { heard: ["hello"], sent: [] });
});

const AFRESH = "run this cell again. The lab will start afresh, without your actions and ticks.";

function lab() {
  const { window } = new JSDOM("<!doctype html><body><main class=jp-Notebook><div class=jp-Cell></div></main></body>", { pretendToBeVisual: true });
  const model = new WidgetModel(modelState(electionRun()));
  const el = window.document.querySelector("div");
  const stop = render({ model: proxy(model), el });
  const root = el.querySelector(".dslab-lab");
  const says = () => root.querySelector(".ds-say p").textContent;
  const notice = () => root.querySelector(".ds-notice").textContent;
  const crash = () => {
    root.querySelector(".dslab-node[data-node=n5]").dispatchEvent(new window.MouseEvent("click", { bubbles: true }));
    root.querySelector("[data-verb=crash]").click();
  };
  return { model, kernel: model.widget_manager.kernel, root, says, notice, crash, stop };
}

test("after a restart the lab says so, takes back what waited, and still plays", async () => {
  const { model, kernel, root, says, notice, crash } = lab();
  crash();
  assert.equal(model.sent.length, 1);
  kernel.statusChanged.emit("restarting");
  await settle();
  assert.equal(says(), `The kernel was restarted: ${AFRESH}`);
  assert.equal(notice(), "This action was not carried out: crash n5.");
  assert.ok([...root.querySelectorAll("button")].some((button) => button.textContent === "Run"));
  crash();
  assert.equal(model.sent.length, 1, "nothing is sent any more");
  assert.match(root.querySelector(".ds-server-menu").textContent, /That needs the kernel/);
  const before = root.dataset.event;
  root.querySelector("[data-control=step]").click();
  assert.notEqual(root.dataset.event, before);
});

test("a kernel that has ended, and one that does not know the lab, are told apart", async () => {
  const ended = lab();
  ended.kernel.disposed.emit();
  assert.equal(ended.says(), `The kernel has stopped: ${AFRESH}`);
  const unknown = lab();
  unknown.crash();
  unknown.model.idle();
  assert.equal(unknown.says(), `Python has closed this lab: ${AFRESH}`);
  const answered = lab();
  answered.crash();
  answered.model.reply({ id: answered.model.sent[0].id, ok: false, error: "no" });
  answered.model.idle();
  assert.ok(!answered.root.classList.contains("is-over"));
});

test("an idle that does not come from the kernel, as in Colab, does not end the lab", () => {
  const { model, root, crash } = lab();
  crash();
  model.idle({});
  assert.ok(!root.classList.contains("is-over"));
  model.idle();
  assert.ok(root.classList.contains("is-over"));
});

test("a lab that is gone leaves nothing behind at the kernel", () => {
  const { kernel, stop } = lab();
  stop();
  assert.deepEqual([kernel.statusChanged.slots.size, kernel.disposed.slots.size], [0, 0]);
});

/** Breaks the connection of a lab's kernel, and mends it. */
function breakAndMend({ model, kernel }) {
  for (const status of ["connecting", "connected"]) {
    kernel.connectionStatus = status;
    kernel.connectionStatusChanged.emit(status);
  }
  model.widget_manager.restored.emit();
}

test("after each break the lab catches up and repeats its click; an idle from before does not end it", async () => {
  const shown = lab();
  const { model, root, notice, crash, stop } = shown;
  crash();
  const [[click], oldIdle] = [model.sent, model.idle];
  for (let round = 0; round < 2; round++) {
    breakAndMend(shown);
    oldIdle();
    model.reply({ id: click.id, ok: false, error: "too early" });
    assert.deepEqual(model.sent.at(-1), MISSED);
    model.idle();
    assert.deepEqual(model.sent.at(-1), { ...click, again: true });
  }
  model.reply({ id: click.id, ok: false, error: "refused" });
  await settle();
  assert.equal(notice(), "refused");
  assert.ok(!root.classList.contains("is-over"));
  stop();
});

test("a widget goes on connecting when JupyterLab has given up", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const model = new WidgetModel(modelState(electionRun()));
  const { kernel } = model.widget_manager;
  reachPython(proxy(model), assert.fail);
  Object.assign(kernel, { connectionStatus: "disconnected", reconnect: t.mock.fn(async () => {}) });
  kernel.connectionStatusChanged.emit("disconnected");
  t.mock.timers.runAll();
  assert.equal(kernel.reconnect.mock.callCount(), 1);
});
