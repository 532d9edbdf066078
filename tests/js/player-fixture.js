// A lab's session and playback without its views, on a simulated clock.
import { createPlayback } from "../../dslab/widgets/static/lab/playback.js";
import { createSession } from "../../dslab/widgets/static/shared/session.js";
import { storyAt } from "../../dslab/widgets/static/time/story.js";
import { FakeModel } from "./fixture.js";

/** Opens the state of a model without a kernel. `shown()` is the story as it was when the lab was last drawn. */
export function openPlayer(state, { frameMs = 20, reducedMotion = false } = {}) {
  const nothing = () => {};
  let [now, due, shown] = [0, null, null];
  const win = {
    CustomEvent,
    setTimeout: nothing,
    clearTimeout: nothing,
    queueMicrotask: (call) => call(),
    performance: { now: () => now },
    requestAnimationFrame: (call) => (due = call),
    cancelAnimationFrame: () => (due = null),
  };
  const root = { ownerDocument: { defaultView: win, addEventListener: nothing }, dispatchEvent: nothing };
  const model = Object.assign(new FakeModel(state), { send: null });
  const session = createSession(model, win, { data: reload });
  const { store } = session;
  const playback = createPlayback(root, {
    session,
    refresh,
    settings: { reducedMotion },
    drawInstant: nothing,
    closePopover: nothing,
    paced: nothing,
    narration: new Proxy({}, { get: () => nothing }),
  });

  function refresh() {
    shown = storyAt(store);
  }

  function reload() {
    session.openBranch(store.cursor.branch);
    refresh();
  }

  /** Lets time pass until play stops, but for at most `ms`. Returns what each frame showed. */
  function watch(ms = 1_000_000) {
    const frames = [];
    while (due && frames.length * frameMs < ms) {
      const call = due;
      due = null;
      now += frameMs;
      call(now);
      frames.push({ ...shown, us: store.cursor.time_us, event: store.cursor.event });
    }
    return frames;
  }

  /** Plays on as if the reader had just made this event of the run happen. */
  function act(event) {
    playback.pause();
    session.placeCursor({ event: event - 1 });
    const playConsequence = playback.expectConsequence();
    session.placeCursor({ us: store.trace.time(event) });
    playConsequence();
  }

  reload();
  return { model, store, playback, watch, act, shown: () => shown, idle: (ms) => (now += ms) };
}
