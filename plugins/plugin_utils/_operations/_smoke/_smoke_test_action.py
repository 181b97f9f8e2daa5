# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module smoke_test.

It runs one check after the other on a master, and prints their results.
"""

from __future__ import annotations

import dataclasses
import secrets
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._problem import ERROR, Finding
from ....module_utils._smoke import _model, _objects
from ..._action import _api
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from . import _smoke_report


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Run all checks. The last one removes the objects, whatever the others have returned."""
    outcomes = _run_checks(task)
    topology = _cluster_topology.get_topology(task.variables)
    subject = topology["name"]
    if canary := task.arguments.get("canary"):
        subject = f"The canary {canary}"
        outcomes["pods"] = require_one_of(outcomes["pods"], [canary])
    elif not outcomes["nodes"].findings:
        hosts = set(task.variables["ansible_play_hosts_all"]).intersection(topology["nodes"])
        names = sorted(topology["hosts"][host]["name"] for host in hosts)
        outcomes["pods"] = require_one_of(outcomes["pods"], names)
    verdict = _smoke_report.format_verdict(outcomes, cluster=subject, preview=task.check_mode)
    task.display.display("\n".join(["", *_smoke_report.format_report(outcomes), "", verdict]))
    return {
        "changed": any(outcome.changed for outcome in outcomes.values()),
        "passed": not any(outcome.findings for outcome in outcomes.values()),
        "verdict": verdict,
        "checks": [_serialize_outcome(check, outcome) for check, outcome in outcomes.items()],
    }


def _run_checks(task: _api.ApiAction) -> dict[str, _model.CheckOutcome]:
    master = task.contacted_host
    topology = _cluster_topology.get_topology(task.variables)
    arguments = {
        **task.build_arguments(),
        **build_cluster_arguments(topology, master=master, hosts=task.variables["ansible_play_hosts_all"]),
    }
    if canary := arguments.get("canary"):
        arguments |= {"nodes": [arguments["runner"], canary], "cordoned": True}
    outcomes: dict[str, _model.CheckOutcome] = {}
    checks = _model.select_checks(topology["hosts"][master]["kinds"])
    for number, (check, title) in enumerate(checks.items(), 1):
        reason = _find_reason_to_skip(task, check, outcomes, nodes=arguments["nodes"])
        if reason:
            outcomes[check] = _model.CheckOutcome(arguments["nodes"], reason, skipped=True)
            continue
        task.display.detail(f"Check {number} of {len(checks)}: {title}")
        result = task.run_module(
            "smoke_test",
            {**arguments, "check": check},
        )
        outcomes[check] = _smoke_report.parse(result)
        # A new certificate, because all checks together may take longer than one is valid.
        arguments |= {"nodes": list(outcomes[check].nodes), "identity": task.identity()}
    return outcomes


def _find_reason_to_skip(
    task: _api.ApiAction, check: str, outcomes: Mapping[str, _model.CheckOutcome], *, nodes: list[str]
) -> str:
    if check == "nodes":
        return ""
    if task.check_mode:
        return "check mode creates no pods"
    if check == "cleanup":
        return "nothing was created" if outcomes["pods"].skipped else ""
    if check == "storage" and not task.arguments.get("volume_image"):
        return "the task has no volume_image"
    return "" if nodes else "an earlier check has left no node to test"


def build_cluster_arguments(topology: Topology, *, master: str, hosts: list[str]) -> dict[str, Any]:
    """Return the options of the module that follow from the topology and the hosts of the play.

    They have the names of nodes, not of hosts.
    """
    chosen = {master, *hosts}
    out = _cluster_topology.get_maintenance(topology)
    names = {host: topology["hosts"][host]["name"] for host in topology["nodes"]}
    return {
        # A new name, because the namespace of an earlier test may stay Terminating.
        "namespace": _objects.PREFIX + secrets.token_hex(3),
        "nodes": [name for host, name in names.items() if host in chosen],
        "runner": names[master],
        "api_servers": {names[host]: url for host, url in topology["api"]["servers"].items() if host not in out},
        "domain": topology["domain"],
    }


def require_one_of(pods: _model.CheckOutcome, wanted: Sequence[str]) -> _model.CheckOutcome:
    """Fail the check of pods if it has left out all nodes that the run is about, such as a canary or those of a limit.

    The master that sends the requests always takes part, so the test would pass without them.
    """
    if not set(wanted).isdisjoint(pods.nodes) or pods.findings:
        return pods
    if not wanted:
        finding = Finding(ERROR, "the limit has no node", "Add a master or a worker to --limit.")
    else:
        cause = (
            "The node is NotReady, has no room for two more pods, or is cordoned. "
            "To test a cordoned node, add -e smoke_test_cordoned=true."
        )
        finding = Finding(ERROR, "it has got no pods", cause, tuple(wanted))
    return dataclasses.replace(pods, findings=[finding])


def _serialize_outcome(check: str, outcome: _model.CheckOutcome) -> dict[str, Any]:
    findings = outcome.to_dict()["findings"]
    return {"name": check, "state": outcome.state, "summary": outcome.summary, "findings": findings}
