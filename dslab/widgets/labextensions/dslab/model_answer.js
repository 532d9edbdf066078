// *Compare with the model answer*. The answer is fetched on a click and shown in a dialog, so it is never saved.
// dslab/widgets/progress/offers.py puts a hidden button into the card, and dslab/release/comparison.py reads the answer.
import { askKernel } from "./ask.js";
import { element, outputsOf } from "./cells.js";
import { about, answerOf, helpersOf, isCheck, sourceOf } from "./exercises.js";
import { nameOf } from "./originals.js";

const TITLE = "Compare with the model answer";
const PLACE = /^(\.\.\/)?[\w/-]+(\.py|\.ipynb)?$/; // a stranger's notebook may name any address
// Copied into the student's own cell, the model answer's marker would silently cost the tick.
const MARKER_LINE = /^(?:#|\/\/) -+ (?:exercise|model answer): .*\n/m;
// The dialog shares its frame and its button with that of Hand in.
const STYLE = `
.dslab-has-model-answer .dslab-card .dc-compare {
  display: block; min-height: 24px; padding: 0; border: 0; background: none; color: inherit; font: inherit;
  text-decoration: underline; text-underline-offset: 3px; cursor: pointer;
}
.dslab-has-model-answer .dslab-card > .dc-compare { margin: 0 16px 8px 62px; }
.dc-compare:focus-visible, .dslab-comparison :focus-visible { outline: 2px solid var(--jp-brand-color1); outline-offset: -2px; }
dialog.dslab-hand-in.dslab-comparison { width: 1280px; }
.dslab-comparison .dslab-answers { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(420px, 100%), 1fr)); gap: 0 16px; }
.dslab-comparison .jp-RenderedHTMLCommon { padding: 0; }
.dslab-comparison .dslab-answers .jp-RenderedHTMLCommon { max-height: 45vh; overflow: auto; background: var(--jp-cell-editor-background); }
.dslab-comparison .dslab-answers .jp-RenderedHTMLCommon :is(pre, code) { margin: 0; background: none; white-space: pre-wrap; }
.dslab-comparison .dslab-answers .jp-RenderedHTMLCommon pre { padding: 8px; }
.dslab-comparison .dslab-explanation { max-width: 900px; margin-top: 16px; }
.dslab-comparison .dslab-explanation :is(p, ul) { margin-bottom: 0.7em; }
.dslab-comparison .dslab-explanation table { margin-left: 0; }
.dslab-comparison .jp-InternalAnchorLink { display: none; }`;

/**
 * Return Markdown that shows code as text, whatever it contains.
 * @param {string} code
 */
function fenced(code) {
  const longestRun = Math.max(2, ...(code.match(/`+/g) ?? []).map((run) => run.length));
  const fence = "`".repeat(longestRun + 1);
  const language = /^%%program +\S+\.(\w+)/.exec(code)?.[1] ?? "python";
  return `${fence}${language}\n${code.replace(MARKER_LINE, "").trimEnd()}\n${fence}\n`;
}

/**
 * Open the dialog. Returns its line of status, and the area for its content.
 * @param {() => void} onClose
 */
function openDialog(onClose) {
  const status = element("p", { role: "status" });
  const body = element("section", { tabIndex: 0, ariaLabel: "The answers and the explanation" });
  const close = element("button", { autofocus: true, onclick: () => dialog.close() }, "Close");
  const dialog = element("dialog", { className: "dslab-hand-in dslab-comparison", ariaLabel: TITLE });
  dialog.append(element("h2", {}, TITLE), status, body, element("footer", {}, close));
  dialog.dataset.lmSuppressShortcuts = "true";
  dialog.onclose = () => {
    onClose();
    dialog.remove();
  };
  document.body.append(dialog);
  dialog.showModal();
  return { status, body };
}

/**
 * Show the student's answer to an exercise beside the model answer.
 * @param {import("./cells.js").Lab} lab
 * @param {any} panel
 * @param {string} exercise
 */
async function compare({ load }, panel, exercise) {
  const [{ MimeModel }, { Widget }] = await Promise.all([load("@jupyterlab/rendermime"), load("@lumino/widgets")]);
  const renderers = [];
  const { status, body } = openDialog(() => renderers.forEach((renderer) => renderer.dispose()));
  /** @type {(markdown: string, parent: HTMLElement) => Promise<HTMLElement>} */
  const render = async (markdown, parent) => {
    const renderer = panel.content.rendermime.createRenderer("text/markdown");
    renderers.push(renderer);
    Widget.attach(renderer, parent);
    await renderer.renderModel(new MimeModel({ data: { "text/markdown": markdown }, trusted: false }));
    return renderer.node;
  };

  const cells = [...panel.model.cells];
  const answer = answerOf(cells, exercise);
  const ownCells = answer ? [...helpersOf(cells, answer, () => true), answer].map(sourceOf) : [];
  status.textContent = "Reading the model answer… If a cell is running, this waits until it has finished.";
  try {
    const found = await askKernel(panel, "dslab.release.comparison", "compare", exercise, ...ownCells);
    if (!body.isConnected) return;
    const ownFiles = Object.entries(found.own_files).map(([path, text]) => `# ${path}\n${text}`);
    const answers = element("div", { className: "dslab-answers" });
    const explanation = element("div", { className: "dslab-explanation" });
    body.append(answers, explanation);
    const columns = { "Your answer": [...ownCells, ...ownFiles], "The model answer": [found.code] };
    for (const [title, texts] of Object.entries(columns)) {
      const column = answers.appendChild(element("div", {}, element("h3", {}, title)));
      const listing = await render(texts.map(fenced).join(""), column);
      Object.assign(listing, { tabIndex: 0, role: "group", ariaLabel: title }); // so that keys can scroll it
    }
    await render(found.explanation, explanation);
    const origin = found.released_in && ` This one is from ${found.released_in}, with any changes that you made there.`;
    status.textContent = `Other answers can be just as correct as the model answer.${origin}`;
  } catch (error) {
    status.textContent = `${error.message}.`;
  }
}

/** @type {import("./cells.js").Feature} */
export function activate(lab) {
  lab.addStyle(STYLE);
  const seen = new WeakSet();

  /**
   * Reveal a new verdict's button. A saved verdict may be older than a withdrawal, so the file must still be there.
   * @type {(panel: any, widget: any, verdict: any) => Promise<void>}
   */
  const reveal = async ({ context }, widget, verdict) => {
    seen.add(verdict);
    const place = verdict.metadata.dslab.model_answer_in;
    let isThere = PLACE.test(place);
    if (isThere) {
      const path = decodeURIComponent(await context.urlResolver.resolveUrl(place));
      isThere = Boolean(await lab.app.serviceManager.contents.get(path, { content: false }).catch(() => null));
    }
    widget.toggleClass("dslab-has-model-answer", isThere);
  };

  lab.onNotebook(async (panel) => {
    await panel.context.ready;
    if (!nameOf(panel)) return;
    const checks = () => panel.content.widgets.filter(({ model }) => model && isCheck(model));
    const revealAll = () => {
      for (const widget of checks()) {
        const verdict = outputsOf(widget.model).find(({ metadata }) => metadata.dslab?.model_answer_in);
        if (verdict && !seen.has(verdict)) reveal(panel, widget, verdict);
      }
    };
    panel.content.modelContentChanged.connect(revealAll);
    revealAll();
    panel.node.addEventListener("click", (event) => {
      const button = event.target.closest?.(".dc-compare");
      const check = button && checks().find(({ node }) => node.contains(button));
      if (check) compare(lab, panel, about(check.model).exercise);
    });
  });
}
