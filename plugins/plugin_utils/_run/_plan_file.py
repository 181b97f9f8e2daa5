# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the plan file of a pipeline, and how two plans differ.

Settings may contain weak secrets. So each digest in the file is an HMAC with a key that only the owners of the folder pki have.
"""

from __future__ import annotations

import hmac
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import UNCHANGED
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._journal import CLUSTER, Change, digest
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _model

FORMAT = "quorate.kubernetes.plan/1"
DRIFT, NO_DRIFT, INCOMPLETE = "drift", "no_drift", "incomplete"

SHOWN_DIFFERENCES = 30

Document = Mapping[str, Any]


class PlanFileError(Exception):
    """A plan file cannot be used. The message continues a sentence that begins with its path."""


def key_from(secret: str) -> bytes:
    """The key for the digests of a cluster. Empty without a secret."""
    return hmac.digest(secret.encode(), FORMAT.encode(), "sha256") if secret else b""


def _keyed(key: bytes, value: Any) -> str:
    return hmac.digest(key, digest(value).encode(), "sha256").hex()[:32] if key else ""


def of_host_plan(host: str, plan: HostPlan) -> list[Change]:
    """The steps of a host that no component shows."""
    members = {"etcd": plan.etcd, "etcd-events": plan.events}
    steps = {
        "drain": plan.drained_for_restart,
        "end_pods": plan.ends_pods,
        "uncordon": plan.cordoned,
    }
    return [
        *(Change(host, "member", name, action) for name, action in members.items() if action not in (UNCHANGED, "start", "restart")),
        *(Change(host, "node", "pods", action) for action, is_planned in steps.items() if is_planned),
    ]


def previewed(plan: _model.Plan) -> list[Change]:
    """What the preview has found. Files of the control node are no drift."""
    return [
        *(change for change in _journal.read_changes(phase=_journal.PREVIEW) if change.host != _journal.CONTROL_NODE),
        *(change for host, one in plan.preview.changes.hosts.items() for change in of_host_plan(host, one)),
    ]


def document(
    changes: Iterable[Change],
    *,
    key: bytes,
    cluster: str,
    playbook: str,
    hooks: Mapping[str, str],
    not_compared: Iterable[str] = (),
    order: Iterable[str] = (),
) -> dict[str, Any]:
    """The content of a plan file. Hosts with the same change share an entry. C(hooks) has the digest of the file of each hook."""
    groups: dict[tuple[str, str, str, tuple[str, ...]], dict[str, list[str]]] = {}
    for change in changes:
        group = (one_line(change.kind), one_line(change.name), one_line(change.action), tuple(map(one_line, change.details)))
        groups.setdefault(group, {}).setdefault(change.host, []).append(change.content)
    entries = [
        {
            "kind": kind,
            "name": name,
            "action": action,
            "details": list(details),
            "hosts": sorted(set(contents) - {CLUSTER}),
            # With the host and the name, so that equal digests do not reveal equal secrets.
            "digests": {host: _keyed(key, [host, kind, name, sorted(own)]) for host, own in sorted(contents.items())},
        }
        for (kind, name, action, details), contents in sorted(groups.items())
    ]
    absent = sorted(set(not_compared))
    content = {
        "format": FORMAT,
        "cluster": cluster,
        "playbook": playbook,
        "result": DRIFT if entries else INCOMPLETE if absent else NO_DRIFT,
        "not_compared": absent,
        "changes": entries,
        "order": [one_line(line) for line in order],
        "hooks": {name: _keyed(key, [name, one]) for name, one in sorted(hooks.items())},
        "key_id": _keyed(key, "key_id"),
    }
    return {**content, "signature": _keyed(key, content)}


def parse(text: bytes | None, *, key: bytes, playbook: str) -> Document:
    """The plan in a file. Its signature shows that it has the structure that L(document) gave it."""
    if text is None:
        raise PlanFileError("does not exist")
    try:
        found = json.loads(text)
    except (ValueError, RecursionError):
        raise PlanFileError("is not valid JSON") from None
    if not isinstance(found, dict) or found.get("format") != FORMAT:
        raise PlanFileError("is no plan that cluster_plan_json of this version of the collection has written")
    if found.get("key_id") == "":
        raise PlanFileError("is the plan of a new cluster, which has no keys to sign it. Build a new cluster without cluster_plan_approved")
    if found.get("key_id") != _keyed(key, "key_id"):
        raise PlanFileError(
            "was made with another pki directory: for another cluster, or before a rotation of the service account signing key"
        )
    if found.get("signature") != _keyed(key, {name: value for name, value in found.items() if name != "signature"}):
        raise PlanFileError("was changed after it was written")
    if found["playbook"] != playbook:
        raise PlanFileError(f"is a plan of the playbook {found['playbook']}, and this is {playbook}")
    return found


def words(entry: Mapping[str, Any]) -> str:
    """An entry of a plan for people, such as C(component kubelet: restart)."""
    return f"{entry['kind']} {entry['name']}: {entry['action']}"


def differences(approved: Document, current: Document) -> list[str]:
    """How the current plan differs from the approved one, for people. Hosts with the same difference share a line."""
    before, now = _digests(approved), _digests(current)
    found = []
    for host, what in sorted({*before, *now}):
        if before.get((host, what)) != now.get((host, what)):
            how = "has other content" if (host, what) in now else "is approved, but this run would not do it"
            found.append((host, f"{what} {how if (host, what) in before else 'is not in the approved plan'}"))
    return by_hosts(found)


def by_hosts(found: Iterable[tuple[str, str]]) -> list[str]:
    """Lines from pairs of a host and a text. Hosts with the same text share a line."""
    hosts: dict[str, set[str]] = {}
    for host, what in found:
        hosts.setdefault(what, set()).add(host)
    lines = [f"{'cluster' if names == {CLUSTER} else show_hosts(names)}: {one_line(what)}" for what, names in hosts.items()]
    more = len(lines) - SHOWN_DIFFERENCES
    return [*lines[:SHOWN_DIFFERENCES], *([f"And {more} more."] if more > 0 else [])]


def _digests(plan: Document) -> dict[tuple[str, str], list[str]]:
    found = {(CLUSTER, f'"hook {name}"'): [one] for name, one in plan["hooks"].items()}
    for entry in plan["changes"]:
        for host, one in entry["digests"].items():
            found.setdefault((host, f'"{words(entry)}"'), []).append(one)
    return {change: sorted(digests) for change, digests in found.items()}
