# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds a chart. One from a repository or a registry is cached, and pinned in the checksum file."""

from __future__ import annotations

import base64
import dataclasses
import functools
import json
import os
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _cache, _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle import _standalone, _unpacked
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._content import Content
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._helm import Helm, HelmError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._mask import Mask
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import OCI, Chart, ChartError, path_of


def key(chart: Chart) -> str:
    """Its name in the checksum file and in a bundle. It has no URL, so that the pin also holds for a mirror."""
    return f"chart-{chart.namespace}.{chart.release}/{chart.version}/all/{chart.chart.rpartition('/')[2]}.tgz"


@dataclasses.dataclass(frozen=True)
class Source:
    """Where one chart comes from.

    Attributes:
        chart: its row.
        directory: where relative paths begin.
        helm: downloads it.
        setting: gives the value of a variable of the role artifacts.
        progress: prints a line.
    """

    chart: Chart
    directory: str
    helm: Helm
    setting: Callable[[str], Any]
    progress: Callable[[str], None]

    @functools.cached_property
    def lock_file(self) -> _cache.LockFile:
        return _cache.LockFile(self._path("artifacts_lock_file"), self._downloads)

    @functools.cached_property
    def pinned(self) -> str:
        """The digest in the checksum file; empty if it has none."""
        return self.lock_file.read().get(key(self.chart), "") if self.chart.is_remote else ""

    @property
    def digest(self) -> str:
        """A pinned chart is not downloaded for this."""
        return self.pinned or self.content.digest

    @functools.cached_property
    def content(self) -> Content:
        if not self.chart.is_remote:
            return self._verified(path_of(self.chart.chart, self.directory))
        if bundle := self._path("artifacts_bundle"):
            return self._verified(_unpacked.Bundle(bundle).verified(_standalone.ARTIFACTS + key(self.chart)))
        return self.downloaded()

    def pin(self, digest: str) -> None:
        if self.chart.is_remote and not self.pinned:
            self.lock_file.add({key(self.chart): digest})

    def downloaded(self) -> Content:
        """The archive in the cache."""
        chart = self.chart
        if not self.pinned and (chart.plain_http or chart.repository.startswith("http://")):
            raise ChartError(
                "The chart was not downloaded, because its checksum is not known and its source uses plain HTTP. Use HTTPS, or add a line with "
                f"the SHA-256 of its archive, two spaces and {key(chart)} to {self.lock_file.path or 'a checksum file'}."
            )
        origin = _journal.digest([chart.repository, chart.chart, chart.version])[:32]
        path, fresh = self._downloads.path("charts", f"{origin}.tgz"), f"charts/{origin}"
        with self._downloads.locked(path):
            # Without a pin, only a download of this run counts. Whoever removes a pin wants what the source has now.
            if not (os.path.isfile(path) and Content(path).digest == (self.pinned or _run_folder.read(fresh))):
                self.progress(f"download {chart.chart} {chart.version}")
                pulled = self._verified(self._pull(), where=f"the download from {chart.repository or chart.chart}")
                with _cache.temporary(path) as file:
                    file.write(Path(pulled.path).read_bytes())
                _run_folder.write(fresh, pulled.digest)
        return Content(path)

    @functools.cached_property
    def _downloads(self) -> _cache.Cache:
        return _cache.Cache(os.path.abspath(self._path("artifacts_cache")))

    def _path(self, variable: str) -> str:
        return os.path.expanduser(os.path.expandvars(self.setting(variable) or ""))

    def _verified(self, path: str, *, where: str = "") -> Content:
        content, where = Content(os.path.abspath(path)), where or path
        if self.pinned and self.pinned != content.digest:
            raise ChartError(
                _pins.lock_pin(self.pinned, self.lock_file.path).mismatch(
                    key(self.chart), found=content.digest, where=where
                )
            )
        found = content.about("version")
        if self.chart.version and found.removeprefix("v") != self.chart.version.removeprefix("v"):
            raise ChartError(
                f"The row has the version {self.chart.version}, but {where} has {show(found)}. Correct version or chart."
            )
        return content

    def _pull(self) -> str:
        chart, folder = self.chart, Path(tempfile.mkdtemp(dir=self.helm.folder))
        trust = [f"--ca-file={path_of(chart.ca_file, self.directory)}"] if chart.ca_file else []
        try:
            source = self._registry() if chart.is_oci else self._repository()
            self.helm.run(["pull", *source, *trust, f"--version={chart.version}", f"--destination={folder}"])
        except HelmError as error:
            reason = Mask(secrets=[chart.password]).message(str(error))
            raise ChartError(
                f"Helm could not download {chart.chart} {chart.version}: {reason}. Check the name, the version, the login and the network."
            ) from None
        return str(next(folder.iterdir()))

    def _registry(self) -> list[str]:
        chart = self.chart
        words = [chart.chart, *(["--plain-http"] if chart.plain_http else [])]
        if not chart.username:
            return words
        login = {"auth": base64.b64encode(f"{chart.username}:{chart.password}".encode()).decode()}
        host = chart.chart.removeprefix(OCI).partition("/")[0]
        # Clients look for the login of Docker Hub under its historical name.
        name = "https://index.docker.io/v1/" if host in ("docker.io", "registry-1.docker.io") else host
        _local.write_private(
            path := str(self.helm.folder / "registry.json"), json.dumps({"auths": {name: login}}).encode()
        )
        return [*words, f"--registry-config={path}"]

    def _repository(self) -> list[str]:
        chart = self.chart
        entry = {"name": "source", "url": chart.repository, "username": chart.username, "password": chart.password}
        entry["caFile"] = chart.ca_file and path_of(chart.ca_file, self.directory)
        _local.write_private(
            self.helm.environment["HELM_REPOSITORY_CONFIG"], _client.encoded({"repositories": [entry]})
        )
        self.helm.run(["repo", "update"])
        return [f"source/{chart.chart}"]
