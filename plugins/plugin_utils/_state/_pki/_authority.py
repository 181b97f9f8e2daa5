# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the CAs in pki_directory and signs with them. It writes no files.

Each CA is a directory. C(ca.crt) starts with the signing certificate, and intermediates may follow. C(ca.key) is its
key. C(trusted.crt) contains the certificates that hosts trust. So the signing CA and the trusted ones can differ, as
they do during a rotation. C(_rotation) explains the other files.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import datetime
import functools
import json
import os
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, Optional

from ....module_utils._pki import _model
from ..._common import _git, _local
from ..._common._formats import _vault, _x509
from . import _external_signer, _plan

if TYPE_CHECKING:
    from cryptography import x509

CERTIFICATE = "ca.crt"
KEY = "ca.key"
TRUSTED = "trusted.crt"
FORMER = "former.crt"
NEXT_CERTIFICATE = "next.crt"
NEXT_KEY = "next.key"
NEXT_REQUEST = "next.csr"
FORMER_KEY = "former.key"
EXTERNAL_SIGNER = "sign"
"""An executable in the directory of a CA that signs instead of its key, so that the key can be kept elsewhere."""

SIGNING_KEY = "service_account/signing.key"
SIGNING_TRUSTED = "service_account/trusted.pub"
NEXT_SIGNING_KEY = "service_account/next.key"
FORMER_SIGNING_KEY = "service_account/former.key"
ENCRYPTION_KEYS = "encryption/keys.json"
FORMER_ENCRYPTION_KEYS = "encryption/former.json"
SNAPSHOT_KEYS = "encryption/snapshots.txt"
"""The keys of the snapshots in the backup storage."""
PROGRESS_FILE = "rotation.json"
TOKEN_KEY = "pools/token.key"
"""The tokens of pools are derived from it."""
NEXT_TOKEN_KEY = "pools/next-token.key"
TOKEN_KEY_HISTORY = "pools/token-keys.txt"
"""The digests of all token keys, one on each line and the oldest first. The first rotation creates it."""
RETIRED_PASSPHRASES = "retired-passphrases.txt"
"""A salted hash of each passphrase that was replaced, one on each line and the oldest first."""
LOST_IDS = "lost.json"
"""Only a directory that was rebuilt from the masters has it: the IDs of lost keys that the cluster may still name."""

ENCRYPTION_FILES = (SNAPSHOT_KEYS, FORMER_ENCRYPTION_KEYS, ENCRYPTION_KEYS)
SECRET_FILES = (
    SIGNING_KEY,
    NEXT_SIGNING_KEY,
    FORMER_SIGNING_KEY,
    *(f"{authority}/{name}" for authority in _model.ALL_AUTHORITIES for name in (KEY, NEXT_KEY, FORMER_KEY)),
    TOKEN_KEY,
    NEXT_TOKEN_KEY,
    *ENCRYPTION_FILES,
)
"""The files that pki_passphrase encrypts, in the order in which they get a new one.

Each run opens the first and the last. So no playbook takes an interrupted change for a finished one.
"""


def keep_out_of_git(directory: str) -> None:
    """Make Git ignore a directory of CAs, unless the user commits its keys on purpose."""
    _git.ignore_unless_tracked(directory, files=SECRET_FILES)


class AuthorityError(Exception):
    """A CA is missing or cannot be used."""


@dataclasses.dataclass(frozen=True)
class IssuedPair:
    """A certificate with its key, and the bundle that verifies the other side, as PEM."""

    certificate: str
    key: str
    trusted: str


def normalize_public_keys(content: bytes) -> str:
    """Restore the line ends of the public keys for tokens. Git or an editor may have changed them."""
    return "".join(f"{line}\n" for line in _local.decode_text(content).splitlines())


class AuthorityStore:
    """Read access to the CAs and keys in a directory of the control node.

    C(authority) is the name of a CA, such as etcd. C(name) is the path of a file within the directory.
    C(other_passphrases) also open files while the passphrase is being changed.
    """

    def __init__(self, directory: str, passphrase: str = "", *, other_passphrases: Sequence[str] = ()) -> None:
        self.directory = os.path.abspath(os.path.expanduser(directory))
        self._passphrases = [*other_passphrases, passphrase]
        self._certificate_cache: dict[str, list[x509.Certificate]] = {}
        self._signer_cache: dict[str, tuple[x509.Certificate, _x509.PrivateKey]] = {}

    # --- files

    def path(self, name: str) -> str:
        return os.path.join(self.directory, name)

    def exists(self, authority: str) -> bool:
        return os.path.exists(self.path(f"{authority}/{CERTIFICATE}"))

    def forget(self) -> None:
        """Clear the cache, so that all files are read again."""
        self._certificate_cache.clear()
        self._signer_cache.clear()

    def read(self, name: str) -> Optional[bytes]:
        """Return the content of a file, or None if it does not exist."""
        if not _x509.HAS_LIBRARY:
            raise AuthorityError(_x509.MISSING_LIBRARY)
        try:
            return _local.read(self.path(name))
        except _local.LocalError as error:
            raise AuthorityError(str(error)) from error

    def read_key(self, name: str) -> Optional[_x509.PrivateKey]:
        """Return a private key, or None if it does not exist."""
        content = self.read(name)
        if content is None:
            return None
        try:
            return _x509.read_private_key_with_any(content, self._passphrases)
        except _x509.X509Error as error:
            raise AuthorityError(f"The key {self.path(name)} cannot be used: {error}.") from None

    def read_certificates(self, name: str) -> list[x509.Certificate]:
        """Return the certificates in a file, or none if it does not exist. The result is cached."""
        if name not in self._certificate_cache:
            self._certificate_cache[name] = self._read_certificates(name)
        return self._certificate_cache[name]

    def _read_certificates(self, name: str) -> list[x509.Certificate]:
        content = self.read(name)
        if content is None:
            return []
        try:
            return _x509.read_bundle(content)
        except _x509.X509Error as error:
            raise AuthorityError(f"The file {self.path(name)} cannot be used: {error}.") from None

    # --- trust

    def read_trusted_certificates(self, authority: str) -> list[x509.Certificate]:
        """Return the certificates that hosts trust.

        By default that is only the signing certificate. If hosts trusted the root CA of a company, every certificate
        below that root could log in.
        """
        trusted = self.read_certificates(f"{authority}/{TRUSTED}")
        if trusted:
            return trusted
        return self.read_certificates(f"{authority}/{CERTIFICATE}")[:1]

    def read_trusted(self, authority: str) -> str:
        """Return the bundle that hosts trust, as PEM. The result is empty if the CA does not exist yet."""
        return _x509.dump_bundle(self.read_trusted_certificates(authority))

    def read_chain(self, authority: str) -> str:
        """Return the trusted bundle with all certificates above it, up to the root, as PEM.

        OpenSSL needs the root, because it does not accept an intermediate as the end of a chain.
        """
        certificates = self.read_certificates(f"{authority}/{CERTIFICATE}")
        ancestors = self.read_ancestors(authority)
        # Hosts have to know the ancestors of the next CA before it signs.
        ancestors += _select_ancestors(self.read_certificates(f"{authority}/{NEXT_CERTIFICATE}"))
        # Sorted, so that pods do not get another bundle if only the order of the trusted certificates changes.
        trusted = sorted(self.read_trusted_certificates(authority), key=_x509.fingerprint)
        return _x509.dump_bundle([*trusted, *certificates[:1], *ancestors])

    def has_root(self, authority: str) -> bool:
        """Return whether the root certificate of the chain is available."""
        entries = [*self.read_trusted_certificates(authority), *self.read_certificates(f"{authority}/{CERTIFICATE}")]
        return any(map(_x509.is_root, entries))

    def read_ancestors(self, authority: str) -> list[x509.Certificate]:
        """Return the certificates above the signing one. There are none for a self-signed CA."""
        return _select_ancestors(self.read_certificates(f"{authority}/{CERTIFICATE}"))

    def read_known(self, authority: str) -> list[x509.Certificate]:
        """Return all certificates of the CA, former ones included. The current signing certificate comes first."""
        by_fingerprint = {}
        for name in (CERTIFICATE, TRUSTED, FORMER):
            for certificate in self.read_certificates(f"{authority}/{name}"):
                by_fingerprint[_x509.fingerprint(certificate)] = certificate
        return list(by_fingerprint.values())

    def read_issuer(self, authority: str, certificate: str = CERTIFICATE) -> Optional[_plan.Issuer]:
        """Return the current signing certificate, or None if the CA does not exist yet."""
        chain = self.read_certificates(f"{authority}/{certificate}")
        if not chain:
            return None
        return _plan.Issuer(
            fingerprint=_x509.fingerprint(chain[0]),
            chain=tuple(_x509.fingerprint(entry) for entry in _select_intermediates(chain)),
            not_after=chain[0].not_valid_after_utc.timestamp(),
            can_sign=not self.is_without_key(authority),
        )

    def problems(self) -> Iterator[str]:
        """Yield a message for each secret that exists but cannot be used."""
        checks: dict[str, Callable[[], object]] = {
            SIGNING_KEY: self.read_service_account_key,
            ENCRYPTION_KEYS: self.read_encryption_keys,
        }
        for authority in _model.ALL_AUTHORITIES:
            key = f"{authority}/{KEY}"
            if self.exists(authority):
                checks[key] = functools.partial(self.load_signer, authority)
            else:
                # If only the key exists, its certificate will be created.
                checks[key] = functools.partial(self.read_key, key)
        for name, check in checks.items():
            try:
                if os.path.exists(self.path(name)):
                    check()
            except AuthorityError as error:
                yield str(error)

    # --- signing

    def load_signer(self, authority: str, certificate: str = CERTIFICATE) -> tuple[x509.Certificate, _x509.PrivateKey]:
        """Return the first certificate of a file of the CA, and its key.

        Both are checked first. The certificate may have expired.
        """
        name = f"{authority}/{certificate}"
        if name not in self._signer_cache:
            self._signer_cache[name] = self._load_signer(authority, certificate)
        return self._signer_cache[name]

    def has_expired(self, authority: str) -> bool:
        """Return whether the signing certificate has expired. Then all certificates that it signed have expired too."""
        return any(_has_expired(entry) for entry in self.read_certificates(f"{authority}/{CERTIFICATE}")[:1])

    def is_without_key(self, authority: str) -> bool:
        """Return whether the CA exists, but has neither a key nor an external signer."""
        return (
            self.exists(authority)
            and not self.find_external_signer(authority)
            and not os.path.exists(self.path(f"{authority}/{KEY}"))
        )

    def check_signer(self, authority: str, certificate: str = CERTIFICATE) -> None:
        """Fail if the CA cannot sign."""
        signer = self.find_external_signer(authority)
        if not signer:
            self.load_signer(authority, certificate)
        elif not os.access(signer, os.X_OK):
            raise AuthorityError(
                f"The external signer {signer} is not executable. Run chmod 700 on it. "
                "If its key is lost for good, delete it, and replace the CA with the playbook rotate_ca."
            )
        for entry in self.read_certificates(f"{authority}/{certificate}")[:1]:
            if _has_expired(entry):
                raise AuthorityError(
                    f"The CA {authority} in {self.path(authority)} expired on "
                    f"{entry.not_valid_after_utc:%Y-%m-%d}. Replace it with the playbook rotate_ca."
                )

    def sign(
        self,
        authority: str,
        subject: _x509.Subject,
        *,
        public_key: Any,
        life: datetime.timedelta,
        certificate: str = CERTIFICATE,
        csr: Optional[x509.CertificateSigningRequest] = None,
    ) -> str:
        """Sign a certificate for a public key. Return it with its intermediates, as PEM.

        Only an external signer gets C(csr), the signing request for this key.
        """
        self.check_signer(authority, certificate)
        chain = self.read_certificates(f"{authority}/{certificate}")
        executable = self.find_external_signer(authority)
        if executable:
            try:
                leaf = _external_signer.sign(
                    executable,
                    authority,
                    subject,
                    issuer=chain[:1],
                    public_key=public_key,
                    csr=csr,
                    not_after=_now() + life,
                )
            except _external_signer.SignerError as error:
                raise AuthorityError(str(error)) from error
        else:
            issuer, key = self.load_signer(authority, certificate)
            leaf = _x509.sign(subject, public_key, issuer=issuer, key=key, life=life, now=_now())
        return _x509.dump_bundle([leaf, *_select_intermediates(chain)])

    def issue(self, *, authority: str, common_name: str, organizations: Sequence[str], minutes: int) -> IssuedPair:
        """Create a key and a client certificate in memory."""
        key = _x509.make_key(_model.KEY_TYPES[0])
        subject = _x509.Subject(common_name=common_name, organizations=tuple(organizations))
        certificate = self.sign(
            authority,
            subject,
            public_key=key.public_key(),
            life=datetime.timedelta(minutes=minutes),
            certificate=self.choose_client_ca_file(authority),
            csr=_x509.make_request(subject, key),
        )
        return IssuedPair(certificate, _x509.dump_private_key(key).decode(), self.read_trusted(authority))

    def choose_client_ca_file(self, authority: str) -> str:
        """Return the name of the file with the CA that signs now.

        If the key of the CA is lost, the next CA signs as soon as hosts trust it. Otherwise a rotation could not
        replace a CA without a key, because its first stage needs such certificates.
        """
        if not self.is_without_key(authority):
            return CERTIFICATE
        next_chain = self.read_certificates(f"{authority}/{NEXT_CERTIFICATE}")
        if next_chain and next_chain[0] in self.read_trusted_certificates(authority):
            return NEXT_CERTIFICATE
        return CERTIFICATE

    def find_external_signer(self, authority: str) -> str:
        """Return the path of the external signer of a CA, or an empty string.

        One that has lost its mode, as in a copy, counts too. Otherwise a rotation would create the next key here.
        """
        path = self.path(f"{authority}/{EXTERNAL_SIGNER}")
        replaces_key = os.path.exists(path) and not os.path.exists(self.path(f"{authority}/{KEY}"))
        return path if replaces_key or os.access(path, os.X_OK) else ""

    def _load_signer(self, authority: str, certificate: str) -> tuple[x509.Certificate, _x509.PrivateKey]:
        directory = self.path(authority)
        chain = self.read_certificates(f"{authority}/{certificate}")
        if not chain:
            raise AuthorityError(
                f"There is no CA {authority} in {directory}. Correct pki_directory, or run site for a new cluster."
            )
        # An interrupted rotation may have left the new key under its first name.
        names = (KEY, NEXT_KEY) if certificate == CERTIFICATE else (NEXT_KEY,)
        candidates = [self.read_key(f"{authority}/{name}") for name in names]
        key = next((key for key in candidates if key is not None and _x509.is_key_of(key, chain[0])), None)
        if key is None and os.path.exists(self.path(f"{authority}/{names[0]}")):
            raise AuthorityError(
                f"{names[0]} in {directory} is not the key of the first certificate in {certificate}. "
                "Put the right one there."
            )
        if key is None:
            raise AuthorityError(
                f"The CA {authority} in {directory} has a certificate but no key, so it cannot sign. "
                f"Put the key of {certificate} there as {names[0]}."
                + (" If it is lost, replace the CA with the playbook rotate_ca." if certificate == CERTIFICATE else "")
            )
        if not _x509.is_ca(chain[0]):
            raise AuthorityError(
                f"The first certificate of {certificate} in {directory} is not a CA certificate, so it may not sign."
            )
        return chain[0], key

    # --- other secrets

    def read_service_account_key(self) -> str:
        """Return the key that signs tokens of service accounts, as unencrypted PEM."""
        return _x509.dump_private_key(self._read_signing_key()).decode()

    def read_service_account_key_id(self) -> str:
        """Return the key ID in tokens: the digest of the public key, in URL-safe base64 without padding."""
        digest = bytes.fromhex(_x509.hash_public_key(self._read_signing_key().public_key()))
        return base64.urlsafe_b64encode(digest).decode().rstrip("=")

    def read_signing_keys(self) -> Iterator[bytes]:
        """Yield the service account signing key and the former one, as unencrypted PEM.

        Stop at a missing or damaged key. The task that needs the key reports it.
        """
        with contextlib.suppress(AuthorityError):
            for name in (SIGNING_KEY, FORMER_SIGNING_KEY):
                key = self.read_key(name)
                if key is None:
                    break
                yield _x509.dump_private_key(key)

    def _read_signing_key(self) -> _x509.PrivateKey:
        key = self.read_key(SIGNING_KEY)
        if key is None:
            raise AuthorityError(
                f"There is no {self.path(SIGNING_KEY)}. Correct pki_directory, or run site for a new cluster."
            )
        return key

    def read_service_account_public_keys(self) -> str:
        """Return the public keys that verify tokens of service accounts, as PEM.

        The result is empty if there are none yet.
        """
        return normalize_public_keys(self.read(SIGNING_TRUSTED) or b"")

    def read_encryption_keys(self) -> list[dict[str, str]]:
        """Return the keys that encrypt Secrets in etcd, as C(name) and C(secret) (32 bytes in base64).

        The first one encrypts new data.
        """
        return [{"name": key["name"], "secret": key["secret"]} for key in self.read_encryption_entries()]

    def read_encryption_entries(self, name: str = ENCRYPTION_KEYS) -> list[dict[str, Any]]:
        """Return the encryption keys in a file, each also with C(created), in seconds since the epoch."""
        path = self.path(name)
        content = self.read(name)
        if content is None and name == FORMER_ENCRYPTION_KEYS:
            return []
        if content is None:
            raise AuthorityError(f"There is no {path}. Correct pki_directory, or run site for a new cluster.")
        try:
            keys = json.loads(_vault.decrypt_with_any(content, self._passphrases))
            return [
                {"name": str(key["name"]), "secret": str(key["secret"]), "created": float(key.get("created", 0))}
                for key in keys
            ]
        except (_vault.VaultError, ValueError, KeyError, TypeError) as error:
            raise AuthorityError(f"The file {path} cannot be used: {error}.") from None


def _select_ancestors(chain: Sequence[x509.Certificate]) -> list[x509.Certificate]:
    """Return the certificates above a CA, up to the root.

    The cross-signed certificate of a rotation has the subject of the CA. It is left out, because it leads to no root of
    its own.
    """
    return [entry for entry in chain[1:] if entry.subject != chain[0].subject]


def _select_intermediates(chain: Sequence[x509.Certificate]) -> list[x509.Certificate]:
    """Return the intermediates that a server or client sends after its certificate.

    The other side already has the root.
    """
    return [entry for entry in chain if not _x509.is_root(entry)]


def _has_expired(certificate: x509.Certificate) -> bool:
    return certificate.not_valid_after_utc <= _now()


def _now() -> datetime.datetime:
    return datetime.datetime.now(tz=datetime.timezone.utc)
