# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what every run has to know about an adoption that is not finished."""

from __future__ import annotations

from .._host import _files
from . import _model


def needs_plain_secrets() -> bool:
    """Whether this master can still go back to an API server of kubeadm that has no encryption."""
    record = _files.read_json(_model.RECORD)
    if not isinstance(record, dict) or record.get("stage") == _model.FINISHING:
        return False
    return bool(record.get("fixed", {}).get(_model.ENCRYPTION_SETTING) == "false")
