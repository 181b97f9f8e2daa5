"""How the address of a host is found."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _addresses
from tests import observations

PUBLIC, PRIVATE, SECOND, MASTER, API = "203.0.113.7", "10.0.0.7", "10.1.0.7", "10.0.0.1", "10.0.0.100"


def observed(*addresses, built="", **changes):
    own = observations.built_as("w1", built) if built else {"components": {}, "certificates": {}}
    return {**observations.ordinary(*addresses, **changes), **own}


def find(w1, *, m1=None, master=None, recorded=False, **host):
    empty = {"address": "", "address_is_set": False, "outside": ""}
    hosts = {"m1": {**empty, "address": MASTER, **(master or {})}, "w1": {**empty, **host}}
    topology = {
        "hosts": hosts,
        "masters": ["m1"],
        "etcd": ["m1"],
        "api": {"addresses": [API]},
        "has_found_addresses": recorded,
    }
    return _addresses.detect(topology, {"w1": w1, **({} if m1 is False else {"m1": m1 or observed(MASTER)})})


@pytest.mark.parametrize(
    ("w1", "host", "expected"),
    [
        pytest.param(observed(PRIVATE), {"address": PRIVATE}, None, id="ansible_host is on an interface"),
        pytest.param(
            observed(PRIVATE),
            {"address": PUBLIC, "address_is_set": True},
            None,
            id="node_address is left to the preflight",
        ),
        pytest.param(observed(PRIVATE), {"address": PUBLIC}, PRIVATE, id="cloud server"),
        pytest.param(observed(PRIVATE), {}, PRIVATE, id="DNS name"),
        pytest.param(observed(PRIVATE, SECOND, login_address=SECOND), {}, SECOND, id="where SSH has arrived"),
        pytest.param(
            observed(PRIVATE, SECOND, login_address=SECOND, built=PRIVATE), {}, PRIVATE, id="the record is missing"
        ),
        pytest.param(
            observed(SECOND, built=PRIVATE), {"address": PRIVATE}, None, id="stays although the host has lost it"
        ),
        pytest.param(
            observed(SECOND, built=PRIVATE),
            {"address": PRIVATE, "outside": SECOND},
            SECOND,
            id="the inventory names the new one",
        ),
        pytest.param(observed(SECOND), {"address": PRIVATE}, SECOND, id="new machine with the old name"),
        pytest.param(observed(PRIVATE, "169.254.0.9"), {}, PRIVATE, id="link-local"),
        pytest.param(
            observed(PRIVATE, API, login_address=API), {}, PRIVATE, id="a worker claims the address of the API"
        ),
    ],
)
def test_address(w1, host, expected):
    assert find(w1, **host) == _addresses.DetectedAddresses({"w1": expected} if expected else {}, ())


def test_bridges_of_containers_are_no_candidates():
    w1 = observed()
    w1["system"]["addresses"] = {
        "172.17.0.1": "docker0",
        "10.244.1.1": "cni0",
        "192.168.122.1": "virbr0",
        PRIVATE: "br0",
    }
    assert find(w1).addresses == {"w1": PRIVATE}


def test_address_that_all_machines_have_is_no_candidate():
    nat = "10.0.2.15"
    found = find(
        observed(nat, PRIVATE, login_address=nat), m1=observed(nat, MASTER, login_address=nat), master={"address": ""}
    )
    assert found.addresses == {"m1": MASTER, "w1": PRIVATE}


def test_address_that_a_master_has_too_is_no_candidate():
    assert find(observed(SECOND, PRIVATE, login_address=SECOND), m1=observed(MASTER, SECOND)).addresses == {
        "w1": PRIVATE
    }


@pytest.mark.parametrize("victim", ["m1", "w2"])
@pytest.mark.parametrize("login", [PRIVATE, PUBLIC, ""])
@pytest.mark.parametrize("recorded", ["", SECOND, PRIVATE, PUBLIC])
def test_worker_can_stop_the_search_but_not_change_the_address_of_another_host(victim, login, recorded):
    empty = {"address": "", "address_is_set": False, "outside": ""}
    hosts = {"m1": {**empty, "address": MASTER}, "w1": {**empty, "address": recorded}, victim: empty}
    topology = {
        "hosts": hosts,
        "masters": ["m1"],
        "etcd": ["m1"],
        "api": {"addresses": []},
        "has_found_addresses": True,
    }
    honest = {"m1": observed(MASTER), victim: observed(PRIVATE, PUBLIC, login_address=login)}
    for claimed in ((), (PRIVATE,), (PUBLIC,), (PRIVATE, PUBLIC)):
        found = _addresses.detect(topology, {**honest, "w1": observed(SECOND, *claimed, login_address=SECOND)})
        assert found.addresses.get(victim) in (None, login)
        if login in claimed:
            assert any(line.startswith(f"{victim}:") and line.endswith("of w1.") for line in found.problems)
        elif login and recorded != login:
            assert found.addresses[victim] == login


@pytest.mark.parametrize(
    ("w1", "m1", "listed"),
    [
        pytest.param(observed(PRIVATE, SECOND), None, f"{PRIVATE} (eth0), {SECOND} (eth1)", id="two candidates"),
        pytest.param(observed(), None, "no IPv4 address", id="none"),
        pytest.param(
            observed(MASTER, login_address=MASTER),
            False,
            f"{MASTER} (eth0)",
            id="claims that of a master outside of the run",
        ),
        pytest.param(
            observed(SECOND, built=PRIVATE),
            None,
            f"{SECOND} (eth0)",
            id="has lost its address, and the record is missing",
        ),
    ],
)
def test_candidates_are_listed(w1, m1, listed):
    found = find(w1, m1=m1)
    assert (found.addresses, found.problems[1].partition(". ")[0].rstrip(".")) == ({}, f"w1: It has {listed}")
    assert "node_address" in found.problems[0]


@pytest.mark.parametrize(
    ("arguments", "refused"),
    [
        pytest.param({}, False, id="known by its address"),
        pytest.param({"master": {"address": ""}}, True, id="known by a name"),
        pytest.param({"address": PUBLIC}, True, id="may be behind NAT like the worker"),
        pytest.param({"address": PUBLIC, "recorded": True}, False, id="an earlier run has asked it"),
        pytest.param({"address": PUBLIC, "master": {"address_is_set": True}}, False, id="has a node_address"),
    ],
)
def test_master_outside_of_the_run(arguments, refused):
    assert [problem.split()[3] for problem in find(observed(PRIVATE), m1=False, **arguments).problems] == [
        "m1"
    ] * refused


def test_record():
    assert _addresses.parse("# found\r\n" + _addresses.render({"W_1": PRIVATE, "m1": MASTER})) == {
        "W_1": PRIVATE,
        "m1": MASTER,
    }
    with pytest.raises(_record.RecordError, match="Line 1"):
        _addresses.parse("w1 has the address unknown")
