import assert from "node:assert/strict";
import { test } from "node:test";
import { wordsAt } from "../../dslab/widgets/static/lab/telling.js";
import { RANK } from "../../dslab/widgets/static/shared/trace.js";
import { Run } from "./fixture.js";
import { lab } from "./lab-fixture.js";

/** A lab with one event every 10 ms. Every second one is a turning point. Its timers wait for `heard`. */
function storyLab({ spec, branch, timeOf = (i) => 10_000 * i } = {}) {
  const run = new Run(3);
  const turns = [];
  for (let i = 0; i <= 12; i++) {
    run.event(timeOf(i), "timer", "n1", { detail: { name: "tick" }, says: [`Event ${i}`, `Cause ${i}.`] });
    const reason = i === 4 ? "" : `Reason ${i}.`;
    if (i % 2 === 0) turns.push({ event: run.events.length - 1, headline: `Turn ${i}`, reason, major: true });
  }
  const story = { turns, situations: [[turns[1].event, "Situation <b>."]] };
  const it = lab({ spec: { start_us: 0, speed: 0.5, ...spec }, branch: { story, ...branch } }, run, null);
  const timers = new Map();
  let count = 0;
  it.window.setTimeout = (then) => timers.set(++count, then) && count;
  it.window.clearTimeout = (id) => timers.delete(id);
  return {
    ...it,
    words: () => [...it.root.querySelectorAll(".ds-say > :not(.ds-aside)")].map((line) => line.textContent),
    listed: () => [...it.root.querySelectorAll(".ds-turns [role=option]")].map((row) => row.lastChild.textContent),
    playUntil(us) {
      if (it.root.dataset.playing === "false") it.control("play").click();
      while (it.us() < us && it.waiting()) it.play(20);
    },
    heard() {
      const texts = new Set();
      for (const [id, then] of timers) {
        timers.delete(id);
        then();
        texts.add(it.find(":scope > [role=status]").textContent);
      }
      return [...texts].join(" ").trim();
    },
  };
}

test("play and a pause tell the story, and a step tells the single event", () => {
  const it = storyLab();
  it.playUntil(90_000);
  assert.deepEqual(it.words(), ["Turn 8", "Reason 8.", "Situation <b>."]);
  assert.deepEqual(it.listed(), ["Turn 2", "Turn 4", "Turn 6"]);
  it.control("play").click();
  assert.deepEqual(it.words(), ["Turn 8", "Reason 8.", "Situation <b>."]);
  it.control("step").click();
  it.control("step").click();
  assert.deepEqual(it.words(), ["Event 11", "Cause 11.", "Situation <b>."]);
  assert.deepEqual(it.listed(), ["Turn 6", "Turn 8", "Turn 10"]);
  it.stop();
});

test("the list stands still under the pointer and the focus, and goes back to a turning point with a reason", () => {
  const it = storyLab();
  it.playUntil(60_000);
  const list = it.find("[role=listbox]");
  list.dispatchEvent(new it.window.Event("pointerover"));
  it.playUntil(100_000);
  list.lastChild.click();
  assert.deepEqual([it.us(), it.root.dataset.playing], [40_000, "false"]);
  assert.deepEqual(it.words().slice(0, 2), ["Turn 4", "Cause 4."]);
  list.dispatchEvent(new it.window.Event("pointerleave"));
  assert.deepEqual(it.listed(), ["Turn 0", "Turn 2"]);
  list.focus();
  it.key(list, "ArrowUp");
  it.key(list, "Enter");
  assert.deepEqual([it.words(), it.listed()], [["Turn 0", "Reason 0.", ""], []]);
  assert.equal(it.heard(), "Turn 0. Reason 0.");
  it.playUntil(80_000);
  assert.deepEqual(it.listed(), ["Turn 2", "Turn 4", "Turn 6"]);
  assert.ok(it.window.document.activeElement === list);
  it.stop();
});

test("a screen reader hears each turning point and a lasting situation once, and no single event", () => {
  const it = storyLab();
  it.playUntil(70_000);
  it.control("play").click();
  assert.equal(it.heard(), "Turn 0. Reason 0; Turn 2. Reason 2; Turn 4; Turn 6. Reason 6. Situation <b>.");
  it.stop();
});

test("a screen reader hears the turning points of one instant one after the other", () => {
  const it = storyLab({ spec: { speed: "auto" }, timeOf: (i) => 10_000 * (i === 7 || i === 8 ? 6 : i) });
  it.playUntil(60_000);
  assert.match(it.heard(), /Turn 6\. Reason 6\.(?!.*Turn 8)/);
  it.playUntil(90_000);
  assert.equal(it.heard(), "Turn 8. Reason 8.");
  it.stop();
});

test("a lab that opens at a failure lists what led there", () => {
  const it = storyLab({ spec: { start_us: 70_000 }, branch: { verdicts: [{ status: "violated", event: 6 }] } });
  assert.deepEqual([...it.listed(), it.words()[0]], ["Turn 2", "Turn 4", "Turn 6", "Event 7"]);
  it.stop();
});

test("a dead end is said once, with a story or without", () => {
  for (const branch of [{}, { story: undefined }]) {
    const it = storyLab({ branch: { ...branch, dead_end: ["Nothing more", "It is lost."] } });
    it.control("end").click();
    assert.equal(it.words().filter((line) => line === "Nothing more. It is lost.").length, 1);
    assert.equal(it.find(".ds-turns").hidden, "story" in branch);
    it.stop();
  }
});

test("no word of the story is in the page before the outcome of a prediction", () => {
  const predict = { question: "Who?", options: [{ id: "a", text: "n2" }], reveal_us: 100_000 };
  const it = storyLab({ spec: { predict, start_us: 40_000 } });
  const assertSilent = () => assert.doesNotMatch(it.heard() + it.root.outerHTML, /(Turn|Reason|Cause) \d|Situation/);
  assertSilent();
  it.model.set("prediction", { choice: "a", confidence: 1 });
  it.model.set("feedback", { right: "a", replies: {} });
  it.playUntil(90_000);
  assertSilent();
  assert.deepEqual(it.words(), ["Event 8", "", ""]);
  it.playUntil(100_000);
  assert.deepEqual(it.words(), ["Turn 10", "Reason 10.", "Situation <b>."]);
  it.stop();
});

test("a compared lab tells the story as long as the other does", () => {
  const it = storyLab();
  for (const [us, telling, headline] of [
    [70_000, true, "Turn 6"],
    [71_000, false, "Event 7"],
  ]) {
    it.root.dispatchEvent(new it.window.CustomEvent("dslab-follow", { detail: { us, telling } }));
    assert.equal(it.words()[0], headline);
  }
  it.stop();
});

/** What a calm lab says during play, or in a pause, after the last of these turns. They are 100 ms apart. */
function leadAfter(turns, { event = turns.length - 1, ...options } = {}) {
  const { situations = [], verdicts = [], playing = 1, calm = true, says = () => null } = options;
  const time = (event) => 100_000 * event;
  const trace = { n: 99, time, kind: () => "deliver", saidAt: (event) => event, says, rank: () => RANK.ordinary };
  const cursor = { event, time_us: time(event) };
  const told = turns.map(([headline, reason = "", major = false, rank], event) => ({
    event,
    headline,
    reason,
    major,
    rank,
  }));
  const branch = { verdicts, story: { turns: told, situations } };
  const store = { branch, trace, cursor, playing, calm, speed: 0.05, telling: { cursor } };
  const words = wordsAt(store, { properties: [{ name: "agreement", title: "Agreement" }] });
  return (words.lead ?? words.sentence).join(" / ");
}

test("a newer turn stands apart from the heading and its reason, and waits in a pause", () => {
  const turns = [["Order b is confirmed", "n2 has it.", true], ["c2 orders c"]];
  assert.equal(leadAfter(turns), "Order b is confirmed / n2 has it. / Latest: c2 orders c.");
  assert.equal(leadAfter(turns, { playing: 0 }), "Order b is confirmed / n2 has it.");
});

test("a turn from before the situation is not called the latest", () => {
  const options = { situations: [[1, "A majority has accepted v."]], event: 1 };
  assert.equal(leadAfter([["a2 accepts v"]], options), "A majority has accepted v /  / Earlier: a2 accepts v.");
});

test("a minor turn gives way to the situation once the picture has moved on", () => {
  const turns = [["n1 starts"], ["The interval widens", "No reply has come."], ["a"], ["b"], ["c"]];
  const options = { situations: [[0, "The server is down. c1 waits."]], playing: 0 };
  assert.equal(leadAfter(turns.slice(0, 3), options), "The interval widens / No reply has come.");
  assert.equal(leadAfter(turns, options), "The server is down / c1 waits.");
});

test("a situation takes a turn as its reason only if that turn has brought it about", () => {
  const turns = [["n1 starts"], ["n1 lies to n4", "It sends y."]];
  const lead = (...situations) => leadAfter(turns, { situations, playing: 0 });
  assert.equal(lead([1, "n1 is faulty."]), "n1 is faulty / n1 lies to n4. It sends y.");
  assert.equal(lead([0, "n1 is faulty."], [1, "n1 is faulty. c1 waits."]), "n1 lies to n4 / It sends y.");
  assert.equal(lead([1, "n1 lies to n4."]), "n1 lies to n4 / It sends y.");
});

test("the line of a turn leaves out what was so before it", () => {
  const situations = [
    [0, "n3 is paused. c1 waits."],
    [1, "Two servers lead. c1 waits."],
  ];
  const lead = (turn) => leadAfter([["n3 pauses"], turn], { situations, playing: 0 });
  assert.equal(lead(["n2 wins", "", true]), "n2 wins / Two servers lead.");
  assert.equal(lead(["n2 wins", "Nobody replied."]), "Two servers lead / n2 wins. Nobody replied.");
});

test("below a past violation stands only the part of its situation that is still true", () => {
  const verdicts = [{ name: "agreement", status: "violated", event: 0, time_us: 0 }];
  const lead = (later) => {
    const situations = [
      [0, "n1 is down. c1 waits."],
      [1, later],
    ];
    return leadAfter([["n3 restarts", "", true]], { situations, verdicts, event: 1, playing: 0 });
  };
  assert.equal(lead("n1 is down. c1 waits. c2 waits."), " / n1 is down. c1 waits.");
  assert.equal(lead("n1 is down."), " / n1 is down.");
  assert.equal(lead("All is well."), " / n3 restarts.");
});

test("at a violation, the headline says what the node does, or else which property breaks", () => {
  const turns = [["p2 receives a3's promise", "a2 reported v.", true, RANK.routine]];
  const options = { calm: false, verdicts: [{ name: "agreement", status: "violated", event: 0, time_us: 0 }] };
  assert.equal(leadAfter(turns, { ...options, says: () => ["p2 proposes w", ""] }), "p2 proposes w / a2 reported v.");
  assert.equal(leadAfter(turns, options), "“Agreement” is violated / p2 receives a3's promise. a2 reported v.");
});
