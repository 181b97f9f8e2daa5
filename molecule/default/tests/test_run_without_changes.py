"""A run on a cluster that matches the inventory changes no file and restarts no service."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from testinfra.host import Host

from tests.cluster.hosts import changed_items, managed_state, run_parallel
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.secrets import control_node_secrets, secrets_in_text

pytestmark = pytest.mark.usefixtures("healthy_cluster")


@pytest.fixture
def current_state(hosts: Mapping[str, Host]) -> Callable[[], Mapping[str, Any]]:
    """A function that returns everything that a run could change."""
    return lambda: run_parallel(lambda name: managed_state(hosts[name]), hosts)


def reverse(inventory: Any) -> Any:
    """Reverse the order of groups and hosts."""
    if not isinstance(inventory, dict):
        return inventory
    return {key: reverse(inventory[key]) for key in reversed(inventory)}


@pytest.fixture
def reversed_inventory(inventory: Path, tmp_path: Path) -> Path:
    """A copy of the inventory in reverse order."""
    copy = link_inventory(inventory, tmp_path / "inventory", exclude=["hosts.yml"])
    hosts = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    (copy / "hosts.yml").write_text(yaml.safe_dump(reverse(hosts), sort_keys=False), encoding="utf-8")
    return copy


def test_inventory_order_does_not_matter(
    reversed_inventory: Path, current_state: Callable[[], Mapping[str, Any]]
) -> None:
    before = current_state()
    assert_unchanged(assert_ok(run_playbook("site", inventory=reversed_inventory)))
    assert changed_items(before, current_state()) == set()


def test_check_mode_lists_a_secret_file_without_its_content_and_validates_headlamp(
    inventory: Path, current_state: Callable[[], Mapping[str, Any]]
) -> None:
    """An additional encrypted resource changes the encryption configuration, which contains keys.

    The API server validates each object of Headlamp in a dry run. Its image cannot be pulled here.
    """
    before = current_state()
    change = json.dumps({"masters_encrypted_resources": ["secrets", "configmaps"], "addons_headlamp": True})
    run = assert_ok(run_playbook("site", "--check", "--diff", f"--extra-vars={change}", inventory=inventory))
    assert "/etc/kubernetes/kube-apiserver/encryption.yaml" in run.output
    assert secrets_in_text(run.output, control_node_secrets(inventory)) == set()
    objects = [f"{kind} kube-system/headlamp" for kind in ("ServiceAccount", "Deployment", "Service")]
    assert [name for name in objects if name not in run.output] == [], run.last_lines
    assert changed_items(before, current_state()) == set()


def test_fixed_settings_cannot_be_changed(inventory: Path, current_state: Callable[[], Mapping[str, Any]]) -> None:
    """For example, Ansible did not find the file that sets the service network, so the variable has its default."""
    before = current_state()
    run = run_playbook("site", "--extra-vars=cluster_service_network=10.97.0.0/16", inventory=inventory)
    assert run.code != 0
    assert "would change cluster_service_network from 10.96.0.0/16 to 10.97.0.0/16" in run.flat_output, run.last_lines
    assert changed_items(before, current_state()) == set()


def test_removed_node_label_is_restored(
    inventory: Path, kubectl: Callable[..., str], group_hosts: Callable[[str], list[str]]
) -> None:
    label, name = "node-role.kubernetes.io/worker", group_hosts("workers")[-1]
    kubectl("label", "node", name, f"{label}-")
    run = assert_ok(run_playbook("site", inventory=inventory))
    assert sum(run.changed.values()) == 1, run.output
    assert json.loads(kubectl("get", "node", name, "--output=json"))["metadata"]["labels"][label] == ""
