# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decrypts values of a snapshot, and turns them into objects."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import _manifests_plan
from ....module_utils._objects._model import Manifest, StoredName
from .._backup import _encryption, _objects, _snapshot


def decrypt(
    values: Sequence[_snapshot.StoredValue], keys: Mapping[str, _encryption.EncryptionKey]
) -> list[_snapshot.StoredValue]:
    """Decrypt the values that have one of these keys."""
    return [_snapshot.StoredValue(value.path, _decrypt(value.content, keys)) for value in values]


def read_objects(
    values: Sequence[_snapshot.StoredValue],
    *,
    keys: Mapping[str, _encryption.EncryptionKey],
    decode: Callable[[Mapping[str, bytes]], Mapping[str, Any]],
) -> tuple[dict[StoredName, Manifest], list[str]]:
    """Return the objects, and a sentence for each value that cannot be read.

    Args:
        values: those of Kubernetes objects, after L(decrypt).
        keys: the keys that were found. Other values stay encrypted, because the master may have the user's own key.
        decode: turns built-in values into objects, by their paths. Custom resources are JSON, and are read here in the
            version in which they were stored. So they need neither their definition nor its conversion webhook.
    """
    names = {value.path: stored for value in values if (stored := StoredName.parse(value.path))}
    contents = {value.path: value.content for value in values}
    built_in = {path: contents[path] for path, stored in names.items() if not stored.is_custom}
    # The data of Secrets and ConfigMaps is most of a large namespace, and needs no API server.
    data = {}
    for path, stored in names.items():
        if stored.resource in ("configmaps", "secrets"):
            built_in[path], data[path] = _objects.split_data(contents[path], is_secret=stored.resource == "secrets")
    decoded = decode(built_in)

    objects = {}
    problems = []
    for path, stored in sorted(names.items()):
        saved = _parse_json(contents[path]) if stored.is_custom else decoded.get(path)
        if isinstance(saved, dict) and not _manifests_plan.find_identity_problem(saved):
            objects[stored] = saved | data.get(path, {})
        else:
            problems.append(f"{stored.resource}/{stored.name} CANNOT BE READ: {_explain(contents[path], keys)}.")
    return objects, problems


def _decrypt(content: bytes, keys: Mapping[str, _encryption.EncryptionKey]) -> bytes:
    prefix = _encryption.parse_prefix(content)
    if prefix and prefix[1] in keys:
        return _encryption.decrypt(content, keys[prefix[1]]) or content
    return content


def _parse_json(content: bytes) -> Any:
    with contextlib.suppress(ValueError):
        return json.loads(content)
    return None


def _explain(content: bytes, keys: Mapping[str, _encryption.EncryptionKey]) -> str:
    prefix = _encryption.parse_prefix(content)
    if prefix is None:
        return "it is damaged, or this version of Kubernetes does not know its format"
    provider, key_name = prefix
    if key_name in keys:
        return "it is damaged"
    return f"no key {key_name} of the provider {provider} was found that decrypts it"
