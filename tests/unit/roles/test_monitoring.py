"""The configuration of the metrics proxy, for each kind of host."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_plan

ROLE = Path(__file__).resolve().parents[3] / "roles/monitoring"
CERTIFICATE = (
    "ssl crt /etc/kubernetes/metrics-proxy/serving.crt ca-file /etc/kubernetes/pki/ca-chain.crt verify required"
)
RULE = "http-request deny unless { ssl_c_s_dn(O) system:monitoring } { method GET } { path /metrics }"


def variables(kinds: list[str], *, balanced: bool) -> dict[str, Any]:
    return {
        **DataLoader().load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True),
        # The value of the filter local_metrics, which only a whole run of Ansible finds.
        "__monitoring_local_metrics": _component_table.get_local_metrics_urls(kinds, balanced=balanced),
        "inventory_hostname": "m1",
        "cluster_topology": {"hosts": {"m1": {"address": "192.0.2.1", "kinds": kinds}}},
    }


def listeners(text: str) -> Mapping[str, list[str]]:
    """The lines of each section C(listen), by its name."""
    sections = re.split(r"^listen ", text, flags=re.MULTILINE)[1:]
    return {
        lines[0]: [line.strip() for line in lines[1:] if line]
        for lines in (section.splitlines() for section in sections)
    }


@pytest.mark.parametrize(
    ("kinds", "balanced", "verified_by_proxy", "passed_through"),
    [
        pytest.param(["etcd", "node_metrics"], True, {"etcd": 2381, "node-exporter": 9100}, {}, id="only etcd"),
        pytest.param(
            ["node", "worker", "node_metrics"],
            True,
            {"kube-proxy": 10249, "node-exporter": 9100, "api-load-balancer": 8405},
            {},
            id="worker",
        ),
        pytest.param(
            ["etcd", "master", "node", "node_metrics"],
            False,
            {"etcd": 2381, "kube-proxy": 10249, "node-exporter": 9100},
            {"kube-controller-manager": 10257, "kube-scheduler": 10259},
            id="master without load balancer",
        ),
    ],
)
def test_proxy_requires_a_certificate_of_monitoring(
    kinds: list[str], *, balanced: bool, verified_by_proxy: Mapping[str, int], passed_through: Mapping[str, int]
) -> None:
    """Components that verify their clients themselves get the TLS connection of the client."""
    template = trust_as_template((ROLE / "templates/metrics-proxy.cfg.j2").read_text(encoding="utf-8"))
    text = Templar(loader=DataLoader(), variables=variables(kinds, balanced=balanced)).template(template)
    assert listeners(text) == {
        **{
            name: ["mode http", f"bind 192.0.2.1:{port} {CERTIFICATE}", RULE, f"server {name} 127.0.0.1:{port}"]
            for name, port in verified_by_proxy.items()
        },
        **{
            name: [
                "# This component verifies its clients itself, and asks the API whether they may read its metrics.",
                "mode tcp",
                f"bind 192.0.2.1:{port}",
                f"server {name} 127.0.0.1:{port}",
            ]
            for name, port in passed_through.items()
        },
    }


def test_no_directory_counts_as_data() -> None:
    """Otherwise reset would back it up."""
    (component,) = DataLoader().load_from_file(str(ROLE / "vars/main.yml"))["__monitoring_components"]
    assert [one["path"] for one in component["directories"] if _reset_plan.is_data(one["path"], runtime=())] == []


@pytest.mark.parametrize(
    ("kinds", "scheme"),
    [pytest.param(["etcd"], "https", id="disabled"), pytest.param(["etcd", "node_metrics"], "http", id="enabled")],
)
def test_etcd_serves_metrics_without_tls_only_to_the_proxy(kinds: list[str], scheme: str) -> None:
    flags = DataLoader().load_from_file(str(ROLE.parent / "etcd/vars/main/flags.yml"), trusted_as_template=True)[
        "__etcd_flags"
    ]
    instances = DataLoader().load_from_file(str(ROLE.parent / "etcd/vars/main/instances.yml"), trusted_as_template=True)
    templar = Templar(
        loader=DataLoader(), variables={**instances, "__etcd_instance": "objects", "__etcd_self": {"kinds": kinds}}
    )
    assert templar.template(flags["listen-metrics-urls"]) == f"{scheme}://127.0.0.1:2381"
