// Draws a widget whose question is open, and looks wherever a student can. See test_leaks.py.

const WORDED = ["aria-label", "aria-valuetext", "aria-description", "title"];
const SHOWING_ITEMS = "[data-control^=show-], [data-control=help], [data-control=table], [data-control=describe], [data-control=script]";
const programs = new Map();
let painted = [];
const { fillText } = CanvasRenderingContext2D.prototype;
CanvasRenderingContext2D.prototype.fillText = function (text, ...where) {
  painted.push(text);
  fillText.call(this, text, ...where);
};
const drawn = () => new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); });

/** All that can be seen or heard, except the question with its options. */
function textsIn(el) {
  if (el.matches(".ds-predict, style") || getComputedStyle(el).display === "none") return [];
  const own = [...el.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
  return [own && (el.innerText ?? el.textContent), el.matches("textarea") && el.value, el.querySelector(":scope > title")?.textContent,
    ...WORDED.map((name) => el.getAttribute(name)), ...[...el.children].flatMap(textsIn)].filter(Boolean);
}

/** What reaches beyond the playhead. The time under it is centred on it, and so may be the round mark of this very moment. */
function beyondPlayhead(root) {
  const head = root.querySelector(".ds-ph-line")?.getBoundingClientRect().right;
  return [...root.querySelectorAll(".ds-time-svg :is(path, rect, circle, text), .ds-fault-button")].filter((el) => {
    const { left, right } = el.getBoundingClientRect();
    const centred = el.parentNode.matches("g[transform]");
    return !el.closest("defs") && (centred ? (left + right) / 2 : right) > head + 2;
  }).map((el) => el.outerHTML);
}

window.addProgram = async (name, source) => {
  programs.set(name, (await import(URL.createObjectURL(new Blob([source], { type: "text/javascript" })))).default);
};

/** Returns each text with the place where it was first found, and what lies in the future. */
window.lookAround = async ({ program, state, earlier, verdicts }) => {
  const heard = {};
  const model = { get: (name) => state[name], set() {}, on(name, handler) { heard[name] = handler; }, off() {}, save_changes() {}, send() {} };
  const remove = programs.get(program).render({ model, el: document.querySelector("main") });
  const root = document.querySelector(".dslab-lab");
  const shown = (selector) => [...root.querySelectorAll(selector)].filter((el) => el.checkVisibility());
  const found = { texts: {}, marks: [], places: [] };

  function read(place) {
    for (const text of [...textsIn(root), ...painted]) found.texts[text] ??= place;
    painted = [];
    found.places.push(place);
    found.marks.push(...shown(verdicts).map((el) => `${place}: ${el.cloneNode().outerHTML}`));
  }

  async function press(el, place) {
    el.dispatchEvent(new MouseEvent("click", { bubbles: true }));
    await (shown(".ds-side canvas").length ? drawn() : null);
    read(place);
  }

  await drawn();
  read("at first");
  found.question = shown(".ds-question")[0]?.textContent;
  found.future = beyondPlayhead(root);
  // A calm lab hides most of what could leak, so the rest is read with its details open.
  const details = shown("button[aria-expanded=false]").find((button) => button.textContent === "Details");
  if (details) await press(details, "at first");
  const menu = shown("[data-control=menu]")[0];
  if (menu) await press(menu, "the Menu");
  const items = shown(`.ds-menu :is(${SHOWING_ITEMS})`).map((item) => [item.dataset.control, item.querySelector("span").textContent]);
  menu?.click();
  for (const tab of shown("[role=tab]")) await press(tab, `tab ${tab.textContent}`);
  for (const [control, label] of items) {
    menu.click();
    await press(root.querySelector(`.ds-menu [data-control=${control}]`), control.startsWith("show-") ? `tab ${label}` : label);
    if (control === "table") {
      menu.click();
      root.querySelector(".ds-menu [data-control=table]").click();
    }
  }
  shown(".ds-tabs .ds-close")[0]?.click();
  shown("[role=tab]")[0]?.click();
  // Servers that differ only in their numbers have the same panel.
  const kinds = new Map(shown(".dslab-node").map((node) => [node.getAttribute("aria-label").replace(/\d+/g, ""), node]));
  for (const node of kinds.values()) {
    await press(node, "a server's menu");
    await press(root.querySelector(".ds-server-menu [data-verb=inspect]"), "a chosen server");
  }
  for (const message of shown(".dslab-message").slice(0, 1)) {
    await press(message, "a message's menu");
    await press(root.querySelector(".ds-server-menu [data-verb=inspect]"), "a chosen message");
  }
  for (const event of earlier) {
    state.cursor = { branch: "A", event, stamp: state.cursor.stamp + 1000 };
    heard["change:cursor"]();
    await null;
    read(`event ${root.dataset.event}`);
  }
  details?.click();      // the page remembers the choice, and the next lab must open calm again
  remove();
  return found;
};
