"""Observation and cleanup of a host during a reset, with real files in a temporary directory and fake tools."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
from pathlib import Path
from typing import Any, Optional
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe as _components_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _units, _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _observe as _pki_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_apply, _reset_observe, _reset_plan


class Host:
    """A host whose root is a temporary directory, with records of the collection."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.state = root / "var/lib/quorate"

    def path(self, name: str) -> str:
        return str(self.root / name)

    def write(self, name: str, content: str = "x") -> str:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
        return str(path)

    def record(self, name: str, content: Any) -> None:
        self.write(f"var/lib/quorate/{name}", json.dumps(content))

    def observe(self) -> _reset_plan.ResetObservation:
        return _reset_observe.observe([self.path("var/lib/kubelet")])


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    host = Host(tmp_path)
    monkeypatch.setattr(_files, "STATE_DIRECTORY", str(host.state))
    monkeypatch.setattr(_components_observe, "RECORDS", str(host.state / "components"))
    monkeypatch.setattr(_components_model, "UNIT_DIRECTORY", host.path("units"))
    monkeypatch.setattr(_pki_observe, "RECORD", str(host.state / "certificates.json"))
    monkeypatch.setattr(_artifacts_observe, "RECORD", str(host.state / "artifacts.json"))
    monkeypatch.setattr(_units, "read_unit_states", lambda units: {unit: unit_state(unit) for unit in units})
    monkeypatch.setattr(_users, "list_created_users", lambda: ["etcd"])
    # The firewall and the CNI of this machine are not those of the host.
    monkeypatch.setattr(_reset_plan, "SHARED_DIRECTORIES", (host.path("etc/cni/net.d"),))
    monkeypatch.setattr(_reset_observe, "run_if_installed", lambda *_words: "")
    return host


def unit_state(unit: str, **changes: Any) -> _units.UnitState:
    defaults = {"loaded": True, "active": "active", "enabled": True, "static": unit.startswith("systemd-"), "pid": 1}
    rest = {"invocation": "", "reload_needed": False, "activated": 0.0, "restarts": 0}
    return _units.UnitState(**{**defaults, **rest, **changes})


# --- observation -------------------------------------------------------------------------------------------------------


def test_host_without_records_has_nothing_to_reset(host: Host) -> None:
    host.write("var/lib/kubelet/x")
    assert host.observe() == _reset_plan.ResetObservation()


def test_files_are_removed_in_the_order_units_certificates_programs(host: Host) -> None:
    unit, certificate, key = host.write("units/etcd.service"), host.write("etc/a.crt"), host.write("etc/a.key")
    program, bundle = host.write("opt/etcd/3/etcd"), host.write("etc/ca.crt")
    host.record("artifacts.json", {program: "0755", host.path("opt/gone"): "0755"})
    host.record("certificates.json", {"certificates": {certificate: {"key": key}}, "trust": [bundle]})
    host.record("components/etcd.json", {"files": [unit], "directories": []})
    assert host.observe().files == (unit, certificate, key, bundle, program)


def test_temporary_files_of_an_interrupted_run_are_observed(host: Host) -> None:
    key = host.path("etc/a.key")
    host.record("certificates.json", {"certificates": {host.path("etc/a.crt"): {"key": key}}, "trust": []})
    assert host.write("etc/a.key.new") in host.observe().files
    assert host.write("etc/.a.key.new") in host.observe().files


@pytest.mark.parametrize(
    ("target", "removed"),
    [("opt/etcd/3/etcdctl", True), ("opt/etcd/2/etcdctl", False)],
    ids=["link to a recorded program", "link to another program"],
)
def test_only_links_to_recorded_programs_are_removed(host: Host, target: str, removed: bool) -> None:
    program, link = host.write("opt/etcd/3/etcdctl"), host.path("bin-etcdctl")
    os.symlink(host.path(target), link)
    host.record("artifacts.json", {program: "0755", link: "link"})
    assert (link in host.observe().files) is removed


def test_file_in_place_of_a_link_is_not_removed(host: Host) -> None:
    link = host.write("bin-etcdctl")
    host.record("artifacts.json", {link: "link"})
    assert host.observe().files == ()


def test_directories_of_former_settings_are_removed(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_reset_observe, "SETTINGS", host.path("etc"))
    config = host.write("etc/containerd/config.toml")
    for name in ("former/a", "changed"):
        Path(host.path(f"etc/containerd/certs.d/{name}")).mkdir(parents=True)
    own_file = host.write("etc/containerd/certs.d/changed/hosts.toml")
    host.record("components/containerd.json", {"files": [config], "directories": []})
    expected = {"etc/containerd": False, "etc/containerd/certs.d": False, "etc/containerd/certs.d/former": True}

    def removed() -> dict[str, bool]:
        plan = {step.target for step in _reset_plan.plan(host.observe(), delete_data=False)}
        return {name: host.path(name) in plan for name in expected}

    assert removed() == expected
    Path(own_file).unlink()
    assert removed() == dict.fromkeys(expected, True)


def test_observed_units(host: Host) -> None:
    unit = host.write("units/etcd.service")
    host.record("components/etcd.json", {"files": [unit]})
    host.record("components/flanneld.json", {"files": [host.path("units/flanneld.service")]})
    host.record("components/systemd-sysctl.json", {"files": [host.path("etc/sysctl.conf")]})
    units = {one.name: one for one in _reset_observe.observe([]).units}
    assert units["etcd"] == _reset_plan.ComponentUnit("etcd", running=True, enabled=True)
    assert units["flanneld"].stale, "systemd still has this unit loaded without its file"
    assert (units["systemd-sysctl"].own, units["systemd-sysctl"].enabled) == (False, False)


def test_data_is_observed_in_the_directories_of_components(host: Host) -> None:
    host.write("var/lib/etcd/member/db")
    (host.root / "var/lib/empty").mkdir()
    host.write("var/lib/moved/moved.backup-20261121T120000Z/db")
    names = ["var/lib/etcd", "var/lib/empty", "var/lib/moved", "var/lib/none"]
    host.record("components/etcd.json", {"directories": [host.path(name) for name in names]})
    observed = host.observe()
    assert observed.data == (host.path("var/lib/etcd"),)
    assert observed.entries[host.path("var/lib/empty")] == ()


def test_remains_of_pods_are_observed_only_on_nodes(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    host.write("var/lib/kubelet/x")
    monkeypatch.setattr(_reset_observe, "find_pod_processes", lambda: {7: "pause"})
    host.record("components/etcd.json", {})
    assert host.observe().runtime == _reset_plan.PodRemains(), (
        "pods on a host without kubelet do not belong to this cluster"
    )
    host.record("components/kubelet.json", {})
    runtime = host.observe().runtime
    assert (runtime.processes, runtime.directories) == (1, (host.path("var/lib/kubelet"),))


@pytest.mark.parametrize(
    ("names", "records", "kept"),
    [
        pytest.param([], True, (), id="empty"),
        pytest.param(["digests.json", "artifacts.json"], True, (), id="records"),
        pytest.param(["digests.json", "snapshots"], True, ("snapshots",), id="records and snapshots"),
        pytest.param(["snapshots"], False, ("snapshots",), id="snapshots"),
        pytest.param([".x.new"], True, (), id="temporary file"),
    ],
)
def test_observed_records_and_snapshots(host: Host, names: list[str], records: bool, kept: tuple[str, ...]) -> None:
    host.state.mkdir(parents=True)
    for name in names:
        host.record(name, {})
    observed = host.observe()
    assert (observed.records, observed.kept) == (records, kept)


# --- actions -----------------------------------------------------------------------------------------------------------


def test_remove_records_keeps_snapshots(host: Host) -> None:
    host.record("components/etcd.json", {})
    host.record(".x.new", {})
    host.record("digests.json", {})
    snapshot = host.write("var/lib/quorate/snapshots/a.db")
    _reset_apply.remove_records()
    assert os.listdir(host.state) == ["snapshots"]
    assert os.path.exists(snapshot)


def test_remove_records_deletes_the_empty_state_directory(host: Host) -> None:
    host.record("components/etcd.json", {})
    _reset_apply.remove_records()
    assert not host.state.exists()


def test_clear_does_not_follow_symlinks(host: Host) -> None:
    host.write("pods/a/b")
    os.symlink(host.write("outside/file"), host.path("pods/link"))
    os.symlink(host.path("outside"), host.path("pods/directory"))
    _reset_apply.clear(host.path("pods"), _files.list_directory(host.path("pods")))
    assert not os.path.exists(host.path("pods"))
    assert os.path.exists(host.path("outside/file")), "targets of links must remain"


def test_clear_of_a_symlinked_directory_keeps_the_link(host: Host) -> None:
    host.write("disk/a/b")
    os.symlink(host.path("disk"), host.path("pods"))
    _reset_apply.clear(host.path("pods"), _files.list_directory(host.path("pods")))
    assert os.path.islink(host.path("pods"))
    assert os.listdir(host.path("disk")) == []


def test_clear_is_refused_while_something_is_mounted_in_the_directory(
    host: Host, monkeypatch: pytest.MonkeyPatch
) -> None:
    volume = host.write("pods/volume/precious")
    mountinfo = f"1 0 8:1 / / rw - ext4 /dev/sda rw\n2 1 8:2 / {host.path('pods/volume')} rw - ext4 /dev/sdb rw\n"
    monkeypatch.setattr(_files, "read_file", lambda _path, _limit=-1: mountinfo.encode())
    with pytest.raises(_host.HostError, match=r"still mounted there.*pods/volume"):
        _reset_apply.clear(host.path("pods"), ["volume"])
    assert os.path.exists(volume)


def test_deletion_of_data_keeps_earlier_backups(host: Host) -> None:
    host.write("etcd/member/db")
    kept = host.write("etcd/etcd.backup-20261121T120000Z/db")
    _reset_apply.clear(host.path("etcd"), _files.list_without_backups(host.path("etcd")))
    assert not os.path.exists(host.path("etcd/member"))
    assert os.path.exists(kept)


def test_backup_is_readable_only_for_root(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "chown", lambda *_arguments: None)
    host.write("etcd/member/db")
    target = _reset_apply.back_up_data(host.path("etcd"))
    assert target.startswith(host.path("etcd.backup-"))
    assert os.stat(target).st_mode & 0o777 == 0o700
    assert not os.path.exists(host.path("etcd"))


@pytest.mark.parametrize(("needs", "killed"), [(1, False), (4, True)], ids=["stops", "does not stop"])
def test_unit_that_does_not_stop_is_killed(monkeypatch: pytest.MonkeyPatch, needs: int, killed: bool) -> None:
    calls: list[tuple[str, ...]] = []
    states = iter(["deactivating"] * needs + ["failed"])
    monkeypatch.setattr(_units, "systemctl", lambda *words: calls.append(words))
    monkeypatch.setattr(_units, "read_unit_states", lambda units: {units[0]: unit_state(units[0], active=next(states))})
    monkeypatch.setattr(_host, "wait_until", lambda ended, **_options: any(ended() for _look in range(3)))
    _reset_apply.stop("a.service")
    assert calls[0] == ("stop", "--no-block", "a.service")
    assert (calls[1:] == [("kill", "--signal", "KILL", "a.service")]) is killed


@pytest.mark.parametrize(
    ("exists", "error"), [(False, None), (True, "Removing the interface cni0 failed: busy")], ids=["absent", "present"]
)
def test_failed_removal_of_an_absent_interface_is_no_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, exists: bool, error: Optional[str]
) -> None:
    monkeypatch.setattr(_reset_observe, "INTERFACES", str(tmp_path))
    monkeypatch.setattr(_host, "run", lambda _words, **_options: _host.CommandResult(1, "", "busy\n"))
    if exists:
        (tmp_path / "cni0").mkdir()
    with pytest.raises(_host.HostError, match=error) if error else contextlib.nullcontext():
        _reset_apply.remove_interface("cni0")


def test_network_namespace_that_is_still_in_use_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_host, "run", lambda _words, **_options: _host.CommandResult(32, "", "not mounted"))
    monkeypatch.setattr(os, "unlink", mock.Mock(side_effect=OSError(16, "Device or resource busy")))
    assert "stays until the next boot" in _reset_apply.remove_namespace(str(tmp_path / "cni-1"))


def test_directory_that_is_not_empty_is_not_removed(host: Host) -> None:
    path = host.write("etc/new")
    _reset_apply.remove_directory(os.path.dirname(path))
    assert os.path.exists(path)


def test_pod_processes_that_ignore_sigterm_are_killed(monkeypatch: pytest.MonkeyPatch) -> None:
    # Each process prints a line once it runs, so that the signal does not arrive too early.
    command = "trap '' TERM; echo ready; exec sleep 60"
    processes = [
        subprocess.Popen(["sh", "-c", text], stdout=subprocess.PIPE) for text in ("echo ready; exec sleep 60", command)
    ]
    for process in processes:
        assert process.stdout
        assert process.stdout.readline() == b"ready\n"
    monkeypatch.setattr(
        _reset_observe, "find_pod_processes", lambda: {one.pid: "pod" for one in processes if one.poll() is None}
    )
    _reset_apply.terminate_pod_processes(0.3)
    assert [process.wait(50) for process in processes] == [-signal.SIGTERM, -signal.SIGKILL]
    for process in processes:
        assert process.stdout
        process.stdout.close()


def test_error_names_a_process_that_cannot_be_killed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_reset_apply, "GONE_SECONDS", 0.0)
    monkeypatch.setattr(_reset_observe, "find_pod_processes", lambda: {2**22 + 1: "/opt/pause"})
    with pytest.raises(_host.HostError, match=r"/opt/pause.*did not end. Restart the host"):
        _reset_apply.terminate_pod_processes(0.0)


def test_each_planned_removal_is_implemented() -> None:
    runtime = _reset_plan.PodRemains(
        cgroups=("x",),
        mounts=("x",),
        links=("x",),
        routes=("x",),
        namespaces=("x",),
        chains={"iptables": 1},
        tables=("x",),
    )
    observed = _reset_plan.ResetObservation(files=("/a/b",), entries={"/c/d": ()}, users=("x",), runtime=runtime)
    verbs = {step.verb for step in _reset_plan.plan(observed, delete_data=False)}
    node = _reset_plan.ResetObservation(units=(_reset_plan.ComponentUnit("containerd"),))
    verbs |= {step.verb for step in _reset_plan.plan_rebuild(node, directories=[], mounts=[])}
    assert verbs == set(_reset_apply.REMOVALS)


def test_only_locks_of_the_collection_are_removed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_files, "LOCK_DIRECTORY", str(tmp_path))
    for name in ("quorate-components.lock", "other.lock"):
        (tmp_path / name).touch()
    _reset_apply.remove_locks()
    assert os.listdir(tmp_path) == ["other.lock"]


def test_reset_removes_all_records_of_the_collection() -> None:
    utils = Path(_host.__file__).parents[1]
    written = {
        name
        for file in utils.rglob("*.py")
        for name in re.findall(r'STATE_DIRECTORY \+ "/([\w.-]+)"', file.read_text(encoding="utf-8"))
    }
    assert "objects.json" in written
    assert written <= set(_reset_observe.RECORDS)


def test_link_to_another_disk_stays_when_its_content_is_deleted(tmp_path: Path) -> None:
    disk, link = tmp_path / "disk", tmp_path / "kubelet"
    for name in ("lost+found", "pods"):
        (disk / name).mkdir(parents=True)
    link.symlink_to(disk)
    _reset_apply.clear(str(link), _files.list_directory(str(link)))
    assert [path.name for path in link.iterdir()] == ["lost+found"]
    assert link.is_symlink()
