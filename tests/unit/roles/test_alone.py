"""A role in a play of the user does its job, or fails and names the playbook to run."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests import ansible_doc

ROOT = Path(__file__).resolve().parents[3]
ROLES = sorted(path.name for path in ROOT.glob("roles/*") if path.name != "cluster")
OPERATIONS = (
    "adopt",
    "bundle",
    "diagnose",
    "drill",
    "heal",
    "pin",
    "maintenance",
    "reboot",
    "remove",
    "reset",
    "restore",
    "restore_objects",
    "smoke_test",
    "status",
    "upgrade",
)
PLAYBOOKS = {
    **{role: [role] for role in OPERATIONS},
    "monitoring": ["site", "monitoring"],
    "rotate": ["rotate_ca", "rotate_keys"],
}


def run(folder: Path, plays: list[dict[str, Any]], *arguments: str) -> subprocess.CompletedProcess[str]:
    (folder / "play.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
    settings = {
        "COLLECTIONS_PATH": str(ROOT / "collections"),
        "INJECT_FACT_VARS": "false",
        "NOCOLOR": "1",
        "SSH_EXECUTABLE": "false",
    }
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    return subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "play.yml", *arguments],
        env=environment | {f"ANSIBLE_{name}": value for name, value in settings.items()},
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=False,
    )


@pytest.mark.parametrize(
    "arguments", [pytest.param([], id="plain"), pytest.param(["--check", "--tags", "other"], id="check and tags")]
)
def test_role_fails_and_names_its_playbook(tmp_path: Path, arguments: list[str]) -> None:
    # Each role has a host of its name. The last host never fails, so that Ansible goes on to the next play.
    use = {"when": "inventory_hostname != 'spectator'"}
    plays = [
        {"hosts": f"{role}:spectator", "gather_facts": False, "roles": [{"role": f"quorate.kubernetes.{role}", **use}]}
        for role in ROLES
    ]
    done = run(tmp_path, plays, "-i", ",".join([*ROLES, "spectator"]), *arguments)
    failures = dict(re.findall(r"^fatal: \[(\w+)\]: FAILED! => (.*)$", done.stdout, re.MULTILINE))
    named = {role: re.findall(r"quorate\.kubernetes\.(\w+)", message) for role, message in failures.items()}
    assert named == {role: PLAYBOOKS.get(role, ["site"]) for role in ROLES}, done.stdout + done.stderr
    assert [name for names in named.values() for name in names if not (ROOT / f"playbooks/{name}.yml").is_file()] == []
    assert done.returncode == 2


def test_ansible_doc_offers_no_role_that_only_fails() -> None:
    listed = ansible_doc.list_plugins("role")
    summaries = {name: role["entry_points"]["main"] for name, role in listed.items()}
    assert [name for name, summary in summaries.items() if not summary.startswith("Cannot run alone.")] == ["cluster"]
    named = {role: re.findall(r"Use the playbook (\w+)", summaries[role]) for role in ROLES}
    assert named == {role: PLAYBOOKS.get(role, ["site"])[:1] for role in ROLES}


CLUSTER = "quorate.kubernetes.cluster"
USES = [
    pytest.param({"roles": [CLUSTER]}, id="roles"),
    pytest.param(
        {"tasks": [{"ansible.builtin.import_role": {"name": CLUSTER, "rolespec_validate": False}}]}, id="import_role"
    ),
    pytest.param(
        {"tasks": [{"ansible.builtin.import_role": {"name": CLUSTER, "tasks_from": "check"}}]}, id="tasks_from"
    ),
]


def check_inventory(folder: Path, use: dict[str, Any], *arguments: str) -> subprocess.CompletedProcess[str]:
    shutil.copytree(ROOT / "examples/cluster/inventory", folder / "inventory")
    show = {"ansible.builtin.debug": {"msg": "{{ cluster_topology.masters | length }} masters"}}
    play = {"hosts": "localhost:all", "gather_facts": False, "any_errors_fatal": True, **use, "post_tasks": [show]}
    return run(folder, [play], "-i", "inventory/hosts.yml", *arguments)


@pytest.mark.parametrize("use", USES)
def test_cluster_sets_the_topology(tmp_path: Path, use: dict[str, Any]) -> None:
    done = check_inventory(tmp_path, use)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "3 masters" in done.stdout


def test_cluster_refuses_a_wrong_inventory(tmp_path: Path) -> None:
    done = check_inventory(tmp_path, {"roles": [CLUSTER]}, "-e", "etcd_qouta_bytes=1")
    assert done.returncode == 2
    assert "etcd_qouta_bytes" in done.stdout
