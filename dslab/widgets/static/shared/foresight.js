// Python works out the likely next action while the student is still looking for its button, so the click can draw at once.
// The action is sent as any other; whatever Python then says replaces what was foreseen.

const FORESEE_AFTER_MS = 60;

export function createForesight(model, win, command) {
  let timer = 0;
  let foreseen = null;
  let shown = null;

  async function ask(action) {
    const reply = await command("foresee", action);
    if (!reply.branches) return;
    const basis = model.get("chunks");
    const chunks = { ...basis };
    for (const [id, text] of Object.entries(reply.chunks)) chunks[id] = new TextEncoder().encode(text);
    foreseen = { action: JSON.stringify(action), basis, branch: reply.branch, traits: { branches: reply.branches, chunks } };
  }

  return {
    /** A trait as it is to be drawn. */
    get: (name) => shown?.[name] ?? model.get(name),
    prepare(action) {
      win.clearTimeout(timer);
      timer = win.setTimeout(ask, FORESEE_AFTER_MS, action);
    },
    /** If this action was foreseen, `get` gives its result from now on, and its branch is returned. */
    show(action) {
      win.clearTimeout(timer);
      if (foreseen?.action !== JSON.stringify(action) || foreseen.basis !== model.get("chunks")) return null;
      shown = foreseen.traits;
      return foreseen.branch;
    },
    forget() {
      win.clearTimeout(timer);
      foreseen = shown = null;
    },
  };
}
