# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the objects of a release, which of them are never deleted, and how two sets of them
differ.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils._kubernetes import _client, _manifests_plan, _object_text
from ....module_utils._kubernetes._model import KubernetesObject
from ....module_utils._problem import to_one_line
from ..._settings._manifests import _documents, _object_diff
from ..._settings._manifests._model import ManifestReadError
from ._mask import SecretMask
from ._row import Chart, ChartError

CRD_KIND = "CustomResourceDefinition"
KEPT_KINDS = ("Namespace", "PersistentVolume", "PersistentVolumeClaim", CRD_KIND)
KEEP_ANNOTATION = {"helm.sh/resource-policy": "keep"}


def parse_manifest(manifest: str) -> list[KubernetesObject]:
    """Parse a manifest of Helm. Objects without a name are left out."""
    objects: list[KubernetesObject] = []
    for document in _documents.parse_documents(manifest.encode("utf-8", "replace"), is_file=False):
        if isinstance(document, ManifestReadError):
            raise ChartError(
                f"Line {document.line} of its manifest cannot be read: {document.what}. "
                "Look at it with 'helm template'."
            )
        objects += _flatten_lists(document.value)
    return objects


def _flatten_lists(value: Any) -> Iterator[KubernetesObject]:
    if isinstance(value, dict) and isinstance(value.get("items"), list):
        for item in value["items"]:
            yield from _flatten_lists(item)
    elif isinstance(value, dict) and not _manifests_plan.find_identity_problem(value):
        yield value


def format_manifest(objects: Iterable[KubernetesObject]) -> str:
    # Without the comment, a parser would take the whole stream for JSON.
    return "".join(f"---\n# Source: inventory\n{_client.encode_json(api_object).decode()}\n" for api_object in objects)


def index_by_key(objects: Iterable[KubernetesObject], namespace: str) -> dict[tuple[str, ...], KubernetesObject]:
    """Index objects by their keys. Of two with the same key, the last one wins."""
    return {build_key(api_object, namespace): api_object for api_object in objects}


def build_key(api_object: KubernetesObject, default_namespace: str) -> tuple[str, ...]:
    """Return the key of an object, which is the same in all versions of its API."""
    identity = _manifests_plan.identify(api_object)
    group = identity.api_version.rpartition("/")[0]
    return group, identity.kind, identity.namespace or default_namespace, identity.name


def describe(api_object: KubernetesObject) -> str:
    return str(_manifests_plan.identify(api_object))


def _get_annotations(api_object: KubernetesObject) -> Mapping[str, Any]:
    value = api_object["metadata"].get("annotations")
    return value if isinstance(value, dict) else {}


def build_owner_annotations(chart: Chart) -> dict[str, str]:
    """Return the annotations by which Helm knows the objects of a release."""
    return {"meta.helm.sh/release-name": chart.release, "meta.helm.sh/release-namespace": chart.namespace}


def has_annotations(api_object: KubernetesObject, wanted: Mapping[str, str]) -> bool:
    """Return whether an object has these annotations."""
    return wanted.items() <= _get_annotations(api_object).items()


def has_release(live: KubernetesObject) -> bool:
    """Return whether an object comes from the templates of any release."""
    return "meta.helm.sh/release-name" in _get_annotations(live)


def is_kept(api_object: KubernetesObject) -> bool:
    """Return whether an object stays in the cluster when it leaves the release."""
    return api_object["kind"] in KEPT_KINDS or has_annotations(api_object, KEEP_ANNOTATION)


def list_hook_events(api_object: KubernetesObject) -> set[str]:
    """Return the events of a hook without C(pre-) and C(post-), such as C(install). Empty for other objects."""
    annotation = str(_get_annotations(api_object).get("helm.sh/hook") or "")
    names = {hook.strip().lower().rpartition("-")[2] for hook in annotation.split(",")}
    return names - {""}


def is_replaced_with_data(hook: KubernetesObject) -> bool:
    """Return whether Helm deletes a lasting volume or namespace before it runs this hook.

    No annotation prevents that.
    """
    policy = str(_get_annotations(hook).get("helm.sh/hook-delete-policy") or "before-hook-creation")
    return (
        hook["kind"] in KEPT_KINDS
        and hook["kind"] != CRD_KIND
        and "before-hook-creation" in policy
        and "hook-succeeded" not in policy
    )


def describe_changes(
    before: Iterable[KubernetesObject], after: Iterable[KubernetesObject], *, namespace: str, mask: SecretMask
) -> list[tuple[str, list[str]]]:
    """Return what happens to each object that differs, with the lines of its diff.

    What leaves the release comes first.
    """
    old = index_by_key(before, namespace)
    new = index_by_key(after, namespace)
    steps: list[tuple[str, KubernetesObject, list[str]]] = []
    for key, api_object in old.items():
        if key not in new:
            verb = "keep" if is_kept(api_object) else "delete"
            steps.append((verb, api_object, []))
    for key, api_object in new.items():
        if old.get(key) != api_object:
            verb = "update" if key in old else "create"
            steps.append((verb, api_object, _build_diff(old.get(key), api_object, mask)))
    return [(f"{verb} {to_one_line(mask.redact(describe(api_object)))}", lines) for verb, api_object, lines in steps]


def _build_diff(before: KubernetesObject | None, after: KubernetesObject, mask: SecretMask) -> list[str]:
    # A definition has thousands of lines.
    if after["kind"] in (CRD_KIND, "Secret"):
        return []
    old_lines = _object_text.format_yaml_lines(before) if before else []
    lines = _object_diff.compare(old_lines, _object_text.format_yaml_lines(after))
    return [line[0] + mask.redact_manifest_line(line[1:]) for line in lines]
