// Reads labs' states from the standard input. Prints the hops of each lab's lookups, with the words that explain them.
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";
import { lookupsAt, ringHistory } from "../../dslab/widgets/static/views/ring/data.js";
import { routeStep, selfNamingReason } from "../../dslab/widgets/static/views/ring/route.js";
import { choiceTable } from "../../dslab/widgets/static/views/ring/table.js";

function lookupsOf({ spec, branches, chunks }) {
  const { id } = branches[0];
  const trace = assembleTrace(branches, { [id]: decodeChunk(Buffer.from(chunks[id], "base64")) }, id, spec);
  const history = ringHistory(trace);
  const forClients = lookupsAt(history, trace.n - 1).filter(({ joins }) => !joins);
  return forClients.map((lookup) => ({
    node: lookup.node,
    number: Number(lookup.number),
    key: lookup.key,
    owner: lookup.owner,
    note: selfNamingReason(lookup, history),
    hops: lookup.hops.map((hop, index) => ({
      event: hop.event,
      step: routeStep(lookup, hop, history),
      table: choiceTable(lookup, index, history),
    })),
  }));
}

console.log(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(lookupsOf)));
