// ZooKeeper: the tree with its owners and watches, each client's session, and the file that the lock protects.

import { countText, h, listText, setText, termClass, valueText } from "../shared/format.js";
import { markedSelection } from "../shared/marked.js";
import { parts } from "../shared/parts.js";
import { emblemIcon } from "../stage/emblems.js";
import { valueTint } from "../stage/tints.js";
import { cutToLetters } from "../stage/values.js";
import { insetView, titledList, unseen } from "./insetpieces.js";
import { ensembleAt } from "./znodes/data.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame } from "../stage/types.js" */
/** @import { ClientSession, Ensemble, Znode } from "./znodes/data.js" */

const ZNODES_IN_A_COLUMN = 5;
const SESSIONS_IN_FULL = 4;
const FILE_LINES_IN_VIEW = 20;
const COUNTDOWN_FROM = 0.5; // of a session's timeout; pings keep a healthy one above it

parts.znodes = {
  tabs: (spec) => (spec.words?.znodes ? [["znodes", "Tree"]] : []),
  views: (ctx) => (ctx.spec.words?.znodes ? { znodes: createZnodesView(ctx) } : {}),
};

/** @param {Context} ctx */
function createZnodesView(ctx) {
  const { doc, store, spec } = ctx;
  /** @type {ClientSession[]} */
  let sessions = [];
  const view = insetView(ctx, "ds-ensemble", read, draw);

  /**
   * Leaves the sessions' clocks to `tick`, so that a ping draws nothing anew.
   * @param {Frame} frame
   */
  function read(frame) {
    const ensemble = ensembleAt(frame, spec, store.selection?.id);
    sessions = ensemble.sessions;
    return { ...ensemble, sessions: sessions.map((session) => ({ ...session, expiry: null })) };
  }

  /** @param {Ensemble} ensemble */
  function draw(ensemble) {
    const { root, otherSide, lines } = ensemble;
    const trees = [treePanel(ctx, treeRemark(doc, ensemble), root, sessions)];
    if (otherSide) {
      const remark = h(doc, "p", { class: "ds-quiet" }, `${otherSide.server}’s tree`);
      trees.push(
        treePanel(
          ctx,
          remark,
          otherSide.root,
          sessions.filter(({ server }) => server === otherSide.server),
        ),
      );
    }
    const isCrowd = sessions.length > SESSIONS_IN_FULL;
    const cards = sessions.map((session) => sessionCard(ctx, session, isCrowd));
    const newestLines = lines?.slice(-FILE_LINES_IN_VIEW).map((line) => fileLine(ctx, line));
    const sections = [
      h(doc, "ul", { class: `ds-sessions${isCrowd ? " is-crowd" : ""}`, "aria-label": "Sessions" }, cards),
      h(doc, "div", { class: "ds-znode-trees" }, trees),
      lines?.length && titledList(doc, "File", newestLines, lines.length),
    ];
    return [sections, []];
  }

  /** @param {number} us */
  function tick(us) {
    view.el.querySelectorAll(".ds-session").forEach((card, i) => drainSession(card, sessions[i], us));
  }

  return {
    ...view,
    tick,
    update: (frame) => {
      view.update(frame);
      tick(store.cursor.time_us);
    },
  };
}

/**
 * A client has one colour for its session, its nodes and its lines.
 * @type {(ctx: Context, id: string) => string}
 */
const clientColour = ({ spec, store }, id) => termClass(valueTint(store.trace, id) || spec.clients.indexOf(id) + 1);

/** @type {(doc: Document, ensemble: Ensemble) => HTMLElement} */
function treeRemark(doc, { server, differing, sessions }) {
  const wakeups = sessions.reduce((sum, session) => sum + session.wakeups, 0);
  const others = differing.length ? `; differs at ${listText(differing)}` : "";
  return h(
    doc,
    "p",
    { class: "ds-quiet" },
    server && `${server}’s tree${others}`,
    wakeups > 1 && h(doc, "b", {}, ` ${countText(wakeups, "wake-up")}`),
  );
}

/**
 * The root gets a row only in a flat tree, or if it is watched.
 * @type {(ctx: Context, remark: HTMLElement, root: Znode, sessions: ClientSession[]) => HTMLElement}
 */
function treePanel(ctx, remark, root, sessions) {
  const hasRoot = root.watchers.length > 0 || root.children.every(({ children }) => !children.length);
  return h(ctx.doc, "div", { class: "ds-znodes" }, remark, znodeList(ctx, hasRoot ? [root] : root.children, sessions));
}

/** @type {(ctx: Context, nodes: Znode[], sessions: ClientSession[]) => HTMLElement} */
function znodeList(ctx, nodes, sessions) {
  const isLong = nodes.length > ZNODES_IN_A_COLUMN;
  const items = nodes.map((node) => {
    const name = isLong ? node.name.replace(/0{6}(?=\d{4}$)/, "…") : node.name;
    const children = node.children.length > 0 && znodeList(ctx, node.children, sessions);
    return h(ctx.doc, "li", {}, znodeRow(ctx, { ...node, name }, sessions), children);
  });
  return h(ctx.doc, "ul", { class: isLong && "is-long" }, items);
}

/** @type {(ctx: Context, node: Znode, sessions: ClientSession[]) => HTMLElement} */
function znodeRow(ctx, { path, name, data, owner, watchers, isMissing }, sessions) {
  const { doc } = ctx;
  const holds = sessions.some(({ id, holding }) => id === owner && holding);
  const tab = owner
    ? h(doc, "b", { class: `ds-entry ds-committed ${clientColour(ctx, owner)}` }, owner, unseen(doc, " owns "))
    : null;
  // The end of a name has its number in the line.
  const short = name.length > 18 ? `${name.slice(0, 7)}…${name.slice(-10)}` : name;
  const look = {
    class: `ds-znode${isMissing ? " is-missing" : ""}`,
    title: path,
    "data-news": !isMissing && `${path} ${owner}`,
    "data-mark": owner ? "ephemeral" : null,
  };
  return h(
    doc,
    "div",
    {},
    h(doc, "span", look, tab, h(doc, "code", { class: "ds-mono" }, short)),
    holds && emblemIcon(doc, "lock"),
    isMissing && h(doc, "small", {}, "not there"),
    Boolean(data) && data !== owner && h(doc, "small", { title: data }, `“${cutToLetters(data, 20)}”`),
    watchers.length > 0 &&
      h(
        doc,
        "span",
        { class: "ds-watchers", "data-mark": "watch" },
        ctx.icon("watch"),
        unseen(doc, " watched by "),
        watchers.join(" "),
      ),
  );
}

/** @type {(ctx: Context, session: ClientSession, isCrowd: boolean) => HTMLElement} */
function sessionCard(ctx, { id, server, state, holding, isOpen, wakeups }, isCrowd) {
  const { doc, store } = ctx;
  const isTroubled = state !== "" && state !== "CONNECTED";
  const where = isTroubled ? state.toLowerCase() : server && `at ${server}`;
  const button = {
    type: "button",
    class: `ds-session ${clientColour(ctx, id)}${isOpen ? "" : " is-over"}`,
    "data-row": id,
    "data-news": wakeups > 0 && `${id} ${wakeups}`,
    "aria-pressed": String(markedSelection(store)?.id === id),
    onclick: () => ctx.select({ kind: "node", id }),
  };
  const aside = { class: isCrowd && "ds-vh" };
  return h(
    doc,
    "li",
    {},
    h(
      doc,
      "button",
      button,
      h(
        doc,
        "span",
        {},
        h(doc, "b", {}, id),
        holding && [emblemIcon(doc, "lock"), unseen(doc, " believes that it holds the lock,")],
        h(doc, "small", { ...aside, "data-routine": !isTroubled && "" }, ` ${where} `),
      ),
      h(doc, "i", { "data-mark": "session" }),
      h(doc, "small", aside),
    ),
  );
}

/** @type {(card: HTMLElement, session: ClientSession, us: number) => void} */
function drainSession(card, { isOpen, expiry }, us) {
  let [share, words] = isOpen ? [1, "in session"] : [0, "no session"];
  if (expiry) {
    const left = Math.max(0, expiry.due - us);
    share = Math.min(1, left / expiry.whole);
    if (expiry.isEstimate) words = left ? `≈ ${Math.ceil(left / 1e6)} s left` : "ends soon";
    else if (share < COUNTDOWN_FROM) words = `${Math.max(0.01, left / 1e6).toFixed(2)} s left`;
  }
  card.style.setProperty("--ds-share", share.toFixed(2));
  card.classList.toggle("is-running-out", isOpen && share < COUNTDOWN_FROM);
  setText(card.lastChild, words);
}

/** @type {(ctx: Context, line: any[]) => HTMLElement} */
function fileLine(ctx, [client, text, token = null, stored]) {
  const { doc } = ctx;
  const look = stored ? `ds-committed ${clientColour(ctx, client)}` : "ds-ghost";
  return h(
    doc,
    "li",
    { class: `ds-entry ${look}`, title: valueText(text), "data-mark": stored ? "file-line" : "refused" },
    h(doc, "b", {}, valueText(client)),
    token !== null && [
      unseen(doc, " with token "),
      h(doc, "small", {}, token > 9999 ? `…${String(token).slice(-2)}` : valueText(token)),
    ],
    !stored && h(doc, "b", {}, " rejected"),
  );
}
