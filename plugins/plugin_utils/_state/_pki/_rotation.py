# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: replaces CAs and keys in pki_directory, in three stages.

- C(add) creates the new one. All hosts accept it beside the old one.
- C(use) signs or encrypts with the new one. The old one is still accepted.
- C(drop) ends that.

All hosts must have applied a stage before the next one begins. The next stage follows from the files. Each step writes
one file atomically, and is skipped if the file is as wanted. So an interrupted rotation is continued. C(rotation.json)
lists what is being rotated until all hosts have applied the last stage. So no other rotation begins before.

If a CA has expired, hosts trust nothing that it signed. There is no old state that works and has to be kept, so C(add)
also uses the new one.

Only its issuer can replace an intermediate CA. So its rotation waits before C(add): it writes C(next.key) and C(next.csr),
and begins once the user has provided C(next.crt).

A pool has only one token at a time. So the token key has no stage C(use), and C(drop) switches to the new one. By then
no old CA or key of the same rotation can read the new tokens.

The keys of the snapshots in the backup storage are replaced in the stage C(drop) of the keys that encrypt Secrets.
"""

from __future__ import annotations

import datetime
import json
import os
from collections.abc import Callable, Collection
from functools import partial
from typing import TYPE_CHECKING

from ....module_utils._pki import _model
from ..._common import _local
from ..._common._formats import _x509
from . import _authority, _authority_apply, _pool_secrets
from ._authority import (
    CERTIFICATE,
    FORMER,
    FORMER_ENCRYPTION_KEYS,
    FORMER_KEY,
    FORMER_SIGNING_KEY,
    KEY,
    NEXT_CERTIFICATE,
    NEXT_KEY,
    NEXT_REQUEST,
    NEXT_SIGNING_KEY,
    NEXT_TOKEN_KEY,
    PROGRESS_FILE,
    SIGNING_KEY,
    SIGNING_TRUSTED,
    SNAPSHOT_KEYS,
    TOKEN_KEY,
    TRUSTED,
)
from ._authority_apply import AuthorityStep

if TYPE_CHECKING:
    from cryptography import x509

ADD = "add"
USE = "use"
DROP = "drop"
STAGES = (ADD, USE, DROP)
SERVICE_ACCOUNT = "service_account"
ENCRYPTION = "encryption"
POOL_TOKENS = "pool_tokens"
NAMES = (*_model.ALL_AUTHORITIES, SERVICE_ACCOUNT, ENCRYPTION)
"""The CAs and keys that hosts have, and that pass all three stages."""
ALL_NAMES = (*NAMES, POOL_TOKENS)

PEM_END = "-----END PUBLIC KEY-----\n"


def read_unfinished(store: _authority.AuthorityStore) -> dict[str, str]:
    """Return the CAs and keys whose rotation has not ended, each with its last stage."""
    return dict(json.loads(store.read(PROGRESS_FILE) or b"{}"))


def _is_cross_signed(certificate: x509.Certificate, *, ca: x509.Certificate, issuer: x509.Certificate) -> bool:
    """Return whether a certificate has the subject of one CA, and the signature of another."""
    return certificate.subject == ca.subject and _x509.is_issued_by(certificate, issuer)


class Rotation:
    """The rotation of each CA and key in a directory."""

    def __init__(
        self,
        store: _authority.AuthorityStore,
        settings: _authority_apply.AuthoritySettings,
        *,
        expired: Collection[str] = (),
        self_signed: bool = False,
    ) -> None:
        """Nothing is read yet.

        C(expired) names CAs that count as expired although their certificates are valid. With C(self_signed), a
        self-signed CA may replace an intermediate one.
        """
        self._self_signed = self_signed
        self._store = store
        self._expired = expired
        self._maker = _authority_apply.AuthorityMaker(store, settings)

    def find_next_stage(self, name: str) -> str:
        """Return the stage of a CA or key that comes next. It is C(add) if no rotation has begun."""
        if name == SERVICE_ACCOUNT:
            return self._find_signing_key_stage()
        if name == ENCRYPTION:
            return self._find_encryption_stage()
        if name == POOL_TOKENS:
            return DROP if self._store.read(NEXT_TOKEN_KEY) else ADD
        return self._find_ca_stage(name)

    def has_expired(self, name: str) -> bool:
        """Return whether this is a CA that has expired."""
        return name in self._expired or (name in _model.ALL_AUTHORITIES and self._store.has_expired(name))

    def plan_next_stage(self, name: str) -> list[AuthorityStep]:
        """Return the steps of the next stage. They change only files in this directory."""
        if self.has_expired(name):
            return self._plan_add_ca(name) + self._plan_use_ca(name)
        stage = self.find_next_stage(name)
        if name == SERVICE_ACCOUNT:
            key_planners = {
                ADD: self._plan_add_signing_key,
                USE: self._plan_use_signing_key,
                DROP: self._plan_drop_signing_key,
            }
            return key_planners[stage]()
        if name == ENCRYPTION:
            return self._plan_encryption_keys(stage)
        if name == POOL_TOKENS:
            return [self._plan_token_key(stage)]
        ca_planners = {ADD: self._plan_add_ca, USE: self._plan_use_ca, DROP: self._plan_drop_ca}
        return ca_planners[stage](name)

    def select_due(self, names: Collection[str], stage: str) -> list[str]:
        """Return the CAs and keys that have this stage next.

        None is rotated again before all hosts have applied its last stage.
        """
        progress = self._read_progress()

        def is_due(name: str) -> bool:
            if self.has_expired(name):
                return stage == ADD
            awaits_hosts = stage == ADD and progress.get(name) == DROP
            return self.find_next_stage(name) == stage and not awaits_hosts

        return [name for name in names if is_due(name)]

    def carry_out(self, names: Collection[str], stage: str) -> list[AuthorityStep]:
        """Carry out a stage of those CAs and keys that have it next. Return the steps."""
        with _local.hold_lock(self._store.path(_authority_apply.LOCK)):
            self._store.forget()
            due = self.select_due(names, stage)
            # Plan everything first, so that an error comes before the first change.
            steps = []
            for name in due:
                steps += self.plan_next_stage(name)
            if due:
                progress = self._read_progress()
                progress.update(dict.fromkeys(due, stage))
                self._write_progress(progress)
            for step in steps:
                step.do()
        self._store.forget()
        return steps

    def select_waiting(self, names: Collection[str]) -> list[str]:
        """Return the intermediate CAs whose rotation cannot begin before their issuer has signed the next one."""
        return [name for name in self.select_due(names, ADD) if self._needs_issuer(name)]

    def plan_requests(self, authorities: Collection[str]) -> list[AuthorityStep]:
        """Return the steps that create the next keys and their signing requests. A request that was sent stays valid."""
        steps = []
        for authority in authorities:
            steps += self._plan_next_key(authority)
            if not self._has_request(authority):
                make = partial(self._maker.make_next_request, authority)
                steps.append(self._build_step("make", f"{authority}/{NEXT_REQUEST}", make))
        return steps

    def write_requests(self, authorities: Collection[str]) -> list[AuthorityStep]:
        """Carry out the steps of L(plan_requests), and return them."""
        with _local.hold_lock(self._store.path(_authority_apply.LOCK)):
            steps = self.plan_requests(authorities)
            for step in steps:
                step.do()
        return steps

    def explain_waiting(self, authorities: Collection[str]) -> str:
        """Say who has to sign which request, and how to go on."""
        heading = "The rotation has not begun, because an intermediate CA needs its next certificate from its issuer."
        tasks = [
            f"{name}: have {self._describe_issuer(name)} sign {self._store.path(name)}/{NEXT_REQUEST}, "
            f"and save the certificate beside it as {NEXT_CERTIFICATE}."
            for name in authorities
        ]
        advice = (
            "Then run the same command again. To leave that issuer for a self-signed CA, add "
            "-e rotate_to_self_signed=true. To replace only other CAs, run rotate_ca with rotate_only."
        )
        return "\n".join([heading, *tasks, advice])

    def end(self, names: Collection[str]) -> None:
        """Note that all hosts have applied the last stage. Rotations that are not finished stay as they are."""
        finished = self.select_finished(names)
        if finished:
            remaining = {name: stage for name, stage in self._read_progress().items() if name not in finished}
            self._write_progress(remaining)

    def select_begun(self, names: Collection[str]) -> list[str]:
        """Return the CAs and keys whose rotation has begun, and has not ended."""
        return [name for name in names if name in self._read_progress() or self.find_next_stage(name) != ADD]

    def select_finished(self, names: Collection[str]) -> list[str]:
        """Return the CAs and keys that have had their last stage, but are still listed as being rotated."""
        return [name for name in self._read_progress() if name in names and self.find_next_stage(name) == ADD]

    def _read_progress(self) -> dict[str, str]:
        return read_unfinished(self._store)

    def _write_progress(self, stages: dict[str, str]) -> None:
        if stages:
            self._maker.write(PROGRESS_FILE, json.dumps(stages, indent=1).encode() + b"\n")
        else:
            _local.remove(self._store.path(PROGRESS_FILE))

    def can_cross_sign(self, authority: str) -> bool:
        """Return whether the old CA signs the certificate of the new one.

        If not, clients that know only the old one are rejected from C(use) on.
        """
        return self._cross_sign_next_ca(authority) is not None

    def plan_repair(self, authority: str, former: x509.Certificate) -> AuthorityStep | None:
        """Return the step that takes a CA back to the stage C(use), for processes that trust only a former CA.

        Return None if the former CA cannot cross-sign the current one.
        """
        current = self._read_certificates(authority, CERTIFICATE)[0]
        former_key = self._store.read_key(f"{authority}/{FORMER_KEY}")
        if former_key is None or not _x509.is_key_of(former_key, former):
            return None
        now = datetime.datetime.now(tz=datetime.timezone.utc)
        if min(former.not_valid_after_utc, current.not_valid_after_utc) <= now:
            return None
        # Components send no certificate whose subject is also its issuer.
        if former.subject == current.subject:
            return None
        cross_certificate = _x509.cross_sign(current, issuer=former, key=former_key)
        if cross_certificate is None:
            return None
        add = partial(self._add_cross_certificate, authority, cross_certificate)
        return self._build_step("add what the former CA signed to", f"{authority}/{CERTIFICATE}", add)

    def _add_cross_certificate(self, authority: str, cross_certificate: x509.Certificate) -> None:
        with _local.hold_lock(self._store.path(_authority_apply.LOCK)):
            self._store.forget()
            # A later rotation may have begun already.
            if self._read_progress().get(authority) != ADD:
                self._write_progress({**self._read_progress(), authority: USE})
            signing, *ancestors = self._read_certificates(authority, CERTIFICATE)
            self._write_certificates(f"{authority}/{CERTIFICATE}", [signing, cross_certificate, *ancestors])

    def list_old_encryption_keys(self) -> list[str]:
        """Return the names of the keys that no longer encrypt, but may be needed to read older values."""
        if self.find_next_stage(ENCRYPTION) != DROP:
            return []
        return [key["name"] for key in self._store.read_encryption_entries()[1:]]

    # --- CAs

    def _find_ca_stage(self, authority: str) -> str:
        next_chain = self._read_certificates(authority, NEXT_CERTIFICATE)
        if next_chain:
            return USE if next_chain[0] in self._store.read_trusted_certificates(authority) else ADD
        # Also if its own rotation has not ended. The new one drops all former CAs.
        if self._store.is_without_key(authority):
            return ADD

        former_cas = self._read_former_cas(authority)
        chain = self._read_certificates(authority, CERTIFICATE)
        # After a repair, only the cross-signed certificate is left of the old CA.
        for certificate in chain[1:]:
            if any(_is_cross_signed(certificate, ca=chain[0], issuer=former) for former in former_cas):
                return DROP
        trusts_former = any(
            certificate in former_cas for certificate in self._store.read_trusted_certificates(authority)
        )
        return DROP if trusts_former else ADD

    def _read_former_cas(self, authority: str) -> list[x509.Certificate]:
        """Return the earlier CAs. If one of them signs again, it is not among them."""
        signing = self._read_certificates(authority, CERTIFICATE)[:1]
        return [entry for entry in self._read_certificates(authority, FORMER) if entry not in signing]

    def _is_intermediate(self, authority: str) -> bool:
        return not all(map(_x509.is_root, self._read_certificates(authority, CERTIFICATE)[:1]))

    def _describe_issuer(self, authority: str) -> str:
        return self._read_certificates(authority, CERTIFICATE)[0].issuer.rfc4514_string()

    def _needs_issuer(self, name: str) -> bool:
        if self._self_signed or name not in _model.ALL_AUTHORITIES:
            return False
        # The next key of an external signer must not be created here.
        if self._store.find_external_signer(name) or self._read_certificates(name, NEXT_CERTIFICATE):
            return False
        return self._is_intermediate(name)

    def _may_have_key_elsewhere(self, authority: str) -> bool:
        """Return whether a CA without its key was provided by the user, who may still have that."""
        if self._self_signed or not self._store.is_without_key(authority):
            return False
        return not _authority_apply.is_generated(authority, self._read_certificates(authority, CERTIFICATE)[0])

    def _has_request(self, authority: str) -> bool:
        """Return whether there is a signing request for the next key."""
        key = self._store.read_key(f"{authority}/{NEXT_KEY}")
        content = self._store.read(f"{authority}/{NEXT_REQUEST}") or b""
        try:
            request = _x509.read_request(content.decode(errors="replace"))
        except _x509.X509Error:
            return False
        return key is not None and key.public_key() == request.public_key()

    def _plan_next_key(self, authority: str) -> list[AuthorityStep]:
        key = f"{authority}/{NEXT_KEY}"
        if os.path.exists(self._store.path(key)):
            return []
        return [self._build_step("make", key, partial(self._maker.make_key, key))]

    def _plan_add_ca(self, authority: str) -> list[AuthorityStep]:
        certificate = f"{authority}/{NEXT_CERTIFICATE}"
        new_ca = "the new CA"
        if provided := self._read_certificates(authority, NEXT_CERTIFICATE):
            self._check_next_ca(authority)
            steps = self._plan_next_chain(authority)
            issuer = "itself" if _x509.is_root(provided[0]) else provided[0].issuer.rfc4514_string()
            new_ca += f" {provided[0].subject.rfc4514_string()}, signed by {issuer},"
        elif signer := self._store.find_external_signer(authority):
            raise _authority.AuthorityError(
                f"The CA {authority} uses the external signer {signer}, so its key is not here. Nothing was changed. "
                "Create the new CA where the key is, and put its certificate here as "
                f"{self._store.path(certificate)}. To replace only other CAs, name them with rotate_only."
            )
        elif self._needs_issuer(authority):
            raise _authority.AuthorityError(self.explain_waiting([authority]))
        elif self._may_have_key_elsewhere(authority):
            raise _authority.AuthorityError(
                f"The rotation has not begun, because the CA {authority} is your own: "
                f"{self._describe_issuer(authority)}. Put its {KEY} or its external signer into "
                f"{self._store.path(authority)}, or a new CA as {NEXT_CERTIFICATE} and {NEXT_KEY}, and run again. "
                "To replace it with a self-signed CA, add -e rotate_to_self_signed=true."
            )
        else:
            verb = "make"
            if self._is_intermediate(authority):
                verb = f"leave {self._describe_issuer(authority)} for the self-signed CA"
            make = partial(self._maker.make_authority, authority, key_name=NEXT_KEY, certificate_name=NEXT_CERTIFICATE)
            steps = [*self._plan_next_key(authority), self._build_step(verb, certificate, make)]
        trust = partial(self._trust_next_ca, authority)
        return [*steps, self._build_step(f"add {new_ca} to", f"{authority}/{TRUSTED}", trust)]

    def _plan_next_chain(self, authority: str) -> list[AuthorityStep]:
        """Append the certificates above the next CA, if the current CA has them. Issuers often return only one."""
        name = f"{authority}/{NEXT_CERTIFICATE}"
        provided = self._store.read_certificates(name)
        candidates = [*provided[1:], *self._store.read_ancestors(authority)]
        ancestors = _x509.find_ancestors(provided[0], candidates)
        top = [provided[0], *ancestors][-1]
        if authority == "kubernetes" and not _x509.is_root(top) and self._store.has_root(authority):
            raise _authority.AuthorityError(
                f"{self._store.path(name)} lacks the certificate of {top.issuer.rfc4514_string()}. Nothing was changed. "
                "Append the chain up to the root, because haproxy needs it to verify the API servers."
            )
        missing = [entry for entry in ancestors if entry not in provided]
        if not missing:
            return []
        return [
            self._build_step("append the chain to", name, partial(self._write_certificates, name, provided + missing))
        ]

    def _check_next_ca(self, authority: str) -> None:
        """Fail if the new CA cannot sign. A user may have provided it."""
        path = self._store.path(f"{authority}/{NEXT_CERTIFICATE}")
        certificate = self._read_certificates(authority, NEXT_CERTIFICATE)[0]
        tomorrow = datetime.datetime.now(tz=datetime.timezone.utc) + datetime.timedelta(days=1)
        if certificate.not_valid_after_utc <= tomorrow:
            raise _authority.AuthorityError(
                f"The first certificate of {path} has expired or expires within a day. Nothing was changed."
            )
        # Nobody gets this certificate. It shows whether an external signer signs with the new CA too.
        subject = _x509.Subject(common_name="quorate:rotation")
        key = _x509.make_key(_model.KEY_TYPES[0])
        try:
            self._store.sign(
                authority,
                subject,
                public_key=key.public_key(),
                life=datetime.timedelta(hours=1),
                certificate=NEXT_CERTIFICATE,
                csr=_x509.make_request(subject, key),
            )
        except _authority.AuthorityError as error:
            raise _authority.AuthorityError(
                f"The new CA {path} cannot be used, and nothing was changed. {error}"
            ) from error

    def _trust_next_ca(self, authority: str) -> None:
        new = self._read_certificates(authority, NEXT_CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{TRUSTED}", [*self._store.read_trusted_certificates(authority), *new])

    def _plan_use_ca(self, authority: str) -> list[AuthorityStep]:
        next_ca = self._read_certificates(authority, NEXT_CERTIFICATE)[:1]
        current_ca = self._read_certificates(authority, CERTIFICATE)[:1]
        steps = []
        # They are equal if this stage was interrupted before its last step.
        if next_ca != current_ca:
            record_former = partial(self._record_former_ca, authority)
            reorder = partial(self._move_next_ca_first, authority)
            activate = partial(self._activate_next_ca, authority)
            steps = [
                self._build_step("add the old CA to", f"{authority}/{FORMER}", record_former),
                self._build_step("move the new CA to the top of", f"{authority}/{TRUSTED}", reorder),
                self._build_step("write the new CA to", f"{authority}/{CERTIFICATE}", activate),
            ]
        steps.append(self._build_step("rename the keys in", authority, partial(self._rename_keys, authority)))
        return steps

    def _record_former_ca(self, authority: str) -> None:
        old = self._read_certificates(authority, CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{FORMER}", [*self._read_certificates(authority, FORMER), *old])

    def _move_next_ca_first(self, authority: str) -> None:
        # The order has no meaning to programs.
        # But they restart because their bundle has changed, and so they read their new certificates.
        new = self._read_certificates(authority, NEXT_CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{TRUSTED}", [*new, *self._store.read_trusted_certificates(authority)])

    def _activate_next_ca(self, authority: str) -> None:
        new_ca, *ancestors = self._read_certificates(authority, NEXT_CERTIFICATE)
        chain = [new_ca]
        cross_certificate = self._cross_sign_next_ca(authority)
        if cross_certificate:
            chain.append(cross_certificate)
        self._write_certificates(f"{authority}/{CERTIFICATE}", chain + ancestors)

    def _cross_sign_next_ca(self, authority: str) -> x509.Certificate | None:
        """Return the certificate of the new CA signed by the old one, or None if the old CA cannot sign it.

        Components send it after their own, so that clients that trust only the old CA accept them.
        """
        old_ca = self._read_certificates(authority, CERTIFICATE)[0]
        new_ca, *provided = self._read_certificates(authority, NEXT_CERTIFICATE)
        if self.has_expired(authority):
            return None
        # Components send no certificate whose subject is also its issuer. With the same key, they need none.
        if new_ca.subject == old_ca.subject and new_ca.public_key() != old_ca.public_key():
            return None
        if self._store.find_external_signer(authority) or self._store.is_without_key(authority):
            # The owner of the key may have put the cross-signed certificate into next.crt.
            for certificate in provided:
                if _is_cross_signed(certificate, ca=new_ca, issuer=old_ca):
                    return certificate
            return None
        _certificate, old_key = self._store.load_signer(authority)
        return _x509.cross_sign(new_ca, issuer=old_ca, key=old_key)

    def _rename_keys(self, authority: str) -> None:
        ca = self._read_certificates(authority, CERTIFICATE)[0]
        current_key = self._store.read_key(f"{authority}/{KEY}")
        next_key = self._store.read(f"{authority}/{NEXT_KEY}")
        is_renamed = current_key is not None and _x509.is_key_of(current_key, ca)
        # A CA with an external signer has no key here.
        if next_key and not is_renamed:
            if current_key:
                self._maker.write(f"{authority}/{FORMER_KEY}", self._store.read(f"{authority}/{KEY}") or b"")
            self._maker.write(f"{authority}/{KEY}", next_key)
        for name in (NEXT_REQUEST, NEXT_KEY, NEXT_CERTIFICATE):
            _local.remove(self._store.path(f"{authority}/{name}"))
        self._store.forget()

    def _plan_drop_ca(self, authority: str) -> list[AuthorityStep]:
        return [
            self._build_step(
                "remove what the old CA signed from",
                f"{authority}/{CERTIFICATE}",
                partial(self._drop_cross_certificate, authority),
            ),
            self._build_step(
                "remove the old CA from", f"{authority}/{TRUSTED}", partial(self._distrust_former_cas, authority)
            ),
        ]

    def _drop_cross_certificate(self, authority: str) -> None:
        ca, *others = self._read_certificates(authority, CERTIFICATE)
        ancestors = [certificate for certificate in others if certificate.subject != ca.subject]
        self._write_certificates(f"{authority}/{CERTIFICATE}", [ca, *ancestors])

    def _distrust_former_cas(self, authority: str) -> None:
        former = self._read_former_cas(authority)
        kept = [entry for entry in self._store.read_trusted_certificates(authority) if entry not in former]
        self._write_certificates(f"{authority}/{TRUSTED}", kept)

    # --- the key that signs tokens of service accounts

    def _find_signing_key_stage(self) -> str:
        new = self._store.read_key(NEXT_SIGNING_KEY)
        trusted = self._store.read_service_account_public_keys()
        if new:
            return USE if _x509.dump_public_key(new.public_key()) in trusted else ADD
        return DROP if trusted.count(PEM_END) > 1 else ADD

    def _plan_add_signing_key(self) -> list[AuthorityStep]:
        steps = []
        if not os.path.exists(self._store.path(NEXT_SIGNING_KEY)):
            steps.append(self._build_step("make", NEXT_SIGNING_KEY, partial(self._maker.make_key, NEXT_SIGNING_KEY)))
        return [*steps, self._build_step("add the new key to", SIGNING_TRUSTED, self._trust_next_signing_key)]

    def _trust_next_signing_key(self) -> None:
        trusted = self._store.read_service_account_public_keys() + self._read_public_pem(NEXT_SIGNING_KEY)
        self._maker.write(SIGNING_TRUSTED, trusted.encode())

    def _plan_use_signing_key(self) -> list[AuthorityStep]:
        return [self._build_step("replace", SIGNING_KEY, self._replace_signing_key)]

    def _replace_signing_key(self) -> None:
        if self._read_public_pem(SIGNING_KEY) != self._read_public_pem(NEXT_SIGNING_KEY):
            self._maker.write(FORMER_SIGNING_KEY, self._store.read(SIGNING_KEY) or b"")
            self._maker.write(SIGNING_KEY, self._store.read(NEXT_SIGNING_KEY) or b"")
        _local.remove(self._store.path(NEXT_SIGNING_KEY))

    def _plan_drop_signing_key(self) -> list[AuthorityStep]:
        return [self._build_step("remove the old key from", SIGNING_TRUSTED, self._drop_former_signing_key)]

    def _drop_former_signing_key(self) -> None:
        self._maker.write(SIGNING_TRUSTED, self._read_public_pem(SIGNING_KEY).encode())

    def _read_public_pem(self, name: str) -> str:
        key = self._store.read_key(name)
        if key is None:
            raise _authority.AuthorityError(f"The key {self._store.path(name)} vanished. Run again.")
        return _x509.dump_public_key(key.public_key())

    # --- the keys that encrypt Secrets

    def _find_encryption_stage(self) -> str:
        keys = self._store.read_encryption_entries()
        if len(keys) < 2:
            return ADD
        # The first key encrypts. A new key is appended, and the stage use moves it to the front.
        return USE if keys[0]["created"] < keys[-1]["created"] else DROP

    def _plan_encryption_keys(self, stage: str) -> list[AuthorityStep]:
        steps = []
        # First, because the other step ends the stage. An interrupted run then only adds keys once more.
        if stage == DROP and self._store.read(SNAPSHOT_KEYS):
            steps.append(self._build_step("add new keys to", SNAPSHOT_KEYS, self._maker.add_snapshot_keys))
        change_keys = partial(self._change_encryption_keys, stage)
        descriptions = {ADD: "add a new key to", USE: "switch to the new key in", DROP: "drop the old key from"}
        return [*steps, self._build_step(descriptions[stage], _authority.ENCRYPTION_KEYS, change_keys)]

    def _change_encryption_keys(self, stage: str) -> None:
        keys = self._store.read_encryption_entries()
        if stage == ADD:
            keys.append(_authority_apply.create_encryption_key(keys))
            self._maker.write_encryption_keys(keys)
            return

        former_keys = self._store.read_encryption_entries(FORMER_ENCRYPTION_KEYS)
        if stage == USE:
            self._maker.write_encryption_keys([keys[-1], *keys[:-1]])
            return

        # Snapshots of etcd need the key of their time.
        dropped_keys = [key for key in keys[1:] if key not in former_keys]
        self._maker.write_encryption_keys(former_keys + dropped_keys, FORMER_ENCRYPTION_KEYS)
        self._maker.write_encryption_keys(keys[:1])

    # --- the key from which the tokens of pools are derived

    def _plan_token_key(self, stage: str) -> AuthorityStep:
        if stage == ADD:
            history = _pool_secrets.list_token_key_digests(self._store)
            return self._build_step("make", NEXT_TOKEN_KEY, partial(self._maker.make_next_token_key, history))
        # A damaged key must not replace the one that works.
        self._store.read_key(NEXT_TOKEN_KEY)
        return self._build_step("replace", TOKEN_KEY, self._replace_token_key)

    def _replace_token_key(self) -> None:
        self._maker.write(TOKEN_KEY, self._store.read(NEXT_TOKEN_KEY) or b"")
        _local.remove(self._store.path(NEXT_TOKEN_KEY))

    # --- files

    def _read_certificates(self, authority: str, name: str) -> list[x509.Certificate]:
        return self._store.read_certificates(f"{authority}/{name}")

    def _write_certificates(self, name: str, certificates: list[x509.Certificate]) -> None:
        self._maker.write(name, _x509.dump_bundle(certificates).encode())

    def _build_step(self, description: str, name: str, do: Callable[[], None]) -> AuthorityStep:
        return AuthorityStep(f"{description} {self._store.path(name)}", do)
