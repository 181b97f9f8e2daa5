#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_data
short_description: Internal. Read the data of an etcd member, which needs no quorum
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads how far the write-ahead log of the member on this host goes. The member may run or not.
  - Can also make a snapshot with all entries of this log, from a copy of the data. If the log is damaged, the snapshot has only the database.
  - The action plugin keeps the result and the snapshot on the control node until the run ends, for the step C(etcd_survivors).
  - The module leaves the host as it was, so it does the same in check mode.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
options:
  directories:
    description:
      - Directories that may have the data or the write-ahead log. The first one with data counts.
    type: list
    elements: path
    required: true
  etcdutl:
    description:
      - Path of the C(etcdutl) binary on the host. C(etcd) has to be beside its target.
    type: path
    default: etcdutl
  has_quorum:
    description:
      - Whether the member has a quorum. Its files change all the time then, so the member itself is asked for the snapshot.
    type: bool
    default: false
  log_directory:
    description:
      - Directory that has the directory C(wal), if the write-ahead log is not with the data.
    type: path
  path:
    description:
      - Where the snapshot is written. It gets the owner of its directory. The action plugin sets this.
    type: path
  snapshot:
    description:
      - Whether to make a snapshot.
    type: bool
    default: false
  timeout:
    description:
      - Seconds for each step.
    type: float
    default: 600
  work_directory:
    description:
      - Directory for the copy. It is deleted with all that it contains.
    type: path
    default: /var/lib/quorate/etcd-copy
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import contextlib
import hashlib
import os
import re
import shutil
from collections.abc import Iterator
from typing import Any

from ..module_utils import _failure_cause, _module
from ..module_utils._etcd import _client, _data_copy, _log_end, _model, _observe, _snapshot_plan
from ..module_utils._host import _files, _host

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "directories": {"type": "list", "elements": "path", "required": True},
    "etcdutl": {"type": "path", "default": "etcdutl"},
    "has_quorum": {"type": "bool", "default": False},
    "log_directory": {"type": "path"},
    "path": {"type": "path"},
    "snapshot": {"type": "bool", "default": False},
    "timeout": {"type": "float", "default": 600},
    "work_directory": {"type": "path", "default": "/var/lib/quorate/etcd-copy"},
}

ERRORS = (_model.EtcdError, _snapshot_plan.SnapshotError, _host.HostError, OSError)


class EtcdData:
    """The data of the member on this host. C(facts) has what is known about it so far."""

    def __init__(self, params: dict[str, Any], files: _data_copy.MemberFiles) -> None:
        self._params = params
        self._files = files
        self._timeout: float = params["timeout"]
        self.facts: dict[str, Any] = {}

    def read_log(self) -> None:
        member, cluster = _observe.read_hex_ids(self._files.log)
        record = _files.read_json(f"{self._files.member}/{_snapshot_plan.RECORD_FILE}") or {}
        self.facts.update(cluster=cluster or "", member=member or "", replaces=record.get("replaces", {}))
        with self._noting_damage():
            position = _data_copy.read_log_end(self._files.log).position
            self.facts.update(term=position.term, index=position.entry)

    def save_snapshot(self) -> None:
        with self._in_work_directory(), self._noting_damage():
            database = self._ask_member() if self._params["has_quorum"] else self._copy_data()
            size = self._verify(database)
            self.facts["sha256"] = _write_snapshot(database, size=size, path=self._params["path"])

    @contextlib.contextmanager
    def _noting_damage(self) -> Iterator[None]:
        try:
            yield
        except _log_end.DamageError as error:
            self.facts["damage"] = str(error)

    @contextlib.contextmanager
    def _in_work_directory(self) -> Iterator[None]:
        directory = self._params["work_directory"]
        # The module of a killed run may still work there.
        with _files.hold_lock("etcd-data", timeout=self._timeout):
            shutil.rmtree(directory, ignore_errors=True)
            _check_space(os.path.dirname(directory), size=self._files.count_bytes())
            _files.make_directory(directory, mode="0700")
            os.chdir(directory)
            try:
                yield
            finally:
                os.chdir("/")
                shutil.rmtree(directory)

    def _ask_member(self) -> str:
        client = _client.EtcdClient(_client.EtcdConnection.from_params(self._params))
        client.run_etcdctl(["snapshot", "save", "db"], endpoints=[self._params["endpoint"]], timeout=self._timeout)
        return "db"

    def _copy_data(self) -> str:
        etcd = _data_copy.find_etcd(self._params["etcdutl"])
        if not etcd:
            raise _host.HostError("This host lacks the binaries etcd and etcdutl. Copy them to /usr/local/bin.")
        _data_copy.copy_database(self._files)
        try:
            _data_copy.apply_log(self._files, etcd=etcd, timeout=self._timeout)
        except _log_end.DamageError as error:
            self.facts["damage"] = str(error)
            # The database may be intact, but etcd may have changed the first copy.
            _data_copy.copy_database(self._files)
        return _data_copy.DATABASE

    def _verify(self, database: str) -> int:
        """Let etcdutl check all pages of a database. Return the size of the part that is in use."""
        command = [self._params["etcdutl"], "snapshot", "status", database, "--write-out=json"]
        result = _host.run(command, timeout=self._timeout, check=False)
        if result.code == 0:
            return _snapshot_plan.parse_info(result.out).size
        causes = _failure_cause.find_causes(result.err.splitlines()) or [f"exit code {result.code}"]
        if result.code < 0 or re.search(_failure_cause.HOST_ERROR_PATTERN, result.err):
            raise _host.HostError(f"etcdutl has failed: {causes[0]}")
        raise _log_end.DamageError(causes[0])


def _check_space(directory: str, *, size: int) -> None:
    needed = size + _snapshot_plan.SPARE_BYTES
    free = _files.get_free_bytes(directory)
    if free < needed:
        raise _host.HostError(f"{directory} has {free >> 20} MiB left, and a copy needs {needed >> 20} MiB.")


def _write_snapshot(database: str, *, size: int, path: str) -> str:
    """Write the database and its checksum, as etcdctl does. Return the SHA-256 of the whole file."""
    directory = os.path.dirname(path)
    _check_space(directory, size=size)
    owner = os.stat(directory)
    digest = hashlib.sha256()
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600), "wb") as file:
        for block in _files.read_blocks(database, length=size):
            file.write(block)
            digest.update(block)
        file.write(digest.digest())
        os.fchown(file.fileno(), owner.st_uid, owner.st_gid)
    digest.update(digest.digest())
    return digest.hexdigest()


def read(params: dict[str, Any]) -> dict[str, Any]:
    files = _data_copy.find_files(params["directories"], log_directory=params["log_directory"])
    if not files:
        return {}
    data = EtcdData(params, files)
    try:
        data.read_log()
        if params["snapshot"]:
            data.save_snapshot()
    except ERRORS as error:
        # Only the control node knows whether the run can do without this member.
        return {**data.facts, "problem": str(error)}
    return data.facts


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("snapshot", True, ["path"])]
    )
    with module.failing_on(*ERRORS, prefix="The etcd data cannot be read"):
        member = read(module.params)
    module.exit_json(changed=False, member=member)


if __name__ == "__main__":
    main()
