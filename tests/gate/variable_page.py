"""The page of all variables: the common ones first, then the others by subject."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

# What most people set, in the order in which they need it.
COMMON = """
    cluster_version cluster_name cluster_pod_network cluster_service_network cluster_network cluster_network_policy
    cluster_api_endpoint cluster_api_virtual_address cluster_api_names
    node_address node_firewall_networks node_labels node_taints
    artifacts_source container_runtime_registries container_runtime_proxy
    masters_api_server_flags masters_authentication_config masters_pod_security_level workers_kubelet_config
    addons_files addons_metrics_server node_metrics node_logs log_shipper_endpoint
    pki_passphrase pki_archive_passphrase cluster_remote cluster_remote_settings workers_batch
""".split()  # noqa: SIM905

# Each other variable belongs to the subject with the longest pattern that matches it, unless it belongs to the end of the page.
SUBJECTS = {
    "Cluster and inventory": "cluster_allow_even_etcd cluster_foreign_* cluster_size cluster_state_directory",
    "Hosts": "node_* cluster_unit_sandbox",
    "Versions and downloads": "cluster_versions cluster_accept_unsupported cluster_binaries_directory artifacts_* bundle_* pin_*",
    "Container runtime": "container_runtime_*",
    "Pod network and DNS": "cluster_*network* cluster_domain cluster_kube_proxy flannel_* addons_network_* addons_coredns* "
    "cluster_isolation* workers_kube_proxy_* node_address_ipv6 node_ignores_network_policy",
    "API address": "cluster_api_* load_balancer_*",
    "Control plane": "masters_*",
    "kubelet, restarts and drains": "workers_*",
    "etcd": "etcd_* cluster_etcd_preference cluster_events_store",
    "Automatic replacement of etcd members": "heal_*",
    "Backups, drills and restores": "etcd_snapshot_* pki_archive_* pki_backup_* cluster_remote_* drill_* restore_*",
    "Certificates and keys": "pki_* rotate_*",
    "Kubeconfigs": "pki_admin_* pki_break_glass_* pki_user* addons_admin_group",
    "Add-ons and manifests": "addons_*",
    "Clouds and pools": "cluster_cloud_provider cluster_pools node_metadata_addresses pools_* addons_cloud_*",
    "Metrics and logs": "monitoring_* log_shipper_* node_journald_config",
    "Health checks": "status_* smoke_test_* diagnose_*",
    "Upgrades and reboots": "upgrade_* reboot_* cluster_window_* cluster_accept_downtime maintenance_*",
    "Adopting a kubeadm cluster": "adopt_*",
    "Removing hosts": "remove_* reset_* cluster_lost_hosts cluster_start_empty",
    "Teams and pipelines": (
        "cluster_plan_* cluster_hooks cluster_history_length cluster_allow_outdated_checkout cluster_lock_* pki_allow_workspace pki_copy_on_masters"
    ),
}
TEMPLATES = "*_template node_unit_templates"
PLUMBING = "addons_flannel_store artifacts_state container_runtime_archives etcd_flannel workers_network_ready_path"
# Many roles have these. Each suffix gets one row.
FOLDED = ("pki_directory", "pki_passphrase")

INTRODUCTION = """\
# Variables

Set variables in your inventory, as [Change settings](../settings.md) shows. Each `cluster_*` variable has one value for the whole cluster.
A default that is *computed* depends on other settings. The file `defaults/main.yml` of its [role](roles.md) has the expression.
"""
HEADER = ["| Variable | Type | Default | Meaning |", "| --- | --- | --- | --- |"]


def _matching(name: str, patterns: str) -> list[str]:
    return [pattern for pattern in patterns.split() if fnmatchcase(name, pattern)]


def _subject(name: str) -> str | None:
    matches = [
        (len(pattern), subject) for subject, patterns in SUBJECTS.items() for pattern in _matching(name, patterns)
    ]
    return max(matches)[1] if matches else None


def _is_folded(name: str) -> bool:
    """Whether a variable only repeats a common one for its role. That of a copy belongs to another cluster."""
    return name.endswith(tuple(f"_{suffix}" for suffix in FOLDED)) and not name.startswith("restore_copy_")


def page(rows: Mapping[str, str]) -> str:
    """The whole page, given the table row of each variable."""
    patterns = [*COMMON, *" ".join([*SUBJECTS.values(), TEMPLATES, PLUMBING]).split()]
    if unused := [pattern for pattern in patterns if not any(fnmatchcase(name, pattern) for name in rows)]:
        raise ValueError(f"tests/gate/variable_page.py names variables that do not exist: {', '.join(unused)}")
    names = sorted(name for name in rows if not _is_folded(name))
    templates, plumbing = ([name for name in names if _matching(name, patterns)] for patterns in (TEMPLATES, PLUMBING))
    others = [name for name in names if name not in (*COMMON, *templates, *plumbing)]
    if lost := [name for name in others if not _subject(name)]:
        raise ValueError(f"Add these variables to SUBJECTS in tests/gate/variable_page.py: {', '.join(lost)}")

    def section(heading: str, text: str, listed: Iterable[str]) -> list[str]:
        return ["", f"## {heading}", "", *([text, ""] if text else []), *HEADER, *(rows[name] for name in listed)]

    lines = section("Common settings", "", COMMON)
    for subject in SUBJECTS:
        common = ", ".join(f"`{name}`" for name in COMMON if _subject(name) == subject)
        text = common and f"See also the [common settings](#common-settings): {common}."
        lines += section(subject, text, (name for name in others if _subject(name) == subject))
    lines += section(
        "Templates", "To replace a file of the collection, give the absolute path of your own template.", templates
    )
    lines += section("Set by the playbooks", "These follow from other settings, so you rarely need them.", plumbing)
    lines += [
        f"| `ROLE_{suffix}` | str | that of `{suffix}` | The same setting for one role. Set `{suffix}` instead. |"
        for suffix in FOLDED
    ]
    return INTRODUCTION + "\n".join(lines) + "\n"
