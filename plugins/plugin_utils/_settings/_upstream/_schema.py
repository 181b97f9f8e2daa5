# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the flags, configuration keys and feature gates of upstream's programs.

tests/new_version/schemas.py generates one file for each minor version of a package.
"""

from __future__ import annotations

import dataclasses
import functools
import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils import _version

DIRECTORY = Path(__file__).parent / "schemas"


@dataclasses.dataclass(frozen=True)
class Program:
    """A binary, and the variables with its settings.

    Attributes:
        kind: of the hosts that run it.
    """

    name: str
    package: str
    kind: str
    flags_variable: str
    config_variable: str = ""


PROGRAMS = (
    Program("etcd", "etcd", "etcd", "etcd_flags"),
    Program("flanneld", "flannel", "node", "flannel_flags"),
    Program("kube-apiserver", "kubernetes", "master", "masters_api_server_flags"),
    Program("kube-controller-manager", "kubernetes", "master", "masters_controller_manager_flags"),
    Program("kube-scheduler", "kubernetes", "master", "masters_scheduler_flags", "masters_scheduler_config"),
    Program("kube-proxy", "kubernetes", "node", "workers_kube_proxy_flags", "workers_kube_proxy_config"),
    Program("kubelet", "kubernetes", "node", "workers_kubelet_flags", "workers_kubelet_config"),
)


@dataclasses.dataclass(frozen=True)
class Schema:
    """What the programs of a package accept.

    Attributes:
        version: the release that it was generated from.
        flags: for each program, the type of each flag.
        configs: the type of each configuration file, by its program or as _config_files.py names it:
            the name of a scalar, [item], {"*": value} or {key: value}.
        gates: each feature gate with the value that it is locked to, or with None.
        former_alpha_gates: those that are alpha while it emulates the previous minor version; None if unknown.
        admission_plugins: those of the API server.
    """

    version: str
    flags: Mapping[str, Mapping[str, str]]
    configs: Mapping[str, Mapping[str, Any]]
    gates: Mapping[str, bool | None]
    former_alpha_gates: Sequence[str] | None = None
    admission_plugins: Sequence[str] = ()

    def describes(self, version: str) -> bool:
        return _version.parse(version).minor_version == _version.parse(self.version).minor_version


def get_path(package: str, version: str) -> Path:
    return DIRECTORY / f"{package}-{_version.parse(version).minor_version}.json"


@functools.cache
def load(package: str, version: str) -> Schema:
    """Return the schema of this minor version. If there is none, that of the nearest one."""
    wanted = _version.parse(version)

    def distance(path: Path) -> tuple[int, int]:
        major, minor = path.stem.removeprefix(f"{package}-").split(".")
        return abs(int(major) - wanted.major), abs(int(minor) - wanted.minor)

    nearest = min(sorted(DIRECTORY.glob(f"{package}-*.json")), key=distance)
    return Schema(**json.loads(nearest.read_bytes()))


@functools.cache
def load_all() -> tuple[Schema, ...]:
    """Return the schemas of all packages and versions, for code that reads a value before the versions are known."""
    return tuple(Schema(**json.loads(path.read_bytes())) for path in sorted(DIRECTORY.glob("*.json")))
