"""A joined script does what Node.js does with the same modules, or is refused with file and line."""

import json
import random
import subprocess

import pytest

from dslab.common.joiner import JoinError, classic_script, import_order, join, join_files

DECLARATIONS = [
    "export const NAME = () => VALUE;",
    "export function NAME() { const local = VALUE; return local; }",
    "const NAME_a = [1, 2], NAME = function local() { return VALUE; };\nexport {\n  NAME,\n};",
    "  export const { key: NAME, ...NAME_rest } = { key: () => VALUE };",
    "export let NAME_calls = 0; export const [, NAME] = [0, () => VALUE + NAME_calls++];",
    "export class NAME_c { static import = VALUE; }\nexport const NAME = () => NAME_c.import;",
    "export async function* NAME_g() {}\nexport const NAME_f = async () => await 1,\n  NAME = () => VALUE;",
]
IMPORTS = [
    ('import { NAME } from "PATH";', "NAME"),
    ("import {\n  NAME, // it's }\n} from 'PATH'", "NAME"),
    ('import{NAME as $NAME}from"PATH"; // renamed', "$NAME"),
    ('import "PATH";', "Number"),
]
DISTRACTIONS = [
    'log(`\nimport { x } from "./x.js";\nexport const local = ${{ a: `}${1}` }.a};\n/** @import x */\n`);',
    "/*\nexport default 1; import('./x.js')\n*/",
    r"""log(/[/"'`{]\//.source, (8) / 2 / 2, "\"//", '/*', typeof /}/);""",
    "{\nconst local = 1; log(local);\n}",
    "[1].forEach((local) => log(local++ / 2));",
]
RUN_BOTH = """
const logs = [];
for (const url of process.argv.slice(1)) {
  logs.push([]);
  globalThis.log = (...values) => logs.at(-1).push(values);
  await import(url);
}
console.log(JSON.stringify(logs));
"""


def write_program(folder, rng):
    """Write modules that import earlier ones, and return the last."""
    for number in range(7):
        lines, terms = [], [str(number)]
        for imported in rng.sample(range(number), min(number, 3)):
            statement, local = (text.replace("NAME", f"f{imported}") for text in rng.choice(IMPORTS))
            lines.append(statement.replace("PATH", f"../{imported % 2}/m{imported}.js"))
            terms.append(f"{local}()")
        lines.insert(0, rng.choice(DISTRACTIONS))
        lines.append(rng.choice(DECLARATIONS).replace("NAME", f"f{number}").replace("VALUE", " + ".join(terms)))
        lines.append(f"log({number}, f{number}())" + rng.choice([";\n", "", " // the end"]))
        file = folder / str(number % 2) / f"m{number}.js"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("\n".join(lines), newline=rng.choice(["\n", "\r\n"]))
    return file


@pytest.mark.needs("node")
def test_joined_scripts_do_what_nodes_own_modules_do(tmp_path):
    (tmp_path / "package.json").write_text('{"type": "module"}')
    urls, seeds = [], range(60)
    for seed in seeds:
        entry = write_program(tmp_path / str(seed), random.Random(seed))
        files = import_order([entry])
        whole, continued = entry.with_name("whole.cjs"), entry.with_name("continued.js")
        whole.write_text(classic_script(join(entry)))
        continued.write_text(join_files(files[:3]) + join_files(files, after=files[:3]))
        urls += [entry.as_uri(), whole.as_uri(), continued.as_uri()]
    done = subprocess.run(["node", "--input-type=module", "-e", RUN_BOTH, *urls], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    logs = json.loads(done.stdout)
    for seed in seeds:
        native, whole, continued = logs[3 * seed : 3 * seed + 3]
        assert native and native == whole == continued, seed


CLASH = r"`hidden` is also declared at .*library\.js:3"
REFUSED = {
    "function hidden() {}": CLASH,
    "export async function hidden() {}": CLASH,
    "class hidden {}": CLASH,
    "const first = f(1, 2), hidden = 2;": CLASH,
    "let { key: hidden } = {};": CLASH,
    'import { shown as hidden } from "./library.js";': CLASH,
    'import { hidden } from "./library.js";': "does not export",
    'import { count as total } from "./library.js";': "can change",
    'import library from "./library.js";': "this import",
    'import * as library from "./library.js";': "this import",
    'import { select } from "d3";': "relative path",
    'import "./missing.js";': "no file",
    'import "./main.js";': "cycle",
    "export default 1;": "this export",
    'export * from "./library.js";': "this export",
    'export { shown } from "./library.js";': "this export",
    "const a = 1; export { a as b };": "this export",
    "export { shown };": "not declared",
    "function f() { return import.meta.url; }": "no URL",
    'function f() { return import("./library.js"); }': "no URL",
    "const a = await f();": "await",
    "var a;": "var",
    "const { a = 1 } = {};": "pattern",
    "const a = 1\nconst b = 2;": "semicolon",
    "function f() {": "is unmatched",
    'f("text);': "is unmatched",
}


@pytest.mark.parametrize(("line", "problem"), REFUSED.items())
def test_what_cannot_be_joined_is_refused_with_file_and_line(tmp_path, line, problem):
    (tmp_path / "library.js").write_text("export const shown = 1;\nexport let count = 0;\nfunction hidden() {}\n")
    (tmp_path / "main.js").write_text(f'/* two\nlines */ import "./library.js";\n{line}\n')
    with pytest.raises(JoinError, match=rf"main\.js:3: .*{problem}"):
        join(tmp_path / "main.js")
