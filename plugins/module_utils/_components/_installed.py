# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds all components of a host, and tells them from services of others that have the same names."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _units

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Component, File


class Installed(NamedTuple):
    """These sections of an observation."""

    components: dict[str, Component]
    files: dict[str, File | None]
    unmanaged_services: list[str]


def observe(records: Mapping[str, Mapping[str, Any]], *, services: Iterable[str], digests: _files.Digests) -> Installed:
    """The recorded components, and those of C(services) that run. One without a record is ours if it was started with a digest of its inputs."""
    unrecorded = _units.running_services([name for name in services if name not in records])
    found = _observe.observe([*records, *unrecorded], records, digests)
    unmanaged = [name for name in unrecorded if not found["components"][name]["unit"]["inputs"]]
    return Installed(
        {name: one for name, one in found["components"].items() if name not in unmanaged}, found["files"], unmanaged
    )


def with_stale_network(
    components: Mapping[str, Component], *, recorded: Iterable[str], reason: str
) -> dict[str, Component]:
    """If the pods of a node need new addresses, kubelet and the components of the pod network have drifted."""
    stale = {*_component_table.of_pod_network(), "kubelet"}.intersection(recorded) if reason else set()
    return {name: {**one, "drift": [reason]} if name in stale else one for name, one in components.items()}
