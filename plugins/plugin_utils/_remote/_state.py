# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the CAs, keys and records of a folder equal to those on the remote.

Each change becomes a new encrypted archive in state/ of the remote, with the next number. None is ever deleted, because older snapshots need older keys.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._files import time_stamp
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive, _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _files as _records
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _state_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._client import RemoteError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._state_plan import PARTS, PKI, Files

NAME = re.compile(r"state/(\d{6})-\d{8}T\d{6}Z-[0-9a-f]+\.vault")
OWNER = ".remote-owner.json"
"""In each archive: the name of the cluster, and how Ansible reaches its masters."""
BASE = ".quorate-remote.json"

NO_PASSPHRASE = "cluster_remote needs pki_archive_passphrase or pki_passphrase in every run, because the CAs and keys are encrypted there."


def _newest(names: list[str]) -> str:
    return max(filter(NAME.fullmatch, names), default="")


@dataclasses.dataclass(frozen=True)
class State:
    """The state of a cluster on this control node.

    Attributes:
        folder: has the records.
        pki: has the CAs and keys.
        remote: where the state is kept.
        passphrase: encrypts it there.
        owner: C(name) and C(masters) of the cluster of this run.
        take_over: whether the remote may have another owner, or may have lost archives.
    """

    folder: Path
    pki: Path
    remote: _client.Remote
    passphrase: str = dataclasses.field(repr=False)
    owner: Mapping[str, Any]
    take_over: bool = False

    def is_known(self) -> bool:
        """Whether this folder has CAs, and has been compared with this remote before."""
        return bool(self._base()) and PKI in _state_plan.digests(self._files())

    def changed(self) -> list[str]:
        """The parts that the remote does not have like this. OWNER is one of them."""
        local, base = _state_plan.digests(self._files()), self._base()
        parts = [name for name in PARTS if local.get(name) != base.get("digests", {}).get(name)]
        return [*parts, *([OWNER] if base.get("owner") != self.owner else [])] if PKI in local else []

    def fetch(self) -> tuple[list[str], list[str]]:
        """Take what others have changed from the newest archive. Returns the files of the remote, and warnings."""
        with _local.locked(str(self.folder / f"{BASE}.lock")):
            names = self._names()
            return names, self._fetch(names, may_take_keys=True)

    def send(self) -> str:
        """Store the state as the next archive, and return its name."""
        with _local.locked(str(self.folder / f"{BASE}.lock")):
            # A run on other workers may have sent its records meanwhile.
            names = self._names()
            if (former := _newest(names)) != self._base().get("name"):
                self._fetch(names, may_take_keys=False)
            _records.advance(str(self.folder))
            number, files = int(found[1]) + 1 if (found := NAME.fullmatch(former)) else 1, self._files()
            name = f"state/{number:06}-{time_stamp()}-{secrets.token_hex(2)}.vault"
            packed = _archive.packed({**files, OWNER: json.dumps(self.owner).encode()}, below="")
            self.remote.write(name, _authority.encrypted(packed, self.passphrase))
            self._save_base(name, _state_plan.digests(files), owner=self.owner)
            return name

    def _names(self) -> list[str]:
        """The files of the remote. Raises an error if it lacks the archive that this folder has seen there, as when it is not mounted."""
        seen, names = self._base().get("name"), self.remote.names()
        if seen and seen not in names and not self.take_over:
            raise _client.Unavailable(
                f"{self.remote.path} no longer has {seen}. Mount it, or bring its files back. If they are lost, run backup with "
                "-e cluster_remote_take_over=true."
            )
        return names

    def _fetch(self, names: list[str], *, may_take_keys: bool) -> list[str]:
        name = _newest(names)
        theirs = self._open(name) if name else {}
        owner = json.loads(theirs.get(OWNER, b"{}"))
        if owner and not self.take_over:
            self._check_owner(owner)
        ours, base, remote = self._files(), self._base(), _state_plan.digests(theirs)
        # If the remote has lost archives, the keys of this folder are the newer ones.
        has_lost = self.take_over and base.get("name") and base["name"] not in names
        known = remote if has_lost else base.get("digests", {})
        keys = _state_plan.keys(local=_state_plan.digests(ours).get(PKI), base=known.get(PKI), remote=remote.get(PKI))
        if keys == "conflict":
            raise RemoteError(
                f"{self.pki} differs from the CAs and keys in {self.remote.path}, and is no copy that this run could update. "
                f"Move {self.pki} to a safe place, and run again to use those of the remote."
            )
        if keys == "take":
            if not may_take_keys:
                raise RemoteError(f"Another run has changed the CAs or keys in {self.remote.path} since this one began.")
            self._replace(_state_plan.part(ours, PKI), _state_plan.part(theirs, PKI))
        records = {record: theirs[record].decode("utf-8", "replace") for record in _revision.SUBJECTS if record in theirs}
        warnings = _records.update(str(self.folder), records, source=self.remote.path).warnings
        self._save_base(name, remote, owner=owner)
        return warnings

    def _open(self, name: str) -> dict[str, bytes]:
        content = self.remote.read(name)
        try:
            # Only the passphrase proves that the team has written it.
            if not _authority.is_encrypted(content):
                raise _archive.ArchiveError("it is not encrypted")
            files = _archive.unpacked(_authority.decrypted(content, self.passphrase), below="")
        except (_archive.ArchiveError, _authority.AuthorityError) as error:
            raise RemoteError(
                f"{name} in {self.remote.path} cannot be opened: {str(error).rstrip('.')}. Check pki_archive_passphrase."
            ) from None
        if outside := [path for path in files if os.path.isabs(path) or ".." in path.split("/")]:
            raise RemoteError(f"{name} in {self.remote.path} has a file outside of the folder of the cluster: {outside[0]!r}.")
        return files

    def _check_owner(self, owner: Mapping[str, Any]) -> None:
        if owner["name"] != self.owner["name"] or not set(owner["masters"]) & set(self.owner["masters"]):
            raise RemoteError(
                f"{self.remote.path} belongs to the cluster {owner['name']} on {', '.join(owner['masters'])}. Nothing was changed. Give each "
                "cluster a cluster_remote of its own. If this is that cluster on other masters, add -e cluster_remote_take_over=true."
            )

    def _files(self) -> dict[str, bytes]:
        records = {name: content for name in _revision.SUBJECTS if (content := _local.read(str(self.folder / name))) is not None}
        return {**{f"{PKI}/{name}": content for name, content in _archive.files_of(str(self.pki)).items()}, **records}

    def _path(self, name: str) -> Path:
        return self.pki / name.partition("/")[2]

    def _replace(self, old: Files, new: Files) -> None:
        for name, content in new.items():
            if old.get(name) != content:
                for parent in reversed(Path(name).parents[:-1]):
                    _local.make_private_directory(str(self._path(str(parent))))
                _local.write_private(str(self._path(name)), content)
                if Path(name).name == _authority.PROGRAM:
                    _local.set_mode(str(self._path(name)), 0o700)
        for name in old.keys() - new.keys():
            _local.remove(str(self._path(name)))
            for parent in Path(name).parents[:-2]:
                with contextlib.suppress(OSError):  # it has other files
                    self._path(str(parent)).rmdir()

    def _base(self) -> dict[str, Any]:
        """What the remote had when this folder last saw it. Empty if it never has."""
        with contextlib.suppress(ValueError):
            found = json.loads(_local.read(str(self.folder / BASE)) or b"")
            if isinstance(found, dict) and found.get("remote") == self.remote.path:
                return found
        return {}

    def _save_base(self, name: str, digests: Mapping[str, str], *, owner: Mapping[str, Any]) -> None:
        base = {"remote": self.remote.path, "name": name, "digests": digests, "owner": owner}
        if base != self._base():
            _local.write_private(str(self.folder / BASE), json.dumps(base).encode())
