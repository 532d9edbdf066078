"""Rewords the package's messages where they are written, to show that no other code depends on their wording.

In a copy of the package, every word of a message is spelled backwards. The phrases that code searches for stay, as they
would if a maintainer did not know about them. A module that parses another's sentence therefore no longer finds it.

A text counts as a message if it is an f-string with a word beside a space, or a plain string of three or more words.
Shorter strings are taken for kinds and keys.
"""

import ast
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from fnmatch import fnmatch
from importlib import import_module
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
_SEARCHING_METHODS = {
    *("startswith", "endswith", "partition", "rpartition", "split", "rsplit", "removeprefix", "removesuffix"),
    *("replace", "find", "index", "count"),
}
_FEWEST_WORDS = 3
_WORD = re.compile(r"(?<![^\s\"(])[A-Za-z]+(?![^\s.,:;?!'\")])")
_BESIDE_A_SPACE = re.compile(r"[A-Za-z]{2}[.,:]? | [A-Za-z]{2}")
_MARKUP = re.compile(r"</?[a-z]+[ >]|\\[a-z(]|\(\?")  # HTML and regular expressions


def _backwards(text):
    return _WORD.sub(lambda word: word[0][::-1], text)


def _is_text(node):
    return isinstance(node, ast.Constant) and isinstance(node.value, str)


class Garbler(ast.NodeTransformer):
    """Rewords the messages in a module."""

    def visit_Expr(self, node):
        is_docstring = _is_text(node.value)
        return node if is_docstring else self.generic_visit(node)

    def visit_Compare(self, node):
        return node

    def visit_Call(self, node):
        if isinstance(node.func, ast.Attribute):
            is_pattern = isinstance(node.func.value, ast.Name) and node.func.value.id == "re"
            is_list_of_keys = node.func.attr == "split" and _is_text(node.func.value)
            if is_pattern or is_list_of_keys:
                return node
            if node.func.attr in _SEARCHING_METHODS:
                node.func = self.visit(node.func)
                return node
        return self.generic_visit(node)

    def visit_JoinedStr(self, node):
        texts = [part for part in node.values if _is_text(part)]
        is_message = any(_BESIDE_A_SPACE.search(part.value) for part in texts)
        is_markup = any(_MARKUP.search(part.value) for part in texts)
        for part in node.values:
            if not _is_text(part):
                part.value = self.visit(part.value)
            elif is_message and not is_markup:
                part.value = _backwards(part.value)
        return node

    def visit_Constant(self, node):
        if _is_text(node) and len(_WORD.findall(node.value)) >= _FEWEST_WORDS and not _MARKUP.search(node.value):
            node.value = _backwards(node.value)
        return node


def _is_chosen(module, patterns):
    is_wanted = any(fnmatch(module, pattern) for pattern in patterns)
    is_spared = any(fnmatch(f"!{module}", pattern) for pattern in patterns)
    return is_wanted and not is_spared


def environment_with(folder, garbled=()):
    """Return an environment in which Python finds a reworded copy of the package, which is made in `folder`.

    Args:
        garbled: the modules to reword, as patterns such as "dslab.view.*". One that begins with "!" is an exception.
    """
    root = ROOT
    if garbled:
        root = Path(tempfile.mkdtemp(dir=folder))
        shutil.copytree(ROOT / "dslab", root / "dslab")
        (root / "notebooks").symlink_to(ROOT / "notebooks")
        for path in (root / "dslab").rglob("*.py"):
            module = ".".join(path.relative_to(root).with_suffix("").parts).removesuffix(".__init__")
            if _is_chosen(module, garbled):
                tree = Garbler().visit(ast.parse(path.read_bytes()))
                path.write_text(ast.unparse(tree), "utf-8")
    return os.environ | {"PYTHONPATH": os.pathsep.join([str(root), str(ROOT)]), "PYTHONHASHSEED": "0"}


def in_new_process(function, folder, garbled=()):
    """Return what a module's function returns, as JSON, in a process of its own that works in `folder`."""
    result = Path(folder, "result.json")
    command = [sys.executable, "-m", __name__, function.__module__, function.__name__, result]
    environment = environment_with(folder, garbled)
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8", check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(result.read_bytes())


def main(module, name, result):
    """Do the work of `in_new_process`."""
    function = getattr(import_module(module), name)
    Path(result).write_text(json.dumps(function()), "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
