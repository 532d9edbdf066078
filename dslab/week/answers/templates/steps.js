// Fits each step of a sheet to the window, and lets Page Down and Page Up, which a presenter's remote control sends,
// walk through all steps. A run plays in presenter mode, as on a slide; widgets/export.py describes its messages.
const TEXT_SIZES = [1.5, 1.35, 1.2, 1.1, 1, 0.9, 0.8];
const sections = [...document.querySelectorAll("section")];
const readyPlayers = new Set();

const sectionInView = () => sections.findLast((section) => section.getBoundingClientRect().top < innerHeight / 2);
/** @param {HTMLElement} section */
const chosenStep = (section) => [...section.querySelectorAll("input")].find((step) => step.checked);

/**
 * Gives a sheet the largest text with which it needs no scrolling, or else the smallest.
 * @param {HTMLElement} section
 */
function fit(section) {
  for (const size of TEXT_SIZES) {
    section.style.setProperty("--fit", String(size));
    if (section.offsetHeight <= innerHeight + 1) return;
  }
}

/**
 * Shows a section from its top. Its run is loaded when its step is first chosen.
 * @param {HTMLElement} section
 */
function show(section) {
  const step = chosenStep(section);
  if (step?.value === "run") section.querySelector(".run").toggleAttribute("open", true);
  fit(section);
  (step ?? section).focus({ preventScroll: true });
  section.scrollIntoView();
}

/**
 * Goes to another step, which may be on another sheet.
 * @param {HTMLElement} section
 * @param {number} by 1 for the next step, and -1 for the previous one
 */
function turn(section, by) {
  const steps = [...section.querySelectorAll("input")];
  const next = steps[steps.indexOf(chosenStep(section)) + by];
  if (next) next.checked = true;
  show(next ? section : (sections[sections.indexOf(section) + by] ?? section));
}

document.addEventListener("keydown", (event) => {
  const by = { PageDown: 1, PageUp: -1 }[event.key];
  if (!by || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  const section = sectionInView();
  const { top, bottom } = section.getBoundingClientRect();
  const unseen = by > 0 ? bottom - innerHeight : -top;
  const player = chosenStep(section)?.value === "run" && section.querySelector("iframe").contentWindow;
  if (unseen > 2) scrollBy(0, by * Math.min(unseen, 0.8 * innerHeight));
  else if (readyPlayers.has(player)) player.postMessage({ dslab: "key", key: event.key }, "*");
  else turn(section, by);
});
addEventListener("message", ({ source, data }) => {
  const section = sectionInView();
  if (data?.dslab === "ready") readyPlayers.add(source);
  if (data?.dslab === "beyond" && source === section.querySelector("iframe")?.contentWindow) turn(section, data.by);
});
for (const section of sections) section.addEventListener("change", () => show(section));
addEventListener("load", () => sections.forEach(fit));
addEventListener("resize", () => {
  sections.forEach(fit);
  document.activeElement.closest(".sheet")?.scrollIntoView(); // stays on its sheet when the window fills the screen
});
