// Asks a notebook's kernel for something that must not become an output, because outputs are saved.
import { python } from "./cells.js";

/**
 * Call a function of the package with texts, and return its result as JSON. Rejects with a message for the student.
 * @param {any} panel
 * @param {string} module
 * @param {string} name
 * @param {...string} texts
 */
export async function askKernel({ sessionContext }, module, name, ...texts) {
  if (!sessionContext.hasNoKernel) await sessionContext.ready;
  const kernel = sessionContext.session?.kernel;
  if (!kernel) throw new Error("This notebook has no kernel. Choose one in the Kernel menu and try again");
  await kernel.info; // JupyterLite calls a kernel ready before Python is
  const user_expressions = { result: python(module, name, ...texts) };
  const request = kernel.requestExecute({ code: "", silent: true, stop_on_error: false, user_expressions });
  const reply = await request.done.catch(() => undefined);
  const result = reply?.content.user_expressions?.result;
  if (!result) throw new Error("The kernel did not answer. Try again when no cell is running");
  if (result.status !== "ok") throw new Error(result.evalue);
  return result.data["application/json"];
}
