"""What cannot change in an existing host or cluster."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _immutable
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from tests import observations
from tests.unit.plugins.plugin_utils._settings._network.test_network import OWN
from tests.unit.plugins.plugin_utils._settings.test_topology import fact


@pytest.mark.parametrize(
    ("name", "etcd", "expected"),
    [
        pytest.param("m1", {"elsewhere": []}, [], id="the same"),
        pytest.param("m2", None, ["built as m1"], id="renamed"),
        pytest.param("m1", {"elsewhere": ["/var/lib/etcd"]}, ["data in /var/lib/etcd"], id="other directory"),
    ],
)
def test_what_cannot_change(name, etcd, expected):
    found = [
        one.what
        for one in _immutable.check_identity(
            PreflightFacts({}, {}), {"name": name}, {**observations.built_as("m1", "192.0.2.1"), "etcd": etcd}
        )
    ]
    assert len(found) == len(expected)
    assert all(part in problem for part, problem in zip(expected, found))


def test_network_cannot_change_in_either_direction():
    usual, own = fact()["fixed_settings"], fact(**OWN)["fixed_settings"]
    assert _immutable.describe_setting_changes(own, recorded="") == []
    assert _immutable.describe_setting_changes(own, recorded=json.dumps(usual)) == [
        "cluster_network from flannel to none"
    ]
    assert _immutable.describe_setting_changes(usual, recorded=json.dumps(own)) == [
        "cluster_network from none to flannel"
    ]
