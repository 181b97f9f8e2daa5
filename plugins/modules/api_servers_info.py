#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: api_servers_info
short_description: Internal. Ask API servers whether they are ready
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Requests C(/readyz) of each API server directly and in parallel, over verified TLS.
  - With O(required), it fails if an API server is not ready. Use this before another API server is restarted.
  - With O(at_least), it fails if an API server is older than that. Use this before nodes are upgraded.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  at_least:
    description:
      - Minimum Kubernetes version. The module fails if an API server runs or emulates an older minor version.
      - API servers that do not respond are ignored. O(certificate) and O(key) are needed, because reading the version can need authentication.
    type: str
  certificate:
    description:
      - Client certificate on the host, used to read the versions.
    type: path
  key:
    description:
      - Key of the client certificate.
    type: path
  servers:
    description:
      - URL of each API server, by name.
    type: dict
    required: true
  ca:
    description:
      - CA bundle on the host that verifies the certificates of the API servers.
    type: path
    default: /etc/kubernetes/pki/ca.crt
  required:
    description:
      - Whether to fail if an API server is not ready.
    type: bool
    default: false
  wait:
    description:
      - Seconds to wait until all API servers are ready.
    type: float
    default: 0
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..module_utils import _module, _version
from ..module_utils._components import _model, _observe
from ..module_utils._host import _files, _host, _http
from ..module_utils._kubernetes import _api_servers

ARGUMENT_SPEC: dict[str, Any] = {
    "at_least": {"type": "str"},
    "certificate": {"type": "path"},
    "key": {"type": "path", "no_log": False},
    "servers": {"type": "dict", "required": True},
    "ca": {"type": "path", "default": "/etc/kubernetes/pki/ca.crt"},
    "required": {"type": "bool", "default": False},
    "wait": {"type": "float", "default": 0},
}


class ApiServers:
    """Reads the readiness of several API servers."""

    def __init__(self, servers: dict[str, str], ca: str) -> None:
        self._probes = {name: _model.ReadinessChecks(url=f"{url}/readyz", ca=ca) for name, url in servers.items()}
        self.causes: dict[str, str] = {}

    def are_ready(self) -> bool:
        """Ask all servers, and store in C(causes) why each is not ready."""
        with ThreadPoolExecutor(max_workers=max(1, len(self._probes))) as pool:
            answers = list(pool.map(_observe.check_readiness, self._probes.values()))
        self.causes = dict(zip(self._probes, answers))
        return not any(answers)


def read_versions(servers: Mapping[str, str], *, ca: str, certificate: str, key: str) -> dict[str, str]:
    """Return the version of each API server that responds."""
    context = _http.create_tls_context(ca=ca, certificate=certificate, key=key)
    with ThreadPoolExecutor(max_workers=max(1, len(servers))) as pool:
        answers = list(pool.map(lambda url: _http.send_request(f"{url}/version", context=context), servers.values()))
    return {
        name: _api_servers.read_effective_version(json.loads(answer.body))
        for name, answer in zip(servers, answers)
        if answer.status == 200
    }


def _find_version_problem(params: Mapping[str, Any], *, check_mode: bool) -> str:
    """Return why the API servers are too old for the option C(at_least); empty if they are not."""
    # In check mode, a fresh host has no client certificate yet.
    if not params["at_least"] or (check_mode and _files.read_file_state(params["certificate"]) is None):
        return ""
    versions = read_versions(params["servers"], ca=params["ca"], certificate=params["certificate"], key=params["key"])
    return _api_servers.find_node_version_problem(versions, wanted=params["at_least"])


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_by={"at_least": ["certificate", "key"]}
    )
    servers = ApiServers(module.params["servers"], module.params["ca"])
    with module.failing_on(
        _host.HostError, _version.VersionError, KeyError, ValueError, prefix="Asking the API servers failed"
    ):
        _host.wait_until(servers.are_ready, timeout=module.params["wait"])
        version_problem = _find_version_problem(module.params, check_mode=module.check_mode)
    if version_problem:
        module.fail_json(msg=version_problem, servers=servers.causes)
    problem = _api_servers.find_stop_problem(servers.causes)
    if module.params["required"] and problem:
        module.fail_json(msg=problem, servers=servers.causes)
    module.exit_json(changed=False, servers=servers.causes)


if __name__ == "__main__":
    main()
