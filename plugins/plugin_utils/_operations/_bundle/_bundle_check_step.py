# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check a bundle against its manifest and the inventory.

Fails if a file is damaged, missing, unlisted or unsafe to unpack, if the inventory needs another one, or if the
checksum file disagrees.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._artifacts._plan import ArtifactError
from ..._action import _base
from ..._common._arguments import LocalPath
from ..._define._artifacts import _bundle_contents, _cache
from ..._settings._variables import _expressions
from . import _archive, _bundle_charts, _bundle_needs, _control, _options, _packages

ERRORS = (ArtifactError, _bundle_contents.BundleError, _expressions.ExpressionError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_options.BundleOptions):
    """The arguments of the task.

    Attributes:
        packages: whether the bundle must have the packages of a distribution.
    """

    path: LocalPath
    packages: bool = True


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    path = os.path.abspath(arguments.path)
    if not os.path.exists(path):
        raise _base.Refused(
            f"{path} does not exist. Write it with the playbook bundle, or name another one with -e bundle_file=PATH."
        )
    task.display.display(f"bundle: read {path}")
    manifest, contents = _bundle_contents.verify_bundle(path)
    repositories = _packages.read_repositories(manifest["files"], lambda name: contents.documents[name])
    charts = _bundle_charts.Charts(task.templar, task.variables, progress=task.display.display)
    all_problems = [
        *_find_problems(task, manifest, repositories, arguments),
        *_find_chart_problems(manifest["files"], charts),
    ]
    if problems := list(dict.fromkeys(all_problems)):
        raise _base.Refused(
            f"The bundle {path} is intact, but does not fit this inventory:{_bundle_contents.format_problems(problems)}"
            "Write a new one with the playbook bundle, this inventory and this collection."
        )
    report = [
        f"{path} is intact, and has all that this inventory needs on {' and '.join(arguments.architectures)}.",
        f"The control node needs Python {manifest['python']} on {manifest['architecture']}, and ssh.",
        _packages.summarize(manifest["files"]),
        *charts.report(),
    ]
    if not os.path.isdir(path):
        report.append(f"SHA-256: {_archive.BundleFile.from_path(path).digest}")
    return {"report": report}


def _find_problems(
    task: _base.Action,
    manifest: _bundle_contents.Manifest,
    repositories: Sequence[_packages.PackageRepository],
    arguments: Arguments,
) -> Iterator[str]:
    needs = _bundle_needs.collect_needs(
        task.templar,
        task.variables,
        architectures=arguments.architectures,
        versions=arguments.versions,
    )
    yield from _find_control_node_problems(manifest, arguments, needs_rclone=_bundle_needs.needs_rclone(task.variables))
    yield from _find_artifact_problems(manifest["files"], needs)
    # Hosts use the repositories of a bundle whatever bundle_package_hosts says now.
    if repositories or arguments.packages:
        names = _bundle_needs.collect_system_packages(task.templar, task.variables)
        yield from _packages.find_problems(repositories, names=names, architectures=arguments.architectures)


def _find_artifact_problems(files: Mapping[str, str], needs: Sequence[_bundle_needs.Need]) -> Iterator[str]:
    for need in needs:
        lock_file = _cache.ChecksumFile(need.settings["lock_file"] or "", _cache.ArtifactCache(need.settings["cache"]))
        pins = {_bundle_contents.ARTIFACTS + key: digest for key, digest in lock_file.read().items()}
        for name in need.names():
            if name not in files:
                yield f"it lacks {name}"
            elif name in pins and pins[name] != files[name]:
                yield f"{name} does not match its checksum in {lock_file.path}"


def _find_chart_problems(files: Mapping[str, str], charts: _bundle_charts.Charts) -> Iterator[str]:
    if charts and f"{_bundle_contents.PROGRAMS}helm" not in files:
        yield "it lacks helm for the control node"
    for name, pin in charts.read_pins().items():
        if name not in files:
            yield f"it lacks {name}"
        elif pin not in ("", files[name]):
            yield f"{name} does not match its checksum in the checksum file"


def _find_control_node_problems(
    manifest: _bundle_contents.Manifest, arguments: Arguments, *, needs_rclone: bool
) -> Iterator[str]:
    files = manifest["files"]
    if arguments.python not in ("", manifest["python"]):
        yield f"its Python packages are for {manifest['python']}, but bundle_python is {arguments.python}"
    if arguments.control_architecture not in ("", manifest["architecture"]):
        yield f"its Python packages are for {manifest['architecture']}, but bundle_control_architecture is {arguments.control_architecture}"
    if not any(name.startswith(f"{_bundle_contents.WHEELS}ansible_core-") for name in files):
        yield "it lacks ansible-core"
    binaries = [os.path.basename(path) for path in arguments.programs]
    if needs_rclone:
        binaries.append("rclone")
    for name in binaries:
        if _bundle_contents.PROGRAMS + name not in files:
            yield f"it lacks {name} for the control node"
    # Another collection may need other files.
    running_collection = _control.list_collection_files(private=[])
    code_files = [name for name in running_collection if name.startswith(_control.CODE_PREFIXES)]
    if any(files.get(name) != running_collection[name].digest for name in code_files):
        yield f"its collection ({manifest['collection']}) differs from the one that runs this check"
