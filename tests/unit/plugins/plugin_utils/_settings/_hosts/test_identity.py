"""Who a host says it is."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _identity
from tests import observations


@pytest.mark.parametrize("component", ["kubelet", "etcd"])
def test_identity_is_that_of_the_certificate(component):
    built = observations.built_as("m1", "192.0.2.1", components=[component])
    assert _identity.read_identity(built) == _identity.HostIdentity("m1", "192.0.2.1")
    assert _identity.read_identity({**built, "components": {}}) == _identity.HostIdentity()


def test_damaged_certificate_is_no_identity():
    """The run replaces it."""
    built = observations.built_as("m1", "192.0.2.1")
    assert (
        _identity.read_identity({**built, "certificates": {path: {"pem": "x"} for path in built["certificates"]}})
        == _identity.HostIdentity()
    )


def test_machine_that_is_another_host_of_the_inventory():
    hosts = {"M1": {"name": "m1"}, "w1": {"name": "w1"}, "w2": {"name": "w2"}}
    identities = {
        "M1": _identity.HostIdentity("m1"),
        "w1": _identity.HostIdentity("m1"),
        "w2": _identity.HostIdentity("other"),
    }
    assert [line.partition(".")[0] for line in _identity.find_swapped_hosts(hosts, identities)] == [
        "w1: This machine was built as M1"
    ]
