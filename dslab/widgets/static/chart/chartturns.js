// The sentences that lead up to a chart's heading, in the list that labs use.

import { createTurnList } from "../lab/turnlist.js";
import { freshId } from "../panels/standalone.js";
import { LISTED } from "../time/story.js";
/** @import { PacedChart } from "./chartpace.js" */

/**
 * A caption's index stands for the event of a lab's turn.
 * @param {Document} doc
 * @param {(time: number) => void} seek
 */
export function createChartTurns(doc, seek) {
  let captions = [];
  const store = {
    playing: false,
    locked: false,
    cursor: { event: 0 },
    branch: {},
    trace: { time: (index) => captions[index].at * 1000 },
  };
  /** @type {any} as much of a lab as the list needs */
  const lab = { doc, store, uid: freshId, seek: ({ event }) => seek(captions[event].at) };
  /** @type {any} a chart's head says each new caption itself */
  const narration = { saySentence: () => {} };
  const list = createTurnList(lab, narration, () => Object.assign(store, { telling: null }));

  /**
   * A chart that counts steps has no list, since its figure is one.
   * @param {PacedChart} chart
   * @param {number} heading the index of a caption
   * @param {boolean} playing
   */
  function update(chart, heading, playing) {
    captions = chart.captions;
    store.playing = playing;
    store.cursor.event = heading;
    const news = captions
      .slice(0, heading + 1)
      .map((caption, event) => ({ ...caption, event, major: true }))
      .filter(({ headline, event }) => headline !== captions[event - 1]?.headline);
    const turns = news.slice(-LISTED - 1, -1);
    const hasList = captions.length > 2 && !chart.counts_steps;
    list.update(hasList ? turns : undefined, playing ? "play" : "seek");
  }

  /**
   * Gives the list as many rows as fit.
   * @param {(rows: number) => boolean} fits judges the layout with that many
   */
  function fit(fits) {
    for (let rows = LISTED; rows >= 0; rows--) {
      list.el.style.setProperty("--ds-rows", String(rows));
      if (list.el.hidden || fits(rows)) return;
    }
  }

  return { el: list.el, update, fit };
}
