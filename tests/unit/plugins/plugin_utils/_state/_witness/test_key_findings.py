"""A copy of pki_directory from before or during a rotation is refused. The directory of the rotation itself never is."""

from __future__ import annotations

import dataclasses
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _key_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category

from .masters import SETTINGS, answer, keys, make, masters


@pytest.fixture
def pki(tmp_path):
    make(tmp_path / "pki")
    return tmp_path / "pki"


def rotation(folder, **options):
    return _rotation.Rotation(_authority.AuthorityStore(str(folder)), SETTINGS, **options)


def rotate(folder, name):
    for stage in _rotation.STAGES:
        rotation(folder).carry_out([name], stage)
    rotation(folder).end([name])


def kinds(folder, said):
    return [one.category for one in _key_findings.check_hosts(keys(folder), said)]


@pytest.mark.parametrize("name", _rotation.NAMES)
def test_each_copy_from_before_the_end_of_a_rotation_is_refused(pki, tmp_path, name):
    said = masters(pki)
    for stage in _rotation.STAGES:
        shutil.copytree(pki, tmp_path / stage)
        rotation(pki).carry_out([name], stage)
        assert kinds(pki, said) == []
        said = masters(pki)
        assert kinds(pki, said) == []
    rotation(pki).end([name])
    assert [stage for stage in _rotation.STAGES if not kinds(tmp_path / stage, said)] == []
    # Also once the next rotation has begun.
    rotation(pki).carry_out([name], _rotation.ADD)
    assert [stage for stage in _rotation.STAGES if not kinds(tmp_path / stage, masters(pki))] == []


@pytest.mark.parametrize(
    ("name", "kind", "words"),
    [
        ("service_account", Category.OLDER_KEYS, "older than the cluster: on m1, m2, m3, another key signs tokens"),
        ("encryption", Category.OLDER_KEYS, "older than the cluster: on m1, m2, m3, another key encrypts Secrets"),
        ("etcd", Category.OTHER_AUTHORITIES, "of m1, m2, m3 are of other CAs"),
        ("pools", Category.OTHER_POOL_KEYS, "would be cut off"),
    ],
)
def test_finding_says_what_differs(pki, tmp_path, name, kind, words):
    shutil.copytree(pki, tmp_path / "copy")
    rotate(pki, name)
    (found,) = _key_findings.check_hosts(keys(tmp_path / "copy"), masters(pki))
    assert (found.category, words in found.what) == (kind, True), found


@pytest.mark.parametrize("name", ["kubernetes", "service_account", "encryption", "pools"])
def test_rotation_that_is_killed_at_any_write_is_not_refused(pki, name, monkeypatch):
    write, said = _authority_apply.AuthorityMaker.write, masters(pki)

    def write_and_check(maker, file, content):
        write(maker, file, content)
        assert kinds(pki, said) == [], file

    monkeypatch.setattr(_authority_apply.AuthorityMaker, "write", write_and_check)
    for stage in _rotation.STAGES * 2:
        assert rotation(pki).carry_out([name], stage)
        said[:] = masters(pki)
        assert kinds(pki, said) == []
        rotation(pki).end([name])


@pytest.mark.parametrize("name", ["etcd", "pools"])
def test_replacement_of_an_expired_ca_is_not_refused(pki, name):
    before = masters(pki)
    rotation(pki, expired=[name]).carry_out([name], _rotation.ADD)
    assert kinds(pki, before) == kinds(pki, masters(pki)) == []


@pytest.mark.parametrize(("old", "refused"), [(["m1"], False), (["m1", "m2"], True)])
def test_most_masters_decide(pki, old, refused):
    """A single one may come from an old disk image. If most have a dropped key, etcd has Secrets that only this key opens."""
    before = masters(pki, old)
    for name in ("encryption", "service_account", "service_account"):
        rotate(pki, name)
    assert (Category.NEWER_KEYS in kinds(pki, [*before, *masters(pki)[len(old) :]])) == refused


@pytest.mark.parametrize("has_progress", [True, False])
@pytest.mark.parametrize("name", _rotation.NAMES)
def test_pki_may_be_only_one_stage_ahead_of_most_masters(pki, name, has_progress):
    history = [masters(pki)]
    for stage in _rotation.STAGES:
        rotation(pki).carry_out([name], stage)
        if not has_progress:
            (pki / _authority.PROGRESS_FILE).unlink()
        current = masters(pki)
        assert kinds(pki, current) == kinds(pki, history[-1]) == []
        for earlier in history[:-1]:
            assert kinds(pki, earlier) == [Category.NEWER_KEYS]
            assert kinds(pki, [earlier[0], *current[1:]]) == []
        history.append(current)


@pytest.mark.parametrize("name", _rotation.NAMES)
def test_copy_that_trusts_a_dropped_key_is_refused_whatever_its_progress_says(pki, tmp_path, name):
    copies = []
    for stage in (_rotation.ADD, _rotation.USE):
        rotation(pki).carry_out([name], stage)
        copies.append(shutil.copytree(pki, tmp_path / stage))
    rotation(pki).carry_out([name], _rotation.DROP)
    said = masters(pki)
    for copy in copies:
        (copy / _authority.PROGRESS_FILE).unlink()
        assert set(kinds(copy, said)) - {Category.OTHER_POOL_KEYS} == {Category.OLDER_KEYS}
        shutil.copy(pki / _authority.PROGRESS_FILE, copy)
        assert set(kinds(copy, said)) - {Category.OTHER_POOL_KEYS} == {Category.OLDER_KEYS}


def test_further_trusted_ca_is_no_rotation(pki):
    rotate(pki, "etcd")
    before = masters(pki)
    bundle = pki / "etcd/trusted.crt"
    bundle.write_text((pki / "kubernetes/ca.crt").read_text() + bundle.read_text())
    assert (kinds(pki, before), keys(pki).stages) == ([], {})


def test_dropped_encryption_key_may_be_put_back(pki):
    rotate(pki, "encryption")
    before = masters(pki)
    store = _authority.AuthorityStore(str(pki))
    entries = store.read_encryption_entries() + store.read_encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)
    _authority_apply.AuthorityMaker(store, SETTINGS).write_encryption_keys(entries)
    assert (kinds(pki, before), keys(pki).stages) == ([], {})


def test_damaged_files_of_the_only_master_are_left_to_the_run(pki):
    said = answer(pki)
    one, _other = said["digests"]
    damaged = masters(
        pki,
        ["m1"],
        digests={**said["digests"], one: "other"},
        contents={path: text[:90] for path, text in said["contents"].items()},
    )
    assert kinds(pki, damaged) == []


def test_damaged_former_keys_are_no_reason_to_refuse(pki):
    for name in (_authority.FORMER_SIGNING_KEY, _authority.FORMER_ENCRYPTION_KEYS):
        (pki / name).write_text("damaged")
    assert kinds(pki, masters(pki)) == []


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        (_authority.SIGNING_KEY, Category.MISSING_KEYS),
        (_authority.ENCRYPTION_KEYS, Category.MISSING_KEYS),
        (_authority.TOKEN_KEY, Category.OTHER_POOL_KEYS),
        ("pools/ca.crt", Category.OTHER_POOL_KEYS),
        ("front_proxy/ca.crt", Category.OTHER_AUTHORITIES),
    ],
)
def test_missing_file_is_refused(pki, name, kind):
    said = masters(pki)
    (pki / name).unlink()
    assert kinds(pki, said) == [kind]


def test_ca_without_its_key_is_left_to_rotate_ca(pki):
    said = masters(pki)
    (pki / "etcd/ca.key").unlink()
    assert kinds(pki, said) == []


@pytest.mark.parametrize("name", ["etcd", "service_account", "encryption"])
def test_stage_that_only_the_records_show_is_found(pki, tmp_path, name):
    for stage in (_rotation.ADD, _rotation.USE):
        shutil.copytree(pki, tmp_path / stage)
        rotation(pki).carry_out([name], stage)
        [new] = set(keys(pki).trusted[name]) - set(keys(tmp_path / _rotation.ADD).trusted[name])
        recorded = {name: {"stage": stage, "new": new}}
        assert (keys(pki).stages, list(_key_findings.check_rotations(keys(pki), recorded))) == (recorded, [])
        (found,) = _key_findings.check_rotations(keys(tmp_path / stage), recorded)
        assert f"the rotation of {name} is at the stage {stage}" in found.what


@pytest.mark.parametrize(("version", "refused"), [(1, True), (2, False), (3, False)])
def test_one_master_with_a_later_token_is_enough(pki, version, refused):
    first, second = masters(pki, ["m1", "m2"])
    found = _key_findings.check_token_versions(
        {"web": {"token_version": version}}, [dataclasses.replace(first, pools={}), second], recorded={}
    )
    assert ["Set token_version to 2" in one.remedy for one in found] == [True] * refused


@pytest.mark.parametrize(("version", "refused"), [(2, True), (3, False)])
def test_record_of_tokens_needs_no_master(version, refused):
    record = _tokens.raise_versions(_tokens.raise_versions("", {"web": 3, "db": 1}), {"web": 2})
    assert _tokens.parse(record) == {"web": 3}
    assert (
        any(_key_findings.check_token_versions({"web": {"token_version": version}}, [], recorded=_tokens.parse(record)))
        == refused
    )
