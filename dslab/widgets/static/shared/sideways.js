// For views that scroll sideways.

import { setAttrs } from "./format.js";

/** Keeps the sides to which an area can be scrolled on in its `data-more`; call what it returns when the content changes. */
export function markMore(scroller) {
  const mark = () => {
    const left = scroller.scrollLeft;
    const sides = [left > 2 && "left", left + scroller.clientWidth < scroller.scrollWidth - 2 && "right"];
    setAttrs(scroller, { "data-more": sides.filter(Boolean).join(" ") || null });
  };
  scroller.addEventListener("scroll", mark);
  return mark;
}
