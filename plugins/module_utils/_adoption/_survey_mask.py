# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: hides the answer of a host from the logs of Ansible.

With -vvv, a connection prints what a module returns, but not the arguments that it pipes to the module. So the answer is masked with a random
argument, which is used once. The connection itself protects both on the network.
"""

from __future__ import annotations

import base64
import hashlib
import json
from typing import Any


def masked(value: Any, mask: str) -> str:
    return base64.b64encode(_combined(json.dumps(value).encode(), mask)).decode()


def unmasked(text: str, mask: str) -> Any:
    return json.loads(_combined(base64.b64decode(text), mask))


def _combined(content: bytes, mask: str) -> bytes:
    stream = hashlib.shake_256(mask.encode()).digest(len(content))
    return (int.from_bytes(content, "big") ^ int.from_bytes(stream, "big")).to_bytes(len(content), "big")
