# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what happens to the CustomResourceDefinitions of a chart.

Helm would overwrite those of the directory crds in an installation, and ignore them in an upgrade. So a run applies
them itself.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable

from ....module_utils._kubernetes import _crd_changes
from ....module_utils._kubernetes._model import KubernetesObject
from ....module_utils._problem import strip_unprintable, to_one_line
from . import _objects
from ._cluster import HELM_MANAGER, ReleaseClient


@dataclasses.dataclass
class DefinitionPlan:
    """What a deployment does to definitions.

    Attributes:
        to_apply: the objects of the directory crds that may be applied, each with its verb.
        warnings: what stays as it is, or is reduced with a confirmation.
        refused: the losses that nobody has confirmed, by definition.
        is_skippable: whether any of these is in the directory crds.
        replaced: each definition of that directory that may be updated, as the cluster has it and as the chart has it.
    """

    to_apply: list[tuple[str, KubernetesObject]] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)
    refused: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    is_skippable: bool = False
    replaced: list[tuple[KubernetesObject, KubernetesObject]] = dataclasses.field(default_factory=list)

    def describe(self) -> list[str]:
        """Return a line for each object that is applied. The cluster and addons_remove decide which these are."""
        return [f"{verb} {to_one_line(_objects.describe(manifest))}" for verb, manifest in self.to_apply]

    def explain_refusal(self) -> str:
        """Return the error for the refused losses; empty if there are none."""
        if not self.refused:
            return ""
        message = _crd_changes.explain_refusal(self.refused)
        if self.is_skippable:
            message += " (or set 'skip_crds: true' in the entry, to keep the CRDs of the cluster)"
        return strip_unprintable(message)

    def drop_unchanged(self, cluster: ReleaseClient) -> None:
        self.to_apply = [(verb, manifest) for verb, manifest in self.to_apply if cluster.would_change(manifest)]

    def keep_only_outdated(self, cluster: ReleaseClient, *, reducible: Collection[str]) -> None:
        """Keep what adds a version or a field, and what is confirmed. Otherwise the cluster may have the newer copy."""
        self.to_apply = [
            (verb, manifest)
            for verb, manifest in self.to_apply
            if manifest["metadata"]["name"] in reducible
            or _crd_changes.find_missing(manifest, cluster.read(manifest) or {})
        ]


def plan_definitions(
    directory: Iterable[KubernetesObject],
    templates: Iterable[KubernetesObject],
    *,
    cluster: ReleaseClient | None,
    defined: Collection[str],
    reducible: Collection[str],
) -> DefinitionPlan:
    """Compare the objects of the directory crds and of the templates with the cluster.

    C(defined) are the definitions that manifests of the inventory have. Those in C(reducible) may lose something.
    """
    plan = DefinitionPlan()
    for manifest in directory:
        if manifest["metadata"]["name"] in defined:
            plan.warnings.append(f"Its {_objects.describe(manifest)} is skipped, because another add-on has it")
        elif cluster and (live := cluster.read(manifest)):
            _plan_update(plan, manifest, live, cluster=cluster, reducible=reducible)
        else:
            plan.to_apply.append(("create", manifest))
    plan.is_skippable = bool(plan.refused)
    for manifest in templates:
        if cluster and manifest["kind"] == _crd_changes.KIND and (live := cluster.read(manifest)):
            _note_losses(plan, manifest, live, reducible=reducible)
    return plan


def _plan_update(
    plan: DefinitionPlan,
    manifest: KubernetesObject,
    live: KubernetesObject,
    *,
    cluster: ReleaseClient,
    reducible: Collection[str],
) -> None:
    name = manifest["metadata"]["name"]
    subject = _objects.describe(manifest)
    missing = _crd_changes.find_missing(live, manifest)
    is_older = missing and not _crd_changes.find_missing(manifest, live)
    if cluster.belongs_to_other_release(live):
        plan.warnings.append(f"Its {subject} is skipped, because another release has it")
    elif is_older and name not in reducible:
        plan.warnings.append(
            f"Its {subject} is skipped, because it lacks {_crd_changes.format_losses(missing)}. "
            f"If the chart has dropped that on purpose, make a backup, and run again with -e addons_remove={name}"
        )
    else:
        _note_losses(plan, manifest, live, reducible=reducible)
        if name not in plan.refused:
            plan.to_apply.append(("update", manifest))
            plan.replaced.append((live, manifest))


def _note_losses(
    plan: DefinitionPlan, manifest: KubernetesObject, live: KubernetesObject, *, reducible: Collection[str]
) -> None:
    name = manifest["metadata"]["name"]
    losses = _crd_changes.find_losses(live, _add_foreign_conversion(manifest, live))
    if losses and name in reducible:
        plan.warnings.append(f"{_objects.describe(manifest)} loses {_crd_changes.format_losses(losses)}")
    elif losses:
        plan.refused[name] = losses
    elif warning := _crd_changes.describe_dropped_versions(live, manifest):
        plan.warnings.append(f"{_objects.describe(manifest)} {warning}")


def _add_foreign_conversion(manifest: KubernetesObject, live: KubernetesObject) -> KubernetesObject:
    """Some operators add the conversion webhook to their definitions themselves. Helm leaves it there."""
    spec = manifest.get("spec")
    if not isinstance(spec, dict) or "conversion" in spec:
        return manifest
    for entry in live["metadata"].get("managedFields", []):
        fields = entry.get("fieldsV1", {}).get("f:spec", {}).get("f:conversion", {})
        if entry.get("manager") != HELM_MANAGER and "f:strategy" in fields:
            return {**manifest, "spec": {**spec, "conversion": live["spec"]["conversion"]}}
    return manifest
