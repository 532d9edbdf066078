// The table view as a stage. Its tables are grids, because screen readers pass keys on to those.

import { h, setAttrs, setText } from "../shared/format.js";
import { createPartitionTool } from "../stage/partition.js";
import { frameTables } from "./events.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Stage, StageHandlers } from "../stage/types.js" */

const GRID_MOVES = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

/**
 * Updates a grid in place, so that the focused cell survives while the run plays.
 * @param {HTMLTableElement} table
 * @param {"node" | "message"} kind
 * @param {{title: string, names: string[], rows: Map<string, string[]>}} content
 */
function fillGrid(table, kind, { title, names, rows }) {
  const doc = table.ownerDocument;
  const [body] = table.tBodies;
  setText(table.caption, title);
  table.tHead.replaceChildren(h(doc, "tr", {}, ...names.map((name) => h(doc, "th", { scope: "col" }, name))));
  for (const row of body.querySelectorAll("tr")) if (!rows.has(row.cells[0].dataset[kind])) row.remove();
  [...rows].forEach(([id, texts], at) => {
    const head = { scope: "row", class: `dslab-${kind}`, [`data-${kind}`]: id, tabindex: -1, "aria-haspopup": "menu" };
    if (body.rows[at]?.cells[0].dataset[kind] !== id) body.insertRow(at).append(h(doc, "th", head));
    const row = body.rows[at];
    while (row.cells.length > texts.length) row.deleteCell(-1);
    texts.forEach((text, i) => setText(row.cells[i] ?? row.appendChild(h(doc, "td", { tabindex: -1 })), text));
  });
  while (body.rows.length > rows.size) body.deleteRow(-1);
}

/** @param {KeyboardEvent} event */
function moveInGrids(event) {
  const cell = /** @type {HTMLTableCellElement} */ (event.target);
  const rows = [...cell.closest(".ds-tables").querySelectorAll("tbody tr")];
  const [down, right] = GRID_MOVES[event.key];
  const cells = rows[rows.indexOf(cell.parentElement) + down]?.children ?? [];
  /** @type {HTMLElement} */ (cells[Math.min(cell.cellIndex + right, cells.length - 1)])?.focus();
}

/** @type {(ctx: Context, handlers: StageHandlers) => Partial<Stage>} */
export function createTableView(ctx, handlers) {
  const { doc, store, spec } = ctx;
  const partition = createPartitionTool(ctx, handlers, () => update(frame));
  const grid = () =>
    h(
      doc,
      "table",
      { class: "ds-table", role: "grid" },
      ...["caption", "thead", "tbody"].map((tag) => h(doc, tag, {})),
    );
  const [servers, clients, flying] = [grid(), grid(), grid()];
  const none = h(doc, "p", { class: "ds-quiet" }, "No message is in transit.");
  const el = h(
    doc,
    "div",
    { class: "ds-tables", role: "region", "aria-label": "Table view" },
    servers,
    clients,
    flying,
    none,
  );
  /** @type {(kind: string, id: string | number) => HTMLElement} */
  const headOf = (kind, id) => [...el.querySelectorAll("th")].find(({ dataset }) => dataset[kind] === String(id));
  /** @type {Parameters<Stage["update"]>[0]} */
  let frame = null;
  let [drawn, roving] = ["", spec.servers[0]];

  /** @type {Stage["update"]} */
  function update(next) {
    frame = next;
    const look = `${store.branch.id} ${store.asking} ${frame.event} ${partition.active()}`;
    if (look === drawn && store.playing) return;
    drawn = look;
    const tables = frameTables(ctx, frame, partition.withDraft);
    fillGrid(servers, "node", tables.servers);
    fillGrid(clients, "node", tables.clients);
    clients.hidden = !tables.clients.rows.size;
    fillGrid(flying, "message", tables.flying);
    none.hidden = !flying.toggleAttribute("hidden", !frame.flying.length);
    if (!el.querySelector("[tabindex='0']")) headOf("node", roving).tabIndex = 0;
  }

  el.addEventListener("focusin", ({ target }) => {
    setAttrs(el.querySelector("[tabindex='0']"), { tabindex: -1 });
    target.tabIndex = 0;
    const { node = roving, message } = target.closest("tr").cells[0].dataset;
    roving = node;
    if (message && store.selection?.id !== Number(message)) ctx.select({ kind: "message", id: Number(message) });
  });
  el.addEventListener("click", ({ target }) => {
    const { node, message } = target.dataset;
    if (node) (partition.active() ? partition.assign : handlers.openNode)(node);
    if (message) handlers.openMessage(Number(message));
  });
  el.addEventListener("keydown", (event) => {
    if (event.key in GRID_MOVES && !event.altKey) moveInGrids(event);
    else if (event.key === "Enter" && !partition.byKey()) event.target.closest("tr").cells[0].click();
    else return;
    event.preventDefault();
  });

  return {
    el,
    update,
    focusNode: (id = roving) => headOf("node", id)?.focus(),
    focusedNode: () => roving,
    focusMessage: (k) => headOf("message", k)?.focus(),
    startDraft: partition.start,
    stopDraft: partition.stop,
    drafting: partition.active,
    nameGroup: partition.nameGroup,
    draftGroups: partition.groups,
  };
}
