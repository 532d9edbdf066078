// Draws the side panel: *Continue*, *Review*, and the weeks with their parts, workshops, ticks and work to hand in.
import { element } from "../cells.js";
import { continuation, openAt } from "./place.js";
import { reviewButton } from "./review.js";

export const STYLE = `
#dslab-course { display: flex; flex-direction: column; min-width: var(--jp-sidebar-min-width, 250px); height: 100%; color: var(--jp-ui-font-color0);
  background: var(--jp-layout-color1); font: var(--jp-ui-font-size1)/1.35 var(--jp-ui-font-family); }
#dslab-course > div:first-child { display: grid; gap: 6px; padding: 10px; border-bottom: 1px solid var(--jp-border-color2); }
#dslab-course nav { position: relative; flex: 1; min-height: 0; overflow-y: auto; }
#dslab-course details { border-bottom: 1px solid var(--jp-border-color2); }
#dslab-course summary { display: list-item; padding: 6px 10px; font-weight: 650; cursor: pointer; }
#dslab-course summary small { display: inline; margin-left: 6px; }
#dslab-course summary small:last-child { float: right; margin-top: 1px; }
#dslab-course summary::after { content: ""; display: block; clear: right; }
#dslab-course small { display: block; color: var(--jp-ui-font-color1); font-size: 0.88em; font-weight: 400; }
#dslab-course :focus-visible { outline: 2px solid var(--jp-brand-color1); outline-offset: -2px; }
#dslab-course nav button { display: flex; gap: 8px; width: 100%; padding: 5px 10px; border: 0; border-radius: 0; background: none;
  color: inherit; font: inherit; text-align: left; cursor: pointer; }
#dslab-course nav button > :first-child { flex: 1; overflow-wrap: anywhere; }
#dslab-course nav button:disabled { color: var(--jp-ui-font-color2); cursor: default; }
#dslab-course nav :is(button:enabled, summary):hover { background: var(--jp-layout-color2); }
#dslab-course nav button[aria-current] { background: var(--jp-layout-color2); box-shadow: inset 3px 0 var(--jp-brand-color1); }
#dslab-course nav button.dslab-due { width: calc(100% - 20px); margin: 4px 10px 8px; border: 1px solid var(--jp-border-color0); border-radius: 6px; font-weight: 600; }
@media (forced-colors: active) { #dslab-course nav button[aria-current] { border-left: 3px solid; } }
@media (max-height: 400px) { #dslab-course { display: block; overflow-y: auto; } }
#dslab-course p { margin: 0 10px 4px; }
.dslab-ticks { display: flex; flex-wrap: wrap; place-content: start end; gap: 3px; max-width: 48px; padding-top: 2px; }
.dslab-ticks span { box-sizing: border-box; width: 14px; height: 14px; border: 1px solid; border-radius: 3px; font-size: 10px; line-height: 12px; text-align: center; }
.dslab-ticks .is-done { border-color: transparent; background: var(--jp-ui-font-color0); color: var(--jp-layout-color1); }
.dslab-ticks .is-once { border-style: dashed; }
/* A solved question says so also if its card was not saved, or its widget has gone with the kernel. */
.dslab-solved:not(:has(.dc-tick, .dc-lines))::after { content: "✓ You have solved this question."; display: block;
  margin-left: calc(var(--jp-cell-prompt-width) + var(--jp-cell-collapser-width));
  font: 600 var(--jp-ui-font-size1)/2 var(--jp-ui-font-family); color: var(--jp-ui-font-color0); }
.dslab-review-button { padding: 4px 12px; border: 1px solid var(--jp-border-color0); border-radius: 6px; background: none; color: inherit;
  font: inherit; cursor: pointer; }
.dslab-continue.dslab-continue { padding: 6px 12px; border: 1px solid transparent; border-radius: 6px; background: var(--jp-ui-font-color0);
  color: var(--jp-layout-color1); font: inherit; font-weight: 600; cursor: pointer; }`;

const SQUARES = { done: ["✓", "correct"], once: ["?", "passed earlier"], open: ["", "open"] };
const small = (text) => element("small", {}, text);

/** Arrange the course by weeks. Without weeks each section is a group. All workshops follow, under the course's headings. */
export function groupsOf({ notebooks, schedule }) {
  const marked = schedule.work.filter(({ kind }) => !["midterm", "final"].includes(kind));
  const workshops = schedule.workshops ?? {}; // an older course has no headings
  const planned = notebooks.filter(({ name }) => !schedule.signposts?.includes(name));
  const rows = planned.flatMap((notebook) => {
    const parts = notebook.parts.filter(({ number }) => number), work = marked.find((work) => work.notebooks.includes(notebook.name));
    if (parts.length) return parts.map((part) => ({ ...part, notebook, part, key: part.number, note: part.elective ? "elective" : "" }));
    const kind = workshops.Guides?.includes(notebook.name) ? "optional guide" : "optional workshop";
    const isWorkshop = notebook.place.includes("/"), note = work ? `counts towards “${work.name}”` : kind;
    return [{ notebook, key: notebook.name, title: notebook.title, exercises: notebook.parts.flatMap((part) => part.exercises),
      only: work?.only?.[notebook.name], elective: isWorkshop && !work, note: isWorkshop ? note : "" }];
  });
  const due = marked.flatMap((work) => work.notebooks.flatMap((name) => (
    notebooks.filter((notebook) => notebook.name === name).map((notebook) => ({ notebook, week: work.week })))));
  const order = Object.values(workshops).flat();
  const groups = schedule.weeks.map((week, i) => ({
    title: `Week ${i + 1}`, note: week.note, due: due.filter((work) => work.week === i + 1),
    rows: rows.filter(({ key }) => [...week.parts, ...week.notebooks].includes(key))
      .toSorted((a, b) => Number(!a.part && a.elective) - Number(!b.part && b.elective) || order.indexOf(a.key) - order.indexOf(b.key)),
  }));
  const headed = Object.entries(workshops).map(([title, names]) => ({
    title, rows: names.flatMap((name) => rows.filter(({ key }) => key === name)),
    due: due.filter((work) => !work.week && names.includes(work.notebook.name)),
  }));
  const others = rows.filter((row) => ![...groups, ...headed].some((group) => group.rows.includes(row)));
  const titleOf = ({ notebook }) => (notebook.place.includes("/") ? "Workshops" : notebook.title);
  for (const title of new Set(others.map(titleOf))) {
    groups.push({ title, rows: others.filter((row) => titleOf(row) === title), due: due.filter((work) => !work.week && titleOf(work) === title) });
  }
  return [...groups, ...headed].filter((group) => group.rows.length || group.due.length || group.note);
}

/** What is known of a hand-in. The page can't know whether the file was uploaded. */
function describeHandIn(prepared, isEdited) {
  if (!prepared) return "Not downloaded yet.";
  const day = new Date(prepared.at).toLocaleDateString("en-GB", { day: "numeric", month: "long" });
  const points = prepared.of ? `, with ${prepared.points} of ${prepared.of} visible points` : "";
  return `Downloaded on ${day}${points}. ${isEdited ? "You have changed the notebook since then." : "You must upload it yourself."}`;
}

export class CourseView {
  head = element("div");
  list = element("nav", { ariaLabel: "The course" });
  node = element("div", {}, this.head, this.list);
  #drawn = "";
  #current = "";

  constructor(app) {
    this.app = app;
  }

  /** Draw what has changed. The focus and the unfolded weeks stay. `due` counts the questions for *Review*. */
  draw(course, progress, due) {
    this.course = course;
    this.progress = progress;
    const way = continuation(course), groups = groupsOf(course), first = course.notebooks.find((notebook) => course.pathOf(notebook));
    const here = groups.flatMap(({ rows }) => rows).find((row) => row.notebook === way?.notebook && (!row.part || row.part === way.part));
    const required = course.notebooks.filter(({ place }) => !place.includes("/")).flatMap(({ parts }) => parts);
    const onclick = () => openAt(this.app, continuation(this.course) ?? { path: this.course.pathOf(first), cells: [first.parts[0]?.cell] });
    const head = [element("button", { className: "dslab-continue", disabled: !first, onclick }, way?.label ?? "Start the course")];
    if (this.#count(required)) head.push(small(`${this.#count(required)} exercises correct`));
    head.push(...reviewButton(this.app, course, due));
    if (course.problem) head.push(element("small", { role: "alert" }, course.problem));
    const folds = groups.map((group) => this.#group(group, here));
    const drawn = course.folder + [...head, ...folds].map((node) => node.outerHTML).join("");
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;

    const controls = () => [...this.node.querySelectorAll("button, summary")];
    const focus = controls().indexOf(document.activeElement), { scrollTop, children } = this.list;
    for (const [i, fold] of folds.entries()) fold.open = children[i]?.open ?? (!here && i === 0);
    this.head.replaceChildren(...head);
    this.list.replaceChildren(...folds);
    this.list.scrollTop = scrollTop;
    controls()[focus]?.focus({ preventScroll: true });
    if (here?.key !== this.#current) this.revealPlace();
    this.#current = here?.key;
  }

  /** Unfold the student's week, and scroll to it if the place is out of sight. */
  revealPlace() {
    const { list } = this, row = list.querySelector("[open] [aria-current]") ?? list.querySelector("[aria-current]");
    if (!row) return;
    row.parentElement.open = true;
    const top = row.offsetTop - list.scrollTop;
    if (top < 0 || top + row.offsetHeight > list.clientHeight) list.scrollTop = row.parentElement.offsetTop;
  }

  #count(rows) {
    const ids = rows.filter(({ elective }) => !elective).flatMap(({ only, exercises }) => only ?? exercises.map(({ id }) => id));
    return ids.length ? `${ids.filter((id) => this.progress.ticks.get(id) === "done").length} of ${ids.length}` : "";
  }

  #group({ title, note, rows, due }, here) {
    const numbers = rows.filter(({ part }) => part).map(({ key }) => key);
    const facts = [numbers.length > 1 ? `${numbers[0]}–${numbers.at(-1)}` : numbers[0], due.length && "hand in"];
    return element("details", {},
      element("summary", {}, title, " ", small(facts.filter(Boolean).join(" · ")), " ", small(this.#count(rows))),
      note ? element("p", {}, small(note)) : "",
      ...rows.map((row) => this.#row(row, row === here)), ...due.map(({ notebook }) => this.#handIn(notebook)));
  }

  #row({ notebook, title, cell, exercises, note, questions = [] }, isHere) {
    const squares = exercises.map((exercise) => {
      const state = this.progress.ticks.get(exercise.id) ?? "open", [sign, meaning] = SQUARES[state], name = `${exercise.title}: ${meaning}`;
      return element("span", { className: `is-${state}`, role: "img", title: name, ariaLabel: name }, sign);
    });
    const total = `${questions.length} ${questions.length === 1 ? "question" : "questions"}`;
    const solved = questions.length && `${questions.filter(this.progress.isSolved).length} of ${total} solved`;
    const button = this.#button(notebook, title, [note, solved].filter(Boolean).join(" · "), (path) => (
      openAt(this.app, (!cell && continuation(this.course, notebook.name)) || { path, cells: cell ? [cell, exercises[0]?.cell] : [] })));
    button.append(element("span", { className: "dslab-ticks" }, ...squares));
    if (isHere) button.ariaCurrent = "location";
    return button;
  }

  #handIn(notebook) {
    const note = describeHandIn(this.course.state.prepared[notebook.name], this.progress.edited.has(notebook.name));
    const button = this.#button(notebook, `To hand in: ${notebook.title}`, note, async (path) => {
      if (await this.app.commands.execute("dslab:go-to", { path })) await this.app.commands.execute("dslab:hand-in", { path });
    });
    button.className = "dslab-due";
    return button;
  }

  /** A button that acts on a notebook's file. It names that file if it is missing, or is not the course's own. */
  #button(notebook, title, note, act) {
    const path = this.course.pathOf(notebook), words = element("span", {}, title, " ", small(path ? note : `${notebook.place} is not in your folder.`));
    if (path && this.course.within(path) !== notebook.place) words.append(small(`in ${this.course.within(path)}`));
    return element("button", { disabled: !path, onclick: () => act(path) }, words);
  }
}
