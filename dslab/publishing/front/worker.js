// Runs playground/page.py in Pyodide. The worker's name says which page it serves; runtime.py packs its files.

const START = `
import gc
gc.disable()  # imports make no garbage
import os, site, zipfile
for archive in os.scandir("/archives"):
    zipfile.ZipFile(archive).extractall(site.getsitepackages()[0])
from dslab.widgets import bare
bare.install()
from dslab.playground.page import open_page
gc.freeze()
gc.enable()
open_page`;
const ARCHIVES = self.name === "playground" ? ["dslab.zip", "playground.zip"] : ["dslab.zip"];
const beside = (name) => new URL(name, import.meta.url).href;
const fail = (error) => postMessage(JSON.stringify({ failed: String(error) }));

async function unpacked(name) {
  const response = await fetch(beside(`${name}.bin`));
  if (!response.ok) throw new Error(`${name} returned status ${response.status}`);
  return [beside(name), await new Response(response.body.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer()];
}

async function start() {
  // All is fetched here, because Pyodide would wait for ever for a file that does not come.
  const names = ["pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json", ...ARCHIVES];
  const [{ loadPyodide }, ...fetched] = await Promise.all([import(beside("loader.js")), ...names.map(unpacked)]);
  const files = Object.fromEntries(fetched);
  const plainFetch = globalThis.fetch;
  globalThis.fetch = (address) => Promise.resolve(new Response(files[String(address)]));
  const pyodide = await loadPyodide({ indexURL: beside("."), env: { PYTHONDONTWRITEBYTECODE: "1" } });
  globalThis.fetch = plainFetch;
  pyodide.FS.mkdir("/archives");
  for (const name of ARCHIVES) pyodide.FS.writeFile(`/archives/${name}`, new Uint8Array(files[beside(name)]));
  return pyodide.runPython(START)(self.name, (text) => postMessage(text));
}

const started = start();
started.catch(fail);
addEventListener("message", ({ data }) => started.then((page) => page.receive(data)).catch(fail));
