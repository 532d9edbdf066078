// Says what all markers' records mean together: weights, points, flags and disagreements.
import { fitsScheme, fitsSketches, isCode, pointsOf, standing } from "./points.js";
/** @import { Answer, Mark, Opinion, PageData, Question } from "./points.js" */
/** @import { Store } from "./store.js" */

export class Ledger {
  /** @param {PageData} data @param {Store} store */
  constructor(data, store) {
    this.data = data;
    this.store = store;
    this.questions = new Map(data.questions.map((question) => [question.id, question]));
    this.answers = new Map(data.answers.map((answer) => [answer.id, answer]));
    /** The ids of marked answers that are not on this page. They are few, so that `lapsed` is quick. */
    this.retired = new Set(store.names.flatMap((marker) => [...store.recordsOf(marker).marks.keys()]).filter((id) => !this.answers.has(id)));
  }

  /** @param {Answer} answer */
  questionOf(answer) {
    return this.questions.get(answer.question);
  }

  /** Returns the markers' weights that differ from the scheme's, the newest first.
   * @param {Question} question @returns {{marker: string, points: number[]}[]} */
  reweightings(question) {
    return this.store.names
      .map((marker) => ({ ...this.store.get(marker, "weights", question.id), marker }))
      .filter(({ scheme, points }) => scheme === question.scheme && points.length === question.rows.length)
      .filter(({ points }) => question.rows.some((row, index) => row.points !== points[index]))
      .sort((first, second) => second.at - first.at);
  }

  /** @param {Question} question */
  weights(question) {
    return this.reweightings(question)[0]?.points ?? question.rows.map((row) => row.points);
  }

  /** @param {Question} question @param {Mark} mark */
  points(question, mark) {
    return pointsOf(mark, this.weights(question), question.max_points);
  }

  /** @param {Answer} answer @returns {Opinion[]} */
  opinions(answer) {
    const question = this.questionOf(answer);
    return this.store.names.flatMap((marker) => {
      const mark = this.store.get(marker, "marks", answer.id);
      const counts = fitsScheme(mark, question) && fitsSketches(mark, answer) && mark.done;
      return counts ? [{ marker, mark, points: this.points(question, mark) }] : [];
    });
  }

  /** Returns the marks from before the code or its automatic points changed, until the answer is marked again.
   * @param {Answer} answer @returns {Opinion[]} */
  lapsed(answer) {
    if (!isCode(answer) || this.opinions(answer).length) return [];
    const anyVersion = answer.id.replace(/[^:]*$/, "");
    const ids = [...this.retired].filter((id) => id.startsWith(anyVersion));
    return this.store.names.flatMap((marker) => ids.map((id) => this.store.get(marker, "marks", id))
      .filter((mark) => mark?.done)
      .map((mark) => ({ marker, mark, points: this.points(this.questionOf(answer), mark) })));
  }

  /** Returns how many points lie between the marks that count; 0 if they agree. @param {Answer} answer */
  disagreement(answer) {
    const points = standing(this.opinions(answer)).map((opinion) => opinion.points);
    return points.length ? Math.max(...points) - Math.min(...points) : 0;
  }

  /** @param {Answer} answer */
  flaggedBy(answer) {
    return this.store.names.filter((marker) => this.store.get(marker, "flags", answer.id)?.on);
  }
}
