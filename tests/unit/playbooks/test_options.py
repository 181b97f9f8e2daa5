"""Options of ansible-playbook and settings that change which tasks run, and in which order. No host is contacted."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
SSH = shutil.which("ssh")  # before the tests replace it
PLAYBOOKS = sorted(f"quorate.kubernetes.{path.stem}" for path in ROOT.glob("playbooks/*.yml"))
SITE = {"import_playbook": "quorate.kubernetes.site"}
OWN_PLAY = {"hosts": "localhost", "gather_facts": False, "tasks": [{"debug": {"msg": "my own task"}, "tags": ["mine"]}]}
LONG = pytest.mark.long


@pytest.fixture
def run(tmp_path):
    """Run ansible-playbook with a connection that fails. `plays` is the content of own.yml."""
    hosts = {
        "all": {"vars": {"ansible_ssh_executable": "/bin/false"}},
        "masters": {"hosts": {"m1": {"ansible_host": "192.0.2.11"}}},
        "workers": {"hosts": {"w1": {"ansible_host": "192.0.2.21"}}},
        "web": {"hosts": {"web1": {"ansible_host": "192.0.2.31"}}},
    }
    (tmp_path / "hosts.json").write_text(json.dumps(hosts), encoding="utf-8")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_INJECT_FACT_VARS": "false",
    }

    def run_playbook(*arguments, plays=()):
        (tmp_path / "own.yml").write_text(json.dumps(plays), encoding="utf-8")
        command = [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.json", *arguments]
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=900, check=False
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    return run_playbook


@pytest.mark.parametrize(
    "arguments",
    [
        pytest.param(("quorate.kubernetes.site", "--tags", "etcd"), id="unknown tag"),
        pytest.param(("quorate.kubernetes.status", "--skip-tags", "untagged"), id="all tasks skipped", marks=LONG),
        pytest.param(
            ("quorate.kubernetes.remove", "--tags", "always"), id="playbook with another first play", marks=LONG
        ),
        pytest.param(("quorate.kubernetes.heal_by_event", "--tags", "etcd"), id="playbook without a plan", marks=LONG),
        pytest.param(("own.yml", "--tags", "etcd"), id="import without a tag", marks=LONG),
    ],
)
def test_tags_that_leave_out_the_work_are_refused(arguments, run):
    code, output = run(*arguments, plays=[SITE])
    assert code == 2, output
    assert "Nothing was changed, because --tags or --skip-tags" in output


@pytest.mark.long
def test_heal_by_event_fails_if_heal_fails(run, tmp_path):
    code, output = run("quorate.kubernetes.heal_by_event", "-e", f"heal_inventory={tmp_path}/absent.yml", plays=[SITE])
    assert code == 2, output
    assert "this inventory does not exist" in output


@pytest.mark.long
def test_import_with_a_tag_can_be_left_out_and_chosen(run):
    plays = [OWN_PLAY, {**SITE, "tags": ["cluster"]}]
    code, output = run("own.yml", "--tags", "mine", plays=plays)
    assert (code, "my own task" in output, "Observe the host" in output) == (0, True, False), output
    code, output = run("own.yml", "--tags", "cluster", plays=plays)
    assert (code != 0, "my own task" in output, "Observe the host" in output) == (True, False, True), output


@pytest.mark.long
def test_import_can_be_left_out_by_a_condition(run):
    code, output = run("own.yml", plays=[{**SITE, "when": False}])
    assert code == 0, output


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "options"),
    [
        pytest.param("127.0.0.1", (), id="control node by its address"),
        pytest.param("localhost", ("--limit", "m1"), id="control node outside of the limit"),
        pytest.param("localhost", ("--skip-tags", "always"), id="skipped tag"),
    ],
)
def test_plays_find_the_plan(name, options, run, tmp_path):
    (tmp_path / "control.ini").write_text(f"{name} ansible_connection=local\n", encoding="utf-8")
    _code, output = run("-i", "control.ini", "quorate.kubernetes.backup", *options)
    assert "fatal: [m1]" in output.partition("Observe the host")[2], output


def test_run_that_starts_at_a_later_task_is_refused(run):
    code, output = run("quorate.kubernetes.site", "--start-at-task", "Install the certificates of the host")
    assert code != 0
    assert "Run the playbook from its beginning" in output


@pytest.mark.parametrize("options", [("--limit", "masters"), ()], ids=["limit", "no limit"])
@pytest.mark.parametrize(
    "playbook",
    [pytest.param(name, marks=() if name.endswith(".site") else LONG) for name in PLAYBOOKS],
)
def test_inventory_without_hosts_is_no_success(playbook, options, run, tmp_path):
    (tmp_path / "hosts.json").unlink()
    code, output = run(playbook, *options)
    assert code != 0, output
    assert not options or "the inventory has no hosts" in output, output


def test_limit_without_a_host_of_the_cluster_is_no_success(run):
    code, output = run("quorate.kubernetes.site", "--limit", "web")
    assert code == 2
    assert "--limit has no host of the cluster" in output


@pytest.mark.long
@pytest.mark.parametrize(
    ("playbook", "limit", "needed"),
    [
        ("backup", "w1", "m1"),
        ("check_bundle", "w1", "m1"),
        ("heal", "w1", "m1"),
        ("kubeconfig", "w1", "m1"),
        ("maintain_etcd", "w1", "m1"),
        ("monitoring", "m1", "localhost"),
        ("renew_certificates", "web", "m1"),
        ("reset", "web", "m1"),
        ("schedule_renewal", "m1", "localhost"),
        ("status", "web", "m1"),
        ("watch_etcd", "m1", "localhost"),
    ],
)
def test_limit_without_a_host_that_the_playbook_works_on_is_refused(playbook, limit, needed, run):
    code, output = run(f"quorate.kubernetes.{playbook}", "--limit", limit, "--check")
    assert code == 2, output
    assert f"Leave --limit out, or add {needed} to it" in output


@pytest.mark.lab  # needs OpenSSH
@pytest.mark.parametrize(
    ("given", "interval"), [("", "10"), ("-o ServerAliveInterval=45", "45")], ids=["default", "own setting"]
)
def test_ssh_has_keepalives(given, interval, run, tmp_path):
    """With -G, ssh prints the settings that it would use, and does not connect."""
    ssh = tmp_path / "ssh"
    ssh.write_text(f'#!/bin/sh\n{SSH} -G "$@" > {tmp_path}/settings\nexit 255\n', encoding="utf-8")
    ssh.chmod(0o755)
    variables = {"ansible_ssh_executable": str(ssh), "ansible_ssh_common_args": given}
    run("quorate.kubernetes.backup", "--limit", "m1", "-e", json.dumps(variables))
    assert f"serveraliveinterval {interval}" in (tmp_path / "settings").read_text(encoding="utf-8").splitlines()


@pytest.mark.long
def test_each_play_names_a_field_of_the_plan(run):
    code, output = run("--syntax-check", *PLAYBOOKS)
    assert (code, "WARNING" in output) == (0, False), output
    code, output = run(
        "--syntax-check", "own.yml", plays=[{"hosts": "{{ lookup('quorate.kubernetes.plan', 'order.restart_ectd') }}"}]
    )
    assert code != 0
    assert "has no field order.restart_ectd" in output


@pytest.mark.parametrize("path", sorted(ROOT.glob("playbooks/**/*.yml")), ids=lambda path: path.name)
def test_each_play_sets_its_strategy(path):
    """With the strategy free in ansible.cfg, run_once would run on each host, and any_errors_fatal would stop none."""
    plays = [play for play in yaml.safe_load(path.read_text(encoding="utf-8")) if "hosts" in play]
    assert [play["name"] for play in plays if play.get("strategy") != "ansible.builtin.linear"] == []
