# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and prunes the records about the hosts of the inventory."""

from __future__ import annotations

import contextlib
import dataclasses
import time
from collections.abc import Iterable, Iterator, Mapping

from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._names import to_node_name
from ....module_utils._problem import Problem
from ..._common import _local
from ..._settings import _record
from ..._settings._hosts import _addresses, _expulsion, _maintenance, _replacement
from ..._settings._model import Inventory
from . import _files, _pins

# Time of a replacement that will be made in this run.
IN_THIS_RUN = "now"


def with_host_records(
    inventory: Inventory,
    *,
    directory: str,
    replaced: Mapping[str, str],
    expelled: Iterable[str],
    addresses: Mapping[str, str],
) -> tuple[Inventory, list[Problem]]:
    """Add the records to the inventory, and what this run has replaced, expelled or found. Report unreadable ones."""
    problems: list[Problem] = []

    @contextlib.contextmanager
    def reporting(remedy: str) -> Iterator[None]:
        try:
            yield
        except (_local.LocalError, _record.RecordError) as error:
            problems.append(Problem(str(error), f"Correct the file, or {remedy}: {directory}", place="all hosts"))

    with reporting("restore the one that the playbook heal wrote"):
        replacements = _replacement.parse(_files.read(directory, _replacement.FILE))
        for member, spare in replaced.items():
            replacements.append(_replacement.Replacement(str(member), str(spare), IN_THIS_RUN))
        inventory = dataclasses.replace(inventory, replacements=tuple(replacements))
    with reporting("restore the one that the playbook remove wrote"):
        inventory = dataclasses.replace(inventory, expulsions=_list_expulsions(directory, expelled))
    with reporting("delete it and run site"):
        recorded = _addresses.parse(_files.read(directory, _addresses.FILE))
        inventory = dataclasses.replace(inventory, found_addresses={**recorded, **addresses})
    with reporting("delete it. The next run then takes the copy of the cluster"):
        inventory = dataclasses.replace(inventory, maintenance=read_maintenance(directory))
    return inventory, problems


def _list_expulsions(directory: str, from_this_run: Iterable[str]) -> tuple[_expulsion.Expulsion, ...]:
    now = time.time()
    expulsions = _expulsion.select_expelled(_expulsion.select_unexpired(read_expulsions(directory), now=now))
    already_expelled = {expulsion.host for expulsion in expulsions}
    for node in dict.fromkeys(to_node_name(name.strip()) for name in from_this_run):
        if node not in already_expelled:
            expulsions.append(_expulsion.create_expulsion(node, now=now))
    return tuple(expulsions)


def forget_replacements(inventory: Inventory, *, directory: str) -> None:
    """Remove replacements from the record that the inventory contains by now."""
    recorded = [replacement for replacement in inventory.replacements if replacement.time != IN_THIS_RUN]
    remaining = _replacement.select_pending(members=inventory.named_members, replacements=recorded)
    if remaining != recorded:
        settled = [replacement for replacement in recorded if replacement not in remaining]
        _files.write(directory, _replacement.FILE, _replacement.render(remaining, settled=settled))


def forget_expulsions(*, directory: str) -> None:
    """Remove hosts from the record whose certificates have expired long ago."""
    recorded = read_expulsions(directory)
    remaining = _expulsion.select_to_keep(recorded, now=time.time())
    if remaining != recorded:
        _files.write(directory, _expulsion.FILE, _expulsion.render(remaining))


def read_expulsions(directory: str) -> list[_expulsion.Expulsion]:
    """Return all entries of the record of expelled hosts, also expired ones."""
    return _expulsion.parse(_files.read(directory, _expulsion.FILE))


def add_expulsions(expulsions: Iterable[_expulsion.Expulsion], *, directory: str) -> None:
    """Append lines to the record of expelled hosts. The comments of the user stay."""
    lines = _files.read(directory, _expulsion.FILE).splitlines()
    lines.extend(str(expulsion) for expulsion in expulsions)
    _files.write(directory, _expulsion.FILE, "".join(f"{line}\n" for line in lines))


def read_maintenance(directory: str) -> dict[str, str]:
    """Return since when each recorded host is out, also if the inventory lacks it."""
    return _maintenance.parse(_files.read(directory, _maintenance.FILE))


def record_addresses(inventory: Inventory, *, directory: str) -> None:
    """Write the found addresses, without those of hosts that have got a node_address.

    A host that the inventory lacks keeps its line until another one has its address, because this may be an outdated
    copy of the inventory.
    """
    hosts = {*inventory.hosts, *inventory.leaving}
    unknown_hosts = inventory.found_addresses.keys() - hosts
    used_addresses = {inventory.get_address(host) for host in hosts} if unknown_hosts else set()
    addresses = {}
    for host, address in inventory.found_addresses.items():
        if host in unknown_hosts and address in used_addresses:
            continue
        if host in hosts and inventory.get_variable(host, "node_address", ""):
            continue
        addresses[host] = address
    recorded = _addresses.parse(_files.read(directory, _addresses.FILE))
    if addresses != recorded:
        _files.write(directory, _addresses.FILE, _addresses.render(addresses))


def read_checksums(path: str) -> dict[str, str]:
    """Return the entries of the checksum file, or none if it is damaged.

    A run that installs something refuses a damaged file later, before any change. The others go on.
    """
    try:
        return _pins.parse_lock(_files.read_path(path), path) if path else {}
    except (_local.LocalError, ArtifactError):
        return {}
