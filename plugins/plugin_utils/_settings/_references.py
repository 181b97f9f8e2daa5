# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the variables that expressions and templates may read, without evaluating them."""

from __future__ import annotations

import collections
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

# Any word that is not an attribute. Jinja's parser would find fewer, but takes half as long as the evaluation.
NAME = re.compile(r"(?<![\w.])[A-Za-z_]\w*")

# With these, a template can read variables that it does not name.
INDIRECT_READ = re.compile(r"\b(vars|varnames|template)\b|\{%[-+]?\s*(include|import|from|extends)\b")

WITHOUT_EXPRESSIONS = frozenset({"ansible_facts", "cluster_topology", "groups", "hostvars", "vars"})
"""They are large, and Ansible evaluates nothing in them."""


def count_uses(texts: Iterable[str], variables: Mapping[str, Any]) -> dict[str, int]:
    """Count how often the texts, and the variables that they use, name each variable. It need not be defined.

    A variable comes after those that it uses. The result also has words that only look like variables.
    """
    uses: collections.Counter[str] = collections.Counter()
    order = []

    def visit(value: Any) -> None:
        for name in _list_names(value):
            uses[name] += 1
            if uses[name] > 1:
                continue
            if name not in WITHOUT_EXPRESSIONS:
                visit(variables.get(name))
            order.append(name)

    visit(list(texts))
    return {name: uses[name] for name in order}


def without_unused(variables: Mapping[str, Any], text: str, *, optional: Collection[str]) -> dict[str, Any]:
    """Leave out those of the optional variables that a template cannot read.

    Since ansible-core 2.19, the time that each expression takes grows with the number of variables.
    """
    used = count_uses([text], variables)
    values = [text, *(variables.get(name) for name in used if name not in WITHOUT_EXPRESSIONS)]
    if any(INDIRECT_READ.search(template) for template in _list_templates(values)):
        return dict(variables)
    return {name: value for name, value in variables.items() if name in used or name not in optional}


def _list_names(value: Any) -> Iterator[str]:
    for template in _list_templates(value):
        yield from NAME.findall(template)


def _list_templates(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        if "{{" in value or "{%" in value:
            yield value
    elif isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _list_templates(item)
