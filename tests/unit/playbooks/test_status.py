"""The playbook status. Fake results replace the connections to hosts."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._observe import PROBES
from tests import observations, tasks
from tests.bench.played.cluster import Cluster

ROOT = Path(__file__).resolve().parents[3]
MASTERS, WORKERS = ("m1", "m2", "m3"), ("w1", "w2")
VERSION = _component_table.versions(_component_table.DEFAULT_KUBERNETES)["kubernetes"]

# Replaces the actions that contact a host. Each call of a module on a host returns its next result from results.json. The last result repeats.
FAKE_ACTION = """
import json
from pathlib import Path
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        folder, module = Path(__file__).parent, self._task.action.rpartition(".")[2]
        called = f"{self._task.delegate_to or task_vars['inventory_hostname']} {module}"
        with (folder / "calls").open("a") as calls:
            calls.write(f"{called}\\n")
        (folder / f"{module}.json").write_text(json.dumps(self._task.args))
        number = (folder / "calls").read_text().splitlines().count(called)
        results = json.loads((folder / "results.json").read_text())[called]
        result = results[min(number, len(results)) - 1]
        if result is None:
            raise AnsibleConnectionFailure("No route to host")
        return result
"""
REPLACED = ("cluster_info.py", "host_facts.py", "host_module.py")


def observation(kinds: list[str], **states: str) -> dict[str, Any]:
    """The result of host_facts for a host on which all components run, except for those in `states`."""
    units = {
        name: {
            "unit": {
                "active": states.get(name.replace("-", "_"), "active"),
                "static": False,
                "enabled": True,
                "program": "",
            }
        }
        for name in _component_table.list_host_components(kinds)
    }
    observed = {
        "components": units,
        "certificates": {},
        "files": {},
        "probes": {},
        "space": {"/opt": 9e9},
        "etcd": None,
        "reboot": None,
    }
    return {"ansible_facts": {"host_observation": {**observed, **observations.ordinary()}}}


def cluster(*unhealthy: str) -> dict[str, Any]:
    """The result of cluster_info."""
    members = [{"name": name, "healthy": name not in unhealthy, "leader": name == "m1"} for name in MASTERS]
    return {
        "servers": {name: {"version": VERSION, "cause": ""} for name in MASTERS},
        "nodes": [{"name": name, "ready": True} for name in (*MASTERS, *WORKERS)],
        "addons": [{"kind": "Deployment", "name": "coredns", "reason": ""}],
        "etcd": {"reachable": True, "members": members, "quorum": {"spare": 1 - len(unhealthy)}},
        "symptoms": {question: {} for question in PROBES},
        "unread": [],
    }


class Status:
    """Runs the playbook."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.inventory = folder / "inventory"
        (self.inventory / "snapshots").mkdir(parents=True)
        (self.inventory / "snapshots/20260101T000000Z.db").touch()
        (self.inventory / "snapshots/20260101T000000Z.pki.vault").touch()
        collection = tasks.link_collection(
            folder, replaced={f"plugins/action/{name}": FAKE_ACTION for name in REPLACED}
        )
        self._actions = collection / "plugins/action"
        addresses = {name: f"192.0.2.{number}" for number, name in enumerate((*MASTERS, *WORKERS), 1)}
        groups = {"masters": MASTERS, "workers": WORKERS}
        hosts = {
            group: {"hosts": {name: {"ansible_host": addresses[name]} for name in names}}
            for group, names in groups.items()
        }
        (self.inventory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")

    def run(self, results: Mapping[str, list[Any]], *options: str) -> tuple[int, str]:
        """Run the playbook. `results` replaces results of healthy hosts. None is a lost connection."""
        healthy: dict[str, list[Any]] = {
            f"{name} host_facts": [
                observation(["etcd", "etcd_balancer", "master", "node", "vxlan_filter", "source_check", "containerd"])
            ]
            for name in MASTERS
        }
        healthy |= {
            f"{name} host_facts": [observation(["node", "vxlan_filter", "source_check", "containerd"])]
            for name in WORKERS
        }
        healthy |= {f"{name} cluster_info": [cluster()] for name in MASTERS}
        (self._actions / "results.json").write_text(json.dumps({**healthy, **results}), encoding="utf-8")
        (self._actions / "calls").unlink(missing_ok=True)
        settings = {
            "COLLECTIONS_PATH": str(self._folder),
            "HOST_PATTERN_MISMATCH": "error",
            "INJECT_FACT_VARS": "false",
            "INVENTORY_IGNORE_REGEX": "^snapshots$, ^status$",
            "NOCOLOR": "1",
        }
        done = subprocess.run(
            [
                sys.executable,
                "-m",
                "ansible",
                "playbook",
                "-i",
                "inventory",
                "-e",
                "status_backup_days=9999",
                *options,
                "quorate.kubernetes.status",
            ],
            env={
                **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
                **{f"ANSIBLE_{name}": value for name, value in settings.items()},
            },
            cwd=self._folder,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        return done.returncode, done.stdout + done.stderr

    def read_arguments(self, module: str) -> dict[str, Any]:
        return dict(json.loads((self._actions / f"{module}.json").read_text(encoding="utf-8")))

    @property
    def calls(self) -> list[str]:
        return sorted((self._actions / "calls").read_text(encoding="utf-8").splitlines())

    @property
    def report(self) -> dict[str, Any]:
        return dict(json.loads((self.inventory / "status/status.json").read_text(encoding="utf-8")))


@pytest.fixture
def status(tmp_path: Path) -> Status:
    return Status(tmp_path)


def test_healthy_cluster(status: Status) -> None:
    master = observation(["etcd", "etcd_balancer", "master", "node", "vxlan_filter", "source_check", "containerd"])
    dns = {
        "servers": ["10.96.0.10"],
        "wildcards": [],
        "name_servers": ["192.0.2.53"],
        "name": "",
        "host": None,
        "pods": None,
    }
    master["ansible_facts"]["host_observation"]["dns"] = dns
    code, output = status.run({"m1 host_facts": [master]})
    assert code == 0, output
    assert status.read_arguments("cluster_info")["name_servers"] == ["192.0.2.53"]
    assert f"\nHEALTHY  kubernetes  {VERSION}  3 masters, 2 workers\n√ API, etcd, nodes" in output
    assert status.calls == sorted([f"{name} host_facts" for name in (*MASTERS, *WORKERS)] + ["m1 cluster_info"])
    assert status.report["state"] == "healthy"
    assert "HEALTHY kubernetes" in (status.inventory / "status/status.html").read_text(encoding="utf-8")


def test_unreachable_hosts_are_findings(status: Status) -> None:
    code, output = status.run({"m1 host_facts": [None], "m2 cluster_info": [cluster("m1")]})
    assert code == 2, output
    _before, after = output.split("etcd          m1 is unreachable; no further member may fail\n", 1)
    hint = after.splitlines()[0].strip()
    assert hint.startswith("try: ansible -i ")
    assert hint.endswith(" m1 -m shell -a 'systemctl --failed'")
    assert "kubernetes is broken" in output
    assert "m2 cluster_info" in status.calls


def test_run_with_a_limit_fails_too(status: Status) -> None:
    code, output = status.run(
        {"w1 host_facts": [observation(["node", "vxlan_filter", "source_check", "containerd"], kubelet="failed")]},
        "--limit=w1",
    )
    assert code == 2, output
    assert "nodes         kubelet has failed on w1" in output
    assert status.calls == ["m1 cluster_info", "w1 host_facts"]
    assert (status.report["categories"]["api"], status.report["categories"]["etcd"]) == ("healthy", "healthy")


@pytest.mark.long
def test_master_that_is_not_built_yet_does_not_ask(status: Status) -> None:
    """It has no certificate for etcd."""
    code, output = status.run({"m1 host_facts": [observation([])]})
    assert code == 0, output
    assert [call for call in status.calls if not call.endswith("host_facts")] == ["m2 cluster_info"]


@pytest.mark.long
def test_run_waits_until_nothing_is_broken(status: Status) -> None:
    code, output = status.run(
        {
            "m3 host_facts": [
                None,
                observation(["etcd", "etcd_balancer", "master", "node", "vxlan_filter", "source_check", "containerd"]),
            ],
            "m1 cluster_info": [cluster("m3"), cluster()],
        },
        "-e",
        "status_wait=60",
    )
    assert code == 0, output
    assert "Waiting for 0 s: etcd: m3 is unreachable; no further member may fail" in output
    assert status.calls.count("w1 host_facts") == 2
    assert "HEALTHY  kubernetes" in output


@pytest.mark.long
def test_etcd_on_hosts_of_its_own(status: Status) -> None:
    """Each host is contacted at most twice."""
    hosts = yaml.safe_load((status.inventory / "hosts.yml").read_text(encoding="utf-8"))
    hosts["etcd"] = {"hosts": {"e1": {"ansible_host": "192.0.2.9"}}}
    (status.inventory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
    api = cluster()
    etcd = {**api.pop("etcd"), "members": [{"name": "e1", "healthy": True, "leader": True}]}
    masters: dict[str, list[Any]] = {
        f"{name} host_facts": [observation(["master", "node", "vxlan_filter", "source_check", "containerd"])]
        for name in MASTERS
    }
    code, output = status.run(
        {**masters, "e1 host_facts": [observation(["etcd"])], "m1 cluster_info": [api], "e1 etcd_info": [etcd]}
    )
    assert code == 0, output
    assert f"HEALTHY  kubernetes  {VERSION}  1 etcd member, 3 masters, 2 workers" in output
    assert [call for call in status.calls if not call.endswith("host_facts")] == ["e1 etcd_info", "m1 cluster_info"]


@pytest.mark.long
def test_hardening_that_is_off_is_only_noted(tmp_path: Path) -> None:
    status = Status(tmp_path)
    pool = {"network": "10.0.1.0/24", "maximum": 1, "settings": {"workers_kubelet_config": {"podPidsLimit": -1}}}
    variables = {
        "all": {"cluster_pools": {"web": pool}},
        "masters": {"masters_encryption": "no", "etcd_flags": {"log-level": "{{ cluster_topology.nothing }}"}},
        "workers": {"workers_kubelet_config": {"seccompDefault": "{{ inventory_hostname != 'w2' }}"}},
    }
    (status.inventory / "group_vars").mkdir()
    for group, values in variables.items():
        (status.inventory / f"group_vars/{group}.yml").write_text(yaml.safe_dump(values), encoding="utf-8")
    master = observation(
        ["etcd", "etcd_balancer", "master", "node", "vxlan_filter", "source_check", "containerd", "pool_approver"]
    )
    code, output = status.run({f"{name} host_facts": [master] for name in MASTERS})
    assert code == 0, output
    assert [line.partition("Note: hardening is ")[2] for line in output.splitlines() if "Note: hardening" in line] == [
        "off: Secrets are not encrypted in etcd, because of masters_encryption.",
        "off on w2: containers get no default seccomp profile, because of workers_kubelet_config.seccompDefault.",
        'off on "pool web": pods have no process limit, because of workers_kubelet_config.podPidsLimit.',
        "not checked on m1, m2, m3, because etcd_flags cannot be computed.",
    ]


@pytest.mark.long
def test_played_cluster_is_asked_with_any_limit_and_only_with_its_pki(tmp_path: Path) -> None:
    played = Cluster(tmp_path)
    [worker] = played.add_workers(1)
    played.playbook("site").ok()

    def read_report() -> dict[str, Any]:
        return dict(json.loads((played.inventory / "status/status.json").read_text(encoding="utf-8")))

    played.change("m1", dead=True)
    run = played.playbook("status", f"--limit={worker}")
    assert [host for host, module, _arguments in run.calls if module == "cluster_info"] == ["m2"]
    assert (run.code, read_report()["categories"]["etcd"]) == (2, "broken"), run.output

    played.change("m1", dead=False)
    shutil.rmtree(played.inventory / "pki")
    run = played.playbook("status")
    findings = {finding["check"]: finding for finding in read_report()["findings"]}
    assert (run.code, findings["checkout"]["state"]) == (2, "broken"), run.output
    assert findings["backups"]["what"].startswith("this control node has no backup")
