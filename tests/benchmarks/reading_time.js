// Plays the labs that reading_time.py has written to a file, and prints the figures. The method is described there.
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { plainText } from "../../dslab/widgets/static/shared/format.js";
import { openPlayer } from "../js/player-fixture.js";

const FRAME_S = 0.02;
const neededSeconds = (text) => Math.max(1.5, plainText(text).trim().split(/\s+/).length / 3);
const rounded = (number) => Number(number?.toFixed(2));
const quantile = (values, share) => rounded(values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1]);
const spread = (values) => ({ median: quantile(values, 0.5), p90: quantile(values, 0.9), most: quantile(values, 1) });

function tally(answers) {
  const count = answers.filter(Boolean).length;
  return `${count} of ${answers.length} (${rounded((100 * count) / (answers.length || 1))}%)`;
}

/** For each thing that `inSight(frame)` lists, its longest stay in seconds. */
function longestStays(frames, inSight) {
  const longest = new Map();
  let stays = new Map();
  for (const frame of frames) {
    stays = new Map(
      inSight(frame)
        .filter(Boolean)
        .map((thing) => [thing, (stays.get(thing) ?? 0) + 1]),
    );
    for (const [thing, count] of stays) longest.set(thing, Math.max(longest.get(thing) ?? 0, count * FRAME_S));
  }
  for (const thing of stays.keys()) longest.set(thing, Infinity);
  return longest;
}

function playToEnd({ playback, watch }) {
  let frames = [];
  while (!playback.atEnd()) {
    playback.play(1);
    frames = frames.concat(watch().slice(1)); // the first frame takes no time
  }
  return frames;
}

function secondsToEffects({ store, act, watch }) {
  const { trace, branch } = store;
  const turns = new Set(branch.story.turns.map(({ event }) => event));
  const isEffect = (event) => trace.says(event) || turns.has(event) || trace.kind(event) === "drop";
  return ["crash", "partition", "invoke"].flatMap((kind) => {
    const event = trace.events.kind.indexOf(kind);
    const effect = trace.events.time.findIndex((us, later) => us > trace.time(event) && isEffect(later));
    if (event < 0 || effect < 0) return [];
    act(event);
    let frames = 0;
    while (store.playing && store.cursor.event < effect) frames += watch(1).length;
    return [frames * FRAME_S];
  });
}

function measure({ name, state }) {
  const player = openPlayer(state, { frameMs: 1000 * FRAME_S });
  const {
    branch: { story },
    cursor: opening,
    autoSpeed,
  } = player.store;
  const frames = playToEnd(player);
  const turns = story.turns.filter(({ event }) => event > opening.event);
  const situations = story.situations.filter(([event, text]) => text && event > opening.event);
  const asHeading = longestStays(frames, ({ heading }) => [heading]);
  const anywhere = longestStays(frames, ({ heading, list }) => [heading, ...list]);
  const situationOf = ({ situation, event }) => situation && situations.findLast(([from]) => from <= event);
  const asSituation = longestStays(frames, (frame) => [situationOf(frame)]);
  const timeOf = (turn) => (turn ? player.store.trace.time(turn.event) : -1);
  const explained = turns.filter(({ reason }) => reason);
  return {
    name,
    autoSpeed,
    turns,
    asHeading,
    seconds: rounded(frames.length * FRAME_S),
    headlines: turns.map((turn) => anywhere.get(turn) >= neededSeconds(turn.headline)),
    reasons: explained.map((turn) => asHeading.get(turn) >= neededSeconds(turn.reason)),
    whole: explained.map((turn) => asHeading.get(turn) >= neededSeconds(`${turn.headline} ${turn.reason}`)),
    situations: [...asSituation].map(([[, text], seconds]) => seconds >= neededSeconds(text)),
    blank: situations.map((situation) => !asSituation.has(situation)),
    headings: turns.map((turn) => asHeading.get(turn)).filter(Number.isFinite),
    slow: frames.slice(1).map(({ us }, i) => us - frames[i].us < (FRAME_S * 1e6) / 2000),
    disordered: frames.some(({ heading, list }) => list.some(({ event }) => event > heading?.event)),
    late: frames.map(({ heading, event }) => timeOf(turns.findLast((turn) => turn.event <= event)) > timeOf(heading)),
    effects: secondsToEffects(player),
  };
}

function figures(labs) {
  const all = (...names) => names.flatMap((name) => labs.flatMap((lab) => lab[name]));
  return {
    labs: labs.length,
    readable: {
      sentences: tally(all("headlines", "reasons", "situations")),
      headlines: tally(all("headlines")),
      reasons: tally(all("reasons")),
      situations: tally(all("situations")),
      whole_headings: tally(all("whole")),
    },
    situations_left_blank: tally(all("blank")),
    median_heading_seconds: quantile(all("headings"), 0.5),
    labs_with_a_heading_older_than_the_list: tally(all("disordered")),
    frames_with_a_heading_older_than_the_picture: tally(all("late")),
    run_seconds: spread(all("seconds")),
    frames_slower_than_a_2000th: tally(all("slow")),
    first_effect_seconds: { ...spread(all("effects")), within_one: tally(all("effects").map((s) => s <= 1)) },
  };
}

function printLab({ name, seconds, autoSpeed, turns, headlines, reasons, situations }) {
  const unread = [...headlines, ...reasons, ...situations].filter((isRead) => !isRead).length;
  const counts = `${turns.length} turns, ${turns.filter(({ major }) => major).length} major, ${reasons.length} reasons`;
  console.log(`${seconds} s${autoSpeed ? "" : " (fixed speed)"}, ${counts}, ${unread} unreadable: ${name}`);
}

function printStory(lab) {
  printLab(lab);
  for (const turn of lab.turns) {
    const seconds = (lab.asHeading.get(turn) ?? 0).toFixed(1).padStart(8);
    console.log(`${seconds} ${turn.major ? "*" : " "} ${turn.headline}. ${turn.reason}`);
  }
}

const [path, option, wanted = ""] = argv.slice(2);
const opened = readFileSync(path, "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));
const measured = opened
  .filter(({ name }) => name.includes(wanted))
  .map(measure)
  .filter(({ seconds }) => seconds > 0);
if (option === "--labs") measured.toSorted((a, b) => b.seconds - a.seconds).forEach(printLab);
else if (option === "--story") measured.forEach(printStory);
else {
  const [twoSides, ...labs] = measured;
  const auto = figures(labs.filter(({ autoSpeed }) => autoSpeed));
  console.log(JSON.stringify({ ...figures(labs), two_sides_seconds: twoSides.seconds, at_speed_auto: auto }, null, 2));
}
