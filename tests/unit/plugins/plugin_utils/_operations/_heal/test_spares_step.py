"""The step spares, which chooses a spare for each dead member."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal._spares_step import choose_spares
from tests import observations

DATA = "/var/lib/etcd/member"
REQUIREMENTS = {
    "clock_skew": 5,
    "free_space": 0,
    "features": [],
    "cgroup_v1": False,
    "firewall_configured": False,
    "allows_selinux": False,
}


def topology(
    *, etcd: str = "e1 e2 e3", spares: str = "s1 s2", replaced: dict[str, str] | None = None
) -> dict[str, Any]:
    names = {*etcd.split(), *spares.split()}
    return {
        "run": "now",
        "etcd": etcd.split(),
        "etcd_spares": spares.split(),
        "etcd_replaced": replaced or {},
        "hosts": {
            name: {
                "zone": "",
                "kinds": [],
                "address": "192.0.2.1",
                "expects": observations.EXPECTS,
                "requirements": REQUIREMENTS,
            }
            for name in names
        },
    }


def observed(
    *, run: str = "now", data: str = "absent", selinux: str = "0", address: str = "192.0.2.1"
) -> dict[str, Any]:
    observation = {
        **observations.ordinary(address),
        "run": run,
        "platform": {"architecture": "amd64", "python": "3.11.2"},
        "clock_skew": 0.0,
        "components": {},
        "unmanaged_services": [],
        "contents": {"/sys/fs/selinux/enforce": selinux},
        "space": {"/opt": 1, "/var/lib": 1},
        "kernel": {"memory": 1 << 30},
        "probes": {DATA: data},
    }
    return {"ansible_facts": {"host_observation": observation}}


@pytest.mark.parametrize(
    ("known", "hosts", "pairs", "problem"),
    [
        pytest.param(topology(), {"s1": observed(), "s2": observed()}, {"e2": "s1"}, "", id="first spare by name"),
        pytest.param(
            topology(), {"s1": observed(address="10.0.0.1"), "s2": observed()}, {"e2": "s2"}, "", id="spare behind NAT"
        ),
        pytest.param(topology(), {"s1": {}, "s2": observed()}, {"e2": "s2"}, "", id="first spare unreachable"),
        pytest.param(
            topology(), {"s1": observed(data="filled"), "s2": observed()}, {"e2": "s2"}, "", id="first spare has data"
        ),
        pytest.param(
            topology(),
            {"s1": observed(selinux="1"), "s2": observed()},
            {"e2": "s2"},
            "",
            id="first spare is not suitable",
        ),
        pytest.param(
            topology(),
            {"s1": observed(run="before"), "s2": observed()},
            {"e2": "s2"},
            "",
            id="first spare not observed in this run",
        ),
        pytest.param(
            topology(),
            {"s1": {}, "s2": observed(data="filled")},
            {},
            r"s1: it could not be reached; s2: it holds etcd data",
            id="no suitable spare",
        ),
        pytest.param(
            topology(etcd="e1 e3 s1", spares="s2", replaced={"e2": "s1"}),
            {"s1": observed(data="filled"), "s2": observed()},
            {"e2": "s1"},
            "",
            id="chosen by an earlier run",
        ),
        pytest.param(
            topology(etcd="e1 e3 s1", spares="s2", replaced={"e2": "s1"}),
            {"s1": {}, "s2": observed()},
            {"s1": "s2"},
            "",
            id="chosen by an earlier run, and dead since",
        ),
    ],
)
def test_choice_of_a_spare(known: dict[str, Any], hosts: dict[str, Any], pairs: dict[str, str], problem: str) -> None:
    if problem:
        with pytest.raises(Refused, match=problem):
            choose_spares(known, hosts, dead=["e2"], data=DATA)
    else:
        assert choose_spares(known, hosts, dead=["e2"], data=DATA) == pairs
