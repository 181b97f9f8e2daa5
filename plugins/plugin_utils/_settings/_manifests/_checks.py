# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what is wrong with an object, as far as that needs no API server."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._kubernetes import _manifests_plan
from ....module_utils._problem import show
from . import _scalars
from ._model import MIB, KeyPath

MAX_OBJECT_BYTES = 3 * MIB
"""An API server takes no larger request."""

QUOTE_REMEDY = "Put it in quotes. YAML reads 1.0 as a number, and y, n, on and off as true or false"

_KUSTOMIZE_FIELDS = frozenset(
    ("resources", "bases", "components", "patches", "configMapGenerator", "secretGenerator", "helmCharts")
)
_SECRET_FIELDS = frozenset(("apiVersion", "kind", "metadata", "type", "immutable", "data", "stringData"))
_METADATA = frozenset(
    {
        "name",
        "generateName",
        "namespace",
        "labels",
        "annotations",
        "ownerReferences",
        "finalizers",
        "deletionGracePeriodSeconds",
    }
    | set(_manifests_plan.SERVER_METADATA)
)
_SECRET_KEY = re.compile(r"[-._a-zA-Z0-9]+")

ObjectProblems = Iterator[tuple[KeyPath, str, str]]
"""Where in the object, what is wrong, and the remedy."""


def check_object(manifest: Any) -> ObjectProblems:
    """Yield the problems of a value that should be a Kubernetes object."""
    if not isinstance(manifest, Mapping):
        what, remedy = _explain_non_mapping(manifest)
        yield (), what, remedy
        return
    if _is_kustomization(manifest):
        remedy = "Save the output of kubectl kustomize in a file, and name this file"
        yield (), "a Kustomization is not an object that the API accepts", remedy
        return
    problem = _manifests_plan.find_identity_problem(manifest)
    if problem:
        remedy = (
            "Each object needs apiVersion, kind and metadata.name as text. "
            "Check the indentation, and put numbers in quotes"
        )
        yield (), problem, remedy
        return
    problems = list(_check_metadata(manifest["metadata"]))
    if manifest["apiVersion"] == "v1" and manifest["kind"] == "Secret":
        problems.extend(_check_secret(manifest))
    request_body = json.dumps(manifest, ensure_ascii=False, separators=(",", ":")).encode("utf-8", "replace")
    if len(request_body) > MAX_OBJECT_BYTES:
        what = f"it has more than {MAX_OBJECT_BYTES // MIB} MiB, which no API server accepts"
        problems.append(((), what, "Split the object"))
    for path, what, remedy in problems:
        yield path, f"{manifest['kind']} {show(manifest['metadata']['name'])}: {what}", remedy


def _is_kustomization(manifest: Mapping[str, Any]) -> bool:
    # kustomization.yaml needs neither kind nor apiVersion.
    implied_kind = "Kustomization" if _KUSTOMIZE_FIELDS.intersection(manifest) else ""
    kind = manifest.get("kind", implied_kind)
    api_version = str(manifest.get("apiVersion", "kustomize.config."))
    return kind in ("Kustomization", "Component") and api_version.startswith("kustomize.config.")


def _explain_non_mapping(value: Any) -> tuple[str, str]:
    if isinstance(value, list):
        return (
            "this is a list, not an object",
            "Separate objects with a line ---, or make them the items of a kind: List",
        )
    return "this is a single value, not an object", "Write a mapping with apiVersion, kind and metadata"


def _is_text(value: Any) -> bool:
    return value is None or isinstance(value, str)


def _check_metadata(metadata: Mapping[str, Any]) -> ObjectProblems:
    if not _is_text(metadata.get("namespace")):
        yield ("metadata", "namespace"), "its namespace is not text", QUOTE_REMEDY
    for field in ("labels", "annotations"):
        entries = metadata.get(field)
        if isinstance(entries, Mapping):
            for key, value in entries.items():
                if not _is_text(value):
                    yield ("metadata", field, key), f"the value of {show(key)} in its {field} is not text", QUOTE_REMEDY
        elif entries is not None:
            yield ("metadata", field), f"its {field} are not a mapping", "Write them as NAME: VALUE"


def _check_secret(secret: Mapping[str, Any]) -> ObjectProblems:
    """Check the fields of a Secret, without quoting them.

    The API server would quote these values in its error, and a diff would show them. After a typing error, a key may be
    a value too.
    """
    unknown: list[KeyPath] = [(key,) for key in secret if key not in _SECRET_FIELDS]
    unknown += [("metadata", key) for key in secret["metadata"] if key not in _METADATA]
    for path in unknown:
        yield (
            path,
            "it has a field that Secrets do not have",
            "Check the spelling and the indentation. Values belong below data or stringData",
        )
    for field in ("data", "stringData"):
        entries = secret.get(field)
        if entries is None:
            continue
        if not isinstance(entries, Mapping):
            yield (field,), f"its {field} is not a mapping", "Write it as NAME: VALUE"
            continue
        for key, value in entries.items():
            if not _SECRET_KEY.fullmatch(key):
                yield (
                    (field, key),
                    f"a key of its {field} is not valid",
                    "Use letters, digits, -, _ and ., and put a space after the colon",
                )
            elif not _is_text(value):
                yield (field, key), f"a value of its {field} is not text", QUOTE_REMEDY
            elif field == "data" and _scalars.decode_base64(value or "") is None:
                yield (field, key), "a value of its data is not base64", "Encode it, or put it below stringData"
