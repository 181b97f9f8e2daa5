# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns manifests and their plan into what a master has to read and to do."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._objects._model import (
    MANAGER,
    Manifest,
    describe,
    describe_unbound,
    get_key,
    get_owner_key,
    get_type,
    get_volume_name,
    list_owners,
)
from . import _plan


@dataclasses.dataclass(frozen=True)
class Step:
    """One step of a restore.

    Attributes:
        request: what the master gets.
        text: how the plan names it. Empty for a step that only completes or checks another one.
    """

    request: Mapping[str, Any]
    text: str = ""


def update_owner_versions(manifests: Sequence[Manifest]) -> None:
    """Refer to each owner in the version of its manifest. Another one may be gone, or need a conversion webhook."""
    versions = {get_key(manifest): manifest["apiVersion"] for manifest in manifests}
    for manifest in manifests:
        for owner in list_owners(manifest):
            owner["apiVersion"] = versions.get(get_owner_key(owner), owner["apiVersion"])


def list_references(manifests: Sequence[Manifest]) -> list[Manifest]:
    """Return the names of the objects that the plan depends on: those of the manifests, their owners and volumes."""
    references = []
    for manifest in manifests:
        references.append(_refer_to(manifest))
        references += [_refer(owner["apiVersion"], owner["kind"], owner["name"]) for owner in list_owners(manifest)]
        if volume := get_volume_name(manifest):
            references.append(_refer("v1", _plan.VOLUME, volume))
    return list({get_key(reference): reference for reference in references}.values())


def list_unbound_claims(manifests: Sequence[Manifest], state: _plan.ClusterState) -> Iterator[str]:
    """Describe each PVC that names its former volume, and is not bound to it yet."""
    for manifest in manifests:
        if unbound := describe_unbound(manifest, state.objects.get(get_key(manifest))):
            yield unbound


def build_steps(plan: _plan.Plan, manifests: Sequence[Manifest]) -> Iterator[Step]:
    """Yield the steps in their order. Objects get their owners only when all exist."""
    for volume, claim in plan.reserve:
        request = {"verb": "rebind", "manifest": volume, "claim": claim["metadata"]["name"]}
        yield Step(request, f"rebind {describe(volume)}")
    for manifest in plan.create:
        request = {"verb": "create", "manifest": manifest, "manager": _choose_manager(manifest)}
        yield Step(request, f"create {describe(manifest)}")
    for manifest in plan.create:
        if _choose_manager(manifest) == MANAGER:
            yield Step({"verb": "finish", "manifest": manifest})
    for manifest in plan.finish:
        yield Step({"verb": "finish", "manifest": manifest}, f"finish {describe(manifest)}")
    for manifest in [*plan.create, *plan.finish]:
        yield Step({"verb": "verify", "manifest": _refer_to(manifest)})
    for manifest in manifests:
        if get_volume_name(manifest):
            yield Step({"verb": "await", "manifest": manifest})


def _choose_manager(manifest: Manifest) -> str:
    """Return the field manager that creates an object.

    ConfigMaps and Secrets are large, and most have no owner and one manager. Created in its name, they are finished
    at once, and etcd stores them once.
    """
    entries = manifest["metadata"].get("managedFields") or []
    if get_type(manifest) not in ("ConfigMap", "Secret") or list_owners(manifest) or len(entries) != 1:
        return MANAGER
    if entries[0].get("operation") != "Update":
        return MANAGER
    return str(entries[0].get("manager") or MANAGER)


def _refer_to(manifest: Manifest) -> Manifest:
    return _refer(manifest["apiVersion"], manifest["kind"], manifest["metadata"]["name"])


def _refer(api_version: str, kind: str, name: str) -> Manifest:
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}}
