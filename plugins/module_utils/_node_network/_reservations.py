# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds and releases addresses that the plugin host-local has reserved for pods that no longer exist.

They leak if a host loses its power or its runtime loses its data. CNI 0.3.1 has no garbage collection.
"""

from __future__ import annotations

import ipaddress
import os
import re
from collections.abc import Mapping, Sequence
from typing import Union

from .. import _effects
from .._effects import Difference
from .._host import _files, _host, _netlink
from . import _model, _pods

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]

RELEASED_FILE = _files.STATE_DIRECTORY + "/released-addresses.json"
"""A copy of the reservations that were released last."""

PLUGINS = (b"flannel", b"bridge", b"host-local")
LOCK_SECONDS = 30


def read(cni: _model.CniConfig) -> dict[Address, str]:
    """Return the ID of the sandbox for each reserved address. A loss of power may have left the ID empty."""
    if not cni.reservations:
        return {}
    owners = {}
    for name in _files.list_directory(cni.reservations):
        try:
            address = ipaddress.ip_address(name)
        except ValueError:
            continue
        content = _files.read_file(f"{cni.reservations}/{name}")
        if content is not None:
            text = content.decode("utf-8", "replace").strip()
            owners[address] = text.partition("\r")[0]
    return owners


def find_leaked(cni: _model.CniConfig, reserved: Mapping[Address, str]) -> dict[Address, str]:
    """Return the reservations that nothing uses. If a source does not answer, there are none.

    The sources are read in the order in which a starting pod appears in them, so that it cannot slip through.
    """
    connecting = find_connecting_sandboxes()
    namespaces = _pods.read_namespaces()
    results = _pods.read_cni_results(cni.name)
    connected = {result["containerId"] for result in results if os.path.exists(result.get("netns") or "")}
    sandboxes = _pods.list_sandboxes()
    if namespaces is None or sandboxes is None:
        return {}
    existing = connecting | connected | set(sandboxes)
    in_use: set[Address] = set()
    for namespace in namespaces:
        in_use.update(entry.address.ip for entry in namespace.addresses)
    return {address: owner for address, owner in reserved.items() if owner not in existing and address not in in_use}


def find_connecting_sandboxes() -> set[str]:
    """Return the IDs of the sandboxes for which a CNI plugin runs now."""
    sandbox_ids: set[str] = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        process_name = _files.read_file(f"/proc/{pid}/comm") or b""
        if process_name.startswith(PLUGINS):
            environment = _files.read_file(f"/proc/{pid}/environ") or b""
            values = re.findall(rb"CNI_CONTAINERID=([^\0]+)", environment)
            sandbox_ids.update(value.decode("utf-8", "replace") for value in values)
    return sandbox_ids


def describe_leak(
    cni: _model.CniConfig,
    gateways: Sequence[_netlink.Interface],
    reserved: Mapping[Address, str],
    leaked: Mapping[Address, str],
) -> Difference:
    subject = "address is" if len(leaked) == 1 else "addresses are"
    text = f"{len(leaked)} leaked {subject} reserved in {cni.reservations} for pods that no longer exist"
    if any(_is_subnet_full(gateway, reserved) for gateway in gateways):
        return Difference(f"{text}, and no address is free", _effects.NO_FREE_ADDRESS)
    return Difference(text, _effects.FEWER_ADDRESSES)


def _is_subnet_full(gateway: _netlink.Interface, reserved: Mapping[Address, str]) -> bool:
    # host-local gives out neither the first, the last nor the gateway's address.
    capacity = gateway.network.num_addresses - 3
    return sum(address in gateway.network for address in reserved) >= capacity


def release(cni: _model.CniConfig, leaked: Mapping[Address, str]) -> None:
    """Delete reservations that are still leaked, while host-local waits."""
    with open(f"{cni.reservations}/lock", "ab") as lock:
        if not _host.wait_until(lambda: _files.try_lock(lock), timeout=LOCK_SECONDS):
            raise _host.HostError(
                f"The plugin host-local has held {lock.name} for {LOCK_SECONDS} s. End its process, and run again."
            )
        unchanged = {address: owner for address, owner in read(cni).items() if leaked.get(address) == owner}
        still_leaked = find_leaked(cni, unchanged)
        if still_leaked:
            _files.write_json(RELEASED_FILE, {str(address): owner for address, owner in still_leaked.items()})
        for address in still_leaked:
            _files.remove_file(f"{cni.reservations}/{address}")
