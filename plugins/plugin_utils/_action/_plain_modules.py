# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the modules that need no data from the control node, and notes their changes."""

from __future__ import annotations

from typing import Any

from .._common._facts import _observation
from .._common._run_files import _journal
from . import _host_action


def run(task: _host_action.HostAction) -> dict[str, Any]:
    result = task.run_module(task.name, task.arguments)
    if not result.get("changed") or result.get("failed"):
        return result

    details = result.get("plan") or ()
    if task.name in ("etcd_access", "flannel_network"):
        task.notes.add(
            kind="etcd", name=task.name, action="set", content=task.arguments, details=details, host=_journal.CLUSTER
        )
    elif task.name == "trust_store":
        task.notes.add(kind="system", name="trusted CAs", action="change", content=task.arguments, details=details)
    elif task.name == "host_reset" and task.arguments.get("pods_only"):
        task.notes.add(kind="node", name="pods", action="end_pods")
        if task.arguments.get("rebuild_runtime"):
            task.notes.add(kind="node", name="container runtime", action="rebuild")
        return _observation.with_updated_facts(result, task.variables)
    return result


def list_causes(task: _host_action.HostAction, host: str) -> list[_journal.Key]:
    if task.name in ("etcd_member", "etcd_quorum", "etcd_version"):
        return [(host, kind, name) for kind in ("member", "component") for name in ("etcd", "etcd-events")]
    if task.name == "images":
        return [(host, *_journal.PODS)]
    if task.name == "timer":
        units = [f"/etc/systemd/system/{task.arguments.get('name')}.{suffix}" for suffix in ("service", "timer")]
        return [(host, "file", str(path)) for path in (*units, *(task.arguments.get("files") or ()))]
    return []
