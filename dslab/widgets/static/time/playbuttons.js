// The buttons that move through time. Labs, threads and charts each show some of them, always in this order.
import { h, icon, setAttrs } from "../shared/format.js";

/** The words and the key of each. Its name is also that of its icon, and of its action in lab/shortcuts.js. */
export const PLAY_CONTROLS = {
  start: ["To start", "Home"], prev: ["Previous interesting event", "<"], stepback: ["Step back", ","], reverse: ["Play in reverse", null],
  play: ["Play", "Space"], step: ["Step", "."], next: ["Next interesting event", ">"], end: ["To end", "End"],
};

/** Those that every widget with a clock has. */
export const BASIC_PLAY_CONTROLS = ["start", "stepback", "play", "step", "end"];

export const withKey = (label, key) => (key ? `${label} (${key})` : label);

/** Lets the play button offer to pause or to play, or to replay where it `rewinds`; returns its words. */
export function showPlaying(button, playing, rewinds = false) {
  const label = playing ? "Pause" : rewinds ? "Replay" : "Play";
  if (button.dataset.shows !== label) {
    button.replaceChildren(icon(button.ownerDocument, label.toLowerCase()));
    setAttrs(button, { "data-shows": label, "aria-label": label, title: withKey(label, PLAY_CONTROLS.play[1]) });
  }
  return label;
}

/**
 * @param {Document} doc
 * @param {string} name
 * @param {string[]} words its label and its key
 * @param {() => void} onclick
 */
export function controlButton(doc, name, [label, key], onclick, look = name) {
  return h(doc, "button", {
    type: "button", class: name === "play" ? "ds-btn ds-play" : "ds-btn", "data-control": name, "aria-label": label, "aria-keyshortcuts": key,
    title: withKey(label, key), onclick,
  }, icon(doc, look));
}

export function startOverButton(doc, onclick) {
  const button = controlButton(doc, "over", ["Start over", null], onclick, "restart");
  button.classList.add("ds-lab", "ds-start-over");
  button.append(h(doc, "span", {}, "Start over"));
  return button;
}
