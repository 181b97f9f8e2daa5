"""What each mode of flannel puts on a node."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel

ROOT = Path(__file__).resolve().parents[3]


def settings(by_default, *, cni_plugins="1.9.1", sandbox=(), **variables):
    topology = {
        "api": {"local": "https://127.0.0.1:6444"},
        "binaries": {"flannel": "/opt/quorate/flannel/1"},
        "etcd_urls": {"m1": "https://192.0.2.11:2379"},
        "sandbox": {"network_lines": sandbox},
        "hosts": {"w1": {"name": "w1", "address": "192.0.2.21", "address_ipv6": ""}},
        "network": {"pods": ["10.244.0.0/16"], "plugin_mode": by_default},
        "networks": {"pods": "10.244.0.0/16"},
        "versions": {"cni_plugins": cni_plugins},
    }
    facts = {"host_observation": {"probes": {"/etc/NetworkManager": "absent"}}}
    return {
        "cluster_topology": topology,
        "inventory_hostname": "w1",
        "ansible_facts": facts,
        "workers_ready_timeout": 1,
        **variables,
    }


# Each with whether flanneld uses nftables, whether the unit adds its rules, and whether portmap uses nftables.
CASES = {
    "older cluster": (settings("iptables"), (False, False, False)),
    "older cluster with etcd": (settings("iptables", flannel_store="etcd"), (False, False, False)),
    "older cluster with the key": (
        settings("iptables", flannel_network={"EnableNFTables": True}),
        (True, False, False),
    ),
    "older cluster with the mode": (settings("iptables", flannel_mode="nftables"), (True, True, True)),
    "new": (settings("nftables"), (True, True, True)),
    "new with etcd": (settings("nftables", flannel_store="etcd"), (True, True, True)),
    "new with the mode": (settings("nftables", flannel_mode="iptables"), (False, False, False)),
    "new with the key": (settings("nftables", flannel_network={"EnableNFTables": False}), (False, False, False)),
    "new with the key removed": (settings("nftables", flannel_network={"EnableNFTables": None}), (False, False, False)),
    "new with an old portmap": (settings("nftables", cni_plugins="1.8.0"), (True, True, False)),
}


def render(cases):
    command = [sys.executable, str(Path(__file__).with_name("render_components.py")), "flannel"]
    given = json.dumps(list(cases.values()))
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    done = subprocess.run(command, input=given, capture_output=True, text=True, check=False, cwd=ROOT, env=environment)
    assert done.returncode == 0, done.stderr
    return {name: component for name, [component] in zip(cases, json.loads(done.stdout))}


@pytest.fixture(scope="module")
def flanneld():
    return render({name: case for name, (case, _expected) in CASES.items()})


def test_backends_with_other_needs_get_no_sandbox():
    line = "ProtectSystem=strict"
    cases = {name: settings("nftables", sandbox=[line], flannel_backend={"Type": name}) for name in _flannel.BACKENDS}
    sandboxed = [name for name, component in render(cases).items() if line in component["unit"]]
    assert sandboxed == ["host-gw", "vxlan", "wireguard"]


@pytest.mark.parametrize("case", CASES)
def test_mode(flanneld, case):
    files = {Path(one["path"]).name: one.get("content") for one in flanneld[case]["files"]}
    config = json.loads(files.get("net-conf.json") or files.get("copy-of-etcd.json") or "{}")
    portmap = json.loads(files["10-flannel.conflist"])["plugins"][1]
    assert (
        config.get("EnableNFTables", False),
        "nftables-mode.sh" in files,
        portmap.get("backend") == "nftables",
    ) == CASES[case][1]
    assert ("nftables-mode.sh" in flanneld[case]["unit"]) == ("nftables-mode.sh" in files)


def test_older_clusters_keep_their_files(flanneld):
    """If you change this digest, the next run restarts flanneld on all nodes of these clusters. Then say so in the changelog."""
    older = [flanneld[case] for case in ("older cluster", "older cluster with etcd", "older cluster with the key")]
    assert hashlib.sha256(json.dumps(older, sort_keys=True).encode()).hexdigest()[:16] == "d9191d9cbd75d557"
