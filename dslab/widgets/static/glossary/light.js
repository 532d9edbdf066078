// One lab's side of the glossary (view/glossary.py): what a word means here, and which marks it lights up.

import { currentLeader } from "../shared/entries.js";
import { setAttrs } from "../shared/format.js";
import { clusterMembers, quorumAt, quorumOf, votersOf } from "../stage/glyphs.js";
import { answerWords, markWords } from "./words.js";
/** @import { Context } from "../shared/context.js" */

const LOSES_COLOUR = "[data-mark]:not(.ds-log-row), .ds-log-head, .ds-station, .ds-line-seg, .ds-gap";
const ALSO_MEANT = { term: ".ds-station, .ds-line-seg, .ds-log-head", quorum: "[data-mark=vote]", server: ".ds-log-head", leaderless: ".ds-gap" };

/** The servers that hold the chosen entry, or else the leader's newest; in an election, and before any entry, the voters. */
function quorumServers(nodes, selection) {
  const chosen = selection?.kind === "entry" ? String(selection.id).split(":") : null;
  const candidate = !chosen && nodes.find(({ status, fields }) => status === "up" && fields.role === "candidate");
  const owner = candidate || (chosen ? nodes.find(({ id }) => id === chosen[0]) : currentLeader(nodes));
  if (!owner) return [];
  const index = chosen ? Number(chosen[1]) : (owner.fields.snapshot_index ?? 0) + owner.fields.log?.length;
  const entry = ({ fields }) => fields.log?.[index - 1 - (fields.snapshot_index ?? 0)];
  if (!candidate && entry(owner)) return nodes.filter((node) => entry(node) && entry(node).term === entry(owner).term);
  return nodes.filter(({ fields }) => fields.voted_for === owner.id && fields.term === owner.fields.term);
}

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {HTMLElement} sentence
 */
export function createGlossary({ doc, store, spec }, root, sentence) {
  const entries = spec.glossary ?? {};
  const page = answerWords(doc, { root, define, light });
  let nodes = [];
  let lit = null;

  // A quorum follows from the facts, so it waits for the outcome of a question. A class may also have one of another size.
  function define(word) {
    const { means, here } = entries[word] ?? {};
    if (!here || !nodes.length) return means;
    const node = currentLeader(nodes) ?? nodes[0];
    const n = votersOf(node, clusterMembers(spec)).length;
    return !store.asking && quorumAt(node, spec) === quorumOf(n) ? here.replace("{k}", quorumOf(n)).replace("{n}", n) : undefined;
  }

  function light(word) {
    if (!word && !lit) return;
    lit = word;
    const servers = word === "quorum" ? quorumServers(nodes, store.selection).map(({ id }) => id) : [];
    const meant = [`[data-mark~="${word}"]`, ALSO_MEANT[word]].filter(Boolean).join();
    const any = word && !(store.asking && word === "committed") && (servers.length > 0 || [...root.querySelectorAll(meant)].some((el) => !el.closest("[hidden]")));
    for (const el of /** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll(`${LOSES_COLOUR}, [data-lit]`))) {
      const server = el.dataset.of ?? (el.matches(".ds-log-head") ? el.parentElement : el).dataset.node;
      setAttrs(el, { "data-lit": any && String(Boolean(el.closest(meant)) || servers.includes(server)) });
    }
  }

  function update(frame) {
    nodes = spec.servers.map((id) => frame.nodes.get(id));
    // Nearly every sentence speaks of a server, and while it plays none stays long enough.
    if (!store.asking && !store.playing) markWords(sentence, Object.keys(entries).filter((word) => word !== "server" && define(word)));
    page.endIfGone();
    light(lit);
  }

  return { light, update, destroy: page.stop };
}
