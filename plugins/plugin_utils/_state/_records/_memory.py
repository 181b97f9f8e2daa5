# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run has learned about the records of its cluster, and about its checkout.

Each task is a process of its own. So this state is a file in the private temporary directory that Ansible deletes at
the end of the run.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hmac
from collections.abc import Iterator

from ....module_utils._problem import ERROR, Finding
from ..._common._run_files import _run_folder
from .._pki import _authority, _key_copy, _rotation
from .._witness import _host_report, _pki_summary
from . import _applied, _document


@dataclasses.dataclass
class Memory:
    """The state that the tasks of a run share. It needs no lock, because tasks that change it run once for all hosts.

    Attributes:
        secrets: The secrets that verify a document, derived from the key for tokens and from the former one. Empty if
            there are no keys yet.
        setting_secrets: The secrets that encrypt the digests of the settings. No host can derive them.
        document: The documents of the hosts, merged.
        with_records: The hosts that have returned a document with a valid signature.
        unfinished: What each of these hosts says about runs that have ended early. Only a run without the lock asks.
        unverified: The hosts that have returned another document.
        key_copies: The copies of pki in those documents. Only the passphrase vouches for them.
        silent: The hosts that have not answered, each with the reason.
        is_outdated: Whether the topology has to be computed again, because it lacks addresses or records have changed.
        begins_again: Whether the run has given its claims back, because it has waited for another run or fetched pki.
        pki: The CAs and keys in pki_directory.
        reports: What hosts have answered to the module witness.
        validated_run: The ID of the claim under which the checkout was validated.
        masters: The masters that have answered, and can act for the run.
        findings: How the checkout differs from the cluster, although the run goes on.
        hosts_are_empty: Whether the reports show that there is no cluster yet.
        builds: Whether the run may build a new cluster.
        checked: Whether the reports show that pki is that of this cluster, and current.
        versions: The versions that follow from the reports, for a cluster that has no record of them.
        installed: The versions that were installed last, according to the checksum file.
        checkout: The inventory, if the run applies its settings.
        planned_bans: Lines that the record of bans gets after the preflight, and before any certificate is signed.
    """

    secrets: list[str] = dataclasses.field(default_factory=list)
    setting_secrets: list[str] = dataclasses.field(default_factory=list)
    document: _document.Document = dataclasses.field(default_factory=_document.Document)
    with_records: list[str] = dataclasses.field(default_factory=list)
    unfinished: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    unverified: list[str] = dataclasses.field(default_factory=list)
    key_copies: list[_key_copy.KeyCopy] = dataclasses.field(default_factory=list)
    silent: dict[str, str] = dataclasses.field(default_factory=dict)
    is_outdated: bool = False
    begins_again: bool = False
    pki: _pki_summary.PkiSummary = dataclasses.field(default_factory=_pki_summary.PkiSummary)
    reports: list[_host_report.HostReport] = dataclasses.field(default_factory=list)
    validated_run: str = ""
    masters: list[str] = dataclasses.field(default_factory=list)
    findings: list[Finding] = dataclasses.field(default_factory=list)
    hosts_are_empty: bool = False
    builds: bool = False
    checked: bool = False
    versions: dict[str, str] = dataclasses.field(default_factory=dict)
    installed: dict[str, str] = dataclasses.field(default_factory=dict)
    checkout: _applied.Checkout | None = None
    planned_bans: list[str] = dataclasses.field(default_factory=list)

    def sign_document(self) -> str:
        """Return the document as the hosts store it.

        While the key for tokens is being replaced, the former key signs. So a control node that has only that key
        still learns of the rotation.
        """
        rotation = self.document.rotation["stages"].get(_rotation.SERVICE_ACCOUNT, {})
        is_being_replaced = rotation.get("stage") in (_rotation.USE, _rotation.DROP)
        secret = self.secrets[-1] if is_being_replaced else self.secrets[0]
        return _document.sign(self.document, secret=secret)


def derive_secrets(store: _authority.AuthorityStore) -> list[str]:
    """Return the secrets that sign and verify documents, the current one first."""
    return [derive_secret(pem) for pem in store.read_signing_keys()]


def derive_secret(signing_key: bytes) -> str:
    return hmac.new(signing_key, b"records", "sha256").hexdigest()


def refresh_pki(store: _authority.AuthorityStore) -> None:
    """Note what the run itself has changed in pki. The CAs of a new cluster are current from now on."""
    with edit() as memory:
        memory.secrets = derive_secrets(store)
        memory.setting_secrets = _applied.derive_secrets(store)
        memory.pki = _pki_summary.summarize(store)
        if memory.hosts_are_empty:
            memory.checked = True


def begin_again() -> None:
    """Forget what the hosts have said, and have the stage begin read the checkout and take the lock again."""
    _write(Memory(is_outdated=True, begins_again=True))


def merge_signed(offered: str, stored: str) -> str:
    """Merge the signed document that this run offers with the one that another run has stored on a host meanwhile."""
    memory = read()
    ours = _document.verify(offered, secrets=memory.secrets)
    theirs = _document.verify(stored, secrets=memory.secrets)
    if ours is None or theirs is None:
        return offered
    merged = _document.merge(ours, theirs)
    return dataclasses.replace(memory, document=merged).sign_document()


def read() -> Memory:
    """Return a copy of the state. Use C(edit) to change it."""
    values = _run_folder.read("records", {})
    if not values:
        return Memory()
    values["document"] = _document.Document(**values["document"])
    values["pki"] = _pki_summary.PkiSummary(**values["pki"])
    values["reports"] = [_host_report.from_dict(report) for report in values["reports"]]
    values["findings"] = [Finding(ERROR, **finding) for finding in values["findings"]]
    return Memory(**values)


@contextlib.contextmanager
def edit() -> Iterator[Memory]:
    """Yield the state, and store it at the end of the block, unless that raises an exception."""
    memory = read()
    yield memory
    _write(memory)


def _write(memory: Memory) -> None:
    values = dataclasses.asdict(memory)
    values["findings"] = [
        {"what": finding.what, "remedy": finding.remedy, "category": finding.category} for finding in memory.findings
    ]
    _run_folder.write("records", values)
