"""A copy of pki_directory from before or during a rotation is refused. The directory of the rotation itself never is."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _authority_apply,
    _host_files,
    _outdated_keys,
    _rotation,
)

from .hosts import SETTINGS, Hosts


def masters(hosts: Hosts) -> dict[str, Any]:
    return {name: hosts.observations[name] for name in ("m1", "m2", "m3")}


@pytest.mark.parametrize(
    ("name", "copied_before", "words"),
    [
        ("service_account", "add", "another key signs tokens"),
        ("service_account", "use", "another key signs tokens"),
        ("service_account", "drop", "the rotation of service_account is finished"),
        ("encryption", "add", "another key encrypts Secrets"),
        ("encryption", "use", "another key encrypts Secrets"),
        ("kubernetes", "use", "the rotation of kubernetes is finished"),
        ("etcd", "use", "the rotation of etcd is finished"),
        ("kubernetes", "drop", "the rotation of kubernetes is finished"),
        ("etcd", "drop", "the rotation of etcd is finished"),
    ],
)
def test_outdated_copy_is_refused(tmp_path: Path, name: str, copied_before: str, words: str) -> None:
    hosts = Hosts(tmp_path / "pki")
    for stage in _rotation.STAGES:
        if stage == copied_before:
            shutil.copytree(hosts.directory, tmp_path / "copy")
        _rotation.Rotation(hosts.store(), SETTINGS).carry_out([name], stage)
        _outdated_keys.refuse(hosts.store(), masters(hosts))
        hosts.apply()
        _outdated_keys.refuse(hosts.store(), masters(hosts))
    with pytest.raises(_authority.AuthorityError, match=f"older than the cluster: on m1, m2, m3, {words}"):
        _outdated_keys.refuse(_authority.AuthorityStore(str(tmp_path / "copy")), masters(hosts))


@pytest.mark.parametrize(
    ("observed", "paths"),
    [
        pytest.param(["m1"], [_host_files.SIGNING_KEY], id="a damaged file on the only master"),
        pytest.param(["m1", "m2"], [_host_files.SIGNING_KEY, _host_files.CONTROLLER_SIGNING_KEY], id="a master from an old disk image"),
    ],
)
def test_single_master_with_other_keys_is_left_to_the_run(tmp_path: Path, observed: list[str], paths: list[str]) -> None:
    hosts = Hosts(tmp_path / "pki")
    for path in paths:
        hosts.observations["m1"]["files"][path]["digest"] = "other"
    _outdated_keys.refuse(hosts.store(), {name: hosts.observations[name] for name in observed})


@pytest.mark.parametrize("name", ["kubernetes", "service_account", "encryption"])
def test_rotation_that_is_killed_at_any_write_is_not_refused(tmp_path: Path, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    hosts = Hosts(tmp_path / "pki")
    write = _authority_apply.AuthorityMaker.write

    def write_and_check(maker: _authority_apply.AuthorityMaker, file: str, content: bytes) -> None:
        write(maker, file, content)
        _outdated_keys.refuse(hosts.store(), masters(hosts))

    monkeypatch.setattr(_authority_apply.AuthorityMaker, "write", write_and_check)
    for stage in _rotation.STAGES * 2:
        rotation = _rotation.Rotation(hosts.store(), SETTINGS)
        assert rotation.carry_out([name], stage)
        hosts.apply()
        _outdated_keys.refuse(hosts.store(), masters(hosts))
        rotation.end([name])


def test_replacement_of_an_expired_ca_is_not_refused(tmp_path: Path) -> None:
    hosts = Hosts(tmp_path / "pki")
    _rotation.Rotation(hosts.store(), SETTINGS, expired=["etcd"]).carry_out(["etcd"], _rotation.ADD)
    _outdated_keys.refuse(hosts.store(), masters(hosts))
    hosts.apply()
    _outdated_keys.refuse(hosts.store(), masters(hosts))


def test_damaged_former_keys_and_missing_keys_are_no_reason_to_refuse(tmp_path: Path) -> None:
    hosts = Hosts(tmp_path / "pki")
    for name in (_authority.FORMER_SIGNING_KEY, _authority.FORMER_ENCRYPTION_KEYS):
        (hosts.directory / name).write_text("damaged", encoding="utf-8")
    _outdated_keys.refuse(hosts.store(), masters(hosts))
    for name in (_authority.SIGNING_KEY, _authority.ENCRYPTION_KEYS):
        (hosts.directory / name).unlink()
    _outdated_keys.refuse(hosts.store(), masters(hosts))
