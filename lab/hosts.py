# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which containers to remove, start and create for an inventory. podman.py applies the decisions.

A virtual machine is also a container. QEMU runs in it.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import PurePath
from typing import Any

from . import machine
from .engine import ULIMITS
from .inventory import CONTAINER, Host
from .process import LabError

LABEL = "quorate.lab"
INVENTORY = "quorate.inventory"
ADDRESS = "quorate.address"
KIND = "quorate.kind"
SPECIFICATION = "quorate.specification"
# Ends the name of a container while a scenario needs the name or the address of its host. No host name has a dot.
SET_ASIDE = ".set-aside"


@dataclass(frozen=True)
class Container:
    """An existing container. It has no inventory if the lab did not create it."""

    name: str
    running: bool
    dead: bool = False  # podman reports it as running, but its processes are gone
    inventory: str = ""
    address: str = ""
    kind: str = CONTAINER
    specification: str = ""
    identity: str = field(default="", compare=False)  # a replaced host has another one

    @property
    def managed(self) -> bool:
        """Whether the lab created it."""
        return bool(self.inventory)

    @property
    def is_set_aside(self) -> bool:
        return self.managed and self.name.endswith(SET_ASIDE)

    @property
    def host(self) -> Host:
        return Host(name=self.name.removesuffix(SET_ASIDE), address=self.address, kind=self.kind)


@dataclass(frozen=True)
class Plan:
    """The changes for the hosts of an inventory."""

    remove: list[tuple[Container, str]] = field(default_factory=list)
    create: list[Host] = field(default_factory=list)
    start: list[Host] = field(default_factory=list)
    unchanged: list[Host] = field(default_factory=list)


def is_scenario(inventory: PurePath | str) -> bool:
    """Whether an inventory is that of a Molecule scenario. The others belong to users."""
    return PurePath(inventory).match("molecule/*/inventory")


def volume(host: Host, *, inventory: PurePath | str) -> str:
    """The name of the volume. A host that is set aside keeps its own."""
    return f"quorate-{host.name}.scenario" if is_scenario(inventory) else f"quorate-{host.name}"


def select_user_hosts_in_the_way(wanted: Sequence[Host], existing: Sequence[Container]) -> list[Container]:
    """All containers of the users' inventories that have a name or an address of these hosts."""
    names = {host.name for host in wanted}
    addresses = {host.address for host in wanted}
    of_users = [old for old in existing if old.managed and not is_scenario(old.inventory)]
    inventories = {old.inventory for old in of_users if old.host.name in names or old.address in addresses}
    return [old for old in of_users if old.inventory in inventories]


def mac(address: str) -> str:
    """A hardware address derived from the IP address. Other hosts cache it, so a replaced host must have the same."""
    return ":".join(["02", "71", *(f"{int(part):02x}" for part in address.split("."))])


def go_threads(cores: int | None) -> int:
    """How many cores each Go program in a container may use at once.

    By default, each program wakes a thread for every core of the machine. With five hosts on two cores, these threads delay each other.
    """
    return max(1, (cores or 1) // 2)


def arguments(host: Host, *, inventory: PurePath, image: str) -> list[str]:
    """The arguments of podman for the container of a host. README.md gives the reason for each."""
    disk = volume(host, inventory=inventory)
    flags = [
        "--name",
        host.name,
        "--hostname",
        host.name,
        "--no-hosts",
        "--network",
        host.network,
        "--ip",
        host.address,
        "--mac-address",
        mac(host.address),
    ]
    flags += [
        "--privileged",
        "--cgroupns=private",
        "--systemd=false",
        "--env",
        "container=podman",
        "--pids-limit",
        "-1",
    ]
    flags += [*ULIMITS, "--log-opt", "max-size=1mb"]
    if host.is_machine:
        # A shutdown is slow if QEMU has to emulate the processor.
        flags += ["--stop-signal", "SIGTERM", "--stop-timeout", "120", "--volume", f"{disk}:/disks"]
        command = machine.command(host)
    else:
        flags += [
            "--stop-signal",
            "SIGRTMIN+3",
            "--stop-timeout",
            "60",
            "--volume",
            f"{disk}:/var/lib/containerd",
        ]
        flags += ["--tmpfs", "/run", "--tmpfs", "/tmp"]
        command = ["/sbin/init", f"systemd.setenv=GOMAXPROCS={go_threads(os.cpu_count())}"]
    digest = hashlib.sha256(repr((flags, image, command)).encode()).hexdigest()[:16]
    labels = {LABEL: "host", INVENTORY: str(inventory), ADDRESS: host.address, KIND: host.kind, SPECIFICATION: digest}
    flags += [word for name, value in labels.items() for word in ("--label", f"{name}={value}")]
    return [*flags, image, *command]


def specification(host: Host, *, inventory: PurePath, image: str) -> str:
    """A digest of the arguments. If it differs from that of a container, the container is outdated."""
    prefix = f"{SPECIFICATION}="
    return next(word for word in arguments(host, inventory=inventory, image=image) if word.startswith(prefix))[
        len(prefix) :
    ]


def containers(listing: Sequence[Mapping[str, Any]], *, processes: Collection[int]) -> list[Container]:
    """Parse the output of podman ps --all --format json. `processes` are the process IDs on the machine."""
    result = []
    for entry in listing:
        labels = entry.get("Labels") or {}
        managed = labels.get(LABEL) == "host" and INVENTORY in labels
        result.append(
            Container(
                name=entry["Names"][0],
                running=entry.get("State") == "running",
                dead=entry.get("State") == "running" and entry.get("Pid") not in processes,
                inventory=labels.get(INVENTORY, "") if managed else "",
                address=labels.get(ADDRESS, "") if managed else "",
                kind=labels.get(KIND, CONTAINER) if managed else CONTAINER,
                specification=labels.get(SPECIFICATION, "") if managed else "",
                identity=entry.get("Id", "")[:12],
            )
        )
    return result


def plan(
    wanted: Sequence[Host],
    existing: Sequence[Container],
    *,
    inventory: PurePath,
    images: Mapping[str, str],
    fresh: bool = False,
) -> Plan:
    """Compare the hosts of an inventory with the existing containers. `images` has the image for each kind of host."""
    changes = Plan()
    by_name = {container.name: container for container in existing}
    for host in wanted:
        old = by_name.get(host.name)
        if old is not None and not old.managed:
            raise LabError(
                f"cannot create the host {host.name}: a container with this name exists that the lab did not create; "
                f"rename it (podman rename {host.name} ...) or the host in the inventory"
            )
    names = {host.name: host for host in wanted}
    addresses = {host.address for host in wanted}
    for old in existing:
        if old.is_set_aside:
            continue
        if old.managed and (
            reason := _reason_to_remove(
                old, names=names, addresses=addresses, inventory=inventory, images=images, fresh=fresh
            )
        ):
            changes.remove.append((old, reason))
    removed = {old.name for old, _why in changes.remove}
    for host in wanted:
        if host.name not in by_name or host.name in removed:
            changes.create.append(host)
        elif by_name[host.name].running:
            changes.unchanged.append(host)
        else:
            changes.start.append(host)
    return changes


def _reason_to_remove(
    old: Container,
    *,
    names: Mapping[str, Host],
    addresses: set[str],
    inventory: PurePath,
    images: Mapping[str, str],
    fresh: bool,
) -> str | None:
    """Why a container of the lab has to be removed, or None."""
    host = names.get(old.name)
    if old.inventory != str(inventory):
        if host is not None:
            return f"the inventory {old.inventory} has a host of the same name"
        return (
            f"the inventory {old.inventory} has a host with the address {old.address}"
            if old.address in addresses
            else None
        )
    if host is None:
        return "it is no longer in the inventory"
    if fresh:
        return "it is replaced because of --fresh"
    if old.dead:
        return "its processes are gone, and podman did not notice"
    if old.specification != specification(host, inventory=inventory, image=images[host.kind]):
        return "it was created with other settings"
    return None
