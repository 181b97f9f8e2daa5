# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the passphrases and the local archives from which a run can get keys.

Most playbooks work without them, and a passphrase may be costly to look up. So each setting is evaluated only when it
is needed, and one that cannot be evaluated counts as empty.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..._common import _ansible, _inventory_sources, _local
from ..._common._formats import _vault
from ..._settings._values._value_reader import VariableError
from ..._settings._variables import _expressions
from . import _archive

MIN_PASSPHRASE_LENGTH = 16


class KeySources:
    """The settings of the first master."""

    def __init__(self, templar: Any, variables: Mapping[str, Any], *, masters: Sequence[str]) -> None:
        self._templar = templar
        self._variables = variables
        self._masters = masters

    def read_setting(self, name: str) -> Any:
        variables = self._variables
        if self._masters:
            variables = {**variables, **_ansible.get_raw_variables(variables["hostvars"], self._masters[0])}
        with contextlib.suppress(_expressions.ExpressionError, VariableError):
            return _expressions.Evaluator(self._templar, variables).evaluate_for_roles(name)
        return ""

    def list_passphrases(self) -> Iterator[str]:
        """Yield pki_passphrase first, because each member of a team needs that one anyway."""
        for name in ("pki_passphrase", "pki_archive_passphrase"):
            passphrase = str(self.read_setting(name) or "")
            if len(_vault.strip_passphrase(passphrase)) >= MIN_PASSPHRASE_LENGTH:
                yield passphrase

    def open_archives(self, *other_directories: str) -> Iterator[tuple[str, dict[str, bytes]]]:
        """Yield the path and the files of each archive of the playbook backup that opens, the newest first."""
        directories = set(other_directories)
        if configured := os.path.expanduser(self.read_setting("pki_archive_directory") or ""):
            directories.update([configured, _inventory_sources.make_hidden_path(configured)])
        paths = [path for directory in directories for path in Path(directory).glob("*.pki.vault")]
        passphrase = self.read_setting("pki_archive_passphrase") if paths else ""
        if not passphrase:
            return

        for path in sorted(paths, key=lambda path: path.name, reverse=True):
            with contextlib.suppress(_archive.ArchiveError, _local.LocalError, _vault.VaultError):
                content = _local.read(str(path)) or b""
                # Only the passphrase proves that the team has written it.
                if _vault.is_encrypted(content):
                    yield str(path), _archive.unpack(_vault.decrypt(content, passphrase))
