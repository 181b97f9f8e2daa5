# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the texts of Ansible Vault out of the result of a task.

Before version 2.22, Ansible prints a result as later tasks read it. So the return values for people are hidden, and
those with data are not printed.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure

from .._common import _ansible
from .._common._formats._text_mask import TextMask
from .._common._run_files import _vaulted
from . import _old_values

TEXTS_FOR_PEOPLE = ("explanation", "msg", "notes", "plan", "problem", "report", "statement", "verdict")
"""The return values that roles print, if they are a text or lines."""

HEADERS_WITHOUT_SETTINGS = ("evicted pods", "members")


def hide(result: Mapping[str, Any], mask: TextMask) -> dict[str, Any]:
    """Return a result without the texts of a mask in what Ansible or a role prints of it."""
    hidden = dict(result)
    if result.get("warnings"):
        hidden["warnings"] = [_ansible.get_warning_text(warning) for warning in result["warnings"]]
    # Ansible prints all of a failure, and none of its data is applied.
    has_failed = result.get("failed") or result.get("unreachable")
    for name, value in hidden.items():
        if has_failed or name in ("diff", "warnings") or (name in TEXTS_FOR_PEOPLE and _is_text(value)):
            hidden[name] = mask.hide_in(value)
    if has_failed and _has_text_to_hide(hidden.get("exception"), mask):
        # Ansible has copied the message of the module into this object. It makes a new one.
        del hidden["exception"]
    return hidden


def hide_vaulted(result: dict[str, Any], *, is_verbose: bool) -> dict[str, Any]:
    """Return the final result of a task."""
    _ansible.rewrite_pending_warnings(_vaulted.hide)
    is_printed = is_verbose or any(result.get(name) for name in ("diff", "failed", "warnings", *TEXTS_FOR_PEOPLE))
    if not is_printed or not _vaulted.is_vault_used():
        return result
    mask = _vaulted.get_mask()
    hidden = hide(result, mask)
    if is_verbose and _has_text_to_hide(hidden, mask):
        _ansible.omit_from_verbose_output(hidden)
    return hidden


def hide_in_diff(result: dict[str, Any]) -> dict[str, Any]:
    """Return the result of a module without vaulted texts in its diff, also without those that it replaces."""
    diff = result.get("diff")
    if not diff or not _vaulted.is_vault_used():
        return result
    hidden = _vaulted.get_mask().hide_in(diff)
    for part in hidden if isinstance(hidden, list) else [hidden]:
        if _has_old_settings(part):
            part["before"] = _old_values.hide_in_file(part["before"], after=str(part.get("after") or ""))
    return {**result, "diff": hidden}


def hide_in_settings(settings: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """Return the changed settings of each component without vaulted texts, old or new."""
    if not _vaulted.is_vault_used():
        return dict(settings)
    hidden = _vaulted.get_mask().hide_in(settings)
    return {name: [_old_values.hide_in_setting(line) for line in lines] for name, lines in hidden.items()}


@contextlib.contextmanager
def hide_in_errors() -> Iterator[None]:
    """Replace an exception that quotes a vaulted text."""
    try:
        yield
    except Exception as error:
        message = _vaulted.hide(str(error))
        if message == str(error):
            raise
        # The type decides whether the host is unreachable.
        kind = AnsibleConnectionFailure if isinstance(error, AnsibleConnectionFailure) else AnsibleActionFail
        raise kind(message) from None


def _has_old_settings(part: Any) -> bool:
    if not isinstance(part, Mapping) or not isinstance(part.get("before"), str):
        return False
    return bool(part.get("before_header")) and part["before_header"] not in HEADERS_WITHOUT_SETTINGS


def _is_text(value: Any) -> bool:
    lines = value if isinstance(value, list) else [value]
    return all(isinstance(line, str) for line in lines)


def _has_text_to_hide(value: Any, mask: TextMask) -> bool:
    text = repr(value)
    return mask.hide(text) != text
