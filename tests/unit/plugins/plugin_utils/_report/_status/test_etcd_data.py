"""The playbook status names damaged data of etcd once, with the command that helps."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings

from .examples import MASTERS, facts

DAMAGED = {"units": {"etcd": "failed"}, "etcd_damage": {"etcd": "panic: invalid database"}}


def test_damaged_member_is_one_finding() -> None:
    found = _findings.run_checks(facts(hosts={"m3": DAMAGED}, members={"m3": {"healthy": False}}))
    (finding,) = [one for one in found if one.category == "etcd"]
    assert finding.what == "the etcd data on m3 is damaged: panic: invalid database; no further member may fail"
    assert finding.remedy.endswith("maintain_etcd -e etcd_corrupt_member=m3")


@pytest.mark.parametrize(("names", "playbook"), [(["m3"], "site"), (["m2", "m3"], "restore")])
def test_without_quorum_restore_is_named(names: list[str], playbook: str) -> None:
    down = facts(
        hosts=dict.fromkeys(names, DAMAGED), etcd={"problem": "no quorum"}, servers=dict.fromkeys(MASTERS, "no answer")
    )
    finding = next(one for one in _findings.run_checks(down) if one.name == "etcd_data")
    assert f"quorate.kubernetes.{playbook}" in finding.remedy
    assert "playbook restore" in finding.what


LOST = {"problem": "no connection", "unreachable": True}
EMPTY = {"lacks_etcd_data": True}
STOPPED = {"units": {"etcd": "inactive"}}


@pytest.mark.parametrize(
    ("hosts", "options"),
    [
        pytest.param([LOST, LOST, {}], ["restore_from=members"], id="survivor runs"),
        pytest.param([LOST, EMPTY, STOPPED], ["restore_from=members"], id="survivor is stopped"),
        pytest.param([EMPTY, EMPTY, EMPTY], ["restore_snapshot=latest"], id="no data"),
        pytest.param([LOST, STOPPED, {}], [], id="a majority has its data"),
        pytest.param([LOST, LOST, LOST], [], id="nothing is known"),
    ],
)
def test_recovery_that_loses_least_is_named(hosts: list[dict], options: list[str]) -> None:
    servers = dict.fromkeys(MASTERS, "no answer")
    down = facts(hosts=dict(zip(MASTERS, hosts)), etcd={"problem": "no quorum"}, servers=servers)
    commands = [one.remedy for one in _findings.run_checks(down)]
    assert [command.split()[-1] for command in commands if ".restore" in command] == options
