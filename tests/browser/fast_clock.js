// Gives a page a clock that moves only in `playFrames`. A lab plays at its own pace, but nothing waits or is painted.
(() => {
  const FRAME_MS = 100; // the longest frame that time/transport.js accepts
  const waiting = new Map();
  let lastHandle = 0;
  let now = performance.now();

  performance.now = () => now;
  window.cancelAnimationFrame = (handle) => waiting.delete(handle);
  window.requestAnimationFrame = (callback) => {
    waiting.set(++lastHandle, callback);
    return lastHandle;
  };

  /** Runs up to `count` frames. Ends early at `untilUs`, or when the lab needs an answer from Python. */
  window.playFrames = async ([count, untilUs]) => {
    const { dataset } = document.querySelector(".dslab-lab");
    for (let i = 0; i < count; i++) {
      if (Number(dataset.timeUs) >= untilUs || window.outbox.some(({ command }) => command)) return;
      now += FRAME_MS;
      const callbacks = [...waiting.values()];
      waiting.clear();
      for (const callback of callbacks) await callback(now);
    }
  };
})();
