"""Comparing two stores by their hash trees, with the decision from outside: where to go on after some hashes."""

from __future__ import annotations

from random import Random
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import specified_by
from dslab.sim.case import Case
from dslab.sim.case import at as _at
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification

from . import merkle
from . import protocol as anti_entropy

DEPTHS = {3: 3}                  # bits in the name of a leaf, by the number of sites; 4 otherwise
CONTENTS = tuple((f"k{number}", f"{number}") for number in range(1, 13))


class Site(anti_entropy.Comparing):
    """A site that begins with twelve entries, the same everywhere."""

    contents = CONTENTS


Hashes = dict[str, str]


def _draw_step(random: Random) -> tuple[Hashes, Hashes, int]:
    """Returns one call of a comparison in which each earlier call has asked for the right nodes."""
    depth = random.randint(1, 5)
    changes = {f"k{number}": "new" for number in random.sample(range(1, 20), random.randint(0, 6))}
    mine = merkle.Tree(depth, dict(CONTENTS)).hashes
    other = merkle.Tree(depth, dict(CONTENTS) | changes).hashes
    asked = [""]
    if changes:
        for _ in range(random.randint(0, depth)):
            asked = [child for node in asked if mine[node] != other[node] for child in merkle.children(node)]
    return mine, {node: other[node] for node in asked}, depth


def _right_steps(mine: Hashes, theirs: Hashes, depth: int) -> Condition:
    differ = sorted(node for node in theirs if theirs[node] != mine[node])
    below = [child for node in differ if len(node) < depth for child in merkle.children(node)]
    leaves = [node for node in differ if len(node) == depth]

    def is_right(found: Any) -> bool:
        return [sorted(names) for names in found] == [below, leaves]

    return Condition(is_right, f"{(below, leaves)}, with each list in any order")


def _story(mine: Hashes, theirs: Hashes, depth: int) -> str:
    differ = [node for node in theirs if theirs[node] != mine[node]]
    return f"The depth is {depth}. The hashes of {list(theirs)} arrive, and those of {differ} differ from yours."


def _harm(mine: Hashes, theirs: Hashes, depth: int, found: Any) -> str:
    named = [name for names in found for name in names]
    for node in theirs:
        if theirs[node] != mine[node] and not any(name.startswith(node) for name in named):
            return f"The comparison does not follow up on {node!r}, so the entries that differ there are not repaired."
    return ""


@specified_by(Specification(_draw_step, _right_steps, draws=50, story=_story, harm=_harm))
def differing(answer, nodes=2, **options):
    """Returns a system of sites that call your function to decide which nodes of a Merkle tree to compare next.

    Args:
        answer: called as answer(mine, theirs, depth). `mine` maps every node of this site's tree to its hash, and
            `theirs` holds the other site's hashes for the nodes requested last. A node is a string of bits, such as
            "01"; the root is "", and a leaf has `depth` bits. Your function must return two lists: the nodes to request
            next, and the leaves that differ.
        nodes, options: the number of sites, and further options for `anti_entropy.cluster`.
    """

    class Asking(Site):
        """A site whose comparison is decided outside."""

        named_in_task = ()

        def descend(self, mine, theirs):
            found = answer(dict(mine), dict(theirs), self.depth)
            wanted = (f"{answer.__name__} must return two lists of nodes: those to request next, and the leaves that "
                      "differ")
            if not isinstance(found, (tuple, list)) or len(found) != 2:
                raise TypeError(f"{wanted}. For the hashes {dict(theirs)!r} it returned {found!r}")
            below, leaves = found
            for given in (below, leaves):
                if not isinstance(given, (list, tuple)) or any(node not in mine for node in given):
                    raise TypeError(f"{wanted}. For the hashes {dict(theirs)!r} it returned a pair that contains "
                                    f"{given!r}")
                if len(set(given)) < len(given):
                    raise TypeError(f"{answer.__name__} returned {given!r}, which names a node twice")
            short = [node for node in leaves if len(node) != self.depth]
            if short:
                raise TypeError(f"{answer.__name__} returned {short[0]!r} as a leaf, but its length is "
                                f"{len(short[0])}; leaves have {self.depth} bits")
            return list(below), list(leaves)

    return _named(Asking, f"differing({answer.__name__}, ", nodes, options)


def compared(nodes=2, **options):
    """Returns a system of `nodes` sites that compare their Merkle trees with the ready-made code instead of yours.

    Any further `options` are passed to `anti_entropy.cluster`.
    """
    return _named(Site, "compared(", nodes, options)


def _named(server, maker, nodes, options):
    depth = {"depth": DEPTHS[nodes]} if nodes in DEPTHS else {}
    system = anti_entropy.cluster(nodes, server=server, **depth, **options)
    system.imports = "from dslab.protocols.anti_entropy import merkle_steps"
    return system.replace(code=f"merkle_steps.{maker}{nodes}{keywords(options)})")


def _apart(name, shows, changes, question, **about):
    """A run in which n1 and n2 are apart while clients change entries; then they compare."""
    schedule = [_at(1, "partition", groups=[["n1"]])]
    schedule += [_at(10 + 15 * i, "request", command=command, to=site, client="c1" if site == "n1" else "c2")
                 for i, (site, command) in enumerate(changes)]
    schedule += [_at(20 + 15 * len(changes), "heal"), _at(900, "request", command="k1", to="n1")]
    return Case(name, shows, schedule, 1_000, nodes=2, clients=2, question=question, **about)


SAME = _apart("same", "Both sites hold the same entries.", [],
              "The two root hashes are equal. What does that tell you about the nodes below them?")
ONE = _apart("one", "The two sites differ in one entry.", [("n1", "k3=new")],
             "The root hashes differ. Which of the tree's 31 hashes can differ, and which cannot?")
VALUE = _apart("value", "n1 and n2 have written different values to the same key.", [("n1", "k5=a"), ("n2", "k5=b")],
               "Both sites hold the key. Why do their hashes differ?")
SEVERAL = _apart("several", "The two sites differ in five entries, and each site has written some of them.",
                 [("n1", "k1=a"), ("n2", "k4=b"), ("n1", "k7=c"), ("n2", "new=d"), ("n1", "delete k9")],
                 "Two hashes came back and both differ. How many subtrees contain a difference?")
MANY = _apart("many", "n2 has written ten entries that n1 lacks.", [("n2", f"m{i}={i}") for i in range(10)],
              "How many leaves differ, and how many hashes lie above them?")
DIFFER = (SAME, ONE, VALUE, SEVERAL, MANY)


def others(first):
    """Other runs like these, for checks that are not shown; with other keys and values.

    Args:
        first: any integer; different ones give different runs.
    """
    return (_apart("one-other", ONE.shows, [("n2", f"k{first % 12 + 1}=other")], ONE.question),
            _apart("some", "Some entries differ.", [(f"n{i % 2 + 1}", f"x{first}-{i}={i}") for i in range(6)],
                   SEVERAL.question),
            _apart("three-sites", "Three sites have trees with three levels below the root. They differ in two "
                                  "entries.",
                   [("n1", f"k{first % 9 + 2}=a"), ("n2", "k1=b")], ONE.question)._replace(nodes=3),
            _apart("gone", "Two entries are deleted.", [("n1", f"delete k{first % 11 + 1}"), ("n1", "delete k12")],
                   VALUE.question))
