// A proof on a page of the notes, where recordings play in frames beside it. See publishing/notes/pages.py.
import { h } from "../shared/format.js";
import { createProof } from "./proofview.js";

const ABOVE_RUN_PX = 140;      // the head of the page, the switches and the link

function recordedRun(doc, { notes, printed, shown, failures }, title) {
  const room = doc.defaultView.innerHeight - ABOVE_RUN_PX;
  const pictures = shown.flatMap(({ page, svg, words }) => (page
    ? [h(doc, "iframe", { loading: "lazy", src: `../${page}?room=${room}#embedded`, title, allowfullscreen: "" }), h(doc, "a", { href: `../${page}` }, "Open it on a page of its own")]
    : [h(doc, "button", { type: "button", class: "enlarge" }, h(doc, "img", { src: `data:image/svg+xml,${encodeURIComponent(svg)}`, alt: words }))]));
  const isRetold = failures && shown.length;
  return [...notes.map((note) => h(doc, "p", { class: "note" }, note)), printed && !isRetold ? h(doc, "pre", { tabindex: 0 }, printed) : "", ...pictures];
}

/** No program judges the lines of an argument about a real system. Its table names the line, for the run as a whole. */
function verdictOfTable([, line], keep) {
  if (keep) return { remark: "All switches are on. These lines are not checked automatically." };
  return { failures: { all: [{ line, text: "According to the notes, this line does not hold in this run. It is not checked automatically." }] } };
}

/** A run reports its height late. If a link has led the reader to a place below it, that place stays where it is. */
function resizeRun(frame, px) {
  const win = frame.ownerDocument.defaultView;
  const target = frame.ownerDocument.querySelector(":target");
  const before = target?.getBoundingClientRect().top;
  const isReadingTarget = before >= 0 && before < win.innerHeight && frame.getBoundingClientRect().top < 0;
  frame.style.height = `${Math.ceil(px)}px`;
  if (isReadingTarget) win.scrollBy(0, target.getBoundingClientRect().top - before);
}

function showRecordedProof(root) {
  const doc = root.ownerDocument;
  const notes = JSON.parse(root.querySelector("script").textContent);
  const holder = h(doc, "div", { class: "ds-proof-run" });
  const proof = createProof(root, notes, open);
  let run = null;

  function open({ label, keep }) {
    const recorded = keep ? notes.recorded[`${label}-kept`] ?? notes.recorded.kept : notes.recorded[label];
    const title = `The run ${keep ? "with" : "without"} ${label}`;
    run = { label, keep, ...(recorded?.failures ? { failures: recorded.failures } : verdictOfTable(notes.without[label], keep)) };
    holder.replaceChildren(...(recorded ? recordedRun(doc, recorded, title) : [`${title} was not recorded. Turn off a switch to see its run.`]));
    proof.update(run, holder.querySelector("iframe") && { at: -1 });
  }

  doc.defaultView.addEventListener("message", ({ source, data }) => {
    const frame = [...holder.querySelectorAll("iframe")].find(({ contentWindow }) => contentWindow === source);
    if (frame && data?.dslab === "height" && data.px > 0) resizeRun(frame, data.px);
    if (frame && data?.dslab === "moment") proof.update(run, data.moment);
  });
  root.append(...proof.rows, holder);
  open({ label: root.querySelector("[role=switch]").dataset.label, keep: false });
}

export function showRecordedProofs(doc) {
  doc.querySelectorAll(".dslab-proof").forEach(showRecordedProof);
}
