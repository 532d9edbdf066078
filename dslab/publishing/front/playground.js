// The playground's page: what its controls do, its sentence, and the link in its address.

import { h, setAttrs, setText } from "../../widgets/static/shared/format.js";
import { createControlPanel, drawFigures } from "./controls.js";
import { createLabs } from "./labs.js";
import { startPython } from "./python.js";

const ROWS_AROUND_PX = 145;       // the site's header, the chooser, and two lines below the labs
const QUIET_MS = 1000;
const element = (id) => /** @type {any} */ (document.getElementById(id));
const addressOf = (link) => new URL(`#${link}`, location.href).href;

function tell(sentence, refused = false) {
  setText(element("status"), sentence);
  element("status").classList.toggle("refused", refused);
}

function drawOffers(offers, places) {
  const lines = new Map(offers.map(({ to_try, part }) => [to_try, places[part]]));
  element("to-try").replaceChildren(...[...lines].map(([line, place]) => (
    h(document, "p", {}, line, " ", place && h(document, "a", { href: place[1], target: "_blank" }, place[0]))
  )));
}

/** Copies a text. Where the browser forbids that, it stands selected in a field. */
async function copyText(text, what) {
  const field = Object.assign(element("copied"), { value: text, hidden: true });
  try {
    await navigator.clipboard.writeText(text);
    tell(`Copied the ${what}. It opens this run at this moment.`);
  } catch {
    field.hidden = false;
    field.select();
    tell(`Copy the ${what} from the field below.`);
  }
}

function toggleSettings() {
  const folded = element("folded");
  folded.hidden = !folded.hidden;
  setAttrs(element("unfold"), { "aria-expanded": String(!folded.hidden) });
}

/** `site` and `labProgram` come from pages.py. */
export function startPage(site, labProgram) {
  const ask = startPython(site.worker, "playground", { ready: () => working || tell(""), heard, failed });
  const labs = createLabs(element("labs"), labProgram, ask);
  const drawControls = createControlPanel(act);
  let working = 0;
  let keeping = 0;

  function heard(message) {
    if (message.labs) labs.hear(message);
    if (message.controls && working <= 1) {
      drawControls(message.controls);
      drawFigures(message.figures);
      drawOffers(message.offers, site.places);
    }
    if (message.changed && !working) {
      ask({ do: "describe" });
      if (!labs.playing()) keepInAddress();
    }
  }

  function failed(sentence) {
    labs.becomeRecordings();
    for (const group of document.querySelectorAll("fieldset.controls")) group.setAttribute("disabled", "");
    setAttrs(element("labs"), { "aria-busy": null, inert: null });
    tell(sentence, true);
  }

  /** So the run survives when the page is loaded again. A link costs a run, so it waits for a quiet moment. */
  function keepInAddress() {
    const { hash } = location;
    clearTimeout(keeping);
    keeping = setTimeout(async () => {
      const { says, refused } = await ask({ do: "link", arguments: [] });
      if (!working && location.hash === hash) history.replaceState(null, "", addressOf(refused ? "" : says));
    }, QUIET_MS);
  }

  async function act(verb, ...values) {
    const plays = verb === "set" ? labs.playing() : verb === "press" && values[0].includes("request:");
    const starting = document.body.dataset.python !== "ready";
    working += 1;
    setAttrs(element("labs"), { "aria-busy": "true", inert: verb === "open" });
    element("copied").hidden = true;
    tell(starting ? `${verb === "open" ? "Your link will open" : "This will take effect"} as soon as Python has started…` : "Working…");
    const answer = await labs.change({ do: verb, arguments: values });
    await ask({ do: "describe" });
    if (!answer.refused && verb !== "open") keepInAddress();
    working -= 1;
    if (!working) setAttrs(element("labs"), { "aria-busy": null, inert: null });
    if (verb !== "link" || answer.refused) tell(answer.says, answer.refused);
    if (plays && !answer.refused) labs.play({ touched: true });
    return answer;
  }

  async function share(what, written) {
    const { says, refused } = await act("link");
    if (!refused) await copyText(written(addressOf(says)), what);
  }

  const frameOf = (src) => h(document, "iframe", { src, title: "Playground", allow: "clipboard-write; fullscreen", style: "width: 100%; height: 800px; border: 0" }).outerHTML;
  const openLink = () => location.hash && document.body.dataset.python !== "failed" && act("open", location.hash.slice(1));
  element("copy-link").addEventListener("click", () => share("link", String));
  element("unfold").addEventListener("click", toggleSettings);
  element("embed").addEventListener("click", () => share("HTML for your page", frameOf));
  addEventListener("hashchange", openLink);
  document.body.dataset.room = String(innerHeight - ROWS_AROUND_PX);
  heard(site.first);
  tell("A recording plays while Python starts. You can already use the controls.");
  if (!openLink()) labs.play({ touched: false });
}
