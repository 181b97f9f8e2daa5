# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module package_repository.

It says what a connected machine downloads, and fetches the result.
"""

from __future__ import annotations

import tarfile
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils import _diff
from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._problem import strip_unprintable
from ....modules.package_repository import ARGUMENT_SPEC
from ..._action import _base, _host_action
from ..._common import _arguments
from . import _bundle_needs, _packages

MODULE = "package_repository"

REMEDY = (
    "bundle_package_hosts names the machines that download the packages. "
    "Each needs the distribution of the hosts, and sources that have their architectures. "
    "If the hosts have a mirror of their distribution, set it to []."
)


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Observe a connected machine, or let it download its share of the repositories."""
    arguments = _arguments.validate(task.arguments, ARGUMENT_SPEC)
    machine = task.contacted_host
    names = arguments["names"] or _bundle_needs.collect_system_packages(task.templar, task.variables)
    if not names:
        return {"changed": False, "machine": machine, "distribution": "", "architecture": "", "plan": []}
    try:
        if arguments["state"] == "observed":
            return {"changed": False, **_observe(task, machine)}
        platform = next((entry for entry in arguments["machines"] if entry["machine"] == machine), None)
        if platform is None:
            platform = _observe(task, machine)
        machines = arguments["machines"] or [platform]
        architectures = _packages.assign_architectures(machine, machines, architectures=arguments["architectures"])
        plan = [
            _download(task, Path(arguments["dest"], platform["distribution"], architecture), names)
            for architecture in architectures
        ]
    except (AnsibleError, ArtifactError, OSError, tarfile.TarError) as error:
        raise _base.Refused(f"{machine} cannot download the packages of the distribution. {error}\n{REMEDY}") from None
    result = {key: platform[key] for key in ("machine", "distribution", "architecture")}
    return {**result, "changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan)}


def _observe(task: _host_action.HostAction, machine: str) -> dict[str, str]:
    module_result = _execute(task, {"state": "observed"})
    platform = {key: str(module_result.get(key)) for key in ("distribution", "architecture")}
    # It becomes the name of a directory.
    if not _packages.DISTRIBUTION_PATTERN.fullmatch(platform["distribution"]):
        raise ArtifactError(f"Its /etc/os-release names the distribution {platform['distribution'][:80]!r}.")
    return {"machine": machine, **platform}


def _download(task: _host_action.HostAction, directory: Path, names: Mapping[str, Sequence[str]]) -> str:
    """Fetch one repository into a directory DISTRIBUTION/ARCHITECTURE, and return its line of the plan."""
    title = f"{directory.parent.name}/{directory.name}"
    # Also in check mode: it is in the temporary directory of the run, and tells the module bundle what would come.
    directory.mkdir(parents=True)
    if task.check_mode:
        return f"{title}: download the packages"
    task.display.display(f"Downloading the packages of {title}")
    _execute(task, {"dest": task.remote_path(), "architectures": [directory.name], "names": names})
    with tempfile.TemporaryDirectory(dir=directory.parent) as work:
        task.connection.fetch_file(task.remote_path(f"{directory.name}.tar"), f"{work}/archive")
        _packages.unpack(Path(work, "archive"), directory)
    sizes = [path.stat().st_size for path in directory.iterdir() if path.suffix in (".deb", ".rpm")]
    return f"{title}: {len(sizes)} packages, {sum(sizes) / 1e6:.0f} MB"


def _execute(task: _host_action.HostAction, arguments: dict[str, Any]) -> dict[str, Any]:
    module_result = task.run_module(MODULE, arguments)
    if module_result.get("failed"):
        message = str(module_result.get("msg") or module_result)
        raise ArtifactError(strip_unprintable(" ".join(message.split())))
    return module_result
