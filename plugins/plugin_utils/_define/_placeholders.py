# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the expressions that would get a wrong value from the stand-in for workers.

Its name and address are placeholders. An expression may write them into a text, where each machine fills them in.
Any decision by them would silently be the same for all machines. So they are followed through an expression, and
whatever is not known to copy them counts as a decision.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, Union

import jinja2
from jinja2 import nodes

from .._common._formats import _jinja

Marks = Union[bool, Mapping[Any, "Marks"]]
"""Where a value has a placeholder: nowhere, anywhere, or below these keys."""

ENTRY: Marks = {"name": True, "address": True}
HOST_NAMES = ("inventory_hostname", "inventory_hostname_short")

COPYING_FILTERS = frozenset(
    {"combine", "d", "default", "indent", "join", "list", "quote", "string", "ternary", "trim"}
    | {"to_json", "to_nice_json", "to_nice_yaml", "to_yaml"}
)
COPYING_NODES = (
    nodes.Add,
    nodes.And,
    nodes.Concat,
    nodes.CondExpr,
    nodes.Keyword,
    nodes.Or,
    nodes.Stmt,
    nodes.Template,
)


class _Decides(Exception):
    """The expression may do more with a placeholder than to copy it."""


def decides_by_identity(value: Any) -> bool:
    """Whether a template in a value of the roles tests, compares or converts the name or the address of its host."""
    return _Tracer({}, read_template=lambda _name: "", fills_host_name=True).decides(value)


def depends_on_identity(
    value: Any, variables: Mapping[str, Any], *, read_template: Callable[[str], str | None] = lambda _name: None
) -> bool:
    """Whether a value of the user, or one of these variables that it uses, may need more than the placeholders.

    No machine of a pool has a name in the inventory, so nothing fills that in. C(read_template) returns the text of an
    included template, or None if it does not find it.
    """
    return _Tracer(variables, read_template=read_template, fills_host_name=False).decides(value)


class _Tracer:
    """Follows the placeholders through templates."""

    def __init__(
        self, variables: Mapping[str, Any], *, read_template: Callable[[str], str | None], fills_host_name: bool
    ) -> None:
        self._variables = variables
        self._read_template = read_template
        self._fills_host_name = fills_host_name
        self._marks_by_name: dict[str, Marks] = {}
        self._included: set[str] = set()

    def decides(self, value: Any) -> bool:
        try:
            self._trace_value(value)
        except _Decides:
            return True
        return False

    def _trace_value(self, value: Any) -> Marks:
        if isinstance(value, (Mapping, list)):
            items = value.items() if isinstance(value, Mapping) else enumerate(value)
            return {key: marks for key, item in items if (marks := self._trace_value(item))}
        if not isinstance(value, str) or not _jinja.is_template(value):
            return False
        try:
            template = _jinja.parse_with_header(str(value))
        except jinja2.TemplateSyntaxError:
            # Ansible accepts some texts that Jinja alone refuses.
            if re.search("inventory_hostname|_self", value):
                raise _Decides from None
            return False
        return self._trace(template)

    def _trace(self, node: nodes.Node) -> Marks:
        if isinstance(node, nodes.Name):
            return self._trace_name(node.name)
        if isinstance(node, (nodes.Getattr, nodes.Getitem)):
            return self._trace_access(node)
        if isinstance(node, nodes.Call):
            return self._trace_call(node)
        if isinstance(node, (nodes.Assign, nodes.AssignBlock, nodes.For, nodes.With)):
            return self._trace_assignment(node)
        if isinstance(node, nodes.Dict) and all(isinstance(pair.key, nodes.Const) for pair in node.items):
            return {pair.key.as_const(): marks for pair in node.items if (marks := self._trace(pair.value))}
        if isinstance(node, _jinja.INCLUDES):
            return self._trace_template(_get_text(node.template))
        found = [marks for marks in map(self._trace, node.iter_child_nodes()) if marks]
        if not found or (isinstance(node, nodes.Test) and node.name in ("defined", "undefined")):
            return False
        if isinstance(node, (nodes.List, nodes.Tuple)):
            return True
        if not _copies(node.filter if isinstance(node, nodes.FilterBlock) else node):
            raise _Decides
        return found[0] if len(found) == 1 and not isinstance(node, nodes.Filter) else True

    def _trace_name(self, name: str) -> Marks:
        if name == "vars" or (name in HOST_NAMES and not self._fills_host_name):
            raise _Decides
        if name in HOST_NAMES:
            return True
        if re.fullmatch(r"__\w+_self", name):
            return ENTRY
        if name not in self._marks_by_name:
            # A variable may name itself.
            self._marks_by_name[name] = False
            if name not in ("ansible_facts", "groups", "hostvars"):
                self._marks_by_name[name] = self._trace_value(self._variables.get(name))
        return self._marks_by_name[name]

    def _trace_access(self, node: nodes.Getattr | nodes.Getitem) -> Marks:
        if _is_entry(node):
            return ENTRY
        return self._trace_key(node.node, nodes.Const(node.attr) if isinstance(node, nodes.Getattr) else node.arg)

    def _trace_key(self, owner: nodes.Node, key: nodes.Node) -> Marks:
        marks = self._trace(owner)
        if self._trace(key) or marks is True:
            raise _Decides
        if isinstance(marks, Mapping) and isinstance(key, nodes.Const):
            return marks.get(key.value, False)
        return bool(marks)

    def _trace_call(self, call: nodes.Call) -> Marks:
        lookup = _jinja.get_lookup(call)
        if lookup in ("template", "vars") and len(call.args) > 1:
            return self._trace_indirect(lookup, call)
        arguments = [self._trace(child) for child in call.iter_child_nodes(exclude=["node"])]
        method = call.node if isinstance(call.node, nodes.Getattr) else None
        if method and method.attr == "get" and call.args:
            return self._trace_key(method.node, call.args[0]) or any(arguments)
        if method and method.attr in ("format", "join"):
            return any([self._trace(method.node), *arguments])
        if self._trace(method.node if method else call.node) or any(arguments):
            raise _Decides
        return False

    def _trace_indirect(self, lookup: str, call: nodes.Call) -> Marks:
        """Follow a lookup to the templates or variables that it names."""
        found = [self._trace(keyword) for keyword in call.kwargs]
        trace = self._trace_template if lookup == "template" else self._trace_name
        found += [trace(_get_text(term)) for term in call.args[1:]]
        return any(found)

    def _trace_template(self, name: str) -> Marks:
        if name in self._included:
            return False
        self._included.add(name)
        text = self._read_template(name)
        if text is None:
            raise _Decides
        return self._trace_value(text)

    def _trace_assignment(self, node: nodes.Assign | nodes.AssignBlock | nodes.For | nodes.With) -> Marks:
        if isinstance(node, nodes.Assign):
            self._assign(node.target, self._trace(node.node))
            return False
        if isinstance(node, nodes.For):
            self._assign(node.target, bool(self._trace(node.iter)))
        elif isinstance(node, nodes.With):
            for target, value in zip(node.targets, node.values):
                self._assign(target, self._trace(value))
        children = node.iter_child_nodes(only=["body", "else_", "test"])
        written = [self._trace(child) for child in children]
        if isinstance(node, nodes.AssignBlock):
            if any(written) and node.filter and not _copies(node.filter):
                raise _Decides
            self._assign(node.target, any(written))
        return any(written)

    def _assign(self, target: nodes.Node, marks: Marks) -> None:
        if not marks:
            return
        if not isinstance(target, nodes.Name):
            raise _Decides
        self._marks_by_name[target.name] = marks


def _copies(node: nodes.Node) -> bool:
    if isinstance(node, nodes.Filter):
        name = node.name.removeprefix(_jinja.BUILTIN)
        # Without a test, select only drops what is empty.
        return name in COPYING_FILTERS or name.startswith("quorate.kubernetes.") or (name == "select" and not node.args)
    return isinstance(node, COPYING_NODES)


def _get_text(node: nodes.Node) -> str:
    """Return the name of a template or a variable. A computed one could be any."""
    if not isinstance(node, nodes.Const):
        raise _Decides
    return str(node.value)


def _is_entry(node: nodes.Node) -> bool:
    """Whether this is the lookup of the host in the topology, which works for the stand-in."""
    spellings = ("cluster_topology.hosts[inventory_hostname]", "cluster_topology['hosts'][inventory_hostname]")
    return any(node == _jinja.parse(f"{{{{ {spelling} }}}}").find(nodes.Getitem) for spelling in spellings)
