"""A cluster with Velero and a database on w2, and the S3 server that outlives it."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

import pytest
import yaml

from lab import helm, paths, postgres, setup
from lab import inventory as lab_inventory
from tests.catalog.sources import locate_chart
from tests.cluster import velero
from tests.cluster.database import PASSWORD, Database
from tests.cluster.lab_command import ROOT
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.workload import IMAGE_COMMANDS
from tests.manual.reader import Reader, blocks
from tests.s3_server import s3_server

HOSTS = Path(__file__).resolve().parents[1] / "inventory/hosts.yml"
ADDRESSES = {"m1": "192.168.77.11", "w1": "192.168.77.21", "w2": "192.168.77.22"}
# This machine in the network of the lab. With a fixed port, kept hosts find the server again.
MACHINE, S3_PORT = "192.168.77.1", 18079


@pytest.fixture(scope="session")
def storage():
    """The settings of the S3 server, which has the buckets backups and example-volumes."""
    folder = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "cluster/storage")
    (folder / "s3/example-volumes").mkdir(parents=True, exist_ok=True)
    with s3_server(folder, address=MACHINE, port=S3_PORT) as settings:
        yield settings


@pytest.fixture(scope="session")
def import_images(find_program, tmp_path_factory):
    """A function that gives a node the images, in place of a registry."""
    archives = velero.write_images(find_program("velero", "velero").parent, tmp_path_factory.mktemp("images"))
    archives.append(postgres.ensure(paths.cache()))

    def import_all(name):
        for archive in archives:
            pipe_file(ADDRESSES[name], file=archive, command=IMAGE_COMMANDS["containerd"][1])

    return import_all


@pytest.fixture(scope="session")
def login():
    """The command that opens a shell, by host."""
    return {name: shlex.join(ssh_command(address)) for name, address in ADDRESSES.items()}


@pytest.fixture(scope="session", autouse=True)
def reader(inventory, storage, find_program, import_images):
    setup.install_missing(("prometheus", "rclone"), cache=paths.cache())
    programs = [helm.install(paths.cache()), find_program("kubernetes", "kubectl"), find_program("velero", "velero")]
    shell = {
        "PATH": os.pathsep.join([*(str(program.parent) for program in programs), os.environ["PATH"]]),
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    real = {"https://s3.example.com": storage["endpoint"], "example-key-id": storage["access_key_id"]}
    reader = Reader(inventory.parent, real, shell)
    if not (inventory / "admin.kubeconfig").exists():
        build_cluster(reader, storage)
        for name in ADDRESSES:
            import_images(name)
    if not reader.type("helm list --namespace=velero --deployed --short").output:
        install_addons(reader, storage)
    # On kept hosts, Velero may have missed the S3 server.
    reader.type("kubectl wait bsl/default --namespace=velero --for=jsonpath={.status.phase}=Available --timeout=3m")
    return reader


def build_cluster(reader, storage):
    reader.write("inventory/hosts.yml", HOSTS.read_text(encoding="utf-8"))
    reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
    reader.set(
        addons_storage=True,
        node_metrics=True,
        cluster_remote="backups/production",
        cluster_remote_settings=storage,
        pki_archive_passphrase=TEST_SECRET,
    )
    reader.type("ansible-playbook quorate.kubernetes.site")


def install_addons(reader, storage):
    variables, site = blocks("velero")
    reader.do(variables, *blocks("velero-metrics"))
    reader.set(vault_velero_key=storage["secret_access_key"], vault_velero_password=TEST_SECRET)
    entry = locate_chart(reader.variables()["addons_extra"]["velero"])
    values = entry["values"]
    # Nothing may ask a registry, or the metadata service of a cloud. The tests start all backups themselves.
    values["image"]["pullPolicy"] = values["initContainers"][0]["imagePullPolicy"] = "Never"
    values["configuration"]["extraEnvVars"] = [{"name": "AWS_EC2_METADATA_DISABLED", "value": "true"}]
    values["schedules"]["daily"]["schedule"] = "0 2 29 2 *"

    secret = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "database"},
        "stringData": {"password": PASSWORD},
    }
    database = {"namespace": "shop", "files": [str(ROOT / "docs/examples/postgres.yml")], "objects": [secret]}
    reader.set(addons_extra={"velero": entry, "database": database})
    reader.type("kubectl cordon m1 w1")
    reader.do(site)
    reader.type("kubectl uncordon m1 w1")


@pytest.fixture(scope="session")
def database(reader):
    return Database(reader.environment, reader.directory.parent / "rows.log")
