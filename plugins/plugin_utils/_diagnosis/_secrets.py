# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the secrets in variables, so that they can be taken out of an archive."""

from __future__ import annotations

import base64
import contextlib
import functools
import re
from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction

PUBLIC_KEYS = frozenset(
    {
        "ca",
        "ca_pem",
        "cert_pem",
        "endpoint",
        "host",
        "mirrors",
        "mode",
        "no_proxy",
        "provider",
        "region",
        "server_name_override",
        "type",
        "username",
    }
)
"""Keys in secret variables whose values also occur in harmless messages."""

_DOCUMENT = re.compile(r"^---(?!\S)", re.MULTILINE)
_SECRET_OBJECT = re.compile(r"""kind["']?\s*:\s*["']?Secret\b""")


def of_value(value: Any, *, is_secret: bool) -> Iterator[str]:
    """The secrets in plain data. If it is not secret as a whole, these are logins in URLs, values with the name of a secret, and those of Secrets."""
    if isinstance(value, Mapping):
        yield from _of_mapping(value, is_secret=is_secret)
    elif isinstance(value, (list, tuple)):
        yield from (secret for item in value for secret in of_value(item, is_secret=is_secret))
    elif isinstance(value, (str, int)) and not isinstance(value, bool):
        yield from _of_text(str(value), is_secret=is_secret)


def _of_mapping(value: Mapping[Any, Any], *, is_secret: bool) -> Iterator[str]:
    if value.get("kind") == "Secret":
        plain, data = ([*one.values()] if isinstance(one, Mapping) else [] for one in (value.get("stringData"), value.get("data")))
        yield from of_value([plain, data], is_secret=True)
        for encoded in data:
            with contextlib.suppress(ValueError):
                yield from _of_text(base64.b64decode(str(encoded)).decode(), is_secret=True)
        return
    if value.get("username") and value.get("password"):
        yield f"{value['username']}:{value['password']}"
    for key, item in value.items():
        yield from of_value(item, is_secret=_redaction.is_secret_name(str(key)) or (is_secret and key not in PUBLIC_KEYS))


def _of_text(text: str, *, is_secret: bool) -> Iterator[str]:
    yield from _redaction.logins(text)
    if is_secret and not re.fullmatch(r"\w+://[^\s/]+/?", text):
        yield from (text, text.removeprefix("Bearer ").removeprefix("Basic "))
    else:
        yield from (secret for part in _DOCUMENT.split(text) if _SECRET_OBJECT.search(part) for secret in _of_document(part))


@functools.cache
def _of_document(text: str) -> list[str]:
    try:
        document = yaml.load(text, _WithoutAliases)  # noqa: S506 - it makes only texts, lists and mappings
    except (yaml.YAMLError, RecursionError):
        return []
    return [*of_value(document, is_secret=False)] if isinstance(document, Mapping) and document.get("kind") in ("Secret", "List") else []


class _WithoutAliases(yaml.BaseLoader):
    """Every scalar stays as it is written. Aliases of lists and mappings are empty, because a few of them can stand for millions of values."""

    def compose_node(self, parent: Any, index: Any) -> Any:
        is_alias = self.check_event(yaml.AliasEvent)
        node = super().compose_node(parent, index)
        return yaml.ScalarNode("", "") if is_alias and not isinstance(node, yaml.ScalarNode) else node
