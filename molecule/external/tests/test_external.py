"""Access to dedicated etcd hosts, and the etcd permissions of flannel."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.hosts import run_command, run_parallel, run_script

PREFIX = "/coreos.com/network/"


@pytest.fixture
def etcdctl_as_flannel(
    hosts: Mapping[str, Host],
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
    find_program: Callable[[str, str], Path],
    tmp_path: Path,
) -> Callable[..., subprocess.CompletedProcess[str]]:
    """A function that runs etcdctl with the client certificate of flannel from a worker."""
    worker, member = group_hosts("workers")[0], group_hosts("etcd")[0]
    pairs = run_script(hosts[worker], "key_pairs")
    files = {"cert": tmp_path / "client.crt", "key": tmp_path / "client.key", "cacert": tmp_path / "ca.crt"}
    files["cert"].write_text(pairs["/etc/kubernetes/flanneld/pki/etcd-client.crt"]["certificate"], encoding="utf-8")
    files["key"].write_text(pairs["/etc/kubernetes/flanneld/pki/etcd-client.crt"]["key"], encoding="utf-8")
    files["cacert"].write_text(run_command(hosts[worker], "cat /etc/kubernetes/pki/etcd-ca.crt"), encoding="utf-8")

    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [
            str(find_program("etcd", "etcdctl")),
            f"--endpoints=https://{addresses[member]}:2379",
            "--command-timeout=10s",
        ]
        command += [f"--{option}={path}" for option, path in files.items()]
        return subprocess.run([*command, *arguments], capture_output=True, text=True, check=False, cwd=tmp_path)

    return run


def test_flannel_can_read_its_network(
    etcdctl_as_flannel: Callable[..., subprocess.CompletedProcess[str]], node_names: list[str]
) -> None:
    done = etcdctl_as_flannel("get", "--prefix", "--write-out=json", PREFIX)
    assert done.returncode == 0, done.stderr
    config = etcdctl_as_flannel("get", "--print-value-only", f"{PREFIX}config")
    assert json.loads(config.stdout)["Network"] == "10.244.0.0/14"
    # The configuration, and a lease for each node.
    assert len(json.loads(done.stdout)["kvs"]) == 1 + len(node_names)


@pytest.mark.parametrize(
    "arguments",
    [
        pytest.param(("get", "--prefix", "/registry/secrets"), id="secrets"),
        pytest.param(("get", "--prefix", "/registry"), id="all of Kubernetes"),
        pytest.param(("get", "--prefix", ""), id="everything"),
        pytest.param(("get", "--from-key", PREFIX), id="all keys after its own"),
        pytest.param(("put", "/registry/x", "y"), id="write"),
        pytest.param(("del", "--prefix", "/registry/x"), id="delete"),
        pytest.param(("user", "grant-role", "flannel", "root"), id="more permissions"),
        pytest.param(("auth", "disable"), id="disabled authentication"),
        pytest.param(("snapshot", "save", "copy.db"), id="snapshot"),
        pytest.param(("member", "remove", "1"), id="the members"),
    ],
)
def test_flannel_has_no_other_permissions(
    etcdctl_as_flannel: Callable[..., subprocess.CompletedProcess[str]], arguments: tuple[str, ...]
) -> None:
    done = etcdctl_as_flannel(*arguments)
    assert done.returncode != 0
    assert "permission denied" in done.stderr


def test_only_etcd_hosts_have_etcd_configuration(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    other_hosts = sorted(set(hosts) - set(group_hosts("etcd")))
    found = run_parallel(lambda name: hosts[name].file("/etc/etcd").exists, other_hosts)
    assert found == dict.fromkeys(other_hosts, False)


def test_etcd_hosts_run_no_kubernetes_components(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    programs = {"kubelet", "containerd", "kube-proxy", "flanneld", "kube-apiserver"}
    found = run_parallel(
        lambda name: programs & {process["program"] for process in run_script(hosts[name], "processes")},
        group_hosts("etcd"),
    )
    assert found == {name: set() for name in group_hosts("etcd")}
