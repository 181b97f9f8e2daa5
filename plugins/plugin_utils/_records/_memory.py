# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run knows about the records of its cluster.

Each task is a process of its own, so this is a file in the private temporary folder that Ansible deletes at the end of the run.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hmac
import json
import os
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _rotation, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _document


@dataclasses.dataclass
class Memory:
    """Tasks that change it run once for all hosts.

    Attributes:
        secrets: of the key for tokens and of the former one. Each verifies a document. Empty if there are no keys yet.
        found: the documents of the hosts, merged.
        answered: the hosts that have returned their document, or that they have none.
        is_outdated: whether records have changed since the topology was computed.
        checked: whether masters have shown that pki is that of this cluster, and current.
        stages: the unfinished rotations of pki, if it was checked.
    """

    secrets: list[str] = dataclasses.field(default_factory=list)
    found: _document.Document = dataclasses.field(default_factory=_document.Document)
    answered: list[str] = dataclasses.field(default_factory=list)
    is_outdated: bool = False
    checked: bool = False
    stages: Mapping[str, Any] = dataclasses.field(default_factory=dict)

    def signed(self) -> str:
        """The document for the hosts. A control node with the former key has to learn that it is being replaced, so that key signs until then."""
        is_replaced = self.found.rotation["stages"].get(_rotation.SERVICE_ACCOUNT, {}).get("stage") in (_rotation.USE, _rotation.DROP)
        return _document.signed(self.found, secret=self.secrets[-1 if is_replaced else 0])


def secrets_of(store: _authority.AuthorityStore) -> list[str]:
    found: list[str] = []
    # The former key may be damaged. The task that needs a key reports that.
    with contextlib.suppress(_authority.AuthorityError):
        for name in (_authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY):
            if (key := store.read_key(name)) is None:
                break
            found.append(hmac.new(_x509.private_pem(key), b"records", "sha256").hexdigest())
    return found


def confirm(store: _authority.AuthorityStore) -> None:
    """Note that masters have shown these CAs and keys to be current."""
    with changing() as memory:
        memory.secrets, memory.checked, memory.stages = secrets_of(store), True, _rotation.progress(store)


def read() -> Memory:
    values = json.loads(_local.read(_path()) or b"{}")
    return Memory(**{**values, "found": _document.Document(**values.get("found", {}))})


@contextlib.contextmanager
def changing() -> Iterator[Memory]:
    yield (memory := read())
    with open(new := f"{_path()}.{os.getpid()}", "w", encoding="utf-8") as file:
        json.dump(dataclasses.asdict(memory), file)
    os.replace(new, _path())


def _path() -> str:
    return os.path.join(_ansible.setting("DEFAULT_LOCAL_TMP"), "quorate-records.json")
