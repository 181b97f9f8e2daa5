# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the hosts of an Ansible inventory."""

from __future__ import annotations

import ipaddress
import json
import os
import re
import shutil
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .process import LabError, print_status, run

SETTINGS = Path(__file__).resolve().parent / "group_vars/all.yml"
CONTAINER = "container"
MACHINE = "machine"
ARM64_MACHINE = "arm64"
SELINUX_MACHINE = "selinux"
HARDENED_MACHINE = "hardened"
MACHINES = (MACHINE, ARM64_MACHINE, SELINUX_MACHINE, HARDENED_MACHINE)
# Containers with another distribution than Debian 12, which the tests of the collection use: Debian 13 and Ubuntu 24.04.
SUITES = ("trixie", "noble")
# A container with cloud-init. Only the cloud of the lab makes these, not an inventory.
CLOUD = "cloud"
# A container with dnf and Python 3.9, which stands in for RHEL 9.
RED_HAT = "red_hat"
KINDS = (CONTAINER, *MACHINES, RED_HAT, *SUITES)
NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


@dataclass(frozen=True, order=True)
class Host:
    """Name and address of a host in an inventory, and whether it is a container, a virtual machine, or a container with another distribution."""

    name: str
    address: str
    kind: str = CONTAINER

    @property
    def is_machine(self) -> bool:
        """Whether it is a virtual machine."""
        return self.kind in MACHINES

    @property
    def subnet(self) -> str:
        return str(ipaddress.ip_network(f"{self.address}/24", strict=False))

    @property
    def gateway(self) -> str:
        """Address of this machine in its subnet."""
        return f"{self.address.rsplit('.', 1)[0]}.1"

    @property
    def network(self) -> str:
        """Name of the podman network for its subnet."""
        return "quorate-" + "-".join(self.address.split(".")[:3])


def parse(listing: Mapping[str, Any]) -> list[Host]:
    """Parse the output of ansible-inventory --list. Report all errors at once."""
    variables: Mapping[str, Any] = listing.get("_meta", {}).get("hostvars", {})
    names = set(variables)
    for group in listing.values():
        names.update(group.get("hosts", ()) if isinstance(group, Mapping) else ())
    hosts, errors = [], []
    for name in sorted(names):
        own = variables.get(name, {})
        if own.get("ansible_connection") == "local":
            continue
        host = Host(name=name, address=str(own.get("ansible_host", "")), kind=str(own.get("lab_kind", CONTAINER)))
        if problem := _problem(host):
            errors.append(problem)
        else:
            hosts.append(host)
    errors += _duplicates(hosts)
    if not names:
        errors.append("it has no hosts")
    if errors:
        raise LabError("cannot create hosts for this inventory:\n" + "\n".join(f"  - {error}" for error in errors))
    return hosts


def without_ssh_key(listing: Mapping[str, Any]) -> list[str]:
    """Hosts without an SSH key in the inventory. The lab accepts only logins with its own key."""
    variables: Mapping[str, Any] = listing.get("_meta", {}).get("hostvars", {})
    return sorted(
        name for name, own in variables.items() if not {"ansible_ssh_private_key_file", "ansible_connection"} & set(own)
    )


def _problem(host: Host) -> str | None:
    name, address = host.name, host.address
    if host.kind not in KINDS:
        return f"lab_kind of {name} is {host.kind!r}; it can be {', '.join(KINDS)}"
    if not NAME.fullmatch(name):
        return f"{name!r} is not a host name (RFC 1123: lower-case letters, digits and dashes)"
    try:
        parsed = ipaddress.IPv4Address(address)
    except ValueError:
        return f"ansible_host of {name} is {address!r}; the lab needs a plain IPv4 address"
    if not parsed.is_private or parsed.is_loopback:
        return f"ansible_host of {name} is {address}; the lab creates containers only in private networks (such as 192.168.77.0/24)"
    if address.rsplit(".", 1)[1] in ("0", "1", "255"):
        return f"ansible_host of {name} is {address}, which is reserved (.0, .1 and .255 are)"
    return None


def _duplicates(hosts: list[Host]) -> list[str]:
    by_address: dict[str, list[str]] = {}
    for host in hosts:
        by_address.setdefault(host.address, []).append(host.name)
    return [
        f"{' and '.join(names)} have the same address {address}"
        for address, names in by_address.items()
        if len(names) > 1
    ]


def command() -> str:
    """Path of ansible-inventory: in .venv of this repository, next to this Python, or on the machine."""
    for folder in (Path(__file__).parent.parent / ".venv/bin", Path(sys.executable).parent):
        if os.access(folder / "ansible-inventory", os.X_OK):
            return str(folder / "ansible-inventory")
    if found := shutil.which("ansible-inventory"):
        return found
    raise LabError(
        "cannot read the inventory: ansible-inventory is not installed; create the virtual environment (.venv) first"
    )


def listing_of(path: Path) -> dict[str, Any]:
    """The output of ansible-inventory --list for an inventory file or directory."""
    if not path.exists():
        raise LabError(f"cannot read the inventory {path}: it does not exist")
    # With these settings Ansible ignores the files that runs write into the folder.
    environment = {**os.environ, "ANSIBLE_CONFIG": str(SETTINGS.parents[2] / "ansible.cfg")}
    return dict(json.loads(run([command(), "--inventory", str(path), "--list"], timeout=120, env=environment).stdout))


def read(path: Path) -> list[Host]:
    """The hosts of an inventory file or directory."""
    listing = listing_of(path)
    hosts = parse(listing)
    if names := without_ssh_key(listing):
        folder = (path if path.is_dir() else path.parent) / "group_vars/all"
        print_status(f"The inventory has no SSH key for {', '.join(names)}. Add the settings of the lab with a link:")
        print_status(f"mkdir -p {folder} && ln -s {SETTINGS} {folder}/lab.yml")
    return hosts
