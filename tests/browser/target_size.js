// Measures a target as the pointer finds it: the diameter in px, up to `wanted`, of the largest disc that leads only to it.
// The disc may lie anywhere along an arrow that is clicked, and otherwise near the target's middle or the arrow's head.
// oxlint-disable-next-line no-unused-expressions -- Playwright calls this function
(target, { wanted, isDragged }) => {
  const sheet = target.matches(".dslab-message") && target.closest(".ds-lane-sheet");
  const known = new Map();

  function leadsToTarget(x, y) {
    const top = document.elementFromPoint(x, y);
    if (!sheet || !sheet.contains(top)) return target.contains(top);
    top.dispatchEvent(new PointerEvent("pointermove", { clientX: x, clientY: y, bubbles: true }));
    return target.matches(".is-pointed") && (isDragged || !sheet.matches(".is-at-lane"));
  }

  function isOwn(x, y) {
    const [column, row] = [Math.round(x), Math.round(y)];
    const key = `${column} ${row}`;
    if (!known.has(key)) known.set(key, leadsToTarget(column, row));
    return known.get(key);
  }

  function aims() {
    const shaft = !isDragged && target.querySelector(".ds-lane-shaft");
    if (!shaft) {
      const box = (target.querySelector(".ds-lane-grip, .ds-hit") ?? target).getBoundingClientRect();
      return [{ x: box.x + box.width / 2, y: box.y + box.height / 2 }];
    }
    const at = (share) => shaft.getPointAtLength(share * shaft.getTotalLength()).matrixTransform(shaft.getScreenCTM());
    return [0.5, 0.65, 0.35, 0.8, 0.2].map(at);
  }

  const shifts = [0, 2, -2, 4, -4, 6, -6, 8, -8, 10, -10];
  const centres = aims().flatMap(({ x, y }) => shifts.flatMap((dx) => shifts.map((dy) => ({ x: x + dx, y: y + dy }))));
  const angles = Array.from({ length: 12 }, (_, k) => (k * Math.PI) / 6);
  const fits = ({ x, y }, r) => isOwn(x, y) && angles.every((a) => isOwn(x + r * Math.cos(a), y + r * Math.sin(a)));
  let size = wanted;
  // The outermost pixels of a disc have their middles half a pixel inside it, and rounding moves them by another half.
  while (size > 0 && !centres.some((centre) => fits(centre, size / 2 - 1))) size -= 2;
  for (const el of sheet ? [sheet, sheet.parentElement] : []) el.dispatchEvent(new PointerEvent("pointerleave"));
  return size;
};
