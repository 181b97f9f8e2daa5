# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders the files of the proposed inventory."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml

from .....module_utils._adoption._model import ENCRYPTION_SETTING
from ...._settings._versions import _versions
from . import _dns, _group_vars, _values
from ._group_vars import ADDRESS_VARIABLES, HostVariables
from ._model import KubeadmCluster

HOSTS_FILE = "hosts.yml"
GROUP_VARS_FILE = "group_vars/all/cluster.yml"
COREFILE = "templates/Corefile.j2"
SECTION_TITLES = {
    "cluster": "The cluster. Versions and networks cannot change before adopt_finish.",
    "etcd": "etcd",
    "masters": "The control plane",
    "workers": "kubelet and kube-proxy",
    "container": "containerd",
    "flannel": "flannel",
    "node": "Hosts and Nodes",
    "addons": "DNS",
    "artifacts": "Downloads, as in the inventory of the survey",
    "adopt": "The adoption",
}
COMMENTS = {
    "addons_coredns": "Whether the collection manages CoreDNS from adopt_finish on.",
    "cluster_api_endpoint": "Existing kubeconfigs use it. The collection does not manage the load balancer behind it.",
    "cluster_api_names": "Further names in the certificates of the API servers.",
    "cluster_network": "With none, the collection leaves the pod network alone.",
    "container_runtime_config": "What differs from the defaults of containerd.",
    "masters_api_server_flags": (
        "To harden, remove enable-admission-plugins and service-account-extend-token-expiration after adopt_finish."
    ),
    "masters_authentication_config": (
        "With conditions: null, anonymous requests reach every path that RBAC allows them."
    ),
    "masters_pod_security_level": "New clusters have baseline, which may refuse pods that run today.",
    "node_modules": "Only those that the host can load.",
    "workers_kubelet_config": "To harden, remove podPidsLimit: -1 and seccompDefault: false after adopt_finish.",
}


class _Dumper(yaml.SafeDumper):
    """Indents lists, and writes no aliases. PyYAML dictates the unused arguments."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:  # noqa: ARG002
        super().increase_indent(flow, indentless=False)

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002
        return True


def get_host_vars_path(name: str) -> str:
    return f"host_vars/{name}/cluster.yml"


def add_user_choices(cluster: KubeadmCluster, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the proposed variables of a host, and the user's choices for what the cluster does not show."""
    combined = dict(variables)
    for name, value in cluster.user_choices.items():
        combined.setdefault(name, value)
    chosen_versions = cluster.user_choices.get("cluster_versions", {})
    combined["cluster_versions"] = {**chosen_versions, **variables.get("cluster_versions", {})}
    return combined


def render_files(cluster: KubeadmCluster, variables: HostVariables, connections: HostVariables) -> dict[str, str]:
    """Return the text of each file by its relative path.

    Args:
        cluster: the surveyed cluster.
        variables: the proposed variables of each host, by its proposed name.
        connections: the connection variables of each host, by its original name.
    """
    # The record keeps these versions until an upgrade. In cluster_versions, they would stay for ever.
    running = variables[cluster.masters[0].name].get("cluster_versions", {})
    hostvars = {}
    for host, proposed in _group_vars.generalize(cluster, variables).items():
        # The hosts record a missing encryption until adopt_finish. In the inventory, it would stay off for ever.
        values = _values.without_keys(add_user_choices(cluster, proposed), *ADDRESS_VARIABLES, ENCRYPTION_SETTING)
        chosen_versions = _values.without_keys(values.pop("cluster_versions"), *running)
        hostvars[host] = {**values, "cluster_versions": chosen_versions} if chosen_versions else values
    common = _group_vars.find_common(cluster, hostvars)

    files = {HOSTS_FILE: _render_hosts_file(cluster, variables, connections), _versions.FILE: _versions.render(running)}
    if common.get("addons_coredns"):
        common[_dns.COREFILE_VARIABLE] = "{{ inventory_dir }}/" + COREFILE
        files[COREFILE] = _dns.get_corefile(cluster)
    files[GROUP_VARS_FILE] = _render_variables_file(
        common, "Written by adopt_survey. These settings keep the behaviour of the kubeadm cluster. See report.md."
    )
    for host, values in hostvars.items():
        if host not in cluster.groups["masters"]:
            values = {name: value for name, value in values.items() if not name.startswith("masters_")}
        overrides = {name: value for name, value in values.items() if name not in common or common[name] != value}
        if overrides:
            files[get_host_vars_path(host)] = _render_variables_file(
                overrides, f"Written by adopt_survey. Each variable replaces that of {GROUP_VARS_FILE} as a whole."
            )
    return files


def _find_shared_connection(cluster: KubeadmCluster, connections: HostVariables) -> dict[str, Any]:
    first, *others = [connections[host.original_name] for host in cluster.hosts]
    shared = {}
    for name, value in first.items():
        is_same_everywhere = all(other.get(name) == value for other in others)
        if name != "ansible_host" and is_same_everywhere:
            shared[name] = value
    return shared


def _render_hosts_file(cluster: KubeadmCluster, variables: HostVariables, connections: HostVariables) -> str:
    shared = _find_shared_connection(cluster, connections)
    entries = {}
    for host in cluster.hosts:
        entry = {}
        if host.name != host.original_name:
            entry["ansible_host"] = host.original_name
        entry.update(_values.without_keys(connections[host.original_name], *shared))
        addresses = {name: value for name, value in variables[host.name].items() if name in ADDRESS_VARIABLES}
        entries[host.name] = {**entry, **addresses}

    groups = {}
    if shared:
        groups["all"] = {"vars": shared}
    for group, names in cluster.groups.items():
        if names:
            # A host that is in both groups has its variables only in the first.
            groups[group] = {"hosts": {name: entries.pop(name, {}) for name in names}}
    header = (
        "Written by adopt_survey. The masters are the members of etcd. "
        "A master without the control-plane taint is a worker too."
    )
    return f"---\n# {header}\n" + _dump_yaml(groups)


def _render_variables_file(variables: Mapping[str, Any], header: str) -> str:
    parts = [f"---\n# {header}\n"]
    for prefix, title in SECTION_TITLES.items():
        names = [name for name in variables if name.startswith(f"{prefix}_")]
        if names:
            parts.append(f"\n# --- {title}\n")
        for name in names:
            if name in COMMENTS:
                parts.append(f"# {COMMENTS[name]}\n")
            parts.append(_dump_yaml({name: variables[name]}))
    return "".join(parts)


def _dump_yaml(value: Mapping[str, Any]) -> str:
    return yaml.dump(value, Dumper=_Dumper, sort_keys=False, width=140)
