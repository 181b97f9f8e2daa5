"""Runs pod-firewall on a node of the harness."""

from __future__ import annotations

import contextlib
import socket
import sys

import jinja2

from .harness import NETWORKS, ROOT

POD_NETWORKS = [NETWORKS["Network"], NETWORKS["IPv6Network"]]
SCRIPT = ROOT / "roles/node/files/pod_firewall.py"


def render(name, *, peers=(), metadata=(), sandbox=()):
    environment = jinja2.Environment(trim_blocks=True, undefined=jinja2.StrictUndefined)  # noqa: S701 - no HTML
    environment.filters["quorate.kubernetes.as_list"] = list
    variables = {
        "cluster_topology": {"network": {"pods": POD_NETWORKS}, "sandbox": {"lines": sandbox}},
        "__node_kinds": ["vxlan_filter", "metadata_filter"] if metadata else ["vxlan_filter"],
        "flannel_peer_networks": peers,
        "node_metadata_addresses": metadata,
    }
    text = (ROOT / f"roles/node/templates/pod-firewall.{name}.j2").read_text()
    return environment.from_string(text).render(variables) + "\n"


@contextlib.contextmanager
def run_unit(node, **settings):
    """What systemd does. Yields the process once it is ready. The table is removed at the end."""
    rules, notify_path = node.folder / "rules.nft", f"/proc/{node.process.pid}/root/run/notify"
    rules.write_text(render("rules.nft", **settings))
    node.run("rm -f /run/notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(notify_path)
        systemd.settimeout(60)
        command = ["env", "NOTIFY_SOCKET=/run/notify", sys.executable, "-I", SCRIPT, rules, *POD_NETWORKS]
        process = node.start([*node.enter, *command])
        assert systemd.recv(99) == b"READY=1"
    try:
        yield process
    finally:
        process.kill()
        process.wait()
        node.run("nft delete table inet pod-firewall", check=False)
