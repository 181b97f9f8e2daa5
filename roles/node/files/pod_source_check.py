# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the table pod-source-check of nftables loaded, and bind each port of the pods' bridge to the addresses of its pod.

The addresses come from the results of the CNI plugins, which the container runtime stores before it starts a container.
A pod cannot change those. Until a port is bound, it passes nothing. The table stays when this program ends.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import glob
import ipaddress
import json
import os
import re
import select
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple, NoReturn

TABLE = "pod-source-check"
COUNTING_TABLE = f"{TABLE}-count"
RESULTS = ("/var/lib/cni/results/*", "/var/lib/cni/cache/results/*", "/var/lib/cni/multus/results/*")
"""Those of containerd and CRI-O, of cri-dockerd, and of Multus."""

COUNT_SECONDS = 15
POLL_SECONDS = 0.1
NEW_POD_POLL_SECONDS = 0.01
NEW_POD_SECONDS = 5
"""For this long after a change of an interface, the result of its pod is expected at any moment."""
RETRY_SECONDS = 5

LLDP_GROUP = 1 << 0x0E
"""The bit of the address 01:80:c2:00:00:0e in group_fwd_mask of a bridge."""

# From linux/netlink.h, rtnetlink.h, if_link.h and netfilter/nf_tables.h.
NLMSGHDR = struct.Struct("=IHHII")
NFGENMSG = struct.Struct("=BBH")
IFINFOMSG = struct.Struct("=BxHiII")
NLATTR = struct.Struct("=HH")
NETLINK_NETFILTER = 12
REQUEST_FLAGS = 0x5  # NLM_F_REQUEST | NLM_F_ACK
NLMSG_ERROR = 2
RTMGRP_LINK = 1
RTM_NEWLINK = 16
IFLA_IFNAME = 3
IFLA_LINKINFO = 18
IFLA_INFO_KIND = 1
IFLA_INFO_DATA = 2
IFLA_BR_GROUP_FWD_MASK = 9
NFT_MSG_GETTABLE = 0xA01  # with NFNL_SUBSYS_NFTABLES
NFTA_TABLE_NAME = 1
NFTA_TABLE_HANDLE = 4
NFPROTO_BRIDGE = 7


class Pod(NamedTuple):
    """What the CNI plugins have given to a pod."""

    namespace: str
    name: str
    mac: str
    addresses: tuple[str, ...]


class Ports(NamedTuple):
    """The veth interfaces on the bridges of this host, by name.

    Attributes:
        checked: those of pods that may use only their own addresses.
        unchecked: those of exempt pods, and of other bridges.
        unknown: those of the pods' bridge that are in no result.
    """

    checked: dict[str, Pod]
    unchecked: set[str]
    unknown: set[str]


def parse_result(cached: Mapping[str, Any]) -> dict[str, Pod]:
    """Return the pod of a result, by each of its interfaces on the host."""
    arguments = dict(cached.get("cniArgs") or ())
    interfaces = cached["result"]["interfaces"]
    macs = [interface["mac"] for interface in interfaces if interface.get("sandbox")]
    pod = Pod(
        namespace=arguments.get("K8S_POD_NAMESPACE", ""),
        name=arguments.get("K8S_POD_NAME", cached["containerId"]),
        mac=macs[0],
        addresses=tuple(str(ipaddress.ip_interface(entry["address"]).ip) for entry in cached["result"]["ips"]),
    )
    return {interface["name"]: pod for interface in interfaces if not interface.get("sandbox")}


@functools.lru_cache(maxsize=4096)
def read_result(path: str, _modified: int, _size: int) -> dict[str, Pod]:
    """The file may be half written, or belong to a network without addresses."""
    with open(path, encoding="utf-8") as file, contextlib.suppress(LookupError, TypeError, ValueError, AttributeError):
        return parse_result(json.load(file))
    return {}


def read_pods() -> dict[str, Pod]:
    pods = {}
    for pattern in RESULTS:
        for path in glob.glob(pattern):
            # The pod may have ended.
            with contextlib.suppress(OSError):
                status = os.stat(path)
                pods.update(read_result(path, status.st_mtime_ns, status.st_size))
    return pods


def read_bridges(known: Ports) -> dict[str, str]:
    """Return the bridge of each veth interface that has one.

    A listing can miss an interface while others come and go, which would cut its pod off. So known ones are read by name.
    """
    listed = map(os.path.basename, glob.glob("/sys/class/net/veth*"))
    bridges = {}
    for port in {*listed, *known.checked, *known.unchecked, *known.unknown}:
        with contextlib.suppress(OSError):
            bridges[port] = os.path.basename(os.readlink(f"/sys/class/net/{port}/brport/bridge"))
    return bridges


def read_ports(settings: argparse.Namespace, *, known: Ports) -> Ports:
    """Sort the ports of all bridges. A known pod keeps its addresses if somebody deletes its result."""
    pods = {**known.checked, **read_pods()}
    ports = Ports({}, set(), set())
    for port, bridge in read_bridges(known).items():
        if not re.fullmatch(r"[\w.-]+", port, re.ASCII):
            continue  # nft would misread the name.
        if bridge != settings.bridge:
            ports.unchecked.add(port)
        elif port not in pods:
            ports.unknown.add(port)
        elif pods[port].namespace in settings.exempt:
            ports.unchecked.add(port)
        else:
            ports.checked[port] = pods[port]
    return ports


def compute_link_local_address(mac: str) -> str:
    """Return the address that the kernel derives from a MAC address, by RFC 4291."""
    octets = bytes.fromhex(mac.replace(":", ""))
    identifier = bytes([octets[0] ^ 2]) + octets[1:3] + b"\xff\xfe" + octets[3:]
    return str(ipaddress.IPv6Address("fe80::") + int.from_bytes(identifier, "big"))


def list_sending_rules(pod: Pod) -> Iterator[str]:
    """Each rule that accepts names the type of the frame, which a VLAN tag changes."""
    ipv4 = [address for address in pod.addresses if ":" not in address]
    ipv6 = [address for address in (*pod.addresses, compute_link_local_address(pod.mac)) if ":" in address]
    for address in ipv4:
        yield f"ether saddr {pod.mac} ether type ip ip saddr {address} accept"
        yield f"ether saddr {pod.mac} ether type arp arp saddr ip {address} accept"
    yield f"ether saddr != {pod.mac} counter goto refuse"
    yield "ether type != ip6 counter goto refuse"
    for target in ipv6:
        # Before version 1.0.9, nft has no name for the target of an advertisement.
        has_target = f"@th,64,128 {int(ipaddress.IPv6Address(target)):#x}"
        yield f"ip6 saddr {{ {', '.join(ipv6)} }} icmpv6 type nd-neighbor-advert {has_target} accept"
    yield "icmpv6 type { nd-neighbor-advert, nd-router-advert, nd-redirect } counter goto refuse"
    for address in ipv6:
        yield f"ip6 saddr {address} accept"
    # The kernel of a pod sends these by itself, and does without them.
    yield "ip6 saddr { ::, fe80::/10 } goto refuse"
    yield "counter goto refuse"


def list_receiving_rules(pod: Pod) -> Iterator[str]:
    """The bridge floods a frame to all ports if it has forgotten the MAC address."""
    yield f"ether daddr {pod.mac} accept"
    yield "ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 accept"
    # A new pod announces its address before it is bound, so its neighbours may still know the former owner.
    for address in pod.addresses:
        yield f"{'ip6' if ':' in address else 'ip'} daddr {address} ether daddr set {pod.mac} accept"
    yield "goto refuse"


def format_changes(table: str, before: Ports, after: Ports) -> Iterator[str]:
    """Yield the commands of nft that bind and unbind ports."""
    for port in before.unchecked - after.unchecked:
        yield f'delete element bridge {table} unchecked {{ "{port}" }}'
    for port in after.unchecked - before.unchecked:
        yield f'add element bridge {table} unchecked {{ "{port}" }}'
    for port, _pod in before.checked.items() - after.checked.items():
        for direction in ("from", "to"):
            yield f'delete element bridge {table} {direction}-pods {{ "{port}" }}'
            yield f"flush chain bridge {table} {direction}-{port}"
            yield f"delete chain bridge {table} {direction}-{port}"
    for port, pod in after.checked.items() - before.checked.items():
        for direction, rules in (("from", list_sending_rules(pod)), ("to", list_receiving_rules(pod))):
            yield f"add chain bridge {table} {direction}-{port}"
            for rule in rules:
                yield f"add rule bridge {table} {direction}-{port} {rule}"
            yield f'add element bridge {table} {direction}-pods {{ "{port}" : goto {direction}-{port} }}'


def run_transaction(commands: Sequence[str]) -> None:
    subprocess.run(["nft", "--file", "-"], input="\n".join(commands) + "\n", text=True, check=True)


def format_removal(table: str) -> list[str]:
    """Adding a table that exists is not an error, but deleting one that does not is."""
    return [f"add table bridge {table}", f"delete table bridge {table}"]


def load_table(table: str, ports: Ports, *, rules_path: str, verdict: str) -> None:
    """Replace a whole table in one transaction, so that no packet meets it without the ports."""
    content = [f"table bridge {table} {{", f"chain refuse {{ counter {verdict}; }}", f'include "{rules_path}"', "}"]
    run_transaction([*format_removal(table), *content, *format_changes(table, Ports({}, set(), set()), ports)])


def list_objects(table: str, kind: str) -> list[dict[str, Any]]:
    """Return the rules or sets of a table."""
    listing = json.loads(subprocess.check_output(["nft", "--json", "list", "table", "bridge", table]))
    return [entry[kind] for entry in listing["nftables"] if kind in entry]


def pack_attribute(kind: int, value: bytes) -> bytes:
    length = NLATTR.size + len(value)
    return NLATTR.pack(length, kind) + value + bytes(-length % 4)


def send_request(protocol: int, message_type: int, request: bytes) -> bytes:
    """Send a message to the kernel, and return the body of its first reply."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol) as kernel:
        kernel.send(NLMSGHDR.pack(NLMSGHDR.size + len(request), message_type, REQUEST_FLAGS, 1, 0) + request)
        reply = kernel.recv(1 << 16)
    body = reply[NLMSGHDR.size :]
    code = -int.from_bytes(body[:4], sys.byteorder, signed=True)
    if NLMSGHDR.unpack_from(reply)[1] == NLMSG_ERROR and code:
        raise OSError(code, os.strerror(code))
    return body


def forward_lldp(bridge: str) -> None:
    """Otherwise the bridge learns from any frame to the address of LLDP, and gives it to the host, past all rules."""
    try:
        with open(f"/sys/class/net/{bridge}/bridge/group_fwd_mask", encoding="ascii") as file:
            groups = int(file.read(), 16)
    except FileNotFoundError:
        return  # The first pod creates the bridge.
    if groups & LLDP_GROUP:
        return
    mask = pack_attribute(IFLA_BR_GROUP_FWD_MASK, struct.pack("=H", groups | LLDP_GROUP))
    link_info = pack_attribute(IFLA_INFO_KIND, b"bridge\0") + pack_attribute(IFLA_INFO_DATA, mask)
    attributes = pack_attribute(IFLA_IFNAME, bridge.encode() + b"\0") + pack_attribute(IFLA_LINKINFO, link_info)
    send_request(socket.NETLINK_ROUTE, RTM_NEWLINK, bytes(IFINFOMSG.size) + attributes)


def read_table_handle() -> bytes:
    """Return the number that the kernel has given to the table; empty if there is no table."""
    request = NFGENMSG.pack(NFPROTO_BRIDGE, 0, 0) + pack_attribute(NFTA_TABLE_NAME, TABLE.encode() + b"\0")
    try:
        attributes = send_request(NETLINK_NETFILTER, NFT_MSG_GETTABLE, request)[NFGENMSG.size :]
    except FileNotFoundError:
        return b""
    while True:
        length, kind = NLATTR.unpack_from(attributes)
        if kind == NFTA_TABLE_HANDLE:
            return attributes[NLATTR.size : length]
        attributes = attributes[(length + 3) & ~3 :]


def count_refusals(ports: Ports, *, rules_path: str, seconds: float) -> dict[str, int]:
    """Load rules that drop nothing, and return how many packets each chain would have dropped."""
    load_table(COUNTING_TABLE, ports, rules_path=rules_path, verdict="accept")
    try:
        time.sleep(seconds)
        rules = list_objects(COUNTING_TABLE, "rule")
    finally:
        run_transaction(format_removal(COUNTING_TABLE))
    packets: dict[str, int] = {}
    for rule in rules:
        counted = sum(statement["counter"]["packets"] for statement in rule["expr"] if "counter" in statement)
        packets[rule["chain"]] = packets.get(rule["chain"], 0) + counted
    return packets


def find_losses(settings: argparse.Namespace) -> Iterator[str]:
    """Describe the pods that are not checked now, and that would lose traffic."""
    ports = read_ports(settings, known=Ports({}, set(), set()))
    affected = {*ports.checked, *ports.unknown}
    if read_table_handle():
        [unchecked] = list_objects(TABLE, "set")
        affected &= set(unchecked.get("elem", ()))
    if not affected:
        return
    packets = count_refusals(ports, rules_path=settings.rules, seconds=settings.count)
    for port in sorted(affected & ports.checked.keys()):
        pod = ports.checked[port]
        if refused := packets[f"from-{port}"]:
            yield (
                f"The pod {pod.namespace}/{pod.name} has sent {refused} packets in {settings.count:g} s "
                "that were not from its own addresses."
            )
    if packets["input"]:
        yield "A pod has sent packets with the protocol and port of flannel's tunnel out of the pod network."
    # A pod that was starting has its result by now.
    for port in sorted(affected & read_ports(settings, known=ports).unknown):
        yield (
            f"The container runtime has no addresses for the interface {port} of {settings.bridge}. "
            "Replace its pod, or delete the interface."
        )


class SourceCheck:
    """The table in the kernel."""

    def __init__(self, settings: argparse.Namespace) -> None:
        self._settings = settings
        self._handle = b""
        self.ports = Ports({}, set(), set())

    def load(self) -> None:
        forward_lldp(self._settings.bridge)
        self.ports = read_ports(self._settings, known=self.ports)
        load_table(TABLE, self.ports, rules_path=self._settings.rules, verdict="drop")
        self._handle = read_table_handle()
        sys.stderr.write("Loaded the rules.\n")
        for port in sorted(self.ports.unknown):
            sys.stderr.write(f"{port} passes nothing until the container runtime has its addresses.\n")

    def update(self) -> None:
        forward_lldp(self._settings.bridge)
        ports = read_ports(self._settings, known=self.ports)
        if commands := list(format_changes(TABLE, self.ports, ports)):
            run_transaction(commands)
        self.ports = ports

    def is_loaded(self) -> bool:
        """Whether the table is still that of this process. A firewall may have restored a copy with former pods."""
        return bool(self._handle) and read_table_handle() == self._handle


def load_at_start(check: SourceCheck) -> None:
    """Try until the rules are there. If the unit failed instead, systemd would start kubelet without them."""
    while True:
        try:
            # A count may have been killed.
            run_transaction(format_removal(COUNTING_TABLE))
            check.load()
        except (OSError, subprocess.CalledProcessError) as error:
            sys.stderr.write(f"Loading the rules failed: {error}\n")
            time.sleep(RETRY_SECONDS)
        else:
            return


def notify_systemd() -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.sendto(b"READY=1", re.sub("^@", "\0", os.environ["NOTIFY_SOCKET"]))


def wait_for_event(events: socket.socket, seconds: float) -> bool:
    """Return whether an interface has changed. What the events say does not matter, nor whether some were lost."""
    if not select.select([events], [], [], seconds)[0]:
        return False
    with contextlib.suppress(OSError):
        while True:
            events.recv(1, socket.MSG_DONTWAIT)
    return True


def enforce(settings: argparse.Namespace) -> NoReturn:
    events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    events.bind((0, RTMGRP_LINK))
    check = SourceCheck(settings)
    load_at_start(check)
    notify_systemd()
    changed_at = time.monotonic()
    while True:
        expects_pod = check.ports.unknown and time.monotonic() < changed_at + NEW_POD_SECONDS
        has_changed = wait_for_event(events, NEW_POD_POLL_SECONDS if expects_pod else POLL_SECONDS)
        if has_changed:
            changed_at = time.monotonic()
        if not check.is_loaded():
            check.load()
        elif has_changed or check.ports.unknown:
            check.update()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rules", help="the file with the fixed part of the table")
    parser.add_argument("bridge", help="the bridge of the pods")
    parser.add_argument("exempt", nargs="*", help="the namespaces whose pods are not checked")
    parser.add_argument(
        "--count",
        nargs="?",
        type=float,
        const=COUNT_SECONDS,
        metavar="SECONDS",
        help="drop nothing, and print the pods that would lose traffic",
    )
    settings = parser.parse_args()
    if settings.count is None:
        enforce(settings)
    sys.stdout.writelines(f"{loss}\n" for loss in find_losses(settings))


if __name__ == "__main__":
    main()
