// The speaker's window. That of reveal.js runs a second deck, so the remote would play a lab that the room can't see.

const VIEW = `<div class="now"></div><div class="next"></div><div class="said"></div>
<div class="clock"><button title="Reset the timer"></button><time></time></div>`;

let view = null;

/** Shows a slide, its notes and the next slide there. */
export function tellSpeaker(slide) {
  if (!view || view.closed) return;
  const fill = (place, from) => view.document.querySelector(place).replaceChildren(from?.cloneNode(true) ?? "");
  fill(".now", slide.querySelector(".sheet"));
  fill(".next", slide.nextElementSibling?.querySelector(".sheet"));
  fill(".said", slide.querySelector(".notes"));
  view.document.querySelector(".said").scrollTop = 0;
}

function startClock(clock) {
  const [button, time] = clock.children;
  let began = Date.now();
  const tick = () => {
    button.textContent = `${Math.floor((Date.now() - began) / 60_000)} min`;
    time.textContent = new Date().toLocaleTimeString([], { timeStyle: "short" });
  };
  button.addEventListener("click", () => (began = Date.now()));
  view.setInterval(tick, 500);
  tick();
}

/** Opens the window, whose keys go to `onKey`. */
export function openSpeaker(slide, onKey) {
  if (view && !view.closed) {
    view.focus();
    return;
  }
  view = open("", "", "width=1200,height=720");
  if (!view) return;
  const page = view.document;
  page.write(`<!doctype html><html lang="en"><link rel="stylesheet" href="deck.css"><body class="speaker">${VIEW}`);
  page.close();
  page.title = `Speaker’s view: ${document.title}`;
  const resize = () => page.body.style.setProperty("--scale", Math.min(view.innerWidth / 2560, view.innerHeight / 1440));
  view.addEventListener("resize", resize);
  view.addEventListener("keydown", onKey);
  addEventListener("pagehide", () => view?.close());
  resize();
  startClock(page.querySelector(".clock"));
  tellSpeaker(slide);
}
