// The timeline of a run without branches: a slider drawn like the lab's, with the clock on its playhead. See scrubber.css.

import { h, setAttrs, setText } from "../shared/format.js";
import { PLAY_CONTROLS, controlButton } from "./playbuttons.js";

/**
 * @typedef {object} ScrubberState
 * @property {number} now
 * @property {number} until
 * @property {boolean} inSteps whether it moves by whole numbers
 * @property {string[]} clock the number on the playhead, and what follows it
 * @property {string[]} ends the words under its two ends
 * @property {{at: number, broken?: boolean}[]} marks its main moments; at a `broken` one a property breaks
 * @property {boolean} [live] whether the run is still growing
 */

/**
 * The buttons before the timeline, by name.
 * @param {Document} doc
 * @param {Record<string, () => unknown>} go has a function for each
 */
export function scrubberButtons(doc, go) {
  /** @param {string} name */
  const make = (name) => controlButton(doc, name, PLAY_CONTROLS[name], () => go[name]());
  return { stepback: make("stepback"), play: make("play"), step: make("step") };
}

/**
 * The Menu's items that go to the ends of the timeline.
 * @param {Record<string, () => unknown>} go has a function for each
 */
export function scrubberItems(go) {
  return ["start", "end"].map((name) => {
    const [label, key] = PLAY_CONTROLS[name];
    return { name, label, key, icon: name, run: go[name] };
  });
}

/**
 * @param {Document} doc
 * @param {(to: number) => void} seek
 */
export function createScrubber(doc, seek) {
  const slider = h(doc, "input", { type: "range", class: "ds-scrubber-slider", "aria-label": "Playhead" });
  const [digits, unit, live] = [h(doc, "b", {}), h(doc, "span", {}), h(doc, "span", {}, " live")];
  const clock = h(doc, "p", { class: "ds-scrubber-clock" }, digits, unit, live);
  const labels = [h(doc, "span", {}), h(doc, "span", {})];
  const marks = h(doc, "div", { class: "ds-scrubber-marks" });
  const drawing = h(doc, "div", { class: "ds-scrubber-drawing", "aria-hidden": "true" }, marks, labels, clock);
  const el = h(doc, "div", { class: "ds-scrubber" }, drawing, slider);
  let marked = "";
  slider.addEventListener("input", () => seek(Number(slider.value)));

  /** @param {ScrubberState} state */
  function update(state) {
    const { now, until } = state;
    /** @param {number} time */
    const share = (time) => time / (until || 1);
    setAttrs(el, { style: `--ds-played: ${share(now)}` });
    setAttrs(slider, { max: until, step: state.inSteps ? 1 : "any", "aria-valuetext": state.clock.join("") });
    slider.value = now;
    slider.hidden = !until;
    live.hidden = !state.live;
    setText(digits, state.clock[0]);
    setText(unit, state.clock[1]);
    labels.forEach((label, end) => {
      setText(label, state.ends[end]);
      label.hidden = !until || Math.abs(share(now) - end) < 0.3; // the clock would cover it
    });
    const look = JSON.stringify([until, state.marks]);
    if (look === marked) return;
    marked = look;
    marks.replaceChildren(
      ...state.marks.map(({ at, broken }) =>
        h(doc, "i", { class: broken && "is-broken", style: `left: ${100 * share(at)}%` }),
      ),
    );
  }

  return { el, slider, update };
}
