# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module bundle_check. It only reads files of the control node."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..module_utils._artifacts._plan import ArtifactError
from ..plugin_utils._action import _base
from ..plugin_utils._common._formats import _bundle_contents
from ..plugin_utils._define._artifacts import _cache
from ..plugin_utils._operations._bundle import _archive, _bundle_charts, _bundle_needs, _control, _options, _packages
from ..plugin_utils._settings._variables import _expressions

ARGUMENT_SPEC: dict[str, Any] = {
    **_options.ARGUMENT_SPEC,
    "packages": {"type": "bool", "default": True},
    "path": {"type": "path", "required": True},
}


class ActionModule(_base.LocalAction):
    """Fail unless a bundle is intact, and has all that the inventory needs."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC
    ERRORS = (ArtifactError, _bundle_contents.BundleError, _expressions.ExpressionError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        path = os.path.abspath(arguments["path"])
        if not os.path.exists(path):
            raise _base.Refused(
                f"{path} does not exist. Write it with the playbook bundle, "
                "or name another one with -e bundle_file=PATH."
            )
        self._display.display(f"bundle: read {path}")
        manifest, contents = _bundle_contents.verify_bundle(path)
        repositories = _packages.read_repositories(manifest["files"], lambda name: contents.documents[name])
        charts = _bundle_charts.Charts(self._templar, task_vars, progress=self._display.display)
        all_problems = [
            *self._find_problems(manifest, repositories, arguments, task_vars),
            *_find_chart_problems(manifest["files"], charts),
        ]
        if problems := list(dict.fromkeys(all_problems)):
            raise _base.Refused(
                f"The bundle {path} is intact, but does not fit this inventory:{_bundle_contents.format_problems(problems)}"
                "Write a new one with the playbook bundle, this inventory and this collection."
            )
        report = [
            f"{path} is intact, and has all that this inventory needs on {' and '.join(arguments['architectures'])}.",
            f"The control node needs Python {manifest['python']} on {manifest['architecture']}, and ssh.",
            _packages.summarize(manifest["files"]),
            *charts.report(),
        ]
        if not os.path.isdir(path):
            report.append(f"SHA-256: {_archive.BundleFile.from_path(path).digest}")
        return {"report": report}

    def _find_problems(
        self,
        manifest: _bundle_contents.Manifest,
        repositories: Sequence[_packages.PackageRepository],
        arguments: Mapping[str, Any],
        task_vars: Mapping[str, Any],
    ) -> Iterator[str]:
        needs = _bundle_needs.collect_needs(
            self._templar,
            task_vars,
            architectures=arguments["architectures"],
            versions=arguments["versions"],
        )
        yield from _find_control_node_problems(manifest, arguments, needs_rclone=_bundle_needs.needs_rclone(task_vars))
        yield from _find_artifact_problems(manifest["files"], needs)
        # Hosts use the repositories of a bundle whatever bundle_package_hosts says now.
        if repositories or arguments["packages"]:
            names = _bundle_needs.collect_system_packages(self._templar, task_vars)
            yield from _packages.find_problems(repositories, names=names, architectures=arguments["architectures"])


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
    manifest: _bundle_contents.Manifest, arguments: Mapping[str, Any], *, needs_rclone: bool
) -> Iterator[str]:
    files = manifest["files"]
    bundled_for = {"python": manifest["python"], "control_architecture": manifest["architecture"]}
    for option, value in bundled_for.items():
        if arguments[option] not in ("", value):
            yield f"its Python packages are for {value}, but bundle_{option} is {arguments[option]}"
    if not any(name.startswith(f"{_bundle_contents.WHEELS}ansible_core-") for name in files):
        yield "it lacks ansible-core"
    binaries = [os.path.basename(path) for path in arguments["programs"]]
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
