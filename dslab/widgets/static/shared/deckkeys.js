// A click on a slide's run moves the focus into its frame, where the deck hears no keys. So the frame passes them on,
// unless somebody has used the keyboard to reach one of the run's controls.

const DECK_KEYS = /^(.|Arrow.+|Page.+|Home|End|Escape)$/; // Tab, Enter and the function keys stay as they are
const TYPING_FIELDS = "textarea, input:not([type=range], [type=radio], [type=checkbox])";
const OPENED = "[role=menu], [role=dialog], .ds-pop";
const SHORTCUT = /^\D$/; // a digit only opens a panel

/**
 * Passes keys to the deck, and returns the function that gives one of the deck's keys to the run.
 * @param {Document} doc
 * @param {(key: string) => void} press
 * @param {(stroke: KeyboardEventInit) => void} passOn
 * @returns {(key: string) => void}
 */
export function shareKeysWithDeck(doc, press, passOn) {
  let isKeyboardUser = false;

  /** @param {KeyboardEvent} event */
  function onKey(event) {
    const { key, keyCode, repeat, shiftKey } = event;
    const target = /** @type {Element} */ (event.target);
    // The first Escape closes what is open. With nothing open, it returns the keys to the deck.
    if (key === "Escape" && !target.closest(OPENED)) isKeyboardUser = false;
    const isInMenu = key.startsWith("Arrow") && target.closest("[role=menu]");
    const isForRun = (isKeyboardUser && target !== doc.body) || isInMenu || target.matches(TYPING_FIELDS);
    const isForBrowser = event.ctrlKey || event.metaKey || event.altKey || !DECK_KEYS.test(key);
    if (!event.isTrusted || isForRun || isForBrowser) return;
    event.preventDefault();
    event.stopPropagation();
    passOn({ key, keyCode, repeat, shiftKey }); // reveal.js reads `keyCode`
  }

  doc.addEventListener("keydown", onKey, true);
  doc.addEventListener("pointerdown", () => (isKeyboardUser = false), true);
  // Of a Tab that enters the frame, only the release happens here.
  doc.addEventListener("keyup", ({ key }) => (isKeyboardUser ||= key === "Tab"), true);
  return (key) => {
    const focused = doc.activeElement;
    press(key);
    isKeyboardUser = SHORTCUT.test(key) && doc.activeElement !== focused; // as after M, which goes to a message
  };
}
