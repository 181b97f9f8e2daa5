# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes rows of the table of add-ons from addons_extra, and puts rows in order."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import Sign
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _row as _charts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addon_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, EXTRA, Addon
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _reader

MANIFEST_KEYS = ("objects", "text", "files")


def of_user(extra: Mapping[str, Any]) -> list[Addon]:
    """The enabled rows. They have their types, and no problems."""
    return [_row(str(name), row) for name, row in extra.items() if _addon_table.is_enabled(row)]


def _row(name: str, row: Mapping[str, Any]) -> Addon:
    return Addon(
        name,
        manifests={key: row[key] for key in MANIFEST_KEYS if key in row},
        chart={key: row[key] for key in _charts.KEYS if key in row},
        needs=tuple(row.get("needs", ())),
        health=tuple(
            Sign(
                Identity(one["apiVersion"], one["kind"], one.get("namespace", ""), one["name"]),
                one.get("condition", ""),
            )
            for one in row.get("health", ())
        ),
        wait=row.get("wait", True),
        timeout=row.get("timeout", 0),
        prune=row.get("prune", True),
    )


def given(row: Addon, *, directory: str) -> _reader.Given:
    objects, text, files = map(row.manifests.get, MANIFEST_KEYS)
    names = _reader.Names(*(f"{EXTRA}.{row.name}.{key}" for key in MANIFEST_KEYS))
    return _reader.Given.of(objects, text, files, directory=directory, names=names)


def releases(row: Addon) -> tuple[str, ...]:
    return (_charts.Chart.of(row.name, row.chart).title,) if row.chart else ()


def order(needs: Mapping[str, Iterable[str]], *, charts: Collection[str]) -> list[str]:
    """Those of the collection, those with objects, then charts; but each after those that it needs. Of a cycle, the first one goes first."""
    waiting = [
        *(name for name in BUILT_IN if name in needs),
        *sorted((name for name in needs if name not in BUILT_IN), key=charts.__contains__),
    ]
    done = []
    while waiting:
        done.append(next((name for name in waiting if set(needs[name]).isdisjoint(waiting)), waiting[0]))
        waiting.remove(done[-1])
    return done


def in_order(rows: Iterable[Addon]) -> list[Addon]:
    named = {row.name: row for row in rows}
    charts = {name for name, row in named.items() if row.chart}
    return [named[name] for name in order({name: row.needs for name, row in named.items()}, charts=charts)]
