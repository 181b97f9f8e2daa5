"""How a run reads and writes the versions in force."""

from __future__ import annotations

import os
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _inventory_checks, _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _files,
    _memory,
    _revision,
    _version_record,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._host_report import HostReport
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory

DEFAULTS = _version.DEFAULT.packages


@pytest.fixture(autouse=True)
def memory():
    with mock.patch.object(_memory, "read", return_value=(found := _memory.Memory())):
        yield found


def read(folder, **settings):
    found = inventory(container_runtime_name="containerd", **settings)
    found, problems = _version_record.with_versions(found, directory=str(folder), upgrades=False, hosts=found.hosts)
    return found, [one.what for one in (*problems, *_inventory_checks.find_problems(found))]


def topology(folder, *, pool_kinds=(), **settings):
    found, problems = read(folder, **settings)
    assert problems == []
    return _topology.build_topology(found, directory=str(folder), pool_kinds=pool_kinds)


def test_record_has_the_packages_of_hosts_and_pools(tmp_path):
    first = topology(tmp_path, pool_kinds=[["node", "crio"]], cluster_versions={"runc": "v1.0.0"})
    _version_record.record(first, hosts=first["hosts"])
    recorded = _versions.parse((tmp_path / _versions.FILE).read_text())
    assert (recorded["runc"], recorded["crio"], "docker" in recorded) == ("1.0.0", DEFAULTS["crio"], False)
    assert topology(tmp_path)["versions"] == first["versions"]


def test_read_only_folder_takes_and_gives_the_record_of_the_cluster(tmp_path):
    (tmp_path / _versions.FILE).write_text(old := _revision.advance("runc 1.0.0\n"))
    newer = _revision.advance(old.replace("runc 1.0.0", "runc 1.1.0"))
    with mock.patch.object(os, "access", return_value=False):
        _files.update(str(tmp_path), {_versions.FILE: newer}, source="the cluster")
        found = topology(tmp_path, cluster_versions={"containerd": "9.0.0"})
        _version_record.record(found, hosts=found["hosts"])
        offered = _files.advance(str(tmp_path))[_versions.FILE]
    assert (tmp_path / _versions.FILE).read_text() == old
    assert (
        _versions.parse(_revision.merge(_versions.FILE, newer, offered)).items()
        >= {"runc": "1.1.0", "containerd": "9.0.0"}.items()
    )


def test_workers_do_not_tell_the_versions_of_the_cluster(tmp_path, memory):
    memory.masters = ["m1"]
    memory.reports = [
        HostReport("m1", versions=["kubernetes/1.36.2"]),
        HostReport("w1", versions=["kubernetes/1.37.0", "etcd/3.7.0"]),
    ]
    assert _version_record.reconcile_versions(topology(tmp_path), memory) == []
    assert memory.is_outdated
    assert (
        topology(tmp_path)["versions"].items() >= {**_versions.LEGACY_DEFAULTS["1.36"], "kubernetes": "1.36.2"}.items()
    )


@pytest.mark.parametrize(
    ("pinned", "said", "expected"),
    [
        pytest.param(["1.1.0", "1.3.4"], [], "1.3.4", id="the last one that was installed"),
        pytest.param(["1.3.4", DEFAULTS["runc"]], [], "1.3.4", id="not one that waits for an upgrade"),
        pytest.param(["1.3.4"], ["runc/1.1.0"], "1.1.0", id="a master knows better"),
        pytest.param([], [], _versions.LEGACY_DEFAULTS["1.37"]["runc"], id="no checksum file"),
    ],
)
def test_checksum_file_tells_of_a_package_that_only_workers_run(tmp_path, memory, pinned, said, expected):
    memory.masters, memory.reports = ["m1"], [HostReport("m1", versions=["kubernetes/1.37.1", *said])]
    memory.installed = _versions.infer_from_checksums(
        ["other", "coredns/1.13.1/amd64/coredns.tar", *(f"runc/{one}/amd64/runc" for one in pinned)]
    )
    _version_record.reconcile_versions(topology(tmp_path), memory)
    assert topology(tmp_path)["versions"] == {**DEFAULTS, **_versions.LEGACY_DEFAULTS["1.37"], "runc": expected}


@pytest.mark.parametrize(
    ("reports", "restores", "is_first_build"),
    [
        pytest.param({}, False, True, id="no component"),
        pytest.param({}, True, False, id="restore"),
        pytest.param({"m1": {"error": "no route"}}, False, False, id="a master does not answer"),
        pytest.param({"m1": {"components": ["etcd"]}}, False, False, id="a master has a component"),
        pytest.param({"w1": {"components": ["kubelet"]}}, False, False, id="a worker has a component"),
    ],
)
def test_first_build_that_has_lost_its_record_gets_the_defaults(tmp_path, memory, reports, restores, is_first_build):
    found = topology(tmp_path)
    memory.reports = [HostReport(host, **reports.get(host, {})) for host in found["hosts"]]
    _version_record.reconcile_versions(found, memory, restores=restores)
    expected = DEFAULTS if is_first_build else _versions.LEGACY_DEFAULTS["1.37"]
    assert topology(tmp_path)["versions"]["runc"] == expected["runc"]


def test_restore_warns_of_the_versions_that_it_assumes(tmp_path, memory):
    found = topology(tmp_path, cluster_version=DEFAULTS["kubernetes"], cluster_versions={"runc": "1.0.0"})
    [warning] = _version_record.reconcile_versions(found, memory, restores=True)
    assert (f"etcd {memory.versions['etcd']}" in warning, "runc" in warning) == (True, False)


def test_new_build_gets_the_defaults_from_an_emptied_record_and_a_stale_checkout_follows(tmp_path):
    former = _revision.advance(_revision.advance("runc 1.0.0\n").replace("runc 1.0.0", "runc 1.1.0"))
    (path := tmp_path / _versions.FILE).write_text(former.replace("runc 1.1.0\n", ""))
    assert _revision.update(_versions.FILE, ours=path.read_text(), theirs=former) == path.read_text()
    found = topology(tmp_path)
    _version_record.record(found, hosts=found["hosts"])
    _files.advance(str(tmp_path))
    assert (
        _versions.parse(_revision.update(_versions.FILE, ours=former, theirs=path.read_text()))["runc"]
        == DEFAULTS["runc"]
    )


def test_run_warns_if_nothing_tells_the_version_of_kubernetes(tmp_path, memory):
    [warning] = _version_record.reconcile_versions(topology(tmp_path), memory)
    assert topology(tmp_path)["versions"]["kubernetes"] in warning


@pytest.mark.parametrize(
    ("text", "settings", "expected"),
    [
        ("kubernetes 1.99.0\n", {}, f"Kubernetes 1.99.0, as {_versions.FILE} says"),
        ("etcd 3.99.0\n", {}, f"etcd 3.99.0, as {_versions.FILE} says"),
        (f"kubernetes {_version.NEXT_MINOR['kubernetes']}.0\n", {}, f"kubernetes in {_versions.FILE}"),
        ("runc\n", {}, f"Line 1 of {_versions.FILE}"),
        ("", {"upgrade_only": ["run"]}, 'upgrade_only names "run"'),
    ],
    ids=str,
)
def test_problem_names_its_source(tmp_path, text, settings, expected):
    (tmp_path / _versions.FILE).write_text(text)
    [problem] = read(tmp_path, **settings)[1]
    assert expected in problem
