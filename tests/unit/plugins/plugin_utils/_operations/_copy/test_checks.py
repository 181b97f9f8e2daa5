"""What the inventory of a copy must not name."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._copy import _checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _owner
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory

FOOTPRINT = _owner.Footprint(("198.51.100.11", "198.51.100.10", "api.example.com", "fd00::11"), "bucket/production")
ORIGINAL = _owner.DirectoryOwner("production", "", {}, FOOTPRINT)
FLAGS = "masters_api_server_flags"


def find(tmp_path, *, owners=(ORIGINAL,), **settings):
    (tmp_path / "production").mkdir()
    (tmp_path / "production" / _owner.FILE).write_bytes(_owner.render(owners))
    cluster = inventory(**{"restore_copy_of": "../production", **settings})
    return [problem.what for problem in _checks.find_problems(cluster, directory=str(tmp_path / "staging"))]


@pytest.mark.parametrize(
    "settings",
    [
        {},
        {"cluster_remote": "bucket/production-copy"},
        {"cluster_api_virtual_address": "198.51.100.12", "addons_load_balancer_addresses": ["198.51.100.240/28"]},
        {"cluster_network": "none", "restore_copy_starts": ["kube-system/cilium", "calico-system/"]},
        {FLAGS: {"disable-admission-plugins": ["LimitRanger"]}, "etcd_snapshot_destination": ""},
    ],
    ids=str,
)
def test_inventory_of_its_own_is_accepted(tmp_path, settings):
    assert find(tmp_path, **settings) == []


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"hosts": {"m1": {"node_address": "198.51.100.11"}}}, "the host m1"),
        ({"hosts": {"m1": {"node_address_ipv6": "fd00:0::11"}}}, "the host m1"),
        ({"cluster_api_virtual_address": "198.51.100.10"}, "cluster_api_virtual_address"),
        ({"cluster_api_endpoint": "API.example.com:6443"}, "cluster_api_endpoint"),
        ({"addons_load_balancer_addresses": ["198.51.100.1-198.51.100.10"]}, "addons_load_balancer_addresses"),
        ({"cluster_remote": "bucket/production/"}, "cluster_remote"),
        ({"cluster_remote": "bucket/production/staging"}, "cluster_remote"),
        ({"cluster_remote": "bucket"}, "cluster_remote"),
        ({"cluster_remote_take_over": True}, "take over"),
        ({"cluster_name": "production"}, "the name of the original"),
        ({"cluster_cloud_provider": "external"}, "cloud controller manager"),
        ({"cluster_network": "none"}, "your CNI"),
        ({"restore_copy_keeps": ["agent"]}, "restore_copy_keeps"),
        ({"restore_copy_keeps": ["daemonsets/*/agent"]}, "restore_copy_keeps"),
        ({"restore_copy_starts": [""]}, "restore_copy_starts"),
        ({"restore_from": "members"}, "from a snapshot"),
        ({"restore_copy_of": "../absent"}, "does not exist"),
        ({"restore_copy_of": "/"}, "lacks"),
        ({FLAGS: {"service-account-key-file": "/etc/key"}}, "service-account-key-file"),
        ({FLAGS: {"encryption-provider-config": "/etc/kms"}}, "encryption-provider-config"),
        ({FLAGS: {"disable-admission-plugins": ["ValidatingAdmissionPolicy"]}}, "disable-admission-plugins"),
        ({"owners": [_owner.DirectoryOwner("production", "", {})]}, "lacks"),
        ({"owners": [ORIGINAL, ORIGINAL]}, "several clusters"),
    ],
    ids=str,
)
def test_what_belongs_to_the_original_is_refused(tmp_path, settings, words):
    problems = find(tmp_path, **settings)
    assert problems
    assert all(words in problem for problem in problems)


@pytest.mark.parametrize("name", [*_checks.BACKUP_DIRECTORIES, "cluster_remote"])
def test_backup_directory_of_the_original_is_refused_also_behind_a_link(tmp_path, name):
    (tmp_path / "link").symlink_to("production")
    [problem] = find(tmp_path, **{name: str(tmp_path / "link")})
    assert name in problem
