// Where a presenter's remote stops in a run.

const FEWEST_PRESSES = 3, MOST_PRESSES = 10;

/** The times of sentences, those first whose kind is rare in the run: one crash before ten writes. Then the later ones. */
function rarestFirst(captions) {
  const kindOf = ({ headline }) => headline.replace(/`.*`|\d+/g, "").split(" ", 3).join(" ");
  const counts = new Map();
  for (const kind of captions.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return captions.toSorted((a, b) => counts.get(kindOf(a)) - counts.get(kindOf(b)) || b.at - a.at).map(({ at }) => at);
}

/** Times after 0, in order, up to the end: where a promise breaks, and as many new sentences as a talk has room for. */
export function chartMoments({ until, at, stops, captions = [], counts_steps }) {
  const inRun = (times) => [...new Set(times)].filter((time) => time > 0 && time <= until);
  const changes = (of) => captions.filter((caption, i) => i && of(caption) !== of(captions[i - 1]));
  const needed = inRun([at, until, ...changes(({ chips }) => chips.filter(({ holds }) => !holds).length).map((caption) => caption.at)]);
  const others = inRun(counts_steps ? stops : rarestFirst(changes(({ headline }) => headline))).filter((time) => !needed.includes(time));
  const room = Math.min(others.length, MOST_PRESSES - needed.length);
  const chosen = [...needed, ...Array.from({ length: room }, (_, i) => others[counts_steps ? Math.floor(((i + 0.5) * others.length) / room) : i])];
  if (chosen.length < FEWEST_PRESSES && !counts_steps) chosen.push(until / 3, (2 * until) / 3);
  return inRun(chosen).sort((a, b) => a - b);
}

/** What the timeline marks: the main moments that have a sentence of their own, and where a promise breaks. */
export function chartMarks(chart) {
  const { captions = [] } = chart;
  const brokenIn = (caption) => caption.chips.filter(({ holds }) => !holds).length;
  return chartMoments(chart).flatMap((at) => {
    const i = captions.findLastIndex((caption) => caption.at === at);
    return i > 0 ? [{ at, broken: brokenIn(captions[i]) > brokenIn(captions[i - 1]) }] : [];
  });
}
