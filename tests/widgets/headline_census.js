// Each line of input is a run, and perhaps the condition of a step. Stands at each of its turns and situations, and prints
// the pairs of a headline and a line that do not belong together, and the microsecond at which the step ticks.
// The judge knows only the texts of the story, and not how a lab chooses among them.
import { stdin } from "node:process";
import { createInterface } from "node:readline";
import { followStep } from "../../dslab/widgets/static/lab/progress.js";
import { wordsAt } from "../../dslab/widgets/static/lab/telling.js";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";

const BOOKKEEPING = /^(\S+ (receives|hears from|takes a step)|\S+ (\S+ )?timer expires|Time passes)/;
const VERDICT = / is violated$| of the proof fails$/;
const WAYS = {
  playing: (cursor) => ({ playing: 1, telling: { cursor } }),
  paused: (cursor) => ({ playing: 0, telling: { cursor } }),
  stepped: () => ({ playing: 0, telling: null }),
};

const sentencesOf = (...texts) =>
  texts.flatMap((text) => (text ? text.split(/(?<=[.?!]”?) /) : [])).map((sentence) => sentence.replace(/\.$/, ""));

/** For each event, all that is said of it and of the situation that begins with it. */
function sentencesByEvent({ story, dead_end }, trace) {
  const said = new Map([["end", sentencesOf(...(dead_end ?? []))]]);
  const add = (event, ...texts) => said.set(event, [...(said.get(event) ?? []), ...sentencesOf(...texts)]);
  for (let event = 0; event < trace.n; event++) if (trace.says(event)) add(event, ...trace.says(event));
  for (const { event, headline, reason } of story.turns) add(event, headline, reason);
  for (const [event, situation] of story.situations) add(event, situation);
  return said;
}

/**
 * Names what is wrong with a pair, if anything. Under a red sentence or a verdict, the line must tell of one of the
 * `causes`: a violation's event, or a timer that expires together with it.
 */
function faultOf([headline, line], said, { event, causes, isViolation }) {
  const tellsCause = !headline || VERDICT.test(headline);
  const sentences = tellsCause ? sentencesOf(line) : sentencesOf(headline, line);
  if (headline && line?.startsWith(`${headline}.`)) return "repeated";
  const past = [...said].filter(([when]) => (tellsCause ? causes.includes(when) : when === "end" || when <= event));
  const hasSource = past.some(([, all]) => sentences.every((sentence) => all.includes(sentence)));
  if (line && !hasSource && !headline.startsWith("The run ")) return "mismatched";
  return isViolation && BOOKKEEPING.test(headline) ? "bare at a violation" : null;
}

function census({ spec, branches, chunks, id, condition }) {
  const decoded = Object.fromEntries(Object.entries(chunks).map(([name, text]) => [name, decodeChunk(text)]));
  const trace = assembleTrace(branches, decoded, id, spec);
  const branch = branches.find((item) => item.id === id);
  const end = { event: trace.n - 1, time_us: branch.until_us };
  const done = condition ? followStep(condition, spec)({ trace, branch, cursor: end }) : null;
  const found = { us: done?.us ?? null, moments: 0, faults: [] };
  if (!branch.story) return found;
  const said = sentencesByEvent(branch, trace);
  const failures = branch.verdicts.filter(({ status }) => status === "violated").map(({ event }) => event);

  function pairAt(event, time_us, way, calm) {
    const cursor = { branch: id, event, time_us };
    const store = { branch, trace, cursor, calm, hasTask: calm, autoSpeed: true, ...WAYS[way](cursor) };
    const words = wordsAt(store, spec);
    return words.lead ?? words.sentence;
  }

  const { turns, situations } = branch.story;
  const expireTogether = (a, b) => trace.time(a) === trace.time(b) && [a, b].every((i) => trace.kind(i) === "timer");
  const causes = turns.map(({ event }) => event).filter((a) => failures.some((b) => a === b || expireTogether(a, b)));
  for (const event of new Set([...turns.map((turn) => turn.event), ...situations.map(([since]) => since), end.event])) {
    if (event < 0) continue;
    found.moments++;
    const moment = { event, causes: causes.filter((each) => each <= event), isViolation: failures.includes(event) };
    for (const way of Object.keys(WAYS)) {
      for (const calm of [true, false]) {
        const pair = pairAt(event, trace.time(event), way, calm);
        const fault = faultOf(pair, said, moment);
        if (fault) found.faults.push(`${fault}, ${way}, event ${event}: ${pair.join(" / ")}`);
      }
    }
  }
  const [headline, line] = done ? pairAt(trace.eventAt(done.us), done.us, "paused", true) : [];
  if (BOOKKEEPING.test(headline) && !line) found.faults.push(`bare at the end of a step: ${headline}`);
  return found;
}

for await (const line of createInterface({ input: stdin })) console.log(JSON.stringify(census(JSON.parse(line))));
