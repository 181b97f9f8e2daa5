"""What the collection assumes of rclone, with the rclone on PATH and servers on loopback."""

from __future__ import annotations

import os
import re
import runpy
import shutil
import subprocess
import sys

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import (
    _expressions,
    _reader,
    _value_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _options, _rclone, _remote_state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import (
    BackupStorage,
    StorageError,
)
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until
from tests.manual.bucket import read_team_policy
from tests.manual.pages import ROOT
from tests.s3_server import create_key, s3_server

PASSWORD = "correct-horse-battery-staple"  # it could be Base64, as an obscured one is
S3 = {
    "type": "s3",
    "provider": "Other",
    "endpoint": "http://127.0.0.1:1",
    "access_key_id": "a",
    "secret_access_key": PASSWORD,
}
SFTP = {"type": "sftp", "host": "127.0.0.1", "known_hosts_file": "none"}


@pytest.fixture(autouse=True)
def config(tmp_path, monkeypatch):
    """The rclone.conf of a user who has no other settings and no credentials."""
    for name in [name for name in os.environ if name.startswith(("RCLONE_", "AWS_", "XDG_", "SSH_"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("RCLONE_CONFIG", str(tmp_path / "rclone.conf"))
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    return tmp_path / "rclone.conf"


def without(settings, *names):
    return {name: value for name, value in settings.items() if name not in names}


def rclone(*words):
    return subprocess.run(["rclone", *words], capture_output=True, text=True, check=True).stdout.removesuffix("\n")


def assert_works(remote):
    assert remote.validate() == ([], [])
    remote.write("state/one", b"content")
    assert (remote.list_files(), remote.read("state/one")) == (["state/one"], b"content")
    remote.delete("state/one")


def test_huge_file_among_the_archives_is_not_read(tmp_path):
    storage = BackupStorage(str(tmp_path))
    storage.write("state/small", b"content")
    with (tmp_path / "state/huge").open("wb") as file:
        file.truncate(1 << 40)
    assert storage.read_directory("state") == {"state/small": b"content"}
    with pytest.raises(StorageError, match=r"state/huge in .* is larger than 64 MiB"):
        storage.read("state/huge")


def test_listing_ends_at_its_limit(tmp_path, monkeypatch):
    storage = BackupStorage(str(tmp_path))
    for number in range(2000):
        (tmp_path / f"{number:0200}").touch()
    assert len(storage.list_files()) == 2000
    monkeypatch.setattr(_rclone, "MAX_OUTPUT_BYTES", 1000)
    with pytest.raises(StorageError, match="listing of the backup storage is larger"):
        storage.list_files()


@pytest.mark.parametrize(
    ("path", "settings", "message"),
    [
        ("b/p", without(S3, "type"), "type is missing"),
        ("b/p", {**S3, "type": None}, "type is missing"),
        ("b/p", {**S3, "type": "S3"}, "Write s3"),
        ("b/p", {**S3, "type": "minio"}, "Write s3"),
        (
            "b/p",
            {**without(S3, "access_key_id"), "access_key": "a"},
            "access_key is not an option.*Rename it to access_key_id",
        ),
        ("b/p", {**without(S3, "secret_access_key"), "secretKey": PASSWORD}, "Rename it to secret_access_key"),
        (
            "b/p",
            {**without(S3, "secret_access_key"), "AWS_SECRET_ACCESS_KEY": PASSWORD},
            "Rename it to secret_access_key",
        ),
        ("b/p", {**without(S3, "endpoint"), "endpoint_url": S3["endpoint"]}, "Rename it to endpoint"),
        ("b/p", {**S3, "regoin": "a"}, "Rename it to region"),
        ("production", {**S3, "bucket": "backups"}, "Make it part of cluster_remote"),
        ("b/p", without(S3, "endpoint"), "to Amazon"),
        ("b/p", {**without(S3, "provider"), "endpoint": None}, "to Amazon"),
        ("b/p", {**S3, "region": "a\0"}, "null character"),
        ("s3://b/p", S3, "without s3://"),
        ("https://127.0.0.1/b/p", S3, "without https://"),
        ("b/p\n", S3, "line break"),
        (f"sftp://anna:{PASSWORD}@127.0.0.1/p", {}, "has a key or a password"),
        (f":sftp,host=127.0.0.1,pass={PASSWORD}:/p", {}, "has a key or a password"),
        ("/p", {**SFTP, "password": PASSWORD}, "Rename it to pass"),
        ("/p", {**SFTP, "host": ""}, "host is missing"),
        ("/p", {**without(SFTP, "known_hosts_file"), "known_hosts": "file"}, "Rename it to known_hosts_file"),
    ],
)
def test_mistake_is_named_before_any_request(path, settings, message):
    (problem,), _warnings = BackupStorage(path, settings).validate()
    assert re.search(message, f"{problem.what}. {problem.remedy}")
    assert PASSWORD not in repr(problem)


@pytest.mark.parametrize(
    ("path", "settings", "warning"),
    [
        ("b/p", {**S3, "region": None, "force_path_style": "", "Storage-Class": "STANDARD"}, None),
        ("b/p", {"type": "s3", "env_auth": True}, None),
        ("b/p", {"type": "google cloud storage"}, None),
        (":sftp,host=127.0.0.1,key_file=/key:/p", {}, None),
        ("b/p", {**S3, "option_of_a_later_version": 1}, "ignores option_of_a_later_version"),
        ("b/p", {**S3, "bucket": "b"}, "ignores bucket"),
        ("/p", without(SFTP, "known_hosts_file"), None),
    ],
)
def test_settings_that_work_are_not_refused(path, settings, warning):
    problems, warnings = BackupStorage(path, settings).validate()
    assert (problems, [warning in one for one in warnings]) == ([], [True] if warning else [])


def fetch(folder, **variables):
    values = {"m1": {"pki_archive_passphrase": PASSWORD, **variables}}
    defaults = {
        name: _expressions.load_declared_variables().get_default(name)
        for name in _expressions.load_declared_variables().specs
    }
    settings = _value_checks.InventorySettings(values, values, _expressions.load_declared_variables())
    return _remote_state.fetch(
        _reader.ParsedInventory(Inventory({"masters": ["m1"]}, values, {}, defaults), settings, {}, {}, [], [], []),
        directory=str(folder),
    )


def test_settings_without_a_remote_are_named(tmp_path):
    assert fetch(tmp_path, cluster_remote_settings=S3) == ({}, [_remote_state.UNUSED], [])
    assert fetch(tmp_path, cluster_remote="") == ({}, [], [])


def test_url_without_settings_is_taken_for_a_named_remote(tmp_path):
    _remote, _warnings, (problem,) = fetch(tmp_path, cluster_remote="s3://bucket/production")
    assert "set cluster_remote_settings" in problem.what


def test_old_rclone_is_refused_although_it_can_read(tmp_path, monkeypatch):
    (program := tmp_path / "rclone").write_text(
        f'#!/bin/sh\n[ "$1" != version ] && exec {shutil.which("rclone")} "$@"\necho rclone v1.53.3-DEV\n'
    )
    program.chmod(0o700)
    monkeypatch.setenv("PATH", str(tmp_path))
    _remote, _warnings, (problem,) = fetch(tmp_path, cluster_remote=str(tmp_path))
    assert "needs rclone 1.57 or later, but the control node has 1.53" in problem.what


def test_flags_of_the_user_change_nothing(tmp_path, monkeypatch):
    (store := tmp_path / "store").mkdir()
    flags = {
        "PROGRESS": "true",
        "VERBOSE": "2",
        "DRY_RUN": "true",
        "INTERACTIVE": "true",
        "EXCLUDE": "*",
        "MIN_AGE": "1d",
        "HEAD": "1",
    }
    for name, value in {
        **flags,
        "FORMAT": "sp",
        "LOG_FILE": str(store / "log"),
        "BASE64": "true",
        "LOG_LEVEL": "nonsense",
    }.items():
        monkeypatch.setenv(f"RCLONE_{name}", value)
    _rclone.list_backends.cache_clear()
    assert_works(BackupStorage(str(store)))


def test_remotes_of_the_user_are_found(tmp_path, config, monkeypatch):
    (store := tmp_path / "store").mkdir()
    config.write_text(f"[file]\ntype = alias\nremote = {store}\n")
    monkeypatch.setenv("RCLONE_CONFIG_VARIABLE_TYPE", "alias")
    monkeypatch.setenv("RCLONE_ALIAS_REMOTE", str(store))
    (store / "one").touch()
    assert BackupStorage("variable:").list_files() == ["one"]
    monkeypatch.delenv("RCLONE_ALIAS_REMOTE")
    assert (
        BackupStorage("file:").list_files()
        == BackupStorage("", {"type": "alias", "remote": "file:"}).list_files()
        == ["one"]
    )


@pytest.mark.parametrize("password", ["a", "pass wörd", PASSWORD, "0123456789abcdef0123456789abcdef", "x" * 22])
def test_password_is_obscured_once(password):
    assert rclone("reveal", "--", _options.obscure(password)) == password
    assert _options.obscure(obscured := rclone("obscure", password)) == obscured


@pytest.fixture(scope="module")
def sftp(tmp_path_factory):
    """The settings for a server with two host keys. The known hosts have only that which ssh would have chosen."""
    folder, port = tmp_path_factory.mktemp("sftp"), free_port()
    (folder / "store").mkdir()
    for kind in ("ecdsa", "ed25519"):
        subprocess.run(["ssh-keygen", "-q", "-N", "", "-t", kind, "-f", folder / kind], check=True)
    lines = [f"[127.0.0.1]:{port} {(folder / f'{kind}.pub').read_text()}" for kind in ("ed25519", "ecdsa")]
    (folder / "one").write_text(lines[0])
    (folder / "all").write_text("".join(lines))
    options = [
        f"--addr=127.0.0.1:{port}",
        f"--key={folder}/ecdsa",
        f"--key={folder}/ed25519",
        f"--authorized-keys={folder}/ed25519.pub",
    ]
    variables = {"RCLONE_CONFIG": os.devnull, "RCLONE_USER": "anna", "RCLONE_PASS": PASSWORD, "HOME": str(folder)}
    with subprocess.Popen(
        [shutil.which("rclone"), "serve", "sftp", "--quiet", *options, folder / "store"], env=variables
    ) as server:
        try:
            wait_until("the SFTP server", lambda: is_listening(port), within=60)
            yield (
                folder,
                {
                    **SFTP,
                    "port": port,
                    "user": "anna",
                    "pass": f"{PASSWORD}\n",
                    "known_hosts_file": str(folder / "all"),
                },
            )
        finally:
            server.kill()


def test_sftp_takes_a_plain_password_and_writes_no_configuration(sftp, config):
    folder, settings = sftp
    assert_works(BackupStorage("/", settings))
    assert (
        BackupStorage("/", {**without(settings, "pass"), "key_pem": (folder / "ed25519").read_text()}).list_files()
        == []
    )
    assert not config.exists()
    options = {**settings, "pass": rclone("obscure", PASSWORD)}
    config.write_text(text := "[backups]\n" + "".join(f"{name} = {value}\n" for name, value in options.items()))
    assert_works(BackupStorage("backups:/"))
    assert config.read_text() == text


def test_sftp_with_one_known_host_key(sftp, tmp_path):
    folder, settings = sftp
    remote = BackupStorage("/", {**settings, "known_hosts_file": str(folder / "one")})
    if "host_key_algorithms" in _options.find_backend(settings, _rclone.list_backends()).options:
        assert remote.list_files() == []
    else:
        with pytest.raises(StorageError, match="need all types there"):
            remote.list_files()
    subprocess.run(["ssh-keygen", "-q", "-N", "", "-t", "ed25519", "-f", tmp_path / "former"], check=True)
    (tmp_path / "outdated").write_text(f"[127.0.0.1]:{settings['port']} {(tmp_path / 'former.pub').read_text()}")
    with pytest.raises(StorageError, match="key mismatch"):
        BackupStorage("/", {**settings, "known_hosts_file": str(tmp_path / "outdated")}).list_files()


@pytest.mark.usefixtures("each_rclone")
@pytest.mark.parametrize("source", ["settings", "rclone.conf", "wrapped", "variables", "connection string"])
def test_sftp_server_with_an_unknown_host_key_is_refused(sftp, config, tmp_path, monkeypatch, source):
    folder, settings = sftp
    options = {"host": "127.0.0.1", "port": settings["port"], "user": "anna", "key_file": folder / "ed25519"}
    remotes = {
        "settings": BackupStorage("/", without(settings, "known_hosts_file")),
        "rclone.conf": BackupStorage("my-backups:/"),
        "wrapped": BackupStorage("", {"type": "alias", "remote": "my-backups:/"}),
        "variables": BackupStorage("mine:/"),
        "connection string": BackupStorage(
            ":sftp," + ",".join(f"{name}={value}" for name, value in options.items()) + ":/"
        ),
    }
    config.write_text("[my-backups]\ntype = sftp\n" + "".join(f"{name} = {value}\n" for name, value in options.items()))
    for name, value in {"type": "sftp", **options}.items():
        monkeypatch.setenv(f"RCLONE_CONFIG_MINE_{name.upper()}", str(value))
    monkeypatch.setenv("HOME", str(tmp_path))
    with pytest.raises(StorageError, match="Add the host keys"):
        remotes[source].list_files()
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh/known_hosts").touch()
    with pytest.raises(StorageError, match="key is unknown"):
        remotes[source].list_files()
    shutil.copy(folder / "all", tmp_path / ".ssh/known_hosts")
    assert remotes[source].list_files() == []


@pytest.mark.usefixtures("each_rclone")
def test_member_refuses_an_unknown_sftp_server(sftp):
    _folder, settings = sftp

    def list_as_member(member_settings):
        environment = {
            "PATH": os.environ["PATH"],
            **_rclone.build_host_environment(_options.normalize(member_settings)),
        }
        return _rclone.run(["lsf", "--low-level-retries=1", "quorate:/"], environment=environment)

    refused = list_as_member(without(settings, "known_hosts_file"))
    assert re.search(rb"known_hosts|key is unknown", refused.stderr)
    assert (refused.returncode != 0, list_as_member(settings).returncode) == (True, 0)


@pytest.mark.usefixtures("each_rclone")
def test_member_that_knows_one_host_key(sftp, monkeypatch):
    folder, settings = sftp
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    script = runpy.run_path(str(ROOT / "roles/etcd/files/upload_snapshot.py"))
    environment = _rclone.build_host_environment(
        _options.normalize({**settings, "known_hosts_file": str(folder / "one")})
    )
    config = {"environment": environment, "destination": "quorate:/", "secrets": []}
    if "host_key_algorithms" in _options.find_backend(settings, _rclone.list_backends()).options:
        assert script["connect"](config)[1] == {}
    else:
        with pytest.raises(script["UploadError"], match="key mismatch"):
            script["connect"](config)


@pytest.mark.parametrize("is_known", [True, False])
def test_host_keys_replace_the_known_hosts_only_if_rclone_knows_them(is_known, monkeypatch):
    monkeypatch.setattr(_rclone, "_knows_host_keys", lambda: is_known)
    environment = _rclone.build_environment("/", {"type": "sftp", "host": "127.0.0.1", "host_keys": "ssh-ed25519 AAAA"})
    assert ("RCLONE_CONFIG_QUORATE_KNOWN_HOSTS_FILE" in environment) != is_known


@pytest.mark.long
def test_key_that_may_only_use_its_folder(tmp_path, monkeypatch):
    with s3_server(tmp_path) as server:
        key = create_key(server, read_team_policy())
        with pytest.raises(StorageError, match="AccessDenied"):
            BackupStorage("backups/production", {**server, **key, "no_check_bucket": False}).write("state/one", b"")
        from_vault = {name: f"{value}\n" for name, value in key.items()}
        assert_works(
            BackupStorage("backups/production", {**server, **from_vault, "region": None, "force_path_style": None})
        )
        # The environment gives what the inventory leaves open, and nothing else.
        for name, value in {**key, "endpoint": "http://127.0.0.1:1", "version_at": "2020-01-01"}.items():
            monkeypatch.setenv(f"RCLONE_S3_{name.upper()}", value)
        assert_works(BackupStorage("backups/production", without(server, *key)))
