"""The instructions after hosts were expelled."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._exposure import ExposedSecrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _expulsion_report


@pytest.mark.parametrize(
    ("kinds", "exposed", "words"),
    [
        pytest.param(["worker"], ExposedSecrets(), [], id="worker without Secrets"),
        pytest.param(
            ["worker"],
            ExposedSecrets(secrets=("shop/database",)),
            ["shop/database", "service-account-token"],
            id="worker",
        ),
        pytest.param(["etcd"], ExposedSecrets(), ["the CA etcd", "all Secrets"], id="etcd host"),
        pytest.param(
            ["etcd", "master"],
            ExposedSecrets(secrets=("shop/database",)),
            ["signing key", "encrypt Secrets", "kubernetes and front_proxy", "the CA etcd", "all Secrets"],
            id="master",
        ),
    ],
)
def test_secrets_to_rotate(kinds: list[str], exposed: ExposedSecrets, words: list[str]) -> None:
    result = _expulsion_report.list_secrets_to_rotate(kinds, exposed)
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


@pytest.mark.parametrize(
    ("kinds", "unreachable_masters", "words"),
    [
        pytest.param(
            ["worker"],
            [],
            ["Switch off w2", "expelled_hosts.txt", "knows of no Secrets", "container_runtime_registries"],
            id="worker",
        ),
        pytest.param(
            ["worker"],
            ["m3"],
            ["Switch off", "expelled_hosts", "m3 did not answer", "no Secrets", "registries"],
            id="unreachable master",
        ),
    ],
)
def test_report(kinds: list[str], unreachable_masters: list[str], words: list[str]) -> None:
    result = _expulsion_report.build_report(
        ["w2"], kinds=kinds, exposed=ExposedSecrets(), unreachable_masters=unreachable_masters
    )
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


@pytest.mark.parametrize(
    ("kinds", "has_pools", "named"),
    [
        pytest.param(["node", "worker"], False, False, id="ships no logs"),
        pytest.param(["node", "worker", "node_logs"], False, True, id="ships logs"),
        pytest.param(["etcd", "node_logs"], False, True, id="etcd host that ships logs"),
        pytest.param(["node", "worker"], True, True, id="its kubelet reads the files of pools"),
        pytest.param(["pool"], True, True, id="machine of a pool"),
    ],
)
def test_report_names_the_credentials_of_the_log_shipper(kinds, has_pools, named):
    lines = _expulsion_report.build_report(
        ["w2"], kinds=kinds, exposed=ExposedSecrets(), unreachable_masters=[], has_pools=has_pools
    )
    assert any("log_shipper_headers, log_shipper_tls" in line for line in lines) == named


def test_report_warns_about_an_expelled_master() -> None:
    assert (
        "controls the cluster"
        in _expulsion_report.build_report(["m3"], kinds=["master"], exposed=ExposedSecrets(), unreachable_masters=[])[
            -1
        ]
    )
