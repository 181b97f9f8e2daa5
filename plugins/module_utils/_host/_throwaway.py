# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs throwaway servers, which must not disturb the real ones or outlive the module."""

from __future__ import annotations

import contextlib
import ctypes
import fcntl
import os
import signal
import socket
import struct
import subprocess
from collections.abc import Iterator, Mapping, Sequence

from . import _host

_PR_SET_PDEATHSIG = 1
_CLONE_NEWNS = 0x20000
_CLONE_NEWNET = 0x40000000
_MS_BIND = 0x1000
_MS_REC = 0x4000
_MS_PRIVATE = 0x40000
_SIOCSIFFLAGS = 0x8914
_IFF_UP = 1

_MOUNT_POINT = b"/dev/shm"
"""Every host has this directory, and it holds nothing that the servers need."""


@contextlib.contextmanager
def run_server(
    command: Sequence[str], *, log_file: str, environment: Mapping[str, str] | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    """Run a program until the block ends, or this process is killed."""
    with open(log_file, "wb") as log:
        # A module has no threads, which would make preexec_fn unsafe.
        server = subprocess.Popen(  # pylint: disable=ansible-bad-function
            command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, preexec_fn=_end_with_parent
        )
    try:
        yield server
    finally:
        server.kill()
        server.wait()


def _end_with_parent() -> None:
    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, int(signal.SIGKILL))


def raise_oom_score() -> None:
    """If memory runs out, let the kernel end this process and its children first."""
    with open("/proc/self/oom_score_adj", "w", encoding="ascii") as file:
        file.write("1000")


def enter_sandbox() -> None:
    """Give this process and its children a network with only a loopback interface, and a working directory in memory.

    No other process sees either of them. The kernel frees both with the last process, also after a kill.
    """
    _call_libc("unshare", _CLONE_NEWNS | _CLONE_NEWNET)
    _call_libc("mount", None, b"/", None, ctypes.c_ulong(_MS_REC | _MS_PRIVATE), None)
    _call_libc("mount", b"tmpfs", _MOUNT_POINT, b"tmpfs", ctypes.c_ulong(0), b"mode=0700")
    os.chdir(_MOUNT_POINT)
    with socket.socket() as control:
        fcntl.ioctl(control, _SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", _IFF_UP))


def bind_file(source: str, name: str) -> None:
    """Give a file a second name in the sandbox. Unlike a copy, it takes no memory."""
    with open(name, "xb"):
        _call_libc("mount", os.fsencode(source), os.fsencode(name), None, ctypes.c_ulong(_MS_BIND), None)


def _call_libc(function: str, *arguments: object) -> None:
    if ctypes.CDLL(None, use_errno=True)[function](*arguments) != 0:
        raise _host.HostError(
            f"The system call {function} failed: {os.strerror(ctypes.get_errno())}. "
            "A private network and mount namespace needs root, so check the become settings of this host."
        )
