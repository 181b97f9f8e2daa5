"""Rules for values of variables, in addition to their types."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _variable_rules

WEEK = 604800
TIMEOUTS = (
    "addons_ready_timeout",
    "etcd_ready_timeout",
    "masters_ready_timeout",
    "pools_ready_timeout",
    "reboot_timeout",
    "remove_drain_timeout",
    "restore_objects_timeout",
    "smoke_test_timeout",
    "workers_drain_timeout",
    "workers_ready_timeout",
)
RETENTION_COUNTS = ("etcd_snapshot_destination_keep", "etcd_snapshot_keep", "pki_archive_keep")
FROM_ZERO = (
    "etcd_defragment_minimum",
    "etcd_snapshot_randomized_delay",
    "heal_after",
    "heal_cooldown",
    "heal_per_day",
    "log_shipper_queue_size",
    "node_free_space",
    "upgrade_max_failures",
)
BATCHES = ("upgrade_batch", "workers_batch")

# By variable: valid values, and invalid values.
CASES: dict[str, tuple[list[Any], list[Any]]] = {
    **dict.fromkeys(TIMEOUTS, ([1, 90, WEEK], [-5, 0, WEEK + 1])),
    **dict.fromkeys([*RETENTION_COUNTS, *FROM_ZERO], ([0, 7, 2**40], [-1, 2**63])),
    **dict.fromkeys(BATCHES, ([1, "3", "25%", "100%"], [0, -1, "0%", "101%", "two", True, None, [1, 2]])),
    "addons_coredns_replicas": ([1, 10], [0, -2, None]),
    "addons_headlamp_host": (
        ["", "ui.example.com"],
        ["https://ui.example.com", "ui:443", "*.example.com", "192.0.2.1"],
    ),
    "addons_headlamp_oidc_scopes": ([["email"], ["email", "api://shop/read"]], [[], ["email groups"], [""]]),
    "addons_ingress_certificate": (["", "wildcard.example.com"], ["shop/tls", "TLS"]),
    "addons_ingress_flags": (
        [{"log.level": "DEBUG", "ping": None}],
        [{"--ping": True}, {"accessLog": True}, {"log": {"level": "INFO"}}],
    ),
    "addons_ingress_replicas": ([1, 3], [0]),
    "addons_metrics_server_replicas": ([1, 3], [0, -1]),
    "artifacts_accept_unpinned": ([[], ["flannel", "runc=1.5.4"]], [["true"], ["all"]]),
    "bundle_architectures": ([["amd64"], ["amd64", "arm64"]], [[]]),
    "bundle_control_architecture": (["", "arm64"], ["x86_64"]),
    "bundle_images": (
        [["nginx:1.29", f"a.example:5000/b/c:v1@sha256:{'0' * 64}"]],
        [["nginx"], ["a.example:5000/b"], ["-a:1"], ["a/../b:1"]],
    ),
    "bundle_python": (["", "3.11", "3.20"], ["3.9", "3.2", "3.13.1"]),
    "bundle_versions": ([["1.37.1", "v1.38.0-rc.0"]], [["1.37"], ["latest"]]),
    "etcd_defragment_threshold": ([1, 45, 100], [0, 101, -45]),
    "etcd_snapshot_schedule": (["", "daily", "*-*-* 02:00"], ["nightly", "daily\nOnBootSec=1", "0 2 * * *"]),
    "flannel_etcd_prefix": (["/coreos.com/network", "/a"], ["", "coreos.com/network", "/a/", "/a b"]),
    "heal_every": ([1, 30], [0, -30]),
    "heal_watcher_unit": (["quorate-watch", "watch@a"], ["", "a b", "a/b", "-a"]),
    "node_firewall_networks": (
        [None, [], ["192.0.2.0/24", "198.51.100.7/32"]],
        [["192.0.2.1/24"], ["192.0.2.1"], ["eth0"]],
    ),
    "flannel_exempt_namespaces": ([[], ["vpn", "kube-system"], ["*"]], [["vpn-*"], ["--count"], ["a b"]]),
    "flannel_peer_networks": ([[], ["192.0.2.0/24", "2001:db8::/64"]], [["192.0.2.1/24"], ["eth0"]]),
    "node_metadata_addresses": ([[], ["192.0.2.1"]], [["192.0.2.0/24"], ["2001:db8::1"], ["metadata"]]),
    "load_balancer_check_interval": ([1, 1000, 60000], [0, -1, 60001, None]),
    "log_shipper_endpoint": (
        [
            "",
            "https://logs.example.com:4318",
            "http://192.0.2.9:3100/otlp",
            "syslog+tls://logs.example.com:6514",
            "syslog+tcp://192.0.2.9:514",
        ],
        [
            "logs.example.com:4318",
            "https://",
            "syslog://a:514",
            "syslog+tls://a",
            "syslog+tcp://a:514/x",
            "https://a b",
            "grpc://a:4317",
            None,
        ],
    ),
    "masters_admission_config": (
        [{}, {"PodSecurity": {"defaults": {"enforce": "restricted"}}}, {"EventRateLimit": None}],
        [{"PodSecurity": "restricted"}, {"pod security": {}}, {"ImagePolicyWebhook": ["x"]}],
    ),
    "masters_admission_plugins": (
        [[], ["AlwaysPullImages"]],
        [["Always PullImages"], ["NodeRestriction,AlwaysPullImages"], [""]],
    ),
    "masters_pod_security_exempt_namespaces": (
        [[], ["kube-system", "a"]],
        [["Kube"], ["a/b"], ["-a"], [""], ["a" * 64]],
    ),
    "masters_shutdown_delay": (
        ["3s", "1m30s", "1.5s", ".5s", "0", "250ms", "90µs"],
        ["soon", "", "3", "-3s", "3 s", "3s\n", "3d", None],
    ),
    "cluster_accept_downtime": ([[], ["shop/web", "*/*"]], [["web"], ["true"], ["Deployment shop/web"]]),
    "cluster_size": ([0, 2000], [-1]),
    "cluster_window_end": (["", "04:00", "2027-03-01T04:00+01:00"], ["25:00", "tomorrow", "240"]),
    "cluster_window_timezone": (["", "UTC", "Europe/Berlin"], ["Europe/Atlantis", "../etc/passwd"]),
    "node_answer_timeout": ([1, 300], [0, -1]),
    "node_package_lock_timeout": ([1, 300], [0, -1]),
    "node_clock_skew": ([0.1, 5.0], [0.0, -1.0, float("nan"), float("inf")]),
    "node_journald_config": (
        [{}, {"SystemMaxUse": "1G", "Compress": False}],
        [{"SystemMaxUse": None}, {"system max": 1}, {"SystemMaxUse": "1G\nStorage=none"}, {"Storage": ["none"]}],
    ),
    "node_extra_packages": ([{}, {"mount.nfs": "nfs-common"}], [{"a": "b c"}, {"a": "--purge"}]),
    "node_modules": ([["overlay", "br_netfilter"], []], [["a b"], ["a\nb"], [""]]),
    "node_sysctls": (
        [
            {},
            {"net.ipv4.ip_forward": 1, "net.ipv4.tcp_rmem": "4096 131072 6291456"},
            {"vm.swappiness": None},
            {"net/ipv4/conf/eth0.1/rp_filter": 0},
        ],
        [
            {"net.ipv4 x": 1},
            {"a\nb": 1},
            {"a=b": 1},
            {"-a": 1},
            {"": 1},
            {"a": "1\nb = 2"},
            {"a": ""},
            {"a": True},
            {"a": [1]},
            {"a b": None},
        ],
    ),
    "monitoring_alertmanager_urls": (
        [[], ["http://localhost:9093", "https://example.com/alerts/", "http://[::1]:9093"]],
        [["localhost:9093"], ["http://"], ["http://a:b@example.com"], ["http://example.com:port"]],
    ),
    "monitoring_certificate_days": ([1, 3650], [0, 36501]),
    "pki_admin_groups": ([["quorate:admins", "Jürgen"], []], [[""], ["a" * 65]]),
    "pki_admin_name": (["admin", "Jane Doe", "a" * 64], ["", "a" * 65, "a\nb"]),
    "pki_archive_passphrase": (["", "correct horse battery"], ["correct horse"]),
    "pki_authority_days": ([2, 3650, 36500], [-1, 0, 1, 36501]),
    "pki_certificate_days": ([0, 1, 365, 36500], [-1, 36501]),
    "pki_passphrase": (["", "a" * 16], ["a" * 15, None]),
    "pki_renew": (
        ["all", "kubelet", "kubelet, etcd", "", [], ["etcd", "kube-proxy"]],
        ["kublet", "kubelet,api", "kubelet etcd", ["etcd", "flanneld"], None],
    ),
    "pki_renew_before_days": ([1, 60], [-1, 0, 36501]),
    "cluster_accept_unsupported": (
        [[], ["kubernetes=1.38", "etcd=3.8"]],
        [["kubernetes"], ["1.38"], ["kubernetes=1.38.0"], ["kubernetes=1.*"], ["runc=2.0"]],
    ),
    "upgrade_accept": ([[], ["release:shop/web", "client:system:anonymous"]], [["all"], ["shop/web"], ["pod:"]]),
    "cluster_api_virtual_router_id": ([0, 255], [-1, 256]),
    "cluster_history_length": ([1, 100], [0]),
    "cluster_lock_timeout": ([0, 43200], [-1]),
    "restore_sha256": (["", "aB" * 32], ["abcd", "x" * 64]),
    "cluster_remote_keep": ([0, 30], [-1]),
    "pki_backup_schedule": (["daily", "*-*-* 02:00"], ["", "every day"]),
    "pki_backup_unit": (["quorate-backup"], ["", "a b"]),
    "pki_renewal_schedule": (["weekly", "*-*-* 02:00"], ["", "every week", "weekly\nOnBootSec=1"]),
    "pki_renewal_unit": (["quorate-renew"], ["", "a b", "a/b"]),
    "pki_user": (["", "anna", "anna@example.com", "anna+ci@example.com"], ["../anna", "a b", ".anna", "a" * 65]),
    "pki_user_days": ([1, 365], [0, 36501]),
    "pools_batch": ([1, "20%"], [0, "0%", True]),
    "pools_certificate_days": ([1, 365], [0, 366]),
    "pools_forget_after": ([0, 30, WEEK], [-1, 29]),
    "rotate_token_seconds": ([0, 3700], [-1]),
    "diagnose_lines": ([1, 10_000], [0, 10_001]),
    "restore_objects_names": ([["Deployment.apps/web", "clusterrole/system:a"]], [["web"], ["secret/shop/a"]]),
    "restore_objects_namespace": (["", "shop"], ["a,b", "../shop", "Shop"]),
    "smoke_test_sample": ([2, 10], [1, 0]),
    "status_backup_days": ([1, 7], [0, -1]),
    "status_drill_days": ([0, 30], [-1]),
    "adopt_timeout": ([60, WEEK], [-1, WEEK + 1]),
    "drill_schedule": (["weekly", "Tue 10:00"], ["", "daily\nExecStart=x"]),
    "drill_snapshot": (["latest", "snapshots/20260101T000000Z.db"], ["a\nb"]),
    "drill_timeout": ([60, WEEK], [-1, WEEK + 1]),
    "drill_unit": (["quorate-drill"], ["", "../drill", "a b"]),
    "status_wait": ([0, 300, WEEK], [-1]),
    "reset_grace_period": ([0, 10, WEEK], [-1, WEEK + 1]),
}


def reasons(name: str, value: Any) -> list[str]:
    return list(_variable_rules.check_value(name, value))


def test_each_rule_has_cases() -> None:
    assert sorted(CASES) == sorted(_variable_rules.RULES)


@pytest.mark.parametrize(
    ("name", "value"), [(name, value) for name, (valid, _invalid) in CASES.items() for value in valid]
)
def test_valid_values(name: str, value: Any) -> None:
    assert reasons(name, value) == []


@pytest.mark.parametrize(
    ("name", "value"), [(name, value) for name, (_valid, invalid) in CASES.items() for value in invalid]
)
def test_invalid_values(name: str, value: Any) -> None:
    [reason] = reasons(name, value)
    assert reason.endswith(f", but {_variable_rules.RULES[name].description} is needed")


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("etcd_ready_timeout", -5, [" is -5, but a number of seconds from 1 to 604800 is needed"]),
        ("etcd_snapshot_keep", -1, [" is -1, but a number (0 keeps all) from 0 up is needed"]),
        ("pki_passphrase", "hunter2", [" is (secret), but a text of at least 16 characters is needed"]),
        ("masters_shutdown_delay", "soon", [' is "soon", but a duration, such as 3s or 1m30s, is needed']),
        (
            "node_sysctls",
            {"a b": 1, "vm.swappiness": 1, "c": ""},
            [
                ' has {"a b": 1}, but a name of a kernel setting and a text or a number on one line is needed',
                ' has {"c": ""}, but a name of a kernel setting and a text or a number on one line is needed',
            ],
        ),
        (
            "node_modules",
            ["a b", "c"],
            ['[0] is "a b", but a name of a kernel module, such as br_netfilter, is needed'],
        ),
    ],
)
def test_reasons(name: str, value: Any, expected: list[str]) -> None:
    assert reasons(name, value) == expected


def test_variable_without_a_rule_accepts_any_value() -> None:
    assert reasons("cluster_name", -1) == []
