"""The rows of the table "Settings that cannot change" in docs/settings.md, from what the preflight compares."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _network
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

HEADING = "| Setting | Fixed in |"


def list_rows() -> list[str]:
    """Some settings are fixed only with flannel, so this computes a topology for each case."""
    names_by_cluster = {
        "every cluster": [*_network.IMPLICIT_FIXED_SETTINGS, *fact(cluster_network="none")["fixed_settings"]],
        "a cluster with flannel": [*fact()["fixed_settings"], *map(_name_flannel_key, _flannel.IMMUTABLE_SETTINGS)],
        "a cluster with `flannel_store: etcd`": [
            *fact(flannel_store="etcd")["fixed_settings"],
            *map(_name_flannel_key, _flannel.IMMUTABLE_LEASE_SETTINGS),
        ],
    }
    rows: dict[str, str] = {}
    for cluster, names in names_by_cluster.items():
        for name in sorted(names):
            setting = name.replace(" in ", "` in `")
            rows.setdefault(name, f"| `{setting}` | {cluster} |")
    return list(rows.values())


def _name_flannel_key(path: tuple[str, ...]) -> str:
    variable = "flannel_backend" if path[0] == "Backend" else "flannel_network"
    return f"{path[-1]} in {variable}"
