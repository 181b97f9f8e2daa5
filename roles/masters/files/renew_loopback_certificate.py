# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart the API server of this master before its loopback certificate expires. loopback-certificate.timer starts it.

usage: renew_loopback_certificate.py OWN_URL OTHER_URL ...

At its start, an API server makes a certificate for its requests to itself, which lasts 1,096 days. Only a restart renews
it. The API server does not exit when it has expired, and /readyz has no check for it. Since 1.36 /livez has one.

RuntimeMaxSec of systemd could restart all masters together, and like /livez it misses a change of the clock.
"""

from __future__ import annotations

import socket
import ssl
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Sequence

CA = "/etc/kubernetes/pki/ca-chain.crt"
LOOPBACK_NAME = "apiserver-loopback-client"
ANSWER_SECONDS = 10

RENEWAL_DAYS = 365
URGENT_DAYS = 30
"""With fewer days left, another master that is down no longer delays the restart. It may never return."""

TURN_SECONDS = 300
"""Longer than the unit of the API server may take to stop and to start."""


def _log(message: str) -> None:
    sys.stderr.write(f"{message}\n")


def read_days_left(url: str) -> float:
    """Return the days until the loopback certificate of an API server expires."""
    # The certificate is self-signed, and only its date is used.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    address = urllib.parse.urlsplit(url)
    connection = socket.create_connection((address.hostname, address.port or 443), timeout=ANSWER_SECONDS)
    with context.wrap_socket(connection, server_hostname=LOOPBACK_NAME) as session:
        certificate = session.getpeercert(binary_form=True)
    command = ["openssl", "x509", "-inform", "DER", "-noout", "-enddate"]
    line = subprocess.run(command, input=certificate, stdout=subprocess.PIPE, check=True).stdout.decode()
    return (ssl.cert_time_to_seconds(line.strip().removeprefix("notAfter=")) - time.time()) / 86400


def is_ready(url: str) -> bool:
    context = ssl.create_default_context(cafile=CA)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    try:
        with opener.open(f"{url}/readyz", timeout=ANSWER_SECONDS):
            return True
    except OSError:
        return False


def compute_wait(own: str, others: Sequence[str], *, now: float) -> float:
    """Return the seconds until the next turn of this master. The masters take turns by the clock."""
    if not others:
        return 0
    masters = sorted([own, *others])
    return (masters.index(own) * TURN_SECONDS - now) % (len(masters) * TURN_SECONDS)


def renew(own: str, others: Sequence[str]) -> None:
    if read_days_left(own) > RENEWAL_DAYS:
        return
    time.sleep(compute_wait(own, others, now=time.time()))
    # A run may have restarted it meanwhile.
    days_left = read_days_left(own)
    if days_left > RENEWAL_DAYS:
        return
    not_ready = [url for url in others if not is_ready(url)] if days_left > URGENT_DAYS else []
    if not_ready:
        _log(f"kube-apiserver is not restarted today, because these are not ready: {', '.join(not_ready)}")
        return
    _log(f"Restarting kube-apiserver, because its loopback certificate has {days_left:.0f} days left.")
    subprocess.run(["systemctl", "try-restart", "kube-apiserver.service"], check=True)


def main() -> None:
    own, *others = sys.argv[1:]
    try:
        renew(own, others)
    except ConnectionRefusedError:
        _log("kube-apiserver does not run. It gets a new loopback certificate when it starts.")


if __name__ == "__main__":
    main()
