// The state in words.
import { clockText, countText, h, listText, setText } from "../shared/format.js";
import { nodeView, ownMessageName } from "../stage/glyphs.js";
import { valueSummary } from "../stage/values.js";
import { typeWords } from "./events.js";
/** @import { Context } from "../shared/context.js" */

/** One paragraph of what is the case now. */
export function describeFrame(frame, store) {
  const { trace, branch } = store;
  const spec = trace.spec;
  const nodes = [...frame.nodes.values()].filter((node) => node.kind === "server");
  const said = [`${clockText(frame.time_us)} seconds, event ${frame.event + 1}${store.asking ? "" : ` of ${trace.n}`}${branch ? `, branch ${branch.id}` : ""}.`];
  said.push(...nodes.map((node) => {
    const view = nodeView(node, frame, trace, spec);
    const commit = node.fields.commit_index;
    const facts = [view.line || node.status, node.status !== "crashed" && !node.hasOwnWords && view.term !== null && `${view.era} ${view.term}`,
      node.fields.log && countText(node.fields.log.length, "log entry", "log entries"), commit > 0 && !store.asking && `${commit} committed`,
      valueSummary(view.values), spec.topology && `links to ${listText(spec.topology[node.id]) || "no server"}`];
    return `${node.id}: ${facts.filter(Boolean).join(", ")}.`;
  }));
  if (frame.groups) said.push(`Partition: ${frame.groups.map((group, i) => `side ${i + 1} contains ${listText(group)}`).join("; ")}.`);
  else if (frame.cut.size) said.push(`Cut: ${listText([...frame.cut].map((link) => link.replace(">", " to ")))}.`);
  const { messages } = trace;
  const flying = frame.flying.slice(0, 5).map((k) => `${ownMessageName(trace, k) ?? typeWords(messages.type(k)).toLowerCase()} from ${messages.from(k)} to ${messages.to(k)}`);
  const rest = frame.flying.length - flying.length;
  if (rest) flying.push(`${rest} more`);
  said.push(flying.length ? `In transit: ${listText(flying)}.` : "No message is in transit.");
  return said.join(" ");
}

/**
 * The state in words, as a panel: kept up to date while it is open.
 * @param {Context} ctx
 */
export function createDescription(ctx) {
  const { doc, store } = ctx;
  const el = h(doc, "div", { class: "ds-description", role: "region", "aria-label": "Description", tabindex: "-1", hidden: true });
  return {
    el,
    update: (frame) => setText(el, describeFrame(frame, store)),
    focus: () => el.focus(),
  };
}
