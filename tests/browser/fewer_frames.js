// Runs first in the tests' pages. Without a GPU, 60 frames a second take the processor from what a test waits for.

// Jupyter's spinners, its caret and the bar of a starting Python stand still.
if (/\/(lab|notebooks)\//.test(location.pathname)) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`
    .jupyterlite-moon, .moon.orbit, .jp-SpinnerContent, .jp-KernelStatus-spinner, .cm-cursorLayer {
      animation: none !important;
    }
    progress:indeterminate { appearance: none; }`);
  document.adoptedStyleSheets.push(sheet);
}

// A playing lab gets about 15 frames a second, and its run keeps its speed. While other code asks for frames, as a
// test that watches each one does, the lab gets them all.
(() => {
  const PLAYER = "frame"; // the callback in time/transport.js
  const GAP_MS = 55;
  const { requestAnimationFrame: request, cancelAnimationFrame: cancel, setTimeout: later } = window;
  const held = new Map(),
    released = new Map();
  let lastHandle = 0; // negative, unlike the browser's
  let frameBegan = null;
  let isWatched = false;

  function release(handle) {
    const callback = held.get(handle);
    if (!held.delete(handle)) return;
    released.set(
      handle,
      request((time) => {
        released.delete(handle);
        frameBegan = time;
        try {
          callback(time);
        } finally {
          frameBegan = null;
        }
      }),
    );
  }

  window.requestAnimationFrame = (callback) => {
    if (callback.name !== PLAYER) {
      isWatched = true;
      [...held.keys()].forEach(release);
      return request(callback);
    }
    const handle = --lastHandle;
    held.set(handle, callback);
    if (frameBegan === null || isWatched) release(handle);
    else later(release, frameBegan + GAP_MS - performance.now(), handle);
    isWatched = false;
    return handle;
  };

  window.cancelAnimationFrame = (handle) => {
    held.delete(handle);
    cancel(released.get(handle) ?? handle);
    released.delete(handle);
  };
})();
