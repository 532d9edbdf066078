// Asks who is marking, and which share. It opens with the page, so that nobody marks under another's name.
import { REVIEW_ADVICE } from "./actions.js";
import { byId, counted, element, focusAnswer, say, setText } from "./dom.js";
import { USUAL_SETTINGS, shareOf } from "./share.js";
/** @import { Settings } from "./share.js" */
/** @import { Sitting } from "./sitting.js" */

const typedName = () => byId("name").value.normalize().trim().replace(/\s+/g, " ");

/** @returns {Settings} */
function typedSettings() {
  return {
    without: [...byId("questions").querySelectorAll("input:not(:checked)")].map((box) => box.value),
    part: byId("part").valueAsNumber,
    parts: byId("parts").valueAsNumber,
    second: byId("second").checked,
    shortcuts: byId("shortcuts").checked,
    uneven: byId("uneven").checked,
  };
}

/** @param {Sitting} sitting @param {Settings} settings */
function fillSettings({ ledger }, settings) {
  byId("questions").replaceChildren(...ledger.data.questions.map(({ id, title, optional }) => {
    const answers = ledger.data.answers.filter((answer) => answer.question === id);
    const marked = answers.filter((answer) => ledger.opinions(answer).length);
    const box = element("input", { type: "checkbox", value: id, checked: !settings.without.includes(id) });
    const count = `${marked.length} of ${answers.length} ${optional ? "reviewed; failed code, optional" : "marked"}`;
    return element("label", {}, box, ` ${title} `, element("span", { className: "quiet" }, `(${count})`));
  }));
  for (const name of ["part", "parts"]) byId(name).value = settings[name];
  for (const name of ["second", "shortcuts"]) byId(name).checked = settings[name];
  byId("uneven").checked = settings.uneven ?? settings.parts > 1;
}

/** @param {Sitting} sitting */
const shareSize = ({ ledger }) => shareOf(ledger.data.answers, typedSettings()).length;

/** @param {Sitting} sitting */
function startMarking(sitting) {
  const problem = byId("marker").querySelector(".problem");
  if (!typedName()) {
    problem.textContent = "Enter your name, so that it is clear which marks are yours.";
  } else if (!shareSize(sitting)) {
    problem.textContent = "This share contains no answers. Choose another question or part.";
  } else {
    problem.textContent = "";
    const before = sitting.marker;
    sitting.begin(typedName(), typedSettings());
    byId("marker").close();
    byId("desk").hidden = false;
    byId("remarks").replaceChildren();
    focusAnswer();
    say(sitting.open.size ? "Tick rows by their numbers, then press Enter. H gives half points, and P any amount."
      : "This share is marked. To re-mark answers that others have marked, press I and choose second marking.");
    if (sitting.unreviewed.has(sitting.answer)) say(REVIEW_ADVICE);
    if (sitting.settings.uneven) say('Your share is divided as on the earlier page. All markers must tick "Keep the earlier division" under I.');
    if (before && !sitting.isMe(before)) {
      say(`You are now marking as "${sitting.marker}". ${before}'s marks are kept; press I to switch back.`,
        { problem: true });
    }
  }
}

/** @param {Sitting} sitting */
export function openMarker(sitting) {
  const { store } = sitting;
  const settingsOf = (marker) => store.get(marker, "local", "settings");
  const recent = store.names.filter(settingsOf).sort((first, second) => settingsOf(second).at - settingsOf(first).at);
  const showSize = () => {
    setText("share-size", `That is ${counted(shareSize(sitting), "answer")}.`);
    byId("division").hidden = !(typedSettings().parts > 1);
  };
  let isChosen = false;
  byId("name").value = sitting.marker || (recent[0] ?? "");
  setText("known", store.names.length ? `This browser has stored work by ${store.names.join(", ")}.`
    : "To continue from a saved file, enter the same name as before, then load the file with L.");
  fillSettings(sitting, settingsOf(typedName()) ?? USUAL_SETTINGS);
  showSize();
  byId("marker-form").oninput = (event) => {
    isChosen ||= event.target !== byId("name");
    if (!isChosen) fillSettings(sitting, settingsOf(typedName()) ?? USUAL_SETTINGS);
    showSize();
  };
  byId("marker-form").onsubmit = (event) => {
    event.preventDefault();
    startMarking(sitting);
  };
  byId("marker").showModal();
  byId("name").select();
}
