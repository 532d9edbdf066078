// The page's side of playground/page.py. What is sent before Python has started waits, in its order.

const ON_DISK = "This is a recording, since Python needs a web server: run “python3 -m http.server --bind 127.0.0.1” in the site folder and open http://127.0.0.1:8000.";
const NOT_LOADED = "Python could not be loaded, so this is only a recording: check your connection and reload the page.";
const STOPPED = "Python has stopped, so this is only a recording: reload the page.";

/**
 * Starts Python, and keeps its state in the attribute `data-python` of the body.
 * @param {string} address of worker.js
 * @param {string} kind of the page
 * @param {{ready: () => void, heard: (message: any) => void, failed: (sentence: string) => void}} on
 * @param {Promise<any>} wanted Python is several megabytes, and is fetched only after this
 * @returns {(message: object) => Promise<any>} sends a message, and resolves with its answer
 */
export function startPython(address, kind, on, wanted = Promise.resolve()) {
  const { dataset } = document.body;
  const waiting = new Map();
  let worker = null;
  let sent = 0;

  function fail() {
    if (dataset.python === "failed") return;
    const sentence = dataset.python === "ready" ? STOPPED : NOT_LOADED;
    dataset.python = "failed";
    worker?.terminate();
    on.failed(location.protocol === "file:" ? ON_DISK : sentence);
  }

  function hear({ data }) {
    const message = JSON.parse(data);
    if (message.failed) {
      console.error(message.failed);
      fail();
    } else if (dataset.python === "starting") {      // the page came with a copy of the first message
      dataset.python = "ready";
      on.ready();
    } else {
      on.heard(message);
      waiting.get(message.answers)?.(message);
      waiting.delete(message.answers);
    }
  }

  function start() {
    dataset.python = "starting";
    worker = new Worker(address, { type: "module", name: kind });
    worker.addEventListener("message", hear);
    worker.addEventListener("error", fail);
  }

  dataset.python = "absent";
  const started = wanted.then(start).catch(fail);
  return (message) => new Promise((resolve) => {
    waiting.set(++sent, resolve);
    const text = JSON.stringify({ ...message, id: sent });
    started.then(() => worker?.postMessage(text));
  });
}

/** Chunks and words travel as text, and a lab wants bytes. */
function withBytes(traits) {
  const result = { ...traits };
  for (const name of ["chunks", "_words"].filter((key) => key in traits)) {
    result[name] = Object.fromEntries(Object.entries(traits[name]).map(([id, text]) => [id, new TextEncoder().encode(text)]));
  }
  return result;
}

/** What anywidget would give to a lab. Without `ask` it cannot `send`, and the lab is a recording. */
export function labModel({ number, traits }, ask = null) {
  const state = withBytes(traits);
  let listeners = [];
  let unsaved = {};
  const emit = (event, value) => listeners.forEach(([name, listener]) => name === event && listener(value));
  return {
    get: (name) => state[name],
    set(name, value) {
      if (typeof name === "string") state[name] = unsaved[name] = value;
    },
    save_changes() {
      ask?.({ lab: number, traits: unsaved });
      unsaved = {};
    },
    send: ask && ((command) => ask({ lab: number, command })),
    on: (event, listener) => listeners.push([event, listener]),
    off(event, listener) {
      listeners = listeners.filter(([name, other]) => name !== event || other !== listener);
    },
    /** Takes its share of a message from Python. */
    hear(message) {
      const changed = message.labs.find((lab) => lab.number === number).traits;
      Object.assign(state, withBytes(changed));
      for (const name of Object.keys(changed)) emit(`change:${name}`);
      if (message.lab === number) emit("msg:custom", message.reply);
    },
  };
}
