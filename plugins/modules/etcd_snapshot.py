#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Save, verify and restore etcd snapshots
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Saves a snapshot of a healthy member, verifies a snapshot, or restores one to the data directory of this host.
  - The member on this host is preferred. A member with the alarm C(CORRUPT) is never used.
  - A snapshot is verified by its checksum and by C(etcdutl) before it gets its name, and again before it is restored.
  - A snapshot contains all Secrets of the cluster. Only C(root) can read its file.
  - A restore writes to a new directory and checks it before it replaces the data. The old data is backed up, never deleted.
  - A restore increases the revision and marks the old revisions as compacted. So watchers notice that they have to list again.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._etcd
attributes:
  idempotent:
    support: full
    details:
      - With O(state=present), an existing valid snapshot is kept. Use the time as its name.
      - With O(state=restored), the same snapshot is restored only once for each O(token).
options:
  data_directory:
    description:
      - etcd data directory on this host. With O(state=restored) and O(state=present), the default is C(/var/lib/etcd).
      - With O(state=present), a snapshot on the same disk leaves room for etcd. It never takes a disk below the eviction thresholds of kubelet.
      - With O(state=verified), the module also checks that this directory has room for a restore. So you know it before you stop anything.
    type: path
  destination:
    description:
      - Directory on the control node that the saved snapshot is copied to. Only the owner can read it. Without it, the snapshot stays on the host.
      - The copy has the file name of O(path). It gets this name after it was verified.
    type: path
  destination_keep:
    description:
      - How many snapshots to keep in O(destination), as O(keep) does on the host.
    type: int
    default: 0
  etcdutl:
    description:
      - Path of the C(etcdutl) binary on the host.
    type: path
    default: etcdutl
  group:
    description:
      - Group of the restored data.
    type: str
    default: etcd
  initial_cluster:
    description:
      - Names and peer URLs of all members of the restored cluster, the same on all members. Needed with O(state=restored).
    type: str
  keep:
    description:
      - With O(state=present), how many snapshots to keep in the directory of O(path). Older ones are deleted after the new one was verified.
      - If the disk is short of space, the oldest are deleted first, but never the newest intact one.
      - Only files that are named after a time in UTC are deleted, such as C(20261121T120000Z.db). V(0) keeps all.
    type: int
    default: 0
  log_directory:
    description:
      - With O(state=restored), the directory that gets the directory C(wal), if the write-ahead log is not with the data.
    type: path
  minimum_revision:
    description:
      - With O(state=restored), the revision is increased by a billion, and at least to this one. It must be the same on all members.
    type: int
    default: 0
  name:
    description:
      - Name of the member on this host. Needed with O(state=restored).
    type: str
  owner:
    description:
      - Owner of the restored data.
    type: str
    default: etcd
  path:
    description:
      - File of the snapshot on the host.
    type: path
    required: true
  peer_urls:
    description:
      - Peer URLs of the member on this host. Needed with O(state=restored).
    type: list
    elements: str
    default: []
  readable_copy:
    description:
      - Path for a second copy of the snapshot. It gets the owner of its directory.
      - The action plugin sets this if it does not log in as C(root), and deletes the copy afterwards.
    type: path
  replaces:
    description:
      - Internal. With O(state=restored), the term and index up to which the snapshot replaces the data of each former cluster, by its ID.
    type: dict
    default: {}
  state:
    description:
      - With V(present), there is a valid snapshot at O(path).
      - With V(verified), the snapshot at O(path) is only checked.
      - With V(restored), the data directory contains the snapshot. etcd must be stopped. Stop all API servers first, and restore the same file on
        all members.
      - With V(set_aside), O(path) is a directory. Its snapshots move to its subdirectory C(former-TIME), where nothing deletes them.
      - Internal. With V(listed), O(path) is a directory. The run notes its newest snapshot, and only warns if the host does not answer.
    type: str
    choices: [present, verified, restored, set_aside, listed]
    default: present
  timeout:
    description:
      - Seconds for saving or restoring.
    type: float
    default: 600
  token:
    description:
      - Token of the restored cluster. Use the same on all members, and a new one for each restore. Needed with O(state=restored).
    type: str
  unit:
    description:
      - The etcd systemd unit on this host. With O(state=restored), it must be stopped. Empty if there is none.
    type: str
    default: etcd.service
  wanted:
    description:
      - Internal. With O(state=listed), the value of C(restore_snapshot). If it names a snapshot of this member, the run fetches it.
    type: str
"""

EXAMPLES = r"""
- name: Save a snapshot
  quorate.kubernetes.etcd_snapshot:
    path: /var/lib/quorate/snapshots/20261121T120000Z.db

- name: Check that it is intact
  quorate.kubernetes.etcd_snapshot:
    path: /var/lib/quorate/snapshots/20261121T120000Z.db
    state: verified
"""

RETURN = r"""
path:
  description: File of the snapshot.
  returned: always
  type: str
snapshot:
  description:
    - Contents of the snapshot, and the SHA-256 of its file. Compare it to check that all members restore the same file.
  returned: when there is one
  type: dict
  sample: {revision: 4711, keys: 1234, size: 20971520, version: 3.7.0, hash: 3099880325, sha256: 9f86d0...}
newest:
  description: Internal. File name of the newest snapshot; empty if there is none.
  returned: with O(state=listed)
  type: str
removed:
  description: Names of the older snapshots that were deleted.
  returned: with O(state=present)
  type: list
  elements: str
fetched:
  description: The path of the snapshot on the control node, and the names of the older ones that were deleted there.
  returned: with O(destination), outside check mode
  type: dict
  sample: {path: /home/ops/production/snapshots/20261121T120000Z.db, removed: []}
data_moved_to:
  description: Where the old data was backed up.
  returned: when data was backed up
  type: str
"""

import os
import shutil
from typing import Any, Optional

from ..module_utils import _disk_space, _module, _timestamp
from ..module_utils._etcd import _client, _log, _model, _snapshot_plan
from ..module_utils._host import _files, _host, _units

# With this file of the former cluster, upload_snapshot.py would delete its uploads.
FIRST_UPLOAD_FILE = ".first-upload"

OUTCOMES = {
    "present": "saved",
    "verified": "verified",
    "restored": "restored",
    "set_aside": "set aside",
    "listed": "read",
}
ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "data_directory": {"type": "path"},
    # These two are for the action plugin.
    "destination": {"type": "path"},
    "destination_keep": {"type": "int", "default": 0},
    "etcdutl": {"type": "path", "default": "etcdutl"},
    "group": {"type": "str", "default": "etcd"},
    "initial_cluster": {"type": "str"},
    "keep": {"type": "int", "default": 0},
    "log_directory": {"type": "path"},
    "minimum_revision": {"type": "int", "default": 0},
    "name": {"type": "str"},
    "owner": {"type": "str", "default": "etcd"},
    "path": {"type": "path", "required": True},
    "peer_urls": {"type": "list", "elements": "str", "default": []},
    "readable_copy": {"type": "path"},
    "replaces": {"type": "dict", "default": {}},
    "state": {
        "type": "str",
        "choices": ["present", "verified", "restored", "set_aside", "listed"],
        "default": "present",
    },
    "timeout": {"type": "float", "default": 600},
    "token": {"type": "str", "no_log": False},
    "unit": {"type": "str", "default": "etcd.service"},
    # For the action plugin.
    "wanted": {"type": "str"},
}


class EtcdSnapshot:
    """A snapshot in a file of this host."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self.path: str = params["path"]
        self.data_directory: str = params["data_directory"] or _model.DATA_DIRECTORY
        self.facts: Optional[dict[str, Any]] = None
        self.moved_to: Optional[str] = None
        self.newest = ""
        self.removed: list[str] = []

    # --- verified ---

    def verify(self, path: str) -> dict[str, Any]:
        """Check a snapshot and return its properties. Raise an error if it is not valid."""
        if not os.path.isfile(path):
            raise _snapshot_plan.SnapshotError(f"There is no snapshot {path} on this host.")
        size = os.path.getsize(path)
        # Check the digest before etcdutl runs. etcdutl can accept a truncated database.
        digests = _read_digests(path, size) if _snapshot_plan.has_digest(size) else None
        problem = _snapshot_plan.find_file_problem(path, digests)
        if problem or digests is None:
            raise _snapshot_plan.SnapshotError(problem)
        info = self._read_info(path)
        return {
            "revision": info.revision,
            "keys": info.keys,
            "size": info.size,
            "version": info.version,
            "hash": info.digest,
            "sha256": digests.whole,
        }

    def check_version(self) -> None:
        """Raise an error if a later minor version of etcd wrote the snapshot than this host has."""
        storage_version = (self.facts or {}).get("version", "")
        binary_version = _host.run([self._params["etcdutl"], "version"], timeout=self._params["timeout"]).out
        problem = _snapshot_plan.find_version_problem(
            self.path, storage_version=storage_version, binary_version=binary_version
        )
        if problem:
            raise _snapshot_plan.SnapshotError(problem)

    def _read_info(self, path: str) -> _snapshot_plan.SnapshotInfo:
        result = _host.run(
            [self._params["etcdutl"], "snapshot", "status", path, "--write-out=json"],
            timeout=self._params["timeout"],
            check=False,
        )
        if result.code != 0:
            raise _snapshot_plan.SnapshotError(f"{path} is not a valid snapshot: {_model.extract_error(result.err)}.")
        return _snapshot_plan.parse_info(result.out)

    # --- present ---

    def is_present(self) -> bool:
        """Return whether there is a valid snapshot. An invalid one is an error, and stays for inspection."""
        if not os.path.exists(self.path):
            return False
        self.facts = self.verify(self.path)
        return True

    def save(self) -> None:
        """Save a snapshot under a temporary name, and rename it once it is verified. Prefer the member of this host."""
        client = _client.EtcdClient(_client.EtcdConnection.from_params(self._params))
        cluster = client.read_cluster()
        # The first endpoint is that of the member on this host.
        statuses = client.read_statuses([client.find_quorum_endpoint()])
        preferred_id = next((status.identity for status in statuses.values()), None)
        source = _snapshot_plan.choose_source_member(cluster, preferred=preferred_id)

        directory = os.path.dirname(self.path)
        status = cluster.get_health(source).status
        self._make_room(directory, size=status.size if status else 0)

        temporary_path = f"{self.path}.new"
        try:
            client.run_etcdctl(
                ["snapshot", "save", temporary_path], endpoints=source.clients[:1], timeout=self._params["timeout"]
            )
            _files.set_attributes(temporary_path, mode="0600", owner="root", group="root")
            self.facts = self.verify(temporary_path)
            _files.rename_file(temporary_path, self.path)
        finally:
            _files.remove_file(temporary_path)
            _files.remove_file(f"{temporary_path}.part")
        _files.sync_directory(directory)
        self._remove_expired(directory)

    def _make_room(self, directory: str, *, size: int) -> None:
        if not os.path.isdir(directory):
            _files.make_directory(directory, mode="0700")
        # What killed runs have left. No later run has the same name.
        for pattern in ("*Z.db.new", "*Z.db.new.part"):
            _files.remove_old_files(directory, pattern, seconds=self._params["timeout"])
        self.removed = _disk_space.make_room_for_snapshot(
            directory, size=size, data_directory=self.data_directory, may_delete=self._params["keep"] > 0
        )

    def _remove_expired(self, directory: str) -> None:
        new_name = os.path.basename(self.path)
        for name in _snapshot_plan.list_expired(os.listdir(directory), self._params["keep"], new=new_name):
            _files.remove_file(os.path.join(directory, name))
            self.removed.append(name)

    def copy_for_login(self, target: str) -> None:
        """Copy the snapshot for the user that Ansible logs in as. That user owns the directory of the copy."""
        directory = os.path.dirname(target)
        size = os.path.getsize(self.path)
        free = _files.get_free_bytes(directory)
        if free < size:
            raise _snapshot_plan.SnapshotError(
                f"{directory} has {free >> 20} MiB left for the copy that is sent to the control "
                f"node, which needs {size >> 20} MiB. Make room, or set ansible_remote_tmp to a directory with more."
            )
        owner = os.stat(directory)
        descriptor = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600)
        with open(descriptor, "wb") as copy:
            for block in _files.read_blocks(self.path, length=size):
                copy.write(block)
            os.fchown(copy.fileno(), owner.st_uid, owner.st_gid)

    # --- restored ---

    def plan_restore(self) -> _snapshot_plan.RestoreRecord:
        """Check the snapshot and the arguments. Return the record that identifies this restore."""
        self.facts = self.verify(self.path)
        self.check_version()
        record = _snapshot_plan.RestoreRecord(
            name=self._params["name"],
            initial_cluster=self._params["initial_cluster"],
            token=self._params["token"],
            peer_urls=",".join(self._params["peer_urls"]),
            sha256=self.facts["sha256"],
        )
        _snapshot_plan.check_member(record)
        return record

    def is_restored(self, record: _snapshot_plan.RestoreRecord) -> bool:
        stored_record = _files.read_json(os.path.join(self.data_directory, "member", _snapshot_plan.RECORD_FILE))
        has_staged_log = os.path.exists(os.path.join(self.data_directory, "member", _snapshot_plan.STAGED_LOG))
        return _snapshot_plan.is_restored(stored_record, record) and not has_staged_log

    def restore(self, record: _snapshot_plan.RestoreRecord) -> None:
        """Restore into a staging directory. Only then back up the former data, and put the new data in its place."""
        self._refuse_if_running()
        self.check_data_is_movable()
        _files.make_directory(
            self.data_directory, mode="0700", owner=self._params["owner"], group=self._params["group"]
        )
        self.check_restore_space()

        staging = os.path.join(self.data_directory, _snapshot_plan.STAGING_DIRECTORY)
        member_directory = os.path.join(self.data_directory, "member")
        is_staged = os.path.exists(os.path.join(staging, "member", _snapshot_plan.RECORD_FILE))
        if is_staged and not os.path.lexists(member_directory):
            # A restore was interrupted between its two renames. The host must not be without data any longer.
            self._set_owner(staging)
            _files.rename_file(os.path.join(staging, "member"), member_directory)
        # An interrupted restore leaves only a copy of the snapshot here.
        shutil.rmtree(staging, ignore_errors=True)
        if self.is_restored(record):
            _files.sync_directory(self.data_directory)
            return
        self._restore_into(staging, record)

        self.moved_to = _files.back_up(member_directory)
        _files.rename_file(os.path.join(staging, "member"), member_directory)
        shutil.rmtree(staging, ignore_errors=True)
        _files.sync_directory(self.data_directory)
        if self._params["log_directory"]:
            self._move_log(os.path.join(member_directory, _snapshot_plan.STAGED_LOG))

    def _move_log(self, staged_log: str) -> None:
        """Back up the former log, and move the restored one into its place, which may be on another disk."""
        directory = self._params["log_directory"]
        log = os.path.join(directory, "wal")
        _files.back_up(log)
        for path in (directory, log):
            _files.make_directory(path, mode="0700", owner=self._params["owner"], group=self._params["group"])
        for path in _log.list_files(staged_log):
            blocks = _files.read_blocks(path, length=os.path.getsize(path))
            _files.write_file(os.path.join(log, os.path.basename(path)), b"".join(blocks), mode="0600")
        self._set_owner(log)
        _files.sync_directory(directory)
        shutil.rmtree(staged_log)
        _files.sync_directory(os.path.dirname(staged_log))

    def _restore_into(self, staging: str, record: _snapshot_plan.RestoreRecord) -> None:
        saved = self._read_info(self.path)
        bump = self._params["minimum_revision"] - saved.revision
        arguments = _snapshot_plan.build_restore_arguments(record, path=self.path, target=staging, bump=bump)
        result = _host.run([self._params["etcdutl"], *arguments], timeout=self._params["timeout"], check=False)
        if result.code != 0:
            raise _snapshot_plan.SnapshotError(
                f"Restoring {self.path} failed: {_model.extract_error(result.err)}. The former data is untouched."
            )
        restored = self._read_info(os.path.join(staging, "member", "snap", "db"))
        _snapshot_plan.check_restored(restored, saved)
        if self._params["log_directory"]:
            _files.rename_file(f"{staging}/member/wal", f"{staging}/member/{_snapshot_plan.STAGED_LOG}")
        # The record is renamed together with the data, so that one never exists without the other.
        record_path = os.path.join(staging, "member", _snapshot_plan.RECORD_FILE)
        _files.write_json(record_path, {**record, "replaces": self._params["replaces"]})
        self._set_owner(staging)

    def _refuse_if_running(self) -> None:
        unit = self._params["unit"]
        if unit and not _units.read_unit_states([unit])[unit].ended:
            raise _snapshot_plan.SnapshotError(
                f"{unit} runs on this host. Stop it here and on all members, and all API servers, before restoring."
            )

    def check_data_is_movable(self) -> None:
        """Raise an error if the restored data cannot take the place of the former data with one rename."""
        member = os.path.join(self.data_directory, "member")
        if _files.is_link_or_mount_point(member):
            raise _snapshot_plan.SnapshotError(
                f"{member} is a link or a mount point, and a restore has to rename it. "
                f"Link or mount that disk at {self.data_directory} instead."
            )

    def check_restore_space(self) -> None:
        """Raise an error if the data directory has no room for the restored data beside the old data."""
        free = _files.get_free_bytes(self.data_directory)
        problem = _snapshot_plan.find_data_space_problem(
            self.data_directory, size=os.path.getsize(self.path), free=free
        )
        if problem:
            raise _snapshot_plan.SnapshotError(problem)

    def _set_owner(self, root: str) -> None:
        owner = self._params["owner"]
        group = self._params["group"]
        for directory, _subdirectories, names in os.walk(root):
            _files.set_attributes(directory, mode="0700", owner=owner, group=group)
            for name in names:
                _files.set_attributes(os.path.join(directory, name), mode="0600", owner=owner, group=group)


def _read_digests(path: str, size: int) -> _snapshot_plan.SnapshotDigests:
    length = size - _snapshot_plan.DIGEST_BYTES
    tail = b"".join(_files.read_blocks(path, offset=length, length=_snapshot_plan.DIGEST_BYTES))
    return _snapshot_plan.compute_digests(_files.read_blocks(path, length=length), tail)


def set_aside(directory: str, *, apply: bool) -> tuple[bool, str]:
    """Move the snapshots of a directory into a new subdirectory. The directory itself may be a mount point."""
    names = os.listdir(directory) if os.path.isdir(directory) else []
    snapshots = [name for name in names if _snapshot_plan.SNAPSHOT_NAME.fullmatch(name) or name == FIRST_UPLOAD_FILE]
    if not snapshots:
        return False, ""
    target = os.path.join(directory, f"former-{_timestamp.format_timestamp()}")
    if apply:
        _files.make_directory(target, mode="0700")
        for name in snapshots:
            _files.rename_file(os.path.join(directory, name), os.path.join(target, name))
        _files.sync_directory(target)
        _files.sync_directory(directory)
    return True, f"the snapshots of a former cluster in {target}"


def find_newest(path: str) -> str:
    """Return the file name of the newest snapshot in a directory, or that of a single snapshot. Empty for none."""
    if os.path.isfile(path):
        return os.path.basename(path)
    names = os.listdir(path) if os.path.isdir(path) else []
    return max(filter(_snapshot_plan.SNAPSHOT_NAME.fullmatch, names), default="")


def run(module: _module.HostModule, snapshot: EtcdSnapshot) -> tuple[bool, str]:
    """Verify, save or restore the snapshot. Return whether that is a change, and its description."""
    state = module.params["state"]
    if state == "verified":
        snapshot.facts = snapshot.verify(snapshot.path)
        snapshot.check_version()
        if module.params["data_directory"]:
            snapshot.check_data_is_movable()
            snapshot.check_restore_space()
        return False, ""

    if state == "listed":
        snapshot.newest = find_newest(snapshot.path)
        return False, ""

    if state == "set_aside":
        return set_aside(snapshot.path, apply=not module.check_mode)

    if state == "present":
        if snapshot.is_present():
            return False, ""
        if not module.check_mode:
            snapshot.save()
        return True, f"a snapshot at {snapshot.path}"

    record = snapshot.plan_restore()
    if snapshot.is_restored(record):
        return False, ""
    if not module.check_mode:
        snapshot.restore(record)
    return True, f"{snapshot.path} restored to {snapshot.data_directory}"


def main() -> None:
    restore_options = ["initial_cluster", "name", "peer_urls", "token"]
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("state", "restored", restore_options)]
    )
    snapshot = EtcdSnapshot(module.params)
    with module.failing_on(
        _disk_space.SpaceError,
        _model.EtcdError,
        _snapshot_plan.SnapshotError,
        _host.HostError,
        OSError,
        prefix=f"The snapshot {snapshot.path} cannot be {OUTCOMES[module.params['state']]}",
    ):
        changed, description = run(module, snapshot)
        if module.params["readable_copy"] and os.path.isfile(snapshot.path):
            snapshot.copy_for_login(module.params["readable_copy"])
    result: dict[str, Any] = {
        "changed": changed,
        "path": snapshot.path,
        "diff": {"before": "", "after": f"{description}\n" if description else ""},
    }
    if snapshot.facts:
        result["snapshot"] = snapshot.facts
    if module.params["state"] == "present":
        result["removed"] = snapshot.removed
    if module.params["state"] == "listed":
        result["newest"] = snapshot.newest
    if snapshot.moved_to:
        result["data_moved_to"] = snapshot.moved_to
    module.exit_json(**result)


if __name__ == "__main__":
    main()
