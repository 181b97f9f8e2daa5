# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses the add-ons of addons_extra, and sorts add-ons by their dependencies.

Each run sorts the built-in add-ons. So the code for charts is imported only in the functions that need it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ....module_utils._addons._model import HealthCondition
from ....module_utils._kubernetes._manifests_plan import ObjectIdentity
from ..._settings import _addon_table
from ..._settings._addon_table import BUILT_IN, EXTRA, Addon
from ..._settings._manifests import _reader
from ..._settings._manifests._model import InputNames

MANIFEST_KEYS = ("objects", "text", "files")


def parse_extra_addons(extra: Mapping[str, Any]) -> list[Addon]:
    """Return the enabled add-ons of addons_extra, which has passed its checks."""
    return [_parse_addon(str(name), settings) for name, settings in extra.items() if _addon_table.is_enabled(settings)]


def _parse_addon(name: str, settings: Mapping[str, Any]) -> Addon:
    from .._charts import _row as _charts

    return Addon(
        name,
        manifests={key: settings[key] for key in MANIFEST_KEYS if key in settings},
        chart={key: settings[key] for key in _charts.KEYS if key in settings and "chart" in settings},
        namespace=settings.get("namespace", ""),
        pod_security=settings.get("pod_security", ""),
        needs=tuple(settings.get("needs", ())),
        health=tuple(_parse_health_condition(entry) for entry in settings.get("health", ())),
        wait=settings.get("wait", True),
        timeout=settings.get("timeout", 0),
        prune=settings.get("prune", True),
    )


def _parse_health_condition(entry: Mapping[str, str]) -> HealthCondition:
    identity = ObjectIdentity(entry["apiVersion"], entry["kind"], entry.get("namespace", ""), entry["name"])
    return HealthCondition(identity, entry.get("condition", ""))


def build_manifest_input(addon: Addon, *, directory: str) -> _reader.ManifestInput:
    """Describe the objects, text and files of an add-on for the manifest reader."""
    prefix = f"{EXTRA}.{addon.name}"
    names = InputNames(objects=f"{prefix}.objects", text=f"{prefix}.text", files=f"{prefix}.files")
    manifests = addon.manifests
    manifest_input = _reader.ManifestInput.from_variables(
        manifests.get("objects"), manifests.get("text"), manifests.get("files"), directory=directory, names=names
    )
    return dataclasses.replace(manifest_input, namespace=addon.namespace)


def list_releases(addon: Addon) -> tuple[str, ...]:
    """Return the Helm release of an add-on as NAMESPACE/NAME, or nothing if it has no chart."""
    if not addon.chart:
        return ()

    from .._charts import _row as _charts

    return (_charts.Chart.from_settings(addon.name, addon.chart).title,)


def sort_names(needs: Mapping[str, Iterable[str]], *, charts: Collection[str]) -> list[str]:
    """Sort the names of add-ons so that each comes after those that it needs.

    Otherwise the built-in add-ons come first, then those with manifests, then charts. A cycle is broken at its first
    add-on.
    """
    extra = [name for name in needs if name not in BUILT_IN]
    waiting = [name for name in BUILT_IN if name in needs]
    waiting += [name for name in extra if name not in charts]
    waiting += [name for name in extra if name in charts]
    ordered = []
    while waiting:
        unblocked = (name for name in waiting if set(needs[name]).isdisjoint(waiting))
        next_name = next(unblocked, waiting[0])
        ordered.append(next_name)
        waiting.remove(next_name)
    return ordered


def sort_addons(addons: Iterable[Addon]) -> list[Addon]:
    """Sort add-ons into the order in which they are applied."""
    by_name = {addon.name: addon for addon in addons}
    charts = {name for name, addon in by_name.items() if addon.chart}
    needs = {name: addon.needs for name, addon in by_name.items()}
    return [by_name[name] for name in sort_names(needs, charts=charts)]
