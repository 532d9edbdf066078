// The Paxos groups of Spanner on the stage: their replicas, and what each group can do.

/** @import { Frame } from "./types.js" */

export const PAXOS_GROUPS = ["eu", "us"];
const MOST_REPLICAS = 3;

export const paxosGroupOf = (id) => id.replace(/\d+$/, "");
export const replicasOf = (spec, group) => spec.servers.filter((id) => paxosGroupOf(id) === group);

/** Whether the servers are two groups that stand apart. */
export const standsInGroups = (spec) => spec.error_bound !== undefined && spec.servers.length <= 2 * MOST_REPLICAS;

/**
 * What a group can do now. `leader` runs and reaches a majority; `trouble` says why there is none.
 * `speaker` is the leader, or else the replica that has executed most of the log.
 * @param {Frame} frame
 */
export function groupCondition(frame, spec, group) {
  const replicas = replicasOf(spec, group).map((id) => frame.nodes.get(id));
  const running = replicas.filter(({ status }) => status === "up");
  const talk = (a, b) => !frame.cut.has(`${a.id}>${b.id}`) && !frame.cut.has(`${b.id}>${a.id}`);
  const able = running.filter((node) => 2 * running.filter((other) => talk(node, other)).length > replicas.length);
  const progress = ({ fields }) => Object.values(fields.ledger ?? {}).reduce((sum, { step }) => sum + ({ decided: 2, applied: 3 }[step] ?? 1), 0);
  const furthest = (nodes) => nodes.toSorted((a, b) => progress(b) - progress(a))[0];
  const leader = furthest(able.filter(({ fields }) => fields.role === "leader"));
  let trouble = able.length ? "no leader" : "no majority";
  if (replicas.length === 1 && !running.length) trouble = replicas[0].status;
  return { leader, speaker: leader ?? furthest(replicas), trouble: leader ? null : trouble };
}

/**
 * A group's name, and what holds it up.
 * @param {Frame} frame
 */
export function groupWords(frame, spec, name) {
  const { speaker, trouble } = groupCondition(frame, spec, name);
  const isLocked = Object.values(speaker.fields.ledger ?? {}).some(({ step }) => step !== "applied");
  return { name, speaker: speaker.id, condition: trouble ?? (isLocked ? "holds locks" : ""), isStuck: Boolean(trouble) };
}
