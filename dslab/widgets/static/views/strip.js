// The lab of a system of threads. It has steps in place of time and orders in place of faults, so it replaces the lab of servers.

import { createCalm } from "../lab/calm.js";
import { keepHeadFitted } from "../lab/fitting.js";
import { createMenu } from "../lab/menu.js";
import { createNarration } from "../lab/narration.js";
import { lockReason } from "../lab/playback.js";
import { createProgress } from "../lab/progress.js";
import { createSaver } from "../lab/saving.js";
import { createKeyList } from "../panels/keylist.js";
import { createPredict } from "../panels/predict.js";
import { countText, h, setAttrs } from "../shared/format.js";
import { watchRoom, watchTheme } from "../shared/host.js";
import { parts } from "../shared/parts.js";
import { createPresenter } from "../shared/presenter.js";
import { NO_KERNEL } from "../shared/requests.js";
import { createSession } from "../shared/session.js";
import { codeRows, createThreadCode } from "./strip/code.js";
import { createThreadFoot, threadKey, threadKeyRows, threadMenu } from "./strip/foot.js";
import { createOrdering } from "./strip/order.js";
import { createThreadPlayer } from "./strip/player.js";
import { createThreadRemote } from "./strip/remote.js";
import { createOrderResults, threadVerdicts } from "./strip/results.js";
import { createThreadFitting } from "./strip/room.js";
import { createThreadSteps } from "./strip/steps.js";
/** @import { Shown } from "./strip/types.js" */

parts.strip = { tabs: () => [], views: () => ({}), lab: (model, ...rest) => model.get("branches")[0].strip && createThreadLab(model, ...rest) };

function obeyKey(event, action) {
  if (!action) return;
  event.preventDefault();
  event.stopPropagation();
  action();
}

function createThreadLab(model, root, uid, presenting) {
  const doc = root.ownerDocument;
  const win = doc.defaultView;
  const session = createSession(model, win, {
    busy: (now) => narration.busy(now), refused: (text) => notice(text), data: reload, selection() {},
    ended(sentence) {
      root.classList.add("is-over");
      narration.end(sentence, root);
      refresh();
    },
    cursor(cursor) {
      session.openBranch(cursor.branch);
      session.placeCursor({ us: cursor.time_us });
      refresh();
    },
  });
  const { store, spec } = session;
  session.openBranch(store.cursor.branch);
  if (presenting && spec.slide) session.placeCursor(spec.slide.opens);
  const { threads } = store.branch.strip;
  let tableWanted = false;
  let room = {};
  let stops = [];

  const words = () => ({ sentence: store.branch.strip.moments[shown().step].says });
  const narration = createNarration({ doc, store, spec }, words);
  const { say, notice } = narration;
  const noKernel = () => (narration.ended() ? "that needs the kernel" : spec.recorded ?? (session.live ? null : NO_KERNEL));
  const fixed = () => (spec.verbs.includes("timeout") ? null : "this lab shows one order only")
    ?? noKernel() ?? lockReason(store);
  const player = createThreadPlayer(root, session, { shown, refresh, say, notice });
  const { seek, play, pause } = player;
  const { choose, move, startOver } = createOrdering(session, { shown, seek, pause, notice, fixed });
  const turn = createThreadRemote(store, { shown, seek, stepOn: () => go.step(), onSlide: presenting });
  const fill = createPresenter(root, { presenting, turn, lettersAreOn: () => spec.shortcuts !== false });
  const help = createKeyList(root, fill, threadKeyRows);
  const go = {
    seek, start: () => seek(0), end: () => session.forwards(() => seek(Infinity)),
    step: () => session.forwards(() => seek(shown().step + 1)), stepback: () => seek(shown().step - 1),
    play: () => (store.playing ? pause() : session.forwards(play)), earlier: () => move(-1), later: () => move(1),
    ...help.actions, over: () => startOver().then(reopenTask),
    table() {
      tableWanted = !tableWanted;
      refresh();
    },
  };
  const progress = createProgress(root, session);
  const predict = createPredict({ doc, store, spec, uid, say, noKernel: noKernel(), command: answer }, { focusPlay: () => foot.focus() });
  const code = createThreadCode(doc, threads, choose);
  const steps = createThreadSteps(doc, { seek, move, pause });
  const results = createOrderResults(doc, session, (id) => {
    session.openBranch(id);
    go.end();
  });
  const menu = createMenu(root, () => threadMenu(root, { go, save, fill }, store.layout === "small" ? null : tableWanted), notice);
  const calm = createCalm({ doc, store, spec }, root, refresh);
  const foot = createThreadFoot(doc, go, menu, fill, calm.button);
  const chips = h(doc, "div", { class: "ds-chips" });
  const violations = h(doc, "div", { class: "ds-th-violations" });
  const save = createSaver(doc, session, { pause, notice });
  const head = h(doc, "div", { class: "ds-head" }, narration.el, narration.run);
  const picture = h(doc, "div", { class: "ds-stage-area ds-th-body", style: `--threads:${threads.length}` }, code.el, steps.el, code.brief, help.el);
  const column = h(doc, "div", { class: "ds-column" }, predict.el, head, chips, violations, results.el);
  const fit = createThreadFitting(root, picture, codeRows(threads));
  root.classList.add("ds-frame", "ds-th");
  root.setAttribute("aria-label", `${spec.title ?? spec.system} lab, ${countText(threads.length, "thread")}`);
  root.append(picture, foot.el, column, narration.noticeBar, narration.live);
  root.addEventListener("keydown", (event) => obeyKey(event, go[threadKey(event, spec.shortcuts)]));

  /** @returns {Shown} */
  function shown() {
    const { strip } = store.branch;
    const step = Math.max(0, strip.moments.findLastIndex(({ us }) => us <= store.cursor.time_us));
    return { strip, step, secret: store.asking, unfolds: presenting && "slide" in spec };
  }

  function refresh() {
    const focused = root.contains(doc.activeElement);
    Object.assign(store, { answer: session.answer(), feedback: session.feedback() });
    root.classList.toggle("is-asking", store.asking);
    const now = shown();
    const asTable = tableWanted || store.layout === "small";
    root.classList.toggle("is-table", asTable);
    setAttrs(root, { "data-step": now.step, "data-event": store.cursor.event, "data-branch": store.branch.id, "data-playing": String(store.playing !== 0) });
    narration.update();
    const verdicts = threadVerdicts(doc, session, now);
    narration.el.classList.toggle("is-failure", verdicts.isInHeading);
    chips.replaceChildren(...verdicts.chips);
    violations.replaceChildren(...verdicts.sentences);
    predict.update();
    progress.update();
    results.update(now, !fixed());
    code.update(now, store.locked);
    steps.update(now, asTable);
    foot.update(now, store, !fixed());
    fit(room, now.strip.rows.length);
    code.scroll();
    if (focused && (!root.contains(doc.activeElement) || doc.activeElement.closest("[hidden]"))) foot.focus();
  }

  function reopenTask() {
    root.dispatchEvent(new win.CustomEvent("dslab-started-over"));
    refresh();
  }

  function reload() {
    session.openBranch(store.branch.id);
    refresh();
  }

  async function answer(_what, given) {
    if (noKernel()) return notice(`Not recorded: ${noKernel()}.`);
    notice("");
    session.setAnswer(given);
    return { ok: true };
  }

  return {
    root,
    start() {
      stops = [keepHeadFitted(head), watchTheme(root, spec.theme, () => {}), watchRoom(root, (next) => {
        room = next;
        store.layout = room.mode;
        refresh();
      })];
    },
    destroy() {
      for (const stop of [...stops, player.destroy, calm.destroy, fill.destroy, narration.destroy, session.destroy]) stop();
      root.remove();
    },
  };
}
