// Opens the first notebook for a newcomer, and goes to the part that a link of the notes or slides names.

/** @type {Promise<unknown>} Resolves once the notebook with which this visit begins is in front, or has failed to open. */
export let opening;

/** @type {import("../cells.js").Feature} */
export function activate({ app, site, panels }) {
  // JupyterLite takes the path out of the address, so a reload stays where the reader is.
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const asked = new URL(visit?.name ?? location.href).searchParams;
  opening = app.restored.then(async () => {
    if (!asked.has("path") && panels.size) return;
    const path = asked.get("path") ?? site.first;
    await app.commands.execute("docmanager:open", { path });
    if (asked.has("path") && asked.has("cell") && visit?.type !== "reload") app.commands.execute("dslab:go-to", { path, cell: asked.get("cell") });
  }).catch(console.error);
}
