"""Errors of SSH, sudo and Python become a cause and a remedy.

fixtures/first_contact.json has what ansible-core 2.18 and 2.22 returned for a module and for a shell, with OpenSSH 9.2
and sudo 1.9.13. tests/integration/components/test_first_contact.py runs the commands of the remedies.
"""

from __future__ import annotations

import json
import shlex
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest
from ansible import constants, errors

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import (
    _contact,
    _contact_causes,
    _host_action,
    _ssh_login,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._contact_causes import ContactFailure

RECORDED = json.loads((Path(__file__).parent / "fixtures/first_contact.json").read_text(encoding="utf-8"))
EXPECTED = {
    "changed_host_key": "has changed",
    "cloud_image": "Set ansible_user: debian",
    "expired_password": "has expired",
    "limited_sudo": "sudo -l",
    "missing_key": "does not exist",
    "missing_python": "install --yes python3",
    "missing_sudo": "sudo is not installed",
    "missing_sudo_password": "Add --ask-become-pass",
    "no_route": "(No route to host)",
    "not_in_sudoers": "sudo -l",
    "open_key": "Make the file private",
    # ssh says the same for both. Only the files of the control node tell them apart.
    "passphrase": "refused the SSH login",
    "wrong_user": "refused the SSH login as anna",
    "python36": "Python is too old",
    "python38": "Python is too old",
    "refused": "(Connection refused)",
    "requiretty": "Remove requiretty",
    "sudo_timeout": "--timeout",
    "timeout": "(Connection timed out)",
    "too_many_keys": "IdentitiesOnly=yes",
    "unknown_host_key": "ssh -o StrictHostKeyChecking=ask anna@192.0.2.11 true",
    "unknown_host_key_strict": "is not known",
    "unknown_name": "Set ansible_host",
    "wrong_sudo_password": "refused the password",
}
MAY_BE_DOWN = {"no_route", "refused", "sudo_timeout", "timeout", "unknown_name"}
REFUSED = RECORDED["refused"]["2.18 shell"]


@pytest.fixture(autouse=True)
def _own_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    # Without the programs of OpenSSH, the keys of whoever runs the tests do not matter.
    monkeypatch.setenv("PATH", str(tmp_path))


def make_connection(*, knows_sudo_rs: bool = True, **options: Any) -> Any:
    options = {"host": "192.0.2.11", "remote_user": "anna", **options}
    become = SimpleNamespace(name="sudo", prompt="password:", check_password_prompt=lambda _output: knows_sudo_rs)
    return SimpleNamespace(transport="ssh", become=become, get_option=options.get, set_option=options.__setitem__)


def replay(recorded: dict[str, Any]) -> dict[str, Any]:
    if "exception" in recorded:
        raise getattr(errors, recorded["exception"])(recorded["text"])
    return recorded


def contact(recorded: dict[str, Any], *, second: dict[str, Any] | None = None, **options: Any) -> dict[str, Any]:
    """Return the result of a contact with m1, or its exception in the form of the fixtures."""
    action = mock.Mock(_connection=make_connection(**options))
    action._task.delegate_to = "m1"
    action._low_level_execute_command = lambda *_arguments, **_options: replay(second or {})
    try:
        return _host_action.run_on_connection(action, lambda: replay(recorded), variables={})
    except errors.AnsibleError as error:
        return {"exception": type(error).__name__, "text": str(error)}


@pytest.mark.parametrize(("case", "source"), [(case, source) for case in EXPECTED for source in RECORDED[case]])
def test_real_error_becomes_cause_and_remedy(case: str, source: str) -> None:
    recorded = RECORDED[case][source]
    result = contact(recorded)
    problem = _contact.read_failures()["m1"]
    assert EXPECTED[case] in str(problem)
    assert problem.is_host_up is (case not in MAY_BE_DOWN)
    assert _contact.shorten(str(problem)) == problem.cause
    if "exception" in recorded:
        # The type decides between the exit codes 2 and 4.
        assert result == {"exception": recorded["exception"], "text": str(problem)}
    else:
        assert result == {"failed": True, "msg": str(problem)}


@pytest.mark.parametrize("lost", RECORDED["lost_error"].values())
def test_error_that_ansible_has_dropped_is_found_by_a_second_login(lost: dict[str, Any]) -> None:
    assert "Connection refused" in contact(lost, second=REFUSED)["text"]
    assert contact(lost, second={"rc": 0, "stdout": "", "stderr": ""}) == lost


@pytest.mark.parametrize(
    "recorded",
    [
        pytest.param({"changed": False}, id="success"),
        pytest.param({"failed": True, "msg": "etcd: Permission denied (publickey)"}, id="error of a module"),
        pytest.param({"changed": True, "rc": 127, "stderr": "sh: sudo: not found"}, id="output of a command"),
        pytest.param(
            {"failed": True, "rc": 1, "module_stderr": "PermissionError: Permission denied: '/a'"}, id="crash"
        ),
        pytest.param({"failed": True, "rc": 137, "module_stderr": ""}, id="killed module"),
        pytest.param({"exception": "AnsibleConnectionFailure", "text": "Shared connection closed"}, id="reboot"),
    ],
)
def test_other_results_stay_and_end_the_former_problem(recorded: dict[str, Any]) -> None:
    contact(REFUSED)
    assert contact(recorded) == recorded
    assert _contact.add_report("Refused.") == "Refused."


@pytest.mark.parametrize("knows_sudo_rs", [False, True])
def test_remedy_for_sudo_rs_is_given_only_where_it_can_help(knows_sudo_rs: bool) -> None:
    result = contact(RECORDED["sudo_timeout"]["2.18 module"], knows_sudo_rs=knows_sudo_rs)
    assert ("sudo.ws" in result["text"]) is not knows_sudo_rs


@pytest.mark.parametrize(
    ("options", "arguments"),
    [
        pytest.param({"remote_user": None}, ["192.0.2.11"], id="no user"),
        pytest.param(
            {"port": 2222, "private_key_file": "/my keys/a"},
            ["-p", "2222", "-i", "/my keys/a", "anna@192.0.2.11"],
            id="port and key",
        ),
        pytest.param({"host": "a;$(b) 'c"}, ["anna@a;$(b) 'c"], id="characters of the shell"),
        pytest.param({"host": "-oA=b", "remote_user": ""}, ["--", "-oA=b"], id="name like an option"),
        pytest.param(
            {"ssh_args": "-C -o ControlPersist=60s -o StrictHostKeyChecking=no", "ssh_common_args": "-oProxyJump=b"},
            ["-o", "ProxyJump=b", "anna@192.0.2.11"],
            id="only the options that choose the way",
        ),
        pytest.param(
            {"ssh_common_args": "-o 'ProxyCommand tunnel --token secret'"},
            ["-o", "ProxyCommand=...", "anna@192.0.2.11"],
            id="proxy command",
        ),
    ],
)
def test_command_logs_in_like_ansible(options: dict[str, Any], arguments: list[str]) -> None:
    command = _ssh_login.read_login(make_connection(**options)).format_command()
    assert shlex.split(command) == ["ssh", *arguments, "true"]


def test_refusal_ends_with_one_report_of_limited_length() -> None:
    for number in range(300):
        _contact.remember(f"../w{number}", ContactFailure(f"cause {number % 10}", "Do this", f"ssh w{number}"))
    message = _contact.add_report(_contact.add_report("Refused."))
    assert message.splitlines()[:2] == ["Refused.", _contact.HEADING]
    assert message.count(_contact.HEADING) == 1
    assert "      ssh w0" in message.splitlines()
    assert len(message.splitlines()) < 40


def test_old_python_names_the_version_that_ansible_needs():
    error = "Ansible requires Python 3.10 or newer on the target. Current version: 3.9.21"
    failure = _contact_causes.explain(error, read_login=lambda: _ssh_login.Login("m1"))
    assert "Python 3.10 or later" in failure.remedy
