# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the archive or the directory of a chart, without Helm."""

from __future__ import annotations

import dataclasses
import fnmatch
import functools
import hashlib
import io
import os
import re
import tarfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import yaml

from ..._common import _local
from ..._common._run_files import _journal
from ._row import ChartError

MAX_CHART_BYTES = 100 * 2**20
"""Bytes of an unpacked chart. Helm has the same limit."""


@dataclasses.dataclass(frozen=True)
class ChartContent:
    """A chart on the control node."""

    path: str

    @functools.cached_property
    def files(self) -> Mapping[str, bytes]:
        """The content of each file, by its path in the chart."""
        root = Path(self.path)
        if not root.is_dir():
            return self._unpack(_read(root))
        ignore_file = root / ".helmignore"
        rules = []
        if ignore_file.is_file():
            rules = [line.strip() for line in ignore_file.read_text("utf-8", "replace").splitlines()]
        return {name: _read(root / name) for name in _walk_files(root, "", rules)}

    @functools.cached_property
    def digest(self) -> str:
        """The digest of the archive, or of the files in the directory. It is the same in each checkout."""
        if os.path.isdir(self.path):
            return _journal.digest({name: hashlib.sha256(content).hexdigest() for name, content in self.files.items()})
        return hashlib.sha256(_read(Path(self.path))).hexdigest()

    @functools.cached_property
    def text(self) -> str:
        """All files, with those of dependencies."""
        parts: list[bytes] = []
        for name, content in self.files.items():
            if fnmatch.fnmatchcase(name, "charts/*.tgz"):
                parts.extend(self._unpack(content).values())
            else:
                parts.append(content)
        return b"\n".join(parts).decode("utf-8", "replace")

    @property
    def reads_cluster(self) -> bool:
        """Whether a template may depend on objects or APIs of the cluster."""
        return "lookup " in self.text or ".APIVersions" in self.text

    @property
    def kube_version(self) -> str:
        """The versions of Kubernetes that the chart accepts; empty for all."""
        try:
            return self.read_metadata("kubeVersion")
        except ChartError:
            return ""

    def list_crd_files(self) -> dict[str, str]:
        """Return the text of the manifests in the directory crds, and in those of all dependencies, by path."""
        texts = {}
        waiting = list(self.files.items())
        while waiting:
            name, content = waiting.pop(0)
            if re.fullmatch(r"(charts/[^/]+/)*charts/[^/]+\.tgz", name):
                waiting += [(f"{name}/{inner}", file) for inner, file in self._unpack(content).items()]
            elif re.fullmatch(r"(charts/[^/]+/)*crds/.*\.(?i:ya?ml|json)", name):
                texts[name] = content.decode("utf-8-sig", "replace")
        return texts

    def read_metadata(self, key: str) -> str:
        """Return a field of Chart.yaml."""
        try:
            return str(yaml.load(self.files["Chart.yaml"], yaml.BaseLoader)[key])  # noqa: S506 - it makes only text
        except (KeyError, TypeError, yaml.YAMLError):
            raise ChartError(f"{self.path} has no valid Chart.yaml with a {key}. Check it with 'helm lint'.") from None

    def _unpack(self, archive: bytes) -> dict[str, bytes]:
        files = {}
        size = 0
        try:
            with tarfile.open(fileobj=io.BytesIO(archive), mode="r:gz") as tar:
                for member in tar:
                    size += member.size
                    if size > MAX_CHART_BYTES:
                        raise tarfile.TarError("it is too large")
                    file = tar.extractfile(member) if member.isfile() else None
                    if file:
                        files[member.name.partition("/")[2]] = file.read()
        except (tarfile.TarError, EOFError, OSError, zlib.error) as error:
            raise ChartError(f"{self.path} is not a chart archive: {error}. Make one with 'helm package'.") from None
        return files


def _read(path: Path) -> bytes:
    return _local.read_limited(path, limit=MAX_CHART_BYTES)


def is_ignored(name: str, rules: Sequence[str], *, is_directory: bool) -> bool:
    """Return whether .helmignore leaves a path out.

    If a rule is negated, all files count: that costs at most a needless upgrade.
    """
    if any(rule.startswith("!") or "[!" in rule or "[^" in rule for rule in rules):
        return False
    for rule in rules:
        if not rule or rule.startswith("#"):
            continue
        if rule.endswith("/") and not is_directory:
            continue
        patterns = rule.strip("/").split("/")
        parts = name.split("/")
        if "/" not in rule.rstrip("/"):
            # A rule without a slash matches a name in any directory.
            parts = parts[-1:]
        if len(parts) == len(patterns) and all(map(fnmatch.fnmatchcase, parts, patterns)):
            return True
    return False


def _walk_files(root: Path, prefix: str, rules: Sequence[str]) -> Iterator[str]:
    for path in sorted((root / prefix).iterdir()):
        name = prefix + path.name
        if path.name == ".git" or is_ignored(name, rules, is_directory=path.is_dir()):
            continue
        if path.is_dir():
            yield from _walk_files(root, f"{name}/", rules)
        elif path.is_file():
            yield name
