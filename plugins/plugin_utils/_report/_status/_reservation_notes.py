# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the nodes that give all their memory to pods.

It does not change the state of the cluster.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils._problem import show_hosts
from ..._settings._programs import _node_protection
from ._model import MachineSettings
from ._terms import NODES

SETTING = "workers_reserve_resources"
CONFIG = "workers_kubelet_config"
FLAGS = "workers_kubelet_flags"
VARIABLES = (SETTING, CONFIG, FLAGS)


def build_notes(machines: Mapping[str, MachineSettings], *, reserves_by_default: bool) -> Iterator[dict[str, str]]:
    """Yield one note for all nodes and pools on which kubelet reserves no memory for the system."""
    names = [
        name for name, machine in machines.items() if _is_unprotected(machine, reserves_by_default=reserves_by_default)
    ]
    if names:
        what = f"no memory is reserved on {show_hosts(names)}, so pods can use all of it. Set {SETTING}: true; see docs/settings.md#reserve-memory-and-cpu"
        yield {"category": NODES, "what": what, "setting": SETTING}


def _is_unprotected(machine: MachineSettings, *, reserves_by_default: bool) -> bool:
    if "node" not in machine.kinds or any(name in machine.unknown for name in VARIABLES):
        return False
    if machine.values.get(SETTING, reserves_by_default):
        return False
    reserved = _node_protection.find_reserved(
        config=machine.values.get(CONFIG, {}), flags=machine.values.get(FLAGS, {})
    )
    return "memory" not in reserved
