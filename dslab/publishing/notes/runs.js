// Loads a run when its fold is opened, and gives its frame the height that it asks for.
for (const frame of document.querySelectorAll("iframe")) {
  frame.closest("details").addEventListener("toggle", () => { frame.src = frame.dataset.src; }, { once: true });
  window.addEventListener("message", ({ source, data }) => {
    if (source === frame.contentWindow && data?.dslab === "height" && data.px > 0) {
      frame.style.height = `${Math.ceil(data.px)}px`;
    }
  });
}
