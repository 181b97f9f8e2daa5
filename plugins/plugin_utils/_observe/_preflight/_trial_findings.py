# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a run may begin, keep or end the trial of a minor version."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils._problem import ERROR, NOTE, Finding, show_hosts, to_one_line
from ..._settings._versions import _trial, _versions
from ..._settings._versions._versions import KUBERNETES, parse_minor
from ._model import PreflightFacts


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Report what the trial forbids, or else say what the run does with it."""
    trial = facts.topology.get("trial")
    if not trial:
        return
    # The playbook heal checks only its spares. It must not wait for a correction of the inventory.
    if not facts.applies_inventory and not facts.observations.keys() & set(facts.topology["masters"]):
        return
    errors = trial["refusals"] or [*_check_limit(facts), *_check_emulation(facts)]
    for text in errors:
        yield Finding(ERROR, text)
    if not errors and (note := _describe(facts)):
        yield Finding(NOTE, note)


def _check_limit(facts: PreflightFacts) -> Iterator[str]:
    if absent := [name for name in _list_needed_masters(facts) if name not in facts.observations]:
        yield (
            f"A trial begins and ends on all masters, but the run leaves out {show_hosts(absent)}. "
            "Add them to the limit. If one is lost, take it out with the playbook remove first."
        )


def _list_needed_masters(facts: PreflightFacts) -> list[str]:
    """A request needs all masters. After an interrupted completion, a run needs those that still emulate."""
    topology = facts.topology
    request = topology["trial"]["request"]
    state, _version = _trial.read_state(topology["recorded_versions"])
    if state == _versions.COMPLETED and request != _trial.BEGIN:
        return [name for name, server in _get_servers(facts).items() if server.get("emulated")]
    return topology["masters"] if request else []


def _get_servers(facts: PreflightFacts) -> Mapping[str, Mapping[str, str]]:
    """Return what each API server says about itself; empty if the run has not asked."""
    cluster = facts.version_change.cluster if facts.version_change else {}
    return cluster.get("servers") or {}


def _check_emulation(facts: PreflightFacts) -> Iterator[str]:
    """Do not rely on the record alone, because somebody may have edited it or a unit."""
    emulated = facts.topology["trial"]["emulated"]
    if parse_minor(facts.topology["versions"][KUBERNETES]) != parse_minor(emulated):
        return
    for name, server in sorted(_get_servers(facts).items()):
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
        _state, tried = _trial.read_state(facts.topology["recorded_versions"])
        untried = "" if tried == kubernetes else f", although the trial was of {tried}"
        return f"The run completes the upgrade to Kubernetes {kubernetes}{untried}. This cannot be rolled back."
    return ""
