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
        (f"--inventory={HOSTS}", [HOSTS, "/srv/common.yml"], True),
        (f"--inventory={HOSTS} --inventory=/srv/common.yml --extra-vars=a=b", [HOSTS], True),
        ("--inventory=/srv/a - b/hosts.yml", ["/srv/a - b/hosts.yml"], True),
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


class ControlNode:
    """The installed services, which systemd shows without the quotes of their arguments."""

    def __init__(self, directory):
        self.directory = directory

    def show(self, arguments):
        line = (self.directory / arguments[-1]).read_text().removeprefix("ExecStart=")
        return _host.CommandResult(0, command(line.replace('"', "")), "")

    def install(self, inventory, *, program=""):
        service = "ExecStart=" + (
            program or f'"playbook" "--inventory={inventory}/hosts.yml" "quorate.kubernetes.heal"'
        )
        name = _timers.choose_name("watch", service=service, sources=[f"{inventory}/hosts.yml"], directory=inventory)
        (self.directory / f"{name}.service").write_text(service)
        return name


@pytest.fixture
def node(tmp_path, monkeypatch):
    found = ControlNode(tmp_path)
    monkeypatch.setattr(_timers, "UNIT_DIRECTORY", str(tmp_path))
    monkeypatch.setattr(_host, "run", found.show)
    return found


def test_each_cluster_gets_a_name_and_finds_it_again(node):
    inventories = ["/srv/prod/inventory", "/srv/test/inventory", "/home/test/inventory", "/srv/größe 2"]
    names = [node.install(inventory) for inventory in inventories]
    assert names[:2] == ["watch", "watch-test-018e20"]
    assert len(set(names)) == len(names)
    assert names[3].startswith("watch-gr-e-2-")
    assert [node.install(inventory) for inventory in reversed(inventories)] == names[::-1]


def test_second_cluster_keeps_its_name_after_the_first_is_removed(node):
    node.install("/srv/prod")
    second = node.install("/srv/test")
    (node.directory / "watch.service").unlink()
    assert node.install("/srv/test") == second


def test_link_to_the_directory_is_the_same_cluster_but_a_link_to_the_file_is_not(node, tmp_path):
    for name in ("prod", "test"):
        (tmp_path / name).mkdir()
    (tmp_path / "prod/hosts.yml").touch()
    (tmp_path / "test/hosts.yml").symlink_to(tmp_path / "prod/hosts.yml")
    (tmp_path / "link").symlink_to(tmp_path / "prod")
    assert node.install(f"{tmp_path}/link") == node.install(f"{tmp_path}/prod") != node.install(f"{tmp_path}/test")


def test_timer_from_a_template_without_the_inventory_is_kept(node):
    assert node.install("/srv/prod", program="/srv/watch.sh") == "watch"
    assert node.install("/srv/test") != "watch"
    assert node.install("/srv/prod", program="/srv/watch.sh --quiet") == "watch"


@pytest.mark.parametrize(
    ("days", "ends_with_ca", "is_advised"), [(300, False, True), (300, True, False), (3600, False, False)]
)
def test_renewal_is_advised_only_where_it_helps(days, ends_with_ca, is_advised):
    text = _timers.describe_renewal(None, remedy="schedule it", seconds_left=days * 86400, ends_with_ca=ends_with_ca)
    assert ("schedule it" in text) == is_advised
