"""The order of the add-ons if one of them is the CNI."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons._network_order import (
    put_network_first,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import Addon

ADDONS = [
    Addon("coredns"),
    Addon("storage"),
    Addon("kinds"),
    Addon("secret", needs=("kinds",)),
    Addon("shop", wait=False),
    Addon("cni", needs=("secret", "coredns")),
]


def describe(ordered):
    return " ".join(addon.name if addon.wait else f"({addon.name})" for addon in ordered)


@pytest.mark.parametrize(
    ("has_network", "check_mode", "expected"),
    [
        (False, False, "(coredns) (kinds) (secret) cni coredns storage (shop)"),
        (True, False, "(coredns) kinds secret cni coredns storage (shop)"),
        (True, True, "(coredns) kinds secret cni storage (shop)"),
    ],
)
def test_order_with_parentheses_for_no_wait(has_network, check_mode, expected):
    ordered = put_network_first(ADDONS, network=["cni"], has_network=has_network, check_mode=check_mode)
    assert describe(ordered) == expected


def test_earlier_manifests_stay_before_the_cni_unless_they_need_something():
    files = {"files": ["a.yml"]}
    addons = [
        Addon("storage"),
        Addon("keys", manifests=files),
        Addon("shop", manifests=files, needs=("storage",)),
        Addon("cni"),
        Addon("policies", manifests=files),
    ]
    ordered = put_network_first(addons, network=["cni"], has_network=False, check_mode=False)
    assert describe(ordered) == "(keys) cni storage keys shop policies"
