# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the playbooks ask a host for, as options of the module host_facts.

This is the one task that each host has in each run. Expressions in its arguments would cost the control node half as much again.
"""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils import _firewall, _selinux
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import DATA_DIRECTORY, EVENTS_DIRECTORY
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network import PLUGINS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._system_packages import VIRTUAL_ADDRESS

COMMANDS = ("conntrack", "haproxy", "ipset", "iptables", "mount", "nft", "openssl")
BOOTSTRAP = "/etc/etcd/bootstrap.env"
SETTINGS = "/etc/kubernetes/cluster.json"
FIXED_SETTINGS = (SETTINGS, *(path for plugin in PLUGINS.values() for path in plugin.contents))
"""The files in which a node has the settings that cannot change."""
CONTENTS = (
    BOOTSTRAP,
    *FIXED_SETTINGS,
    "/etc/kubernetes/kube-apiserver/authorization.yaml",
    "/etc/kubernetes/pool-approver/pools.json",
    *_firewall.FILES,
    *_selinux.FILES,
)

EVENTS_BOOTSTRAP = "/etc/etcd/events-bootstrap.env"

Setting = Callable[[str], Any]
"""The value of a variable of the host; None if the inventory does not set it."""


def for_status(topology: Topology, name: str, setting: Setting) -> dict[str, Any]:
    snapshots = setting("etcd_snapshot_directory") or "/var/lib/quorate/snapshots"
    coredns = setting("addons_coredns")
    dns = {"probe_dns": topology["services"]["api"]} if coredns is None or boolean(coredns, strict=False) else {}
    return {
        **_node_and_member(topology, name, setting),
        **dns,
        "etcd_snapshot_directory": snapshots,
        "probe_network": True,
        "reboot": True,
    }


def for_changes(topology: Topology, name: str, setting: Setting) -> dict[str, Any]:
    host = topology["hosts"][name]
    logs = setting("etcd_log_directory") or f"{_data_directory(setting)}/member"
    return {
        **_node_and_member(topology, name, setting),
        **(
            {"objects_server": f"https://127.0.0.1:{topology['api']['port']}", "addons": True}
            if "master" in host["kinds"]
            else {}
        ),
        "commands": list(
            dict.fromkeys(
                [
                    *COMMANDS,
                    *(VIRTUAL_ADDRESS if "virtual_address" in host["kinds"] else ()),
                    *(setting("node_packages") or ()),
                ]
            )
        ),
        "contents": (*CONTENTS, EVENTS_BOOTSTRAP) if "etcd_events" in host["kinds"] else CONTENTS,
        "features": host["requirements"]["features"],
        "modules": host["expects"]["modules"],
        # A member without a write-ahead log has no data, even if etcd has created other files there.
        "probes": [f"{logs}/wal", "/etc/NetworkManager", "/etc/redhat-release"],
        "programs_directory": os.path.dirname(os.path.dirname(topology["binaries"]["kubernetes"])),
        "services": [*topology["components"], _firewall.FIREWALLD],
    }


def _node_and_member(topology: Topology, name: str, setting: Setting) -> dict[str, Any]:
    host, logs = topology["hosts"][name], setting("etcd_log_directory")
    events = (setting("etcd_events_directory") or EVENTS_DIRECTORY) if "etcd_events" in host["kinds"] else ""
    return {
        **({"network": network} if (network := _network(topology, host)) else {}),
        "node": {"name": host["name"], "server": topology["api"]["local"] if "node" in host["kinds"] else ""},
        **(
            {"runtime_versions": {one: topology["versions"][one] for one in _outdated_pods.PACKAGES}}
            if "node" in host["kinds"]
            else {}
        ),
        **({"etcd_directory": _data_directory(setting)} if "etcd" in host["kinds"] else {}),
        **({"etcd_events_directory": events} if events else {}),
        **({"etcd_log_directory": f"{logs}/wal"} if logs else {}),
    }


def _network(topology: Topology, host: Host) -> dict[str, Any]:
    is_master, api = "master" in host["kinds"], topology["api"]
    asked = {
        "abilities": list(host["expects"]["abilities"]),
        "ipv6": bool(host["address_ipv6"]),
        "policies_server": is_master and f"https://127.0.0.1:{api['port']}",
        "virtual_address": is_master and api["virtual_address"],
    }
    return {name: value for name, value in asked.items() if value}


def _data_directory(setting: Setting) -> str:
    return str(setting("etcd_data_directory") or DATA_DIRECTORY)


PURPOSES = {"changes": for_changes, "status": for_status}
