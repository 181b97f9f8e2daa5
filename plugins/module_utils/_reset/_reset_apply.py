# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries out the steps that remove the collection from a host."""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
from collections.abc import Callable, Iterable, Mapping, Sequence

from .._host import _files, _host, _units, _users
from . import _remains, _reset_observe, _reset_plan, _volumes_observe

STOP_SECONDS = 30.0
GONE_SECONDS = 10.0


def stop(unit: str) -> None:
    """Stop a unit, and kill it if it does not stop in time.

    An API server without etcd, for example, does not stop by itself.
    """

    def has_ended() -> bool:
        return _units.read_unit_states([unit])[unit].ended

    _units.systemctl("stop", "--no-block", unit)
    if not _host.wait_until(has_ended, timeout=STOP_SECONDS):
        _units.systemctl("kill", "--signal", "KILL", unit)
        if not _host.wait_until(has_ended, timeout=GONE_SECONDS):
            raise _host.HostError(f"{unit} still runs, although it was killed. Restart the host and run again.")


def kill_leftovers(unit: str) -> None:
    """Kill the processes that have outlived a stopped unit. systemctl fails if there are none."""
    _host.run(["systemctl", "kill", "--signal", "KILL", unit], check=False)


def terminate_pod_processes(grace: float) -> None:
    """Terminate the processes of pods, and kill those that do not end in time."""
    for signal_number, seconds in ((signal.SIGTERM, grace), (signal.SIGKILL, GONE_SECONDS)):
        for pid in _reset_observe.find_pod_processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal_number)
        if _host.wait_until(lambda: not _reset_observe.find_pod_processes(), timeout=seconds):
            return
    remaining = ", ".join(
        f"{pid} ({binary or 'unknown program'})" for pid, binary in _reset_observe.find_pod_processes().items()
    )
    raise _host.HostError(
        f"Ending the processes of pods failed: {remaining} did not end. Restart the host and run again."
    )


def remove_cgroup(path: str) -> None:
    """Remove a cgroup and the cgroups inside. It may be gone already, or busy until its last process has ended."""

    def is_gone() -> bool:
        for directory, _directories, _names in os.walk(path, topdown=False):
            remove_directory(directory)
        return not os.path.exists(path)

    if not _host.wait_until(is_gone, timeout=GONE_SECONDS):
        raise _host.HostError(f"Removing the cgroup {path} failed: it is still in use. Run again.")


def remove_namespace(path: str) -> str:
    """Remove a named network namespace. Return a warning if its file cannot be removed now."""
    _host.run(["umount", path], check=False)
    try:
        _files.remove_file(path)
    except _host.HostError:
        # "ip netns add" mounts the directory on itself, which hides the namespaces that were mounted inside before.
        return f"{path} stays until the next boot, because something is mounted over it. It is empty."
    return ""


def remove_interface(name: str) -> None:
    """Remove a network interface. It may be gone already: a veth interface is removed together with its peer."""
    completed = _host.run(["ip", "link", "delete", name], check=False)
    if completed.code and name in os.listdir(_reset_observe.INTERFACES):
        raise _host.HostError(f"Removing the interface {name} failed: {completed.err.strip()}")


def remove_rules(family: str) -> None:
    """Remove our chains from iptables or ip6tables."""
    rules, _count = _remains.build_rule_removal(_reset_observe.run_if_installed(f"{family}-save"))
    if rules:
        _host.run([f"{family}-restore", "--noflush", "--wait", "30"], stdin=rules.encode())


def unmount(path: str) -> None:
    """Remove the topmost mount at a path."""
    if _host.run(["umount", path], check=False).code == 0:
        return
    # Not os.path.ismount, which misses a bind mount within one file system, such as that of a local volume.
    if path not in _reset_observe.find_mount_points([os.path.dirname(path)]):
        return
    # It is busy. A lazy unmount detaches it now, and ends when no process uses it any more.
    _host.run(["umount", "--lazy", path])


def clear(path: str, names: Sequence[str], *, volumes: Sequence[str] = ()) -> list[str]:
    """Delete these entries of a directory.

    Then remove the directory if it is empty, and neither a mount point nor a link.

    Volumes whose data is inside are kept. Return where they are.
    """
    # Do not delete the content of mounts, which may be volumes with user data.
    mounted = _reset_observe.find_mount_points([path])
    if mounted:
        raise _host.HostError(
            f"{path} was not deleted, because something is still mounted there: {', '.join(mounted)}. "
            "Unmount it and run again."
        )
    kept = _volumes_observe.find_volumes_in(path, volumes)
    _delete_entries(path, names, kept=kept)
    if _reset_observe.can_be_removed(path):
        remove_directory(path)
    return kept


def _delete_entries(path: str, names: Iterable[str], *, kept: Sequence[str] = ()) -> None:
    try:
        for name in names:
            entry = os.path.join(path, name)
            if entry in kept:
                continue
            if any(volume.startswith(f"{entry}/") for volume in kept):
                _delete_entries(entry, os.listdir(entry), kept=kept)
            elif os.path.isdir(entry) and not os.path.islink(entry):
                shutil.rmtree(entry)
            else:
                os.unlink(entry)
    except OSError as error:
        raise _host.HostError(
            f"Deleting {error.filename or path} failed: {error.strerror}. Correct this and run again."
        ) from error


def back_up_data(path: str) -> str:
    """Back up data by renaming its directory. Only root may read it, because the ID of its owner may be reused."""
    target = _files.back_up(path)
    if target is None:
        raise _host.HostError(f"{path} vanished before it could be backed up. Run again.")
    _files.set_attributes(target, mode="0700", owner="root", group="root")
    return target


def remove_directory(path: str) -> None:
    """Remove a directory if it is empty."""
    with contextlib.suppress(OSError):
        os.rmdir(path)


def remove_route(route: str) -> None:
    _host.run(("ip", "route", "delete", *route.split()))


def remove_table(table: str) -> None:
    _host.run(("nft", "delete", "table", *table.split()))


def remove_user(name: str) -> None:
    """Remove a system user, and its group if C(userdel) leaves that."""
    _host.run(["userdel", name])
    with contextlib.suppress(_host.HostError):
        _users.get_group_id(name)
        _host.run(["groupdel", name])


def remove_records() -> None:
    """Remove the records. The record of components goes last, since an interrupted reset needs it to continue."""
    state = _files.STATE_DIRECTORY
    names = [name for name in os.listdir(state) if name in _reset_observe.RECORDS or _reset_plan.is_leftover(name)]
    names.sort(key=lambda name: name == _reset_observe.COMPONENT_RECORDS)
    _delete_entries(state, names)
    remove_directory(state)


def remove_locks() -> None:
    """Remove the lock files of this host."""
    for name in os.listdir(_files.LOCK_DIRECTORY):
        if name.startswith("quorate-") and name.endswith(".lock"):
            _files.remove_file(os.path.join(_files.LOCK_DIRECTORY, name))


REMOVALS: Mapping[str, Callable[[str], str | None]] = {
    "kill what is left of": kill_leftovers,
    "remove": _files.remove_file,
    "remove cgroup": remove_cgroup,
    "remove directory": remove_directory,
    "remove interface": remove_interface,
    "remove network namespace": remove_namespace,
    "remove route": remove_route,
    "remove rules": remove_rules,
    "remove table": remove_table,
    "remove user": remove_user,
    "unmount": unmount,
}
"""The function for each verb of a step that removes something. It may return a warning about something that stays."""
