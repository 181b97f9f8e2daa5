"""A cluster of one master and a pool, with the programs that scale it, and the stand-in for Hetzner's API."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
import yaml

from lab import cloud_image, helm, paths, platform, setup
from lab import inventory as lab_inventory
from lab.archive import Image, docker_archive
from lab.cloud import Cloud
from lab.podman import Lab
from lab.versions import PREVIOUS, minor
from tests.catalog.sources import find_local, locate_chart
from tests.cluster.hetzner import NETWORK, TOKEN, Hetzner
from tests.cluster.lab_command import ROOT
from tests.cluster.pools import Pools
from tests.cluster.ssh import pipe_file
from tests.cluster.upstream_charts import render_chart
from tests.cluster.workload import IMAGE_COMMANDS
from tests.manual.reader import Reader, blocks

PROGRAMS = "QUORATE_TEST_AUTOSCALER"
AUTOSCALER, CONTROLLER = "cluster-autoscaler", "hcloud-cloud-controller-manager"
LAB_INVENTORY = Path(__file__).resolve().parents[1] / "inventory"
MASTER = "192.168.77.11"
# This machine in the network of the lab. With fixed ports, kept hosts find the servers again.
MACHINE, MIRROR_PORT, API_PORT = "192.168.77.1", 18081, 18082
TAINT = {"key": "dedicated", "value": "web", "effect": "NoSchedule"}
# By default, the autoscaler waits 3 to 30 minutes for each of these. None of them delays a scale-up that succeeds.
SHORT_WAITS = {
    "scale-down-unneeded-time": "10s",
    "scale-down-delay-after-add": "10s",
    "scale-down-delay-after-failure": "10s",
    "unremovable-node-recheck-timeout": "10s",
    "initial-node-group-backoff-duration": "10s",
    "max-node-group-backoff-duration": "10s",
    "max-node-provision-time": "2m",
}


@pytest.fixture(scope="session")
def lab():
    return Lab(cache=paths.cache(), architecture=platform.architecture())


@pytest.fixture(scope="session")
def cloud(lab):
    with Cloud(lab, inventory=LAB_INVENTORY).served(port=MIRROR_PORT) as served:
        yield served


@pytest.fixture(scope="session")
def reader(inventory, cloud, find_program):
    """The reader of a cluster with an empty pool."""
    setup.install_missing(("jq",), cache=paths.cache())
    programs = [helm.install(paths.cache()), find_program("kubernetes", "kubectl")]
    shell = {
        "PATH": os.pathsep.join([*(str(program.parent) for program in programs), os.environ["PATH"]]),
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    real = {
        "api.example.com": MASTER,
        "10.0.1.0/24": NETWORK["ip_range"],
        "amd64": platform.architecture(),
        "taints: []": f"taints: [{json.dumps(TAINT)}]",
    }
    reader = Reader(inventory.parent, real, shell)
    if not (inventory / "user_data").exists():
        build_cluster(reader, mirror=cloud.mirror)
    return reader


def build_cluster(reader, *, mirror):
    reader.write("inventory/hosts.yml", (LAB_INVENTORY / "hosts.yml").read_text(encoding="utf-8"))
    reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
    reader.set(cluster_version=PREVIOUS["kubernetes"], artifacts_mirror=mirror, vault_hcloud_token=TOKEN)
    reader.follow("describe-pool")
    pool = reader.variables()["cluster_pools"]["web"]
    pool |= {"taints": ["{key}={value}:{effect}".format(**TAINT)], "architectures": [platform.architecture()]}
    reader.set(cluster_pools={"web": pool})
    reader.follow("create-pool")


@pytest.fixture(scope="session")
def pools(reader, cloud):
    return Pools(reader.directory / "inventory", cloud=cloud)


@pytest.fixture(scope="session")
def hetzner(reader, cloud, lab):
    """The stand-in for the API. Both programs run in the cluster, and use it."""
    if not os.environ.get(PROGRAMS):
        pytest.skip(f"${PROGRAMS} must name a directory with the programs {AUTOSCALER} and {CONTROLLER}")
    # Otherwise the first server would have to wait for it.
    cloud_image.ensure(cache=lab.cache, architecture=lab.architecture)
    with Hetzner(cloud, lab=lab, labels=reader.directory / "labels").served(MACHINE, API_PORT) as served:
        if not reader.type("helm list --namespace=kube-system --deployed --short").output:
            install_controller(reader, endpoint=served.url)
            install_autoscaler(reader, endpoint=served.url)
        # On kept hosts, they may have missed the API.
        reader.type("kubectl wait pods --all --namespace=kube-system --for=condition=Ready --timeout=6m")
        yield served
        assert served.unknown_requests == []


def install_controller(reader, *, endpoint):
    values_file, render, secret = blocks("hetzner-controller")
    # It must ask neither Hetzner nor the metadata service, which only this check uses.
    environment = {"HCLOUD_ENDPOINT": endpoint, "HCLOUD_NETWORK_DISABLE_ATTACHED_CHECK": "true"}
    values = yaml.safe_load(values_file.text)
    values["env"] |= {name: {"value": value} for name, value in environment.items()}
    reader.write(values_file.path, yaml.safe_dump(values))
    chart = find_local(CONTROLLER)
    local = {f"{CONTROLLER} --repo https://charts.hetzner.cloud": str(chart)} if chart else {}
    reader.replacing(local).do(render, secret)

    objects = yaml.safe_load_all((reader.directory / "inventory/cloud-controller.yml").read_text(encoding="utf-8"))
    import_image(reader, CONTROLLER, container=find_container(objects, environment=environment))
    reader.follow("cloud-provider")
    reader.follow("cloud-controller")


def install_autoscaler(reader, *, endpoint):
    variables, site = blocks("autoscaler")
    reader.follow("hetzner-user-data")
    reader.write("inventory/autoscaler-values.yml", (ROOT / "docs/examples/hetzner-autoscaler.yml").read_text())
    reader.do(variables)
    environment = {"HCLOUD_ENDPOINT": endpoint}
    entry = locate_chart(reader.variables()["addons_extra"]["autoscaler"])
    entry["values"] = {
        "image": {"tag": f"v{minor(PREVIOUS['kubernetes'])}-lab", "pullPolicy": "Never"},
        "extraEnv": environment,
        "extraArgs": SHORT_WAITS,
    }
    reader.set(addons_extra={"autoscaler": entry})

    objects = render_chart("autoscaler", entry, inventory=reader.directory / "inventory")
    import_image(reader, AUTOSCALER, container=find_container(objects, environment=environment))
    reader.do(site)


def find_container(objects, *, environment):
    """Return the only container of a chart. Fail before it can start, unless it has the variables for the stand-in."""
    [workload] = [one for one in objects if one and one["kind"] in ("Deployment", "DaemonSet")]
    [container] = workload["spec"]["template"]["spec"]["containers"]
    assert {one["name"]: one.get("value") for one in container["env"]}.items() >= environment.items()
    return container


def import_image(reader, program, *, container):
    """Give the master the image of a container, in place of a registry."""
    path = container["command"][0].lstrip("./")
    image = Image(container["image"], path, platform.architecture())
    archive = reader.directory / f"{program}.tar"
    archive.write_bytes(docker_archive(image, Path(os.environ[PROGRAMS], program).read_bytes()))
    pipe_file(MASTER, file=archive, command=IMAGE_COMMANDS["containerd"][1])
    archive.unlink()
