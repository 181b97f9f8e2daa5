#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_drill
short_description: Internal. Restore a snapshot into a throwaway etcd, and read from it
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The part of the step C(drill) that runs on an etcd node.
  - The throwaway etcd has a private directory and a token of its own. It listens only on Unix sockets in this directory.
  - It runs on one core, with a low priority for CPU and I/O. If memory runs out, the kernel ends it first. It also ends with the module.
  - No value leaves the host, only digests.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
attributes:
  idempotent:
    support: full
    details:
      - A drill leaves the host as it was. It reports a change only if it removes what an earlier drill has left.
options:
  abandoned_after:
    description:
      - With O(state=prepared), a process stays on the host until O(directory) is gone.
      - It deletes the directory if no drill runs, and the snapshot has not grown for this many seconds.
    type: float
    default: 300
  directory:
    description:
      - Directory of the drill. It is deleted with all that it contains.
    type: path
    default: /var/lib/quorate/drill
  etcdutl:
    description:
      - Path of the C(etcdutl) binary on the host. If it is a link, C(etcd) has to be beside its target, and otherwise beside itself.
    type: path
    default: etcdutl
  names:
    description:
      - With O(state=drilled), the etcd keys whose values are read.
    type: list
    elements: str
    default: []
  sha256:
    description:
      - With O(state=drilled), the SHA-256 that the snapshot must have.
    type: str
  size:
    description:
      - With O(state=prepared), the size of the snapshot in bytes.
    type: int
  state:
    description:
      - With V(prepared), the host has room for a drill, and O(directory) has only an empty file C(snapshot.db). Write the snapshot into this file.
      - With V(drilled), this snapshot is restored and read. Then O(directory) is deleted, also after a failure.
      - With V(absent), O(directory) is only deleted.
    type: str
    choices: [prepared, drilled, absent]
    required: true
  timeout:
    description:
      - Seconds for each step, such as restoring the snapshot, or starting etcd.
    type: float
    default: 600
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import base64
import contextlib
import hashlib
import json
import os
import secrets
import shutil
import signal
import time
from collections.abc import Iterator
from subprocess import Popen
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._etcd import _client, _data_copy, _drill_plan, _model, _snapshot_plan
from ..module_utils._etcd._snapshot_plan import SnapshotError
from ..module_utils._host import _files, _host, _throwaway

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "abandoned_after": {"type": "float", "default": 300},
    "directory": {"type": "path", "default": _drill_plan.DIRECTORY},
    "etcdutl": {"type": "path", "default": "etcdutl"},
    "names": {"type": "list", "elements": "str", "default": []},
    "sha256": {"type": "str"},
    "size": {"type": "int"},
    "state": {"type": "str", "choices": ["prepared", "drilled", "absent"], "required": True},
    "timeout": {"type": "float", "default": 600},
}

KUBERNETES_PREFIX = "/registry/"
NICENESS = 10
MEMORY_TARGET = "64MiB"
"""etcd copies each value while it builds its index. Near this size, Go frees the copies at once. The index may exceed it."""


class DrillDirectory:
    """The directory of the drill. A process that works in it holds its lock."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.snapshot = os.path.join(path, _drill_plan.SNAPSHOT_FILE)

    def count_used_bytes(self) -> int:
        total = 0
        for directory, _subdirectories, names in os.walk(self.path):
            for name in names:
                total += os.lstat(os.path.join(directory, name)).st_size
        return total

    def create(self) -> None:
        _files.make_directory(self.path, mode="0700")
        _files.write_file(self.snapshot, b"", mode="0600")

    def remove(self, *, timeout: float) -> None:
        """Delete the directory. The drill of a killed run may still work in it, and then deletes it itself."""
        with contextlib.suppress(FileNotFoundError), self.lock_and_remove(timeout=timeout):
            pass

    @contextlib.contextmanager
    def lock_and_remove(self, *, timeout: float) -> Iterator[None]:
        """Hold the lock, and delete the directory at the end."""
        handle = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            if not _host.wait_until(lambda: _files.try_lock(handle), timeout=timeout):
                raise _host.HostError(f"Another drill still works in {self.path}. Run again when it has ended.")
            try:
                yield
            finally:
                still_exists = os.fstat(handle).st_nlink > 0
                if still_exists:
                    shutil.rmtree(self.path)
        finally:
            os.close(handle)

    def remove_when_abandoned(self, *, after: float) -> None:
        """Start a background process that deletes the directory if the snapshot stops growing for some seconds.

        No module follows to clean up if the run is killed or the connection is lost.
        """
        if os.fork():
            return
        try:
            _detach_from_ansible()
            self._watch_upload(max_idle_seconds=after)
        finally:
            # Never return into the module.
            os._exit(0)

    def _watch_upload(self, *, max_idle_seconds: float) -> None:
        last_size = -1
        last_change = 0.0
        while True:
            # This raises an error once the directory is gone, which ends the process.
            size = os.path.getsize(self.snapshot)
            if size != last_size:
                last_size = size
                last_change = time.monotonic()
            elif time.monotonic() - last_change > max_idle_seconds:
                with contextlib.suppress(_host.HostError):
                    self.remove(timeout=0)
            time.sleep(_host.POLL_SECONDS)


class ThrowawayEtcd:
    """An etcd in the working directory of this process."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._timeout: float = params["timeout"]

    def find_binary(self) -> str:
        """Return the path of the etcd beside etcdutl, which has the same version. Raise an error if there is none."""
        etcd = _data_copy.find_etcd(self._params["etcdutl"])
        if etcd:
            return etcd
        raise _host.HostError("This host lacks the etcd binaries. Run site, or choose another member with --limit.")

    def restore(self) -> int:
        """Restore the snapshot as the playbook restore does. Return the revision that it then has."""
        if _files.hash_file(_drill_plan.SNAPSHOT_FILE) != self._params["sha256"]:
            raise SnapshotError("The snapshot was damaged on its way to this host. Run again.")
        saved = self._read_info(_drill_plan.SNAPSHOT_FILE)
        problem = _snapshot_plan.find_version_problem(
            "The snapshot", storage_version=saved.version, binary_version=self._run_etcdutl("version")
        )
        if problem:
            raise SnapshotError(problem)
        self._run_etcdutl(*_drill_plan.build_restore_arguments(token=f"drill-{secrets.token_hex(8)}"))
        restored = self._read_info(f"{_drill_plan.DATA_DIRECTORY}/member/snap/db")
        _snapshot_plan.check_restored(restored, saved)
        return restored.revision

    def _read_info(self, path: str) -> _snapshot_plan.SnapshotInfo:
        return _snapshot_plan.parse_info(self._run_etcdutl("snapshot", "status", path, "--write-out=json"))

    def _run_etcdutl(self, *arguments: str) -> str:
        result = _host.run([self._params["etcdutl"], *arguments], timeout=self._timeout, check=False)
        if result.code != 0:
            raise SnapshotError(f"'etcdutl {' '.join(arguments[:2])}' failed: {_model.extract_error(result.err)}.")
        return result.out

    def read(self, revision: int) -> dict[str, Any]:
        """Start etcd, count its objects, and hash the requested values.

        All are read at the revision of the restore, because later ones lack the keys whose leases expire.
        """
        at_revision = f"--rev={revision}"
        with _throwaway.run_server(self._build_command(), log_file=_drill_plan.LOG_FILE) as server:
            listing = self._get(server, KUBERNETES_PREFIX, at_revision, "--prefix", "--keys-only", "--limit=1")
            answers = {name: self._get(server, name, at_revision) for name in self._params["names"]}

        digests = {}
        for name, answer in answers.items():
            if answer.get("kvs"):
                value = base64.b64decode(answer["kvs"][0].get("value", ""))
                digests[name] = hashlib.sha256(value).hexdigest()
        return {"objects": listing.get("count", 0), "digests": digests}

    def _build_command(self) -> list[str]:
        params = self._params
        arguments = _drill_plan.build_server_arguments(
            ca=params["ca"], certificate=params["certificate"], key=params["key"]
        )
        return [self.find_binary(), *arguments]

    def _get(self, server: Popen[bytes], name: str, *options: str) -> dict[str, Any]:
        """Run C(etcdctl get), and retry until etcd has started."""
        client = _client.EtcdClient(_client.EtcdConnection.from_params(self._params))
        deadline = time.monotonic() + self._timeout
        # The certificate cannot name a socket. Only root can create one in this directory.
        arguments = ["get", name, *options, "--insecure-skip-tls-verify"]
        while True:
            try:
                return dict(json.loads(client.run_etcdctl(arguments, endpoints=[_drill_plan.CLIENT_URL])))
            except _model.EtcdError as error:
                if server.poll() is not None:
                    log = _files.read_text(_drill_plan.LOG_FILE)
                    raise _model.EtcdError(
                        f"etcd has ended with exit code {server.returncode}: {_model.extract_error(log)}."
                    ) from None
                if not _model.is_transient(str(error)):
                    raise
                if time.monotonic() > deadline:
                    raise _model.EtcdError(f"{error} It was tried for {self._timeout:g} s (drill_timeout).") from None
            time.sleep(_client.POLL_SECONDS)


def _detach_from_ansible() -> None:
    os.setsid()
    os.chdir("/")
    # Ansible waits until nothing holds the output of the module open.
    for descriptor in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            os.close(int(descriptor))


def _interrupt(number: int, _frame: object) -> None:
    raise _host.HostError(f"It was interrupted by {signal.Signals(number).name}.")


def _isolate_process() -> None:
    """Keep this process and its children from disturbing the member of the host."""
    environment = _drill_plan.build_environment(os.environ)
    os.environ.clear()
    os.environ.update(environment, GOMEMLIMIT=MEMORY_TARGET)
    os.nice(NICENESS)
    _host.run(["ionice", "-c", "3", "-p", str(os.getpid())])
    _throwaway.raise_oom_score()


def run_drill(directory: DrillDirectory, params: dict[str, Any]) -> dict[str, Any]:
    """Restore the uploaded snapshot into a throwaway etcd, read it, and delete the directory."""
    if not os.path.exists(directory.snapshot):
        raise SnapshotError(f"{directory.snapshot} is gone, because nothing was sent for too long. Run again.")
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, _interrupt)
    with directory.lock_and_remove(timeout=params["timeout"]):
        _isolate_process()
        os.chdir(directory.path)
        try:
            etcd = ThrowawayEtcd(params)
            revision = etcd.restore()
            return etcd.read(revision)
        finally:
            os.chdir("/")


def prepare(directory: DrillDirectory, params: dict[str, Any], *, apply: bool) -> None:
    """Check that this host has the binaries and the disk space, and create the empty file for the upload."""
    ThrowawayEtcd(params).find_binary()
    free = _files.get_free_bytes(directory.path) + directory.count_used_bytes()
    problem = _drill_plan.find_space_problem(os.path.dirname(directory.path), size=params["size"], free=free)
    if problem:
        raise SnapshotError(problem)
    if apply:
        directory.create()
        directory.remove_when_abandoned(after=params["abandoned_after"])


def run(params: dict[str, Any], *, apply: bool) -> dict[str, Any]:
    directory = DrillDirectory(params["directory"])
    if params["state"] == "drilled":
        content = run_drill(directory, params) if apply else {}
        return {"changed": False, **content}

    plan = []
    if os.path.exists(directory.path):
        plan.append(f"remove what an earlier drill has left in {directory.path}")
    if apply:
        directory.remove(timeout=params["timeout"])
    if params["state"] == "prepared":
        prepare(directory, params, apply=apply)
    return {"changed": bool(plan), "diff": _diff.format_plan(plan)}


def main() -> None:
    required_if = [("state", "prepared", ["size"]), ("state", "drilled", ["sha256"])]
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=required_if)
    with module.failing_on(_model.EtcdError, SnapshotError, _host.HostError, OSError):
        result = run(module.params, apply=not module.check_mode)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
