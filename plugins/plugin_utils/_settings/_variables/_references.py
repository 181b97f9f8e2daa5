# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the variables that expressions and templates may read, without evaluating them.

The text of a user goes through Jinja's parser. If its syntax does not show all that it reads, the answer is that this is
unknown.
"""

from __future__ import annotations

import collections
import functools
import re
from collections.abc import Iterable, Mapping
from typing import Any

import jinja2
from jinja2 import filters, nodes, tests

from ..._common._formats import _jinja

WITHOUT_EXPRESSIONS = frozenset({"ansible_facts", "cluster_topology", "groups", "hostvars", "vars"})
"""They are large, and Ansible evaluates nothing in them with the variables of the task."""

# A plugin can ask Ansible for any variable. These work only with their arguments.
KNOWN_LOOKUPS = frozenset({"env", "file", "password", "pipe", "unvault"})
KNOWN_FILTERS_AND_TESTS = frozenset(
    {
        *filters.FILTERS,
        *tests.TESTS,
        *("b64decode", "b64encode", "basename", "bool", "combine", "comment", "dict2items", "difference", "dirname"),
        *("expanduser", "extract", "flatten", "from_json", "from_yaml", "hash", "intersect", "items2dict", "mandatory"),
        *("match", "quote", "regex_replace", "regex_search", "search", "split", "ternary", "to_json", "to_nice_json"),
        *("to_nice_yaml", "to_yaml", "union", "version", "zip"),
    }
)

# These filters call another filter or a test. The number is the position of its name among their arguments.
CALLING_FILTERS = {"map": 0, "reject": 0, "rejectattr": 1, "select": 0, "selectattr": 1}

# Any word that is not an attribute.
_WORD = re.compile(r"(?<![\w.])[A-Za-z_]\w*")


def find_reads(value: Any, variables: Mapping[str, Any]) -> set[str] | None:
    """Return the variables that a value of a user may read, also through other variables. None if that is unknown.

    The variables need not be defined.
    """
    reads: set[str] = set()
    pending = [value]
    while pending:
        names = list_names(pending.pop())
        if names is None:
            return None
        pending += [variables.get(name) for name in names - reads - WITHOUT_EXPRESSIONS]
        reads |= names
    return reads


def list_names(value: Any) -> set[str] | None:
    """Return the variables that the texts in a value of a user name. None if they may read others."""
    names: set[str] = set()
    for text in _jinja.list_texts(value):
        found = _parse_names(str(text)) if _jinja.is_template(text) else frozenset()
        if found is None:
            return None
        names |= found
    return names


def list_printed(text: str) -> set[str]:
    """Return variables without which a template is certain to fail, because it prints them as they are."""
    if not list_names(text):
        return set()
    template = _jinja.parse(text)
    outputs = [statement for statement in template.body if isinstance(statement, nodes.Output)]
    printed = {node.name for output in outputs for node in output.nodes if isinstance(node, nodes.Name)}
    return printed.difference(node.name for node in template.find_all(nodes.Name) if node.ctx != "load")


def list_words(value: Any) -> list[str]:
    """Return the words in the expressions of a value of the roles. All variables that it reads are among them.

    This holds only for the texts of the collection, for which the parser would take half as long as the evaluation.
    """
    texts = filter(_jinja.is_template, _jinja.list_texts(value))
    return _WORD.findall(" ".join(texts))


def count_words(texts: Iterable[str], variables: Mapping[str, Any]) -> dict[str, int]:
    """Count the words in some texts of the roles, and in those of these variables of the roles that they use.

    A variable comes after those that it uses.
    """
    counts: collections.Counter[str] = collections.Counter()
    order = []

    def visit(value: Any) -> None:
        for word in list_words(value):
            counts[word] += 1
            if counts[word] == 1:
                visit(variables.get(word))
                order.append(word)

    visit(list(texts))
    return {word: counts[word] for word in order}


@functools.cache  # hosts share the expressions of their groups
def _parse_names(text: str) -> frozenset[str] | None:
    if text.startswith(_jinja.HEADER):
        return None
    try:
        template = _jinja.parse(text)
    except jinja2.TemplateSyntaxError:
        # Ansible accepts some texts that Jinja alone refuses.
        return None
    if any(map(_hides_reads, template.find_all(nodes.Node))):
        return None
    names = [node.name for node in template.find_all(nodes.Name)]
    known_lookups = [call for call in template.find_all(nodes.Call) if _jinja.get_lookup(call) in KNOWN_LOOKUPS]
    if sum(name in _jinja.LOOKUP_FUNCTIONS for name in names) > len(known_lookups):
        return None
    return frozenset(names).difference(_jinja.LOOKUP_FUNCTIONS)


def _hides_reads(node: nodes.Node) -> bool:
    if isinstance(node, _jinja.INCLUDES):
        return True
    if isinstance(node, nodes.Name):
        return node.name == "vars"
    if isinstance(node, nodes.Const):
        # Ansible evaluates such a text in the arguments of a lookup.
        return isinstance(node.value, str) and _jinja.is_template(node.value)
    if not isinstance(node, (nodes.Filter, nodes.Test)):
        return False
    name = node.name.removeprefix(_jinja.BUILTIN)
    if name in CALLING_FILTERS and len(node.args) > CALLING_FILTERS[name]:
        called = node.args[CALLING_FILTERS[name]]
        name = str(called.value).removeprefix(_jinja.BUILTIN) if isinstance(called, nodes.Const) else ""
    return name not in KNOWN_FILTERS_AND_TESTS and not name.startswith("quorate.kubernetes.")
