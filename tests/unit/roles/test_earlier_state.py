"""Values that the roles masters and etcd take from other hosts and from earlier steps of a run. No host is contacted."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization

ROOT = Path(__file__).resolve().parents[3]
MASTERS = ["m1", "m2", "m3"]
LINE = "w9 expelled at 2026-11-21T12:00:00Z, its certificates end by 2999-11-21T12:00:00Z"
UNREACHABLE = "/etc/kubernetes/kube-apiserver/unreachable.kubeconfig"

CHANGE_PLAN = """
from ansible.plugins.action import ActionBase
from ansible.utils.vars import merge_hash
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._plain import to_plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        _run_plan.save(_model.parse(merge_hash(_run_plan.load_data(), to_plain(self._task.args))))
        return {}
"""


def values(
    folder: Path, expressions: dict[str, str], *options: str, plan: dict[str, Any] | None = None, **variables: Any
) -> dict[str, Any]:
    """The values of expressions on m2, in a play that has m3 before it."""
    hosts = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate(MASTERS, 1)}
    (folder / "hosts.yml").write_text(
        yaml.safe_dump({"masters": {"hosts": hosts}, "workers": {"hosts": hosts}}), encoding="utf-8"
    )

    def role(name: str, tasks: str) -> dict[str, Any]:
        return {"import_role": {"name": f"quorate.kubernetes.{name}", "tasks_from": tasks, "public": True}}

    (folder / "action_plugins").mkdir()
    (folder / "action_plugins/change_plan.py").write_text(CHANGE_PLAN, encoding="utf-8")
    write = {
        "copy": {"content": "{{ wanted | to_json }}", "dest": f"{folder}/{{{{ inventory_hostname }}}}.json"},
        "check_mode": False,
    }
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    plays = [
        {
            "hosts": "localhost:all",
            "tasks": [
                role("cluster", "check"),
                {"change_plan": dict(plan or {}), "run_once": True},
            ],
        },
        {
            "hosts": "m3:m2",
            "serial": 1,
            "vars": {
                **local,
                **variables,
                "wanted": {name: f"{{{{ {expression} }}}}" for name, expression in expressions.items()},
            },
            "tasks": [role("masters", "definition"), {**role("etcd", "confirm"), "when": False}, write],
        },
    ]
    (folder / "play.yml").write_text(
        yaml.safe_dump([{**play, "gather_facts": False} for play in plays]), encoding="utf-8"
    )
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "play.yml", *options],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "ANSIBLE_SSH_EXECUTABLE": "false"},
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return dict(json.loads((folder / "m2.json").read_text(encoding="utf-8")))


def test_new_master_copies_the_denials_of_a_master_outside_of_the_limit(tmp_path: Path) -> None:
    config = _authorization.build_authorization_config(["w9"], unreachable=UNREACHABLE)
    answers = [
        {"unreachable": True},
        {"content": base64.b64encode(f"# {LINE}\n{yaml.safe_dump(config)}".encode()).decode()},
    ]
    text = values(tmp_path, {"file": "__masters_authorization_file"}, __masters_read={"results": answers})["file"]
    assert yaml.safe_load(text) == config
    assert [str(one) for one in _authorization.parse_bans(text)] == [LINE]


def test_real_run_without_expelled_hosts_has_no_comment_and_assumes_nothing(tmp_path: Path) -> None:
    expressions = {
        "same": "__masters_authorization_file == __masters_authorization | to_nice_yaml(indent=2)",
        "assumed": "__masters_previewed + __etcd_previewed",
    }
    assert values(tmp_path, expressions) == {"same": True, "assumed": []}


def test_preview_counts_on_the_hosts_that_a_real_run_has_changed_before(tmp_path: Path) -> None:
    hosts = {
        "m1": {"control_plane": {"kube-apiserver": "start"}},
        "m2": {"control_plane": {"kube-apiserver": "restart"}},
        "m3": {"control_plane": {}},
    }
    plan = {"changes": {"hosts": hosts}, "order": {"join_etcd": {"hosts": ["m1"]}}}
    found = values(tmp_path, {"masters": "__masters_previewed", "etcd": "__etcd_previewed"}, "--check", plan=plan)
    assert found == {"masters": ["m1", "m3"], "etcd": ["m1", "m3"]}
