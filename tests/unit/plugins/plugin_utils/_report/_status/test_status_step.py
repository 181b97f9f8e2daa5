"""The step status: what it reads from the control node, and what it writes there."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible.template import Templar, trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _units
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _status_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests import tasks
from tests.observations import NETWORK

TOPOLOGY: dict[str, Any] = {
    "name": "production",
    "api": {"balanced": True, "virtual_address": ""},
    "network": NETWORK,
    "scale": {"node_protection": True},
    "sandbox": {"is_strict": True},
    "control_plane": {"directory": "/opt/quorate/kubernetes/1.37.1", "flags": {}},
    **{name: {} for name in ("versions", "recorded_versions", "upgrade_versions")},
    "packages": [],
    "binaries": {},
    "hosts": {"m1": {"name": "m1", "kinds": ["etcd", "master", "node"], "zone": "", "requirements": {"clock_skew": 5}}},
    "in_use": ["m1"],
    "etcd": ["m1"],
    "etcd_replaced": {},
    "pools": {},
    "masters": ["m1"],
    "workers": [],
    "nodes": ["m1"],
}


@pytest.fixture(autouse=True)
def _no_timers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_units, "read_timer_commands", dict)


class Run:
    """Runs the action for a cluster with one host, which is unreachable."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.printed: list[str] = []

    def __call__(self, **arguments: Any) -> dict[str, Any]:
        task = mock.MagicMock(
            check_mode=False, async_val=0, diff=False, args={"pki_directory": str(self.folder / "pki"), **arguments}
        )
        action = tasks.load_step(_status_step, task)
        action._display = mock.MagicMock(display=lambda line, **_options: self.printed.append(line))
        variables = {
            "cluster_topology": TOPOLOGY,
            "hostvars": {"m1": {"status_host": {"unreachable": True, "msg": "No route to host"}}},
        }
        return dict(
            action.run(
                None,
                {
                    **variables,
                    "ansible_play_hosts_all": ["m1"],
                    "inventory_hostname": "m1",
                    "ansible_inventory_sources": [str(self.folder / "inventory")],
                },
            )
        )


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Run:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "inventory").mkdir()
    return Run(tmp_path)


def test_files_are_private(run: Run) -> None:
    result = run(directory=str(run.folder / "status"))
    written = sorted((run.folder / "status").glob("status.*"))
    assert {path.name: path.stat().st_mode & 0o777 for path in written} == {"status.html": 0o600, "status.json": 0o600}
    assert json.loads(written[1].read_text(encoding="utf-8")) == result["report"]
    assert run.printed[0].startswith("BROKEN  production")


def test_files_are_not_written_where_ansible_would_read_them_as_inventory(run: Run) -> None:
    result = run(directory=str(run.folder / "inventory/reports"))
    assert "Add '^reports$' to ignore_patterns" in result["warnings"][0]
    assert list((run.folder / "inventory").iterdir()) == []


def test_default_folder_is_hidden_if_ansible_would_read_it_as_inventory(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ansible.constants.INVENTORY_IGNORE_PATTERNS", [])
    result = run(directory=str(run.folder / "inventory/status"))
    assert "warnings" not in result
    assert [str(path.relative_to(run.folder)) for path in sorted(run.folder.glob("inventory/*/*"))] == [
        "inventory/.status/.gitignore",
        "inventory/.status/status.html",
        "inventory/.status/status.json",
    ]


def test_waiting_ends_in_time(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    pauses: list[float] = []
    monkeypatch.setattr(time, "sleep", pauses.append)
    first = run(wait=300, directory=str(run.folder / "status"))
    assert (first["again"], pauses) == (True, [15.0])
    assert run.printed == ["Waiting for 0 s: etcd: m1 is unreachable"]
    assert not (run.folder / "status").exists()
    last = run(wait=300, begun=first["begun"] - 300)
    assert (last["again"], len(pauses)) == (False, 1)


def test_authorities_rotations_and_snapshots_of_the_control_node(run: Run) -> None:
    store = _authority.AuthorityStore(str(run.folder / "pki"))
    settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(store, settings).carry_out()
    _rotation.Rotation(store, settings).carry_out(["etcd"], "add")
    (run.folder / "snapshots").mkdir()
    (run.folder / "snapshots/20260101T000000Z.db").touch()
    result = run(backup_directory=str(run.folder / "snapshots"))
    assert sorted(result["report"]["authorities"]) == ["etcd", "front_proxy", "kubernetes"]
    assert result["report"]["last_snapshot"] == "2026-01-01T00:00:00Z"
    commands = [one["command"] for one in result["report"]["findings"]]
    assert "ansible-playbook quorate.kubernetes.rotate_ca -e rotate_only=etcd" in commands


def test_leader_election_that_an_expression_turns_off() -> None:
    flags = {"leader-elect": trust_as_template("{{ 1 > 2 }}")}
    task_vars = {"cluster_topology": TOPOLOGY, "hostvars": {"m1": {"masters_controller_manager_flags": flags}}}
    master = _status_step._MachineSettingsReader(Templar(), task_vars).read_host("m1")
    assert _status_step.find_disabled_elections(master.values) == ("kube-controller-manager",)
