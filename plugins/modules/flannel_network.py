#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: flannel_network
short_description: Internal. Store the flannel network configuration in etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Stores the flannel network configuration in etcd, if it is missing there or differs.
  - Networks, subnet size and backend type cannot be changed while pods run, and the range of subnets cannot become smaller. The module refuses such
    changes without O(force).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
options:
  config:
    description:
      - The flannel configuration, such as C(Network) and C(Backend).
    type: dict
    required: true
  force:
    description:
      - Store the configuration even if running pods lose their network.
    type: bool
    default: false
  new_nodes:
    description:
      - IPv4 addresses of nodes that have no subnet yet. With dual stack, the module reserves their subnets for 24 hours, and flanneld takes them over.
      - flanneld itself only makes sure that no other node has the same pair of subnets. So nodes that start together could share one of the two.
    type: list
    elements: str
    default: []
  prefix:
    description:
      - Prefix of flannel's keys. The configuration is stored in the key C(config) below it.
    type: str
    default: /coreos.com/network
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._etcd import _client, _model
from ..module_utils._host import _host
from ..module_utils._kubernetes import _flannel
from ..module_utils._node_network import _model as _network_model
from ..module_utils._node_network import _store

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "config": {"type": "dict", "required": True},
    "force": {"type": "bool", "default": False},
    "new_nodes": {"type": "list", "elements": "str", "default": []},
    "prefix": {"type": "str", "default": "/coreos.com/network"},
}

LEASE_SECONDS = 24 * 3600
MAX_LEASES_PER_TRANSACTION = 100
"""etcd takes 128 operations in one transaction."""


class FlannelNetwork:
    """The network configuration of flannel in etcd.

    Attributes:
        key: the etcd key of the configuration.
        wanted: the configuration of the task.
        stored: the configuration in etcd, if there is one.
        unleased: the addresses of the new nodes for which subnets have to be reserved.
    """

    def __init__(self, params: dict[str, Any], *, check_mode: bool) -> None:
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self.key = params["prefix"].rstrip("/") + "/config"
        self.wanted: dict[str, Any] = params["config"]
        self.stored: Optional[dict[str, Any]] = None
        self._prefix: str = params["prefix"]
        self.unleased: list[str] = []
        if self.wanted.get("EnableIPv6"):
            self.unleased = sorted(params["new_nodes"])
        if check_mode and not self._client.is_reachable():
            # There is no cluster yet, so the configuration will be new.
            return
        value = _model.parse_value(self._client.run_etcdctl(["get", self.key]))
        self.stored = _flannel.parse(value, ignore_damaged=params["force"])
        if self.stored is not None and not params["force"]:
            _flannel.refuse_changes(_flannel.find_unsafe_changes(self.wanted, self.stored), self.key)
        if self.unleased:
            leases = self._open_store().read(self._lease_prefix, is_prefix=True)
            self.unleased = self._list_unleased(leases)

    @property
    def _lease_prefix(self) -> str:
        return _network_model.build_lease_key(self._prefix, [])

    def _open_store(self) -> _store.EtcdGrpcClient:
        connection = self._client.connection
        return _store.EtcdGrpcClient(
            connection.endpoints,
            ca=connection.ca,
            certificate=connection.certificate,
            key=connection.key,
            timeout=_client.COMMAND_SECONDS,
        )

    def _list_unleased(self, leases: _store.KeyRange) -> list[str]:
        leased_addresses = set()
        for value in leases.values.values():
            lease = _network_model.parse_object(value)
            leased_addresses.add(str(lease.get("PublicIP")))
        return [address for address in self.unleased if address not in leased_addresses]

    def _reserve_subnets(self) -> None:
        """Create a lease for each new node. If something else creates one meanwhile, the next round chooses again."""
        etcd = self._open_store()
        while True:
            leases = etcd.read(self._lease_prefix, is_prefix=True)
            addresses = self._list_unleased(leases)[:MAX_LEASES_PER_TRANSACTION]
            if not addresses:
                return
            new_leases = self._build_leases(addresses, leases)
            etcd.create(new_leases, prefix=self._lease_prefix, since=leases.revision, seconds=LEASE_SECONDS)

    def _build_leases(self, addresses: list[str], leases: _store.KeyRange) -> dict[str, bytes]:
        """Choose free subnets for these nodes. The leases have no backend, so other nodes ignore them."""
        taken = set()
        for key in leases.values:
            taken.update(_network_model.parse_lease_key(key))
        subnets_by_address = dict(zip(addresses, _flannel.find_free_subnets(self.wanted, taken)))
        if len(subnets_by_address) < len(addresses):
            address = addresses[len(subnets_by_address)]
            raise _flannel.FlannelError(
                f"The pod network has no free subnet for {address}. That of a removed node is free after 24 hours."
            )

        new_leases = {}
        for address, subnets in subnets_by_address.items():
            key = _network_model.build_lease_key(self._prefix, subnets)
            new_leases[key] = json.dumps({"PublicIP": address}).encode()
        return new_leases

    @property
    def differs(self) -> bool:
        return self.wanted != self.stored

    def build_diff(self) -> dict[str, Any]:
        return {"before_header": self.key, "after_header": self.key, "before": self.stored or "", "after": self.wanted}

    def apply(self) -> None:
        if self.differs:
            self._client.retry(["put", self.key, _flannel.serialize(self.wanted)], timeout=_client.COMMAND_SECONDS)
        if self.unleased:
            self._reserve_subnets()


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(
        _model.EtcdError,
        _flannel.FlannelError,
        _host.HostError,
        prefix="Storing flannel's network configuration failed",
    ):
        network = FlannelNetwork(module.params, check_mode=module.check_mode)
        if not module.check_mode:
            network.apply()
    plan = [f"Reserve subnets for {address}." for address in network.unleased]
    module.exit_json(changed=network.differs or bool(plan), plan=plan, key=network.key, diff=network.build_diff())


if __name__ == "__main__":
    main()
