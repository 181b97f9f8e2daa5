"""The step drill with a Secret that a real API server has encrypted, real etcd, and rclone."""

from __future__ import annotations

import base64
import dataclasses
import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _objects,
    _secretbox,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _state

from . import harness

PASSPHRASE, PASSWORD = "passphrase of the archive", "password-of-the-shop"
LARGE = os.urandom(900_000)
NAME = "20261121T120000Z"


@dataclasses.dataclass
class Backup:
    """A control node with one backup. This machine is also the member."""

    folder: Path
    key: dict[str, str]
    objects: int

    def drill(self, *options: str, remote: Path | None = None) -> dict[str, Any]:
        """The result of the action, with all that Ansible has printed as output."""
        client = self.folder / "client"
        etcd = {
            "ca": client / "kubernetes/ca.crt",
            "certificate": client / "operator.crt",
            "key": client / "operator.key",
        }
        etcd |= {
            "directory": self.folder / "drill",
            **{name: harness.program("etcd", name) for name in ("etcdctl", "etcdutl")},
        }
        arguments = dict.fromkeys(("archive_directory", "snapshot_directory"), self.folder / "snapshots")
        task = {
            **arguments,
            "archive_passphrase": "{{ passphrase }}",
            "pki_directory": self.folder / "pki",
            "etcd": etcd,
        }
        variables = {
            "cluster_topology": {
                "directory": self.folder,
                "remote": {"path": remote} if remote else {},
                "network": {"pods": ["10.244.0.0/16"], "services": ["10.96.0.0/16"]},
                "pools": {},
            },
            "passphrase": PASSPHRASE,
        }
        play = {
            "hosts": "localhost",
            "gather_facts": False,
            "vars": variables,
            "tasks": [{"quorate.kubernetes.step": {"run": "_operations/_drill/_drill_step.py", **task}}],
        }
        (playbook := self.folder / "play.json").write_text(json.dumps([play], default=str))
        environment = {
            **os.environ,
            "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg"),
            "ANSIBLE_CALLBACK_PLUGINS": str(harness.ROOT / "tests/callbacks"),
            "RECORD_RESULTS": str(record := self.folder / "outcome.json"),
        }
        record.unlink(missing_ok=True)
        command = ["ansible-playbook", "--diff", "-vvv", *options, str(playbook)]
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=300)
        output = done.stdout + done.stderr
        assert [
            one
            for one in (PASSPHRASE, PASSWORD, base64.b64encode(PASSWORD.encode()).decode(), self.key["secret"])
            if one in output
        ] == []
        assert not (self.folder / "drill").exists()
        assert record.exists(), output
        return {**json.loads(record.read_text()), "output": output, "code": done.returncode}


@pytest.fixture(scope="module")
def saved(tmp_path_factory: pytest.TempPathFactory) -> Backup:
    folder, running = tmp_path_factory.mktemp("control"), tmp_path_factory.mktemp("api")
    store = _authority.AuthorityStore(str(folder / "pki"))
    _authority_apply.AuthorityMaker(store, _authority_apply.AuthoritySettings("", 365, "ecdsa-p256")).carry_out()
    harness.Authority(folder / "client").issue("operator", common_name="root")
    resources = [{"resources": ["secrets"], "providers": [{"secretbox": {"keys": store.read_encryption_keys()}}]}]
    configuration = {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "EncryptionConfiguration",
        "resources": resources,
    }
    (running / "encryption.json").write_text(json.dumps(configuration))
    (folder / "snapshots").mkdir()
    with harness.start_cluster(
        running, api_flags=[f"--encryption-provider-config={running}/encryption.json"]
    ) as cluster:
        cluster.kubectl("create", "secret", "generic", "database", f"--from-literal=password={PASSWORD}")
        (running / "large").write_bytes(LARGE)
        cluster.kubectl("create", "secret", "generic", "large", f"--from-file=data={running}/large")
        [endpoint] = set(re.findall(r'"advertise-client-urls":\["([^"]+)"', (running / "etcd.log").read_text()))
        etcdctl = [str(harness.program("etcd", "etcdctl")), f"--endpoints={endpoint}"]
        # So that the snapshot is sent in two parts.
        for number in range(33):
            subprocess.run(
                [*etcdctl, "put", f"/large/{number}"], input=b"x" * (1 << 20), capture_output=True, check=True
            )
        subprocess.run([*etcdctl, "snapshot", "save", folder / f"snapshots/{NAME}.db"], capture_output=True, check=True)
        status = [
            harness.program("etcd", "etcdutl"),
            "snapshot",
            "status",
            folder / f"snapshots/{NAME}.db",
            "--write-out=json",
        ]
        revision = json.loads(subprocess.run(status, capture_output=True, check=True).stdout)["revision"]
        count = [*etcdctl, "get", "/registry/", "--prefix", "--limit=1", f"--rev={revision}", "--write-out=json"]
        objects = json.loads(subprocess.run(count, capture_output=True, check=True).stdout)["count"]
    (folder / f"snapshots/{NAME}.pki.vault").write_bytes(
        _archive.create_archive(_archive.read_directory(store.directory), PASSPHRASE)
    )
    return Backup(folder, store.read_encryption_keys()[0], objects)


@pytest.fixture
def backup(saved: Backup, tmp_path: Path) -> Backup:
    return dataclasses.replace(saved, folder=shutil.copytree(saved.folder, tmp_path / "control"))


def test_local_backup_passes_only_with_its_archive(backup: Backup) -> None:
    assert "no drill has passed" in backup.drill("--check")["statement"][0]
    result = backup.drill()
    assert (result["code"], result["changed"], result.get("objects")) == (0, False, backup.objects), result["output"]
    archive = backup.folder / f"snapshots/{NAME}.pki.vault"
    assert f"The key {backup.key['name']} from {archive} decrypts a Secret." in result["statement"]
    archive.unlink()
    assert "Set pki_archive_passphrase" in backup.drill()["msg"]


def test_with_a_remote_only_its_files_count(backup: Backup, tmp_path: Path) -> None:
    (remote := tmp_path / "remote").mkdir()
    _state.State(
        backup.folder,
        backup.folder / "pki",
        _client.BackupStorage(str(remote)),
        PASSPHRASE,
        {"name": "a", "masters": ["m1"]},
    ).send()
    (remote / "snapshots").mkdir()
    whole = (backup.folder / f"snapshots/{NAME}.db").read_bytes()
    (remote / f"snapshots/{NAME}.db").write_bytes(whole[:-1] + bytes([whole[-1] ^ 1]))
    assert f"from {remote} has failed. {NAME}.db is damaged" in backup.drill(remote=remote)["msg"]
    (remote / f"snapshots/{NAME}.db").write_bytes(whole)
    shutil.rmtree(backup.folder / "snapshots")
    result = backup.drill(remote=remote)
    assert (result["code"], result.get("source")) == (0, str(remote)), result["output"]
    assert f"in {remote} decrypts a Secret" in " ".join(result["statement"])
    assert not (backup.folder / "snapshots").exists()


def test_cipher_is_that_of_the_api_server(saved: Backup) -> None:
    key = _encryption.EncryptionKey.from_entry(saved.key)
    data = {}
    for value in _snapshot.read_values(saved.folder / f"snapshots/{NAME}.db"):
        if value.resource == "secrets":
            plain = _encryption.decrypt(value.content, key)
            assert plain
            assert not _objects.is_damaged_secret(plain)
            data.update(_objects.parse_data(plain))
            stored = value.content.partition(f":{key.name}:".encode())[2]
            nonce = stored[: _secretbox.NONCE_BYTES]
            assert nonce + _secretbox.seal(plain, key=key.secret, nonce=nonce) == stored
    assert data == {"password": PASSWORD.encode(), "data": LARGE}
