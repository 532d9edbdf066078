// What is wrong with the slide that a deck shows, as the browser has drawn it in a window of 1280 x 720.

const LEAST = 20;
const SLACK = 1.5;

const outside = (box, room) => box.width > 0 &&
  Math.max(room.left - box.left, box.right - room.right, room.top - box.top, box.bottom - room.bottom) > SLACK;
const quoted = (node) => `"${node.textContent.trim().replace(/\s+/g, " ").slice(0, 40)}"`;

function* inText(sheet) {
  const whole = new DOMRect(0, 0, 1280, 720);
  for (const one of sheet.querySelectorAll(".text, table, math, img, pre, header, footer")) {
    const box = one.getBoundingClientRect();
    const room = one.closest(".body")?.getBoundingClientRect() ?? whole;
    if (outside(box, room) || outside(box, whole)) yield `${one.className || one.localName} overflows: ${quoted(one)}`;
  }
  const walker = document.createTreeWalker(sheet, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const parent = node.parentElement;
    if (!node.data.trim() || !parent.checkVisibility()) continue;
    const range = new Range();
    range.selectNode(node);
    const box = range.getBoundingClientRect();
    const column = (parent.closest(".card, .text") ?? sheet).getBoundingClientRect();
    const around = parent.closest("math, table") ?? parent;
    const room = new DOMRect(column.x - 4, 0, column.width + 16, 720); // a space may hang over the end of its line
    if (outside(box, room)) yield `${around.localName} is cut: ${quoted(around)}`;
    if (parseFloat(getComputedStyle(parent).fontSize) < LEAST) yield `text under ${LEAST} px: ${quoted(around)}`;
  }
}

function* inDrawing(image) {
  const host = document.body.appendChild(document.createElement("div"));
  host.style.cssText = "position: fixed; inset: 0";
  const bytes = Uint8Array.from(atob(image.src.split(",")[1]), (letter) => letter.charCodeAt(0));
  host.attachShadow({ mode: "open" }).innerHTML = new TextDecoder().decode(bytes);
  const svg = host.shadowRoot.querySelector("svg");
  const room = svg.getBoundingClientRect();
  const scale = Math.min(image.width / room.width, image.height / room.height);
  const small = [];
  for (const text of svg.querySelectorAll("text")) {
    if (outside(text.getBoundingClientRect(), room)) yield `text outside its drawing: ${quoted(text)}`;
    const { a, b } = text.getScreenCTM();
    const size = parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b) * scale;
    if (size < LEAST - 0.05) small.push(text);
  }
  const where = image.closest(".run") ? "the picture of a run without a page" : "the drawing";
  if (small.length) yield `text under ${LEAST} px in ${where}, such as ${quoted(small[0])}`;
  host.remove();
}

export function look() {
  const slide = document.querySelector("section.present");
  const sheet = slide.querySelector(".sheet");
  // A later step of a worked run has no size yet. It is measured when it appears.
  const shown = ".figure img[src^='data:image/svg']:not(.fragment:not(.visible) > *)";
  const drawings = slide.dataset.page ? [] : [...sheet.querySelectorAll(shown)];
  return {
    number: [...slide.parentElement.children].indexOf(slide) + 1,
    line: Number(slide.dataset.line),
    title: sheet.querySelector("h1, h2").textContent,
    kind: sheet.classList[1],
    words: [...sheet.querySelectorAll(".text :is(p, li, td, th, pre):not(li *)")]
      .flatMap((one) => one.textContent.match(/\S+/g) ?? []).length,
    plain: !sheet.matches(".title, .reading, .printed, :has(.figure)"),
    continued: slide.classList.contains("continued"),
    whole: !slide.querySelector(".fragment:not(.visible)"),
    last: !slide.nextElementSibling,
    faults: [...new Set([...inText(sheet), ...drawings.flatMap((one) => [...inDrawing(one)])])],
  };
}
