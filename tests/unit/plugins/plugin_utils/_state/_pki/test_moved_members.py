"""Check that the addresses of etcd members change one at a time."""

from __future__ import annotations

import datetime
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _moved_members,
)

TOPOLOGY: dict[str, Any] = {
    "etcd": ["e1", "e2", "e3"],
    "hosts": {f"e{number}": {"address": f"192.0.2.{number}"} for number in (1, 2, 3)},
}


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> _authority.AuthorityStore:
    authority_store = _authority.AuthorityStore(str(tmp_path_factory.mktemp("pki")), "")
    _authority_apply.AuthorityMaker(
        authority_store, _authority_apply.AuthoritySettings(passphrase="", days=10, key_type="ecdsa-p256")
    ).carry_out()
    return authority_store


def observation(
    store: _authority.AuthorityStore, address: str, *, quorum: bool = True, member: str | None = "2a"
) -> dict[str, Any]:
    """Observation of a host whose certificate contains this address."""
    pem = ""
    if address:
        subject = _x509.Subject(common_name="e", addresses=(address,))
        pem = store.sign(
            "etcd", subject, public_key=_x509.make_key("ecdsa-p256").public_key(), life=datetime.timedelta(days=1)
        )
    return {
        "etcd": {"quorum": quorum, "member": member},
        "certificates": {_moved_members.PEER_CERTIFICATE: {"pem": pem}},
    }


@pytest.mark.parametrize(
    ("addresses", "moved"),
    [
        pytest.param(["192.0.2.1", "192.0.2.2", "192.0.2.3"], [], id="no changed address"),
        pytest.param(["192.0.2.9", "192.0.2.2", "192.0.2.3"], [], id="one changed address"),
        pytest.param(
            ["192.0.2.9", "192.0.2.2", "192.0.2.8"],
            ["e1 (192.0.2.9 to 192.0.2.1)", "e3 (192.0.2.8 to 192.0.2.3)"],
            id="two changed addresses",
        ),
        pytest.param(["192.0.2.9", "", "192.0.2.3"], [], id="one changed address, one unreadable certificate"),
    ],
)
def test_only_one_address_may_change(store: _authority.AuthorityStore, addresses: list[str], moved: list[str]) -> None:
    observed = {f"e{number}": observation(store, address) for number, address in enumerate(addresses, 1)}
    problem = _moved_members.find_problem(TOPOLOGY, observed)
    assert bool(problem) is bool(moved)
    for words in moved:
        assert words in problem


def test_several_addresses_may_change_without_quorum(store: _authority.AuthorityStore) -> None:
    observed = {name: observation(store, "192.0.2.9", quorum=False) for name in TOPOLOGY["etcd"]}
    assert _moved_members.find_problem(TOPOLOGY, observed) == ""


def test_hosts_without_etcd_data_are_ignored(store: _authority.AuthorityStore) -> None:
    observed = {
        "e1": observation(store, "192.0.2.1"),
        "e2": observation(store, "192.0.2.9", member=None),
        "e3": observation(store, "192.0.2.8"),
    }
    assert _moved_members.find_problem(TOPOLOGY, observed) == ""
    assert _moved_members.find_problem(TOPOLOGY, {"e1": observation(store, "192.0.2.1"), "w1": {}}) == ""
