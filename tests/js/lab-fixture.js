import { JSDOM } from "jsdom";
import { render } from "../../dslab/widgets/static/lab.js";
import { FakeModel, electionRun, modelState } from "./fixture.js";

/** A lab in a page of its own, with frames cranked by hand; `send` null is a page without a kernel. */
export function lab(extra = {}, run = electionRun(), send = undefined) {
  const dom = new JSDOM("<!doctype html><html lang=en><title>t</title><body><main id=m></main></body></html>", {
    pretendToBeVisual: true,
    runScripts: "outside-only",
  });
  const { window } = dom;
  let frames = [];
  window.requestAnimationFrame = (f) => frames.push(f);
  window.cancelAnimationFrame = () => {
    frames = [];
  };
  const model = new FakeModel(modelState(run, extra));
  if (send === null) model.send = null;
  const el = window.document.getElementById("m");
  const stop = render({ model, el });
  const root = el.querySelector(".dslab-lab");
  let now = 1000;
  return {
    window,
    model,
    stop,
    root,
    run,
    find: (selector) => root.querySelector(selector),
    /** A control of the row or of a panel, or else an item of the Menu. */
    control(name) {
      const find = (wanted) => root.querySelector(`[data-control=${wanted}]`);
      if (!find(name)) find("menu").click();
      return find(name);
    },
    key(target, key, more = {}) {
      target.dispatchEvent(new window.KeyboardEvent("keydown", { key, bubbles: true, cancelable: true, ...more }));
    },
    play(ms) {
      for (let t = 0; t < ms; t += 20) {
        now += 20;
        const due = frames;
        frames = [];
        for (const f of due) f(now);
      }
    },
    waiting: () => frames.length,
    us: () => Number(root.dataset.timeUs),
    event: () => Number(root.dataset.event),
    async settle() {
      for (let i = 0; i < 6; i++) await new Promise((done) => setTimeout(done));
    },
  };
}
