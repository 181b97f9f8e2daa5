"""Fixtures for the files of the minor upgrade. These run in the order of their names, and each continues from the one before."""

from __future__ import annotations

import contextlib
import json

import pytest
import yaml

from lab.versions import CURRENT
from tests.cluster import tls
from tests.cluster.applications import Applications
from tests.cluster.availability import assert_available
from tests.cluster.etcd import liveness_checks, member_ids
from tests.cluster.hosts import run_parallel
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import run_playbook
from tests.cluster.window import write_window

MASTERS = ["m1", "m2", "m3"]


@pytest.fixture(scope="session")
def members(etcdctl):
    """The ID of each etcd member before the upgrade."""
    return member_ids(etcdctl, "m1")


@pytest.fixture
def upgrade(inventory, tmp_path):
    """A function that runs the upgrade with additional host variables."""

    def run(*arguments, version=CURRENT["kubernetes"], **variables):
        linked_inventory = link_inventory(inventory, tmp_path / "inventory")
        (linked_inventory / "host_vars").mkdir()
        for host, values in variables.items():
            (linked_inventory / "host_vars" / f"{host}.yml").write_text(yaml.safe_dump(values), encoding="utf-8")
        # The paths of files that a run writes, in the original inventory.
        file_names = {
            "pki_directory": "pki",
            "pki_admin_kubeconfig": "admin.kubeconfig",
            "artifacts_lock_file": "artifacts.lock.txt",
            "etcd_snapshot_destination": "snapshots",
        }
        files = {name: str(inventory / value) for name, value in file_names.items()}
        if any("artifacts_lock_file" in values for values in variables.values()):
            del files["artifacts_lock_file"]
        options = (f"--extra-vars={json.dumps(files)}", f"--extra-vars=cluster_version={version}")
        return run_playbook("upgrade", *options, *arguments, inventory=linked_inventory)

    return run


@pytest.fixture
def server_versions(api, addresses):
    """A function that returns the version of each API server. All of them must be ready."""

    def ask(name):
        assert tls.http_status(addresses[name], port=api.port, path="/readyz") == "200", name
        return api.at_server(f"https://{addresses[name]}:{api.port}").get("/version")["gitVersion"].removeprefix("v")

    return lambda: run_parallel(ask, MASTERS)


@pytest.fixture
def budgeted_applications(api, kubectl, workload):
    """They stay after the test, and have a PodDisruptionBudget."""
    Applications(api=api, kubectl=kubectl, image=workload.image).deploy()


@pytest.fixture
def available(api, addresses, etcd_client, application):
    """A function that asserts during a `with` block that the API and the application stay available."""

    @contextlib.contextmanager
    def check(*, dead=()):
        etcd = liveness_checks(addresses, MASTERS, client=etcd_client)
        with (
            assert_available(api, addresses, through="w3", servers=MASTERS, etcd=etcd) as probe,
            application.stays_ready(probe.api, dead=dead),
        ):
            yield

    return check


@pytest.fixture
def in_window(reader, tmp_path):
    """A function that returns a reader whose window ends when a host is begun."""

    def build(ends_at):
        return reader.replacing({"cluster_window_end=04:00": f"@{write_window(tmp_path, ends_at=ends_at)}"})

    return build
