# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks each add-on of addons_extra, and how they depend on each other.

No message has a value that may be a secret.
"""

from __future__ import annotations

import graphlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _names
from ....module_utils._problem import Problem, show_name
from ..._settings import _addon_table
from ..._settings._addon_table import BUILT_IN, EXTRA, Addon
from ..._settings._manifests import _reader
from ..._settings._values._value_reader import VariableError
from ..._settings._variables import _expressions
from .._charts import _row as _charts
from . import _rows


def check_manifests(extra: Mapping[str, Any], *, directory: str, loader: Any) -> tuple[list[Problem], list[str]]:
    """Read the manifests of valid add-ons, and return their problems and warnings."""
    errors: list[Problem] = []
    warnings: list[str] = []
    for addon in _rows.parse_extra_addons(extra):
        result = _reader.read(_rows.build_manifest_input(addon, directory=directory), loader=loader)
        errors += result.problems
        warnings += result.warnings
    return errors, warnings


def check_addons(extra: Mapping[Any, Any], *, built_in: Collection[str], directory: str) -> list[Problem]:
    """Return the problems in the value of addons_extra. C(built_in) are the add-ons of the collection that are on."""
    try:
        extra = _expressions.load_declared_variables().read_structure(EXTRA, extra)
    except VariableError as error:
        return list(error.problems)
    errors: list[Problem] = []
    for name, settings in extra.items():
        errors.extend(_check_addon(str(name), settings, directory=directory))
    if errors:
        return errors
    addons = _rows.parse_extra_addons(extra)
    return [*_check_relations(addons, built_in=built_in), *_check_levels(addons)]


def _check_addon(name: str, settings: Mapping[str, Any], *, directory: str) -> Iterator[Problem]:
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
    if settings.get("timeout", 1) < 1:
        yield Problem(f"{place}.timeout must be above 0", "Write it like 300 or 5m. To skip the wait, set wait: false")
    if _addon_table.is_enabled(settings):
        yield from _check_source(name, settings, directory=directory)
        yield from _check_namespace(place, settings)


def _check_namespace(place: str, settings: Mapping[str, Any]) -> Iterator[Problem]:
    if "namespace" not in settings:
        if settings.get("pod_security"):
            yield Problem(
                f"{place} has pod_security, but no namespace",
                "Set namespace too. The level applies to all pods in it, so prefer one that only this add-on uses",
            )
    elif "chart" not in settings and not _names.is_label(settings["namespace"]):
        yield Problem(
            f"{place}.namespace is {show_name(settings['namespace'])}, which Kubernetes does not accept",
            "Use at most 63 lower-case letters, digits and hyphens",
        )


def _check_levels(addons: Sequence[Addon]) -> Iterator[Problem]:
    by_namespace: dict[str, Addon] = {}
    for addon in addons:
        if not addon.pod_security:
            continue
        first = by_namespace.setdefault(addon.namespace, addon)
        if first.pod_security != addon.pod_security:
            yield Problem(
                f"{EXTRA}.{addon.name}.pod_security is {addon.pod_security}, "
                f"but {first.name} sets {first.pod_security} for the namespace {addon.namespace}",
                "Give them the same level, or different namespaces",
            )


def _check_source(name: str, settings: Mapping[str, Any], *, directory: str) -> Iterator[Problem]:
    """Check that an add-on has either manifests or a valid chart."""
    place = f"{EXTRA}.{show_name(name)}"
    chart_keys = [key for key in _charts.KEYS if key in settings and key != "namespace"]
    manifest_keys = [key for key in _rows.MANIFEST_KEYS if key in settings]
    if chart_keys and manifest_keys:
        remedy = f"Remove {chart_keys[0]}"
        if "chart" in settings:
            remedy = "Split it into two add-ons"
        yield Problem(f"{place} has {manifest_keys[0]}, and {chart_keys[0]}, which is only for a chart", remedy)
    elif chart_keys:
        yield from _charts.check_chart(name, settings, directory=directory)
    elif not any(settings[key] for key in manifest_keys):
        # An empty lookup must not delete an application.
        yield Problem(
            f"{place} has neither objects nor a chart",
            "Give it files, objects, text or chart. To remove it, set enabled: false",
        )


def _check_relations(addons: Sequence[Addon], *, built_in: Collection[str]) -> Iterator[Problem]:
    """Check that needed add-ons are enabled, that they form no cycle, and that no two share a release."""
    enabled = {*built_in, *(addon.name for addon in addons)}
    owners: dict[str, str] = {}
    for addon in addons:
        for name in sorted(set(addon.needs) - enabled):
            remedy = f"Set {BUILT_IN[name].switch}" if name in BUILT_IN else f"Name one of {', '.join(sorted(enabled))}"
            yield Problem(
                f"{EXTRA}.{addon.name} needs {show_name(name)}, which is not enabled",
                f"{remedy}, or take it out of needs",
            )
        for release in _rows.list_releases(addon):
            if owners.setdefault(release, addon.name) != addon.name:
                yield Problem(
                    f"{EXTRA}.{addon.name} has the release {release}, as {owners[release]} does",
                    "Change its release or its namespace",
                )
    try:
        graphlib.TopologicalSorter({addon.name: addon.needs for addon in addons}).prepare()
    except graphlib.CycleError as error:
        yield Problem(
            f"{EXTRA} has a cycle: {' needs '.join(reversed(error.args[1]))}", "Take one of them out of needs"
        )
