# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module artifacts. It finds, verifies and compresses the files, and sends those that a host lacks."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError, Link, Pinned
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import File as ObservedFile
from ansible_collections.quorate.kubernetes.plugins.modules.artifacts import ARGUMENT_SPEC
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import (
    _arguments,
    _groups,
    _host_action,
    _journal,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._sources import Resolver, Unresolved
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _binaries
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _options
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _preview

MODULE = "quorate.kubernetes.artifacts"


class ActionModule(_host_action.HostAction):
    """Plan from the facts of the host. Send and install files only if some are missing."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {"changed": False, "executions": 0, "plan": []}
        problems = _options.refusals(self._task.args, module="artifacts")
        settings = _arguments.validate(self, ARGUMENT_SPEC)
        try:
            # A refused task fetches nothing, and still reports its other problems.
            self._run({**settings, "state": "observed"} if problems else settings, task_vars, result)
        except ArtifactError as error:
            problems.append(str(error))
        if problems:
            return {**result, "failed": True, "msg": "\n".join(problems)}
        return {**result, **_groups.add_to_groups(self, task_vars, [settings["group"] if result["plan"] else ""])}

    def _run(self, settings: dict[str, Any], task_vars: dict[str, Any], result: dict[str, Any]) -> None:
        observation = _observation.current(task_vars)
        wanted, everything = _binaries.expand(settings, observation)
        check = self._task.check_mode or settings["state"] == "observed"
        resolver = _binaries.build_resolver(self, settings, host=task_vars.get("inventory_hostname", ""), check=check)
        observed = observation.get("artifacts")
        if observed is None:
            observed = self._observe(settings, wanted, _plan.links(wanted, settings["links"]), task_vars, result)
        problems: list[str] = []
        try:
            pinned = resolver.resolve(wanted, everything=everything, observed=observed)
        except Unresolved as error:
            # Also report too little space for the other files.
            problems, pinned = [str(error)], error.found
        links = _plan.links((entry.artifact for entry in pinned), settings["links"])
        files = _plan.missing(pinned, observed)
        new_links = _plan.missing_links(links, observed, settings["destination"])
        result["plan"] = _plan.sentences(files, new_links, observed)
        problems += _space_problems(settings["destination"], observation.get("space") or {}, files)
        if problems:
            raise ArtifactError("\n".join(problems))
        if settings["state"] == "fetched" and settings["delivery"] == "push" and not check:
            resolver.cache.pack({entry.digest: entry.source for entry in files})
        if settings["state"] == "present" and result["plan"]:
            result["diff"] = _diff.of_plan(result["plan"])
            result["changed"] = True
            if not check:
                self._install(
                    settings, resolver, pinned=pinned, files=files, links=links, task_vars=task_vars, result=result
                )
        if result["changed"] or self.notes.only_compares:
            _note(self.notes, files, new_links)

    def _observe(
        self,
        settings: Mapping[str, Any],
        wanted: Sequence[_plan.Artifact],
        links: Sequence[Link],
        task_vars: dict[str, Any],
        result: dict[str, Any],
    ) -> dict[str, Any]:
        """Read the state of the artifacts from the host, because the fact is missing."""
        files = [{"path": artifact.path, "sha256": "", "mode": artifact.mode} for artifact in wanted]
        answer = self._execute(
            settings, {"files": files, "symlinks": _plain(links), "state": "observed"}, task_vars, result
        )
        return dict(answer["observation"]["artifacts"])

    def _install(
        self,
        settings: Mapping[str, Any],
        resolver: Resolver,
        *,
        pinned: Sequence[Pinned],
        files: Sequence[Pinned],
        links: Sequence[Link],
        task_vars: dict[str, Any],
        result: dict[str, Any],
    ) -> None:
        # List all files that the host should have, so that its record is complete. Only the missing ones have content.
        rows = {entry.artifact.path: _row(entry) for entry in pinned}
        arguments: dict[str, Any] = {"files": list(rows.values()), "symlinks": _plain(links)}
        result["sent"] = 0
        if settings["delivery"] == "pull":
            for entry in files:
                rows[entry.artifact.path]["url"] = resolver.url(entry.artifact)
        elif files:
            with resolver.cache.bundle({entry.digest: entry.source for entry in files}) as (path, parts):
                by_digest = {part.digest: part for part in parts}
                for entry in files:
                    part = by_digest[entry.digest]
                    rows[entry.artifact.path].update(offset=part.offset, length=part.length)
                arguments["bundle"] = self._send_bundle(path)
                result["sent"] = sum(part.length for part in parts)
        answer = self._execute(settings, arguments, task_vars, result)
        result["changed"] = answer["changed"]
        result.update({key: answer[key] for key in ("observation", "warnings") if key in answer})
        if "observation" in result:
            # Components can watch some of these files. Update their digests in the fact, because later plans use it.
            renewed = _updated_files(
                _observation.current(task_vars).get("files") or {}, _observation.returned(result).get("artifacts") or {}
            )
            result["observation"] = {**result["observation"], **({"files": renewed} if renewed else {})}
        result.update(_observation.with_updated_facts(result, task_vars))

    def _send_bundle(self, path: str) -> str:
        remote = self.remote_path(_observe.BUNDLE + os.path.basename(path))
        try:
            self.send(path, to=remote)
        except AnsibleError as error:
            raise ArtifactError(
                f"Sending {os.path.getsize(path) / 1e6:.0f} MB to {remote} failed: {error}. Nothing was installed. Check that the file system of "
                "remote_tmp has enough space, and run again."
            ) from error
        return remote

    def _execute(
        self, settings: Mapping[str, Any], arguments: dict[str, Any], task_vars: dict[str, Any], result: dict[str, Any]
    ) -> dict[str, Any]:
        result["executions"] += 1
        arguments = {"destination": settings["destination"], **arguments}
        answer: dict[str, Any] = self._execute_module(MODULE, module_args=arguments, task_vars=task_vars)
        if answer.get("failed"):
            raise ArtifactError(str(answer.get("msg") or answer))
        return answer


def _note(notes: _journal.Notes, files: Sequence[Pinned], links: Sequence[Link]) -> None:
    packages: dict[str, dict[str, str]] = {}
    for entry in files:
        packages.setdefault(f"{entry.artifact.package} {entry.artifact.version}", {})[entry.artifact.path] = (
            entry.digest
        )
    for name, digests in packages.items():
        unknown = [
            f"the digest of {path} is not known before the download" for path, digest in digests.items() if not digest
        ]
        notes.add(kind="program", name=name, action="install", content=digests, details=unknown)
        _preview.predict(notes.task, digests)
    if links:
        notes.add(
            kind="program", name="links", action="set", content=_plain(links), details=[link.path for link in links]
        )


def _space_problems(destination: str, space: Mapping[str, Any], files: Sequence[Pinned]) -> list[str]:
    """Report too little disk space before anything is sent. The host checks again before it unpacks the files."""
    above = [path for path in space if os.path.commonpath([path, destination]) == path]
    if not above or not files:
        return []
    short = _plan.shortage(
        path=destination, free=int(space[max(above, key=len)]), needed=sum(entry.size for entry in files)
    )
    return [short] if short else []


def _updated_files(files: Mapping[str, ObservedFile | None], artifacts: Mapping[str, str]) -> dict[str, ObservedFile]:
    """The entries of watched files in the fact, with the digests of the files that were just installed."""
    return {path: {**file, "digest": digest} for path, digest in artifacts.items() if (file := files.get(path))}


def _row(entry: Pinned) -> dict[str, Any]:
    return {"path": entry.artifact.path, "sha256": entry.digest, "mode": entry.artifact.mode, "size": entry.size}


def _plain(links: Sequence[Link]) -> list[dict[str, str]]:
    return [{"path": link.path, "target": link.target} for link in links]
