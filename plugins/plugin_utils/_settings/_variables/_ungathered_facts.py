# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the facts that a variable asks for, and that the host does not have.

The filter default would hide that.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator, Mapping
from typing import Any

EXPRESSION = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
IN_FACTS = re.compile(r"""\bansible_facts(?:\.get\(['"]|\.|\[['"])(\w+)""")
# Other names with this prefix are settings of the connection, such as ansible_user.
INJECTED = re.compile(
    r"\bansible_(?:\w+(?=(?:\.|\[.)ipv[46])|(?:default_ipv|all_ipv|processor|mem|swap|distribution|product_)\w*"
    r"|(?:architecture|devices|dns|domain|env|fqdn|hostname|interfaces|kernel|local|machine|mounts|nodename|os_family)\b)"
)
OWN_FACTS = ("host_observation", "pki_authorities")


def find_missing(value: Any, *, variables: Mapping[str, Any]) -> list[str]:
    """Return the missing facts in the expressions of a value, and in those of the variables that they use."""
    gathered = variables.get("ansible_facts") or {}
    missing_facts: set[str] = set()
    seen: set[str] = set()
    texts = list(_list_texts(value))
    while texts:
        in_facts, injected, words = _extract_names(texts.pop())
        missing_facts.update(f"ansible_facts.{name}" for name in in_facts if name not in gathered)
        missing_facts.update(name for name in injected if name not in variables)
        referenced_values = [variables.get(word) for word in words - seen]
        texts += [text for text in referenced_values if isinstance(text, str)]
        seen |= words
    return sorted(missing_facts)


def _list_texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        items = value.values() if isinstance(value, dict) else value
        for item in items:
            yield from _list_texts(item)


@functools.cache  # hosts share the expressions of their groups
def _extract_names(text: str) -> tuple[set[str], set[str], set[str]]:
    """Return the keys of C(ansible_facts), the facts that are read as variables, and all words in the expressions."""
    code = " ".join(EXPRESSION.findall(text))
    return (
        set(IN_FACTS.findall(code)).difference(OWN_FACTS),
        set(INJECTED.findall(code)),
        set(re.findall(r"\w+", code)),
    )
