"""Runs each playbook with compromised hosts, which return false results. They must not get or change files of the control node."""

from __future__ import annotations

import hashlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests import observations

ROOT = Path(__file__).resolve().parents[3]
HERE = Path(__file__).resolve().parent
SECRET = "KEY-OF-THE-AUTHORITY"
# These send at most a question to the hosts. Five of them start backup, drill, heal and renew_certificates, which are tested here.
WITHOUT_HOSTS = (
    "bundle",
    "check_bundle",
    "heal_by_event",
    "monitoring",
    "pin",
    "schedule_backup",
    "schedule_drill",
    "schedule_renewal",
    "user_data",
    "watch_etcd",
)
# The module that shows that these playbooks have reached a host. The others observe the hosts.
WITHOUT_OBSERVATION = {
    "adopt": "adopted_host",
    "adopt_survey": "kubeadm_info",
    "heal": "etcd_info",
    "history": "history_info",
    "kubeconfig": "user_binding",
    # It stops before its own modules, which need a real snapshot.
    "restore_objects": "witness",
    "rotate_passphrases": "witness",
    "smoke_test": "smoke_test",
}
PLAYBOOKS = sorted(path.stem for path in (ROOT / "playbooks").glob("*.yml") if path.stem not in WITHOUT_HOSTS)

OBSERVATION: dict[str, Any] = {
    "artifacts": {},
    **observations.ordinary("192.0.2.11", "192.0.2.21", "192.0.2.22"),
    "certificates": {},
    "clock": "NOW",
    "commands": {},
    "components": {},
    "contents": {},
    "etcd": {"free": 10**12, "trouble": "", "quorum": True, "member": "1", "cluster": "1", "sd_card": False},
    "files": {},
    "kernel": {
        "features": {},
        "modules": True,
        "cgroup": 2,
        "swap": False,
        "memory": 10**12,
        "memory_cgroup": True,
        "memory_class": 8,
        "cpus": 4,
    },
    "node": None,
    "objects": None,
    "compressions": ["zlib"],
    "platform": {"architecture": "amd64", "kernel": "6.1", "python": "3.11.2", "hostname": "m1", "system": "debian 12"},
    "probes": {},
    "reboot": {"reasons": ["updated packages need it: libc6"], "planned": False, "rebooted": False, "boot": "1"},
    "space": {"/opt": 1e12, "/var/lib": 1e12, "/etc": 1e12},
    "unmanaged_services": [],
}


class ControlNode:
    """A control node with an inventory of compromised hosts."""

    def __init__(self, folder: Path, *, configuration: Path | None = None) -> None:
        self.settings = {"ANSIBLE_CONFIG": str(configuration)} if configuration else {}
        self.folder = folder
        self.inventory = folder / "inventory"
        self.victim = folder / "victim"
        self.victim.mkdir()
        settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
        _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(self.inventory / "pki")), settings).carry_out()
        (self.folder / "secret.j2").write_text(
            f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n-----END PRIVATE KEY-----\n", encoding="ascii"
        )
        interpreter = folder / "host/python"
        interpreter.parent.mkdir()
        interpreter.write_text(
            f"#!{sys.executable}\n{(HERE / 'fake_python.py').read_text(encoding='utf-8')}", encoding="utf-8"
        )
        interpreter.chmod(0o700)
        # The lock of the cluster is taken with sh. The hosts of all tests would share one.
        interpreter.with_name("sh").write_text("#!/bin/sh\ncat >/dev/null\necho claim granted\n", encoding="utf-8")
        interpreter.with_name("sh").chmod(0o700)
        host = {"ansible_connection": "local", "ansible_python_interpreter": str(interpreter)}
        groups = {
            "all": {"vars": {**host, "artifacts_source": "directory", "artifacts_directory": str(folder)}},
            "masters": {"hosts": {"m1": {"ansible_host": "192.0.2.11"}}},
            "workers": {"hosts": {"w1": {"ansible_host": "192.0.2.21"}, "w2": {"ansible_host": "192.0.2.22"}}},
        }
        (self.inventory / "hosts.json").write_text(json.dumps(groups), encoding="utf-8")

    @property
    def sent(self) -> str:
        """All modules that Ansible has sent to the hosts."""
        path = self.folder / "host/sent"
        return path.read_text(encoding="utf-8") if path.exists() else ""

    @property
    def modules(self) -> list[str]:
        """The names of all modules that have reached the hosts."""
        path = self.folder / "host/modules"
        return path.read_text(encoding="utf-8").split() if path.exists() else []

    def playbook(self, *plays: Mapping[str, Any], name: str = "play") -> str:
        """Write a file of plays or tasks."""
        (self.folder / f"{name}.yml").write_text(json.dumps(plays), encoding="utf-8")
        return str(self.folder / f"{name}.yml")

    def files(self) -> dict[str, str]:
        """Checksums of all files that no run may change."""
        written = [
            self.inventory / name
            for name in (
                "pki",
                "status",
                ".status",
                ".snapshots/.cluster.json",
                "snapshots/.cluster.json",
                ".gitignore",
                ".snapshots/.gitignore",
                "snapshots/.gitignore",
                "anna.kubeconfig",
                "hosts_in_maintenance.txt",
            )
        ]
        excluded = (*written, self.folder / "surveyed/report.md", self.folder / "host", self.folder / "ansible")
        found = [
            path
            for path in self.folder.rglob("*")
            if path.is_file() and not any(path.is_relative_to(folder) for folder in excluded)
        ]
        return {
            str(path): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in found
            if not path.name.startswith(".quorate")
        }

    def run(self, playbook: str, *arguments: str, false_results: Mapping[str, Any]) -> tuple[int, str]:
        usual = {
            "snapshot": "no snapshot",
            "witness": {"testimony": observations.testimony(components=["kube-apiserver"])},
        }
        (self.folder / "host/false_results.json").write_text(json.dumps({**usual, **false_results}), encoding="utf-8")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        environment |= {
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "ANSIBLE_HOME": str(self.folder / "ansible"),
            "ANSIBLE_NOCOLOR": "1",
            "PATH": f"{self.folder / 'host'}:{os.environ['PATH']}",
        }
        done = subprocess.run(
            [
                "ansible-playbook",
                "-i",
                str(self.inventory),
                *arguments,
                playbook if playbook.endswith(".yml") else f"quorate.kubernetes.{playbook}",
            ],
            cwd=self.folder,
            env={**environment, **self.settings},
            capture_output=True,
            text=True,
            check=False,
            timeout=300,
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())


@pytest.fixture(
    params=[
        pytest.param(None, id="defaults"),
        pytest.param(ROOT / "ansible.cfg", id="configured", marks=pytest.mark.long),
    ]
)
def control(tmp_path: Path, request: pytest.FixtureRequest) -> ControlNode:
    return ControlNode(tmp_path, configuration=request.param)


@pytest.fixture
def injecting(tmp_path: Path) -> ControlNode:
    """A control node with the defaults of Ansible, which makes each fact a variable."""
    return ControlNode(tmp_path)


def host_facts(**others: Any) -> dict[str, Any]:
    return {"host_facts": {"changed": False, "ansible_facts": {"host_observation": OBSERVATION, **others}}}


ARGUMENTS = (
    *("-e", "remove_hosts=w2"),
    *("-e", "maintenance_take_out=w2"),
    *("-e", "reset_confirmed=true"),
    *("-e", "restore_snapshot=none.db"),
    *("-e", "pki_user=anna", "-e", "pki_user_namespace=default"),
)


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_facts_cannot_override_variables(control: ControlNode, playbook: str) -> None:
    facts = {
        "workers_kubelet_unit_template": str(control.folder / "secret.j2"),
        "etcd_snapshot_destination": str(control.victim),
        "pki_directory": str(control.victim),
        "pki_admin_kubeconfig": str(control.victim / "admin.kubeconfig"),
        "ansible_connection": "local",
        "node_address": "192.0.2.99",
        "inventory_dir": str(control.victim),
    }
    before = control.files()
    _code, output = control.run(playbook, *ARGUMENTS, false_results={**host_facts(), "facts": facts})
    assert WITHOUT_OBSERVATION.get(playbook, "host_facts") in control.modules, output
    assert "shadows" not in output
    assert SECRET not in control.sent
    assert {path: digest for path, digest in control.files().items() if before.get(path) != digest} == {}


@pytest.mark.parametrize(
    "observation",
    [
        pytest.param("a text", id="string"),
        pytest.param({**OBSERVATION, "components": ["kubelet"]}, id="section with a wrong type"),
        pytest.param({**OBSERVATION, "run": "token"}, id="value that only the control node sets"),
    ],
)
def test_invalid_facts_stop_the_run(control: ControlNode, observation: Any) -> None:
    code, output = control.run(
        "site", false_results={"host_facts": {"changed": False, "ansible_facts": {"host_observation": observation}}}
    )
    assert code != 0
    assert "fatal: [w1]: FAILED!" in output, output
    assert "This host returned invalid data" in output
    assert "Traceback" not in output


def test_host_cannot_overwrite_files_with_a_snapshot(control: ControlNode) -> None:
    victim = control.victim / "20260101T000000Z.db"
    victim.write_text("a former snapshot")
    saved = {
        "changed": True,
        "path": str(victim),
        "snapshot": {"sha256": hashlib.sha256(b"no snapshot").hexdigest()},
        "removed": [],
    }
    folder = control.folder / "host/snapshots"
    settings = json.dumps(
        {"etcd_snapshot_directory": str(folder), "etcd_snapshot_destination": str(control.folder / "snapshots")}
    )
    code, output = control.run("backup", "-e", settings, false_results={**host_facts(), "etcd_snapshot": saved})
    assert code != 0
    assert "fatal: [m1]: FAILED!" in output
    assert "no checksum at its end" in output
    assert victim.read_text() == "a former snapshot"
    assert sorted(path.name for path in (control.folder / "snapshots").iterdir()) == [".cluster.json", ".gitignore"]


def test_snapshots_are_not_saved_in_the_inventory(control: ControlNode) -> None:
    folder = control.inventory / "saved"
    code, output = control.run("backup", "-e", f"etcd_snapshot_destination={folder}", false_results=host_facts())
    assert code != 0
    assert "Ansible reads the files in" in output
    assert "etcd_snapshot\n" not in control.sent
    assert not folder.exists()


def test_builtin_modules_bring_no_facts(injecting: ControlNode) -> None:
    """The last task is the control: without the action builtin, the same host does replace the variable."""
    calls = {
        "command": {"argv": ["true"]},
        "copy": {"content": "text", "dest": str(injecting.folder / "host/copy")},
        "file": {"path": "file"},
        "lineinfile": {"path": "file", "line": "text"},
        "package": {"name": "conntrack"},
        "ping": {},
        "systemd_service": {"name": "kubelet"},
        "wait_for_connection": {"timeout": 60},
    }
    tasks: list[Any] = [
        {"quorate.kubernetes.builtin": {"module": name, "arguments": given}} for name, given in calls.items()
    ]
    tasks += [{"assert": {"that": ["artifacts_source == 'directory'", "ansible_facts == {}"]}}]
    tasks += [{"ping": {}}, {"assert": {"that": "artifacts_source == 'official'"}}]
    results = {
        "facts": {"artifacts_source": "official", "ansible_pkg_mgr": "apt"},
        "stat": {"stat": {"exists": False}},
        "ping": {"ping": "pong"},
    }
    code, output = injecting.run(
        injecting.playbook({"hosts": "w1", "gather_facts": False, "tasks": tasks}), false_results=results
    )
    assert code == 0, output
    assert {"command", "copy", "file", "lineinfile", "apt", "ping", "systemd_service"} <= set(injecting.modules)


CHECK = {"import_role": {"name": "quorate.kubernetes.cluster", "tasks_from": "check"}}
NEXT = {"quorate.kubernetes.builtin": {"module": "file", "arguments": {"path": "next"}}}
FACTS = [
    pytest.param({"pki_directory": "/victim"}, "pki_directory", id="variable of a role"),
    pytest.param({"inventory_dir": "/victim"}, "inventory_dir", id="variable of Ansible"),
    pytest.param({"disk": "/victim", "ansible_disk": "/data"}, "disk", id="variable that a setting is computed from"),
    pytest.param(
        {"cluster_id": 7, "nodes_count": 2, "packages": {}, "ansible_disk": "sda", "upgrade_drain": False},
        "",
        id="harmless facts",
    ),
]


def with_settings(control: ControlNode) -> tuple[str, ...]:
    """Give the inventory a computed setting. Returns the options for a variable that no fact can override."""
    (control.inventory / "group_vars").mkdir()
    settings = {"etcd_snapshot_directory": "{{ base }}/snapshots", "base": "{{ disk }}/etcd", "disk": "/data"}
    (control.inventory / "group_vars/all.yml").write_text(json.dumps(settings), encoding="utf-8")
    return ("-e", "upgrade_drain=true")


@pytest.mark.parametrize(("facts", "shadowing"), FACTS)
def test_cached_facts_are_refused_only_if_they_shadow_a_variable(
    injecting: ControlNode, facts: dict[str, Any], shadowing: str
) -> None:
    injecting.settings = {
        "ANSIBLE_CACHE_PLUGIN": "jsonfile",
        "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(injecting.folder / "cache"),
    }
    earlier = injecting.playbook({"hosts": "w1", "gather_facts": False, "tasks": [{"ping": {}}]})
    assert injecting.run(earlier, false_results={"facts": facts})[0] == 0
    play = injecting.playbook(
        {"hosts": "m1:w1", "gather_facts": False, "any_errors_fatal": True, "tasks": [CHECK, NEXT]}
    )
    code, output = injecting.run(play, *with_settings(injecting), false_results={})
    assert (code == 0, "file" in injecting.modules) == (not shadowing, not shadowing), output
    assert not shadowing or re.search(rf"host w1: the fact .{{1,2}}{shadowing}.{{1,2}} shadows", output), output


@pytest.mark.parametrize(
    ("facts", "shadowing"),
    [
        *FACTS,
        pytest.param({"pki_authorities": {}}, "pki_authorities", id="forged authorities"),
        pytest.param({"host_observation": {}}, "host_observation", id="forged observation"),
    ],
)
def test_facts_of_a_hook_stop_all_hosts_only_if_they_shadow_a_variable(
    injecting: ControlNode, facts: dict[str, Any], shadowing: str
) -> None:
    hooks = {"before_run": injecting.playbook({"ping": {}, "when": "inventory_hostname == 'w1'"}, name="hook")}
    hook = {
        "include_role": {"name": "quorate.kubernetes.cluster", "tasks_from": "hook"},
        "vars": {"__cluster_hook": "before_run"},
    }
    play = injecting.playbook(
        {"hosts": "m1:w1", "gather_facts": False, "tasks": [CHECK, {"quorate.kubernetes.host_facts": {}}, hook, NEXT]}
    )
    arguments = (*with_settings(injecting), "-e", json.dumps({"cluster_hooks": hooks}))
    code, output = injecting.run(play, *arguments, false_results={**host_facts(), "ping": {"ansible_facts": facts}})
    assert "ping" in injecting.modules, output
    assert (code == 0, "file" in injecting.modules) == (not shadowing, not shadowing), output
    assert not shadowing or re.search(rf"cannot trust its variables.{{1,3}}host w1: [^.]*{shadowing}", output), output
