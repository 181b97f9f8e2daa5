# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates what is missing in pki_directory. Existing CAs and keys are not replaced.

The steps are planned from the existing files. Each step writes one file atomically. So the next run continues after an
interrupted one.
"""

from __future__ import annotations

import base64
import dataclasses
import datetime
import functools
import json
import os
import secrets
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Optional

from ....module_utils._pki import _model
from ....module_utils._problem import show_hosts
from ..._common import _local
from ..._common._formats import _key_encryption, _vault, _x509
from . import _authority, _plan, _snapshot_keys

if TYPE_CHECKING:
    from cryptography import x509

LOCK = ".lock"
SECRETS = (_authority.SIGNING_KEY, _authority.ENCRYPTION_KEYS)
EXPIRY_WARNING_DAYS = 90
_KUBEADM_NAMES = ("kubernetes", "etcd-ca", "front-proxy-ca")
_CERTIFICATE_FILES = (_authority.CERTIFICATE, _authority.TRUSTED, _authority.FORMER, _authority.NEXT_CERTIFICATE)


@dataclasses.dataclass(frozen=True)
class AuthoritySettings:
    """Options for new CAs.

    Attributes:
        passphrase: encrypts the keys. Empty for no encryption.
        days: validity of a CA.
        key_type: type of its key, and of the key for service accounts.
    """

    passphrase: str
    days: int
    key_type: str


@dataclasses.dataclass(frozen=True)
class AuthorityStep:
    """One file to create or correct."""

    description: str
    do: Callable[[], object]


class AuthorityMaker:
    """Finds and creates what is missing in the directory of a store."""

    def __init__(
        self,
        store: _authority.AuthorityStore,
        settings: AuthoritySettings,
        *,
        pools: bool = False,
        snapshot_keys: bool = False,
    ) -> None:
        self._needs_snapshot_keys = snapshot_keys
        self._authorities = _model.ALL_AUTHORITIES if pools else _model.AUTHORITIES
        self._store = store
        self._settings = settings

    def find_missing(self) -> list[str]:
        """Return the names of missing CAs and secrets.

        The CA of pools has its own check, so that new pools do not stop the playbook heal.
        """
        authorities = [name for name in _model.AUTHORITIES if not self._store.exists(name)]
        return authorities + [name for name in SECRETS if not self._exists(name)]

    def plan(self) -> list[AuthorityStep]:
        """Return all steps that are needed, in order."""
        steps = self._plan_directories()
        for authority in self._authorities:
            steps += self._plan_authority(authority)
        if _model.POOLS in self._authorities:
            steps += self._plan_key(_authority.TOKEN_KEY)
        steps += self._plan_signing_key()
        if not self._exists(_authority.ENCRYPTION_KEYS):
            steps.append(self._build_step("make", _authority.ENCRYPTION_KEYS, self._make_encryption_keys))
        if self._needs_snapshot_keys and not self._exists(_authority.SNAPSHOT_KEYS):
            steps.append(self._build_step("make", _authority.SNAPSHOT_KEYS, self.add_snapshot_keys))
        return steps + self._plan_protection()

    def carry_out(self) -> list[AuthorityStep]:
        """Apply all steps under a lock, and return them.

        Ansible can run this for several hosts at once. Only the first process creates the files.
        """
        root = self._store.directory
        done = []
        if _local.make_private_directory(root):
            done.append(_build_directory_step(root))
        _authority.keep_out_of_git(root)
        with _local.hold_lock(os.path.join(root, LOCK)):
            self._store.forget()
            for step in self.plan():
                step.do()
                done.append(step)
        self._store.forget()
        return done

    def check(self) -> list[str]:
        """Fail if existing certificates or the settings cannot work.

        Return warnings. AuthorityStore.problems checks the keys.
        """
        self._check_days()
        warnings = []
        for authority in self._authorities:
            issuer = self._store.read_issuer(authority)
            if issuer is None:
                continue
            directory = self._store.path(authority)
            # While it is replaced, it may still sign until it has expired.
            margin = 0 if self._exists(f"{authority}/{_authority.NEXT_CERTIFICATE}") else _plan.DAY
            if issuer.not_after <= time.time() + margin:
                raise _authority.AuthorityError(
                    f"The CA {authority} in {directory} has expired or expires within a day, on "
                    f"{_plan.format_date(issuer.not_after)}. Replace it with the playbook rotate_ca."
                )
            if issuer.not_after - time.time() < EXPIRY_WARNING_DAYS * _plan.DAY:
                warnings.append(
                    f"The CA {authority} in {directory} expires on {_plan.format_date(issuer.not_after)}. "
                    "Rotate it before then, with the playbook rotate_ca."
                )
            if not self._store.has_root(authority):
                warnings.append(
                    f"The root certificate of the CA {authority} is missing in {directory}. Append it to "
                    f"{_authority.CERTIFICATE}: programs that use OpenSSL, such as haproxy, need it to verify "
                    "servers."
                )
            if not self._trusts_itself(authority):
                raise _authority.AuthorityError(
                    f"{_authority.TRUSTED} in {directory} trusts none of the certificates in "
                    f"{_authority.CERTIFICATE}, so hosts would refuse what it signs. "
                    f"Add the first certificate of {_authority.CERTIFICATE} to {_authority.TRUSTED}. "
                    "Do not add a root CA, because every certificate below it could then log in."
                )
            warnings += self._check_trusted_ancestors(authority)
        return warnings

    # --- planning

    def _check_days(self) -> None:
        shortest = _model.MIN_CA_DAYS
        longest = _model.MAX_DAYS
        if not shortest <= self._settings.days <= longest:
            raise _authority.AuthorityError(
                f"CAs would be valid for {self._settings.days} days. Nothing was created. "
                f"Choose a number from {shortest} to {longest}."
            )

    def _check_trusted_ancestors(self, authority: str) -> list[str]:
        trusted = self._store.read_trusted_certificates(authority)
        return [
            f"{self._store.path(authority)}/{_authority.TRUSTED} has {ancestor.subject.rfc4514_string()}, which is "
            f"above the CA {authority}. So every certificate below it can log in, also after a rotation. "
            f"Replace it there with the first certificate of {_authority.CERTIFICATE}, and run site."
            for ancestor in self._store.read_ancestors(authority)
            if ancestor in trusted
        ]

    def _plan_directories(self) -> list[AuthorityStep]:
        secret_directories = [os.path.dirname(name) for name in SECRETS]
        steps = []
        for name in ["", *self._authorities, *secret_directories]:
            path = self._store.path(name).rstrip("/")
            if not os.path.isdir(path):
                steps.append(_build_directory_step(path))
            elif _local.get_mode(path) & 0o077:
                set_mode = functools.partial(_local.set_mode, path, _local.DIRECTORY_MODE)
                steps.append(AuthorityStep(f"set mode 0700 of {path}", set_mode))
        return steps

    def _plan_key(self, name: str) -> list[AuthorityStep]:
        if self._exists(name):
            return []
        return [self._build_step("make", name, functools.partial(self.make_key, name))]

    def _plan_authority(self, authority: str) -> list[AuthorityStep]:
        key = f"{authority}/{_authority.KEY}"
        certificate = f"{authority}/{_authority.CERTIFICATE}"
        trusted = f"{authority}/{_authority.TRUSTED}"
        steps = []
        if not self._exists(certificate):
            steps += self._plan_key(key)
            steps.append(self._build_step("make", certificate, functools.partial(self.make_authority, authority)))
        if not self._exists(trusted):
            steps.append(self._build_step("make", trusted, functools.partial(self._make_trusted, authority)))
        return steps

    def _plan_signing_key(self) -> list[AuthorityStep]:
        if self._exists(_authority.SIGNING_TRUSTED) and not self._exists(_authority.SIGNING_KEY):
            return [self._build_step("make", _authority.SIGNING_KEY, self._replace_lost_signing_key)]
        steps = self._plan_key(_authority.SIGNING_KEY)
        if not self._exists(_authority.SIGNING_TRUSTED):
            steps.append(self._build_step("make", _authority.SIGNING_TRUSTED, self._make_signing_trusted))
        return steps

    def _plan_protection(self) -> list[AuthorityStep]:
        """Encrypt keys that are not encrypted, or only weakly. Correct the mode of files that other users can read."""
        steps = []
        for name in self._list_files():
            path = self._store.path(name)
            if self._settings.passphrase and self._needs_encryption(name) and not os.path.islink(path):
                steps.append(self._build_step("encrypt", name, functools.partial(self._encrypt, name)))
            elif _local.get_mode(path) & 0o077:
                set_mode = functools.partial(_local.set_mode, path, _local.FILE_MODE)
                steps.append(AuthorityStep(f"set mode 0600 of {path}", set_mode))
        return steps

    def _list_files(self) -> list[str]:
        names = [*_authority.SECRET_FILES, _authority.SIGNING_TRUSTED]
        for authority in _model.ALL_AUTHORITIES:
            names += [f"{authority}/{name}" for name in _CERTIFICATE_FILES]
        return [name for name in names if self._exists(name)]

    def _needs_encryption(self, name: str) -> bool:
        content = self._store.read(name) or b""
        if name in _authority.ENCRYPTION_FILES:
            return not _vault.is_encrypted(content)
        return name.endswith(".key") and not (_x509.is_encrypted(content) and _key_encryption.is_strong(content))

    def _trusts_itself(self, authority: str) -> bool:
        """Return whether the trusted bundle accepts a certificate in the chain of the CA."""
        trusted = self._store.read_trusted_certificates(authority)
        for certificate in self._store.read_certificates(f"{authority}/{_authority.CERTIFICATE}"):
            if any(certificate == anchor or _x509.is_issued_by(certificate, anchor) for anchor in trusted):
                return True
        return False

    def _exists(self, name: str) -> bool:
        return os.path.exists(self._store.path(name))

    def _build_step(self, verb: str, name: str, do: Callable[[], None]) -> AuthorityStep:
        return AuthorityStep(f"{verb} {self._store.path(name)}", do)

    # --- steps

    def write(self, name: str, content: bytes) -> None:
        """Write a file of the directory."""
        _local.write_private(self._store.path(name), content)
        self._store.forget()

    def make_key(self, name: str) -> None:
        """Create a key of the configured type."""
        key = _x509.make_key(self._settings.key_type)
        self.write(name, _x509.dump_private_key(key, self._settings.passphrase))

    def make_next_token_key(self, history: Sequence[str]) -> None:
        """List the key after the digests of the earlier ones, and then write it. So no key is ever unlisted."""
        key = _x509.make_key(self._settings.key_type)
        digests = [*history, _x509.hash_public_key(key.public_key())]
        self.write(_authority.TOKEN_KEY_HISTORY, "".join(f"{digest}\n" for digest in digests).encode())
        self.write(_authority.NEXT_TOKEN_KEY, _x509.dump_private_key(key, self._settings.passphrase))

    def make_authority(
        self, authority: str, *, key_name: str = _authority.KEY, certificate_name: str = _authority.CERTIFICATE
    ) -> None:
        """Create the certificate of a CA for its key."""
        key = self._read_made_key(f"{authority}/{key_name}")
        name = _build_common_name(authority, key.public_key())
        now = datetime.datetime.now(tz=datetime.timezone.utc)
        certificate = _x509.make_authority(name, key, days=self._settings.days, now=now)
        self.write(f"{authority}/{certificate_name}", _x509.dump_bundle([certificate]).encode())

    def make_next_request(self, authority: str) -> None:
        """Create the signing request for the next key of an intermediate CA."""
        key = self._read_made_key(f"{authority}/{_authority.NEXT_KEY}")
        current = self._store.read_certificates(f"{authority}/{_authority.CERTIFICATE}")[0]
        request = _x509.make_authority_request(
            _build_common_name(authority, key.public_key()), key, predecessor=current
        )
        self.write(f"{authority}/{_authority.NEXT_REQUEST}", request.encode())

    def _read_made_key(self, name: str) -> _x509.PrivateKey:
        key = self._store.read_key(name)
        if key is None:
            raise _authority.AuthorityError(f"The key {self._store.path(name)} vanished. Run again.")
        return key

    def _make_trusted(self, authority: str) -> None:
        self.write(f"{authority}/{_authority.TRUSTED}", self._store.read_trusted(authority).encode())

    def _replace_lost_signing_key(self) -> None:
        """Trust the new key before it is written, so that an interrupted run leaves none whose tokens are rejected."""
        # The lost key stays trusted until rotate_keys drops it. With this entry, status says so.
        progress = json.loads(self._store.read(_authority.PROGRESS_FILE) or b"{}")
        if progress.get("service_account") != "add":
            progress["service_account"] = "use"
        self.write(_authority.PROGRESS_FILE, json.dumps(progress, indent=1).encode() + b"\n")
        key = _x509.make_key(self._settings.key_type)
        trusted = self._store.read_service_account_public_keys() + _x509.dump_public_key(key.public_key())
        self.write(_authority.SIGNING_TRUSTED, trusted.encode())
        self.write(_authority.SIGNING_KEY, _x509.dump_private_key(key, self._settings.passphrase))

    def _make_signing_trusted(self) -> None:
        key = self._read_made_key(_authority.SIGNING_KEY)
        self.write(_authority.SIGNING_TRUSTED, _x509.dump_public_key(key.public_key()).encode())

    def _make_encryption_keys(self) -> None:
        self.write_encryption_keys([create_encryption_key()])

    def add_snapshot_keys(self) -> None:
        _snapshot_keys.add_generation(self._store.directory, self._settings.passphrase)

    def write_encryption_keys(self, keys: Sequence[Mapping[str, Any]], name: str = _authority.ENCRYPTION_KEYS) -> None:
        """Write the keys that encrypt Secrets, in their order."""
        content = json.dumps(list(keys), indent=1).encode() + b"\n"
        self.write(name, _vault.encrypt(content, self._settings.passphrase))

    def _encrypt(self, name: str) -> None:
        content = self._store.read(name) or b""
        if name in _authority.ENCRYPTION_FILES:
            self.write(name, _vault.encrypt(content, self._settings.passphrase))
            return
        key = self._store.read_key(name)
        if key is not None:
            self.write(name, _x509.dump_private_key(key, self._settings.passphrase))


def is_generated(authority: str, certificate: x509.Certificate) -> bool:
    """Return whether a CA has the name that the collection or kubeadm gives one."""
    names = (_build_common_name(authority, certificate.public_key()), *_KUBEADM_NAMES)
    return certificate.subject.rfc4514_string() in [f"CN={name}" for name in names]


def _build_common_name(authority: str, public_key: object) -> str:
    """The name is unique, so that a rotated CA cannot be confused with the old one."""
    return f"{authority.replace('_', '-')}-ca-{_x509.hash_public_key(public_key)[:8]}"


def _build_directory_step(path: str) -> AuthorityStep:
    return AuthorityStep(f"make {path} (directory)", functools.partial(_make_directory, path))


def _make_directory(path: str) -> None:
    _local.make_private_directory(path)


def create_encryption_key(others: Iterable[Mapping[str, Any]] = ()) -> dict[str, Any]:
    """Return a new key for Secrets in etcd.

    It is newer than the others, also if the clock is behind: a rotation finds its stage from their order.
    """
    created = time.time()
    for key in others:
        created = max(created, key["created"] + 1)
    secret = base64.b64encode(secrets.token_bytes(32)).decode()
    return {"name": f"key-{secrets.token_hex(4)}", "secret": secret, "created": round(created, 3)}


def refuse_lost_secrets(
    maker: AuthorityMaker,
    store: _authority.AuthorityStore,
    hosts: Mapping[str, Optional[Mapping[str, Mapping[str, Any]]]],
) -> None:
    """Refuse to create files whose originals a running cluster may need.

    Fail if a secret of an existing cluster is missing, or if a file is missing while hosts are unreachable. C(hosts)
    has the observed certificates, or None for an unreachable host. C(_foreign_certificates) checks for missing CAs of
    reachable hosts.
    """
    missing_names = maker.find_missing()
    if not missing_names:
        return
    unreachable = sorted(name for name, certificates in hosts.items() if certificates is None)
    if unreachable:
        raise _authority.AuthorityError(
            f"{', '.join(missing_names)} would have to be made in {store.directory}, but {show_hosts(unreachable)} "
            "were not reached, and they may hold certificates of the lost ones. Reach all hosts, without --limit. "
            "For a new cluster take unreachable hosts out of the inventory."
        )
    observed = {name: certificates for name, certificates in hosts.items() if certificates}
    lost = [name for name in missing_names if name in SECRETS]
    holders = [
        name
        for name, entries in sorted(observed.items())
        if any(entry.get("authority") == "kubernetes" for entry in entries.values())
    ]
    if lost and holders:
        raise _authority.AuthorityError(
            f"{', '.join(lost)} is missing in {store.directory}, but {', '.join(holders)} belong to a cluster that "
            "was built with it. Nothing was changed. "
            "Restore it from a backup: without it, the API servers cannot decrypt Secrets or verify tokens."
        )
