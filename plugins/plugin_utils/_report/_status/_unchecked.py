# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the playbook status has not looked at, and so must not call healthy."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import show_hosts
from ..._state._witness._validation import KEY_CATEGORIES
from . import _backups, _dns_path, _symptoms
from ._model import ClusterFacts
from ._terms import (
    ADDONS,
    ADMISSION,
    API,
    CERTIFICATES,
    DNS,
    ETCD,
    HOSTS,
    INVENTORY,
    KEYS,
    LOAD_BALANCERS,
    NETWORK,
    NODES,
    VERSIONS,
    WORKLOADS,
)

NEED_THE_API = (API, NODES, DNS, ADDONS, ADMISSION, WORKLOADS, INVENTORY)
NEED_THE_HOST = {
    "etcd": (CERTIFICATES, VERSIONS, HOSTS),
    "master": (KEYS,),
    "node": (NETWORK, DNS, LOAD_BALANCERS, CERTIFICATES, VERSIONS, HOSTS),
}
"""For each kind of host, the categories whose checks rely on its observation."""


def find_unknown_categories(facts: ClusterFacts) -> set[str]:
    """Return the categories that were not checked, or only in part."""
    unknown = {category for category, _what in list_unchecked(facts)}
    if not facts.api.is_complete:
        unknown.update(NEED_THE_API)
    if facts.etcd.problem:
        unknown.add(ETCD)
    for name in facts.list_unobserved_hosts():
        for kind in facts.topology["hosts"][name]["kinds"]:
            unknown.update(NEED_THE_HOST.get(kind, ()))
    return unknown


def list_unchecked(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Yield each part that was left out, after its category."""
    if unobserved := facts.list_unobserved_hosts():
        yield HOSTS, f"the units and files on {show_hosts(unobserved)}"
    if facts.is_outdated(KEY_CATEGORIES):
        yield CERTIFICATES, "the CAs (pki is not that of the cluster)"
    yield from _symptoms.list_unchecked(facts)
    yield from _dns_path.list_unchecked(facts)
    yield from _backups.list_unchecked(facts)
