"""What status, rotate_ca and adopt_finish make of a credential of kubeadm that is in use."""

import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption import _kubeadm_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests.kubeadm_answers import certificate

VALID_DAYS = 416


@pytest.fixture
def store(tmp_path):
    (tmp_path / "kubernetes").mkdir()
    (tmp_path / "kubernetes/ca.crt").write_text(certificate("new"))
    (tmp_path / "kubernetes/trusted.crt").write_text(certificate("old") + certificate("new"))
    return _authority.AuthorityStore(str(tmp_path))


def report(issuer, path="/etc/kubernetes/admin.conf"):
    certificates = {path: certificate("admin", "192.0.2.1", issuer=issuer)} if issuer else {}
    uses = [{"user": "pod a/vip", "path": path, "is_certain": True}]
    return _kubeadm_files.parse_report(
        {"report": {"uses": uses, "certificates": certificates, "needed": [], "problem": ""}}
    )


@pytest.mark.parametrize(
    ("issuer", "stages", "days", "stops"),
    [
        ("new", {"kubernetes": "add"}, 0, True),
        ("old", {"kubernetes": "drop"}, 0, True),
        ("new", {"kubernetes": "drop"}, 0, False),
        ("old", {"etcd": "add"}, 0, False),
        ("dropped", {"kubernetes": "add"}, 0, False),
        ("old", {"kubernetes": "drop"}, VALID_DAYS + 2, False),
    ],
)
def test_rotation_stops_only_for_what_it_would_break(store, issuer, stages, days, stops):
    now = time.time() + days * 86400
    assert any(_kubeadm_files.find_rotation_obstacles(report(issuer), store, next_stages=stages, now=now)) == stops


@pytest.mark.parametrize(
    ("issuer", "days", "warns"),
    [
        ("old", 0, False),
        ("old", VALID_DAYS - 3, True),
        ("old", VALID_DAYS + 3, True),
        ("dropped", 0, True),
        ("", 0, True),
    ],
)
def test_status(store, issuer, days, warns):
    assert any(_kubeadm_files.find_warnings(report(issuer), store, now=time.time() + days * 86400)) == warns


def test_finish_stops_only_for_the_key_of_a_ca():
    assert not any(_kubeadm_files.find_finish_obstacles(report("old")))
    assert any(_kubeadm_files.find_finish_obstacles(report("old", "/etc/kubernetes/pki/ca.key")))
    mention = report("old", "/etc/kubernetes/pki/ca.key")
    mention["uses"][0]["user"] = "file /etc/crontab"
    assert not any(_kubeadm_files.find_finish_obstacles(mention))


@pytest.mark.parametrize("result", ["text", {"failed": True, "msg": "lost"}, {"report": {"uses": 1}}], ids=repr)
def test_failed_search_stops_both(store, result):
    parsed = _kubeadm_files.parse_report(result)
    assert any(_kubeadm_files.find_finish_obstacles(parsed))
    assert any(_kubeadm_files.find_rotation_obstacles(parsed, store, next_stages={"etcd": "add"}, now=0))


def test_only_a_file_from_after_the_stage_use_lets_the_rotation_end(tmp_path):
    store = _authority.AuthorityStore(str(tmp_path))
    settings = _authority_apply.AuthoritySettings("", 3650, "ecdsa-p256")
    _authority_apply.AuthorityMaker(store, settings).carry_out()
    rotation = _rotation.Rotation(store, settings)
    reports = []
    for stage in (_rotation.ADD, _rotation.USE):
        rotation.carry_out(["kubernetes"], stage)
        issued = store.issue(authority="kubernetes", common_name="vip", organizations=[], minutes=60)
        reports.append({**report("old"), "certificates": {"/etc/kubernetes/admin.conf": issued.certificate}})
    stages = {"kubernetes": rotation.find_next_stage("kubernetes")}
    obstacles = [
        _kubeadm_files.find_rotation_obstacles(found, store, next_stages=stages, now=time.time()) for found in reports
    ]
    assert list(map(any, obstacles)) == [True, False]
