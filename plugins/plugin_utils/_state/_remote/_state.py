# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the CAs, keys and records of a directory equal to those in the backup storage.

Each change becomes a new encrypted archive in state/ of the storage, with the next number. None is ever deleted,
because older snapshots need older keys.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import secrets
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict, cast

from ....module_utils import _timestamp
from ..._common import _git, _local
from ..._common._formats import _vault
from .._etcd_data import _recovery_plan
from .._pki import _archive, _authority, _passphrases, _snapshot_keys
from .._records import _files as _records
from .._records import _revision
from . import _client, _state_plan
from ._client import StorageError
from ._state_plan import PARTS, PKI, Archive, Files, History, Seal

ARCHIVE_DIRECTORY = "state"
ARCHIVE_NAME = re.compile(rf"{ARCHIVE_DIRECTORY}/(\d{{6}})-{_timestamp.PATTERN}-[0-9a-f]+\.vault")
MAX_ARCHIVE_NUMBER = 999_999
OWNER_FILE = ".remote-owner.json"
"""This file in each archive has the name of the cluster, and how Ansible reaches its masters."""
SEAL_FILE = ".remote-seal.json"
BASE_FILE = ".quorate-remote.json"
REPLACED_DIRECTORY = ".pki-replaced"
"""This directory beside the records has an archive of each pki that a fetch has replaced."""

NO_PASSPHRASE = (
    "cluster_remote needs pki_archive_passphrase or pki_passphrase in every run, "
    "because the CAs and keys are encrypted there."
)
OLDER_KEYS_KEPT = (
    "{pki} has older keys than {remote}. They are kept for a restore, and become the newest there once the masters "
    "run with them. To use those of the backup storage, move {pki} to a safe place."
)
IN_DOUBT = (
    "{latest} in {remote} has older CAs or keys than {current}, and does not say whether a restore has returned to "
    "them. Run backup from a control node with the pki that the cluster uses. Without one, add "
    "-e restore_older_keys=true if the cluster uses the older keys. If it does not, move the archives after {current} "
    "out of the backup storage."
)


class Base(TypedDict, total=False):
    """What the backup storage had when this directory last saw it. Earlier versions have written fewer keys.

    Attributes:
        remote: The path of the storage.
        name: The archive with the current keys.
        digests: The digest of each part of the state.
        owner: The cluster that the storage belongs to.
        returns: How often the cluster has returned to older keys on purpose.
        is_older: Whether the local pki is older than the storage on purpose.
        is_settled: Whether the archive C(name) has the highest number.
        is_replacing: Whether a fetch has begun to replace pki, which may now be a mix of old and new files.
    """

    remote: str
    name: str
    digests: Mapping[str, str]
    owner: Mapping[str, Any]
    returns: int
    is_older: bool
    is_settled: bool
    is_replacing: bool


def _find_newest_archive(names: list[str]) -> str:
    return max(filter(ARCHIVE_NAME.fullmatch, names), default="")


def find_half_replaced(names: list[str]) -> list[str]:
    """Return the archives that were deleted for their new content, which still has its partial name.

    Only these leave a gap in the numbers. The number of a new archive whose upload has failed is used again.
    """
    numbers = {match[1] for match in map(ARCHIVE_NAME.fullmatch, names) if match}
    highest = max(numbers, default="")
    matches = [ARCHIVE_NAME.fullmatch(name.removesuffix(_client.PARTIAL_SUFFIX)) for name in names]
    return [match[0] for match in matches if match and match[1] < highest and match[1] not in numbers]


@dataclasses.dataclass(frozen=True)
class State:
    """The CAs, keys and records of a cluster on this control node, which can be fetched and sent.

    Attributes:
        directory: The directory with the records.
        pki: The directory with the CAs and keys.
        storage: Where the archives are kept.
        passphrase: The passphrase of the archives.
        owner: The C(name) and the C(masters) of the cluster of this run.
        take_over: Whether the storage may have another owner, or may have lost archives.
        pki_passphrase: The passphrase of the keys in pki.
        older_keys: Whether pki may be older than the storage on purpose.
        other_passphrases: Those that also open archives while the passphrase is being changed.
    """

    directory: Path
    pki: Path
    storage: _client.BackupStorage
    passphrase: str = dataclasses.field(repr=False)
    owner: Mapping[str, Any]
    take_over: bool = False
    pki_passphrase: str = dataclasses.field(default="", repr=False)
    older_keys: bool = False
    other_passphrases: Sequence[str] = dataclasses.field(default=(), repr=False)

    def is_known(self) -> bool:
        """Return whether this directory has CAs, and has been compared with this storage before."""
        base = self._read_base()
        if not base or base.get("is_replacing"):
            return False
        return _state_plan.hash_pki(self._read_local_files()) is not None

    def check_last_owner(self) -> None:
        """Fail if the storage belonged to another cluster when this directory last saw it."""
        owner = self._read_base().get("owner")
        if owner and not self.take_over:
            self._check_owner(owner)

    def is_older(self) -> bool:
        """Return whether the last fetch has kept a pki that is older than the storage."""
        return bool(self._read_base().get("is_older"))

    def list_changes(self) -> list[str]:
        """Return the parts that differ from the newest archive. OWNER_FILE counts as a part."""
        local_digests = _state_plan.hash_parts(self._read_local_files())
        base = self._read_base()
        if PKI not in local_digests:
            return []
        base_digests = base.get("digests", {})
        parts = [part for part in PARTS if local_digests.get(part) != base_digests.get(part)]
        if base.get("is_settled") is False and PKI not in parts:
            parts.append(PKI)
        if base.get("owner") != self.owner:
            parts.append(OWNER_FILE)
        return parts

    def read_newest_keys(self) -> dict[str, bytes]:
        """Return the files of pki that a new control node would get, by their paths below it."""
        history = self._read_history(self._list_storage())
        return _state_plan.extract_pki(history.current.files)

    def read_snapshot_keys(self) -> list[_snapshot_keys.SnapshotKeys]:
        return _snapshot_keys.read(str(self.pki), *self.other_passphrases, self.pki_passphrase)

    def fetch(self) -> tuple[list[str], list[str]]:
        """Take what others have changed from the newest archive. Return the files of the storage, and warnings."""
        _git.ignore(self.directory, f"{BASE_FILE}*")
        with _local.hold_lock(str(self.directory / f"{BASE_FILE}.lock")):
            names = self._list_storage()
            base = self._read_base()
            is_storage_unchanged = bool(base.get("is_settled")) and base["name"] == _find_newest_archive(names)
            is_in_sync = is_storage_unchanged and PKI not in self.list_changes() and self.is_known()
            history = self._read_history(names, only_newest=is_in_sync)
            warnings = self._update_directory(names, history, may_take_keys=True)
            return names, warnings

    def send(self) -> str:
        """Store the state as the next archive, and return its name."""
        with _local.hold_lock(str(self.directory / f"{BASE_FILE}.lock")):
            # A run on other workers may have sent its records meanwhile.
            names = self._list_storage()
            history = self._read_history(names)
            self._update_directory(names, history, may_take_keys=False)
            number = self._choose_next_number(names)
            _records.advance(str(self.directory))

            name = f"{ARCHIVE_DIRECTORY}/{number:06}-{_timestamp.format_timestamp()}-{secrets.token_hex(2)}.vault"
            files = self._read_local_files()
            self._refuse_retired_passphrase(files)
            returns = history.returns + 1 if self.is_older() else history.returns
            seal = Seal(name, returns, seen=tuple(sorted(history.seen)))
            metadata = {
                OWNER_FILE: json.dumps(self.owner).encode(),
                SEAL_FILE: json.dumps(dataclasses.asdict(seal)).encode(),
            }
            archive = _archive.pack({**files, **metadata}, below="")
            self.storage.write(name, _vault.encrypt(archive, self.passphrase))

            base = Base(
                remote=self.storage.path,
                name=name,
                digests=_state_plan.hash_parts(files),
                owner=self.owner,
                returns=returns,
                is_older=False,
                is_settled=True,
            )
            self._write_base(base)
            return name

    def _refuse_retired_passphrase(self, files: Files) -> None:
        if _passphrases.is_retired(self.passphrase, _state_plan.extract_pki(files)):
            raise StorageError(_passphrases.ARCHIVE_RETIRED)

    def _choose_next_number(self, names: list[str]) -> int:
        newest = _find_newest_archive(names)
        match = ARCHIVE_NAME.fullmatch(newest)
        number = int(match[1]) + 1 if match else 1
        if number > MAX_ARCHIVE_NUMBER:
            raise StorageError(
                f"No archive can be numbered after {newest} in {self.storage.path}. If it is a copy, delete it."
            )
        return number

    def _list_storage(self) -> list[str]:
        """Return the files of the storage. Fail if it lacks the archive of the base, as when it is not mounted."""
        last_seen = self._read_base().get("name")
        names = self.storage.list_files()
        if last_seen and last_seen not in names and not self.take_over:
            raise _client.Unavailable(
                f"{self.storage.path} no longer has {last_seen}. Mount it, or bring its files back. "
                "If they are lost, add -e cluster_remote_take_over=true to this command, and run backup afterwards."
            )
        return names

    def _read_history(self, names: list[str], *, only_newest: bool = False) -> History:
        """Read the newest archive. Read the earlier ones too if it has no seal, or the seal of another name."""
        newest_name = _find_newest_archive(names)
        if not newest_name:
            return History()
        newest = self._open_archive(newest_name, self.storage.read(newest_name))
        archives = [newest]
        if newest.seal.name != newest_name and not only_newest:
            for name, content in self.storage.read_directory(ARCHIVE_DIRECTORY).items():
                if name == newest_name or not ARCHIVE_NAME.fullmatch(name):
                    continue
                with contextlib.suppress(StorageError):  # It is damaged, or has another passphrase.
                    archives.append(self._open_archive(name, content))
        return _state_plan.build_history(archives, self.pki_passphrase)

    def _update_directory(self, names: list[str], history: History, *, may_take_keys: bool) -> list[str]:
        """Bring pki, the records and the base up to the storage. Return warnings."""
        stored_files = history.latest.files
        owner = json.loads(stored_files.get(OWNER_FILE, b"{}"))
        # The former owner of a storage that was taken over stays in the base until the next archive is sent.
        if owner and not self.take_over and (may_take_keys or owner != self._read_base().get("owner")):
            self._check_owner(owner)

        if may_take_keys and (self.older_keys or self.is_older()):
            self._take_missing_ca_keys(history)
        is_older, warnings = self._update_keys(names, history, may_take_keys=may_take_keys)
        self._merge_snapshot_keys(history)
        records = {name: _local.decode_text(stored_files[name]) for name in _revision.SUBJECTS if name in stored_files}
        update = _records.update(str(self.directory), records, source=self.storage.path)
        warnings.extend(update.warnings)

        newest_name = _find_newest_archive(names)
        is_settled = history.current.name == newest_name
        if not is_settled:
            warnings.append(
                f"{newest_name} in {self.storage.path} is a copy of an earlier archive, or has older keys than "
                f"{history.current.name}. Run backup, which makes the keys of the cluster the newest there again."
            )

        digests = _state_plan.hash_parts(stored_files)
        current_pki = _state_plan.hash_pki(history.current.files)
        if current_pki:
            digests[PKI] = current_pki
        returns = history.returns
        old_base = self._read_base()
        if old_base.get("name") in names:
            returns = max(returns, old_base.get("returns", 0))
        base = Base(
            remote=self.storage.path,
            name=history.current.name,
            digests=digests,
            owner=owner,
            returns=returns,
            is_older=is_older,
            is_settled=is_settled,
        )
        self._write_base(base)
        return warnings

    def _take_missing_ca_keys(self, history: History) -> None:
        """Complete a pki that is kept for a restore. It becomes the newest one, which all control nodes then take."""
        for name, content in _state_plan.find_missing_ca_keys(self._read_local_files(), history).items():
            _local.write_private(str(self.pki / name), content)

    def _merge_snapshot_keys(self, history: History) -> None:
        """Add the stored keys of snapshots to a pki that lacks some. So the newest archive always has all of them."""
        path = str(self.pki / _authority.SNAPSHOT_KEYS)
        content = _state_plan.extract_pki(history.current.files).get(_authority.SNAPSHOT_KEYS)
        if content is None or content == _local.read(path):
            return
        place = f"{_authority.SNAPSHOT_KEYS} of {history.current.name} in {self.storage.path}"
        try:
            local = set(self.read_snapshot_keys())
            stored = set(_snapshot_keys.parse(content, [*self.other_passphrases, self.pki_passphrase], place=place))
        except _authority.AuthorityError as error:
            raise StorageError(str(error)) from error
        if stored <= local:
            return
        _local.make_private_directory(os.path.dirname(path))
        if local <= stored:
            _local.write_private(path, content)
        else:
            _snapshot_keys.write(str(self.pki), local | stored, self.pki_passphrase)

    def _update_keys(self, names: list[str], history: History, *, may_take_keys: bool) -> tuple[bool, list[str]]:
        """Keep or replace pki. Return whether it is now older than the storage on purpose, and warnings."""
        local_files = self._read_local_files()
        base = self._read_base()
        local_digest = _state_plan.hash_pki(local_files)
        stored_digest = _state_plan.hash_pki(history.current.files)
        base_digest = base.get("digests", {}).get(PKI)
        if self.take_over and base.get("name") and base["name"] not in names:
            # The storage has lost archives, so the keys of this directory may be the newer ones.
            base_digest = stored_digest
        comparison = _state_plan.Comparison()
        if local_digest != stored_digest:
            comparison = _state_plan.compare(local_files, history, self.pki_passphrase)

        # After an interrupted restore, masters may already run with the older keys. They must not get the newer ones.
        continues_restore = bool(base.get("is_older")) and base_digest == stored_digest
        has_doubtful_keys = history.is_in_doubt and local_digest == _state_plan.hash_pki(history.latest.files)
        has_returned = history.returns > base.get("returns", 0)
        decision = _state_plan.decide_keys(
            local=local_digest,
            base=base_digest,
            stored=stored_digest,
            comparison=comparison,
            wants_older=self.older_keys or continues_restore or has_doubtful_keys,
            has_returned=has_returned,
        )
        if decision == "conflict" and _state_plan.differs_only_in_snapshot_keys(local_files, history.current.files):
            decision = "keep"
        if base.get("is_replacing") and stored_digest:
            decision = "take"

        if decision == "conflict":
            raise StorageError(
                f"{self.pki} differs from the CAs and keys in {self.storage.path}, and is not a copy that this run could "
                f"update. Move {self.pki} to a safe place, and run again to use those of the backup storage."
            )
        if decision == "keep":
            if comparison.is_behind:
                return True, [OLDER_KEYS_KEPT.format(pki=self.pki, remote=self.storage.path)]
            return False, []
        if not may_take_keys:
            raise StorageError(
                f"Another run has changed the CAs or keys in {self.storage.path} since this one began, "
                f"or {self.pki} is older."
            )
        warnings = self._take_keys(
            local_files, history, matches_base=local_digest == base_digest, has_returned=has_returned
        )
        return history.is_in_doubt, warnings

    def _take_keys(self, local_files: Files, history: History, *, matches_base: bool, has_returned: bool) -> list[str]:
        """Replace pki by that of the latest archive. Return a warning, unless this is an ordinary update."""
        if history.is_in_doubt and not self.older_keys:
            raise StorageError(
                IN_DOUBT.format(latest=history.latest.name, current=history.current.name, remote=self.storage.path)
            )
        old_files = _state_plan.select_part(local_files, PKI)
        new_files = _state_plan.select_part(history.latest.files, PKI)
        copy = self._keep_copy(old_files) if old_files else None
        self._replace_pki(old_files, new_files)
        if copy is None or (matches_base and not has_returned):
            return []
        cause = "a restore has returned to older keys on purpose" if matches_base else "it was outdated or incomplete"
        return [f"{self.pki} was replaced by that of {self.storage.path}, because {cause}. It is kept as {copy}."]

    def _open_archive(self, name: str, content: bytes) -> Archive:
        try:
            # Only the passphrase proves that the team has written it.
            if not _vault.is_encrypted(content):
                raise _archive.ArchiveError("it is not encrypted")
            packed = _vault.decrypt_with_any(content, [self.passphrase, *self.other_passphrases])
            files = _archive.unpack(packed, below="")
        except (_archive.ArchiveError, _vault.VaultError) as error:
            raise StorageError(
                f"{name} in {self.storage.path} cannot be opened: {str(error).rstrip('.')}. "
                "Check pki_archive_passphrase. If a colleague has changed it, update your inventory. "
                "To change it yourself, run the playbook rotate_passphrases with rotate_former_passphrases. "
                "If it is lost, see docs/backup.md#a-passphrase-is-lost."
            ) from None
        for path in files:
            if os.path.isabs(path) or ".." in path.split("/"):
                raise StorageError(
                    f"{name} in {self.storage.path} has a file outside of the cluster directory: {path!r}."
                )
        fields = json.loads(files.get(SEAL_FILE, b"{}"))
        seal = Seal(fields.get("name", ""), fields.get("returns", 0), tuple(fields.get("seen", ())))
        return Archive(name, hashlib.sha256(content).hexdigest(), files, seal)

    def _check_owner(self, owner: Mapping[str, Any]) -> None:
        """Fail unless the owner has the name of this cluster, and one of its masters."""
        if owner["name"] != self.owner["name"] or set(owner["masters"]).isdisjoint(self.owner["masters"]):
            raise StorageError(
                f"{self.storage.path} belongs to the cluster {owner['name']} on {', '.join(owner['masters'])}. "
                "Nothing was changed. Give each cluster a cluster_remote of its own, or update an outdated inventory. "
                "If this is that cluster on other masters, add -e cluster_remote_take_over=true. "
                "If its hosts have just got new addresses, run the playbook restore with "
                f"{_recovery_plan.OPTION} -e cluster_remote_take_over=true."
            )

    def _read_local_files(self) -> dict[str, bytes]:
        """Return pki and the records, by their paths in an archive."""
        records = {name: text.encode() for name, text in _records.read_all(str(self.directory)).items()}
        pki_files = {f"{PKI}/{name}": content for name, content in _archive.read_directory(str(self.pki)).items()}
        return {**pki_files, **records}

    def _locate_in_pki(self, archive_path: str | Path) -> str:
        """Return the local path for pki/NAME of an archive. The local directory may have any name."""
        name = str(archive_path).partition("/")[2]
        return str(self.pki / name)

    def _keep_copy(self, files: Files) -> Path:
        """Save pki before it is replaced. The copy is encrypted, as pki may be on a safer disk than the records."""
        self._refuse_retired_passphrase(files)
        directory = self.directory / REPLACED_DIRECTORY
        _local.make_private_directory(str(directory))
        _git.ignore(directory, "*")
        path = directory / f"{_timestamp.format_timestamp()}-{secrets.token_hex(2)}.pki.vault"
        _local.write_private(str(path), _archive.create_archive(_state_plan.extract_pki(files), self.passphrase))
        return path

    def _replace_pki(self, old_files: Files, new_files: Files) -> None:
        """Write the new files and remove the others. Until it is written again, the base says that pki is a mix."""
        base = self._read_base()
        base["remote"] = self.storage.path
        base["is_replacing"] = True
        self._write_base(base)
        _local.make_private_directory(str(self.pki))
        _authority.keep_out_of_git(str(self.pki))
        for name, content in new_files.items():
            path = self._locate_in_pki(name)
            if old_files.get(name) != content:
                parents_up_to_pki = Path(name).parents[:-1]
                for parent in reversed(parents_up_to_pki):
                    _local.make_private_directory(self._locate_in_pki(parent))
                _local.write_private(path, content)
            if Path(name).name == _authority.EXTERNAL_SIGNER and not os.access(path, os.X_OK):
                _local.set_mode(path, 0o700)
        for name in old_files.keys() - new_files.keys():
            _local.remove(self._locate_in_pki(name))
            parents_below_pki = Path(name).parents[:-2]
            for parent in parents_below_pki:
                with contextlib.suppress(OSError):  # It has other files.
                    os.rmdir(self._locate_in_pki(parent))

    def _read_base(self) -> Base:
        """Return the base. It is empty if this directory has never seen this storage."""
        with contextlib.suppress(ValueError):
            content = _local.read(str(self.directory / BASE_FILE))
            base = json.loads(content or b"")
            if isinstance(base, dict) and base.get("remote") == self.storage.path:
                return cast(Base, base)
        return {}

    def _write_base(self, base: Base) -> None:
        if base != self._read_base():
            _local.write_private(str(self.directory / BASE_FILE), json.dumps(base).encode())
