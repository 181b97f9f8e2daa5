"""Staging becomes an isolated copy of production, whose host also runs a database that counts its connections.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import base64
import re
import subprocess

import pytest
import yaml

from lab.versions import DEFAULT
from tests.cluster.api import TokenApi
from tests.cluster.checkout_secrets import CheckoutSecrets, Targets, read_files
from tests.cluster.hosts import SCRIPTS, run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_unchanged
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.two_clusters import (
    ADDRESSES,
    PRODUCTION,
    STAGING,
    add_kubectl,
    connect,
    run,
    write_inventory,
)
from tests.cluster.wait import wait_until
from tests.cluster.workload import image_name

PASSPHRASE_OF_COPY = "the passphrase of the copy"
SHOP = "/api/v1/namespaces/shop"
WORKLOADS = {"agent", "bare", "client", "database", "mail", "nightly", "web"}
ADDRESS_OF_PRODUCTION, ADDRESS_OF_COPY = "192.168.77.241", "192.168.77.245"
WORKER = "192.168.77.21"
DATABASE, DATABASE_PORT, NAMED_PORT = ADDRESSES["production"], 5432, 5433
KUBECTL = "kubectl --kubeconfig inventory/admin.kubeconfig"
# By its address, through a Service, and with UDP.
TRY_DATABASE = (
    f"nc -w 1 {DATABASE} {DATABASE_PORT} </dev/null; nc -w 1 orders {DATABASE_PORT} </dev/null;"
    f"timeout 1 nslookup a.example.com. {DATABASE}:{DATABASE_PORT}"
)


def build_shop(busybox):
    container = {"name": "a", "image": f"registry.k8s.io/pause:{DEFAULT['pause']}", "imagePullPolicy": "Never"}
    pod = {"containers": [container], "terminationGracePeriodSeconds": 1}
    job = {"template": {"spec": {**pod, "restartPolicy": "Never"}}}
    volume = {"name": "data", "persistentVolumeClaim": {"claimName": "data"}}
    with_volume = {
        **pod,
        "volumes": [volume],
        "containers": [{**container, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}],
    }

    def build(api_version, kind, name, *, annotations=None, **fields):
        metadata = {"name": name, "namespace": "shop", "annotations": annotations or {}}
        return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}

    def workload(kind, name, spec):
        template = {"metadata": {"labels": {"app": name}}, "spec": spec}
        return build("apps/v1", kind, name, spec={"selector": {"matchLabels": {"app": name}}, "template": template})

    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
    service = {"type": "LoadBalancer", "selector": {"app": "web"}, "ports": [{"port": 80}]}
    schedule = {"schedule": "* * * * *", "concurrencyPolicy": "Replace", "jobTemplate": {"spec": job}}
    account = {"kubernetes.io/service-account.name": "robot"}
    script = f"while true; do {TRY_DATABASE}; nc -w 1 {DATABASE} {NAMED_PORT} </dev/null; sleep 1; done"
    client = {**pod, "containers": [{**container, "image": busybox, "command": ["sh", "-c", script]}]}
    ports = [{"port": DATABASE_PORT}]
    endpoints = {"addressType": "IPv4", "endpoints": [{"addresses": [DATABASE]}], "ports": ports}
    orders = build("discovery.k8s.io/v1", "EndpointSlice", "orders", **endpoints)
    orders["metadata"]["labels"] = {"kubernetes.io/service-name": "orders"}
    privileged = {"pod-security.kubernetes.io/enforce": "privileged"}
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop", "labels": privileged}},
        build("v1", "ServiceAccount", "default"),
        build("v1", "ServiceAccount", "robot"),
        build("v1", "Secret", "robot", annotations=account, type="kubernetes.io/service-account-token"),
        build("v1", "Secret", "password", stringData={"value": TEST_SECRET}),
        build("v1", "PersistentVolumeClaim", "data", spec=claim),
        build("v1", "Service", "web", annotations={"metallb.io/loadBalancerIPs": ADDRESS_OF_PRODUCTION}, spec=service),
        build("v1", "Pod", "bare", spec=pod),
        workload("Deployment", "web", pod),
        workload("DaemonSet", "agent", pod),
        workload("DaemonSet", "client", client),
        workload("DaemonSet", "monitor", {**client, "hostNetwork": True}),
        build("v1", "Service", "orders", spec={"ports": ports}),
        orders,
        workload("StatefulSet", "database", with_volume),
        build("batch/v1", "Job", "mail", spec=job),
        build("batch/v1", "CronJob", "nightly", spec=schedule),
    ]


def list_running(api):
    pods = api.get(f"{SHOP}/pods", query={"fieldSelector": "status.phase=Running"})["items"]
    return {pod["metadata"]["name"].partition("-")[0] for pod in pods}


def read_secret(api, name, entry):
    return base64.b64decode(api.get(f"{SHOP}/secrets/{name}")["data"][entry]).decode()


def read_address(api):
    return api.get(f"{SHOP}/services/web")["status"]["loadBalancer"]["ingress"][0]["ip"]


def read_volume(api):
    return api.get(f"{SHOP}/persistentvolumeclaims/data")["spec"].get("volumeName")


def assert_workloads_are_held(hosts):
    api = connect(STAGING)
    pods = api.get(f"{SHOP}/pods")["items"]
    assert {pod["metadata"]["name"].partition("-")[0] for pod in pods} >= WORKLOADS - {"nightly"}
    assert [pod["metadata"]["name"] for pod in pods if pod["spec"].get("nodeName")] == []

    def has_only_pods_of_the_system():
        running = api.get("/api/v1/pods", query={"fieldSelector": "status.phase=Running,spec.nodeName=m1"})["items"]
        return int(hosts["m1"].run("cat /proc/[0-9]*/comm | grep -cx pause").stdout) == len(running)

    wait_until("one sandbox for each running pod, and no other", has_only_pods_of_the_system, within=60)


def count_connections(port, *clients):
    command = [*ssh_command(DATABASE), "cat /run/connections"]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    return sum(lines.count(f"{client} {port}") for client in clients)


def assert_only_the_named_destination_is_reached(*nodes):
    """Each client tries the database before each of its connections to the named port."""
    for node in nodes:
        wanted = count_connections(NAMED_PORT, node) + 2
        wait_until(
            f"two rounds of the client on {node}",
            lambda node=node, wanted=wanted: count_connections(NAMED_PORT, node) >= wanted,
            within=180,
            every=1,
        )
    assert count_connections(DATABASE_PORT, ADDRESSES["staging"], WORKER) == 0


def run_in_client(script, *, fails=False):
    return STAGING.type(f"{KUBECTL} exec --namespace=shop daemonset/client -- sh -c '{script}'", fails=fails).output


@pytest.fixture(scope="module", autouse=True)
def _with_kubectl(find_program):
    add_kubectl(find_program("kubernetes", "kubectl"))


def test_production_gets_an_application_and_a_backup(find_program):
    if not PRODUCTION.directory.exists():
        write_inventory(PRODUCTION)
    PRODUCTION.set(addons_storage=True, addons_load_balancer_addresses=["192.168.77.240-192.168.77.243"])
    PRODUCTION.set(pki_archive_passphrase=TEST_SECRET)
    run(PRODUCTION, "site")
    server = f"python3 /run/count.py /run/connections {DATABASE_PORT} {NAMED_PORT}"
    command = f"cat >/run/count.py && touch /run/connections && systemd-run {server}"
    pipe_file(DATABASE, file=SCRIPTS / "count_connections.py", command=command)
    PRODUCTION.write("shop.yml", yaml.safe_dump_all(build_shop(image_name(find_program("busybox", "busybox.tar")))))
    PRODUCTION.type(f"{KUBECTL} apply --server-side -f shop.yml && rm shop.yml")
    api = connect(PRODUCTION)
    wait_until("the pods of production", lambda: list_running(api) == {*WORKLOADS, "monitor"}, within=180)
    assert read_address(api) == ADDRESS_OF_PRODUCTION
    wait_until("the monitor of production is counted", lambda: count_connections(DATABASE_PORT, DATABASE), within=60)
    run(PRODUCTION, "backup")


def test_copy_with_the_addresses_of_production_is_refused():
    run_lab_command("replace", "m2")
    write_inventory(STAGING)
    STAGING.set(addons_storage=True, addons_load_balancer_addresses=["192.168.77.243-192.168.77.245"])
    assert "Give the copy addresses of its own" in STAGING.follow("copy-preview", fails=True).flat_output


def test_preview_says_what_the_copy_gets():
    STAGING.set(addons_load_balancer_addresses=[f"{ADDRESS_OF_COPY}/32"])
    STAGING.set(cluster_isolation_allows=[f"{DATABASE}:{NAMED_PORT}"])
    preview = STAGING.follow("copy-preview", fails=True).flat_output
    volume = f"persistentvolumes/{read_volume(connect(PRODUCTION))}"
    for words in (volume, "daemonsets/shop/monitor (hostNetwork)", "is ISOLATED", "restore_confirmed=staging"):
        assert words in preview
    assert not (STAGING.directory / "inventory/pki/kubernetes").exists()


def test_copy_has_the_objects_but_starts_no_workload_and_claims_nothing(hosts):
    files = read_files(PRODUCTION.directory)
    STAGING.follow("copy")
    assert read_files(PRODUCTION.directory) == files
    assert_workloads_are_held(hosts)
    since = "systemctl show --value --property=ExecMainStartTimestampMonotonic"
    isolated, served = (
        int(run_command(hosts["m1"], f"{since} {unit}")) for unit in ("pod-isolation", "kube-apiserver")
    )
    assert 0 < isolated < served
    api = connect(STAGING)
    assert read_secret(api, "password", "value") == TEST_SECRET
    assert wait_until("the address of the copy", lambda: read_address(api), within=120) == ADDRESS_OF_COPY
    assert read_volume(api) != read_volume(connect(PRODUCTION))
    everything = "nodes,endpointslices,services,ipaddresspools,leases"
    listed = STAGING.type(f"{KUBECTL} get {everything} -A -o yaml").output
    # Only the endpoint of the database.
    assert (listed.count(ADDRESSES["production"]), listed.count(ADDRESS_OF_PRODUCTION)) == (1, 0)


def test_workloads_start_with_one_command():
    STAGING.follow("copy-start")
    api = connect(STAGING)
    wait_until("the pods of the copy", lambda: list_running(api) == WORKLOADS, within=300)
    assert read_volume(api) not in (None, read_volume(connect(PRODUCTION)))
    assert_only_the_named_destination_is_reached(ADDRESSES["staging"])


def test_pods_reach_the_api_and_know_only_the_names_of_the_cluster():
    run_in_client("nc -w 5 kubernetes.default 443 </dev/null")
    assert "NXDOMAIN" in run_in_client("nslookup -type=a a.example.com. || true")
    run_in_client(f"nc -w 5 {ADDRESSES['staging']} 22 </dev/null", fails=True)


def test_api_server_connects_to_nothing_outside_for_a_client():
    STAGING.write(
        "node.yml",
        yaml.safe_dump(
            {
                "apiVersion": "v1",
                "kind": "Node",
                "metadata": {"name": "outside"},
                "spec": {"unschedulable": True, "taints": [{"key": "outside", "effect": "NoSchedule"}]},
                "status": {"addresses": [{"type": "InternalIP", "address": DATABASE}]},
            }
        ),
    )
    STAGING.type(f"{KUBECTL} create -f node.yml")
    proxy = f"{KUBECTL} get --request-timeout=10s --raw /api/v1/nodes/http:outside"
    STAGING.type(f"{proxy}:{DATABASE_PORT}/proxy/", fails=True)
    # The server closes each connection at once.
    assert re.search("EOF|reset by peer|closed", STAGING.type(f"{proxy}:{NAMED_PORT}/proxy/", fails=True).output)
    STAGING.type(f"{KUBECTL} delete -f node.yml && rm node.yml")
    assert_only_the_named_destination_is_reached(ADDRESSES["staging"])


def test_isolation_outlasts_a_flush_of_the_firewall(hosts):
    # Only the tables of the isolation stay, and the components then write their rules again.
    run_command(hosts["m1"], "nft flush ruleset && systemctl restart flanneld kube-proxy")
    assert_only_the_named_destination_is_reached(ADDRESSES["staging"])


def test_isolation_outlasts_a_reboot():
    run_lab_command("restart", "m2")
    assert_only_the_named_destination_is_reached(ADDRESSES["staging"])


def test_site_isolates_a_new_node():
    groups = yaml.safe_load((STAGING.directory / "inventory/hosts.yml").read_text())
    groups["workers"]["hosts"]["w1"] = {"ansible_host": WORKER}
    STAGING.write("inventory/hosts.yml", yaml.safe_dump(groups))
    run(STAGING, "site")
    assert_only_the_named_destination_is_reached(ADDRESSES["staging"], WORKER)
    run(STAGING, "smoke_test")


def test_without_isolation_the_database_counts_the_copy():
    """This shows that the other tests would have seen a connection."""
    STAGING.follow("copy-open")
    run(STAGING, "site")
    for node in (ADDRESSES["staging"], WORKER):
        wait_until(f"a connection from {node}", lambda node=node: count_connections(DATABASE_PORT, node), within=60)
    api = connect(STAGING)
    assert "monitor" not in list_running(api)


def test_label_lets_a_pod_into_the_network_of_its_node():
    STAGING.follow("copy-allow")
    wait_until("the monitor of the copy", lambda: "monitor" in list_running(connect(STAGING)), within=120)


def test_running_copy_is_replaced_and_held_again(hosts):
    STAGING.follow("copy")
    assert_workloads_are_held(hosts)
    STAGING.set(restore_copy_passphrase="", pki_archive_passphrase=PASSPHRASE_OF_COPY)
    run(STAGING, "site")
    run(STAGING, "backup")
    assert_workloads_are_held(hosts)


@pytest.mark.parametrize(("own", "other"), [(PRODUCTION, STAGING), (STAGING, PRODUCTION)], ids=["production", "copy"])
def test_credentials_open_only_their_own_cluster(own, other):
    secrets = CheckoutSecrets(own.directory)
    token = read_secret(connect(own), "robot", "token")
    opened, statuses = {}, {}
    for reader in (own, other):
        targets = Targets(connect(reader), reader.directory, reader.directory / "inventory")
        opened[reader is own] = set().union(*targets.try_secrets(secrets).values())
        statuses[reader is own] = (
            TokenApi(reader.directory / "inventory/admin.kubeconfig", token).request("/api").status
        )
    assert opened == {True: {"API", "kubelet", "etcd", "archive", "newest snapshot"}, False: set()}
    assert statuses == {True: 200, False: 401}


def test_production_runs_as_before():
    api = connect(PRODUCTION)
    wait_until("the pods of production", lambda: list_running(api) == {*WORKLOADS, "monitor"}, within=60)
    assert read_address(api) == ADDRESS_OF_PRODUCTION
    assert_unchanged(run(PRODUCTION, "site"))
