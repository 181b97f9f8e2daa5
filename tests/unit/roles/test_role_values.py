"""The internal filters, which compute values of roles."""

from __future__ import annotations

import itertools
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _binaries
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe import _host_preparation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal import _report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _ports
from tests import observations

PODS, HOSTS = "10.244.0.0/16", "192.0.2.0/24"


def topology(*kinds: str, balanced: bool = False) -> dict[str, Any]:
    return {
        "hosts": {"h": {"kinds": list(kinds), "address": "192.0.2.11"}},
        "api": {"balanced": balanced, "port": 8443},
        "network": {"pods": [PODS]},
        "binaries": {"kubernetes": "/srv/programs/kubernetes/1.37.1"},
        "versions": {"pause": "1", "coredns": "2", "metrics_server": "3", "traefik": "4"},
    }


def observation(*, red_hat: str = "absent", firewalld: bool = True, trusted: str | None = None) -> dict[str, Any]:
    return {
        "probes": {"/etc/redhat-release": red_hat},
        "commands": {
            **dict.fromkeys(["conntrack", "haproxy", "ipset", "mount", "openssl", "umount"]),
            "nft": "/usr/sbin/nft",
        },
        **observations.ordinary(),
        "unmanaged_services": ["firewalld"] if firewalld else [],
        "contents": {"/etc/firewalld/zones/trusted.xml": trusted},
    }


@pytest.mark.parametrize(
    ("cluster", "red_hat", "missing"),
    [
        pytest.param(topology("node"), "absent", ["conntrack", "ipset", "mount"], id="Debian"),
        pytest.param(topology("node"), "filled", ["conntrack-tools", "ipset", "util-linux"], id="RHEL"),
        pytest.param(
            topology("node", balanced=True), "absent", ["conntrack", "ipset", "mount", "haproxy"], id="load balancer"
        ),
        pytest.param(topology("etcd", balanced=True), "absent", ["openssl"], id="host that only runs etcd"),
        pytest.param(topology("etcd", "node_metrics"), "absent", ["openssl", "haproxy"], id="metrics proxy"),
    ],
)
def test_missing_packages(cluster: dict[str, Any], red_hat: str, missing: list[str]) -> None:
    packages = {"conntrack": "conntrack", "ipset": "ipset", "mount": "mount", "umount": "mount", "nft": "nftables"}
    lacks = _host_preparation.find_missing(
        cluster, host="h", observation=observation(red_hat=red_hat), packages=packages, networks=None
    )
    assert lacks == {
        "packages": missing,
        "networks": [],
        "commands": [],
        "plan": [f"Packages to install: {', '.join(missing)}"],
    }


@pytest.mark.parametrize(
    ("networks", "observed", "kind", "blocked"),
    [
        pytest.param(None, observation(), "node", [], id="no setting"),
        pytest.param([], observation(), "node", [], id="rules of the user"),
        pytest.param([HOSTS], observation(firewalld=False), "node", [], id="no firewalld"),
        pytest.param([HOSTS], observation(), "node", [PODS, HOSTS], id="no sources yet"),
        pytest.param([HOSTS], observation(), "etcd", [HOSTS], id="host that only runs etcd"),
        pytest.param(
            [HOSTS], observation(trusted=f'<source address="{PODS}"/>'), "node", [HOSTS], id="source of the user"
        ),
        pytest.param(
            [HOSTS],
            observation(trusted=f'<source address="{PODS}"/><source address="{HOSTS}"/>'),
            "node",
            [],
            id="accepted",
        ),
    ],
)
def test_blocked_networks(networks: list[str] | None, observed: dict[str, Any], kind: str, blocked: list[str]) -> None:
    assert (
        _host_preparation.find_missing(topology(kind), host="h", observation=observed, packages={}, networks=networks)[
            "networks"
        ]
        == blocked
    )


def test_ufw_gets_the_rules_that_it_lacks() -> None:
    rules = f"-A ufw-user-input -s {PODS} -j ACCEPT\n-A ufw-user-input -s 192.0.2.7 -j ACCEPT\n-A ufw-user-input -p tcp -s {HOSTS} -j ACCEPT\n"
    observed = {
        **observation(firewalld=False),
        **observations.ordinary(firewall="ufw"),
        "contents": {"/etc/ufw/user.rules": rules},
    }
    lacks = _host_preparation.find_missing(
        topology("node"), host="h", observation=observed, packages={}, networks=["192.0.2.7/32", HOSTS]
    )
    assert lacks["commands"] == [["ufw", "allow", "from", HOSTS]]


@pytest.mark.parametrize(
    ("components", "packages"), [({}, ["apparmor"]), ({"kubelet": {}}, [])], ids=["new node", "running node"]
)
def test_parser_of_apparmor_is_installed_on_new_nodes(components: dict[str, Any], packages: list[str]) -> None:
    observed = {**observation(), **observations.ordinary(lacks_apparmor_parser=True), "components": components}
    assert (
        _host_preparation.find_missing(topology("node"), host="h", observation=observed, packages={}, networks=None)[
            "packages"
        ]
        == packages
    )


@pytest.mark.parametrize(
    ("kinds", "archives"),
    [
        pytest.param(["node"], ["pause/1/pause.tar", "coredns/2/coredns.tar"], id="worker"),
        pytest.param(
            ["node", "metrics_server"],
            ["pause/1/pause.tar", "coredns/2/coredns.tar", "metrics_server/3/metrics_server.tar"],
            id="add-on",
        ),
        pytest.param(
            ["node", "ingress"],
            ["pause/1/pause.tar", "coredns/2/coredns.tar", "traefik/4/traefik.tar"],
            id="no definitions",
        ),
    ],
)
def test_image_archives(kinds: list[str], archives: list[str]) -> None:
    assert _binaries.list_image_archives(topology(*kinds), host="h") == [
        f"/srv/programs/{archive}" for archive in archives
    ]


class Everything(set[str]):
    def __contains__(self, _path: object) -> bool:
        return True


@pytest.mark.parametrize(
    ("kinds", "certificates", "ports"),
    [
        pytest.param(["etcd"], Everything(), ["192.0.2.11:2379", "192.0.2.11:2380"], id="etcd"),
        pytest.param(["master"], Everything(), ["127.0.0.1:8443", "127.0.0.1:10257", "127.0.0.1:10259"], id="master"),
        pytest.param(
            ["node", "worker", "node_metrics"],
            Everything(),
            ["192.0.2.11:10250", "192.0.2.11:9100"],
            id="worker with metrics",
        ),
        pytest.param(
            ["node", "node_metrics"],
            {"/etc/kubernetes/kubelet/serving.crt"},
            ["192.0.2.11:10250"],
            id="not installed yet",
        ),
    ],
)
def test_tls_ports(kinds: list[str], certificates: set[str], ports: list[str]) -> None:
    assert list(_ports.list_tls_ports(topology(*kinds), host="h", certificates=certificates)) == ports


def test_tls_ports_include_the_etcd_for_events_once_it_is_installed() -> None:
    member = topology("etcd", "etcd_events")
    before = _ports.list_tls_ports(member, host="h", certificates=Everything(), components=["etcd"])
    after = _ports.list_tls_ports(member, host="h", certificates=Everything(), components=["etcd", "etcd-events"])
    assert list(before) == ["192.0.2.11:2379", "192.0.2.11:2380"]
    assert after == {
        **before,
        "192.0.2.11:2382": "/etc/etcd/pki/server.crt",
        "192.0.2.11:2383": "/etc/etcd/pki/peer.crt",
    }


@pytest.fixture
def full_topology() -> dict[str, Any]:
    """A topology whose host has the kinds of all components in the table."""
    kinds = set()
    for component in _component_table.iter_components():
        kinds.update(component.kinds)
    result = topology(*sorted(kinds))
    result["hosts"]["h"]["expects"] = {"moved_ports": [], "moved_metrics": {}}
    return result


def test_tls_ports_have_exactly_the_server_certificates_of_the_role_pki(full_topology) -> None:
    """A misspelt path would look like a component that is not installed, and no run would wait for it."""
    path = Path(__file__).resolve().parents[3] / "roles/pki/vars/main/certificates.yml"
    table = yaml.safe_load(path.read_text(encoding="utf-8"))["__pki_certificates"]
    # A pod serves this one, not a unit.
    del table["metrics_server"]
    certificates = itertools.chain.from_iterable(table.values())
    issued = {certificate["path"] for certificate in certificates if "server" in certificate["usages"]}
    ports = _ports.list_tls_ports(full_topology, host="h", certificates=Everything(), components=Everything())
    assert set(ports.values()) == issued


def test_tls_ports_cover_each_component_that_other_hosts_connect_to(full_topology) -> None:
    """This also finds a forgotten component that shares the certificate of another one."""
    endpoints = _ports.list_tls_ports(full_topology, host="h", certificates=Everything(), components=Everything())
    numbers = {int(endpoint.rpartition(":")[2]) for endpoint in endpoints}
    ports = _ports.list_host_ports(full_topology["hosts"]["h"], full_topology["api"])
    exposed = [port for port in ports if port.protocol == "tcp" and port.address != _ports.LOOPBACK]
    assert exposed
    assert {port.component for port in exposed if port.number in numbers} == {port.component for port in exposed}


@pytest.mark.parametrize(
    ("unreachable", "differing", "ending"),
    [
        pytest.param([], [], "before you use it again.", id="all restarted"),
        pytest.param(["m1", "m2"], [], "m1, m2 did not answer", id="unreachable"),
        pytest.param([], ["m2"], "the API servers of m2 were not restarted", id="other changes"),
        pytest.param(["m1"], ["m2"], "m1 did not answer", id="both"),
    ],
)
@pytest.mark.parametrize(("check_mode", "outcome"), [(False, "is healed"), (True, "would be healed as follows")])
def test_healing_report(
    unreachable: list[str], differing: list[str], ending: str, *, check_mode: bool, outcome: str
) -> None:
    done, advice, then = _report.format_lines(
        {"e1": "s1", "e2": "s2"},
        directory="/inventory",
        advice=["Move s1."],
        unreachable_masters=unreachable,
        differing_masters=differing,
        check_mode=check_mode,
    )
    assert done.startswith(
        f"etcd {outcome}: s1 has taken the place of e1, s2 has taken the place of e2. /inventory/etcd_replaced.txt "
    )
    assert advice == "Move s1."
    assert ending in then
