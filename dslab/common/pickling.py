"""Copies code into another process together with the name of its file or cell.

Since version 3.1.3, cloudpickle names every file "<dynamic-code>". The other process could then neither quote the line
of an error nor tell one cell's code from another's.
"""

from __future__ import annotations

from types import CodeType
from typing import Any

import cloudpickle


class CodePickler(cloudpickle.Pickler):
    """Pickles as cloudpickle does, but keeps the file name of all code."""

    def reducer_override(self, value: Any) -> Any:
        if type(value) is not CodeType:
            return super().reducer_override(value)
        reduce_code = self.dispatch_table[CodeType]
        _, arguments = reduce_code(value)
        return _code_in_file, (arguments, value.co_filename)


def _code_in_file(arguments: tuple[Any, ...], file: str) -> CodeType:
    return CodeType(*arguments).replace(co_filename=file)
