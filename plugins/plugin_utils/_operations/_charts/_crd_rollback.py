# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what the rollback of a release does to its CustomResourceDefinitions.

They keep what the failed upgrade has added, because objects may use it already. But the conversion webhook goes back
with the release, and may not know a new version. So that version is withdrawn, or the release is not rolled back.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils._kubernetes import _crd_changes, _manifests_plan
from ....module_utils._kubernetes._model import KubernetesObject
from . import _objects
from ._cluster import ReleaseClient
from ._row import ChartError


def plan_templates(
    former: Sequence[KubernetesObject], failed: Sequence[KubernetesObject], *, cluster: ReleaseClient
) -> list[KubernetesObject]:
    """Return the objects of the former revision, with definitions that Helm can roll back to."""
    newer = _objects.index_by_key(failed, "")
    objects = []
    for manifest in former:
        live = cluster.read(manifest) if manifest["kind"] == _crd_changes.KIND else None
        if live and _crd_changes.find_missing(live, manifest):
            kept = newer.get(_objects.build_key(manifest, "")) or _manifests_plan.strip_server_fields(live)
            objects.append(_merge(manifest, kept, live=live, cluster=cluster))
        else:
            objects.append(manifest)
    return objects


def plan_directory(
    replaced: Sequence[tuple[KubernetesObject, KubernetesObject]], *, cluster: ReleaseClient, has_failed_before: bool
) -> list[KubernetesObject]:
    """Return the definitions of the directory crds that have to be applied for a rollback. Helm does not know them.

    Args:
        replaced: each one as it was before this run, and as the chart has it.
        cluster: has them as they are now.
        has_failed_before: whether an earlier upgrade was not rolled back. It may have changed them already.
    """
    definitions = []
    for before, manifest in replaced:
        live = cluster.read(manifest) if manifest["kind"] == _crd_changes.KIND else None
        if not live:
            continue
        if has_failed_before and _crd_changes.has_webhook(before):
            _refuse_conversion(before, _crd_changes.list_stored_versions(before)[1:])
        if _crd_changes.list_dropped_versions(before, live) or _list_unknown_versions(before, live=live):
            definitions.append(_merge(before, manifest, live=live, cluster=cluster))
    return definitions


def _merge(
    former: KubernetesObject, newer: KubernetesObject, *, live: KubernetesObject, cluster: ReleaseClient
) -> KubernetesObject:
    """Return the newer definition, with all that the former release needs."""
    is_withdrawn = _crd_changes.has_webhook(live)
    if is_withdrawn:
        _check_stored_objects(former, live=live, cluster=cluster)
    former_versions = _crd_changes.index_versions(former)
    newer_versions = _crd_changes.index_versions(newer)
    storage = _crd_changes.get_storage_version(former if is_withdrawn else newer)

    versions = []
    for name, version in (former_versions | newer_versions).items():
        was_served = former_versions.get(name, {}).get("served")
        is_served = was_served or (version.get("served") and not is_withdrawn)
        versions.append({**version, "served": bool(is_served), "storage": name == storage})
    spec = {**newer["spec"], "versions": versions}
    if is_withdrawn:
        spec.pop("conversion", None)
        if "conversion" in former["spec"]:
            spec["conversion"] = former["spec"]["conversion"]
    return {**newer, "spec": spec}


def _list_unknown_versions(former: KubernetesObject, *, live: KubernetesObject) -> list[str]:
    """Return the versions that the former release does not convert, and that are now served or stored."""
    former_versions = _crd_changes.index_versions(former)
    unknown = []
    for name, version in _crd_changes.index_versions(live).items():
        before = former_versions.get(name, {})
        if (version.get("served") or version.get("storage")) and not (before.get("served") or before.get("storage")):
            unknown.append(name)
    return unknown


def _check_stored_objects(former: KubernetesObject, *, live: KubernetesObject, cluster: ReleaseClient) -> None:
    """Refuse the rollback if etcd may have objects in a version that the former release does not know.

    The API does not tell in which version an object is stored. But if the webhook fails, and all objects can still be
    read in the former storage version, they are stored in that one.
    """
    stored = _crd_changes.list_stored_versions(live)
    versions = [name for name in _list_unknown_versions(former, live=live) if name in stored]
    if not versions:
        return
    count = cluster.count_objects(live, version=_crd_changes.get_storage_version(former))
    if count is None or (count and cluster.count_objects(live, version=versions[-1]) is not None):
        _refuse_conversion(live, versions)


def _refuse_conversion(definition: KubernetesObject, versions: Sequence[str]) -> None:
    if versions:
        raise ChartError(
            f"objects of {_objects.describe(definition)} may be stored as {', '.join(versions)} by now, "
            "which the former release may be unable to convert"
        )
