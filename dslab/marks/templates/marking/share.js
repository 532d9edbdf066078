// Divides the answers among markers who have no connection to each other.
/** @import { Answer } from "./points.js" */

/** @typedef {{without: string[], part: number, parts: number, second: boolean, shortcuts: boolean,
 *   uneven?: boolean}} Settings `without` has the questions that are left to others, and `second` asks for second marking.
 * `uneven` keeps the division of earlier pages, for a team that has begun with it; their settings lack this field. */

/** @type {Settings} */
export const USUAL_SETTINGS = { without: [], part: 1, parts: 1, second: false, shortcuts: true, uneven: false };

/** Returns a marker's answers. Each question is cut into runs, so a late hand-in moves only answers at the cuts.
 * The remainders go to the parts in turn. Questions that are left to others take their turns too, so that markers
 * with different questions still cut in the same places.
 * Papers are cut apart from typed answers and in the order of their codes, so that each marker can take one pile.
 * @param {Answer[]} answers @param {Settings} settings @returns {Answer[]} */
export function shareOf(answers, { without, part, parts, uneven }) {
  let dealt = 0;
  const cut = (pile) => {
    const owners = pile.map((_, index) => (uneven ? Math.floor((index * parts) / pile.length) : (dealt + index) % parts));
    owners.sort((first, second) => first - second);
    dealt += pile.length;
    return pile.filter((answer, index) => owners[index] === part - 1 && !without.includes(answer.question));
  };
  const questions = [...new Set(answers.map((answer) => answer.question))];
  return questions.flatMap((id) => {
    const all = answers.filter((answer) => answer.question === id);
    const papers = all.filter((answer) => answer.code).sort((first, second) => first.code.localeCompare(second.code, "en"));
    return [...cut(all.filter((answer) => !answer.code)), ...cut(papers)];
  });
}
