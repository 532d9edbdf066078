"""Finds the lines of a configuration that explain a failure. They choose the words, and never the verdict."""

from __future__ import annotations

from dslab.services.balancer.configuration import Line, lines_of


def _sections(configuration: str) -> list[list[Line]]:
    """Each begins with its heading."""
    sections: list[list[Line]] = []
    for line in lines_of(configuration):
        if line.words[0] == line.section or not sections:
            sections.append([])
        sections[-1].append(line)
    return sections


def _serving(configuration: str) -> list[Line]:
    """The lines of the backend that gets the requests, after those of its `defaults`."""
    sections = _sections(configuration)
    used = [line.words[1:2] for line in lines_of(configuration) if line.words[0] in ("default_backend", "use_backend")]
    backends = [one for one in sections if any(line.words[0] == "server" for line in one)]
    if not (backend := max(backends, key=lambda one: (one[0].words[1:2] in used, len(one)), default=None)):
        return []
    named = backend[0].words[3:]  # after `from`
    defaults = [one for one in sections[:sections.index(backend)]
                if one[0].section == "defaults" and named in ([], one[0].words[1:2])]
    return [*(defaults[-1] if defaults else []), *backend]


def _begins(line: Line, beginning: str) -> bool:
    return f"{' '.join(line.words)} ".startswith(f"{beginning} ")


def in_force(configuration: str, beginning: str) -> list[Line]:
    """The lines that begin with these words and hold for the servers. Of several, the last one counts."""
    return [line for line in _serving(configuration) if _begins(line, beginning)]


def has_word(configuration: str, word: str) -> bool:
    """Whether a line that holds for the servers has this word."""
    return any(word in line.words for line in _serving(configuration))


def misplaced(configuration: str, *beginnings: str) -> str:
    """A question about such a line in a section where it does nothing for the servers; "" if there is none."""
    serving = _serving(configuration)
    for line in lines_of(configuration):
        if line not in serving and any(_begins(line, one) for one in beginnings):
            return (f"Line {line.number}, `{line.text[:100]}`, has no effect on your servers in this `{line.section}` "
                    "section. It belongs in their `backend`. What happens if you move it there?")
    return ""
