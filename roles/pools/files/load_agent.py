# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches the agent of a pool from its cluster, unless the machine has it. It is a part of the user data, which has to be small."""

from __future__ import annotations

import base64
import http.client
import json
import os
import ssl
import sys
from pathlib import Path

FOLDER = Path("/etc/kubernetes/pool")
CA = Path("/etc/kubernetes/pki/ca.crt")


def write(path: Path, content: bytes, mode: int) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f".{path.name}.new")
    with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "wb") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    new.replace(path)


def fetch(server: str, join: dict[str, str]) -> bytes:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=join["ca"])
    # The CA may be an intermediate one. Python 3.9 has no name for this flag.
    context.verify_flags |= 0x80000
    connection = http.client.HTTPSConnection(server.partition("//")[2], context=context, timeout=10)
    path = f"/api/v1/namespaces/kube-system/secrets/quorate-pool-{join['pool']}"
    connection.request("GET", path, headers={"Authorization": f"Bearer {join['token']}"})
    answer = connection.getresponse()
    if answer.status != 200:
        raise OSError("the token is not valid: use the current user data" if answer.status == 401 else f"HTTP {answer.status}")
    return base64.b64decode(json.load(answer)["data"]["agent.zip"])


def main() -> None:
    join = json.loads((FOLDER / "join.json").read_text(encoding="utf-8"))
    if not CA.exists():
        write(CA, join["ca"].encode(), 0o644)
    if (FOLDER / "agent.zip").exists():
        return
    reasons = []
    for server in join["servers"]:
        try:
            write(FOLDER / "agent.zip", fetch(server, join), 0o600)
        except (OSError, http.client.HTTPException) as error:
            reasons.append(f"{server}: {error}")
        else:
            return
    sys.exit(f"This machine cannot join the pool {join['pool']}: {'; '.join(reasons)}. Trying again.")


if __name__ == "__main__":
    main()
