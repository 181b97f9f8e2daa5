"""How a run begins, keeps and ends a trial: from the record and the inventory, through the preflight, to the record."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _api_servers
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _trial_findings, _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import (
    PreflightFacts,
    VersionChange,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _bundle_needs
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import (
    _trial,
    _trial_checks,
    _versions,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _memory,
    _revision,
    _version_record,
)
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory

OLD, NEW = "1.36.4", "1.37.3"
NONE = {"kubernetes": OLD, "etcd": "3.6.16", "runc": "1.0.0"}
RUNNING = {**NONE, "kubernetes_trial": NEW}
ROLLED_BACK = {**NONE, "kubernetes_trial": f"{NEW}+rolled-back"}
COMPLETED = {**NONE, "kubernetes": NEW, "kubernetes_trial": f"{NEW}+completed"}
AT_NEWEST = {**NONE, "kubernetes": _version.NEWEST.kubernetes, "etcd": _version.NEWEST.etcd}
EMULATING = {"version": NEW, "emulated": "1.36", "cause": ""}


@pytest.fixture
def read(tmp_path):
    def read_inventory(record, **settings):
        (tmp_path / _versions.FILE).write_text(_versions.render(record))
        found = inventory(container_runtime_name="containerd", **settings)
        return _version_record.with_versions(found, directory=str(tmp_path), upgrades=True, hosts=found.hosts)

    with mock.patch.object(_memory, "read", return_value=_memory.Memory()):
        yield read_inventory


@pytest.fixture
def build(read, tmp_path):
    def build_topology(record, **settings):
        found, problems = read(record, **settings)
        assert problems == []
        # The name of a template stands for its text.
        refusals = _trial_checks.find_refusals(found, read_template=str)
        return _topology.build_topology(found, directory=str(tmp_path), trial_refusals=refusals)

    return build_topology


def find_errors(topology, *, server=None, binary=NEW, masters=None):
    server = server or EMULATING
    versions = {**dict.fromkeys(_trial.COMPONENTS, binary), "kubelet": OLD}
    components = {
        name: {"unit": {"program": f"/opt/{version}/{name}", "active": "active"}} for name, version in versions.items()
    }
    observations = {name: {"components": components} for name in (topology["masters"] if masters is None else masters)}
    change = VersionChange(observations, {"servers": dict.fromkeys(topology["masters"], server)}, {}, minor=True)
    facts = PreflightFacts(topology, observations, version_change=change, applies_inventory=True)
    findings = [*_trial_findings.check(facts), *_upgrade.check(facts)]
    return " ".join(finding.what for finding in findings if finding.severity is ERROR)


@pytest.mark.parametrize(
    ("record", "settings", "binaries", "cluster", "line"),
    [
        (NONE, {"cluster_version": NEW}, NEW, NEW, None),
        (NONE, {"upgrade_trial": f"v{NEW}"}, NEW, OLD, NEW),
        (RUNNING, {"cluster_version": OLD}, NEW, OLD, NEW),
        (RUNNING, {"upgrade_trial": "1.37.4"}, "1.37.4", OLD, "1.37.4"),
        (RUNNING, {"upgrade_trial": "rollback"}, OLD, OLD, f"{NEW}+rolled-back"),
        (RUNNING, {"upgrade_trial": "complete"}, NEW, NEW, f"{NEW}+completed"),
        (ROLLED_BACK, {"upgrade_trial": "rollback"}, OLD, OLD, f"{NEW}+rolled-back"),
        (ROLLED_BACK, {"upgrade_trial": NEW}, NEW, OLD, NEW),
        (ROLLED_BACK, {"cluster_version": NEW}, NEW, NEW, f"{NEW}+completed"),
        (COMPLETED, {"upgrade_trial": "complete", "cluster_version": NEW}, NEW, NEW, f"{NEW}+completed"),
        pytest.param(
            {**RUNNING, "kubernetes": NEW},
            {"cluster_version": NEW},
            NEW,
            NEW,
            f"{NEW}+completed",
            id="completed by an earlier release",
        ),
        pytest.param(
            {**RUNNING, "kubernetes": NEW},
            {"cluster_version": OLD},
            OLD,
            OLD,
            f"{NEW}+completed",
            id="and then rebuilt",
        ),
        pytest.param(
            {**COMPLETED, "kubernetes": OLD}, {"cluster_version": OLD}, OLD, OLD, f"{NEW}+completed", id="rebuilt"
        ),
    ],
)
def test_binaries_and_record(build, tmp_path, record, settings, binaries, cluster, line):
    topology = build(record, **settings)
    assert topology["trial"]["refusals"] == []
    assert topology["control_plane"]["directory"].endswith(f"/kubernetes/{binaries}")
    assert topology["control_plane"]["flags"] == ({} if binaries == cluster else {"emulated-version": "1.36"})
    _version_record.record(topology, hosts=topology["hosts"])
    written = _versions.parse((tmp_path / _versions.FILE).read_text())
    assert (written["kubernetes"], written.get("kubernetes_trial")) == (cluster, line)


@pytest.mark.parametrize("value", [NEW, "rollback"])
def test_no_default_is_taken(build, value):
    assert build(RUNNING, upgrade_trial=value)["versions"].items() >= NONE.items()


@pytest.mark.parametrize(
    ("record", "settings", "reason"),
    [
        ({}, {"upgrade_trial": NEW}, "running cluster"),
        (NONE, {"upgrade_trial": "1.36.7"}, "next minor"),
        (NONE, {"upgrade_trial": "1.38.0"}, "next minor"),
        (COMPLETED, {"upgrade_trial": NEW, "cluster_version": OLD}, "next minor"),
        (AT_NEWEST, {"upgrade_trial": f"{_version.NEXT_MINOR['kubernetes']}.0"}, "cluster_accept_unsupported"),
        (NONE, {"upgrade_trial": "rollback"}, "no trial"),
        (NONE, {"upgrade_trial": "complete"}, "no trial"),
        (NONE, {"upgrade_trial": NEW, "cluster_version": NEW}, f"Set it to {OLD}"),
        (RUNNING, {"cluster_version": NEW}, "upgrade_trial=complete"),
        (RUNNING, {"upgrade_trial": "rollback", "cluster_version": NEW}, f"Set it to {OLD}"),
        (RUNNING, {"upgrade_trial": "complete", "cluster_version": OLD}, f"set it to {NEW}"),
        (RUNNING, {"upgrade_trial": "rollback", "cluster_versions": {"runc": "1.1.0"}}, "runc"),
        (ROLLED_BACK, {"upgrade_trial": "complete"}, "was rolled back"),
        (COMPLETED, {"upgrade_trial": "rollback", "cluster_version": OLD}, "cannot be rolled back"),
        (RUNNING, {"masters_api_server_flags": {"min_compatibility_version": "1.36"}}, "min-compatibility"),
        (RUNNING, {"masters_api_server_flags": {"emulation-forward-compatible": True}}, "forward"),
        (RUNNING, {"masters_api_server_flags": {"runtime-config": "api/all"}}, "alpha APIs"),
        (RUNNING, {"masters_api_server_flags": {"runtime-config": {"a.k8s.io/v1alpha1": True}}}, "alpha APIs"),
        (RUNNING, {"masters_scheduler_flags": {"feature-gates": "kube:CBORServingAndStorage=1"}}, "CBOR"),
        (RUNNING, {"masters_controller_manager_flags": {"feature-gates": {"AllAlpha": True}}}, "AllAlpha"),
        (RUNNING, {"masters_scheduler_unit_template": "cluster_topology.control_plane.directory"}, "template"),
    ],
)
def test_refused_run_leaves_the_record(build, tmp_path, record, settings, reason):
    topology = build(record, **settings)
    assert reason in find_errors(topology)
    _version_record.record(topology, hosts=topology["hosts"])
    assert _versions.parse((tmp_path / _versions.FILE).read_text()) == record


def test_harmless_settings_pass(build):
    flags = {
        "emulation-forward-compatible": "false",
        "feature-gates": {"CBORServingAndStorage": False, "APIResponseCompression": True},
        "runtime-config": "api/beta=true,api/alpha=false",
    }
    template = " ".join(_trial_checks.TEMPLATE_NEEDS)
    assert not find_errors(build(RUNNING, masters_api_server_flags=flags, masters_scheduler_unit_template=template))


@pytest.mark.parametrize("value", ["true", "1.37", "back", "2.0.0"])
def test_other_values_are_refused(read, value):
    assert "upgrade_trial" in read(NONE, upgrade_trial=value)[1][0].what


@pytest.mark.parametrize(
    ("upgrades", "extra", "count"), [(True, ["upgrade_trial"], 0), (True, [], 1), (False, ["upgrade_trial"], 1)]
)
def test_request_is_an_extra_variable_of_upgrade(read, upgrades, extra, count):
    found, _problems = read(RUNNING, upgrade_trial="rollback")
    assert len(list(_trial_checks.check_variable(found, upgrades=upgrades, extra=extra))) == count


@pytest.mark.parametrize("value", [NEW, "rollback", "complete"])
def test_request_needs_all_masters(build, value):
    topology = build(RUNNING, upgrade_trial=value)
    assert not find_errors(topology)
    assert "on all masters" in find_errors(topology, masters=topology["masters"][1:])


def test_interrupted_completion_needs_the_masters_that_still_emulate(build):
    topology = build(COMPLETED, cluster_version=NEW)
    others = topology["masters"][1:]
    assert "on all masters" in find_errors(topology, masters=others)
    assert not find_errors(topology, masters=others, server={"version": NEW, "cause": ""})


def test_only_a_rollback_does_without_healthy_api_servers(build):
    down = {"version": "", "cause": "it crashes"}
    assert not find_errors(build(RUNNING, upgrade_trial="rollback"), server=down)
    assert "it crashes" in find_errors(build(NONE, upgrade_trial=NEW), server=down, binary=OLD)


@pytest.mark.parametrize("record", [RUNNING, ROLLED_BACK])
def test_api_server_without_emulation_outweighs_the_record(build, record):
    assert "without emulation" in find_errors(
        build(record, upgrade_trial="rollback"), server={"version": NEW, "cause": ""}
    )


def test_api_server_that_emulates_again_after_a_failed_completion_is_not_downgraded(build):
    assert "cannot be downgraded" in find_errors(build(COMPLETED, cluster_version=OLD))


def test_edited_copy_of_the_record_does_not_bring_a_trial_back():
    running = _revision.advance(_versions.render(RUNNING))
    ended = _revision.advance(running.replace(NEW, ROLLED_BACK["kubernetes_trial"]))
    merged = _revision.update(_versions.FILE, ours=f"{running}crio 1.36.7\n", theirs=ended)
    assert not _trial.decide("", _versions.parse(merged)).version


@pytest.mark.parametrize(
    ("written", "word"), [("Rollback", "rollback"), ("roll-back", "rollback"), ("COMPLETE", "complete")]
)
def test_words_are_read_like_choices(written, word):
    assert _trial.decide(written, RUNNING).request == word


def test_bundle_serves_both_ways_out(build):
    version_sets = _bundle_needs.list_version_sets(build(RUNNING, cluster_version=OLD), [], pinned=())
    assert {versions["kubernetes"] for versions in version_sets} == {OLD, NEW}


@pytest.mark.parametrize(("emulated", "is_refused"), [("36", True), ("37", False)])
def test_kubelet_is_not_newer_than_the_emulated_version(emulated, is_refused):
    answer = {"gitVersion": f"v{NEW}", "minor": "37", "emulationMajor": "1", "emulationMinor": emulated}
    versions = {"m1": _api_servers.read_effective_version(answer)}
    assert bool(_api_servers.find_node_version_problem(versions, wanted=NEW)) == is_refused
