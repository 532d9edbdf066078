import assert from "node:assert/strict";
import { test } from "node:test";
import { watchVisible } from "../../dslab/widgets/static/shared/host.js";

test("a widget that left the screen and came back while the page was busy counts as seen", () => {
  let tell = null;
  let woken = 0;
  function IntersectionObserver(callback) {
    tell = callback;
    this.observe = () => {};
  }
  const sight = watchVisible({ ownerDocument: { defaultView: { IntersectionObserver }, addEventListener() {} } }, () => { woken += 1; });
  tell([{ isIntersecting: false }, { isIntersecting: true }]);
  assert.deepEqual([sight.seen(), woken], [true, 1]);
  tell([{ isIntersecting: true }, { isIntersecting: false }]);
  assert.deepEqual([sight.seen(), woken], [false, 1]);
});
