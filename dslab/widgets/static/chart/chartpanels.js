// What presenter mode keeps one key away, and the window onto a figure that is too tall for it.
import { isPresenting } from "../shared/presenter.js";

const CHART_PANELS = { settings: ["Settings", "2"], question: ["Question", "3"] };

/** Each gives `root` a class such as `shows-settings`. `offer` says which of them the widget has now. */
export function createChartPanels(root) {
  let offered = [];

  function toggle(name) {
    root.focus({ preventScroll: true });      // what has the focus may be about to vanish
    root.classList.toggle(`shows-${name}`);
  }

  root.addEventListener("keydown", (event) => {
    const name = offered.find((each) => CHART_PANELS[each][1] === event.key);
    if (!name || !isPresenting(root) || event.ctrlKey || event.metaKey || event.altKey || event.target.matches("[type=text]")) return;
    event.preventDefault();
    toggle(name);
  });
  return {
    /** For the Menu. */
    items: () => (isPresenting(root) ? offered : []).map((name) => {
      const [label, key] = CHART_PANELS[name];
      return { name, label, key, checked: root.classList.contains(`shows-${name}`), run: () => toggle(name) };
    }),
    /** Returns whether that has changed anything. */
    show(name, open) {
      const changes = open !== root.classList.contains(`shows-${name}`);
      if (changes) toggle(name);
      return changes;
    },
    offer(has) {
      offered = Object.keys(has).filter((name) => has[name]);
    },
  };
}

/** Scrolls as little as brings these marks into sight; if they do not fit together, it stays. */
export function followMarks(scroller, marks) {
  if (scroller.scrollHeight <= scroller.clientHeight) return;
  const boxes = marks.map((mark) => mark.getBoundingClientRect()).filter(({ height }) => height);
  const { top, bottom } = scroller.getBoundingClientRect();
  const above = Math.max(0, ...boxes.map((box) => top - box.top)), below = Math.max(0, ...boxes.map((box) => box.bottom - bottom));
  const spread = Math.max(...boxes.map((box) => box.bottom)) - Math.min(...boxes.map((box) => box.top));
  if (spread <= bottom - top) scroller.scrollTop += below - above;
}

/** Scrolls down (1) or up (-1) by nearly a window. Returns whether that has shown anything new. */
export function leafThrough(scroller, way) {
  const before = scroller.scrollTop;
  scroller.scrollTop += way * 0.85 * scroller.clientHeight;
  return Math.abs(scroller.scrollTop - before) > 0.02 * scroller.clientHeight;
}
