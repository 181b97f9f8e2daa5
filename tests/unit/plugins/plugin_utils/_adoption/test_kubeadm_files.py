"""What status, rotate_ca and adopt_finish make of a credential of kubeadm that is in use."""

import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption import _kubeadm_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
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


@pytest.mark.parametrize("result", ["text", {"failed": True, "msg": "lost"}, {"report": {"uses": 1}}], ids=repr)
def test_failed_search_stops_both(store, result):
    parsed = _kubeadm_files.parse_report(result)
    assert any(_kubeadm_files.find_finish_obstacles(parsed))
    assert any(_kubeadm_files.find_rotation_obstacles(parsed, store, next_stages={"etcd": "add"}, now=0))
