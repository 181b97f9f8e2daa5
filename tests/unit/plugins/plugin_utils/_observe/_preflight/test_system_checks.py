"""What the preflight says about the operating system and other software of a host."""

from __future__ import annotations

import ipaddress

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _network, _system
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, WARNING
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _system_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import (
    PreflightFacts,
    combine_host_checks,
)
from tests import observations

ADDRESS = "192.0.2.1"
KINDS = ["etcd", "master", "node", "containerd"]
RUNNING = observations.built_as(
    "m1", ADDRESS, components=("kubelet", "etcd", "containerd", "kube-apiserver", "flanneld")
)


def findings(
    system,
    *,
    observed=None,
    configured=False,
    kinds=tuple(KINDS),
    plugin="flannel",
    restores=False,
    applies_inventory=False,
    lacks_address=False,
    **expects,
):
    host = {
        "kinds": kinds,
        "address": ADDRESS,
        "lacks_address": lacks_address,
        "requirements": {"firewall_configured": configured, "allows_selinux": True},
        "expects": {**observations.EXPECTS, **expects},
    }
    empty = {
        "components": {},
        "certificates": {},
        "unmanaged_services": [],
        "contents": {"/sys/fs/selinux/enforce": "1"},
    }
    observation = {**empty, **(observed or {}), "system": {**observations.system(ADDRESS), **system}}
    topology = {"hosts": {"m1": host}, "api": {"port": 6443, "balanced": False}, "network": {"plugin": plugin}}
    topology["networks"] = {"services": "10.96.0.0/12"}
    facts = PreflightFacts(topology, {"m1": observation}, restores=restores, applies_inventory=applies_inventory)
    return list(combine_host_checks(_system_checks.check)(facts))


def folder(path, **changes):
    return {
        "folders": {
            path: {"real": path, "options": [], "label": "", "broken": "", "closed": "", "unmounted": "", **changes}
        }
    }


def cni(name, *types):
    return {"cni": {"path": f"/etc/cni/net.d/{name}", "types": list(types)}}


def listener(port, protocol="tcp"):
    return {"listeners": [{"protocol": protocol, "address": "127.0.0.1", "port": port}]}


LOCAL_RESOLVER = {"resolver": {"path": "/etc/resolv.conf", "loopback": "127.0.0.1"}}


@pytest.mark.parametrize(
    ("system", "cause"),
    [
        ({"addresses": {"10.0.0.7": "ens3"}}, "10.0.0.7 (ens3)"),
        (LOCAL_RESOLVER, "name server 127.0.0.1"),
        (cni("10-calico.conflist", "calico"), "10-calico.conflist"),
        (cni("00-damaged.conf"), "00-damaged.conf"),
        ({"unloadable_modules": {"br_netfilter": "absent"}}, "kernel-modules-extra"),
        ({"unloadable_modules": {"vxlan": "forbidden"}}, "modprobe.d"),
        ({"firewall": "ufw"}, "ufw"),
        ({"firewall": "nftables"}, "nftables"),
        (folder("/opt/quorate", options=["noexec"]), "noexec"),
        (folder("/opt/quorate", label="system_u:object_r:usr_t:s0"), "does not have the type bin_t"),
        (folder("/opt/quorate", options=["ro"]), "read-only"),
        (folder("/etc/kubernetes", closed="/etc/kubernetes"), "o+x /etc/kubernetes"),
        (folder("/data/etcd", closed="/data"), "o+x /data"),
        (folder("/data/etcd", unmounted="/data"), "not mounted"),
        (folder("/var/lib/etcd", broken="/var/lib/etcd"), "link to nothing"),
        (folder("/var/lib/etcd", real="/home/etcd"), "hides"),
    ],
)
def test_error_on_a_new_host_is_a_warning_on_a_running_one(system, cause):
    [new], [running] = findings(system), findings(system, observed=RUNNING)
    assert (cause in new.what, new.severity, running.what, running.severity) == (True, ERROR, new.what, WARNING)


@pytest.mark.parametrize(
    ("system", "arguments"),
    [
        ({}, {}),
        (LOCAL_RESOLVER, {"own_resolver": True}),
        (LOCAL_RESOLVER, {"kinds": ["etcd"]}),
        (cni("00-multus.conf", "multus-shim"), {}),
        (cni("87-podman.conflist", "bridge"), {}),
        ({"firewall": "ufw"}, {"configured": True}),
        (folder("/opt/quorate", label="system_u:object_r:bin_t:s0"), {}),
        (folder("/var/lib/etcd", label="system_u:object_r:var_lib_t:s0"), {}),
        ({"glibc": "2.35"}, {}),
        ({"glibc": "2.31"}, {"kinds": ["node", "crio"]}),
        (folder("/var/lib/etcd", options=["noexec"], real="/srv/homework"), {}),
        (listener(6443), {"observed": RUNNING}),
        (listener(2379), {"observed": {"unmanaged_services": ["etcd"]}}),
        (
            listener(8472, "udp"),
            {"observed": {"components": {"flanneld": {"unit": {"active": "inactive", "process": False}}}}},
        ),
    ],
)
def test_ordinary_host(system, arguments):
    assert findings(system, **arguments) == []


def test_all_findings_come_at_once():
    found = findings({**listener(6443), **LOCAL_RESOLVER, "glibc": "2.31", "firewall": "ufw"})
    assert [one.severity for one in found] == [ERROR] * 4


def test_taken_port_stops_a_worker_that_becomes_a_master():
    [found] = findings(listener(6443), observed=observations.built_as("w1", ADDRESS))
    assert (found.severity, "port 6443 is in use" in found.what) == (ERROR, True)


@pytest.mark.parametrize(("glibc", "severities"), [("2.28", [ERROR]), ("2.34", [WARNING]), ("2.35", []), ("", [])])
def test_old_glibc_needs_the_static_containerd(glibc, severities):
    assert [one.severity for one in findings({"glibc": glibc}) if "container_runtime_static" in one.what] == severities
    assert findings({"glibc": glibc}, kinds=[*KINDS, "static_containerd"]) == []


def test_old_glibc_may_suit_another_build():
    assert [one.severity for one in findings({"glibc": "2.31"}, own_programs=True)] == [WARNING]


def test_texts_of_a_host_cannot_control_the_terminal():
    assert findings(cni("0\x1b[2J\n.conf"))[0].what.isprintable()


def test_other_cni_is_a_problem_only_for_a_network_of_the_collection():
    system = {"cni": {"path": "/etc/cni/net.d/05-cilium.conflist", "types": ["cilium-cni"]}}
    assert [len(findings(system, plugin=plugin)) for plugin in ("flannel", "none")] == [1, 0]


@pytest.mark.parametrize(
    ("rows", "kinds", "warns"),
    [
        pytest.param(["eth0 00000000 00000000"], KINDS, False, id="default route"),
        pytest.param(["eth0 0000600A 0000F0FF"], KINDS, False, id="route for Services"),
        pytest.param([], KINDS, True, id="only the local network"),
        pytest.param(["eth0 0000600A 0000FFFF"], KINDS, True, id="route for some Services"),
        pytest.param(["* 00000000 00000000"], KINDS, True, id="default route that rejects"),
        pytest.param([], ["etcd"], False, id="no node"),
        pytest.param([], [*KINDS, "own_proxy"], False, id="no kube-proxy"),
    ],
)
def test_new_node_needs_a_route_to_services(rows, kinds, warns):
    lines = ["{} {} 00000000 0001 0 0 0 {} 0 0 0".format(*row.split()) for row in ("eth0 000200C0 00FFFFFF", *rows)]
    routes = _system.parse_widest_routes(
        "\n".join(["Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT", *lines])
    )
    assert [one.severity for one in findings({"widest_routes": routes}, kinds=kinds)] == [WARNING] * warns
    in_site = findings({"widest_routes": routes}, kinds=kinds, applies_inventory=True)
    assert [one.severity for one in in_site] == [ERROR] * warns


@pytest.mark.parametrize(("kinds", "severity"), [(["etcd"], ERROR), (["master", "node"], ERROR), (["node"], WARNING)])
def test_restore_needs_the_addresses_of_masters_and_members(kinds, severity):
    (finding,) = findings(observations.system("192.0.2.101"), observed=RUNNING, kinds=kinds, restores=True)
    assert finding.severity is severity


@pytest.mark.parametrize(
    ("interface", "arguments", "is_reported"),
    [
        pytest.param("eth1", {}, True, id="new"),
        pytest.param("eth1", {"observed": RUNNING}, True, id="running"),
        pytest.param("eth1", {"configured": True}, True, id="networks for a firewall that is off"),
        pytest.param("eth1", {"configured": True, "own_firewall": True}, False, id="firewall of the cloud"),
        pytest.param("eth1", {"observed": {"unmanaged_services": ["firewalld"]}}, False, id="firewalld"),
        pytest.param("cni0", {}, False, id="pod network"),
    ],
)
def test_public_address_without_a_firewall(interface, arguments, is_reported):
    system = {"addresses": {ADDRESS: "eth0", "203.0.113.5": interface}, "exposed_addresses": ["203.0.113.5"]}
    assert [one.severity for one in findings(system, **arguments)] == ([WARNING] if is_reported else [])


@pytest.mark.parametrize("is_new", [True, False])
@pytest.mark.parametrize(("rules", "expected"), [("-P INPUT ACCEPT", ["203.0.113.5"]), ("-P INPUT DROP", [])])
def test_host_tells_its_public_addresses_unless_it_filters_packets(monkeypatch, is_new, rules, expected):
    addresses = ("10.0.0.1", "100.64.0.1", "169.254.1.1", "172.31.0.1", "192.168.0.1", "203.0.113.5")
    interfaces = [("eth0", ipaddress.IPv4Interface(address)) for address in addresses]
    monkeypatch.setattr(_network, "list_ipv4_addresses", lambda: interfaces)
    monkeypatch.setattr(_system, "_is_ufw_enabled", lambda: False)
    monkeypatch.setattr(_system, "_read_command_output", lambda *_command: rules)
    assert _system.observe(modules=[], folders={}, new=is_new)["exposed_addresses"] == expected


def test_nm_cloud_setup_is_reported_while_it_is_enabled_and_not_masked(tmp_path):
    def check():
        return findings({"has_cloud_setup": _system.has_cloud_setup(f"{tmp_path}/*.wants/nm-cloud-setup.*")})

    (tmp_path / "timers.target.wants").mkdir()
    (tmp_path / "timers.target.wants/nm-cloud-setup.timer").symlink_to(tmp_path / "of-the-package")
    assert check() == []
    (tmp_path / "of-the-package").touch()
    assert [one.severity for one in check()] == [WARNING]
    (tmp_path / "nm-cloud-setup.service").symlink_to("/dev/null")
    assert check() == []


@pytest.mark.parametrize(("observed", "severity"), [(None, ERROR), (RUNNING, WARNING)])
@pytest.mark.parametrize("kinds", [KINDS, ["etcd"]])
def test_fapolicyd_refuses_a_new_host_and_warns_of_a_running_one(observed, severity, kinds):
    [found] = findings({"fapolicyd_rules": ["deny perm=execute all : all"]}, observed=observed, kinds=kinds)
    assert found.severity == severity
    assert "fapolicyd has no rule that lets the programs in /opt/quorate run" in found.what


@pytest.mark.parametrize(
    ("text", "kinds", "expected"),
    [
        ("net.ipv4.ip_forward = 0\n", KINDS, [WARNING]),
        ("net.ipv4.ip_forward=1\n net/ipv4/ip_forward=0\n", KINDS, [WARNING]),
        ("net.ipv4.ip_forward = 0\n", ["etcd"], []),
        ("net.ipv4.ip_forward = 0\nnet.ipv4.ip_forward = 1\n", KINDS, []),
        ("#net.ipv4.ip_forward = 0\nnet.ipv4.ip_forward_use_pmtu = 0\n", KINDS, []),
    ],
)
def test_node_is_warned_if_sysctl_would_turn_forwarding_off(text, kinds, expected):
    system = {"sysctl_conf_stops_forwarding": _system.stops_forwarding(text)}
    assert [one.severity for one in findings(system, kinds=kinds)] == expected


def test_missing_address_is_not_replaced_by_the_default():
    moved = observations.built_as("m1", "10.0.0.1")
    assert [one.severity for one in findings({}, lacks_address=True)] == [ERROR]
    assert [one.severity for one in findings({}, lacks_address=True, observed=moved)] == [ERROR]
    assert findings({}, lacks_address=True, observed=RUNNING) == []
