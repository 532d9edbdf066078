// What runs a widget in an exported page, and speaks for it to the page around its frame. See widgets/export.py.
import { watchMoment } from "./proof/moment.js";
import { shareKeysWithDeck } from "./shared/deckkeys.js";
import { watchSwipes } from "./shared/swipes.js";

/** The traits, from the page's data blocks. It cannot `send`, by which a widget knows that there is no kernel. */
function exportedModel(doc) {
  const state = JSON.parse(doc.getElementById("dslab-state").textContent);
  state.chunks = Object.fromEntries([...doc.querySelectorAll("[data-chunk]")].map((block) => [block.dataset.chunk, block.textContent]));
  return {
    get: (name) => state[name], set(name, value) { state[name] = value; },
    on() {}, off() {}, save_changes() {},
  };
}

export function runExported(win, draw) {
  const doc = win.document;
  const el = doc.getElementById("dslab-lab");
  const mode = win.location.hash || win.name;
  const [embedded, presenting] = ["#embedded", "#present"].map((hash) => mode === hash);
  const tell = (dslab, more) => win.parent.postMessage({ dslab, ...more }, "*");      // a file has no origin to name
  const press = (key) => el.querySelector(".dslab-lab").dispatchEvent(new win.KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
  if (embedded || presenting) doc.documentElement.dataset.framed = mode.slice(1);
  doc.body.dataset.room = /room=(\d+)/.exec(win.location.search)?.[1] ?? "";      // px that the page around it can show at once
  draw({ model: exportedModel(doc), el, presenting });
  if (embedded) new win.ResizeObserver(() => tell("height", { px: Math.ceil(el.getBoundingClientRect().height) })).observe(el);
  if (embedded) watchMoment(el, (moment) => tell("moment", { moment }));
  if (presenting) {
    doc.addEventListener("dslab-beyond", ({ detail }) => tell("beyond", { by: detail }));
    watchSwipes(doc, (by) => tell("swipe", { by }));
    /** @type {(key: string) => void} */
    let giveKey = press;
    win.addEventListener("message", ({ source, data }) => {
      if (source !== win.parent) return;
      if (data?.dslab === "deck") giveKey = shareKeysWithDeck(doc, press, (stroke) => tell("stroke", { stroke }));
      if (data?.dslab === "key") giveKey(String(data.key));
    });
    doc.addEventListener("keydown", (event) => {
      if (event.target === doc.body && !(event.ctrlKey || event.metaKey || event.altKey) && !press(event.key)) event.preventDefault();
    });
  }
  if (embedded || presenting) tell("ready");
}
