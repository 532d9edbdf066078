// The side panel's way to the notebook Review. `widgets/progress/mistakes.py` exports the day on which each question is due.
import { element } from "../cells.js";
import { join } from "./files.js";

const NOTEBOOK = "review.ipynb";

/** @param {import("./files.js").Course} course */
export async function countDue(course) {
  const days = await course.read("data/dslab-review.json");
  if (!Array.isArray(days)) return 0;
  // With a time of day, a date is read in the student's time zone.
  return days.filter((day) => new Date(`${day}T00:00`).getTime() <= Date.now()).length;
}

/**
 * Opens the notebook, and starts a sitting.
 * @param {any} app
 * @param {string} path
 */
async function startSitting(app, path) {
  const panel = await app.commands.execute("dslab:go-to", { path });
  if (!panel?.context) return; // Notebook 7 opens it in a new tab
  await Promise.all([panel.context.ready, panel.sessionContext.ready]);
  if (app.shell.currentWidget === panel) await app.commands.execute("notebook:run-all-cells");
}

/**
 * Returns a list with the button, which is empty if the course has no such notebook.
 * @param {any} app
 * @param {import("./files.js").Course} course
 * @param {number} due
 */
export function reviewButton(app, course, due) {
  if (!course.files.has(NOTEBOOK)) return [];
  const count = due === 1 ? "1 question" : `${due || "no"} questions`;
  const onclick = () => startSitting(app, join(course.folder, NOTEBOOK));
  return [element("button", { className: "dslab-review-button", onclick }, `Review: ${count} due`)];
}
