"""The stage control_plane, also with a lost connection, drained nodes, and a stage of a rotation. Fake actions replace the connections to hosts."""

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

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide, _model, _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests import tasks

ROOT = Path(__file__).resolve().parents[3]
HOSTS = ("m1", "m2", "m3")
CONTROL_PLANE = dict.fromkeys(("kube-apiserver", "kube-controller-manager", "kube-scheduler"), "restart")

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
    def use_pipelining(self):
        pass

    def perform(self):
        return self._execute_module(task_vars=self.variables)
"""
KEEPS_THE_PLAN = """
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._plain import to_plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        _run_plan.save(_model.parse(to_plain(task_vars["plan"])))
        return {}
"""
REPLACED = ("components", "host_module", "manifests", "node")

# Variables that the roles compute from the observations in a real run.
ROLE_VARIABLES: Mapping[str, Any] = {
    "cluster_topology": {
        "run": "1",
        "directory": "{{ inventory_dir }}",
        "versions": {"kubernetes": "1.37.1", "etcd": "3.7.3"},
        "trial": {"request": "", "version": "", "emulated": "", "refusals": []},
        "hosts": {},
        "hooks": {},
        "etcd": list(HOSTS),
        "etcd_events_urls": {},
        "masters": list(HOSTS),
        "api": {"local": "https://127.0.0.1:7443"},
        "in_use": list(HOSTS),
    },
    "__etcd_definition": {"components": [{"name": "etcd", "state": "absent"}]},
    "__etcd_downtime": False,
    "__etcd_other_endpoints": [],
    "__etcd_self": {"name": "x", "address": "192.0.2.1", "peer_url": "https://192.0.2.1:2380"},
    "__masters_definition": {"components": [{"name": name, "state": "absent"} for name in CONTROL_PLANE]},
    "__masters_others": {"m9": "https://192.0.2.9:6443"},
    "__workers_self": {"name": "x"},
    "masters_plan": {"actions": {"kube-apiserver": "restart"}},
}


Play = Callable[..., tuple[int, str, list[str]]]


@pytest.fixture
def play(tmp_path: Path) -> Play:
    """Run a stage in which one call loses the connection. Returns the exit code, the output and all calls."""
    actions = {**dict.fromkeys(REPLACED, FAKE_ACTION), "keep_plan": KEEPS_THE_PLAN}
    collection = tasks.link_collection(
        tmp_path, replaced={f"plugins/action/{name}.py": text for name, text in actions.items()}
    )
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
        *, lost: str = "", steps: Sequence[_rollout_plan.RolloutStep] = (), plays: str = ""
    ) -> tuple[int, str, list[str]]:
        begin = {
            "hosts": "all",
            "gather_facts": False,
            "tasks": [observed, {"quorate.kubernetes.keep_plan": {}, "run_once": True}],
        }
        stage = yaml.safe_load(plays) or [{"import_playbook": str(collection / "playbooks/stages/control_plane.yml")}]
        (tmp_path / "run.yml").write_text(yaml.safe_dump([begin, *stage]), encoding="utf-8")
        order = _decide.plan_order(steps, nodes=HOSTS, starts_masters=False)
        variables = {
            **ROLE_VARIABLES,
            "plan": _run_plan.serialize(_model.Plan(survey=_model.Survey(hosts=HOSTS), order=order)),
        }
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
    ("plan", "lost"),
    [
        pytest.param(
            {"etcd": "restart"}, "m2: etcd_quorum restart", id="before a member is restarted", marks=pytest.mark.long
        ),
        pytest.param({"etcd": "restart"}, "m2: components etcd", id="while a member is restarted"),
        pytest.param({}, "m2: api_servers_info", id="before an API server is restarted", marks=pytest.mark.long),
        pytest.param({}, "m2: components kube-controller-manager kube-scheduler", id="while controllers are restarted"),
    ],
)
def test_lost_connection_is_reported_and_stops_the_run(plan: Mapping[str, str], lost: str, play: Play) -> None:
    """A lost connection is a failed task, so the rescue section reports it. No other host takes a further step."""
    plans = dict.fromkeys(HOSTS, _rollout_plan.HostPlan(control_plane=CONTROL_PLANE, **plan))
    code, output, calls = play(
        lost=lost, steps=_rollout_plan.plan_steps(plans, _rollout_plan.RolloutContext(masters=HOSTS))
    )
    assert "m1: it became unreachable" not in output
    assert code != 0, output
    assert "m2: The connection to this host was lost: no route to host" in output, output
    assert "To continue, run this command" in output
    assert calls[-1] == lost


@pytest.mark.parametrize(
    "leaders", [{}, {"kube-scheduler": "m2"}, {"kube-scheduler": "m2", "kube-controller-manager": "m3"}]
)
def test_each_controller_restarts_once_and_leaders_restart_last(leaders: Mapping[str, str], play: Play) -> None:
    controllers = ("kube-controller-manager", "kube-scheduler")
    plans = {host: _rollout_plan.HostPlan(control_plane=dict.fromkeys(controllers, "restart")) for host in HOSTS}
    steps = _rollout_plan.plan_steps(plans, _rollout_plan.RolloutContext(masters=HOSTS, leaders=leaders))
    code, output, calls = play(steps=steps)
    assert code == 0, output
    restarted = [(call.partition(":")[0], name) for call in calls for name in controllers if f" {name}" in call]
    assert sorted(restarted) == sorted((host, name) for host in HOSTS for name in controllers)
    assert sorted(restarted[len(restarted) - len(leaders) :]) == sorted((host, name) for name, host in leaders.items())


def test_hosts_take_the_steps_in_the_order_of_the_plan_and_a_downgrade_is_prepared_first(play: Play) -> None:
    plans = dict.fromkeys(HOSTS, _rollout_plan.HostPlan(etcd="restart", control_plane={"kube-apiserver": "restart"}))
    code, output, calls = play(
        steps=_rollout_plan.plan_steps(plans, _rollout_plan.RolloutContext(masters=HOSTS, leader="m1"))
    )
    assert code == 0, output
    member = ("etcd_quorum restart", "components etcd", "etcd_quorum confirm")
    assert [call for call in calls if "etcd_member" not in call] == [
        "m2: etcd_version",
        *(f"{host}: {call}" for host in ("m2", "m3", "m1") for call in member),
        *(f"{host}: {call}" for host in HOSTS for call in ("api_servers_info", "components kube-apiserver")),
    ]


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
    code, output, calls = play(
        plays=NODES, steps=_rollout_plan.plan_steps(plans, _rollout_plan.RolloutContext(masters=HOSTS))
    )
    assert code == 0, output
    assert sorted(calls) == ["m2: node", "m3: host_reset", "m3: node"]


ROTATION = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: quorate.kubernetes.rotate, tasks_from: stage}
      vars: {__rotate_names: [kubernetes, etcd, front_proxy], __rotate_stage: add}
"""


@pytest.mark.long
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
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    ).carry_out()
    long_ago = datetime.datetime.now(tz=datetime.timezone.utc) - datetime.timedelta(days=20)
    for name in expired:
        certificate = _x509.make_authority(name, store.load_signer(name)[1], days=10, now=long_ago)
        (tmp_path / f"pki/{name}/ca.crt").write_text(_x509.dump_bundle([certificate]), encoding="ascii")
    code, output, calls = play(plays=ROTATION)
    assert code == 0, output
    assert [name for call in calls for name in ("kube-apiserver", "etcd") if name in call] == [
        name for name in stopped for _host in HOSTS
    ]
    store.forget()
    assert [name for name in expired if store.has_expired(name)] == []
