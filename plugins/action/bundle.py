# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module bundle. It does all the work on the control node. No host is contacted."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping, Sequence
from importlib import metadata
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _cache, _skopeo
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle import (
    _archive,
    _control,
    _options,
    _packages,
    _standalone,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._archive import File
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import (
    _binaries,
    _bundle_charts,
    _bundle_needs,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions._bundle_needs import Need
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _warning
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

ARGUMENT_SPEC: dict[str, Any] = {
    **_options.ARGUMENT_SPEC,
    "digests": {"type": "path"},
    "path": {"type": "path", "required": True},
    "state": {"type": "str", "choices": ["prepared", "archive", "directory"], "default": "archive"},
}
UNKNOWN = File(b"", "")
"""In check mode, a file whose digest only its download would show."""


class ActionModule(_base.LocalAction):
    """Collect all that an inventory needs, and write it to one archive."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC
    ERRORS = (ArtifactError, _standalone.BundleError, _expressions.ExpressionError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        path = os.path.abspath(arguments["path"])
        try:
            if arguments["state"] == "directory":
                return self._fill_directory(path, arguments, task_vars)
            return self._write_archive(path, arguments, task_vars)
        except OSError as error:
            raise _base.Refused(
                f"{path} was not written: {error}. Check the permissions and the free space, and run again."
            ) from error

    def _progress(self, text: str) -> None:
        self._display.display(f"bundle: {text}")

    def _needs(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], **replaced: Any) -> list[Need]:
        found = _bundle_needs.collect_needs(
            self._templar,
            task_vars,
            architectures=arguments["architectures"],
            versions=arguments["versions"],
            replaced=replaced,
        )
        if any(need.archives or need.images for need in found):
            _skopeo.require()
        return found

    def _write_archive(self, path: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        topology, staging = _cluster_topology.of(task_vars), _run_folder.path("bundle")
        target = {
            "python": arguments["python"] or _standalone.python_version(),
            "architecture": arguments["control_architecture"] or _standalone.architecture(),
        }
        about = {"collection": _control.description()["version"], **target}
        _archive.check_place(path)
        _control.pip()
        files = _control.collection(private=[topology["directory"], topology["inventory_directory"]])
        charts = _bundle_charts.Charts(self._templar, task_vars, progress=self._progress)
        files |= _control.programs(
            arguments["programs"],
            needs_rclone=_bundle_needs.needs_rclone(task_vars),
            architecture=target["architecture"],
            helm=charts.find_helm(),
        )
        needs = self._needs(arguments, task_vars)
        if arguments["state"] == "prepared":
            staging.mkdir(exist_ok=True)
            return {"staging": str(staging)}
        files |= {_standalone.ARTIFACTS + key: file for key, file in self._artifacts(needs).items()}
        images = {image.directory: image for need in needs for image in need.images}
        if self._task.check_mode:
            files |= {name: File(b"", digest) for name, digest in charts.read_pins().items()}
            unknown = [*(f"{directory}/manifest.json" for directory in images), *_packages.announced(staging)]
            return _prediction(path, files | dict.fromkeys(unknown, UNKNOWN), about)
        files |= charts.download()
        for directory, image in images.items():
            _skopeo.for_registry(image.pulled, directory=str(staging / directory), progress=self._progress)
        self._progress(f"download the Python packages for Python {target['python']} on {target['architecture']}")
        files |= _control.wheels(_run_folder.path("wheels"), ansible=metadata.version("ansible-core"), **target)
        files |= _archive.below(staging)
        before, after = _archive.existing(path), _archive.manifest(files, about)
        if before != after:
            self._progress(f"write {path}")
            _archive.write(path, files, about=about, progress=self._progress)
        report = [
            f"{path} {'is up to date' if before == after else 'was written'}: {len(files)} files, {os.path.getsize(path) / 1e6:.0f} MB.",
            f"SHA-256: {File.at(path).digest}",
            f"It is for hosts with {' and '.join(arguments['architectures'])}, and a control node with Python {target['python']} on "
            f"{target['architecture']}.",
            _packages.summary(files),
            *charts.report(),
            "Take it along with the inventory, whose checksum file now has its binaries. Check both with the playbook check_bundle.",
        ]
        return _result([] if before == after else _plan(path, before.get("files", {}), after["files"]), report=report)

    def _artifacts(self, needs: Sequence[Need], *, digests: str | None = None) -> dict[str, File]:
        """Fetch, verify and pin the binaries and the image archives. One error lists all that are wrong."""
        files: dict[str, File] = {}
        problems: list[str] = []
        for need in needs:
            settings = {**need.settings, "digests": digests or need.settings["digests"]}
            resolver = _binaries.build_resolver(self, settings, host="bundle", check=self._task.check_mode)
            try:
                found = resolver.resolve(need.files, everything=need.everything, observed={})
            except ArtifactError as error:
                problems += str(error).splitlines()
                continue
            files |= {
                one.artifact.key: File(one.source, one.digest, is_program=one.artifact.mode == "0755") for one in found
            }
        if problems:
            raise ArtifactError("\n".join(dict.fromkeys(problems)))
        for need in needs:
            cache = _cache.Cache(need.settings["cache"])
            lock_file = _cache.LockFile(need.settings["lock_file"] or "", cache)
            for artifact, image in need.archives.items():
                if self._task.check_mode:
                    files[artifact.key] = File(b"", lock_file.read().get(artifact.key, ""))
                    continue
                made = _skopeo.archive(
                    artifact, **vars(image), lock_file=lock_file, cache=cache, progress=self._progress
                )
                files[artifact.key] = File(made.source, made.digest)
        return files

    def _fill_directory(self, path: str, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        _warning.deprecated("docs/examples/download.yml", instead="Use the playbook quorate.kubernetes.bundle")
        needs = self._needs(arguments, task_vars, artifacts_source="official", artifacts_images="archives")
        files = {Path(path, key): file for key, file in self._artifacts(needs, digests=arguments["digests"]).items()}
        differing = {
            target: file
            for target, file in files.items()
            if not target.is_file() or File.at(target).digest != file.digest
        }
        for target, file in {} if self._task.check_mode else differing.items():
            # Other users read the files, such as a web server.
            for folder in reversed([folder for folder in target.parents if not folder.exists()]):
                folder.mkdir()
                folder.chmod(0o755)
            with _cache.temporary(str(target)) as copy, file.open() as content:
                shutil.copyfileobj(content, copy)
                os.fchmod(copy.fileno(), 0o755 if file.is_program else 0o644)
        return _result(
            [f"write {target}" for target in differing], report=[f"{path} has {len(files)} files for this inventory."]
        )


def _prediction(path: str, files: Mapping[str, File], about: Mapping[str, str]) -> dict[str, Any]:
    """The result of check mode. What pip, package managers and registries would give counts as unchanged."""
    before = _archive.existing(path)
    had: dict[str, str] = before.get("files", {})
    compared = (_standalone.ARTIFACTS, _standalone.COLLECTION, _standalone.PROGRAMS)
    after = {
        name: digest
        for name, digest in had.items()
        if not name.startswith(compared) and not _packages.is_dropped(name, files)
    }
    after |= {name: after.get(name, "") if file is UNKNOWN else file.digest for name, file in files.items()}
    if after == had and about.items() <= before.items():
        return _result(
            [], report=[f"{path} is up to date, unless there are newer packages of Python or of the distributions."]
        )
    plan = _plan(path, had, after)
    return _result(plan, report=[f"{path} would be written.", *plan[1:]])


def _plan(path: str, before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    """One line for each directory that differs, and one for the whole collection."""
    lines = [f"write {path}"]
    for sign, own, other in (("+", after, before), ("-", before, after)):
        for name in sorted(name for name in own if name not in other or (sign == "+" and own[name] != other[name])):
            is_code = name.startswith(_standalone.COLLECTION) or name == _standalone.SCRIPT
            lines.append("+ the collection" if is_code else f"{sign} {os.path.dirname(name)}")
    return list(dict.fromkeys(lines))


def _result(plan: list[str], *, report: list[str]) -> dict[str, Any]:
    return {"changed": bool(plan), "plan": plan, "diff": _diff.of_plan(plan), "report": report}
