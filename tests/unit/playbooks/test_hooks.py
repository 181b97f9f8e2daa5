"""All hooks of cluster_hooks run. test_reboot.py and the scenarios with an upgrade have runs with hooks."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml

from tests.bench.played.cluster import Cluster

ROOT = Path(__file__).resolve().parents[3]


def hooks_in(path: Path) -> list[str]:
    found = re.findall(r"__cluster_hook: (\w+)|__cluster_hooks: \[(.*)\]", path.read_text(encoding="utf-8"))
    return re.findall(r"\w+", " ".join(map("".join, found)))


def test_each_hook_runs() -> None:
    specs = yaml.safe_load((ROOT / "roles/cluster/meta/argument_specs.yml").read_text(encoding="utf-8"))
    hooks = specs["argument_specs"]["main"]["options"]["cluster_hooks"]["options"]
    files = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    assert {name for path in files for name in hooks_in(path)} == set(hooks)


def test_hooks_before_and_after_a_run() -> None:
    """The hooks of upgrade run inside of those for each run."""
    found = {name: hooks_in(ROOT / f"playbooks/{name}.yml") for name in ("site", "upgrade")}
    assert found == {
        "site": ["before_run", "after_run"],
        "upgrade": ["before_run", "before_upgrade", "after_upgrade", "after_run"],
    }


@pytest.mark.long
def test_handlers_of_a_hook_run_before_the_next_master_restarts(tmp_path: Path) -> None:
    def report(word: str) -> dict[str, object]:
        return {"name": word, "ansible.builtin.debug": {"msg": f"<{word} {{{{ inventory_hostname }}}}>"}}

    files = {
        "role/tasks/main.yml": {**report("join"), "changed_when": True, "notify": "reload", "run_once": True},
        "role/handlers/main.yml": report("reload"),
        "before.yml": report("leave"),
        "after.yml": {"ansible.builtin.include_role": {"name": str(tmp_path / "role")}},
    }
    for name, task in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(json.dumps([task]), encoding="utf-8")
    cluster = Cluster(tmp_path / "cluster")
    cluster.groups["workers"]["m1"] = {}
    cluster.playbook("site").ok()
    cluster.variables["cluster_hooks"] = {
        "before_host": str(tmp_path / "before.yml"),
        "after_host": str(tmp_path / "after.yml"),
    }
    cluster.variables["masters_api_server_flags"] = {"event-ttl": "2h"}
    calls = re.findall(r"<((?:leave|join|reload) m\d)>", cluster.playbook("site").ok().output)
    assert calls == [f"{word} {host}" for host in ("m1", "m2", "m3") for word in ("leave", "join", "reload")]
