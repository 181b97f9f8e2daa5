"""When a restore has to refuse all earlier certificates, and for whom it suggests new files."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._log_end import Position
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _lost_bans, _snapshot_origin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._etcd_data._recovery_plan import MemberData
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from tests import snapshots

BAN = "user/anna revoked at 2027-01-01T00:00:00Z, its certificates end by 2037-01-01T00:00:00Z"
LATER_BAN = BAN.replace("2027-01", "2027-02")
EXPULSION = "w2 expelled at 2027-01-01T00:00:00Z, its certificates end by 2037-01-01T00:00:00Z"
CERTIFICATES = {"certificates": {"/etc/kubernetes/kube-apiserver/serving.crt": {}}}


def master(state="active", *, text="authorizers: []"):
    components = {"kube-apiserver": {"unit": {"active": state}}}
    return {**CERTIFICATES, "components": components, "contents": {_authorization.PATH: text}}


def find_doubt(*masters, known="", with_records=(), stored="", index=100, has_quorum=False):
    """Of three masters, these are left. The snapshot has the index 100."""
    observations = {f"m{number}": observation for number, observation in enumerate(masters, start=1)}
    remains = _lost_bans.Remains(
        masters=observations,
        with_records=with_records,
        stored_bans=stored,
        members=[
            MemberData(name, member=name, position=Position(2, index)) for name in observations if observations[name]
        ],
        has_quorum=has_quorum,
        origin=_snapshot_origin.SnapshotOrigin(100, frozenset({"m1", "m2", "m3"}), frozenset()),
    )
    return _lost_bans.find_doubt(remains, known=_expulsion.parse(known))


@pytest.mark.parametrize(
    ("masters", "circumstances", "reason"),
    [
        pytest.param([{}, {}, {}], {}, "No master", id="empty hosts"),
        pytest.param([{}], {"with_records": ["m1"]}, "No master", id="only records"),
        pytest.param([CERTIFICATES], {}, "No master", id="killed on empty hosts"),
        pytest.param([master()], {"known": BAN}, "never reached m1", id="survivor lacks a ban"),
        pytest.param([master(text=f"# {BAN}")], {"known": LATER_BAN}, "never reached", id="lacks a second one"),
        pytest.param([master()], {"index": 99}, "snapshot is newer", id="survivor was cut off"),
        pytest.param([master()] * 3, {"index": 99, "has_quorum": True}, "snapshot is newer", id="old disk images"),
        pytest.param([master("activating"), {}, {}], {}, "has been down", id="survivor was down"),
    ],
)
def test_bans_may_be_lost(masters, circumstances, reason):
    assert reason in find_doubt(*masters, **circumstances)


@pytest.mark.parametrize(
    ("masters", "circumstances"),
    [
        pytest.param([master()] * 3, {"has_quorum": True}, id="healthy"),
        pytest.param([{}, {}, master()], {}, id="one survivor that runs"),
        pytest.param([master("failed"), master("failed"), {}], {}, id="a majority that is down"),
        pytest.param([master(text=f"# {LATER_BAN}")], {"known": BAN}, id="older checkout"),
        pytest.param([master()], {"known": BAN, "stored": BAN}, id="ban only in the records"),
        pytest.param([master(text='"system:node:w2"')], {"known": EXPULSION}, id="file without times"),
        pytest.param([CERTIFICATES], {"with_records": ["m1"]}, id="killed after the stop of the API server"),
    ],
)
def test_a_master_has_the_bans(masters, circumstances):
    assert find_doubt(*masters, **circumstances) == ""


def test_users_are_read_from_the_bindings_of_the_playbook(tmp_path):
    def binding(name, kind="User"):
        subject = [(1, kind.encode()), (2, b"rbac.authorization.k8s.io"), (3, name.encode())]
        return _protobuf.encode_message([(2, _protobuf.encode_message(subject))])

    writes = [
        ("/registry/rolebindings/shop/quorate:anna@example.com", binding("anna@example.com")),
        ("/registry/clusterrolebindings/quorate:bert", binding("bert")),
        ("/registry/rolebindings/shop/quorate:carl", binding("carl")),
        ("/registry/rolebindings/shop/quorate:carl", None),
        ("/registry/clusterrolebindings/quorate:admins", binding("quorate:admins", "Group")),
        ("/registry/rolebindings/shop/quorate:x pki_user_groups=y", binding("x pki_user_groups=y")),
        ("/registry/configmaps/shop/quorate:dora", binding("dora")),
    ]
    assert _lost_bans.read_bound_users(snapshots.write(tmp_path / "snapshot.db", writes)) == {
        "anna@example.com",
        "bert",
    }
