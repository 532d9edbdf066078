// Follows where the student is in a notebook, and leads back there. Nothing of this is written into the notebook.

const EDGE_PX = 20; // a cell of which less shows is out of sight

/** The selected cell, or the first in sight if the reader has scrolled away from that. */
function cellInSight({ activeCell, outerNode, widgets }) {
  const frame = outerNode.getBoundingClientRect();
  return [activeCell, ...widgets].find((cell) => {
    const box = cell?.node.getBoundingClientRect();
    return box?.height && box.bottom > frame.top + EDGE_PX && box.top < frame.bottom;
  });
}

/** Call `moved` with the id of the cell at which the reader is, and return there after a reload of the page. */
export function followReader(app, panel, isReloading, moved) {
  const { content, context } = panel, key = () => `dslab-place-${context.path}`;
  let hasScrolled = false; // JupyterLab scrolls too, while cells grow
  const note = (cell) => {
    if (!cell?.model || !panel.isVisible) return;
    try { sessionStorage.setItem(key(), cell.model.id); } catch { /* the browser keeps nothing, or is full */ }
    moved(cell.model.id);
  };
  if (isReloading) {
    try {
      const cell = sessionStorage.getItem(key()), index = content.widgets.findIndex(({ model }) => model.id === cell);
      if (index > 0 && app.shell.currentWidget === panel) app.commands.execute("dslab:go-to", { path: context.path, cell });
      else if (index > 0) content.activeCellIndex = index;
    } catch { /* the browser keeps nothing */ }
  } else if (content.activeCellIndex > 0) note(content.activeCell);
  content.activeCellChanged.connect(() => {
    hasScrolled = false;
    note(content.activeCell);
  });
  content.node.addEventListener("input", () => note(content.activeCell));
  for (const kind of ["wheel", "touchmove", "pointerdown", "keydown"]) {
    content.node.addEventListener(kind, () => { hasScrolled = true; }, { capture: true, passive: true });
  }
  afterScrolling(content.outerNode, () => hasScrolled && panel.isVisible && note(cellInSight(content)));
}

/**
 * Calls `listener` whenever scrolling ends. Safari before 26.2 has no event for that, so there a pause counts.
 * @param {HTMLElement} scroller @param {() => unknown} listener
 */
function afterScrolling(scroller, listener) {
  if (scroller.onscrollend !== undefined) {
    scroller.addEventListener("scrollend", listener);
    return;
  }
  let timer;
  scroller.addEventListener("scroll", () => {
    clearTimeout(timer);
    timer = setTimeout(listener, 200);
  });
}

/**
 * Store a cell as the student's place. Neither a notebook's head nor a look into the course's introduction takes it away.
 * @param {import("./files.js").Course} course
 */
export function rememberPlace(course, panel, cell) {
  const notebook = course.notebookOf(panel);
  if (!notebook) return undefined;
  const ids = [...panel.context.model.cells].map(({ id }) => id);
  const part = ids.slice(0, ids.indexOf(cell) + 1).findLast((id) => notebook.parts.some((part) => part.cell === id));
  if (!part) return undefined;
  const isIntroduction = notebook === course.notebooks[0] && !notebook.parts.some(({ number }) => number);
  const place = { path: course.within(panel.context.path), cell, part };
  return course.remember((state) => {
    state.places[notebook.name] = place;
    if (!isIntroduction || !state.last) state.last = notebook.name;
  });
}

/** The way back to the place in a notebook, by default the last one; undefined if there is none. */
export function continuation(course, name = course.state.last) {
  const notebook = course.notebooks.find((notebook) => notebook.name === name), place = course.state.places[name];
  const path = notebook && place && course.pathOf(notebook);
  if (!path) return undefined;
  const part = notebook.parts.find(({ cell }) => cell === place.part);
  return { label: `Continue in ${part?.number || `“${notebook.title}”`}`, notebook, part, path, cells: [place.cell, place.part] };
}

/** Open a notebook at the first of these cells that it still has. */
export async function openAt(app, { path, cells }) {
  const panel = await app.commands.execute("dslab:go-to", { path, cell: cells[0] });
  if (!panel?.context) return; // Notebook 7 opens it in a new tab
  await panel.context.ready;
  const cell = cells.find((id) => panel.content.widgets.some(({ model }) => model.id === id));
  if (cell && cell !== cells[0]) await app.commands.execute("dslab:go-to", { path, cell });
}
