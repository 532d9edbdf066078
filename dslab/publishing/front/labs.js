// The labs of the playground's page. Two of them show the same time: that of the one which was touched last.

import { keepOneClock } from "../../widgets/static/playground/clock.js";
import { h } from "../../widgets/static/shared/format.js";
import { labModel } from "./python.js";

const UNTOUCHED_PLAYS_US = 3_000_000;
const KEEPS_BRANCH = new Set(["extend", "foresee", "sign", "look"]);

/** Draws into `holder` the labs that Python lists. `labProgram` comes from pages.py. */
export function createLabs(holder, labProgram, ask) {
  let labs = [];
  let wasTouched = false;

  /** Asks for something that depends on the cursors. */
  function change(message) {
    for (const root of holder.querySelectorAll(".dslab-lab")) root.dispatchEvent(new Event("dslab-share"));
    return ask(message);
  }

  function open(listed, position) {
    const { render, parts } = labProgram();
    const model = labModel(listed, (message) => (message.command && !KEEPS_BRANCH.has(message.command.do) ? change(message) : ask(message)));
    const lab = { number: listed.number, model, render, el: h(document, "div", {}), ctx: null, remove: null };
    for (const name of Object.keys(parts)) if (!listed.parts.includes(name)) delete parts[name];
    parts.page = {
      tabs: () => [],
      views(ctx) {
        lab.ctx = ctx;
        return {};
      },
    };
    for (const type of ["pointerdown", "keydown"]) lab.el.addEventListener(type, () => { wasTouched = true; }, true);
    holder.insertBefore(lab.el, holder.children[position] ?? null);
    lab.remove = render(lab);
    return lab;
  }

  function hear(message) {
    for (const lab of labs) {
      if (message.labs.some(({ number }) => number === lab.number)) lab.model.hear(message);
      else {
        lab.remove();
        lab.el.remove();
      }
    }
    labs = message.labs.map((listed, position) => labs.find(({ number }) => number === listed.number) ?? open(listed, position));
  }

  function restUntouched() {
    const { store, seek } = labs[0].ctx;
    if (!wasTouched && store.playing && store.cursor.time_us > UNTOUCHED_PLAYS_US) seek({ us: UNTOUCHED_PLAYS_US });
  }

  function becomeRecordings() {
    for (const { model, el, render, remove } of labs) {
      remove();
      render({ model: { ...model, send: null }, el });
    }
  }

  function play({ touched }) {
    const [first] = labs;
    wasTouched ||= touched;
    if (!first.ctx.store.playing && !first.ctx.settings.reducedMotion) first.ctx.play(1);
  }

  keepOneClock(holder);
  new MutationObserver(restUntouched).observe(holder, { subtree: true, attributeFilter: ["data-time-us"] });
  return { hear, change, becomeRecordings, play, playing: () => labs.some(({ ctx }) => ctx.store.playing) };
}
