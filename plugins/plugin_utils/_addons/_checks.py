# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks addons_extra before any host is contacted. No message has a value that may be a secret."""

from __future__ import annotations

import graphlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _names
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _row as _charts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addon_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, EXTRA, Addon
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._value_reader import VariableError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _reader
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions


def check(inventory: Inventory, *, directory: str, loader: Any) -> tuple[list[Problem], list[str]]:
    """The problems and the warnings. C(directory) is that of the inventory."""
    if not inventory.masters:
        return [], []
    master = inventory.masters[0]
    extra = inventory.of(master, EXTRA, {})
    built_in = [row.name for row in BUILT_IN.values() if inventory.option(master, row.switch)]
    if found := [*_disagreements(inventory), *problems(extra, built_in=built_in, directory=directory)]:
        return found, []
    readings = [_reader.read(_rows.given(row, directory=directory), loader=loader) for row in _rows.of_user(extra)]
    return [one for reading in readings for one in reading.problems], [
        one for reading in readings for one in reading.warnings
    ]


def _disagreements(inventory: Inventory) -> Iterator[Problem]:
    """Any master may be the one that applies the add-ons. It would delete those that only another one has."""
    first, *others = inventory.masters
    if hosts := tuple(one for one in others if inventory.of(one, EXTRA, {}) != inventory.of(first, EXTRA, {})):
        yield Problem(
            f"{EXTRA} differs from that of {show_name(first)}, but add-ons belong to the cluster",
            "Set it in group_vars/all",
            hosts,
        )


def problems(extra: Mapping[Any, Any], *, built_in: Collection[str], directory: str) -> list[Problem]:
    """C(built_in) are the add-ons of the collection that are on."""
    try:
        extra = _expressions.known().read_structure(EXTRA, extra)
    except VariableError as error:
        return list(error.problems)
    found = [one for name, row in extra.items() for one in _of_row(str(name), row, directory=directory)]
    return found or [*_between(_rows.of_user(extra), built_in=built_in)]


def _of_row(name: str, row: Mapping[str, Any], *, directory: str) -> Iterator[Problem]:
    place = f"{EXTRA}.{show_name(name)}"
    if name in BUILT_IN:
        yield Problem(
            f"{place} has the name of the add-on of {BUILT_IN[name].switch}", f"Choose another name, such as my-{name}"
        )
    elif not _names.is_label(name):
        yield Problem(
            f"{place} has a name that Kubernetes does not accept",
            "Use at most 63 lower-case letters, digits and hyphens",
        )
    if row.get("timeout", 1) < 1:
        yield Problem(f"{place}.timeout must be above 0", "Write it like 300 or 5m. To go on at once, set wait: false")
    if _addon_table.is_enabled(row):
        yield from _of_source(name, row, directory=directory)


def _of_source(name: str, row: Mapping[str, Any], *, directory: str) -> Iterator[Problem]:
    place = f"{EXTRA}.{show_name(name)}"
    of_chart, of_manifests = ([key for key in keys if key in row] for keys in (_charts.KEYS, _rows.MANIFEST_KEYS))
    if of_chart and of_manifests:
        remedy = (
            "Make two add-ons of it"
            if "chart" in row
            else f"Remove {of_chart[0]}. Objects name their namespace themselves"
        )
        yield Problem(f"{place} has {of_manifests[0]}, and {of_chart[0]}, which is only for a chart", remedy)
    elif of_chart:
        yield from _charts.problems(name, row, directory=directory)
    elif not any(row[key] for key in of_manifests):
        # An empty lookup must not delete an application.
        yield Problem(
            f"{place} has neither objects nor a chart",
            "Give it files, objects, text or chart. To remove it, set enabled: false",
        )


def _between(rows: Sequence[Addon], *, built_in: Collection[str]) -> Iterator[Problem]:
    enabled = {*built_in, *(row.name for row in rows)}
    owners: dict[str, str] = {}
    for row in rows:
        for name in sorted(set(row.needs) - enabled):
            remedy = f"Set {BUILT_IN[name].switch}" if name in BUILT_IN else f"Name one of {', '.join(sorted(enabled))}"
            yield Problem(
                f"{EXTRA}.{row.name} needs {show_name(name)}, which is not enabled",
                f"{remedy}, or take it out of needs",
            )
        for release in _rows.releases(row):
            if owners.setdefault(release, row.name) != row.name:
                yield Problem(
                    f"{EXTRA}.{row.name} has the release {release}, as {owners[release]} does",
                    "Change its release or its namespace",
                )
    try:
        graphlib.TopologicalSorter({row.name: row.needs for row in rows}).prepare()
    except graphlib.CycleError as error:
        yield Problem(
            f"{EXTRA} has a cycle: {' needs '.join(reversed(error.args[1]))}", "Take one of them out of needs"
        )
