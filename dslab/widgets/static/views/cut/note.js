// The verdict on the reader's cut through a run of banks, and the buttons that move it.

import { h } from "../../shared/format.js";
import { recordedCut } from "./money.js";
import { checkpointsOf, isSameCut, lastCheckpoints, rollBackFully, rollBackOnce } from "./rollback.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { Overlay } from "../../spacetime/model.js" */

function orphanWords({ messages }, k) {
  return `${messages.to(k)} has received ${messages.payload(k).amount}, which ${messages.from(k)} has not sent yet.`;
}

/**
 * @param {Context} ctx
 * @returns {Overlay["cutNote"]}
 */
export function createBankCutNote({ doc, store }) {
  /** @type {ReturnType<typeof rollBackOnce> & {trace: any}} The step that led to the cut on show, if one did. */
  let taken = null;

  /** A headline and its reason; `step` is the next step back. */
  function verdict(counts, checkpoints, step) {
    const { trace } = store;
    if (step) return ["Not consistent.", orphanWords(trace, step.orphan)];
    if (checkpoints && isSameCut(counts, rollBackFully(trace, lastCheckpoints(checkpoints), checkpoints))) {
      return ["The recovery line.", "No later cut of checkpoints is consistent."];
    }
    const markers = trace.messageColumns.type.includes("Marker") ? " Markers do not count." : "";
    const plain = `No transfer is an orphan.${markers}${checkpoints ? " A square is a checkpoint." : ""}`;
    return ["A consistent cut.", taken && !checkpoints ? "No later cut inside yours is consistent." : plain];
  }

  function stepWords(checkpoints) {
    if (!checkpoints) return `${taken.node} rolled back to before receiving ${store.trace.messages.payload(taken.orphan).amount}.`;
    return `${taken.node} rolled back to ${taken.counts.get(taken.node) === 1 ? "its start" : "a checkpoint"}.`;
  }

  return (cut, button) => {
    const { trace } = store;
    if (taken && !(taken.trace === trace && isSameCut(taken.counts, cut.counts))) taken = null;
    const checkpoints = checkpointsOf(trace);
    const recorded = recordedCut(trace).counts;
    const step = rollBackOnce(trace, cut.counts, checkpoints);
    const [headline, reason] = verdict(cut.counts, checkpoints, step);
    const origin = taken ? stepWords(checkpoints) : isSameCut(recorded, cut.counts) ? "The banks recorded their balances here." : "";
    function rollBack() {
      if (!step) return;
      taken = { ...step, trace };
      cut.moveTo(new Map([[step.node, step.counts.get(step.node)]]));
    }
    return {
      words: [h(doc, "p", {}, h(doc, "b", { class: step ? "ds-danger-text" : null }, `${headline} `), `${origin} ${reason}`.trim())],
      buttons: [
        trace.spec.servers.every((id) => recorded.has(id)) && button("Recorded cut", () => cut.moveTo(recorded)),
        checkpoints && button("Last checkpoints", () => cut.moveTo(lastCheckpoints(checkpoints))),
        button("Roll back", rollBack, { "aria-disabled": step ? null : "true" }),
      ].filter(Boolean),
    };
  };
}
