// Shows the manual's files in tabs that can only be read. The files are part of the package, which the file browser
// usually cannot reach, so they come from `commands/manual_server.py` or, on a site, from `publishing/lab/site.py`.
import { folderOf, join } from "../course/files.js";
import { followLinksWithin, goToHeading } from "./headings.js";

const ADDRESS = "dslab-manual"; // as in release/selection/manual.py
const NOTEBOOKS = "notebooks/";
const LANGUAGES = { py: "python", js: "javascript" };
const FENCE = "`".repeat(8); // longer than any in the files

export const STYLE = `
.dslab-manual.jp-RenderedHTMLCommon {
  overflow: auto; padding: 12px max(24px, 50% - 30em); background: var(--jp-layout-color0); outline: none;
}
.dslab-manual img { height: auto; }`;

/**
 * Returns a page as it is, and the source code to which a page links as one block of code.
 * @param {string} name
 * @param {string} text
 */
function asMarkdown(name, text) {
  const ending = name.split(".").at(-1);
  if (ending === "md") return text;
  return [`# \`${name}\``, FENCE + (LANGUAGES[ending] ?? ""), text, FENCE].join("\n");
}

/** Files are named by their paths in the course folder, such as "dslab/docs/labs.md". */
export class Manual {
  /** @type {Map<string, Promise<any>>} */
  #tabs = new Map();

  /**
   * @param {import("../cells.js").Lab} lab
   * @param {any} rendermime JupyterLab's registry of renderers
   * @param {string[]} names the files that can be fetched
   */
  constructor(lab, rendermime, names) {
    this.lab = lab;
    this.rendermime = rendermime;
    this.names = names;
  }

  /**
   * Returns the name of the file that JupyterLab would look for at this path, if it is one of the manual's.
   * @param {string} path
   */
  nameAt(path) {
    return this.names.find((name) => `/${path}`.endsWith(`/${name}`));
  }

  /**
   * Brings a file's tab to the front, and returns that tab.
   * @param {string} name
   * @param {string} fragment names a heading, or is empty
   * @param {string | undefined} folder the server's path of the course's notebooks, to which the manual links
   */
  async open(name, fragment, folder) {
    if (!this.#tabs.has(name)) this.#tabs.set(name, this.#createTab(name, folder));
    let tab;
    try {
      tab = await this.#tabs.get(name);
    } catch (error) {
      this.#tabs.delete(name); // the next click tries again
      throw error;
    }
    const { shell } = this.lab.app;
    if (!tab.isAttached) shell.add(tab, "main");
    shell.activateById(tab.id);
    await new Promise(requestAnimationFrame); // a tab that was hidden cannot scroll until it has been laid out
    goToHeading(tab.node, fragment);
    return tab;
  }

  /**
   * @param {string} name
   * @param {string | undefined} folder
   */
  async #createTab(name, folder) {
    const { load } = this.lab;
    const { MainAreaWidget } = await load("@jupyterlab/apputils");
    const { ServerConnection } = await load("@jupyterlab/services");
    const { markdownIcon } = await load("@jupyterlab/ui-components");
    const response = await ServerConnection.makeRequest(this.#addressOf(name), {}, ServerConnection.makeSettings());
    if (!response.ok) throw new Error(`the server answered with status ${response.status}`);
    const source = asMarkdown(name, await response.text());

    const rendermime = this.rendermime.clone(this.#linking(name, folder));
    const content = rendermime.createRenderer("text/markdown");
    await content.renderModel(rendermime.createModel({ data: { "text/markdown": source } }));
    content.addClass("dslab-manual");
    content.node.tabIndex = 0; // so that the arrow keys scroll it
    followLinksWithin(content.node);
    // A picture that arrived later would push away the heading to which a link has scrolled.
    await Promise.allSettled([...content.node.querySelectorAll("img")].map((picture) => picture.decode()));

    const tab = new MainAreaWidget({ content });
    tab.id = `dslab-manual-${this.names.indexOf(name)}`;
    tab.title.label = content.node.querySelector("h1")?.textContent.replace("¶", "") ?? name;
    tab.title.caption = name;
    tab.title.icon = markdownIcon;
    tab.disposed.connect(() => this.#tabs.delete(name));
    return tab;
  }

  /**
   * Returns what a renderer needs to find the pictures and follow the links of one page.
   * @param {string} name
   * @param {string | undefined} folder
   */
  #linking(name, folder) {
    const { contents } = this.lab.app.serviceManager;
    /** @param {string} target */
    const isNotebook = (target) => folder !== undefined && target.startsWith(NOTEBOOKS);
    /** @param {string} target */
    const onServer = (target) => join(folder, target.slice(NOTEBOOKS.length));
    const resolver = {
      resolveUrl: async (address) => new URL(address, `file:///${folderOf(name)}/`).pathname.slice(1),
      getDownloadUrl: async (target) => {
        return isNotebook(target) ? contents.getDownloadUrl(onServer(target)) : this.#addressOf(target);
      },
    };
    const linkHandler = {
      handleLink: (link, target, fragment) => {
        const { linkHandler: usual } = this.rendermime;
        if (isNotebook(target)) usual.handleLink(link, onServer(target), fragment);
        else if (this.names.includes(target)) usual.handleLink(link, target, fragment);
        else link.replaceWith(...link.childNodes); // only a full clone has this file, such as one of the tests
      },
    };
    return { resolver, linkHandler };
  }

  /** @param {string} name */
  #addressOf(name) {
    const { baseUrl } = this.lab.app.serviceManager.serverSettings;
    const address = new URL(`${ADDRESS}/${name}`, new URL(baseUrl, location.href));
    const xsrf = /\b_xsrf=([^;]*)/.exec(document.cookie); // a hub asks for it even when a page loads a picture
    if (xsrf && !this.lab.site) address.searchParams.set("_xsrf", xsrf[1]);
    return address.href;
  }
}
