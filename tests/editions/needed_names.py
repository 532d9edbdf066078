"""Finds the names of the package that a notebook's code uses, without running it."""

import ast


def needed_names(code: str) -> set[str]:
    """Return names such as `dslab.Lab`, arguments such as `dslab.Lab(seed=)`, and members such as `dslab.Lab().seek`.

    An object is followed through `=` and `with`, but not into a function's parameters or out of a container.
    """
    finder = _NameFinder()
    finder.visit(ast.parse(code))
    return finder.names


class _NameFinder(ast.NodeVisitor):
    def __init__(self) -> None:
        self.names: set[str] = set()
        self._variables: dict[str, str | None] = {"dslab": "dslab"}

    def _origin(self, node: ast.expr) -> str | None:
        """Spell an expression from `dslab` on; None if it does not come from there."""
        if isinstance(node, ast.Name):
            return self._variables.get(node.id)
        if isinstance(node, ast.Attribute) and (owner := self._origin(node.value)):
            return f"{owner}.{node.attr}"
        if isinstance(node, ast.Call) and (function := self._origin(node.func)):
            return f"{function}()"
        return None

    def _assign(self, target: ast.expr | None, value: ast.expr) -> None:
        if isinstance(target, ast.Name):
            self._variables[target.id] = self._origin(value)

    def visit_Import(self, node: ast.Import) -> None:
        for alias in node.names:
            if alias.name.partition(".")[0] == "dslab":
                self.names.add(alias.name)
                if alias.asname:
                    self._variables[alias.asname] = alias.name

    def visit_ImportFrom(self, node: ast.ImportFrom) -> None:
        if node.module and node.module.partition(".")[0] == "dslab":
            for alias in node.names:
                name = f"{node.module}.{alias.name}"
                self.names.add(name)
                self._variables[alias.asname or alias.name] = name

    def visit_Attribute(self, node: ast.Attribute) -> None:
        if name := self._origin(node):
            self.names.add(name)
        self.generic_visit(node)

    def visit_Call(self, node: ast.Call) -> None:
        if function := self._origin(node.func):
            self.names.update(f"{function}({keyword.arg}=)" for keyword in node.keywords if keyword.arg)
        self.generic_visit(node)

    def visit_Assign(self, node: ast.Assign) -> None:
        self.generic_visit(node)
        for target in node.targets:
            self._assign(target, node.value)

    def visit_withitem(self, node: ast.withitem) -> None:
        self.generic_visit(node)
        self._assign(node.optional_vars, node.context_expr)

    def visit_FunctionDef(self, node: ast.FunctionDef) -> None:
        outer = self._variables
        self._variables = outer | dict.fromkeys(parameter.arg for parameter in node.args.args)
        self.generic_visit(node)
        self._variables = outer
