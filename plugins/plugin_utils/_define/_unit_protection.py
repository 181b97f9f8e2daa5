# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the drop-in that keeps each component of the table running, and puts it before pods.

It is not an input of its component, because systemd applies it without a restart. It also protects units from the templates of users.
"""

# What kubeadm, k3s, Talos or upstream's units have, and why it is left out:
#
# Liveness probes, WatchdogSec  They restart a slow member or API server without asking for the quorum, and an overload makes all of
#                               them slow at once. Load balancers avoid a process that hangs, status names it, and heal replaces a member.
# Waiting for the clock         A host without a time server would never start. Components retry until their certificates are valid.
# After=remote-fs.target        A unit waits for the file systems of its own data, and for no others.
# Requires                      A unit whose dependency has failed once is never started again.
# LimitNOFILE, LimitNPROC       Go and haproxy raise their limit of files to systemd's 524288. Containers would inherit larger limits.
# LimitCORE, GOTRACEBACK=crash  A core dump has keys and Secrets, and a crash loop would fill the disk with them.
# A longer RestartSec           It delays each recovery, and the rollback of a run. RestartSteps needs systemd 254.
# ExecStartPre=modprobe         systemd-modules-load does that. Only kube-proxy has it, for IPVS in its sandbox.
# MemoryMin                     A hard minimum also pins page cache, so pods would be killed for it. MemoryLow gives way first.

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ...module_utils import _component_table
from ...module_utils._components import _model, _unit_file

# Guaranteed pods have the OOM score -997, and all others a positive one. Other services have the weight 100.
AUXILIARY = {"OOMScoreAdjust": "-900"}
ESSENTIAL = {
    "OOMScoreAdjust": "-999",
    "CPUWeight": "200",
    "IOWeight": "200",
    "MemoryLow": "128M",
    "TasksMax": "infinity",
}
BY_ROLE = {
    # A late heartbeat or a slow fsync causes an election.
    "etcd": {
        "CPUWeight": "1000",
        "IOWeight": "1000",
        "IOSchedulingClass": "best-effort",
        "IOSchedulingPriority": "0",
        "MemoryLow": "infinity",
    },
    "masters": {"CPUWeight": "400", "MemoryLow": "infinity"},
    # After a power cut, a runtime may check its data for minutes. A timeout would end each attempt.
    "container_runtime": {"KillMode": "process", "TimeoutStartSec": "infinity"},
}

COMPONENTS = {component.name: component for component in _component_table.iter_components()}


def build_drop_in(name: str, *, unit: str, data_directories: Sequence[str]) -> dict[str, Any]:
    """Build the entry for the option C(files) of a component."""
    component = COMPONENTS[name]
    lines = []
    if component.role == "container_runtime":
        # Runtimes manage cgroups through D-Bus, which has to outlast them in a shutdown.
        lines.append("After=dbus.service")
    lines += ["", "[Service]"]
    own_directives = dict(_unit_file.parse_directives(unit))
    for directive, value in _choose_priority(component).items():
        if directive not in own_directives:
            lines.append(f"{directive}={value}")
    if data_directories:
        lines.append(f"ExecStartPre={_build_mount_command(data_directories)}")
    return _build_entry(name, lines)


def build_retry_drop_in(name: str) -> dict[str, Any]:
    """Build the entry for a unit that runs once at each boot, such as the import of images."""
    return _build_entry(name, ["", "[Service]", "Restart=on-failure", "RestartSec=5"])


def _build_entry(name: str, lines: Sequence[str]) -> dict[str, Any]:
    content = "\n".join(["[Unit]", "StartLimitIntervalSec=0", *lines]) + "\n"
    return {"path": _model.Component(name).protection_path, "content": content, "mode": "0600", "restart": False}


def _choose_priority(component: _component_table.ComponentRow) -> dict[str, str]:
    if not component.is_essential:
        return AUXILIARY
    return {**ESSENTIAL, **BY_ROLE.get(component.role, {})}


def _build_mount_command(directories: Sequence[str]) -> str:
    """A command that mounts the file systems of the directories, or fails.

    With RequiresMountsFor in the unit itself, systemd would not try again after a disk has missed its timeout.
    """
    paths = " ".join(_quote(directory) for directory in directories)
    requirement = _quote(f"--property=RequiresMountsFor={paths}").replace("%", "%%").replace("$", "$$")
    description = _quote("--description=Mount the data directories of %n")
    return f"+/usr/bin/env systemd-run --quiet --collect --service-type=oneshot {description} {requirement} true"


def _quote(word: str) -> str:
    escaped = word.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return f'"{escaped}"'
