"""Settings in ansible.cfg do not change what the hosts get. An action that records its rendered components replaces the connections."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests import observations

ROOT = Path(__file__).resolve().parents[3]

EMPTY_HOST: dict[str, Any] = {
    **observations.ordinary(),
    **{name: {} for name in ("artifacts", "certificates", "components", "files")},
    "commands": {"haproxy": "/usr/sbin/haproxy", "nft": "/usr/sbin/nft"},
    "contents": dict.fromkeys(
        [
            "/etc/etcd/bootstrap.env",
            "/etc/kubernetes/cluster.json",
            "/etc/kubernetes/flanneld/net-conf.json",
            "/sys/fs/selinux/enforce",
        ]
    ),
    "etcd": {"free": 10**12, "trouble": None, "quorum": False, "member": "", "cluster": "", "sd_card": False},
    "kernel": {
        "features": {},
        "modules": True,
        "cgroup": 2,
        "swap": False,
        "memory": 10**10,
        "memory_cgroup": True,
        "memory_class": 8,
        "cpus": 4,
    },
    "node": None,
    "platform": {"architecture": "amd64", "kernel": "6.1", "python": "3.11.2", "hostname": "m1", "system": "debian 12"},
    "probes": dict.fromkeys(["/var/lib/etcd/member/wal", "/etc/NetworkManager", "/etc/redhat-release"], "absent"),
    "run": "fixed",
}

RECORDING_STEP = """
import json, os


def compare(task, part, *, notes):
    _entries, parsed = _component_definitions.parse(part["components"], _templates.Templates(task, task.variables))
    with open(os.environ["RECORD"], "a") as file:
        file.write(json.dumps([dataclasses.asdict(one) for one in parsed], default=str) + "\\n")
    return {"actions": {}, "also": {}}
"""


def rendered(folder: Path, **settings: str) -> dict[str, Any]:
    """The components of a single node, by name."""
    record = folder / "record"
    record.unlink(missing_ok=True)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(folder), "RECORD": str(record), **settings}
    command = [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.json", "play.yml"]
    run = subprocess.run(
        command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return {one["name"]: one for line in record.read_text(encoding="utf-8").splitlines() for one in json.loads(line)}


@pytest.mark.long
def test_injected_facts_and_private_role_variables_change_no_component(tmp_path: Path) -> None:
    collection = tmp_path / "ansible_collections/quorate/kubernetes"
    for name in ("meta", "plugins", "roles"):
        shutil.copytree(ROOT / name, collection / name)
    with (collection / "plugins/plugin_utils/_define/_component_plan_step.py").open("a", encoding="utf-8") as step:
        step.write(RECORDING_STEP)
    host = {"hosts": {"m1": {"ansible_host": "192.0.2.11", "ansible_connection": "local", "node_metrics": True}}}
    (tmp_path / "hosts.json").write_text(json.dumps({"masters": host, "workers": host}), encoding="utf-8")
    steps = [("cluster", "check"), ("pki", "authorities"), ("etcd", "plan"), ("masters", "plan"), ("workers", "plan")]
    tasks: list[Any] = [
        {"include_role": {"name": f"quorate.kubernetes.{role}", "tasks_from": entry}} for role, entry in steps
    ]
    tasks.insert(1, {"set_fact": {"host_observation": EMPTY_HOST, "cacheable": True}})
    # The token of a bootstrap has the ID of the run.
    play = {"hosts": "m1", "gather_facts": False, "vars": {"__cluster_run": "fixed"}, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]), encoding="utf-8")
    usual = rendered(tmp_path)
    assert {"etcd", "kube-apiserver", "kubelet", "containerd"} <= set(usual)
    assert rendered(tmp_path, ANSIBLE_INJECT_FACT_VARS="false", ANSIBLE_PRIVATE_ROLE_VARS="true") == usual
