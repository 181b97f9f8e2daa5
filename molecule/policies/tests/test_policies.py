"""NetworkPolicies in a new cluster, whose inventory does not ask for them. Each test continues from the state that the previous one left."""

from __future__ import annotations

import contextlib
import json
import re
import shutil

import pytest
import yaml

from lab import paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from tests.cluster.dns import QUERY, dns_address
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.machines import assert_system_is_configured, cut_power
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import IMAGE_COMMANDS, image_name, is_ready

ENGINE = "kube-network-policies"
PODS = {"server": ("shop", "w1"), "near": ("shop", "w1"), "far": ("shop", "w2"), "stranger": ("other", "w2")}
PATHS = {(client, "server", port) for client in ("near", "far", "stranger") for port in (8080, 8081)} | {
    ("far", "near", 8080)
}
UNSELECTED = {("far", "near", 8080)}
SERVER = {"matchLabels": {"app": "server"}}
FROM_FAR = {"podSelector": SERVER, "ingress": [{"from": [{"podSelector": {"matchLabels": {"app": "far"}}}]}]}
# porter closes a connection at once. With SCTP, that can fail a slow client.
SCTP_SERVER = """
import socket, sys
server = socket.socket(proto=socket.IPPROTO_SCTP)
server.bind(("", int(sys.argv[1])))
server.listen()
while True:
    connection, _peer = server.accept()
    connection.send(connection.recv(5))
"""
SCTP_CLIENT = """
import socket, sys
client = socket.socket(proto=socket.IPPROTO_SCTP)
client.settimeout(4)
try:
    client.connect((sys.argv[1], int(sys.argv[2])))
except TimeoutError:
    sys.exit(124)
client.send(b"hello")
assert client.recv(5) == b"hello"
"""


def of(client):
    return {path for path in PATHS if path[0] == client}


class Shop:
    """Pods that listen on two ports, and one policy."""

    def __init__(self, api, kubectl, hosts, *, addresses, archive):
        self._api, self._kubectl, self._hosts = api, kubectl, hosts
        self._addresses, self._archive = addresses, archive

    def apply(self, thing):
        self._kubectl("apply", "--validate=false", "--filename=-", stdin=json.dumps(thing))

    def _import_image(self, node):
        list_images, import_image = IMAGE_COMMANDS["containerd"]
        if image_name(self._archive) not in run_command(self._hosts[node], list_images).split():
            pipe_file(self._addresses[node], file=self._archive, command=import_image)

    def deploy(self, nodes):
        """Import the image on these nodes, and create the pods that are missing."""
        run_parallel(self._import_image, nodes)
        container = {
            "name": "porter",
            "image": image_name(self._archive),
            "args": ["porter"],
            "env": [{"name": f"SERVE_PORT_{port}", "value": "hello"} for port in (8080, 8081)],
            "ports": [{"name": "web", "containerPort": 8080}],
        }
        for name, (namespace, node) in PODS.items():
            self.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
            self._kubectl("wait", "--for=create", f"--namespace={namespace}", "serviceaccount/default")
            metadata = {"name": name, "namespace": namespace, "labels": {"app": name}}
            self.apply(
                {
                    "apiVersion": "v1",
                    "kind": "Pod",
                    "metadata": metadata,
                    "spec": {"nodeName": node, "containers": [container]},
                }
            )

    def set_policy(self, spec):
        metadata = {"name": "rules", "namespace": "shop"}
        self.apply(
            {
                "apiVersion": "networking.k8s.io/v1",
                "kind": "NetworkPolicy",
                "metadata": metadata,
                "spec": {"policyTypes": ["Ingress"], **spec},
            }
        )

    def run(self, pod, command, *arguments):
        """In the network of a pod. kubectl exec would take seconds on an emulated processor."""
        pid = f"$(grep -lsxz HOSTNAME={pod} /proc/[0-9]*/environ | cut -d/ -f3 | head -1)"
        return self._hosts[PODS[pod][1]].run(f"nsenter --net --target {pid} {command}", *arguments)

    def connects(self, path, *, sctp=False):
        client, server, port = path
        address = self._api.get(f"/api/v1/namespaces/shop/pods/{server}")["status"]["podIP"]
        if sctp:
            done = self.run(client, f"python3 -c %s {address} {port}", SCTP_CLIENT)
        else:
            done = self.run(client, f"timeout 4 bash -c ': </dev/tcp/{address}/{port}'")
        assert done.rc in (0, 124), done.stderr
        return done.rc == 0

    def assert_open(self, expected, *, within=60):
        wait_until_empty(
            "the expected connections",
            lambda: {path for path, found in run_parallel(self.connects, PATHS).items() if found} ^ expected,
            within=within,
        )


@pytest.fixture(scope="module")
def shop(api, kubectl, hosts, addresses, find_program):
    found = Shop(api, kubectl, hosts, addresses=addresses, archive=find_program("agnhost", "agnhost.tar"))
    found.deploy(["w1", "w2"])
    found.assert_open(PATHS, within=300)
    yield found
    kubectl("delete", "namespace", "shop", "other", "--wait=false")


@contextlib.contextmanager
def engine_down(host, *, kill):
    run_command(host, f"systemctl kill --signal=KILL {ENGINE}; " * kill + f"systemctl stop {ENGINE}")
    try:
        yield
    finally:
        run_command(host, f"systemctl start {ENGINE}")


def test_policy_tells_sctp_from_tcp(shop):
    for port in (8080, 8081):
        shop.run("server", f"setsid --fork timeout 300 python3 -c %s {port} >/dev/null 2>&1", SCTP_SERVER)
    wait_until(
        "two servers of SCTP", lambda: shop.run("server", "ss -Hln --sctp").stdout.count("LISTEN") == 2, within=60
    )
    paths = PATHS - UNSELECTED
    assert {path for path in paths if shop.connects(path, sctp=True)} == paths
    shop.set_policy({"podSelector": SERVER, "ingress": [{"ports": [{"protocol": "SCTP", "port": 8081}]}]})
    shop.assert_open(UNSELECTED)
    assert {path for path in paths if shop.connects(path, sctp=True)} == {path for path in paths if path[2] == 8081}


@pytest.mark.parametrize(
    ("ports", "expected"),
    [
        pytest.param({"UDP": 53, "TCP": 53}, {"udp", "tcp"}, id="usual rule"),
        pytest.param({"UDP": 1053, "TCP": 1053}, set(), id="another port"),
        pytest.param({"UDP": 53}, {"udp"}, id="only UDP"),
    ],
)
def test_egress_rule_for_dns(shop, api, ports, expected):
    """Each case has another result than the one before it, so no former policy can pass it."""
    peer = {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
        "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}},
    }
    rule = {"to": [peer], "ports": [{"protocol": protocol, "port": port} for protocol, port in ports.items()]}
    shop.set_policy({"podSelector": {}, "policyTypes": ["Egress"], "egress": [rule]})
    # Without a policy, DNS would answer too.
    shop.assert_open(of("stranger"))
    server, asked = (
        dns_address(api),
        [(pod, protocol) for pod in ("near", "far", "stranger") for protocol in ("udp", "tcp")],
    )

    def resolves(question):
        done = shop.run(question[0], "python3 -c %s %s %s", QUERY, server, question[1])
        assert done.rc in (0, 124), done.stderr
        return done.rc == 0

    wanted = {(pod, protocol) for pod, protocol in asked if pod == "stranger" or protocol in expected}
    wait_until_empty(
        "the expected answers",
        lambda: {one for one, found in run_parallel(resolves, asked).items() if found} ^ wanted,
        within=120,
    )


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        pytest.param({"podSelector": SERVER}, UNSELECTED, id="deny"),
        pytest.param(
            {"podSelector": SERVER, "ingress": [{"ports": [{"port": "web"}]}]},
            {path for path in PATHS if path[2] == 8080},
            id="named port",
        ),
        pytest.param(
            {
                "podSelector": SERVER,
                "ingress": [
                    {"from": [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "other"}}}]}
                ],
            },
            of("stranger") | UNSELECTED,
            id="namespace",
        ),
        pytest.param(
            {"podSelector": {}, "policyTypes": ["Egress"], "egress": [{"to": [{"podSelector": SERVER}]}]},
            PATHS - UNSELECTED,
            id="egress",
        ),
        pytest.param(FROM_FAR, of("far"), id="allow"),
    ],
)
def test_policy_is_enforced(shop, spec, expected):
    shop.set_policy(spec)
    shop.assert_open(expected)


def test_metrics_count_dropped_packets(hosts):
    assert 'verdict="drop"' in run_command(hosts["w1"], "curl -sS http://127.0.0.1:9080/metrics")


@pytest.mark.parametrize(("resource", "status"), [("pods", "200"), ("secrets", "403"), ("nodes", "403")])
def test_engine_may_read_only_what_it_needs(hosts, resource, status):
    identity = f"--cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/{ENGINE}/client.crt --key /etc/kubernetes/{ENGINE}/client.key"
    assert (
        run_command(
            hosts["w1"],
            f"curl -sS -o /dev/null -w %s {identity} https://127.0.0.1:7443/api/v1/{resource}",
            "%{http_code}",
        )
        == status
    )


@pytest.mark.parametrize("kill", [True, False], ids=["killed", "stopped"])
def test_engine_fails_closed(shop, hosts, kill):
    with engine_down(hosts["w1"], kill=kill):
        shop.assert_open(UNSELECTED)
    shop.assert_open(of("far"))


def test_lost_rules_are_reported_and_restored(shop, hosts, inventory):
    run_command(hosts["w1"], f"nft delete table inet {ENGINE}")
    status = run_playbook("status", inventory=inventory).flat_output
    assert "no NetworkPolicy is enforced on w1" in status
    assert "nothing enforces the NetworkPolicies shop/rules on m1" in status
    assert_ok(run_playbook("site", inventory=inventory))
    shop.assert_open(of("far"))


def test_rules_are_there_before_the_pods_of_a_rebooted_node(shop, hosts):
    """The node loses its power, because a graceful shutdown would end these pods for good: they have no controller."""
    run_command(hosts["w1"], "sync")
    cut_power(hosts["w1"], "w1")
    shop.assert_open(of("far"), within=400)
    enforcing = run_command(hosts["w1"], f"systemctl show --value --property=ActiveEnterTimestampMonotonic {ENGINE}")
    assert 0 < int(enforcing) < int(start_times(hosts["w1"])["kubelet"])


def test_rebooted_node_matches_the_inventory(hosts, inventory):
    assert_system_is_configured(hosts["w1"])
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_without_the_engine_site_warns(shop, inventory):
    run = assert_ok(run_playbook("site", "-ecluster_network_policy=none", inventory=inventory))
    assert "Nothing enforces the NetworkPolicies shop/rules." in run.flat_output
    shop.assert_open(PATHS)


def test_running_cluster_without_policies_gets_an_engine_that_fails_open(shop, kubectl, hosts, inventory):
    """The record becomes that of a cluster whose kernels could not enforce them at first."""
    record = inventory / "pki/scale.json"
    record.write_text(json.dumps({**json.loads(record.read_text()), "policies": False}))
    kubectl("delete", "networkpolicy", "rules", "--namespace=shop")
    assert_ok(run_playbook("site", "-ecluster_network_policy_failure=open", inventory=inventory))
    shop.set_policy(FROM_FAR)
    shop.assert_open(of("far"))
    with engine_down(hosts["w1"], kill=True):
        shop.assert_open(PATHS)


def test_machine_of_a_pool_enforces_them(shop, api, kubectl, hosts, addresses, inventory, tmp_path):
    """w2 leaves the inventory, and joins again with the user data."""
    kubectl("delete", "pods", "--all-namespaces", "--selector=app in (far,stranger)")
    assert_ok(run_playbook("remove", "-eremove_hosts=w2", inventory=inventory))
    smaller = shutil.copytree(inventory, tmp_path / "inventory")
    groups = yaml.safe_load((smaller / "hosts.yml").read_text())
    del groups["workers"]["hosts"]["w2"]
    (smaller / "hosts.yml").write_text(yaml.safe_dump(groups))
    # A machine of a pool can have the name only without the ban.
    record = smaller / "expelled_hosts.txt"
    record.write_text(re.sub(r"(?m)^(w2 removed at (\S+), its certificates end by) \S+", r"\1 \2", record.read_text()))
    with Cloud(Lab(cache=paths.cache(), architecture=platform.architecture()), inventory=inventory).served() as cloud:
        pool = {"names": "w2*", "network": "192.168.77.0/24", "maximum": 1, "architectures": [platform.architecture()]}
        settings = json.dumps({"artifacts_mirror": cloud.mirror, "cluster_pools": {"web": pool}})
        for playbook in ("site", "user_data"):
            assert_ok(run_playbook(playbook, "-e", settings, inventory=smaller))
        pipe_file(addresses["w2"], file=smaller / "user_data/web.script.txt", command="sh")
        wait_until("a ready node of the pool", lambda: is_ready(api.get("/api/v1/nodes/w2")), within=600)
    shop.deploy(["w2"])
    shop.assert_open(of("far"), within=300)
    shop.set_policy({"podSelector": {"matchLabels": {"app": "far"}}, "policyTypes": ["Egress"]})
    shop.assert_open(PATHS - of("far"))
    assert 'verdict="drop"' in run_command(hosts["w2"], "curl -sS http://127.0.0.1:9080/metrics")
