// Shows the definition of a term from the course's glossary.md: under the pointer at its first use in a part, and from
// the context menu wherever it stands.
import { element } from "./cells.js";
import { above, sourceOf } from "./exercises.js";

const FILE = "glossary.md", VIEWER = "markdownviewer:open", REST_MS = 250;
const ENTRY = /^- (\*\*.+?\*\*) \(\[([\d.]+)\]\((.+?)\.ipynb(?: ")?#cell-id=(.+?)"?\)\): (.*)$/gm; // as authoring/glossary.py writes it
// These are also words of every day, so they are underlined only in the part that defines them.
const EVERYDAY = new Set(`accuracy agreement at-least-once at-most-once atomicity blocking candidate certificate chain channel chosen
  client commit committed completeness concurrent conflict coordinator correct covers cut deliver distributed-system
  exactly-once frame has-seen history identifier index legal lock maximal node owner peer port predecessor
  prepared process promise register relay server sibling successor term timestamp up-to-date validity version
  audience callback claim scope state subject token
  downgrade replay view lag offset partition session watch dominates marker stable topic`.split(/\s+/));
const STYLE = `
::highlight(dslab-term) { text-decoration-line: underline; text-decoration-style: dotted; text-decoration-thickness: 1.5px;
  text-decoration-color: var(--jp-ui-font-color2); text-underline-offset: 4px; }
.dslab-definition {
  position: fixed; z-index: 10000; box-sizing: border-box; width: min(30em, 100vw - 8px); max-height: 45vh; overflow: auto; padding: .6em .9em;
  border: 1px solid var(--jp-border-color1); border-radius: 8px; background: var(--jp-layout-color0); box-shadow: 0 8px 28px #0003;
}
.dslab-definition .jp-RenderedHTMLCommon { padding: 0; }
.dslab-definition .jp-RenderedHTMLCommon p:last-child { margin: 0; }`;

/** The terms of a glossary's text. Each has a pattern that allows a plural, and one definition or more. */
export function readGlossary(text) {
  const terms = new Map();
  for (const [, names, part, notebook, cell, means] of text.matchAll(ENTRY)) {
    for (const [, name] of names.matchAll(/\*\*(.+?)\*\*/g)) {
      const key = name.toLowerCase(), words = name.replace(/[^\w\s-]/g, "\\$&").replace(/[\s-]/g, "[\\s-]+");
      const ending = words.replace(/y$/, "(?:y|ies)").replace(/s$/, "s?") + "(?:e?s)?";
      if (!terms.has(key)) terms.set(key, { name, pattern: new RegExp(`(?<![\\w-])${ending}(?![\\w-])`, /[a-z]/.test(name) ? "gi" : "g"), definitions: [] });
      terms.get(key).definitions.push({ part, notebook, cell, means });
    }
  }
  return [...terms.values()].sort((a, b) => b.name.length - a.name.length);
}

/** Where terms stand in a text. Of two that overlap, the longer counts. */
export function termsIn(terms, text) {
  const found = [];
  for (const term of terms) {
    for (const { index: start, 0: { length } } of text.matchAll(term.pattern)) {
      if (!found.some((one) => one.start < start + length && start < one.end)) found.push({ term, start, end: start + length });
    }
  }
  return found.sort((a, b) => a.start - b.start);
}

function rangesIn(terms, node) {
  return termsIn(terms, node.data).map(({ term, start, end }) => {
    const range = new Range();
    range.setStart(node, start);
    range.setEnd(node, end);
    return { term, range };
  });
}

function textsIn(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), found = [];
  while (walker.nextNode()) found.push(walker.currentNode);
  return found;
}

const boxAt = (range, { clientX: x, clientY: y }) =>
  [...range.getClientRects()].find((box) => box.left <= x && x <= box.right && box.top <= y && y <= box.bottom);

/** The glossary beside a notebook, or above a workshop. Asking for a missing file would log an error. */
async function glossaryOf({ contents }, path) {
  const folder = path.split("/").slice(0, -1);
  if (folder.at(-1) === "workshops") folder.pop();
  const file = (await contents.get(folder.join("/"), { content: true })).content.find(({ name }) => name === FILE);
  return file && { path: file.path, terms: readGlossary((await contents.get(file.path, { type: "file", format: "text", content: true })).content) };
}

/** Which definitions belong to the part of a cell, and which to the parts before it. */
function placeOf(panel, cell) {
  const { model } = panel.content, cells = [...model.cells], name = model.getMetadata("dslab").name;
  const firstOf = (one) => cells.indexOf(above(cells, one)[0] ?? one);
  const here = /^## /m.test(sourceOf(cell)) ? cells.indexOf(cell) : firstOf(cell);
  const order = ({ notebook, cell: id }) => {
    if (notebook !== name) return notebook < name ? -1 : 1; // a workshop's name comes after every number
    const notes = cells.find((one) => one.id === id);
    return notes ? Math.sign(firstOf(notes) - here) : 1;
  };
  return { order, before: cells.slice(here, cells.indexOf(cell)).filter(({ type }) => type === "markdown").map(sourceOf).join("\n") };
}

/** Whether a term is underlined in a part. `order` is 0 for that part's definitions, and negative for earlier ones. */
export const isKnown = (term, order) =>
  term.definitions.some((one) => !order(one) || (order(one) < 0 && !EVERYDAY.has(term.name.toLowerCase().replaceAll(" ", "-"))));

/** The first uses in its part that a text cell has. */
function firstUses(panel, widget, terms) {
  const { order, before } = placeOf(panel, widget.model);
  const seen = new Set(termsIn(terms, before.replace(/^#.*|`.*?`|\]\(.*?\)|<details>.*<\/figure>|<.*?>/gm, "")).map(({ term }) => term));
  return textsIn(widget.node)
    .filter(({ parentElement }) => parentElement.closest(".jp-RenderedMarkdown") && !parentElement.closest("a, code, summary, figure li, h1, h2, h3, h4, mjx-container"))
    .flatMap((node) => rangesIn(terms, node))
    .filter(({ term }) => !seen.has(term) && seen.add(term) && isKnown(term, order));
}

/** @type {import("./cells.js").Feature} */
export function activate({ app, onNotebook, addStyle }) {
  addStyle(STYLE);
  const marks = globalThis.Highlight ? new Highlight() : new Set(), uses = new WeakMap(), inView = new WeakSet(); // older browsers underline nothing
  CSS.highlights?.set("dslab-term", /** @type {Highlight} */ (marks));
  const tip = element("div", { className: "dslab-definition", role: "tooltip" });
  let timer, shown, asked;

  const hide = () => {
    clearTimeout(timer);
    shown = null;
    tip.remove();
  };
  const show = async ({ panel, cell, term, box }, stays) => {
    const { order } = placeOf(panel, cell), mine = (shown = { term, stays });
    const known = term.definitions.filter((one) => order(one) <= 0);
    const source = (known.length ? known : term.definitions).toSorted((a, b) => order(b) - order(a))
      .map(({ part, means }) => `${means} **Part&nbsp;${part}**`).join("\n\n");
    const { rendermime } = panel.content, renderer = rendermime.createRenderer("text/markdown");
    await renderer.renderModel(rendermime.createModel({ data: { "text/markdown": source } }));
    if (shown !== mine) return;
    tip.replaceChildren(renderer.node);
    document.body.append(tip);
    rendermime.latexTypesetter?.typeset(tip);
    const below = box.bottom < innerHeight / 2;
    Object.assign(tip.style, { left: `${Math.max(4, Math.min(box.left, innerWidth - tip.offsetWidth - 4))}px`,
      top: below ? `${box.bottom + 4}px` : "", bottom: below ? "" : `${innerHeight - box.top + 4}px` });
  };
  for (const type of ["pointerdown", "keydown", "wheel"]) {
    document.addEventListener(type, ({ target }) => tip.contains(/** @type {Node} */ (target)) || hide(), { capture: true, passive: true });
  }
  tip.onpointerenter = () => clearTimeout(timer);

  app.commands.addCommand("dslab:look-up", {
    label: () => `Look up “${asked?.found?.term.name}”`, isVisible: () => Boolean(asked?.found), execute: () => show(asked.found, true),
  });
  app.commands.addCommand("dslab:glossary", {
    label: "Open the glossary", isVisible: () => Boolean(asked),
    // Notebook 7 has no viewer beside a notebook, so there the glossary opens as a link to it does.
    execute: () => app.commands.execute(app.commands.hasCommand(VIEWER) ? VIEWER : "application:handle-local-link", { path: asked.path }),
  });
  for (const command of ["dslab:look-up", "dslab:glossary"]) app.contextMenu.addItem({ command, selector: ".jp-Notebook .jp-Cell *", rank: 0 });
  document.addEventListener("contextmenu", () => { asked = null; }, true);

  const attach = (panel, { path, terms }) => {
    const { content } = panel, cellAt = ({ target }) => content.widgets.find(({ node }) => node.contains(target));
    const pointedAt = (event, among) => among.map(({ term, range }) => ({ panel, cell: cellAt(event).model, term, box: boxAt(range, event) })).find(({ box }) => box);
    const underline = (widget) => {
      for (const { range } of uses.get(widget) ?? []) marks.delete(range);
      uses.set(widget, inView.has(widget) && content.model && content.widgets.includes(widget) ? firstUses(panel, widget, terms) : []);
      for (const { range } of uses.get(widget)) marks.add(range);
    };
    // Only cells in view are searched, or a long notebook would open slowly. MathJax replaces texts after they are there.
    const watchAll = () => content.widgets.filter((one) => one.model?.type === "markdown" && !uses.has(one)).forEach((widget) => {
      let frame = 0;
      const again = () => { frame ||= requestAnimationFrame(() => { frame = 0; underline(widget); }); };
      new MutationObserver(() => inView.has(widget) && widget.rendered && again()).observe(widget.node, { childList: true, subtree: true });
      new IntersectionObserver((changes) => {
        inView[changes.at(-1).isIntersecting ? "add" : "delete"](widget);
        again();
      }).observe(widget.node);
      uses.set(widget, []);
    });
    watchAll();
    content.model.cells.changed.connect(() => queueMicrotask(watchAll));
    content.node.addEventListener("pointermove", (event) => {
      const found = pointedAt(event, uses.get(cellAt(event)) ?? []);
      clearTimeout(timer);
      if (!shown?.stays && found?.term !== shown?.term) timer = setTimeout(() => (found ? show(found, false) : hide()), REST_MS);
    });
    content.node.addEventListener("contextmenu", (event) => {
      if (cellAt(event)) asked = { path, found: pointedAt(event, textsIn(event.target).flatMap((node) => rangesIn(terms, node))) };
    }, true);
  };
  onNotebook(async (panel) => {
    await panel.context.ready;
    if (panel.content.model?.getMetadata("dslab")?.kind !== "student") return;
    const glossary = await glossaryOf(app.serviceManager, panel.context.path).catch(() => null);
    if (glossary && !panel.isDisposed) attach(panel, glossary);
  });
}
