// What a mark is worth, and which of several marks count. The gradebook follows the same rules.
/** @import { Dossier, Replay } from "./dossier.js" */
/** @import { Failure } from "./failure.js" */

/**
 * @typedef {{id: string, title: string, max_points: number, scheme: string, task: string, solution: string,
 *   rows: {html: string, points: number}[], optional?: boolean}} Question An exercise is `optional`, and has no rows.
 * @typedef {{id: string, question: string, text: string, html: string, words: number, code: string,
 *   source: string, version: string, blank: string, sketches?: {uri: string, problem: string}[],
 *   dossier?: Dossier, sketched?: string, automatic?: number, group?: string, failures?: Failure[],
 *   run?: Replay}} Answer `blank` says why there may be no text, and `sketched` is the pictures' fingerprint.
 *   Failed code has the `automatic` points of its checks, and its `group` describes the failure.
 * @typedef {{assignment: string, key: string, questions: Question[], answers: Answer[], saved: string[]}} PageData
 * @typedef {{scheme: string, rows: number[], other: number, remark: string, done: boolean, at?: number,
 *   settles?: Record<string, number>, first?: Mark | null, sketched?: string}} Mark `rows` has the earned share of each row, from 0 to 1,
 *   and `first` the marker's own mark from before settling.
 * @typedef {{marker: string, mark: Mark, points: number}} Opinion One marker's finished mark.
 */

/** Rounds to two decimals, a half upwards. @param {number} points */
export const rounded = (points) => Math.floor(points * 100 + 0.5 + 1e-9) / 100;

/** @param {number[]} numbers */
export const sumOf = (numbers) => rounded(numbers.reduce((sum, number) => sum + number, 0));

/** Returns what all spellings of a marker's name have in common. @param {string} name */
export const markerId = (name) => name.trim().toLowerCase();

/** Returns what markers call an answer, in place of a name. @param {Answer} answer */
export const labelOf = (answer) => answer.id.split(":")[0];

/** Returns what the answers that fail one exercise in the same way have in common. @param {Answer} answer */
export const groupOf = ({ question, group }) => JSON.stringify([question, group]);

/** Whether this is failed code, whose mark is its `other` points. @param {Answer} answer */
export const isCode = (answer) => Boolean(answer?.failures);

/** Reads typed points, with a decimal point or comma; anything else is NaN. @param {string} text */
export function parsePoints(text) {
  const plain = text.normalize("NFKC").trim().replace(",", ".").replace("−", "-");
  return /^[-+]?(\d+\.?|\d*\.\d\d?)$/.test(plain) ? Number(plain) : NaN;
}

/** @param {Mark} mark @param {number[]} weights @param {number} most */
export function pointsOf(mark, weights, most) {
  const earned = mark.rows.map((share, row) => (share === 1 ? weights[row] : rounded(share * weights[row])));
  return Math.max(0, Math.min(most, sumOf([...earned, mark.other])));
}

/** @param {Question} question @returns {Mark} */
export function blankMark(question) {
  return { scheme: question.scheme, rows: question.rows.map(() => 0), other: 0, remark: "", done: false };
}

/** @param {Mark} mark */
export const givesPoints = (mark) => mark.rows.some(Boolean) || mark.other > 0;

/** Whether a mark was made with the question's present scheme. @param {Mark} mark @param {Question} question */
export const fitsScheme = (mark, question) => mark?.scheme === question.scheme && mark.rows.length === question.rows.length;

/** Whether the pictures are still those that the marker saw, if any. @param {Mark} mark @param {Answer} answer */
export const fitsSketches = (mark, answer) => !mark?.sketched || mark.sketched === answer.sketched;

/** Returns the opinions that no settlement has overruled. @param {Opinion[]} opinions */
export function standing(opinions) {
  const settled = opinions.flatMap(({ mark }) => Object.entries(mark.settles ?? {}));
  const isOverruled = ({ marker, mark }) => settled.some(([name, at]) => markerId(name) === markerId(marker) && mark.at <= at);
  return opinions.filter((opinion) => !isOverruled(opinion));
}
