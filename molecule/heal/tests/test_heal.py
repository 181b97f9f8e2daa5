"""A spare replaces a failed etcd member. Each test continues from the state that the previous one left.

This is the last file of the scenario, because the members no longer are those of the inventory.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import ssl
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
import yaml
from testinfra.host import Host

from tests.cluster import control_node
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, client_urls, cluster_id, configured_endpoints, liveness_checks, member_roles
from tests.cluster.history_probe import HistoryProbe
from tests.cluster.hooks import hook_calls, write_hooks
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.inventory import inventory_with_groups, link_inventory
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.playbook import (
    WITNESS,
    Run,
    assert_ok,
    assert_unchanged,
    kill_playbook_at,
    module_counts,
    run_playbook,
)
from tests.cluster.wait import wait_until
from tests.manual.reader import Reader, blocks, replace_all

WATCHER_MODE = "--extra-vars=heal_mode=patient"
ANSIBLE_RULEBOOK = ROOT / "tests/gate/eda.sh"


def test_check_of_a_healthy_cluster_runs_one_module_per_member(inventory: Path) -> None:
    run = assert_ok(run_playbook("heal", inventory=inventory))
    assert "All voters (e1, e2, e3) answer" in run.flat_output
    assert_unchanged(run)
    assert module_counts(without=WITNESS) == {"e1": 1, "e2": 1, "e3": 1}
    # One master and one member are asked whether the checkout is up to date.
    assert module_counts() == {"m1": 1, "e1": 2, "e2": 1, "e3": 1}


def test_short_outage_causes_no_replacement(
    inventory: Path, hosts: Mapping[str, Host], etcdctl: Callable[..., str]
) -> None:
    run_command(hosts["e2"], "systemctl stop etcd")
    run = assert_ok(run_playbook("heal", WATCHER_MODE, inventory=inventory))
    assert "wait: No answer from e2 for 0 s. A member is replaced after 12 s." in run.flat_output
    run_command(hosts["e2"], "systemctl start etcd")
    wait_until(
        "the recovery of e2",
        lambda: "nothing: All voters" in assert_ok(run_playbook("heal", WATCHER_MODE, inventory=inventory)).flat_output,
        within=30,
    )
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e2", "e3"])
    assert not (inventory / "etcd_replaced.txt").exists()


def test_check_mode_shows_the_replacement(inventory: Path, etcdctl: Callable[..., str]) -> None:
    run_lab_command("kill", "e2")
    output = assert_ok(run_playbook("heal", "--check", "--diff", inventory=inventory)).flat_output
    assert "record: e2 replaced by e4" in output
    assert "etcd would be healed as follows: e4 has taken the place of e2" in output
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e2", "e3"])
    assert not (inventory / "etcd_replaced.txt").exists()


def test_spare_replaces_a_failed_member_despite_a_killed_run(
    inventory: Path,
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcd_client: ssl.SSLContext,
    etcdctl: Callable[..., str],
    tmp_path: Path,
    history: HistoryProbe,
) -> None:
    old_cluster_id = cluster_id(etcdctl, "e1")
    liveness = liveness_checks(addresses, ["e1", "e2", "e3"], client=etcd_client)
    with assert_available(api, addresses, through="m2", servers=["m1", "m2"], etcd=liveness), history:
        wait_until("the decision to replace e2", lambda: watcher_decision(inventory) == "heal", within=120)
        kill_playbook_at("heal", WATCHER_MODE, inventory=inventory, task="Start the learner", line=r"changed: \[e4\]")
        assert "e2" not in member_roles(etcdctl, "e1")
        assert "voter" not in member_roles(etcdctl, "e1").get("e4", "learner")
        assert "An earlier run was interrupted: e2 is replaced by e4" in wait_until(
            "the decision to resume", lambda: reason_to_heal(inventory), within=60
        )
        kill_playbook_at(
            "heal",
            WATCHER_MODE,
            inventory=inventory,
            task="Promote the learner once it has caught up",
            line=r"changed: \[e4\]",
        )
        assert member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"])
        output = wait_until("the resumed replacement", lambda: run_watcher(inventory, write_hooks(tmp_path)), within=60)
    assert "An earlier run was interrupted after the promotion: e2 is replaced by e4" in output
    assert hosts["e4"].file("/etc/systemd/system/etcd-snapshot.timer").exists
    assert "etcd is healed: e4 has taken the place of e2" in output
    assert "in the group etcd: remove e2, add e4" in output
    assert hook_calls(output) == [
        f"{time}_host restart_api_servers {name}" for name in ("m1", "m2") for time in ("before", "after")
    ]
    assert max(module_counts(without=WITNESS).values()) <= 12
    # The modules read the facts, wait for the other API server, change this one, and read the facts again.
    assert {name: module_counts(without=WITNESS)[name] for name in ("m1", "m2")} == {"m1": 4, "m2": 4}
    assert member_roles(etcdctl, "e4") == all_voters(["e1", "e3", "e4"])
    assert cluster_id(etcdctl, "e4") == old_cluster_id
    assert run_parallel(lambda name: configured_endpoints(hosts, name), ["m1", "m2"]) == dict.fromkeys(
        ["m1", "m2"], client_urls(addresses, ["e1", "e3", "e4"])
    )


def run_watcher(inventory: Path, *arguments: str) -> str:
    """Run the watcher once. Returns its output if it has replaced a member, otherwise an empty string."""
    output = assert_ok(run_playbook("heal", WATCHER_MODE, *arguments, inventory=inventory)).flat_output
    return output if "etcd is healed" in output else ""


def reason_to_heal(inventory: Path) -> str:
    """Run a check only. Returns its reason if it decides to heal, otherwise an empty string."""
    if watcher_decision(inventory) != "heal":
        return ""
    return str(json.loads((inventory / ".quorate-watch.json").read_text(encoding="utf-8"))["decision"]["reason"])


def watcher_decision(inventory: Path) -> str:
    """Run a check only, and return the action that the event source would receive."""
    assert_ok(run_playbook("heal", "--extra-vars=heal_mode=look", inventory=inventory))
    return str(json.loads((inventory / ".quorate-watch.json").read_text(encoding="utf-8"))["decision"]["action"])


def test_site_accepts_the_replacement_and_the_replaced_host_does_not_rejoin(
    reader: Reader, inventory: Path, hosts: Mapping[str, Host], etcdctl: Callable[..., str]
) -> None:
    run_lab_command("start", "e2")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
    assert "e2" not in module_counts()
    assert "e4" in module_counts()
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"])
    assert (
        "nothing: All voters (e1, e3, e4) answer"
        in assert_ok(run_playbook("heal", WATCHER_MODE, inventory=inventory)).flat_output
    )
    # The output of the run recommends this reset.
    reader.replacing({"m1": "e2"}).follow("reset-replaced")
    assert not hosts["e2"].file("/etc/systemd/system/etcd.service").exists
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"])


def test_missing_record_comes_from_the_cluster(inventory, tmp_path):
    outdated = link_inventory(inventory, tmp_path / "outdated", exclude=["etcd_replaced.txt"])
    for playbook in ("heal", "site"):
        assert_unchanged(assert_ok(run_playbook(playbook, inventory=outdated)))
        assert "e2 replaced by e4" in (outdated / "etcd_replaced.txt").read_text(encoding="utf-8")
        (outdated / "etcd_replaced.txt").unlink()


def test_missing_record_costs_no_member(
    inventory: Path, tmp_path: Path, etcdctl: Callable[..., str], hosts: Mapping[str, Host]
) -> None:
    outdated = link_inventory(inventory, tmp_path / "outdated", exclude=["etcd_replaced.txt"])
    # As in a cluster whose hosts have no records yet.
    for host in hosts.values():
        run_command(host, "rm -f /var/lib/quorate/records.json")
    reset = run_playbook("reset", "--limit=e4", "--extra-vars=reset_confirmed=true", inventory=outdated)
    assert "e4 is a healthy etcd member, but not in the inventory" in reset.flat_output, reset.last_lines
    site = run_playbook("site", inventory=outdated)
    assert "is an etcd member, but an unused spare in the inventory" in site.flat_output, site.last_lines
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"])
    assert not hosts["e2"].file("/etc/etcd").exists


def test_replacement_without_a_spare_is_refused(
    inventory: Path, etcdctl: Callable[..., str], hosts: Mapping[str, Host]
) -> None:
    run_command(hosts["e3"], "systemctl stop etcd")
    run = run_playbook("heal", inventory=inventory)
    run_command(hosts["e3"], "systemctl start etcd")
    assert run.code != 0
    assert "e3 would be replaced, but the group etcd_spares has no host left" in run.flat_output
    assert member_roles(etcdctl, "e1") == all_voters(["e1", "e3", "e4"])


def test_updated_inventory_clears_the_record(inventory: Path, tmp_path: Path) -> None:
    groups = {"etcd": ["e1", "e3", "e4"], "etcd_spares": ["e2"]}
    updated = inventory_with_groups(inventory, tmp_path / "updated", groups)
    assert_unchanged(assert_ok(run_playbook("site", inventory=updated)))
    record = (updated / "etcd_replaced.txt").read_text(encoding="utf-8").splitlines()
    assert [line for line in record if not line.startswith("#")] == []


# --- the watcher, as a systemd timer and as a rulebook ----------------------------------------------------------------


@pytest.fixture
def inventory_with(inventory: Path, final_inventory: Path) -> Callable[..., Path]:
    """A function that returns an inventory with other members and a spare, without records of earlier replacements."""

    def create(*etcd: str, spare: str) -> Path:
        shutil.rmtree(final_inventory, ignore_errors=True)
        folder = inventory_with_groups(inventory, final_inventory, {"etcd": list(etcd), "etcd_spares": [spare]})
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
    control_node.type_blocks(blocks("install-watcher"))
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


@pytest.mark.release
def test_rulebook_cancels_and_starts_replacements(
    inventory_with: Callable[..., Path], tmp_path: Path, etcdctl: Callable[..., str]
) -> None:
    # The first call installs the program. That must not count against the time limits below.
    subprocess.run([ANSIBLE_RULEBOOK, "--help"], stdin=subprocess.DEVNULL, check=True)
    folder = inventory_with("e1", "e2", "e4", spare="e3")
    run_lab_command("start", "e3")
    assert_ok(run_playbook("reset", "--limit=e3", "--extra-vars=reset_confirmed=true", inventory=folder))
    record = folder / "etcd_replaced.txt"
    run_lab_command("kill", "e2")
    kill_playbook_at("heal", inventory=folder, task="Record the planned replacements", line=r"changed: \[e3\]")
    assert "e2 replaced by e3" in record.read_text(encoding="utf-8")
    run_lab_command("start", "e2")
    # A check that finds e2 still down would resume the replacement.
    wait_until("the return of e2", lambda: member_roles(etcdctl, "e2"), within=60)

    (tmp_path / "vars.yml").write_text(
        yaml.safe_dump({"etcd_inventory": str(folder), "etcd_every": 2}), encoding="utf-8"
    )
    real = {
        "ansible-rulebook": f"exec {ANSIBLE_RULEBOOK}",
        "vars.yml": str(tmp_path / "vars.yml"),
        "~/.ansible/collections": str(ROOT / "collections"),
    }
    [command] = blocks("rulebook")
    log = tmp_path / "eda.log"
    with (
        log.open("w", encoding="utf-8") as output,
        subprocess.Popen(
            ["bash", "-c", replace_all(command.text, real)],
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
