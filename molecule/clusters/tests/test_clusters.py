"""Two clusters on one control node, and a copy. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from lab.versions import DEFAULT
from tests.cluster import control_node
from tests.cluster.api import KubeconfigApi, TokenApi
from tests.cluster.checkout_secrets import CheckoutSecrets, Targets, read_files
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_unchanged
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.wait import wait_until
from tests.manual.reader import VARIABLES, Reader

LAB_INVENTORY = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "clusters")
ADDRESSES = {"production": "192.168.77.11", "staging": "192.168.77.12"}
PRODUCTION = Reader(WORK / "production", {}, {})
STAGING = Reader(WORK / "staging", {"replace this with the passphrase of production": TEST_SECRET}, {})
REPOSITORY = Reader(WORK, {}, {})
PASSPHRASE_OF_COPY = "the passphrase of the copy"
SHOP = "/api/v1/namespaces/shop"
WORKLOADS = {"agent", "bare", "database", "mail", "nightly", "web"}
ADDRESS_OF_PRODUCTION, ADDRESS_OF_COPY = "192.168.77.241", "192.168.77.245"


def run(reader, command, *, fails=False):
    return reader.type(f"ansible-playbook -i inventory/hosts.yml quorate.kubernetes.{command}", fails=fails)


def connect(reader):
    return KubeconfigApi(reader.directory / "inventory/admin.kubeconfig")


def write_inventory(reader):
    """Both hosts are called m1, so that pods of one cluster would find their node in the other."""
    shutil.rmtree(reader.directory, ignore_errors=True)
    host = {"m1": {"ansible_host": ADDRESSES[reader.directory.name]}}
    reader.write(
        "inventory/hosts.yml", yaml.safe_dump({"masters": {"hosts": host}, "workers": {"hosts": {"m1": None}}})
    )
    reader.write(VARIABLES, (LAB_INVENTORY / "group_vars/all/lab.yml").read_text())


def build_shop():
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
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}},
        build("v1", "ServiceAccount", "default"),
        build("v1", "ServiceAccount", "robot"),
        build("v1", "Secret", "robot", annotations=account, type="kubernetes.io/service-account-token"),
        build("v1", "Secret", "password", stringData={"value": TEST_SECRET}),
        build("v1", "PersistentVolumeClaim", "data", spec=claim),
        build("v1", "Service", "web", annotations={"metallb.io/loadBalancerIPs": ADDRESS_OF_PRODUCTION}, spec=service),
        build("v1", "Pod", "bare", spec=pod),
        workload("Deployment", "web", pod),
        workload("DaemonSet", "agent", pod),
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
        running = api.get("/api/v1/pods", query={"fieldSelector": "status.phase=Running"})["items"]
        return int(hosts["m1"].run("cat /proc/[0-9]*/comm | grep -cx pause").stdout) == len(running)

    wait_until("one sandbox for each running pod, and no other", has_only_pods_of_the_system, within=60)


@pytest.fixture(scope="module", autouse=True)
def _with_kubectl(find_program):
    for reader in (PRODUCTION, STAGING, REPOSITORY):
        reader.environment["PATH"] = f"{find_program('kubernetes', 'kubectl').parent}:{os.environ['PATH']}"


def test_two_clusters_with_default_settings_are_built_at_the_same_time():
    shutil.rmtree(WORK, ignore_errors=True)
    for reader in (PRODUCTION, STAGING):
        write_inventory(reader)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda reader: run(reader, "site"), (PRODUCTION, STAGING)))


def test_each_context_of_the_merged_kubeconfigs_opens_its_own_cluster():
    contexts = REPOSITORY.follow("contexts").output.split()
    assert len(contexts) == 4
    merged = "KUBECONFIG=production/inventory/admin.kubeconfig:staging/inventory/admin.kubeconfig"
    for context in contexts:
        name = context.removeprefix("admin@").partition("-")[0]
        assert ADDRESSES[name] in REPOSITORY.type(f"{merged} kubectl --context={context} get nodes -o wide").output


def test_each_cluster_has_a_timer_that_saves_its_own_backup(tmp_path):
    control_node.create(tmp_path, inventory=WORK, programs=[])
    try:
        for name in ADDRESSES:
            control_node.run_command(
                f"cd {control_node.INVENTORY}/{name} && {control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook "
                "-i inventory/hosts.yml quorate.kubernetes.schedule_backup --become"
            )
        timers = control_node.run_command("cd /etc/systemd/system && ls quorate-backup*.timer").split()
        assert len(timers) == 2
        control_node.run_command(f"systemctl start {' '.join(timer.replace('.timer', '.service') for timer in timers)}")
        for name, address in ADDRESSES.items():
            [snapshot] = control_node.run_command(
                f"ls {control_node.INVENTORY}/{name}/inventory/snapshots/*.db"
            ).split()
            assert set(control_node.run_command(f"grep -aoh '/masterleases/[0-9.]*' {snapshot}").split()) == {
                f"/masterleases/{address}"
            }
    finally:
        control_node.remove(tmp_path)


def test_loop_shows_which_cluster_is_behind():
    PRODUCTION.set(addons_storage=True, addons_load_balancer_addresses=["192.168.77.240-192.168.77.243"])
    production, staging = REPOSITORY.follow("behind").output.splitlines()
    assert (DEFAULT["kubernetes"] in production, production.endswith("check.log")) == (True, True)
    assert staging.endswith("matches its inventory")


def test_production_gets_an_application_and_a_backup():
    PRODUCTION.set(pki_archive_passphrase=TEST_SECRET)
    run(PRODUCTION, "site")
    PRODUCTION.write("shop.yml", yaml.safe_dump_all(build_shop()))
    PRODUCTION.type("kubectl --kubeconfig inventory/admin.kubeconfig apply --server-side -f shop.yml && rm shop.yml")
    api = connect(PRODUCTION)
    wait_until("the pods of production", lambda: list_running(api) == WORKLOADS, within=180)
    assert read_address(api) == ADDRESS_OF_PRODUCTION
    run(PRODUCTION, "backup")


def test_copy_with_the_addresses_of_production_is_refused():
    run_lab_command("replace", "m2")
    write_inventory(STAGING)
    STAGING.set(addons_storage=True, addons_load_balancer_addresses=["192.168.77.243-192.168.77.245"])
    assert "Give the copy addresses of its own" in STAGING.follow("copy-preview", fails=True).flat_output


def test_preview_says_what_the_copy_gets():
    STAGING.set(addons_load_balancer_addresses=[f"{ADDRESS_OF_COPY}/32"])
    preview = STAGING.follow("copy-preview", fails=True).flat_output
    for words in ("COPY of the cluster kubernetes", "PersistentVolumes (1)", "shop", "restore_confirmed=staging"):
        assert words in preview
    assert not (STAGING.directory / "inventory/pki/kubernetes").exists()


def test_copy_has_the_objects_but_starts_no_workload_and_claims_nothing(hosts):
    files = read_files(PRODUCTION.directory)
    STAGING.follow("copy")
    assert read_files(PRODUCTION.directory) == files
    assert_workloads_are_held(hosts)
    api = connect(STAGING)
    assert read_secret(api, "password", "value") == TEST_SECRET
    assert wait_until("the address of the copy", lambda: read_address(api), within=120) == ADDRESS_OF_COPY
    assert read_volume(api) != read_volume(connect(PRODUCTION))
    everything = "nodes,endpointslices,services,ipaddresspools,leases"
    listed = STAGING.type(f"kubectl --kubeconfig inventory/admin.kubeconfig get {everything} -A -o yaml").output
    assert [address for address in (ADDRESSES["production"], ADDRESS_OF_PRODUCTION) if address in listed] == []


def test_workloads_start_with_one_command():
    STAGING.follow("copy-start")
    api = connect(STAGING)
    wait_until("the pods of the copy", lambda: list_running(api) == WORKLOADS, within=300)
    assert read_volume(api) not in (None, read_volume(connect(PRODUCTION)))


def test_running_copy_is_replaced_and_held_again(hosts):
    STAGING.follow("copy")
    assert_workloads_are_held(hosts)
    STAGING.set(restore_copy_passphrase="", pki_archive_passphrase=PASSPHRASE_OF_COPY)
    run(STAGING, "smoke_test")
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
    wait_until("the pods of production", lambda: list_running(api) == WORKLOADS, within=60)
    assert read_address(api) == ADDRESS_OF_PRODUCTION
    assert_unchanged(run(PRODUCTION, "site"))
