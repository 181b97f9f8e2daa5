"""Scripts for Python on a host or in a namespace, with which tests see whose VXLAN a node accepts."""

from __future__ import annotations

import ipaddress
import struct

INNER_PORT = 9999

# It prints what has arrived, until the word "end" does.
RECEIVE = f"""
import socket
server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
server.bind(("", {INNER_PORT}))
server.settimeout(60)
print("listening", flush=True)
while (text := server.recv(99).decode()) != "end":
    print(text, flush=True)
"""


def build_datagram(text: str, *, source: str, target: str) -> bytes:
    """Return an IPv4 packet for RECEIVE."""
    datagram = struct.pack("!HHHH", INNER_PORT, INNER_PORT, 8 + len(text), 0) + text.encode()
    addresses = ipaddress.IPv4Address(source).packed + ipaddress.IPv4Address(target).packed
    header = bytearray(struct.pack("!BBHHHBBH", 0x45, 0, 20 + len(datagram), 1, 0, 64, 17, 0) + addresses)
    header[10:12] = struct.pack("!H", -sum(struct.unpack("!10H", header)) % 0xFFFF)
    return bytes(header) + datagram


def build_packet(text: str, *, source: str, pod: str, tunnel_mac: str, vni: int = 1) -> bytes:
    """Return the VXLAN for a datagram between two IPv4 addresses of pods."""
    ethernet = bytes.fromhex(tunnel_mac.strip().replace(":", "") + "020000000077" + "0800")
    return struct.pack("!II", 0x08000000, vni << 8) + ethernet + build_datagram(text, source=source, target=pod)


def format_sender(payload: bytes, address: str, port: int, *, source: str = "") -> str:
    """Return a script that sends one datagram. The source may be any address."""
    family = "AF_INET6" if ":" in address else "AF_INET"
    return f"""
import socket
client = socket.socket(socket.{family}, socket.SOCK_DGRAM)
client.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, {bool(source)})
client.bind(({source!r}, 0))
client.sendto({payload!r}, ({address!r}, {port}))
"""
