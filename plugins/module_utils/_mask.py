# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: hides the answer of a host from the logs of Ansible.

With -vvv, a connection prints what a module returns, but not the arguments that it pipes to the module. So the answer
is masked with a random argument, which is used once. The connection itself protects both on the network.
"""

from __future__ import annotations

import base64
import hashlib
import json
from typing import Any


def apply_mask(value: Any, mask: str) -> str:
    """Encode a value as text that can only be read with the mask."""
    content = json.dumps(value).encode()
    return base64.b64encode(xor_with_mask(content, mask)).decode()


def remove_mask(text: str, mask: str) -> Any:
    content = xor_with_mask(base64.b64decode(text), mask)
    return json.loads(content)


def xor_with_mask(content: bytes, mask: str) -> bytes:
    """Encrypt or decrypt bytes. A mask must not be used for a second content."""
    stream = hashlib.shake_256(mask.encode()).digest(len(content))
    number = int.from_bytes(content, "big") ^ int.from_bytes(stream, "big")
    return number.to_bytes(len(content), "big")
