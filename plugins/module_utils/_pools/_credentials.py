# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the key and the certificates of a machine of a pool. The key never leaves it, and is its identity."""

from __future__ import annotations

import base64
import os
import time

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _request

FOLDER = "/etc/kubernetes/pool"
KEY = f"{FOLDER}/node.key"
ISSUER = f"{FOLDER}/issuer.crt"

ANSWER_SECONDS = 90


def certificate(usage: str) -> str:
    return f"{FOLDER}/{usage}.crt"


def _openssl(*arguments: str, stdin: bytes = b"") -> bytes:
    """The output of openssl, which may be binary. Pipes of C(_host.run) are text."""
    output = f"{FOLDER}/.output"
    _files.write_file(output, b"", mode="0600")
    try:
        _host.run(["openssl", arguments[0], "-out", output, *arguments[1:]], stdin=stdin)
        return _files.read_file(output) or b""
    finally:
        _files.remove_file(output)


def public_key() -> bytes:
    """The public key in DER. The key is made if there is none."""
    if not os.path.exists(KEY):
        _files.write_file(
            KEY, _openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"), mode="0600"
        )
    return _openssl("pkey", "-in", KEY, "-pubout", "-outform", "DER")


def is_due(usage: str, *, seconds: int) -> bool:
    """Whether a certificate is missing, is from a former CA, or has less than half of these seconds left."""
    path = certificate(usage)
    checks = (["verify", "-CAfile", ISSUER, path], ["x509", "-in", path, "-noout", "-checkend", str(seconds // 2)])
    return any(_host.run(["openssl", *check], check=False).code for check in checks)


def obtain(client: _client.Client, claim: _request.Claim) -> None:
    """Ask for a certificate, wait for it, and store it."""
    signature = _openssl("dgst", "-sha256", "-sign", KEY, stdin=_request.content(claim))
    name = client.request("POST", _request.PATH, body=_request.signing_request(claim, signature))["metadata"]["name"]
    end, pause = time.monotonic() + ANSWER_SECONDS, 0.1
    while True:
        time.sleep(pause)
        status = client.request("GET", _request.PATH / name)["status"]
        conditions = {one["type"]: one.get("message", "") for one in status.get("conditions") or ()}
        if status.get("certificate"):
            _files.write_file(certificate(claim.usage), base64.b64decode(status["certificate"]))
            return
        if refusal := conditions.get("Denied") or conditions.get("Failed"):
            raise _host.HostError(f"The cluster has denied the request {name}: {refusal}.")
        if time.monotonic() > end:
            missing = "kube-controller-manager has not signed" if conditions else "pool-approver has not decided on"
            raise _host.HostError(
                f"{missing} the request {name} within {ANSWER_SECONDS} s. Read its journal on the masters."
            )
        pause = min(pause * 1.5, 3)
