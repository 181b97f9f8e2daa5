# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: answers questions about Jinja, with Jinja's own parser.

Nothing is rendered here. C(jinja2.meta) is not used, because it refuses filters that only Ansible knows.
"""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Iterator, Mapping
from typing import Any

import jinja2
from jinja2 import nodes

HEADER = "#jinja2:"
"""A first line that begins like this can set other delimiters."""

BUILTIN = "ansible.builtin."
LOOKUP_FUNCTIONS = frozenset({"lookup", "q", "query"})
INCLUDES = (nodes.Extends, nodes.FromImport, nodes.Import, nodes.Include)

_MARKUP = re.compile(r"\{[{%#]|" + HEADER)
_ENVIRONMENT = jinja2.Environment(autoescape=True)


def is_template(text: str) -> bool:
    """Whether Ansible may change a text when it evaluates it."""
    return bool(_MARKUP.search(text))


def get_lookup(call: nodes.Call) -> str:
    """Return the name of the lookup in a call. It is empty for any other call, and for a name that is computed."""
    is_lookup = isinstance(call.node, nodes.Name) and call.node.name in LOOKUP_FUNCTIONS
    if is_lookup and call.args and isinstance(call.args[0], nodes.Const):
        return str(call.args[0].value).removeprefix(BUILTIN)
    return ""


@functools.cache
def parse(text: str) -> nodes.Template:
    """Return the syntax tree of a template. Trees are equal if their texts differ only in formatting."""
    return _ENVIRONMENT.parse(text)


def parse_with_header(text: str) -> nodes.Template:
    """Return the syntax tree of a template whose first line may set other delimiters."""
    if not text.startswith(HEADER):
        return parse(text)
    header, _newline, body = text.removeprefix(HEADER).partition("\n")
    settings = re.findall(r"""(\w+_(?:string|prefix))\s*:\s*('[^']*'|"[^"]*")""", header)
    return _ENVIRONMENT.overlay(**{name: ast.literal_eval(value) for name, value in settings}).parse(body)


def list_variables(value: Any) -> list[str]:
    """List the variables that the templates in a value name, once for each use."""
    names = []
    for template in _parse_all(value):
        names += [node.name for node in template.find_all(nodes.Name)]
    return names


def has_condition(value: Any) -> bool:
    """Whether a template in a value has an inline if."""
    return any(template.find(nodes.CondExpr) for template in _parse_all(value))


def reads_only_attribute(text: str, *, variable: str, attribute: str) -> bool:
    """Whether a template reads VARIABLE.ATTRIBUTE, and uses this variable for nothing else."""
    # This only saves the time for parsing.
    if variable not in text or attribute not in text:
        return False
    wanted = nodes.Getattr(nodes.Name(variable, "load"), attribute, "load")
    reads = [node for node in parse(text).find_all(nodes.Getattr) if node == wanted]
    return bool(reads) and len(reads) == list_variables(text).count(variable)


def list_texts(value: Any) -> Iterator[str]:
    """Yield the texts in a value, at any depth."""
    if isinstance(value, Mapping):
        value = list(value.values())
    if isinstance(value, (list, tuple)):
        for item in value:
            yield from list_texts(item)
    elif isinstance(value, str):
        yield value


def _parse_all(value: Any) -> Iterator[nodes.Template]:
    return map(parse, list_texts(value))
