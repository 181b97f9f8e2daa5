# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the CAs, keys and records of a folder equal to those on the remote.

Each change becomes a new encrypted archive in state/ of the remote, with the next number. None is ever deleted, because older snapshots need older keys.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._files import time_stamp
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive, _authority, _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _files as _records
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _state_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._client import RemoteError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._state_plan import PARTS, PKI, Archive, Files, History, Seal

FOLDER = "state"
LAST_NUMBER = 999_999
NAME = re.compile(FOLDER + r"/(\d{6})-\d{8}T\d{6}Z-[0-9a-f]+\.vault")
OWNER = ".remote-owner.json"
"""In each archive: the name of the cluster, and how Ansible reaches its masters."""
SEAL = ".remote-seal.json"
BASE = ".quorate-remote.json"
REPLACED = ".pki-replaced"
"""Beside the records: an archive of each pki that a fetch has replaced."""

NO_PASSPHRASE = "cluster_remote needs pki_archive_passphrase or pki_passphrase in every run, because the CAs and keys are encrypted there."
OLDER = (
    "{pki} has older keys than {remote}. They are kept for a restore, and become the newest there once the masters run with them. To use those of "
    "the backup storage, move {pki} to a safe place."
)
IN_DOUBT = (
    "{latest} in {remote} has older CAs or keys than {current}, and does not say whether a restore has returned to them. Run backup from a control "
    "node with the pki that the cluster uses. Without one, add -e restore_older_keys=true if the cluster uses the older keys. If it does not, move "
    "the archives after {current} out of the backup storage."
)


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
        pki_passphrase: encrypts the keys in pki.
        older_keys: whether pki may be older than the remote on purpose.
    """

    folder: Path
    pki: Path
    remote: _client.Remote
    passphrase: str = dataclasses.field(repr=False)
    owner: Mapping[str, Any]
    take_over: bool = False
    pki_passphrase: str = dataclasses.field(default="", repr=False)
    older_keys: bool = False

    def is_known(self) -> bool:
        """Whether this folder has CAs, and has been compared with this remote before."""
        base = self._base()
        return bool(base) and not base.get("is_replacing") and PKI in _state_plan.digests(self._files())

    def is_older(self) -> bool:
        """Whether the last fetch has kept a pki that is older than the remote."""
        return bool(self._base().get("is_older"))

    def changed(self) -> list[str]:
        """The parts that the newest archive of the remote does not have like this. OWNER is one of them."""
        local, base = _state_plan.digests(self._files()), self._base()
        parts = [name for name in PARTS if local.get(name) != base.get("digests", {}).get(name)]
        parts += [PKI] if base.get("is_settled") is False and PKI not in parts else []
        return [*parts, *([OWNER] if base.get("owner") != self.owner else [])] if PKI in local else []

    def newest_keys(self) -> dict[str, bytes]:
        """The files of pki that a new control node would get, by their names in it."""
        return _state_plan.pki_of(self._history(self._names()).current.files)

    def fetch(self) -> tuple[list[str], list[str]]:
        """Take what others have changed from the newest archive. Returns the files of the remote, and warnings."""
        with _local.locked(str(self.folder / f"{BASE}.lock")):
            names, base = self._names(), self._base()
            is_as_before = base.get("is_settled") and base["name"] == _newest(names) and PKI not in self.changed() and self.is_known()
            return names, self._fetch(names, self._history(names, only_newest=bool(is_as_before)), may_take_keys=True)

    def send(self) -> str:
        """Store the state as the next archive, and return its name."""
        with _local.locked(str(self.folder / f"{BASE}.lock")):
            # A run on other workers may have sent its records meanwhile.
            names = self._names()
            self._fetch(names, history := self._history(names), may_take_keys=False)
            number = int(found[1]) + 1 if (found := NAME.fullmatch(_newest(names))) else 1
            if number > LAST_NUMBER:
                raise RemoteError(f"No number follows {_newest(names)} in {self.remote.path}. If it is a copy, delete it.")
            _records.advance(str(self.folder))
            name, files = f"{FOLDER}/{number:06}-{time_stamp()}-{secrets.token_hex(2)}.vault", self._files()
            seal = Seal(name, history.returns + self.is_older(), tuple(sorted(history.seen)))
            about = {OWNER: json.dumps(self.owner).encode(), SEAL: json.dumps(dataclasses.asdict(seal)).encode()}
            self.remote.write(name, _vault.encrypted(_archive.packed({**files, **about}, below=""), self.passphrase))
            self._save_base(name=name, digests=_state_plan.digests(files), owner=self.owner, returns=seal.returns)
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

    def _history(self, names: list[str], *, only_newest: bool = False) -> History:
        """The earlier archives are read only if the newest one has no seal, or that of another name."""
        if not (name := _newest(names)):
            return History()
        archives = [self._open(name, self.remote.read(name))]
        if archives[0].seal.name != name and not only_newest:
            for other, content in self.remote.read_folder(FOLDER).items():
                with contextlib.suppress(RemoteError):  # it is damaged, or has another passphrase
                    archives += [self._open(other, content)] if NAME.fullmatch(other) and other != name else []
        return _state_plan.history(archives, self.pki_passphrase)

    def _fetch(self, names: list[str], history: History, *, may_take_keys: bool) -> list[str]:
        theirs = history.latest.files
        owner = json.loads(theirs.get(OWNER, b"{}"))
        # The owner of a remote that was taken over stays in the base until the next archive is sent.
        if owner and not self.take_over and (may_take_keys or owner != self._base().get("owner")):
            self._check_owner(owner)
        is_older, warnings = self._update_keys(names, history, may_take_keys=may_take_keys)
        records = {record: _local.text(theirs[record]) for record in _revision.SUBJECTS if record in theirs}
        warnings += _records.update(str(self.folder), records, source=self.remote.path).warnings
        is_settled = history.current.name == _newest(names)
        if not is_settled:
            warnings.append(
                f"{_newest(names)} in {self.remote.path} is a copy of an earlier archive, or has older keys than {history.current.name}. "
                "Run backup, which makes the keys of the cluster the newest there again."
            )
        self._save_base(
            name=history.current.name,
            digests={**_state_plan.digests(theirs), **_state_plan.digests(_state_plan.part(history.current.files, PKI))},
            owner=owner,
            returns=max(history.returns, self._base().get("returns", 0)) if self._base().get("name") in names else history.returns,
            is_older=is_older,
            is_settled=is_settled,
        )
        return warnings

    def _update_keys(self, names: list[str], history: History, *, may_take_keys: bool) -> tuple[bool, list[str]]:
        """Returns whether pki stays older than the remote on purpose, and warnings."""
        ours, base = self._files(), self._base()
        local, remote, latest = (_state_plan.digests(files).get(PKI) for files in (ours, history.current.files, history.latest.files))
        # If the remote has lost archives, the keys of this folder may be the newer ones.
        known = remote if self.take_over and base.get("name") and base["name"] not in names else base.get("digests", {}).get(PKI)
        found = _state_plan.compare(ours, history, self.pki_passphrase) if local != remote else _state_plan.Comparison()
        has_returned = history.returns > base.get("returns", 0)
        # The next run after an interrupted restore must not bring the newer keys to masters that already run with the older ones.
        wants_older = self.older_keys or (bool(base.get("is_older")) and known == remote) or (history.is_in_doubt and local == latest)
        verdict = _state_plan.keys(local=local, base=known, remote=remote, found=found, wants_older=wants_older, has_returned=has_returned)
        if base.get("is_replacing") and remote:
            verdict = "take"
        if verdict == "conflict":
            raise RemoteError(
                f"{self.pki} differs from the CAs and keys in {self.remote.path}, and is no copy that this run could update. "
                f"Move {self.pki} to a safe place, and run again to use those of the backup storage."
            )
        if verdict == "keep":
            return found.is_behind, [OLDER.format(pki=self.pki, remote=self.remote.path)] if found.is_behind else []
        if not may_take_keys:
            raise RemoteError(
                f"Another run has changed the CAs or keys in {self.remote.path} since this one began, or {self.pki} is older."
            )
        if history.is_in_doubt and not self.older_keys:
            raise RemoteError(IN_DOUBT.format(latest=history.latest.name, current=history.current.name, remote=self.remote.path))
        copy = self._replace(_state_plan.part(ours, PKI), _state_plan.part(history.latest.files, PKI))
        if not copy or (local == known and not has_returned):
            return history.is_in_doubt, []
        cause = "a restore has returned to older keys on purpose" if local == known else "it was outdated or incomplete"
        return history.is_in_doubt, [f"{self.pki} was replaced by that of {self.remote.path}, because {cause}. It is kept as {copy}."]

    def _open(self, name: str, content: bytes) -> Archive:
        try:
            # Only the passphrase proves that the team has written it.
            if not _vault.is_encrypted(content):
                raise _archive.ArchiveError("it is not encrypted")
            files = _archive.unpacked(_archive.decrypted(content, self.passphrase), below="")
        except _archive.ArchiveError as error:
            raise RemoteError(
                f"{name} in {self.remote.path} cannot be opened: {str(error).rstrip('.')}. Check pki_archive_passphrase."
            ) from None
        if outside := [path for path in files if os.path.isabs(path) or ".." in path.split("/")]:
            raise RemoteError(f"{name} in {self.remote.path} has a file outside of the cluster directory: {outside[0]!r}.")
        said = json.loads(files.get(SEAL, b"{}"))
        seal = Seal(said.get("name", ""), said.get("returns", 0), tuple(said.get("seen", ())))
        return Archive(name, hashlib.sha256(content).hexdigest(), files, seal)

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

    def _keep_copy(self, files: Files) -> Path:
        """It is encrypted, because pki may be on a safer disk than this folder."""
        _local.make_private_directory(str(folder := self.folder / REPLACED))
        _local.write_private(str(folder / ".gitignore"), b"*\n")
        path = folder / f"{time_stamp()}-{secrets.token_hex(2)}.pki.vault"
        _local.write_private(str(path), _archive.encrypted(_state_plan.pki_of(files), self.passphrase))
        return path

    def _replace(self, old: Files, new: Files) -> Path | None:
        """Returns the copy of the old files. The base says that pki is a mix of both until it is saved again."""
        copy = self._keep_copy(old) if old else None
        self._write_base({**self._base(), "remote": self.remote.path, "is_replacing": True})
        for name, content in new.items():
            if old.get(name) != content:
                for parent in reversed(Path(name).parents[:-1]):
                    _local.make_private_directory(str(self._path(str(parent))))
                _local.write_private(str(self._path(name)), content)
            if Path(name).name == _authority.PROGRAM and not os.access(self._path(name), os.X_OK):
                _local.set_mode(str(self._path(name)), 0o700)
        for name in old.keys() - new.keys():
            _local.remove(str(self._path(name)))
            for parent in Path(name).parents[:-2]:
                with contextlib.suppress(OSError):  # it has other files
                    self._path(str(parent)).rmdir()
        return copy

    def _base(self) -> dict[str, Any]:
        """What the remote had when this folder last saw it. Empty if it never has."""
        with contextlib.suppress(ValueError):
            found = json.loads(_local.read(str(self.folder / BASE)) or b"")
            if isinstance(found, dict) and found.get("remote") == self.remote.path:
                return found
        return {}

    def _save_base(
        self,
        *,
        name: str,
        digests: Mapping[str, str],
        owner: Mapping[str, Any],
        returns: int,
        is_older: bool = False,
        is_settled: bool = True,
    ) -> None:
        """C(is_older): pki is older than the remote on purpose. C(is_settled): the archive C(name) has the highest number."""
        seen = {"remote": self.remote.path, "name": name, "digests": digests, "owner": owner, "returns": returns}
        self._write_base({**seen, "is_older": is_older, "is_settled": is_settled})

    def _write_base(self, base: Mapping[str, Any]) -> None:
        if base != self._base():
            _local.write_private(str(self.folder / BASE), json.dumps(base).encode())
