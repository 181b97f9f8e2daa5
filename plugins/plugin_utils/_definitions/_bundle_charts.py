# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a bundle has for the charts of an inventory. Local charts travel with the inventory."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._archive import File
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._standalone import ARTIFACTS, BundleError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _helm, _source
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart, ChartError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addon_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions


class Charts:
    """The enabled rows of C(addons_extra) that have a chart."""

    def __init__(self, templar: Any, task_vars: Mapping[str, Any], *, progress: Callable[[str], None]) -> None:
        self._setting = _expressions.Evaluator(templar, task_vars).for_roles
        self._directory = str(_cluster_topology.of(task_vars)["inventory_directory"])
        self._progress = progress
        rows = self._setting(_addon_table.EXTRA).items()
        self._charts = {name: Chart.of(name, row) for name, row in rows if _addon_table.is_enabled(row) and row.get("chart")}

    def __bool__(self) -> bool:
        return bool(self._charts)

    def helm(self) -> str:
        """The path of this machine's Helm; empty if the inventory needs none."""
        for name in self._charts:
            with self._source(name) as source:
                return source.helm.require()
        return ""

    def pins(self) -> dict[str, str]:
        """The digest in the checksum file, or nothing, by the name of each file in a bundle."""
        found = {}
        for file, name in self._remote().items():
            with self._source(name) as source:
                found[file] = source.pinned
        return found

    def files(self) -> dict[str, File]:
        """Download and pin them."""
        found = {}
        for file, name in self._remote().items():
            with self._source(name) as source:
                content = source.downloaded()
                source.pin(content.digest)
                found[file] = File(content.path, content.digest)
        return found

    def report(self) -> list[str]:
        if not self._charts:
            return []
        return [f"Of the images of charts, it has only those in bundle_images. Check this list for {show_hosts(self._charts)}."]

    def _remote(self) -> dict[str, str]:
        return {ARTIFACTS + _source.key(chart): name for name, chart in self._charts.items() if chart.is_remote}

    @contextlib.contextmanager
    def _source(self, name: str) -> Iterator[_source.Source]:
        try:
            with _helm.opened(self._setting("addons_helm"), directory=self._directory) as helm:
                yield _source.Source(self._charts[name], self._directory, helm, self._setting, self._progress)
        except ChartError as error:
            raise BundleError(f"addons_extra.{name}: {error}") from None
