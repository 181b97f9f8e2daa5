"""The checks of the CIS benchmark pass with settings of a real host, and fail after a change of the checked value."""

from __future__ import annotations

import copy
import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.cluster import cis
from tests.gate import pages

# Output of on_host/settings.py on a master with etcd that is also a node.
MASTER: dict[str, Any] = json.loads((Path(__file__).parent / "fixtures/settings.json").read_text(encoding="utf-8"))

Change = Callable[[dict[str, Any]], Any]


def failing(change: Change) -> list[str]:
    """Numbers of the checks that fail after a change."""
    changed = copy.deepcopy(MASTER)
    change(changed)
    return [check.number for check in cis.CHECKS if check.problem(cis.Host(**changed))]


def flag(program: str, name: str, value: str | None) -> Change:
    def change(host: dict[str, Any]) -> None:
        if value is None:
            del host["flags"][program][name]
        else:
            host["flags"][program][name] = value

    return change


def file(path: str, **values: str) -> Change:
    return lambda host: host["files"].setdefault(path, {"mode": "0600", "owner": "root:root"}).update(values)


def text(path: str, old: str, new: str) -> Change:
    def change(host: dict[str, Any]) -> None:
        assert old in host["texts"][path]
        host["texts"][path] = host["texts"][path].replace(old, new)

    return change


@pytest.mark.parametrize(
    ("change", "numbers"),
    [
        pytest.param(lambda _host: None, [], id="unchanged"),
        pytest.param(
            file("/etc/systemd/system/etcd.service", mode="0644"), ["1.1.7"], id="unit file readable for everyone"
        ),
        pytest.param(file("/etc/kubernetes/pki/ca.crt", owner="etcd:etcd"), ["1.1.19"], id="file with another owner"),
        pytest.param(file("/etc/kubernetes/admin.conf"), ["1.1.13", "1.1.14"], id="kubeconfig of an administrator"),
        pytest.param(
            file("/etc/kubernetes/kube-scheduler/kubeconfig", owner="root:root"),
            ["1.1.16"],
            id="exception that is no longer needed",
        ),
        pytest.param(flag("kube-apiserver", "token-auth-file", "/tokens"), ["1.2.2"], id="forbidden flag"),
        pytest.param(flag("kube-apiserver", "kubelet-client-key", None), ["1.2.4"], id="one of two flags missing"),
        pytest.param(flag("kube-apiserver", "audit-log-maxage", "29"), ["1.2.17"], id="number too small"),
        pytest.param(
            flag("kube-apiserver", "authorization-mode", "AlwaysAllow"), ["1.2.6", "1.2.7", "1.2.8"], id="AlwaysAllow"
        ),
        pytest.param(flag("kube-scheduler", "profiling", "true"), ["1.4.1"], id="profiling by flag"),
        pytest.param(
            text("/etc/kubernetes/kube-scheduler/config.yaml", "enableProfiling: false", "enableProfiling: true"),
            ["1.4.1"],
            id="profiling by file",
        ),
        pytest.param(flag("kubelet", "anonymous-auth", "true"), ["4.2.1"], id="flag of kubelet overrides its file"),
        pytest.param(
            text("/etc/kubernetes/kubelet/config.yaml", "mode: Webhook", "mode: AlwaysAllow"),
            ["4.2.2"],
            id="setting in the file of kubelet",
        ),
        pytest.param(
            text("/etc/kubernetes/kube-proxy/config.yaml", "127.0.0.1:10249", "0.0.0.0:10249"),
            ["4.3.1"],
            id="metrics on all addresses",
        ),
    ],
)
def test_check_fails_after_a_change_of_its_value(change: Change, numbers: list[str]) -> None:
    assert failing(change) == numbers


def test_exceptions_are_needed() -> None:
    """The actual value of each exception must differ from the requirement of the benchmark."""
    assert [check.number for check in cis.CHECKS if check.deviation and check.requirement(check.deviation.value)] == []


def test_checks_are_complete_and_in_order() -> None:
    numbers = [[int(part) for part in check.number.split(".")] for check in cis.CHECKS]
    assert numbers == sorted(numbers)
    assert len({check.number for check in cis.CHECKS}) == 65


def test_kube_bench_configuration_names_existing_files() -> None:
    """The security page contains a configuration for kube-bench."""
    block = re.search(r"```yaml\n(.*?)```", (pages.REFERENCE / "cis.md").read_text(encoding="utf-8"), re.S)
    assert block
    paths = {
        path
        for components in yaml.safe_load(block[1]).values()
        for settings in components.values()
        for listed in settings.values()
        for path in listed
    }
    assert paths <= set(MASTER["files"])
