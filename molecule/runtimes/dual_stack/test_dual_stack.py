"""A dual-stack cluster. Each test continues from the state that the previous one left."""

from __future__ import annotations

import ipaddress
import json
import re

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, PODS, PORTS, SERVICE_PORTS

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SERVICES = f"/api/v1/namespaces/{NAMESPACE}/services"
OF_KUBELET = {"KUBE-FIREWALL", "KUBE-IPTABLES-HINT", "KUBE-KUBELET-CANARY"}


@pytest.fixture(scope="module")
def service(api, workload):  # noqa: ARG001 - it creates the namespace
    """The spec of a NodePort Service with both families. Another one, named six, has only IPv6."""
    ports = api.get(f"{SERVICES}/agnhost")["spec"]["ports"]
    for name, spec in {
        "six": {"ipFamilies": ["IPv6"]},
        "both": {"type": "NodePort", "ipFamilyPolicy": "RequireDualStack"},
    }.items():
        created = api.request(
            SERVICES,
            method="POST",
            body={"metadata": {"name": name}, "spec": {"selector": {"app": "agnhost"}, "ports": ports, **spec}},
        )
        assert created.status == 201, created.text
    return created.data["spec"]


def assert_answers(workload, target, ports):
    for pod in workload.pods():
        for protocol, port in ports.items():
            wait_until(
                f"{target} from {pod.node}",
                lambda: workload.dial(pod, to=target, port=port, protocol=protocol, tries=4),  # noqa: B023
                within=60,
            )


def test_nodes_have_both_families(nodes, variables):
    for name, node in nodes.items():
        internal = [one["address"] for one in node["status"]["addresses"] if one["type"] == "InternalIP"]
        assert internal == [variables[name]["ansible_host"], variables[name]["node_address_ipv6"]]
        assert [ipaddress.ip_network(one).prefixlen for one in node["spec"]["podCIDRs"]] == [24, 64]


def test_pods_reach_each_other_in_both_families(api, workload):
    for pod in api.get(PODS)["items"]:
        assert [ipaddress.ip_address(one["ip"]).version for one in pod["status"]["podIPs"]] == [4, 6]
        for one in pod["status"]["podIPs"]:
            assert_answers(workload, one["ip"], PORTS)


def test_services_work_by_address_and_by_name(workload, service):
    assert [ipaddress.ip_address(one).version for one in service["clusterIPs"]] == [4, 6]
    for target in (*service["clusterIPs"], "six"):
        assert_answers(workload, target, SERVICE_PORTS)


def test_node_ports_work_in_both_families(hosts, workload, service):
    for address in ("192.168.77.21", "[fd00:77::21]", "[fd00:77::22]"):
        answer = run_command(
            hosts["m1"], "curl -gsS --max-time 10 %s", f"http://{address}:{service['ports'][0]['nodePort']}/hostname"
        )
        assert answer in {pod.name for pod in workload.pods()}


def test_dns_answers_over_ipv6(hosts, service):
    query = (
        bytes.fromhex("000101000001000000000000")
        + b"\4both\14quorate-test\3svc\7cluster\5local\0"
        + bytes.fromhex("001c0001")
    )
    script = "from socket import *; s = socket(AF_INET6, SOCK_DGRAM); s.settimeout(10); "
    script += f"s.sendto({query}, ('fd00:10:96::a', 53)); print(s.recv(512)[-16:].hex())"
    assert (
        str(ipaddress.IPv6Address(int(run_command(hosts["w1"], "python3 -c %s", script), 16)))
        == service["clusterIPs"][1]
    )


@pytest.mark.parametrize(
    ("url", "status"), [("https://[fd00:77::11]:6443/readyz", "200"), ("https://[fd00:77::22]:10250/pods", "401")]
)
def test_certificates_have_the_ipv6_address(hosts, url, status):
    assert (
        run_command(
            hosts["w1"], "curl -gsS -o /dev/null -w %s --cacert /etc/kubernetes/pki/ca.crt %s", "%{http_code}", url
        )
        == status
    )


def test_smoke_test_passes(inventory):
    assert_ok(run_playbook("smoke_test", inventory=inventory))


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        (
            {"cluster_pod_network_ipv6": "", "cluster_service_network_ipv6": ""},
            "cluster_pod_network_ipv6 from fd00:10:244::/52 to empty",
        ),
        ({"node_address_ipv6": "fd00:78::{{ ansible_host[-2:] }}"}, "It has fd00:77::21."),
    ],
    ids=["single stack", "other address"],
)
def test_impossible_change_is_refused(inventory, settings, words):
    run = assert_unchanged(run_playbook("site", "-e", json.dumps(settings), inventory=inventory))
    assert run.code != 0
    assert words in run.flat_output, run.last_lines


def rules_of_kube_proxy(host):
    chains = set(re.findall(r"KUBE-[A-Z0-9-]+", run_command(host, "iptables-save; ip6tables-save"))) - OF_KUBELET
    return {"iptables": chains, "nftables": re.findall(r"\S+ kube-proxy", run_command(host, "nft list tables"))}


def assert_mode_has_ended(former, host, *, workload, service):
    wait_until_empty(f"the end of the rules of {former}", lambda: rules_of_kube_proxy(host)[former], within=60)
    for target in service["clusterIPs"]:
        assert_answers(workload, target, SERVICE_PORTS)


def test_iptables_leaves_no_rules_of_nftables(inventory, hosts, workload, service):
    assert rules_of_kube_proxy(hosts["w1"])["nftables"]
    assert_ok(run_playbook("site", "--limit=w1", "-eworkers_kube_proxy_mode=iptables", inventory=inventory))
    assert_mode_has_ended("nftables", hosts["w1"], workload=workload, service=service)


def test_nftables_leaves_no_rules_of_iptables_and_a_lost_table_is_restored(inventory, hosts, workload, service):
    assert rules_of_kube_proxy(hosts["w1"])["iptables"]
    run_command(hosts["w2"], "nft delete table ip kube-proxy")
    assert_ok(run_playbook("site", inventory=inventory))
    assert "ip kube-proxy" in rules_of_kube_proxy(hosts["w2"])["nftables"]
    assert_mode_has_ended("iptables", hosts["w1"], workload=workload, service=service)
