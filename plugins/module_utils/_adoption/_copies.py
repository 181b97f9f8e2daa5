# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps copies of the files that an adoption replaces, and puts them back."""

from __future__ import annotations

import functools
import os
from collections.abc import Iterable, Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import UNIT_DIRECTORY
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files

DIRECTORY = f"{_model.DIRECTORY}/files"

SHARED = (
    "/etc/NetworkManager/conf.d",
    "/etc/apparmor.d/abstractions/base.d",
    "/etc/cni/net.d",
    "/etc/containerd",
    "/etc/etcd/pki",
    *(f"/etc/kubernetes/pki/{name}.crt" for name in ("ca", "ca-chain", "etcd-ca", "front-proxy-ca")),
    *(f"/etc/kubernetes/{one.name}" for one in _component_table.components() if one.role != "etcd"),
    "/etc/modules-load.d",
    "/etc/needrestart/conf.d",
    "/etc/sysctl.d",
    "/etc/systemd/journald.conf.d",
    "/etc/systemd/networkd.conf.d",
    UNIT_DIRECTORY,
)
"""Where the roles may write over a file that exists."""


DIRECTORIES = ("/etc/cni/net.d", "/var/lib/kubelet")
"""The roles set their modes."""


def directory_states() -> dict[str, list[str]]:
    return {path: list(state) for path in DIRECTORIES if (state := _files.directory_state(path))}


def undo_directories(former: Mapping[str, list[str]]) -> Iterator[_model.Step]:
    for path, state in directory_states().items():
        if former.get(path, state) != state:
            mode, owner, group = former[path]
            restore = functools.partial(_files.set_attributes, path, mode=mode, owner=owner, group=group)
            yield _model.Step(f"restore owner and mode of {path}", restore)


def files_in(paths: Iterable[str]) -> Iterator[str]:
    """The regular files among these paths and below them, and the links to such files."""
    for path in paths:
        below = (os.path.join(folder, name) for folder, _folders, names in os.walk(path) for name in names)
        yield from filter(os.path.isfile, (path, *sorted(below)))


def exists(path: str) -> bool:
    return os.path.lexists(DIRECTORY + path)


def keep(*paths: str) -> None:
    for directory in (_files.STATE_DIRECTORY, _model.DIRECTORY):
        if not os.path.isdir(directory):
            _files.make_directory(directory, mode="0700")
    for path in paths:
        _copy(path, DIRECTORY + path)


def undo(paths: Iterable[str]) -> Iterator[_model.Step]:
    """Put back each file that has a copy, and remove the others."""
    for path in dict.fromkeys(paths):
        if _state(path) == _state(DIRECTORY + path):
            continue
        if exists(path):
            yield _model.step(f"restore {path}", _copy, DIRECTORY + path, path)
        else:
            yield _model.step(f"remove {path}", _files.remove_file, path)


def _state(path: str) -> tuple[str, ...] | None:
    found = _files.file_state(path)
    return None if found is None else (found.digest, found.mode, found.owner, found.group)


def _copy(source: str, target: str) -> None:
    _files.make_directory_of(target)
    if os.path.islink(source):
        _files.make_link(target, os.readlink(source))
    elif found := _files.file_state(source):
        _files.write_file(
            target, _files.read_file(source) or b"", mode=found.mode, owner=found.owner, group=found.group
        )
