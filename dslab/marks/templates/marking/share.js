// Divides the answers among markers who have no connection to each other.
import { groupOf, isCode } from "./points.js";
/** @import { Answer } from "./points.js" */

/** @typedef {{without: string[], part: number, parts: number, second: boolean, shortcuts: boolean,
 *   uneven?: boolean}} Settings `without` has the questions that are left to others, and `second` asks for second marking.
 * `uneven` keeps the division of earlier pages, for a team that has begun with it; their settings lack this field. */

/** @type {Settings} */
export const USUAL_SETTINGS = { without: [], part: 1, parts: 1, second: false, shortcuts: true, uneven: false };

/** Returns the part that reviews each group of failed code. A group stays whole, so that one person marks its mistake,
 * and the largest remaining group goes to the part with the least work.
 * @param {Answer[]} answers @param {number} parts @returns {Map<string, number>} */
function groupOwners(answers, parts) {
  const sizes = new Map();
  for (const group of answers.filter(isCode).map(groupOf)) sizes.set(group, (sizes.get(group) ?? 0) + 1);
  const loads = Array.from({ length: parts }, () => 0);
  return new Map([...sizes].sort((first, second) => second[1] - first[1]).map(([group, size]) => {
    const owner = loads.indexOf(Math.min(...loads));
    loads[owner] += size;
    return [group, owner + 1];
  }));
}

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
  const reviewers = groupOwners(answers, parts);
  return questions.flatMap((id) => {
    const all = answers.filter((answer) => answer.question === id);
    if (isCode(all[0])) return all.filter((answer) => reviewers.get(groupOf(answer)) === part && !without.includes(id));
    const papers = all.filter((answer) => answer.code).sort((first, second) => first.code.localeCompare(second.code, "en"));
    return [...cut(all.filter((answer) => !answer.code)), ...cut(papers)];
  });
}
