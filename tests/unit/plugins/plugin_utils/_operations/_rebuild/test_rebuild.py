"""A pki that is rebuilt from the files of masters, also of those that a rotation has left in different stages."""

from __future__ import annotations

import dataclasses
import itertools
import json

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._rebuild import (
    _copies,
    _defaults,
    _master_files,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._rebuild._directory import RebuiltPki
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._rebuild._master_files import MasterFiles
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _host_files,
    _passphrases,
    _rotation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _document, _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _key_findings, _pki_summary
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._host_report import (
    BUNDLES,
    CERTIFICATES,
)
from tests import keys

CAS = ("kubernetes", "etcd", "front_proxy")
PASSPHRASE = "the passphrase of the archives"


@pytest.fixture
def open_store(tmp_path):
    numbers = itertools.count()

    def open_store(files):
        directory = tmp_path / f"pki{next(numbers)}"
        directory.mkdir()
        keys.write(directory, files)
        return _authority.AuthorityStore(str(directory))

    return open_store


def install(store, host="m1", **contents):
    """What a master gets from this pki."""
    providers = [{"secretbox": {"keys": store.read_encryption_keys()}}, {"identity": {}}]
    files = {
        _host_files.SIGNING_KEY: store.read_service_account_key(),
        _host_files.PUBLIC_KEYS: store.read_service_account_public_keys(),
        _host_files.ENCRYPTION_CONFIG: yaml.safe_dump({"resources": [{"providers": providers}]}),
    }
    for name in CAS:
        files[BUNDLES[name]] = store.read_trusted(name)
        files[CERTIFICATES[name]] = store.issue(
            authority=name, common_name=host, organizations=(), minutes=9
        ).certificate
    return MasterFiles(host, files | contents)


def rebuild(masters, open_store):
    store = open_store({})
    RebuiltPki.from_masters(masters).fill(store, keys.SETTINGS)
    return store


@pytest.mark.parametrize("updated", [0, 1, 2])
@pytest.mark.parametrize("stage", _rotation.STAGES)
def test_masters_in_the_middle_of_a_stage_agree_and_the_rotation_drops_all_old_cas(stage, updated, open_store):
    names = (*CAS, "service_account", "encryption")
    earlier = keys.rotated(keys.made(), *names, stages=_rotation.STAGES[: _rotation.STAGES.index(stage)])
    before, after = open_store(earlier), open_store(keys.rotated(earlier, *names, stages=[stage]))
    stores = [after] * updated + [before] * (3 - updated)
    pki = rebuild([install(store, f"m{number}") for number, store in enumerate(stores)], open_store)

    for store in stores:
        assert store.read_encryption_keys()[0] in pki.read_encryption_keys()
        assert store.read_service_account_key().encode() in pki.read_signing_keys()
        assert all(store.read_certificates(f"{name}/ca.crt")[0] in pki.read_trusted_certificates(name) for name in CAS)
    finished = open_store(keys.rotated(_archive.read_directory(pki.directory), *CAS))
    for name in CAS:
        [trusted] = finished.read_trusted_certificates(name)
        assert trusted not in after.read_known(name)
        finished.check_signer(name)


@pytest.mark.parametrize(
    "paths",
    [
        *([BUNDLES[name], CERTIFICATES[name]] for name in CAS),
        [_host_files.SIGNING_KEY, _host_files.PUBLIC_KEYS],
        [_host_files.ENCRYPTION_CONFIG],
    ],
)
def test_one_master_cannot_bring_in_a_key(paths, open_store):
    ours, other = install(open_store(keys.made())), install(open_store(keys.made("other")))
    contents = {path: other.read(path) + (ours.read(path) if path in BUNDLES.values() else "") for path in paths}
    with pytest.raises(_authority.AuthorityError, match=r"disagree: m\d uses .* unknown on m\d"):
        RebuiltPki.from_masters([ours, MasterFiles("m2", ours.contents | contents)])


def test_ca_that_only_one_master_trusts_is_left_out(open_store):
    store, other = open_store(keys.made()), open_store(keys.made("other"))
    bundle = {BUNDLES["etcd"]: other.read_trusted("etcd") + store.read_trusted("etcd")}
    pki = rebuild([install(store, "m1", **bundle), install(store, "m2")], open_store)
    assert pki.read_trusted("etcd") == store.read_trusted("etcd")


@pytest.mark.parametrize(
    "text", ["", "a-secret: [", "- a-secret", "resources: [{providers: [{secretbox: {keys: []}}]}]"]
)
@pytest.mark.parametrize("path", _master_files.REQUIRED)
def test_damaged_file_is_refused_without_its_content(path, text, open_store):
    with pytest.raises(_authority.AuthorityError, match="m1") as error:
        RebuiltPki.from_masters([install(open_store(keys.made()), **{path: text})])
    assert "a-secret" not in str(error.value)


def test_records_give_the_defaults_and_do_not_refuse_the_directory(open_store):
    store, scale = (
        open_store(keys.made()),
        _initial_defaults.InitialDefaults(size=600, label="shop-abcdef", pool_checks=True),
    )
    document = _document.Document(
        rotation={"number": 1, "stages": {"service_account": {"stage": "add", "new": "lost"}}},
        passphrases={"number": 1, "change": "salt"},
        scale={"number": 1, "record": _initial_defaults.render(scale).decode()},
    )
    forged = dataclasses.replace(
        document, scale={"number": 2, "record": _initial_defaults.render(_initial_defaults.InitialDefaults()).decode()}
    )
    texts = [_document.sign(forged, secret="other"), _document.sign(document, secret=_memory.derive_secrets(store)[0])]
    pki = rebuild([install(store, f"m{len(text)}", **{_claim.RECORDS: text}) for text in texts], open_store)
    assert _initial_defaults.parse(pki.read(_initial_defaults.FILE)) == scale
    assert list(_key_findings.check_rotations(_pki_summary.summarize(pki), document.rotation["stages"])) == []
    assert _passphrases.list_change_ids(_archive.read_directory(pki.directory)) == ["salt"]


@pytest.mark.parametrize(
    ("contents", "corefiles", "expected"),
    [
        ({}, None, {}),
        ({}, {"coredns": ".:53 {"}, {"dns_port": 53}),
        ({}, {"coredns-1053": ".:1053 {"}, {"dns_port": 53}),
        ({}, {"coredns-53": ".:53 {"}, {}),
        ({_master_files.KUBELET_CONFIG: "kubeReserved:\n  cpu: 1\n"}, None, {}),
        ({_master_files.SETTINGS_FILE: json.dumps({"cluster_pod_network": "10.244.0.0/16"})}, None, {}),
        (
            {_master_files.API_SERVER_UNIT: "--max-requests-inflight=440 --shutdown-delay-duration=5s"},
            None,
            {"size": 600},
        ),
        ({_master_files.LOG_SHIPPER_CONFIG: "k8s.cluster.name: shop-12ab34\n"}, None, {"label": "shop-12ab34"}),
    ],
)
def test_defaults_follow_from_the_files(contents, corefiles, expected):
    assert _defaults.derive_defaults([MasterFiles("m1", contents, corefiles)]) == _initial_defaults.InitialDefaults(
        **expected
    )


@pytest.mark.parametrize(
    ("is_current", "passphrase", "is_passphrase_lost", "refusal"),
    [
        (True, PASSPHRASE, False, "has a copy of pki"),
        (True, PASSPHRASE, True, "has a copy of pki"),
        (True, "", False, "rotate_lost=passphrase"),
        (True, "another", True, ""),
        (False, PASSPHRASE, False, ""),
    ],
)
def test_archive_that_may_be_current_is_refused(
    is_current, passphrase, is_passphrase_lost, refusal, open_store, tmp_path
):
    (tmp_path / "20270101T000000Z.pki.vault").write_bytes(_archive.create_archive(keys.made(), PASSPHRASE))
    running = keys.made() if is_current else keys.rotated(keys.made(), "etcd")
    found = RebuiltPki.from_masters([install(open_store(running))]).keys
    options = {"passphrase": passphrase, "pki_passphrase": "", "is_passphrase_lost": is_passphrase_lost}
    if refusal:
        with pytest.raises(_authority.AuthorityError, match=refusal):
            _copies.refuse_archives([str(tmp_path)], found, **options)
    else:
        _copies.refuse_archives([str(tmp_path)], found, **options)
