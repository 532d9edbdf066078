"""The Markdown of a written problem as HTML that is safe, and that needs no script, font or network."""

from __future__ import annotations

import base64
import html
import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import Any

LARGEST_PICTURE = 500_000  # bytes; every student's page and notebook has a copy
_PICTURES = {".png": "png", ".jpg": "jpeg", ".jpeg": "jpeg", ".svg": "svg+xml"}
_UNNAMED_SVG = re.compile(r'<img alt="" (src="data:image/svg\+xml;base64,([\w+/=]+)")>')
_FORMULA = re.compile(r"\$\$([^$]+)\$\$|\$(?!\s)([^$`]+)(?<!\s)\$(?!\d)|\\\((.+?)\\\)", re.DOTALL)  # not "$5 or $6"
_PIECE = re.compile(r"(?s)\\(?:text|textrm|mathrm|mathit|texttt|operatorname)\s*\{[^{}]*\}|\\[A-Za-z]+|\\.|\s+|.")
_SUBQUESTION = re.compile(r"(?m)^(?=\([a-z]\) )|(?<=[.?:]\n)(?=[a-z]\) )")  # begins a paragraph
_GREEK = ("alpha beta gamma delta epsilon zeta eta theta kappa lambda mu nu xi pi rho sigma tau phi chi psi omega "
          "Gamma Delta Theta Lambda Pi Sigma Phi Psi Omega")
_BETWEEN = ("le ≤ leq ≤ ge ≥ geq ≥ ne ≠ neq ≠ lt < gt > approx ≈ equiv ≡ sim ∼ ll ≪ gg ≫ prec ≺ preceq ⪯ parallel ∥ "
            "cdot · times × pm ± div ÷ oplus ⊕ to → rightarrow → leftarrow ← gets ← leftrightarrow ↔ nrightarrow ↛ "
            "mapsto ↦ Rightarrow ⇒ implies ⇒ Leftrightarrow ⇔ iff ⇔ in ∈ notin ∉ subset ⊂ subseteq ⊆ supset ⊃ "
            "supseteq ⊇ cup ∪ cap ∩ setminus ∖ land ∧ wedge ∧ lor ∨ vee ∨ mid | bmod mod mod mod")
_ALONE = ("dots … ldots … cdots ⋯ infty ∞ emptyset ∅ varnothing ∅ forall ∀ exists ∃ neg ¬ lnot ¬ bot ⊥ top ⊤ sum ∑ "
          "prod ∏ lfloor ⌊ rfloor ⌋ lceil ⌈ rceil ⌉ langle ⟨ rangle ⟩ varepsilon ε varphi φ ell ℓ Diamond ◇ Box □ | ‖")


def _pairs(text: str) -> Iterator[tuple[str, str]]:
    return zip(text.split()[::2], text.split()[1::2], strict=True)


_SIGNS = {
    **{name: unicodedata.lookup(f"greek {'capital' if name.istitle() else 'small'} letter {name.replace('mb', 'm')}")
       for name in _GREEK.split()},
    **{name: f" {sign} " for name, sign in _pairs(_BETWEEN)}, **dict(_pairs(_ALONE)),
    **{name: name for name in ("max", "min", "log", "ln", "exp", "gcd", "Pr", *"%{}_#&")},
    **dict.fromkeys((",", ";", ":", " ", "quad", "qquad"), " "), **dict.fromkeys(("left", "right", "!"), ""),
}


class TextError(Exception):
    """A text can't be shown. The arguments are a sentence, and the piece of the text that it is about."""


def _next(pieces: list[str], formula: str) -> str:
    """Takes one sign, or one group in braces, off the end of a formula's reversed pieces."""
    def argument() -> str:
        while pieces and pieces[-1].isspace():
            pieces.pop()
        return _next(pieces, formula).strip()

    def bracketed(text: str) -> str:
        return text if re.fullmatch(r"[\d.]+|\w", re.sub(r"<su[bp]>.*?</su[bp]>|<.*?>", "", text)) else f"({text})"

    if not pieces or (piece := pieces.pop()) == "}":
        raise TextError("this formula is missing a brace or the argument of ^ or _; complete it", formula)
    if piece == "{":
        group = ""
        while pieces[-1:] != ["}"]:
            group += _next(pieces, formula)
        pieces.pop()
        return group
    if piece in "^_":
        return f"<sup>{argument()}</sup>" if piece == "^" else f"<sub>{argument()}</sub>"
    if piece in (r"\frac", r"\tfrac", r"\dfrac"):
        return f"({bracketed(argument())}/{bracketed(argument())})"
    if piece == r"\sqrt" and pieces[-1:] != ["["]:
        return f"√{bracketed(argument())}"
    if not piece.startswith("\\"):
        return f"<i>{piece}</i>" if piece.isalpha() else html.escape({"-": "−", "'": "′", "~": " "}.get(piece, piece))
    if piece.endswith("}") and "{" in piece:
        return html.escape(piece.partition("{")[2][:-1])
    if piece[1:] not in _SIGNS:
        raise TextError(f"an exam cannot display {piece} in a formula; type the symbol itself, or use words", piece)
    return html.escape(_SIGNS[piece[1:]])


def formula_html(formula: str) -> str:
    """A formula in TeX's notation, on one line: a fraction gets a slash and brackets."""
    pieces, shown = _PIECE.findall(formula)[::-1], ""
    while pieces:
        shown += _next(pieces, formula)
    return " ".join(shown.replace("</i><i>", "").split())


def read_formula(state: Any, silent: bool) -> bool:
    """The rule by which markdown-it reads a formula. Raises TextError."""
    if not (found := _FORMULA.match(state.src, state.pos, state.posMax)):
        return False
    if not silent:
        shown = formula_html(found[1] or found[2] or found[3])
        state.push("html_inline", "", 0).content = f'<span class="formula">{shown}</span>'
    state.pos = found.end()
    return True


def _picture(folder: Path, name: str, words: str) -> str:
    path = folder / name
    if path.suffix.lower() not in _PICTURES or not path.is_file():
        raise TextError(f'there is no picture "{name}" beside this file; provide a PNG, JPEG or SVG file', name)
    if path.stat().st_size > LARGEST_PICTURE:
        raise TextError(f'"{name}" is larger than {LARGEST_PICTURE // 1000} kB; make it smaller', name)
    data = base64.b64encode(path.read_bytes()).decode("ascii")
    return f'<img alt="{html.escape(words)}" src="data:image/{_PICTURES[path.suffix.lower()]};base64,{data}">'


def with_text_forms(shown: str) -> str:
    """Lists the <desc> of each SVG without alt text. Only for display, since its stored HTML identifies a problem."""

    def described(image: re.Match[str]) -> str:
        from dslab.authoring.pictures import folded_text_form  # most exams need nothing of the build

        folded = folded_text_form(base64.b64decode(image[2]).decode(errors="replace"))
        # Keep this wording: `texts_in` finds a task in a stored exam's notebook by the fingerprint of its text.
        return f'<img alt="A picture. Its text form follows." {image[1]}>{folded}' if folded else image[0]

    return _UNNAMED_SVG.sub(described, shown)


def html_of(text: str, folder: Path) -> str:
    """HTML and links in the text stay text. Pictures are read from `folder`.

    Raises:
        TextError: a formula or a picture can't be shown.
    """
    from markdown_it import MarkdownIt  # only who writes exams with a written half needs it

    reader = MarkdownIt("js-default").disable(["link", "autolink", "reference", "lheading"])
    reader.inline.ruler.before("escape", "formula", read_formula)
    reader.add_render_rule("image", lambda _, tokens, at, *__: _picture(
        folder, reader.normalizeLinkText(tokens[at].attrs["src"]), tokens[at].content))
    pieces = re.split(r"(?s)(```.*?```)", text)
    pieces[::2] = [_SUBQUESTION.sub("\n", one) for one in pieces[::2]]
    return str(reader.render("".join(pieces))).strip()
