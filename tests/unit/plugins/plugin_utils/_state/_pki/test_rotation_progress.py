"""Which hosts do not run with the CAs and keys of the control node."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _rotation, _rotation_progress
from tests.unit.plugins.plugin_utils._state._pki.hosts import SETTINGS, Hosts

SERVING = "/etc/kubernetes/kubelet/serving.crt"
BUNDLE = "/etc/kubernetes/pki/ca.crt"


@pytest.fixture
def hosts(tmp_path: Path) -> Hosts:
    return Hosts(tmp_path / "pki", pools=True)


def behind(hosts: Hosts, *names: str, certificates: bool = True) -> dict[str, list[str]]:
    return _rotation_progress.find_outdated_hosts(
        hosts.store(), hosts.topology, hosts.observations, names=names or _rotation.NAMES, certificates=certificates
    )


@pytest.mark.parametrize(
    ("change", "lacks"),
    [
        pytest.param(lambda _one: None, [], id="current"),
        pytest.param(
            lambda one: one["certificates"].update({"/etc/unused.crt": {"pem": None}}),
            [],
            id="certificate that is not used",
        ),
        pytest.param(
            lambda one: one["components"]["kubelet"]["unit"].update(active="failed"),
            ["kubelet does not run"],
            id="failed",
        ),
        pytest.param(lambda one: one["components"].pop("flanneld"), ["flanneld does not run"], id="not installed"),
        pytest.param(
            lambda one: one["components"]["kubelet"]["unit"].update(inputs=""),
            ["kubelet runs with other files"],
            id="no inputs",
        ),
        pytest.param(lambda one: one["certificates"].pop(SERVING), [f"{SERVING} is outdated"], id="no certificate"),
        pytest.param(
            lambda one: one["certificates"][SERVING].update(pem="x"),
            [f"{SERVING} is outdated"],
            id="damaged certificate",
        ),
        pytest.param(
            lambda one: one["certificates"][SERVING].update(key_matches=False),
            [f"{SERVING} is outdated"],
            id="other key",
        ),
        pytest.param(
            lambda one: one["components"]["api-load-balancer"].update(reloaded="former"),
            ["api-load-balancer runs with other files"],
            id="load balancer was not reloaded",
        ),
        pytest.param(
            lambda one: one["components"]["api-load-balancer"].update(named_keys=["0" * 64]),
            ["api-load-balancer runs with other files"],
            id="load balancer names another bundle",
        ),
        pytest.param(
            lambda one: one["components"]["api-load-balancer"].update(named_keys=[]),
            [],
            id="own template of the load balancer",
        ),
        pytest.param(
            lambda one: one["components"]["kubelet"].update(recorded=[f"/{number}" for number in range(100)]),
            ["kubelet runs with other files"],
            id="too many files to try",
        ),
    ],
)
def test_what_a_worker_lacks(hosts: Hosts, change: Callable[[Any], object], lacks: list[str]) -> None:
    change(hosts.observations["w1"])
    assert behind(hosts) == ({"w1": lacks} if lacks else {})


@pytest.mark.parametrize("name", _rotation.NAMES)
def test_empty_observation_proves_nothing(hosts: Hosts, name: str) -> None:
    hosts.observations["m1"] = {"run": "7"}
    assert list(behind(hosts, name)) == ["m1"]


def test_only_the_readers_of_a_ca_are_checked(hosts: Hosts) -> None:
    hosts.observations["w1"]["files"][BUNDLE]["digest"] = "other"
    assert behind(hosts, "etcd", "front_proxy", "encryption", "service_account") == {}
    readers = [f"{name} runs with other files" for name in ("kubelet", "kube-proxy", "flanneld")]
    assert behind(hosts, "kubernetes") == {"w1": [f"{BUNDLE} is outdated", *readers]}


def test_certificate_of_the_old_ca_is_found(hosts: Hosts) -> None:
    old = hosts.observations["w1"]["certificates"][SERVING]
    for stage in ("add", "use"):
        _rotation.Rotation(hosts.store(), SETTINGS).carry_out(["kubernetes"], stage)
    hosts.apply()
    hosts.observations["w1"]["certificates"][SERVING] = old
    assert behind(hosts) == {"w1": [f"{SERVING} is outdated"]}
    assert behind(hosts, certificates=False) == {}
