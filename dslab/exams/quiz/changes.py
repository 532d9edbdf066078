"""Lists a file without its comments, and finds the changes of one line that a quiz can ask about.

Lines are changed as text, so the same rules serve every language. A change that does not compile is found out when it
is loaded.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import NamedTuple

from pygments.token import Comment, String

try:
    from pygments.lexers import get_lexer_by_alias
except ImportError:  # before Pygments 3.0
    from pygments.lexers import get_lexer_by_name as get_lexer_by_alias

LANGUAGES = {
    ".py": "python",
    ".go": "go",
    ".js": "javascript",
    ".mjs": "javascript",
    ".cjs": "javascript",
    ".rb": "ruby",
    ".java": "java",
    ".rs": "rust",
    ".c": "c",
    ".h": "c",
    ".cpp": "cpp",
    ".cc": "cpp",
    ".hpp": "cpp",
}
LONGEST_LINE = 130

_JOIN, _END = r" (?:and|or|&&|\|\|) ", r":$| \{$|\) \{$|\) return"
_SWAPS = [
    (r"(?<= )<(?= )", "<="),
    (r"(?<!<)<=(?!>)", "<"),
    (r"(?<= )>(?= )", ">="),
    (r"(?<![>=])>=", ">"),
    (r"(?<![=!<>])==", "!="),
    (r"!=", "=="),
    (r"\band\b", "or"),
    (r"\bor\b", "and"),
    (r"&&", "||"),
    (r"\|\|(?!=)", "&&"),
    (r"(?<=[\w)\]]) ?[+-] ?1\b(?!\.)", ""),
    (r"\bmax(?=\(|_by)|(?<=\.)max\b", "min"),
    (r"\bmin(?=\(|_by)|(?<=\.)min\b", "max"),
    (r"\bany(?=[(?])", "all"),
    (r"\ball(?=[(?])", "any"),
    (r"(?<![\w.])set(?=\(\w)", "list"),
    # These leave out one operand of `and` or `or`.
    (rf"{_JOIN}.+?(?={_JOIN}|{_END}|$)", ""),
    (rf"(?<=if )[^(].*?{_JOIN}", ""),
    (rf"(?<=if \().+?{_JOIN}", ""),
]
_CONDITIONS = {
    "python": r"(?<=\bif ).+(?=:$)|(?<=\belif ).+(?=:$)|(?<=\bif ).+?(?= else )",
    "go": r"(?<=\bif )[^;]+(?= \{$)|(?<=; )[^;]+(?= \{$)",
    "rust": r"(?<=\bif )(?!let ).+(?= \{$)",
    "ruby": r"(?<=\bif ).+|(?<=\bunless ).+",
}
_CONDITION_IN_BRACKETS = r"(?<=\bif \().+?(?=\) [a-z{]|\)$)"
_LOOP = re.compile(r"(?:while|until|loop)\b(.*)|for\b((?:(?!\b(?:range|in|of)\b).)*)\{$")
_DECLARATION = re.compile(r"(?:import|from|require|class|package|use|shows)\b|[#%]")
_OPENS_BLOCK = re.compile(r"^(?:def|if|elsif|unless|case|when|in|for)\b|(?:[:,{|]|\bdo)$")
_STATEMENT = re.compile(r"[=(]|^(?:return|del|continue|next)\b|\+\+|<-")


class Change(NamedTuple):
    """One changed line. `old` and `new` keep their indentation, and `new` is empty if the line is left out."""

    file: str
    line: int
    old: str
    new: str

    @property
    def is_coarse(self) -> bool:
        """Whether it removes a whole statement or condition, and so shows if the line has any effect."""
        return not self.new or len(_constants(self.new)) > len(_constants(self.old))

    def applied_to(self, files: dict[str, str]) -> dict[str, str]:
        """Returns the files with this change."""
        lines, new = files[self.file].split("\n"), self.new
        if not new and _language(self.file) == "python":
            new = self.old[: _indent(self.old)] + "pass"
        lines[self.line - 1] = new
        return files | {self.file: "\n".join(lines)}


def listing(name: str, text: str) -> list[str]:
    """Returns a file's lines without comments and docstrings. Every line keeps its number."""
    return _lexed(name, text)[0]


def changes_by_line(name: str, text: str) -> Iterator[list[Change]]:
    """Yields the changes of each line that has any."""
    language = _language(name)
    if language == "text":
        return
    lines, masks = _lexed(name, text)
    brackets = "()[]{}" if language == "python" else "()[]"
    depth, endless = 0, _loop_controls(masks)
    for number, (line, mask) in enumerate(zip(lines, masks), 1):
        before, code = depth, mask.strip()
        depth += sum(map(mask.count, brackets[::2])) - sum(map(mask.count, brackets[1::2]))
        if not code or len(code) > LONGEST_LINE or _DECLARATION.match(code) or number in endless:
            continue
        found = [
            line[: match.start()] + new + line[match.end() :]
            for pattern, new in _rules(language)
            for match in re.finditer(pattern, mask)
        ]
        is_whole = before == depth == 0 if language == "python" else before == depth
        if is_whole and _indent(line) and _is_statement(code):
            found.append("")
        if changes := [Change(name, number, line, new) for new in dict.fromkeys(found) if new != line]:
            yield changes


def _language(name: str) -> str:
    return LANGUAGES.get(PurePosixPath(name).suffix, "text")


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip())


def _constants(line: str) -> list[str]:
    return re.findall(r"(?i)\b(?:true|false)\b", line)


def _rules(language: str) -> list[tuple[str, str]]:
    condition = _CONDITIONS.get(language, _CONDITION_IN_BRACKETS)
    constants = ("True", "False") if language == "python" else ("true", "false")
    return [*_SWAPS, *((condition, constant) for constant in constants)]


def _is_statement(code: str) -> bool:
    return code.count("{") == code.count("}") and not _OPENS_BLOCK.search(code) and bool(_STATEMENT.search(code))


def _lexed(name: str, text: str) -> tuple[list[str], list[str]]:
    """Returns the lines without comments, and the same lines with their strings blanked out."""
    # A cell's first line is not part of the program, and Ruby would read it as the start of a string.
    magic = match[0] if (match := re.match(r"\s*%%program.*", text)) else ""
    bare, masked = [magic], [magic]
    for _, kind, word in get_lexer_by_alias(_language(name)).get_tokens_unprocessed(text[len(magic) :] + "\n"):
        is_directive = kind in Comment.Preproc or kind in Comment.PreprocFile
        if (kind in Comment and not is_directive) or kind in String.Doc:
            word = "\n" * word.count("\n")
        bare.append(word)
        masked.append(re.sub(r"\S", "_", word) if kind in String else word)
    lines, masks = ([line.rstrip() for line in "".join(words).split("\n")[:-1]] for words in (bare, masked))
    return lines, masks


def _loop_controls(masks: list[str]) -> set[int]:
    """Returns the lines that make a `while` loop end. Changing one can cost the seconds until a run is stopped."""
    controls, loops = set(), list[tuple[int, set[str]]]()
    for number, mask in enumerate(masks, 1):
        if not (code := mask.strip()):
            continue
        loops = [(indent, names) for indent, names in loops if indent < _indent(mask)]
        target = re.match(r"([\w.@]+?)(?: ?[-+:]?=[^=]|\+\+|--|\.(?:pop|shift|remove))", code)
        if loop := _LOOP.match(code):
            loops.append((_indent(mask), set(re.findall(r"[\w.@]+", loop[1] or loop[2] or ""))))
            controls.add(number)
        elif target and any(target[1] in names for _, names in loops):
            controls.add(number)
    return controls
