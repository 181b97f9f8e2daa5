"""Systemd timers on the control node save backups and renew certificates. They wait for each other and for other runs.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import json
import re
import ssl
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import control_node
from tests.cluster.colleague import Colleague
from tests.cluster.hosts import run_command
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until
from tests.manual.reader import blocks

pytestmark = pytest.mark.usefixtures("healthy_cluster")

PLAYBOOK_COMMAND = f"{control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook --inventory={control_node.INVENTORY}"
SCHEDULE_COMMAND = f"{PLAYBOOK_COMMAND} quorate.kubernetes.schedule_renewal --become"
REPORT_UNIT = "[Service]\nType=oneshot\nExecStart=/usr/bin/touch /run/reported\n"
PASSPHRASE_FILE = f"{control_node.INVENTORY}/group_vars/all/keys.yml"
SET_PASSPHRASE = f"echo 'pki_archive_passphrase: passphrase of the team' > {PASSPHRASE_FILE}"
SHORT_LIMIT_SECONDS = 60


@pytest.fixture(scope="module", autouse=True)
def node(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    folder = tmp_path_factory.mktemp("control")
    control_node.create(folder, inventory=link_inventory(inventory, folder / "inventory"), programs=[])
    yield
    control_node.remove(folder)


def read_journal(unit: str) -> str:
    return control_node.run_command(f"journalctl --unit={unit} --output=cat")


def read_property(unit: str, name: str) -> str:
    return control_node.run_command(f"systemctl show --value --property={name} {unit}.service").strip()


def list_backup_findings(colleague: Colleague) -> list[str]:
    assert_ok(colleague.run("status", status_wait=120))
    report = json.loads(next((colleague.folder / "inventory").glob("*status/status.json")).read_text())
    return [one["what"].partition(",")[0] for one in report["findings"] if one["category"] == "backups"]


def test_checklist_for_production_ends_with_a_healthy_cluster_and_two_timers() -> None:
    control_node.run_command(SET_PASSPHRASE)
    assert "The drill has passed." in control_node.type_blocks(blocks("production-backup"))
    control_node.type_blocks(blocks("production-timers"))
    output = control_node.type_blocks(blocks("production-check"))
    assert "\nHEALTHY  " in output
    timers = {line.split()[-2] for line in output.splitlines() if line.endswith(".service")}
    assert timers == {"quorate-backup.timer", "quorate-drill.timer"}


def test_pages_of_the_timers_install_the_same_ones() -> None:
    output = control_node.type_blocks(blocks("schedule-backup") + blocks("schedule-drill"))
    assert set(re.findall(r"changed=(\d+)", output)) == {"0"}


def test_every_control_node_learns_of_the_backups_of_the_timer(
    inventory: Path, hosts: Mapping[str, Host], tmp_path: Path
) -> None:
    anna = Colleague(tmp_path / "anna", inventory)
    assert "etcd-snapshot.timer" in run_command(hosts["m1"], "systemctl list-timers")
    control_node.run_command("systemctl is-active quorate-backup.timer")
    # A timer without a passphrase fails, and still saves its snapshot.
    control_node.run_command(f"rm {PASSPHRASE_FILE} && ! systemctl start quorate-backup.service")
    assert list_backup_findings(anna) == ["the last backup has no CAs and keys"]
    control_node.run_command(f"{SET_PASSPHRASE} && systemctl start quorate-backup.service")
    assert list_backup_findings(anna) == []


def test_timer_for_renewals_is_installed_once() -> None:
    control_node.type_blocks(blocks("schedule-renewal"))
    assert control_node.run_command("systemctl is-active quorate-renew.timer").strip() == "active"
    output = control_node.type_blocks(blocks("schedule-renewal"))
    assert set(re.findall(r"changed=(\d+)", output)) == {"0"}


def test_timers_that_start_together_outlast_a_run_of_another_control_node(inventory: Path, tmp_path: Path) -> None:
    units = ("quorate-backup", "quorate-renew")
    earlier_snapshots = read_journal("quorate-backup").count("save snapshot")
    for unit in units:
        control_node.run_command(
            f"sed -i '/^TimeoutStartSec/s/=.*/={SHORT_LIMIT_SECONDS}/' /etc/systemd/system/{unit}.service"
        )
    control_node.run_command("systemctl daemon-reload")
    hook = [
        {"ansible.builtin.file": {"path": str(tmp_path / "paused"), "state": "touch"}},
        {"ansible.builtin.wait_for": {"path": str(tmp_path / "go"), "timeout": 900}},
    ]
    on_this_machine = {"delegate_to": "localhost", "vars": {"ansible_become": False}}
    (tmp_path / "pause.yml").write_text(json.dumps([{**task, **on_this_machine} for task in hook]), encoding="utf-8")
    hooks = json.dumps({"cluster_hooks": {"before_run": str(tmp_path / "pause.yml")}})

    with ThreadPoolExecutor() as pool:
        site = pool.submit(run_playbook, "site", f"--extra-vars={hooks}", inventory=inventory)
        try:
            wait_until("the hook", lambda: (tmp_path / "paused").exists() or site.done(), within=600)
            assert not site.done(), site.result().last_lines
            control_node.run_command(f"systemctl start --no-block {' '.join(units)}")
            time.sleep(SHORT_LIMIT_SECONDS + 10)
            for unit in units:
                assert read_property(unit, "ActiveState") == "activating", read_journal(unit)
        finally:
            (tmp_path / "go").touch()
    assert_ok(site.result())

    for unit in units:
        wait_until(
            f"the end of {unit}", lambda unit=unit: read_property(unit, "ActiveState") != "activating", within=600
        )
        assert read_property(unit, "Result") == "success", read_journal(unit)
        assert "Another run is at work on this cluster: site" in read_journal(unit)
    assert read_journal("quorate-backup").count("save snapshot") > earlier_snapshots


def test_timer_for_backups_is_removed() -> None:
    control_node.run_command(
        f"{PLAYBOOK_COMMAND} quorate.kubernetes.schedule_backup --become -e pki_backup_timer=false"
    )
    assert "quorate-backup" not in control_node.run_command("ls /etc/systemd/system")


def test_timer_renews_certificates_and_reports_failures(addresses: Mapping[str, str]) -> None:
    control_node.run_command(f"printf '{REPORT_UNIT}' > /etc/systemd/system/report.service")
    variables = {
        "pki_renewal_arguments": ["--extra-vars=pki_renew=kubelet"],
        "pki_renewal_failure_unit": "report.service",
    }
    control_node.run_command(f"{SCHEDULE_COMMAND} --extra-vars='{json.dumps(variables)}'")
    assert "quorate-renew.timer" in control_node.run_command("systemctl list-timers")

    endpoint = (addresses["m1"], 10250)
    before = ssl.get_server_certificate(endpoint, timeout=10)
    # Start the service as the timer does.
    control_node.run_command("systemctl start quorate-renew.service")
    assert ssl.get_server_certificate(endpoint, timeout=10) != before
    control_node.run_command("test ! -e /run/reported")

    # With the passphrase, the run would fetch the keys from an archive.
    control_node.run_command(f"rm {PASSPHRASE_FILE} && mv {control_node.INVENTORY}/pki /srv/pki-backup")
    with pytest.raises(AssertionError, match=r"quorate-renew.service failed"):
        control_node.run_command("systemctl start quorate-renew.service")
    assert "Nothing was changed" in control_node.type_blocks(blocks("alert-renewal-timer"))
    control_node.run_command("test -e /run/reported")

    control_node.run_command(
        f"mv /srv/pki-backup {control_node.INVENTORY}/pki; {SCHEDULE_COMMAND} --extra-vars=pki_renewal_timer=false"
    )
    assert "quorate-renew" not in control_node.run_command("ls /etc/systemd/system; systemctl list-timers --all")
