#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: served_certificates
short_description: Internal. Wait until components use their renewed certificates
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Connects to TLS ports and compares the certificate that the component serves with its file on the host.
  - Components of Kubernetes and etcd read a renewed certificate without a restart, some of them up to a minute later.
  - The module fails if a component still serves another certificate after O(wait), or does not answer.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  ports:
    description:
      - Path of the certificate for each port. A port is written as C(ADDRESS:PORT).
    type: dict
    required: true
  wait:
    description:
      - Seconds to wait for all of them.
    type: float
    default: 120
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import socket
import ssl
from collections.abc import Mapping

from ..module_utils import _module, _pem
from ..module_utils._host import _files, _host, _http

POLL_SECONDS = 1.0
TIMEOUT = 5.0


def check_port(port: str, path: str) -> str:
    """Return why a port does not serve the certificate in a file. The result is empty if it does."""
    certificates = _pem.find_blocks(_files.read_file(path) or b"", _pem.CERTIFICATE)
    if not certificates:
        return f"there is no certificate in {path}"
    installed = ssl.PEM_cert_to_DER_cert(certificates[0].text)
    host, _colon, number = port.rpartition(":")
    try:
        with (
            socket.create_connection((host, int(number)), timeout=TIMEOUT) as connection,
            _http.create_tls_context().wrap_socket(connection) as tls,
        ):
            served = tls.getpeercert(binary_form=True)
    except OSError as error:
        return f"it does not answer: {error}"
    return "" if served == installed else f"the certificate that it serves differs from {path}"


def find_outdated_ports(ports: Mapping[str, str]) -> dict[str, str]:
    """Return the problem of each port that does not serve its certificate."""
    problems = {port: check_port(port, path) for port, path in ports.items()}
    return {port: reason for port, reason in problems.items() if reason}


def main() -> None:
    module = _module.HostModule(
        argument_spec={"ports": {"type": "dict", "required": True}, "wait": {"type": "float", "default": 120}},
        supports_check_mode=True,
    )
    ports = module.params["ports"]
    # In check mode no certificate was replaced.
    timeout = 0 if module.check_mode else module.params["wait"]
    _host.wait_until(lambda: not find_outdated_ports(ports), timeout=timeout, poll=POLL_SECONDS)
    problems = find_outdated_ports(ports)
    if problems and not module.check_mode:
        reasons = "; ".join(f"{port}: {reason}" for port, reason in problems.items())
        module.fail_json(
            msg=f"Not every component on this host uses its current certificate. {reasons}. Restart its unit.",
            outdated=problems,
        )
    module.exit_json(changed=False, outdated=problems)


if __name__ == "__main__":
    main()
