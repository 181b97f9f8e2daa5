"""Who a host says it is."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _identity
from tests import observations


@pytest.mark.parametrize("component", ["kubelet", "etcd"])
def test_identity_is_that_of_the_certificate(component):
    built = observations.built_as("m1", "192.0.2.1", components=[component])
    assert _identity.of(built) == _identity.Identity("m1", "192.0.2.1")
    assert _identity.of({**built, "components": {}}) == _identity.Identity()


def test_damaged_certificate_is_no_identity():
    """The run replaces it."""
    built = observations.built_as("m1", "192.0.2.1")
    assert (
        _identity.of({**built, "certificates": {path: {"pem": "x"} for path in built["certificates"]}})
        == _identity.Identity()
    )


def test_machine_that_is_another_host_of_the_inventory():
    hosts = {"M1": {"name": "m1"}, "w1": {"name": "w1"}, "w2": {"name": "w2"}}
    identities = {"M1": _identity.Identity("m1"), "w1": _identity.Identity("m1"), "w2": _identity.Identity("other")}
    assert [line.partition(".")[0] for line in _identity.confusions(hosts, identities)] == [
        "w1: This machine was built as M1"
    ]
