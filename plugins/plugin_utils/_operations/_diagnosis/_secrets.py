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

from ....module_utils import _redaction
from ..._common._plain import to_plain
from ..._settings import _addon_table
from ..._settings._manifests import _manifest_variables, _reader
from ..._settings._values import _text_values, _value_types
from ..._settings._values._value_reader import VariableError
from ..._settings._variables import _expressions
from .._charts import _row as _charts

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

MANIFEST_TEXT_VARIABLES = {names.text for names in _manifest_variables.MANIFEST_VARIABLES}
MANIFEST_FILE_VARIABLES = {names.files for names in _manifest_variables.MANIFEST_VARIABLES}


class SecretFinder:
    """Finds the secrets in the values of variables, also in the manifests that they name.

    C(directory) is that of the inventory.
    """

    def __init__(self, *, directory: str, loader: Any) -> None:
        self._directory = directory
        self._loader = loader
        self._searched_manifests: list[_reader.ManifestInput] = []

    def secrets(self, name: str, value: Any, *, is_secret: bool) -> Iterator[str]:
        """Yield the secrets in one variable. C(is_secret) says whether it is secret as a whole."""
        known = _expressions.load_declared_variables()
        if name in _value_types.STRUCTURES or known.specs.get(name, {}).get("type") == "dict":
            # A secret may be inside a text that stands for a mapping.
            with contextlib.suppress(VariableError):
                yield from self._find(name, known.read_structure(name, value), is_secret=is_secret)
        yield from self._find(name, value, is_secret=is_secret)

    def _find(self, name: str, value: Any, *, is_secret: bool) -> Iterator[str]:
        if name == _addon_table.EXTRA and isinstance(value, Mapping):
            for addon in value.values():
                if isinstance(addon, Mapping):
                    yield from self._find_in_addon(addon)
            return
        if value and name in MANIFEST_FILE_VARIABLES:
            value = self._read_manifests(text="", files=_text_values.as_list(value))
        elif value and name in MANIFEST_TEXT_VARIABLES:
            value = self._read_manifests(text=str(value), files=[])
        yield from find_secrets(value, is_secret=is_secret)

    def _read_manifests(self, *, text: str, files: Any) -> Any:
        """Return the objects of manifests, unless they were searched before."""
        source = _reader.ManifestInput(text=text, files=files, directory=self._directory)
        if source in self._searched_manifests:
            return []
        objects = _reader.read(source, loader=self._loader).objects
        self._searched_manifests.append(source)
        return objects

    def _find_in_addon(self, addon: Mapping[str, Any]) -> Iterator[str]:
        # Any value of a chart may be a secret. Names of charts and namespaces are not, and logs are useless without them.
        for key, value in addon.items():
            yield from self._find(f"addons_{key}", value, is_secret=key in ("password", "values"))
        for name in _text_values.as_list(addon.get("values_files")):
            with contextlib.suppress(AnsibleError):
                path = _charts.resolve_path(str(name), self._directory)
                values = to_plain(self._loader.load_from_file(path))
                yield from find_secrets(values, is_secret=True)


def find_secrets(value: Any, *, is_secret: bool) -> Iterator[str]:
    """Yield the secrets in plain data.

    If it is not secret as a whole, these are logins in URLs, values with the name of a secret, and the data of Secrets.
    """
    if isinstance(value, Mapping):
        yield from _find_in_mapping(value, is_secret=is_secret)
    elif isinstance(value, (list, tuple)):
        for item in value:
            yield from find_secrets(item, is_secret=is_secret)
    elif isinstance(value, (str, int)) and not isinstance(value, bool):
        yield from _find_in_text(str(value), is_secret=is_secret)


def _find_in_mapping(mapping: Mapping[Any, Any], *, is_secret: bool) -> Iterator[str]:
    # A CRD only describes fields that have the names of secrets.
    if mapping.get("kind") == "CustomResourceDefinition":
        return
    if mapping.get("kind") == "Secret":
        yield from _find_in_secret_object(mapping)
        return
    if mapping.get("username") and mapping.get("password"):
        yield f"{mapping['username']}:{mapping['password']}"
    for key, value in mapping.items():
        is_secret_value = _redaction.is_secret_name(str(key)) or (is_secret and key not in PUBLIC_KEYS)
        yield from find_secrets(value, is_secret=is_secret_value)


def _find_in_secret_object(secret: Mapping[Any, Any]) -> Iterator[str]:
    string_data = secret.get("stringData")
    if isinstance(string_data, Mapping):
        yield from find_secrets(list(string_data.values()), is_secret=True)
    data = secret.get("data")
    if isinstance(data, Mapping):
        yield from find_secrets(list(data.values()), is_secret=True)
        for encoded in data.values():
            with contextlib.suppress(ValueError):
                decoded = base64.b64decode(str(encoded)).decode()
                yield from _find_in_text(decoded, is_secret=True)


def _find_in_text(text: str, *, is_secret: bool) -> Iterator[str]:
    yield from _redaction.find_url_credentials(text)
    if is_secret and not re.fullmatch(r"\w+://[^\s/]+/?", text):
        yield text
        yield text.removeprefix("Bearer ").removeprefix("Basic ")
