# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to report the state of a cluster, and what to do about its problems.

It judges the results that the role status has registered, prints the report, and writes status.json and status.html.
"""

from __future__ import annotations

import dataclasses
import json
import os
import time
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils import _go_flags
from ....module_utils._names import index_by_node_name
from ....module_utils._pki import _model as _pki_model
from ....module_utils._status._model import get_field
from ..._action import _base, _contact
from ..._common import _ansible, _command, _git, _inventory_sources, _local
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _vaulted
from ..._operations._backup import _snapshot_files
from ..._settings._variables import _expressions, _pool_settings
from ..._state._pki import _authority, _rotation, _rotation_repair
from ..._state._pki import _plan as _pki_plan
from ..._state._records import _inventory_records, _memory
from .. import _timers
from . import _hardening, _page, _parse, _report, _reservation_notes, _text, _unfinished_runs
from . import _model as _status_model
from ._report_types import StatusReport
from ._terms import BROKEN, HEALTHY, WARNING

COLOURS = {
    BROKEN: _ansible.get_setting("COLOR_ERROR"),
    WARNING: _ansible.get_setting("COLOR_WARN"),
    HEALTHY: _ansible.get_setting("COLOR_OK"),
}


ERRORS = (_authority.AuthorityError,)

MIN_PAUSE_SECONDS = 5.0
MAX_ATTEMPTS = 20
"""How often one run observes the cluster. Each attempt is included by the previous one, which slows Ansible down."""


NOTED_VARIABLES = sorted({*_hardening.VARIABLES, *_reservation_notes.VARIABLES})
"""The variables that the notes of the report depend on."""


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        begun: when the wait began, in seconds since the epoch. C(wait) counts from this time. C(0) means now. If you
            repeat the task because of C(again), pass C(begun) of the previous result.
        certificate_days: lifetime of the certificates of hosts. C(0) stands for that of their CA.
        checksum_file: the checksum file of the cluster. The report names the newer patch releases that are pinned in
            it.
        drill_days: days after which the last successful test restore, by the playbook C(drill), is too old. C(0) means
            never.
        kubeconfig: that of the administrator, for the commands in findings.
        renew_before_days: days before its expiry when a certificate is renewed. If half of this time is over, the
            report has a warning.
        wait: seconds to wait until nothing is broken. The step pauses for a part of this time, and returns
            C(again=true).
    """

    pki_directory: LocalPath
    backup_days: int = 7
    backup_directory: LocalPath | None = None
    begun: float = 0
    certificate_days: int = 365
    checksum_file: LocalPath | None = None
    coredns: bool = True
    directory: LocalPath | None = None
    drill_days: int = 30
    kubeconfig: LocalPath | None = None
    renew_before_days: int = _pki_model.RENEW_BEFORE_DAYS
    wait: float = 0


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    now = time.time()
    facts = collect_facts(arguments, task.variables, templar=task.templar, now=now)
    report = _report.build_report(facts)
    begun = arguments.begun or now
    seconds_left = begun + arguments.wait - now
    should_retry = report["state"] == BROKEN and seconds_left > 0
    result: dict[str, Any] = {"report": report, "begun": begun, "again": should_retry}
    if should_retry:
        interval = max(MIN_PAUSE_SECONDS, arguments.wait / MAX_ATTEMPTS)
        _pause(task, report, min(seconds_left, interval), waited=now - begun)
        return result

    for state, line in _text.format_lines(report, commands=facts.settings.commands):
        task.display.display(line, color=COLOURS.get(state))
    sources = task.variables.get("ansible_inventory_sources") or []
    problem = _write_files(report, arguments.directory or "", sources=sources)
    if problem:
        result["warnings"] = [problem]
    return result


def _pause(task: _base.Action, report: StatusReport, seconds: float, *, waited: float) -> None:
    for finding in report["findings"]:
        if finding["state"] == BROKEN:
            label = _text.get_label(finding["category"])
            task.display.display(f"Waiting for {waited:.0f} s: {label}: {finding['what']}")
    time.sleep(seconds)


def collect_facts(
    arguments: Arguments, task_vars: Mapping[str, Any], *, templar: Any, now: float
) -> _status_model.ClusterFacts:
    """Combine the results that the tasks of the role status have registered with what the control node knows."""
    topology = _cluster_topology.copy_topology(task_vars)
    names = [name for name in task_vars["ansible_play_hosts_all"] if name in topology["hosts"]]
    variables = {name: _read_variables(task_vars["hostvars"], name) for name in names}
    observations = {name: _parse.get_observation(variables[name].get("status_host")) for name in names}
    cluster_result = _find_registered(variables, "status_cluster")
    etcd_result = cluster_result.get("etcd") or _find_registered(variables, "status_etcd")
    store = _authority.AuthorityStore(arguments.pki_directory)
    ca_names = _pki_model.ALL_AUTHORITIES if topology.get("pools") else _pki_model.AUTHORITIES
    issuers = {name: store.read_issuer(name) for name in ca_names}
    memory = _memory.read()
    drill = memory.document.drill
    settings_reader = _MachineSettingsReader(templar, task_vars)
    backup_files = _list_backup_files(arguments.backup_directory)
    return _status_model.ClusterFacts(
        now=now,
        topology=topology,
        hosts={name: _parse_host(topology, name, variables[name]) for name in names},
        api=_parse.parse_api(cluster_result, hosts=index_by_node_name(topology["hosts"])),
        etcd=_parse.parse_etcd(etcd_result),
        authorities={name: issuer.not_after for name, issuer in issuers.items() if issuer},
        rotations=tuple(_rotation.read_unfinished(store)),
        cut_off=tuple(_rotation_repair.find_cut_off_processes(store, topology, observations)),
        snapshot=_status_model.find_newest_snapshot_time(backup_files),
        snapshot_with_keys=_status_model.find_newest_backup_time(backup_files),
        has_records=bool(memory.with_records),
        backup=memory.document.backup["time"],
        backup_has_keys=memory.document.backup["keys"],
        drill=_status_model.DrillState(drill["time"], drill["snapshot"], drill["begun"]),
        timers=_timers.find_timers(task_vars.get("ansible_inventory_sources") or []),
        outdated=tuple(memory.findings),
        unfinished=_unfinished_runs.parse(memory.unfinished),
        pinned=_read_pinned_versions(arguments.checksum_file),
        machines=settings_reader.read(variables),
        kubeadm_files=_judge_kubeadm_files(variables, store, now=now),
        settings=_build_settings(arguments, master=settings_reader.read_host(topology["masters"][0])),
    )


def _judge_kubeadm_files(
    variables: Mapping[str, Mapping[str, Any]], store: _authority.AuthorityStore, *, now: float
) -> dict[str, list[str]]:
    results = {name: get_field(values, "status_host", "kubeadm_files") for name, values in variables.items()}
    if not any(results.values()):
        return {}
    # Only adopted clusters load it.
    from ..._operations._adoption import _kubeadm_files

    reports = {name: _kubeadm_files.parse_report(result) for name, result in results.items() if result}
    return {name: sorted(set(_kubeadm_files.find_warnings(report, store, now=now))) for name, report in reports.items()}


def _parse_host(topology: Topology, name: str, variables: Mapping[str, Any]) -> _status_model.HostState:
    host = _parse.parse_host(
        variables.get("status_host"),
        wanted=topology["hosts"][name],
        plugin=topology["network"]["plugin"],
        binary_directories=[*topology["binaries"].values(), topology["control_plane"]["directory"]],
    )
    return dataclasses.replace(host, contact=_contact.read_failure(name)) if host.problem else host


def _list_backup_files(backup_directory: str | None) -> list[str]:
    if not backup_directory:
        return []
    file_names = []
    for directory in (backup_directory, _inventory_sources.make_hidden_path(backup_directory)):
        if os.path.isdir(directory):
            file_names.extend(os.listdir(directory))
    return file_names


def _build_settings(arguments: Arguments, *, master: _status_model.MachineSettings) -> _status_model.StatusSettings:
    # Even by default some last a year: those of an external signer, and those of earlier versions.
    certificate_days = arguments.certificate_days or _pki_model.YEAR_DAYS
    renewal_seconds = _pki_plan.compute_renewal_window(certificate_days, arguments.renew_before_days)
    return _status_model.StatusSettings(
        commands=_command.read(),
        kubeconfig=_find_missing_kubeconfig(arguments.kubeconfig),
        coredns=arguments.coredns,
        backup_days=arguments.backup_days,
        drill_days=arguments.drill_days,
        # Playbooks renew a certificate during this time. If half of it is over, none has run.
        certificate_seconds=renewal_seconds / 2,
        without_election=find_disabled_elections(master.values),
    )


def _find_missing_kubeconfig(path: str | None) -> str:
    """Return the path, unless the shell exports it. Without it, a pasted command might change another cluster."""
    if not path or os.path.realpath(os.environ.get("KUBECONFIG", "")) == os.path.realpath(path):
        return ""
    return _command.shorten_path(path)


class _MachineSettingsReader:
    """Evaluates NOTED_VARIABLES for hosts and pools. A value without an expression is converted once for all hosts."""

    def __init__(self, templar: Any, task_vars: Mapping[str, Any]) -> None:
        self._templar = templar
        self._task_vars = task_vars
        self._cache: dict[str, Any] = {}

    def read_host(self, name: str, variables: Mapping[str, Any] | None = None) -> _status_model.MachineSettings:
        """Evaluate the variables of a host. C(variables) saves reading them again."""
        hostvars = self._task_vars["hostvars"]
        context = variables or _read_variables(hostvars, name)
        if not _expressions.is_plain([context[key] for key in NOTED_VARIABLES]):
            context = {**_ansible.get_raw_variables(hostvars, name), "hostvars": hostvars}
        topology = _cluster_topology.get_topology(self._task_vars)
        return self._evaluate(context, kinds=topology["hosts"][name]["kinds"])

    def read(self, variables: Mapping[str, Mapping[str, Any]]) -> dict[str, _status_model.MachineSettings]:
        topology = _cluster_topology.get_topology(self._task_vars)
        machines = {name: self.read_host(name, host_variables) for name, host_variables in variables.items()}
        if not topology["pools"]:
            return machines
        for name, settings in _pool_settings.read_settings(self._templar, self._task_vars).items():
            pool_variables = {
                **settings,
                "inventory_dir": topology["inventory_directory"],
                "inventory_hostname": name,
                _cluster_topology.FACT: topology,
            }
            context = _pool_settings.make_evaluator(self._templar, self._task_vars, pool_variables).given()
            machines[f"pool {name}"] = self._evaluate(context, kinds=["node"])
        return machines

    def _evaluate(self, variables: Mapping[str, Any], *, kinds: Collection[str]) -> _status_model.MachineSettings:
        evaluator = _expressions.Evaluator(self._templar, variables)
        values = {}
        unknown = set()
        for name in NOTED_VARIABLES:
            raw = variables.get(name)
            if raw is None:
                continue
            cache_key = repr((name, raw))
            try:
                if cache_key not in self._cache or not _expressions.is_plain(raw):
                    self._cache[cache_key] = evaluator.evaluate_for_roles(name)
                values[name] = self._cache[cache_key]
            except _expressions.ExpressionError:
                # An expression may need the observation of a host that is unreachable.
                unknown.add(name)
        return _status_model.MachineSettings(kinds, values, unknown=unknown)


def _read_pinned_versions(path: str | None) -> set[tuple[str, str]]:
    """Return the package and version of each entry in the checksum file.

    A damaged file is ignored. It stops the playbooks that install binaries, but says nothing about the cluster.
    """
    pinned = set()
    for key in _inventory_records.read_checksums(path or ""):
        parts = key.split("/")
        if len(parts) > 2:
            package, version = parts[:2]
            pinned.add((package, version))
    return pinned


def find_disabled_elections(variables: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the components whose leader election is turned off. Only a cluster with one master may do that."""

    def read_flag(variable: str) -> Any:
        flags = variables.get(variable)
        return _go_flags.normalize(flags).get("leader-elect") if isinstance(flags, Mapping) else None

    switches = (
        ("kube-controller-manager", read_flag("masters_controller_manager_flags")),
        ("kube-scheduler", read_flag("masters_scheduler_flags")),
        ("kube-scheduler", get_field(variables, "masters_scheduler_config", "leaderElection", "leaderElect")),
    )
    return tuple(name for name, value in switches if _go_flags.parse_bool(value) is False)


def _read_variables(hostvars: Mapping[str, Any], name: str) -> dict[str, Any]:
    """Return only the variables that the report needs, because the whole set has a copy of the host's facts."""
    variables = _ansible.get_raw_variables(hostvars, name)
    keys = ("status_host", "status_cluster", "status_etcd", *NOTED_VARIABLES)
    return {key: variables.get(key) for key in keys}


def _find_registered(variables: Mapping[str, Mapping[str, Any]], name: str) -> Mapping[str, Any]:
    """Return the result of a query that was made once. All hosts of the run have it."""
    for host_variables in variables.values():
        if host_variables.get(name):
            return host_variables[name]
    return {}


def _write_files(report: StatusReport, directory: str, *, sources: Sequence[str]) -> str:
    """Write status.json and status.html. Return why they were not written, or an empty string."""
    if not directory:
        return ""
    directory = _snapshot_files.choose_safe_directory(directory, sources=sources)
    if _inventory_sources.is_read_as_inventory(directory, sources=sources):
        return (
            f"status.json and status.html were not written, because Ansible reads the files in {directory} as inventory. Add '^{os.path.basename(directory)}$' "
            "to ignore_patterns in the section [inventory] of ansible.cfg, or set status_directory to a directory outside of the inventory."
        )
    mask = _vaulted.get_mask()
    try:
        _local.make_private_directory(directory)
        _git.ignore(directory, "status.json", "status.html")
        _local.write_private(
            str(Path(directory, "status.json")), (json.dumps(mask.hide_in(report), indent=1) + "\n").encode()
        )
        _local.write_private(str(Path(directory, "status.html")), mask.hide(_page.render_page(report)).encode())
    except _local.LocalError as error:
        return str(error)
    return ""
