# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the secrets in variables, so that they can be taken out of an archive."""

from __future__ import annotations

import base64
import contextlib
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _row as _charts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _addon_table,
    _text_values,
    _value_types,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._value_reader import VariableError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _inventory_check, _reader
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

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

TEXTS, FILES = {names.text for names in _inventory_check.SETS}, {names.files for names in _inventory_check.SETS}


class Variables:
    """Finds the secrets in the values of variables, also in the manifests that they name. C(directory) is that of the inventory."""

    def __init__(self, *, directory: str, loader: Any) -> None:
        self._directory, self._loader = directory, loader
        self._read: list[_reader.Given] = []

    def secrets(self, name: str, value: Any, *, is_secret: bool) -> Iterator[str]:
        if name in _value_types.STRUCTURES:
            # A secret may be inside a text that stands for a mapping.
            with contextlib.suppress(VariableError):
                yield from self._find(name, _expressions.known().read_structure(name, value), is_secret=is_secret)
        yield from self._find(name, value, is_secret=is_secret)

    def _find(self, name: str, value: Any, *, is_secret: bool) -> Iterator[str]:
        if name == _addon_table.EXTRA and isinstance(value, Mapping):
            return (secret for row in value.values() if isinstance(row, Mapping) for secret in self._of_addon(row))
        if value and name in TEXTS | FILES:
            text, files = ("", _text_values.as_list(value)) if name in FILES else (str(value), [])
            given = _reader.Given(text=text, files=files, directory=self._directory)
            value = [] if given in self._read else _reader.read(given, loader=self._loader).objects
            self._read.append(given)
        return of_value(value, is_secret=is_secret)

    def _of_addon(self, row: Mapping[str, Any]) -> Iterator[str]:
        """Any value of a chart may be a secret. Names of charts and namespaces are none, and the logs would be useless without them."""
        for key, value in row.items():
            yield from self._find(f"addons_{key}", value, is_secret=key in ("password", "values"))
        for name in _text_values.as_list(row.get("values_files")):
            with contextlib.suppress(AnsibleError):
                yield from of_value(
                    plain(self._loader.load_from_file(_charts.path_of(str(name), self._directory))), is_secret=True
                )


def of_value(value: Any, *, is_secret: bool) -> Iterator[str]:
    """The secrets in plain data. If it is not secret as a whole, these are logins in URLs, values with the name of a secret, and those of Secrets."""
    if isinstance(value, Mapping):
        yield from _of_mapping(value, is_secret=is_secret)
    elif isinstance(value, (list, tuple)):
        yield from (secret for item in value for secret in of_value(item, is_secret=is_secret))
    elif isinstance(value, (str, int)) and not isinstance(value, bool):
        yield from _of_text(str(value), is_secret=is_secret)


def _of_mapping(value: Mapping[Any, Any], *, is_secret: bool) -> Iterator[str]:
    # It describes fields with the names of secrets.
    if value.get("kind") == "CustomResourceDefinition":
        return
    if value.get("kind") == "Secret":
        plain, data = (
            [*one.values()] if isinstance(one, Mapping) else [] for one in (value.get("stringData"), value.get("data"))
        )
        yield from of_value([plain, data], is_secret=True)
        for encoded in data:
            with contextlib.suppress(ValueError):
                yield from _of_text(base64.b64decode(str(encoded)).decode(), is_secret=True)
        return
    if value.get("username") and value.get("password"):
        yield f"{value['username']}:{value['password']}"
    for key, item in value.items():
        yield from of_value(
            item, is_secret=_redaction.is_secret_name(str(key)) or (is_secret and key not in PUBLIC_KEYS)
        )


def _of_text(text: str, *, is_secret: bool) -> Iterator[str]:
    yield from _redaction.logins(text)
    if is_secret and not re.fullmatch(r"\w+://[^\s/]+/?", text):
        yield from (text, text.removeprefix("Bearer ").removeprefix("Basic "))
