// What a reader could not see or reach in the lab on this page, as sentences. The browser's own boxes and hit test judge.
export async function misfits(mostHeight) {
  await new Promise((painted) => { requestAnimationFrame(() => setTimeout(painted)); });
  const lab = document.querySelector(".dslab-lab");
  const box = (el) => el.getBoundingClientRect();
  const shown = (selector) => [...lab.querySelectorAll(selector)].filter((el) => el.checkVisibility({ visibilityProperty: true }) && box(el).width > 1);
  const name = (el) => (el.getAttribute("aria-label") ?? el.textContent).slice(0, 30);
  const found = [];

  function isCut(el) {
    const inner = box(el);
    for (let around = el.parentElement; lab.contains(around); around = around.parentElement) {
      const outer = box(around);
      const beyond = Math.max(outer.left - inner.left, inner.right - outer.right, outer.top - inner.top, inner.bottom - outer.bottom);
      if (beyond > 1 && getComputedStyle(around).overflow !== "visible") return true;
    }
    return false;
  }

  if (mostHeight && box(lab).height > mostHeight + 0.5) found.push(`the lab is ${Math.round(box(lab).height)} px high`);
  for (const el of [document.documentElement, ...shown(".ds-side")]) {
    if (el.scrollWidth > el.clientWidth + 1) found.push(`${el.className || "the page"} scrolls sideways`);
  }
  for (const el of shown(".ds-side")) {
    if (el.scrollHeight > el.clientHeight + 1 && getComputedStyle(el).overflowY === "hidden") found.push("the end of the panel cannot be reached");
  }
  // Rows of long lists may be scrolled to; what these hold must be in sight.
  const controls = ".ds-head, .ds-tabs, .ds-tools, .ds-transport, .ds-remarks, .ds-verbs, .ds-linkform, .ds-predict, .ds-th-card, .ds-chart-controls, .ds-task";
  for (const el of shown(`:is(${controls}) :is(button, input, select), .ds-say > *, .ds-stage-svg text, .ds-chart-marks text, .dslab-node .ds-nf`)) {
    if (isCut(el)) found.push(`"${name(el.closest(".dslab-node") ?? el)}" is cut`);
  }
  for (const el of shown(".ds-side :is(caption, th[scope=row], p)")) {
    if (box(el).left < box(el.closest(".ds-side")).left - 1) found.push(`"${name(el)}" begins left of its panel`);
  }
  for (const node of shown(".dslab-node .ds-nf")) {
    const { x, y, width, height } = box(node);
    const hits = [[0.5, 0.5], [0.1, 0.5], [0.9, 0.5], [0.5, 0.1], [0.5, 0.9]].map(([u, v]) => document.elementFromPoint(x + u * width, y + v * height));
    if (!isCut(node) && hits.some((hit) => hit && !node.ownerSVGElement.contains(hit) && !hit.closest("[role=menu], .ds-server-menu"))) found.push(`"${name(node.closest(".dslab-node"))}" is covered`);
  }
  const labels = shown(".ds-chart-marks text").map((el) => [name(el), box(el)]);
  labels.forEach(([words, a], i) => {
    for (const [other, b] of labels.slice(0, i)) {
      const shared = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      if (shared > 2 && Math.abs(a.bottom - b.bottom) < a.height / 2) found.push(`"${words}" lies on "${other}"`);
    }
  });
  return found;
}
