// One clock for labs side by side: all show the time of the one that was touched or played last.

import { PLAY_EVENT } from "../shared/host.js";

/** @param {HTMLElement} holder has the labs, which may come and go */
export function keepOneClock(holder) {
  let leading = null;

  function touch({ target }) {
    leading = target.closest(".dslab-lab") ?? leading;
  }

  function keepTime() {
    if (!holder.contains(leading)) return;
    const detail = { us: Number(leading.dataset.timeUs), telling: leading.dataset.telling === "true" };
    for (const lab of holder.querySelectorAll(".dslab-lab")) {
      if (lab !== leading) lab.dispatchEvent(new CustomEvent("dslab-follow", { detail }));
    }
  }

  for (const type of ["pointerdown", "keydown", PLAY_EVENT]) holder.addEventListener(type, touch, true);
  new MutationObserver(keepTime).observe(holder, { subtree: true, attributeFilter: ["data-time-us"] });
}
