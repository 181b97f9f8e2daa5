# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a change of a CustomResourceDefinition loses, and waits for its effect.

The API server accepts a schema with fewer fields. It then hides them in all objects, and drops them at the next update.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan, _readiness

KIND = "CustomResourceDefinition"
MAX_SHOWN_LOSSES = 3
SERVED_SECONDS = 30.0

_KEEPS_UNKNOWN = "x-kubernetes-preserve-unknown-fields"
_NEVER_PRUNED = ("apiVersion", "kind", "metadata")


def find_losses(old: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    """Return each version and field that the old definition has, and the new one lacks."""
    new_versions = _index_versions(new)
    losses = []
    for name, version in _index_versions(old).items():
        successor = new_versions.get(name, {})
        if version.get("served") and not successor.get("served"):
            losses.append(f"the version {name}")
        elif successor:
            paths = _find_lost_fields(_get_schema(version), _get_schema(successor), path="")
            losses += [f"the field {path.removeprefix('.')} of {name}" for path in paths]
    return losses


def format_losses(losses: Sequence[str]) -> str:
    more = f" and {len(losses) - MAX_SHOWN_LOSSES} more" if len(losses) > MAX_SHOWN_LOSSES else ""
    return ", ".join(losses[:MAX_SHOWN_LOSSES]) + more


def explain_refusal(losses: Mapping[str, Sequence[str]]) -> str:
    """Return the error for the losses of some definitions, by their names."""
    causes = [f"{KIND} {name} would lose {format_losses(lost)}" for name, lost in losses.items()]
    return (
        f"{'. '.join(causes)}. Objects would lose what they have stored there. If the cluster has a newer CRD, "
        f"use that. To accept the loss, make a backup, and run again with -e addons_remove={','.join(losses)}"
    )


def refuse_losses(steps: Iterable[_manifests_plan.ObjectStep], *, reducible: Collection[str]) -> None:
    """Refuse a plan in which a definition loses something, unless C(reducible) has its name."""
    losses = {}
    for step in steps:
        is_guarded = step.identity.kind == KIND and step.identity.name not in reducible
        if is_guarded and step.before and step.after and (lost := find_losses(step.before, step.after)):
            losses[step.identity.name] = lost
    if losses:
        raise _manifests_plan.ManifestError(f"Nothing was changed: {explain_refusal(losses)}")


def wait_until_served(client: _client.Client, path: _client.ApiPath, definition: Mapping[str, Any]) -> None:
    """Wait until the API server serves the kind of a definition that was just applied."""
    spec = definition["spec"]
    versions = [f"{spec['group']}/{version['name']}" for version in spec["versions"] if version.get("served")]

    def is_served() -> bool:
        for version in versions:
            client.forget(version)
        state = _readiness.check_readiness(client.get(path) or {})
        return state.ready and all(client.find_resource(version, spec["names"]["kind"]) for version in versions)

    if not _host.wait_until(is_served, timeout=SERVED_SECONDS):
        state = _readiness.check_readiness(client.get(path) or {})
        raise _client.KubernetesError(
            f"{spec['names']['kind']} is not served after {SERVED_SECONDS:g} s. {state.reason}"
        )


def _as_mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _index_versions(definition: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    versions = _as_mapping(definition.get("spec")).get("versions")
    if not isinstance(versions, list):
        return {}
    return {str(version.get("name")): version for version in map(_as_mapping, versions)}


def _get_schema(version: Mapping[str, Any]) -> Mapping[str, Any]:
    return _as_mapping(_as_mapping(version.get("schema")).get("openAPIV3Schema"))


def _find_lost_fields(old: Mapping[str, Any], new: Mapping[str, Any], *, path: str) -> Iterator[str]:
    if old.get("type") and new.get("type") and _get_shape(old) != _get_shape(new):
        yield path
        return
    new_fields = _as_mapping(new.get("properties"))
    old_fields = dict(_as_mapping(old.get("properties")))
    if old.get("additionalProperties") or (old.get(_KEEPS_UNKNOWN) and old.get("type") in (None, "object")):
        old_fields["*"] = old.get("additionalProperties")
    is_resource = not path or new.get("x-kubernetes-embedded-resource")
    for name, field in old_fields.items():
        if is_resource and name in _NEVER_PRUNED:
            continue
        successor = new_fields.get(name, new.get("additionalProperties") or None)
        if successor is not None:
            yield from _find_lost_fields(_as_mapping(field), _as_mapping(successor), path=f"{path}.{name}")
        elif not new.get(_KEEPS_UNKNOWN):
            yield f"{path}.{name}"
    if old.get("items") and new.get("items"):
        yield from _find_lost_fields(_as_mapping(old["items"]), _as_mapping(new["items"]), path=f"{path}[]")


def _get_shape(schema: Mapping[str, Any]) -> str:
    return str(schema["type"]) if schema["type"] in ("object", "array") else "scalar"
