// Joins the pieces in which a lab's branches travel. The Python side is in by_branch.py.

const JOINED_TRAITS = ["branches", "chunks", "_words"];

/**
 * Returns the traits that the pieces make up, or null if one is missing or has another version.
 * @param {any} model
 * @param {[string, number][]} versions
 */
function joinPieces(model, versions) {
  const traits = { branches: {}, chunks: {}, _words: {} };
  for (const [key, version] of versions) {
    const [found, value] = model.get(key) ?? [];
    if (found !== version) return null;
    const [trait, branch] = key.split("/");
    traits[trait][branch] = value;
  }
  return { ...traits, branches: Object.values(traits.branches) };
}

/**
 * Gives a lab's model its `branches`, `chunks` and `_words`, and the event "change:branches" for all three.
 * After a lost update it keeps what it had and asks Python for the rest. Resolves when it first has them all.
 * @param {any} model
 */
export async function withBranches(model) {
  const listeners = new Set();
  let joined = null;
  let announced = null;
  let asked = null;

  function current() {
    const versions = model.get("_versions");
    if (versions === joined?.versions) return joined;
    const traits = joinPieces(model, versions);
    if (traits) {
      // foresight.js compares the chunks by identity, and what it knows must outlast the arrival of a digest.
      const ofChunks = String(versions.filter(([key]) => key.startsWith("chunks/")));
      joined = { ...traits, versions, ofChunks, chunks: ofChunks === joined?.ofChunks ? joined.chunks : traits.chunks };
    } else if (asked !== String(versions)) {
      asked = String(versions);
      askAgain();
    }
    return joined;
  }

  function askAgain() {
    try {
      model.send({ do: "missed" });
    } catch {
      // The kernel has gone, which kernel.js tells the reader.
    }
  }

  // The missing pieces come with the same list of versions, so its own event would not do.
  model.on("change", () => {
    if (current() === announced) return;
    announced = joined;
    for (const listener of listeners) listener();
  });
  announced = current();
  if (!joined) await new Promise((resolve) => listeners.add(resolve));
  return {
    ...model,
    get: (name) => (JOINED_TRAITS.includes(name) ? current()[name] : model.get(name)),
    on: (name, listener) => (name === "change:branches" ? listeners.add(listener) : model.on(name, listener)),
    off: (name, listener) => (name === "change:branches" ? listeners.delete(listener) : model.off(name, listener)),
  };
}
