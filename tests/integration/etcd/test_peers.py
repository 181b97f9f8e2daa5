"""A witness lists the members that an inventory lacks, also without a quorum."""

from __future__ import annotations

import urllib.parse

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._witness import _peers_observe

from .harness import NEWER, OLDER, binaries


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_members_that_the_inventory_lacks(cluster, version):
    own, second, third = cluster.bootstrap("m1", "m2", "m3", version=version)
    files = [str(cluster.authority.folder / name) for name in ("ca.crt", "operator.crt", "operator.key")]
    connection = _client.EtcdConnection((own.client_url,), *files, etcdctl=str(binaries(version) / "etcdctl"))

    def testimony():
        found = _peers_observe.observe_members(
            connection, expected={"m1": urllib.parse.urlsplit(own.peer_url).hostname}
        )
        return found and (found["is_current"], {one["name"]: one["runs"] for one in found["others"]})

    assert testimony() == (True, {"m2": True, "m3": True})
    second.stop()
    third.stop()
    assert testimony() == (False, {"m2": False, "m3": False})
    own.stop()
    assert testimony() is None
