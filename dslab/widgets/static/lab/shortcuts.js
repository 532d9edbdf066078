// The keyboard map, and what the live region says.

const JOINED = { sentences: 2, turns: 5 };       // how many the live region says at once
const PLAIN_KEYS = {
  " ": "play", ",": "stepback", ".": "step", "<": "prev", ">": "next", "[": "slower", "]": "faster", Home: "start", End: "end",
  "?": "help", "/": "condition",
};
const LETTER_KEYS = {
  k: "crash", r: "restart", p: "pause", m: "nextMessage", M: "prevMessage", d: "drop", u: "duplicate", h: "hold", n: "target",
  b: "nextBranch", B: "fork", g: "group", x: "links", c: "request", i: "properties", y: "cone", l: "events", e: "code", t: "table", s: "spacetime", f: "lookup", j: "join", o: "leave", v: "compare",
};

/** The action of a key, or null. Letters can be switched off; keys with a modifier belong to the host. */
export function keyAction(event, { shortcuts, grouping, panels = false }) {
  const { key } = event;
  if ((event.ctrlKey || event.metaKey) && key.toLowerCase() === "z") return event.shiftKey ? "redo" : "undo";
  if (event.ctrlKey || event.metaKey || event.altKey) return null;
  if (key === "Escape") return "escape";
  if (grouping && /^[1-9]$/.test(key)) return `group${key}`;
  if (panels && /^[1-9]$/.test(key)) return `panel${key}`;
  return PLAIN_KEYS[key] ?? (shortcuts ? LETTER_KEYS[key] ?? LETTER_KEYS[key.toLowerCase()] ?? null : null);
}

/** True where a key belongs to a field or control that uses it itself. */
export function keyIsTaken(target, key) {
  const tag = target?.tagName?.toLowerCase();
  if (tag === "textarea" || tag === "select" || target?.isContentEditable) return key !== "Escape";
  if (tag === "input") return key !== "Escape" && (target.type !== "checkbox" || key === " ");
  if (key === " " || key === "Enter") return tag === "button" || tag === "a" || tag === "summary";
  return false;
}

/** A sentence without the name of its branch, and without its capital, for comparing. */
const gistOf = (text) => text.replace(/^In branch \w+, /, "").toLowerCase();

/**
 * A live region that says at most one sentence a second. What piles up meanwhile is joined: the last sentences win, and
 * heartbeats are only counted.
 */
export function createSpeaker(el, win, everyMs = 1000) {
  let queue = [];
  let most = JOINED.sentences;
  let heartbeats = 0;
  let timer = 0;
  let last = -Infinity;
  let latest = "";                // the last sentence, unless that was a turning point
  const now = () => win.performance.now();

  function speak() {
    timer = 0;
    const words = queue.slice(-most);
    most = JOINED.sentences;
    if (heartbeats) words.unshift(heartbeats === 1 ? "1 heartbeat" : `${heartbeats} heartbeats`);
    queue = [];
    heartbeats = 0;
    if (!words.length) return;
    last = now();
    const text = words.join("; ");
    el.textContent = /[.!?]$/.test(text) ? text : `${text}.`;
  }

  function schedule() {
    if (timer) return;
    timer = win.setTimeout(speak, Math.max(0, last + everyMs - now()));
  }

  function say(text) {
    if (!text) return;
    latest = text;
    if (text.startsWith(`${queue.at(-1)}.`)) queue.pop(); // the same headline, now with its reason
    if (queue.at(-1) !== text) queue.push(text.replace(/\.$/, ""));
    schedule();
  }

  return {
    say,
    /** Says a turning point. More of these may pile up before one is dropped. Of one whose headline was just said, only the reason is new. */
    tell(text) {
      most = JOINED.turns;
      const headline = `${gistOf(latest)}.`;
      say(`${text}.`.toLowerCase().startsWith(headline) ? text.slice(headline.length).trim() : text);
      latest = "";
    },
    heartbeat() {
      heartbeats += 1;
      schedule();
    },
    /** Playing fast: forget what piled up. */
    hush() {
      queue = [];
      heartbeats = 0;
    },
    destroy: () => win.clearTimeout(timer),
  };
}
