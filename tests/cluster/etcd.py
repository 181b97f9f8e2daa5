"""Query the etcd members of a cluster with etcdctl and over HTTPS."""

from __future__ import annotations

import json
import re
import ssl
import tempfile
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from testinfra.host import Host

from .hosts import run_command, run_script
from .monitor import HealthCheck
from .wait import wait_until

Etcdctl = Callable[..., str]

# For commands on the host of a member.
OPERATOR = "--cert=/etc/etcd/pki/operator.crt --key=/etc/etcd/pki/operator.key"
EVENTS_CLIENT = "etcdctl --cacert=/etc/etcd/pki/ca.crt --endpoints=https://127.0.0.1:2382"


def member_list(etcdctl: Etcdctl, name: str) -> dict[str, Any]:
    """The output of `etcdctl member list`."""
    return dict(json.loads(etcdctl(name, "member", "list", "--write-out=json")))


def member_roles(etcdctl: Etcdctl, name: str) -> dict[str, str]:
    """The role of each member, `voter` or `learner`, by its name."""
    return {
        entry.get("name", ""): "learner" if entry.get("isLearner") else "voter"
        for entry in member_list(etcdctl, name)["members"]
    }


def member_ids(etcdctl: Etcdctl, name: str) -> dict[str, int]:
    """The member ID of each member by its name. A member that joins again gets a new ID."""
    return {entry.get("name", ""): entry["ID"] for entry in member_list(etcdctl, name)["members"]}


def cluster_id(etcdctl: Etcdctl, name: str) -> int:
    """The cluster ID. A second bootstrap would create another one."""
    return int(member_list(etcdctl, name)["header"]["cluster_id"])


def all_voters(names: Iterable[str]) -> Mapping[str, str]:
    """The result of `member_roles` if all of these members are voters."""
    return dict.fromkeys(names, "voter")


def endpoint_status(etcdctl: Etcdctl, name: str) -> dict[str, Any]:
    """The output of `etcdctl endpoint status` for the member on this host."""
    return dict(json.loads(etcdctl(name, "endpoint", "status", "--write-out=json"))[0]["Status"])


def find_leader(etcdctl: Etcdctl, names: Iterable[str]) -> str:
    """The name of the member that is the leader."""
    statuses = {name: endpoint_status(etcdctl, name) for name in names}
    return next(name for name, each in statuses.items() if each["leader"] == each["header"]["member_id"])


def encryption_keys_in_use(etcdctl: Etcdctl, name: str, resource: str = "secrets") -> set[str]:
    """The names of the keys with which objects in etcd are encrypted."""
    values = etcdctl(name, "get", f"/registry/{resource}/", "--prefix", "--print-value-only")
    return set(re.findall(r"k8s:enc:secretbox:v1:([^:]+):", values))


def operator_context(host: Host) -> ssl.SSLContext:
    """A TLS context with the client certificate of the operator, copied from the host of a member."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for file in ("ca.crt", "operator.crt", "operator.key"):
            (folder / file).write_text(run_command(host, f"cat /etc/etcd/pki/{file}"), encoding="ascii")
        context = ssl.create_default_context(cafile=str(folder / "ca.crt"))
        context.load_cert_chain(folder / "operator.crt", folder / "operator.key")
    return context


def liveness_checks(
    addresses: Mapping[str, str], names: Iterable[str], *, client: ssl.SSLContext
) -> dict[str, HealthCheck]:
    """A check for each member whether its process is alive. A member without a leader is alive."""
    return {name: HealthCheck(f"https://{addresses[name]}:2379/livez", context=client) for name in names}


def configured_endpoints(hosts: Mapping[str, Host], name: str) -> list[str]:
    """The etcd endpoints that the API server of a host was started with, or those of its load balancer."""
    servers = [process for process in run_script(hosts[name], "processes") if process["program"] == "kube-apiserver"]
    arguments = [word for word in servers[0]["arguments"] if word.startswith("--etcd-servers=")]
    urls = arguments[0].partition("=")[2].split(",")
    if urls == ["https://127.0.0.1:7379"]:
        section = run_command(hosts[name], "cat /etc/kubernetes/etcd-load-balancer/haproxy.cfg").split("\nlisten ")[1]
        urls = [f"https://{line.split()[2]}" for line in section.splitlines() if line.startswith("    server ")]
    return sorted(urls)


def client_urls(addresses: Mapping[str, str], names: list[str]) -> list[str]:
    """The client URLs of etcd members."""
    return sorted(f"https://{addresses[name]}:2379" for name in names)


def break_member(host: Host, command: str) -> None:
    """Run a command while the member is stopped, and wait until it has failed to start."""
    run_command(
        host, f"systemctl stop etcd && {command} && systemctl reset-failed etcd && systemctl start --no-block etcd"
    )
    wait_until(
        "a failed start",
        lambda: run_command(host, "systemctl show etcd -p NRestarts --value").strip() != "0",
        within=60,
    )
