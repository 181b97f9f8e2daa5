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
      - etcd data directory on this host. With O(state=restored), the default is C(/var/lib/etcd).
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
      - Only files that are named after a time in UTC are deleted, such as C(20261121T120000Z.db). V(0) keeps all.
    type: int
    default: 0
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
  state:
    description:
      - With V(present), there is a valid snapshot at O(path).
      - With V(verified), the snapshot at O(path) is only checked.
      - With V(restored), the data directory contains the snapshot. etcd must be stopped. Stop all API servers first, and restore the same file on
        all members.
    type: str
    choices: [present, verified, restored]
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
"""

EXAMPLES = r"""
- name: Save a snapshot
  quorate.kubernetes.etcd_snapshot:
    path: /var/lib/quorate/snapshots/20261121T120000Z.db

- name: Restore the snapshot on each member
  quorate.kubernetes.etcd_snapshot:
    path: /var/lib/quorate/restore.db
    name: m1
    peer_urls: [https://192.0.2.11:2380]
    initial_cluster: m1=https://192.0.2.11:2380,m2=https://192.0.2.12:2380,m3=https://192.0.2.13:2380
    token: kubernetes-20261121T120000Z
    state: restored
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

import functools
import os
import shutil
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client, _model, _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _units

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
    "minimum_revision": {"type": "int", "default": 0},
    "name": {"type": "str"},
    "owner": {"type": "str", "default": "etcd"},
    "path": {"type": "path", "required": True},
    "peer_urls": {"type": "list", "elements": "str", "default": []},
    "readable_copy": {"type": "path"},
    "state": {"type": "str", "choices": ["present", "verified", "restored"], "default": "present"},
    "timeout": {"type": "float", "default": 600},
    "token": {"type": "str", "no_log": False},
    "unit": {"type": "str", "default": "etcd.service"},
}

RECORD = "restored.json"


class EtcdSnapshot:
    """A snapshot in a file of this host."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self.path: str = params["path"]
        self.directory: str = params["data_directory"] or _model.DATA_DIRECTORY
        self.facts: Optional[dict[str, Any]] = None
        self.moved_to: Optional[str] = None
        self.removed: list[str] = []

    # --- verified ---

    def verify(self, path: str) -> dict[str, Any]:
        """What the snapshot contains. Raise an error if it is not valid."""
        if not os.path.isfile(path):
            raise _snapshot_plan.SnapshotError(f"There is no snapshot {path} on this host.")
        size = os.path.getsize(path)
        # Check the digest before etcdutl runs. etcdutl can accept a truncated database.
        digests = _digests(path, size) if _snapshot_plan.has_digest(size) else None
        problem = _snapshot_plan.file_problem(path, digests)
        if problem or digests is None:
            raise _snapshot_plan.SnapshotError(problem)
        info = self._info(path)
        facts = {
            "revision": info.revision,
            "keys": info.keys,
            "size": info.size,
            "version": info.version,
            "hash": info.digest,
        }
        return {**facts, "sha256": digests.whole}

    def refuse_a_newer_version(self) -> None:
        """Raise an error if a later minor version of etcd wrote the snapshot than this host has."""
        program = _host.run([self._params["etcdutl"], "version"], timeout=self._params["timeout"]).out
        problem = _snapshot_plan.version_problem(
            self.path, written=(self.facts or {}).get("version", ""), program=program
        )
        if problem:
            raise _snapshot_plan.SnapshotError(problem)

    def _info(self, path: str) -> _snapshot_plan.Info:
        done = _host.run(
            [self._params["etcdutl"], "snapshot", "status", path, "--write-out=json"],
            timeout=self._params["timeout"],
            check=False,
        )
        if done.code != 0:
            raise _snapshot_plan.SnapshotError(f"{path} is not a valid snapshot: {_model.cause_of(done.err)}.")
        return _snapshot_plan.parse_info(done.out)

    # --- present ---

    def is_present(self) -> bool:
        """Whether there is a valid snapshot. An invalid one is an error, and stays for inspection."""
        if not os.path.exists(self.path):
            return False
        self.facts = self.verify(self.path)
        return True

    def save(self) -> None:
        """Save a snapshot under a temporary name, and rename it once it is verified. Prefer the member of this host."""
        client = _client.EtcdClient(_client.Connection.of(self._params))
        cluster = client.cluster()
        # The first endpoint is that of the member on this host.
        preferred = next(iter(client.statuses([client.quorum_endpoint()]).values()), None)
        source = _snapshot_plan.source(cluster, preferred=preferred.identity if preferred else None)
        folder, new = os.path.dirname(self.path), f"{self.path}.new"
        if not os.path.isdir(folder):
            _files.make_directory(folder, mode="0700")
        status, free = cluster.of(source).status, _files.free_bytes(folder)
        size = status.size if status else 0
        if free < size + _snapshot_plan.SPARE_BYTES:
            raise _snapshot_plan.SnapshotError(
                f"{folder} has {free >> 20} MiB left, but the database has {size >> 20} MiB. Make room, or save elsewhere."
            )
        _files.remove_file(new)
        client.control(["snapshot", "save", new], endpoints=source.clients[:1], timeout=self._params["timeout"])
        _files.set_attributes(new, mode="0600", owner="root", group="root")
        self.facts = self.verify(new)
        _files.rename_file(new, self.path)
        _files.sync_directory(folder)
        self.removed = _snapshot_plan.expired(os.listdir(folder), self._params["keep"], new=os.path.basename(self.path))
        for name in self.removed:
            _files.remove_file(os.path.join(folder, name))

    def copy_for_login(self, target: str) -> None:
        """Copy the snapshot for the user that Ansible logs in as. That user owns the directory of the copy."""
        folder = os.path.dirname(target)
        needed, free = os.path.getsize(self.path), _files.free_bytes(folder)
        if free < needed:
            raise _snapshot_plan.SnapshotError(
                f"it is saved, but {folder} has {free >> 20} MiB left for the copy that is sent to the control node, which needs {needed >> 20} MiB. "
                "Make room, or set ansible_remote_tmp to a directory with more."
            )
        owner = os.stat(folder)
        with open(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600), "wb") as copy:
            for block in _files.read_blocks(self.path, length=needed):
                copy.write(block)
            os.fchown(copy.fileno(), owner.st_uid, owner.st_gid)

    # --- restored ---

    def wanted(self) -> dict[str, Any]:
        """Check the snapshot and the arguments. Return the record that identifies this restore."""
        self.facts = self.verify(self.path)
        self.refuse_a_newer_version()
        wanted = {name: self._params[name] for name in ("name", "initial_cluster", "token")}
        wanted.update(peer_urls=",".join(self._params["peer_urls"]), sha256=self.facts["sha256"])
        _snapshot_plan.check_member(wanted)
        return wanted

    def is_restored(self, wanted: dict[str, Any]) -> bool:
        record = _files.read_json(os.path.join(self.directory, "member", RECORD))
        return _snapshot_plan.is_restored(record, wanted)

    def restore(self, wanted: dict[str, Any]) -> None:
        params, directory = self._params, self.directory
        self._refuse_if_running()
        self.refuse_a_fixed_member()
        new, member = os.path.join(directory, ".restoring"), os.path.join(directory, "member")
        _files.make_directory(directory, mode="0700", owner=params["owner"], group=params["group"])
        self.refuse_without_room()
        # An interrupted restore leaves only a copy of the snapshot here.
        shutil.rmtree(new, ignore_errors=True)
        saved = self._info(self.path)
        arguments = _snapshot_plan.restore_arguments(
            wanted, path=self.path, target=new, bump=params["minimum_revision"] - saved.revision
        )
        done = _host.run([params["etcdutl"], *arguments], timeout=params["timeout"], check=False)
        if done.code != 0:
            raise _snapshot_plan.SnapshotError(
                f"Restoring {self.path} failed: {_model.cause_of(done.err)}. The former data is untouched."
            )
        _snapshot_plan.check_restored(self._info(os.path.join(new, "member", "snap", "db")), saved)
        # The record is renamed together with the data, so that one never exists without the other.
        _files.write_json(os.path.join(new, "member", RECORD), wanted)
        self._set_owner(new)
        self.moved_to = _files.back_up(member)
        _files.rename_file(os.path.join(new, "member"), member)
        shutil.rmtree(new, ignore_errors=True)
        _files.sync_directory(directory)

    def _refuse_if_running(self) -> None:
        unit = self._params["unit"]
        if unit and not _units.unit_states([unit])[unit].ended:
            raise _snapshot_plan.SnapshotError(
                f"{unit} runs on this host. Stop it here and on all members, and all API servers, before restoring."
            )

    def refuse_a_fixed_member(self) -> None:
        """Raise an error if the restored data cannot take the place of the former data with one rename."""
        member = os.path.join(self.directory, "member")
        if _files.leads_elsewhere(member):
            raise _snapshot_plan.SnapshotError(
                f"{member} is a link or a mount point, and a restore has to rename it. Link or mount that disk at {self.directory} instead."
            )

    def refuse_without_room(self) -> None:
        """Raise an error if the data directory has no room for the restored data beside the old data."""
        needed, free = 2 * os.path.getsize(self.path) + _snapshot_plan.SPARE_BYTES, _files.free_bytes(self.directory)
        if free < needed:
            raise _snapshot_plan.SnapshotError(
                f"{self.directory} has {free >> 20} MiB left, and restoring needs {needed >> 20} MiB. Make room first."
            )

    def _set_owner(self, directory: str) -> None:
        attributes = {"owner": self._params["owner"], "group": self._params["group"]}
        for folder, _folders, files in os.walk(directory):
            _files.set_attributes(folder, mode="0700", **attributes)
            for name in files:
                _files.set_attributes(os.path.join(folder, name), mode="0600", **attributes)


def _digests(path: str, size: int) -> _snapshot_plan.Digests:
    length = size - _snapshot_plan.DIGEST_BYTES
    tail = b"".join(_files.read_blocks(path, offset=length, length=_snapshot_plan.DIGEST_BYTES))
    return _snapshot_plan.digests(_files.read_blocks(path, length=length), tail)


def run(module: _module.HostModule, snapshot: EtcdSnapshot) -> tuple[bool, str]:
    """Do the work of the module. Return whether something was changed, or would be in check mode, and a description."""
    state = module.params["state"]
    if state == "verified":
        snapshot.facts = snapshot.verify(snapshot.path)
        snapshot.refuse_a_newer_version()
        if module.params["data_directory"]:
            snapshot.refuse_a_fixed_member()
            snapshot.refuse_without_room()
        return False, ""
    if state == "present":
        if snapshot.is_present():
            return False, ""
        apply, words = snapshot.save, f"a snapshot at {snapshot.path}"
    else:
        wanted = snapshot.wanted()
        if snapshot.is_restored(wanted):
            return False, ""
        apply, words = functools.partial(snapshot.restore, wanted), f"{snapshot.path} restored to {snapshot.directory}"
    if not module.check_mode:
        apply()
    return True, words


def main() -> None:
    needs = ["initial_cluster", "name", "peer_urls", "token"]
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("state", "restored", needs)]
    )
    snapshot = EtcdSnapshot(module.params)
    with module.failing_on(
        _model.EtcdError,
        _snapshot_plan.SnapshotError,
        _host.HostError,
        OSError,
        prefix=f"The snapshot {snapshot.path} cannot be {module.params['state']}",
    ):
        changed, words = run(module, snapshot)
        if module.params["readable_copy"]:
            snapshot.copy_for_login(module.params["readable_copy"])
    result: dict[str, Any] = {
        "changed": changed,
        "path": snapshot.path,
        "diff": {"before": "", "after": f"{words}\n" if words else ""},
    }
    if snapshot.facts:
        result["snapshot"] = snapshot.facts
    if module.params["state"] == "present":
        result["removed"] = snapshot.removed
    if snapshot.moved_to:
        result["data_moved_to"] = snapshot.moved_to
    module.exit_json(**result)


if __name__ == "__main__":
    main()
