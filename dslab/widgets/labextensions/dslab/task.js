// Which words of a text cell are the steps of its task. dslab/docs/source-format.md tells authors the normal case.

const VERBS = "add|change|choose|click|compare|crash|delay|delete|drag|drop|edit|experiment|find|follow|go|increase|lower|make|move"
  + "|open|pause|play|press|put|remove|replace|run|send|set|step|switch|try|turn|use|watch";
const THEN = "(?:Then|Now|First|Next|Afterwards|Finally),? ";
const ORDER = new RegExp(`^(?:${THEN})?(?:(?:When|With|After|Before|To) [^,]*, )?(?:${VERBS})\\b(?! (?:is|are|has) )|^(?:(?:In the|The) (?:\\w+ )?tab|Can you)\\b|, so press play`, "i");
const BEGINS_STEP = new RegExp(`^${THEN}(?!(?:a|each|the) )`);
const POINTS_BACK = /^\w+ (?:(?:one|each) of )?(?:it|its|them|their|this time)\b/;
const ANSWERING = /\banswer (?:the|its) question/i;
const DONE = /^Run (?:the|this)(?: next)? cell(?: when [^,.]*)?\.$/;      // or there would be no lab
const RUNS_CELL = /\b(?:re)?run\s(?:it|them|again|(?:\w+\s){1,2}cells?)\b|\b(?:in\sthe\scell|change\syour|own\sedits)\b/i;
const EDITS = /\b(?:add|change|decrease|delete|do\sthe\ssame|edit|find\sa\svalue|increase|lower|make|put|raise|remove|repeat|replace|set|try|use)\b/i;
const FOLDED_STEPS = "The steps of this lab";      // the summary of the only fold that is read
const STEP_LETTERS = 190;        // two lines of the row

/** The sentences of a paragraph, each with its `text` and a `range`. A full stop inside code ends none. */
function sentencesOf(block) {
  const doc = block.ownerDocument, walker = doc.createTreeWalker(block, doc.defaultView.NodeFilter.SHOW_TEXT), places = [];
  let text = "";
  while (walker.nextNode()) {
    const node = walker.currentNode;
    places.push({ node, from: text.length });
    text += node.data.replace(node.parentElement.closest("code") ? /[^]/g : /\s/g, (letter) => (letter.trim() ? "x" : " "));
  }
  return [...text.matchAll(/\S.*?(?:[.?!]["”]?(?= )|$)/g)].map(({ 0: words, index }) => {
    const range = doc.createRange(), end = index + words.length;
    const first = places.findLast(({ from }) => from <= index), last = places.findLast(({ from }) => from < end);
    range.setStart(block, 0);      // from outside an element that begins the sentence
    if (index) range.setStart(first.node, index - first.from);
    range.setEnd(last.node, end - last.from);
    return { text: words.trim(), range };
  });
}

const isOrder = ({ text }) => ORDER.test(text);
const isQuestion = (sentence) => Boolean(sentence?.text.endsWith("?"));
const isShort = (step) => step.length === 1 && step[0].text.split(" ").length < 4;      // as "Press play." is
const namesControl = ({ range }) => Boolean(range.cloneContents().querySelector("em"));

/**
 * Whether a step tells the reader to run a cell, or to change its code. A verb in italics is a control's name.
 * @param {Element} step
 */
export function asksForRun(step) {
  const words = [...step.childNodes].filter(({ nodeName }) => nodeName !== "EM").map(({ textContent }) => textContent).join("");
  return RUNS_CELL.test(words) || (EDITS.test(words) && Boolean(step.querySelector("code")));
}

/** A numbered list may also tell a story or an algorithm. */
const isTask = (block) => block.matches("ol") && [...block.children].map(sentencesOf).some((item) => item.some(isOrder) || isQuestion(item.at(-1)));

/** The place of the list that holds the steps, or -1. The verbs are English, so in other languages the lab's conditions point to it. */
function findList(section, conditions) {
  const list = section.findLastIndex((block) => isTask(block) || (block.matches("ol") && block.children.length === conditions));
  if (list >= 0 || !conditions || section.some((block) => sentencesOf(block).some(isOrder))) return list;
  return section.findLastIndex((block) => block.matches("ol"));
}

/** A paragraph from its first order on, cut into steps. The last paragraph may only ask. */
function stepsInProse(block, isLast, predicts) {
  const all = sentencesOf(block);
  const begins = (one) => isOrder(one) || ANSWERING.test(one.text) || (isLast && !predicts && one === all.at(-1) && isQuestion(one));
  const first = all.findIndex(begins), steps = [];
  if (first < 0) return [];
  const told = all.slice(first > 0 && POINTS_BACK.test(all[first].text) ? first - 1 : first).filter(({ text }) => !text.endsWith(":"));
  // A lab that asks for a prediction says itself that one has to answer and to play.
  const kept = told.filter(predicts ? namesControl : ({ text }) => !DONE.test(text));
  for (const [at, one] of kept.entries()) {
    const step = steps.at(-1), letters = step?.reduce((sum, { text }) => sum + text.length + 1, one.text.length);
    // A closing explanation stays with its step, however long that gets, because alone it would ask for nothing.
    const asksMore = kept.slice(at).some((later) => isOrder(later) || isQuestion(later) || namesControl(later));
    if (!step || (BEGINS_STEP.test(one.text) && !isShort(step)) || (letters > STEP_LETTERS && asksMore)) steps.push([one]);
    else step.push(one);
  }
  return steps.map((step) => step.flatMap(({ range }, i) => [i ? " " : "", range.cloneContents()]));
}

/**
 * @param {Element} text a rendered text cell
 * @param {boolean} predicts whether the lab asks for a prediction first
 * @param {number} [conditions] how many the lab's key `done` lists
 * @returns {HTMLElement[]} a new element for each step
 */
export function stepsOf(text, predicts, conditions = 0) {
  const holdsSteps = (block) => block.matches("details") && block.children[0]?.textContent === FOLDED_STEPS;
  const blocks = [...text.children].flatMap((block) => (holdsSteps(block) ? [...block.children] : [block]));
  const section = blocks.slice(blocks.findLastIndex((block) => block.matches("h1, h2, h3, h4, h5, h6")) + 1)
    .filter((block) => block.matches("p, ol")).map((block) => /** @type {Element} */ (block.cloneNode(true)));
  for (const block of section) for (const folded of block.querySelectorAll("details")) folded.remove();
  const list = findList(section, conditions);
  const steps = section.slice(Math.max(0, list)).flatMap((block, i) => {
    if (list >= 0 && i === 0) return [...block.children].map((item) => [...item.childNodes]);
    return block.matches("p") ? stepsInProse(block, block === section.at(-1), predicts) : [];
  }).map((content) => {
    const step = text.ownerDocument.createElement("div");
    step.append(...content);
    return step;
  });
  return steps.length === 1 && steps[0].textContent === "Press play." ? [] : steps;
}
