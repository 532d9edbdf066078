// The cluster of the first page: an ordinary lab that shows only its picture, and plays by itself.

import { serversByName } from "../../widgets/static/guide/steps.js";
import { render } from "../../widgets/static/lab.js";
import { sendTogether, serverVerbs } from "../../widgets/static/lab/serververbs.js";
import { setAttrs, setText } from "../../widgets/static/shared/format.js";
import { parts } from "../../widgets/static/shared/parts.js";
import { sidesAt } from "../../widgets/static/stage/sides.js";
import { labModel, startPython } from "./python.js";
/** @import { Context } from "../../widgets/static/shared/context.js" */

const REPEAT_AT_US = 1_400_000;      // an untouched run goes back before it would ask Python for more
const REST_AFTER_US = 4_000_000;     // since the last click; a run that grew for ever would make the next one slow
const STARTING_FRAME_MS = 45;        // 20 frames a second leave the processor to Python
const INVITATION = "Click any server to crash it or cut it off.";
const UNASKED = new Set([undefined, "foresee", "sign"]);      // what a lab sends by itself: its traits, and these commands
const onPage = (id) => document.getElementById(id);
const inWords = (ids) => new Intl.ListFormat("en").format(ids);

/** The running servers that are a majority and can talk, or undefined. */
function workingMajority(frame, spec) {
  const running = sidesAt(frame, spec).map(({ ids }) => ids.filter((id) => frame.nodes.get(id).status === "up"));
  return running.find((ids) => 2 * ids.length > spec.servers.length);
}

/** Without a majority: why, and the act that brings a server back. */
function standstillAt(frame, spec, leader) {
  const down = serversByName(frame, {})("down");
  const count = spec.servers.length;
  const cause = 2 * down.length >= count ? `${down.length} of ${count} are down` : "Too few servers can communicate";
  const says = `${cause}. Without a majority, ${leader ? `${leader} cannot commit` : "no leader can be elected"}.`;
  const offers = (id, verb) => serverVerbs(spec, frame, id).some((item) => item.id === verb);
  for (const [verb, name] of Object.entries({ restart: "Restart", resume: "Resume", reconnect: "Reconnect" })) {
    const target = spec.servers.find((id) => offers(id, verb));
    if (target) return { says, label: `${name} ${target}`, verb, target };
  }
  return { says, label: "Crash the leader" };
}

/** The sentence about a moment, and what the large button does then. */
function situationAt(frame, spec) {
  const node = (id) => frame.nodes.get(id);
  const leaders = serversByName(frame, {})("leader").toSorted((a, b) => node(b).state.term - node(a).state.term);
  const majority = workingMajority(frame, spec);
  if (!majority) return standstillAt(frame, spec, leaders[0]);
  const leader = leaders.find((id) => majority.includes(id));
  const former = leaders.find((id) => !majority.includes(id));
  const candidates = majority.filter((id) => node(id).fields.role === "candidate");
  const count = spec.servers.length;
  let says = "There is no leader. Whose timer will expire first?";
  if (leader && former) says = `${leader} is now leader, but ${former} does not know yet.`;
  else if (leader && majority.length < count) says = `${leader} is leader. ${majority.length} of ${count} are still a majority.`;
  else if (leader) says = `${leader} is leader and sends heartbeats to the others.`;
  else if (candidates.length) says = `${inWords(candidates)} ${candidates.length > 1 ? "ask" : "asks"} for votes.`;
  else if (former) says = `${former} is ${node(former).status === "paused" ? "paused" : "cut off"}. Whose timer will expire first?`;
  return { says, label: "Crash the leader", verb: "crash", target: leader };
}

/**
 * Takes the place of a guide, so the lab shows only its stage.
 * @param {Context} ctx
 * @param {HTMLElement} root
 */
function createInvitation(ctx, root, { controls: { go }, stage }) {
  const { store, spec } = ctx;
  const listening = new AbortController();
  let shown = null;
  let restAtUs = 0;

  function playOn() {
    restAtUs = store.cursor.time_us + REST_AFTER_US;
    if (!store.playing && !listening.signal.aborted) ctx.play(1);
  }

  function playUnasked() {
    if (!ctx.settings.reducedMotion) playOn();
  }

  function act(run, verb, node) {
    const words = verb === "partition" ? "be cut off" : verb;
    if (document.body.dataset.python !== "ready") setText(onPage("status"), `${node} will ${words} as soon as Python has started…`);
    restAtUs = store.cursor.time_us + REST_AFTER_US;
    ctx.select(null);
    run();
  }

  function choose(node) {
    ctx.openMenu(node, { verbsOnly: true, choose: (run, verb) => act(run, verb, node) });
  }

  function actAsOffered() {
    const { verb, target } = situationAt(shown, spec);
    if (!target || root.dataset.pending) return;
    const { intents } = serverVerbs(spec, shown, target).find(({ id }) => id === verb);
    act(() => sendTogether(ctx, intents), verb, target);
  }

  function keepShort() {
    if (!store.playing) return;
    const repeats = ctx.noKernel ? store.cursor.time_us > store.trace.endUs - 100_000 : !store.branch.actions.length && store.cursor.time_us > REPEAT_AT_US;
    if (repeats) {
      ctx.seek({ us: spec.start_us });
      playOn();
    } else if (store.cursor.time_us > restAtUs) go.play();
  }

  function update(frame) {
    shown = frame;
    ctx.settings.leastFrameMs = document.body.dataset.python === "starting" ? STARTING_FRAME_MS : 0;
    const { says, label, target } = situationAt(frame, spec);
    setText(onPage("says"), says);
    setText(onPage("crash"), label);
    setText(onPage("pause"), store.playing ? "Pause" : "Play");
    setAttrs(onPage("crash"), { "aria-disabled": String(!target), hidden: Boolean(ctx.noKernel) });
    onPage("over").hidden = Boolean(ctx.noKernel);
    queueMicrotask(keepShort);
  }

  const buttons = { crash: actAsOffered, pause: () => (store.playing ? go.play() : playOn()), over: () => go.over().then(playUnasked) };
  for (const [id, pressed] of Object.entries(buttons)) onPage(id).addEventListener("click", pressed, { signal: listening.signal });
  root.addEventListener("keydown", (event) => event.key.length === 1 && event.stopPropagation(), true);      // keys of hidden controls
  store.guided = true;
  root.setAttribute("data-guide", "timers messages");
  stage.relayout({ guided: true });
  queueMicrotask(playUnasked);
  return { update, choose, leave() {}, destroy: () => listening.abort() };
}

/** `site` comes from pages.py. */
export function startPage(site) {
  let remove = null;

  function show(model, sentence) {
    remove?.();
    remove = render({ model, el: onPage("cluster") });
    setText(onPage("status"), sentence);
  }

  const showRecording = (sentence) => show(labModel(site.recording.labs[0]), sentence);
  parts.guide = { tabs: () => [], views: () => ({}), create: createInvitation };
  if (site.worker) {
    let want = null;
    const wanted = new Promise((resolve) => { want = resolve; });
    const ask = startPython(site.worker, "cluster", {
      ready: () => setText(onPage("status"), INVITATION), heard: (message) => model.hear(message), failed: showRecording,
    }, wanted);
    const model = labModel(site.first.labs[0], (message) => {
      if (!UNASKED.has(message.command?.do)) want();
      return ask(message);
    });
    onPage("cluster").addEventListener("click", want, true);      // a server's menu opens, so an act is likely
    if (location.protocol === "file:") want();      // it fails at once, and the visitor reads why
    show(model, `${INVITATION} The first click downloads Python.`);
  } else showRecording("This is a recording. In the course notebooks, you can crash the servers yourself.");
}
