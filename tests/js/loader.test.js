// A widget finds the common program on the page, and asks Python only if it is not there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { loadAndRender } from "../../dslab/widgets/static/loader.js";
import { FakeModel } from "./fixture.js";

// Node imports no blob: addresses, so a data: address stands in.
globalThis.Blob = class extends Blob {
  constructor(pieces, options) {
    super(pieces, options);
    this.pieces = pieces;
  }
};
URL.createObjectURL = (blob) => `data:text/javascript,${encodeURIComponent(blob.pieces.join(""))}`;

const PIECES = {
  mount: gzipSync("export default { mount: (widget, sheet) => ({ ...widget, sheet }) };"), sheet: gzipSync("p {}"),
  common: gzipSync("const parts = []; export default { render: ({ sheet }) => [sheet, ...parts] };"), own: gzipSync("parts.push('ring');"),
};
const HOLDERS = Object.fromEntries(Object.entries(PIECES).map(([name, program]) => [name, new FakeModel({ program })]));
const DRAWN = ["p {}", "ring"];

function widgetOn(page) {
  const model = new FakeModel({ _versions: [], _common: Object.keys(PIECES).map((name) => `IPY_MODEL_${name}`), _common_copy: [] });
  model.widget_manager = { get_model: async (id) => page[id] ?? Promise.reject(new Error("widget model not found")) };
  return { model, el: { style: {} } };
}

test("a lab whose page has the common program draws without a word to the kernel", async () => {
  const widget = widgetOn(HOLDERS);
  assert.deepEqual(await loadAndRender("found", widget), DRAWN);
  assert.deepEqual([widget.model.saved, widget.model.sent], [[], []]);
});

test("a lab whose page has missed it says that it waits, holds up no other, and draws when the copy comes", async () => {
  const widget = widgetOn({ ...HOLDERS, sheet: undefined });
  const drawn = loadAndRender("missed", widget);
  assert.deepEqual(await loadAndRender("missed", widgetOn(HOLDERS)), DRAWN);
  assert.match(widget.el.textContent, /waiting for the kernel/);
  assert.equal(widget.el.style.minHeight, "560px");
  assert.deepEqual(widget.model.saved, [{ _common_missed: true }]);
  widget.model.set("_common_copy", Object.values(PIECES));
  assert.deepEqual([await drawn, widget.el.textContent, widget.el.style.minHeight], [DRAWN, "", ""]);
});
