# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module witness. It asks one host, and decides once no other host has to be asked."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _awx, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record, _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _files, _memory, _version_record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _checkout, _hearing, _testimony
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Kind

ARGUMENT_SPEC: dict[str, Any] = {
    "again": {"type": "bool", "default": False},
    "all_nodes": {"type": "bool", "default": False},
    "host": {"type": "str", "default": ""},
    "leaving": {"type": "list", "elements": "str", "default": []},
    "lost": {"type": "list", "elements": "str", "default": []},
    "older_keys": {"type": "bool", "default": False},
    "provisional": {"type": "bool", "default": False},
    "purpose": {"type": "str", "choices": list(_hearing.ACCEPTED), "default": "change"},
}

ANSWER_SECONDS = 90

OUTCOMES: Mapping[str, tuple[Collection[Kind], str]] = {
    "restore": (
        _hearing.GOING_BACK,
        "The restore goes back to these older keys. CAs, keys and tokens that were dropped since are valid again.",
    ),
    "use": ({Kind.NO_WITNESS}, "The run goes on with them as they are."),
}
"""What a run warns of, although it goes on."""


class ActionModule(_host_action.HostAction):
    """Hold the checkout against the cluster."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {"changed": False, "enough": True}
        arguments, memory, claim = _arguments.validate(self, ARGUMENT_SPEC), _memory.read(), _folder.of_this_run().claim()
        if (arguments["provisional"] and memory.is_outdated) or (claim and memory.heard_for == claim.run and not arguments["again"]):
            return result
        host, hosts = arguments["host"], list(_run_plan.load().cluster.witnesses)
        try:
            hearing = _so_far(memory, arguments, task_vars, begins=host == hosts[0])
        except (_local.LocalError, _record.RecordError) as error:
            return {**result, "failed": True, "msg": f"Nothing was changed. {error}"}
        if hearing.needs(host):
            cause = memory.silent.get(host)
            said = _testimony.Testimony(host, silence=cause) if cause else self._ask(hearing.topology, arguments, task_vars)
            hearing = dataclasses.replace(hearing, heard=[*hearing.heard, said])
        with _memory.changing() as memory:
            memory.heard = [dataclasses.asdict(one) for one in hearing.heard]
        if any(map(hearing.needs, hosts[hosts.index(host) + 1 :])):
            return {**result, "enough": False}
        verdict = hearing.verdict(arguments["purpose"], older_keys=arguments["older_keys"])
        if verdict.refusals:
            report, topology = _hearing.report(verdict.refusals), hearing.topology
            advised = _awx.with_advice(report, task_vars, folder=topology["inventory_directory"])
            return {**result, "failed": True, "msg": report if topology["remote"] else advised}
        with _memory.changing() as memory:
            memory.heard_for, memory.masters = claim.run if claim else "", list(verdict.masters)
            memory.checked, memory.is_new = verdict.is_current, verdict.is_new
            memory.outdated = [{**vars(one), "kind": one.kind.name} for one in verdict.accepted if one.kind != Kind.NO_WITNESS]
            doubts = _version_record.follow_witnesses(hearing.topology, memory, restores=arguments["purpose"] == "restore")
        # Other playbooks install nothing, or stop without a master.
        warnings = [*_warnings(verdict, purpose=arguments["purpose"]), *(doubts if arguments["purpose"] in ("change", "restore") else ())]
        return {**result, "warnings": warnings} if warnings else result

    def _ask(self, topology: Topology, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> _testimony.Testimony:
        all_nodes = arguments["all_nodes"] or (_awx.is_job(task_vars) and arguments["purpose"] not in ("report", "use"))
        host, question = arguments["host"], _testimony.question(topology, all_nodes=all_nodes)
        try:
            with _host_action.limit_time(ANSWER_SECONDS):
                answer = self._execute_module(module_args={"question": question}, task_vars=task_vars)
        except _host_action.NoAnswer:
            answer = {"failed": True, "msg": f"it has not answered within {ANSWER_SECONDS} s"}
        except (AnsibleError, OSError) as error:
            answer = {"failed": True, "msg": str(error)}
        if answer.get("failed"):
            return _testimony.Testimony(host, silence=one_line(str(answer.get("msg") or "")) or "it is unreachable")
        said = _testimony.parse(host, plain(answer.get("testimony")))
        return said if all_nodes else dataclasses.replace(said, nodes=())


def _so_far(memory: _memory.Memory, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], *, begins: bool) -> _hearing.Hearing:
    return _hearing.Hearing(
        topology=_cluster_topology.copy_of(task_vars),
        keys=_checkout.Keys(**memory.keys),
        heard=[] if begins else [_testimony.of_data(one) for one in memory.heard],
        # The stages are those from before the run.
        stages={} if arguments["again"] else memory.found.rotation["stages"],
        tokens=_tokens.parse(_files.read(_cluster_topology.of(task_vars)["directory"], _tokens.FILE)),
        unverified=memory.unverified,
        silent=list(memory.silent),
        leaving=arguments["leaving"],
        lost=arguments["lost"],
        needs_nodes=arguments["all_nodes"],
        is_slice=_awx.is_slice(task_vars),
    )


def _warnings(verdict: _hearing.Verdict, *, purpose: str) -> list[str]:
    kinds, outcome = OUTCOMES.get(purpose, ((), ""))
    found = [f"{one.what}. {outcome}" for one in verdict.accepted if one.kind in kinds]
    found += [
        f"{one.what}, so the run leaves them as they are. {one.remedy}." for one in verdict.accepted if one.kind == Kind.ABSENT_WORKER
    ]
    return found
