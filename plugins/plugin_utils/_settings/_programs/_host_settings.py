# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the flags and configuration that the inventory gives one host."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._common._formats._unit_arguments import format_flag_value, format_scalar
from .._model import Inventory

API_SERVER = "masters_api_server_flags"
CONTROLLERS = "masters_controller_manager_flags"
SCHEDULER = "masters_scheduler_flags"
KUBELET = "workers_kubelet_flags"
PROXY = "workers_kube_proxy_flags"


class HostSettings:
    """The settings of one host."""

    def __init__(self, inventory: Inventory, name: str) -> None:
        self.inventory = inventory
        self.name = name

    def get_given(self, variable: str) -> Any:
        """Return the value in the inventory, or None."""
        return self.inventory.get_variable(self.name, variable, None)

    def get_value(self, variable: str) -> Any:
        """Return the value in the inventory, or the default."""
        default = self.inventory.defaults.get(variable, self.inventory.host_defaults.get(variable))
        return self.inventory.get_variable(self.name, variable, default)

    def get_flags(self, variable: str) -> dict[str, str]:
        """Return the flags that the inventory adds or changes, as the unit has them."""
        given = self.inventory.get_flags(self.name, variable)
        return {
            name: format_flag_value(value)
            for name, value in given.items()
            if value is not None and format_scalar(value)
        }

    def keeps_flag(self, variable: str, flag: str) -> bool:
        """Return whether the inventory leaves a flag of the collection in the unit."""
        return flag not in (self.get_given(variable) or {}) or flag in self.get_flags(variable)

    def get_config(self, variable: str, *path: str) -> Any:
        """Return the value below these nested keys of a variable, or None."""
        value = self.get_given(variable)
        for key in path:
            value = value.get(key) if isinstance(value, Mapping) else None
        return value
