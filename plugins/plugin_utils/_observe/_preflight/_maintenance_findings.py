# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses new versions of Kubernetes and etcd while a master or member is out."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import ERROR, Finding
from ..._settings._hosts import _maintenance
from . import _upgrade
from ._model import PreflightFacts


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """The guard of the restarts would refuse too, but only after the run has recorded the new versions."""
    topology = facts.topology
    out = {
        name: since for name, since in facts.in_maintenance.items() if name in topology["masters"] + topology["etcd"]
    }
    if not out or not facts.version_change:
        return
    versions = {package: topology["versions"][package] for package in ("kubernetes", "etcd")}
    wanted = _upgrade.add_trial_versions(versions, topology)
    running = map(_upgrade.read_running_versions, facts.version_change.observations.values())
    if any(_upgrade.has_other_version(host_versions, wanted) for host_versions in running):
        conflict = "the run would change the version of Kubernetes or etcd"
        yield Finding(ERROR, _maintenance.describe_conflict(out, conflict))
