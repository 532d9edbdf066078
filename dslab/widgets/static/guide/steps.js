// Where a reader stands in a guide, and which of its sentences is true. widgets/guide.py explains the steps.

const NAME_IN_BRACES = /\{([^{}]*)\}/g;

const trueInPython = (value) => Boolean(value && typeof value === "object" ? Object.keys(value).length : value);

/** A function from a name to the servers that it stands for; `given` has the ids for "chosen" and "first". */
export function serversByName(frame, given) {
  const servers = [...frame.nodes.values()].filter((node) => node.kind === "server");
  function isCalled(name, { id, status, fields, state }) {
    if (Object.hasOwn(given, name)) return id === given[name];
    if (name === id) return true;
    if (name === "down" || status === "crashed") return name === "down" && status === "crashed";
    return name === "leader" ? ["leader", "primary", "coordinator"].includes(fields.role) : trueInPython(state[name]);
  }
  return (name) => servers.filter((node) => isCalled(name, node)).map((node) => node.id);
}

const clausesHold = (clauses, named) => clauses.every(([wanted, a, b]) => named(a).some((id) => named(b ?? a).includes(id)) === wanted);

const caseFits = ({ when, says }, named) => clausesHold(when, named) && [...says.matchAll(NAME_IN_BRACES)].every(([, name]) => named(name).length === 1);

/** The first case of a step that is true, with its names filled in; undefined if there is none. */
export function fittingCase(step, named) {
  const found = step.cases.find((one) => caseFits(one, named));
  return found && { ...found, says: found.says.replace(NAME_IN_BRACES, (_, name) => named(name)[0]) };
}

/** The number of the step that follows step `at` now, or `at` itself. */
export function followingStep(steps, at, named) {
  return steps[at].until && clausesHold(steps[at].until, named) ? at + 1 : at;
}
