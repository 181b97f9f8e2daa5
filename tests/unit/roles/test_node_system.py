"""Missing packages, and networks that firewalld has to accept."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import yaml

from tests import observations

ROOT = Path(__file__).resolve().parents[3]


def test_check_mode_lists_missing_packages(tmp_path: Path) -> None:
    """The package manager is not asked, because its check mode fails on small servers. It would not know this package either."""
    role = {"name": "quorate.kubernetes.node", "tasks_from": "system"}
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "tasks": [{"ansible.builtin.include_role": role}],
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    observation = {
        **observations.ordinary(),
        "probes": {"/etc/redhat-release": "absent"},
        "commands": {"one": None, "two": None},
        "unmanaged_services": ["firewalld"],
        "contents": {"/etc/firewalld/zones/trusted.xml": '<source address="10.244.0.0/16"/>'},
    }
    topology = {
        "hosts": {"localhost": {"kinds": ["node"]}},
        "api": {"balanced": False},
        "network": observations.NETWORK,
    }
    settings = {
        "node_packages": {"one": "absent-one"},
        "node_extra_packages": {"two": "absent-two"},
        "node_firewall_networks": ["192.0.2.0/24"],
    }
    variables = json.dumps(
        {"ansible_facts": {"host_observation": observation}, "cluster_topology": topology, **settings}
    )
    command = [
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        "-i",
        "localhost,",
        "--check",
        "-e",
        variables,
        str(tmp_path / "play.yml"),
    ]
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"}
    done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=ROOT, env=environment)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Packages to install: absent-one, absent-two" in done.stdout
    assert "Networks for firewalld to accept: 192.0.2.0/24" in done.stdout
    assert "changed=1" in done.stdout
