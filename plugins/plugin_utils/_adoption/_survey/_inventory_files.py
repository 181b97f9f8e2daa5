# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files of the proposed inventory."""

from __future__ import annotations

import collections
import json
from collections.abc import Mapping, Sequence
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _dns,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Cluster,
)

HOSTS, COMMON, COREFILE = "hosts.yml", "group_vars/all/cluster.yml", "templates/Corefile.j2"
ADDRESSES = ("node_address", "node_address_ipv6")
OF_ONE_NODE = ("node_labels", "node_taints", "node_zone", "node_region")
SECTIONS = {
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
    "cluster_api_endpoint": "Existing kubeconfigs name it. Whatever serves it stays yours.",
    "cluster_api_names": "Further names in the certificates of the API servers.",
    "cluster_network": "With none, the collection leaves the pod network alone.",
    "container_runtime_config": "What differs from the defaults of containerd.",
    "masters_api_server_flags": "To harden, remove enable-admission-plugins and service-account-extend-token-expiration after adopt_finish.",
    "masters_authentication_config": "With conditions: null, anonymous requests reach every path that RBAC allows them.",
    "masters_encryption": "It cannot change before adopt_finish: the API servers of kubeadm must be able to read all Secrets.",
    "masters_pod_security_level": "New clusters have baseline, which may refuse pods that run today.",
    "node_modules": "Only those that the host can load.",
    "workers_kubelet_config": "To harden, remove podPidsLimit: -1 and seccompDefault: false after adopt_finish.",
}


class _Dumper(yaml.SafeDumper):
    """Indents lists, and writes no aliases."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:  # noqa: ARG002 - the signature of PyYAML
        super().increase_indent(flow, indentless=False)

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002
        return True


def of_host(name: str) -> str:
    return f"host_vars/{name}/cluster.yml"


def with_given(cluster: Cluster, variables: Mapping[str, Any]) -> dict[str, Any]:
    """The proposed variables of a host, and those that the inventory of this run adds."""
    versions = {**cluster.given.get("cluster_versions", {}), **variables.get("cluster_versions", {})}
    return {**variables, **_values.without(cluster.given, *variables), "cluster_versions": versions}


def files(cluster: Cluster, variables: Mapping[str, Mapping[str, Any]], connections: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """The text of each file, by its relative path. C(connections) has the connection variables of each host, by its given name."""
    own = {host: _values.without(with_given(cluster, values), *ADDRESSES) for host, values in variables.items()}
    common = _common(own, masters=cluster.groups["masters"])
    found = {HOSTS: _hosts_file(cluster, variables, connections)}
    if common.get("addons_coredns"):
        common[_dns.VARIABLE] = f"{{{{ inventory_dir }}}}/{COREFILE}"
        found[COREFILE] = _dns.corefile(cluster)
    found[COMMON] = _variables_file(
        common, "Written by adopt_survey. These settings keep the behaviour of the kubeadm cluster. See report.md."
    )
    for host, values in own.items():
        if differing := {name: value for name, value in values.items() if name not in common or common[name] != value}:
            found[of_host(host)] = _variables_file(
                differing, f"Written by adopt_survey. Each variable replaces that of {COMMON} as a whole."
            )
    return found


def _common(variables: Mapping[str, Mapping[str, Any]], *, masters: Sequence[str]) -> dict[str, Any]:
    """The most frequent value of each variable that all its hosts have."""
    found = {}
    for name in _values.without(variables[masters[0]], *OF_ONE_NODE):
        hosts = masters if name.startswith(("masters_", "etcd_")) else list(variables)
        if all(name in variables[host] for host in hosts):
            found[name] = json.loads(collections.Counter(json.dumps(variables[host][name]) for host in hosts).most_common(1)[0][0])
    return found


def _hosts_file(cluster: Cluster, variables: Mapping[str, Mapping[str, Any]], connections: Mapping[str, Mapping[str, Any]]) -> str:
    first, *others = (connections[host.given] for host in cluster.hosts)
    shared = {name: value for name, value in first.items() if name != "ansible_host" and all(one.get(name) == value for one in others)}
    entries = {
        host.name: {
            **({"ansible_host": host.given} if host.name != host.given else {}),
            **_values.without(connections[host.given], *shared),
            **{name: value for name, value in variables[host.name].items() if name in ADDRESSES},
        }
        for host in cluster.hosts
    }
    groups = {group: {"hosts": {name: entries.pop(name, {}) for name in names}} for group, names in cluster.groups.items() if names}
    head = "Written by adopt_survey. The masters are the members of etcd. A master without the control-plane taint is a worker too."
    return f"---\n# {head}\n" + _yaml({**({"all": {"vars": shared}} if shared else {}), **groups})


def _variables_file(variables: Mapping[str, Any], head: str) -> str:
    parts = [f"---\n# {head}\n"]
    for prefix, title in SECTIONS.items():
        if names := [name for name in variables if name.startswith(f"{prefix}_")]:
            parts.append(f"\n# --- {title}\n")
            parts += [(f"# {COMMENTS[name]}\n" if name in COMMENTS else "") + _yaml({name: variables[name]}) for name in names]
    return "".join(parts)


def _yaml(value: Mapping[str, Any]) -> str:
    return yaml.dump(value, Dumper=_Dumper, sort_keys=False, width=140)
