# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which key has signed a token of a service account."""

from __future__ import annotations

import base64
import hashlib
import json

from .. import _pem

SECRET_TYPE = "kubernetes.io/service-account-token"


def read_key_id(token: str) -> str:
    """Return the ID of the key that signed a token. Empty if it cannot be read."""
    header = token.partition(".")[0]
    try:
        padding = "=" * (-len(header) % 4)
        fields = json.loads(base64.urlsafe_b64decode(header + padding))
        return str(fields.get("kid", ""))
    except (ValueError, AttributeError):
        return ""


def compute_key_ids(bundle: str) -> list[str]:
    """Return the ID of each public key in PEM: its digest, in URL-safe base64 without padding."""
    ids = []
    for block in _pem.find_blocks(bundle, _pem.PUBLIC_KEY):
        digest = hashlib.sha256(base64.b64decode(block.body)).digest()
        ids.append(base64.urlsafe_b64encode(digest).decode().rstrip("="))
    return ids
