"""Tests of the module components with a real systemd."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _unit_arguments

from .harness import HOST_FACTS, Host, Server, components

SECRET = "correct-horse-battery-staple"


def test_install_change_and_remove_a_component(host: Host, new_server: Server) -> None:
    unit = f"/etc/systemd/system/{new_server.name}.service"
    paths = " ".join(
        [new_server.path("config"), new_server.path("data"), unit, f"{unit}.d/50-inputs.conf", new_server.record]
    )

    # Plan the change from the host facts, and in check mode. Neither changes the host.
    planned = {
        "name": "Plan",
        "quorate.kubernetes.step": {"run": "_define/_component_plan_step.py", "part": "node"},
        "vars": {"cluster_topology": {"run": ""}},
    }
    # Only an extra variable replaces the definition of the role.
    definition = json.dumps({"__workers_definition": {"components": [new_server.definition()]}})
    check = {**components(new_server.definition()), "check_mode": True, "diff": True}
    dry_run = host.play(HOST_FACTS, planned, check, options=[f"--extra-vars={definition}"])
    _observed, plan, checked = dry_run.results
    assert [plan["changed"], checked["changed"]] == [False, True]
    assert plan["actions"] == checked["actions"] == {new_server.name: "start"}
    assert plan["plan"] == checked["plan"]
    assert "+first" in dry_run.output
    assert host.ssh(f"ls -d {paths} 2>/dev/null", check=False) == ""
    assert host.unit(new_server.name, "LoadState") == ("not-found",)

    run = host.play(
        components(new_server.definition()),
        components(new_server.definition()),
        HOST_FACTS,
        components(new_server.definition()),
    )
    applied, again, _observed, with_facts = run.results
    assert [applied["changed"], applied["plan"]] == [True, checked["plan"]]
    assert [again["changed"], again["plan"], again["actions"]] == [False, [], {}]
    assert [with_facts["changed"], with_facts["plan"], with_facts["actions"]] == [False, [], {}]
    assert with_facts["executions"] == 0, "the module ran on the host, although its facts show that nothing changes"
    assert new_server.loaded_files() == ["first", "more", "hush", "old"]
    assert host.unit(new_server.name, "ActiveState", "UnitFileState", "NeedDaemonReload", "NRestarts") == (
        "active",
        "enabled",
        "no",
        "0",
    )
    assert host.ssh(
        f"stat --format '%a %U %G' {new_server.path('data')} {new_server.path('config')} {unit}"
    ).splitlines() == [
        "750 root root",
        "640 root root",
        "600 root root",
    ]

    started = new_server.invocation_id()
    changed = host.converge(new_server.definition("second"))
    assert [changed.changed, changed.last["actions"]] == [True, {new_server.name: "restart"}]
    assert new_server.loaded_files()[0] == "second"
    assert new_server.invocation_id() != started

    removed = host.converge({"name": new_server.name, "state": "absent"})
    assert removed.changed
    assert host.unit(new_server.name, "LoadState", "ActiveState") == ("not-found", "inactive")
    assert host.ssh(f"ls -d {paths} 2>/dev/null", check=False) == new_server.path("data"), (
        "directories may contain data, so they are not removed"
    )

    # Remove and install the component in one run, with host facts from before the removal.
    absent = components({"name": new_server.name, "state": "absent"})
    reinstalled = host.play(
        components(new_server.definition()), HOST_FACTS, absent, components(new_server.definition())
    )
    assert reinstalled.results[-1]["actions"] == {new_server.name: "start"}
    assert host.unit(new_server.name, "LoadState", "ActiveState") == ("loaded", "active")


def test_state_stopped(host: Host, server: Server) -> None:
    stopped = host.converge(server.definition("second", state="stopped"))
    assert stopped.last["actions"] == {server.name: "stop"}
    assert host.unit(server.name, "ActiveState", "UnitFileState") == ("inactive", "disabled")
    assert host.ssh(f"cat {server.path('config')}") == "second"
    assert host.apply(server.definition("second")).last["actions"] == {server.name: "start"}
    assert server.loaded_files()[0] == "second"


def test_running_component_is_not_restarted_without_allow_restart(host: Host, server: Server) -> None:
    """Without host facts, only the module on the host detects that the component is running."""
    started = server.invocation_id()
    task = components(server.definition("second"), allow_restart=False)
    refused = host.play(task)
    assert refused.code != 0
    assert f"{server.name}.service is ready by now" in refused.last["msg"]
    assert server.invocation_id() == started
    assert host.ssh(f"cat {server.path('config')}") == "first"
    host.ssh(f"systemctl stop {server.name}")
    assert host.play(task).code == 0
    assert server.loaded_files()[0] == "second"


def test_readiness_of_installed_components(host: Host, server: Server) -> None:
    def check(**arguments: Any) -> dict[str, Any]:
        return {"name": "Check the components", "quorate.kubernetes.components_info": arguments}

    assert host.play(check(stopped=5)).last["components"][server.name] == ""
    host.ssh(f"systemctl stop {server.name}")
    failed = host.play(check(required=True, wait=1))
    assert failed.code != 0
    assert f"{server.name}: the state of its unit is inactive" in failed.last["msg"]


def test_process_that_ignores_sigterm_is_killed(host: Host) -> None:
    """systemd itself would never kill it."""
    stubborn = "[Service]\nExecStart=/bin/sh -c 'trap \"\" TERM; while :; do sleep 1; done'\nTimeoutStopSec=infinity\n[Install]\nWantedBy=multi-user.target\n"
    host.apply({"name": "stubborn", "unit": stubborn})
    assert host.unit("stubborn", "ActiveState") == ("active",)
    host.apply({"name": "stubborn", "state": "absent", "stop_timeout": 1})
    assert host.unit("stubborn", "ActiveState") != ("deactivating",)
    assert host.ssh("pgrep -f '[t]rap .* TERM' || echo none") == "none"


def test_file_that_needs_no_restart(host: Host, server: Server) -> None:
    started = server.invocation_id()
    changed = host.converge(server.definition(dynamic="two"))
    assert changed.plan == [f"write {server.path('dynamic')} (content)"]
    assert changed.last["actions"] == {server.name: "update"}
    assert host.ssh(f"cat {server.path('dynamic')}") == "two"
    assert server.invocation_id() == started


def test_file_that_needs_a_reload(host: Host, server: Server) -> None:
    """The unit is reloaded instead of restarted. If the reload fails, the file is rolled back."""

    def definition(dynamic: str) -> dict[str, Any]:
        reload = f"ExecReload=/bin/sh -c 'grep -q fine {server.path('dynamic')} && cp {server.path('dynamic')} {server.path('reloaded')}'\n"
        changed = server.definition(dynamic=dynamic)
        changed["unit"] = changed["unit"].replace("[Install]", f"{reload}\n[Install]")
        changed["files"][-1] = {**changed["files"][-1], "restart": True, "reload": True}
        return changed

    host.converge(definition("fine"))
    started = server.invocation_id()
    changed = host.converge(definition("fine too"))
    assert changed.plan == [
        f"write {server.path('dynamic')} (content)",
        f"reload {server.name}.service (changed: {server.path('dynamic')})",
    ]
    assert changed.last["actions"] == {server.name: "reload"}
    assert host.ssh(f"cat {server.path('reloaded')}") == "fine too"
    failed, again = host.play(
        {**components(definition("wrong")), "ignore_errors": True}, components(definition("fine too"))
    ).results
    assert failed["failure"]["rolled_back"] is True
    assert [again["changed"], again["plan"]] == [False, []]
    assert host.ssh(f"cat {server.path('dynamic')} {server.path('reloaded')}").split() == ["fine", "too"] * 2
    assert server.invocation_id() == started


def test_changed_watched_file_restarts_the_component(host: Host, server: Server) -> None:
    """The watched path is a symbolic link, and its target changes."""
    assert server.loaded_files()[3] == "old"
    host.write(server.path("real/bundle"), "new\n")
    reason = f"changed: {server.definition()['watch'][0]}"
    assert host.converge(server.definition()).plan[-1] == f"restart {server.name}.service ({reason})"
    assert f"Restarting {server.name}.service ({reason})" in host.ssh(
        f"journalctl --sync && journalctl --unit {server.name}"
    )
    assert server.loaded_files()[3] == "new"


def test_modified_file_is_restored_without_a_restart(host: Host, server: Server) -> None:
    started = server.invocation_id()
    host.write(server.path("config"), "altered\n")
    assert host.converge(server.definition()).plan == [f"write {server.path('config')} (content)"]
    assert host.ssh(f"cat {server.path('config')}") == "first"
    assert server.invocation_id() == started


def test_process_that_was_started_with_a_modified_file_is_restarted(host: Host, server: Server) -> None:
    host.write(server.path("config"), "altered\n")
    host.restart(server.name)
    assert host.converge(server.definition()).plan == [
        f"write {server.path('config')} (content)",
        f"restart {server.name}.service (it was started with an altered {server.path('config')})",
    ]
    assert server.loaded_files()[0] == "first"


@pytest.mark.parametrize(
    "written", [pytest.param(1, id="after the first file"), pytest.param(None, id="before the restart")]
)
def test_run_after_an_interrupted_one_restarts_the_component(host: Host, server: Server, written: int | None) -> None:
    """The interrupted run has written some or all files, but not restarted the process."""
    component = _model.parse(server.definition("second"))
    inputs = _model.build_inputs_file(component, "digest of the interrupted run")
    for file in [*component.list_written_files(), inputs][:written]:
        host.write(file.path, file.content)
    assert (
        host.converge(server.definition("second"))
        .plan[-1]
        .startswith(f"restart {server.name}.service (changed: {server.path('config')}")
    )
    assert server.loaded_files()[0] == "second"


def test_run_after_an_interrupted_repair_restarts_the_component(host: Host, server: Server) -> None:
    """The files and the recorded digest are correct, but the process has read the modified file."""
    host.write(server.path("config"), "altered\n")
    host.restart(server.name)
    # Do what the module does first: write the record, then the file.
    record = {**json.loads(host.ssh(f"cat {server.record}")), "replaced": server.invocation_id()}
    host.write(server.record, json.dumps(record))
    host.write(server.path("config"), "first\n")
    finished, again = host.play(HOST_FACTS, components(server.definition()), components(server.definition())).results[
        1:
    ]
    assert finished["plan"] == [
        f"restart {server.name}.service (an earlier run was interrupted before it restarted it)"
    ]
    assert again["plan"] == []
    assert server.loaded_files()[0] == "first"


def test_invalid_configuration_is_rolled_back(host: Host, server: Server) -> None:
    """The rollback restores the content and mode of files, and the removed file."""
    broken = server.definition("broken", extra=None)
    broken["files"][0]["mode"] = "0666"

    failed, again = host.play({**components(broken), "ignore_errors": True}, components(server.definition())).results
    assert failed["failed"] is True
    assert failed["failure"]["rolled_back"] is True
    assert failed["failure"]["component"] == server.name
    assert "The configuration makes no sense" in failed["failure"]["journal"]
    assert "The configuration makes no sense" in failed["msg"]
    assert "was rolled back, and it runs again" in failed["msg"]
    assert [again["changed"], again["plan"]] == [False, []]
    assert server.loaded_files() == ["first", "more", "hush", "old"]
    assert host.ssh(f"stat --format %a {server.path('config')} {server.path('extra')}").split() == ["640", "600"]


def test_crash_loop_is_rolled_back(host: Host, server: Server) -> None:
    """The module does not wait for the timeout, although systemd restarts the process forever."""
    unit = server.definition()["unit"].replace(
        "[Service]\n", "StartLimitIntervalSec=0\n[Service]\nRestart=always\nRestartSec=100ms\n"
    )
    ready = {**server.definition()["ready"], "timeout": 300}
    valid, broken = (server.definition(config, unit=unit, ready=ready) for config in ("first", "broken"))
    failed, again = host.play(
        components(valid), {**components(broken), "ignore_errors": True}, components(valid)
    ).results[1:]
    assert failed["failed"] is True
    assert failed["failure"]["rolled_back"] is True
    assert "it exited " in failed["failure"]["cause"]
    assert [again["changed"], again["plan"]] == [False, []]
    assert server.loaded_files()[0] == "first"


def test_invalid_unit_is_rolled_back(host: Host, server: Server) -> None:
    """The process is not restarted."""
    started = server.invocation_id()
    refused = server.definition(
        unit="[Service]\nExecStart=not-absolute/path --flag\n[Install]\nWantedBy=multi-user.target\n"
    )
    failed, again = host.play({**components(refused), "ignore_errors": True}, components(server.definition())).results
    assert failed["failed"] is True
    assert failed["failure"]["rolled_back"] is True
    assert server.name in failed["msg"]
    assert [again["changed"], again["plan"]] == [False, []]
    assert server.invocation_id() == started


def test_failed_first_start_is_not_rolled_back(host: Host, new_server: Server) -> None:
    run = host.play(
        {**components(new_server.definition("broken")), "ignore_errors": True}, components(new_server.definition())
    )
    failed, fixed = run.results
    assert failed["failed"] is True
    assert failed["failure"]["rolled_back"] is False
    assert "The configuration makes no sense" in failed["msg"]
    assert [fixed["changed"], fixed["actions"]] == [True, {new_server.name: "start"}]
    assert new_server.loaded_files()[0] == "first"


def test_no_secret_in_the_output(host: Host, new_server: Server) -> None:
    """The module hides the secret even if the failed program prints it."""
    run = host.play(
        {**components(new_server.definition(secret=SECRET)), "check_mode": True},
        components(new_server.definition(secret=SECRET)),
        HOST_FACTS,
        components(new_server.definition(secret=SECRET)),
        components(new_server.definition(secret=f"{SECRET}-2")),
        {**components(new_server.definition(secret=f"{SECRET}-broken")), "ignore_errors": True},
        options=["-vvv", "--diff"],
    )
    assert [result["changed"] for result in run.results] == [True, True, False, False, True, True]
    assert "The configuration makes no sense" in run.last["msg"]
    assert new_server.loaded_files()[2] == f"{SECRET}-2", "the component does not use the secret"
    assert host.ssh(f"stat --format %a {new_server.path('secret')}") == "600"
    assert new_server.path("secret") in run.output
    assert SECRET not in run.output
    assert SECRET not in json.dumps(run.results)


def test_mode_and_owner_are_restored_without_a_restart(host: Host, server: Server) -> None:
    started = server.invocation_id()
    paths = f"{server.path('config')} {server.path('data')}"
    host.ssh(f"chmod 777 {paths} && chown nobody:nogroup {server.path('config')}")
    assert host.converge(server.definition()).changed
    assert host.ssh(f"stat --format '%a %U %G' {paths}").splitlines() == ["640 root root", "750 root root"]
    assert server.invocation_id() == started


def test_file_that_is_no_longer_defined_is_removed(host: Host, server: Server) -> None:
    assert (
        f"remove {server.path('extra')} (no longer part of {server.name})"
        in host.converge(server.definition(extra=None)).plan
    )
    assert host.ssh(f"ls {server.path('')}").split() == ["bundle", "config", "data", "dynamic", "real", "secret"]
    assert server.loaded_files() == ["first", "hush", "old"]


def test_file_of_an_interrupted_run_is_removed(host: Host, server: Server) -> None:
    """The run has updated the unit but not removed the file, which is still in the record."""
    component = _model.parse(server.definition(extra=None))
    record = json.loads(host.ssh(f"cat {server.record}"))
    assert server.path("extra") in record["files"]
    host.write(component.unit_path, component.unit)
    host.converge(server.definition(extra=None))
    assert server.path("extra") not in json.loads(host.ssh(f"cat {server.record}"))["files"]
    assert host.ssh(f"ls {server.path('extra')} 2>/dev/null", check=False) == ""


def test_files_of_a_system_user(host: Host, server: Server) -> None:
    definition = server.definition(
        user=server.name, directories=[{"path": server.path("data"), "mode": "0700", "owner": server.name}]
    )
    definition["unit"] = definition["unit"].replace("[Service]", f"[Service]\nUser={server.name}")
    for file in definition["files"]:
        file.update(mode="0600", owner=server.name)
    assert host.converge(definition).changed
    assert server.loaded_files()[0] == "first"
    assert host.ssh(f"stat --format '%a %U %G' {server.path('config')}") == f"600 {server.name} {server.name}"
    assert host.ssh(f"getent passwd {server.name}").rpartition(":")[2] == "/usr/sbin/nologin"


def test_systemd_passes_flags_unchanged(host: Host, server: Server) -> None:
    """The process receives the flags as they were before unit_arguments quoted them."""
    flags = {
        "a": 'it\'s "quoted" \\ and $HOME ${HOME} %n %% ; #',
        "b": ["x", "y z"],
        "c": {"Gate": True},
        "d": "\\x41\\n",
        "e": "100%",
        "f": "ä",
        "g": "'",
    }
    definition = server.definition()
    command = next(line for line in definition["unit"].splitlines() if line.startswith("ExecStart="))
    definition["unit"] = definition["unit"].replace(
        command, f"{command} \\\n{_unit_arguments.format_unit_arguments(flags)}"
    )
    host.apply(definition)
    (pid,) = host.unit(server.name, "MainPID")
    words = host.ssh(f"cat /proc/{pid}/cmdline").split("\0")
    assert [word for word in words if word.startswith("--")] == [
        '--a=it\'s "quoted" \\ and $HOME ${HOME} %n %% ; #',
        "--b=x,y z",
        "--c=Gate=true",
        "--d=\\x41\\n",
        "--e=100%",
        "--f=ä",
        "--g='",
    ]


def test_unit_of_the_operating_system(host: Host) -> None:
    """systemd-sysctl is a oneshot unit, so it can run again at any time. It cannot be disabled."""
    path = "/etc/sysctl.d/91-it.conf"

    def definition(value: int) -> dict[str, Any]:
        return {"name": "systemd-sysctl", "files": [{"path": path, "content": f"net.ipv4.ip_default_ttl = {value}\n"}]}

    def value() -> str:
        return host.ssh("cat /proc/sys/net/ipv4/ip_default_ttl")

    first = host.converge(definition(70))
    assert [first.changed, first.last["actions"], value()] == [True, {"systemd-sysctl": "start"}, "70"]
    absent = {"name": "systemd-sysctl", "state": "absent"}
    run = host.play(*(components(component) for component in (definition(71), definition(71), absent, absent)))
    assert [result["changed"] for result in run.results] == [True, False, True, False]
    assert [run.results[0]["actions"], value()] == [{"systemd-sysctl": "start"}, "71"]
    unit = "/lib/systemd/system/systemd-sysctl.service"
    assert host.ssh(f"ls {unit} {path} 2>/dev/null", check=False) == unit, (
        "the unit of the operating system was removed, or the file was not"
    )
