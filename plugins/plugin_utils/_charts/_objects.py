# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the objects of a release, which of them are never deleted, and how two sets of them differ."""

from __future__ import annotations

import difflib
import itertools
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _manifests_plan,
    _object_text,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._mask import Mask
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart, ChartError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _documents
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Unreadable

DEFINITION = "CustomResourceDefinition"
KEPT_KINDS = ("Namespace", "PersistentVolume", "PersistentVolumeClaim", DEFINITION)
KEEP = {"helm.sh/resource-policy": "keep"}

Thing = Mapping[str, Any]


def parse(manifest: str) -> list[Thing]:
    """The objects that have a name."""
    things: list[Thing] = []
    for found in _documents.documents(manifest.encode("utf-8", "replace"), is_file=False):
        if isinstance(found, Unreadable):
            raise ChartError(
                f"Line {found.line} of its manifest cannot be read: {found.what}. Look at it with 'helm template'."
            )
        things += _flat(found.value)
    return things


def _flat(value: Any) -> Iterator[Thing]:
    if isinstance(value, dict) and isinstance(value.get("items"), list):
        yield from (thing for item in value["items"] for thing in _flat(item))
    elif isinstance(value, dict) and not _manifests_plan.identity_problem(value):
        yield value


def manifest(things: Iterable[Thing]) -> str:
    # Without the comment, a parser would take the whole stream for JSON.
    return "".join(f"---\n# Source: inventory\n{_client.encoded(thing).decode()}\n" for thing in things)


def by_key(things: Iterable[Thing], namespace: str) -> dict[tuple[str, ...], Thing]:
    """An object stays the same in another version of its API. The last one wins."""
    named = ((_manifests_plan.identity(thing), thing) for thing in things)
    return {
        (one.api_version.rpartition("/")[0], one.kind, one.namespace or namespace, one.name): thing
        for one, thing in named
    }


def title(thing: Thing) -> str:
    return str(_manifests_plan.identity(thing))


def _annotations(thing: Thing) -> Mapping[str, Any]:
    return found if isinstance(found := thing["metadata"].get("annotations"), dict) else {}


def ownership(chart: Chart) -> dict[str, str]:
    """The annotations by which Helm knows the objects of a release."""
    return {"meta.helm.sh/release-name": chart.release, "meta.helm.sh/release-namespace": chart.namespace}


def has(thing: Thing, wanted: Mapping[str, str]) -> bool:
    """Whether an object has these annotations."""
    return wanted.items() <= _annotations(thing).items()


def is_kept(thing: Thing) -> bool:
    return thing["kind"] in KEPT_KINDS or has(thing, KEEP)


def events(thing: Thing) -> set[str]:
    """When a hook runs, such as C(install). Empty for other objects."""
    return {
        one.strip().lower().rpartition("-")[2] for one in str(_annotations(thing).get("helm.sh/hook") or "").split(",")
    } - {""}


def is_replaced_with_data(hook: Thing) -> bool:
    """Whether Helm deletes a lasting volume or namespace before it runs this hook. No annotation prevents that."""
    policy = str(_annotations(hook).get("helm.sh/hook-delete-policy") or "before-hook-creation")
    return (
        hook["kind"] in KEPT_KINDS
        and hook["kind"] != DEFINITION
        and "before-hook-creation" in policy
        and "hook-succeeded" not in policy
    )


def changes(
    before: Iterable[Thing], after: Iterable[Thing], *, namespace: str, mask: Mask
) -> list[tuple[str, list[str]]]:
    """What happens to each object that differs, with the lines of its diff. What leaves the release comes first."""
    old, new = by_key(before, namespace), by_key(after, namespace)
    found = [
        ("keep" if is_kept(thing) else "delete", thing, list[str]()) for key, thing in old.items() if key not in new
    ]
    found += [
        ("update" if key in old else "create", thing, _lines(old.get(key), thing, mask))
        for key, thing in new.items()
        if old.get(key) != thing
    ]
    return [(f"{verb} {one_line(mask.name(title(thing)))}", lines) for verb, thing, lines in found]


def _lines(before: Thing | None, after: Thing, mask: Mask) -> list[str]:
    # A definition has thousands of lines.
    if after["kind"] in (DEFINITION, "Secret"):
        return []
    lines = difflib.unified_diff(
        _object_text.yaml_lines(before) if before else [], _object_text.yaml_lines(after), lineterm=""
    )
    return [
        " ..." if line.startswith("@") else line[0] + mask.line(line[1:]) for line in itertools.islice(lines, 3, None)
    ]
