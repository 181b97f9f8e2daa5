"""Check mode before the first run shows the whole plan without secrets, and writes nothing."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.hooks import hook_calls, write_hooks
from tests.cluster.hosts import host_state, run_parallel
from tests.cluster.playbook import Run, run_playbook


@pytest.fixture(scope="module")
def before(hosts: Mapping[str, Host], fresh_state_file: Path) -> Mapping[str, Any]:
    """The state of the hosts before the first run. Later tests read it from the file."""
    found = run_parallel(lambda name: host_state(hosts[name]), hosts)
    fresh_state_file.write_text(json.dumps(found), encoding="utf-8")
    return found


@pytest.fixture(scope="module")
def check_run(
    inventory: Path, before: Mapping[str, Any], check_mode_output_file: Path, tmp_path_factory: pytest.TempPathFactory
) -> Run:
    """The run in check mode. Only -v shows the files of new hosts. Later tests read its output from the file."""
    assert before
    done = run_playbook(
        "site", "--check", "--diff", "-v", write_hooks(tmp_path_factory.mktemp("hooks")), inventory=inventory
    )
    check_mode_output_file.write_text(done.output, encoding="utf-8")
    return done


@pytest.fixture(scope="module")
def after(hosts: Mapping[str, Host], check_run: Run) -> Mapping[str, Any]:
    """The state of the hosts after the run in check mode."""
    assert check_run.output
    return run_parallel(lambda name: host_state(hosts[name]), hosts)


def test_check_mode_succeeds(check_run: Run, hosts: Mapping[str, Host]) -> None:
    assert check_run.code == 0, check_run.last_lines
    assert {name for name in hosts if not check_run.changed[name]} == set()


def test_check_mode_runs_the_hooks_of_the_run(check_run: Run) -> None:
    """New hosts have no hooks of their own."""
    assert [call.split()[0] for call in hook_calls(check_run.flat_output)] == ["before_run", "after_run"]


def test_check_mode_changes_no_host(before: Mapping[str, Any], after: Mapping[str, Any]) -> None:
    different = {
        (name, path)
        for name in before
        for path in {*before[name]["files"], *after[name]["files"]}
        if before[name]["files"].get(path) != after[name]["files"].get(path)
    }
    assert different == set()
    assert {name: found["system"]["units"] for name, found in after.items()} == {
        name: found["system"]["units"] for name, found in before.items()
    }


def test_check_mode_writes_no_file_to_the_inventory(check_run: Run, inventory: Path) -> None:
    assert check_run.output
    assert sorted(path.name for path in inventory.iterdir()) == ["group_vars", "hosts.yml"]


def test_check_mode_shows_the_whole_plan(check_run: Run, node_names: list[str]) -> None:
    units = [
        "etcd",
        "kube-apiserver",
        "kube-controller-manager",
        "kube-scheduler",
        "containerd",
        "api-load-balancer",
        "flanneld",
        "kubelet",
    ]
    files = [f"/etc/systemd/system/{unit}.service" for unit in (*units, "kube-proxy")]
    files += ["/etc/etcd/pki/server.crt", "/etc/kubernetes/kubelet/config.yaml", "/etc/containerd/config.toml"]
    files += ["/etc/cni/net.d/10-flannel.conflist", "/etc/sysctl.d/99-zz-kubernetes.conf"]
    packages = ["kubernetes", "etcd", "containerd", "runc", "cni_plugins", "flannel", "flannel_cni", "coredns", "pause"]
    programs = [f"+ /opt/quorate/{package}/" for package in packages]
    authorities = [
        "pki/kubernetes/ca.key",
        "pki/etcd/ca.key",
        "pki/front_proxy/ca.key",
        "admin.kubeconfig: it is missing",
    ]
    objects = ["ClusterRoleBinding quorate:admins", "ClusterRole quorate:node-operators", "ClusterRole quorate:coredns"]
    objects += [f"{kind} kube-system/coredns" for kind in ("ConfigMap", "Deployment", "PodDisruptionBudget")]
    objects += ["Service kube-system/kube-dns", *(f"Node {name}" for name in node_names)]
    labels = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/worker"]
    expected = [*files, *programs, *authorities, *objects, *labels]
    assert [text for text in expected if text not in check_run.output] == []


def test_check_mode_shows_no_secret(check_run: Run) -> None:
    assert "PRIVATE KEY" not in check_run.output
    # Encryption keys are 32 bytes in base64. Private keys are lines of 64 characters that mix capitals, small letters and digits.
    # Hexadecimal checksums and paths do not.
    encoded = set(re.findall(r"(?<![\w/+=])[A-Za-z0-9+/]{43}=(?!=)", check_run.output))
    words = re.findall(r"(?<![\w/+=])[A-Za-z0-9+/]{64}(?![\w/+=])", check_run.output)
    lines = {word for word in words if all(re.search(kind, word) for kind in ("[A-Z]", "[a-z]", "[0-9]"))}
    assert encoded | lines == set()
