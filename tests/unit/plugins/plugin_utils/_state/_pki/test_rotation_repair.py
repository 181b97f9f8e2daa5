"""Which processes run with a dropped CA, and what repairs the cluster."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _rotation,
    _rotation_repair,
)
from tests.unit.plugins.plugin_utils._state._pki.hosts import SETTINGS, Hosts
from tests.unit.plugins.plugin_utils._state._pki.test_rotation import Peer

MASTERS = ["m1", "m2", "m3"]
ETCD = {"etcd": MASTERS, "kube-apiserver": MASTERS}


@pytest.fixture
def hosts(tmp_path: Path) -> Hosts:
    return Hosts(tmp_path / "pki")


def rotation(hosts: Hosts) -> _rotation.Rotation:
    return _rotation.Rotation(hosts.store(), SETTINGS)


def rotate(hosts: Hosts, stages: str, *, names: tuple[str, ...] = ("etcd",), restart: bool = False) -> None:
    for stage in stages.split():
        if stage == "end":
            rotation(hosts).end(names)
        else:
            assert rotation(hosts).carry_out(names, stage)
        (hosts.apply if restart else hosts.install)()


def find(hosts: Hosts) -> list[_rotation_repair.CutOffProcesses]:
    return _rotation_repair.find_cut_off_processes(hosts.store(), hosts.topology, hosts.observations)


def found(hosts: Hosts) -> dict[str, object]:
    return {one.authority: one.hosts for one in find(hosts)}


def peer(hosts: Hosts) -> Peer:
    pair = hosts.store().issue(authority="etcd", common_name="m1", organizations=[], minutes=60)
    return Peer(certificate=pair.certificate, trusted=pair.trusted)


@pytest.mark.parametrize(
    ("with_restarts", "without", "expected"),
    [
        pytest.param("", "", {}, id="no rotation"),
        pytest.param("add use drop end", "", {}, id="whole rotation"),
        pytest.param("", "add", {}, id="the old CA still signs"),
        pytest.param("", "add use", {}, id="the old CA has signed the new one"),
        pytest.param("add", "use drop end", {}, id="processes know the new CA"),
        pytest.param("add use", "drop", {}, id="interrupted last stage"),
        pytest.param("", "add use drop", {"etcd": ETCD}, id="dropped"),
        pytest.param("", "add use drop end", {"etcd": ETCD}, id="ended"),
        pytest.param("", "add use drop end add", {"etcd": ETCD}, id="next rotation has begun"),
        pytest.param("add use drop end", "add use drop end", {"etcd": ETCD}, id="second rotation"),
    ],
)
def test_processes_with_only_a_dropped_ca_are_found(
    hosts: Hosts, with_restarts: str, without: str, expected: object
) -> None:
    rotate(hosts, with_restarts, restart=True)
    rotate(hosts, without)
    assert found(hosts) == expected


def test_api_server_may_have_missed_two_cas(hosts: Hosts) -> None:
    rotate(hosts, "add use drop", names=("kubernetes", "etcd", "front_proxy"))
    assert found(hosts) == {"etcd": ETCD, "kubernetes": {"kube-apiserver": MASTERS}}


def test_further_ca_in_the_bundle_does_not_hide_the_state(hosts: Hosts) -> None:
    (hosts.directory / "etcd/trusted.crt").write_text(
        hosts.store().read_trusted("front_proxy") + hosts.store().read_trusted("etcd"), encoding="ascii"
    )
    hosts.apply()
    rotate(hosts, "add use drop")
    assert found(hosts) == {"etcd": ETCD}


def test_only_running_processes_of_the_control_plane_are_evidence(hosts: Hosts) -> None:
    rotate(hosts, "add use drop")
    hosts.observations["w1"] = hosts.observations["m1"]
    hosts.observations["m1"] = {}
    hosts.observations["m2"]["components"]["etcd"]["unit"].update(active="failed", process=False)
    # A reboot starts it with the new bundle, but with the digest of the last run.
    hosts.observations["m3"]["components"]["etcd"]["unit"]["started"] += 3600
    assert found(hosts) == {"etcd": {"kube-apiserver": ["m2", "m3"]}}


@pytest.mark.parametrize(
    ("stages", "next_stage"), [("add use drop", "drop"), ("add use drop end", "drop"), ("add use drop end add", "use")]
)
def test_running_processes_accept_new_certificates_after_the_repair(
    hosts: Hosts, stages: str, next_stage: str, tmp_path: Path
) -> None:
    running = peer(hosts)
    rotate(hosts, stages)
    restarted = peer(hosts)
    assert not running.accepts(restarted, tmp_path)
    repair = _rotation_repair.plan(rotation(hosts), find(hosts))
    assert (list(repair.steps), repair.downtime) == (["etcd"], "")
    repair.steps["etcd"].do()
    repaired = peer(hosts)
    assert running.accepts(repaired, tmp_path)
    assert restarted.accepts(repaired, tmp_path)
    assert not repaired.accepts(running, tmp_path), "the former CA must not be trusted again"
    assert found(hosts) == {}
    assert rotation(hosts).find_next_stage("etcd") == next_stage
    assert "etcd" in _rotation.read_unfinished(hosts.store())


@pytest.mark.parametrize(("name", "downtime"), [("etcd", True), ("kubernetes", False)])
def test_without_the_former_key_only_etcd_needs_downtime(hosts: Hosts, name: str, *, downtime: bool) -> None:
    rotate(hosts, "add use drop", names=(name,))
    (hosts.directory / name / _authority.FORMER_KEY).unlink()
    repair = _rotation_repair.plan(rotation(hosts), find(hosts))
    assert (repair.steps, bool(repair.downtime)) == ({}, downtime)


def test_key_of_a_later_ca_does_not_help(hosts: Hosts) -> None:
    rotate(hosts, "add use drop end add use drop end")
    repair = _rotation_repair.plan(rotation(hosts), find(hosts))
    assert not repair.steps
    assert "rotate_accept_downtime" in repair.downtime
