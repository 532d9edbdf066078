// The protocol insets: the ballots of Paxos and Multi-Paxos, the phases of PBFT. Tables that follow the cursor.

import { h, listText, markup, roundel, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { contestedSubject, tintClasses, valueTint } from "../stage/tints.js";
import { cutToLetters } from "../stage/values.js";
import { goTo, insetTable, insetView, meter, mono, roleWords, rowHead, unseen } from "./insetpieces.js";
import { ballotModel, ballotSentence, insetsOf, phaseModel, slotModel, SLOT_STATES } from "./insetdata.js";
import { entryBox } from "./log/cells.js";

const COLUMNS = { wide: 5, small: 3 };       // ballots in view
const MOST_SLOTS = 40;                               // the newest; what has no room is scrolled to
const STRIP = { wide: 14, small: 7 };       // sequence numbers to choose from
const PIP_WORDS = { accepted: "accepted", promised: "promised, may accept", open: "may accept", closed: "promised a later one" };
const INSET_NAMES = { ballots: "Ballots", phases: "Phases" };

parts.insets = { tabs: insetTabs, views: createInsets };

/** The tabs of the insets that this system has: [[id, name], ...]. */
export function insetTabs(spec) {
  return insetsOf(spec).map((id) => [id, INSET_NAMES[id]]);
}

/** The views behind those tabs, by id. */
export function createInsets(ctx) {
  const make = { ballots: createBallotsView, phases: createPhasesView };
  return Object.fromEntries(insetsOf(ctx.spec).map((id) => [id, make[id](ctx)]));
}

// Where values have colours, ballots have none.
function ballotMark({ doc, spec }, ballot) {
  if (!ballot) return h(doc, "span", { class: "ds-quiet" }, "none");
  return h(doc, "span", { class: "ds-ballot" }, roundel(doc, ballot.counter, spec.tints ? 0 : ballot.counter), ballot.by && h(doc, "small", {}, `.${ballot.by}`));
}

function valueMark({ doc, store }, text) {
  const tint = valueTint(store.trace, text);
  return tint ? h(doc, "span", { class: `ds-version is-newest ${tintClasses(tint)}` }, mono(doc, text)) : mono(doc, text);
}

// ---- Paxos --------------------------------------------------------------------------------------------------------

/** Ballots of single-decree Paxos, slots of Multi-Paxos; whichever the nodes show. */
export function createBallotsView(ctx) {
  const { doc, store, spec } = ctx;
  const most = () => COLUMNS[store.layout] ?? COLUMNS.wide;

  function read(frame) {
    const single = ballotModel(store.trace, frame, spec);
    if (store.asking) single.ballots = single.ballots.map((row) => ({ ...row, chosen: null, dead: false }));
    return { single, multi: slotModel(frame, spec) };
  }

  function draw({ single, multi }, frame, fewer = 0) {
    const said = single.acceptors.length ? ballotSentence(single) : null;
    return [
      [single.acceptors.length > 0 && acceptorTable(single, frame, Math.max(2, most() - fewer)), single.acceptors.length > 0 && single.proposers.length > 0 && proposerTable(single, frame),
        single.acceptors.length > 0 && pipKey(), multi.rows.length > 0 && slotTable(multi, frame)],
      said ? [h(doc, said.wrong ? "b" : "span", { class: said.wrong ? "ds-wrong" : null }, markup(doc, said.text)), " ", said.event !== undefined && goTo(ctx, said.event)] : [],
    ];
  }

  // The newest ballots, and the first one that chose.
  function inView(ballots, count) {
    const last = ballots.slice(-count);
    const chosen = ballots.find((row) => row.chosen);
    return chosen && !last.includes(chosen) ? [chosen, ...last.slice(1)] : last;
  }

  function acceptorTable(model, frame, count) {
    const columns = inView(model.ballots, count);
    const hidden = model.ballots.length - columns.length;
    const foot = columns.length > 0 && [
      h(doc, "tr", {}, h(doc, "th", { scope: "row", colspan: 3 }, "value"), columns.map(({ values, value }) => h(doc, "td", { class: values.length > 1 ? "ds-conflict" : null }, value !== null && valueMark(ctx, values.join(" / "))))),
      h(doc, "tr", {}, h(doc, "th", { scope: "row", colspan: 3 }, "accepted by"), columns.map((row) => h(doc, "td", {}, votes(row, model)))),
    ];
    return insetTable(doc, `Acceptors${hidden ? `, ${hidden} other ${hidden === 1 ? "ballot" : "ballots"} not shown` : ""}`,
      ["acceptor", "promised", "accepted", ...columns.map(({ ballot, chosen }) => h(doc, "th", { scope: "col", class: chosen ? "is-chosen" : null }, unseen(doc, "ballot "), ballotMark(ctx, ballot)))],
      model.acceptors.map((acceptor, i) => h(doc, "tr", { class: acceptor.status === "crashed" ? "is-down" : null }, rowHead(ctx, frame.nodes.get(acceptor.id), frame),
        h(doc, "td", {}, ballotMark(ctx, acceptor.promised)),
        h(doc, "td", {}, acceptor.accepted ? [ballotMark(ctx, acceptor.accepted), h(doc, "span", { class: "ds-accepted-value" }, " ", valueMark(ctx, valueText(acceptor.value)))] : ballotMark(ctx, null)),
        columns.map((row) => pipCell(row.marks[i], row)))), foot, "ds-acceptors");
  }

  function pipCell({ state }, { chosen }) {
    return h(doc, "td", { class: `ds-pip-cell${chosen ? " is-chosen" : ""}` }, h(doc, "i", { class: `ds-vote is-${state}`, "aria-hidden": "true" }), unseen(doc, PIP_WORDS[state]));
  }

  function votes({ count, chosen, dead }, { acceptors }) {
    const told = `${count} of ${acceptors.length}`;
    if (chosen) return h(doc, "b", { class: "ds-chosen-word" }, ctx.icon("check"), "chosen", unseen(doc, ` by ${told}`));
    return h(doc, "span", { class: dead ? "ds-dead" : null }, told, dead && unseen(doc, ", can no longer be chosen"));
  }

  function proposerTable(model, frame) {
    const need = store.asking ? null : model.need;
    return insetTable(doc, "Proposers", ["proposer", "ballot", "phase", "answers", "value"], model.proposers.map((item) => {
      const count = item.pips.filter(({ state }) => state === "granted").length;
      return h(doc, "tr", { class: item.status === "crashed" ? "is-down" : null }, rowHead(ctx, frame.nodes.get(item.id), frame), h(doc, "td", {}, ballotMark(ctx, item.ballot)),
        h(doc, "td", {}, item.phase),
        h(doc, "td", {}, item.phase === "prepare" || item.phase === "accept" ? meter(doc, { pips: item.pips.map(({ state }) => state), count, need, of: item.pips.length, word: "quorum" }) : ""),
        h(doc, "td", {}, item.value !== null && valueMark(ctx, valueText(item.value)),
          item.value !== null && item.wish !== null && valueText(item.wish) !== valueText(item.value) && h(doc, "small", { class: "ds-bound" }, "instead of ", mono(doc, valueText(item.wish))),
          item.bound && h(doc, "small", { class: "ds-bound" }, store.asking ? "heard " : "highest so far: ", ballotMark(ctx, item.bound.ballot), " ", mono(doc, valueText(item.bound.value)), ` from ${item.bound.from}`)));
    }), null, "ds-proposers");
  }

  function pipKey() {
    return h(doc, "p", { class: "ds-log-key", "aria-hidden": "true" }, ["accepted", "promised", "open", "closed"].map((state) => h(doc, "span", {}, h(doc, "i", { class: `ds-vote is-${state}` }), state === "promised" ? state : PIP_WORDS[state])));
  }

  function slotTable({ rows, columns, need, n }, frame) {
    const shown = columns.slice(-MOST_SLOTS);
    const hidden = columns.length - shown.length;
    return insetTable(doc, `Slots${hidden ? `, ${hidden} earlier not shown` : ""}`, ["node", "ballot", ...shown.map(({ number }) => h(doc, "th", { scope: "col" }, unseen(doc, "slot "), String(number)))],
      rows.map((row) => h(doc, "tr", { class: row.status === "crashed" ? "is-down" : null }, rowHead(ctx, frame.nodes.get(row.id), frame), h(doc, "td", {}, ballotMark(ctx, row.ballot)),
        shown.map(({ number }) => h(doc, "td", {}, slotCell(row.slots.get(number)))))),
      shown.length > 0 && h(doc, "tr", {}, h(doc, "th", { scope: "row" }, "same at"), h(doc, "td", {}), shown.map(({ count, chosen }) => h(doc, "td", {}, count >= need && !store.asking ? h(doc, "b", {}, `${count} of ${n}`, unseen(doc, ", a quorum")) : `${count} of ${n}`,
        chosen.length > 1 && !store.asking && h(doc, "b", { class: "ds-wrong" }, " conflict")))), "ds-slots");
  }

  function slotCell(slot) {
    if (!slot) return "";
    const conflicting = slot.conflicting && !store.asking;
    const words = [slot.ballot && `, ballot ${slot.ballot.text}`, slot.chosen ? ", chosen" : !store.asking && ", not chosen", conflicting && ", in conflict"].filter(Boolean).join("");
    const look = slot.chosen ? "ds-committed" : store.asking ? "ds-stored" : "ds-uncommitted";
    return [entryBox(doc, { term: slot.ballot?.counter, command: slot.text }, ["ds-slot-entry", look, conflicting && "ds-conflicting"]), unseen(doc, `${slot.text}${words}`)];
  }

  return insetView(ctx, "ds-ballots", read, draw);
}

// ---- PBFT ---------------------------------------------------------------------------------------------------------

/** Replicas by phase for one sequence number, with conflicting digests in halves of their own. */
export function createPhasesView(ctx) {
  const { doc, store, spec } = ctx;
  let wanted = null;                     // null follows a broken property, a conflict, or else the newest
  let followed = null;
  const strip = h(doc, "div", { class: "ds-strip", role: "group", "aria-label": "Sequence number" });
  const view = insetView(ctx, "ds-phases", (frame) => phaseModel(frame, spec, wanted, contestedSubject(store, frame)), draw);
  const tinted = (digest) => tintClasses(valueTint(store.trace, digest));
  view.el.prepend(strip);
  strip.addEventListener("keydown", (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity }[event.key];
    const all = [...strip.querySelectorAll("[data-slot]")];
    const at = all.indexOf(event.target);
    if (!step || at < 0) return;
    event.preventDefault();
    event.stopPropagation();
    const next = all[Math.max(0, Math.min(all.length - 1, at + step))];
    choose(Number(next.dataset.slot));
  });

  function choose(number) {
    wanted = number === followed ? null : number;
    view.redraw();
    strip.querySelector("[aria-pressed=true]")?.focus();
    ctx.say(`Sequence number ${number}.`);
  }

  function draw(model, frame) {
    followed = model.followed;
    drawStrip(model);
    const empty = model.rows.some(({ low }) => low > 0) ? "No log contains a request after its checkpoint." : "No log contains a request with a sequence number.";
    if (model.number === null) return [[table(model, frame)], [h(doc, "span", { class: "ds-quiet" }, empty)]];
    return [[table(model, frame), digestKey(model)], sentence(model)];
  }

  function drawStrip(model) {
    const { sequences, number, rows } = model;
    const focused = strip.contains(strip.getRootNode().activeElement);
    const at = sequences.findIndex((item) => item.number === number);
    const most = STRIP[store.layout] ?? STRIP.wide;
    const first = Math.max(0, Math.min(sequences.length - most, at - Math.floor(most / 2)));
    const shown = sequences.slice(first, first + most);
    const marks = marksText(rows);
    strip.replaceChildren(...shown.map((item) => h(doc, "button", {
      class: `ds-seq is-rank${item.rank}`, type: "button", "data-slot": item.number, "aria-pressed": String(item.number === number), tabindex: item.number === number ? 0 : -1,
      "aria-label": `sequence number ${item.number}, ${SLOT_STATES[item.rank] || "begun"} at ${item.by}`, onclick: () => choose(item.number),
    }, String(item.number), item.rank === 4 && ctx.icon("check"))),
    number === null ? "" : h(doc, "span", { class: "ds-quiet", "aria-hidden": "true" }, sizes(model)), marks && h(doc, "span", { class: "ds-quiet" }, marks));
    if (focused) strip.querySelector("[aria-pressed=true]")?.focus({ preventScroll: true });
  }

  function marksText(rows) {
    const known = rows.filter(({ low, status }) => low !== null && status !== "crashed");
    if (!known.some(({ low }) => low > 0)) return "";
    const range = (values) => (Math.min(...values) === Math.max(...values) ? String(values[0]) : `${Math.min(...values)}–${Math.max(...values)}`);
    const highs = known.map(({ high }) => high).filter((high) => high !== null);
    return `checkpoint at number ${range(known.map(({ low }) => low))}${highs.length ? `, room up to ${range(highs)}` : ""}`;
  }

  function sizes({ n, faulty, need }) {
    return `${n} replicas${store.asking ? "." : `, ${faulty} may be faulty, ${need} form a quorum`}`;
  }

  function table(model, frame) {
    return insetTable(doc, model.number === null ? "Replicas" : `Number ${model.number}: ${sizes(model)}`,
      [model.number === null ? "replica" : `number ${model.number}`, "pre-prepare", "prepare", "commit", "executed"],
      model.rows.map((row) => h(doc, "tr", { class: row.status === "crashed" ? "is-down" : null },
        rowHead(ctx, frame.nodes.get(row.id), frame, [row.primary && primaryWords(row, model), row.traitor && "faulty"].filter(Boolean).join(", ")),
        h(doc, "td", {}, row.digest && h(doc, "span", { class: `ds-digest ${tinted(row.digest.digest)}` }, h(doc, "i", { class: `ds-sg is-granted is-look${row.digest.look}`, "aria-hidden": "true" }), row.digest.letter, row.command !== null && mono(doc, cutToLetters(valueText(row.command), 8)))),
        h(doc, "td", {}, halves(row.prepares, model)), h(doc, "td", {}, halves(row.commits, model)),
        h(doc, "td", {}, row.rank === 4 ? [ctx.icon("check"), unseen(doc, "executed")] : row.executed && "earlier"))));
  }

  function primaryWords(row, { rows }) {
    const replaced = rows.some((other) => other.primary && !other.changing && other.view > row.view);
    return replaced && row.status !== "crashed" ? "old primary" : roleWords(row, row.changing ? "next primary" : "primary");
  }

  function halves(sides, model) {
    const split = model.digests.length > 1;
    return h(doc, "div", { class: split ? "ds-halves is-split" : "ds-halves" }, sides.map((side) => h(doc, "span", { class: tinted(side.digest) }, split && h(doc, "b", {}, side.letter),
      meter(doc, { pips: model.rows.map(({ id }) => (side.voters.includes(id) ? "granted" : "pending")), count: side.count, need: store.asking ? null : model.need, of: model.n, look: side.look }))));
  }

  function digestKey({ digests }) {
    return h(doc, "p", { class: "ds-log-key" }, digests.map(({ digest, letter, look }) => h(doc, "span", { class: tinted(digest) }, h(doc, "i", { class: `ds-sg is-granted is-look${look}`, "aria-hidden": "true" }), `${letter}: `, mono(doc, digest))));
  }

  function sentence({ digests, rows, need, faulty, number, n }) {
    const split = digests.length > 1;
    const done = digests.map(({ digest, letter }) => [letter, rows.filter((row) => row.digest?.digest === digest && row.rank >= 3)]).filter(([, ids]) => ids.length);
    if (done.length > 1) return [h(doc, "b", { class: "ds-wrong" }, `Two different requests were committed as number ${number}: ${done.map(([letter, at]) => `${letter} at ${at.map(({ id }) => id).join(", ")}`).join("; ")}.`)];
    if (!split) return [];
    const overlap = 2 * need - n > faulty ? `If at most ${faulty} ${faulty === 1 ? "is" : "are"} faulty, any two groups of ${need} share a correct replica.` : `Two groups of ${need} may have no correct replica in common.`;
    return [`The replicas were told different things: ${listText(digests.map(({ letter }) => letter))}. ${overlap}`];
  }

  return view;
}
