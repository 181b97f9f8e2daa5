# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: warns about values that replace more than they name.

They take effect as they are written, and may be meant. So they are neither refused nor completed.
_settings/_upstream/_partial_settings.py has those of kubelet and etcd.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping
from typing import Any

from ..._common._formats._unit_arguments import format_flag_value
from .._model import Inventory
from .._values import _trusted_cas, _value_types
from ._host_settings import CONTROLLERS

RESOURCES = tuple(name for name, spec in _value_types.STRUCTURES.items() if spec is _value_types.RESOURCES)
EXEMPT_NAMESPACES = "masters_pod_security_exempt_namespaces"


def find_warnings(inventory: Inventory) -> list[str]:
    warnings: list[str] = []
    for master in inventory.masters:
        warnings += _check_exemptions(inventory, master)
        warnings += _check_controllers(inventory, master)
        for name in RESOURCES:
            resources = inventory.get_variable(master, name, {})
            warnings += _check_resources(name, resources, default=inventory.host_defaults.get(name) or {})
    trusted_cas: set[str] = set()
    for host in inventory.hosts:
        trusted_cas.update(inventory.get_variable(host, _trusted_cas.VARIABLE, ()))
    warnings += _trusted_cas.find_expired(sorted(trusted_cas), now=datetime.datetime.now(datetime.timezone.utc))
    return list(dict.fromkeys(warnings))


def _check_exemptions(inventory: Inventory, master: str) -> Iterator[str]:
    """Warn of a list that replaces the exempt namespaces. The sample in the documentation of Kubernetes is empty."""
    config = inventory.get_variable(master, "masters_admission_config", {}).get("PodSecurity")
    exemptions = config.get("exemptions") if isinstance(config, Mapping) else None
    if not isinstance(exemptions, Mapping) or not isinstance(exemptions.get("namespaces", ""), (list, type(None))):
        return
    replaced = inventory.get_option(master, EXEMPT_NAMESPACES) or ()
    if lost := [name for name in replaced if name not in (exemptions["namespaces"] or ())]:
        yield (
            f"exemptions.namespaces of PodSecurity in masters_admission_config replaces {EXEMPT_NAMESPACES}, and so "
            f"leaves out {', '.join(lost)}. Pod Security may then refuse the pods of add-ons and of the network. "
            f"Remove the key. If that is intended, set {EXEMPT_NAMESPACES} instead."
        )


def _check_controllers(inventory: Inventory, master: str) -> Iterator[str]:
    flag = inventory.get_flags(master, CONTROLLERS).get("controllers")
    place = f"controllers in {CONTROLLERS}" if flag else "masters_controllers"
    controllers = format_flag_value(flag or inventory.get_variable(master, "masters_controllers", ()))
    if controllers and "*" not in controllers.split(","):
        yield f'{place} turns off each controller that it does not name. To keep the default ones, add "*".'


def _check_resources(variable: str, resources: Mapping[str, Any], *, default: Mapping[str, Any]) -> Iterator[str]:
    # An empty mapping says that nothing is wanted there.
    if not resources:
        return
    lost = []
    for section, amounts in default.items():
        if resources.get(section) != {}:
            lost += [f"{section}.{name}: {amounts[name]}" for name in amounts if name not in resources.get(section, {})]
    if lost:
        yield (
            f"{variable} replaces its whole default, and so drops {', '.join(lost)}. "
            "Add what is missing. To do without requests or limits, set them to {}."
        )
