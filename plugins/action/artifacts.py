# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module artifacts.

It finds, verifies and compresses the files, and sends those that a host lacks.
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils import _diff
from ..module_utils._artifacts import _observe, _plan
from ..module_utils._artifacts._plan import ArtifactError, PinnedArtifact, Symlink
from ..module_utils._host_observation import File as ObservedFile
from ..modules.artifacts import ARGUMENT_SPEC
from ..plugin_utils._action import _arguments, _host_action
from ..plugin_utils._common._facts import _observation
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._define import _binaries
from ..plugin_utils._define._artifacts._sources import ArtifactResolver, UnresolvedArtifactsError
from ..plugin_utils._plan._run import _preview

MODULE = "quorate.kubernetes.artifacts"


class ActionModule(_host_action.HostAction):
    """Plan from the facts of the host. Send and install files only if some are missing."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {"changed": False, "executions": 0, "plan": []}
        settings = _arguments.validate(self, ARGUMENT_SPEC)
        try:
            self._run(settings, task_vars, result)
        except ArtifactError as error:
            return {**result, "failed": True, "msg": str(error)}
        return result

    def _run(self, settings: dict[str, Any], task_vars: dict[str, Any], result: dict[str, Any]) -> None:
        """Plan, fetch and install as far as the state asks. It fills C(result), which a failed task returns too."""
        observation = _observation.get_current(task_vars)
        wanted, everything = _binaries.expand(settings, observation)
        check = self._task.check_mode or settings["state"] == "observed"
        resolver = _binaries.build_resolver(self, settings, host=task_vars.get("inventory_hostname", ""), check=check)
        observed = observation.get("artifacts")
        if observed is None:
            observed = self._observe(settings, wanted, _plan.list_links(wanted, settings["links"]), task_vars, result)
        problems: list[str] = []
        try:
            pinned = resolver.resolve(wanted, everything=everything, observed=observed)
        except UnresolvedArtifactsError as error:
            # Also report too little space for the other files.
            problems = [str(error)]
            pinned = error.found
        links = _plan.list_links((entry.artifact for entry in pinned), settings["links"])
        files = _plan.find_missing_files(pinned, observed)
        new_links = _plan.find_missing_links(links, observed, settings["destination"])
        result["plan"] = _plan.describe_changes(files, new_links, observed)
        old_versions = _plan.list_old_versions(observed, [entry.artifact.path for entry in pinned]) if files else []
        result["plan"] += [f"- {directory}, unless it is in use" for directory in old_versions]
        # Only the host knows how much space the old versions free.
        if not old_versions:
            problems += _find_space_problems(settings["destination"], observation.get("space") or {}, files)
        if problems:
            raise ArtifactError("\n".join(problems))
        if settings["state"] == "fetched" and settings["delivery"] == "push" and not check:
            resolver.cache.pack({entry.digest: entry.source for entry in files})
        if settings["state"] == "present" and result["plan"]:
            result["diff"] = _diff.format_plan(result["plan"])
            result["changed"] = True
            if not check:
                self._install(
                    settings, resolver, pinned=pinned, files=files, links=links, task_vars=task_vars, result=result
                )
        if result["changed"] or self.notes.only_compares:
            _record_changes(self.notes, files, new_links)

    def _observe(
        self,
        settings: Mapping[str, Any],
        wanted: Sequence[_plan.Artifact],
        links: Sequence[Symlink],
        task_vars: dict[str, Any],
        result: dict[str, Any],
    ) -> dict[str, Any]:
        """Read the state of the artifacts from the host, because the fact is missing."""
        files = [{"path": artifact.path, "sha256": "", "mode": artifact.mode} for artifact in wanted]
        module_result = self._execute(
            settings, {"files": files, "symlinks": _serialize_links(links), "state": "observed"}, task_vars, result
        )
        return dict(module_result["observation"]["artifacts"])

    def _install(
        self,
        settings: Mapping[str, Any],
        resolver: ArtifactResolver,
        *,
        pinned: Sequence[PinnedArtifact],
        files: Sequence[PinnedArtifact],
        links: Sequence[Symlink],
        task_vars: dict[str, Any],
        result: dict[str, Any],
    ) -> None:
        # List all files that the host should have, so that its record is complete. Only the missing ones have content.
        files_by_path = {entry.artifact.path: _serialize_file(entry) for entry in pinned}
        arguments: dict[str, Any] = {"files": list(files_by_path.values()), "symlinks": _serialize_links(links)}
        result["sent"] = 0
        if settings["delivery"] == "pull":
            for entry in files:
                files_by_path[entry.artifact.path]["url"] = resolver.get_mirror_url(entry.artifact)
        elif files:
            with resolver.cache.open_bundle({entry.digest: entry.source for entry in files}) as (path, parts):
                by_digest = {part.digest: part for part in parts}
                for entry in files:
                    part = by_digest[entry.digest]
                    files_by_path[entry.artifact.path].update(offset=part.offset, length=part.length)
                arguments["bundle"] = self._send_bundle(path)
                result["sent"] = sum(part.length for part in parts)
        module_result = self._execute(settings, arguments, task_vars, result)
        result["changed"] = module_result["changed"]
        result.update({key: module_result[key] for key in ("observation", "warnings") if key in module_result})
        if "observation" in result:
            # Components can watch some of these files. Update their digests in the fact, because later plans use it.
            watched_files = _observation.get_current(task_vars).get("files") or {}
            installed_digests = _observation.get_returned_sections(result).get("artifacts") or {}
            updated_files = _update_watched_files(watched_files, installed_digests)
            result["observation"] = dict(result["observation"])
            if updated_files:
                result["observation"]["files"] = updated_files
        result.update(_observation.with_updated_facts(result, task_vars))

    def _send_bundle(self, path: str) -> str:
        remote = self.remote_path(_observe.BUNDLE_PREFIX + os.path.basename(path))
        try:
            self.send(path, to=remote)
        except AnsibleError as error:
            raise ArtifactError(
                f"Sending {os.path.getsize(path) / 1e6:.0f} MB to {remote} failed: {error}. Nothing was installed. "
                "Check that the file system of remote_tmp has enough space, and run again."
            ) from error
        return remote

    def _execute(
        self, settings: Mapping[str, Any], arguments: dict[str, Any], task_vars: dict[str, Any], result: dict[str, Any]
    ) -> dict[str, Any]:
        result["executions"] += 1
        arguments = {"destination": settings["destination"], **arguments}
        module_result: dict[str, Any] = self._execute_module(MODULE, module_args=arguments, task_vars=task_vars)
        if module_result.get("failed"):
            raise ArtifactError(str(module_result.get("msg") or module_result))
        return module_result


def _record_changes(notes: _journal.Notes, files: Sequence[PinnedArtifact], links: Sequence[Symlink]) -> None:
    """Write the planned changes to the journal of the run: one entry for each package, and one for all links."""
    packages: dict[str, dict[str, str]] = {}
    for entry in files:
        digests = packages.setdefault(f"{entry.artifact.package} {entry.artifact.version}", {})
        digests[entry.artifact.path] = entry.digest
    for name, digests in packages.items():
        unknown = [
            f"the digest of {path} is not known before the download" for path, digest in digests.items() if not digest
        ]
        notes.add(kind="program", name=name, action="install", content=digests, details=unknown)
        _preview.predict(notes.task, digests)
    if links:
        notes.add(
            kind="program",
            name="links",
            action="set",
            content=_serialize_links(links),
            details=[link.path for link in links],
        )


def _find_space_problems(destination: str, space: Mapping[str, Any], files: Sequence[PinnedArtifact]) -> list[str]:
    """Report too little disk space before anything is sent. The host checks again before it unpacks the files."""
    ancestors = [path for path in space if os.path.commonpath([path, destination]) == path]
    if not ancestors or not files:
        return []
    nearest = max(ancestors, key=len)
    needed = sum(entry.size for entry in files)
    problem = _plan.describe_space_shortage(path=destination, free=int(space[nearest]), needed=needed)
    return [problem] if problem else []


def _update_watched_files(
    files: Mapping[str, ObservedFile | None], artifacts: Mapping[str, str]
) -> dict[str, ObservedFile]:
    """Return the entries of watched files in the fact, with the digests of the files that were just installed."""
    updated: dict[str, ObservedFile] = {}
    for path, digest in artifacts.items():
        file = files.get(path)
        if file:
            updated[path] = {**file, "digest": digest}
    return updated


def _serialize_file(entry: PinnedArtifact) -> dict[str, Any]:
    return {"path": entry.artifact.path, "sha256": entry.digest, "mode": entry.artifact.mode, "size": entry.size}


def _serialize_links(links: Sequence[Symlink]) -> list[dict[str, str]]:
    return [{"path": link.path, "target": link.target} for link in links]
