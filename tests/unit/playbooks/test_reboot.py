"""The playbook reboot with a fake connection. It runs nothing, and answers for all hosts."""

from __future__ import annotations

import dataclasses
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests import observations
from tests.cluster.hooks import hook_calls, write_hooks

ROOT = Path(__file__).resolve().parents[3]
MASTERS = ("m1", "m2", "m3")
HOSTS = {name: f"192.0.2.{number}" for number, name in enumerate((*MASTERS, "w1", "w2", "w3"), 1)}
KERNEL = "kernel 99.1 was installed after the last boot"
ACTIVE = {
    "active": "active",
    "enabled": True,
    "static": False,
    "invocation": "",
    "process": True,
    "program": "",
    "inputs": "",
    "started": 1,
}
COMPONENT = {"unit": ACTIVE, "directories": {}, "users": {}, "recorded": [], "replaced": "", "reloaded": ""}
AS_EXPECTED = {"is_current": True, "others": []}
TESTIMONY = observations.testimony(
    components=["etcd", "kube-apiserver"], versions=["kubernetes/1.37.1"], members=AS_EXPECTED, masters=AS_EXPECTED
)

# A connection that runs nothing. It writes each module and each reboot to a log, and returns the results of results.json.
FAKE_CONNECTION = '''
DOCUMENTATION = """
name: fake
author: tests
short_description: Answers for a host
description: Runs nothing.
options: {}
"""
import json
import os
import re
import time
from pathlib import Path
from ansible.plugins.connection import ConnectionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _run_lock

FOLDER = Path(__file__).parent
MODULE = re.compile(r"ansible_collections\\.quorate\\.kubernetes\\.plugins\\.modules\\.(\\w+)|ansible\\.(?:modules|legacy)\\.(\\w+)")
WORDS = re.compile(r'"(?:action|state)": "(restart|confirm|drained|uncordoned)"')


class Connection(ConnectionBase):
    transport = "fake"
    has_pipelining = True

    def _connect(self):
        return self

    def put_file(self, in_path, out_path):
        raise AssertionError("nothing is copied")

    def fetch_file(self, in_path, out_path):
        raise AssertionError("nothing is fetched")

    def close(self):
        pass

    def reset(self):
        pass

    def exec_command(self, cmd, in_data=None, sudoable=True):
        results = json.loads((FOLDER / "results.json").read_text())
        host = results["hosts"][self._play_context.remote_addr]
        if in_data and in_data.startswith(b"verb="):
            return 0, b"claim granted", b""
        if in_data:
            text = in_data.decode().replace("\\\\", "")
            name = next((ours or builtin for ours, builtin in MODULE.findall(text)), "unknown")
            words = " ".join([name, *dict.fromkeys(WORDS.findall(text))])
            assumed = re.search(r'"assume_healthy": \\["(.*?)"\\]', text)
            if assumed and words == "etcd_quorum restart":
                words += " after " + " ".join(re.findall(r"\\w+", assumed[1]))
            self._log(host, words)
            found = results["modules"].get(f"{name} {host}", results["modules"].get(name, {"changed": False}))
            if name == "host_facts" and '"reboot": true' not in text:
                found["ansible_facts"]["host_observation"]["reboot"] = None
            elif name == "host_facts" and host not in results["unchanged"]:
                self._apply(host, found["ansible_facts"]["host_observation"])
            return 0, json.dumps(found).replace('"NOW"', str(time.time())).encode(), b""
        if "shutdown" in cmd:
            locked = _run_lock.acquire(Path(results["inventory"]), process=os.getpid())
            self._log(host, "reboot" if locked else "reboot without the lock")
            return 0, b"", b""
        boots = (FOLDER / "log").read_text().count(f"{host}: reboot\\n") if host != results["lost"] else 0
        return 0, f"{boots}".encode(), b""

    def _apply(self, host, observation):
        """What this run has done so far."""
        log = (FOLDER / "log").read_text()
        if f"{host}: reboot\\n" in log:
            observation["reboot"].update(boot="2", reasons=[], planned=False, rebooted=True)
        if f"{host}: file\\n" in log:
            observation["reboot"].update(planned=False, rebooted=False)
        if "node uncordoned" in log:
            observation["node"] = None

    def _log(self, host, words):
        with (FOLDER / "log").open("a") as log:
            log.write(f"{host}: {words}\\n")
'''


def observation(name: str, **others: Any) -> dict[str, Any]:
    components = ("etcd", "kube-apiserver", "kubelet") if name in MASTERS else ("kubelet",)
    return {
        **{name: {} for name in ("artifacts", "certificates", "commands", "contents", "files", "probes", "space")},
        **observations.ordinary(HOSTS[name]),
        "clock": "NOW",
        "compressions": ["zlib"],
        "node": None,
        "objects": None,
        "unmanaged_services": [],
        "components": dict.fromkeys(components, COMPONENT),
        "etcd": {"free": 10**12, "trouble": "", "quorum": True, "member": "1", "cluster": "1", "sd_card": False}
        if name in MASTERS
        else None,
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
        "platform": {
            "architecture": "amd64",
            "kernel": "6.1",
            "python": "3.11.2",
            "hostname": name,
            "system": "debian 12",
        },
        "reboot": {"reasons": [KERNEL], "planned": False, "rebooted": False, "boot": "1"},
        **others,
    }


@dataclasses.dataclass
class Run:
    """The result of the playbook: its exit code, its output on one line, and what was done on which host."""

    code: int
    output: str
    log: list[str]

    @property
    def reboots(self) -> list[str]:
        return [line.partition(":")[0] for line in self.log if line.endswith(": reboot")]


@pytest.fixture
def reboot(tmp_path: Path) -> Callable[..., Run]:
    """Run the playbook. `observed` replaces parts of the observation of a host, and `lost` does not come back from its reboot.

    The hosts of `unchanged` report the same at the end as at the beginning.
    """
    inventory, plugins = tmp_path / "inventory", tmp_path / "plugins"
    plugins.mkdir()
    (plugins / "fake.py").write_text(FAKE_CONNECTION, encoding="utf-8")
    settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(inventory / "pki")), settings).carry_out()
    hosts = {name: {"ansible_host": address} for name, address in HOSTS.items()}
    variables = {
        "ansible_connection": "fake",
        "ansible_python_interpreter": "/usr/bin/python3",
        "etcd_snapshot_destination": "",
        "workers_batch": 2,
    }
    groups = {
        "all": {"vars": variables},
        "masters": {"hosts": {name: hosts[name] for name in MASTERS}},
        "workers": {"hosts": {name: hosts[name] for name in HOSTS if name not in MASTERS}},
    }
    (inventory / "hosts.json").write_text(json.dumps(groups), encoding="utf-8")

    def run(
        *arguments: str,
        observed: Mapping[str, Mapping[str, Any]] | None = None,
        lost: str = "",
        unchanged: tuple[str, ...] = (),
    ) -> Run:
        facts = {
            f"host_facts {name}": {
                "ansible_facts": {"host_observation": observation(name, **(observed or {}).get(name, {}))}
            }
            for name in HOSTS
        }
        modules = {
            **facts,
            "components_info": {
                "components": {},
                "observation": {"restarts": {"kubelet": {"at": 1.0, "seconds": 9.0}}},
            },
            "witness": {"testimony": TESTIMONY},
            "etcd_info": {"leader": "m1", "members": []},
            "etcd_snapshot": {"changed": True, "path": "/x", "snapshot": {}, "removed": []},
            "cluster_info": {"leaders": {"kube-scheduler": "m2"}},
            "find": {"files": [{"path": "/sbin/shutdown"}]},
            "node": {"changed": True, "nodes": [], "waiting": [], "daemonset_pods": []},
            "setup": {
                "ansible_facts": {
                    "ansible_distribution": "Debian",
                    "ansible_distribution_version": "12",
                    "ansible_os_family": "Debian",
                    "ansible_pkg_mgr": "apt",
                }
            },
            "package_upgrades_info": {"packages": ["libc6", "openssl"]},
            "apt": {"changed": True},
        }
        results = {
            "hosts": {address: name for name, address in HOSTS.items()},
            "modules": modules,
            "lost": lost,
            "unchanged": unchanged,
            "inventory": str(inventory),
        }
        (plugins / "results.json").write_text(json.dumps(results), encoding="utf-8")
        (plugins / "log").write_text("", encoding="utf-8")
        environment = {
            "CONFIG": str(ROOT / "ansible.cfg"),
            "CONNECTION_PLUGINS": str(plugins),
            "NOCOLOR": "1",
            "HOME": str(tmp_path / "home"),
        }
        done = subprocess.run(
            [
                sys.executable,
                "-m",
                "ansible",
                "playbook",
                "-i",
                str(inventory),
                *arguments,
                "quorate.kubernetes.reboot",
            ],
            cwd=ROOT,
            env={**os.environ, **{f"ANSIBLE_{name}": value for name, value in environment.items()}},
            capture_output=True,
            text=True,
            check=False,
            timeout=900,
        )
        log = (plugins / "log").read_text(encoding="utf-8").splitlines()
        return Run(done.returncode, " ".join((done.stdout + done.stderr).split()), log)

    return run


NO_REASON = {"reasons": [], "planned": False, "rebooted": False, "boot": "1"}


def test_hosts_reboot_one_after_the_other_behind_checks(reboot: Callable[..., Run], monkeypatch) -> None:
    """Leaders come last, also with another strategy in the configuration.

    `reboot` in the log also means that the playbook heal could not take the lock at that time.
    """
    monkeypatch.setenv("ANSIBLE_STRATEGY", "free")
    run = reboot(observed={name: {"reboot": NO_REASON} for name in ("w2", "w3")})
    assert run.code == 0, run.output
    assert run.reboots == ["m3", "m2", "m1", "w1"]
    first = run.log.index("m3: api_servers_info")
    check = ["m3: api_servers_info", "m3: etcd_quorum restart"]
    assert [
        line for line in run.log[first : run.log.index("m2: api_servers_info")] if line not in ("m3: setup", "m3: find")
    ] == [
        *check,
        "m1: node drained",
        *check,
        "m3: reboot",
        "m3: components_info",
        "m3: etcd_quorum confirm",
        "m1: node uncordoned",
        "m3: file",
    ]
    assert "kubelet: restarted on" in run.output
    assert "WARNING" not in run.output
    assert re.findall(r"TASK \[[^]]*Run the hook", run.output) == []


@pytest.mark.long
def test_other_api_servers_are_checked_even_if_this_one_was_down(reboot: Callable[..., Run]) -> None:
    down = {"kube-apiserver": {**COMPONENT, "unit": {**ACTIVE, "active": "activating"}}}
    run = reboot("--limit", "m2", observed={"m2": {"components": down}})
    assert run.code == 0, run.output
    assert run.log.index("m2: api_servers_info") < run.log.index("m2: reboot")


@pytest.mark.long
def test_preview_counts_the_earlier_members_as_healthy(reboot: Callable[..., Run]) -> None:
    """A member that is down now will have rebooted by then, so it must not make the preview refuse the next one."""
    run = reboot("--check", "--limit", "masters")
    assert run.code == 0, run.output
    assert list(dict.fromkeys(line for line in run.log if "etcd_quorum restart" in line)) == [
        "m3: etcd_quorum restart",
        "m2: etcd_quorum restart after m3",
        "m1: etcd_quorum restart after m3 m2",
    ]


@pytest.mark.long
def test_run_stops_at_a_host_that_does_not_come_back(reboot: Callable[..., Run]) -> None:
    run = reboot("--extra-vars=reboot_timeout=2", lost="m3")
    assert run.code != 0
    assert run.reboots == ["m3"]
    assert "m3: The reboot failed: Timed out waiting for last boot time check (timeout=2)" in run.output
    assert "Hosts that were not reached yet are unchanged" in run.output
    assert run.log[-1] == "m3: reboot"


@pytest.mark.long
def test_run_fails_if_a_host_does_not_show_its_steps(reboot: Callable[..., Run], tmp_path: Path) -> None:
    run = reboot(
        "--limit", "m1,w1,w2", write_hooks(tmp_path), observed={"m1": {"reboot": NO_REASON}}, unchanged=("w2",)
    )
    assert run.code == 2
    assert "These steps are missing on the hosts: w2: reboot Correct" in run.output
    assert "after_run m1" not in hook_calls(run.output)


@pytest.mark.long
def test_same_command_continues_an_interrupted_run(reboot: Callable[..., Run]) -> None:
    cordoned = {
        "metadata": {"name": "w1", "labels": {}, "annotations": {"quorate.io/cordoned-by": "quorate"}},
        "spec": {"taints": None, "unschedulable": True},
        "status": {"conditions": None, "nodeInfo": None},
    }
    left = {"w2": {"reboot": {**NO_REASON, "planned": True}}, "w1": {"reboot": NO_REASON, "node": cordoned}}
    run = reboot("-e", "reboot_all=true", observed={**{name: {"reboot": NO_REASON} for name in HOSTS}, **left})
    assert run.code == 0, run.output
    assert run.reboots == ["w2"]
    assert [line for line in run.log if " node " in line] == [
        "m1: node uncordoned",
        "m1: node drained",
        "m1: node uncordoned",
    ]


@pytest.mark.long
def test_run_that_was_interrupted_after_the_last_reboot_is_only_finished(
    reboot: Callable[..., Run], tmp_path: Path
) -> None:
    observed = {name: {"reboot": {**NO_REASON, "rebooted": name == "w3"}} for name in HOSTS}
    run = reboot("-e", "reboot_all=true", write_hooks(tmp_path), observed=observed)
    assert run.code == 0, run.output
    assert [line for line in run.log if not line.endswith(": host_facts")] == [
        "m1: witness",
        "w3: components_info",
        "w3: file",
    ]
    assert hook_calls(run.output) == ["before_run m1", "after_host reboot_hosts w3", "after_run m1"]


@pytest.mark.parametrize("options", [(), ("--check",)])
@pytest.mark.long
def test_steps_are_listed_and_hooks_run_around_them(
    options: tuple[str, ...], reboot: Callable[..., Run], tmp_path: Path
) -> None:
    run = reboot(*options, "--limit", "m2,w1", write_hooks(tmp_path), observed={"m2": {"reboot": NO_REASON}})
    assert run.code == 0, run.output
    assert run.reboots == ([] if options else ["w1"])
    assert f"1. w1: reboot host ({KERNEL}); before, its pods have moved;" in run.output
    assert hook_calls(run.output) == [
        "before_run m2",
        "before_host reboot_hosts w1",
        "before_drain w1",
        "after_drain w1",
        "after_host reboot_hosts w1",
        "after_run m2",
    ]


@pytest.mark.long
def test_no_host_has_to_reboot(reboot: Callable[..., Run]) -> None:
    run = reboot(observed={name: {"reboot": NO_REASON} for name in HOSTS})
    assert run.code == 0, run.output
    assert "No host has to reboot." in run.output
    assert {line.partition(": ")[2] for line in run.log} == {"host_facts", "witness"}


@pytest.mark.long
def test_packages_are_upgraded_after_the_drain_and_between_checks(reboot: Callable[..., Run]) -> None:
    run = reboot(
        "--limit",
        "m2,w1",
        "-e",
        "reboot_upgrade_packages=true",
        observed={name: {"reboot": NO_REASON} for name in HOSTS},
    )
    assert run.code == 0, run.output
    assert "reboot host (packages will be upgraded: libc6, openssl)" in run.output
    assert run.reboots == ["m2", "w1"]
    steps = [
        line for line in run.log[run.log.index("m2: api_servers_info") :] if not line.endswith((": setup", ": find"))
    ]
    checks = ["m2: api_servers_info", "m2: etcd_quorum restart"]
    assert steps[:9] == [*checks, "m2: node drained", *checks, "m2: package_locks_info", "m2: apt", *checks]
