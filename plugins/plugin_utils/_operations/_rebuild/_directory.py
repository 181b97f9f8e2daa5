# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes a pki directory from what the masters have, and says what it lacks."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import time
from collections.abc import Mapping, Sequence

from ....module_utils._pki import _model
from ..._common import _local
from ..._common._formats import _x509
from ..._settings._sizes import _initial_defaults
from ..._state._lock import _claim
from ..._state._pki import _authority, _authority_apply, _rotation
from ..._state._records import _document, _memory
from . import _agreement, _defaults
from ._master_files import MasterFiles


@dataclasses.dataclass(frozen=True, repr=False)
class RebuiltPki:
    """The content of the new directory.

    Attributes:
        keys: the CAs and keys.
        document: the records of the cluster.
        scale: the defaults of the cluster.
        token_keys: the digests of the keys from which the tokens of pools were derived.
    """

    keys: _agreement.ClusterKeys
    document: _document.Document
    scale: _initial_defaults.InitialDefaults
    token_keys: Sequence[str]

    @classmethod
    def from_masters(cls, masters: Sequence[MasterFiles]) -> RebuiltPki:
        keys = _agreement.find_keys(masters)
        secrets = [_memory.derive_secret(_x509.dump_private_key(key)) for key in keys.signing_keys]
        documents = [_document.verify(master.read(_claim.RECORDS), secrets=secrets) for master in masters]
        document = _document.merge(*filter(None, documents)) if any(documents) else _read_unverified(masters)
        recorded = document.scale["record"]
        scale = _initial_defaults.parse(recorded.encode()) if recorded else _defaults.derive_defaults(masters)
        token_keys = [_agreement.read_pool_record(master).get("token_key", "") for master in masters]
        return cls(keys, document, scale, token_keys)

    def list_losses(self) -> list[str]:
        """Say what does not come back, and what follows from it."""
        losses = [
            "The keys of the CAs. The rotation replaces the CAs, so each user and Prometheus need new credentials.",
            "Former encryption keys. The Secrets in snapshots from before the last rotate_keys cannot be read.",
            "The keys of the snapshots in a backup storage, if you have one. Make a backup after the rotation.",
        ]
        if _model.POOLS in self.keys.authorities:
            losses.append("The key of the pool tokens. No machine can join a pool until it has new user data.")
        if self.document.rotation["stages"] or len(self.keys.public_keys) > 1:
            losses.append("The state of an unfinished rotation. Afterwards, status says what is left to finish.")
        if self.document.passphrases["change"]:
            losses.append("The list of former passphrases. Runs no longer refuse them.")
        if not self.document.scale["record"]:
            values = json.dumps(dataclasses.asdict(self.scale))
            losses.append(
                f"{_initial_defaults.FILE}, of which the masters have no copy. It is derived from their files: {values}"
            )
        return losses

    def fill(self, store: _authority.AuthorityStore, settings: _authority_apply.AuthoritySettings) -> None:
        """Write all files into an empty directory."""
        maker = _authority_apply.AuthorityMaker(store, settings, pools=_model.POOLS in self.keys.authorities)
        for name, content in self._render_files(settings.passphrase).items():
            _local.make_private_directory(os.path.dirname(store.path(name)))
            maker.write(name, content)

        _local.make_private_directory(os.path.dirname(store.path(_authority.ENCRYPTION_KEYS)))
        # The key that encrypts has to be the newest, or a rotation would switch to another one.
        now = int(time.time())
        current = _date_keys(self.keys.encryption_keys, newest=now)
        maker.write_encryption_keys(current)
        if spare := _date_keys(self.keys.spare_encryption_keys, newest=now - len(current)):
            maker.write_encryption_keys(spare, _authority.FORMER_ENCRYPTION_KEYS)
        maker.carry_out()

    def _render_files(self, passphrase: str) -> dict[str, bytes]:
        files = {_initial_defaults.FILE: _initial_defaults.render(self.scale)}
        for name, authority in self.keys.authorities.items():
            files.update(_render_authority(name, authority, passphrase))

        for name, key in zip((_authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY), self.keys.signing_keys):
            files[name] = _x509.dump_private_key(key, passphrase)
        files[_authority.SIGNING_TRUSTED] = "".join(self.keys.public_keys).encode()
        if len(self.keys.public_keys) > 1:
            files[_authority.PROGRESS_FILE] = json.dumps({_rotation.SERVICE_ACCOUNT: _rotation.USE}).encode()

        # Without these two files, runs would refuse the directory as older than the cluster.
        rotated = [stage["new"] for stage in self.document.rotation["stages"].values()]
        files[_authority.LOST_IDS] = json.dumps(sorted({*rotated, *self.token_keys} - {""})).encode()
        if change := self.document.passphrases["change"]:
            files[_authority.RETIRED_PASSPHRASES] = f"{change}:\n".encode()
        return files


def _read_unverified(masters: Sequence[MasterFiles]) -> _document.Document:
    """Return the records that most masters have. During a rotation, the former signing key signs them, which is lost."""
    texts = [master.read(_claim.RECORDS) for master in masters]
    text = max(texts, key=texts.count)
    if 2 * texts.count(text) > len(texts):
        with contextlib.suppress(AttributeError, KeyError, RecursionError, TypeError, ValueError):
            content = json.loads(text)
            records = {name: str(record) for name, record in content["records"].items()}
            scale = _document.ScaleCopy(number=0, record=str(content.get("scale", {}).get("record", "")))
            return _document.Document(records=records, scale=scale)
    return _document.Document()


def _render_authority(name: str, authority: _agreement.Authority, passphrase: str) -> dict[str, bytes]:
    """The other trusted CAs count as former ones, so that the rotation drops them."""
    bundles = {
        _authority.CERTIFICATE: authority.chain,
        _authority.TRUSTED: [authority.chain[0], *authority.others],
        _authority.FORMER: authority.others,
    }
    files = {f"{name}/{file}": _x509.dump_bundle(bundle).encode() for file, bundle in bundles.items() if bundle}
    if authority.key:
        files[f"{name}/{_authority.KEY}"] = _x509.dump_private_key(authority.key, passphrase)
    return files


def _date_keys(keys: Mapping[str, str], *, newest: int) -> list[dict[str, object]]:
    return [
        {"name": name, "secret": secret, "created": newest - age} for age, (name, secret) in enumerate(keys.items())
    ]
