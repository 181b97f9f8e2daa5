"""Which pod network a cluster gets if its inventory names none."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _scale_record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply
from tests.unit.plugins.plugin_utils._inventory.test_topology import inventory


@pytest.fixture
def store(tmp_path):
    return _authority.AuthorityStore(str(tmp_path / "pki"))


def make_keys(store):
    _authority_apply.AuthorityMaker(store, _authority_apply.Settings(passphrase="", days=30, key_type="ecdsa-p256")).carry_out()


def topology(store, **settings):
    found, problems = _scale_record.with_scale(inventory(**settings), store)
    assert problems == []
    return _topology.topology(found).as_fact()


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
    _scale_record.record(store, first, apply=True)
    make_keys(store)
    assert first["networks"]["pods"] == topology(store, **settings)["networks"]["pods"] == network


def test_cluster_of_an_earlier_version_keeps_its_network_and_its_folder(store, tmp_path):
    make_keys(store)
    found = topology(store)
    assert found["networks"]["pods"] == "10.244.0.0/16"
    assert _scale_record.record(store, found, apply=True) == []
    assert not (tmp_path / "pki/scale.json").exists()


def test_read_only_folder_keeps_working(store):
    make_keys(store)
    with mock.patch.object(_local, "write_private", side_effect=_local.LocalError("Read-only file system")):
        assert _scale_record.record(store, topology(store, cluster_size=2000), apply=True) == []
