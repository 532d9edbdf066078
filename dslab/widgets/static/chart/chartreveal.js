// Presenter mode for a picture that has no time: a clock uncovers it in steps.
import { keyAction, keyIsTaken } from "../lab/shortcuts.js";
import { canFillWindow } from "../shared/host.js";
import { createPresenter } from "../shared/presenter.js";
import { CHART_ARROWS, createChartClock } from "./chartclock.js";
import { createChartRow } from "./chartrow.js";

const SECONDS_A_REVEAL = 1.5;

/**
 * `steps()` is how many there are, and `draw` shows `now()` of them. Call `update` in place of `draw`, at first and
 * whenever the picture has changed. Outside the mode, all is uncovered, and the `row`, which the caller places, has only
 * the Menu, with the widget's own `items()`.
 */
export function createReveal(root, presenting, steps, draw, items = () => []) {
  const run = (until) => ({
    until, at: presenting ? 0 : until, counts_steps: true, seconds: until * SECONDS_A_REVEAL, stops: [...Array(until + 1).keys()],
  });
  const clock = createChartClock(root, run(steps()), draw);
  const presenter = createPresenter(root, { presenting, turn: clock.turn, changed: update });

  function update() {
    root.classList.toggle("is-timeless", !presenter.isPresenting());
    clock.draw(run(steps()));
  }

  root.addEventListener("keydown", (event) => {
    const action = clock.actions[(!event.altKey && CHART_ARROWS[event.key]) || keyAction(event, { shortcuts: false, grouping: false })];
    if (!action || !presenter.isPresenting() || event.defaultPrevented || keyIsTaken(event.target, event.key)) return;
    event.preventDefault();
    action();
  });
  const row = createChartRow(root, { clock: { ...clock, items: () => (presenter.isPresenting() ? clock.items() : []) }, fill: presenter, items });
  row.hidden = !canFillWindow(root.ownerDocument);      // its Menu would be empty
  return {
    update,
    row,
    now: () => (presenter.isPresenting() ? clock.now() : steps()),
    destroy() {
      clock.destroy();
      presenter.destroy();
    },
  };
}
