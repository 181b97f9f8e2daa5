# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps a unit file of an earlier release that differs only by its start limit.

A drop-in turns the limit off. Removing its lines too would restart every component, and a load balancer would drop its
connections. So these lines stay until the unit changes for another reason.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _containerd_imports, _model

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils import _host_observation

START_LIMITS = (
    "StartLimitIntervalSec=0",
    "StartLimitIntervalSec=60\nStartLimitBurst=20",
    "StartLimitIntervalSec=120\nStartLimitBurst=30",
    "StartLimitIntervalSec=120\nStartLimitBurst=60",
    "StartLimitIntervalSec=120\nStartLimitBurst=120",
    (
        "# flanneld exits until kubelet has registered the node, and systemd starts it again. "
        "These limits stop that after half an hour.\nStartLimitIntervalSec=3600\nStartLimitBurst=1800"
    ),
)
"""The last lines of the section [Unit] in released units."""


def keep_installed_files(
    component: _model.Component, files: Mapping[str, _host_observation.File | None]
) -> _model.Component:
    """Return the component with those files of an earlier release whose update is not worth a restart."""
    return _keep_installed_unit(_containerd_imports.keep_installed_config(component, files), files)


def _keep_installed_unit(
    component: _model.Component, files: Mapping[str, _host_observation.File | None]
) -> _model.Component:
    """Return the component with the unit that its host has, if that only adds a start limit.

    Otherwise return it unchanged.
    """
    installed = files.get(component.unit_path)
    if not installed or component.protection_path not in component.paths():
        return component
    for limit in START_LIMITS:
        former_unit = component.unit.replace("\n\n[Service]", f"\n{limit}\n\n[Service]", 1)
        if _model.File(component.unit_path, former_unit).digest == installed["digest"]:
            return dataclasses.replace(component, unit=former_unit)
    return component
