// A chart: what Python has drawn, its words, its settings, the row for time and a prediction. See widgets/charts/chart.py.
import { createKeyList } from "../panels/keylist.js";
import { playKeyRows } from "../panels/keytable.js";
import { questionInTrait } from "../panels/standalone.js";
import { h, setAttrs } from "../shared/format.js";
import { canFillWindow, designPixel, layoutMode, OWN_KEYS, watchRoom, watchTheme } from "../shared/host.js";
import { endOfChart, reachPython } from "../shared/kernel.js";
import { createSpeaker, keyAction, keyIsTaken } from "../lab/shortcuts.js";
import { createPresenter } from "../shared/presenter.js";
import { BASIC_PLAY_CONTROLS } from "../time/playbuttons.js";
import { CHART_ARROWS, createChartClock } from "./chartclock.js";
import { chartSettings, controlsUntouched, createChartControls } from "./chartcontrols.js";
import { createChartFigure } from "./chartfigure.js";
import { createChartPanels, followMarks, leafThrough } from "./chartpanels.js";
import { createChartRow } from "./chartrow.js";
import { clamped } from "./chartscale.js";
import { createChartTurns } from "./chartturns.js";
import { createChartWishes } from "./chartwishes.js";
import { chartTable, createChartBusy, createChartHead } from "./chartwords.js";

const LEAST_PROOF_ZOOM = 0.92;      // type of 11 px
const LEAST_ZOOM = 0.85, ZOOMS_FROM_PX = 760;      // a wide figure shrinks a little, so that all of the chart is in sight
const FILLING_PX = 960;      // a chart that fills the window is drawn no wider, and then enlarged
const BACK_ROW_PX = 762;      // BACK_ROW of view/charts/drawing.py; a narrower figure puts its parts below each other
const CHART_COLUMN_PX = 338;      // of the words beside the figure; see chart.css

function chartKeyRows(chart, presenting) {
  return [...(chart.until ? [...playKeyRows(BASIC_PLAY_CONTROLS), ["← →", "step back, step"]] : []),
    ...(chart.controls.length ? [[null, "reset the settings", "undo"]] : []), ["T", "table view", "table"],
    ...(presenting ? [["1, 2, 3", "table, settings, question"]] : [])];
}

function chartMenuItems(doc, chart, { asTable, toggleTable, panels, help }) {
  const usable = chart.height > 0 && !chart.asking;
  if (!usable && !canFillWindow(doc)) return [{ name: "table", label: "Table view", icon: "table", disabled: "the chart is not shown yet", run: toggleTable }];
  return [
    usable && { name: "table", label: "Table view", icon: "table", key: "T", checked: asTable, run: toggleTable },
    ...panels.items(),
    usable && { name: "help", label: "Help", key: "?", run: help.actions.help },
  ];
}

/** Makes room for the figure in `body`, and returns by how much it is to be enlarged. */
function chartZoom(root, body, turns, chart, room, fill) {
  const wanted = () => (room.height - (root.scrollHeight + 2 * root.clientTop - body.clientHeight) / designPixel(root) - 1) / (chart.height || 1);
  const zooms = !fill.isPresenting() && (room.width >= ZOOMS_FROM_PX || root.matches(".dslab-proof:not(.is-stacked) *")), asked = root.querySelector(".ds-reply") && root.querySelector(".ds-question");
  root.classList.remove("is-cramped");
  if (asked) asked.hidden = false;
  turns.fit((rows) => {
    if (!root.matches(".has-column")) return !zooms || wanted() >= (rows > 1 ? 1 : LEAST_ZOOM);
    return root.scrollHeight / designPixel(root) <= room.height + 1 || body.clientHeight <= body.firstChild.clientHeight + 1;
  });
  if (asked) asked.hidden = zooms && wanted() < LEAST_ZOOM;      // the question gives way to its replies
  const least = root.closest(".dslab-proof") ? LEAST_PROOF_ZOOM : LEAST_ZOOM;
  root.classList.toggle("is-cramped", zooms && wanted() < least);
  return zooms ? clamped(wanted(), least, fill.isOn() ? Infinity : 1) : 1;
}

/** Chooses the frame for this room, and returns the width at which the figure is to be drawn. */
function arrangeChart(root, width, fill) {
  const hasColumn = !fill.isPresenting() && width >= BACK_ROW_PX + CHART_COLUMN_PX;
  const left = hasColumn ? width - CHART_COLUMN_PX : width;
  root.classList.toggle("has-column", hasColumn);
  root.classList.toggle("is-narrow", layoutMode(width / 13) === "small" && !root.closest(".dslab-proof"));
  return fill.isPresenting() ? BACK_ROW_PX : Math.round(fill.isOn() ? Math.min(left, FILLING_PX) : left);
}

/** anywidget's entry; the returned function stops and removes what was drawn. */
export function renderChart({ model, el, presenting = false }) {
  const doc = el.ownerDocument;
  let chart = model.get("chart");
  const drawings = model.get("drawings");      // of an exported page, the narrowest first
  let room = { width: chart.width, height: Infinity };
  let drawnFor = drawings ? 0 : chart.width;
  let early = Boolean(chart.asking);      // this is the run that was predicted, and the clock has not reached its outcome
  let asTable = false;
  const root = h(doc, "div", { class: "ds dslab-lab dslab-chart ds-figure-frame", role: "group", tabindex: -1, ...OWN_KEYS, onkeydown });
  const fill = createPresenter(root, { presenting, turn, changed: () => resized(room) });
  const panels = createChartPanels(root);
  const help = createKeyList(root, fill, () => chartKeyRows(chart, fill.isPresenting()));
  const live = h(doc, "div", { class: "ds-vh", role: "status", "aria-live": "polite" });
  const speaker = createSpeaker(live, doc.defaultView);
  const wishes = createChartWishes(model, showWishes);
  const head = createChartHead(root, speaker.say);
  const clock = createChartClock(root, presenting ? { ...chart, at: 0 } : chart, showTime);
  const figure = createChartFigure(doc, wishes, clock.seek);
  const turns = createChartTurns(doc, clock.seek);
  const controls = drawings ? chartSettings(doc, chart) : createChartControls(doc, chart.controls, wishes);
  const question = questionInTrait(doc, model, speaker.say, () => early);
  const over = h(doc, "p", { class: "ds-notice", hidden: true });
  const busy = createChartBusy(doc, speaker.say);
  const table = h(doc, "div", {});
  const body = h(doc, "div", { class: "ds-chart-figure", role: "group", "aria-label": "Figure", tabindex: 0 }, figure.el, table, busy.el, help.el);
  const menuItems = () => chartMenuItems(doc, chart, { asTable, toggleTable, panels, help });
  const row = createChartRow(root, { clock, fill, items: menuItems, buttons: controls.buttons });
  root.append(over, body, turns.el, head.el, head.chips, controls.el, row, question.el, live);
  el.append(root);
  if (drawings) for (const each of question.el.querySelectorAll("input, button")) each.disabled = true;

  /** What does not fit into the window is leafed through: a table before the clock moves on, a figure after its run. */
  function turn(way) {
    if (chart.asking) return panels.show("question", way > 0);
    return (asTable && leafThrough(body, way)) || clock.turn(way) || leafThrough(body, way);
  }

  function onkeydown(event) {
    const { target, key } = event;
    const first = key === "1" && fill.isPresenting() && !event.ctrlKey && !event.metaKey;
    const name = (!event.altKey && (first ? "table" : CHART_ARROWS[key])) || keyAction(event, { shortcuts: true, grouping: false });
    if (event.defaultPrevented || (chart.asking && name !== "escape")) return;
    const scrolls = target === help.el || (asTable && target === body);
    const taken = name in clock.actions ? scrolls || (target !== clock.track && keyIsTaken(target, key)) : target.matches("select, [type=text]") && name !== "escape";
    const action = { ...clock.actions, ...help.actions, table: toggleTable }[name];
    if (taken || !action) return;
    event.preventDefault();
    action();
  }

  function toggleTable() {
    asTable = !asTable;
    if (body.contains(doc.activeElement)) body.focus({ preventScroll: true });
    showTable();
  }

  function showTable() {
    table.replaceChildren(asTable ? chartTable(doc, chart) : "");
    body.classList.toggle("is-table", asTable);
  }

  function showTime() {
    // What shows only at the very end sums up the run, and a live run has not ended.
    const now = chart.live && chart.until ? Math.min(clock.now(), chart.until - 0.001) : clock.now();
    const fresh = figure.showAt(now);
    const heading = Math.max(0, chart.captions.findLastIndex(({ at }) => at <= now));
    const news = head.update(chart.captions[heading]);
    turns.update(chart, heading, clock.isPlaying());
    if (news && fill.isPresenting() && !asTable) followMarks(body, fresh);
    if (chart.feedback) {
      early &&= controlsUntouched(chart.controls, chart.values);
      early &&= now < Math.min(chart.predict.reveal_us / 1000, chart.live ? Infinity : chart.until);
      question.update();
    }
  }

  function showWishes() {
    busy.update(over.hidden && (wishes.behind() || (chart.asking && model.get("prediction")?.choice)));
    setAttrs(root, { "data-waiting": String(wishes.waiting()) });
    controls.update();
    figure.showControls(over.hidden);
  }

  function fit() {
    figure.el.style.maxWidth = `${(chart.width * chartZoom(root, body, turns, chart, room, fill)) / 13}em`;
  }

  function draw() {
    const answering = chart.asking && question.el.contains(doc.activeElement);
    chart = model.get("chart");
    if (wishes.heard()) busy.update(false);
    root.classList.toggle("is-asking", chart.asking);
    body.hidden = !chart.height;
    root.classList.toggle("is-timeless", chart.asking || (!chart.until && !chart.live));
    panels.offer({ settings: !chart.asking && !controls.el.hidden, question: chart.predict });
    if (answering && !chart.asking) panels.show("question", false);
    figure.draw(chart);
    clock.draw(chart);
    showWishes();
    showTable();
    fit();
    if (answering && !chart.asking) (chart.until ? clock.playButton : body).focus({ preventScroll: true });
  }

  function takeDrawing(width) {
    model.set("chart", { ...chart, ...drawings.findLast((each) => each.width <= width) ?? drawings[0] });
    draw();
  }

  function resized({ width, height }) {
    if (!root.clientWidth) return;
    const wanted = arrangeChart(root, width, fill);
    if (Math.round(width) !== room.width) head.shrink();
    if (wanted !== drawnFor && over.hidden) (drawings ? takeDrawing : wishes.resize)(wanted);
    drawnFor = wanted;
    room = { width: Math.round(width), height };
    showWishes();
    doc.defaultView.requestAnimationFrame(fit);
  }

  model.on("change:chart", draw);
  model.on("change:prediction", showWishes);
  draw();
  const python = reachPython(model, (sentence) => {
    over.replaceChildren(...endOfChart(root, sentence));
    over.hidden = false;
    for (const each of [controls.el, ...controls.buttons, ...question.el.querySelectorAll("input, button")]) each.disabled = true;
    speaker.say(sentence);
    wishes.forget();
    clock.draw({ ...chart, live: false });
    showWishes();
  });
  const stops = [watchTheme(root, null, () => {}), watchRoom(root, resized), clock.destroy, speaker.destroy, fill.destroy];
  return () => {
    python?.stop();
    for (const stop of stops) stop();
    model.off("change:chart", draw);
    model.off("change:prediction", showWishes);
    busy.update(false);
    root.remove();
  };
}
