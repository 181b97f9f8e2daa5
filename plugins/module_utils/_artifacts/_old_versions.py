# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deletes the old versions of packages that nothing on this host uses."""

from __future__ import annotations

import contextlib
import glob
import os
import re
from collections.abc import Collection, Iterator, Mapping

from .._host import _files, _host, _processes
from . import _observe, _plan

CONFIGURATION = (
    "/etc/systemd/system/*.service",
    "/etc/systemd/system/*.service.d/*.conf",
    "/etc/containerd/**/*.toml",
    "/etc/crio/**/*.conf",
    "/etc/docker/*.json",
)
"""The files that name binaries. They may still name an old version, after a rollback or until their restart."""


def delete_unused(wanted: Collection[str]) -> None:
    """Delete the recorded files of the versions that L(_plan.list_old_versions) gives up, unless they are in use."""
    record = _observe.read_record()
    directories = _plan.list_old_versions(record, wanted)
    if not directories:
        return
    references = "\n".join(_read_references(record))
    for directory in directories:
        if re.search(rf"{re.escape(directory)}(?![\w.+-])", references):
            continue
        paths = [path for path in record if os.path.dirname(path) == directory]
        for path in paths:
            _files.remove_file(path)
        # The user may have put files there.
        with contextlib.suppress(OSError):
            os.rmdir(directory)
        _observe.remove_from_record(paths)


def _read_references(record: Mapping[str, str]) -> Iterator[str]:
    """Yield all texts that may name a binary: links, units, configuration files, and what processes were given."""
    yield from (os.readlink(path) for path in record if os.path.islink(path))
    for pattern in CONFIGURATION:
        yield from map(_files.read_text, glob.glob(pattern, recursive=True))
    for pid in _processes.list_pids():
        # A process may end at any time.
        with contextlib.suppress(OSError, _host.HostError):
            yield from _read_process_references(pid)


def _read_process_references(pid: int) -> Iterator[str]:
    """The shim of a pod outlives its runtime, and goes on calling the runc that it has begun with."""
    binary = _processes.read_binary_path(pid)
    yield binary
    yield from _processes.read_arguments(pid)
    yield _processes.read_environment(pid).get("PATH", "")
    if os.path.basename(binary).startswith("containerd-shim"):
        yield _files.read_text(f"/proc/{pid}/cwd/runtime")
