# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the plan file of a pipeline, and how two plans differ.

Settings may contain weak secrets. So each digest in the file is an HMAC with a key that only the owners of the pki
directory have.
"""

from __future__ import annotations

import dataclasses
import hmac
import json
from collections.abc import Iterable, Mapping
from typing import Any, TypedDict, cast

from ....module_utils._components._plan import UNCHANGED
from ....module_utils._problem import show_hosts, to_one_line
from ..._common._run_files import _journal, _vaulted
from ..._common._run_files._journal import CLUSTER, Change, digest
from .._rollout._rollout_plan import HostPlan
from . import _model

FORMAT = "quorate.kubernetes.plan/1"

# The results of a plan.
DRIFT = "drift"
NO_DRIFT = "no_drift"
INCOMPLETE = "incomplete"

MAX_SHOWN_DIFFERENCES = 30


class Entry(TypedDict):
    """One change in a plan file, with all hosts that get it."""

    kind: str
    name: str
    action: str
    details: list[str]
    hosts: list[str]
    digests: dict[str, str]  # of the content, by host


class Document(TypedDict):
    """The content of a plan file."""

    format: str
    cluster: str
    playbook: str
    result: str
    not_compared: list[str]
    changes: list[Entry]
    order: list[str]
    hooks: dict[str, str]
    key_id: str
    signature: str


class PlanFileError(Exception):
    """A plan file cannot be used. The message continues a sentence that begins with its path."""


def derive_key(secret: str) -> bytes:
    """Derive the key for the digests of a cluster. A new cluster has no secret yet, and gets an empty key."""
    return hmac.digest(secret.encode(), FORMAT.encode(), "sha256") if secret else b""


def _sign(key: bytes, value: Any) -> str:
    if not key:
        return ""
    return hmac.digest(key, digest(value).encode(), "sha256").hex()[:32]


def _sign_document(key: bytes, document: Mapping[str, object]) -> str:
    content = {name: value for name, value in document.items() if name != "signature"}
    return _sign(key, content)


def list_host_changes(host: str, plan: HostPlan) -> list[Change]:
    """Return the planned steps of a host that are no change of a component, such as a drain."""
    changes = []
    for name, action in (("etcd", plan.etcd), ("etcd-events", plan.events)):
        if action not in (UNCHANGED, "start", "restart"):
            changes.append(Change(host, "member", name, action))
    if plan.drained_for_restart:
        details = [plan.drain_reason] if plan.drain_reason else []
        changes.append(Change(host, "node", "pods", "drain", details=details))
    if plan.ends_pods:
        changes.append(Change(host, "node", "pods", "end_pods"))
    if plan.rebuilds_runtime:
        changes.append(Change(host, "node", "container runtime", "rebuild"))
    if plan.canary:
        changes.append(Change(host, "node", "pods", "canary"))
    if plan.cordoned:
        changes.append(Change(host, "node", "pods", "uncordon"))
    return changes


def list_previewed_changes(plan: _model.Plan) -> list[Change]:
    """Return the changes that the preview has found. Files of the control node are no drift, and are left out."""
    noted = _journal.read_changes(phase=_journal.PREVIEW)
    changes = _add_settings([change for change in noted if change.host != _journal.CONTROL_NODE])
    for host, host_plan in plan.preview.changes.hosts.items():
        changes.extend(list_host_changes(host, host_plan))
    return changes


def _add_settings(previewed: list[Change]) -> list[Change]:
    """Begin the details of each component with its changed settings. Only its host knows these, in the later stages."""
    settings: dict[_journal.Key, list[str]] = {}
    for change in _journal.read_changes(phase=_journal.APPLY):
        if change.kind == "component":
            settings.setdefault(change.key, []).extend(change.details)
    return [
        dataclasses.replace(change, details=[*dict.fromkeys(settings.get(change.key, ())), *change.details])
        for change in previewed
    ]


def build_document(
    changes: Iterable[Change],
    *,
    key: bytes,
    cluster: str,
    playbook: str,
    hooks: Mapping[str, str],
    not_compared: Iterable[str] = (),
    order: Iterable[str] = (),
) -> Document:
    """Build and sign the content of a plan file. C(hooks) has the digest of the file of each hook."""
    entries = _build_entries(changes, key)
    absent_hosts = sorted(set(not_compared))
    if entries:
        result = DRIFT
    elif absent_hosts:
        result = INCOMPLETE
    else:
        result = NO_DRIFT
    document: Document = {
        "format": FORMAT,
        "cluster": _vaulted.hide(cluster),
        "playbook": playbook,
        "result": result,
        "not_compared": absent_hosts,
        "changes": entries,
        "order": [to_one_line(_vaulted.hide(line)) for line in order],
        "hooks": {name: _sign(key, [name, file_digest]) for name, file_digest in sorted(hooks.items())},
        "key_id": _sign(key, "key_id"),
        "signature": "",
    }
    document["signature"] = _sign_document(key, document)
    return document


def _build_entries(changes: Iterable[Change], key: bytes) -> list[Entry]:
    """Group the changes, so that hosts with the same change share an entry."""
    groups: dict[tuple[str, str, str, tuple[str, ...]], dict[str, list[str]]] = {}
    for change in changes:
        details = tuple(to_one_line(line) for line in change.details)
        group = (to_one_line(change.kind), to_one_line(change.name), to_one_line(change.action), details)
        contents_by_host = groups.setdefault(group, {})
        contents_by_host.setdefault(change.host, []).append(change.content)

    entries = []
    for (kind, name, action, details), contents_by_host in sorted(groups.items()):
        digests = {}
        for host, contents in sorted(contents_by_host.items()):
            # The host and the name are signed too, so that equal digests do not reveal equal secrets.
            digests[host] = _sign(key, [host, kind, name, sorted(contents)])
        hosts = [host for host in digests if host != CLUSTER]
        # The digests cover the real name.
        shown_name = _vaulted.hide(name)
        entries.append(
            Entry(kind=kind, name=shown_name, action=action, details=list(details), hosts=hosts, digests=digests)
        )
    return entries


def parse(text: bytes | None, *, key: bytes, playbook: str) -> Document:
    """Parse a plan file, and raise L(PlanFileError) unless it was written for this cluster and playbook."""
    if text is None:
        raise PlanFileError("does not exist")
    try:
        document = json.loads(text)
    except (ValueError, RecursionError):
        raise PlanFileError("is not valid JSON") from None
    if not isinstance(document, dict) or document.get("format") != FORMAT:
        raise PlanFileError("is not a plan that cluster_plan_json of this version of the collection has written")
    if document.get("key_id") == "":
        raise PlanFileError(
            "is the plan of a new cluster, which has no keys to sign it. "
            "Build a new cluster without cluster_plan_approved"
        )
    if document.get("key_id") != _sign(key, "key_id"):
        raise PlanFileError(
            "was made with another pki directory: "
            "for another cluster, or before a rotation of the service account signing key"
        )
    if document.get("signature") != _sign_document(key, document):
        raise PlanFileError("was changed after it was written")
    if document["playbook"] != playbook:
        raise PlanFileError(f"is a plan of the playbook {document['playbook']}, and this is {playbook}")
    # The signature shows that it still has the structure that build_document gave it.
    return cast(Document, document)


def describe_change(entry: Mapping[str, Any]) -> str:
    """Describe an L(Entry), or the attributes of a L(Change), as in C(component kubelet: restart)."""
    return f"{entry['kind']} {entry['name']}: {entry['action']}"


def describe_differences(approved: Document, current: Document) -> list[str]:
    """Return lines that say how the current plan differs from the approved one."""
    approved_digests = _index_digests(approved)
    current_digests = _index_digests(current)
    messages = []
    for change in sorted({*approved_digests, *current_digests}):
        host, description = change
        if change not in approved_digests:
            messages.append((host, f"{description} is not in the approved plan"))
        elif change not in current_digests:
            messages.append((host, f"{description} is approved, but this run would not do it"))
        elif approved_digests[change] != current_digests[change]:
            messages.append((host, f"{description} has other content"))
    return format_by_hosts(messages)


def format_by_hosts(messages: Iterable[tuple[str, str]]) -> list[str]:
    """Format pairs of a host and a message as lines. Hosts with the same message share a line."""
    hosts_by_message: dict[str, set[str]] = {}
    for host, message in messages:
        hosts_by_message.setdefault(message, set()).add(host)
    lines = []
    for message, hosts in hosts_by_message.items():
        place = "cluster" if hosts == {CLUSTER} else show_hosts(hosts)
        lines.append(f"{place}: {to_one_line(message)}")
    hidden_count = len(lines) - MAX_SHOWN_DIFFERENCES
    if hidden_count > 0:
        return [*lines[:MAX_SHOWN_DIFFERENCES], f"And {hidden_count} more."]
    return lines


def _index_digests(plan: Document) -> dict[tuple[str, str], list[str]]:
    """Return the digests of the hooks and changes of a plan, by host and description."""
    index = {(CLUSTER, f'"hook {name}"'): [hook_digest] for name, hook_digest in plan["hooks"].items()}
    for entry in plan["changes"]:
        description = f'"{describe_change(entry)}"'
        for host, content_digest in entry["digests"].items():
            index.setdefault((host, description), []).append(content_digest)
    return {change: sorted(digests) for change, digests in index.items()}
