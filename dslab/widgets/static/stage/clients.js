// The words beside a client of the cluster diagram: what it has asked for, and what it got.

import { valueText } from "../shared/format.js";
import { operationOutcome } from "../shared/operations.js";
import { boldCaptionWidth, cutToWidth, captionWidth } from "./labelboxes.js";
/** @import { Operation } from "../shared/operations.js" */
/** @import { CaptionRow } from "./types.js" */

/**
 * The operations that get one of `rows` rows, in their order: each client's present one, then the newest others.
 * @param {Operation[]} operations
 */
export function listedOperations(operations, rows) {
  const present = new Map(operations.filter(({ status }) => status !== "queued").map((operation) => [operation.client, operation]));
  const newest = [...operations].reverse();
  const latest = newest.filter((operation) => present.get(operation.client) === operation);
  const ranked = [...new Set([...latest.filter(({ status }) => status === "waiting"), ...latest, ...newest])].slice(0, rows);
  return operations.filter((operation) => ranked.includes(operation));
}

/** Command and outcome within a width. A reply may be an error, so it is cut last. A number is never cut in two. */
export function clientListRow(operation, width) {
  const { client, status } = operation;
  const fits = (command, outcome) => captionWidth(`${command} `) + boldCaptionWidth(outcome) <= width;
  let command = valueText(operation.command).slice(0, 60);
  let outcome = operationOutcome(operation).slice(0, 60);
  const shortenCommand = (least) => {
    while (command.length > least && !fits(command, outcome)) command = `${command.slice(0, -2)}…`;
  };
  shortenCommand(8);
  while (/^→ ../u.test(outcome) && !fits(command, outcome)) outcome = outcome.replace(/([\d.]+|.).$/su, "…");
  shortenCommand(2);
  return { client, command, outcome, status };
}

/**
 * The latest requests of one client in at most `most` rows. If the present one is too long for a row, it takes two.
 * @param {Operation[]} operations
 * @returns {CaptionRow[]}
 */
export function requestRows(operations, width, most) {
  const [present] = listedOperations(operations, Math.min(1, most));
  if (!present) return [];
  const whole = clientListRow(present, Infinity);
  const wraps = most > 1 && captionWidth(`${whole.command} `) + boldCaptionWidth(whole.outcome) > width;
  const row = (text, outcome, status) => ({
    text, klass: "", width: captionWidth(text) + boldCaptionWidth(outcome), outcome: { text: outcome, klass: status === "done" ? "ds-b" : "ds-s" },
  });
  return listedOperations(operations, wraps ? most - 1 : most).flatMap((operation) => {
    if (wraps && operation === present) {
      // A result that needs its whole row leaves the arrow behind the command.
      const [first, result] = [`${whole.command} →`, whole.outcome.replace(/^→ /, "")];
      const isTight = boldCaptionWidth(whole.outcome) > width && boldCaptionWidth(result) <= width + 4 && captionWidth(first) <= width;
      if (isTight && result !== whole.outcome) return [row(first, "", present.status), row("", result, present.status)];
      const { outcome } = clientListRow({ ...present, command: "" }, width);
      return [row(cutToWidth(whole.command, width), "", present.status), row("", cutToWidth(outcome, width, boldCaptionWidth), present.status)];
    }
    const { command, outcome, status } = clientListRow(operation, width);
    // An earlier request is not worth a row in which its result is cut.
    if (wraps && outcome !== operationOutcome(operation)) return [];
    return [row(`${command} `, outcome, status)];
  }).filter((made) => made.width <= width + 4);
}
