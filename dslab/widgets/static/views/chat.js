// The window of each peer of a chat, and under it the lines that the peer holds back.

import { h, listText, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { tintClasses, valueTint } from "../stage/tints.js";
import { insetView, mono } from "./insetpieces.js";
import { stampOverlay } from "./stamps.js";
import { chatLines, isVectorStamp, lacksFor, quotedLine, stampEntries, stampText } from "./time/data.js";

const LINES_ABOVE_HELD = 2;

parts.chat = {
  tabs: (spec) => (spec.words?.chat ? [["chat", "Chat"]] : []),
  views: (ctx) => (ctx.spec.words?.chat ? { chat: createChatView(ctx) } : {}),
  underStage: (ctx) => (ctx.spec.words?.chat ? { tab: "chat", view: createChatView(ctx) } : null),
  overlay: ({ spec }) => (spec.words?.chat ? stampOverlay(spec) : null),
};

/** The lines that have been sent to a peer and would make up for this lack, each with where it is. */
function awaitedLines({ author, needs, has }, { id, fields }, frame, { messages, spec }) {
  const flying = new Map();
  for (let k = 0; k < messages.count && messages.sentEvent(k) <= frame.event; k++) {
    const line = messages.payload(k);
    if (messages.to(k) !== id || line?.author !== author) continue;
    const number = stampEntries(line.stamp, spec.servers)[spec.servers.indexOf(author)];
    if (number > has && number <= needs) flying.set(line.text, flying.get(line.text) || frame.flying.includes(k));
  }
  const isIn = (name, text) => chatLines(fields[name]).some((line) => line.text === text);
  return [...flying].filter(([text]) => !isIn("window", text))
    .map(([text, onItsWay]) => `${quotedLine(text)} ${isIn("held", text) ? "is held too" : onItsWay ? "is in transit" : "was lost"}.`);
}

function heldRemark(line, peer, frame, trace) {
  const lacks = lacksFor(line, peer.fields.clock, trace.spec.servers);
  if (!lacks) return "held back";
  if (!lacks.length) return "held back, but its stamp shows nothing missing";
  const counts = lacks.map(({ author, needs, has }) => `needs ${needs} from ${author}, but ${peer.id} has ${has}`);
  return [`held back: ${counts.join("; ")}.`, ...lacks.flatMap((lack) => awaitedLines(lack, peer, frame, trace))].join(" ");
}

function chatWindows(frame, { trace, asking }) {
  return [...frame.nodes.values()].filter(({ fields }) => "window" in fields).map(({ id, status, fields: shown }) => {
    const fields = status === "crashed" ? {} : shown;
    const texts = chatLines(fields.window).map(({ text }) => text);
    const lines = chatLines(fields.window).map((line, place) => {
      if (asking) return line;
      const question = texts.indexOf(line.answers);
      return { ...line, wrong: question > place, remark: question > place ? "above its question" : line.answers && question < 0 ? "its question is missing" : "" };
    });
    const held = chatLines(fields.held).map((line) => ({ ...line, held: true, remark: asking ? "held back" : heldRemark(line, { id, fields }, frame, trace) }));
    return { id, status, clock: fields.clock, texts, lines, held };
  });
}

function chatSentence(windows) {
  const wrong = windows.filter(({ lines }) => lines.some((line) => line.wrong)).map(({ id }) => id);
  if (wrong.length) return `${listText(wrong)} ${wrong.length > 1 ? "see" : "sees"} an answer above its question.`;
  const common = (one, other) => one.texts.filter((text) => other.texts.includes(text));
  for (const one of windows) {
    for (const other of windows) {
      const [mine, theirs] = [common(one, other), common(other, one)];
      const at = mine.findIndex((text, place) => text !== theirs[place]);
      if (at >= 0) return `${one.id} sees ${quotedLine(mine[at])} above ${quotedLine(theirs[at])}, and ${other.id} sees it below.`;
    }
  }
  const all = new Set(windows.flatMap(({ texts }) => texts));
  if (!all.size) return "All windows are empty.";
  return windows.every(({ texts }) => texts.length === all.size) ? "All windows show the same messages." : "Some messages are not in every window.";
}

function createChatView(ctx) {
  const { doc, spec } = ctx;
  const stamp = (value) => mono(doc, stampText(value, spec.servers));

  const lineItem = (line) => h(doc, "li", { class: line.held ? "is-held" : tintClasses(valueTint(ctx.store.trace, line.text)) },
    h(doc, "small", {}, `${line.author ?? ""} `), h(doc, "span", {}, valueText(line.text)), stamp(line.stamp),
    line.remark ? h(doc, "small", { class: line.wrong ? "ds-wrong" : null }, line.remark) : null);

  // In a long window the oldest lines share one item, so that what is held back stays in sight.
  function shownItems(lines, held) {
    const old = held.length ? lines.slice(0, -LINES_ABOVE_HELD) : [];
    if (old.length < 2 || old.some((line) => line.remark)) return lines.map(lineItem);
    return [h(doc, "li", {}, h(doc, "small", {}, old.map(({ text }) => valueText(text)).join(" · "))), ...lines.slice(old.length).map(lineItem)];
  }

  const windowBox = ({ id, status, clock, lines, held }) => h(doc, "div", { role: "group", "aria-label": `${id}'s window` },
    h(doc, "p", {}, h(doc, "b", {}, `${id}'s window `), status !== "up" ? status : clock === undefined ? null : h(doc, "span", {}, "clock ", stamp(clock))),
    h(doc, "ol", {}, shownItems(lines, held), held.map(lineItem)));

  const view = insetView(ctx, "ds-chat-view", (frame) => chatWindows(frame, ctx.store), (windows) => [
    [h(doc, "div", { class: "ds-chat" }, windows.map(windowBox)),
      windows.some(({ clock }) => isVectorStamp(clock)) && h(doc, "p", { class: "ds-quiet" }, `The entries correspond to ${listText(spec.servers)}.`)],
    [windows.some(({ lines }) => lines.some((line) => line.wrong)) ? h(doc, "b", { class: "ds-wrong" }, chatSentence(windows)) : chatSentence(windows)],
  ]);
  view.el.firstChild.tabIndex = 0;      // a long chat scrolls
  return view;
}
