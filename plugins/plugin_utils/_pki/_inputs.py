# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: proves from an observation which content of its files a process has read."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation

MOST_TRIES = 4096
"""Enough for all combinations of 12 files. A compromised host could list thousands."""


def is_running(observation: Observation, name: str) -> bool:
    """Whether the component has a process."""
    unit = _facts(observation, name).unit
    return unit.running and unit.process


def started(observation: Observation, name: str) -> float:
    """When its process was started, by the clock of its host."""
    return _facts(observation, name).unit.started


def was_started_with(
    observation: Observation, name: str, paths: Collection[str], *, digests: Mapping[str, str] | None = None
) -> bool:
    """Whether the digest of the inputs in the process of a component covers the observed content of these files.

    Args:
        observation: the fact host_observation.
        name: the component.
        paths: all files that it watches, and those of its own files that matter.
        digests: another content for some of the paths than the observed one.
    """
    facts = _facts(observation, name)
    files = {**facts.files, **{path: {"digest": digest} for path, digest in (digests or {}).items()}}
    # The record of a component does not say which of its files are inputs. Any combination that gives the digest proves the content of `paths`.
    others = sorted(set(facts.recorded) - {*paths, _model.Component(name).inputs_path})
    combinations = (chosen for size in range(len(others), -1, -1) for chosen in itertools.combinations(others, size))
    return is_running(observation, name) and any(
        _model.inputs_digest(_model.Component(name, watch=(*paths, *chosen)), files) == facts.unit.inputs
        for chosen in itertools.islice(combinations, MOST_TRIES)
    )


def has_reloaded(observation: Observation, name: str, path: str) -> bool:
    """Whether a component has read the observed content of the one file that it reloads."""
    facts = _facts(observation, name)
    # Both digests of a component are made in the same way.
    return is_running(observation, name) and facts.reloaded == _model.inputs_digest(
        _model.Component(name, watch=(path,)), facts.files
    )


def _facts(observation: Observation, name: str) -> _model.Facts:
    return _model.facts_from_observation(_model.Component(name), observation)
