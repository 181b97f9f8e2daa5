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
import tarfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError

LARGEST = 100 * 2**20
"""Bytes of an unpacked chart. Helm has the same limit."""


@dataclasses.dataclass(frozen=True)
class Content:
    """A chart on the control node."""

    path: str

    @functools.cached_property
    def files(self) -> Mapping[str, bytes]:
        top = Path(self.path)
        if not top.is_dir():
            return self._unpacked(top.read_bytes())
        rules = (
            (top / ".helmignore").read_text("utf-8", "replace").splitlines() if (top / ".helmignore").is_file() else []
        )
        return {name: (top / name).read_bytes() for name in _below(top, "", [rule.strip() for rule in rules])}

    @functools.cached_property
    def digest(self) -> str:
        """It is the same in each checkout."""
        if os.path.isdir(self.path):
            return _journal.digest({name: hashlib.sha256(content).hexdigest() for name, content in self.files.items()})
        return hashlib.sha256(Path(self.path).read_bytes()).hexdigest()

    @functools.cached_property
    def text(self) -> str:
        """All files, with those of dependencies."""
        parts: list[bytes] = []
        for name, content in self.files.items():
            parts += self._unpacked(content).values() if fnmatch.fnmatchcase(name, "charts/*.tgz") else [content]
        return b"\n".join(parts).decode("utf-8", "replace")

    @property
    def reads_cluster(self) -> bool:
        """Whether a template may depend on objects or APIs of the cluster."""
        return "lookup " in self.text or ".APIVersions" in self.text

    def about(self, key: str) -> str:
        """A field of Chart.yaml."""
        try:
            return str(yaml.load(self.files["Chart.yaml"], yaml.BaseLoader)[key])  # noqa: S506 - it makes only text
        except (KeyError, TypeError, yaml.YAMLError):
            raise ChartError(f"{self.path} has no valid Chart.yaml with a {key}. Check it with 'helm lint'.") from None

    def _unpacked(self, archive: bytes) -> dict[str, bytes]:
        files, size = {}, 0
        try:
            with tarfile.open(fileobj=io.BytesIO(archive), mode="r:gz") as opened:
                for member in opened:
                    if (size := size + member.size) > LARGEST:
                        raise tarfile.TarError("it is too large")
                    if member.isfile() and (file := opened.extractfile(member)):
                        files[member.name.partition("/")[2]] = file.read()
        except (tarfile.TarError, EOFError, OSError, zlib.error) as error:
            raise ChartError(f"{self.path} is no archive of a chart: {error}. Make one with 'helm package'.") from None
        return files


def is_ignored(name: str, rules: Sequence[str], *, is_directory: bool) -> bool:
    """Whether .helmignore leaves a path out. If a rule is negated, all files count: that costs at most a needless upgrade."""
    if any(rule.startswith("!") or "[!" in rule or "[^" in rule for rule in rules):
        return False
    for rule in rules:
        if rule and not rule.startswith("#") and (is_directory or not rule.endswith("/")):
            patterns = rule.strip("/").split("/")
            parts = name.split("/") if "/" in rule.rstrip("/") else name.split("/")[-1:]
            if len(parts) == len(patterns) and all(map(fnmatch.fnmatchcase, parts, patterns)):
                return True
    return False


def _below(top: Path, prefix: str, rules: Sequence[str]) -> Iterator[str]:
    for path in sorted((top / prefix).iterdir()):
        if path.name != ".git" and not is_ignored(name := prefix + path.name, rules, is_directory=path.is_dir()):
            yield from _below(top, f"{name}/", rules) if path.is_dir() else [name] if path.is_file() else []
