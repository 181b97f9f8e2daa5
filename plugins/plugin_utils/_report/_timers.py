# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds and names the timers that the control node has for a cluster.

A timer is known by its command, because its name is a setting, and may belong to another cluster.
"""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Mapping, Sequence

from ...module_utils._host import _host, _units
from ...module_utils._host._host import HostError
from .._common import _local

UNIT_DIRECTORY = "/etc/systemd/system"

# systemd shows the arguments without quotes, so a path ends at the next option, the playbook, or the next property.
_INVENTORY_OPTION = re.compile(
    r" (?:--inventory[= ]|-i ?)(/.*?)(?= --?[a-z]| quorate\.| /\S+\.ya?ml(?: |$)| ;|$)", re.M
)

FAR_SECONDS = 2 * 365 * 86400
"""An expiry that is further away is no reason to install a timer."""


@dataclasses.dataclass(frozen=True)
class Timers:
    """The name of the timer for each job; empty if there is none."""

    renewal: str = ""
    backup: str = ""


def find_timers(sources: Sequence[str]) -> Timers:
    """Return the timers for the inventory with these sources."""
    try:
        commands = _units.read_timer_commands()
    except _host.HostError:
        # The control node has no systemd, or it does not run.
        return Timers()
    return select_timers(commands, sources)


def select_timers(commands: Mapping[str, str], sources: Sequence[str]) -> Timers:
    def select(playbook: str) -> str:
        for name, command in commands.items():
            if f" quorate.kubernetes.{playbook} " in command and _uses_inventory(command, sources):
                return name
        return ""

    return Timers(renewal=select("renew_certificates"), backup=select("backup"))


def choose_name(name: str, *, service: str, sources: Sequence[str], directory: str) -> str:
    """Return the name of a timer of this cluster. It is C(name), unless a timer of another cluster has that.

    Args:
        name: the name in the inventory.
        service: the content that its service unit will get.
        sources: the inventory of this run.
        directory: the cluster directory.
    """
    unique_name = f"{name}-{_local.name_directory(directory)}"
    if _is_installed(unique_name):
        return unique_name
    if not _is_installed(name):
        return name
    try:
        command = _units.read_service_commands([name])[name]
    except HostError as error:
        raise HostError(
            f"No timer was changed, because systemd did not say which cluster has {name}: {error}"
        ) from None
    # A template of the user may name no inventory. Then a cluster without such a template is not its owner.
    hides_inventory = not _list_inventories(command) and not _list_inventories(service.replace('"', ""))
    return name if hides_inventory or _uses_inventory(command, sources) else unique_name


def _is_installed(name: str) -> bool:
    """A stopped or disabled timer counts too, because its owner may start it again."""
    return os.path.exists(f"{UNIT_DIRECTORY}/{name}.service")


def _list_inventories(command: str) -> list[str]:
    return _INVENTORY_OPTION.findall(command)


def _uses_inventory(command: str, sources: Sequence[str]) -> bool:
    """Whether a command has the inventory of this run. Either of them may have further sources."""
    theirs = [_resolve(path) for path in _list_inventories(command)]
    ours = [_resolve(path) for path in sources]
    # One common source proves nothing, because clusters often share one.
    return _includes(theirs, ours) or _includes(ours, theirs)


def _resolve(source: str) -> str:
    """Follow links to directories. A link to a file stays, because its directory makes it another cluster."""
    if os.path.isdir(source):
        return os.path.realpath(source)
    directory, name = os.path.split(os.path.abspath(source))
    return os.path.join(os.path.realpath(directory), name)


def _includes(sources: Sequence[str], wanted: Sequence[str]) -> bool:
    """Whether all wanted sources are there. One side may name a directory, and the other a file in it."""

    def is_included(path: str) -> bool:
        return any(source in (path, os.path.dirname(path)) or os.path.dirname(source) == path for source in sources)

    return bool(wanted) and all(map(is_included, wanted))


def describe_renewal(timer: str | None, *, remedy: str, seconds_left: float, ends_with_ca: bool) -> str:
    """Say what renews the certificates, given when the first one expires."""
    if ends_with_ca:
        return "they last as long as their CA"
    if timer:
        return f"the timer {timer} renews them"
    if seconds_left > FAR_SECONDS:
        return "they need no renewal for years"
    return f"no timer on this control node renews them: {remedy}"


def describe_backup(timer: str | None, *, members_upload: bool, remedy: str) -> str:
    if timer:
        return f"the timer {timer} makes them"
    if members_upload:
        return f"the etcd members upload their snapshots, but no timer on this control node runs backup: {remedy}"
    return f"this control node makes none by itself. To schedule them: {remedy}"
