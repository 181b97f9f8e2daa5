"""The drop-in that protects each component. The scenarios outage and pressure show its effect."""

import shlex

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _unit_file
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _unit_protection


def read_directives(name, *, unit="", directories=()):
    drop_in = _unit_protection.build_drop_in(name, unit=unit, data_directories=directories)
    return dict(_unit_file.parse_directives(drop_in["content"]))


def test_priority_in_the_template_of_a_user_stays():
    directives = read_directives("etcd", unit="[Service]\nCPUWeight=5000\n")
    assert read_directives("etcd").keys() - directives.keys() == {"CPUWeight"}


def test_directory_stays_one_path():
    directories = ["/data/two words", '/data/"50%"/$HOME']
    command = read_directives("etcd", directories=directories)["ExecStartPre"]
    paths = shlex.split(command)[-2].removeprefix("--property=RequiresMountsFor=")
    assert shlex.split(paths) == ["/data/two words", '/data/"50%%"/$$HOME']
