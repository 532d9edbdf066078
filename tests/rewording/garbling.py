"""Rewords the package's messages where they are written, to show that no other code depends on their wording.

An import hook spells every word of a message backwards. It leaves alone the phrases that code searches for, just as a
maintainer would who does not know about them. A module that parses another's sentence therefore no longer finds it.

A text counts as a message if it is an f-string with a word beside a space, or a plain string of three or more words.
Shorter strings are taken for kinds and keys.
"""

import ast
import json
import os
import re
import subprocess
import sys
from fnmatch import fnmatch
from importlib import import_module
from importlib.machinery import PathFinder, SourceFileLoader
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


class _Garbler(ast.NodeTransformer):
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


class _Loader(SourceFileLoader):
    def get_code(self, fullname):
        """Compile the source every time, so that no garbled bytecode is ever cached."""
        tree = ast.parse(self.get_data(self.path), self.path)
        return compile(_Garbler().visit(tree), self.path, "exec", dont_inherit=True)


class _Finder:
    def __init__(self, patterns):
        self._wanted = [pattern for pattern in patterns if not pattern.startswith("!")]
        self._spared = [pattern.removeprefix("!") for pattern in patterns if pattern.startswith("!")]

    def find_spec(self, name, path, target=None):
        is_wanted = any(fnmatch(name, pattern) for pattern in self._wanted)
        is_spared = any(fnmatch(name, pattern) for pattern in self._spared)
        if not is_wanted or is_spared:
            return None
        spec = PathFinder.find_spec(name, path)
        if spec and spec.origin:
            spec.loader = _Loader(name, spec.origin)
        return spec


def in_new_process(function, folder, garbled=()):
    """Return what a module's function returns, as JSON, in a process of its own that works in `folder`.

    Args:
        garbled: the modules to reword, as patterns such as "dslab.view.*". One that begins with "!" is an exception.
    """
    result = Path(folder, "result.json")
    command = [sys.executable, "-m", __name__, function.__module__, function.__name__, result, *garbled]
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTHONHASHSEED": "0"}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8", check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(result.read_bytes())


def main(module, name, result, *garbled):
    """Do the work of `in_new_process`."""
    assert "dslab" not in sys.modules, "the hook comes too late"
    sys.meta_path.insert(0, _Finder(garbled))
    function = getattr(import_module(module), name)
    Path(result).write_text(json.dumps(function()), "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
