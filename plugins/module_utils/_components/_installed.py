# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells the components of a host from foreign services with the same names."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from .. import _component_table, _effects
from .._host import _files, _units
from . import _observe

if TYPE_CHECKING:
    from .._host_observation import Component, File


class InstalledServices(NamedTuple):
    """The three sections of a host's observation that describe its services."""

    components: dict[str, Component]
    files: dict[str, File | None]
    unmanaged_services: list[str]


def observe(
    records: Mapping[str, Mapping[str, Any]], *, services: Iterable[str], digests: _files.DigestCache
) -> InstalledServices:
    """Observe the recorded components, and those of C(services) that run.

    A service without a record belongs to the collection if it was started with a digest of its inputs.
    """
    unrecorded = _units.find_running_services([name for name in services if name not in records])
    observation = _observe.observe([*records, *unrecorded], records, digests)
    components = observation["components"]
    unmanaged = [name for name in unrecorded if not components[name]["unit"]["inputs"]]
    managed = {name: component for name, component in components.items() if name not in unmanaged}
    return InstalledServices(managed, observation["files"], unmanaged)


def mark_stale_network(
    components: Mapping[str, Component], *, recorded: Iterable[str], reason: str
) -> dict[str, Component]:
    """Give kubelet and the pod network drift, if there is a reason why the pods of the node need new addresses."""
    result = dict(components)
    if reason:
        affected = {*_component_table.list_pod_network_components(), "kubelet"}
        for name in affected.intersection(recorded, components):
            effects = {**components[name].get("effects", {}), reason: _effects.CUT_OFF}
            result[name] = {**components[name], "drift": [reason], "effects": effects}
    return result
