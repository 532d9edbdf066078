// Bytes on a TCP stream: as sent, on their way and as read, above what servers make of each read.
// See lessons/sockets/stream.py.

import { createChartPanels, followMarks } from "../chart/chartpanels.js";
import { createReveal } from "../chart/chartreveal.js";
import { questionInTrait } from "../panels/standalone.js";
import { h, icon } from "../shared/format.js";
import { OWN_KEYS, watchRoom, watchTheme } from "../shared/host.js";
import { endOfChart, reachPython } from "../shared/kernel.js";
import { isPresenting } from "../shared/presenter.js";
import { createSpeaker } from "../lab/shortcuts.js";
import { createStreamCuts } from "./streamcuts.js";

const STREAM_MARGINS = 200, LEAST_PITCH = 24, EASY_PITCH = 32;      // px: beside the bytes, and of one byte
const LEAST_STREAM_PX = 580, STREAM_COLUMN_PX = 338;      // of the figure, and of the words beside it; see chart.css

function streamRow(doc, { name, about }, kind, ...content) {
  return h(doc, "div", { class: `ds-stream-row ${kind}` }, h(doc, "p", {}, h(doc, "b", {}, name), " ", h(doc, "span", {}, about)), content);
}

/** Each byte has its own cell, so that a box can go on in the next line. */
function byteRow(doc, row, signs, kind) {
  const edges = row.sizes.flatMap((size) => Array.from({ length: size }, (_, i) => `${i ? "" : "is-first"} ${i < size - 1 ? "" : "is-last"}`));
  const cells = signs.map((sign, i) => h(doc, "span", { class: edges[i] }, sign));
  return streamRow(doc, row, kind, h(doc, "div", { class: "ds-stream-bytes", role: "img", "aria-label": row.words }, cells));
}

function serverRow(doc, server, sizes) {
  const line = ([kind, words]) => h(doc, "p", { class: `is-${kind}` }, kind !== "note" && icon(doc, kind === "right" ? "check" : "cross"),
    words.replace(/“.*”/, (bytes) => bytes.replaceAll(" ", "\u00a0")));
  const reads = server.reads.map((told, i) => h(doc, "li", { style: `flex-grow: ${sizes[i]}` }, h(doc, "span", {}, `Read ${i + 1}`), h(doc, "div", {}, told.map(line))));
  return streamRow(doc, server, "is-server", h(doc, "ol", {}, reads));
}

/** anywidget's entry; the returned function stops and removes what was drawn. */
export function renderStream({ model, el, presenting = false }) {
  const doc = el.ownerDocument;
  const size = model.get("chart").signs.length;
  const live = h(doc, "div", { class: "ds-vh", role: "status", "aria-live": "polite" });
  const speaker = createSpeaker(live, doc.defaultView);
  const cuts = createStreamCuts(doc, model, size);
  const question = questionInTrait(doc, model, (text) => speaker.say(text));
  const [head, sent, read, servers] = ["ds-say", null, null, "ds-stream-servers"].map((name) => h(doc, "div", { class: name }));
  const over = h(doc, "p", { class: "ds-notice", hidden: true });
  const root = h(doc, "div", { class: "ds dslab-lab dslab-stream ds-figure-frame", role: "group", tabindex: -1, style: `--ds-bytes: ${size}`, ...OWN_KEYS });
  const steps = () => (model.get("chart").read ? 2 + model.get("chart").servers.length : 0);      // one for each row after the first
  const panels = createChartPanels(root);
  const reveal = createReveal(root, presenting, steps, uncover, panels.items);
  const figure = h(doc, "div", { class: "ds-stream-figure" }, sent, h(doc, "div", { class: "ds-stream-cuttable" }, read, cuts.lines), servers);
  root.append(over, figure, h(doc, "div", { class: "ds-head" }, head), cuts.foot, reveal.row, question.el, live);
  el.append(root);
  if (model.get("recorded")) for (const each of question.el.querySelectorAll("input, button")) each.disabled = true;

  function drawCuts() {
    const chart = model.get("chart");
    cuts.update(chart.read && over.hidden);
    root.classList.toggle("is-behind", String(chart.cuts) !== String(model.get("cuts")));
  }

  function uncover() {
    const [chart, now, rows] = [model.get("chart"), reveal.now(), [...figure.querySelectorAll(".ds-stream-row")]];
    const told = now ? chart.read : chart.sent;
    const early = now === 1 ? "The stream has the same bytes, but no boundaries" : `${told.name} ${told.words}`;
    const [headline, reason] = now < steps() ? [early, ""] : [chart.headline, chart.reason];
    head.replaceChildren(h(doc, "div", { class: "ds-headline" }, headline), h(doc, "p", {}, reason));
    rows.forEach((row, i) => row.classList.toggle("is-covered", i > now));
    cuts.lines.classList.toggle("is-covered", now < 2);
    followMarks(figure, [rows[now]]);
  }

  function draw() {
    const chart = model.get("chart");
    const stream = { name: "The stream", about: "bytes, no boundaries", sizes: [], words: "The same bytes in one row" };
    root.setAttribute("aria-label", chart.headline);
    sent.replaceChildren(byteRow(doc, chart.sent, chart.signs, "is-boxed"));
    read.replaceChildren(...(chart.read ? [byteRow(doc, stream, chart.signs, "is-band"), byteRow(doc, chart.read, chart.signs, "is-boxed")] : []));
    servers.replaceChildren(...chart.servers.map((server) => serverRow(doc, server, chart.read.sizes)));
    if (chart.feedback && question.el.contains(doc.activeElement)) root.focus({ preventScroll: true });
    if (chart.feedback) question.update();
    panels.offer({ question: chart.feedback });
    reveal.update();
    drawCuts();
  }

  function changed() {
    const chart = model.get("chart");
    if (chart.read) speaker.say(`${chart.read.name} ${chart.read.words}. ${chart.reason}`);
    draw();
  }

  function resized({ mode, width }) {
    root.classList.toggle("is-wrapped", mode === "small" || width < STREAM_MARGINS + LEAST_PITCH * size);
    root.classList.toggle("is-narrow", mode === "small");
    root.classList.toggle("has-column", !isPresenting(root) && width >= Math.max(STREAM_MARGINS + EASY_PITCH * size, LEAST_STREAM_PX) + STREAM_COLUMN_PX);
  }

  const stops = [
    reveal.destroy,
    watchTheme(root, null, () => {}),
    watchRoom(root, resized),
  ];
  model.on("change:chart", changed);
  model.on("change:cuts", drawCuts);
  draw();
  const python = reachPython(model, (sentence) => {
    over.replaceChildren(...endOfChart(root, sentence));
    over.hidden = false;
    speaker.say(sentence);
    drawCuts();
  });
  return () => {
    python?.stop();
    for (const stop of stops) stop();
    model.off("change:chart", changed);
    model.off("change:cuts", drawCuts);
    speaker.destroy();
    root.remove();
  };
}
