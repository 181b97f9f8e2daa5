"""Runs in the namespaces of a node, and answers calls of the collection's functions: one JSON line each."""

from __future__ import annotations

import json
import sys
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._connections import _attempts, _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _pod_network
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import (
    _flanneld,
    _host_ports,
    _model,
    _pods,
    _rules,
)
from ansible_collections.quorate.kubernetes.plugins.modules import connection_probe

SANDBOXES = Path("/run/sandboxes.json")
"""In place of a container runtime. The scenario default asks a real one."""

FUNCTIONS = {
    "losses": lambda pid: [difference.text for difference in _flanneld.describe_drift(pid)],
    "repairs": lambda pid: [difference.text for difference in _flanneld.describe_repairs(pid)],
    "effects": lambda pid: [one.effect for one in (*_flanneld.describe_drift(pid), *_flanneld.describe_repairs(pid))],
    "prepare_start": _flanneld.prepare_start,
    "repair": _flanneld.repair,
    "outdated_pods": lambda _pid: "".join(reason for reason, _pod in _flanneld.find_outdated_pods()),
    "observe": lambda _pid: _pod_network.observe(None, deleted=False, probe=True),
    "proxy_rules": lambda _pid: _rules.find_missing_proxy_rules(["mode: iptables"]),
    "connection_probe": lambda _pid, params: connection_probe.STEPS[params["step"]](params),
}

if __name__ == "__main__":
    _model.CNI_FILE, _host_ports.PLUGIN_DIRECTORY = "/run/flannel.conflist", sys.argv[1]
    _model.NFTABLES_SCRIPT = "/run/nftables-mode.sh"
    _flanneld.SETTLE_SECONDS, _flanneld.START_SECONDS, _rules.RESYNC_SECONDS = 0.0, 0.0, 0.0
    _flanneld.PLUGIN_SECONDS = 0.0
    _pods.list_sandboxes = lambda: json.loads(SANDBOXES.read_text(encoding="utf-8"))
    _observe.find_active_services = lambda: ["flanneld", "kubelet"]
    _attempts.ATTEMPT_SECONDS, _attempts.PAUSE_SECONDS = 0.5, 0.2
    for line in sys.stdin:
        name, *arguments = json.loads(line)
        sys.stdout.write(json.dumps(FUNCTIONS[name](*arguments)) + "\n")
        sys.stdout.flush()
