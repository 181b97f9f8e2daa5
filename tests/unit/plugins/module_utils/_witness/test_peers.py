"""Members and masters that an inventory does not expect."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import Member
from ansible_collections.quorate.kubernetes.plugins.module_utils._witness import _peers

EXPECTED = {"m1": "192.0.2.1", "m2": "192.0.2.2"}
BALANCER = (
    "backend api-servers\n    default-server check\n    server m1 192.0.2.1:6443\n    server M_3 192.0.2.3:6443\n"
)


def member(name, number, *, learner=False):
    return Member(number, name, (f"https://192.0.2.{number}:2380",), (), learner)


def test_only_unexpected_voters_are_probed():
    listed = [member("m1", 1), member("m2", 9), member("", 10), member("m4", 4, learner=True)]
    found = _peers.find_unexpected_members(
        listed, expected=EXPECTED, probe=lambda targets: [one == ("192.0.2.9", 2380) for one in targets]
    )
    assert found == [
        {"name": "m2", "address": "192.0.2.9", "runs": True},
        {"name": "a", "address": "192.0.2.10", "runs": False},
    ]


@pytest.mark.parametrize(
    ("has_node", "balancer", "runs", "counts"),
    [
        pytest.param(True, "", True, True, id="running, without a load balancer"),
        pytest.param(False, BALANCER, True, True, id="running, while the API is down"),
        pytest.param(True, BALANCER, False, True, id="dead"),
        pytest.param(True, "", False, False, id="left behind by a restore"),
        pytest.param(False, BALANCER, False, False, id="reset"),
    ],
)
def test_master_counts(has_node, balancer, runs, counts):
    nodes = {"m-3": ("192.0.2.3", 6443)} if has_node else {}
    found = _peers.find_unexpected_masters(
        nodes, balancer=balancer, expected=EXPECTED, probe=lambda targets: [runs] * len(targets)
    )
    assert found == [{"name": "m-3", "address": "192.0.2.3", "runs": runs}] * counts


def test_endpoints_of_the_api_server_count_if_they_run():
    unit = "--etcd-servers=https://127.0.0.1:2379,https://192.0.2.1:2379,https://192.0.2.3:2379 --advertise-address=192.0.2.7"
    found = _peers.find_unexpected_endpoints(
        f"{unit}\n    server e4 192.0.2.4:2379\n    server e5 192.0.2.5:2382\n",
        expected=EXPECTED.values(),
        probe=lambda targets: [address != "192.0.2.3" for address, _port in targets],
    )
    assert [one["address"] for one in found] == ["192.0.2.4"]
