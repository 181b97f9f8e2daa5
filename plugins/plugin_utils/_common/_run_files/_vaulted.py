# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers the texts of Ansible Vault for all processes of a run, and hides them.

Hide only what people read. Data that a later task applies or compares has to stay as it is.
"""

from __future__ import annotations

import functools
import secrets
from collections.abc import Iterable
from typing import Any

from ansible.utils.display import Display

from ....module_utils import _mask
from .. import _ansible
from .._formats import _text_mask
from . import _run_folder

# A killed run leaves its files behind, so this one is encrypted with a key that is only in memory.
# Ansible imports this file before it forks, and each task inherits the key.
_KEY = secrets.token_hex()
_FILE = f"vaulted-{secrets.token_hex(8)}"


def add(texts: Iterable[str]) -> None:
    """Note that the run uses Ansible Vault, and hide these texts from now on."""
    encodings = _text_mask.list_encodings(texts)
    _ansible.register_secrets(encodings)
    new_forms = _text_mask.list_forms(encodings) - get_mask().forms
    if new_forms or not is_vault_used():
        nonce = secrets.token_hex()
        _run_folder.append(_FILE, [[nonce, _mask.apply_mask(list(new_forms), _KEY + nonce)]])


def is_vault_used() -> bool:
    """Return whether the run has a vault password or an encrypted value."""
    return _get_file_size() > 0


def get_mask() -> _text_mask.TextMask:
    return _load_mask(_get_file_size())


def hide(text: str) -> str:
    return get_mask().hide(text)


def _get_file_size() -> int:
    try:
        return _run_folder.path(_FILE).stat().st_size
    except FileNotFoundError:
        return 0


@functools.lru_cache(maxsize=1)
def _load_mask(_file_size: int) -> _text_mask.TextMask:
    """The file only grows, so its size tells whether the cached mask is current."""
    forms = []
    for nonce, encrypted in _run_folder.read_entries(_FILE):
        forms += _mask.remove_mask(encrypted, _KEY + nonce)
    return _text_mask.TextMask(forms)


class HidingDisplay:
    """Ansible's display, without the vaulted texts."""

    def display(self, msg: str, *arguments: Any, **options: Any) -> None:
        Display().display(hide(msg), *arguments, **options)

    def detail(self, msg: str) -> None:
        """Print what the quiet output leaves out, because its summary has the result."""
        if not _ansible.is_output_quiet():
            self.display(msg)

    def warning(self, msg: str, *arguments: Any, **options: Any) -> None:
        Display().warning(hide(msg), *arguments, **options)

    def __getattr__(self, name: str) -> Any:
        return getattr(Display(), name)
