# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of the action plugins for modules that use the Kubernetes API."""

from __future__ import annotations

import dataclasses
import itertools
import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure

from .._common._facts import _cluster_topology
from .._common._facts._cluster_topology import Topology
from .._common._run_files import _executions, _journal
from .._state._expulsion import _authorization
from .._state._pki import _authority
from . import _host_action

INSTALLER = _authorization.INSTALLER
INSTALLER_GROUP = "system:masters"
"""The only group that has permissions before any RBAC objects exist."""

NODE_OPERATORS = "quorate:node-operators"
"""A group that may change nodes, but cannot read Secrets. The role addons creates its RBAC objects."""

IDENTITY_MINUTES = 30
"""Validity of a client certificate, in addition to the time that the task may wait."""

PART_SECONDS = (10.0, 20.0, 40.0, 60.0)
"""A long wait is split into several remote executions, so that progress can be printed.

These are their seconds; the last value is repeated.
"""

MAX_SHOWN_CAUSES = 5

Result = dict[str, Any]


def split_wait(total: float) -> Iterator[tuple[float, bool]]:
    """Split a wait into parts, and yield the seconds of each part and whether it is the last one.

    A short remainder is added to the part before it.
    """
    elapsed = 0.0
    for seconds in itertools.chain(PART_SECONDS, itertools.repeat(PART_SECONDS[-1])):
        if elapsed + seconds * 1.5 >= total:
            yield total - elapsed, True
            return
        yield seconds, False
        elapsed += seconds


def find_identity_problem(host: str, topology: Topology | None) -> str:
    """Return why a host must not get a client certificate, or an empty string if it may.

    A compromised worker could use the certificate to change other nodes.
    """
    if not topology:
        return ""
    known_hosts = {**(topology.get("leaving") or {}), **(topology.get("hosts") or {})}
    if host not in known_hosts or "master" in known_hosts[host]["kinds"]:
        return ""
    return (
        f"Nothing was sent to {host}: it is not a master, and the client certificate of this task may change other "
        "nodes. Run the task on a master: "
        'delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(groups.masters) }}"'
    )


class ApiAction(_host_action.HostAction):
    """Runs a module on a master with a short-lived client certificate, and prints what it waits for.

    Attributes:
        group: group of the certificate. It decides which permissions the master gets.
    """

    errors: tuple[type[Exception], ...] = (_authority.AuthorityError,)
    group = INSTALLER_GROUP
    place = _journal.CLUSTER

    def perform(self) -> dict[str, Any]:
        return self.call_once()

    def call_once(self, **options: Any) -> Result:
        """Run the module with the arguments of the task and these further ones, and wait for nothing."""
        try:
            arguments = {**self.build_arguments(), **options}
        except _authority.AuthorityError as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        return self.poll(arguments, timeout=0, merge=merge_wait_status)

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        """Run a module.

        If the delegated master is lost, fail with its name. Ansible would report the task's own host as unreachable.
        """
        try:
            return super()._execute_module(*args, **kwargs)
        except AnsibleConnectionFailure as error:
            if not self._task.delegate_to:
                raise
            raise AnsibleActionFail(
                f"{self._task.delegate_to}, the master from which this run changes nodes, does not answer: {error}. "
                "Run again to use another master."
            ) from error

    def identity(self) -> dict[str, str]:
        """Issue the short-lived client certificate for the module, unless the task brings its own."""
        if reason := find_identity_problem(self.contacted_host, _cluster_topology.find_topology(self.variables)):
            raise AnsibleActionFail(reason)
        if self.arguments.get("identity"):
            return dict(self.arguments["identity"])
        minutes = IDENTITY_MINUTES + math.ceil(float(self.arguments.get("wait_timeout") or 0) / 60)
        pair = self.store().issue(
            authority="kubernetes", common_name=INSTALLER, organizations=[self.group], minutes=minutes
        )
        return dataclasses.asdict(pair)

    def store(self) -> _authority.AuthorityStore:
        """Open the pki directory, which holds the CAs of the cluster."""
        directory = self._setting("pki_directory")
        if not directory:
            raise AnsibleActionFail(
                "The directory of the CAs is not set. Set pki_directory as a variable or as an option of the task."
            )
        return _authority.AuthorityStore(directory, self._setting("pki_passphrase"))

    def get_host_arguments(self) -> dict[str, Any]:
        """Return the arguments of the task, without those that must stay on the control node."""
        private_names = ("pki_directory", "pki_passphrase")
        return {name: value for name, value in self.arguments.items() if name not in private_names}

    def build_arguments(self) -> dict[str, Any]:
        """Return the arguments that the module gets on the host, with a new client certificate."""
        return {**self.get_host_arguments(), "identity": self.identity()}

    def poll(
        self,
        arguments: Mapping[str, Any],
        *,
        timeout: float,
        merge: Callable[[Result, Result], Result],
        tells_waited: bool = False,
        carries: Sequence[str] = (),
    ) -> Result:
        """Run the module repeatedly until it waits for nothing, and print what it waits for.

        Args:
            arguments: arguments of the module.
            timeout: total time to wait in seconds.
            merge: merges the result so far with the next one.
            tells_waited: whether the module gets the seconds so far, in its option C(waited).
            carries: results that are only for the next execution, which gets them as options of the same names.
        """
        result: Result = {}
        carried: dict[str, Any] = {}
        start_time = time.monotonic()
        for executions, (seconds, is_last) in enumerate(split_wait(timeout), 1):
            if executions > 1:
                _host_action.count_execution(self, kind=_executions.REPEAT, name=f"quorate.kubernetes.{self.name}")
            module_args = {**arguments, **carried, "wait_part": {"seconds": seconds, "last": is_last}}
            if tells_waited:
                module_args["waited"] = time.monotonic() - start_time
            latest = self.run_module(self.name, module_args)
            carried = {name: latest.pop(name) for name in carries if name in latest}
            merged = merge(result, latest) if result else latest
            result = {**merged, "executions": executions}
            if latest.get("failed") or latest.get("unreachable") or not latest.get("waiting"):
                break
            self._show_waiting(latest["waiting"], seconds=time.monotonic() - start_time)
        return result

    def _show_waiting(self, waiting: list[str], *, seconds: float) -> None:
        host = self.variables.get("inventory_hostname", "")
        for cause in waiting[:MAX_SHOWN_CAUSES]:
            self._display.display(f"{host}: waiting for {seconds:.0f} s: {cause}")
        if len(waiting) > MAX_SHOWN_CAUSES:
            self._display.display(f"{host}: and {len(waiting) - MAX_SHOWN_CAUSES} more")

    def _setting(self, name: str) -> str:
        """Return an option of the task, or else the variable with the same name."""
        value = self.arguments.get(name)
        if value is None:
            value = self._templar.template(self.variables.get(name))
        return str(value) if value else ""


def merge_wait_status(first: Result, latest: Result) -> Result:
    """Keep the result of the first execution, with the failure and the waiting list of the latest one."""
    status: Result = {key: latest[key] for key in ("failed", "unreachable", "msg", "waiting") if key in latest}
    return {**first, **status}
