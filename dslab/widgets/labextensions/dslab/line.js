// The line above a notebook that says where the work is kept, and has the buttons that take it along.
import { element } from "./cells.js";

export const STYLE = `
.dslab-site {
  display: flex; align-items: center; gap: 12px; box-sizing: border-box; min-height: 26px; padding: 0 12px;
  border-bottom: 1px solid var(--jp-border-color2); background: var(--jp-layout-color1); color: var(--jp-ui-font-color1);
  font: 400 var(--jp-ui-font-size1)/1.45 var(--jp-ui-font-family);
}
.dslab-site p { flex: 1; margin: 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.dslab-site:not([data-state="ready"], [data-state="binder"]) { background: var(--jp-layout-color2); font-weight: 600; }
.dslab-site button {
  flex: none; min-height: 24px; padding: 0; border: 0; background: none; color: inherit; font: inherit; cursor: pointer;
  text-decoration: underline; text-underline-offset: 3px;
}
.dslab-site button:focus-visible { outline: 2px solid var(--jp-brand-color1); }`;

/**
 * Download what is on the screen, even if it cannot be saved. *File → Download* would fetch the saved file.
 * @param {any} panel
 */
async function download({ context }) {
  await context.ready;
  const href = URL.createObjectURL(
    new Blob([JSON.stringify(context.model.toJSON(), null, 1)], { type: "application/x-ipynb+json" }),
  );
  element("a", { href, download: context.path.split("/").at(-1) }).click();
}

/**
 * Return a line that ends with the button for this notebook, and with those for the commands of all_work.js.
 * @type {(app: any, panel: any, ...children: Node[]) => HTMLElement}
 */
export const createLine = ({ commands }, panel, ...children) =>
  element(
    "div",
    { className: "dslab-site" },
    ...children,
    element("button", { type: "button", onclick: () => download(panel) }, "Download this notebook"),
    ...["dslab:download-work", "dslab:bring-back-work"].map((id) =>
      element("button", { className: "dslab-all", onclick: () => commands.execute(id) }, commands.label(id)),
    ),
  );
