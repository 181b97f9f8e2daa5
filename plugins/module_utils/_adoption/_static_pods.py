# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stops and starts the static pods of kubeadm, and changes the owner of etcd's data."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import signal
from collections.abc import Iterator

from .._host import _files, _host, _network, _users
from . import _containers, _copies, _model
from ._survey_model import MANIFESTS

POLL_SECONDS = 0.25
IN_FLIGHT_SECONDS = 3


@dataclasses.dataclass(frozen=True)
class StaticPods:
    """The static pods of one part of a master. Their clients connect to C(port)."""

    part: str
    node: str
    port: int
    timeout: int

    @property
    def _names(self) -> tuple[str, ...]:
        return _model.STATIC_PODS[self.part]

    @property
    def _manifests(self) -> list[str]:
        return [f"{MANIFESTS}/{name}.yaml" for name in self._names]

    def is_listening(self) -> bool:
        return any(port == self.port for _address, port in _network.list_listeners("tcp"))

    def _find_pids(self) -> dict[str, int]:
        """Return the PID of each running pod. They are found by name, because other pods may run the same binaries."""
        all_pids = {container.name: container.pid for container in _containers.list_running()}
        pids = {}
        for name in self._names:
            container_name = f"kube-system/{name}-{self.node}/{name}"
            if container_name in all_pids:
                pids[name] = all_pids[container_name]
        return pids

    def plan_stop(self) -> Iterator[_model.AdoptionStep]:
        """Move the manifests away, and wait until kubelet has stopped the pods."""
        present = [path for path in self._manifests if os.path.lexists(path)]
        for path in present:
            yield _model.make_step(f"move {path} to {_copies.DIRECTORY}", _move_away, path)
        if present or self._find_pids():
            yield _model.make_step(f"wait for the end of {', '.join(self._names)}", self._wait_for_end)

    def _wait_for_end(self) -> None:
        is_port_closed = _host.wait_until(lambda: not self.is_listening(), timeout=self.timeout, poll=POLL_SECONDS)
        if is_port_closed:
            if not _host.wait_until(self._have_ended, timeout=IN_FLIGHT_SECONDS, poll=POLL_SECONDS):
                # kubeadm's API server would wait for its watches until it is killed, and this node could become
                # NotReady meanwhile.
                with contextlib.suppress(KeyError, ProcessLookupError):
                    os.kill(self._find_pids()["kube-apiserver"], signal.SIGKILL)
            if _host.wait_until(self._have_ended, timeout=self.timeout, poll=POLL_SECONDS):
                return
        remaining = ", ".join(self._find_pids()) or f"the program on port {self.port}"
        raise _host.HostError(
            f"kubelet has not stopped {remaining} within {self.timeout} s (adopt_timeout). "
            "See 'journalctl --unit kubelet'."
        )

    def _have_ended(self) -> bool:
        return not self._find_pids()

    def refuse_lost_manifests(self) -> None:
        """Fail if a pod could not be started again."""
        lost = [path for path in self._manifests if not (os.path.lexists(path) or _copies.exists(path))]
        if lost:
            raise _host.HostError(
                f"Nothing was stopped, because {_copies.DIRECTORY}{lost[0]} is missing. Restore it from a backup."
            )

    def plan_start(self) -> Iterator[_model.AdoptionStep]:
        """Put the manifests back, and wait until kubelet has started the pods."""
        missing = [path for path in reversed(self._manifests) if not os.path.lexists(path)]
        yield from _copies.plan_restore(missing)
        if missing or not self._have_started():
            yield _model.make_step(f"wait for the start of {', '.join(self._names)}", self._wait_for_start)

    def _have_started(self) -> bool:
        return self.is_listening() and len(self._find_pids()) == len(self._names)

    def _wait_for_start(self) -> None:
        if not _host.wait_until(self._have_started, timeout=self.timeout, poll=POLL_SECONDS):
            raise _host.HostError(
                f"kubelet has not started all of {', '.join(self._names)} within {self.timeout} s (adopt_timeout). "
                "See 'journalctl --unit kubelet' and /var/log/pods."
            )


def _move_away(path: str) -> None:
    _copies.save(path)
    _files.remove_file(path)
    # After a power loss, a manifest must not come back beside the unit.
    _files.sync_directory(MANIFESTS)


def plan_data_owner(directory: str, user: str) -> Iterator[_model.AdoptionStep]:
    """Make a user the owner of all files in a data directory."""
    if not _users.user_exists(user) or _has_other_owners(directory, user):
        yield _model.make_step(f"give {directory} to the user {user}", _change_owner, directory, user)


def _has_other_owners(directory: str, user: str) -> bool:
    completed = _host.run(["find", "-H", directory, "-not", "-user", user, "-print", "-quit"], check=False)
    return bool(completed.out)


def _change_owner(directory: str, user: str) -> None:
    _users.make_system_user(user)
    _host.run(["chown", "--recursive", "--no-dereference", f"{user}:{user}", os.path.realpath(directory)])
