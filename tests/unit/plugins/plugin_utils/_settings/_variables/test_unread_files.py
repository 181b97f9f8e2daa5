"""Files with variables that Ansible does not read."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _unread_files

GROUPS = {
    "all": ["w1.example.com", "db"],
    "masters": ["w1.example.com"],
    "on_site": ["w1.example.com"],
    "worker": ["db"],
}


@pytest.mark.parametrize(
    ("name", "refused"),
    [
        ("i/group_vars/all.yml", False),
        ("i/group_vars/all", False),
        ("i/group_vars/all/a.b.yaml", False),
        ("i/group_vars/all.yml.bak", False),
        ("i/group_vars/all/a.yml.example", False),
        ("i/group_vars/web.YML", False),
        ("i/host_vars/w1.example.com", False),
        ("i/host_vars/removed.yml", False),
        ("i/group_vars/worker.yml", False),
        ("i/group_vars/staging.yml", False),
        ("i/group_vars/k8s_cluster/a.yml", True),
        ("i/group_vars/etcd.yml", True),
        ("i/group_vars/on-site.yml", True),
        ("i/host_vars/w1.yml", True),
        ("i/group_vars/all.YML", True),
        ("i/group_vars/all.yml.txt", True),
        ("i/group_vars/all/a.ini", True),
        ("i/group_vars/All.yml", True),
        ("i/group_vars/master.yml", True),
        ("i/group_var/all.yml", True),
        ("i/host_vars/W1.example.com.yml", True),
        ("project/group_vars/all/a.yml", True),
    ],
)
def test_unread_file(name: str, tmp_path: Path, *, refused: bool) -> None:
    (tmp_path / name).parent.mkdir(parents=True)
    (tmp_path / name).touch()
    found = _unread_files.find_problems(
        read=[str(tmp_path / "i")],
        others=[str(tmp_path / "project")],
        groups=GROUPS,
        hosts=["w1.example.com"],
        lost=lambda _path: ["x"],
    )
    assert [problem.place for problem in found] == [str(tmp_path / name)] * refused


def test_only_our_variables_that_no_host_has_are_lost() -> None:
    content = {"cluster_name": "a", "node_zone": "b", "other": 1}
    variables = [{"cluster_name": "a", "node_zone": "c"}]
    assert _unread_files.find_lost_variables(content, declared=("cluster_name", "node_zone"), variables=variables) == [
        "node_zone"
    ]


def test_a_file_beside_a_folder_matters_only_for_groups_of_the_cluster(tmp_path: Path) -> None:
    for group in ("masters", "worker"):
        (tmp_path / "group_vars" / group).mkdir(parents=True)
        (tmp_path / "group_vars" / f"{group}.yml").touch()
    found = _unread_files.find_problems(
        read=[str(tmp_path)], others=[], groups=GROUPS, hosts=["w1.example.com"], lost=lambda _path: []
    )
    assert [problem.place for problem in found] == ["group_vars/masters.yml"]
