# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module status. It reports what the tasks before it have observed. No host is contacted."""

from __future__ import annotations

import contextlib
import json
import os
import time
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import by_node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import field
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _groups
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _rotation, _rotation_repair
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _plan as _pki_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _inventory_records, _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _failure
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _pool_settings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import (
    _hardening,
    _page,
    _report,
    _reservation_notes,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _model as _status_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import BROKEN, HEALTHY, WARNING

ARGUMENT_SPEC: dict[str, Any] = {
    "backup_days": {"type": "int", "default": 7},
    "backup_directory": {"type": "path"},
    "begun": {"type": "float", "default": 0},
    "certificate_days": {"type": "int", "default": 365},
    "checksum_file": {"type": "path"},
    "coredns": {"type": "bool", "default": True},
    "directory": {"type": "path"},
    "drill_days": {"type": "int", "default": 30},
    "join_groups": {"type": "bool", "default": True},
    "pki_directory": {"type": "path", "required": True},
    "renew_before_days": {"type": "int", "default": _pki_model.RENEW_BEFORE_DAYS},
    "wait": {"type": "float", "default": 0},
}

COLOURS = {
    BROKEN: _ansible.setting("COLOR_ERROR"),
    WARNING: _ansible.setting("COLOR_WARN"),
    HEALTHY: _ansible.setting("COLOR_OK"),
}

WAITING = "status_waiting"
"""Group that the host of this task joins if the run waits."""

SHORTEST_PAUSE = 5.0
MOST_LOOKS = 20
"""Maximum number of looks at the cluster in one run. Each one is an include in the one before it, which costs Ansible more and more time."""

NOTED_VARIABLES = sorted({*_hardening.VARIABLES, *_reservation_notes.VARIABLES})
"""The variables that the notes of the report depend on."""


class ActionModule(_base.LocalAction):
    """Print the state of the cluster, and write it to files. Or pause, if something is broken and the run may wait."""

    ARGUMENT_SPEC = ARGUMENT_SPEC

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        now = time.time()
        try:
            report = _report.data(facts_of(arguments, task_vars, templar=self._templar, now=now))
        except _authority.AuthorityError as error:
            return {"failed": True, "msg": str(error)}
        result: dict[str, Any] = {"report": report, "begun": arguments["begun"] or now}
        left = result["begun"] + arguments["wait"] - now
        result["again"] = report["state"] == BROKEN and left > 0
        if result["again"]:
            self._pause(
                report, min(left, max(SHORTEST_PAUSE, arguments["wait"] / MOST_LOOKS)), waited=now - result["begun"]
            )
            return {**result, **_groups.add_to_groups(self, task_vars, [WAITING] if arguments["join_groups"] else [])}
        for state, line in _report.lines(report):
            self._display.display(line, color=COLOURS.get(state))
        problem = _write(report, arguments["directory"] or "", sources=task_vars.get("ansible_inventory_sources") or [])
        return {**result, "warnings": [problem]} if problem else result

    def _pause(self, report: Mapping[str, Any], seconds: float, *, waited: float) -> None:
        broken = [
            f"{_report.label(one['category'])}: {one['what']}" for one in report["findings"] if one["state"] == BROKEN
        ]
        for line in broken:
            self._display.display(f"Waiting for {waited:.0f} s: {line}")
        time.sleep(seconds)


def facts_of(
    arguments: Mapping[str, Any], task_vars: Mapping[str, Any], *, templar: Any, now: float
) -> _status_model.Facts:
    """The facts that the tasks of the role status have registered, and those of the control node."""
    topology, hostvars = _cluster_topology.copy_of(task_vars), task_vars["hostvars"]
    names = [name for name in task_vars["ansible_play_hosts_all"] if name in topology["hosts"]]
    variables = {name: _read_variables(hostvars, name) for name in names}
    cluster = _registered(variables, "status_cluster")
    store = _authority.AuthorityStore(arguments["pki_directory"])
    issuers = {
        name: store.issuer(name)
        for name in (_pki_model.ALL_AUTHORITIES if topology.get("pools") else _pki_model.AUTHORITIES)
    }
    observed = {name: _status_model.observation_of(one.get("status_host")) for name, one in variables.items()}
    folder, memory = arguments["backup_directory"], _memory.read()
    drill = memory.document.drill
    folders = (folder, _snapshot_files.hidden(folder)) if folder else ()
    return _status_model.Facts(
        now=now,
        topology=topology,
        hosts={
            name: _status_model.host(
                one.get("status_host"),
                login=login(name, one),
                wanted=topology["hosts"][name],
                plugin=topology["network"]["plugin"],
                programs=topology["binaries"].values(),
            )
            for name, one in variables.items()
        },
        api=_status_model.api(cluster, hosts=by_node_name(topology["hosts"])),
        etcd=_status_model.etcd(cluster.get("etcd") or _registered(variables, "status_etcd")),
        authorities={name: issuer.not_after for name, issuer in issuers.items() if issuer},
        rotations=tuple(_rotation.unfinished(store)),
        cut_off=tuple(_rotation_repair.find(store, topology, observed)),
        snapshot=_status_model.newest_snapshot(
            [name for one in folders if os.path.isdir(one) for name in os.listdir(one)]
        ),
        backup=memory.document.backup["time"],
        backup_has_keys=memory.document.backup["keys"],
        drill=_status_model.Drill(drill["time"], drill["snapshot"], drill["begun"]),
        outdated=tuple(memory.findings),
        pinned=_pinned(arguments["checksum_file"]),
        machines=_Machines(templar, task_vars).read(variables),
        settings=_status_model.Settings(
            inventory=_failure.format_inventory_options(task_vars.get("ansible_inventory_sources") or []),
            coredns=arguments["coredns"],
            backup_days=arguments["backup_days"],
            drill_days=arguments["drill_days"],
            # Playbooks renew a certificate during this time. If half of it is over, none has run.
            certificate_seconds=_pki_plan.renewal_window(arguments["certificate_days"], arguments["renew_before_days"])
            / 2,
            without_election=without_election(_ansible.raw_variables(hostvars, topology["masters"][0])),
        ),
    )


class _Machines:
    """Evaluates the variables of the notes. A value without an expression is converted once for all hosts."""

    def __init__(self, templar: Any, task_vars: Mapping[str, Any]) -> None:
        self._templar, self._task_vars = templar, task_vars
        self._converted: dict[str, Any] = {}

    def read(self, variables: Mapping[str, Mapping[str, Any]]) -> dict[str, _status_model.Machine]:
        topology, hostvars, found = _cluster_topology.of(self._task_vars), self._task_vars["hostvars"], {}
        for name, own in variables.items():
            is_plain = _expressions.is_plain([own[key] for key in NOTED_VARIABLES])
            context = own if is_plain else {**_ansible.raw_variables(hostvars, name), "hostvars": hostvars}
            found[name] = self._machine(context, kinds=topology["hosts"][name]["kinds"])
        for name, settings in (
            _pool_settings.of_pools(self._templar, self._task_vars).items() if topology["pools"] else ()
        ):
            of_pool = {
                **settings,
                "inventory_dir": topology["inventory_directory"],
                "inventory_hostname": name,
                _cluster_topology.FACT: topology,
            }
            found[f"pool {name}"] = self._machine(
                _pool_settings.evaluator(self._templar, self._task_vars, of_pool).given(), kinds=["node"]
            )
        return found

    def _machine(self, variables: Mapping[str, Any], *, kinds: Collection[str]) -> _status_model.Machine:
        evaluator, values = _expressions.Evaluator(self._templar, variables), {}
        given = {name: raw for name in NOTED_VARIABLES if (raw := variables.get(name)) is not None}
        for name, raw in given.items():
            # An expression may need the observation of a host that is unreachable.
            with contextlib.suppress(_expressions.ExpressionError):
                if (key := repr((name, raw))) not in self._converted or not _expressions.is_plain(raw):
                    self._converted[key] = evaluator.for_roles(name)
                values[name] = self._converted[key]
        return _status_model.Machine(kinds, values, unknown=given.keys() - values.keys())


def _pinned(path: str | None) -> set[tuple[str, str]]:
    """A damaged file stops the playbooks that install binaries, but says nothing about the cluster."""
    return {
        (parts[0], parts[1])
        for key in _inventory_records.read_checksums(path or "")
        if len(parts := key.split("/")) > 2
    }


def without_election(variables: Mapping[str, Any]) -> tuple[str, ...]:
    """The components whose leader election the variables of a master turn off. Only a cluster with one master may do that."""

    def read_flag(variable: str) -> Any:
        flags = variables.get(variable)
        return _go_flags.normalize(flags).get("leader-elect") if isinstance(flags, Mapping) else None

    switches = (
        ("kube-controller-manager", read_flag("masters_controller_manager_flags")),
        ("kube-scheduler", read_flag("masters_scheduler_flags")),
        ("kube-scheduler", field(variables, "masters_scheduler_config", "leaderElection", "leaderElect")),
    )
    return tuple(name for name, value in switches if _go_flags.parse_bool(value) is False)


def _read_variables(hostvars: Mapping[str, Any], name: str) -> dict[str, Any]:
    """Only these, because all variables of a host have a copy of its facts."""
    variables = _ansible.raw_variables(hostvars, name)
    keys = ("status_host", "status_cluster", "status_etcd", "ansible_host", "ansible_user", *NOTED_VARIABLES)
    return {key: variables.get(key) for key in keys}


def _registered(variables: Mapping[str, Mapping[str, Any]], name: str) -> Mapping[str, Any]:
    """The result of a query that was made once. All hosts of the run have it."""
    return next((one[name] for one in variables.values() if one.get(name)), {})


def login(name: str, variables: Mapping[str, Any]) -> str:
    """The destination for ssh, from the inventory. Expressions are not evaluated: the name of the host is used instead."""
    address, user = (str(variables.get(key) or "") for key in ("ansible_host", "ansible_user"))
    address = name if not address or "{{" in address else address
    return address if not user or "{{" in user else f"{user}@{address}"


def _write(report: Mapping[str, Any], directory: str, *, sources: Sequence[str]) -> str:
    """Write the files. Return why they were not written, or an empty text."""
    if not directory:
        return ""
    directory = _snapshot_files.safe_folder(directory, sources=sources)
    if _snapshot_files.is_read_as_inventory(directory, sources=sources):
        return (
            f"status.json and status.html were not written, because Ansible reads the files in {directory} as inventory. Add '^{os.path.basename(directory)}$' "
            "to ignore_patterns in the section [inventory] of ansible.cfg, or set status_directory to a directory outside of the inventory."
        )
    try:
        _local.make_private_directory(directory)
        _local.write_private(str(Path(directory, "status.json")), (json.dumps(report, indent=1) + "\n").encode())
        _local.write_private(str(Path(directory, "status.html")), _page.page(report).encode())
    except _local.LocalError as error:
        return str(error)
    return ""
