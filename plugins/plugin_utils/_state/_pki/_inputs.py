# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: proves from an observation which content of its files a process has read."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence

from ....module_utils._components import _model
from ....module_utils._host_observation import Observation

MAX_COMBINATIONS = 4096
"""Enough for all combinations of 12 files. A compromised host could list thousands."""


def is_running(observation: Observation, name: str) -> bool:
    """Return whether the component has a process."""
    unit = _get_facts(observation, name).unit
    return unit.running and unit.process


def get_start_time(observation: Observation, name: str) -> float:
    """Return when the process of a component was started, by the clock of its host."""
    return _get_facts(observation, name).unit.started


def was_started_with(
    observation: Observation, name: str, paths: Collection[str], *, digests: Mapping[str, str] | None = None
) -> bool:
    """Return whether the digest of the inputs in the process of a component covers the observed content of these files.

    Args:
        observation: the fact host_observation.
        name: the component.
        paths: all files that it watches, and those of its own files that matter.
        digests: another content for some of the paths than the observed one.
    """
    if not is_running(observation, name):
        return False
    facts = _get_facts(observation, name)
    overrides = {path: {"digest": digest} for path, digest in (digests or {}).items()}
    files = {**facts.files, **overrides}

    # The record of a component does not say which of its files are inputs.
    # Any combination that gives the digest proves the content of `paths`.
    other_paths = sorted(set(facts.recorded) - {*paths, _model.Component(name).inputs_path})
    for subset in itertools.islice(_generate_subsets(other_paths), MAX_COMBINATIONS):
        component = _model.Component(name, watch=(*paths, *subset))
        if _model.compute_inputs_digest(component, files) == facts.unit.inputs:
            return True
    return False


def _generate_subsets(paths: Sequence[str]) -> Iterator[tuple[str, ...]]:
    """Yield all subsets, the largest first."""
    for size in range(len(paths), -1, -1):
        yield from itertools.combinations(paths, size)


def has_reloaded(observation: Observation, name: str, path: str) -> bool:
    """Return whether a component has read the observed content of the one file that it reloads."""
    if not is_running(observation, name):
        return False
    facts = _get_facts(observation, name)
    # The digest of a reload is computed like that of the inputs.
    component = _model.Component(name, watch=(path,))
    return facts.reloaded == _model.compute_inputs_digest(component, facts.files)


def _get_facts(observation: Observation, name: str) -> _model.ComponentFacts:
    return _model.extract_facts(_model.Component(name), observation)
