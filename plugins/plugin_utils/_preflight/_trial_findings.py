# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a run may begin, keep or end the trial of a minor version."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts, to_one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _trial
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._versions import KUBERNETES, parse_minor
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import (
    ERROR,
    NOTE,
    PreflightFacts,
    PreflightFinding,
)


def check(facts: PreflightFacts) -> Iterator[PreflightFinding]:
    """Report what the trial forbids, or else say what the run does with it."""
    trial = facts.topology.get("trial")
    if not trial:
        return
    # The playbook heal checks only its spares. It must not wait for a correction of the inventory.
    if not facts.applies_inventory and not facts.observations.keys() & set(facts.topology["masters"]):
        return
    errors = trial["refusals"] or [*_check_limit(facts), *_check_emulation(facts)]
    for text in errors:
        yield PreflightFinding(text, ERROR)
    if not errors and (note := _describe(facts)):
        yield PreflightFinding(note, NOTE)


def _check_limit(facts: PreflightFacts) -> Iterator[str]:
    trial = facts.topology["trial"]
    absent = [name for name in facts.topology["masters"] if name not in facts.observations]
    if absent and trial["request"] and not (trial["request"] == _trial.COMPLETE and _is_completed(facts)):
        yield (
            f"A trial begins and ends on all masters, but the run leaves out {show_hosts(absent)}. "
            "Add them to the limit. If one is lost, take it out with the playbook remove first."
        )


def _is_completed(facts: PreflightFacts) -> bool:
    state, _version = _trial.read_state(facts.topology["recorded_versions"])
    return state == _trial.COMPLETED


def _check_emulation(facts: PreflightFacts) -> Iterator[str]:
    """Do not rely on the record alone, because somebody may have edited it or a unit."""
    emulated = facts.topology["trial"]["emulated"]
    if not facts.version_change or parse_minor(facts.topology["versions"][KUBERNETES]) != parse_minor(emulated):
        return
    for name, server in sorted((facts.version_change.cluster.get("servers") or {}).items()):
        if _trial.is_next_minor(server["version"], after=emulated) and server.get("emulated") != emulated:
            yield (
                f"The API server of {name} runs {to_one_line(server['version'])} without emulation, so it may have stored "
                f"objects that {emulated} cannot read. Set cluster_version to its version, and finish the upgrade."
            )


def _describe(facts: PreflightFacts) -> str:
    trial = facts.topology["trial"]
    kubernetes = facts.topology["versions"][KUBERNETES]
    if trial["version"]:
        return f"Trial: the control plane runs the binaries of Kubernetes {trial['version']}, and emulates {trial['emulated']}."
    if trial["request"] == _trial.ROLLBACK:
        return f"The run rolls the trial back: the control plane returns to Kubernetes {kubernetes}."
    if trial["request"] == _trial.COMPLETE:
        return f"The run completes the upgrade to Kubernetes {kubernetes}. This cannot be rolled back."
    return ""
