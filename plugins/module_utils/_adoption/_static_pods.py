# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stops and starts the static pods of kubeadm, and hands the etcd data from one user to the other."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import signal
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _containers, _copies, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import MANIFESTS
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _network, _users

POLL_SECONDS = 0.25
IN_FLIGHT_SECONDS = 3


@dataclasses.dataclass(frozen=True)
class StaticPods:
    """Those of one part of a master. C(port) is the one for its clients."""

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

    def listens(self) -> bool:
        return any(port == self.port for _address, port in _network.listeners("tcp"))

    def _running(self) -> dict[str, int]:
        """By the name of the pod, because other pods may run the same binaries."""
        found = {one.name: one.pid for one in _containers.running()}
        return {name: found[key] for name in self._names if (key := f"kube-system/{name}-{self.node}/{name}") in found}

    def stop(self) -> Iterator[_model.Step]:
        present = list(filter(os.path.lexists, self._manifests))
        yield from (_model.step(f"move {path} to {_copies.DIRECTORY}", _move_away, path) for path in present)
        if present or self._running():
            yield _model.step(f"wait for the end of {', '.join(self._names)}", self._await_end)

    def _await_end(self) -> None:
        closed = _host.wait_until(lambda: not self.listens(), timeout=self.timeout, poll=POLL_SECONDS)
        if closed and not _host.wait_until(lambda: not self._running(), timeout=IN_FLIGHT_SECONDS, poll=POLL_SECONDS):
            # kubeadm's API server would wait for its watches until it is killed, and this node could become NotReady meanwhile.
            with contextlib.suppress(KeyError, ProcessLookupError):
                os.kill(self._running()["kube-apiserver"], signal.SIGKILL)
        if not (closed and _host.wait_until(lambda: not self._running(), timeout=self.timeout, poll=POLL_SECONDS)):
            left = ", ".join(self._running()) or f"the program on port {self.port}"
            raise _host.HostError(
                f"kubelet has not stopped {left} within {self.timeout} s (adopt_timeout). See 'journalctl --unit kubelet'."
            )

    def refuse_lost_manifests(self) -> None:
        if lost := [path for path in self._manifests if not (os.path.lexists(path) or _copies.exists(path))]:
            raise _host.HostError(
                f"Nothing was stopped, because {_copies.DIRECTORY}{lost[0]} is missing. Bring it back from a backup."
            )

    def start(self) -> Iterator[_model.Step]:
        missing = [path for path in reversed(self._manifests) if not os.path.lexists(path)]
        yield from _copies.undo(missing)
        if missing or not self._have_started():
            yield _model.step(f"wait for the start of {', '.join(self._names)}", self._await_start)

    def _have_started(self) -> bool:
        return self.listens() and len(self._running()) == len(self._names)

    def _await_start(self) -> None:
        if not _host.wait_until(self._have_started, timeout=self.timeout, poll=POLL_SECONDS):
            raise _host.HostError(
                f"kubelet has not started all of {', '.join(self._names)} within {self.timeout} s (adopt_timeout). "
                "See 'journalctl --unit kubelet' and /var/log/pods."
            )


def _move_away(path: str) -> None:
    _copies.keep(path)
    _files.remove_file(path)
    # After a power loss, a manifest must not come back beside the unit.
    _files.sync_directory(MANIFESTS)


def hand_over(directory: str, user: str) -> Iterator[_model.Step]:
    """Give the data to a user."""
    if not _users.user_exists(user) or _has_others(directory, user):
        yield _model.step(f"give {directory} to the user {user}", _change_owner, directory, user)


def _has_others(directory: str, user: str) -> bool:
    return bool(_host.run(["find", "-H", directory, "-not", "-user", user, "-print", "-quit"], check=False).out)


def _change_owner(directory: str, user: str) -> None:
    _users.make_system_user(user)
    _host.run(["chown", "--recursive", "--no-dereference", f"{user}:{user}", os.path.realpath(directory)])
