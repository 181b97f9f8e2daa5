"""Inventory files that Ansible has skipped or read in part."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _unread_sources


def problems(folder: Path, name: str, content: bytes, *, parsed: bool) -> list[str]:
    path = folder / name
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(content)
    found = _unread_sources.find_problems(
        [str(folder)], parsed=[str(path)] * parsed, used=(), unset={"cluster_version"}
    )
    return [problem.what for problem in found]


@pytest.mark.parametrize(
    ("name", "content", "refused"),
    [
        ("etcd.yml", b"etcd:\n  hosts:\n    e1:\n   e2:\n", True),
        ("etcd.json", b'{"etcd": {"hosts": {"e1": null,}}', True),
        ("more", b"\xef\xbb\xbf[etcd]\r\ne1\r\n", True),
        ("more", "[etcd]\r\ne1\r\n".encode("utf-16"), True),
        ("sub/more", b"[gpu]\ng1 ansible_host = 192.0.2.1\n", True),
        ("cloud.yml", b"plugin: missing.cloud.servers\n", True),
        ("etcd.txt", b"[etcd]\ne1\n", True),
        ("hosts.tftpl", b"[etcd]\n%{ for name in members }\n", False),
        ("terraform.tfstate.backup", b'{"ansible_host": "192.0.2.1"}', False),
        ("hosts.bak", b"[etcd]\ne1\n", False),
        ("node_addresses.txt", b"m1 192.0.2.1\n", False),
        ("ansible.cfg", b"[defaults]\nforks = 20\n", False),
        ("admin.kubeconfig", b"apiVersion: v1\nclusters:\n- name: a\n", False),
        ("registry-ca.crt", b"-----BEGIN CERTIFICATE-----\n", False),
        ("hook.yml", b"- add_host: {name: a, ansible_host: b}\n", False),
        ("status/status.json", b'{"etcd": {"hosts": []}}', False),
    ],
)
def test_unparsed_file(name: str, content: bytes, tmp_path: Path, *, refused: bool) -> None:
    assert len(problems(tmp_path, name, content, parsed=False)) == refused


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        ("etcd: {hosts: {e1: }}\nweb: {host: {a: }}", ""),
        ("etcd: {e1: {ansible_host: a}}", 'skips "e1" in the group "etcd"'),
        ("workers: {children: {gpu: {host: {g1: }}}}", 'skips "host" in the group "gpu"'),
        ("all: {etcd: {hosts: {e1: }}}", 'skips "etcd" in the group "all"'),
        ("etcd: [e1]", "because it is a list"),
        ("workers: {hosts: {w1: }}\nworkers: {hosts: {w2: }}", "line 2 has this name again"),
        ("workers:\n hosts:\n  w1: {ansible_host: a}\n  w1: {ansible_host: b}", "line 4 has this name again"),
        ("workers:\n hosts:\n  w1: {ansible_host: a}\n  w1: {ansible_host: a}", ""),
        ("cluster_version: 1.36.4", "takes cluster_version for the name of a group"),
    ],
)
def test_parts_of_yaml_that_ansible_skips(content: str, expected: str, tmp_path: Path) -> None:
    assert [expected in what for what in problems(tmp_path, "hosts.yml", content.encode(), parsed=True)] == (
        [True] if expected else []
    )


def test_missing_source(tmp_path: Path) -> None:
    found = _unread_sources.find_problems([str(tmp_path / "none"), "a,b,"], parsed=(), used=(), unset=())
    assert [problem.what for problem in found] == ["this inventory does not exist"]
