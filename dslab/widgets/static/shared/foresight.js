// Python works out the likely next actions while the student is still looking for the button or the key, so they can be drawn at once.
// An action is sent as any other; whatever Python then says replaces what was foreseen.

const FORESEE_AFTER_MS = 60;
const FORESEEN_KEPT = 8;
const controlIntents = new WeakMap();

/** Says what a control or a form would do now: `intent()` gives [verb, arguments], or nothing. Returns the element. */
export function intending(element, intent) {
  controlIntents.set(element, intent);
  return element;
}

/** What the control around `element` would do. */
export function intentAround(element) {
  if (!element?.isConnected) return null;
  return controlIntents.has(element) ? controlIntents.get(element)() : intentAround(element.parentElement);
}

export function createForesight(model, win, command) {
  const foreseen = new Map();    // by action; without `traits` where Python would not say
  let likely = () => [];
  let timer = 0;
  let asking = false;
  let shown = null;

  function known(action) {
    const found = foreseen.get(JSON.stringify(action));
    return found?.basis === model.get("chunks") && found.picture === model.get("spec")?.picture ? found : null;
  }

  // One at a time, so that a click on something else waits for one run at most.
  async function askNext() {
    const action = !asking && !timer && likely().slice(0, FORESEEN_KEPT).find((one) => !known(one));
    if (!action) return;
    asking = true;
    const reply = await command("foresee", action);
    asking = false;
    const basis = model.get("chunks");
    const chunks = { ...basis };
    for (const [id, text] of Object.entries(reply.chunks ?? {})) chunks[id] = new TextEncoder().encode(text);
    // A branch that stays as it is comes as its name. After a lost update, this page may not know it.
    const branches = reply.branches?.map((item) => (item.id ? item : model.get("branches").find(({ id }) => id === item)));
    foreseen.set(JSON.stringify(action), { basis, picture: model.get("spec")?.picture, branch: reply.branch, traits: branches?.every(Boolean) && { branches, chunks } });
    if (foreseen.size > FORESEEN_KEPT) foreseen.delete(foreseen.keys().next().value);
    askNext();
  }

  function stop() {
    win.clearTimeout(timer);
    likely = () => [];
  }

  return {
    /** A trait as it is to be drawn. */
    get: (name) => shown?.[name] ?? model.get(name),
    /** `actions()` gives the likeliest first. It is called once things have been still for a moment. */
    prepare(actions) {
      stop();
      likely = actions;
      timer = win.setTimeout(() => {
        timer = 0;
        askNext();
      }, FORESEE_AFTER_MS);
    },
    /** If this action was foreseen, `get` gives its result from now on, and its branch is returned. */
    show(action) {
      stop();
      const found = known(action);
      foreseen.clear();
      if (!found?.traits) return null;
      shown = found.traits;
      return found.branch;
    },
    forget() {
      stop();
      foreseen.clear();
      shown = null;
    },
  };
}
