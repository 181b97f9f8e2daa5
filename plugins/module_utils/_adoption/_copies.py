# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps copies of the files that an adoption replaces, and puts them back."""

from __future__ import annotations

import functools
import os
from collections.abc import Iterable, Iterator, Mapping

from .. import _component_table
from .._components._model import UNIT_DIRECTORY
from .._host import _files
from . import _model

DIRECTORY = f"{_model.DIRECTORY}/files"

SHARED = (
    "/etc/NetworkManager/conf.d",
    "/etc/apparmor.d/abstractions/base.d",
    "/etc/cni/net.d",
    "/etc/containerd",
    "/etc/etcd/pki",
    *(f"/etc/kubernetes/pki/{name}.crt" for name in ("ca", "ca-chain", "etcd-ca", "front-proxy-ca")),
    *(
        component.directory
        for component in _component_table.iter_components()
        if component.directory.startswith("/etc/kubernetes/")
    ),
    "/etc/modules-load.d",
    "/etc/needrestart/conf.d",
    "/etc/sysctl.d",
    "/etc/systemd/journald.conf.d",
    "/etc/systemd/logind.conf.d",
    "/etc/systemd/networkd.conf.d",
    UNIT_DIRECTORY,
)
"""Where the roles may write over a file that exists."""


DIRECTORIES = ("/etc/cni/net.d", "/var/lib/kubelet")
"""The roles set their modes."""


def read_directory_states() -> dict[str, list[str]]:
    """Return mode, owner and group of each directory whose mode the roles set."""
    states = {}
    for path in DIRECTORIES:
        state = _files.read_directory_state(path)
        if state:
            states[path] = list(state)
    return states


def plan_restore_directories(former: Mapping[str, list[str]]) -> Iterator[_model.AdoptionStep]:
    """Give directories their former mode, owner and group."""
    for path, state in read_directory_states().items():
        if path in former and former[path] != state:
            mode, owner, group = former[path]
            restore = functools.partial(_files.set_attributes, path, mode=mode, owner=owner, group=group)
            yield _model.AdoptionStep(f"restore owner and mode of {path}", restore)


def find_files(paths: Iterable[str]) -> Iterator[str]:
    """Yield the regular files among these paths and below them, and the links to such files."""
    for path in paths:
        descendants = []
        for parent, _directories, names in os.walk(path):
            descendants += [os.path.join(parent, name) for name in names]
        for candidate in [path, *sorted(descendants)]:
            if os.path.isfile(candidate):
                yield candidate


def exists(path: str) -> bool:
    """Return whether a file has a copy."""
    return os.path.lexists(DIRECTORY + path)


def save(*paths: str) -> None:
    """Copy files, with their owner and mode. Earlier copies are replaced."""
    for directory in (_files.STATE_DIRECTORY, _model.DIRECTORY):
        if not os.path.isdir(directory):
            _files.make_directory(directory, mode="0700")
    for path in paths:
        _copy(path, DIRECTORY + path)


def plan_restore(paths: Iterable[str]) -> Iterator[_model.AdoptionStep]:
    """Put back each file that has a copy, and remove the others."""
    for path in dict.fromkeys(paths):
        if _read_state(path) == _read_state(DIRECTORY + path):
            continue
        if exists(path):
            yield _model.make_step(f"restore {path}", _copy, DIRECTORY + path, path)
        else:
            yield _model.make_step(f"remove {path}", _files.remove_file, path)


def _read_state(path: str) -> tuple[str, ...] | None:
    state = _files.read_file_state(path)
    return None if state is None else (state.digest, state.mode, state.owner, state.group)


def _copy(source: str, target: str) -> None:
    _files.make_parent_directory(target)
    if os.path.islink(source):
        _files.make_link(target, os.readlink(source))
        return
    state = _files.read_file_state(source)
    if state:
        content = _files.read_file(source) or b""
        _files.write_file(target, content, mode=state.mode, owner=state.owner, group=state.group)
