"""The colours of the widgets, of their saved pictures and of exported pages.

A theme has a background and a foreground, and every grey is mixed from the two. Style sheets use the colours as the
variables `--ds-NAME`; tests/widgets/test_contrast.py checks that they can be told apart.

Reports have their colours in marks/templates/style.css, and plots in experiments/plot_style.py.
"""

from __future__ import annotations

from typing import NamedTuple

GREYS = {"ink": 90, "ink2": 66, "mark": 54, "line2": 22, "line": 12, "wash": 4, "wash2": 8}    # % of foreground
TERMS = ("#0072B2", "#E69F00", "#009E73", "#CC79A7", "#56B4E9", "#D55E00")     # white text on the first, else black
INKS_ON_LIGHT = ("#0063a0", "#935600", "#00704f", "#9a3a78", "#256a86", "#a83f00")      # the same hues, for text
INKS_ON_DARK = ("#62aef5", "#f0b43c", "#3fcfa0", "#e8a0c8", "#9fdcf5", "#ff9557")
TINT_GROUND = 16        # % of such a colour in the ground of a contested value
# A whole network, then the sides of a cut one. Sides are tinted in order, so none is green for good or red for bad.
ISLANDS = ("#8793a5", "#8578d8", "#a39274", "#5f9bc4", "#b868c4")
GOLD = "#ffd24d"        # of a crown or a lock


class Theme(NamedTuple):
    """Colours as "#rrggbb", and a CSS shadow; in JupyterLab, its own background and foreground count instead."""

    background: str
    foreground: str
    danger: str
    on_danger: str
    focus: str
    shadow: str

    def grey(self, name: str) -> str:
        """One of GREYS, mixed as a browser mixes it."""
        return _mix(self.foreground, GREYS[name], self.background)

    def tint(self, number: int) -> tuple[str, str]:
        """The ink and the ground of a contested value; see view/tints.py."""
        if not number:
            return self.grey("ink2"), self.grey("wash2")
        inks = INKS_ON_DARK if self == DARK else INKS_ON_LIGHT
        return inks[number - 1], _mix(TERMS[number - 1], TINT_GROUND, self.background)

    def island(self, tint: int) -> tuple[str, str, str]:
        """The colours of an island's ground, shore and title, as stage.css mixes them."""
        colour = ISLANDS[tint]
        return _mix(colour, 12, self.background), _mix(colour, 70, self.background), _mix(colour, 50, self.foreground)


def _mix(colour: str, percent: int, other: str) -> str:
    share = percent / 100
    pairs = zip(bytes.fromhex(colour[1:]), bytes.fromhex(other[1:]), strict=True)
    return "#" + bytes(round(first * share + second * (1 - share)) for first, second in pairs).hex()


LIGHT = Theme("#ffffff", "#0b0e14", danger="#b3261e", on_danger="#ffffff", focus="#1769c2",
              shadow="0 1px 2px #0a0e1614, 0 8px 28px #0a0e1624")
DARK = Theme("#111317", "#f5f7fb", danger="#ff8f80", on_danger="#1a0503", focus="#7db8ff",
             shadow="0 1px 2px #0008, 0 10px 32px #0009")


def _tints(theme: Theme) -> dict[str, str]:
    """The inks and grounds of contested values, by the names of their variables."""
    colours = {}
    for number in range(len(TERMS) + 1):
        colours[f"tint{number}"], colours[f"tint{number}-ground"] = theme.tint(number)
    return colours


def css_variables() -> str:
    """The rules that define the variables; they stand before a widget's style sheets."""
    light, dark = (
        f"--ds-bg: var(--jp-layout-color0, {theme.background}); --ds-fg: var(--jp-ui-font-color0, {theme.foreground}); "
        f"--ds-danger: {theme.danger}; --ds-on-danger: {theme.on_danger}; --ds-focus: {theme.focus}; "
        f"--ds-shadow: {theme.shadow}; " + " ".join(f"--ds-{name}: {colour};" for name, colour in _tints(theme).items())
        for theme in (LIGHT, DARK)
    )
    greys = [f"--ds-{name}: color-mix(in srgb, var(--ds-fg) {share}%, var(--ds-bg));" for name, share in GREYS.items()]
    terms = [f"--ds-t{number}: {colour};" for number, colour in enumerate(TERMS, start=1)]
    islands = [f"--ds-island{tint}: {colour};" for tint, colour in enumerate(ISLANDS)]
    return (f".dslab-lab {{ {' '.join([light, *greys, *terms, *islands])} --ds-gold: {GOLD}; }}\n"
            f".dslab-lab.dark {{ {dark} }}\n"
            f"@media (prefers-color-scheme: dark) {{ .dslab-lab:not(.light) {{ {dark} }} }}\n")


def css_for_pictures(within: str) -> str:
    """The rules that give the page's theme to SVG that is drawn in the light colours, inside this selector."""
    colours = {"bg": LIGHT.background, "danger": LIGHT.danger, **{name: LIGHT.grey(name) for name in GREYS}}
    colours |= {name: colour for name, colour in _tints(LIGHT).items() if colour not in colours.values()}
    return "".join(f'{within} [{paint}="{colour}"] {{ {paint}: var(--ds-{name}); }}\n'
                   for name, colour in colours.items() for paint in ("fill", "stroke"))
