# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks before a run that its CAs and keys can be opened."""

from __future__ import annotations

from collections.abc import Sequence

from ....module_utils._problem import Problem
from ..._settings._variables import _value_checks
from . import _authority


def list_passphrases(settings: _value_checks.InventorySettings) -> list[str]:
    """Return all passphrases that a key or an archive may have while they are being changed."""
    values = settings.values.get(next(iter(settings.values), ""), {})
    former = values.get("rotate_former_passphrases") or []
    passphrases = [*former, values.get("pki_passphrase"), values.get("pki_archive_passphrase")]
    return [passphrase for passphrase in passphrases if passphrase]


def find_ca_store(
    settings: _value_checks.InventorySettings, *, folder: str, other_passphrases: Sequence[str] = ()
) -> _authority.AuthorityStore | None:
    """Return the CAs of the cluster. None if a mistake in the inventory hides where they are."""
    names = ("pki_directory", "pki_passphrase")
    host = next(iter(settings.values), "")
    values = settings.values.get(host, {})
    if not folder or any(name in settings.given.get(host, ()) and name not in values for name in names):
        return None
    return _authority.AuthorityStore(
        values.get("pki_directory") or f"{folder}/pki",
        values.get("pki_passphrase") or "",
        other_passphrases=other_passphrases,
    )


def find_problems(store: _authority.AuthorityStore | None) -> list[Problem]:
    """Report CAs and keys that cannot be used, for example because the passphrase is wrong."""
    if store is None:
        return []
    remedy = (
        "Correct pki_passphrase or the file, or restore the directory from a backup. "
        "If a colleague has changed the passphrase, move the directory away, and get the new one as on a new control node. "
        "To change the passphrase, or to finish a change, run rotate_passphrases with rotate_former_passphrases. "
        "If the passphrase is lost, run rotate_ca with -e rotate_lost=passphrase: see docs/backup.md#a-passphrase-is-lost"
    )
    return [Problem(place=store.directory, what=what.rstrip("."), remedy=remedy) for what in store.problems()]
