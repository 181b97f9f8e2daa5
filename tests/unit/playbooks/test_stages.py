"""The stages etcd and control_plane, also with a lost connection, drained nodes, and a stage of a rotation. Fake actions replace the connections to hosts."""

from __future__ import annotations

import datetime
import json
import os
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _model, _run_plan

ROOT = Path(__file__).resolve().parents[3]
HOSTS = ("m1", "m2", "m3")
CONTROL_PLANE = dict.fromkeys(("kube-apiserver", "kube-controller-manager", "kube-scheduler"), "restart")
RESTART_ALL = _rollout_plan.steps(
    dict.fromkeys(HOSTS, _rollout_plan.HostPlan(etcd="restart", control_plane=CONTROL_PLANE)), _rollout_plan.Cluster(masters=HOSTS)
)

# Replaces the actions that contact a host. It records each call, and raises a connection error in one of them.
FAKE_ACTION = """
import os
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _host_action


class Connection(ActionBase):
    def _execute_module(self, task_vars=None):
        given = self._task.args
        words = [self._task.action.rpartition(".")[2], *(one["name"] for one in given.get("components", [])), given.get("action", "")]
        called = f"{task_vars['inventory_hostname']}: {' '.join(filter(None, words))}"
        with open(os.environ["CALLS"], "a") as calls:
            calls.write(f"{called}\\n")
        if called == os.environ["LOST"]:
            raise AnsibleConnectionFailure("no route to host")
        return {"leader": "", "members": []}


class ActionModule(_host_action.HostAction, Connection):
    def _use_pipelining(self):
        pass

    def perform(self, task_vars):
        return self._execute_module(task_vars=task_vars)
"""
REPLACED = ("components", "host_module", "manifests", "node")

# Variables that the roles compute from the observations in a real run.
ROLE_VARIABLES: Mapping[str, Any] = {
    "cluster_topology": {
        "run": "1",
        "directory": "{{ inventory_dir }}",
        "versions": {"kubernetes": "1.37.1", "etcd": "3.7.3"},
        "hosts": {},
        "hooks": {},
        "etcd": list(HOSTS),
        "etcd_events_urls": {},
        "masters": list(HOSTS),
        "api": {"local": "https://127.0.0.1:7443"},
        "in_use": list(HOSTS),
    },
    "__etcd_components": [{"name": "etcd"}],
    "__etcd_downtime": False,
    "__etcd_other_endpoints": [],
    "__etcd_self": {"name": "x", "address": "192.0.2.1", "peer_url": "https://192.0.2.1:2380"},
    "__masters_components": [{"name": "kube-apiserver"}, {"name": "kube-controller-manager"}, {"name": "kube-scheduler"}],
    "__masters_others": {"m9": "https://192.0.2.9:6443"},
    "__workers_self": {"name": "x"},
    "masters_plan": {"actions": {"kube-apiserver": "restart"}},
}


def _linked(source: Path, folder: Path, *, skip: tuple[str, ...] = ()) -> Path:
    folder.mkdir(parents=True)
    for entry in source.iterdir():
        if entry.name not in skip and not entry.name.startswith((".", "__")):
            (folder / entry.name).symlink_to(entry)
    return folder


Play = Callable[..., tuple[int, str, list[str]]]


@pytest.fixture
def play(tmp_path: Path) -> Play:
    """Run a stage in which one call loses the connection. Returns the exit code, the output and all calls."""
    collection = _linked(ROOT, tmp_path / "ansible_collections/quorate/kubernetes", skip=("plugins", "playbooks"))
    _linked(ROOT / "plugins", collection / "plugins", skip=("action",))
    actions = _linked(ROOT / "plugins/action", collection / "plugins/action", skip=tuple(f"{name}.py" for name in REPLACED))
    for name in REPLACED:
        (actions / f"{name}.py").write_text(FAKE_ACTION, encoding="utf-8")
    unit = {"unit": {"active": "active"}}
    facts = {
        "host_observation": {
            "run": "1",
            "components": {"etcd": unit, "kube-apiserver": unit},
            "platform": {"hostname": "{{ inventory_hostname }}"},
        }
    }
    observed = {"name": "Observe", "ansible.builtin.set_fact": {**facts, "cacheable": True}}
    hosts: dict[str, Any] = {"masters": {"hosts": {name: {"ansible_connection": "local"} for name in HOSTS}}}
    # One member runs a newer minor version.
    hosts["masters"]["vars"] = {"etcd_cluster": {"members": [{"version": "3.8.0"}, {"version": ""}]}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")

    def run(
        stage: str, *, lost: str = "", fatal: bool = True, steps: Sequence[_rollout_plan.RolloutStep] | None = None, plays: str = ""
    ) -> tuple[int, str, list[str]]:
        text = plays or (ROOT / f"playbooks/stages/{stage}.yml").read_text(encoding="utf-8")
        (tmp_path / "stage.yml").write_text(text if fatal else text.replace("  any_errors_fatal: true\n", ""), encoding="utf-8")
        (tmp_path / "etcd_events.yml").write_bytes((ROOT / "playbooks/stages/etcd_events.yml").read_bytes())
        begin = {"hosts": "all", "gather_facts": False, "tasks": [observed]}
        (tmp_path / "run.yml").write_text(yaml.safe_dump([begin, {"import_playbook": "stage.yml"}]), encoding="utf-8")
        order = _decide.order(RESTART_ALL if steps is None else steps, nodes=HOSTS, starts_masters=False)
        variables = {**ROLE_VARIABLES, _run_plan.VARIABLE: _run_plan.as_data(_model.Plan(order=order))}
        settings = {"COLLECTIONS_PATH": str(tmp_path), "NOCOLOR": "1"}
        completed = subprocess.run(
            [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "-e", json.dumps(variables), "run.yml"],
            env={
                **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
                **{f"ANSIBLE_{name}": value for name, value in settings.items()},
                "CALLS": str(tmp_path / "calls"),
                "LOST": lost,
            },
            cwd=tmp_path,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        calls = (tmp_path / "calls").read_text(encoding="utf-8").splitlines() if (tmp_path / "calls").exists() else []
        return completed.returncode, " ".join((completed.stdout + completed.stderr).split()), calls

    return run


@pytest.mark.parametrize(
    ("stage", "lost", "fatal"),
    [
        pytest.param("etcd", "m2: etcd_quorum restart", False, id="before a member is restarted"),
        pytest.param("etcd", "m2: components etcd", True, id="while a member is restarted"),
        pytest.param("control_plane", "m2: api_servers_info", False, id="before an API server is restarted"),
        pytest.param("control_plane", "m2: components kube-controller-manager kube-scheduler", True, id="while controllers are restarted"),
    ],
)
def test_lost_connection_is_reported_and_stops_the_stage(stage: str, lost: str, *, fatal: bool, play: Play) -> None:
    """A lost connection is a failed task, so the rescue section reports it."""
    code, output, calls = play(stage, lost=lost, fatal=fatal)
    assert code != 0, output
    assert "m2: The connection to this host was lost: no route to host" in output, output
    assert "continue with this command" in output
    assert calls[-1] == lost


@pytest.mark.parametrize("leaders", [{}, {"kube-scheduler": "m2"}, {"kube-scheduler": "m2", "kube-controller-manager": "m3"}])
def test_each_controller_restarts_once_and_leaders_restart_last(leaders: Mapping[str, str], play: Play) -> None:
    controllers = ("kube-controller-manager", "kube-scheduler")
    plans = {host: _rollout_plan.HostPlan(control_plane=dict.fromkeys(controllers, "restart")) for host in HOSTS}
    steps = _rollout_plan.steps(plans, _rollout_plan.Cluster(masters=HOSTS, leaders=leaders))
    code, output, calls = play("control_plane", steps=steps)
    assert code == 0, output
    restarted = [(call.partition(":")[0], name) for call in calls for name in controllers if f" {name}" in call]
    assert sorted(restarted) == sorted((host, name) for host in HOSTS for name in controllers)
    assert sorted(restarted[len(restarted) - len(leaders) :]) == sorted((host, name) for name, host in leaders.items())


def test_downgrade_is_prepared_before_an_older_etcd_starts(play: Play) -> None:
    code, output, calls = play("etcd")
    assert code == 0, output
    assert calls[:2] == ["m1: etcd_version", "m1: etcd_quorum restart"]


NODES = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.include_role: {name: quorate.kubernetes.workers, tasks_from: drain}
    - ansible.builtin.include_role: {name: quorate.kubernetes.workers, tasks_from: end_pods}
"""


def test_nodes_are_drained_as_the_order_says(play: Play) -> None:
    node = {"kubelet": "restart"}
    plans = {
        "m1": _rollout_plan.HostPlan(node=node),
        "m2": _rollout_plan.HostPlan(etcd="restart", reboot="a new kernel", drain=True),
        "m3": _rollout_plan.HostPlan(node=node, replaces_runtime=True),
    }
    code, output, calls = play("nodes", plays=NODES, steps=_rollout_plan.steps(plans, _rollout_plan.Cluster(masters=HOSTS)))
    assert code == 0, output
    assert sorted(calls) == ["m2: node", "m3: host_reset", "m3: node"]


ROTATION = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: quorate.kubernetes.rotate, tasks_from: stage}
      vars: {__rotate_names: [kubernetes, etcd, front_proxy], __rotate_stage: add}
"""


@pytest.mark.parametrize(
    ("expired", "stopped"),
    [
        pytest.param([], [], id="none"),
        pytest.param(["front_proxy"], [], id="front proxy"),
        pytest.param(["kubernetes"], ["kube-apiserver"], id="kubernetes"),
        pytest.param(["etcd"], ["kube-apiserver", "etcd"], id="etcd"),
    ],
)
def test_programs_with_an_expired_ca_are_stopped_before_it_is_replaced(
    expired: Sequence[str], stopped: Sequence[str], play: Play, tmp_path: Path
) -> None:
    """They would reject each other if they were restarted one at a time."""
    store = _authority.AuthorityStore(str(tmp_path / "pki"))
    _authority_apply.AuthorityMaker(store, _authority_apply.Settings(passphrase="", days=3650, key_type="ecdsa-p256")).carry_out()
    long_ago = datetime.datetime.now(tz=datetime.timezone.utc) - datetime.timedelta(days=20)
    for name in expired:
        certificate = _x509.make_authority(name, store.signer(name)[1], days=10, now=long_ago)
        (tmp_path / f"pki/{name}/ca.crt").write_text(_x509.bundle_pem([certificate]), encoding="ascii")
    code, output, calls = play("rotation", plays=ROTATION)
    assert code == 0, output
    assert [name for call in calls for name in ("kube-apiserver", "etcd") if name in call] == [name for name in stopped for _host in HOSTS]
    store.forget()
    assert [name for name in expired if store.has_expired(name)] == []
