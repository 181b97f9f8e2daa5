# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes Python source in one canonical form, without comments, docstrings and what only type checkers read.

Every Python writes the same text, and Python 3.9 runs it. C(ast.unparse) promises neither.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterable, Iterator
from typing import Any

OPERATORS: dict[type[ast.AST], str] = {
    ast.Add: "+",
    ast.Sub: "-",
    ast.Mult: "*",
    ast.Div: "/",
    ast.FloorDiv: "//",
    ast.Mod: "%",
    ast.Pow: "**",
    ast.MatMult: "@",
    ast.LShift: "<<",
    ast.RShift: ">>",
    ast.BitOr: "|",
    ast.BitXor: "^",
    ast.BitAnd: "&",
    ast.And: "and",
    ast.Or: "or",
    ast.Invert: "~",
    ast.Not: "not ",
    ast.UAdd: "+",
    ast.USub: "-",
    ast.Eq: "==",
    ast.NotEq: "!=",
    ast.Lt: "<",
    ast.LtE: "<=",
    ast.Gt: ">",
    ast.GtE: ">=",
    ast.Is: "is",
    ast.IsNot: "is not",
    ast.In: "in",
    ast.NotIn: "not in",
}


class SourceError(Exception):
    """The source has syntax that has no canonical form."""


def canonical(source: str) -> str:
    """Source that does the same. It differs only if the syntax tree does."""
    return "".join(f"{line}\n" for statement in essence(source).body for line in _lines(statement))


def essence(source: str) -> ast.Module:
    """The syntax tree of what matters when the source runs."""
    tree: ast.Module = _Essence().visit(ast.parse(source))
    return tree


class _Essence(ast.NodeTransformer):
    """Fields of classes keep their annotations, because dataclasses need them."""

    def generic_visit(self, node: ast.AST) -> ast.AST:
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)):
            node.body = [one for one in node.body if not _is_for_readers(one)]
            node.body = node.body or [ast.Pass()]
        if isinstance(node, ast.FunctionDef):
            node.returns = None
        if isinstance(node, ast.arg):
            node.annotation = None
        if isinstance(node, ast.JoinedStr):
            # Each version of Python has other rules for quotes in an f-string.
            values: list[ast.expr] = []
            method = ast.Attribute(ast.Constant(_format_string(node, values)), "format", ast.Load())
            node = ast.Call(method, values, [])
        return super().generic_visit(node)


def _is_for_readers(node: ast.stmt) -> bool:
    """Whether a statement is a docstring, or a block for type checkers."""
    if isinstance(node, ast.If):
        return isinstance(node.test, ast.Name) and node.test.id == "TYPE_CHECKING" and not node.orelse
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def _format_string(node: Any, values: list[ast.expr]) -> str:
    """The text for C(str.format) that does the same as an f-string. Its expressions are added to the list."""
    text = ""
    for part in node.values:
        if isinstance(part, ast.Constant):
            text += str(part.value).replace("{", "{{").replace("}", "}}")
            continue
        values.append(part.value)
        conversion = f"!{chr(part.conversion)}" if part.conversion > 0 else ""
        specification = _format_string(part.format_spec, values) if part.format_spec else ""
        text += "{" + conversion + (specification and f":{specification}") + "}"
    return text


def _text(node: ast.AST) -> str:
    """An expression, a simple statement, or the first line of a compound one."""
    if type(node) in OPERATORS:
        return OPERATORS[type(node)]
    if type(node) not in FORMS:
        raise SourceError(
            f"{type(node).__name__} in line {getattr(node, 'lineno', '?')} has no canonical form. Add it to {__file__}."
        )
    return FORMS[type(node)](node)


def _all(nodes: Iterable[ast.AST], separator: str = ", ") -> str:
    return separator.join(map(_text, nodes))


def _after(prefix: str, node: ast.AST | None) -> str:
    """An optional part."""
    return prefix + _text(node) if node else ""


def _parameters(node: ast.arguments) -> str:
    positional = [*node.posonlyargs, *node.args]
    defaults = [*[None] * (len(positional) - len(node.defaults)), *node.defaults]
    parts = [one.arg + _after("=", default) for one, default in zip(positional, defaults)]
    if node.posonlyargs:
        parts.insert(len(node.posonlyargs), "/")
    if node.vararg or node.kwonlyargs:
        parts.append("*" + _after("", node.vararg))
    parts += [one.arg + _after("=", default) for one, default in zip(node.kwonlyargs, node.kw_defaults)]
    return ", ".join(filter(None, [*parts, _after("**", node.kwarg)]))


# Each operation has parentheses, so that no precedence counts. repr() of a text would depend on the version of Unicode.
FORMS: dict[type[ast.AST], Callable[[Any], str]] = {
    ast.Attribute: lambda node: f"{_text(node.value)}.{node.attr}",
    ast.BinOp: lambda node: f"({_all([node.left, node.op, node.right], ' ')})",
    ast.BoolOp: lambda node: f"({_all(node.values, f' {_text(node.op)} ')})",
    ast.Call: lambda node: f"{_text(node.func)}({_all([*node.args, *node.keywords])})",
    ast.Compare: lambda node: (
        f"({_all([node.left, *(one for pair in zip(node.ops, node.comparators) for one in pair)], ' ')})"
    ),
    ast.Constant: lambda node: "..." if node.value is ... else ascii(node.value),
    ast.Dict: lambda node: (
        "{"
        + ", ".join(_after(f"{_text(key)}: " if key else "**", one) for key, one in zip(node.keys, node.values))
        + "}"
    ),
    ast.DictComp: lambda node: f"{{{_text(node.key)}: {_all([node.value, *node.generators], ' ')}}}",
    ast.GeneratorExp: lambda node: f"({_all([node.elt, *node.generators], ' ')})",
    ast.IfExp: lambda node: f"({_text(node.body)} if {_text(node.test)} else {_text(node.orelse)})",
    ast.Lambda: lambda node: f"(lambda {_parameters(node.args)}: {_text(node.body)})",
    ast.List: lambda node: f"[{_all(node.elts)}]",
    ast.ListComp: lambda node: f"[{_all([node.elt, *node.generators], ' ')}]",
    ast.Name: lambda node: node.id,
    ast.NamedExpr: lambda node: f"({_text(node.target)} := {_text(node.value)})",
    ast.Set: lambda node: f"{{{_all(node.elts)}}}",
    ast.SetComp: lambda node: f"{{{_all([node.elt, *node.generators], ' ')}}}",
    ast.Slice: lambda node: f"{_after('', node.lower)}:{_after('', node.upper)}{_after(':', node.step)}",
    ast.Starred: lambda node: f"*{_text(node.value)}",
    ast.Subscript: lambda node: f"{_text(node.value)}[{_text(node.slice)}]",
    ast.Tuple: lambda node: f"({_all(node.elts)}{',' * (len(node.elts) == 1)})",
    ast.UnaryOp: lambda node: f"({_text(node.op)}{_text(node.operand)})",
    ast.Yield: lambda node: f"(yield{_after(' ', node.value)})",
    ast.YieldFrom: lambda node: f"(yield from {_text(node.value)})",
    # Parts
    ast.alias: lambda node: f"{node.name} as {node.asname}" if node.asname else node.name,
    ast.arg: lambda node: node.arg,
    ast.comprehension: lambda node: f"for {_text(node.target)} in {_all([node.iter, *node.ifs], ' if ')}",
    ast.keyword: lambda node: _after(f"{node.arg}=" if node.arg else "**", node.value),
    ast.withitem: lambda node: _text(node.context_expr) + _after(" as ", node.optional_vars),
    # Statements
    ast.AnnAssign: lambda node: f"{_text(node.target)}: {_text(node.annotation)}{_after(' = ', node.value)}",
    ast.Assert: lambda node: f"assert {_text(node.test)}{_after(', ', node.msg)}",
    ast.Assign: lambda node: _all([*node.targets, node.value], " = "),
    ast.AugAssign: lambda node: f"{_text(node.target)} {_text(node.op)}= {_text(node.value)}",
    ast.Break: lambda _node: "break",
    ast.ClassDef: lambda node: f"class {node.name}({_all([*node.bases, *node.keywords])}):",
    ast.Continue: lambda _node: "continue",
    ast.Delete: lambda node: f"del {_all(node.targets)}",
    ast.ExceptHandler: lambda node: f"except{_after(' ', node.type)}{f' as {node.name}' if node.name else ''}:",
    ast.Expr: lambda node: _text(node.value),
    ast.For: lambda node: f"for {_text(node.target)} in {_text(node.iter)}:",
    ast.FunctionDef: lambda node: f"def {node.name}({_parameters(node.args)}):",
    ast.Global: lambda node: f"global {', '.join(node.names)}",
    ast.If: lambda node: f"if {_text(node.test)}:",
    ast.Import: lambda node: f"import {_all(node.names)}",
    ast.ImportFrom: lambda node: f"from {'.' * node.level}{node.module or ''} import {_all(node.names)}",
    ast.Nonlocal: lambda node: f"nonlocal {', '.join(node.names)}",
    ast.Pass: lambda _node: "pass",
    ast.Raise: lambda node: f"raise{_after(' ', node.exc)}{_after(' from ', node.cause)}",
    ast.Return: lambda node: f"return{_after(' ', node.value)}",
    ast.Try: lambda _node: "try:",
    ast.While: lambda node: f"while {_text(node.test)}:",
    ast.With: lambda node: f"with {_all(node.items)}:",
}


def _lines(node: ast.AST) -> Iterator[str]:
    """The lines of a statement."""
    yield from (f"@{_text(one)}" for one in getattr(node, "decorator_list", ()))
    yield _text(node)
    yield from _block(getattr(node, "body", ()))
    for handler in getattr(node, "handlers", ()):
        yield from _lines(handler)
    for keyword, field in (("else:", "orelse"), ("finally:", "finalbody")):
        if statements := getattr(node, field, ()):
            yield keyword
            yield from _block(statements)


def _block(statements: Iterable[ast.AST]) -> Iterator[str]:
    return (f"    {line}" for statement in statements for line in _lines(statement))
