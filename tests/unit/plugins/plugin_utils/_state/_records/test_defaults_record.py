"""Which pod network a cluster gets if its inventory names none."""

from __future__ import annotations

import json
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _inventory_checks, _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _defaults_record
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory


@pytest.fixture
def store(tmp_path):
    return _authority.AuthorityStore(str(tmp_path / "pki"))


def make_keys(store):
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256")
    ).carry_out()


def topology(store, **settings):
    found, problems = _defaults_record.with_initial_defaults(inventory(**settings), store)
    assert problems == []
    return _topology.build_topology(found)


@pytest.mark.parametrize(
    ("settings", "network"),
    [
        ({}, "10.244.0.0/14"),
        ({"cluster_pod_network": "10.32.0.0/16"}, "10.32.0.0/16"),
        ({"cluster_service_network": "10.245.0.0/16"}, "10.244.0.0/16"),
        ({"hosts": {"w1": {"node_address": "10.247.0.9"}}}, "10.244.0.0/16"),
    ],
    ids=str,
)
def test_new_cluster_keeps_the_network_that_it_is_built_with(store, settings, network):
    first = topology(store, **settings)
    _defaults_record.record(store, first, apply=True)
    make_keys(store)
    assert first["networks"]["pods"] == topology(store, **settings)["networks"]["pods"] == network


def test_cluster_of_an_earlier_version_keeps_its_network_and_its_folder(store, tmp_path):
    make_keys(store)
    found = topology(store)
    assert found["networks"]["pods"] == "10.244.0.0/16"
    assert _defaults_record.record(store, found, apply=True) == []
    assert not (tmp_path / "pki/scale.json").exists()


def test_only_a_new_cluster_gets_a_label_and_keeps_it_in_another_checkout(store, tmp_path):
    def build(directory, **settings):
        found, _problems = _defaults_record.with_initial_defaults(
            inventory(**settings), store, directory=str(tmp_path / directory)
        )
        return _topology.build_topology(found)

    first = build("a/staging/inventory")
    assert first["label"].startswith("staging-")
    assert first["label"] != build("b/staging/inventory")["label"]
    _defaults_record.record(store, first, apply=True)
    make_keys(store)
    assert (build("clone")["label"], build("clone", cluster_name="shop")["label"]) == (first["label"], "shop")
    (tmp_path / "pki/scale.json").unlink()
    assert (build("clone")["label"], build("clone", cluster_name="shop")["label"]) == ("", "")


def test_read_only_folder_keeps_working(store):
    make_keys(store)
    with mock.patch.object(_local, "write_private", side_effect=_local.LocalError("Read-only file system")):
        assert _defaults_record.record(store, topology(store, cluster_size=2000), apply=True) == []


OWN_OVERRIDES = {"masters_api_server_flags": {"etcd-servers-overrides": "/events#https://192.0.2.99:2379"}}


@pytest.mark.parametrize(
    ("is_new", "settings", "separate"),
    [
        (True, {"cluster_size": 200}, False),
        (True, {"cluster_size": 201}, True),
        (True, {"cluster_size": 201, "cluster_events_store": "shared"}, False),
        (True, {"cluster_size": 201, **OWN_OVERRIDES}, False),
        (False, {"cluster_size": 5000}, True),
        (False, {"cluster_events_store": "separate"}, True),
    ],
    ids=str,
)
def test_cluster_gets_an_etcd_for_events_as_it_grows(store, is_new, settings, separate):
    if is_new:
        _defaults_record.record(store, topology(store), apply=True)
    make_keys(store)
    found = topology(store, **settings)
    members = [name for name, host in found["hosts"].items() if "etcd_events" in host["kinds"]]
    assert members == list(found["etcd_events_urls"]) == (found["etcd"] if separate else [])


@pytest.mark.parametrize(
    "former_defaults", [{}, dict.fromkeys(("events_by_size", "snapshots", "local_etcd", "strict_sandbox"), False)]
)
def test_record_of_an_earlier_format_opens_and_holds_no_safe_default_back(store, tmp_path, former_defaults):
    make_keys(store)
    record = {"size": 2000, "without_pools": 100, "pod_network": "10.244.0.0/14", **former_defaults}
    (tmp_path / "pki/scale.json").write_text(json.dumps(record))
    found = topology(store)
    assert (found["scale"]["size"], found["sandbox"]["is_strict"]) == (2000, True)
    assert {"etcd_balancer", "etcd_events"} <= set(found["hosts"]["m1"]["kinds"])
    assert _defaults_record.record(store, found, apply=True) == []


@pytest.mark.parametrize(
    ("settings", "named"),
    [
        ({"cluster_events_store": "separate", **OWN_OVERRIDES}, "etcd-servers-overrides"),
        ({"etcd_events_directory": "/var/lib/etcd/"}, "other etcd"),
    ],
    ids=str,
)
def test_etcd_for_events_that_cannot_work_is_refused(settings, named):
    assert {named in problem.what for problem in _inventory_checks.find_problems(inventory(**settings))} == {True}


@pytest.mark.parametrize(
    ("is_new", "abilities"),
    [(True, []), (True, ["nftables"]), (True, ["nftables", "policies"]), (False, ["nftables", "policies"])],
)
def test_running_cluster_gets_only_policies_from_its_kernels(store, is_new, abilities):
    if not is_new:
        make_keys(store)
    found, _problems = _defaults_record.with_initial_defaults(inventory(), store, abilities=abilities)
    _defaults_record.record(store, _topology.build_topology(found), apply=True)
    make_keys(store)
    later = topology(store)["scale"]
    assert [name for name in ("nftables", "policies") if later[name]] == (abilities if is_new else ["policies"])
    assert later["merged_eviction"] is is_new
    assert later["pool_checks"] is is_new


@pytest.mark.parametrize(
    ("is_new", "abilities", "mode"),
    [
        (True, ["flannel_nftables", "nftables"], "nftables"),
        (True, ["flannel_nftables"], "iptables"),
        (True, ["nftables"], "iptables"),
        (False, ["flannel_nftables", "nftables"], "iptables"),
    ],
)
def test_flannel_of_a_new_cluster_follows_kube_proxy_to_nftables(store, is_new, abilities, mode):
    if not is_new:
        make_keys(store)
    found, _problems = _defaults_record.with_initial_defaults(inventory(), store, abilities=abilities)
    _defaults_record.record(store, _topology.build_topology(found), apply=True)
    make_keys(store)
    assert topology(store)["network"]["plugin_mode"] == mode
