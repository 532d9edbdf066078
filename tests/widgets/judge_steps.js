// Each line of input is a run with a condition. Prints the microsecond at which its step ticks, or null.
import { stdin } from "node:process";
import { createInterface } from "node:readline";
import { followStep } from "../../dslab/widgets/static/lab/progress.js";
import { assembleTrace, decodeChunk } from "../../dslab/widgets/static/shared/trace.js";

for await (const line of createInterface({ input: stdin })) {
  const { spec, branches, chunks, id, condition } = JSON.parse(line);
  const decoded = Object.fromEntries(Object.entries(chunks).map(([name, text]) => [name, decodeChunk(text)]));
  const trace = assembleTrace(branches, decoded, id, spec);
  const branch = branches.find((item) => item.id === id);
  const cursor = { event: trace.n - 1, time_us: branch.until_us };
  console.log(JSON.stringify(followStep(condition, spec)({ trace, branch, cursor })?.us ?? null));
}
