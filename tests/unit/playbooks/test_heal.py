"""The playbook heal if a member recovers before its replacement. Fake results replace the connections to hosts."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _run_lock

ROOT = Path(__file__).resolve().parents[3]
RECORD = "e2 replaced by s1 at 2026-11-21T12:00:00Z\n"

# Replaces the action that contacts a member. Each call returns a result with the next list of dead members from dead.json.
FAKE_ACTION = """
import json
from pathlib import Path
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        name = task_vars["inventory_hostname"]
        calls = Path(__file__).with_name(f"{name}.calls")
        number = len(calls.read_text()) if calls.exists() else 0
        calls.write_text("x" * (number + 1))
        dead = json.loads(Path(__file__).with_name("dead.json").read_text())
        current = dead[min(number, len(dead) - 1)]
        one = lambda member: {"name": member, "id": member, "learner": False, "live": member not in current, "healthy": member not in current, "cause": ""}
        members = [one(member) for member in ("e1", "e2", "e3")]
        return {"reachable": True, "cluster_id": "c", "members": members} if name != "s1" else {"reachable": False, "cause": "nothing runs"}
"""


class Heal:
    """Runs the playbook with an inventory whose record contains an interrupted healing."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.inventory = folder / "inventory"
        self.inventory.mkdir()
        self._collection = folder / "ansible_collections/quorate/kubernetes"
        actions = self._collection / "plugins/action"
        actions.mkdir(parents=True)
        _link(ROOT, self._collection, skip="plugins")
        _link(ROOT / "plugins", self._collection / "plugins", skip="action")
        _link(ROOT / "plugins/action", actions, skip="host_module.py")
        # The lock of the cluster is taken with this program instead of ssh. It answers nothing else, so no host is a witness.
        (ssh := folder / "ssh").write_text(
            "#!/bin/sh\n[ ! -t 0 ] && grep ^verb= >/dev/null && echo claim granted || exit 255\n", encoding="utf-8"
        )
        ssh.chmod(0o700)
        (actions / "host_module.py").write_text(FAKE_ACTION, encoding="utf-8")
        groups = {"masters": ["m1"], "workers": ["m1"], "etcd": ["e1", "e2", "e3"], "etcd_spares": ["s1"]}
        addresses = {name: f"192.0.2.{number}" for number, name in enumerate(["m1", "e1", "e2", "e3", "s1"], 1)}
        hosts = {
            group: {"hosts": {name: {"ansible_host": addresses[name]} for name in names}}
            for group, names in groups.items()
        }
        hosts["all"] = {"vars": {"ansible_ssh_executable": str(ssh)}}
        (self.inventory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
        self.record.write_text(RECORD, encoding="utf-8")

    @property
    def record(self) -> Path:
        return self.inventory / "etcd_replaced.txt"

    @property
    def is_recorded(self) -> bool:
        return RECORD in self.record.read_text(encoding="utf-8")

    def run(self, mode: str, *dead: list[str]) -> tuple[int, str]:
        """Run the playbook. `dead` has the dead members at each check; the last list repeats."""
        (self._collection / "plugins/action/dead.json").write_text(json.dumps(dead), encoding="utf-8")
        for calls in (self._collection / "plugins/action").glob("*.calls"):
            calls.unlink()
        command = [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-i",
            str(self.inventory),
            "-e",
            f"heal_mode={mode}",
            "quorate.kubernetes.heal",
        ]
        completed = subprocess.run(
            command, env=self._environment(), cwd=self._folder, capture_output=True, text=True, timeout=900, check=False
        )
        return completed.returncode, " ".join((completed.stdout + completed.stderr).split())

    def _environment(self) -> Mapping[str, str]:
        kept = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        settings = {
            "COLLECTIONS_PATH": str(self._folder),
            "HOST_PATTERN_MISMATCH": "error",
            "INJECT_FACT_VARS": "false",
            "NOCOLOR": "1",
        }
        return {**kept, **{f"ANSIBLE_{name}": value for name, value in settings.items()}}


def _link(source: Path, folder: Path, *, skip: str) -> None:
    for entry in source.iterdir():
        if entry.name != skip and not entry.name.startswith((".", "__")):
            (folder / entry.name).symlink_to(entry)


@pytest.fixture
def heal(tmp_path: Path) -> Heal:
    return Heal(tmp_path)


@pytest.fixture
def another_run(heal: Heal) -> Iterator[int]:
    """A process that holds the lock of the inventory."""
    with subprocess.Popen(["sleep", "3600"]) as process:
        time.sleep(0.1)
        assert _run_lock.acquire(heal.inventory, process=process.pid) == ""
        yield process.pid
        process.kill()


@pytest.mark.long
def test_mode_look_writes_only_its_memory(heal: Heal) -> None:
    code, output = heal.run("look", [])
    assert code == 0, output
    assert "cancel: e2 answers again" in output
    assert sorted(path.name for path in heal.inventory.iterdir()) == [
        ".gitignore",
        ".quorate-watch.json",
        "etcd_replaced.txt",
        "hosts.yml",
    ]
    assert heal.record.read_text(encoding="utf-8") == RECORD


def test_record_is_unchanged_while_another_run_holds_the_lock(heal: Heal, another_run: int) -> None:
    code, output = heal.run("patient", [])
    assert code != 0
    assert f"Another run is at work on {heal.inventory}: process {another_run}" in output
    assert heal.is_recorded


@pytest.mark.parametrize("mode", ["patient", "at_once"])
def test_recovered_member_is_removed_from_the_record(heal: Heal, mode: str) -> None:
    code, output = heal.run(mode, [])
    assert code == 0, output
    assert "remove from the record: e2 replaced by s1" in output
    assert not heal.is_recorded


@pytest.mark.long
def test_member_that_dies_again_stays_in_the_record(heal: Heal) -> None:
    code, output = heal.run("patient", [], ["e2"])
    assert code == 0, output
    assert "Nothing was changed. heal: An earlier run was interrupted" in output
    assert heal.is_recorded


@pytest.mark.long
def test_members_are_asked_again_after_the_hook_has_made_a_spare(heal: Heal, tmp_path: Path) -> None:
    heal.record.unlink()
    groups = yaml.safe_load((heal.inventory / "hosts.yml").read_text(encoding="utf-8"))
    spares = {"etcd_spares": groups.pop("etcd_spares")}
    write = {"dest": str(heal.inventory / "spare.yml"), "content": yaml.safe_dump(spares)}
    (tmp_path / "hook.yml").write_text(
        yaml.safe_dump([{"name": "Make it", "ansible.builtin.copy": write}]), encoding="utf-8"
    )
    groups["all"] = {"vars": {"cluster_hooks": {"new_spare": str(tmp_path / "hook.yml")}}}
    (heal.inventory / "hosts.yml").write_text(yaml.safe_dump(groups), encoding="utf-8")
    code, output = heal.run("at_once", ["e2"], [])
    assert code == 0, output
    assert output.index("makes a spare for e2") < output.index("Make it") < output.index("nothing: All voters")
    assert "ok: [s1]" in output or "skipping: [s1]" in output
