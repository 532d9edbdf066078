// What anywidget imports: it unpacks a widget's program and runs it. The Python side is in onpage.py.

// A page never forgets what it has imported, so all widgets of one program share it.
const programs = (globalThis.dslabPrograms ??= {});
const USUAL_HEIGHT = "560px";

function unpack(packed) {
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
}

async function importPieces(pieces) {
  const url = URL.createObjectURL(new Blob(await Promise.all(pieces.map(unpack)), { type: "text/javascript" }));
  const program = await import(url);
  URL.revokeObjectURL(url);
  return program.default;
}

/** The page's copies of the widget's pieces; where it has missed one, those that Python sends to this widget. */
async function findPieces({ model, el }) {
  const copy = () => model.get("_common_copy");
  if (copy().length) return copy();
  try {
    const holders = model.get("_common").map((name) => model.widget_manager.get_model(name.replace("IPY_MODEL_", "")));
    return (await Promise.all(holders)).map((holder) => holder.get("program"));
  } catch {
    el.textContent = "This output is waiting for the kernel. If no cell is running, run this cell again.";
  }
  if (!copy().length) {
    await new Promise((resolve) => {
      model.on("change:_common_copy", resolve);
      model.set("_common_missed", true);
      model.save_changes();
    });
  }
  el.textContent = "";
  return copy();
}

/** Draws `widget` with the program that has this name. */
export async function loadAndRender(name, widget) {
  if (!globalThis.DecompressionStream) {
    widget.el.textContent = "This browser is too old to unpack the widget (it has no DecompressionStream): "
      + "open the notebook in Safari 17.6, Firefox 128, Chrome 123 or newer.";
    return undefined;
  }
  // A lab takes about its height at once, so that the page below it does not jump when it is drawn.
  const { style } = widget.el;
  if (widget.model.get("_versions")) style.minHeight = USUAL_HEIGHT;
  // Each widget waits by itself: one whose kernel never answers must not hold up the others.
  if (!programs[name]) {
    const [mounting, sheet, ...drawing] = await findPieces(widget);
    programs[name] ??= Promise.all([importPieces([mounting]), unpack(sheet), importPieces(drawing)]);
  }
  const [{ mount }, sheet, program] = await programs[name];
  const mounted = await mount(widget, sheet);
  style.minHeight = "";
  return program.render(mounted);
}
