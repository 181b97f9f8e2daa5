# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module bundled_packages.

It sends the index of a repository, and then the packages that the host asks for.
"""

from __future__ import annotations

import base64
import tarfile
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils import _diff
from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._host_observation import Observation
from ....module_utils._packages import _model
from ....module_utils._problem import strip_unprintable
from ....modules.bundled_packages import ARGUMENT_SPEC
from ..._action import _base, _package_action
from ..._common import _arguments
from ..._common._facts import _observation
from ..._define._artifacts._unpacked_bundle import UnpackedBundle
from . import _packages

MODULE = "bundled_packages"

ALTERNATIVES = (
    "Or install them yourself, or set node_packages_from_bundle to false if this host has a mirror of its distribution."
)
ERRORS = (ArtifactError,)


def run(task: _package_action.PackageAction) -> dict[str, Any]:
    """Let the host plan with the index. Send packages only for a real installation."""
    settings = _arguments.validate(task.arguments, ARGUMENT_SPEC)
    bundle = UnpackedBundle(settings["bundle"])
    names = settings["names"]

    def read(name: str) -> bytes:
        return Path(bundle.verify_file(name)).read_bytes()

    repositories = _packages.read_repositories(bundle.list_names(f"{_packages.DIRECTORY}/"), read)
    if not repositories:
        return {"changed": False, "has_repositories": False, "plan": [], "packages": []}
    repository = choose_repository(repositories, _observation.get_current(task.variables), names=names)
    index = {name: base64.b64encode(read(repository.get_bundle_path(name))).decode() for name in repository.index}
    arguments = {"manager": repository.manager, "names": names, "index": index}

    def run_module(**options: str) -> dict[str, Any]:
        return task.run_module(MODULE, {**arguments, **options})

    # The plan waits too, because dependencies look broken in the middle of an update.
    module_result = task.run_when_unlocked(lambda: run_module(state="checked"))
    if module_result.get("failed"):
        raise _base.Refused(
            f"This host cannot install {', '.join(names)} from the packages for {repository} in the bundle. "
            f"{_format_failure(module_result)}\nNo package was changed. "
            "A bundle fits if it is newer than the packages of the host, and was made for this inventory. "
            f"Make a new one. {ALTERNATIVES}"
        )
    # The host chooses only among the files of its repository.
    requested = module_result.get("packages") or ()
    chosen = {name: file for name, file in repository.packages.items() if name in requested}
    files = {file: str(bundle.verify_file(repository.get_bundle_path(file))) for file in chosen.values()}
    changed = bool(files) and settings["state"] == "present"
    if changed and not task.check_mode:
        archive = _send_archive(task, files)
        module_result = task.run_when_unlocked(lambda: run_module(archive=archive))
        if module_result.get("failed"):
            raise _base.Refused(
                f"Installing {', '.join(names)} from the bundle failed. {_format_failure(module_result)}"
            )
    plan = [strip_unprintable(str(line)) for line in module_result.get("plan") or ()]
    result = {"changed": changed, "has_repositories": True, "plan": plan, "packages": list(chosen)}
    if changed:
        result["diff"] = _diff.format_plan(plan)
    return result


def _send_archive(task: _package_action.PackageAction, files: Mapping[str, str]) -> str:
    remote = task.remote_path("packages.tar")
    with tempfile.NamedTemporaryFile(prefix="quorate-packages-") as archive:
        with tarfile.open(archive.name, "w", dereference=True) as tar:
            for name, path in files.items():
                tar.add(path, name)
        try:
            task.send(archive.name, to=remote)
        except AnsibleError as error:
            raise _base.Refused(
                f"Sending the packages to {remote} failed: {error}. No package was changed. "
                "Check that the file system of remote_tmp has enough space, and run again."
            ) from error
    return remote


def choose_repository(
    repositories: Sequence[_packages.PackageRepository], observation: Observation, *, names: Sequence[str]
) -> _packages.PackageRepository:
    """Return the repository for the distribution and architecture of a host that lacks the packages C(names)."""
    platform = observation["platform"]
    is_red_hat = observation["probes"]["/etc/redhat-release"] == "filled"
    manager = _model.DNF if is_red_hat else _model.APT
    distribution = _model.get_distribution_id(platform["system"], manager=manager)
    wanted = f"{distribution}/{platform['architecture']}"
    for repository in repositories:
        if str(repository) == wanted:
            return repository
    available = ", ".join(str(repository) for repository in repositories)
    raise _base.Refused(
        f"This host lacks {', '.join(names)}, and the bundle has no packages for {strip_unprintable(wanted)}, "
        f"only for {available}. Make a new bundle with a machine of this distribution in bundle_package_hosts. "
        f"{ALTERNATIVES}"
    )


def _format_failure(module_result: Mapping[str, Any]) -> str:
    message = str(module_result.get("msg") or module_result)
    return strip_unprintable(" ".join(message.split()))
