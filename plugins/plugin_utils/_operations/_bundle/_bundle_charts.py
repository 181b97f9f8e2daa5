# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a bundle has for the charts of an inventory.

Local charts travel with the inventory.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ....module_utils._problem import show_hosts
from ..._common._facts import _cluster_topology
from ..._define._artifacts._bundle_contents import ARTIFACTS, BundleError
from ..._settings import _addon_table
from ..._settings._variables import _expressions
from .._charts import _helm, _source
from .._charts._row import Chart, ChartError
from ._archive import BundleFile


class Charts:
    """The enabled add-ons of C(addons_extra) that have a chart."""

    def __init__(self, templar: Any, task_vars: Mapping[str, Any], *, progress: Callable[[str], None]) -> None:
        self._setting = _expressions.Evaluator(templar, task_vars).evaluate_for_roles
        self._directory = str(_cluster_topology.get_topology(task_vars)["inventory_directory"])
        self._progress = progress
        addons = self._setting(_addon_table.EXTRA).items()
        self._charts = {
            name: Chart.from_settings(name, addon)
            for name, addon in addons
            if _addon_table.is_enabled(addon) and addon.get("chart")
        }

    def __bool__(self) -> bool:
        return bool(self._charts)

    def find_helm(self) -> str:
        """Return the path of this machine's Helm, or an empty string if the inventory needs none."""
        for name in self._charts:
            with self._open_source(name) as source:
                return source.helm.require()
        return ""

    def read_pins(self) -> dict[str, str]:
        """Return the digest of each remote chart in the checksum file, by its path in a bundle. It may be empty."""
        digests = {}
        for file, name in self._index_remote_charts().items():
            with self._open_source(name) as source:
                digests[file] = source.pinned
        return digests

    def download(self) -> dict[str, BundleFile]:
        """Download and pin the remote charts, and return them by their paths in a bundle."""
        files = {}
        for file, name in self._index_remote_charts().items():
            with self._open_source(name) as source:
                content = source.download()
                source.pin(content.digest)
                files[file] = BundleFile(content.path, content.digest)
        return files

    def report(self) -> list[str]:
        """Return the reminder that the images of charts are not collected automatically."""
        if not self._charts:
            return []
        names = show_hosts(self._charts)
        return [f"It contains the images of charts only if bundle_images lists them. Check this list for {names}."]

    def _index_remote_charts(self) -> dict[str, str]:
        return {
            ARTIFACTS + _source.build_artifact_name(chart): name
            for name, chart in self._charts.items()
            if chart.is_remote
        }

    @contextlib.contextmanager
    def _open_source(self, name: str) -> Iterator[_source.ChartSource]:
        try:
            with _helm.open_helm(self._setting("addons_helm"), directory=self._directory) as helm:
                yield _source.ChartSource(self._charts[name], self._directory, helm, self._setting, self._progress)
        except ChartError as error:
            raise BundleError(f"addons_extra.{name}: {error}") from None
