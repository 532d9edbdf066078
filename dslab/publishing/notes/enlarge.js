// Shows a drawing enlarged, above the page. Without this script, the drawing's link opens its file.
document.addEventListener("click", (event) => {
  const small = /** @type {Element} */ (event.target).closest(".enlarge")?.querySelector("img");
  if (!small || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const dialog = document.querySelector("dialog");
  const large = Object.assign(new Image(), { src: small.src, alt: small.alt });
  // It fills the window, unless that would leave its labels small. The reader then scrolls.
  const filling = `min(100vw, ${(100 * small.width) / small.height}dvh - 4rem)`;
  large.style.width = `max(${filling}, ${small.naturalWidth}px, ${1.25 * small.width}px)`;
  dialog.lastElementChild.replaceChildren(large);
  dialog.onclick = () => dialog.close();
  dialog.showModal();
  dialog.scrollTo(0, 0);
});
