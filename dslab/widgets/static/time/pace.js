// The plain pace of the speed "auto": messages fly slowly, and time without news passes quickly.
// storypace.js fits it to the story of a run that has one.

export const MESSAGE_SPEED = 0.02;      // simulated time per real time
export const ROUTINE_SPEED = 0.2;       // heartbeats can still be seen
export const BRAKING_US = 70_000;       // in this real time, braking divides the speed by e
const APPROACH_US = 5000;               // the end of each stretch is slow, so that one sees a timer run out
const QUIET_REAL_US = 800_000;
const LONGEST_REAL_US = 3_000_000;      // between two pieces of news, even if a slow or held message is on its way

const paces = new WeakMap();

/** What the store holds for a speed, which is a number or "auto". */
export const speedState = (speed) => ({ autoSpeed: speed === "auto", speed: speed === "auto" ? MESSAGE_SPEED : speed });

export const changesState = (trace, event) => trace.statePatch(event).some(([name]) => name[0] !== "@");

/** Whether no message and no timer is due after the last event. */
export function isAtRest(trace) {
  const { flying, nodes } = trace.frameAt(trace.n - 1);
  const timers = [...nodes.values()].flatMap((node) => Object.values(node.timers));
  return !flying.some((k) => trace.messages.dueUs(k) > trace.endUs) && !timers.some(({ due }) => due > trace.endUs);
}

/** For each event, whether it has a sentence that tells more than a heartbeat which changes nothing. */
export function newsEvents(trace) {
  const { messages } = trace;
  const beats = (k) => k !== null && messages.klass(k) === "heartbeat";
  const beating = new Set(trace.messageColumns.sentEvent.filter((_, k) => beats(k)));
  return trace.events.says.map((says, i) => Boolean(says) && (changesState(trace, i) || !(beats(trace.message(i)) || beating.has(i))));
}

/** The run as pieces `{to, speed}` in order of time. A message is routine if its link has had its type before and it brings no news. */
function piecesOf(trace, news) {
  const { messages, n } = trace;
  const edges = [...news];
  const takeOffs = new Int32Array(n + 1);
  const routine = new Set();
  const known = new Set();
  for (let k = 0; k < messages.count; k++) {
    const [sent, end] = [messages.sentEvent(k), messages.endEvent(k) ?? n];
    const kind = `${messages.from(k)} ${messages.to(k)} ${messages.type(k)}`;
    if (known.has(kind) && !news[sent] && !news[end]) {
      routine.add(sent);
    } else {
      known.add(kind);
      takeOffs[sent] += 1;
      takeOffs[end] -= 1;
      edges[sent] = edges[end] = true;
    }
  }
  const pieces = [];
  let [from, flying, busy] = [0, 0, false];
  for (let i = 0; i < n; i++) {
    if (edges[i]) {
      const to = trace.time(i);
      const within = (realUs) => (to - from - APPROACH_US) / (realUs - APPROACH_US / MESSAGE_SPEED);
      const limit = flying ? MESSAGE_SPEED : busy ? ROUTINE_SPEED : Infinity;
      const speed = Math.max(Math.min(within(QUIET_REAL_US), limit), within(LONGEST_REAL_US));
      if (speed > MESSAGE_SPEED) pieces.push({ to: from, speed: MESSAGE_SPEED }, { to: to - APPROACH_US, speed });
      [from, busy] = [to, false];
    }
    flying += takeOffs[i];
    busy ||= routine.has(i);
  }
  return [...pieces, { to: from, speed: MESSAGE_SPEED }, { to: Infinity, speed: busy || flying ? ROUTINE_SPEED : 1 }];
}

/** How many items pass a test, if all of them come before those that fail it. It is a binary search. */
export function leadingCount(items, passes) {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The times of a run's news, and its pieces with the simulated and the real time at which each begins. */
function paceOf(trace) {
  if (!paces.has(trace)) {
    const news = newsEvents(trace);
    const pieces = [];
    let [from, fromMs] = [0, 0];
    for (const { to, speed } of piecesOf(trace, news)) {
      pieces.push({ from, fromMs, to, speed });
      [from, fromMs] = [to, fromMs + (to - from) / speed / 1000];
    }
    paces.set(trace, { pieces, newsUs: trace.events.time.filter((_, i) => news[i]) });
  }
  return paces.get(trace);
}

function lastPiece(trace, hasBegun) {
  const { pieces } = paceOf(trace);
  return pieces[Math.max(0, leadingCount(pieces, hasBegun) - 1)];
}

/** The real time that the plain pace takes from the start of a run to `us`. */
export function plainMsAt(trace, us) {
  const { from, fromMs, speed } = lastPiece(trace, (piece) => piece.from <= us);
  return fromMs + (us - from) / speed / 1000;
}

/** The simulated time that the plain pace reaches in `ms` from the start of a run. */
export function plainUsAt(trace, ms) {
  const { from, fromMs, speed } = lastPiece(trace, (piece) => piece.fromMs <= ms);
  return from + (ms - fromMs) * speed * 1000;
}

/** A share of the plain speed at `us`, which slows down in time for the next messages. */
export function brakingSpeed(trace, us, share) {
  const { to, speed } = lastPiece(trace, (piece) => piece.from <= us);
  return Math.min(share * speed, share * MESSAGE_SPEED + (to - us) / BRAKING_US);
}

/** The time of the last news up to `us`, or 0. */
export function latestNewsUs(trace, us) {
  const { newsUs } = paceOf(trace);
  return newsUs[leadingCount(newsUs, (time) => time <= us) - 1] ?? 0;
}

/** The mean speed of the next `realMs` of play from `us`, forwards (1) or backwards (-1). */
export function autoSpeed(trace, us, way, realMs) {
  return realMs > 0 ? Math.abs(plainUsAt(trace, plainMsAt(trace, us) + way * realMs) - us) / (realMs * 1000) : 0;
}
