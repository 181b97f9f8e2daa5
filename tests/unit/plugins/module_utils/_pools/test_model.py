"""Names and addresses of pools."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model


@pytest.mark.parametrize(
    ("names", "name", "matches"),
    [
        ("web-*", "web-1", True),
        ("web-*", "my-web-1", False),
        ("*.internal", "a.internal", True),
        ("*.internal", "a-internal", False),
    ],
)
def test_pattern_matches_the_whole_name(names, name, matches):
    assert _model.Pool(names, "10.0.0.0/24", 1).has_name(name) is matches


def test_hardware_address_is_local_and_follows_from_the_address():
    assert _model.derive_tunnel_mac("192.168.77.200") == "02:70:c0:a8:4d:c8"
