"""Which timers of the control node work for this cluster."""

from __future__ import annotations

import functools

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _units
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _timers
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._timers import Timers

HOSTS = "/srv/prod/inventory/hosts.yml"


def command(arguments):
    return f"ExecStart={{ path=/bin/ansible-playbook ; argv[]=/bin/ansible-playbook {arguments} ; ignore_errors=no }}"


@pytest.mark.parametrize(
    ("option", "sources", "is_found"),
    [
        (f"--inventory={HOSTS}", [HOSTS], True),
        (f"--inventory={HOSTS}", ["/srv/prod/inventory"], True),
        ("-i /srv/prod/inventory/", [HOSTS], True),
        ("--inventory=/srv/my cluster/hosts.yml", ["/srv/my cluster/hosts.yml"], True),
        ("--inventory=/srv/test/inventory/hosts.yml", [HOSTS], False),
        ("--inventory=/srv/prod/inventory/other.yml", [HOSTS], False),
        ("--inventory=/srv/prod/inventory-2/hosts.yml", ["/srv/prod/inventory"], False),
        ("--inventory=/srv/common.yml --inventory=/srv/test/hosts.yml", ["/srv/common.yml", HOSTS], False),
        (f"--inventory={HOSTS}", [], False),
    ],
)
def test_timer_counts_only_for_its_inventory(option, sources, is_found):
    commands = {
        "drill": command(f"{option} quorate.kubernetes.drill"),
        "save": command(f"{option} quorate.kubernetes.backup"),
    }
    assert _timers.select_timers(commands, sources) == Timers(backup="save" if is_found else "")


@pytest.fixture
def enabled_timers(tmp_path, monkeypatch):
    for name in ("apt", "renew", "save"):
        (tmp_path / f"{name}.timer").touch()
    monkeypatch.setattr(_units, "read_timer_commands", functools.partial(_units.read_timer_commands, str(tmp_path)))


@pytest.mark.usefixtures("enabled_timers")
def test_stopped_timer_does_not_count(monkeypatch):
    properties = {
        "apt.timer": "ActiveState=active",
        "renew.timer": "ActiveState=active",
        "save.timer": "ActiveState=inactive",
        "apt.service": "Id=apt.service",
        "renew.service": command(f"--inventory={HOSTS} quorate.kubernetes.renew_certificates") + "\nId=renew.service",
        "save.service": command(f"--inventory={HOSTS} quorate.kubernetes.backup") + "\nId=save.service",
    }

    def show(arguments):
        return _host.CommandResult(0, "\n\n".join(properties[unit] for unit in arguments[4:]) + "\n", "")

    monkeypatch.setattr(_host, "run", show)
    assert _timers.find_timers([HOSTS]) == Timers(renewal="renew")


@pytest.mark.usefixtures("enabled_timers")
def test_control_node_without_systemd_has_no_timers(monkeypatch):
    def fail(_arguments):
        raise _host.HostError("System has not been booted with systemd as init system")

    monkeypatch.setattr(_host, "run", fail)
    assert _timers.find_timers([HOSTS]) == Timers()
