# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which key has signed a token of a service account."""

from __future__ import annotations

import base64
import hashlib
import json
import re

SECRET_TYPE = "kubernetes.io/service-account-token"


def key_id(token: str) -> str:
    """ID of the key that signed a token. Empty if it cannot be read."""
    header = token.partition(".")[0]
    try:
        return str(json.loads(base64.urlsafe_b64decode(header + "=" * (-len(header) % 4))).get("kid", ""))
    except (ValueError, AttributeError):
        return ""


def key_ids(bundle: str) -> list[str]:
    """The ID of each public key in PEM: its digest, in URL-safe base64 without padding."""
    keys = map(base64.b64decode, re.findall(r"-----BEGIN PUBLIC KEY-----([^-]+)-----", bundle))
    return [base64.urlsafe_b64encode(hashlib.sha256(key).digest()).decode().rstrip("=") for key in keys]
