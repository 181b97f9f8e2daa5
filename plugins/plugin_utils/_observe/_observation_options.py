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

from ...module_utils import _firewall, _selinux
from ...module_utils._components import _outdated_pods
from ...module_utils._connections._model import UNCHECKED_FILE
from ...module_utils._etcd._model import DATA_DIRECTORY, EVENTS_DIRECTORY
from ...module_utils._etcd._snapshot_plan import UPLOAD_KIND
from ...module_utils._host_observation import Observation
from .._common._facts._cluster_topology import Host, Topology
from .._settings._network._network import FIXED_SETTINGS_FILES
from .._settings._system_packages import VIRTUAL_ADDRESS

COMMANDS = ("conntrack", "haproxy", "ipset", "iptables", "mount", "nft", "openssl")
BOOTSTRAP_FILE = "/etc/etcd/bootstrap.env"
CONTENTS = (
    BOOTSTRAP_FILE,
    *FIXED_SETTINGS_FILES,
    "/etc/kubernetes/kube-apiserver/authorization.yaml",
    "/etc/kubernetes/pool-approver/pools.json",
    *_firewall.FILES,
    *_selinux.FILES,
)
"""The files whose content a host returns."""

EVENTS_BOOTSTRAP_FILE = "/etc/etcd/events-bootstrap.env"
KUBEADM_TRACES = (
    "/var/lib/kubelet/kubeadm-flags.env",
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/super-admin.conf",
    "/etc/kubernetes/pki/etcd",
)
"""The first stays on a host that was adopted from kubeadm. Users copy the others to new masters."""

SettingReader = Callable[[str], Any]
"""Returns the value of a variable of the host; None if the inventory does not set it."""


def build_status_options(topology: Topology, name: str, read_setting: SettingReader) -> dict[str, Any]:
    """Return the options for a playbook that reports the health of the host."""
    snapshot_directory = read_setting("etcd_snapshot_directory") or "/var/lib/quorate/snapshots"
    coredns = read_setting("addons_coredns")
    options = _build_common_options(topology, name, read_setting)
    options["probes"] = list(KUBEADM_TRACES)
    options["probe_etcd_disk"] = True
    options["probe_shortages"] = True
    if coredns is None or boolean(coredns, strict=False):
        options["probe_dns"] = topology["services"]["api"]
    return {**options, "etcd_snapshot_directory": snapshot_directory, "probe_network": True, "reboot": True}


def build_change_options(topology: Topology, name: str, read_setting: SettingReader) -> dict[str, Any]:
    """Return the options for a playbook that compares the host with the inventory."""
    host = topology["hosts"][name]
    log_directory = read_setting("etcd_log_directory") or f"{_get_data_directory(read_setting)}/member"
    options = _build_common_options(topology, name, read_setting)
    if "master" in host["kinds"]:
        options["objects_server"] = f"https://127.0.0.1:{topology['api']['port']}"
        options["addons"] = True
    if "node" in host["kinds"]:
        reserved = [*topology["network"]["pods"], *topology["network"]["services"]]
        options["network"] = {**options.get("network", {}), "reserved": reserved}
    commands = list(COMMANDS)
    if "virtual_address" in host["kinds"]:
        commands.extend(VIRTUAL_ADDRESS)
    if UPLOAD_KIND in host["kinds"]:
        commands.append("rclone")
    commands.extend(read_setting("node_packages") or ())
    commands.extend(read_setting("node_extra_packages") or ())
    return {
        **options,
        "commands": list(dict.fromkeys(commands)),
        "contents": (*CONTENTS, EVENTS_BOOTSTRAP_FILE) if "etcd_events" in host["kinds"] else CONTENTS,
        "features": host["requirements"]["features"],
        "modules": host["expects"]["modules"],
        # A member without a write-ahead log has no data, even if etcd has created other files there.
        "probes": [
            f"{log_directory}/wal",
            "/etc/NetworkManager",
            "/etc/redhat-release",
            UNCHECKED_FILE,
            *KUBEADM_TRACES,
        ],
        "programs_directory": os.path.dirname(os.path.dirname(topology["binaries"]["kubernetes"])),
        "services": [*topology["components"], _firewall.FIREWALLD],
    }


def _build_common_options(topology: Topology, name: str, read_setting: SettingReader) -> dict[str, Any]:
    host = topology["hosts"][name]
    is_node = "node" in host["kinds"]
    log_directory = read_setting("etcd_log_directory")
    options: dict[str, Any] = {}
    network = _build_network_options(topology, host)
    if network:
        options["network"] = network
    options["node"] = {"name": host["name"], "server": topology["api"]["local"] if is_node else ""}
    if is_node:
        options["runtime_versions"] = {package: topology["versions"][package] for package in _outdated_pods.PACKAGES}
    if "etcd" in host["kinds"]:
        options["etcd_directory"] = _get_data_directory(read_setting)
    if "etcd_events" in host["kinds"]:
        options["etcd_events_directory"] = read_setting("etcd_events_directory") or EVENTS_DIRECTORY
    if log_directory:
        options["etcd_log_directory"] = f"{log_directory}/wal"
    return options


def _build_network_options(topology: Topology, host: Host) -> dict[str, Any]:
    options: dict[str, Any] = {"abilities": list(host["expects"]["abilities"]), "ipv6": bool(host["address_ipv6"])}
    if "master" in host["kinds"]:
        options["policies_server"] = f"https://127.0.0.1:{topology['api']['port']}"
        options["virtual_address"] = topology["api"]["virtual_address"]
    return {name: value for name, value in options.items() if value}


def is_adopted(observation: Observation) -> bool:
    """Tell whether the collection runs a node that has files of kubeadm."""
    has_trace = any(observation.get("probes", {}).get(path, "absent") != "absent" for path in KUBEADM_TRACES)
    return has_trace and "kubelet" in observation.get("components", {})


def _get_data_directory(read_setting: SettingReader) -> str:
    return str(read_setting("etcd_data_directory") or DATA_DIRECTORY)


PURPOSES = {"changes": build_change_options, "status": build_status_options}
