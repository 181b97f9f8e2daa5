"""Which cluster may use a folder of CAs, and delete old backups."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _folder_owners,
    _kubeconfig,
    _owner,
)


def cluster(
    *, name: str = "kubernetes", file: str = "/a/hosts.yml", network: str = "192.0.2", ssh: str = ""
) -> dict[str, Any]:
    hosts = {"m1": {"address": f"{network}.1"}, "w1": {"address": f"{network}.2"}}
    return {
        "cluster_topology": {"name": name, "masters": ["m1"], "etcd": ["m1"], "hosts": hosts},
        "hostvars": {"m1": {"inventory_file": file, "ansible_host": ssh or f"{network}.1"}},
    }


SECOND = cluster(file="/a/staging.yml", network="198.51.100")


@pytest.fixture
def store(tmp_path: Path) -> _authority.AuthorityStore:
    found = _authority.AuthorityStore(str(tmp_path / "pki"))
    _authority_apply.AuthorityMaker(
        found, _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    ).carry_out()
    return found


def outcome(
    store: _authority.AuthorityStore, variables: dict[str, Any], observed: dict[str, Any] | None = None, **options: str
) -> str:
    try:
        return "warned" if _folder_owners.check_authorities(store, variables, observed or {}, **options) else "accepted"
    except _authority.AuthorityError:
        return "refused"


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        pytest.param(cluster(), "accepted", id="the same, also after a reset"),
        pytest.param(cluster(name="new", file="/b/hosts.yml"), "accepted", id="the same machines in another directory"),
        pytest.param(cluster(network="198.51.100"), "warned", id="rebuilt on other hosts"),
        pytest.param(SECOND, "refused", id="a second inventory with the same name"),
        pytest.param(cluster(file="/b/hosts.yml", network="198.51.100"), "refused", id="a copied directory"),
        pytest.param(
            cluster(file="/b/hosts.yml", ssh="203.0.113.1"),
            "refused",
            id="the same private addresses in another network",
        ),
        pytest.param(cluster(name="staging", network="198.51.100"), "refused", id="one file for two clusters"),
    ],
)
def test_use_of_authorities(store: _authority.AuthorityStore, variables: dict[str, Any], expected: str) -> None:
    assert outcome(store, variables) == "accepted", "a directory without a record"
    _folder_owners.claim_authorities(store, cluster())
    assert outcome(store, variables) == expected


@pytest.mark.parametrize(("host", "expected"), [("m1", "warned"), ("w1", "refused")])
def test_cluster_that_has_the_authorities_already_keeps_working(
    store: _authority.AuthorityStore, host: str, expected: str
) -> None:
    _folder_owners.claim_authorities(store, cluster())
    pem = store.issue(authority="kubernetes", common_name=host, organizations=[], minutes=5).certificate
    assert outcome(store, SECOND, {host: {"certificates": {"/x.crt": {"pem": pem}}}}) == expected


@pytest.mark.parametrize(("network", "expected"), [("192.0.2", "accepted"), ("198.51.100", "refused")])
def test_kubeconfig_tells_the_owner_of_an_older_folder(
    store: _authority.AuthorityStore, tmp_path: Path, network: str, expected: str
) -> None:
    pair = store.issue(authority="kubernetes", common_name="admin", organizations=[], minutes=5)
    content = _kubeconfig.Kubeconfig(
        "prod", "https://api:6443", (("m1", "https://192.0.2.1:6443"),), "admin", (), pair.trusted
    )
    (tmp_path / "admin").write_text(
        _kubeconfig.render(content, certificate=pair.certificate, key=pair.key), encoding="utf-8"
    )
    assert outcome(store, cluster(name="staging", network=network), kubeconfig=str(tmp_path / "admin")) == expected


@pytest.mark.parametrize("content", [b"{", b"[1]", b'[{"name": "x"}]', b"null"])
def test_damaged_record_names_no_cluster(content: bytes) -> None:
    assert _owner.parse(content) == []


def test_both_clusters_learn_that_they_share_a_folder_of_backups(tmp_path: Path) -> None:
    folder = tmp_path / "snapshots"
    assert _folder_owners.claim_backups(str(folder), SECOND, apply=False) == []
    assert not folder.exists()
    found = [
        _folder_owners.claim_backups(str(folder), one, apply=True) for one in (cluster(), cluster(), SECOND, cluster())
    ]
    assert [len(warnings) for warnings in found] == [0, 0, 1, 1]


def test_backups_tell_whose_they_are_and_what_a_copy_must_avoid(tmp_path: Path) -> None:
    variables = cluster()
    topology = variables["cluster_topology"]
    topology["hosts"]["w1"].update(address_ipv6="fd00::2", outside="w1.example.com")
    topology["api"] = {"virtual_address": "192.0.2.10", "endpoint": "https://api.example.com:6443"}
    topology["remote"] = {"path": "bucket/production"}
    assert _folder_owners.find_other_owner(str(tmp_path), SECOND) is None
    _folder_owners.claim_backups(str(tmp_path), variables, apply=True)
    assert _folder_owners.find_other_owner(str(tmp_path), variables) is None
    owner = _folder_owners.find_other_owner(str(tmp_path), SECOND)
    addresses = ("192.0.2.1", "192.0.2.10", "192.0.2.2", "api.example.com", "fd00::2", "w1.example.com")
    assert owner
    assert owner.footprint == _owner.Footprint(addresses, "bucket/production")
