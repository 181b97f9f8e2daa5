"""The roles that read and write the files beside an inventory, with several inventories. No host is contacted."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply

ROOT = Path(__file__).resolve().parents[3]


def role(name: str, tasks: str) -> dict[str, Any]:
    return {"import_role": {"name": f"quorate.kubernetes.{name}", "tasks_from": tasks}}


def denial(host: str) -> str:
    return f"# {host} expelled at 2026-11-21T12:00:00Z, its certificates end by 2999-11-21T12:00:00Z\n"


def refusing(host: str) -> dict[str, Any]:
    """A task that makes all hosts look like masters that refuse a host."""
    observation = {"run": "{{ cluster_topology.run }}", "contents": {_authorization.PATH: denial(host)}}
    return {"set_fact": {"host_observation": observation, "cacheable": True}}


AUTHORITIES = {**role("pki", "authorities"), "run_once": True}
KUBECONFIG = {**role("pki", "kubeconfig"), "run_once": True}


def run(
    inventory: Path,
    *tasks: dict[str, Any],
    network: str = "192.0.2",
    between: Sequence[dict[str, Any]] = (),
    options: Sequence[str] = (),
) -> tuple[int, str]:
    groups = {"masters": {"m1": {"ansible_host": f"{network}.1"}}, "workers": {"w1": {"ansible_host": f"{network}.2"}}}
    inventory.write_text(yaml.safe_dump({name: {"hosts": hosts} for name, hosts in groups.items()}), encoding="utf-8")
    plays = [{"hosts": "localhost:all", "tasks": [role("cluster", "check")]}, {"hosts": "all", "tasks": list(tasks)}]
    folder = inventory.parent.parent
    content = [{**plays[0], "gather_facts": False}, *between, {**plays[1], "gather_facts": False}]
    (folder / "play.yml").write_text(yaml.safe_dump(content), encoding="utf-8")
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", str(inventory), "play.yml", *options],
        env={
            **os.environ,
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "ANSIBLE_SSH_EXECUTABLE": "false",
            "ANSIBLE_PIPELINING": "1",
        },
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    return done.returncode, " ".join((done.stdout + done.stderr).split())


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """The folder of an inventory, with CAs."""
    settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(tmp_path / "prod/pki")), settings).carry_out()
    return tmp_path / "prod"


@pytest.mark.long
def test_second_cluster_is_refused_and_the_first_one_can_move(folder: Path, tmp_path: Path) -> None:
    code, output = run(folder / "hosts.yml", AUTHORITIES, KUBECONFIG)
    assert code == 0, output
    shutil.copytree(folder, tmp_path / "copy")
    for second in (folder / "staging.yml", tmp_path / "copy/hosts.yml"):
        code, output = run(second, AUTHORITIES, KUBECONFIG, network="198.51.100")
        assert code != 0
        assert "belong to the cluster kubernetes" in output
        assert "198.51.100" not in (second.parent / "admin.kubeconfig").read_text(encoding="utf-8")
    for inventory, restores in ((folder / "hosts.yml", False), (tmp_path / "copy/hosts.yml", True)):
        code, output = run(inventory, {**AUTHORITIES, "vars": {"__pki_restores": restores}}, network="198.51.100")
        assert code == 0, output


@pytest.mark.parametrize(
    "task", [AUTHORITIES, {**role("reset", "preflight"), "vars": {"reset_confirmed": True}}], ids=["site", "reset"]
)
def test_denial_of_a_master_returns_to_the_record(folder: Path, task: dict[str, Any]) -> None:
    code, output = run(folder / "hosts.yml", refusing("w9"), task)
    assert code == 0, output
    assert (folder / "expelled_hosts.txt").read_text(encoding="utf-8").startswith("w9 expelled at 2026-11-21")


@pytest.mark.long
def test_expelled_host_in_an_inventory_without_the_record_is_refused(folder: Path) -> None:
    code, output = run(folder / "hosts.yml", refusing("w1"), AUTHORITIES)
    assert code != 0
    assert "The masters ban hosts of the inventory" in output
    assert not (folder / "expelled_hosts.txt").exists()


@pytest.mark.long
def test_kubeconfig_follows_a_virtual_address_that_is_added_and_removed(folder: Path) -> None:
    (folder / "masters.ini").write_text(
        "[masters]\nm2 ansible_host=192.0.2.12\nm3 ansible_host=192.0.2.13\n", encoding="utf-8"
    )
    servers = []
    for options in ([], ["-e", "cluster_api_virtual_address=192.0.2.10"], []):
        code, output = run(
            folder / "hosts.yml", AUTHORITIES, KUBECONFIG, options=["-i", str(folder / "masters.ini"), *options]
        )
        assert code == 0, output
        servers.append(yaml.safe_load((folder / "admin.kubeconfig").read_bytes())["clusters"][0]["cluster"]["server"])
    assert servers == ["https://192.0.2.1:6443", "https://192.0.2.10:6443", "https://192.0.2.1:6443"]
