# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the key and the certificates of a machine of a pool.

The key never leaves it, and is its identity.
"""

from __future__ import annotations

import base64
import os
import time

from .._host import _files, _host
from .._kubernetes import _client
from . import _request

DIRECTORY = "/etc/kubernetes/pool"
KEY = f"{DIRECTORY}/node.key"
ISSUER = f"{DIRECTORY}/issuer.crt"

ANSWER_SECONDS = 90


def get_certificate_path(usage: str) -> str:
    return f"{DIRECTORY}/{usage}.crt"


def _run_openssl(*arguments: str, stdin: bytes = b"") -> bytes:
    """Run openssl, and return its output.

    That goes through a file, because it may be binary, and the pipes of C(_host.run) are text.
    """
    output = f"{DIRECTORY}/.output"
    _files.write_file(output, b"", mode="0600")
    try:
        _host.run(["openssl", arguments[0], "-out", output, *arguments[1:]], stdin=stdin)
        return _files.read_file(output) or b""
    finally:
        _files.remove_file(output)


def load_public_key() -> bytes:
    """Return the public key in DER. Create the private key if there is none."""
    if not os.path.exists(KEY):
        private_key = _run_openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
        _files.write_file(KEY, private_key, mode="0600")
    return _run_openssl("pkey", "-in", KEY, "-pubout", "-outform", "DER")


def is_renewal_due(usage: str, *, seconds: int) -> bool:
    """Whether a certificate is missing, is from a former CA, or has less than half of these seconds left."""
    path = get_certificate_path(usage)
    verification = _host.run(["openssl", "verify", "-CAfile", ISSUER, path], check=False)
    if verification.code != 0:
        return True
    expiry_check = _host.run(["openssl", "x509", "-in", path, "-noout", "-checkend", str(seconds // 2)], check=False)
    return expiry_check.code != 0


def obtain_certificate(client: _client.Client, claim: _request.NodeClaim) -> None:
    """Ask for a certificate, wait for it, and store it."""
    signature = _run_openssl("dgst", "-sha256", "-sign", KEY, stdin=_request.encode_request_info(claim))
    request = client.request("POST", _request.PATH, body=_request.build_signing_request(claim, signature))
    name = request["metadata"]["name"]
    deadline = time.monotonic() + ANSWER_SECONDS
    pause = 0.1
    while True:
        time.sleep(pause)
        status = client.request("GET", _request.PATH / name)["status"]
        conditions = {condition["type"]: condition.get("message", "") for condition in status.get("conditions") or ()}
        if status.get("certificate"):
            _files.write_file(get_certificate_path(claim.usage), base64.b64decode(status["certificate"]))
            return
        if refusal := conditions.get("Denied") or conditions.get("Failed"):
            raise _host.HostError(f"The cluster has denied the request {name}: {refusal}.")
        if time.monotonic() > deadline:
            missing = "kube-controller-manager has not signed" if conditions else "pool-approver has not decided on"
            raise _host.HostError(
                f"{missing} the request {name} within {ANSWER_SECONDS} s. Read its journal on the masters."
            )
        pause = min(pause * 1.5, 3)
