// Adds "New protocol" to the Launcher. It creates a short notebook with a protocol that already runs.
import { join } from "./course/files.js";

const COMMAND = "dslab:new-protocol";
const STEM = "my-protocol";
const KERNEL = { name: "python3", display_name: "Python 3 (ipykernel)", language: "python" };

const INTRODUCTION = `# My protocol

This notebook already runs: choose *Run → Run All Cells*. Then change it, one step at a time, into a protocol of your
own. The course's guide *Your own protocol* explains each step, and \`help(Node)\` lists what a server can do.

**Assumptions.** Messages can be lost or duplicated. Servers can crash and restart, but their disks survive.`;

const PROTOCOL = `from dslab import Lab, Node, System, find_failure, message


@message
class News:
    """{source} tells {target} the news."""
    text: str


class Server(Node):
    durable = {"news": None}  # a crash erases all other attributes

    def on_start(self):  # also runs after each restart
        if self.id == "n1":
            self.news = "hello"
        self.set_timer("gossip", between=(100, 200))

    def on_gossip_timeout(self):
        if self.news is not None:
            self.send(self.random.choice(self.peers), News(self.news))
        self.set_timer("gossip", between=(100, 200))

    def on_news(self, sender, m):
        self.news = m.text`;

const PROPERTIES = `def nothing_invented(world):
    """No server holds anything but n1's news."""
    for server in world.servers:
        if server.status == "up" and server.news not in (None, "hello"):
            return f"{server.id} holds {server.news!r}"


def everyone_knows(world):
    """Every running server has the news."""
    running = [server for server in world.servers if server.status == "up"]
    unaware = [server.id for server in running if server.news is None]
    if len(unaware) == len(running):
        return "no running server has the news"
    if unaware:
        return f"{unaware[0]} has not heard the news"
    return True


# \`always\` must hold after every event, and \`after_faults\` once the faults have ended.
system = System(Server, nodes=3, always=[nothing_invented], after_faults=[everyone_knows])
Lab(system, until=1_000)`;

const SEARCH_TEXT = `## Search for a failure

The search tries only the \`kinds\` of fault that you list. The protocol survives a \`"reboot"\`, but not a \`"crash"\`,
after which a server stays down. What goes wrong in a run with a crash?`;

const SEARCH = `kinds = ["loss", "duplicate", "reboot"]  # add "crash" to see a failure
find_failure(system, runs=50, until=1_000, kinds=kinds)`;

const ANSWER = `<details><summary>Answer</summary>

n1 crashes before it has told anyone, so the only copy of the news is on a server that stays down. No protocol can
spread it from there. You could weaken the goal: if any running server has the news, then all of them must have it.

The search suggests another way out. \`System(..., tolerates=0)\` demands the goal only in runs where no server stays
down.

</details>`;

/** Return the new notebook in Jupyter's file format. */
function template() {
  const text = { cell_type: "markdown", metadata: {} };
  const code = { cell_type: "code", metadata: {}, execution_count: null, outputs: [] };
  const cells = [
    { ...text, id: "introduction", source: INTRODUCTION },
    { ...code, id: "protocol", source: PROTOCOL },
    { ...code, id: "properties", source: PROPERTIES },
    { ...text, id: "search-text", source: SEARCH_TEXT },
    { ...code, id: "search", source: SEARCH },
    { ...text, id: "search-answer", source: ANSWER },
  ];
  return { cells, metadata: { kernelspec: KERNEL }, nbformat: 4, nbformat_minor: 5 };
}

/**
 * Return a name that no file in the folder has, even on a disk that ignores case.
 * @param {any} contents
 * @param {string} folder
 */
async function freeName(contents, folder) {
  const { content: files } = await contents.get(folder, { content: true });
  const taken = new Set(files.map(({ name }) => name.toLowerCase()));
  let name = `${STEM}.ipynb`;
  for (let number = 2; taken.has(name); number++) name = `${STEM}-${number}.ipynb`;
  return name;
}

/**
 * Write the notebook and return its path. Saving would overwrite a file that another tab has just created, whereas
 * the server refuses to rename onto one. So the notebook starts under a name that the server chooses.
 * @param {any} contents
 * @param {string} folder
 */
async function createNotebook(contents, folder) {
  const untitled = await contents.newUntitled({ path: folder, type: "notebook" });
  await contents.save(untitled.path, { type: "notebook", format: "json", content: template() });
  const name = await freeName(contents, folder);
  const renamed = await contents.rename(untitled.path, join(folder, name)).catch(() => untitled);
  return renamed.path;
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, load }) {
  const { ICommandPalette, Notification } = await load("@jupyterlab/apputils");
  app.commands.addCommand(COMMAND, {
    label: "New protocol",
    caption: "Create a notebook with a small protocol that already runs",
    execute: async ({ cwd = "" }) => {
      try {
        const path = await createNotebook(app.serviceManager.contents, cwd);
        return await app.commands.execute("docmanager:open", { path, kernel: { name: KERNEL.name } });
      } catch (error) {
        console.error("dslab: could not create the notebook.", error);
        Notification.error("The notebook could not be created. Check that you have write access to this folder.", {
          autoClose: false,
        });
      }
    },
  });
  // Neither service is awaited, so that the features after this one start at once.
  const item = { command: COMMAND, category: "Course" };
  app.resolveOptionalService(ICommandPalette).then((palette) => palette?.addItem(item));
  load("@jupyterlab/launcher")
    .then(({ ILauncher }) => app.resolveOptionalService(ILauncher))
    .then((launcher) => launcher?.add({ command: COMMAND, category: "Notebook", rank: 10 }))
    .catch(() => {}); // Notebook 7 has no Launcher
}
