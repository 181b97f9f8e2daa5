"""The playbooks work with the oldest supported ansible-core. Its templates turn numbers and none into strings.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from tests.cluster.environments import ansible_environment
from tests.cluster.lab_command import ROOT
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, run_playbook

pytestmark = [pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]

# With them, more templates are rendered.
OPTIONS = "--extra-vars=" + json.dumps(
    {
        "addons_metrics_server": True,
        "etcd_snapshot_schedule": "daily",
        "flannel_store": "etcd",
        "log_shipper_endpoint": "http://192.168.77.1:4318",
        "node_logs": True,
        "node_metrics": True,
    }
)


@pytest.fixture(scope="module")
def run_oldest(inventory: Path) -> Callable[..., Run]:
    """A function that runs a playbook with the oldest ansible-core. The run has to succeed."""
    environment = ansible_environment("2.19")

    def run(name: str, *arguments: str) -> Run:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PATH", str(environment / "bin"), prepend=os.pathsep)
            return assert_ok(run_playbook(name, *arguments, inventory=inventory))

    return run


def test_version_is_the_declared_minimum(run_oldest: Callable[..., Run]) -> None:
    required = yaml.safe_load((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))["requires_ansible"]
    assert f"[core {required.removeprefix('>=').removesuffix('0')}" in run_oldest("site", "--version").output


def test_cluster_of_a_newer_ansible_is_unchanged(run_oldest: Callable[..., Run]) -> None:
    assert_unchanged(run_oldest("site"))


def test_new_cluster_and_its_operations_give_the_same_as_a_newer_ansible(
    run_oldest: Callable[..., Run], inventory: Path
) -> None:
    run_oldest("reset", "--extra-vars=reset_confirmed=true")
    run_oldest("site", OPTIONS)
    run_oldest("monitoring", OPTIONS)
    run_oldest("renew_certificates", OPTIONS, "--extra-vars=pki_renew=kubelet")
    run_oldest("backup", OPTIONS, "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test")
    snapshot = max((inventory / "snapshots").glob("*.db"))
    run_oldest("restore", OPTIONS, f"--extra-vars=restore_snapshot={snapshot} restore_confirmed=kubernetes")
    assert_unchanged(assert_ok(run_playbook("site", OPTIONS, inventory=inventory)))
