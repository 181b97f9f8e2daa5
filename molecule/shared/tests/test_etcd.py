"""All etcd members form one healthy cluster, and only authorized clients can read its data."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster import etcd, tls
from tests.cluster.hosts import run_command, run_parallel, run_script
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.wait import wait_until


@pytest.fixture(scope="module")
def statuses(etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]]) -> Mapping[str, Any]:
    """The status that each member reports."""
    return run_parallel(lambda name: etcd.endpoint_status(etcdctl, name), group_hosts("etcd"))


def test_all_members_are_voters(
    etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]], addresses: Mapping[str, str]
) -> None:
    member_lists = run_parallel(
        lambda name: json.loads(etcdctl(name, "member", "list", "-w", "json"))["members"], group_hosts("etcd")
    )
    expected = {
        name: ([f"https://{addresses[name]}:2380"], [f"https://{addresses[name]}:2379"], False)
        for name in group_hosts("etcd")
    }
    for name, members in member_lists.items():
        found = {
            member["name"]: (member["peerURLs"], member["clientURLs"], member.get("isLearner", False))
            for member in members
        }
        assert found == expected, f"member list of {name}"


def test_members_form_one_cluster(statuses: Mapping[str, Any]) -> None:
    assert len({status["header"]["cluster_id"] for status in statuses.values()}) == 1
    assert len({status["leader"] for status in statuses.values()}) == 1
    assert next(iter(statuses.values()))["leader"] in {status["header"]["member_id"] for status in statuses.values()}
    assert len({status["version"] for status in statuses.values()}) == 1
    assert {name: status["errors"] for name, status in statuses.items() if status.get("errors")} == {}


def test_all_members_are_healthy(etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]]) -> None:
    # Query each member on its own host. The health check is a linearizable read.
    healthy = run_parallel(
        lambda name: json.loads(etcdctl(name, "endpoint", "health", "-w", "json"))[0]["health"], group_hosts("etcd")
    )
    assert healthy == dict.fromkeys(group_hosts("etcd"), True)


def test_restarted_members_do_not_bootstrap_again(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    texts = run_parallel(
        lambda name: run_command(hosts[name], "cat /etc/etcd/bootstrap.env").splitlines(), group_hosts("etcd")
    )
    assert {name: "ETCD_INITIAL_CLUSTER_STATE=existing" in lines for name, lines in texts.items()} == dict.fromkeys(
        texts, True
    )


def test_corruption_checks_are_enabled(hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]) -> None:
    def gates(name: str) -> str:
        arguments = next(
            process["arguments"] for process in run_script(hosts[name], "processes") if process["program"] == "etcd"
        )
        return next(word.partition("=")[2] for word in arguments if word.startswith("--feature-gates="))

    found = run_parallel(lambda name: ",".join(sorted(gates(name).split(","))), group_hosts("etcd"))
    assert found == dict.fromkeys(group_hosts("etcd"), "CompactHashCheck=true,InitialCorruptCheck=true")


def test_systemd_kills_a_member_long_before_a_run_gives_up(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    """The wait for a restart includes the stop. With the 90 s of systemd, a slow stop would use up etcd_ready_timeout and cause a rollback."""
    command = "systemctl show --property=TimeoutStopUSec --value etcd"
    assert set(run_parallel(lambda name: run_command(hosts[name], command).strip(), group_hosts("etcd")).values()) == {
        "30s"
    }


def test_etcd_runs_only_on_its_hosts(hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]) -> None:
    running = run_parallel(
        lambda name: any(found["program"] == "etcd" for found in run_script(hosts[name], "processes")), hosts
    )
    assert running == {name: name in group_hosts("etcd") for name in hosts}
    other_hosts = set(hosts) - set(group_hosts("etcd"))
    assert {
        name for name in other_hosts if hosts[name].file("/var/lib/etcd").exists or hosts[name].file("/etc/etcd").exists
    } == set()


def copy_key_pairs(host: Host, folder: Path) -> dict[str, dict[str, Path]]:
    """Copy all certificates of a host that have a key there to a local folder. Returns the local files by path on the host."""
    folder.mkdir()
    copied = {}
    for number, (path, pair) in enumerate(run_script(host, "key_pairs").items()):
        files = {"cert": folder / f"{number}.crt", "key": folder / f"{number}.key"}
        files["cert"].write_text(pair["certificate"], encoding="utf-8")
        files["key"].write_text(pair["key"], encoding="utf-8")
        files["key"].chmod(0o600)
        copied[path] = files
    return copied


@pytest.fixture(scope="module")
def list_keys(
    hosts: Mapping[str, Host],
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
    find_program: Callable[[str, str], Path],
    tmp_path_factory: pytest.TempPathFactory,
) -> Callable[[Mapping[str, Path], str], str]:
    """A function that runs etcdctl on the control node with a given certificate, and returns the first keys below a prefix."""
    member = group_hosts("etcd")[0]
    ca_file = tmp_path_factory.mktemp("etcd") / "ca.crt"
    ca_file.write_text(run_command(hosts[member], "cat /etc/etcd/pki/ca.crt"), encoding="utf-8")

    def get_keys(files: Mapping[str, Path], key: str) -> str:
        command = [
            str(find_program("etcd", "etcdctl")),
            f"--endpoints=https://{addresses[member]}:2379",
            "--dial-timeout=10s",
        ]
        command += [f"--cacert={ca_file}", f"--cert={files['cert']}", f"--key={files['key']}", "--command-timeout=10s"]
        done = subprocess.run(
            [*command, "get", "--prefix", "--keys-only", "--limit=3", key], capture_output=True, text=True, check=False
        )
        return done.stdout

    return get_keys


def test_certificates_of_workers_cannot_read_etcd(
    hosts: Mapping[str, Host],
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
    list_keys: Callable[[Mapping[str, Path], str], str],
    tmp_path: Path,
) -> None:
    """Each certificate of a worker is rejected by etcd, or can read nothing of Kubernetes."""
    member = group_hosts("etcd")[0]
    dedicated_workers = sorted(set(group_hosts("workers")) - set(group_hosts("masters")) - set(group_hosts("etcd")))
    accepted = []
    for name in [member, *dedicated_workers]:
        for path, files in copy_key_pairs(hosts[name], tmp_path / name).items():
            if tls.http_status(addresses[member], port=2379, path="/version", files=files) == "200":
                accepted.append((name, path, files))
    readers = {
        (name, path)
        for name, path, files in accepted
        for key in ("/registry/secrets", "/registry", "")
        if "/registry" in list_keys(files, key)
    }
    # The certificate of the operator can read the keys, so the test itself works.
    assert (member, "/etc/etcd/pki/operator.crt") in readers
    assert {reader for reader in readers if reader[0] != member} == set()


def test_secrets_are_encrypted_in_etcd(
    kubectl: Callable[..., str], etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]]
) -> None:
    name = "quorate-test-unreadable"
    # Snapshots of etcd contain this value in plain text. So it must not be the one that the search for secrets looks for.
    public = "quorate-test-value-for-all"
    for resource, value in ((("secret", "generic"), TEST_SECRET), (("configmap",), public)):
        kubectl("delete", resource[0], name, "--ignore-not-found")
        kubectl("create", *resource, name, f"--from-literal=word={value}")
    try:
        member = group_hosts("etcd")[0]
        secret = etcdctl(member, "get", "--print-value-only", f"/registry/secrets/default/{name}")
        assert secret.startswith("k8s:enc:secretbox:v1:")
        assert TEST_SECRET not in secret
        # A ConfigMap is stored in plain text. This proves that the test would find an unencrypted value.
        assert public in etcdctl(member, "get", "--print-value-only", f"/registry/configmaps/default/{name}")
        stored = wait_until(
            "the Secret through the API", lambda: json.loads(kubectl("get", "secret", name, "--output=json")), within=60
        )
        assert list(stored["data"]) == ["word"]
    finally:
        for kind in ("secret", "configmap"):
            kubectl("delete", kind, name, "--ignore-not-found", "--wait=false")


def test_all_secrets_are_encrypted_in_etcd(
    kubectl: Callable[..., str], etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]]
) -> None:
    name, namespaces, member = "quorate-test-anywhere", ("default", "kube-system"), group_hosts("etcd")[0]
    for namespace in namespaces:
        kubectl("delete", "secret", name, f"--namespace={namespace}", "--ignore-not-found")
        kubectl("create", "secret", "generic", name, f"--namespace={namespace}", f"--from-literal=word={TEST_SECRET}")
    try:
        keys = etcdctl(member, "get", "--prefix", "--keys-only", "/registry/secrets/").split()
        assert {f"/registry/secrets/{namespace}/{name}" for namespace in namespaces} <= set(keys)
        values = run_parallel(lambda key: etcdctl(member, "get", "--print-value-only", key), keys)
        assert {key for key, value in values.items() if not value.startswith("k8s:enc:secretbox:v1:")} == set()
    finally:
        for namespace in namespaces:
            kubectl("delete", "secret", name, f"--namespace={namespace}", "--ignore-not-found", "--wait=false")
