# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds a chart.

One from a repository or a registry is cached, and pinned in the checksum file.
"""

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

from ....module_utils._kubernetes import _client
from ....module_utils._problem import show
from ..._common import _local
from ..._common._run_files import _journal, _run_folder
from ..._define._artifacts import _bundle_contents, _cache, _unpacked_bundle
from ..._state._records import _pins
from ._content import ChartContent
from ._helm import Helm, HelmError
from ._mask import SecretMask
from ._row import OCI_SCHEME, Chart, ChartError, resolve_path


def build_artifact_name(chart: Chart) -> str:
    """Return the name of a chart in the checksum file and in a bundle.

    It has no URL, so that the pin also holds for a mirror.
    """
    return f"chart-{chart.namespace}.{chart.release}/{chart.version}/all/{chart.chart.rpartition('/')[2]}.tgz"


@dataclasses.dataclass(frozen=True)
class ChartSource:
    """Where one chart comes from.

    Attributes:
        chart: its settings in the inventory.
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
    def lock_file(self) -> _cache.ChecksumFile:
        return _cache.ChecksumFile(self._read_path_setting("artifacts_lock_file"), self._downloads)

    @functools.cached_property
    def pinned(self) -> str:
        """The digest in the checksum file; empty if it has none."""
        return self.lock_file.read().get(build_artifact_name(self.chart), "") if self.chart.is_remote else ""

    @property
    def digest(self) -> str:
        """The digest of the chart. A pinned chart is not downloaded for this."""
        return self.pinned or self.content.digest

    @functools.cached_property
    def content(self) -> ChartContent:
        """The verified chart: from a local path, from the bundle, or downloaded."""
        if not self.chart.is_remote:
            return self._verify(resolve_path(self.chart.chart, self.directory))
        bundle = self._read_path_setting("artifacts_bundle")
        if bundle:
            return self._verify(
                _unpacked_bundle.UnpackedBundle(bundle).verify_file(
                    _bundle_contents.ARTIFACTS + build_artifact_name(self.chart)
                )
            )
        return self.download()

    def pin(self, digest: str) -> None:
        """Add the digest of a remote chart to the checksum file, unless that has one."""
        if self.chart.is_remote and not self.pinned:
            self.lock_file.add({build_artifact_name(self.chart): digest})

    def download(self) -> ChartContent:
        """Download the archive into the cache unless it is there, and return it."""
        chart = self.chart
        if not self.pinned and (chart.plain_http or chart.repository.startswith("http://")):
            raise ChartError(
                "The chart was not downloaded, because its checksum is not known and its source uses plain HTTP. "
                "Use HTTPS, or add a line with "
                "the SHA-256 of its archive, "
                f"two spaces and {build_artifact_name(chart)} to {self.lock_file.path or 'a checksum file'}."
            )
        origin = _journal.digest([chart.repository, chart.chart, chart.version])[:32]
        path = self._downloads.path("charts", f"{origin}.tgz")
        run_digest_file = f"charts/{origin}"
        with self._downloads.locked(path):
            # Without a pin, only a download of this run counts. Whoever removes a pin wants what the source has now.
            if os.path.isfile(path):
                expected_digest = self.pinned or _run_folder.read(run_digest_file)
                if ChartContent(path).digest == expected_digest:
                    return ChartContent(path)
            self.progress(f"download {chart.chart} {chart.version}")
            pulled = self._verify(self._pull(), where=f"the download from {chart.repository or chart.chart}")
            with _cache.open_atomically(path) as file:
                file.write(Path(pulled.path).read_bytes())
            _run_folder.write(run_digest_file, pulled.digest)
        return ChartContent(path)

    @functools.cached_property
    def _downloads(self) -> _cache.ArtifactCache:
        return _cache.ArtifactCache(os.path.abspath(self._read_path_setting("artifacts_cache")))

    def _read_path_setting(self, variable: str) -> str:
        return os.path.expanduser(os.path.expandvars(self.setting(variable) or ""))

    def _verify(self, path: str, *, where: str = "") -> ChartContent:
        """Check the digest and the version of a chart. C(where) replaces its path in messages."""
        content = ChartContent(os.path.abspath(path))
        where = where or path
        if self.pinned and self.pinned != content.digest:
            pin = _pins.make_lock_pin(self.pinned, self.lock_file.path)
            raise ChartError(pin.describe_mismatch(build_artifact_name(self.chart), found=content.digest, where=where))
        version = content.read_metadata("version")
        if self.chart.version and version.removeprefix("v") != self.chart.version.removeprefix("v"):
            raise ChartError(
                f"The entry has the version {self.chart.version}, but {where} has {show(version)}. "
                "Correct version or chart."
            )
        return content

    def _pull(self) -> str:
        chart = self.chart
        destination = Path(tempfile.mkdtemp(dir=self.helm.directory))
        ca_flags = [f"--ca-file={resolve_path(chart.ca_file, self.directory)}"] if chart.ca_file else []
        try:
            source = self._prepare_registry() if chart.is_oci else self._prepare_repository()
            self.helm.run(["pull", *source, *ca_flags, f"--version={chart.version}", f"--destination={destination}"])
        except HelmError as error:
            reason = SecretMask(secrets=[chart.password]).redact_error(str(error))
            raise ChartError(
                f"Helm could not download {chart.chart} {chart.version}: {reason}. "
                "Check the name, the version, the login and the network."
            ) from None
        return str(next(destination.iterdir()))

    def _prepare_registry(self) -> list[str]:
        """Write the login for an OCI registry, and return the arguments of C(helm pull)."""
        chart = self.chart
        arguments = [chart.chart]
        if chart.plain_http:
            arguments.append("--plain-http")
        if not chart.username:
            return arguments
        login = {"auth": base64.b64encode(f"{chart.username}:{chart.password}".encode()).decode()}
        host = chart.chart.removeprefix(OCI_SCHEME).partition("/")[0]
        # Clients look for the login of Docker Hub under its historical name.
        name = "https://index.docker.io/v1/" if host in ("docker.io", "registry-1.docker.io") else host
        path = str(self.helm.directory / "registry.json")
        _local.write_private(path, json.dumps({"auths": {name: login}}).encode())
        return [*arguments, f"--registry-config={path}"]

    def _prepare_repository(self) -> list[str]:
        """Add the repository to Helm, and return the arguments of C(helm pull)."""
        chart = self.chart
        entry = {"name": "source", "url": chart.repository, "username": chart.username, "password": chart.password}
        entry["caFile"] = resolve_path(chart.ca_file, self.directory) if chart.ca_file else ""
        _local.write_private(
            self.helm.environment["HELM_REPOSITORY_CONFIG"], _client.encode_json({"repositories": [entry]})
        )
        self.helm.run(["repo", "update"])
        return [f"source/{chart.chart}"]
