# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses the inventory of a copy if it names something of the original."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from ....module_utils._problem import Problem, show
from ..._settings._application_checks import ADDRESSES, parse_range
from ..._settings._model import NONE, Inventory, ProblemTexts
from ..._settings._variables._value_checks import ENCRYPTION_FLAG
from .._backup import _preparation, _snapshot
from . import _source

VARIABLE = "restore_copy_of"
BACKUP_DIRECTORIES = ("etcd_snapshot_destination", "pki_archive_directory")
# With these, API servers could have keys of the original, or would not find the objects that hold the workloads.
REFUSED_FLAGS = (ENCRYPTION_FLAG, *_preparation.SIGNING_KEY_FLAGS, "service-account-signing-key-file", "etcd-prefix")
_POD_PREFIX = re.compile(r"[a-z0-9-]+/[a-z0-9.-]*")
_OBJECT_NAME = re.compile(r"[a-z0-9.-]+/([^\s*]+|[^\s*]*\*)")
_ADMISSION = "ValidatingAdmissionPolicy"


def find_problems(inventory: Inventory, *, directory: str) -> list[Problem]:
    """Check an inventory that has the variable restore_copy_of. C(directory) is its cluster directory."""
    master = inventory.masters[0]
    try:
        source = _source.read_source(inventory.get_variable(master, VARIABLE, ""), relative_to=directory)
    except _snapshot.SnapshotError as error:
        remedy = "Run backup for the original, and name the directory of its snapshots from this cluster's directory"
        return [Problem(place=VARIABLE, what=str(error).rstrip("."), remedy=remedy)]
    problems = [
        *_check_addresses(inventory, source),
        *_check_storage(inventory, source, directory=directory),
        *_check_settings(inventory, source),
        *_check_wishes(inventory),
        *_check_flags(inventory),
    ]
    return [Problem(place=VARIABLE, what=what, remedy=remedy) for what, remedy in problems]


def find_overlap(ours: str, theirs: Iterable[str]) -> str:
    """Return one of their names, addresses or ranges that overlaps ours. Empty if there is none."""
    our_range = parse_range(ours)
    for text in theirs:
        if text.lower() == ours.lower() or (our_range and our_range.overlaps(parse_range(text))):
            return text
    return ""


def _iter_addresses(inventory: Inventory) -> Iterator[tuple[str, str]]:
    for host in inventory.hosts:
        ipv6 = inventory.get_variable(host, "node_address_ipv6", "")
        for address in dict.fromkeys([inventory.get_connection(host), inventory.get_address(host), ipv6]):
            yield f"the host {host}", address
    yield "cluster_api_virtual_address", inventory.get_setting("cluster_api_virtual_address")
    yield "cluster_api_endpoint", inventory.get_setting("cluster_api_endpoint").rpartition(":")[0]
    for addresses in inventory.get_variable(inventory.masters[0], ADDRESSES, []):
        yield ADDRESSES, str(addresses)


def _check_addresses(inventory: Inventory, source: _source.Source) -> ProblemTexts:
    for owner, address in _iter_addresses(inventory):
        if taken := find_overlap(address, source.footprint.addresses):
            yield (
                f"{owner} has {show(taken)}, which belongs to the original cluster {source.name}",
                "Give the copy hosts and addresses of its own",
            )


def _check_storage(inventory: Inventory, source: _source.Source, *, directory: str) -> ProblemTexts:
    remote = inventory.get_setting("cluster_remote")
    if any(_is_nested(remote, path) for path in (source.footprint.remote, source.directory)):
        yield (
            f"cluster_remote is {show(remote)}, where the original cluster {source.name} has its backups",
            "Give the copy another path, or remove cluster_remote",
        )
    if inventory.get_setting("cluster_remote_take_over"):
        yield "a copy must not take over the backup storage of another cluster", "Leave out cluster_remote_take_over"
    for name in BACKUP_DIRECTORIES:
        paths = {inventory.get_variable(host, name, f"{directory}/snapshots") for host in inventory.hosts}
        if any(os.path.realpath(os.path.expanduser(path)) == source.directory for path in paths if path):
            yield (
                f"{name} is {source.directory}, where the original cluster {source.name} has its backups",
                "Give the copy a directory of its own",
            )


def _is_nested(first: str, second: str) -> bool:
    if not first or not second:
        return False
    one, other = (PurePosixPath(os.path.realpath(path) if os.path.isabs(path) else path) for path in (first, second))
    return one.is_relative_to(other) or other.is_relative_to(one)


def _check_settings(inventory: Inventory, source: _source.Source) -> ProblemTexts:
    master = inventory.masters[0]
    if inventory.get_setting("cluster_name") == source.name:
        yield (
            f"the copy has the name of the original, {source.name}, so a confirmation would not tell them apart",
            "Set another cluster_name",
        )
    if inventory.get_setting("cluster_cloud_provider") == "external":
        yield (
            "a cloud controller manager of the copy could change the routes and load balancers of the original",
            "Remove cluster_cloud_provider and the variables addons_cloud_*",
        )
    if inventory.get_variable(master, "restore_from", "snapshot") != "snapshot":
        yield "a copy is made from a snapshot", "Leave out restore_from"


def _check_wishes(inventory: Inventory) -> ProblemTexts:
    master = inventory.masters[0]
    starts = inventory.get_variable(master, "restore_copy_starts", [])
    if inventory.get_setting("cluster_network") == NONE and not starts:
        yield (
            "a copy holds all your pods, so your CNI would not start",
            "Name its pods in restore_copy_starts, such as kube-system/cilium",
        )
    for prefix in starts:
        if not _POD_PREFIX.fullmatch(prefix):
            yield (
                f"restore_copy_starts has {show(prefix)}",
                "Write NAMESPACE/ and the beginning of the names of the pods",
            )
    for entry in inventory.get_variable(master, "restore_copy_keeps", []):
        if not _OBJECT_NAME.fullmatch(entry):
            yield (
                f"restore_copy_keeps has {show(entry)}",
                "Write a name as the preview shows it, such as daemonsets/monitoring/agent. It may end with *",
            )


def _check_flags(inventory: Inventory) -> ProblemTexts:
    for host in inventory.masters:
        flags = inventory.get_flags(host, "masters_api_server_flags")
        refused = [flag for flag in REFUSED_FLAGS if flag in flags]
        if _ADMISSION in str(flags.get("disable-admission-plugins")):
            refused.append("disable-admission-plugins")
        for flag in refused:
            yield (
                f"a copy cannot be kept apart from the original with the flag {flag}",
                "Remove it from masters_api_server_flags",
            )
