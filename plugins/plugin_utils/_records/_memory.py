# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run knows about the records of its cluster, and what witnesses have said about its checkout.

Each task is a process of its own, so this is a file in the private temporary folder that Ansible deletes at the end of the run.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hmac
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _rotation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _document
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _pki_summary


@dataclasses.dataclass
class Memory:
    """Tasks that change it run once for all hosts.

    Attributes:
        secrets: of the key for tokens and of the former one. Each verifies a document. Empty if there are no keys yet.
        found: the documents of the hosts, merged.
        with_records: the hosts that have returned one of these documents.
        unverified: the hosts that have returned another document.
        silent: why a host has not answered.
        is_outdated: whether records have changed since the topology was computed.
        keys: what pki has, see C(_witness/_pki_summary.py).
        heard: what witnesses have said, see C(_witness/_host_report.py).
        heard_for: the ID of the claim under which they were heard.
        masters: those among them that can act for the run.
        outdated: what they have said against the checkout, although the run goes on. See C(_witness/_finding.py).
        is_new: whether they have shown that there is no cluster yet.
        checked: whether they have shown that pki is that of this cluster, and current.
        versions: those of a cluster that has no record of them, as they follow from what the witnesses have said.
        installed: what the checksum file tells of them.
    """

    secrets: list[str] = dataclasses.field(default_factory=list)
    found: _document.Document = dataclasses.field(default_factory=_document.Document)
    with_records: list[str] = dataclasses.field(default_factory=list)
    unverified: list[str] = dataclasses.field(default_factory=list)
    silent: dict[str, str] = dataclasses.field(default_factory=dict)
    is_outdated: bool = False
    keys: dict[str, Any] = dataclasses.field(default_factory=dict)
    heard: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    heard_for: str = ""
    masters: list[str] = dataclasses.field(default_factory=list)
    outdated: list[dict[str, str]] = dataclasses.field(default_factory=list)
    is_new: bool = False
    checked: bool = False
    versions: dict[str, str] = dataclasses.field(default_factory=dict)
    installed: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def stages(self) -> Mapping[str, Any]:
        """The unfinished rotations of pki. They count for the cluster only if pki was checked."""
        return _pki_summary.PkiSummary(**self.keys).stages

    def signed(self) -> str:
        """The document for the hosts. A control node with the former key has to learn that it is being replaced, so that key signs until then."""
        is_replaced = self.found.rotation["stages"].get(_rotation.SERVICE_ACCOUNT, {}).get("stage") in (_rotation.USE, _rotation.DROP)
        return _document.signed(self.found, secret=self.secrets[-1 if is_replaced else 0])


def secrets_of(store: _authority.AuthorityStore) -> list[str]:
    return [hmac.new(pem, b"records", "sha256").hexdigest() for pem in store.readable_signing_keys()]


def follow(store: _authority.AuthorityStore) -> None:
    """Note what the run itself has changed in pki. The CAs of a new cluster are current from now on."""
    with changing() as memory:
        memory.secrets, memory.keys = secrets_of(store), dataclasses.asdict(_pki_summary.summarize(store))
        memory.checked |= memory.is_new


def joined(offered: str, stored: str) -> str:
    """The document that a run offers, with what another run has stored on a host meanwhile."""
    memory = read()
    own, other = (_document.verified(text, secrets=memory.secrets) for text in (offered, stored))
    return dataclasses.replace(memory, found=_document.merged(own, other)).signed() if own and other else offered


def read() -> Memory:
    values = _run_folder.read("records", {})
    return Memory(**{**values, "found": _document.Document(**values.get("found", {}))})


@contextlib.contextmanager
def changing() -> Iterator[Memory]:
    yield (memory := read())
    _run_folder.write("records", dataclasses.asdict(memory))
