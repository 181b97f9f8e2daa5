# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: replaces authorities and keys in pki_directory, in three stages.

- C(add) creates the new one. All hosts accept it beside the old one.
- C(use) signs or encrypts with the new one. The old one is still accepted.
- C(drop) ends that.

All hosts must have applied a stage before the next one begins. The next stage follows from the files. Each step writes one file atomically, and is skipped if
the file is as wanted. So an interrupted rotation is continued. C(rotation.json) lists what is being rotated until all hosts have applied the last stage. So no
other rotation begins before.

If an authority has expired, hosts trust nothing that it signed. There is no old state that works and has to be kept, so C(add) also uses the new one.
"""

from __future__ import annotations

import datetime
import json
import os
from collections.abc import Callable, Collection
from functools import partial
from typing import TYPE_CHECKING, Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki._authority import (
    CERTIFICATE,
    FORMER,
    FORMER_ENCRYPTION_KEYS,
    FORMER_KEY,
    FORMER_SIGNING_KEY,
    KEY,
    NEXT_CERTIFICATE,
    NEXT_KEY,
    NEXT_SIGNING_KEY,
    SIGNING_KEY,
    SIGNING_TRUSTED,
    TRUSTED,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki._authority_apply import AuthorityStep

if TYPE_CHECKING:
    from cryptography import x509

ADD, USE, DROP = STAGES = ("add", "use", "drop")
SERVICE_ACCOUNT, ENCRYPTION = "service_account", "encryption"
NAMES = (*_model.ALL_AUTHORITIES, SERVICE_ACCOUNT, ENCRYPTION)

RUNNING = "rotation.json"
PEM_END = "-----END PUBLIC KEY-----\n"


def unfinished(store: _authority.AuthorityStore) -> dict[str, str]:
    """The authorities and keys whose rotation has not ended, each with its last stage."""
    return dict(json.loads(store.read(RUNNING) or b"{}"))


class Rotation:
    """The rotation of each authority and key in a directory."""

    def __init__(
        self, store: _authority.AuthorityStore, settings: _authority_apply.Settings, *, expired: Collection[str] = ()
    ) -> None:
        """Nothing is read yet. C(expired) names authorities that count as expired although their certificates are valid."""
        self._store = store
        self._expired = expired
        self._maker = _authority_apply.AuthorityMaker(store, settings)

    def next_stage(self, name: str) -> str:
        """The stage of an authority or key that comes next. It is C(add) if no rotation has begun."""
        if name == SERVICE_ACCOUNT:
            return self._next_stage_of_signing_key()
        if name == ENCRYPTION:
            ages = [key["created"] for key in self._store.encryption_entries()]
            return ADD if len(ages) < 2 else USE if ages[0] < ages[-1] else DROP
        return self._next_stage_of_authority(name)

    def has_expired(self, name: str) -> bool:
        """Whether this is an authority that has expired."""
        return name in self._expired or (name in _model.ALL_AUTHORITIES and self._store.has_expired(name))

    def steps(self, name: str) -> list[AuthorityStep]:
        """The steps of the next stage. Only the files of this directory are changed."""
        if self.has_expired(name):
            return [*self._add_authority(name), *self._use_authority(name)]
        stage = self.next_stage(name)
        if name == SERVICE_ACCOUNT:
            return {ADD: self._add_signing_key, USE: self._use_signing_key, DROP: self._drop_signing_key}[stage]()
        if name == ENCRYPTION:
            return [
                self._step(
                    f"{stage} a key in", _authority.ENCRYPTION_KEYS, partial(self._change_encryption_keys, stage)
                )
            ]
        return {ADD: self._add_authority, USE: self._use_authority, DROP: self._drop_authority}[stage](name)

    def due(self, names: Collection[str], stage: str) -> list[str]:
        """Which of some authorities and keys have this stage next. None is rotated again before all hosts have applied its last stage."""
        running = self._running()

        def is_due(name: str) -> bool:
            if self.has_expired(name):
                return stage == ADD
            return self.next_stage(name) == stage and not (stage == ADD and running.get(name) == DROP)

        return [name for name in names if is_due(name)]

    def carry_out(self, names: Collection[str], stage: str) -> list[AuthorityStep]:
        """Carry out a stage of those authorities and keys that have it next. Return the steps."""
        with _local.locked(self._store.path(_authority_apply.LOCK)):
            self._store.forget()
            due = self.due(names, stage)
            # An error here comes before the first change.
            steps = [step for name in due for step in self.steps(name)]
            if due:
                self._write_running({**self._running(), **dict.fromkeys(due, stage)})
            for step in steps:
                step.do()
        self._store.forget()
        return steps

    def end(self, names: Collection[str]) -> None:
        """Note that all hosts have applied the last stage. Rotations that are not finished stay as they are."""
        if ending := self.ending(names):
            self._write_running({name: stage for name, stage in self._running().items() if name not in ending})

    def ending(self, names: Collection[str]) -> list[str]:
        """Which of some authorities and keys have had their last stage, but not their end."""
        return [name for name in self._running() if name in names and self.next_stage(name) == ADD]

    def _running(self) -> dict[str, str]:
        return unfinished(self._store)

    def _write_running(self, stages: dict[str, str]) -> None:
        if stages:
            self._maker.write(RUNNING, json.dumps(stages, indent=1).encode() + b"\n")
        else:
            _local.remove(self._store.path(RUNNING))

    def links(self, authority: str) -> bool:
        """Whether the old authority signs the certificate of the new one. If not, clients that know only the old one are rejected from C(use) on."""
        return self._link(authority) is not None

    def link_again(self, authority: str, former: x509.Certificate) -> AuthorityStep | None:
        """The step that takes an authority back to the stage C(use), for programs that trust only a former CA. None if that CA cannot sign."""
        signing, key = self._certificates(authority, CERTIFICATE)[0], self._store.read_key(f"{authority}/{FORMER_KEY}")
        has_key = key is not None and _x509.public_digest(key.public_key()) == _x509.public_digest(former.public_key())
        is_valid = min(former.not_valid_after_utc, signing.not_valid_after_utc) > datetime.datetime.now(
            tz=datetime.timezone.utc
        )
        # Programs send no certificate whose subject is also its issuer.
        usable = has_key and is_valid and former.subject != signing.subject
        link = _x509.cross_sign(signing, issuer=former, key=key) if key and usable else None
        if link is None:
            return None
        return self._step(
            "add what the former CA signed to", f"{authority}/{CERTIFICATE}", partial(self._add_link, authority, link)
        )

    def _add_link(self, authority: str, link: x509.Certificate) -> None:
        with _local.locked(self._store.path(_authority_apply.LOCK)):
            self._store.forget()
            # A later rotation may have begun already.
            if self._running().get(authority) != ADD:
                self._write_running({**self._running(), authority: USE})
            signing, *above = self._certificates(authority, CERTIFICATE)
            self._write_certificates(f"{authority}/{CERTIFICATE}", [signing, link, *above])

    def old_encryption_keys(self) -> list[str]:
        """Names of the keys that no longer encrypt, but may be needed to read older values."""
        return (
            [key["name"] for key in self._store.encryption_entries()[1:]] if self.next_stage(ENCRYPTION) == DROP else []
        )

    # --- authorities

    def _next_stage_of_authority(self, authority: str) -> str:
        new = self._certificates(authority, NEXT_CERTIFICATE)
        if new:
            return USE if new[0] in self._store.trusted_certificates(authority) else ADD
        old = self._former(authority)
        chain = self._certificates(authority, CERTIFICATE)
        # After a repair, only the link is left of the old authority.
        linked = any(
            entry.subject == chain[0].subject and _x509.issued(entry, one) for entry in chain[1:] for one in old
        )
        return DROP if linked or any(entry in old for entry in self._store.trusted_certificates(authority)) else ADD

    def _former(self, authority: str) -> list[x509.Certificate]:
        """The earlier authorities. If one of them signs again, it is not among them."""
        signing = self._certificates(authority, CERTIFICATE)[:1]
        return [entry for entry in self._certificates(authority, FORMER) if entry not in signing]

    def _add_authority(self, authority: str) -> list[AuthorityStep]:
        key, certificate = f"{authority}/{NEXT_KEY}", f"{authority}/{NEXT_CERTIFICATE}"
        steps = []
        if self._certificates(authority, NEXT_CERTIFICATE):
            self._check_next(authority)
        elif program := self._store.program(authority):
            raise _authority.AuthorityError(
                f"The CA {authority} signs with the program {program}, so its key is not here. Nothing was changed. Create the new CA where the key is, and "
                f"put its certificate here as {self._store.path(certificate)}. To replace only other CAs, name them with rotate_only."
            )
        else:
            # You can provide your own key and certificate under these names.
            if not os.path.exists(self._store.path(key)):
                steps.append(self._step("make", key, partial(self._maker.make_key, key)))
            make = partial(self._maker.make_authority, authority, key_name=NEXT_KEY, certificate_name=NEXT_CERTIFICATE)
            steps.append(self._step("make", certificate, make))
        return [*steps, self._step("add the new CA to", f"{authority}/{TRUSTED}", partial(self._trust_next, authority))]

    def _check_next(self, authority: str) -> None:
        """Fail if the new authority cannot sign. A user may have provided it."""
        path, certificate = (
            self._store.path(f"{authority}/{NEXT_CERTIFICATE}"),
            self._certificates(authority, NEXT_CERTIFICATE)[0],
        )
        if certificate.not_valid_after_utc <= datetime.datetime.now(tz=datetime.timezone.utc) + datetime.timedelta(
            days=1
        ):
            raise _authority.AuthorityError(
                f"The first certificate of {path} has expired or expires within a day. Nothing was changed."
            )
        # Nobody gets this certificate. It shows whether a program of the user signs with the new authority too.
        subject, key = _x509.Subject(common_name="quorate:rotation"), _x509.make_key(_model.KEY_TYPES[0])
        try:
            self._store.sign(
                authority,
                subject,
                public_key=key.public_key(),
                life=datetime.timedelta(hours=1),
                certificate=NEXT_CERTIFICATE,
            )
        except _authority.AuthorityError as error:
            raise _authority.AuthorityError(
                f"The new CA {path} cannot be used, and nothing was changed. {error}"
            ) from error

    def _trust_next(self, authority: str) -> None:
        new = self._certificates(authority, NEXT_CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{TRUSTED}", [*self._store.trusted_certificates(authority), *new])

    def _use_authority(self, authority: str) -> list[AuthorityStep]:
        steps = []
        if self._certificates(authority, NEXT_CERTIFICATE)[:1] != self._certificates(authority, CERTIFICATE)[:1]:
            steps = [
                self._step("add the old CA to", f"{authority}/{FORMER}", partial(self._note_former, authority)),
                self._step(
                    "move the new CA to the top of",
                    f"{authority}/{TRUSTED}",
                    partial(self._trust_next_first, authority),
                ),
                self._step(
                    "write the new CA to", f"{authority}/{CERTIFICATE}", partial(self._sign_with_next, authority)
                ),
            ]
        return [*steps, self._step("rename the keys in", authority, partial(self._rename_keys, authority))]

    def _note_former(self, authority: str) -> None:
        old = self._certificates(authority, CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{FORMER}", [*self._certificates(authority, FORMER), *old])

    def _trust_next_first(self, authority: str) -> None:
        # The order has no meaning to programs. But they restart because their bundle has changed, and so they read their new certificates.
        new = self._certificates(authority, NEXT_CERTIFICATE)[:1]
        self._write_certificates(f"{authority}/{TRUSTED}", [*new, *self._store.trusted_certificates(authority)])

    def _sign_with_next(self, authority: str) -> None:
        new, *above = self._certificates(authority, NEXT_CERTIFICATE)
        link = self._link(authority)
        self._write_certificates(f"{authority}/{CERTIFICATE}", [new, *([link] if link else []), *above])

    def _link(self, authority: str) -> x509.Certificate | None:
        """The certificate of the new authority, signed by the old one. Programs send it too, so clients that trust only the old authority accept them.
        None if the old authority cannot sign it. Its owner may have put it into C(next.crt)."""
        old, (new, *others) = (
            self._certificates(authority, CERTIFICATE)[0],
            self._certificates(authority, NEXT_CERTIFICATE),
        )
        if self.has_expired(authority):
            return None
        if self._store.program(authority) or self._store.is_without_key(authority):
            return next((entry for entry in others if entry.subject == new.subject and _x509.issued(entry, old)), None)
        return _x509.cross_sign(new, issuer=old, key=self._store.signer(authority)[1])

    def _rename_keys(self, authority: str) -> None:
        signing, current = self._certificates(authority, CERTIFICATE)[0], self._store.read_key(f"{authority}/{KEY}")
        following = self._store.read(f"{authority}/{NEXT_KEY}")
        is_renamed = current is not None and _x509.public_digest(current.public_key()) == _x509.public_digest(
            signing.public_key()
        )
        # A program that signs has no key here.
        if following and not is_renamed:
            if current:
                self._maker.write(f"{authority}/{FORMER_KEY}", self._store.read(f"{authority}/{KEY}") or b"")
            self._maker.write(f"{authority}/{KEY}", following)
        for name in (NEXT_KEY, NEXT_CERTIFICATE):
            _local.remove(self._store.path(f"{authority}/{name}"))
        self._store.forget()

    def _drop_authority(self, authority: str) -> list[AuthorityStep]:
        return [
            self._step(
                "remove what the old CA signed from", f"{authority}/{CERTIFICATE}", partial(self._drop_link, authority)
            ),
            self._step("remove the old CA from", f"{authority}/{TRUSTED}", partial(self._drop_former, authority)),
        ]

    def _drop_link(self, authority: str) -> None:
        signing, *others = self._certificates(authority, CERTIFICATE)
        self._write_certificates(
            f"{authority}/{CERTIFICATE}", [signing, *(one for one in others if one.subject != signing.subject)]
        )

    def _drop_former(self, authority: str) -> None:
        former = self._former(authority)
        kept = [entry for entry in self._store.trusted_certificates(authority) if entry not in former]
        self._write_certificates(f"{authority}/{TRUSTED}", kept)

    # --- the key that signs tokens of service accounts

    def _next_stage_of_signing_key(self) -> str:
        new, trusted = self._store.read_key(NEXT_SIGNING_KEY), self._store.service_account_trusted()
        if new:
            return USE if _x509.public_pem(new.public_key()) in trusted else ADD
        return DROP if trusted.count(PEM_END) > 1 else ADD

    def _add_signing_key(self) -> list[AuthorityStep]:
        steps = []
        if not os.path.exists(self._store.path(NEXT_SIGNING_KEY)):
            steps.append(self._step("make", NEXT_SIGNING_KEY, partial(self._maker.make_key, NEXT_SIGNING_KEY)))
        return [*steps, self._step("add the new key to", SIGNING_TRUSTED, self._trust_next_signing_key)]

    def _trust_next_signing_key(self) -> None:
        trusted = self._store.service_account_trusted() + self._public(NEXT_SIGNING_KEY)
        self._maker.write(SIGNING_TRUSTED, trusted.encode())

    def _use_signing_key(self) -> list[AuthorityStep]:
        return [self._step("replace", SIGNING_KEY, self._replace_signing_key)]

    def _replace_signing_key(self) -> None:
        if self._public(SIGNING_KEY) != self._public(NEXT_SIGNING_KEY):
            self._maker.write(FORMER_SIGNING_KEY, self._store.read(SIGNING_KEY) or b"")
            self._maker.write(SIGNING_KEY, self._store.read(NEXT_SIGNING_KEY) or b"")
        _local.remove(self._store.path(NEXT_SIGNING_KEY))

    def _drop_signing_key(self) -> list[AuthorityStep]:
        return [self._step("remove the old key from", SIGNING_TRUSTED, self._drop_former_signing_key)]

    def _drop_former_signing_key(self) -> None:
        self._maker.write(SIGNING_TRUSTED, self._public(SIGNING_KEY).encode())

    def _public(self, name: str) -> str:
        key = self._store.read_key(name)
        if key is None:
            raise _authority.AuthorityError(f"The key {self._store.path(name)} vanished. Run again.")
        return _x509.public_pem(key.public_key())

    # --- the keys that encrypt Secrets

    def _change_encryption_keys(self, stage: str) -> None:
        keys: list[dict[str, Any]] = self._store.encryption_entries()
        if stage == ADD:
            keys.append(_authority_apply.new_encryption_key(keys))
        else:
            former = self._store.encryption_entries(FORMER_ENCRYPTION_KEYS)
            if stage == DROP:
                # Snapshots of etcd need the key of their time.
                self._maker.write_encryption_keys(
                    [*former, *(key for key in keys[1:] if key not in former)], FORMER_ENCRYPTION_KEYS
                )
            keys = [keys[-1], *keys[:-1]] if stage == USE else keys[:1]
        self._maker.write_encryption_keys(keys)

    # --- files

    def _certificates(self, authority: str, name: str) -> list[x509.Certificate]:
        return self._store.certificates(f"{authority}/{name}")

    def _write_certificates(self, name: str, certificates: list[x509.Certificate]) -> None:
        self._maker.write(name, _x509.bundle_pem(certificates).encode())

    def _step(self, words: str, name: str, do: Callable[[], None]) -> AuthorityStep:
        return AuthorityStep(f"{words} {self._store.path(name)}", do)
