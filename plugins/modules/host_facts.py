#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_facts
short_description: Internal. Collect the state of a host in one call
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Collects everything that the collection needs to plan the changes of a host. Returns it as the fact C(host_observation).
  - The records below C(/var/lib/quorate) on the host say which files, units, certificates and artifacts to check. A host without records is new.
  - The digests of large files are cached together with inode, size and times of the file. So a second call is fast.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  commands:
    description:
      - Commands to look up in the search path.
    type: list
    elements: str
    default: []
  features:
    description:
      - Kernel features to check.
      - An absolute path has to exist. Any other name has to be a file system that the kernel supports.
    type: list
    elements: str
    default: []
  modules:
    description:
      - Kernel modules that the host has to be able to load.
    type: list
    elements: str
    default: []
  programs_directory:
    description:
      - Directory of the binaries. The module checks whether all users can run them.
    type: path
  probe_network:
    description:
      - Whether a node connects to up to 16 other nodes through the flannel tunnel, also from the network of some of its pods.
      - This takes 3 seconds if one does not answer.
    type: bool
    default: false
  services:
    description:
      - Names of components to check even if the host has no record of them. If such a service runs, but this collection did not start it, it is
        returned as an unmanaged service.
    type: list
    elements: str
    default: []
  probes:
    description:
      - Paths to check for existence. For a directory, the module also checks whether it is empty.
    type: list
    elements: path
    default: []
  contents:
    description:
      - Small text files whose content is returned. Do not list files with secrets.
    type: list
    elements: path
    default: []
  network:
    description:
      - What to find out for the optional parts of the network.
    type: dict
    suboptions:
      abilities:
        description:
          - What the kernel is checked for.
        type: list
        elements: str
        choices: [flannel_iptables, flannel_nftables, iptables, ipvs, isolation, nftables, pod_firewall, policies, source_check]
        default: []
      ipv6:
        description:
          - Whether to read the IPv6 addresses and routes.
        type: bool
        default: false
      policies_server:
        description:
          - URL of an API server, from which a master lists the NetworkPolicies.
        type: str
      reserved:
        description:
          - The networks of pods and Services. The host reports its other addresses and routes in them.
        type: list
        elements: str
        default: []
      virtual_address:
        description:
          - The virtual address of the API. A host that is not set up for it asks on its link whether it is in use.
        type: str
  node:
    description:
      - How the host reads its own Node object and its pods. It uses the client certificate of its kubelet.
      - Skipped without O(node.server), or if the host has no such certificate.
    type: dict
    default: {}
    suboptions:
      name:
        description:
          - Name of the node.
        type: str
      server:
        description:
          - API server URL, as the host reaches it.
        type: str
  objects_server:
    description:
      - API server URL for checking objects that were applied from this host with O(quorate.kubernetes.manifests#module:record).
      - The host reads them with the client certificate of its controller manager, which may list all objects.
    type: str
  addons:
    description:
      - Whether to read the records of the add-ons from O(objects_server).
    type: bool
    default: false
  etcd_directory:
    description:
      - etcd data directory, if the host should be an etcd member. The module then reads the health of a running member.
    type: path
  etcd_events_directory:
    description:
      - Data directory of the etcd for Events, if the host should be a member of it.
    type: path
  etcd_log_directory:
    description:
      - Directory of the write-ahead log, if it is not C(member/wal) below O(etcd_directory).
    type: path
  etcd_snapshot_directory:
    description:
      - Directory in which the etcd member saves snapshots by a timer. The module then returns the name of the newest one.
    type: path
  probe_dns:
    description:
      - The address of the Service C(kubernetes). A node then looks up its name as pods do.
    type: str
  probe_etcd_disk:
    description:
      - Whether to measure how long the etcd member needs to sync its log. That takes up to 5 seconds if its disk has been slow.
    type: bool
    default: false
  probe_shortages:
    description:
      - Whether a node tries if it has room for the files and connections of a new pod.
    type: bool
    default: false
  purpose:
    description:
      - Derives the options that are not given from the fact C(cluster_topology), as the playbooks need them to change a cluster, or for its status.
    type: str
    choices: [changes, status]
  reboot:
    description:
      - Whether to find out if the host has to reboot. This takes some seconds on hosts with C(dnf).
    type: bool
    default: false
  runtime_versions:
    description:
      - Wanted version of each package of the container runtimes. Pods that use another one are outdated.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import contextlib
import os
import shutil
import time
from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any

# A host compiles each imported file at each execution. So what only some hosts or playbooks need is imported later.
from ..module_utils import _module
from ..module_utils._adoption import _observe as _adoption_observe
from ..module_utils._artifacts import _compression
from ..module_utils._artifacts import _observe as _artifacts_observe
from ..module_utils._components import (
    _data_directories,
    _installed,
    _lost_address,
    _outdated_pods,
    _overrides,
    _runc_versions,
    _runtime_damage,
    _token_issuers,
)
from ..module_utils._components import _observe as _components_observe
from ..module_utils._host import _abilities, _apparmor, _files, _host, _platform, _system, _trust_store
from ..module_utils._kubernetes import _client, _network_observe, _pod_network
from ..module_utils._kubernetes import _observe as _kubernetes_observe
from ..module_utils._pki import _observe as _pki_observe

if TYPE_CHECKING:
    from ..module_utils._host_observation import Report

ARGUMENT_SPEC: dict[str, Any] = {
    "commands": {"type": "list", "elements": "str", "default": []},
    "features": {"type": "list", "elements": "str", "default": []},
    "modules": {"type": "list", "elements": "str", "default": []},
    "programs_directory": {"type": "path"},
    "probe_dns": {"type": "str"},
    "probe_etcd_disk": {"type": "bool", "default": False},
    "probe_network": {"type": "bool", "default": False},
    "probe_shortages": {"type": "bool", "default": False},
    "services": {"type": "list", "elements": "str", "default": []},
    "probes": {"type": "list", "elements": "path", "default": []},
    "contents": {"type": "list", "elements": "path", "default": []},
    "node": {"type": "dict", "default": {}, "options": {"name": {"type": "str"}, "server": {"type": "str"}}},
    "network": {
        "type": "dict",
        "options": {
            "abilities": {"type": "list", "elements": "str", "choices": sorted(_abilities.REQUIREMENTS), "default": []},
            "ipv6": {"type": "bool", "default": False},
            "policies_server": {"type": "str"},
            "reserved": {"type": "list", "elements": "str", "default": []},
            "virtual_address": {"type": "str"},
        },
    },
    "objects_server": {"type": "str"},
    "addons": {"type": "bool", "default": False},
    "etcd_directory": {"type": "path"},
    "etcd_events_directory": {"type": "path"},
    "etcd_log_directory": {"type": "path"},
    "etcd_snapshot_directory": {"type": "path"},
    "reboot": {"type": "bool", "default": False},
    "runtime_versions": {"type": "dict", "default": {}},
    # For the action plugin.
    "purpose": {"type": "str", "choices": ["changes", "status"]},
}


def observe(params: dict[str, Any]) -> Report:
    """Collect all parts of the fact."""
    digests = _files.DigestCache().load()
    records = _components_observe.read_records()
    installed = _installed.observe(records, services=params["services"], digests=digests)
    node, deleted = _kubernetes_observe.read_node(**params["node"])
    pod_network = _pod_network.observe(node, deleted=deleted, probe=params["probe_network"], components=records)
    stale_reason = pod_network["stale"] if pod_network else ""
    artifacts = _artifacts_observe.observe_artifacts()
    observation: Report = {
        "platform": _platform.describe(),
        "compressions": [_compression.FORMAT],
        "clock": time.time(),
        "commands": {name: shutil.which(name, path=_host.SEARCH_PATH) for name in params["commands"]},
        "kernel": _platform.describe_kernel(params["features"]),
        "probes": {path: _files.probe(path) for path in params["probes"]},
        "contents": {path: _read_small_file(path) for path in params["contents"]},
        "system": _system.observe(modules=params["modules"], folders=_list_directories(params), new=not records),
        "node": node,
        "pod_network": pod_network,
        "objects": _kubernetes_observe.read_object_digests(params["objects_server"]),
        "etcd": None,
        "reboot": None,
        "space": {path: _files.get_free_bytes(path) for path in ("/opt", "/var/lib", "/etc")},
        "certificates": _pki_observe.observe_certificates(digests),
        "artifacts": artifacts,
        "missing_artifacts": sorted(_artifacts_observe.read_record().keys() - artifacts.keys()),
        "components": _installed.mark_stale_network(installed.components, recorded=records, reason=stale_reason),
        "unmanaged_services": installed.unmanaged_services,
        "files": {**installed.files, **_pki_observe.observe_files(digests)},
    }
    if records and (address := _lost_address.observe(observation["system"]["addresses"])):
        observation["lost_address"] = address
    if not records and (used := _measure_binaries(params["programs_directory"], artifacts, observation["space"])):
        observation["binary_space"] = used
    if "kube-apiserver" in records and (issuers := _token_issuers.observe()):
        observation["token_issuers"] = issuers
    if "containerd" in records and (runc_versions := _runc_versions.observe()):
        observation["runc_versions"] = runc_versions
    if _adoption_observe.needs_plain_secrets():
        observation["needs_plain_secrets"] = True
    if trusted_cas := _trust_store.observe():
        observation["trusted_cas"] = trusted_cas
    _add_optional_sections(observation, params, records=records, installed=installed)
    digests.save()
    return observation


def _add_optional_sections(
    observation: Report,
    params: dict[str, Any],
    *,
    records: Mapping[str, Mapping[str, Any]],
    installed: _installed.InstalledServices,
) -> None:
    """Add the sections that exist only on request, or only if there is something to report."""
    if params["addons"] and "kube-apiserver" in records:
        from ..module_utils._addons import _observe as _addons_observe

        # Without this section, the step addons reads them when the API answers.
        with contextlib.suppress(_host.HostError, _client.KubernetesError):
            client = _kubernetes_observe.connect_as_controller(params["objects_server"])
            observation["addons"] = _addons_observe.observe(client)
    if params["etcd_directory"] or params["etcd_events_directory"]:
        _add_etcd_sections(observation, params, records=records)
    if params["reboot"]:
        from ..module_utils._components import _reboot_observe

        observation["reboot"] = _reboot_observe.observe(components=records)
    if overrides := _overrides.observe(params["services"], records):
        observation["overrides"] = overrides
    if "kubelet" in records:
        observation["data_directories"] = _data_directories.observe(installed.components)
        _add_node_sections(observation, params, components=records)
    if params["probe_shortages"]:
        from ..module_utils._status import _shortages

        names = ("etcd_directory", "etcd_log_directory", "etcd_events_directory", "etcd_snapshot_directory")
        if copies := _shortages.find_data_copies([params[name] for name in names if params[name]], components=records):
            observation["data_copies"] = copies
    if damage := _runtime_damage.observe(installed.components):
        observation["runtime_damage"] = damage
    if params["network"]:
        observation["network"] = _network_observe.observe(params["network"], components=records)


def _add_etcd_sections(
    observation: Report, params: dict[str, Any], *, records: Mapping[str, Mapping[str, Any]]
) -> None:
    from ..module_utils._etcd import _observe as _etcd_observe

    observation["etcd"] = _etcd_observe.observe(
        params["etcd_directory"],
        params["etcd_log_directory"],
        params["etcd_snapshot_directory"],
        used=records.get("etcd", {}).get("directories", []),
        probe_disk=params["probe_etcd_disk"],
    )
    if params["etcd_events_directory"]:
        observation["etcd_events"] = _etcd_observe.observe_events(params["etcd_events_directory"])


def _add_node_sections(observation: Report, params: dict[str, Any], *, components: Collection[str]) -> None:
    observation["outdated_pods"] = _outdated_pods.observe(params["runtime_versions"])
    if node := observation["node"]:
        rejected_pods = _kubernetes_observe.read_rejected_pods(node, params["node"]["server"])
        if rejected_pods is not None:
            observation["rejected_pods"] = rejected_pods
    if profiles := _apparmor.find_profiles_denying_signals():
        observation["apparmor_denies_signals"] = profiles
    if params["probe_shortages"]:
        from ..module_utils._status import _shortages

        observation["unwritable_directories"] = _shortages.find_unwritable_directories(components)
        observation["has_full_conntrack_table"] = _shortages.is_conntrack_table_full()
    if params["probe_dns"]:
        from ..module_utils._status import _pod_dns

        if dns := _pod_dns.observe(expected=params["probe_dns"]):
            observation["dns"] = dns


def _list_directories(params: dict[str, Any]) -> dict[str, str]:
    """Return the directories that components use, each with its user. The user is empty if there are several."""
    if not params["programs_directory"]:
        return {}
    users = {params["programs_directory"]: "", "/etc/kubernetes": ""}
    if params["etcd_directory"]:
        users[params["etcd_directory"]] = "etcd"
        log_parent = os.path.dirname(params["etcd_log_directory"] or "")
        if log_parent:
            users[log_parent] = "etcd"
    if params["etcd_events_directory"]:
        users[params["etcd_events_directory"]] = "etcd"
    return users


def _measure_binaries(directory: str | None, artifacts: Iterable[str], paths: Iterable[str]) -> dict[str, float]:
    """Return the size of the binaries and images on the file system of each path."""
    files = set(artifacts)
    for parent, _directories, names in os.walk(directory) if directory else ():
        files.update(os.path.join(parent, name) for name in names)
    states = [os.lstat(file) for file in files if os.path.lexists(file)]
    devices = {path: os.stat(path).st_dev for path in paths if states and os.path.exists(path)}
    return {path: sum(state.st_size for state in states if state.st_dev == device) for path, device in devices.items()}


def _read_small_file(path: str) -> str | None:
    content = _files.read_file(path)
    return None if content is None else content[:65536].decode("utf-8", "replace")


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Observing this host failed"):
        observation = observe(module.params)
    module.exit_json(changed=False, ansible_facts={"host_observation": observation})


if __name__ == "__main__":
    main()
