"""The playbook kubeconfig. The first master is down, and a fake action replaces the requests to the API."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply

ROOT = Path(__file__).resolve().parents[3]

FAKE_ACTION = """
import json
import os
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with open(os.environ["CALLS"], "w") as calls:
            json.dump({"host": self._task.delegate_to, "server": self._task.args["server"]}, calls)
        return {"changed": True}
"""


class ControlNode:
    """A copy of the collection with a fake action, and an inventory."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._calls = folder / "calls.json"
        self.inventory = folder / "inventory"
        collection = folder / "ansible_collections/quorate/kubernetes"
        actions = collection / "plugins/action"
        actions.mkdir(parents=True)
        for source, target, skipped in (
            (ROOT, collection, "plugins"),
            (ROOT / "plugins", collection / "plugins", "action"),
        ):
            _link(source, target, skip=skipped)
        _link(ROOT / "plugins/action", actions, skip="user_binding.py")
        (actions / "user_binding.py").write_text(FAKE_ACTION, encoding="utf-8")
        no_connection = folder / "ssh"
        no_connection.write_text("#!/bin/sh\nexit 255\n", encoding="utf-8")
        no_connection.chmod(0o755)
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        masters = {f"m{number}": {**local, "ansible_host": f"192.0.2.{number}"} for number in (1, 2, 3)}
        masters["m1"] |= {"ansible_connection": "ssh", "ansible_ssh_executable": str(no_connection)}
        self.inventory.mkdir()
        (self.inventory / "hosts.yml").write_text(
            yaml.safe_dump({"masters": {"hosts": masters}, "workers": {"hosts": dict.fromkeys(masters)}}),
            encoding="utf-8",
        )
        settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
        _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(self.inventory / "pki")), settings).carry_out()

    def run(self, **variables: str) -> tuple[int, str]:
        command = [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-i",
            str(self.inventory / "hosts.yml"),
            "-e",
            json.dumps(variables),
        ]
        settings = {
            "COLLECTIONS_PATH": str(self._folder),
            "HOST_PATTERN_MISMATCH": "error",
            "INJECT_FACT_VARS": "false",
            "NOCOLOR": "1",
        }
        environment = {
            **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
            **{f"ANSIBLE_{name}": value for name, value in settings.items()},
            "CALLS": str(self._calls),
        }
        completed = subprocess.run(
            [*command, "quorate.kubernetes.kubeconfig"],
            env=environment,
            cwd=self._folder,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        return completed.returncode, " ".join((completed.stdout + completed.stderr).split())

    def call(self) -> Any:
        """The host and the server of the request to the API. None if there was none."""
        return json.loads(self._calls.read_text(encoding="utf-8")) if self._calls.exists() else None


def _link(source: Path, folder: Path, *, skip: str) -> None:
    for entry in source.iterdir():
        if entry.name != skip and not entry.name.startswith((".", "__")):
            (folder / entry.name).symlink_to(entry)


@pytest.fixture
def node(tmp_path: Path) -> ControlNode:
    return ControlNode(tmp_path)


def test_any_reachable_master_gives_the_user_rights(node: ControlNode) -> None:
    code, output = node.run(pki_user="anna", pki_user_namespace="shop")
    assert code == 0, output
    assert node.call() == {"host": "m2", "server": "https://127.0.0.1:7443"}
    assert "anna.kubeconfig is valid until 20" in output


@pytest.mark.parametrize(
    "variables",
    [
        pytest.param({"pki_user": "admin"}, id="administrator"),
        pytest.param({"pki_user": "break-glass"}, id="emergencies"),
        pytest.param(
            {"pki_user": "ops", "pki_admin_kubeconfig": "/srv/ops.kubeconfig"}, id="file of the administrator"
        ),
    ],
)
@pytest.mark.long
def test_reserved_name_is_refused(node: ControlNode, variables: dict[str, str]) -> None:
    code, output = node.run(**variables, pki_user_namespace="")
    assert code != 0
    assert f"Nothing was written, because the name {variables['pki_user']} is reserved" in output
    assert list(node.inventory.glob("*.kubeconfig")) == []
