"""The copy of an inventory with other members, which scenarios use to add and remove hosts."""

from __future__ import annotations

import yaml

from tests.cluster.inventory import inventory_with_groups


def test_variables_of_groups_and_hosts_are_kept(tmp_path):
    m1, m2 = {"ansible_host": "192.0.2.1"}, {"ansible_host": "192.0.2.2"}
    everyone = {"vars": {"ansible_user": "root"}}
    original = tmp_path / "original"
    original.mkdir()
    groups = {"all": everyone, "masters": {"hosts": {"m1": m1, "m2": m2}}, "workers": {"hosts": {"m2": None}}}
    (original / "hosts.yml").write_text(yaml.safe_dump(groups))

    copy = inventory_with_groups(original, tmp_path / "copy", {"masters": ["m1"], "etcd": ["m1"]})

    assert yaml.safe_load((copy / "hosts.yml").read_text()) == {
        "all": everyone,
        "etcd": {"hosts": {"m1": m1}},
        "masters": {"hosts": {"m1": m1}},
        "workers": {"hosts": {"m2": m2}},
    }
