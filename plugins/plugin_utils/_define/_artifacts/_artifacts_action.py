# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module artifacts.

It decides the digest of each file, lets the host download what it lacks, and sends the rest.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils import _diff
from ....module_utils._artifacts import _observe, _plan
from ....module_utils._artifacts._plan import ArtifactError, PinnedArtifact, Symlink
from ....module_utils._host_observation import File as ObservedFile
from ....modules.artifacts import ARGUMENT_SPEC
from ..._action import _host_action
from ..._common import _arguments
from ..._common._facts import _observation
from ..._common._run_files import _journal
from ..._plan._run import _preview
from .. import _binaries
from . import _delivery
from ._sources import ArtifactResolver, UnresolvedArtifactsError

MODULE = "artifacts"


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Plan from the facts of the host. Send and install files only if some are missing."""
    result: dict[str, Any] = {"changed": False, "executions": 0, "plan": []}
    settings = _arguments.validate(task.arguments, ARGUMENT_SPEC)
    try:
        _install_missing(task, settings, result)
    except ArtifactError as error:
        return {**result, "failed": True, "msg": str(error)}
    return result


def _install_missing(task: _host_action.HostAction, settings: dict[str, Any], result: dict[str, Any]) -> None:
    """Plan, fetch and install as far as the state asks. It fills C(result), which a failed task returns too."""
    observation = _observation.get_current(task.variables)
    wanted, everything = _binaries.expand(settings, observation)
    check = task.check_mode or settings["state"] == "observed"
    resolver = _binaries.build_resolver(settings, host=task.variables.get("inventory_hostname", ""), check=check)
    observed = observation.get("artifacts")
    if observed is None:
        observed = _observe_host(task, settings, wanted, _plan.list_links(wanted, settings["links"]), result)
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
    if settings["state"] == "fetched" and not check:
        to_send = [entry for entry in files if not resolver.get_origin_for_host(entry.artifact)]
        resolver.cache.pack({entry.digest: entry.source for entry in to_send})
    if settings["state"] == "present" and result["plan"]:
        result["diff"] = _diff.format_plan(result["plan"])
        result["changed"] = True
        if not check:
            installation = _Installation(settings, resolver, pinned, links, result)
            _update_result(result, _install(task, installation, files, everything=everything), task.variables)
    if result["changed"] or task.notes.only_compares:
        _record_changes(task.notes, files, new_links)


def _observe_host(
    task: _host_action.HostAction,
    settings: Mapping[str, Any],
    wanted: Sequence[_plan.Artifact],
    links: Sequence[Symlink],
    result: dict[str, Any],
) -> dict[str, Any]:
    """Read the state of the artifacts from the host, because the fact is missing."""
    files = [{"path": artifact.path, "sha256": "", "mode": artifact.mode} for artifact in wanted]
    module_result = _execute(
        task, settings, {"files": files, "symlinks": _serialize_links(links), "state": "observed"}, result
    )
    return dict(module_result["observation"]["artifacts"])


def _install(
    task: _host_action.HostAction,
    installation: _Installation,
    files: Sequence[PinnedArtifact],
    *,
    everything: Sequence[_plan.Artifact],
) -> dict[str, Any]:
    """Let the host download the missing files, and send those that it does not get. Return the module's result."""
    installation.result["sent"] = 0
    offered = [entry for entry in files if installation.resolver.get_origin_for_host(entry.artifact)]
    to_send = [entry for entry in files if entry not in offered]
    module_result = _deliver(task, installation, download=offered, send=to_send, quick=True)
    reasons = _delivery.read_failed_downloads(module_result, offered=[entry.artifact.path for entry in offered])
    if not reasons:
        return module_result

    host = task.variables.get("inventory_hostname", "")
    causes = ". ".join(dict.fromkeys(reasons.values()))
    task.display.display(f"artifacts: {host} gets {len(reasons)} of its files from the control node. {causes}.")
    failed = [entry for entry in offered if entry.artifact.path in reasons]
    try:
        fetched = _fetch(task, installation, failed, everything=everything)
    except ArtifactError as fetch_error:
        # A slow download is better than none.
        try:
            return _deliver(task, installation, download=failed, send=[], quick=False)
        except ArtifactError as host_error:
            raise ArtifactError(f"{fetch_error}\nOn the host: {host_error}") from host_error
    return _deliver(task, installation, download=[], send=fetched, quick=False)


def _fetch(
    task: _host_action.HostAction,
    installation: _Installation,
    files: Sequence[PinnedArtifact],
    *,
    everything: Sequence[_plan.Artifact],
) -> list[PinnedArtifact]:
    """Download files to the control node."""
    host = task.variables.get("inventory_hostname", "")
    resolver = _binaries.build_resolver({**installation.settings, "delivery": "push"}, host=host, check=False)
    # The plan has these files, so none is optional any more.
    wanted = [dataclasses.replace(entry.artifact, optional=False) for entry in files]
    return resolver.resolve(wanted, everything=everything, observed={})


def _deliver(
    task: _host_action.HostAction,
    installation: _Installation,
    *,
    download: Sequence[PinnedArtifact],
    send: Sequence[PinnedArtifact],
    quick: bool,
) -> dict[str, Any]:
    """Call the module once, with URLs for some files and a bundle for others."""
    resolver = installation.resolver
    # List all files that the host should have, so that its record is complete. Only the missing ones have content.
    files = {entry.artifact.path: _serialize_file(entry) for entry in installation.pinned}
    arguments: dict[str, Any] = {"files": list(files.values()), "symlinks": _serialize_links(installation.links)}
    for entry in download:
        if origin := resolver.get_origin_for_host(entry.artifact):
            files[entry.artifact.path].update(url=origin.url, member=origin.member)
    if download:
        arguments.update(quick=quick, proxy_environment=_delivery.build_proxy_environment(installation.settings))
    if send:
        with resolver.cache.open_bundle({entry.digest: entry.source for entry in send}) as (path, parts):
            by_digest = {part.digest: part for part in parts}
            for entry in send:
                part = by_digest[entry.digest]
                files[entry.artifact.path].update(offset=part.offset, length=part.length, size=entry.size)
            arguments["bundle"] = _send_bundle(task, path)
            installation.result["sent"] += sum(part.length for part in parts)
    return _execute(task, installation.settings, arguments, installation.result)


def _send_bundle(task: _host_action.HostAction, path: str) -> str:
    remote = task.remote_path(_observe.BUNDLE_PREFIX + os.path.basename(path))
    try:
        task.send(path, to=remote)
    except AnsibleError as error:
        raise ArtifactError(
            f"Sending {os.path.getsize(path) / 1e6:.0f} MB to {remote} failed: {error}. Nothing was installed. "
            "Check that the file system of remote_tmp has enough space, and run again."
        ) from error
    return remote


def _execute(
    task: _host_action.HostAction, settings: Mapping[str, Any], arguments: dict[str, Any], result: dict[str, Any]
) -> dict[str, Any]:
    result["executions"] += 1
    arguments = {"destination": settings["destination"], **arguments}
    module_result: dict[str, Any] = task.run_module(MODULE, arguments)
    if module_result.get("failed"):
        raise ArtifactError(str(module_result.get("msg") or module_result))
    return module_result


@dataclasses.dataclass(frozen=True)
class _Installation:
    """What all calls of the module for one host have in common. C(pinned) has all files that it should have."""

    settings: Mapping[str, Any]
    resolver: ArtifactResolver
    pinned: Sequence[PinnedArtifact]
    links: Sequence[Symlink]
    result: dict[str, Any]


def _update_result(result: dict[str, Any], module_result: Mapping[str, Any], task_vars: dict[str, Any]) -> None:
    """Add what the module has installed to the result of the task, and to the facts of the host."""
    if "observation" not in module_result:
        raise ArtifactError("This host did not report what it has installed. The host may be compromised.")
    result["changed"] = module_result["changed"]
    result["observation"] = dict(module_result["observation"])
    if "warnings" in module_result:
        result["warnings"] = module_result["warnings"]
    # Components can watch some of these files. Update their digests in the fact, because later plans use it.
    watched_files = _observation.get_current(task_vars).get("files") or {}
    installed_digests = _observation.get_returned_sections(result).get("artifacts") or {}
    updated_files = _update_watched_files(watched_files, installed_digests)
    if updated_files:
        result["observation"]["files"] = updated_files
    result.update(_observation.with_updated_facts(result, task_vars))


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
