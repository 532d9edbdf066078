// A protocol's own clocks on the space-time diagram: on each arrow the stamp that it carries, beside each event the
// node's clock with the changed entries in bold, and a dotted lane while a message is held back.

import { valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { createCaptions } from "./time/captions.js";
import { fieldSteps, heldSpans, isVectorStamp, lackWords, quotedLine, stampEntries, stampText } from "./time/data.js";
/** @import { Painting } from "../spacetime/spacepaint.js" */
/** @import { Overlay } from "../spacetime/model.js" */
/** @import { Captions } from "./time/captions.js" */

/** @returns {Overlay} */
export function stampOverlay(spec) {
  const clocks = Object.values(spec.fields).some((names) => names.includes("clock"));
  return { paint: paintStamps, stampWords, key: `On an arrow: what the message carries.${clocks ? " Beside an event: the clock." : ""}` };
}

parts.stamps = {
  tabs: () => [],
  views: () => ({}),
  overlay: ({ spec }) => (spec.words?.stamps ? stampOverlay(spec) : null),
};

/** @type {Overlay["paint"]} */
function paintStamps(painting, flights, window) {
  const { d, colours } = painting;
  const { trace } = d;
  const { servers } = trace.spec;
  const captions = createCaptions(painting, flights, window);
  const held = heldSpans(trace).filter(({ node }) => d.lane(node) !== undefined);
  for (const span of held) paintHeld(painting, captions, span);
  for (const i of d.layout.events.within(window.low, window.high)) {
    const change = fieldSteps(trace).get(i);
    if (!change || change.before.clock === change.after.clock || trace.kind(i) === "start") continue;
    captions.beside([clockPieces(change.before.clock, change.after.clock, servers, colours)], d.at(i), change.node);
  }
  for (const { node, from, to, shown, lacks } of held) {
    const reason = lacks && !painting.look.asking ? [`needs ${lacks.needs}`, `from ${lacks.author}`] : [];
    captions.beside([[{ text: "held back", bold: true }], ...reason.map((text) => [{ text, fill: colours.ink2 }])], d.at(from), node);
    if (shown && held.find((span) => span.to === to).from === from) captions.beside([[{ text: "shown", bold: true }]], d.at(to) + 14, node);
  }
  for (const f of flights) {
    const { text, stamp } = trace.messages.payload(f.k) ?? {};
    const pieces = [{ text: text ? quotedLine(text) : "" }, { text: stampText(stamp, servers), code: true }].filter((piece) => piece.text);
    const short = pieces.length === 2 && pieces[1].text.length < 3;
    if (pieces.length) captions.onArrow(short ? [[pieces[0], { text: " " }, pieces[1]]] : pieces.map((piece) => [piece]), f);
  }
}

function clockPieces(before, after, servers, colours) {
  const old = stampEntries(before, servers);
  const piece = (text, bold = false) => ({ text, bold, code: true, fill: bold ? colours.ink : colours.ink2 });
  const entries = stampEntries(after, servers).flatMap((entry, at) => [piece(at ? ", " : ""), piece(valueText(entry), entry !== old[at])]);
  return isVectorStamp(after) ? [piece("["), ...entries, piece("]")] : entries;
}

/** @type {(painting: Painting, captions: Captions, held: {node: string, from: number, to: number | null}) => void} */
function paintHeld({ draw, d, colours, point, span }, captions, { node, from, to }) {
  const v = d.lane(node);
  const [first, last] = [Math.max(span[0], d.at(from)), Math.min(span[1], to === null ? Infinity : d.at(to))];
  if (first > last) return;
  draw.lines([[point(first, v), point(last, v)]], { strokeStyle: colours.ink, lineWidth: 4 }, [3, 3]);
  const [x, y] = point(d.at(from), v);
  draw.discs([[x, y]], 7, colours.bg, colours.ink, 1.5);
  draw.lines([-2, 2].map((dx) => [[x + dx, y - 3], [x + dx, y + 3]]), { strokeStyle: colours.ink, lineWidth: 1.6 });
  captions.reserve([x, y], 14);
}

/** What is painted at event `i`, in words. */
function stampWords(trace, i) {
  const { servers } = trace.spec;
  const k = trace.kind(i) === "deliver" ? trace.message(i) : trace.messageColumns.sentEvent.indexOf(i);
  const [stamp, clock] = [trace.messages.payload(k)?.stamp, fieldSteps(trace).get(i)?.after.clock].map((one) => stampText(one, servers));
  const held = heldSpans(trace).find(({ from }) => from === i);
  return [stamp && `The message carries ${stamp}.`, held ? `It is held back${lackWords(held.lacks, held.node)}.` : clock && `The clock is now ${clock}.`].filter(Boolean).join(" ");
}
