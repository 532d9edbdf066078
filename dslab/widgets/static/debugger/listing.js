// Source code in the tab Code. Under each line that ran stands what it read, wrote, sent and printed.

import { countText, h } from "../shared/format.js";
import { codeElements } from "./pieces.js";
/** @import { Moves } from "./pieces.js" */

const PYTHON_TOKEN = /(#.*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\b(?:and|as|assert|break|class|continue|def|del|elif|else|except|finally|for|from|if|import|in|is|lambda|not|or|pass|raise|return|try|while|with|yield|None|True|False)\b)/;
const EFFECTS_UNDER_LINE = 4;
const SHORT_OLD_VALUE = 12;      // characters

function pythonTokens(doc, line) {
  return line.split(PYTHON_TOKEN).map((token, i) => {
    if (i % 2 === 0) return token;
    if (token.startsWith("#")) return h(doc, "span", { class: "is-comment" }, token);
    return h(doc, "span", { class: /^\w/.test(token) ? "is-keyword" : "is-string" }, token);
  });
}

export function stateWriteText({ name, before, after }) {
  if (after == null) return `${name} is deleted`;
  if (before === after) return `${name} stays ${after}`;
  return before == null || before.length > SHORT_OLD_VALUE ? `${name} = ${after}` : `${name} ${before} → ${after}`;
}

/**
 * @param {Document} doc
 * @param {any[]} blocks functions or whole files
 * @param {{steps: any[], step: any, listed: any}} at the event's steps, the current one, and the question of the open list
 * @param {Moves} moves
 */
export function codeListing(doc, blocks, { steps, step, listed }, moves) {
  const { div, button } = codeElements(doc);

  function valueChip(kind, text, { name, path }, upTo) {
    return button(kind, { key: `${kind} ${name} ${upTo}`, title: `${text}\nGo to the last write to ${name}`, onclick: () => moves.writes(name, path, upTo) }, text);
  }

  function effects(of) {
    return [
      ...of.writes.map((write) => valueChip("write", stateWriteText(write), write, of.id)),
      ...of.sends.map(({ target, message, step: sender }) => button("send", {
        key: `send ${sender} ${target}`, title: `${message}\nGo to where ${target} receives it`, onclick: () => moves.receiver(sender, target),
      }, `to ${target}: ${message}`)),
      of.output && div("output", of.output), of.raised && div("raised", of.raised),
    ].filter(Boolean);
  }

  function effectsUnder(ran) {
    if (ran.includes(step)) {
      return div("effects", step.reads.map((read) => valueChip("read", `${read.name} is ${read.value}`, read, step.id - 1)),
        step.assigned.map((name) => div("local", `${name} = ${step.variables[name]}`)), effects(step), step.returned && div("local", `returns ${step.returned}`));
    }
    const all = ran.flatMap(effects);
    return div("effects", all.slice(0, EFFECTS_UNDER_LINE), all.length > EFFECTS_UNDER_LINE && div("local", `and ${all.length - EFFECTS_UNDER_LINE} more`));
  }

  function lineRow(file, { line, text, hits, never, unread }, margin) {
    const ran = steps.filter((other) => other.file === file && other.line <= line && line <= other.end);
    const row = h(doc, "div", {
      class: "ds-dbg-line", "data-line": line, "aria-current": ran.includes(step) && "step", style: `--ds-indent:${Math.max(0, text.search(/\S/) - margin) / 2}ch`,
    }, button("text", { key: `${file} ${line}`, tabindex: -1, title: hits ? `Executed ${countText(hits, "time")} in this run` : null, onclick: () => moves.hits(file, line) },
      h(doc, "i", {}, String(line)), h(doc, "span", {}, pythonTokens(doc, text.trim())),
      never && h(doc, "em", {}, "never ran"), unread && h(doc, "em", { title: `No line reads ${unread}` }, "never read"), hits > 0 && h(doc, "small", {}, `${hits}×`)),
    ran[0]?.end === line && effectsUnder(ran));
    row.classList.toggle("is-run", ran.length > 0);
    row.classList.toggle("is-never", never);
    row.classList.toggle("is-def", /^\s*(def|class) /.test(text));
    row.classList.toggle("is-listed", listed?.file === file && listed.line === line);
    return row;
  }

  function block({ file, title, note, name, lines }) {
    if (note) {
      const ran = steps.filter((other) => other.file === file && other.function === name);
      return div("block", div("file", name), h(doc, "div", { class: "ds-dbg-line is-hidden", "aria-current": ran.includes(step) && "step" }, div("remark", note), effectsUnder(ran)));
    }
    const margin = Math.max(0, lines[0]?.text.search(/\S/) ?? 0);
    return div("block", title && div("file", title), lines.map((line) => lineRow(file, line, margin)));
  }

  return blocks.map(block);
}
