"""Runs pod-firewall and pod-source-check on a node of the harness."""

from __future__ import annotations

import contextlib
import socket
import sys

import jinja2

from .harness import CNI, NETWORKS, ROOT

POD_NETWORKS = [NETWORKS["Network"], NETWORKS["IPv6Network"]]
SCRIPT = ROOT / "roles/node/files/pod_firewall.py"
SOURCE_CHECK_SCRIPT = ROOT / "roles/node/files/pod_source_check.py"


def render_template(name, variables):
    environment = jinja2.Environment(trim_blocks=True, undefined=jinja2.StrictUndefined)  # noqa: S701 - no HTML
    environment.filters["quorate.kubernetes.as_list"] = list
    environment.filters["quorate.kubernetes.as_mapping"] = dict
    text = (ROOT / f"roles/node/templates/{name}.j2").read_text()
    return environment.from_string(text).render(variables) + "\n"


def render(name, *, peers=(), announced=(), metadata=(), sandbox=()):
    variables = {
        "cluster_topology": {
            "network": {"pods": POD_NETWORKS, "tunnel_addresses": list(announced)},
            "sandbox": {"lines": sandbox},
        },
        "__node_kinds": ["vxlan_filter", "metadata_filter"] if metadata else ["vxlan_filter"],
        "flannel_peer_networks": peers,
        "node_metadata_addresses": metadata,
    }
    return render_template(f"pod-firewall.{name}", variables)


def render_source_check(name, *, backend="vxlan", exempt=(), sandbox=()):
    variables = {
        "cluster_topology": {"networks": {"pods": POD_NETWORKS[0]}, "sandbox": {"lines": sandbox}},
        "flannel_cni_config": CNI,
        "flannel_configuration": {"Backend": {"Type": backend}},
        "flannel_exempt_namespaces": exempt,
    }
    return render_template(f"pod-source-check.{name}", variables)


@contextlib.contextmanager
def run_command(node, command, *, table):
    """What systemd does. Yields the process once it is ready. The table is removed at the end."""
    node.run("rm -f /run/notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(f"/proc/{node.process.pid}/root/run/notify")
        systemd.settimeout(60)
        process = node.start([*node.enter, "env", "NOTIFY_SOCKET=/run/notify", *command])
        assert systemd.recv(99) == b"READY=1"
    try:
        yield process
    finally:
        process.kill()
        process.wait()
        node.run(f"nft delete table {table}", check=False)


def run_unit(node, **settings):
    rules = node.folder / "rules.nft"
    rules.write_text(render("rules.nft", **settings))
    return run_command(node, [sys.executable, "-I", SCRIPT, rules, *POD_NETWORKS], table="inet pod-firewall")


def prepare_source_check(node, *, backend="vxlan", exempt=()):
    """Write the rules, and return the command."""
    rules = node.folder / "source-check.nft"
    rules.write_text(render_source_check("rules.nft", backend=backend))
    return [sys.executable, "-I", str(SOURCE_CHECK_SCRIPT), str(rules), "cni0", *exempt]


def run_source_check(node, **settings):
    return run_command(node, prepare_source_check(node, **settings), table="bridge pod-source-check")
