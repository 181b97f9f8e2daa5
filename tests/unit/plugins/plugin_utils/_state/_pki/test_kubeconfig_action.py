"""The action plugin kubeconfig: when it writes the file, and with which content."""

from __future__ import annotations

import base64
import subprocess
import time
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.action import kubeconfig
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _plan,
    _rotation,
)

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")


class ControlNode:
    """A directory with CAs and a kubeconfig."""

    def __init__(self, folder: Path) -> None:
        self.path = folder / "anna.kubeconfig"
        self.pki = folder / "pki"
        _authority_apply.AuthorityMaker(self.store, SETTINGS).carry_out()

    @property
    def store(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(str(self.pki))

    def run(self, *, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        given = {
            "path": str(self.path),
            "server": "https://192.0.2.1:6443",
            "common_name": "anna",
            "pki_directory": str(self.pki),
        }
        task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False, args={**given, **arguments})
        return dict(kubeconfig.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None).run(None, {}))

    def trusted(self) -> str:
        """The CA bundle in the file."""
        cluster = yaml.safe_load(self.path.read_bytes())["clusters"][0]["cluster"]
        return base64.b64decode(cluster["certificate-authority-data"]).decode()


@pytest.fixture
def node(tmp_path: Path) -> ControlNode:
    return ControlNode(tmp_path)


def day_in(days: float) -> str:
    return _plan.format_date(time.time() + days * _plan.DAY)


def test_result_says_when_the_certificate_expires(node: ControlNode) -> None:
    assert node.run(days=90, check_mode=True)["not_after"] == ""
    assert not node.path.exists()
    assert node.run(days=90)["not_after"] == day_in(90)
    # The certificate is not replaced for a longer validity.
    again = node.run(days=100)
    assert (again["changed"], again["not_after"]) == (False, day_in(90))


def read_namespaces(node):
    return [entry["context"].get("namespace") for entry in yaml.safe_load(node.path.read_bytes())["contexts"]]


def test_contexts_keep_their_namespace_until_the_file_is_replaced(node):
    others = {"m2": "https://192.0.2.2:6443"}
    node.run(namespace="shop", other_servers=others, days=30)
    assert read_namespaces(node) == ["shop", "shop"]
    assert node.run(namespace="books", other_servers=others, days=30)["changed"] is False
    with mock.patch.object(time, "time", return_value=time.time() + 29 * _plan.DAY):
        assert node.run(renew_only=True)["changed"] is True
    assert read_namespaces(node) == ["shop", "shop"]
    node.path.unlink()
    node.run()
    assert read_namespaces(node) == [None]


def test_shorter_validity_replaces_the_file(node: ControlNode) -> None:
    node.run(days=90)
    result = node.run(days=7)
    assert result["plan"] == [
        f"write {node.path}: its certificate would be valid until {day_in(90)}, but 7 days are wanted"
    ]
    assert result["not_after"] == day_in(7)
    assert node.run(days=7)["changed"] is False


def test_file_written_again_has_the_cas_of_the_present_stage(node: ControlNode) -> None:
    node.run()
    old = node.trusted()
    rotation = _rotation.Rotation(node.store, SETTINGS)
    bundles = {}
    for stage in _rotation.STAGES:
        rotation.carry_out(["kubernetes"], stage)
        assert node.run()["changed"]
        bundles[stage] = node.trusted()
        assert bundles[stage] == node.store.read_trusted("kubernetes")
    assert [old in bundles[stage] for stage in _rotation.STAGES] == [True, True, False]


def test_renewal_only_ignores_other_changes(node: ControlNode, monkeypatch: pytest.MonkeyPatch) -> None:
    assert node.run(renew_only=True)["changed"] is False
    assert not node.path.exists()
    node.run(days=365)
    before = yaml.safe_load(node.path.read_bytes())
    changes: dict[str, Any] = {
        "server": "https://192.0.2.9:6443",
        "organizations": ["other"],
        "days": 30,
        "renew_only": True,
    }
    assert node.run(**changes)["changed"] is False
    later = time.time() + 310 * _plan.DAY
    monkeypatch.setattr(time, "time", lambda: later)
    assert node.run(**changes)["plan"][0].startswith(f"write {node.path}: its certificate expires on ")
    after = yaml.safe_load(node.path.read_bytes())
    assert before.pop("users") != after.pop("users")
    assert after == before


def test_renewal_only_keeps_the_user_of_the_certificate(node: ControlNode) -> None:
    node.run(days=1)
    node.path.write_text(node.path.read_text(encoding="utf-8").replace("anna", "ben"), encoding="utf-8")
    with mock.patch.object(time, "time", return_value=time.time() + _plan.DAY / 3):
        assert not node.run(renew_only=True)["changed"]
    with mock.patch.object(time, "time", return_value=time.time() + _plan.DAY):
        assert node.run(renew_only=True)["changed"]
    assert yaml.safe_load(node.path.read_bytes())["users"][0]["name"] == "anna"


def test_kubeconfig_of_another_cluster_is_kept(node: ControlNode, tmp_path: Path) -> None:
    node.run()
    assert "warnings" not in node.run(server="https://192.0.2.2:6443"), "the same CA with another server"
    first = node.path.read_bytes()
    other = ControlNode(tmp_path / "staging")
    [warning] = other.run(path=str(node.path), server="https://198.51.100.1:6443")["warnings"]
    [backup] = tmp_path.glob("anna.kubeconfig.backup-*.bak")
    assert "another cluster, at https://192.0.2.2:6443" in warning
    assert (backup.read_bytes(), backup.stat().st_mode & 0o777) == (first, 0o600)


def test_existing_file_keeps_the_inner_address_of_its_master(node: ControlNode) -> None:
    inner, outer = "https://10.0.0.1:6443", "https://203.0.113.1:6443"
    node.run(server=inner, other_servers={"m1": inner})
    assert not node.run(server=outer, other_servers={"m1": inner}, keep_server=True)["changed"]
    node.path.unlink()
    node.run(server=outer, other_servers={"m1": inner}, keep_server=True)
    assert yaml.safe_load(node.path.read_bytes())["clusters"][0]["cluster"]["server"] == outer


def test_git_ignores_the_copies_of_the_key(tmp_path: Path) -> None:
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    node = ControlNode(tmp_path)

    def is_ignored_after_run(*, check_mode: bool) -> bool:
        node.run(check_mode=check_mode, key_copies=[str(tmp_path / "client.key")])
        return subprocess.run(["git", "check-ignore", "client.key"], cwd=tmp_path, check=False).returncode == 0

    assert (is_ignored_after_run(check_mode=True), is_ignored_after_run(check_mode=False)) == (False, True)
