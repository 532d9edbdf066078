"""Registers the course's cell magics. Their modules load at first use, so that `import dslab` stays quick."""

from importlib import import_module

from dslab.widgets.notebook.shell import notebook_shell


def register_take_away() -> None:
    """Teach the notebook `%%take_away`. Outside a notebook, do nothing."""

    def take_away(line: str, cell: str) -> None:
        """Saves this cell and your answer as a program in `my-programs`, and prints the commands that run it."""
        import_module("dslab.widgets.notebook.take_away").take_away(shell, line, cell)

    if shell := notebook_shell():
        shell.register_magic_function(take_away, "cell")
