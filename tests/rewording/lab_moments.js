// Each line of input is a run. Prints the events at which a presenter's remote stops.
import { stdin } from "node:process";
import { createInterface } from "node:readline";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";
import { mainEvents } from "../../dslab/widgets/static/time/moments.js";

for await (const line of createInterface({ input: stdin })) {
  const { spec, branch, chunk } = JSON.parse(line);
  const trace = assembleTrace([branch], { [branch.id]: decodeChunk(chunk) }, branch.id, spec);
  console.log(JSON.stringify(mainEvents(branch, trace, -1)));
}
