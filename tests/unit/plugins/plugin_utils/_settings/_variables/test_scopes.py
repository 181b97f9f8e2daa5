# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _scopes

GROUPS = {"masters": ["m1", "m2"], "workers": ["w1"], "etcd": ["e1"]}
HOSTS = ("m1", "m2", "w1", "e1")


@pytest.mark.parametrize(
    ("name", "values", "words"),
    [
        ("addons_extra", {"w1": "hush"}, "w1: {} has no effect"),
        ("addons_extra", {"all": "a", "w1": "hush"}, "w1: {} has no effect"),
        ("addons_extra", {"all": "a", "m1": "b", "m2": "b"}, ""),
        ("addons_headlamp", {"w1": "default"}, ""),
        ("addons_headlamp", {"m2": "hush"}, "differs between the masters"),
        ("masters_api_server_flags", {"m1": "a", "m2": "b"}, ""),
        ("masters_api_server_flags", {"w1": "a"}, "w1: {} has no effect"),
        ("etcd_flags", {"m1": "a", "m2": "a"}, "m1, m2: {} has no effect"),
        ("workers_kubelet_config", {"m1": "a"}, ""),
        ("workers_kubelet_config", {"e1": "a"}, "e1: {} has no effect"),
        ("pki_backup_schedule", {"all": "a"}, ""),
        ("pki_backup_schedule", {"m1": "a"}, "the control node"),
        ("pki_admin_name", {"w1": "a"}, "differs between the nodes"),
        ("node_sysctls", {"e1": "a"}, ""),
    ],
)
def test_variable_in_the_wrong_group(name, values, words):
    common = {name: values["all"]} if "all" in values else {}
    written = {host: {name: values[host]} if host in values else common for host in HOSTS}
    inventory = Inventory(GROUPS, written, {}, {}, host_defaults={name: "default"})
    found = list(_scopes.find_ignored(inventory, written=written, common=common))
    assert [words.format(name) in f"{', '.join(one.hosts)}: {one.what}" for one in found] == [True] * bool(words)
    assert "hush" not in str(found)


def test_expression_of_a_parent_group_may_give_each_host_another_value():
    written = dict.fromkeys(HOSTS, {"etcd_data_directory": "/srv/{{ inventory_hostname }}"})  # noqa: RUF024 - a group shares it
    inventory = Inventory(GROUPS, {host: {"etcd_data_directory": f"/srv/{host}"} for host in HOSTS}, {}, {})
    assert list(_scopes.find_ignored(inventory, written=written, common={})) == []
