// The column beside the source code: variables and attributes, and lists of moments to go to.

import { clockText, h } from "../shared/format.js";
import { stateWriteText } from "./listing.js";
import { codeElements, codePlaceText } from "./pieces.js";
/** @import { Moves } from "./pieces.js" */

const SHORT_WAS = 20;      // characters; a longer old value is only in the tooltip

/** @param {Document} doc @param {Moves} moves */
export function codeVariables(doc, shown, step, moves) {
  const { div, button } = codeElements(doc);
  const section = (title, rows) => (rows.length ? [div("label", title), ...rows] : []);
  const changed = ({ before, after }) => before !== after;

  function attributeRow(attribute) {
    const { name, path, before, after, unread } = attribute;
    const was = changed(attribute) && before != null ? `was ${before}` : "";
    return button(changed(attribute) ? "value is-changed" : "value", {
      key: `attribute ${name}`, "data-name": name, title: `${after}\n${was}\nGo to the last write to ${name}`, onclick: () => moves.writes(name, path, shown.last),
    }, h(doc, "span", {}, h(doc, "b", {}, name), ` ${after} `, was.length <= SHORT_WAS && h(doc, "small", {}, was), " ", unread && h(doc, "em", {}, "never read")));
  }

  function variableRow([name, value]) {
    return button("value", { key: `variable ${name}`, "data-variable": name, title: `${value}\nGo to where ${name} got this value`, onclick: () => moves.assignment(name) },
      h(doc, "span", {}, h(doc, "b", {}, name), " ", value === shown.message ? h(doc, "small", {}, "the message") : value));
  }

  const callerRow = (link) => button("value", { key: `caller ${link.step}`, onclick: () => moves.follow(link) }, h(doc, "u", {}, codePlaceText(link)));
  const messageRow = () => (shown.cause
    ? button("value", { key: "message", title: `${shown.message}\nGo to the line that sent it`, onclick: () => moves.follow(shown.cause) }, h(doc, "span", {}, shown.message))
    : div("value", shown.message));

  return [
    ...section("Message", shown.message ? [messageRow()] : []),
    ...section("Variables after this line", Object.entries(step.variables).map(variableRow)),
    ...section("Called from", step.stack.toReversed().map(callerRow)),
    ...section(`${shown.node} after this event`, [...shown.attributes.filter(changed), ...shown.attributes.filter((other) => !changed(other))].map(attributeRow)),
  ];
}

/** One page of writes, of a line's events or of printed lines. @param {Document} doc @param {Moves} moves */
export function codeMoments(doc, page, step, trace, moves) {
  const { title, empty, moments, earlier, later } = page;
  const { div, button, iconButton } = codeElements(doc);
  const pager = (first, text) => first != null && button("value", { key: text, onclick: () => moves.turnList(first) }, h(doc, "u", {}, text));

  function momentRow(moment, i) {
    const text = moment.write ? stateWriteText(moment.write) : moment.text;
    return button("moment", { key: `moment ${i}`, title: text, "aria-current": moment.step === step?.id && "true", onclick: () => moves.follow(moment) },
      h(doc, "span", {}, h(doc, "u", {}, moment.write ? codePlaceText(moment) : `${moment.node}, event ${moment.event + 1}`), h(doc, "small", {}, `${clockText(trace.time(moment.event))} s`)),
      text && h(doc, "span", {}, text));
  }

  return [
    div("label", h(doc, "b", {}, title), iconButton("Close this list", "×", moves.closeList)),
    !moments.length && div("remark", empty), pager(earlier, "Show the page before"), ...moments.map(momentRow), pager(later, "Show the next page"),
  ].filter(Boolean);
}
