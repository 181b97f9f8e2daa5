# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds and releases addresses that the plugin host-local has reserved for pods that no longer exist.

They leak if a host loses its power or its runtime loses its data. CNI 0.3.1 has no garbage collection.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
import re
from collections.abc import Mapping, Sequence
from typing import Union

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _netlink
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _pods

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]

RELEASED = _files.STATE_DIRECTORY + "/released-addresses.json"
"""A copy of the reservations that were released last."""

PLUGINS = (b"flannel", b"bridge", b"host-local")
LOCK_SECONDS = 30


def read(cni: _model.Cni) -> dict[Address, str]:
    """The ID of the sandbox for each reserved address. A loss of power may have left it empty."""
    found = {}
    for name in _files.names_in(cni.reservations) if cni.reservations else ():
        with contextlib.suppress(ValueError):
            address = ipaddress.ip_address(name)
            if (content := _files.read_file(f"{cni.reservations}/{name}")) is not None:
                found[address] = content.decode("utf-8", "replace").strip().partition("\r")[0]
    return found


def leaked(cni: _model.Cni, reserved: Mapping[Address, str]) -> dict[Address, str]:
    """Those of the reservations that nothing uses. If a source does not answer, there are none.

    The sources are asked in the order in which a starting pod appears in them, so that it cannot slip through.
    """
    in_plugins = being_connected()
    namespaces = _pods.namespaces()
    connected = {one["containerId"] for one in _pods.results(cni.name) if os.path.exists(one.get("netns") or "")}
    sandboxes = _pods.sandboxes()
    if namespaces is None or sandboxes is None:
        return {}
    used, known = (
        {one.address.ip for namespace in namespaces for one in namespace.addresses},
        {*in_plugins, *connected, *sandboxes},
    )
    return {address: owner for address, owner in reserved.items() if owner not in known and address not in used}


def being_connected() -> set[str]:
    """The sandboxes for which a plugin runs now."""
    found: set[str] = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        if (_files.read_file(f"/proc/{pid}/comm") or b"").startswith(PLUGINS):
            environment = _files.read_file(f"/proc/{pid}/environ") or b""
            found.update(
                one.decode("utf-8", "replace") for one in re.findall(rb"CNI_CONTAINERID=([^\0]+)", environment)
            )
    return found


def describe(
    cni: _model.Cni,
    gateways: Sequence[_netlink.Interface],
    reserved: Mapping[Address, str],
    lost: Mapping[Address, str],
) -> str:
    # host-local gives out neither the first, the last nor the gateway's address.
    is_full = any(
        sum(address in one.network for address in reserved) >= one.network.num_addresses - 3 for one in gateways
    )
    what = f"{len(lost)} leaked {'address is' if len(lost) == 1 else 'addresses are'} reserved in {cni.reservations}"
    return f"{what} for pods that no longer exist" + (", and no address is free" if is_full else "")


def release(cni: _model.Cni, lost: Mapping[Address, str]) -> None:
    """Delete reservations that are still leaked, while host-local waits."""
    with open(f"{cni.reservations}/lock", "ab") as lock:
        if not _host.wait_until(lambda: _files.try_lock(lock), timeout=LOCK_SECONDS):
            raise _host.HostError(
                f"The plugin host-local has held {lock.name} for {LOCK_SECONDS} s. End its process, and run again."
            )
        still = leaked(cni, {address: owner for address, owner in read(cni).items() if lost.get(address) == owner})
        if still:
            _files.write_json(RELEASED, {str(address): owner for address, owner in still.items()})
        for address in still:
            _files.remove_file(f"{cni.reservations}/{address}")
