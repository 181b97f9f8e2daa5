"""A run keeps what NVIDIA's toolkit and a service mesh do to a node."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

CONFIG = "/etc/containerd/config.toml"
DROP_INS = "/etc/containerd/conf.d"
CNI = "/etc/cni/net.d/10-flannel.conflist"
RUNTIME = """version = 3
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.extension]
runtime_type = "io.containerd.runc.v2"
"""


def write_and_restart(host: Host, files: Mapping[str, str]) -> None:
    commands = [f"printf %s {shlex.quote(text)} >{path}" for path, text in files.items()]
    run_command(host, " && ".join([*commands, "systemctl restart containerd"]))


@pytest.mark.long
def test_site_keeps_a_drop_in_and_a_chained_plugin(hosts: Mapping[str, Host], inventory: Path) -> None:
    [host] = hosts.values()
    original = {path: host.file(path).content_string for path in (CONFIG, CNI)}
    network = json.loads(original[CNI])
    network["plugins"].append({"type": "firewall"})
    extended = {
        CONFIG: original[CONFIG].replace("\n[plugins.", "\n[plugins]\n\n  [plugins.", 1),
        CNI: json.dumps(network, indent=2),
        f"{DROP_INS}/99-extension.toml": RUNTIME,
    }
    run_command(host, f"mkdir {DROP_INS} && chmod 0644 {CNI}")
    try:
        write_and_restart(host, extended)
        started = start_times(host)["containerd"]
        assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
        assert start_times(host)["containerd"] == started
        assert {path: host.file(path).content_string for path in extended} == extended
        dump = run_command(host, "/proc/$(systemctl show --value -p MainPID containerd)/exe config dump")
        assert "runtimes.extension]" in dump
    finally:
        run_command(host, f"rm -r {DROP_INS} && chmod 0600 {CNI}")
        write_and_restart(host, original)
