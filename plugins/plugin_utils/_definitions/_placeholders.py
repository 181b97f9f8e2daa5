# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the expressions that would get a wrong value from the stand-in for workers.

Its name and address are placeholders. An expression may write them into a text, where each machine fills them in.
Any decision by them would silently be the same for all machines.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping
from typing import Any

import jinja2
from jinja2 import nodes

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _jinja

WRITING_FILTERS = ("join", "list", "quote", "select", "string", "to_json")
_ENTRY = _jinja.parse("{{ cluster_topology.hosts[inventory_hostname] }}").find(nodes.Getitem)


def decides_by_identity(value: Any) -> bool:
    """Whether a template in a value tests, compares or converts the name or the address of its host."""
    return any(_has_decision(template) for template in _parse(value))


def depends_on_identity(value: Any, variables: Mapping[str, Any]) -> bool:
    """Whether a value of the user, or one of these variables that it uses, needs more than the placeholders.

    No machine of a pool has a name in the inventory, so nothing fills that in.
    """
    seen: set[str] = set()
    pending = [value]
    while pending:
        for template in _parse(pending.pop()):
            if _has_decision(template) or any(map(_is_inventory_name, _walk(template))):
                return True
            names = {node.name for node in template.find_all(nodes.Name)} - seen
            seen |= names
            pending += [variables[name] for name in names if name in variables]
    return False


def _parse(value: Any) -> Iterator[nodes.Template]:
    for text in _jinja.list_texts(value):
        # Ansible accepts some texts that Jinja alone refuses.
        with contextlib.suppress(jinja2.TemplateSyntaxError):
            yield _jinja.parse(str(text))


def _has_decision(template: nodes.Template) -> bool:
    for node in _walk(template):
        for operand in _list_operands(node):
            if any(_is_inventory_name(part) or _is_name_or_address(part) for part in _walk(operand)):
                return True
    return False


def _list_operands(node: nodes.Node) -> list[nodes.Node]:
    """Return the parts of an expression whose content matters to it, because it does more than copy them."""
    if isinstance(node, (nodes.Compare, nodes.Test)):
        return [node]
    if isinstance(node, nodes.Getitem):
        return [node] if isinstance(node.arg, nodes.Slice) else [node.arg]
    if isinstance(node, nodes.Call):
        return [node.node]
    if isinstance(node, nodes.Filter) and node.node and node.name.rpartition(".")[2] not in WRITING_FILTERS:
        is_direct = _is_inventory_name(node.node) or _is_name_or_address(node.node)
        return [node.node] if is_direct else []
    return []


def _walk(node: nodes.Node) -> Iterator[nodes.Node]:
    """Yield a node and all below it, except the lookup of the host in the topology, which works for the stand-in."""
    if node != _ENTRY:
        yield node
        for child in node.iter_child_nodes():
            yield from _walk(child)


def _is_inventory_name(node: nodes.Node) -> bool:
    return isinstance(node, nodes.Name) and node.name in ("inventory_hostname", "inventory_hostname_short")


def _is_name_or_address(node: nodes.Node) -> bool:
    if not isinstance(node, nodes.Getattr) or node.attr not in ("name", "address"):
        return False
    owner = node.node
    return owner == _ENTRY or (isinstance(owner, nodes.Name) and bool(re.fullmatch(r"__\w+_self", owner.name)))
