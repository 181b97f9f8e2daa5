"""The timers of the control node. Their units are written to a folder, and their command runs as systemd would run it."""

from __future__ import annotations

import json
import os
import pwd
import re
import shlex
import shutil
import subprocess
import sys
import textwrap

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from tests import keys
from tests.bench.played.cluster import ROOT

PASSPHRASE = "only a test of passphrases"
ARGUMENTS = ["--extra-vars=@secret.yml", "--vault-password-file=vault 100%"]

# In place of the module timer, which needs root and systemd.
WRITE_UNIT = """
from pathlib import Path
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        Path(self._task.args["name"] + ".service").write_text(self._task.args["service"])
        return {"changed": True}
"""


@pytest.fixture
def project(tmp_path):
    """Only the PATH of the user has rclone, and the passphrase is in a vault beside the inventory."""
    collection = tmp_path / "collections/ansible_collections/quorate/kubernetes"
    for name in ("meta", "playbooks", "plugins", "roles"):
        shutil.copytree(ROOT / name, collection / name)
    (collection / "plugins/action/write_unit.py").write_text(WRITE_UNIT)
    runtime = collection / "meta/runtime.yml"
    runtime.write_text(
        runtime.read_text().replace(
            " timer: {action_plugin: quorate.kubernetes.host_module",
            " timer: {action_plugin: quorate.kubernetes.write_unit",
        )
    )
    for name in ("bin", "inventory", "store"):
        (tmp_path / name).mkdir()
    (tmp_path / "bin/rclone").write_text(
        f'#!/bin/sh\necho "$LOGNAME" >> {tmp_path}/rclone.log\nexec {shutil.which("rclone")} "$@"\n'
    )
    (tmp_path / "bin/rclone").chmod(0o700)
    keys.write(tmp_path / "inventory/pki", keys.made())
    (tmp_path / "vault 100%").write_text("password of the vault")
    (tmp_path / "secret.yml").write_bytes(
        _vault.encrypt(f"pki_archive_passphrase: {PASSPHRASE}".encode(), "password of the vault")
    )
    return tmp_path


def schedule(project, playbook, *options, host=(), has_systemd=True, **variables):
    master = {
        "node_address": "198.18.0.10",
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        **dict(host),
    }
    variables = {"pki_renewal_user": pwd.getpwuid(os.getuid()).pw_name, **variables}
    groups = {name: {"hosts": {"m1": master}} for name in ("masters", "workers")}
    (project / "inventory/hosts.json").write_text(json.dumps({"all": {"vars": variables}, **groups}))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "ANSIBLE_COLLECTIONS_PATH": str(project / "collections"),
        "PATH": f"{project}/bin:{os.environ['PATH']}",
    }
    environment |= {"LOGNAME": "installer", "ONLY_IN_THE_SHELL": sys.executable}
    command = [
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        "-i",
        "inventory/hosts.json",
        f"quorate.kubernetes.{playbook}",
        f"--extra-vars=__pki_has_systemd={has_systemd}",
        *options,
    ]
    done = subprocess.run(
        command, cwd=project, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert PASSPHRASE not in done.stdout + done.stderr
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def run_service(unit, playbook):
    """Run the command of a unit with another playbook."""
    lines = [line.replace("%%", "%").partition("=") for line in unit.read_text().splitlines()]
    settings = {name: value for name, _sign, value in lines}
    environment = dict(
        word.split("=", 1) for name, _sign, value in lines if name == "Environment" for word in shlex.split(value)
    )
    command = [*shlex.split(settings["ExecStart"])[:-1], playbook]
    directory = settings["WorkingDirectory"].removeprefix("-")
    return subprocess.run(
        command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )


def keys_that_the_service_saves(project):
    tasks = [
        {"import_role": {"name": f"quorate.kubernetes.{role}", "tasks_from": name}}
        for role, name in (("cluster", "check"), ("pki", "archive"))
    ]
    (play := project / "archive.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    done = run_service(project / "quorate-backup.service", play)
    assert done.returncode == 0, done.stdout + done.stderr
    [archive] = (project / "inventory/snapshots").glob("*.pki.vault")
    return _archive.open_archive(archive.read_bytes(), PASSPHRASE)


def test_timer_that_is_set_up_as_its_page_says_saves_the_keys(project):
    page = (ROOT / "docs/backup.md").read_text()
    [settings] = re.findall(r"```ini\n(# ansible\.cfg\n.*?)```", page, re.DOTALL)
    path, variable = re.findall(r"```yaml\n# (\S+)\n(\w+):", page)[0]
    # The service has the real home directory of the user.
    (project / "ansible.cfg").write_text(settings.replace("~", str(project)))
    (project / ".vault-password").write_text("password of the vault\n")
    (project / path).parent.mkdir()
    secret = _vault.encrypt(PASSPHRASE.encode(), "password of the vault").decode()
    (project / path).write_text(f"{variable}: !vault |\n{textwrap.indent(secret, '  ')}")
    code, output = schedule(project, "schedule_backup")
    assert code == 0, output
    assert keys_that_the_service_saves(project) == keys.made()


def test_timer_gets_its_arguments_and_the_path_of_the_user(project):
    code, output = schedule(
        project, "schedule_backup", *ARGUMENTS, pki_backup_arguments=ARGUMENTS, cluster_remote=str(project / "store")
    )
    assert code == 0, output
    (project / "rclone.log").unlink()
    assert (keys_that_the_service_saves(project), (project / "rclone.log").exists()) == (keys.made(), True)


@pytest.mark.parametrize(
    ("playbook", "variables", "cause"),
    [
        pytest.param(
            "schedule_backup",
            {"pki_backup_arguments": ARGUMENTS[1:]},
            "does not get pki_archive_passphrase",
            id="no passphrase",
        ),
        pytest.param(
            "schedule_renewal",
            {"pki_renewal_arguments": ARGUMENTS[:1]},
            "vault secrets",
            id="no vault",
            marks=pytest.mark.long,
        ),
        pytest.param(
            "schedule_backup",
            {"pki_backup_user": "nobody-at-all"},
            "no user nobody-at-all",
            id="user",
            marks=pytest.mark.long,
        ),
        pytest.param(
            "schedule_renewal",
            {"host": {"ansible_python_interpreter": "{{ lookup('env', 'ONLY_IN_THE_SHELL') or '/no/python' }}"}},
            "cannot log in to any master",
            id="login needs the shell",
            marks=pytest.mark.long,
        ),
    ],
)
def test_timer_that_would_fail_is_not_installed(project, playbook, variables, cause):
    code, output = schedule(project, playbook, *ARGUMENTS, **variables)
    assert (code, cause in output, list(project.glob("*.service"))) == (2, True, []), output


@pytest.mark.long
@pytest.mark.parametrize(
    ("variables", "remedy"),
    [
        ({}, "Set pki_archive_passphrase"),
        ({"pki_archive_passphrase": PASSPHRASE, "etcd_snapshot_destination": ""}, "Remove the empty"),
        (
            {"pki_archive_passphrase": PASSPHRASE, "masters_api_server_flags": {"encryption-provider-config": "/a"}},
            "set pki_archive_external_keys",
        ),
    ],
    ids=["passphrase", "destination", "own encryption"],
)
def test_timer_whose_backups_would_be_incomplete_is_not_installed(project, variables, remedy):
    code, output = schedule(project, "schedule_backup", **variables)
    assert (code, remedy in output, list(project.glob("*.service"))) == (2, True, []), output


@pytest.mark.long
def test_drill_timer_has_the_arguments_of_the_backup_timer(project):
    code, output = schedule(project, "schedule_drill", *ARGUMENTS, pki_backup_arguments=ARGUMENTS)
    assert code == 0, output
    [command] = [
        line for line in (project / "quorate-drill.service").read_text().splitlines() if line.startswith("ExecStart=")
    ]
    assert shlex.split(command.replace("%%", "%"))[-3:] == [*ARGUMENTS, "quorate.kubernetes.drill"]


@pytest.mark.long
@pytest.mark.parametrize(("playbook", "name"), [("schedule_drill", "quorate-drill"), ("watch_etcd", "quorate-watch")])
def test_timer_of_another_cluster_is_not_replaced(project, playbook, name):
    timers = project / "collections/ansible_collections/quorate/kubernetes/plugins/plugin_utils/_report/_timers.py"
    timers.write_text(timers.read_text().replace("/etc/systemd/system", str(project)))
    other = (
        "ExecStart={ path=/bin/x ; argv[]=/bin/x --inventory=/srv/other/hosts.yml quorate.kubernetes.drill ; pid=0 }"
    )
    (project / f"{name}.service").write_text(other)
    (project / "bin/systemctl").write_text(f"#!/bin/sh\ncat {project}/$4\n")
    (project / "bin/systemctl").chmod(0o700)
    code, output = schedule(project, playbook, pki_timer_check=False)
    assert code == 0, output
    [own] = project.glob(f"{name}-*.service")
    assert (project / f"{name}.service").read_text() == other
    assert f"--inventory={project}/inventory/hosts.json" in own.read_text()
    assert f"use the name {own.stem} " in output


def test_control_node_without_systemd_gets_a_line_for_cron(project):
    code, output = schedule(project, "schedule_backup", has_systemd=False, pki_backup_arguments=ARGUMENTS)
    assert (code, list(project.glob("*.service"))) == (2, []), output
    line = re.search(r"@daily (cd .*? quorate\.kubernetes\.backup)", output)[1]
    tasks = [{"assert": {"that": "pki_archive_passphrase is defined"}}]
    (project / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    # cron takes the backslash away.
    command = line.replace("\\%", "%").replace("quorate.kubernetes.backup", "play.yml")
    subprocess.run(["/bin/sh", "-c", command], env={"PATH": "/usr/bin:/bin"}, stdin=subprocess.DEVNULL, check=True)
