// The pages that play on slides. Until one is ready, its slide shows the still picture instead.

const MOST_PRESSES = 40; // in one direction; a page that has not ended by then counts as broken

let streak = { slide: null, by: 0, presses: 0 };
const keyed = new WeakSet(); // the slides whose page has had a key

const frameOf = (slide) => slide.querySelector("iframe");

/** Loads the page of a slide, if it has one. */
export function load(slide) {
  if (!slide?.dataset.page || frameOf(slide)) return;
  const frame = document.createElement("iframe");
  frame.title = slide.querySelector("h2").textContent;
  frame.src = `${slide.dataset.page}#present`;
  slide.append(frame);
}

/** Gives a key to the page of a slide. False if nothing plays there. */
export function send(slide, key) {
  if (!slide.classList.contains("ready")) return false;
  keyed.add(slide);
  frameOf(slide).contentWindow.postMessage({ dslab: "key", key }, "*");
  return true;
}

/** Takes a page that has had no key to its end, now or when it is ready, so that the remote plays it backwards. */
export function enterBackwards(slide) {
  if (keyed.has(slide) || send(slide, "End")) return;
  slide.addEventListener("dslab-ready", () => slide.classList.contains("present") && enterBackwards(slide), { once: true });
}

/** Gives a button of the remote to the page. False if the slide should turn. A page that is not ready gets one press. */
export function play(slide, by) {
  if (streak.slide !== slide || streak.by !== by) streak = { slide, by, presses: 0 };
  streak.presses += 1;
  if (!frameOf(slide) || streak.presses > MOST_PRESSES) return false;
  return send(slide, by > 0 ? "PageDown" : "PageUp") || streak.presses === 1;
}

/** Calls `turn` with 1 or -1 when the page on the present slide has no further moment, and `swiped` for a swipe there. */
export function listen(turn, swiped) {
  addEventListener("message", ({ source, data }) => {
    const slide = [...document.querySelectorAll("iframe")].find((one) => one.contentWindow === source)?.parentElement;
    if (!slide) return;
    if (data?.dslab === "ready") {
      frameOf(slide).contentWindow.postMessage({ dslab: "deck" }, "*");
      slide.classList.add("ready");
      slide.dispatchEvent(new Event("dslab-ready"));
    }
    if (data?.dslab === "beyond" && slide.classList.contains("present")) turn(data.by);
    if (data?.dslab === "swipe" && slide.classList.contains("present")) swiped(data.by);
    if (data?.dslab === "stroke") {
      frameOf(slide).blur(); // so that the following keys come here directly
      document.body.dispatchEvent(new KeyboardEvent("keydown", { ...data.stroke, bubbles: true, cancelable: true }));
    }
  });
}
