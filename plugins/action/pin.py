# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module pin. It writes the checksum file on the control node. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ARCHITECTURES, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import (
    _cache,
    _pin_plan,
    _pins,
    _signatures,
    _sources,
    _upstream,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pin_plan import Release
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

ARGUMENT_SPEC: dict[str, Any] = {
    "architectures": {
        "type": "list",
        "elements": "str",
        "choices": list(ARCHITECTURES),
        "default": list(ARCHITECTURES),
    },
    "cache": {"type": "path", "required": True},
    "digests": {"type": "path", "required": True},
    "keys": {"type": "path", "required": True, "no_log": False},
    "lock_file": {"type": "path", "default": ""},
    "packages": {"type": "dict", "required": True},
    "signatures": {
        "type": "str",
        "choices": [_pin_plan.AVAILABLE, _pin_plan.REQUIRED, _pin_plan.SKIP],
        "default": _pin_plan.AVAILABLE,
    },
    "source": {"type": "str", "choices": ["official", "mirror", "directory"], "default": "official"},
    "versions": {"type": "list", "elements": "str", "default": []},
}

NO_FILE = "artifacts_lock_file is none, so there is no checksum file to write. Remove this setting."


class ActionModule(_base.LocalAction):
    """Examine all releases, and then write their checksums at once."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if not arguments["lock_file"]:
            raise _base.Refused(NO_FILE)
        try:
            return self._pin(arguments, _cluster_topology.copy_of(task_vars))
        except (ArtifactError, OSError) as error:
            raise _base.Refused(f"Nothing was pinned.\n{error}") from error

    def _pin(self, arguments: Mapping[str, Any], topology: Topology) -> dict[str, Any]:
        file = _cache.LockFile(arguments["lock_file"], _cache.Cache(arguments["cache"]))
        pins = _pins.Pins(
            official=_sources.official_digests(arguments["digests"]), lock=file.read(), lock_file=file.path, accepted=()
        )
        releases, tools = _releases(arguments, topology, pins), _signatures.installed_tools()
        if problems := list(_pin_plan.refusals(releases, policy=arguments["signatures"], tools=tools)):
            raise ArtifactError("\n".join(problems))
        (scratch := _run_folder.path("pin")).mkdir(parents=True, exist_ok=True)
        upstream = _upstream.Upstream(
            pins.official, keys=Path(arguments["keys"]), progress=self._display.display, scratch=scratch
        )
        new: dict[str, str] = {}
        report, lines, warnings = [], [], []
        for release in releases:
            self._display.display(f"artifacts: examine {release}")
            signature = release.signature(arguments["signatures"], tools)
            found = upstream.examine(release, verify=signature == _pin_plan.VERIFIED)
            new.update(pins.additions(found.files, where="upstream"))
            report.append(
                {
                    "package": release.package,
                    "version": release.version,
                    "checksum": found.checksum,
                    "signature": signature,
                }
            )
            lines.append(f"{release}: {_pin_plan.CHECKSUMS[found.checksum]}; {release.about_signature(signature)}.")
            if signature == _pin_plan.NO_TOOL:
                warnings.append(
                    f"{release}: {release.about_signature(signature)}. Install it, and pin {release.package}={release.version} again."
                )
        if not self._task.check_mode:
            file.add(new)
        if new:
            self.notes.add(kind="file", name=file.path, action="write", content=new)
        self._display.display("\n".join([*lines, self._outcome(releases, new, path=file.path)]))
        diff = _diff.of_plan(f"+ {line}" for line in _pins.lock_text(new).splitlines())
        return {
            "changed": bool(new),
            "diff": diff,
            "pinned": new,
            "releases": report,
            **({"warnings": warnings} if warnings else {}),
        }

    def _outcome(self, releases: Sequence[Release], new: Mapping[str, str], *, path: str) -> str:
        if not new:
            return (
                f"{path} has these checksums already."
                if releases
                else "All versions of the inventory have their checksums."
            )
        count = f"{len(new)} checksum{'s' if len(new) > 1 else ''}"
        return (
            f"A run would add {count} to {path}."
            if self._task.check_mode
            else f"Added {count} to {path}. Commit this file."
        )


def _releases(arguments: Mapping[str, Any], topology: Topology, pins: _pins.Pins) -> list[Release]:
    catalogue, architectures = arguments["packages"], arguments["architectures"] or ARCHITECTURES
    if arguments["versions"]:
        return _pin_plan.named(
            arguments["versions"], catalogue=catalogue, versions=topology["versions"], architectures=architectures
        )
    # Only a host can show whether its kernel supports NetworkPolicies.
    kinds = {"network_policy", *(kind for host in topology["hosts"].values() for kind in host["kinds"])}
    # These include the packages that only a pool needs.
    kinds.update(
        kind
        for name in topology["packages"]
        for file in _component_table.artifacts()[name]["files"].values()
        for kind in file["kinds"]
    )
    found = (
        _pin_plan.missing(
            pins,
            catalogue=catalogue,
            versions=versions,
            architectures=architectures,
            kinds=kinds,
            source=arguments["source"],
        )
        for versions in (topology["versions"], topology["upgrade_versions"])
    )
    return list(dict.fromkeys(release for releases in found for release in releases))
