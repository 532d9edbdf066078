// The cards of `dslab/widgets/progress/`: a saved progress card is brought up to date without its cell being run, and links
// to cells work in a long notebook too.
import { outputsOf, python } from "./cells.js";
import { answersIn } from "./exercises.js";
import { goToCell, views } from "./parts/view.js";
import { withoutEditing } from "./saving.js";

const PAUSE_MS = 800; // in typing, after which the cards are asked for
// The line of anchors from authoring/links.py takes no room.
const ANCHORS = '.jp-RenderedMarkdown > p:has(> a:is([id^="cell-id="], [id^="lab-"], [data-jupyter-id^="cell-id="], [data-jupyter-id^="lab-"]))';
const STYLE = `
${ANCHORS} { margin: 0; }
${ANCHORS} + :is(h1, h2, h3, h4) {
  margin-top: calc(0.5 * var(--jp-content-heading-margin-top));
}
/* Text that touches a closed question would read as its answer. */
.jp-RenderedMarkdown details:not(:last-child) { margin-bottom: 1.5em; }`;

/** The answers of all open notebooks, as JSON. */
const screen = (panels) => JSON.stringify(Object.fromEntries([...panels].flatMap(({ content }) => answersIn([...content.model?.cells ?? []]))));

/** Asks the kernel for a notebook's progress cards. Until somebody has run a cell, a stranger's notebook gets no import. */
async function refreshCards(panel, hasRun, panels) {
  await Promise.all([panel.context.ready, panel.sessionContext.ready]);
  const kernel = panel.sessionContext.session?.kernel;
  if (!kernel || panel.isDisposed) return;
  for (const output of [...panel.content.model.cells].flatMap(outputsOf)) {
    const notebook = output.metadata.dslab?.progress;
    if (typeof notebook !== "string" || !(hasRun || output.trusted)) continue;
    const card = python("dslab.widgets.progress.show", "Progress", notebook, screen(panels));
    kernel.requestExecute({ code: "", silent: true, stop_on_error: false, user_expressions: { card } }).done.then(({ content }) => {
      const data = content.user_expressions?.card?.data;
      if (data && data["text/html"] !== output.data["text/html"]) withoutEditing(panel.context.model, () => output.setData({ data }));
    }, () => {}); // the kernel was ended
  }
}

/** Finds the id of the cell that "#cell-id=…" names, or that has this anchor. JupyterLab itself looks only for drawn headings. */
function cellOf({ content }, fragment) {
  if (fragment.startsWith("#cell-id=")) return fragment.replace("#cell-id=", "");
  let name;
  try {
    name = decodeURIComponent(fragment.slice(1));
  } catch {
    return undefined;
  }
  const hasAnchor = (cell) => {
    const anchors = cell.sharedModel.getSource().match(/<a id="[^"]*">/g);
    return anchors && new DOMParser().parseFromString(anchors.join(""), "text/html").getElementById(name);
  };
  const hasHeading = (cell) => [...cell.sharedModel.getSource().matchAll(/^#+ +(.+)/gm)]
    .some(([, title]) => title.replace(/[*`]/g, "").replaceAll(" ", "-") === name);
  const texts = [...content.model?.cells ?? []].filter((cell) => cell.type === "markdown");
  return (texts.find(hasAnchor) ?? (views.has(content) ? texts.find(hasHeading) : undefined))?.id;
}

/** Follows a link to a cell of its own notebook; the cell may not be on the page yet. */
async function followLink(app, panel, event) {
  const link = event.target.closest?.('.dslab-card a[href^="#cell-id="], .jp-RenderedMarkdown a[href^="#"]');
  const id = link && cellOf(panel, link.hash);
  if (!id) return;
  event.preventDefault();
  event.stopPropagation();
  if (link.hash.startsWith("#lab-")) return; // a lab's word only shows its definition
  const home = link.getAttribute("itemref"); // of the course's card, which another notebook may show too
  if (home && !panel.content.widgets.some(({ model }) => model.id === id)) {
    const path = decodeURIComponent(await panel.context.urlResolver.resolveUrl(home));
    await app.commands.execute("dslab:go-to", { path, cell: id });
  } else {
    await openAtCell(panel, id);
  }
}

/**
 * Gives links to other notebooks the fragments that their addresses lack for VS Code's sake. A card has it in `itemref`,
 * and Markdown at the end of the title; the sanitiser would drop a data attribute.
 */
function restoreFragments(linkHandler) {
  const handleLink = linkHandler.handleLink.bind(linkHandler);
  linkHandler.handleLink = (link, path, fragment) => {
    const kept = path.endsWith(".ipynb") && /#\S+$/.exec(link.getAttribute("itemref") ?? link.title)?.[0];
    handleLink(link, path, fragment || kept || "");
  };
}

/** Selects the cell with this id, if there is one, and holds it at the top. The notebook may have only just opened. */
export async function openAtCell(panel, id) {
  await Promise.all([panel.context.ready, panel.revealed]);
  const cell = panel.content.widgets.find(({ model }) => model.id === id);
  if (cell) await goToCell(panel.content, cell);
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, NotebookActions, load, panels, onNotebook, addStyle }) {
  addStyle(STYLE);
  const hasRun = new WeakSet();
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const address = new URL(navigation?.name ?? location.href);
  if (navigation?.type === "reload") address.hash = ""; // the reader has moved on since following that link
  let timer, told;
  const refresh = () => {
    told = screen(panels);
    for (const panel of panels) refreshCards(panel, hasRun.has(panel.content), panels);
  };
  app.commands.addCommand("dslab:refresh-cards", { execute: refresh });
  document.addEventListener("dslab-solved", refresh); // a question was answered in a widget, so no cell has run
  NotebookActions.executed.connect((_, { notebook, cell }) => {
    const isFirst = !hasRun.has(notebook); // the card of an uploaded notebook has waited for this
    hasRun.add(notebook);
    if (isFirst || outputsOf(cell.model).some(({ metadata }) => metadata.dslab)) refresh();
  });
  onNotebook((panel) => {
    panel.node.addEventListener("click", (event) => followLink(app, panel, event), true);
    const setFragment = panel.setFragment.bind(panel); // a link from another file calls it
    panel.setFragment = async (fragment) => {
      await panel.context.ready;
      const id = cellOf(panel, fragment);
      return id ? openAtCell(panel, id) : setFragment(fragment);
    };
    if (address.hash && address.pathname.endsWith(`/${encodeURI(panel.context.path)}`)) {
      const { hash } = address;
      address.hash = ""; // only at its first opening
      app.restored.then(() => panel.setFragment(hash));
    }
    panel.content.modelContentChanged.connect(() => {
      clearTimeout(timer);
      timer = setTimeout(() => screen(panels) === told || refresh(), PAUSE_MS);
    });
    refreshCards(panel, false, panels);
  });
  const { IRenderMimeRegistry } = await load("@jupyterlab/rendermime");
  const { linkHandler } = await app.resolveRequiredService(IRenderMimeRegistry);
  if (linkHandler) restoreFragments(linkHandler);
}
