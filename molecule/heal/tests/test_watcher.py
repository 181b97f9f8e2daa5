"""The etcd watcher replaces failed members, as a systemd timer and as a rulebook of Event-Driven Ansible.

These tests continue from the state that test_heal.py left: e1, e3 and e4 are the members.
"""

from __future__ import annotations

import os
import signal
import ssl
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
import yaml

from tests.cluster import control_node
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, cluster_id, liveness_checks, member_roles
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.long


@pytest.fixture
def inventory_with(inventory: Path, tmp_path: Path) -> Callable[..., Path]:
    """A function that returns an inventory with other members and a spare, without records of earlier replacements."""

    def create(*etcd: str, spare: str) -> Path:
        folder = inventory_with_groups(inventory, tmp_path / "inventory", {"etcd": list(etcd), "etcd_spares": [spare]})
        for name in (".quorate-watch.json", "etcd_replaced.txt"):
            (folder / name).unlink()
        return folder

    return create


def watcher_log() -> str:
    return " ".join(control_node.run_command("journalctl --unit=quorate-watch --output=cat").split())


def test_timer_replaces_a_failed_member_by_a_spare(
    inventory_with: Callable[..., Path],
    tmp_path: Path,
    api: Api,
    addresses: Mapping[str, str],
    etcd_client: ssl.SSLContext,
    etcdctl: Callable[..., str],
) -> None:
    control_node.create(tmp_path, inventory=inventory_with("e1", "e3", "e4", spare="e2"), programs=["etcd"])
    playbook = f"{control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook --inventory={control_node.INVENTORY} quorate.kubernetes."
    control_node.run_command(f"{playbook}watch_etcd --become --extra-vars=heal_every=2")
    wait_until(
        "the first check of the watcher", lambda: "nothing: All voters (e1, e3, e4) answer" in watcher_log(), within=60
    )
    old_cluster_id = cluster_id(etcdctl, "e1")
    with assert_available(
        api,
        addresses,
        through="m2",
        servers=["m1", "m2"],
        etcd=liveness_checks(addresses, ["e1", "e3", "e4"], client=etcd_client),
        host_killed=True,
    ):
        run_lab_command("kill", "e3")
        wait_until(
            "the replacement of e3 by e2",
            lambda: member_roles(etcdctl, "e1") == all_voters(["e1", "e2", "e4"]),
            within=180,
        )
        wait_until(
            "the report of the replacement",
            lambda: "etcd is healed: e2 has taken the place of e3" in watcher_log(),
            within=120,
        )
    assert "wait: No answer from e3" in watcher_log()
    assert cluster_id(etcdctl, "e1") == old_cluster_id
    assert "e3 replaced by e2" in control_node.run_command(f"cat {control_node.INVENTORY}/etcd_replaced.txt")
    wait_until(
        "the next check of the watcher", lambda: "nothing: All voters (e1, e2, e4) answer" in watcher_log(), within=60
    )

    control_node.run_command(f"{playbook}watch_etcd --become --extra-vars=heal_watcher=false")
    # A check that is already running ends first.
    list_units = "systemctl list-units --all --no-legend 'quorate-watch*'; ls /etc/systemd/system"
    wait_until(
        "the removal of the watcher", lambda: "quorate-watch" not in control_node.run_command(list_units), within=60
    )
    assert_unchanged(Run(code=0, output=control_node.run_command(f"{playbook}site")))
    control_node.remove(tmp_path)


def test_rulebook_cancels_and_starts_replacements(
    inventory_with: Callable[..., Path], tmp_path: Path, etcdctl: Callable[..., str]
) -> None:
    folder = inventory_with("e1", "e2", "e4", spare="e3")
    run_lab_command("start", "e3")
    assert_ok(run_playbook("reset", "--limit=e3", "--extra-vars=reset_confirmed=true", inventory=folder))
    record = folder / "etcd_replaced.txt"
    run_lab_command("kill", "e2")
    kill_playbook_at("heal", inventory=folder, task="Record what is about to be done", line=r"changed: \[e3\]")
    assert "e2 replaced by e3" in record.read_text(encoding="utf-8")
    run_lab_command("start", "e2")

    (tmp_path / "vars.yml").write_text(
        yaml.safe_dump({"etcd_inventory": str(folder), "etcd_every": 2}), encoding="utf-8"
    )
    words = [
        "--rulebook=quorate.kubernetes.heal_etcd",
        "--inventory=extensions/eda/inventory.yml",
        f"--vars={tmp_path / 'vars.yml'}",
    ]
    log = tmp_path / "eda.log"
    with (
        log.open("w", encoding="utf-8") as output,
        subprocess.Popen(
            [ROOT / "tests/gate/eda.sh", *words],
            cwd=ROOT,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        ) as rulebook,
    ):
        try:
            wait_until(
                "the removal of e2 from the record",
                lambda: "e2 replaced by e3" not in record.read_text(encoding="utf-8"),
                within=180,
            )
            assert member_roles(etcdctl, "e1") == all_voters(["e1", "e2", "e4"])
            run_lab_command("kill", "e2")
            wait_until(
                "the replacement of e2 by e3",
                lambda: member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"]),
                within=180,
            )
            wait_until(
                "the report of the replacement",
                lambda: "etcd is healed: e3 has taken the place of e2" in " ".join(log.read_text().split()),
                within=120,
            )
        except AssertionError as error:
            raise AssertionError(f"{error}\n{log.read_text(encoding='utf-8')[-6000:]}") from error
        finally:
            os.killpg(rulebook.pid, signal.SIGTERM)
    assert "e2 replaced by e3" in record.read_text(encoding="utf-8")
