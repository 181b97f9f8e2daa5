#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: flannel_network
short_description: Store the network configuration of flannel in etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Stores the network configuration of flannel in etcd, if it is missing there or differs.
  - Networks, subnet size and backend type cannot be changed while pods run, and the range of subnets cannot become smaller. The module refuses such
    changes without O(force).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
options:
  config:
    description:
      - The configuration of flannel, such as C(Network) and C(Backend).
    type: dict
    required: true
  force:
    description:
      - Store the configuration even if running pods lose their network.
    type: bool
    default: false
  prefix:
    description:
      - Prefix of flannel's keys. The configuration is stored in the key C(config) below it.
    type: str
    default: /coreos.com/network
"""

EXAMPLES = r"""
- name: Configure the pod network of flannel
  quorate.kubernetes.flannel_network:
    config:
      Network: 10.244.0.0/16
      Backend:
        Type: vxlan
"""

RETURN = r"""
key:
  description: Key in etcd that holds the configuration.
  returned: always
  type: str
  sample: /coreos.com/network/config
"""

from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "config": {"type": "dict", "required": True},
    "force": {"type": "bool", "default": False},
    "prefix": {"type": "str", "default": "/coreos.com/network"},
}


class FlannelNetwork:
    """The network configuration of flannel in etcd."""

    def __init__(self, params: dict[str, Any], *, check_mode: bool) -> None:
        self._client = _client.EtcdClient(_client.Connection.of(params))
        self.key = params["prefix"].rstrip("/") + "/config"
        self.wanted: dict[str, Any] = params["config"]
        self.stored: Optional[dict[str, Any]] = None
        if check_mode and not self._client.reachable():
            # There is no cluster yet, so the configuration will be new.
            return
        value = _model.parse_value(self._client.control(["get", self.key]))
        self.stored = _flannel.parse(value, ignore_damaged=params["force"])
        if self.stored is not None and not params["force"]:
            _flannel.refuse(_flannel.unsafe_changes(self.wanted, self.stored), self.key)

    @property
    def differs(self) -> bool:
        return self.wanted != self.stored

    def diff(self) -> dict[str, Any]:
        return {"before_header": self.key, "after_header": self.key, "before": self.stored or "", "after": self.wanted}

    def apply(self) -> None:
        if self.differs:
            self._client.retry(["put", self.key, _flannel.printed(self.wanted)], timeout=_client.COMMAND_SECONDS)


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(
        _model.EtcdError, _flannel.FlannelError, _host.HostError, prefix="Storing flannel's network configuration failed"
    ):
        network = FlannelNetwork(module.params, check_mode=module.check_mode)
        if not module.check_mode:
            network.apply()
    module.exit_json(changed=network.differs, key=network.key, diff=network.diff())


if __name__ == "__main__":
    main()
