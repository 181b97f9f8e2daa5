"""Computes digests of what a Python program does, and not of how it is written.

Comments, docstrings, formatting, the types of functions, and definitions that the program never names do not count.
"""

from __future__ import annotations

import ast
import hashlib
import json
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools._program import resolve_import


class SourceModule:
    """A parsed file of a program.

    Attributes:
        imports: the full dotted name of each name that it imports at run time.
        statements: its statements at the top level, except imports.
    """

    def __init__(self, source: str, *, package: str) -> None:
        tree = _DocumentationRemover().visit(ast.parse(source))
        self.imports = _map_imports(tree, package)
        self.statements: list[ast.stmt] = [
            statement for statement in tree.body if not isinstance(statement, (ast.Import, ast.ImportFrom))
        ]


class _DocumentationRemover(ast.NodeTransformer):
    """Removes what only people and type checkers read. Fields keep their annotations, which dataclasses use."""

    def generic_visit(self, node: ast.AST) -> ast.AST:
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)):
            node.body = [statement for statement in node.body if not _is_documentation(statement)]
        if isinstance(node, ast.FunctionDef):
            node.returns = None
        if isinstance(node, ast.arg):
            node.annotation = None
        return super().generic_visit(node)


def _is_documentation(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.If):
        return _get_dotted_name(statement.test) == "TYPE_CHECKING" and not statement.orelse
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)


def _map_imports(tree: ast.AST, package: str) -> dict[str, str]:
    """Map each imported name to its origin. Scopes are ignored, so a name must mean the same in the whole file."""
    imports: dict[str, str] = {}
    for name, origin in _list_imports(tree, package):
        if imports.setdefault(name, origin) != origin:
            raise ValueError(f"{imports[name]} and {origin} are both imported as {name}. Give one of them an alias.")
    return imports


def _list_imports(tree: ast.AST, package: str) -> Iterator[tuple[str, str]]:
    for node in ast.walk(tree):
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            prefix = f"{resolve_import(node, package=package)}." if isinstance(node, ast.ImportFrom) else ""
            for alias in node.names:
                yield alias.asname or alias.name, prefix + alias.name


def compute_digests(sources: Mapping[str, str]) -> dict[str, str]:
    """Compute a digest of the used code in each module of a program, by dotted name. Every Python gives the same."""
    modules = {name: SourceModule(source, package=name.rpartition(".")[0]) for name, source in sources.items()}
    references = _find_used_statements(modules)
    digests = {}
    for name, module in modules.items():
        used = [statement for statement in module.statements if statement in references]
        # The references stand for the imports.
        content = [[_to_plain_data(statement), references[statement]] for statement in used]
        digests[name] = hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:16]
    return digests


def _find_used_statements(modules: Mapping[str, SourceModule]) -> dict[ast.stmt, list[str]]:
    """Return the top-level statements that a program uses, each with the full names that it refers to.

    A definition is used if a used statement names it. Any other statement is always used, such as the call of main.
    """
    definitions: dict[str, list[tuple[str, ast.stmt]]] = {}
    pending = []
    for module_name, module in modules.items():
        for statement in module.statements:
            name = _get_defined_name(statement)
            if name:
                definitions.setdefault(f"{module_name}.{name}", []).append((module_name, statement))
                # Code that passes a whole module around may use all of it.
                definitions.setdefault(module_name, []).append((module_name, statement))
            else:
                pending.append((module_name, statement))

    used: dict[ast.stmt, list[str]] = {}
    while pending:
        module_name, statement = pending.pop()
        if statement in used:
            continue
        references = {_resolve(name, module_name, modules) for name in _list_dotted_names(statement)}
        used[statement] = sorted(references)
        for reference in references:
            pending += definitions.get(reference, [])
    return used


def _get_defined_name(statement: ast.stmt) -> str:
    """Return the name of a function, class or constant. Return an empty string for any other statement."""
    if isinstance(statement, (ast.FunctionDef, ast.ClassDef)):
        return statement.name
    target: ast.expr | None = None
    if isinstance(statement, ast.Assign) and len(statement.targets) == 1:
        target = statement.targets[0]
    elif isinstance(statement, ast.AnnAssign):
        target = statement.target
    return target.id if isinstance(target, ast.Name) else ""


def _get_dotted_name(node: ast.AST) -> str:
    """Return the text of an expression like a.b.c, or an empty string for any other node."""
    if isinstance(node, ast.Attribute):
        owner = _get_dotted_name(node.value)
        return f"{owner}.{node.attr}" if owner else ""
    return node.id if isinstance(node, ast.Name) else ""


def _list_dotted_names(node: ast.AST) -> Iterator[str]:
    name = _get_dotted_name(node)
    if name:
        yield name
        return
    for child in ast.iter_child_nodes(node):
        yield from _list_dotted_names(child)


def _resolve(dotted_name: str, module_name: str, modules: Mapping[str, SourceModule]) -> str:
    """Follow imports from a name in a module to the full name of its definition, or of a whole module.

    A local variable is taken for a global one of the same name. At worst, an unused definition then counts.
    """
    name, dot, attributes = dotted_name.partition(".")
    imported = modules[module_name].imports.get(name)
    if imported is None:
        return f"{module_name}.{name}"
    if imported in modules:
        return _resolve(attributes, imported, modules) if attributes else imported
    origin, _dot, original_name = imported.rpartition(".")
    if origin in modules:
        return _resolve(original_name + dot + attributes, origin, modules)
    return imported


def _to_plain_data(node: Any) -> Any:
    """Convert a syntax tree to lists and dictionaries. The text of C(ast.dump) differs between versions of Python."""
    if isinstance(node, list):
        return [_to_plain_data(item) for item in node]
    if isinstance(node, ast.Constant):
        # repr() of a text would depend on the version of Unicode.
        return ascii(node.value)
    if isinstance(node, ast.JoinedStr):
        return ["JoinedStr", _flatten_f_string(node)]
    if not isinstance(node, ast.AST):
        return node
    # Newer versions add fields, which are empty in code for older ones. Only is_lazy of an import is 0.
    fields = {name: _to_plain_data(value) for name, value in ast.iter_fields(node) if value not in (None, [])}
    fields.pop("is_lazy", None)
    return [type(node).__name__, fields]


def _flatten_f_string(node: ast.expr | None) -> list[Any]:
    """List the characters and the expressions of an f-string. Versions of Python split its text in different ways."""
    if isinstance(node, ast.Constant):
        return list(str(node.value))
    if isinstance(node, ast.FormattedValue):
        return [[_to_plain_data(node.value), node.conversion, _flatten_f_string(node.format_spec)]]
    parts = []
    if isinstance(node, ast.JoinedStr):
        for value in node.values:
            parts += _flatten_f_string(value)
    return parts
