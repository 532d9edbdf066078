// Makes links to the headings of a Markdown page work. Our pages name a heading as GitHub does, "#your-first-answers",
// whereas JupyterLab looks only for "#Your-first-answers".

/** @param {Element} heading */
function nameOnGitHub(heading) {
  const title = heading.textContent.toLowerCase();
  return title.replace(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-");
}

/**
 * Scrolls to the heading that a fragment names, and returns whether there is one.
 * @param {HTMLElement} page
 * @param {string} fragment begins with "#"
 */
export function goToHeading(page, fragment) {
  const headings = [...page.querySelectorAll("h1, h2, h3, h4, h5, h6")];
  const heading = /** @type {HTMLElement} */ (headings.find((candidate) => `#${nameOnGitHub(candidate)}` === fragment));
  if (!heading) return false;
  heading.scrollIntoView();
  heading.tabIndex = -1; // so that the keyboard and a screen reader continue from here
  heading.focus({ preventScroll: true });
  return true;
}

/**
 * Makes the links from a page to its own headings work.
 * @param {HTMLElement} page
 */
export function followLinksWithin(page) {
  /** @param {MouseEvent} event */
  const follow = (event) => {
    const link = /** @type {Element} */ (event.target).closest('a[href^="#"]');
    if (link && goToHeading(page, link.getAttribute("href"))) {
      event.preventDefault();
      event.stopPropagation();
    }
  };
  page.addEventListener("click", follow, true);
}

/**
 * Makes the links to the headings of JupyterLab's own preview work, both from that page and from other files.
 * @param {any} preview
 */
export function preparePreview(preview) {
  followLinksWithin(preview.node);
  const setFragment = preview.setFragment.bind(preview);
  preview.setFragment = async (/** @type {string} */ fragment) => {
    await Promise.all([preview.content.ready, preview.revealed]);
    await new Promise(requestAnimationFrame); // a tab that was hidden cannot scroll until it has been laid out
    if (!goToHeading(preview.node, fragment)) setFragment(fragment);
  };
}
