# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a change of a CustomResourceDefinition loses, and waits for its effect.

The API server accepts a schema with fewer fields. It then hides them in all objects, and drops them at the next update.
Each write passes three schemas: that of the version in which the object was stored, that of the client's version, and
that of the storage version. Only a conversion webhook can move a field out of their way.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from .._host import _host
from . import _client, _crd_schemas, _manifests_plan, _readiness

KIND = "CustomResourceDefinition"
MAX_SHOWN_LOSSES = 3
SERVED_SECONDS = 30.0


def find_losses(live: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    """Return what the objects of a definition may have stored, and would lose with the new one."""
    old_versions = index_versions(live)
    new_versions = index_versions(new)
    stored = list_stored_versions(live)
    is_converted = has_webhook(live) or has_webhook(new)
    is_unreachable = _list_served(live) and not _list_served(new)
    losses = []
    for name, version in old_versions.items():
        if name in stored and (name not in new_versions or is_unreachable):
            losses.append(f"the version {name}")
        elif name in stored or (is_converted and version.get("served") and name in _list_served(new)):
            paths = _find_lost_fields(version, new_versions[name])
            losses += [f"the field {path} of {name}" for path in paths]
            if name in stored and not has_webhook(new):
                losses += _find_conversion_losses(name, live=live, new=new, known=paths)
    return losses


def find_missing(one: Mapping[str, Any], other: Mapping[str, Any]) -> list[str]:
    """Return each used version and field that one definition has, and the other lacks. It tells which is newer."""
    other_versions = index_versions(other)
    dropped = list_dropped_versions(one, other)
    stored = _as_mapping(one.get("status")).get("storedVersions") or []
    missing = []
    for name, version in index_versions(one).items():
        if name in dropped or (name in stored and name not in other_versions):
            missing.append(f"the version {name}")
        elif name in other_versions:
            missing += [f"the field {path} of {name}" for path in _find_lost_fields(version, other_versions[name])]
    return missing


def list_dropped_versions(old: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    """Return the versions that only the old definition serves."""
    return [name for name in _list_served(old) if name not in _list_served(new)]


def describe_dropped_versions(old: Mapping[str, Any], new: Mapping[str, Any]) -> str:
    """Return a warning without its subject, or an empty string. No object loses anything by this alone."""
    dropped = ", ".join(list_dropped_versions(old, new))
    return f"no longer serves {dropped}. Clients and manifests have to use another version" if dropped else ""


def list_stored_versions(live: Mapping[str, Any]) -> list[str]:
    """Return the versions in which etcd may have objects. Without a status, these are all."""
    return _as_mapping(live.get("status")).get("storedVersions") or list(index_versions(live))


def get_storage_version(definition: Mapping[str, Any]) -> str:
    return next((name for name, version in index_versions(definition).items() if version.get("storage")), "")


def has_webhook(definition: Mapping[str, Any]) -> bool:
    """Return whether a webhook converts the objects. Otherwise the API server changes only their apiVersion."""
    conversion = _as_mapping(_as_mapping(definition.get("spec")).get("conversion"))
    return conversion.get("strategy") == "Webhook"


def index_versions(definition: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    versions = _as_mapping(definition.get("spec")).get("versions")
    if not isinstance(versions, list):
        return {}
    return {str(version.get("name")): version for version in map(_as_mapping, versions)}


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


def check_steps(
    steps: Iterable[_manifests_plan.ObjectStep],
    *,
    live: Mapping[_manifests_plan.ObjectIdentity, Mapping[str, Any]],
    reducible: Collection[str],
) -> list[str]:
    """Refuse a plan in which a definition loses something, unless C(reducible) has its name. Return warnings."""
    losses = {}
    warnings = []
    for step in steps:
        if step.identity.kind != KIND or not step.after or step.identity not in live:
            continue
        lost = find_losses(live[step.identity], step.after)
        if lost and step.identity.name not in reducible:
            losses[step.identity.name] = lost
        if warning := describe_dropped_versions(live[step.identity], step.after):
            warnings.append(f"{step.identity} {warning}.")
    if losses:
        raise _manifests_plan.ManifestError(f"Nothing was changed: {explain_refusal(losses)}")
    return warnings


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


def _list_served(definition: Mapping[str, Any]) -> list[str]:
    return [name for name, version in index_versions(definition).items() if version.get("served")]


def _find_lost_fields(old_version: Mapping[str, Any], new_version: Mapping[str, Any]) -> list[str]:
    old = _as_mapping(old_version.get("schema")).get("openAPIV3Schema")
    new = _as_mapping(new_version.get("schema")).get("openAPIV3Schema")
    return _crd_schemas.find_lost_fields(old, new)


def _find_conversion_losses(
    stored: str, *, live: Mapping[str, Any], new: Mapping[str, Any], known: Sequence[str]
) -> list[str]:
    """Return the fields of a stored version that a write through another version drops, and did not drop before."""
    old_versions = index_versions(live)
    reported = list(known)
    losses = []
    for name, version in index_versions(new).items():
        if name == stored or not (version.get("served") or version.get("storage")):
            continue
        # The storage version takes all writes, and a served one only those of its clients.
        passed_before = [get_storage_version(live)]
        if name in _list_served(live) and not version.get("storage"):
            passed_before.append(name)
        accepted = []
        if not has_webhook(live):
            for other in passed_before:
                accepted += _find_lost_fields(old_versions[stored], old_versions.get(other, {}))
        for path in _find_lost_fields(old_versions[stored], version):
            if not _crd_schemas.is_within(path, [*accepted, *reported]):
                reported.append(path)
                losses.append(f"the field {path} of {stored} ({name} lacks it)")
    return losses
