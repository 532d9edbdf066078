"""Registers the course's cell magics. Their modules load at first use, so that `import dslab` stays quick."""

from importlib import import_module

from dslab.widgets.notebook.shell import notebook_shell


def register_take_away() -> None:
    """Teach the notebook `%%take_away`. Outside a notebook, do nothing."""

    def take_away(line: str, cell: str) -> None:
        """Saves this cell and your answer as a program in `my-programs`, and prints the commands that run it.

        The cell's code is not executed. It imports the answer from `answer`, and gives each command that starts the
        program on a line that begins with `$`. Files that you have edited are not overwritten.

        The cell's first line is `%%take_away EXERCISE FOLDER/FILE.py`, followed by any of these options:

            needs=haproxy,flask         programs or Python modules; the cell names those that are missing
            server=Kafka                a server that must be running
            haproxy.cfg=configuration   writes this variable of the answer to a file, in place of `answer.py`

        The program runs without dslab, unless the cell's own code imports dslab. If the cell's name contains
        "-take-away", the program is optional, and the course plan does not count its time.
        """
        import_module("dslab.widgets.notebook.take_away").take_away(shell, line, cell)

    if shell := notebook_shell():
        shell.register_magic_function(take_away, "cell")
