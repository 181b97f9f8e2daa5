# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files that containerd imports, and how older nodes come to import them."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils import _host_observation

CONFIG = "/etc/containerd/config.toml"
DROP_INS = "/etc/containerd/conf.d/*.toml"
BINARIES = "/etc/containerd/binaries.toml"
"""Repeats the paths of runc and the CNI plugins after the drop-ins.

NVIDIA's toolkit copies them into its drop-in, which would keep the node on these versions.
"""


def keep_installed_config(
    component: _model.Component, files: Mapping[str, _host_observation.File | None]
) -> _model.Component:
    """Return containerd as an earlier release defined it, if its host lacks only the import of the drop-ins.

    So an update of the collection restarts nothing. Any other component is returned unchanged.
    """
    installed = files.get(CONFIG)
    wanted = {file.path: file for file in component.files}
    if not installed or CONFIG not in wanted or BINARIES not in wanted or files.get(BINARIES):
        return component
    imports = f'"{DROP_INS}", "{BINARIES}"'
    content = wanted[CONFIG].content.replace(f"imports = [{imports}]\n", "").replace(f", {imports}]", "]")
    former = dataclasses.replace(wanted[CONFIG], content=content)
    if former == wanted[CONFIG] or former.digest != installed["digest"]:
        return component
    wanted[CONFIG] = former
    del wanted[BINARIES]
    return dataclasses.replace(component, files=tuple(wanted.values()))
