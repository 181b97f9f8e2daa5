"""Pods work on a node without the modules of iptables, and SELinux lets its components work."""

from __future__ import annotations

import json
import re

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, PODS, SERVICE_PORTS

HOST_PORT = 18080
# The pod of the worker serves a hostPort. That of the master is outside the pod network, and tells which address a request comes from.
MANIFEST = f"""\
apiVersion: v1
kind: Pod
metadata: {{name: host-port, namespace: {NAMESPACE}}}
spec:
  nodeName: w1
  terminationGracePeriodSeconds: 0
  containers: [{{name: web, image: IMAGE, imagePullPolicy: Never, args: [netexec], ports: [{{containerPort: 8080, hostPort: {HOST_PORT}}}]}}]
---
apiVersion: v1
kind: Pod
metadata: {{name: outside, namespace: {NAMESPACE}}}
spec:
  nodeName: m1
  hostNetwork: true
  terminationGracePeriodSeconds: 0
  containers: [{{name: web, image: IMAGE, imagePullPolicy: Never, args: [netexec, --http-port=18081, --udp-port=-1]}}]
"""


def pod_of_worker(workload):
    return next(pod for pod in workload.pods() if pod.node == "w1")


def assert_host_port_answers(hosts, addresses):
    for source, address in (("m1", addresses["w1"]), ("w1", "127.0.0.1")):
        command = f"curl --silent --max-time 5 http://{address}:{HOST_PORT}/hostname"
        wait_until(
            command,
            lambda source=source, command=command: hosts[source].run(command).stdout == "host-port",
            within=180,
            every=2,
        )


def test_pods_reach_each_other_across_nodes(workload):
    wait_until_empty("the connections between all pods", workload.connection_problems, within=120)


def test_service_answers_by_its_name(workload):
    client, names = pod_of_worker(workload), {pod.name for pod in workload.pods()}
    for protocol, port in SERVICE_PORTS.items():
        wait_until(
            f"a response of each pod by {protocol}",
            lambda protocol=protocol, port=port: (
                set(workload.dial(client, to="agnhost", port=port, protocol=protocol, tries=4)) == names
            ),
            within=120,
            every=2,
        )


def test_host_port_and_masquerading(workload, kubectl, api, hosts, addresses):
    kubectl("label", "--overwrite", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=privileged")
    wait_until("the pods are accepted", lambda: workload.apply(MANIFEST) or True, within=30)
    assert_host_port_answers(hosts, addresses)
    query = {"host": addresses["m1"], "port": "18081", "request": "clientip", "protocol": "http"}
    [client] = api.get(f"{PODS}/{pod_of_worker(workload).name}:8080/proxy/dial", query=query)["responses"]
    assert client.startswith(f"{addresses['w1']}:")


def test_flushed_rules_are_named_and_restored(workload, inventory, hosts, addresses, tmp_path):
    run_command(hosts["w1"], "nft flush ruleset; iptables --policy FORWARD DROP")
    run_playbook("status", f"--extra-vars=status_directory={tmp_path}", inventory=inventory)
    found = "\n".join(one["what"] for one in json.loads((tmp_path / "status.json").read_text())["findings"])
    for words in (
        "the table ip flannel-ipv4 of nftables is missing",
        "hostPorts do not work on w1",
        "iptables drops the packets",
    ):
        assert words in found
    assert_ok(run_playbook("site", inventory=inventory))
    assert_host_port_answers(hosts, addresses)
    wait_until_empty("the connections between all pods", workload.connection_problems, within=120)


def test_selinux_has_denied_nothing_that_the_components_need(hosts):
    assert run_command(hosts["w1"], "getenforce").strip() == "Enforcing"
    assert ":haproxy_t:" in run_command(hosts["w1"], "ps -o label= -C haproxy")
    log = run_command(hosts["w1"], "grep -ahE 'avc: +denied|^type=SERVICE_START' /var/log/audit/audit.log*")
    assert "unit=kubelet " in log, "auditd has not recorded the run"
    denials = re.findall(r"avc: +denied.*", log)
    # haproxy tries more than it needs, such as to read the CAs of the system. So do programs of the distribution.
    assert [
        line for line in denials if re.search(r"scontext=\S+:(init|initrc|iptables|mount)_t:|name_(bind|connect)", line)
    ] == []


def test_rules_of_a_host_port_end_with_its_pod(kubectl, hosts):
    """After the search for denials, because nft then tries to read /dev/urandom."""
    command = "nft list table ip cni_hostport"
    assert f"dport {HOST_PORT}" in run_command(hosts["w1"], command)
    kubectl("delete", "pod", "host-port", f"--namespace={NAMESPACE}", "--wait=false")
    wait_until(
        "the end of the rules",
        lambda: f"dport {HOST_PORT}" not in run_command(hosts["w1"], command),
        within=120,
        every=2,
    )


def test_reset_leaves_no_rules(inventory, hosts):
    assert_ok(run_playbook("reset", "--limit=w1", "--extra-vars=reset_confirmed=true", inventory=inventory))
    assert not [
        word
        for word in ("flannel", "kube-", "hostport")
        if word in run_command(hosts["w1"], "nft list ruleset").lower()
    ]


def test_selinux_becomes_permissive_for_good(reader, hosts):
    reader.follow_on(hosts["w1"], "selinux-permissive")
    assert run_command(hosts["w1"], "getenforce").strip() == "Permissive"
    assert "Mode from config file: permissive" in " ".join(run_command(hosts["w1"], "sestatus").split())
