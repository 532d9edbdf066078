// Lets each part of a quiz show its line in the listing beside it. The focus stays where it is.

/** @param {HTMLElement} button */
function showLine(button) {
  const pane = button.closest("section").querySelector(".listing");
  const file = pane.querySelector(`[data-file="${CSS.escape(button.dataset.file)}"]`);
  /** @type {HTMLElement} */
  const line = file.querySelector(`[data-number="${button.dataset.line}"]`);
  pane.querySelector("[aria-current]")?.removeAttribute("aria-current");
  line.setAttribute("aria-current", "true");
  pane.scrollIntoView({ block: "nearest" });
  pane.scrollTop = line.offsetTop - pane.clientHeight / 2;
}

/** @param {HTMLElement} root */
export function attachListings(root) {
  root.addEventListener("click", ({ target }) => {
    if (target instanceof HTMLElement && target.dataset.line) showLine(target);
  });
}
