// A saved lab plays its recorded run, without Python. The pages are made by dslab/publishing/lab/runs.py.
import { element, outputsOf, textOf } from "../cells.js";
import { finishers } from "../saved.js";
import { isGuided } from "./first_lab.js";

const SVG = "image/svg+xml";
const STYLE = `
.dslab-saved iframe { display: block; width: 100%; height: 0; border: 0; color-scheme: light; }
body[data-jp-theme-light="false"] .dslab-saved iframe { color-scheme: dark; }
.dslab-saved:has(iframe[style]) > img { display: none; }
.dslab-saved:has(iframe[style]) { border: 0; }
.dslab-saved:has(iframe[style]) header { margin-bottom: 4px; padding-block: 3px; border-radius: 8px; }
/* A recorded run waits for its prediction; see dslab/lite/recorded.py. */
.jp-OutputArea-child:has(.dc-guess):not(:has(.dc-guess[open])) ~ .jp-OutputArea-child { display: none; }`;
const TABLE = Array.from({ length: 256 }, (_, byte) => Array.from({ length: 8 }).reduce((c) => (c >>> 1) ^ (c & 1 ? 0xedb88320 : 0), byte));

/** As `key_of` in Python. A run that a student has changed has another picture, and so no recording. */
export function keyOf(cell, svg) {
  const sum = new TextEncoder().encode(svg).reduce((c, byte) => (c >>> 8) ^ TABLE[(c ^ byte) & 255], -1);
  return `${cell} ${(~sum >>> 0).toString(16)}`;
}

/** @type {import("../cells.js").Feature} */
export function activate({ app, site, addStyle }) {
  addStyle(STYLE);
  finishers.push((root, output, panel) => {
    const cell = [...panel.content.model?.cells ?? []].find((one) => outputsOf(one).includes(output));
    const pages = (cell && !isGuided(cell) && site.pages[keyOf(cell.id, textOf(output.data[SVG]))]) || [];
    if (output.metadata[SVG]?.recorded) root.querySelector("header").remove(); // the card above it says what it is
    else if (pages.length) root.querySelector("p").firstChild.replaceWith("This is a recording. To change what happens, run this cell: ");
    // A page is fetched when its picture comes into view. In a long notebook, Chromium's loading="lazy" misses some.
    const watcher = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      watcher.disconnect();
      root.querySelector("img").before(...pages.map((page) => element("iframe", { title: "A recorded run", allowFullscreen: true,
        src: `${app.serviceManager.serverSettings.baseUrl}recorded/${page}#embedded` })));
    });
    if (pages.length) watcher.observe(root);
  });
  // The picture stays until the page has drawn itself.
  addEventListener("message", ({ source, data }) => {
    if (data?.dslab !== "height" || !(data.px > 0)) return;
    const frames = /** @type {NodeListOf<HTMLIFrameElement>} */ (document.querySelectorAll(".dslab-saved iframe"));
    [...frames].find((one) => one.contentWindow === source)?.style.setProperty("height", `${Math.ceil(data.px)}px`);
  });
}
