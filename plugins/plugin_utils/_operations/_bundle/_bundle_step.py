# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write one archive with all that an inventory needs in an air gap.

Collects binaries and images for the hosts and pools of C(cluster_topology), the collection, and its Python packages.
Adds the binaries and image archives to the checksum file. In check mode, nothing is downloaded, so newer Python
packages and changes in C(staging) are not noticed.
"""

from __future__ import annotations

import dataclasses
import functools
import importlib.metadata
import os
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ....module_utils import _diff
from ....module_utils._artifacts._plan import ArtifactError
from ..._action import _base
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology
from ..._common._run_files import _run_folder
from ..._define import _binaries
from ..._define._artifacts import _bundle_contents, _cache, _skopeo
from ..._settings._variables import _expressions
from . import _archive, _bundle_charts, _bundle_needs, _control, _options, _packages
from ._archive import BundleFile
from ._bundle_needs import Need

UNKNOWN_FILE = BundleFile(b"", "")
"""In check mode, a file whose digest only its download would show."""
ERRORS = (ArtifactError, _bundle_contents.BundleError, _expressions.ExpressionError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_options.BundleOptions):
    """The arguments of the task.

    Attributes:
        state: C(prepared) only checks the options and the tools, and creates C(staging). C(archive) writes the archive,
            with all files of C(staging).
    """

    state: Literal["prepared", "archive"] = "archive"
    path: LocalPath


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    path = os.path.abspath(arguments.path)
    try:
        return _write_archive(task, path, arguments)
    except OSError as error:
        raise _base.Refused(
            f"{path} was not written: {error}. Check the permissions and the free space, and run again."
        ) from error


def _report_progress(task: _base.Action, text: str) -> None:
    task.display.display(f"bundle: {text}")


def _collect_needs(task: _base.Action, arguments: Arguments) -> list[Need]:
    """Find the binaries and images that the inventory needs."""
    needs = _bundle_needs.collect_needs(
        task.templar,
        task.variables,
        architectures=arguments.architectures,
        versions=arguments.versions,
    )
    if any(need.archives or need.images for need in needs):
        _skopeo.require_installed(for_registry=any(need.images for need in needs))
    return needs


def _write_archive(task: _base.Action, path: str, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    staging = _run_folder.path("bundle")
    python = arguments.python or _bundle_contents.get_python_version()
    architecture = arguments.control_architecture or _bundle_contents.get_architecture()
    metadata: _bundle_contents.BundleMetadata = {
        "collection": _control.read_collection_metadata()["version"],
        "python": python,
        "architecture": architecture,
    }

    # Everything that can fail without a download comes first.
    _archive.check_destination(path)
    _control.find_pip()
    files = _control.list_collection_files(private=[topology["directory"], topology["inventory_directory"]])
    charts = _bundle_charts.Charts(task.templar, task.variables, progress=functools.partial(_report_progress, task))
    files |= _control.collect_binaries(
        arguments.programs,
        needs_rclone=_bundle_needs.needs_rclone(task.variables),
        architecture=architecture,
        helm=charts.find_helm(),
    )
    needs = _collect_needs(task, arguments)
    if arguments.state == "prepared":
        staging.mkdir(exist_ok=True)
        return {"staging": str(staging)}

    files |= {_bundle_contents.ARTIFACTS + key: file for key, file in _fetch_artifacts(task, needs).items()}
    images = _list_registry_images(needs)
    if task.check_mode:
        files |= {name: BundleFile(b"", digest) for name, digest in charts.read_pins().items()}
        files |= {f"{directory}/manifest.json": UNKNOWN_FILE for directory in images}
        files |= dict.fromkeys(_packages.list_planned_descriptions(staging), UNKNOWN_FILE)
        return _predict_result(path, files, metadata)

    files |= charts.download()
    for directory, reference in images.items():
        _skopeo.copy_for_registry(
            reference, directory=str(staging / directory), progress=functools.partial(_report_progress, task)
        )
    _report_progress(task, f"download the Python packages for Python {python} on {architecture}")
    files |= _control.download_wheels(
        _run_folder.path("wheels"),
        ansible=importlib.metadata.version("ansible-core"),
        python=python,
        architecture=architecture,
    )
    files |= _archive.collect_files(staging)

    plan = _write_if_changed(task, path, files, metadata)
    outcome = "was written" if plan else "is up to date"
    host_architectures = " and ".join(arguments.architectures)
    report = [
        f"{path} {outcome}: {len(files)} files, {os.path.getsize(path) / 1e6:.0f} MB.",
        f"SHA-256: {BundleFile.from_path(path).digest}",
        f"It is for hosts with {host_architectures}, and a control node with Python {python} on {architecture}.",
        _packages.summarize(files),
        *charts.report(),
        "Copy it together with the inventory, whose checksum file now has its binaries. "
        "Check both with the playbook check_bundle.",
    ]
    return _build_result(plan, report=report)


def _write_if_changed(
    task: _base.Action, path: str, files: Mapping[str, BundleFile], metadata: _bundle_contents.BundleMetadata
) -> list[str]:
    """Write the archive unless it is up to date, and return the changes."""
    old_manifest = _archive.read_existing_manifest(path)
    new_manifest = _archive.build_manifest(files, metadata)
    if old_manifest == new_manifest:
        return []
    _report_progress(task, f"write {path}")
    _archive.write(path, files, metadata=metadata, progress=functools.partial(_report_progress, task))
    old_digests = old_manifest["files"] if old_manifest else {}
    return _describe_changes(path, old_digests, new_manifest["files"])


def _fetch_artifacts(task: _base.Action, needs: Sequence[Need]) -> dict[str, BundleFile]:
    """Fetch, verify and pin the binaries and the image archives. One error lists all that are wrong."""
    files: dict[str, BundleFile] = {}
    problems: list[str] = []
    for need in needs:
        resolver = _binaries.build_resolver(need.settings, host="bundle", check=task.check_mode)
        try:
            pinned = resolver.resolve(need.files, everything=need.everything, observed={})
        except ArtifactError as error:
            problems += str(error).splitlines()
            continue
        for entry in pinned:
            files[entry.artifact.key] = BundleFile(
                entry.source, entry.digest, is_executable=entry.artifact.mode == "0755"
            )
    if problems:
        raise ArtifactError("\n".join(dict.fromkeys(problems)))
    for need in needs:
        files |= _fetch_image_archives(task, need)
    return files


def _fetch_image_archives(task: _base.Action, need: Need) -> dict[str, BundleFile]:
    cache = _cache.ArtifactCache(need.settings["cache"])
    lock_file = _cache.ChecksumFile(need.settings["lock_file"] or "", cache)
    files = {}
    for artifact, image in need.archives.items():
        if task.check_mode:
            files[artifact.key] = BundleFile(b"", lock_file.read().get(artifact.key, ""))
            continue
        pinned = _skopeo.fetch_archive(
            artifact,
            pulled=image.pulled,
            tagged=image.tagged,
            lock_file=lock_file,
            cache=cache,
            progress=functools.partial(_report_progress, task),
        )
        files[artifact.key] = BundleFile(pinned.source, pinned.digest)
    return files


def _list_registry_images(needs: Sequence[Need]) -> dict[str, str]:
    """Return the reference of each image for the user's registry, by its directory in the bundle."""
    references = {}
    for need in needs:
        for image in need.images:
            references[image.directory] = image.pulled
    return references


def _predict_result(
    path: str, files: Mapping[str, BundleFile], metadata: _bundle_contents.BundleMetadata
) -> dict[str, Any]:
    """Return the result of check mode. What pip, package managers and registries would give counts as unchanged."""
    old_manifest = _archive.read_existing_manifest(path)
    old_digests = old_manifest["files"] if old_manifest else {}
    predictable_prefixes = (_bundle_contents.ARTIFACTS, _bundle_contents.COLLECTION, _bundle_contents.PROGRAMS)
    new_digests = {
        name: digest
        for name, digest in old_digests.items()
        if not name.startswith(predictable_prefixes) and not _packages.is_dropped(name, files)
    }
    for name, file in files.items():
        if file is UNKNOWN_FILE:
            new_digests.setdefault(name, "")
        else:
            new_digests[name] = file.digest

    has_same_metadata = old_manifest is not None and metadata.items() <= old_manifest.items()
    if new_digests == old_digests and has_same_metadata:
        return _build_result(
            [], report=[f"{path} is up to date, unless there are newer packages of Python or of the distributions."]
        )
    plan = _describe_changes(path, old_digests, new_digests)
    return _build_result(plan, report=[f"{path} would be written.", *plan[1:]])


def _describe_changes(path: str, before: Mapping[str, str], after: Mapping[str, str]) -> list[str]:
    """Return one line for each directory that differs, and one for the whole collection."""
    added_or_changed = sorted(name for name in after if before.get(name) != after[name])
    removed = sorted(name for name in before if name not in after)
    lines = [f"write {path}"]
    lines += [_describe_change("+", name) for name in added_or_changed]
    lines += [_describe_change("-", name) for name in removed]
    return list(dict.fromkeys(lines))


def _describe_change(sign: str, name: str) -> str:
    if name.startswith(_bundle_contents.COLLECTION) or name == _bundle_contents.SCRIPT:
        return "+ the collection"
    return f"{sign} {os.path.dirname(name)}"


def _build_result(plan: list[str], *, report: list[str]) -> dict[str, Any]:
    return {"changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan), "report": report}
