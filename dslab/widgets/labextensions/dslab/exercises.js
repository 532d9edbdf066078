// Which cells of a notebook make an exercise, and which of them a check depends on. All functions take cell models.

export const MARKER = /^[ \t]*(?:#|\/\/) -+ exercise: ([a-z0-9][a-z0-9-]*)/m;
const QUESTION = /^problems\.(?:check|first_false_line)\(\s*"([^"]+)"/m;
const DEFINITION = /^(?:(?:async +)?def|class) +(\w+)|^([A-Z][A-Z\d_]*) *=/gm, ASSIGNMENT = /^(\w+) *=/gm;

export const sourceOf = (cell) => cell.sharedModel.getSource();
export const about = (cell) => (cell.type === "code" && cell.getMetadata("dslab")) || {};
export const isCheck = (cell) => about(cell).role === "check";
/** Empty lines and blanks at the ends of lines make no difference, as for `digest` in `progress/answers.py`. */
export const plain = (code) => code.trim().split(/\s*\n/).join("\n");

/** Whether this is a set-up cell with imports. It may define more, but it starts nothing, since the grader runs it too. */
export const hasImports = (cell) => about(cell).role === "setup" && /^[ \t]*(from [\w.]+ )?import \S/m.test(sourceOf(cell));

/** The id of the checked question that a cell asks, if any. */
export const questionOf = (cell) => (cell.type === "code" ? QUESTION.exec(sourceOf(cell))?.[1] : undefined);

/** Whether this is a cell of the course that has nothing but imports. */
export function onlyImports(cell) {
  if (about(cell).role !== "setup") return false;
  const lines = sourceOf(cell).replace(/#.*/g, "").replace(/import \(([\w\s,]*)\)/g, "import x").split("\n").filter((line) => line.trim());
  return lines.length > 0 && lines.every((line) => /^(from [\w.]+ )?import [\w., ]+$/.test(line));
}

/** A copy of an answer's cell has its metadata too, so the id decides first. */
export function answerOf(cells, exercise) {
  const code = cells.filter((cell) => cell.type === "code");
  return code.find((cell) => cell.id === `${exercise}-exercise`)
    ?? code.find((cell) => about(cell).role === "answer" && about(cell).exercise === exercise)
    ?? code.find((cell) => MARKER.exec(sourceOf(cell))?.[1] === exercise);
}

export const checksOf = (cells, exercise) => cells.filter((cell) => isCheck(cell) && about(cell).exercise === exercise);

/** The text of each exercise's answer, by the exercise's id. */
export function answersIn(cells) {
  const exercises = new Set(cells.filter(isCheck).map((cell) => about(cell).exercise));
  return [...exercises].flatMap((id) => [answerOf(cells, id)].filter(Boolean).map((cell) => [id, sourceOf(cell)]));
}

/** The cells of its part that stand above a cell. */
export function above(cells, cell) {
  const before = cells.slice(0, cells.indexOf(cell));
  return before.slice(Math.max(0, before.findLastIndex((one) => one.type === "markdown" && one.getMetadata("tags") && /^## /m.test(sourceOf(one)))));
}

const defined = (cell, pattern) => [...sourceOf(cell).matchAll(pattern)].map((found) => found[1] ?? found[2]);

/** The answers that a lesson's cell names: those of its own part, and earlier ones that it asks `yours_or` for. */
export function answersUsedBy(cells, cell) {
  const { role } = about(cell), source = sourceOf(cell);
  if (role !== "setup" && role !== "demo") return [];
  const part = above(cells, cell), mentioned = source.match(/(?<![\w.])[A-Za-z_]\w*/g) ?? [];
  const requested = [...source.matchAll(/yours_or\(\s*["'](\w+)/g)].map((found) => found[1]);
  return cells.slice(0, cells.indexOf(cell)).filter((earlier) => {
    if (about(earlier).role !== "answer" || earlier !== answerOf(cells, about(earlier).exercise)) return false;
    const wanted = part.includes(earlier) ? mentioned : requested;
    return [...defined(earlier, DEFINITION), ...defined(earlier, ASSIGNMENT)].some((name) => wanted.includes(name));
  });
}

/** Whether an answer still contains the line that the student is to replace. */
export const isStub = (answer) => /\braise NotImplementedError/.test(sourceOf(answer));

/** What a cell builds on through `yours_or`, in the notebook's order: set-up cells, earlier answers and their helpers. */
export function basesOf(cells, cell, hasRun) {
  const found = new Set();
  const users = new Set([cell]); // it grows during the loop, because an answer that is used may build on another
  for (const user of users) {
    const setups = above(cells, user).filter((earlier) => about(earlier).role === "setup" && sourceOf(earlier).includes("yours_or("));
    for (const setup of setups) {
      const answers = answersUsedBy(cells, setup).filter((answer) => hasRun(answer) || !isStub(answer));
      for (const answer of answers) {
        users.add(answer);
        for (const base of [setup, answer, ...helpersOf(cells, answer, hasRun)]) found.add(base);
      }
    }
  }
  return cells.filter((candidate) => found.has(candidate));
}

/**
 * The student's own cells that define something which an answer uses, directly or through another of them.
 * A cell that only sets a variable may be any experiment, so it counts only if it `hasRun`.
 */
export function helpersOf(cells, answer, hasRun) {
  const isPiece = (cell) => about(cell).role === "answer" && about(cell).exercise === about(answer).exercise; // of a split answer
  const own = cells.filter((cell) => cell.type === "code" && cell !== answer && (!about(cell).role || isPiece(cell))).toReversed();
  const known = new Set([...defined(answer, DEFINITION), ...defined(answer, ASSIGNMENT)]), found = new Set([answer]);
  for (const user of found) {
    for (const name of new Set(sourceOf(user).match(/(?<![\w.])[A-Za-z_]\w*/g))) {
      if (known.has(name)) continue;
      known.add(name);
      const giver = own.find((cell) => [...defined(cell, DEFINITION), ...(hasRun(cell) ? defined(cell, ASSIGNMENT) : [])].includes(name));
      if (giver) found.add(giver);
    }
  }
  return cells.filter((cell) => found.has(cell) && cell !== answer);
}
